import { isNodosumError, type Node, NodosumError } from 'nodosum'
import { Batcher } from './batcher.ts'
import { ClusterCounters } from './cluster-counters.ts'
import { type Command, type Count, isStricter, type Operation, readClock } from './counter.ts'
import { applicationId } from './counter-table.ts'
import { LastCounts } from './last-counts.ts'
import { checkOptions, invalid, type RateLimitControls, type RateLimitOptions } from './options.ts'
import { throttledWarning } from './warning.ts'
import { prefixLength, prefixOf } from './wire.ts'

/** Longer than failure detection usually takes, so that a crash fails no call. */
const defaultTimeoutMs = 15_000
/** Bounds the time for which restoring counters after a crash blocks the event loop. */
const restoresPerTurn = 512

const nodes = new WeakMap<Node, ClusterCounters>()

/** The part that all stores share: counts at the key's owner, and restores the counters that a crash has lost. */
export class Limiter {
  readonly prefix: string
  readonly controls: RateLimitControls = {
    resetAll: () => this.#resetAll(),
    close: () => this.#close(),
  }
  readonly #name: string
  readonly #counters: ClusterCounters
  readonly #batcher: Batcher
  readonly #lastCounts = new LastCounts()
  readonly #prefixes = new Set<string>()
  readonly #stopListening: readonly (() => void)[]
  readonly #warn = throttledWarning()
  #keysToRestore: string[] | null = null
  #isClosed = false

  constructor(node: Node, library: string, options: RateLimitOptions) {
    if (typeof (node as Partial<Node> | undefined)?.state !== 'function') {
      throw invalid('the first argument must be a node: pass the result of await createNode(…)')
    }
    checkOptions(options)
    const { name, entriesMax, timeoutMs = defaultTimeoutMs } = options
    const counters = nodes.getOrInsertComputed(node, () => new ClusterCounters(node, entriesMax))
    this.prefix = prefixOf(library, name)
    if (counters.stores.has(this.prefix)) {
      throw invalid(`this node already has a store named "${name}"; give each limiter its own name`)
    }
    if (entriesMax !== undefined && entriesMax !== counters.entriesMax) {
      throw invalid(
        `entriesMax is ${entriesMax}, but this node's stores already share a table of ${counters.entriesMax}; set it on the first store`,
      )
    }
    counters.stores.set(this.prefix, this)
    this.addPrefix(this.prefix)
    this.#name = name
    this.#counters = counters
    this.#batcher = new Batcher(counters, timeoutMs)
    this.#stopListening = [
      node.on('member', ({ kind, member }) => {
        // A new process may not have created its stores yet.
        if (
          kind === 'restarted' ||
          (kind === 'failed' && member.applications.includes(applicationId))
        )
          void this.#restoreLimited()
      }),
      // This node may have missed resets.
      node.on('away', () => this.#lastCounts.clear()),
    ]
  }

  /** Makes the keys with a further prefix part of this store. */
  addPrefix(prefix: string): void {
    this.#prefixes.add(prefix)
  }

  count(command: Command): Promise<Count> {
    return this.countAs(command, (count) => count)
  }

  /** Converts the count without a further promise. `convert` must not throw. */
  countAs<T>(command: Command, convert: (count: Count) => T): Promise<T> {
    if (this.#isClosed) return Promise.reject(this.#closedError())
    const call = this.#lastCounts.nextCall()
    const sentMs = readClock()
    return new Promise((resolve, reject) => {
      this.#batcher.add({
        command,
        resolve: (count) => {
          if (this.#lastCounts.isLost(command[0], count, call))
            return resolve(this.#restore(command, count, call, sentMs).then(convert))
          this.#lastCounts.record(command, count, call, sentMs)
          resolve(convert(count))
        },
        reject: (error) => {
          // Nobody else counts, so counting here cannot multiply the limit.
          if (isNodosumError(error, 'ERR_NODOSUM_NO_TARGET') && this.#counters.isLastToLeave)
            resolve(convert(this.#lastCounts.apply(command)))
          else reject(error as Error)
        },
      })
    })
  }

  /** Rejects unless the owner confirms, because a local reset would leave the client limited. */
  async reset(key: string, operation: Operation): Promise<Count> {
    if (this.#isClosed) throw this.#closedError()
    this.forget(key)
    return await this.#batcher.submit([key, operation, 0, 0, 0])
  }

  /** Drops the last count of one of this store's keys, or all of them if it is given a prefix. */
  forget(key: string): void {
    if (this.#prefixes.has(key)) this.#lastCounts.clear()
    else if (this.#prefixes.has(key.slice(0, prefixLength))) this.#lastCounts.forget(key)
  }

  /** Warns of the failure of a call that nobody awaits. */
  report(error: Error): void {
    this.#warn(`rate limit "${this.#name}" could not change a count: ${error.message}`)
  }

  /** Answers a call whose counter was lost from the last count, and gives that count to the new counter. */
  async #restore(command: Command, count: Count, call: number, sentMs: number): Promise<Count> {
    const local = this.#lastCounts.apply(command)
    // A reset that this node has missed must not be undone for the whole cluster.
    if (this.#counters.isDraining) return isStricter(local, count) ? local : count
    const restore = isStricter(local, count) ? this.#lastCounts.restoreCommand(command[0]) : null
    try {
      const restored = restore === null ? count : await this.#batcher.submit(restore)
      this.#lastCounts.record(command, restored, call, sentMs)
      // The owner refuses to restore a counter that has just been reset.
      return restore === null || isStricter(local, restored) ? count : local
    } catch {
      // The owner has counted the hit, and the key's next call restores the rest.
      return local
    }
  }

  /** Does not wait for the next request of a limited client, which may go to a process that has never seen it. */
  async #restoreLimited(): Promise<void> {
    if (this.#counters.isDraining) return
    const isRunning = this.#keysToRestore !== null
    this.#keysToRestore = this.#lastCounts.limitedKeys()
    if (isRunning) return
    while (this.#keysToRestore.length > 0) {
      await new Promise((resolve) => setImmediate(resolve))
      const commands = this.#keysToRestore
        .splice(-restoresPerTurn)
        .map((key) => this.#lastCounts.restoreCommand(key))
        .filter((command) => command !== null)
      // After a failure, the key's next call restores it.
      await Promise.allSettled(commands.map((command) => this.#batcher.submit(command)))
    }
    this.#keysToRestore = null
  }

  async #resetAll(): Promise<void> {
    if (this.#isClosed) throw this.#closedError()
    await this.#counters.resetAll([...this.#prefixes])
  }

  #close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const stop of this.#stopListening) stop()
    this.#counters.stores.delete(this.prefix)
    this.#lastCounts.clear()
  }

  #closedError(): NodosumError {
    return new NodosumError(
      'ERR_NODOSUM_SHUT_DOWN',
      `the rate-limit store "${this.#name}" is closed`,
    )
  }
}
