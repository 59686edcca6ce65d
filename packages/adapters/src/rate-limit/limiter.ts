import type { Node } from 'nodosum'
import { Batcher } from './batcher.ts'
import { ClusterCounters } from './cluster-counters.ts'
import { type Command, type Count, clock, operations } from './counter.ts'
import { FallbackCounters } from './fallback-counters.ts'
import { checkOptions, invalid, type RateLimitOptions } from './options.ts'
import { prefixOf } from './wire.ts'

const defaultTimeoutMs = 1_000
const warningIntervalMs = 60_000

const nodes = new WeakMap<
  Node,
  { readonly counters: ClusterCounters; readonly prefixes: Set<string> }
>()

/** The part that all stores share: counts at the key's owner, or else locally with a report. */
export class Limiter {
  readonly prefix: string
  readonly #options: RateLimitOptions
  readonly #batcher: Batcher
  readonly #fallback = new FallbackCounters()
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(node: Node, library: string, options: RateLimitOptions) {
    if (typeof (node as Partial<Node> | undefined)?.state !== 'function') {
      throw invalid('the first argument must be a node: pass the result of await createNode(…)')
    }
    checkOptions(options)
    this.prefix = prefixOf(library, options.name)
    const shared = nodes.get(node) ?? {
      counters: new ClusterCounters(node),
      prefixes: new Set<string>(),
    }
    if (shared.prefixes.has(this.prefix)) {
      throw invalid(
        `this node already has a store named "${options.name}"; give each limiter its own name`,
      )
    }
    shared.prefixes.add(this.prefix)
    nodes.set(node, shared)
    this.#options = { ...options }
    this.#batcher = new Batcher(shared.counters, options.timeoutMs ?? defaultTimeoutMs)
  }

  count(command: Command): Promise<Count> {
    return this.#batcher.submit(command).catch((error: Error) => {
      void this.#report(error)
      return this.#fallback.apply(command)
    })
  }

  /** Rejects unless the owner confirms, because a local reset would leave the client limited. */
  reset(key: string): Promise<void> {
    this.#fallback.delete(key)
    const reset = this.#batcher.submit([key, operations.reset, 0, 0, 0]).then(() => {})
    // This also marks the rejection as handled: few programs await `resetKey`.
    reset.catch((error: Error) => this.#report(error))
    return reset
  }

  async #report(error: Error): Promise<void> {
    const { onFallback } = this.#options
    if (onFallback === undefined) return this.#warn(error.message)
    try {
      await onFallback(error)
    } catch (failure) {
      this.#warn(`${error.message}; onFallback threw ${String(failure)}`)
    }
  }

  #warn(cause: string): void {
    if (clock.nowMs - this.#warnedMs < warningIntervalMs) return
    this.#warnedMs = clock.nowMs
    process.emitWarning(
      `rate limit "${this.#options.name}" is counting per process: ${cause}`,
      'NodosumWarning',
    )
  }
}
