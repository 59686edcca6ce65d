import {
  afterCoarse,
  type ConnectionTraffic,
  type Logger,
  type NodeId,
  type NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import {
  BaseConnection,
  checkCloseCode,
  cutCloseReason,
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
import { alertFor } from '../core/close-codes.ts'
import { DelayedAck } from '../core/delayed-ack.ts'
import { KeepAlive } from '../core/keep-alive.ts'
import { SendHold } from '../core/send-hold.ts'
import type { QuicSettings } from '../options.ts'
import type { EngineConnection } from '../ports.ts'
import {
  callbackFailed,
  engineFailed,
  handshakeTimedOut,
  keysUsedUp,
  type LocalClose,
  lostBeforeAnswer,
  notOpen,
  pingsViolated,
  reasonOfEngine,
  unreadOverflow,
} from './close-reason.ts'
import { ConnectionEnding } from './connection-ending.ts'
import { ConnectionMeter } from './connection-meter.ts'
import type { ConnectionTimers, Timed } from './connection-timers.ts'
import type { Outlet } from './outlet.ts'
import { PacketFlow } from './packet-flow.ts'
import type { PacketSender } from './packet-sender.ts'
import type { PathSizes } from './path-sizes.ts'
import { checkPeer } from './peer-check.ts'
import { PingStreams } from './ping-streams.ts'
import type { ReceiveSlab } from './receive-slab.ts'
import { StreamTable } from './stream-table.ts'
import { UnreadBytes } from './unread-bytes.ts'

/** State and callbacks shared by all connections of an endpoint. */
export interface ConnectionShared {
  readonly local: HostPort
  readonly sender: PacketSender
  readonly timers: ConnectionTimers
  readonly pathSizes: PathSizes
  readonly scheduler: Scheduler
  readonly randomBytes: (length: number) => Uint8Array
  readonly logger: Logger
  readonly slab: ReceiveSlab
  readonly gatherBuffer: Buffer
  readonly verifyPeer: VerifyPeer
  readonly protocol: string
  readonly settings: QuicSettings
  /** Schedules one turn of the connection. */
  readonly schedule: (connection: QuicConnection) => void
  /** Called once the peer's certificate is verified. */
  readonly opened: (connection: QuicConnection) => void
  /** Called when the connection closes. Its ids may still be needed to answer late packets. */
  readonly closed: (connection: QuicConnection, reason: CloseReason) => void
  /** Called when the connection's remaining state can be freed. */
  readonly release: (connection: QuicConnection) => void
}

export interface ConnectionOptions {
  readonly role: 'dialer' | 'acceptor'
  readonly engine: EngineConnection
  /** Sends datagrams to the peer. */
  readonly outlet: Outlet
  /** The connection ids by which the endpoint routes packets to this connection. */
  readonly routes: readonly [own: string, ...first: string[]]
  readonly expect: NodeId | undefined
  /** Called when a datagram from the peer arrives during the handshake. */
  readonly onPeerHeard?: (() => void) | undefined
  /** Whether the handshake may take longer than `connectTimeoutMs`. */
  readonly isPeerBusy?: (() => boolean) | undefined
}

export class QuicConnection extends BaseConnection implements Connection, Timed {
  readonly kind = 'quic'
  readonly local: HostPort
  readonly outlet: Outlet
  readonly routes: readonly [own: string, ...first: string[]]
  deadlineMs: number = Number.POSITIVE_INFINITY
  /** Whether a turn is scheduled; the endpoint sets it. */
  isScheduled = false
  protected readonly streams: StreamTable
  readonly #shared: ConnectionShared
  readonly #engine: EngineConnection
  readonly #pings: PingStreams
  readonly #path: { from: HostPort; to: HostPort }
  readonly #expect: NodeId | undefined
  readonly #onPeerHeard: (() => void) | undefined
  readonly #meter: ConnectionMeter
  readonly #unread: UnreadBytes
  readonly #ending: ConnectionEnding
  readonly #flow: PacketFlow
  readonly #peerLabel: string
  readonly #isPeerBusy: (() => boolean) | undefined
  /** How much longer than `connectTimeoutMs` the handshake may take, because the peer is busy. */
  #extendedMs = 0
  /** Null during the handshake. */
  #keepAlive: KeepAlive | null = null
  #keepAliveTimer: TimerHandle | null = null
  /** True when a datagram has arrived since the last turn. */
  #hasReceived = false
  #negotiatedIdleMs: number
  /** When stream data was last read. Unlike a datagram, it proves that the idle timeout has restarted. */
  #readMs = Number.NEGATIVE_INFINITY
  readonly #hold = new SendHold()
  readonly #ack: DelayedAck

  constructor(shared: ConnectionShared, options: ConnectionOptions) {
    super(options.role, options.outlet.remote, shared.scheduler)
    const { engine, outlet, role } = options
    const { remote } = outlet
    const { settings, scheduler } = shared
    this.#shared = shared
    this.#engine = engine
    this.local = shared.local
    this.outlet = outlet
    this.routes = options.routes
    this.#path = { from: remote, to: shared.local }
    this.#expect = options.expect
    this.#onPeerHeard = options.onPeerHeard
    this.#peerLabel = formatHostPort(remote)
    this.#ack = new DelayedAck(this.startedMs)
    this.#negotiatedIdleMs = settings.idleTimeoutMs
    this.#isPeerBusy = options.isPeerBusy
    this.#meter = new ConnectionMeter(engine)
    this.#unread = new UnreadBytes(settings.streamWindowBytes, () => this.#meter.receivedBytes)
    const { sender, pathSizes } = shared
    const nowMs = this.startedMs
    this.#flow = new PacketFlow({ engine, outlet, sender, pathSizes, meter: this.#meter, nowMs })
    this.#ending = new ConnectionEnding({ engine, role, sender, outlet, settings })
    const isDialer = role === 'dialer'
    this.#pings = new PingStreams({
      engine,
      isDialer,
      peer: this.#peerLabel,
      randomBytes: shared.randomBytes,
      nowMs: () => scheduler.nowMs(),
      schedule: () => this.#scheduleOutput(),
      onViolation: (what) => this.abort(pingsViolated(this.#peerLabel, what)),
    })
    this.streams = new StreamTable({
      engine,
      isDialer,
      pings: this.#pings,
      slab: shared.slab,
      gatherBuffer: shared.gatherBuffer,
      limits: settings,
      unread: this.#unread,
      schedule: () => this.#scheduleOutput(),
      scheduleRead: () => this.#schedule(),
      onCallbackFailed: (error) => this.#callbackFailed(error),
    })
    shared.timers.add(this)
  }

  override get onStream(): ((stream: ByteStream) => void) | null {
    return this.streams.onStream
  }

  override set onStream(callback: ((stream: ByteStream) => void) | null) {
    this.streams.onStream = callback
    if (callback !== null && this.streams.size > 0) this.#schedule()
  }

  /** The peer's connection id. */
  get peerId(): Uint8Array {
    return this.#engine.destinationId()
  }

  /** True once the peer's certificate has been verified. */
  get wasOpen(): boolean {
    return this.identity !== null
  }

  openStream(): ByteStream {
    if (this.state !== 'open') throw notOpen(this.#peerLabel, this.state)
    return this.streams.open()
  }

  ping(options: { readonly signal?: AbortSignal } = {}): Promise<number> {
    if (this.state === 'open') return this.#pings.ping(options.signal)
    return Promise.reject(notOpen(this.#peerLabel, this.state))
  }

  keepAlive(): boolean {
    return this.#keepAlive?.share() === true
  }

  stats(): ConnectionStats {
    const { sentBytes, sentPackets, receivedBytes, lostPackets } = this.#meter
    const { bufferedBytes, size } = this.streams
    const ofEngine = { ...this.#meter.reading(this.#shared.scheduler.nowMs()), lostPackets }
    return { ...ofEngine, sentBytes, sentPackets, receivedBytes, bufferedBytes, streams: size }
  }

  traffic(): ConnectionTraffic {
    const { sentPackets, receivedBytes } = this.#meter
    return { sentPackets, receivedBytes }
  }

  sent(): Pick<ConnectionStats, 'sentBytes' | 'sentPackets'> {
    const { sentBytes, sentPackets } = this.#meter
    return { sentBytes, sentPackets }
  }

  close(options: { readonly code?: number; readonly reason?: string } = {}): Promise<void> {
    const { code = 0, reason = '' } = options
    checkCloseCode(code)
    return this.#closeGracefully({ app: true, code, reason: cutCloseReason(reason), error: null })
  }

  /** Closes the connection immediately, without flushing. */
  abort(close: LocalClose): void {
    if (this.state !== 'closed') this.#terminate(close)
  }

  /** Feeds one datagram from the peer to the engine. */
  receive(bytes: Buffer): void {
    if (this.state === 'closed') return this.#ending.answerLate()
    if (this.state === 'handshaking') this.#onPeerHeard?.()
    this.#hasReceived = true
    this.#ack.received()
    this.#meter.changed()
    this.#unread.received(bytes.length)
    try {
      this.#engine.recv(bytes, this.#path)
    } catch {
      // The packet was not for this connection, or the engine has a response for the next turn to send.
    }
    if (!this.isScheduled) this.#shared.schedule(this)
  }

  /**
   * Runs one turn: reads, writes, sends packets and sets the next deadline.
   *
   * @param connections the number of connections that have a turn now
   */
  turn(nowMs: number, connections: number): void {
    if (this.state === 'closed') return
    try {
      this.#turn(nowMs, connections)
    } catch (error) {
      this.failed(error)
    }
  }

  failed(error: unknown): void {
    this.abort(engineFailed(this.#peerLabel, error))
  }

  onDeadline(nowMs: number): void {
    if (this.state === 'closed') return this.#linger(this.#ending.linger(nowMs))
    this.deadlineMs = Number.POSITIVE_INFINITY
    if (this.#engine.timeout() === 0) this.#flow.timedOut(nowMs)
    this.#engine.onTimeout()
    this.#meter.changed()
    if (this.state === 'handshaking' && nowMs >= this.#handshakeDeadlineMs) {
      const { connectTimeoutMs } = this.#shared.settings
      const waitedMs = connectTimeoutMs + this.#extendedMs
      if (waitedMs >= slowHandshakeFactor * connectTimeoutMs || this.#isPeerBusy?.() !== true)
        return this.#terminate(handshakeTimedOut(this.#peerLabel, waitedMs))
      this.#extendedMs += connectTimeoutMs
    }
    this.#scheduleOutput()
  }

  get #handshakeDeadlineMs(): number {
    return this.startedMs + this.#shared.settings.connectTimeoutMs + this.#extendedMs
  }

  #turn(nowMs: number, connections: number): void {
    const isHeld = this.#hold.continues(this.streams.bufferedBytes)
    const hasReceived = this.#hasReceived
    if (isHeld && !hasReceived) return this.#schedule()
    if (this.state === 'handshaking' && this.#engine.isEstablished()) this.#authenticate(nowMs)
    if (hasReceived) {
      this.#keepAlive?.arrived(nowMs)
      this.#flow.read(nowMs)
    }
    this.#hasReceived = false
    let isComplete = true
    const readBefore = this.streams.readBytes
    if (this.#isUp()) {
      isComplete = this.streams.read()
      this.streams.settle()
    }
    if (this.#endedByEngine(isComplete) || this.#isOverLimit()) return
    const hasInput = this.streams.readBytes > readBefore
    if (hasInput && hasReceived) this.#readMs = nowMs
    // The first response completes a session's handshake, and CONFIRM and RESUME then share one packet.
    if (hasInput && readBefore === 0 && this.role === 'dialer') return this.#schedule()
    const { bufferedBytes } = this.streams
    const mayWait = this.state === 'open' && isComplete && bufferedBytes === 0
    if (mayWait && this.#ack.waits(hasInput, nowMs)) return this.#setDeadline()
    if (isHeld || this.#hold.starts(hasInput, bufferedBytes, connections)) return this.#schedule()
    if (this.#isUp()) {
      this.#flow.step(nowMs)
      // Write only when the engine has no unsent bytes; otherwise they would pile up in the engine.
      const isWritten = this.#flow.isEmpty && this.streams.write(this.#flow.writeBudgetBytes)
      isComplete = isComplete && isWritten
    }
    const { sentPackets } = this.#meter
    this.#flow.flush(nowMs)
    this.#ack.flushed(this.#meter.sentPackets > sentPackets, nowMs)
    if (this.state === 'closing') this.#closeStep(nowMs)
    if (this.#endedByEngine(isComplete)) return
    if (!isComplete || !this.#flow.isEmpty) this.#schedule()
    this.#setDeadline()
  }

  #isUp(): boolean {
    return this.state === 'open' || this.state === 'closing'
  }

  /** Closes the connection at `unreadBytesMax` or `keyPacketsMax`. Returns true if it is now closed. */
  #isOverLimit(): boolean {
    const { unreadBytesMax, keyPacketsMax } = this.#shared.settings
    if (this.#unread.exceeds(unreadBytesMax)) {
      this.#terminate(unreadOverflow(this.#peerLabel, unreadBytesMax))
    } else if (this.#meter.sentPackets >= keyPacketsMax && this.state === 'open') {
      void this.#closeGracefully(keysUsedUp(this.#peerLabel, keyPacketsMax))
    }
    return this.state === 'closed'
  }

  #setDeadline(): void {
    if (this.state === 'closed') return
    const { scheduler, timers } = this.#shared
    const engineMs = this.#engine.timeout()
    // The engine rounds down, so add a millisecond to keep the timer from firing early.
    const timeoutMs = engineMs === null ? Number.POSITIVE_INFINITY : engineMs + 1
    const own = this.#keepAlive === null ? this.#handshakeDeadlineMs : Number.POSITIVE_INFINITY
    const nextMs = Math.min(
      own,
      this.#ack.deadlineMs,
      this.#flow.deadlineMs,
      this.#ending.deadlineMs,
    )
    const nowMs = scheduler.nowMs()
    timers.update(this, Math.min(nowMs + timeoutMs + timers.slackMs(nowMs), nextMs))
  }

  #schedule(): void {
    if (!this.isScheduled && this.state !== 'closed') this.#shared.schedule(this)
  }

  #scheduleOutput(): void {
    this.#ack.hurry()
    this.#schedule()
  }

  #authenticate(nowMs: number): void {
    const { settings, verifyPeer, protocol, opened } = this.#shared
    // A peer that rejected our certificate has closed with a TLS alert.
    if (this.#engine.peerError()?.isApp === false) return
    try {
      this.identity = checkPeer(this.#engine, {
        verifyPeer,
        protocol,
        expect: this.#expect,
        peer: this.#peerLabel,
      })
    } catch (error) {
      const refusal = error as NodosumError
      this.#terminate({ app: false, code: alertFor(refusal), reason: refusal.code, error: refusal })
      return
    }
    const peerIdleMs = this.#meter.counters.peerMaxIdleTimeout
    if (peerIdleMs > 0) this.#negotiatedIdleMs = Math.min(peerIdleMs, settings.idleTimeoutMs)
    this.state = 'open'
    const times = { keepAliveMs: settings.keepAliveMs, idleTimeoutMs: this.#negotiatedIdleMs }
    this.#keepAlive = new KeepAlive(times, this.role, nowMs)
    this.#scheduleKeepAlive(this.#keepAlive, nowMs)
    this.#flow.open()
    this.streams.deliver(opened, this as QuicConnection)
  }

  #scheduleKeepAlive(keepAlive: KeepAlive, nowMs: number): void {
    const delayMs = Math.round(keepAlive.deadlineMs - nowMs)
    this.#keepAliveTimer = afterCoarse(this.#shared.scheduler, delayMs, () => {
      try {
        this.#runKeepAlive(keepAlive)
      } catch (error) {
        this.failed(error)
      }
    })
  }

  /** Pings an idle connection and checks whether the peer still reads half-closed streams. */
  #runKeepAlive(keepAlive: KeepAlive): void {
    const nowMs = this.#shared.scheduler.nowMs()
    // While data is in flight, the engine's next timeout is a retransmission and not the idle timeout.
    const idleInMs = this.#readMs + this.#negotiatedIdleMs - nowMs
    const isDue = keepAlive.isShared
      ? keepAlive.pollShared(nowMs, Math.max(idleInMs, this.#engine.timeout() ?? 0))
      : keepAlive.poll(nowMs, this.#meter.hasHeardPeer())
    this.#scheduleKeepAlive(keepAlive, nowMs)
    this.streams.probeHalfClosed()
    if (!isDue) return
    this.#engine.sendAckEliciting()
    this.#scheduleOutput()
  }

  #closeGracefully(end: LocalClose): Promise<void> {
    const { graceful } = this.#ending
    if (graceful !== null) return graceful.done
    const { scheduler, settings } = this.#shared
    const deadlineMs = scheduler.nowMs() + settings.closeTimeoutMs
    const idleTimeoutMs = this.#negotiatedIdleMs
    const done = this.closed.then(() => undefined)
    this.#ending.begin(end, { done, deadlineMs, idleTimeoutMs })
    if (this.state === 'handshaking') this.#terminate(end)
    else if (this.state === 'open') {
      this.state = 'closing'
      this.streams.acceptsWrites = false
      this.#schedule()
    }
    return done
  }

  #closeStep(nowMs: number): void {
    const closing = this.#ending.graceful
    if (closing === null) return
    const step = closing.step(nowMs, this.#flow.isEmpty && this.streams.isFlushed)
    if (step === 'ask') this.#flow.flush(nowMs)
    if (step === 'over') this.#terminate(closing.end)
  }

  /** True when the engine has closed because of the peer, a protocol error or the idle timeout. */
  #endedByEngine(isReadComplete: boolean): boolean {
    if (this.state === 'closed') return true
    const failure = this.#engine.localError()
    const isOver = this.#engine.isDraining() || this.#engine.isClosed()
    if (!isOver && failure === null) return false
    if (!isReadComplete) {
      // Data that arrived before the close must be delivered first.
      this.#schedule()
      return true
    }
    const reason = reasonOfEngine(this.#engine, this.#peerLabel, this.#negotiatedIdleMs)
    if (!isOver && failure !== null) this.#terminate({ app: failure.isApp, ...reason })
    else {
      this.#finish(reason)
      const isClosedByPeer = !this.#engine.isTimedOut()
      this.#linger(
        isClosedByPeer ? this.#ending.drainUntilMs(this.#shared.scheduler.nowMs()) : null,
      )
    }
    return true
  }

  #callbackFailed(error: unknown): void {
    const remote = this.#peerLabel
    const fields = { event: 'connection.callback_failed', remote, ...errorFields(error) }
    this.#shared.logger.error(fields, 'an application callback threw')
    this.abort(callbackFailed(this.#peerLabel, error))
  }

  /** Closes from this end, notifies the peer, and lingers briefly to resend the close. */
  #terminate(end: LocalClose): void {
    const isRefusal = this.state === 'handshaking' && !end.app
    const nextMs = this.#ending.notifyPeer(end, isRefusal, this.#shared.scheduler.nowMs())
    this.#finish({ code: end.code, reason: end.reason, remote: false, error: end.error })
    this.#linger(nextMs)
  }

  /** Keeps the connection's ids routed until `untilMs`, so that late packets still reach it. */
  #linger(untilMs: number | null): void {
    if (untilMs === null) this.#shared.release(this)
    else this.#shared.timers.update(this, untilMs)
  }

  #finish(reason: CloseReason): void {
    this.state = 'closed'
    this.deadlineMs = Number.POSITIVE_INFINITY
    this.#keepAliveTimer?.cancel()
    this.#pings.close(lostBeforeAnswer(this.#peerLabel))
    this.streams.destroyAll(reason.code)
    this.#shared.closed(this, reason)
    this.reportClosed(reason)
  }
}
