import { isNodosumError, type Node } from 'nodosum'
import type { TestCluster, TestNodeOptions } from 'nodosum/testing'
import {
  createStore,
  type ExpressStore,
} from '../../../../packages/adapters/src/express-rate-limit.ts'
import { useClusterClock } from '../../../../packages/adapters/test/cluster-clock.ts'
import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'
import type { Workload } from './workload.ts'

const keys = Array.from({ length: 8 }, (_, index) => `k${index}`)
const limit = 3
const dayMs = 86_400_000
const briefMs = 200
/** Fewer than the visitors of a run, and more than the live counters at any time. */
const entriesMax = 200

interface Server {
  /** Its clients are over the limit from the first audit on. */
  readonly login: ExpressStore
  /** Is reset at every audit. */
  readonly api: ReturnType<typeof createStore>
  /** Gets a new key with every hit. */
  readonly visitors: ExpressStore
  /** Whether it has seen all clients of `login` over the limit, and has not been away since. */
  isWitness: boolean
  pending: number
}

/** Every node counts hits in three rate limits that share a small table. */
export class LimitWorkload implements Workload {
  readonly #log: RunLog
  readonly #isOrderly: boolean
  readonly #servers = new Map<SimulatedProcess, Server>()
  /** The hits of each key of `api` since its reset. */
  readonly #hits = new Map<string, { sent: number; confirmed: number }>()
  #restoreClock: (() => void) | null = null
  #visitors = 0
  #audits = 0

  constructor(log: RunLog, { isOrderly }: { readonly isOrderly: boolean }) {
    this.#log = log
    this.#isOrderly = isOrderly
  }

  options(): TestNodeOptions {
    return {}
  }

  started(process: SimulatedProcess, node: Node, cluster: TestCluster): void {
    this.#restoreClock ??= useClusterClock(cluster)
    const open = (name: string, windowMs: number) => {
      const store = createStore(node, { name, entriesMax })
      const settings = { windowMs, limit }
      store.init(settings)
      return store
    }
    const server = {
      login: open('login', dayMs),
      api: open('api', dayMs),
      visitors: open('visitors', briefMs),
      isWitness: false,
      pending: 0,
    }
    node.on('away', () => {
      server.isWitness = false
    })
    this.#servers.set(process, server)
  }

  close(): void {
    this.#restoreClock?.()
  }

  step(process: SimulatedProcess): void {
    const server = this.#serverOf(process)
    const key = process.random.pick(keys) as string
    server.pending += 1
    const calls = [
      this.#logIn(process, key),
      this.#count(process, key),
      server.visitors.increment(`v${++this.#visitors}`),
    ]
    void Promise.all(
      calls.map((call) => call.catch((error: unknown) => this.#noteRejection(error))),
    ).finally(() => server.pending--)
  }

  async audit(cluster: SimulatedCluster, running: readonly SimulatedProcess[]): Promise<void> {
    await cluster.eventually(
      'every hit is answered',
      () => running.find((one) => this.#serverOf(one).pending > 0)?.name ?? null,
    )
    // A hit that has timed out may still arrive while its request is open.
    if (!this.#isOrderly) await cluster.testCluster.advance(20_000)
    await cluster.eventually('expired counters are removed', () => {
      const sizes = running.map(({ node }) => node.metrics().state['rate-limits']?.entries ?? 0)
      return sizes.some((size) => size > 2 * keys.length)
        ? `the tables hold ${sizes.join(', ')}`
        : null
    })
    await cluster.testCluster.run(this.#checkAndReset(running), { withinMs: 120_000 })
  }

  async #checkAndReset(running: readonly SimulatedProcess[]): Promise<void> {
    for (const process of running) {
      const server = this.#serverOf(process)
      const check = async (key: string): Promise<void> => {
        await this.#count(process, key)
        while ((await this.#logIn(process, key)) <= limit);
      }
      // A breaker that a fault has opened admits one probe, and refuses the calls beside it.
      if (!this.#isOrderly) for (const key of keys) await this.#count(process, key)
      await Promise.all(keys.map(check))
      server.isWitness = true
    }
    const { api } = this.#serverOf(running[0] as SimulatedProcess)
    const reset =
      ++this.#audits % 2 === 0 ? api.resetAll() : Promise.all(keys.map((key) => api.resetKey(key)))
    try {
      await reset
      this.#log.record('resets', '')
      this.#hits.clear()
    } catch (error) {
      this.#noteRejection(error)
      for (const hits of this.#hits.values()) hits.confirmed = 0
    }
    // Other nodes hear of a reset after its caller does.
    await running[0]?.wait(3_000)
  }

  async #logIn(process: SimulatedProcess, key: string): Promise<number> {
    const server = this.#serverOf(process)
    const { totalHits } = await server.login.increment(key)
    if (server.isWitness && process.isUp) {
      const detail = `${key} has ${totalHits} on ${process.name}`
      this.#log.record('limited', detail)
      if (totalHits <= limit) this.#log.violated('a limited client stays limited', detail)
    }
    return totalHits
  }

  async #count(process: SimulatedProcess, key: string): Promise<void> {
    const hits = this.#hits.get(key) ?? { sent: 0, confirmed: 0 }
    const { confirmed } = hits
    this.#hits.set(key, hits)
    hits.sent += 1
    // A waiting hit is sent again if its owner is declared failed, whose count another node may have seen.
    const stopListening = process.node.on('member', ({ kind }) => {
      if (!this.#isOrderly && (kind === 'failed' || kind === 'restarted')) hits.sent += 1
    })
    try {
      const { totalHits } = await this.#serverOf(process).api.increment(key)
      if (process.isKilled) return
      hits.confirmed += 1
      const detail = `${key} has ${totalHits} on ${process.name}, of ${confirmed + 1} to ${hits.sent}`
      this.#log.record('confirmed', detail)
      if (totalHits > hits.sent)
        this.#log.violated('no hit counts twice or after its reset', detail)
      if (this.#isOrderly && totalHits <= confirmed)
        this.#log.violated('no confirmed hit is lost', detail)
    } catch (error) {
      this.#noteRejection(error)
    } finally {
      stopListening()
    }
  }

  #noteRejection(error: unknown): void {
    if (!isNodosumError(error)) throw error
    this.#log.record('rejections', error.message)
  }

  #serverOf(process: SimulatedProcess): Server {
    return this.#servers.get(process) as Server
  }
}
