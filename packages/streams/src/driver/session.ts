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
import { type SessionSnapshot, sessionSnapshot } from './session-snapshot.ts'
import { SessionTimer } from './session-timer.ts'

/** Why an idle connection closes. The other end compares this text. */
const notInUse = 'not in use'

/** `onHeard` is called this often at most. */
const heardEveryMs = 100

/** A session dials once more, whatever the backoff, this long before it expires: time for a TCP fallback. */
const lastDialMs = 2_000

/** What the sessions of a node share. */
export interface SessionParts {
  readonly scheduler: Scheduler
  readonly options: StreamsOptions
  readonly budgets: NodeBudgets
  readonly pool: SlabPool
  readonly flushes: FlushQueue
  readonly laneCounts: LaneCounts
  readonly nextSerial: () => number
  /** Bytes of the peer have arrived. */
  readonly onHeard: (peer: NodeId) => void
  /** The session needs a connection. The last one lasted `stoodMs`. */
  readonly onDetached: (session: Session, stoodMs: number) => void
  /** The session needs a connection now, whatever earlier dials have shown. */
  readonly redial: (session: Session) => void
  readonly probePort: (peer: NodeId) => Promise<PortAnswer>
  readonly onClosed: (session: Session) => void
  /** The peer has opened a tunnel. Whoever does not want it resets its bytes. */
  readonly onTunnel: (session: Session, tunnel: Tunnel) => void
}

/** The conversation between two processes, over one connection after another. */
export class Session implements ConnectionHost {
  readonly peer: NodeId
  readonly peerBootId: BootId
  /** The largest message that the peer receives. Undefined for an earlier release. */
  readonly peerMessageLimit: Established['peer']['messageLimit']
  #id: string
  #attached: AttachedConnection | null = null
  /** The connection before, until both ends have left it. */
  #older: AttachedConnection | null = null
  #uri: string | null = null
  #isConfirmed = false
  #lastDialer: NodeId | null = null
  /** Its connection was closed because it was idle. */
  #isResting = false
  #attachedMs = 0
  #heardMs = Number.NEGATIVE_INFINITY
  /** Since when frames wait for their acknowledgement; null while none does. */
  #waitsSinceMs: number | null = null
  #detachedMs = 0
  /** When the port of the peer refused a connection; null after any later sign of life. */
  #refusedMs: number | null = null
  /** The timer of the grace period, kept after it has fired; null unless the peer is unreachable. */
  #grace: TimerHandle | null = null
  #lastDial: TimerHandle | null = null
  #closed: NodosumError | null = null
  /** The process of the peer has said that it closes. */
  #hasPeerLeft = false
  /** The question that waits for a sign of life. */
  #sign: Promise<boolean> | null = null
  /** The largest control frame since the buffer was last empty. */
  #largestControlBytes = 0
  readonly #takesTunnels: boolean
  readonly #budgets: SessionBudgets
  readonly #core: SessionCore
  readonly #self: NodeId
  readonly #parts: SessionParts
  readonly #timer: SessionTimer
  readonly #portWatch: PortWatch

  constructor(options: {
    established: Pick<Established, 'session' | 'peer'>
    self: NodeId
    parts: SessionParts
  }) {
    const { established, parts } = options
    this.#id = established.session
    this.peer = established.peer.nodeId
    this.peerBootId = established.peer.bootId
    this.peerMessageLimit = established.peer.messageLimit
    this.#takesTunnels = (established.peer.features & helloFeatures.tunnels) !== 0
    this.#self = options.self
    this.#parts = parts
    this.#budgets = parts.budgets.ofSession()
    this.#core = new SessionCore({
      nowMs: parts.scheduler.nowMs(),
      limits: sessionLimits(parts.options),
      pool: parts.pool,
      budgets: this.#budgets,
      peerWindowBytes: established.peer.windowBytes,
      laneCounts: parts.laneCounts,
      nextSerial: parts.nextSerial,
      onDirty: () => parts.flushes.add(this, this.#attached?.carriesBulk),
    })
    this.#portWatch = new PortWatch(
      parts.scheduler,
      async () => (this.needsConnection ? await parts.probePort(this.peer) : 'silent'),
      () => parts.redial(this),
    )
    this.#timer = new SessionTimer(parts.scheduler, (nowMs) => {
      this.#core.advance(nowMs)
      this.flush()
    })
  }

  /** The same at both ends. */
  get id(): string {
    return this.#id
  }

  /** Takes over the id that the peer chose. Returns false when both ends have used the old one. */
  takeId(id: string): boolean {
    if (id === this.#id) return true
    if (this.#isConfirmed || this.#core.hasReceived) return false
    this.#id = id
    return true
  }

  /** Who receives what arrives. A session without a handler is closed after `leakAfterMs`. */
  get handler(): SessionHandler | null {
    return this.#core.handler
  }

  set handler(handler: SessionHandler | null) {
    this.#core.handler = handler
  }

  /** Called when the peer asks this end, which dialed, for another connection. */
  get onRenewal(): (() => void) | null {
    return this.#core.onRenewal
  }

  set onRenewal(callback: (() => void) | null) {
    this.#core.onRenewal = callback
  }

  get closed(): boolean {
    return this.#closed !== null
  }

  /** It has ended because the peer does not follow the protocol. */
  get isBroken(): boolean {
    return this.#closed?.code === 'ERR_NODOSUM_DECODE_FAILED'
  }

  /** The stream for replies and confirmations. */
  get control(): SendStream {
    return this.#core.control
  }

  /** The connection that carries the session now; null without one. */
  get attached(): AttachedConnection | null {
    return this.#attached
  }

  /** @deprecated Use `attached`. */
  get carriage(): AttachedConnection | null {
    return this.#attached
  }

  /**
   * Whether the peer has owed an acknowledgement for this time, and has been silent. What is sent now
   * may arrive much later, over another connection.
   */
  isUnanswered(forMs: number): boolean {
    const sinceMs = this.#unansweredSinceMs
    return sinceMs !== null && this.#parts.scheduler.nowMs() - sinceMs > forMs
  }

  /** Whether the process of the peer has ended, or there is no connection with it. */
  get isPeerAway(): boolean {
    return this.#core.isPeerAway
  }

  /** Whether there is no connection and the port of the peer refuses new ones. */
  get isUnreachable(): boolean {
    return this.#grace !== null
  }

  /** Asks the process of the peer for a sign of life. False if the connection ends before the answer. */
  isPeerAlive(): Promise<boolean> {
    this.#sign ??= this.#askForSign().finally(() => {
      this.#sign = null
    })
    return this.#sign
  }

  /** Whom the certificate on the first connection named. Later ones must name the same. */
  get uri(): string | null {
    return this.#uri
  }

  /** Whether the peer has taken part, so that it must know this session when it resumes. */
  get isConfirmed(): boolean {
    return this.#isConfirmed
  }

  /** Whether it has no connection and should get one. */
  get needsConnection(): boolean {
    if (this.#closed !== null || this.#attached !== null) return false
    return !this.#isResting || this.#core.bufferedBytes > 0
  }

  /** Whether the peer dialed the last connection. Then it dials the next one first. */
  get wasDialedByPeer(): boolean {
    return this.#lastDialer === this.peer
  }

  /** Bytes that the peer has not acknowledged. */
  get bufferedBytes(): number {
    return this.#core.bufferedBytes
  }

  /** Bytes that arrived and were not handed on. */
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

  /** Messages of both directions so far. */
  get activity(): number {
    return this.#core.activity
  }

  get lanes(): number {
    return this.#core.lanes
  }

  /**
   * Opens a lane. Set its `owner` at once. A lane is closed when it is idle or the peer refuses it: open
   * another one for the next message.
   *
   * @throws `LIMIT_STREAMS` above `lanesPerSessionMax` or `lanesPerApplicationMax`; the error that ended
   *   the session; the error of the connection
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

  /** Undefined without a connection, or while it is closing: the lane then starts on the next one. */
  #openByteStream(): ByteStream | undefined {
    const connection = this.#attached?.connection
    try {
      // The byte stream outlives the call that needs the lane.
      return connection && inRootContext(() => connection.openStream())
    } catch (error) {
      if (error instanceof NodosumError && error.code === 'ERR_NODOSUM_CONNECTION_LOST')
        return undefined
      throw error
    }
  }

  /** Whether the peer understands tunnels. */
  get takesTunnels(): boolean {
    return this.#takesTunnels
  }

  /**
   * Opens a byte stream that carries what another layer writes into it. It ends with the connection and
   * does not resume.
   *
   * @param head tells the peer what the tunnel is for
   * @throws `NOT_CONNECTED`; the error of the connection, such as `LIMIT_STREAMS`
   */
  openTunnel(head: Uint8Array): ByteStream {
    const connection = this.#attached?.connection
    if (connection === undefined || !this.#takesTunnels) {
      const message = `${this.peer} is not connected, or its version does not know tunnels`
      throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', message)
    }
    const bytes = inRootContext(() => connection.openStream())
    bytes.write(connectionFrame(frameType.tunnel, head))
    return bytes
  }

  /** Closes idle lanes. Returns what had no owner and was closed as well. */
  sweep(nowMs: number): Reaped[] {
    if (this.#closed !== null) return []
    const { leakAfterMs } = this.#parts.options
    const byteStreams = this.#attached?.sweep(nowMs, leakAfterMs) ?? []
    const mayWrite = this.#attached?.state.peerHasResumed === true
    return [...byteStreams, ...this.#core.lifecycle.sweep(nowMs, mayWrite)]
  }

  countTables(tables: TableSizes): void {
    this.#core.lifecycle.countTables(tables)
  }

  /** Shows the session with at most `lanesMax` of its lanes. */
  snapshot(lanesMax: number): SessionSnapshot {
    const { peer, peerBootId, id } = this
    const isConnected = this.#attached !== null
    const nowMs = this.#parts.scheduler.nowMs()
    return sessionSnapshot({ peer, peerBootId, id, isConnected }, this.#core, nowMs, lanesMax)
  }

  /** Whether the peer reads replies too slowly to get new work done. */
  get controlIsLate(): boolean {
    return this.control.bufferedBytes * 2 > this.#parts.options.controlBufferBytesMax
  }

  /**
   * Starts a control frame, as `frame` of a lane does. The session ends when the peer does not read
   * `controlBufferBytesMax` of them. The largest does not count, because one reply may exceed that.
   */
  controlFrame(type: number, bodyLength: number): number {
    const { control } = this
    if (bodyLength > this.#largestControlBytes || control.bufferedBytes === 0) {
      this.#largestControlBytes = bodyLength
    }
    const othersBytes = control.bufferedBytes + bodyLength - this.#largestControlBytes
    if (!control.hasRoom(bodyLength) && othersBytes > this.#parts.options.controlBufferBytesMax) {
      // The caller still fills in the frame, so the session ends after this turn.
      this.#parts.scheduler.immediate(() => {
        this.end(new NodosumError('ERR_NODOSUM_OVERLOAD', `${this.peer} does not read its replies`))
      })
    }
    return this.control.frame(type, 0, bodyLength)
  }

  /** Goes on over this connection. */
  attach(established: Established): void {
    this.#older?.close('a third connection took over')
    this.#older = this.#attached
    this.#lastDialer = established.attachment.dialer
    this.#isResting = false
    this.peerAlive()
    this.#portWatch.stop()
    this.#lastDial?.cancel()
    this.#attachedMs = this.#parts.scheduler.nowMs()
    this.#uri ??= established.connection.peer.uri
    this.#attached = new AttachedConnection(established, this.#core, this)
    this.#attached.start(established)
    this.#parts.flushes.add(this)
  }

  /** Membership has declared the peer failed at this time, or takes that back with null. */
  peerFailed(sinceMs: number | null): void {
    this.#core.peerFailed(sinceMs)
    this.#armExpiry()
  }

  /**
   * The port of the peer refuses connections. That confirms the end of a process that has announced it.
   * Otherwise a proxy may be restarting, so the session stays.
   */
  peerRefused(): void {
    if (this.#hasPeerLeft) return this.peerEnded()
    this.#refusedMs ??= this.#parts.scheduler.nowMs()
    this.#checkUnreachable()
  }

  /** The process of the peer has given a sign of life. */
  peerAlive(): void {
    this.#refusedMs = null
    this.#grace?.cancel()
    this.#grace = null
  }

  /** The process of the peer has ended. So does the session, once it has no connection. */
  peerEnded(): void {
    this.#core.peerEnded()
    this.#timer.arm(this.#core.nextDeadlineMs())
  }

  /** The process of the peer has told the cluster that it closes. GOODBYE may not arrive. */
  peerLeft(): void {
    this.#hasPeerLeft = true
    if (this.#refusedMs !== null) this.peerEnded()
  }

  /** Asks the peer, which dialed, for another connection. */
  askForRenewal(): void {
    this.#core.askForRenewal()
  }

  /** Closes a connection unless this end still uses it. Returns whether it did. */
  retire(connection: AttachedConnection): boolean {
    if (connection === this.#attached && !this.isIdle) return false
    connection.close(notInUse)
    return true
  }

  /** Gives up a connection that does not work. The session goes on over another one. */
  abandon(attached: AttachedConnection, error: NodosumError): void {
    void attached.connection.close({ reason: error.code })
    this.lost(attached, { code: 0, reason: error.code, remote: false, error })
  }

  /** Sends what is buffered as far as the peer accepts it, says goodbye and closes the session. */
  async close(reason = 'closed'): Promise<void> {
    if (this.#closed !== null) return
    this.flush()
    const error = new NodosumError('ERR_NODOSUM_SHUT_DOWN', `the session to ${this.peer} closed`)
    await this.#finish(error, '', reason)
  }

  /** Ends the session at once. Everybody who waits for something gets this error. */
  end(error: NodosumError): void {
    if (this.#closed === null) void this.#finish(error, error.code, error.message)
  }

  /** Ends the session, because the peer has lost its end of it or does not come back. */
  endWithoutPeer(why: string): void {
    const details = { isOrderly: this.#hasPeerLeft }
    this.end(new NodosumError('ERR_NODOSUM_CONNECTION_LOST', why, { details }))
  }

  /** Sends what was written. */
  flush(): void {
    if (this.#closed !== null) return
    const core = this.#core
    const nowMs = this.#parts.scheduler.nowMs()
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
    if (this.needsConnection) this.#parts.onDetached(this, 0)
    this.#timer.arm(core.nextDeadlineMs())
  }

  /** @deprecated Use `flush`. */
  writable(): void {
    this.flush()
  }

  received(): void {
    const nowMs = this.#parts.scheduler.nowMs()
    if (nowMs - this.#heardMs >= heardEveryMs) {
      this.#heardMs = nowMs
      if (this.#attached !== null) this.#refusedMs = null
      this.#parts.onHeard(this.peer)
    }
    if (this.#closed !== null) return
    this.#parts.flushes.arrived()
    const core = this.#core
    if (core.ending !== null) return this.#endAs(core.ending)
    if (core.bufferedBytes === 0) this.#waitsSinceMs = null
    core.received(nowMs)
    this.#timer.arm(core.nextDeadlineMs())
  }

  tunnelled(tunnel: Tunnel): void {
    this.#parts.onTunnel(this, tunnel)
  }

  lost(connection: AttachedConnection, reason: ConnectionCloseReason): void {
    if (this.#older === connection) this.#older = null
    if (this.#attached !== connection) return
    this.#attached = null
    const nowMs = this.#parts.scheduler.nowMs()
    this.#detachedMs = nowMs
    this.#core.detach(nowMs, connection.state)
    this.#armExpiry()
    this.#isResting = reason.reason === notInUse && this.isIdle
    if (this.needsConnection) this.#parts.onDetached(this, nowMs - this.#attachedMs)
    if (this.needsConnection) this.#portWatch.start(false)
    this.#checkUnreachable()
  }

  #armExpiry(): void {
    const deadlineMs = this.#core.nextDeadlineMs()
    this.#timer.arm(deadlineMs)
    this.#lastDial?.cancel()
    if (this.#attached !== null || this.#closed !== null || deadlineMs === null) return
    const { scheduler, redial } = this.#parts
    const inMs = deadlineMs - lastDialMs - scheduler.nowMs()
    if (inMs > 0) this.#lastDial = scheduler.after(inMs, () => redial(this))
  }

  #checkUnreachable(): void {
    if (this.#refusedMs === null || this.#attached !== null) return
    if (this.#grace !== null || this.#closed !== null) return
    const { scheduler, options } = this.#parts
    const sinceMs = this.#unansweredSinceMs ?? Math.min(this.#refusedMs, this.#detachedMs)
    const graceMs = Math.max(0, sinceMs + options.refusalGraceMs - scheduler.nowMs())
    const why = `the port of ${this.peer} refuses connections`
    const reason = new NodosumError('ERR_NODOSUM_CONNECTION_LOST', why)
    this.#grace = scheduler.after(graceMs, () => this.handler?.graceExpired?.(reason))
    this.#portWatch.start(true)
    this.handler?.unreachable?.(reason)
  }

  /** Since when the peer has owed an acknowledgement and been silent; null while it owes none. */
  get #unansweredSinceMs(): number | null {
    if (this.#waitsSinceMs === null || this.#core.bufferedBytes === 0) return null
    return Math.max(this.#waitsSinceMs, this.#heardMs, this.#attachedMs)
  }

  async #askForSign(): Promise<boolean> {
    const connection = this.#attached?.connection
    if (connection === undefined) return false
    try {
      await connection.ping?.()
      return true
    } catch {
      return false
    }
  }

  /** Both ends use the new connection, so the end that dialed it closes the one before. */
  #settle(attached: AttachedConnection): void {
    this.#isConfirmed = true
    if (this.#older === null || attached.attachment.dialer !== this.#self) return
    const older = this.#older
    this.#older = null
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
    const [attached, older] = [this.#attached, this.#older]
    this.#attached = null
    this.#older = null
    if (attached !== null && this.#core.ending?.kind !== 'goodbye') {
      const bytes = connectionFrame(frameType.goodbye, encodeGoodbye({ code, message }))
      attached.write({ stream: 0, bytes, tail: null })
    }
    const unknown = this.#core.end(this.#parts.scheduler.nowMs())
    this.#parts.onClosed(this)
    this.handler?.closed(error, unknown)
    const reason = code === '' ? message : code
    await Promise.all([attached?.leave(reason), older?.leave(reason)])
  }
}
