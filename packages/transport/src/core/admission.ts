import { TokenBucket } from '@nodosum/kernel/internal'
import type { PoolSettings } from '../options.ts'

/** Connection counts at the moment a new connection arrives. */
export interface Occupancy {
  /** Number of connections plus in-flight dials, over all transports. */
  readonly total: number
  /** Accepted connections from the same address. */
  readonly fromSource: number
  /** Accepted connections that are not in use yet. */
  readonly halfOpen: number
  /** Accepted connections queued by the rate limit. */
  readonly queued: number
}

/** The limit that rejected a connection. */
export type RefusedBy =
  'connectionsMax' | 'connectionsPerSourceMax' | 'halfOpenMax' | 'acceptQueueMax'

/** The decision on an accepted connection. */
export type AdmissionDecision =
  | { readonly kind: 'take' }
  | { readonly kind: 'wait' }
  | { readonly kind: 'refuse'; readonly by: RefusedBy }

type Limits = Pick<
  PoolSettings,
  | 'connectionsMax'
  | 'connectionsPerSourceMax'
  | 'halfOpenMax'
  | 'acceptQueueMax'
  | 'acceptsPerSecond'
  | 'acceptBurst'
>

/** Admission control for accepted connections: checks the caps, then the rate limit, in arrival order. */
export class Admission {
  readonly #limits: Limits
  readonly #rate: TokenBucket

  constructor(limits: Limits, nowMs: number) {
    this.#limits = limits
    this.#rate = new TokenBucket({
      ratePerSecond: limits.acceptsPerSecond,
      burst: limits.acceptBurst,
      nowMs,
    })
  }

  decide(nowMs: number, now: Occupancy): AdmissionDecision {
    const { connectionsMax, connectionsPerSourceMax, halfOpenMax, acceptQueueMax } = this.#limits
    if (now.fromSource >= connectionsPerSourceMax) return refusedBy('connectionsPerSourceMax')
    if (now.halfOpen >= halfOpenMax) return refusedBy('halfOpenMax')
    if (now.total >= connectionsMax) return refusedBy('connectionsMax')
    // A new connection must not overtake queued ones.
    if (now.queued === 0 && this.#rate.tryTake(nowMs)) return { kind: 'take' }
    return now.queued < acceptQueueMax ? { kind: 'wait' } : refusedBy('acceptQueueMax')
  }

  /** Whether the first queued connection may be admitted now. */
  mayTakeNext(nowMs: number): boolean {
    return this.#rate.tryTake(nowMs)
  }

  /** Milliseconds until the next connection may be admitted. */
  msUntilNext(nowMs: number): number {
    return this.#rate.msUntil(nowMs)
  }
}

function refusedBy(by: RefusedBy): AdmissionDecision {
  return { kind: 'refuse', by }
}
