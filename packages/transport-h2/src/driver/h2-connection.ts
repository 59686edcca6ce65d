import {
  type ConnectionTraffic,
  type Logger,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import {
  BaseConnection,
  checkCloseCode,
  errorFields,
  formatHostPort,
  slowHandshakeFactor,
  type VerifyPeer,
} from '@nodosum/kernel/internal'
import type {
  ByteStream,
  CloseReason,
  Connection,
  ConnectionStats,
  HostPort,
} from '@nodosum/transport'
import { errorCodeOfRefusal } from '@nodosum/transport/internal'
import type { Admitted } from '../core/admission.ts'
import { errorOfCloseMessage } from '../core/close-codes.ts'
import { type H2Settings, idleTimeoutOf } from '../options.ts'
import type {
  EngineSession,
  EngineStream,
  Link,
  LinkEvents,
  PeerProof,
  RequestedStream,
  SessionEvents,
} from '../ports.ts'
import { decodeCloseMessage, encodeCloseMessage, encodeRefusal } from '../wire/close-message.ts'
import { controlFrameBytes } from '../wire/control-frame.ts'
import { controlPath } from '../wire/request-path.ts'
import {
  callbackFailed,
  closedByCaller,
  handshakeReset,
  handshakeTimedOut,
  idleTimedOut,
  type LocalClose,
  lost,
  peerRefused,
  sessionEnded,
  sessionFailed,
  versionRefused,
  violated,
} from './close-reason.ts'
import { ControlStream } from './control-stream.ts'
import { KeepAlive } from './keep-alive.ts'
import { KernelKeepAlive } from './kernel-keep-alive.ts'
import { checkPeer } from './peer-check.ts'
import { Pinger } from './pinger.ts'
import { StreamTable } from './stream-table.ts'
import { WriteWatch } from './write-watch.ts'

export interface ConnectionDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly verifyPeer: VerifyPeer
  readonly settings: H2Settings
  readonly ignoresDates: boolean
}

/** State and callbacks shared by all connections of an endpoint. */
export interface ConnectionShared extends ConnectionDependencies {
  readonly counters: Record<'refusedStreams' | 'violations' | 'handshakeTimeouts', number>
  /** Called once both ends have accepted each other's certificate. */
  readonly opened: (connection: H2Connection) => void
  /** Called when the connection closes. Its socket may still be sending the close message. */
  readonly closed: (connection: H2Connection, reason: CloseReason) => void
  /** Called when the socket has closed too. */
  readonly gone: (connection: H2Connection) => void
}

export interface ConnectionOptions {
  readonly role: 'dialer' | 'acceptor'
  readonly remote: HostPort
  readonly expect: NodeId | undefined
  /** Null when this end dialed. */
  readonly admitted: Admitted | null
  readonly onPeerHeard?: (() => void) | undefined
  /** Whether the handshake may take longer than `connectTimeoutMs`. */
  readonly isPeerBusy?: (() => boolean) | undefined
}

const okStatus = 200

/**
 * A graceful close in progress. It waits until all data has been written to the socket, and then for a ping
 * reply, which proves that the peer has received that data.
 *
 * The closing end keeps its socket open until the peer has closed it, or the close could overtake its last
 * frame.
 */
interface GracefulClose {
  readonly done: Promise<void>
  readonly close: LocalClose
  isAsked: boolean
}

export class H2Connection extends BaseConnection implements Connection, LinkEvents, SessionEvents {
  readonly kind = 'h2'
  /** The connection's admission record; null when this end dialed. */
  readonly admitted: Admitted | null
  protected readonly streams: StreamTable
  readonly #shared: ConnectionShared
  readonly #expect: NodeId | undefined
  readonly #onPeerHeard: (() => void) | undefined
  readonly #peerLabel: string
  readonly #pings: Pinger
  #link: Link | null = null
  #isLinkGone = false
  #session: EngineSession | null = null
  #control: ControlStream | null = null
  #keepAlive: KeepAlive | null = null
  #kernelKeepAlive: KernelKeepAlive | null = null
  #writeWatch: WriteWatch | null = null
  /** The deadline of the current state: handshake, close or linger. */
  #timer: TimerHandle | null = null
  #closing: GracefulClose | null = null
  /** The peer's close reason. The connection closes once all earlier data is delivered. */
  #peerClose: CloseReason | null = null

  constructor(shared: ConnectionShared, options: ConnectionOptions) {
    super(options.role, options.remote, shared.scheduler)
    const { settings, counters } = shared
    this.#shared = shared
    this.admitted = options.admitted
    this.#expect = options.expect
    this.#onPeerHeard = options.onPeerHeard
    this.#peerLabel = formatHostPort(options.remote)
    this.#pings = new Pinger(this.#peerLabel)
    this.streams = new StreamTable({
      isDialer: options.role === 'dialer',
      limits: settings,
      sendControl: (frame) => {
        this.#control?.send(frame)
        this.#writeWatch?.wrote(controlFrameBytes)
      },
      onWrite: (bytes) => this.#writeWatch?.wrote(bytes),
      onFlushed: () => this.#writeWatch?.flushed(),
      onProgress: () => this.#closeStep(),
      onCallbackFailed: (error) => this.#callbackFailed(error),
      onViolation: (what) => this.#violated(what),
      onWithdrawn: () => this.withdrawn(),
      onExhausted: () => this.abort(sessionEnded(this.#peerLabel)),
      onRefused: () => void counters.refusedStreams++,
    })
    this.#limitHandshake(options.isPeerBusy, 0)
  }

  get local(): HostPort {
    return this.#link?.local ?? { host: '', port: 0 }
  }

  /** True if the connection was ever open. */
  get wasOpen(): boolean {
    return this.#keepAlive !== null
  }

  openStream(): ByteStream {
    if (this.state !== 'open' || this.#peerClose !== null) {
      throw new NodosumError(
        'ERR_NODOSUM_CONNECTION_LOST',
        `the connection to ${this.#peerLabel} is closing or closed: dial again`,
      )
    }
    return this.streams.open()
  }

  ping(options: { readonly signal?: AbortSignal } = {}): Promise<number> {
    this.#writeWatch?.check()
    return this.#pings.ping(options.signal, this.#kernelKeepAlive?.offered)
  }

  keepAlive(): boolean {
    const { keepAliveMs, idleTimeoutMs } = this.#shared.settings
    if (keepAliveMs !== undefined || idleTimeoutMs !== undefined) return false
    this.#keepAlive?.stop()
    return true
  }

  offerKernelKeepAlive(): boolean {
    return this.#kernelKeepAlive?.offer() === true
  }

  get hasKernelKeepAlive(): boolean {
    return this.#kernelKeepAlive?.isAgreed === true
  }

  traffic(): ConnectionTraffic {
    return { sentPackets: 0, receivedBytes: this.#link?.receivedBytes ?? 0 }
  }

  stats(): ConnectionStats {
    return {
      rttMs: this.#pings.rttMs,
      sentBytes: this.#link?.sentBytes ?? 0,
      sentPackets: 0,
      receivedBytes: this.#link?.receivedBytes ?? 0,
      lostPackets: 0,
      congestionWindowBytes: 0,
      bufferedBytes: this.streams.bufferedBytes,
      streams: this.streams.size,
    }
  }

  close(reason: { readonly code?: number; readonly reason?: string } = {}): Promise<void> {
    const code = reason.code ?? 0
    checkCloseCode(code)
    if (this.#closing !== null) return this.#closing.done
    const done = this.closed.then(() => undefined)
    const close = closedByCaller(code, reason.reason ?? '')
    this.#closing = { done, close, isAsked: false }
    if (this.state === 'handshaking') {
      this.abort(close)
    } else if (this.state === 'open') {
      this.state = 'closing'
      this.streams.acceptsWrites = false
      this.#setTimer(this.#shared.settings.closeTimeoutMs, () => this.abort(close))
      this.#closeStep()
    }
    return done
  }

  /** Closes the connection immediately, without flushing. */
  abort(close: LocalClose): void {
    if (this.state === 'closed') return
    const { closeMessage, error } = close
    if (!this.#isLinkGone && this.#link !== null) {
      if (closeMessage !== null && this.#session !== null) {
        this.#session.goaway(encodeCloseMessage(closeMessage))
      } else if (closeMessage?.kind === 'refusal') {
        // There is no session yet, so the reason is sent as raw frames.
        this.#link.refuse(encodeRefusal(this.role, closeMessage))
      } else this.#link.destroy()
    }
    const { code = 0, reason = '' } = closeMessage ?? {}
    this.#finish({ code, reason, remote: false, error })
  }

  linked(link: Link): void {
    this.#link = link
    this.#kernelKeepAlive = new KernelKeepAlive(link, this.role)
  }

  accepted(): void {
    this.#onPeerHeard?.()
  }

  secured(proof: PeerProof): void {
    const link = this.#link
    if (this.state !== 'handshaking' || link === null) return
    this.#onPeerHeard?.()
    try {
      const { verifyPeer, ignoresDates } = this.#shared
      const demands = { verifyPeer, ignoresDates, expect: this.#expect, peer: this.#peerLabel }
      this.identity = checkPeer(proof, demands)
    } catch (error) {
      this.abort(peerRefused(error as NodosumError))
      return
    }
    const session = link.startSession(this)
    this.#session = session
    const { scheduler } = this.#shared
    this.#writeWatch = new WriteWatch(scheduler, link, () => this.streams.hasUnsentBytes)
    if (this.role === 'acceptor') return
    const control = session.request(controlPath)
    if (control === null) return
    this.#useControl(control)
    control.on('response', ({ ':status': status }) => {
      if (status === okStatus) this.#open(session)
      else this.abort(versionRefused(this.#peerLabel, `it responded with status ${status}`))
    })
    control.on('close', () => {
      // The stream also closes with its session, whose own reason then takes precedence.
      if (this.state !== 'handshaking' || this.#peerClose !== null || session.isDestroyed) return
      this.abort(handshakeReset(this.#peerLabel, control.rstCode ?? 0))
    })
  }

  requested(stream: RequestedStream, path: string): void {
    const session = this.#session
    if (session === null || this.state === 'closed') return
    if (this.state !== 'handshaking') {
      this.streams.requested(stream, path)
    } else if (path !== controlPath) {
      this.abort(versionRefused(this.#peerLabel, `it requested ${JSON.stringify(path)}`))
    } else {
      stream.respond({ ':status': okStatus }, { sendDate: false })
      this.#useControl(stream)
      this.#open(session)
    }
  }

  withdrawn(): void {
    this.#violated('reset an HTTP/2 stream, which only the accepting end may do')
  }

  pinged(payload: Uint8Array): void {
    this.#kernelKeepAlive?.pinged(payload)
  }

  closeMessage(opaque: Uint8Array | undefined): void {
    const message = opaque === undefined ? undefined : decodeCloseMessage(opaque)
    if (this.state === 'closed') {
      // Both ends have sent a close message, so the session can be destroyed now.
      if (message !== undefined) this.#session?.destroy()
      return
    }
    if (this.#peerClose !== null) return
    if (message === undefined) {
      // A GOAWAY without a close message means that the peer's HTTP/2 failed or the peer is not a node.
      this.abort(sessionEnded(this.#peerLabel))
      return
    }
    const { code, reason } = message
    const error = errorOfCloseMessage(message, this.#peerLabel, errorCodeOfRefusal(message.code))
    this.#peerClose = { code, reason, remote: true, error }
    this.streams.acceptsWrites = false
    // Earlier data is still buffered in Node's streams. Deliver it and the stream ends before closing.
    setImmediate(() => {
      this.streams.drain()
      setImmediate(() => this.#finishPeerClose())
    })
  }

  failed(error: Error): void {
    if (this.#peerClose === null) this.abort(sessionFailed(this.#peerLabel, error))
  }

  gone(error: Error | null): void {
    this.#isLinkGone = true
    if (this.state === 'closed') this.#timer?.cancel()
    else if (this.#peerClose === null) {
      this.abort(lost(this.#peerLabel, this.state === 'handshaking', error))
    }
    this.#shared.gone(this)
  }

  #limitHandshake(isPeerBusy: (() => boolean) | undefined, waitedMs: number): void {
    const { settings, counters } = this.#shared
    const { connectTimeoutMs } = settings
    const limitMs = waitedMs + connectTimeoutMs
    this.#setTimer(connectTimeoutMs, () => {
      if (limitMs < slowHandshakeFactor * connectTimeoutMs && isPeerBusy?.() === true)
        return this.#limitHandshake(isPeerBusy, limitMs)
      counters.handshakeTimeouts += 1
      this.abort(handshakeTimedOut(this.#peerLabel, limitMs))
    })
  }

  #open(session: EngineSession): void {
    if (this.state !== 'handshaking') return
    const { scheduler, settings } = this.#shared
    this.state = 'open'
    this.#clearTimer()
    this.streams.use(session)
    this.#pings.use(session)
    const idleTimeoutMs = idleTimeoutOf(settings)
    this.#keepAlive = new KeepAlive({
      scheduler,
      keepAliveMs: settings.keepAliveMs,
      idleTimeoutMs,
      receivedBytes: () => this.#link?.receivedBytes ?? 0,
      onQuiet: () => {
        this.#writeWatch?.check()
        this.#pings.sendKeepAlive()
      },
      onSilent: () => this.abort(idleTimedOut(this.#peerLabel, idleTimeoutMs)),
    })
    this.streams.deliver(this.#shared.opened, this as H2Connection)
  }

  #useControl(stream: EngineStream): void {
    this.#control = new ControlStream(stream, {
      onFrame: (frame) => {
        if (this.state === 'open' || this.state === 'closing')
          this.streams.handleControlFrame(frame)
      },
      onBroken: (why) => {
        if (this.state === 'open' || this.state === 'closing') this.#controlBroken(why)
      },
    })
  }

  /** Reports the violation later, unless the whole connection turns out to be closing. */
  #controlBroken(why: string): void {
    setImmediate(() => {
      if (!this.#isLinkGone) this.#violated(why)
    })
  }

  #closeStep(): void {
    const closing = this.#closing
    if (this.state !== 'closing' || closing === null) return
    if (closing.isAsked || !this.streams.isFlushed) return
    closing.isAsked = true
    const over = (): void => this.abort(closing.close)
    // The reply overtakes the peer's queued data, so let HTTP/2 deliver the rest of what it has read.
    const answered = (error: Error | null): void => (error ? over() : void setImmediate(over))
    if (this.#session?.ping(answered) !== true) over()
  }

  #finishPeerClose(): void {
    const closeMessage = this.#peerClose
    if (closeMessage === null || this.state === 'closed') return
    this.#finish(closeMessage)
    this.#session?.destroy()
  }

  /** Waits for the peer to close the socket. If this end closed first, the close message could be lost. */
  #linger(): void {
    if (this.#isLinkGone) return
    this.#setTimer(this.#shared.settings.lingerMaxMs, () => {
      this.#session?.destroy()
      this.#link?.destroy()
    })
  }

  #violated(what: string): void {
    // After its close message, a peer may tear down its streams in any order.
    if (this.state === 'closed' || this.#peerClose !== null) return
    this.#shared.counters.violations += 1
    this.abort(violated(this.#peerLabel, what))
  }

  #callbackFailed(error: unknown): void {
    const { logger } = this.#shared
    const remote = this.#peerLabel
    const fields = { event: 'connection.callback_failed', remote, ...errorFields(error) }
    logger.error(fields, 'an application callback threw')
    this.abort(callbackFailed(this.#peerLabel, error))
  }

  #finish(reason: CloseReason): void {
    this.state = 'closed'
    this.#clearTimer()
    this.#keepAlive?.stop()
    this.#writeWatch?.stop()
    this.#writeWatch = null
    this.#linger()
    this.#pings.close()
    this.streams.destroyAll(reason.code)
    this.#shared.closed(this, reason)
    this.reportClosed(reason)
  }

  #setTimer(delayMs: number, run: () => void): void {
    this.#clearTimer()
    this.#timer = this.#shared.scheduler.after(delayMs, run)
  }

  #clearTimer(): void {
    this.#timer?.cancel()
    this.#timer = null
  }
}
