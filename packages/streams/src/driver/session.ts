import {
  type BootId,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node'
import type { BudgetsSnapshot, NodeBudgets, SessionBudgets } from '../core/byte-budget.ts'
import type { LaneCounts } from '../core/lane-counts.ts'
import type { SendStream } from '../core/send-stream.ts'
import { SessionCore } from '../core/session-core.ts'
import type { Reaped, SessionEnding, SessionHandler } from '../core/session-types.ts'
import type { SlabPool } from '../core/slab-pool.ts'
import { type StreamsOptions, sessionLimits } from '../options.ts'
import type { ByteStream, ConnectionCloseReason, PortAnswer } from '../ports.ts'
import { connectionFrame, frameType } from '../wire/frame.ts'
import { encodeGoodbye, helloFeatures } from '../wire/hello.ts'
import type { LaneClass, LaneKind } from '../wire/open.ts'
import { AttachedConnection, type ConnectionHost, type Tunnel } from './attached-connection.ts'
import type { FlushQueue } from './flush-queue.ts'
import type { Established } from './handshake.ts'
import { PortWatch } from './port-watch.ts'
import type { SessionSnapshot } from './session-snapshot.ts'
import { SessionTimer } from './session-timer.ts'

/** Close reason of an idle connection. The peer compares this text, so it is part of the protocol. */
const notInUse = 'not in use'

/** Minimum interval between `onHeard` calls. */
const heardIntervalMs = 100

/** How long before a session expires to dial one last time, ignoring backoff. Allows for a TCP fallback. */
const lastDialMs = 2_000

/** Dependencies shared by all sessions of a node. */
export interface SessionDependencies {
  readonly scheduler: Scheduler
  readonly options: StreamsOptions
  readonly budgets: NodeBudgets
  readonly pool: SlabPool
  readonly flushes: FlushQueue
  readonly laneCounts: LaneCounts
  readonly nextSerial: () => number
  /** Called when data arrives from the peer. */
  readonly onHeard: (peer: NodeId) => void
  /** Called when the session needs a connection. The previous one lasted `lastedMs`. */
  readonly onDetached: (session: Session, lastedMs: number) => void
  /** Dials immediately, ignoring the backoff. */
  readonly redial: (session: Session) => void
  readonly probePort: (peer: NodeId) => Promise<PortAnswer>
  readonly onClosed: (session: Session) => void
  /** Called when the peer opens a tunnel. Reset its byte stream to reject it. */
  readonly onTunnel: (session: Session, tunnel: Tunnel) => void
}

/** A reliable, ordered link between two processes that survives changes of connection. */
export class Session implements ConnectionHost {
  readonly peer: NodeId
  readonly peerBootId: BootId
  /** The largest message that the peer accepts. Undefined if the peer runs an earlier release. */
  readonly peerMessageLimit: Established['peer']['messageLimit']
  /** Whether the peer supports tunnels. */
  readonly takesTunnels: boolean
  /** Whether the peer's release has topics. */
  readonly takesTopics: boolean
  /** The stream for replies and confirmations. */
  readonly control: SendStream
  #id: string
  #attached: AttachedConnection | null = null
  /** The previous connection, kept until both ends have switched to the new one. */
  #previous: AttachedConnection | null = null
  #uri: string | null = null
  #isConfirmed = false
  #lastDialer: NodeId | null = null
  /** Whether the connection was closed for being idle. */
  #wasClosedIdle = false
  #attachedMs = 0
  #receivedMs = Number.NEGATIVE_INFINITY
  /** When data last arrived. Unlike `#receivedMs`, it is updated for every chunk. */
  #lastChunkMs = Number.NEGATIVE_INFINITY
  #longestSilenceMs = 0
  /** When this end began waiting for an acknowledgement; null if everything is acknowledged. */
  #waitsSinceMs: number | null = null
  #detachedMs = 0
  /** When the peer's port refused a connection; null once the peer has responded again. */
  #refusedMs: number | null = null
  /** The grace period timer. Non-null while the peer is unreachable, even after the timer has fired. */
  #grace: TimerHandle | null = null
  #lastDial: TimerHandle | null = null
  #closed: NodosumError | null = null
  /** Whether the peer's process has announced its shutdown. */
  #hasPeerLeft = false
  /** The ping in flight. */
  #ping: Promise<boolean> | null = null
  /** Size of the largest control frame written since the control buffer was last empty. */
  #largestControlBytes = 0
  readonly #budgets: SessionBudgets
  readonly #core: SessionCore
  readonly #self: NodeId
  readonly #shared: SessionDependencies
  readonly #timer: SessionTimer
  readonly #portWatch: PortWatch

  constructor(established: Established, self: NodeId, shared: SessionDependencies) {
    this.#id = established.session
    this.peer = established.peer.nodeId
    this.peerBootId = established.peer.bootId
    this.peerMessageLimit = established.peer.messageLimit
    this.takesTunnels = (established.peer.features & helloFeatures.tunnels) !== 0
    this.takesTopics = (established.peer.features & helloFeatures.topics) !== 0
    this.#self = self
    this.#shared = shared
    this.#budgets = shared.budgets.ofSession()
    this.#core = new SessionCore({
      nowMs: shared.scheduler.nowMs(),
      limits: sessionLimits(shared.options),
      pool: shared.pool,
      budgets: this.#budgets,
      peerWindowBytes: established.peer.windowBytes,
      laneCounts: shared.laneCounts,
      nextSerial: shared.nextSerial,
      onDirty: () => shared.flushes.add(this, this.#attached?.carriesBulk),
    })
    this.control = this.#core.control
    this.#portWatch = new PortWatch(
      shared.scheduler,
      async () => (this.needsConnection ? await shared.probePort(this.peer) : 'silent'),
      () => shared.redial(this),
    )
    this.#timer = new SessionTimer(shared.scheduler, (nowMs) => {
      this.#core.advance(nowMs)
      this.flush()
    })
  }

  /** The session id, which both ends share. */
  get id(): string {
    return this.#id
  }

  /** Adopts the session id that the peer chose. Returns false if the peer already uses the current id. */
  takeId(id: string): boolean {
    if (id === this.#id) return true
    if (this.#isConfirmed || this.#core.hasReceived) return false
    this.#id = id
    return true
  }

  /** Receives the session's events. A session without a handler is closed after `leakAfterMs`. */
  get handler(): SessionHandler | null {
    return this.#core.handler
  }

  set handler(handler: SessionHandler | null) {
    this.#core.handler = handler
  }

  /** Called on the dialer when the peer asks for a new connection. */
  get onRenewal(): (() => void) | null {
    return this.#core.onRenewal
  }

  set onRenewal(callback: (() => void) | null) {
    this.#core.onRenewal = callback
  }

  /** Called with each report that the peer sends with `reportPath`. Do not retain the bytes. */
  get onPathReport(): ((report: Uint8Array) => void) | null {
    return this.#core.onPathReport
  }

  set onPathReport(callback: ((report: Uint8Array) => void) | null) {
    this.#core.onPathReport = callback
  }

  /** Whether a receiver has paused a lane, whose messages then stay unacknowledged. */
  get hasPausedLane(): boolean {
    return this.#core.hasPausedLane
  }

  get closed(): boolean {
    return this.#closed !== null
  }

  /** Whether the session ended because of a protocol violation by the peer. */
  get isBroken(): boolean {
    return this.#closed?.code === 'ERR_NODOSUM_DECODE_FAILED'
  }

  /** The active connection, if any. */
  get attached(): AttachedConnection | null {
    return this.#attached
  }

  /** @deprecated Use `attached`. */
  get carriage(): AttachedConnection | null {
    return this.#attached
  }

  /** Whether an ACK is pending and the peer has been silent for `forMs`, so new data may be delayed. */
  isUnanswered(forMs: number): boolean {
    const sinceMs = this.#unansweredSinceMs
    return sinceMs !== null && this.#shared.scheduler.nowMs() - sinceMs > forMs
  }

  /** Whether the peer's process has exited or the session is disconnected. */
  get isPeerAway(): boolean {
    return this.#core.isPeerAway
  }

  /** Whether there is no connection and the port of the peer refuses new ones. */
  get isUnreachable(): boolean {
    return this.#grace !== null
  }

  /** Pings the peer. Resolves with false if the connection closes before the response. */
  isPeerAlive(): Promise<boolean> {
    this.#ping ??= this.#sendPing().finally(() => {
      this.#ping = null
    })
    return this.#ping
  }

  /** The URI in the peer's first certificate. Later connections must present the same URI. */
  get uri(): string | null {
    return this.#uri
  }

  /** Whether the peer has confirmed this session. If so, the peer must recognize it on resume. */
  get isConfirmed(): boolean {
    return this.#isConfirmed
  }

  /** Whether the session is disconnected and should reconnect. */
  get needsConnection(): boolean {
    if (this.#closed !== null || this.#attached !== null) return false
    return !this.#wasClosedIdle || this.#core.bufferedBytes > 0
  }

  /** Whether the peer dialed the last connection. If so, the peer redials first. */
  get wasDialedByPeer(): boolean {
    return this.#lastDialer === this.peer
  }

  /** Bytes that the peer has not acknowledged. */
  get bufferedBytes(): number {
    return this.#core.bufferedBytes
  }

  /** Bytes received but not yet delivered. */
  get heldBytes(): number {
    return this.#core.heldBytes
  }

  get budgets(): BudgetsSnapshot {
    const { buffered, granted } = this.#budgets
    return { buffered: buffered.snapshot(), granted: granted.snapshot() }
  }

  /** Whether nothing is pending at this end. */
  get isIdle(): boolean {
    if (this.#closed !== null || this.handler?.idle() === false) return false
    return this.#core.isQuiet
  }

  /** Total messages in both directions. */
  get activity(): number {
    return this.#core.activity
  }

  get lanes(): number {
    return this.#core.lanes
  }

  /**
   * Opens a lane. Set its `owner` synchronously. A lane closes when it is idle or refused by the peer; open a
   * new one for the next message.
   *
   * @throws `LIMIT_STREAMS` above `lanesPerSessionMax` or `lanesPerApplicationMax`; the error that ended the
   * session; the error of the connection
   */
  openLane(
    kind: LaneKind,
    application: string,
    name: string,
    laneClass: LaneClass = 'interactive',
  ): SendStream {
    if (this.#closed !== null) throw this.#closed
    const problem = this.#core.lifecycle.problem(application)
    if (problem !== null) {
      throw new NodosumError('ERR_NODOSUM_LIMIT_STREAMS', `lanes to ${this.peer}: ${problem}`)
    }
    const bytes = this.#openByteStream()
    const lane = this.#core.openLane(kind, application, name, laneClass)
    if (bytes !== undefined) this.#attached?.carry(lane.stream, bytes)
    return lane
  }

  /** Returns undefined if the connection is missing or closing. The lane then starts on the next one. */
  #openByteStream(): ByteStream | undefined {
    const connection = this.#attached?.connection
    try {
      // Use the root async context, because the byte stream outlives the call that opens the lane.
      return connection && inRootContext(() => connection.openStream())
    } catch (error) {
      if (error instanceof NodosumError && error.code === 'ERR_NODOSUM_CONNECTION_LOST')
        return undefined
      throw error
    }
  }

  /**
   * Opens a raw byte stream for another layer. It ends with the connection and does not resume.
   *
   * @param head identifies the tunnel's purpose to the peer
   * @throws `NOT_CONNECTED`; the error of the connection, such as `LIMIT_STREAMS`
   */
  openTunnel(head: Uint8Array): ByteStream {
    const connection = this.#attached?.connection
    if (connection === undefined || !this.takesTunnels) {
      const message = `${this.peer} is not connected, or its version does not support tunnels`
      throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', message)
    }
    const bytes = inRootContext(() => connection.openStream())
    bytes.write(connectionFrame(frameType.tunnel, head))
    return bytes
  }

  /** Closes idle lanes and leaked resources. Returns the leaked ones. */
  sweep(nowMs: number): Reaped[] {
    if (this.#closed !== null) return []
    const { leakAfterMs } = this.#shared.options
    const byteStreams = this.#attached?.sweep(nowMs, leakAfterMs) ?? []
    const mayWrite = this.#attached?.state.peerHasResumed === true
    return [...byteStreams, ...this.#core.lifecycle.sweep(nowMs, mayWrite)]
  }

  countTables(tables: TableSizes): void {
    this.#core.lifecycle.countTables(tables)
  }

  /** Returns the session's state, with at most `lanesMax` lanes. */
  snapshot(lanesMax: number): SessionSnapshot {
    const core = this.#core
    const { totals } = core.lifecycle
    return {
      peer: this.peer,
      peerBootId: this.peerBootId,
      id: this.#id,
      isConnected: this.#attached !== null,
      traffic: totals.traffic(core.streams()),
      bufferedBytes: core.bufferedBytes,
      heldBytes: core.heldBytes,
      lanesOpen: core.lanes,
      lanesClosedIdle: totals.closedIdle,
      lanesRefused: totals.refusedLanes,
      lanesRefusedByPeer: totals.refusedByPeer,
      lanesReaped: totals.reaped,
      lanes: core.lifecycle.snapshots(this.#shared.scheduler.nowMs(), lanesMax),
    }
  }

  /** Whether the peer reads replies so slowly that its new requests should be rejected. */
  get controlIsLate(): boolean {
    return this.control.bufferedBytes * 2 > this.#shared.options.controlBufferBytesMax
  }

  /**
   * Starts a control frame, like a lane's `frame`. The session ends if the peer leaves
   * `controlBufferBytesMax` bytes unread, not counting the largest frame: a single reply may exceed the
   * limit.
   */
  controlFrame(type: number, bodyLength: number): number {
    const { control } = this
    if (bodyLength > this.#largestControlBytes || control.bufferedBytes === 0) {
      this.#largestControlBytes = bodyLength
    }
    const othersBytes = control.bufferedBytes + bodyLength - this.#largestControlBytes
    if (!control.hasRoom(bodyLength) && othersBytes > this.#shared.options.controlBufferBytesMax) {
      // The caller has yet to write the frame body, so end the session after this turn.
      this.#shared.scheduler.immediate(() => {
        this.end(new NodosumError('ERR_NODOSUM_OVERLOAD', `${this.peer} does not read its replies`))
      })
    }
    return this.control.frame(type, 0, bodyLength)
  }

  /** Makes this the active connection. */
  attach(established: Established): void {
    this.#previous?.close('a third connection took over')
    this.#previous = this.#attached
    this.#lastDialer = established.attachment.dialer
    this.#wasClosedIdle = false
    this.peerAlive()
    this.#portWatch.stop()
    this.#lastDial?.cancel()
    this.#attachedMs = this.#shared.scheduler.nowMs()
    this.#uri ??= established.connection.peer.uri
    this.#attached = new AttachedConnection(established, this.#core, this)
    this.#attached.start(established)
    this.#shared.flushes.add(this)
  }

  /** Records when membership declared the peer failed. Pass null if the peer is alive again. */
  peerFailed(sinceMs: number | null): void {
    this.#core.peerFailed(sinceMs)
    this.#armExpiry()
  }

  /** Reports a refused connection. Unless the peer has left, the session stays: a proxy may be restarting. */
  peerRefused(): void {
    if (this.#hasPeerLeft) return this.peerEnded()
    this.#refusedMs ??= this.#shared.scheduler.nowMs()
    this.#checkUnreachable()
  }

  /** Reports that the peer is responding again. */
  peerAlive(): void {
    this.#refusedMs = null
    this.#grace?.cancel()
    this.#grace = null
  }

  /** Reports that the peer's process has exited. The session ends once it is disconnected. */
  peerEnded(): void {
    this.#core.peerEnded()
    this.#timer.arm(this.#core.nextDeadlineMs())
  }

  /** Reports that the peer's process has announced its shutdown. Its GOODBYE may not arrive. */
  peerLeft(): void {
    this.#hasPeerLeft = true
    if (this.#refusedMs !== null) this.peerEnded()
  }

  /** Asks the peer that dialed this connection to dial a new one. */
  askForRenewal(): void {
    this.#core.askForRenewal()
  }

  /** Sends measurements of the active connection to the peer. They are not resent on the next connection. */
  reportPath(report: Uint8Array): void {
    this.#core.reportPath(report)
  }

  /**
   * Returns the longest time, since the previous call, that an acknowledgement was overdue while nothing
   * arrived. A silence counts when it ends. Those under 100 ms may be missed.
   */
  takeSilenceMs(): number {
    const silenceMs = this.#longestSilenceMs - this.#shared.options.acknowledgeWithinMs
    this.#longestSilenceMs = 0
    return Math.max(0, silenceMs)
  }

  /** Closes a connection unless this end still uses it. Returns true if it was closed. */
  retire(connection: AttachedConnection): boolean {
    if (connection === this.#attached && !this.isIdle) return false
    connection.close(notInUse)
    return true
  }

  /** Drops a broken connection. The session resumes on another one. */
  abandon(attached: AttachedConnection, error: NodosumError): void {
    void attached.connection.close({ reason: error.code })
    this.lost(attached, { code: 0, reason: error.code, remote: false, error })
  }

  /** Flushes as much as the peer accepts, sends GOODBYE and closes the session. */
  async close(reason = 'closed'): Promise<void> {
    if (this.#closed !== null) return
    this.flush()
    const error = new NodosumError('ERR_NODOSUM_SHUT_DOWN', `the session to ${this.peer} closed`)
    await this.#finish(error, '', reason)
  }

  /** Ends the session immediately. Pending operations fail with this error. */
  end(error: NodosumError): void {
    if (this.#closed === null) void this.#finish(error, error.code, error.message)
  }

  /** Ends the session because the peer has lost its state or has not reconnected. */
  endWithoutPeer(why: string): void {
    const details = { isOrderly: this.#hasPeerLeft }
    this.end(new NodosumError('ERR_NODOSUM_CONNECTION_LOST', why, { details }))
  }

  /** Sends buffered frames. */
  flush(): void {
    if (this.#closed !== null) return
    const core = this.#core
    const nowMs = this.#shared.scheduler.nowMs()
    core.turn(nowMs)
    if (this.#waitsSinceMs === null && core.bufferedBytes > 0) this.#waitsSinceMs = nowMs
    const attached = this.#attached
    if (attached !== null) {
      if (attached.state.peerHasResumed) this.#settle(attached)
      try {
        attached.flush()
      } catch (error) {
        attached.close(error instanceof NodosumError ? error.code : 'ERR_NODOSUM_CONNECTION_LOST')
      }
    }
    if (core.ending !== null) return this.#endAs(core.ending)
    if (this.needsConnection) this.#shared.onDetached(this, 0)
    this.#timer.arm(core.nextDeadlineMs())
  }

  /** @deprecated Use `flush`. */
  writable(): void {
    this.flush()
  }

  received(): void {
    const nowMs = this.#shared.scheduler.nowMs()
    if (nowMs - this.#receivedMs >= heardIntervalMs) {
      this.#receivedMs = nowMs
      const sinceMs = Math.max(this.#waitsSinceMs ?? nowMs, this.#lastChunkMs, this.#attachedMs)
      this.#longestSilenceMs = Math.max(this.#longestSilenceMs, nowMs - sinceMs)
      if (this.#attached !== null) this.#refusedMs = null
      this.#shared.onHeard(this.peer)
    }
    this.#lastChunkMs = nowMs
    if (this.#closed !== null) return
    this.#shared.flushes.arrived()
    const core = this.#core
    if (core.ending !== null) return this.#endAs(core.ending)
    if (core.bufferedBytes === 0) this.#waitsSinceMs = null
    core.received(nowMs)
    this.#timer.arm(core.nextDeadlineMs())
  }

  tunnelled(tunnel: Tunnel): void {
    this.#shared.onTunnel(this, tunnel)
  }

  lost(connection: AttachedConnection, reason: ConnectionCloseReason): void {
    if (this.#previous === connection) this.#previous = null
    if (this.#attached !== connection) return
    this.#attached = null
    const nowMs = this.#shared.scheduler.nowMs()
    this.#detachedMs = nowMs
    this.#core.detach(nowMs, connection.state)
    this.#armExpiry()
    this.#wasClosedIdle = reason.reason === notInUse && this.isIdle
    if (this.needsConnection) this.#shared.onDetached(this, nowMs - this.#attachedMs)
    if (this.needsConnection) this.#portWatch.start(false)
    this.#checkUnreachable()
  }

  #armExpiry(): void {
    const deadlineMs = this.#core.nextDeadlineMs()
    this.#timer.arm(deadlineMs)
    this.#lastDial?.cancel()
    if (this.#attached !== null || this.#closed !== null || deadlineMs === null) return
    const { scheduler, redial } = this.#shared
    const inMs = deadlineMs - lastDialMs - scheduler.nowMs()
    if (inMs > 0) this.#lastDial = scheduler.after(inMs, () => redial(this))
  }

  #checkUnreachable(): void {
    if (this.#refusedMs === null || this.#attached !== null) return
    if (this.#grace !== null || this.#closed !== null) return
    const { scheduler, options } = this.#shared
    const sinceMs = this.#unansweredSinceMs ?? Math.min(this.#refusedMs, this.#detachedMs)
    const graceMs = Math.max(0, sinceMs + options.refusalGraceMs - scheduler.nowMs())
    const why = `the port of ${this.peer} refuses connections`
    const reason = new NodosumError('ERR_NODOSUM_CONNECTION_LOST', why)
    this.#grace = scheduler.after(graceMs, () => this.handler?.graceExpired?.(reason))
    this.#portWatch.start(true)
    this.handler?.unreachable?.(reason)
  }

  /** When the peer went silent with an acknowledgement pending; null if none is pending. */
  get #unansweredSinceMs(): number | null {
    if (this.#waitsSinceMs === null || this.#core.bufferedBytes === 0) return null
    return Math.max(this.#waitsSinceMs, this.#receivedMs, this.#attachedMs)
  }

  async #sendPing(): Promise<boolean> {
    const connection = this.#attached?.connection
    if (connection === undefined) return false
    try {
      await connection.ping?.()
      return true
    } catch {
      return false
    }
  }

  /** Closes the previous connection once both ends use the new one. Only the dialer does this. */
  #settle(attached: AttachedConnection): void {
    this.#isConfirmed = true
    if (this.#previous === null || attached.attachment.dialer !== this.#self) return
    const older = this.#previous
    this.#previous = null
    older.close('another connection took over')
  }

  #endAs(ending: SessionEnding): void {
    const { peer } = this
    if (ending.kind === 'broken') {
      const what = `session to ${peer}: ${ending.what}`
      this.end(new NodosumError('ERR_NODOSUM_DECODE_FAILED', what))
    } else if (ending.kind === 'expired') {
      this.endWithoutPeer(`no connection to ${peer} in time`)
    } else if (ending.kind === 'peerEnded') {
      this.endWithoutPeer(`the process of ${peer} has ended`)
    } else {
      const { code, message } = ending.goodbye
      const why = code === '' ? '' : `: ${code}: ${message}`
      const what = `${peer} closed the session${why}`
      const details = { isOrderly: code === '' }
      this.end(new NodosumError('ERR_NODOSUM_CONNECTION_LOST', what, { details }))
    }
  }

  async #finish(error: NodosumError, code: string, message: string): Promise<void> {
    this.#closed = error
    this.#timer.cancel()
    this.#lastDial?.cancel()
    this.#grace?.cancel()
    this.#portWatch.stop()
    const [attached, older] = [this.#attached, this.#previous]
    this.#attached = null
    this.#previous = null
    if (attached !== null && this.#core.ending?.kind !== 'goodbye') {
      const bytes = connectionFrame(frameType.goodbye, encodeGoodbye({ code, message }))
      attached.write({ stream: 0, bytes, tail: null })
    }
    const unknown = this.#core.end(this.#shared.scheduler.nowMs())
    this.#shared.onClosed(this)
    this.handler?.closed(error, unknown)
    const reason = code === '' ? message : code
    await Promise.all([attached?.leave(reason), older?.leave(reason)])
  }
}
