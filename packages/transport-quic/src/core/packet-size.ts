import { backoffMs } from '@nodosum/kernel/internal'
/**
 * Path MTU discovery (RFC 8899). Each answered probe raises the datagram size. Packet loss triggers
 * revalidation, because the path can change during a connection.
 */

/** The size that every network must carry (RFC 9000, section 14). */
export const packetBytesSafe = 1_200

/** Number of unanswered probes after which a size is abandoned, if other packets still arrive. */
const triesMax = 4
/** Delay before probing resumes after a size is abandoned. It doubles up to `pauseMsMax` (RFC 8899). */
const firstPauseMs = 5_000
const pauseMsMax = 600_000
/** A probe blocked by the congestion window waits for an acknowledgement, and at least this long. */
const blockedRetryMs = 20
/** Minimum interval between revalidations, so that normal packet loss does not cripple throughput. */
const revalidationIntervalMs = 500

/** A probe to send. */
export interface Probe {
  readonly number: number
  readonly bytes: number
}

/** Tracks the maximum datagram size of one path. */
export class PacketSize {
  readonly #candidates: readonly number[]
  #bytes: number
  /** The size being probed; null when no probing is in progress. */
  #probedBytes: number | null = null
  #tries = 0
  /** Sequence numbers of the first and the latest probe for `#probedBytes`. */
  #firstNumber = 0
  #number = 0
  #sentBytes = 0
  #receivedAtProbe = -1
  #dueMs: number = Number.POSITIVE_INFINITY
  /** True while the next probe waits for a packet from the peer. Probes would only add to a busy peer's backlog. */
  #isPeerSilent = false
  /** When to probe the next larger size. */
  #searchMs: number
  #pauseMs = firstPauseMs
  /** Earliest times for the next revalidation and for the next fallback to the safe size. */
  #nextRevalidationMs: number = Number.NEGATIVE_INFINITY
  #nextFallbackMs: number = Number.NEGATIVE_INFINITY
  /** When to run a revalidation that the rate limit has postponed. */
  #postponedMs: number = Number.POSITIVE_INFINITY
  #isPostponedStuck = false

  /**
   * @param candidates sizes above the safe size, in ascending order; they are probed one by one
   * @param bytes the initial size
   */
  constructor(candidates: readonly number[], bytes: number, nowMs: number) {
    this.#candidates = candidates
    this.#bytes = bytes
    this.#searchMs = this.#nextCandidate() === undefined ? Number.POSITIVE_INFINITY : nowMs
  }

  /** The largest datagram to send now. */
  get bytes(): number {
    return this.#bytes
  }

  /** When to call `next`. */
  get deadlineMs(): number {
    if (this.#isPeerSilent) return this.#postponedMs
    return Math.min(this.#probedBytes === null ? this.#searchMs : this.#dueMs, this.#postponedMs)
  }

  /**
   * Returns the probe to send now, or null.
   *
   * @param receivedPackets total packets received from the peer. An unanswered probe counts only if other
   * packets have arrived since it was sent.
   */
  next(nowMs: number, receivedPackets: number): Probe | null {
    if (nowMs >= this.#postponedMs) {
      this.#postponedMs = Number.POSITIVE_INFINITY
      this.#revalidate(nowMs, this.#isPostponedStuck)
    }
    if (nowMs < this.deadlineMs) return null
    if (this.#probedBytes === null) this.#startProbing(this.#nextCandidate() as number, nowMs)
    else if (this.#receivedAtProbe >= 0) this.#unanswered(nowMs, receivedPackets)
    return this.#probedBytes === null || this.#isPeerSilent
      ? null
      : { number: this.#number + 1, bytes: this.#probedBytes }
  }

  /** Records a sent probe. `bytes` is its actual size, which may be a few bytes below the target. */
  sent(
    probe: Probe,
    bytes: number,
    nowMs: number,
    timeoutMs: number,
    receivedPackets: number,
  ): void {
    this.#number = probe.number
    this.#sentBytes = bytes
    this.#receivedAtProbe = receivedPackets
    this.#tries += 1
    this.#dueMs = nowMs + timeoutMs
  }

  /** Records that the congestion window blocked the probe. */
  markBlocked(nowMs: number): void {
    this.#dueMs = nowMs + blockedRetryMs
    this.#isPeerSilent = true
  }

  /** Records that a packet has arrived. */
  heard(): void {
    this.#isPeerSilent = false
  }

  /** Records the peer's reply to a probe. Returns true when the size changed. */
  answered(number: number, nowMs: number): boolean {
    if (this.#probedBytes === null || number < this.#firstNumber || number > this.#number)
      return false
    const before = this.#bytes
    const isSearch = this.#probedBytes > before && nowMs >= this.#searchMs
    this.#bytes = Math.max(before, this.#sentBytes)
    this.#probedBytes = null
    this.#pauseMs = firstPauseMs
    if (this.#nextCandidate() === undefined) this.#searchMs = Number.POSITIVE_INFINITY
    else if (isSearch) this.#searchMs = nowMs
    return this.#bytes !== before
  }

  /**
   * Probes the current size again after packet loss, in case the packets were too large. Calls are
   * rate-limited: one that comes too early is postponed.
   *
   * @param isStuck true when nothing was acknowledged for a whole probe timeout. The size then drops to the
   * safe size until a probe succeeds.
   * @returns true when the size changed
   */
  revalidate(nowMs: number, isStuck: boolean): boolean {
    this.#isPeerSilent ||= isStuck
    return this.#revalidate(nowMs, isStuck)
  }

  #revalidate(nowMs: number, isStuck: boolean): boolean {
    if (this.#bytes === packetBytesSafe) return false
    let fromMs = isStuck ? this.#nextFallbackMs : this.#nextRevalidationMs
    // Do not restart probing after an isolated loss; otherwise it would never finish on a lossy path.
    if (!isStuck && this.#probedBytes !== null) fromMs = nowMs + revalidationIntervalMs
    if (nowMs < fromMs) {
      const isFirst = this.#postponedMs === Number.POSITIVE_INFINITY
      this.#isPostponedStuck = isStuck || (!isFirst && this.#isPostponedStuck)
      this.#postponedMs = Math.min(this.#postponedMs, fromMs)
      return false
    }
    this.#nextRevalidationMs = nowMs + revalidationIntervalMs
    // Revalidating the current size takes priority over searching for a larger one.
    this.#startProbing(this.#bytes, nowMs)
    if (!isStuck) return false
    this.#nextFallbackMs = nowMs + revalidationIntervalMs
    this.#bytes = packetBytesSafe
    return true
  }

  #nextCandidate(): number | undefined {
    // A padded probe is at most 3 bytes smaller than its candidate size.
    return this.#candidates.find((candidate) => candidate > this.#bytes + 3)
  }

  #startProbing(bytes: number, nowMs: number): void {
    this.#probedBytes = bytes
    this.#tries = 0
    this.#firstNumber = this.#number + 1
    this.#receivedAtProbe = -1
    this.#dueMs = nowMs
  }

  #unanswered(nowMs: number, receivedPackets: number): void {
    const isInUse = (this.#probedBytes as number) <= this.#bytes
    if (isInUse) this.#bytes = packetBytesSafe
    // If nothing at all arrived from the peer, the lost probe does not count against the size.
    this.#isPeerSilent = receivedPackets === this.#receivedAtProbe
    if (this.#isPeerSilent) this.#tries -= 1
    this.#receivedAtProbe = -1
    if (this.#tries < triesMax) return
    this.#probedBytes = null
    this.#searchMs = nowMs + this.#pauseMs
    this.#pauseMs = backoffMs(this.#pauseMs, pauseMsMax, 1)
  }
}
