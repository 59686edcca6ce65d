import { cutCloseReason } from '@nodosum/kernel/internal'
import type { EngineConnection } from '../ports.ts'
import type { LocalClose } from './close-reason.ts'
import type { Outlet } from './outlet.ts'
import type { PacketSender } from './packet-sender.ts'

export interface ConnectionEndingOptions {
  readonly engine: EngineConnection
  readonly role: 'dialer' | 'acceptor'
  readonly sender: PacketSender
  readonly outlet: Outlet
  readonly settings: { readonly lingerMaxMs: number; readonly refusalLingerMs: number }
}

/** Fractions of the linger time at which the close is resent, even if the peer sends nothing. */
const repeatedAt = [1 / 8, 1 / 4, 1 / 2]

/** Number of times a close frame is sent, because the engine never retransmits it. */
const closeCopies = 2
const lateAnswersMax = 8
/** Limit on saved datagrams. The last handshake flight needs two or three, and the close needs one. */
const datagramsMax = 8

/** Runs the closing phase of a connection. */
export class ConnectionEnding {
  /** The graceful close in progress, if any. */
  graceful: GracefulClose | null = null
  readonly #options: ConnectionEndingOptions
  /** Datagrams to resend: the close, plus any handshake data that the peer needs to decrypt it. */
  readonly #datagrams: Buffer[] = []
  #lateAnswers = 0
  /** Times at which the close is resent. The last entry ends the linger period. */
  #resendAtMs: number[] = []

  constructor(options: ConnectionEndingOptions) {
    this.#options = options
  }

  get deadlineMs(): number {
    return this.graceful?.deadlineMs ?? Number.POSITIVE_INFINITY
  }

  /** Starts a graceful close that will finish by sending `end`. */
  begin(end: LocalClose, options: Omit<GracefulCloseOptions, 'engine'>): void {
    this.graceful = new GracefulClose(end, { engine: this.#options.engine, ...options })
  }

  /**
   * Closes the engine and sends the close to the peer.
   *
   * @param isRefusal true when the close aborts the handshake. The remaining handshake data is then sent too,
   * because the peer needs it to decrypt the close.
   * @returns when to call `linger`; null when that is not needed
   */
  notifyPeer(end: LocalClose, isRefusal: boolean, nowMs: number): number | null {
    const { engine, role, sender, outlet, settings } = this.#options
    try {
      if (isRefusal) this.#datagrams.push(...sender.capture(engine, outlet, datagramsMax))
      engine.close(end.app, end.code, Buffer.from(cutCloseReason(end.reason), 'utf8'))
    } catch {
      // The engine has already closed and will produce its own close frame.
    }
    try {
      this.#datagrams.push(...sender.capture(engine, outlet, datagramsMax))
    } catch {
      // The engine has failed and cannot send a close; the peer will time out instead.
    }
    if (this.#datagrams.length === 0) return null
    for (let copy = 0; copy < closeCopies; copy += 1) this.#sendClose()
    const isRefusedAcceptor = isRefusal && role === 'dialer'
    const lingerMs = isRefusedAcceptor ? settings.refusalLingerMs : this.#lingerMs()
    this.#resendAtMs = [...repeatedAt, 1].map((part) => nowMs + part * lingerMs)
    return this.#resendAtMs[0] ?? null
  }

  /** Returns the end of the draining period, during which a peer that closed may resend its close. */
  drainUntilMs(nowMs: number): number {
    return nowMs + 2 * this.#lingerMs()
  }

  /** Resends the close and returns when to call again; null once the linger period is over. */
  linger(nowMs: number): number | null {
    while ((this.#resendAtMs[0] ?? Number.POSITIVE_INFINITY) <= nowMs) this.#resendAtMs.shift()
    const [nextMs] = this.#resendAtMs
    if (nextMs === undefined) return null
    this.#sendClose()
    return nextMs
  }

  /** Resends the close in response to a late packet, which shows that the peer missed the close. */
  answerLate(): void {
    if (this.#lateAnswers >= lateAnswersMax) return
    this.#lateAnswers += 1
    this.#sendClose()
  }

  #sendClose(): void {
    for (const bytes of this.#datagrams) this.#options.outlet.send(bytes)
  }

  /** How long late packets are still answered: about three probe timeouts (RFC 9000, section 10.2). */
  #lingerMs(): number {
    const { engine, settings } = this.#options
    const rttMs = engine.pathStats()[0]?.rtt ?? 0
    return Math.min(settings.lingerMaxMs, 3 * (3 * rttMs + 50))
  }
}

interface GracefulCloseOptions {
  readonly engine: EngineConnection
  readonly done: Promise<void>
  /** The connection closes at this time even if data is unacknowledged. */
  readonly deadlineMs: number
  /** The idle timeout that both ends negotiated. */
  readonly idleTimeoutMs: number
}

/**
 * Waits until the peer has acknowledged all data. The engine does not report this, so it is inferred from the
 * next timeout: the loss timer runs only while data is unacknowledged, and right after the last ACK only the
 * full-length idle timer remains.
 */
class GracefulClose {
  readonly done: Promise<void>
  readonly deadlineMs: number
  /** The close to send once all data is acknowledged. */
  readonly end: LocalClose
  readonly #engine: EngineConnection
  readonly #freshTimeoutMs: number
  #askedForAck = false

  constructor(end: LocalClose, options: GracefulCloseOptions) {
    this.end = end
    this.done = options.done
    this.deadlineMs = options.deadlineMs
    this.#engine = options.engine
    this.#freshTimeoutMs = options.idleTimeoutMs * 0.9
  }

  /**
   * @param isSent true when this end has handed all data to the network
   * @returns `ask` at most once; the caller must then flush, so that the peer's ACK restarts the idle timer
   */
  step(nowMs: number, isSent: boolean): 'over' | 'ask' | 'wait' {
    if (nowMs >= this.deadlineMs) return 'over'
    if (!isSent) return 'wait'
    if (this.#askedForAck) {
      const timeoutMs = this.#engine.timeout()
      return timeoutMs !== null && timeoutMs >= this.#freshTimeoutMs ? 'over' : 'wait'
    }
    this.#askedForAck = true
    this.#engine.sendAckEliciting()
    return 'ask'
  }
}
