import type { BoundedMap, UnknownOutcome } from '@nodosum/kernel/internal'
import type { SessionLimits } from '../options.ts'
import { connectionFrame, frameType, mustUnderstand } from '../wire/frame.ts'
import { decodeGoodbye } from '../wire/hello.ts'
import { controlOpen, encodeOpen, type LaneClass, type LaneKind, type Open } from '../wire/open.ts'
import { decodeHeld, readAcknowledgement, readProgress } from '../wire/progress.ts'
import { Acknowledgements } from './acknowledgements.ts'
import { LaneLifecycle } from './lane-lifecycle.ts'
import { ReceiveStream } from './receive-stream.ts'
import { ReceiveWindow } from './receive-window.ts'
import { SendSchedule } from './send-schedule.ts'
import { SendStream } from './send-stream.ts'
import type {
  ConnectionState,
  SessionCoreOptions,
  SessionEnding,
  SessionHandler,
  Write,
} from './session-types.ts'
import { type ReaderHost, StreamReader } from './stream-reader.ts'

/**
 * The sans-I/O session protocol: received bytes go in through readers, and bytes to write come out of `poll`.
 * After `onDirty`, call `turn`, then `poll` until it returns null, then set a timer for `nextDeadlineMs`.
 */
export class SessionCore implements ReaderHost {
  handler: SessionHandler | null = null
  /** Called on the dialer when the peer asks for a new connection. */
  onRenewal: (() => void) | null = null
  /** Called with the body of each PATH frame. */
  onPathReport: ((body: Uint8Array) => void) | null = null
  /** Called for each ACK, with the time for which the peer has held it back. */
  onAcknowledged: ((heldMs: number) => void) | null = null
  /** Why the session must end; null while it is open. */
  ending: SessionEnding | null = null
  readonly control: SendStream
  readonly lifecycle: LaneLifecycle
  /** The active connection, if any. */
  connection: ConnectionState | null = null
  readonly #limits: SessionLimits
  readonly #options: SessionCoreOptions
  readonly #controlIn: ReceiveStream
  readonly #acknowledgements: Acknowledgements
  readonly #schedule: SendSchedule
  readonly #outgoing: BoundedMap<number, SendStream>
  readonly #incoming: BoundedMap<number, ReceiveStream>
  #isDirty = false
  #isAcknowledgementLast = false
  /** The connection that may carry data before the peer's RESUME, which says nothing in a new session. */
  #first: ConnectionState | null = null
  /** The value of the latest HELD frame, until its ACK arrives. */
  #heldMs = 0
  /** Connection-level frames, which are sent first. */
  #urgent: Uint8Array[] = []
  #detachedMs: number | null
  #failedMs: number | null = null
  #hasPeerEnded = false

  constructor(options: SessionCoreOptions) {
    this.#options = options
    this.#detachedMs = options.nowMs
    const { limits } = options
    this.#limits = limits
    this.#acknowledgements = new Acknowledgements(limits)
    this.#schedule = new SendSchedule(limits)
    this.control = new SendStream({
      stream: 0,
      serial: 0,
      label: 'control',
      laneClass: null,
      bufferBytesMax: limits.controlBufferBytesMax,
      budget: options.budgets.buffered,
      creditLimit: Number.MAX_SAFE_INTEGER,
      pool: options.pool,
      mayDefer: limits.deferAcknowledgements,
      wake: this.#enqueue,
    })
    this.lifecycle = new LaneLifecycle(this.control, limits, options.laneCounts)
    this.#outgoing = this.lifecycle.outgoing
    this.#incoming = this.lifecycle.incoming
    this.#controlIn = new ReceiveStream({
      open: controlOpen,
      window: null,
      messageBytesMax: limits.messageBytesMax,
      host: this,
    })
    this.#controlIn.receiver = {
      frame: (type, _sequence, bytes, start, end) => this.handler?.control(type, bytes, start, end),
      closed: () => undefined,
    }
  }

  /** Bytes of all streams that the peer has not acknowledged. */
  get bufferedBytes(): number {
    let sum = this.control.bufferedBytes
    for (const stream of this.#outgoing.values()) sum += stream.bufferedBytes
    return sum
  }

  /** Bytes buffered because a lane is paused or a message is incomplete. */
  get heldBytes(): number {
    let sum = this.#controlIn.heldBytes
    for (const stream of this.#incoming.values()) sum += stream.heldBytes
    return sum
  }

  /** Total messages in both directions. */
  get activity(): number {
    let sum = this.lifecycle.totals.pastMessages + this.control.sequence + this.#controlIn.sequence
    for (const stream of this.#outgoing.values()) sum += stream.sequence
    for (const stream of this.#incoming.values()) sum += stream.sequence
    return sum
  }

  get hasPausedLane(): boolean {
    for (const stream of this.#incoming.values()) if (stream.isPaused) return true
    return false
  }

  get lanes(): number {
    return this.#outgoing.size + this.#incoming.size
  }

  /** All streams of both directions. */
  streams(): (SendStream | ReceiveStream)[] {
    const incoming = [this.#controlIn, ...this.#incoming.values()]
    return [this.control, ...this.#outgoing.values(), ...incoming]
  }

  /** Whether a flush is due, after which the driver sets its timer anyway. */
  get isDirty(): boolean {
    return this.#isDirty
  }

  /** Whether any frame has arrived from the peer. */
  get hasReceived(): boolean {
    return this.#controlIn.expected > 1 || this.#incoming.size > 0
  }

  /** Whether any frame has left this end. */
  get hasSent(): boolean {
    return [this.control, ...this.#outgoing.values()].some(({ lastSent }) => lastSent > 0)
  }

  /** Whether this end waits for a prompt ACK, so that the peer's silence means trouble. */
  get awaitsAcknowledgement(): boolean {
    for (const stream of this.#outgoing.values()) if (stream.awaitsAcknowledgement) return true
    return this.control.awaitsAcknowledgement
  }

  /** Whether this end waits for an ACK, which may take as long as the peer's handler. */
  get awaitsResponse(): boolean {
    for (const stream of this.#outgoing.values()) if (stream.bufferedBytes > 0) return true
    return this.control.awaitsAcknowledgement
  }

  /** Whether neither end waits for an ACK. */
  get isQuiet(): boolean {
    return !this.awaitsResponse && !this.#acknowledgements.isAwaited
  }

  openLane(
    kind: LaneKind,
    application: string,
    name: string,
    laneClass: LaneClass = 'interactive',
    expectsResponse = false,
  ): SendStream {
    const stream = this.lifecycle.nextNumber()
    const serial = this.#options.nextSerial()
    const lane = new SendStream({
      stream,
      serial,
      label: `${application}/${name}`,
      laneClass,
      bufferBytesMax: this.#limits.laneBufferBytesMax,
      budget: this.#options.budgets.buffered,
      creditLimit: this.#options.peerWindowBytes,
      pool: this.#options.pool,
      mayDefer: this.#limits.deferAcknowledgements,
      wake: this.#enqueue,
    })
    lane.expectsResponse = expectsResponse
    this.#outgoing.set(stream, lane)
    const open = { stream, serial, kind, application, name, laneClass }
    this.lifecycle.track(lane, open)
    const body = encodeOpen(open)
    const at = lane.frame(frameType.open, 0, body.length)
    lane.buffer.set(body, at)
    return lane
  }

  // Connections

  /** Switches to a new connection. Late data on the previous one is ignored. */
  attach(): ConnectionState {
    this.#fence(true)
    const connection = { isFenced: false, peerHasResumed: false, arrivedBytes: 0 }
    this.#schedule.restart()
    this.connection = connection
    this.#detachedMs = null
    const lanes = [...this.#incoming.values(), ...this.lifecycle.refusedLanes()]
    this.#urgent = [this.#acknowledgements.resumption([this.#controlIn, ...lanes])]
    this.#heldMs = 0
    if (this.#first === null) {
      this.#first = connection
      this.control.resumed(1, Number.MAX_SAFE_INTEGER)
      for (const lane of this.#outgoing.values()) lane.resumed(1, this.#options.peerWindowBytes)
    }
    this.wake()
    return connection
  }

  /** Handles a lost connection. Does nothing unless it is the active one. */
  detach(nowMs: number, connection: ConnectionState): void {
    if (this.connection !== connection) return
    this.#fence()
    this.connection = null
    this.#detachedMs = nowMs
  }

  /** Reads the control stream of a connection. */
  controlReader(connection: ConnectionState): StreamReader {
    return new StreamReader(this, connection, this.#controlIn)
  }

  /** Reads a byte stream that the peer has opened. */
  laneReader(connection: ConnectionState): StreamReader {
    return new StreamReader(this, connection, null)
  }

  /** Pauses a stream under backpressure from the connection. */
  blocked(stream: number): void {
    const found = stream === 0 ? this.control : this.#outgoing.get(stream)
    if (found !== undefined) found.isBlocked = true
  }

  writable(stream: number): void {
    const found = stream === 0 ? this.control : this.#outgoing.get(stream)
    if (found === undefined) return
    found.isBlocked = false
    if (!found.isListed) this.#enqueue(found)
  }

  /** Asks the peer that dialed this connection to dial a new one. */
  askForRenewal(): void {
    if (this.connection === null) return
    this.#urgent.push(connectionFrame(frameType.renew, new Uint8Array(0)))
    this.wake()
  }

  reportPath(body: Uint8Array): void {
    if (this.connection === null) return
    this.#urgent.push(connectionFrame(frameType.path, body))
    this.wake()
  }

  /** Records when membership declared the peer failed. Pass null if the peer is alive again. */
  peerFailed(sinceMs: number | null): void {
    this.#failedMs = sinceMs
    if (sinceMs === null) this.#hasPeerEnded = false
  }

  /** Records that the peer's process has exited. */
  peerEnded(): void {
    this.#hasPeerEnded = true
  }

  /** Whether the peer's process has exited or the session is disconnected. */
  get isPeerAway(): boolean {
    return this.#hasPeerEnded || this.#detachedMs !== null
  }

  // Sending and timers

  turn(nowMs: number): void {
    this.#isDirty = false
    this.#acknowledgements.turn(nowMs)
    // The peer notices the loss of a reply that precedes the ACK of its request, so this end need not watch for it.
    this.#isAcknowledgementLast =
      this.control.isListed &&
      this.#acknowledgements.piggyback() &&
      this.#acknowledgements.coversLane &&
      this.#limits.deferAcknowledgements &&
      this.connection?.peerHasResumed === true &&
      !this.control.isBlocked &&
      this.control.deferAcknowledgement()
    this.lifecycle.turn(nowMs)
    this.#schedule.turn(nowMs)
  }

  /** Returns the next bytes to write, or null. */
  poll(): Write | null {
    const { connection, control } = this
    if (connection === null) return null
    const urgent = this.#urgent.shift()
    if (urgent !== undefined) return { stream: 0, bytes: urgent, tail: null }
    const replies = this.#isAcknowledgementLast ? control.next() : null
    if (replies !== null) return replies
    if (this.#acknowledgements.isDue && !control.isBlocked) {
      const bytes = this.#acknowledgements.heldFrame() ?? this.#acknowledgements.frame()
      return { stream: 0, bytes, tail: null }
    }
    return connection.peerHasResumed || connection === this.#first ? this.#schedule.next() : null
  }

  /** Records incoming data. Its acknowledgement may be delayed until `nextDeadlineMs`. */
  received(nowMs: number): void {
    if (this.#acknowledgements.received(nowMs)) this.wake()
  }

  /** Sends a deferred ACK, so that the peer can free its buffer. */
  acknowledgeDeferred(): void {
    if (this.#acknowledgements.isEmpty || this.connection === null) return
    this.#acknowledgements.isDue = true
    this.wake()
  }

  nextDeadlineMs(): number | null {
    if (this.#detachedMs !== null) return this.#endsAtMs(this.#detachedMs)
    const { overdueAtMs } = this.#schedule
    const { atMs } = this.#acknowledgements
    if (overdueAtMs === null || atMs === null) return overdueAtMs ?? atMs
    return Math.min(overdueAtMs, atMs)
  }

  /** Handles an expired deadline. Call `turn` afterwards. */
  advance(nowMs: number): void {
    this.#acknowledgements.advance(nowMs)
    if (this.#detachedMs === null || nowMs < this.#endsAtMs(this.#detachedMs)) return
    this.ending ??= { kind: this.#hasPeerEnded ? 'peerEnded' : 'expired' }
  }

  /** Ends the session. Returns the frames that may not have arrived. */
  end(nowMs: number): UnknownOutcome[] {
    this.#fence()
    this.connection = null
    const unknown: UnknownOutcome[] = []
    for (const stream of [this.control, ...this.#outgoing.values()]) {
      const range = stream.close()
      if (range !== null) unknown.push({ stream: stream.stream, ...range })
    }
    for (const stream of this.#incoming.values()) stream.end()
    this.lifecycle.end(nowMs)
    this.#outgoing.clear()
    this.#incoming.clear()
    this.#schedule.clear()
    return unknown
  }

  // Called by readers and streams

  /** Schedules a flush. */
  wake(): void {
    if (this.#isDirty) return
    this.#isDirty = true
    this.#options.onDirty()
  }

  incoming(stream: number): ReceiveStream | undefined {
    return this.#incoming.get(stream)
  }

  isRefused(stream: number): boolean {
    return this.lifecycle.isRefused(stream)
  }

  sessionFrame(type: number, bytes: Uint8Array, start: number, end: number): string | null {
    return this.lifecycle.frame(type, bytes, start, end)
  }

  orphaned(lane: ReceiveStream): void {
    if (!this.lifecycle.orphaned(lane)) this.broken('the peer ignores refusals')
  }

  opened(open: Open): ReceiveStream | null {
    if (this.#incoming.isFull) return null
    const lane = new ReceiveStream({
      open,
      window: new ReceiveWindow(this.#limits, this.#options.budgets.granted),
      messageBytesMax: this.#limits.messageBytesMax,
      host: this,
    })
    const problem = this.lifecycle.admit(lane, () => this.handler?.lane(lane))
    if (problem !== null) this.broken(problem)
    return this.#incoming.get(open.stream) ?? null
  }

  connectionFrame(type: number, bytes: Uint8Array, start: number, end: number): void {
    if (type === frameType.ack) {
      if (!readAcknowledgement(bytes, start, end, this.#bytesArrived, this.#acknowledged)) {
        return this.broken('ACK is invalid')
      }
      if (this.#schedule.isHolding) this.wake()
      this.onAcknowledged?.(this.#heldMs)
      this.#heldMs = 0
    } else if (type === frameType.held) this.#heldMs = decodeHeld(bytes, start, end)
    else if (type === frameType.resume) this.#resumed(bytes, start, end)
    else if (type === frameType.renew) this.onRenewal?.()
    else if (type === frameType.path) this.onPathReport?.(bytes.subarray(start, end))
    else if (type === frameType.goodbye) {
      const goodbye = decodeGoodbye(bytes.subarray(start, end))
      if (goodbye === null) this.broken('GOODBYE is invalid')
      else this.ending ??= { kind: 'goodbye', goodbye }
    } else if (mustUnderstand(type)) this.broken(`control frame type ${type} is unknown`)
  }

  handedOn(stream: ReceiveStream): void {
    if (this.#acknowledgements.handedOn(stream)) this.wake()
  }

  arrived({ arrivedBytes }: ConnectionState): void {
    if (this.#acknowledgements.arrived(arrivedBytes)) this.wake()
  }

  broken(what: string): void {
    this.ending ??= { kind: 'broken', what }
  }

  readonly #bytesArrived = (bytes: number): boolean => this.#schedule.path.arrived(bytes)

  readonly #acknowledged = (stream: number, next: number, creditLimit: number): boolean => {
    if (stream === 0) {
      const fits = this.control.acknowledged(next - 1, Number.MAX_SAFE_INTEGER)
      this.lifecycle.settle()
      return fits
    }
    const lane = this.#outgoing.get(stream)
    return lane?.acknowledged(next - 1, creditLimit) ?? this.lifecycle.isPast(stream)
  }

  #resumed(bytes: Uint8Array, start: number, end: number): void {
    const { connection } = this
    if (connection === null || connection.peerHasResumed)
      return this.broken('duplicate RESUME frame')
    if (connection === this.#first) {
      const isNew = readProgress(bytes, start, end, (stream, next) => stream === 0 && next === 1)
      if (!isNew || end === start) return this.broken('RESUME is invalid')
      connection.peerHasResumed = true
      return this.wake()
    }
    const listed = new Set<number>()
    const fits = readProgress(bytes, start, end, (stream, next, creditLimit) => {
      listed.add(stream)
      if (stream === 0) return this.control.resumed(next, Number.MAX_SAFE_INTEGER)
      const lane = this.#outgoing.get(stream)
      return lane?.resumed(next, creditLimit) ?? this.lifecycle.isPast(stream)
    })
    this.lifecycle.settle()
    if (!fits || !listed.has(0)) return this.broken('RESUME is invalid')
    connection.peerHasResumed = true
    // Lanes that the peer does not know yet restart from their first frame.
    for (const [number, stream] of this.#outgoing) {
      if (listed.has(number)) continue
      if (!stream.resumed(1, this.#options.peerWindowBytes))
        return this.broken('RESUME omits a lane that the peer has acknowledged')
    }
    this.wake()
  }

  /**
   * Returns when a disconnected session expires. If the peer's process has exited, it expires at once. A peer
   * that is only reported as failed may still resume, so that just shortens the wait.
   */
  #endsAtMs(detachedMs: number): number {
    if (this.#hasPeerEnded) return detachedMs
    const { retentionMs, detachedMaxMs } = this.#limits
    const latestMs = detachedMs + detachedMaxMs
    if (this.#failedMs === null) return latestMs
    return Math.min(latestMs, Math.max(detachedMs, this.#failedMs) + retentionMs)
  }

  /** Fences the current connection: nothing more is read from it or written to it. */
  #fence(isReplaced = false): void {
    if (this.connection !== null) this.connection.isFenced = true
    for (const stream of [this.#controlIn, ...this.#incoming.values()])
      stream.disconnect(isReplaced)
    for (const stream of [this.control, ...this.#outgoing.values()]) stream.isBlocked = true
  }

  readonly #enqueue = (stream: SendStream): void => {
    this.#schedule.add(stream)
    this.wake()
  }
}
