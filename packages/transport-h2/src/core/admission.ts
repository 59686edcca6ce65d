import { BoundedMap, sourceOf, type TableSizes, TokenBucket } from '@nodosum/kernel/internal'

/** Limits on incoming connections. */
export interface AdmissionLimits {
  readonly connectionsMax: number
  readonly connectionsPerSourceMax: number
  readonly halfOpenMax: number
  readonly halfOpenPerSourceMax: number
  readonly acceptsPerSecond: number
  readonly acceptBurst: number
}

/** The limit that rejected a connection. */
export type AdmissionRefusal = 'connections' | 'half-open' | 'source' | 'rate'

/** The record of one accepted connection. */
export interface Admitted {
  readonly source: string
  isHalfOpen: boolean
}

interface SourceCount {
  connections: number
  halfOpen: number
}

/**
 * Admits or rejects connections before any work is spent on them. A connection is half-open until its peer is
 * authenticated. Each source gets only a share of the half-open slots, so that one client cannot lock out all
 * others.
 */
export class Admission {
  readonly #limits: AdmissionLimits
  readonly #rate: TokenBucket
  readonly #sources: BoundedMap<string, SourceCount>
  #halfOpen = 0

  constructor(limits: AdmissionLimits, nowMs: number) {
    this.#limits = limits
    this.#rate = new TokenBucket({
      ratePerSecond: limits.acceptsPerSecond,
      burst: limits.acceptBurst,
      nowMs,
    })
    this.#sources = new BoundedMap(limits.connectionsMax)
  }

  /** @param connections this node's current connection count, dialed and accepted */
  admit(host: string, connections: number, nowMs: number): Admitted | AdmissionRefusal {
    const limits = this.#limits
    if (connections >= limits.connectionsMax) return 'connections'
    if (this.#halfOpen >= limits.halfOpenMax) return 'half-open'
    const source = sourceOf(host)
    const count = this.#sources.get(source) ?? { connections: 0, halfOpen: 0 }
    if (count.connections >= limits.connectionsPerSourceMax) return 'source'
    if (count.halfOpen >= limits.halfOpenPerSourceMax) return 'source'
    // Checked last, so that only admitted connections consume tokens.
    if (!this.#rate.tryTake(nowMs)) return 'rate'
    count.connections += 1
    count.halfOpen += 1
    this.#halfOpen += 1
    this.#sources.set(source, count)
    return { source, isHalfOpen: true }
  }

  /** Whether so few half-open slots are taken that a slow handshake may keep its own. */
  get hasSpareSlots(): boolean {
    const { halfOpenMax, halfOpenPerSourceMax } = this.#limits
    return this.#halfOpen <= Math.min(halfOpenMax, halfOpenPerSourceMax) / 2
  }

  countTables(tables: TableSizes): void {
    tables.add('connection_sources', this.#sources)
  }

  /** Records that the peer is authenticated. */
  opened(admitted: Admitted): void {
    if (!admitted.isHalfOpen) return
    admitted.isHalfOpen = false
    this.#halfOpen -= 1
    const count = this.#sources.get(admitted.source)
    if (count !== undefined) count.halfOpen -= 1
  }

  /** Releases a closed connection. Call it once per connection. */
  left(admitted: Admitted): void {
    this.opened(admitted)
    const count = this.#sources.get(admitted.source)
    if (count === undefined) return
    count.connections -= 1
    if (count.connections === 0) this.#sources.delete(admitted.source)
  }
}
