import { listenedMs } from '@nodosum/kernel'
import type { PoolSettings } from '../options.ts'
import { defaultPingMs } from './default-ping.ts'

/** A connection's counters, read at each health check. */
export interface HealthReading {
  /** Total bytes received from the network. */
  readonly receivedBytes: number
  /** Bytes of unsent control messages. A healthy peer always reads these, so they should drain. */
  readonly waitingBytes: number
  /** Total control bytes sent. */
  readonly movedBytes: number
}

/** `silent`: a ping is outstanding and nothing arrives. `stuck`: bytes are waiting and none are sent. */
export type HealthStatus = 'ok' | 'silent' | 'stuck'

/** Ping round-trip times in milliseconds; null before the first reply. */
export interface PingStats {
  readonly lastRttMs: number | null
  readonly smoothedRttMs: number | null
  readonly minRttMs: number | null
  readonly answered: number
  /** Pings still unanswered when their connection was abandoned or the next ping was due. */
  readonly unanswered: number
}

/** Weight of a new sample, as in TCP's smoothed round trip time (RFC 6298). */
const smoothing = 1 / 8

/** Maximum time for which pings are postponed. */
const postponedMsMax = 60_000

/** Interval between pings on an idle connection. The transport's own keep-alive preserves NAT mappings. */
const idlePingMs = 60_000

/**
 * Detects stalls of one connection. Time in which this process was suspended or overloaded is not counted, so
 * that a local delay is not mistaken for a stalled peer.
 */
export class ConnectionHealth {
  readonly #settings: Pick<PoolSettings, 'pingMs' | 'stallTimeoutMs' | 'sweepMs'>
  #checkedMs: number
  #observedMs: number
  #nextPingMs: number
  #pingedMs: number
  /** True at the accepting end, which skips its own pings while the dialer's pings arrive. */
  readonly #isPinged: boolean
  readonly #idlePingMs: number
  /** Whether a check has found pending work since the current interval began. */
  #hadWork = false
  /** Whether there has been traffic since the last full check. */
  #isUnchecked = false
  /** When the next ping would be due without backoff; null unless pings are backed off. */
  #skippedPingMs: number | null = null
  #isPingOut = false
  #receivedBytes = 0
  #movedBytes = 0
  #silentMs = 0
  #stuckMs = 0
  #lastRttMs: number | null = null
  #smoothedRttMs: number | null = null
  #minRttMs: number | null = null
  #answered = 0
  #unanswered = 0

  constructor(
    settings: Pick<PoolSettings, 'pingMs' | 'stallTimeoutMs' | 'sweepMs'>,
    nowMs: number,
    role: 'dialer' | 'acceptor' = 'dialer',
  ) {
    this.#settings = settings
    this.#isPinged = role === 'acceptor'
    // An interval that the operator chose also applies to idle connections.
    this.#idlePingMs = settings.pingMs === defaultPingMs ? idlePingMs : settings.pingMs
    this.#checkedMs = nowMs
    this.#observedMs = nowMs
    this.#nextPingMs = nowMs
    this.#pingedMs = nowMs
  }

  get pings(): PingStats {
    return {
      lastRttMs: this.#lastRttMs,
      smoothedRttMs: this.#smoothedRttMs,
      minRttMs: this.#minRttMs,
      answered: this.#answered,
      unanswered: this.#unanswered,
    }
  }

  /** Whether to send a ping now. Only one is outstanding at a time. */
  isPingDue(nowMs: number): boolean {
    return !this.#isPingOut && nowMs >= this.#nextPingMs
  }

  /** Whether `observe` needs a current count of received bytes, which is costly to read. */
  isListening(nowMs: number): boolean {
    return this.#isPingOut || nowMs >= this.#nextPingMs
  }

  /**
   * Returns whether this check of a connection without new traffic can be skipped. While pings are backed off,
   * one check per `pingMs` is enough.
   */
  skipCheck(nowMs: number): boolean {
    if (nowMs >= (this.restsUntilMs ?? nowMs)) return false
    if (nowMs - this.#observedMs >= this.#settings.pingMs) return false
    this.#checkedMs = nowMs
    return true
  }

  /** The time before which a connection without traffic needs no check. Null unless pings are backed off. */
  get restsUntilMs(): number | null {
    const isResting = this.#skippedPingMs !== null && !this.#hadWork && !this.#isPingOut
    return isResting && !this.#isUnchecked && this.#stuckMs === 0 ? this.#nextPingMs : null
  }

  /** Records traffic, which may have left work behind. The connection rests again only after a full check. */
  recordActivity(): void {
    this.#isUnchecked = true
  }

  /** Records the time of a sweep that skipped the connection, so that its rest is not mistaken for overload. */
  skipped(sweptMs: number): void {
    this.#checkedMs = Math.max(this.#checkedMs, sweptMs)
  }

  /** Makes the dialer's next idle ping due now, if it would be due within `withinMs` anyway. */
  advanceIdlePing(nowMs: number, withinMs: number): void {
    if (this.#isPinged || this.#settings.pingMs !== defaultPingMs) return
    if (this.#skippedPingMs !== null && this.#nextPingMs < nowMs + withinMs)
      this.#nextPingMs = nowMs
  }

  /** Postpones a due ping to the next check, unless the last ping was at least a minute ago. */
  postpone(nowMs: number): void {
    if (nowMs - this.#pingedMs < postponedMsMax) this.#nextPingMs = nowMs + 1
  }

  /** Records that work is pending. This ends the backoff, so a ping that was skipped is due at once. */
  recordWork(): void {
    this.#hadWork = true
    if (this.#skippedPingMs !== null) this.#nextPingMs = this.#skippedPingMs
  }

  pinged(nowMs: number): void {
    this.#pingedMs = nowMs
    this.#isPingOut = true
    this.#startInterval(nowMs)
  }

  answered(rttMs: number): void {
    this.#isPingOut = false
    this.#answered += 1
    this.#lastRttMs = rttMs
    this.#minRttMs = Math.min(this.#minRttMs ?? rttMs, rttMs)
    const before = this.#smoothedRttMs ?? rttMs
    this.#smoothedRttMs = before + (rttMs - before) * smoothing
  }

  /** Records a ping that failed because the connection is closing or the ping could not be sent. */
  failed(): void {
    this.#isPingOut = false
    this.#unanswered += 1
  }

  /** Runs one health check. */
  observe(nowMs: number, reading: HealthReading): HealthStatus {
    const { sweepMs, stallTimeoutMs } = this.#settings
    const sinceMs = listenedMs(sweepMs, nowMs - this.#checkedMs)
    // Delay pings while the process is overloaded, since they would add to its work.
    const lagMs = nowMs - this.#checkedMs - sinceMs
    this.#nextPingMs += lagMs
    this.#checkedMs = nowMs
    this.#observedMs = nowMs
    this.#isUnchecked = false
    const isSilent = this.#isPingOut && reading.receivedBytes === this.#receivedBytes
    // After a backoff, the bytes may have arrived long ago and prove nothing about the path.
    const isResuming = this.#hadWork && this.#skippedPingMs !== null
    if (this.#isPinged && !isResuming && reading.receivedBytes !== this.#receivedBytes) {
      this.#startInterval(nowMs + 2 * sweepMs)
    }
    // A burst that wakes all connections of an overloaded process must not add a ping to each of them.
    if (isResuming && lagMs > 0) this.#startInterval(nowMs)
    const isStuck = reading.waitingBytes > 0 && reading.movedBytes === this.#movedBytes
    this.#receivedBytes = reading.receivedBytes
    this.#movedBytes = reading.movedBytes
    this.#silentMs = isSilent ? this.#silentMs + sinceMs : 0
    this.#stuckMs = isStuck ? this.#stuckMs + sinceMs : 0
    if (this.#silentMs >= stallTimeoutMs) return 'silent'
    return this.#stuckMs >= stallTimeoutMs ? 'stuck' : 'ok'
  }

  /** Schedules the next ping, and backs off if the previous interval passed without pending work. */
  #startInterval(fromMs: number): void {
    const dueMs = fromMs + this.#settings.pingMs
    this.#skippedPingMs = this.#hadWork ? null : dueMs
    this.#nextPingMs = this.#hadWork ? dueMs : fromMs + this.#idlePingMs
    this.#hadWork = false
  }
}
