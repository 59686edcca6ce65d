import { contract, isNodosumError, message, type Node, ownerOf, request } from 'nodosum'
import { keyedState } from 'nodosum/state'
import type { TestNodeOptions } from 'nodosum/testing'
import { z } from 'zod'
import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'
import { KeyedMessageChecker } from './keyed-message-checker.ts'
import { type Copy, StateChecker } from './state-checker.ts'
import type { Workload } from './workload.ts'

const lists = contract('lists', {
  append: request({ input: z.string(), output: z.number() }),
  note: message({ payload: z.object({ key: z.string(), id: z.number() }) }),
})
const copySchema = z.object({
  loadedAt: z.number(),
  expiresAtMs: z.number().optional(),
  updates: z.array(z.number()),
})

interface StateSettings {
  readonly writesThrough: boolean
  readonly handsOver: boolean
  /** Whether a copy is written to the database when it leaves memory. */
  readonly unloads?: boolean
  /** Default: 12. */
  readonly keys?: number
  readonly entriesMax?: number
  /** A copy expires this long after its first use. */
  readonly lifetimeMs?: number
  /** Whether the scenario's faults allow no confirmed update to be lost. */
  readonly isLossless: boolean
}

/** Every node appends to a few lists at their owners, with slow loads and slow read-modify-write calls. */
export class StateWorkload implements Workload {
  readonly #log: RunLog
  readonly #settings: StateSettings
  readonly #keys: readonly string[]
  readonly #checker: StateChecker
  readonly #messages: KeyedMessageChecker
  readonly #database = new Map<string, readonly number[]>()
  #pending = 0

  constructor(log: RunLog, settings: StateSettings) {
    this.#log = log
    this.#settings = settings
    this.#keys = Array.from({ length: settings.keys ?? 12 }, (_, index) => `k${index}`)
    this.#checker = new StateChecker(log, settings.isLossless)
    this.#messages = new KeyedMessageChecker(log, settings.isLossless)
    log.record('runs', JSON.stringify(settings))
  }

  options(process: SimulatedProcess): TestNodeOptions {
    const { handsOver, unloads, entriesMax = this.#keys.length } = this.#settings
    const common = {
      load: (key: string) => this.#load(process, key),
      entriesMax,
      expiresAt: (copy: Copy) => copy.expiresAtMs ?? Infinity,
      handover: handsOver && copySchema,
    }
    const unload = (key: string, copy: Copy): unknown => this.#unload(process, key, copy)
    const state = keyedState<Copy>(
      unloads ? { ...common, onThrow: 'keep', unload } : { ...common, onThrow: 'reload' },
    )
    const implementation = lists.implement(
      {
        append: (key, context) =>
          state.use(context, key, ({ value }) => this.#update(process, key, value)),
        note: async ({ key, id }, context) => {
          if (process.isKilled) return
          this.#messages.started(id, process)
          // The key may move between the start of the handler and its use of the state.
          await afterLatency(process, () => null)
          try {
            await state.use(context, key, ({ value }) => this.#update(process, key, value))
          } catch (error) {
            // All entries of a tiny table can be in use, which has nothing to do with moving keys.
            if (entriesMax >= this.#keys.length || !isNodosumError(error, 'ERR_NODOSUM_OVERLOAD'))
              throw error
          }
          this.#messages.applied(id)
        },
      },
      { state },
    )
    return { applications: [implementation] }
  }

  step(process: SimulatedProcess, node: Node): void {
    const key = process.random.pick(this.#keys) as string
    // A node that closes right after a send cannot reroute it.
    const isOneWay = process.phase === 'running' && process.random.integer(0, 2) === 0
    for (let left = process.random.integer(1, 2); left > 0; left -= 1)
      void (isOneWay ? this.#send(process, node, key) : this.#append(node, key))
  }

  async audit(cluster: SimulatedCluster, running: readonly SimulatedProcess[]): Promise<void> {
    const unserved = new Set(this.#keys)
    const { node } = running[0] as SimulatedProcess
    await cluster.eventually('every key is served after the faults', () => {
      if (this.#pending > 0) return `${this.#pending} calls are pending`
      for (const key of unserved) {
        void this.#append(node, key).then((isConfirmed) => isConfirmed && unserved.delete(key))
      }
      return unserved.size > 0 ? `calls fail for ${[...unserved].join(', ')}` : null
    })
    await cluster.eventually('every accepted message is applied', () => this.#messages.missing())
  }

  async #send(process: SimulatedProcess, node: Node, key: string): Promise<void> {
    const id = this.#messages.sent(process, key)
    try {
      await node.send(lists.note, { key, id }, { to: ownerOf(key) })
      this.#messages.accepted(id)
    } catch (error) {
      if (!isNodosumError(error)) throw error
      this.#log.record('messages refused', `${id}: ${error.message}`)
    }
  }

  async #append(node: Node, key: string): Promise<boolean> {
    this.#pending += 1
    try {
      this.#checker.confirmed(key, await node.request(lists.append, key, { to: ownerOf(key) }))
      return true
    } catch (error) {
      if (!isNodosumError(error)) throw error
      this.#log.record(
        `told ${error.code.replace('ERR_NODOSUM_', '')}`,
        `${key} from ${node.id}: ${error.message}`,
      )
      return false
    } finally {
      this.#pending -= 1
    }
  }

  #load(process: SimulatedProcess, key: string): Copy | Promise<Copy> {
    const loadedAt = this.#log.record('loads', `${key} on ${process.name}`)
    const copy = { loadedAt, updates: [...(this.#database.get(key) ?? [])] }
    return afterLatency(process, () => copy)
  }

  #unload(process: SimulatedProcess, key: string, copy: Copy): unknown {
    const fails = process.random.integer(0, 9) === 0
    this.#log.record(fails ? 'unloads that fail' : 'unloads', `${key} on ${process.name}`)
    return afterLatency(process, () => {
      if (fails) throw new Error('the database is busy')
      if (!process.isKilled) this.#database.set(key, [...copy.updates])
    })
  }

  #update(process: SimulatedProcess, key: string, copy: Copy): number | Promise<number> {
    if (process.isKilled) return 0
    const { lifetimeMs } = this.#settings
    if (lifetimeMs !== undefined) {
      copy.expiresAtMs ??= process.wallMs() + lifetimeMs
      if (copy.expiresAtMs <= process.wallMs())
        this.#log.violated('no expired copy is used', `${key} on ${process.name}`)
    }
    const update = this.#checker.started(process, key, copy)
    return afterLatency(process, () => {
      copy.updates.push(update.id)
      if (this.#settings.writesThrough && !process.isKilled)
        this.#database.set(key, [...copy.updates])
      update.isRunning = false
      return update.id
    })
  }
}

/** Runs `finish` synchronously, soon, or late enough for ownership to move meanwhile. */
function afterLatency<Value>(
  process: SimulatedProcess,
  finish: () => Value,
): Value | Promise<Value> {
  const maxMs = process.random.pick([0, 0, 0, 20, 20, 20, 20, 600]) as number
  return maxMs === 0 ? finish() : process.wait(process.random.integer(1, maxMs)).then(finish)
}
