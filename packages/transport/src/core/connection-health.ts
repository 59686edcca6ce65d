import { listenedMs } from '@nodosum/kernel/internal'
import type { PoolSettings } from '../options.ts'

/** A connection's counters, read at each health check. */
export interface HealthReading {
  /** Total bytes received from the network. */
  readonly receivedBytes: number
  /** Whether data that this end has sent is unacknowledged. */
  readonly awaitsResponse: boolean
  /** Bytes of unsent control messages. A healthy peer always reads these, so they should drain. */
  readonly waitingBytes: number
  /** Total control bytes sent. */
  readonly movedBytes: number
}

/** `silent`: a response or a ping is outstanding and nothing arrives. `stuck`: bytes are waiting and none are sent. */
export type HealthStatus = 'ok' | 'silent' | 'stuck'

/** Ping round-trip times in milliseconds; null before the first reply. */
export interface PingStats {
  readonly lastRttMs: number | null
  /** Rises gradually, and falls at once. */
  readonly smoothedRttMs: number | null
  readonly minRttMs: number | null
  readonly answered: number
  /** Pings still unanswered when their connection was abandoned or the next ping was due. */
  readonly unanswered: number
}

/** Weight of a new sample, as in TCP's smoothed round trip time (RFC 6298). */
const smoothing = 1 / 8

/** One default sweep, which may run a little early. */
const silentAfterMs = 900

/**
 * Notices that a connection which owes something is silent. Time in which this process was suspended or
 * overloaded is not counted, so that a local delay is not mistaken for a stalled peer.
 */
export class ConnectionHealth {
  /** When a check or a ping last found that data had arrived. */
  heardMs: number
  pingedMs: number = Number.NEGATIVE_INFINITY
  answeredMs: number | null = null
  pings: PingStats = {
    lastRttMs: null,
    smoothedRttMs: null,
    minRttMs: null,
    answered: 0,
    unanswered: 0,
  }
  isPingOut = false
  readonly #settings: Pick<PoolSettings, 'stallTimeoutMs' | 'sweepMs'>
  #checkedMs: number
  /** Whether the peer has owed something since the last check. */
  #wasOwing = false
  #receivedBytes = 0
  #movedBytes = 0
  #silentMs = 0
  #stuckMs = 0

  constructor(settings: Pick<PoolSettings, 'stallTimeoutMs' | 'sweepMs'>, nowMs: number) {
    this.#settings = settings
    this.#checkedMs = nowMs
    this.heardMs = nowMs
  }

  /** Whether the next sweep must check the connection even if it has no traffic. */
  get isWatched(): boolean {
    return this.#wasOwing || this.#stuckMs > 0
  }

  pinged(nowMs: number): void {
    this.pingedMs = nowMs
    this.isPingOut = true
    this.#wasOwing = true
  }

  answered(nowMs: number, rttMs: number, receivedBytes: number): void {
    const { smoothedRttMs, minRttMs, answered, unanswered } = this.pings
    const before = smoothedRttMs ?? rttMs
    this.pings = {
      lastRttMs: rttMs,
      // Pings are rare, so the slow reply of a peer that was starting would otherwise count for hours.
      smoothedRttMs: Math.min(rttMs, before + (rttMs - before) * smoothing),
      minRttMs: Math.min(minRttMs ?? rttMs, rttMs),
      answered: answered + 1,
      unanswered,
    }
    this.isPingOut = false
    this.#wasOwing = false
    this.#receivedBytes = receivedBytes
    this.answeredMs = nowMs
    this.heardMs = nowMs
  }

  /** Records a ping that failed because the connection is closing or the ping could not be sent. */
  failed(): void {
    this.isPingOut = false
    this.pings = { ...this.pings, unanswered: this.pings.unanswered + 1 }
  }

  /** Runs one health check. */
  observe(nowMs: number, reading: HealthReading): HealthStatus {
    const { sweepMs, stallTimeoutMs } = this.#settings
    const sinceMs = listenedMs(sweepMs, nowMs - this.#checkedMs)
    const isHeard = reading.receivedBytes !== this.#receivedBytes
    const isOwing = this.isPingOut || reading.awaitsResponse
    const isStuck = reading.waitingBytes > 0 && reading.movedBytes === this.#movedBytes
    this.#silentMs = isOwing && this.#wasOwing && !isHeard ? this.#silentMs + sinceMs : 0
    this.#stuckMs = isStuck ? this.#stuckMs + sinceMs : 0
    if (isHeard) this.heardMs = nowMs
    this.#checkedMs = nowMs
    this.#wasOwing = isOwing
    this.#receivedBytes = reading.receivedBytes
    this.#movedBytes = reading.movedBytes
    if (this.#silentMs >= Math.min(silentAfterMs, stallTimeoutMs)) return 'silent'
    return this.#stuckMs >= stallTimeoutMs ? 'stuck' : 'ok'
  }
}
