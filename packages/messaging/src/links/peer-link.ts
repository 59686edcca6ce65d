import type { ApplicationId, ErrorCode, NodeId, NodosumError } from '@nodosum/kernel'
import { ByteReader, isApplicationId, type TableSizes } from '@nodosum/kernel/internal'
import { errorOf } from '../base/failure.ts'
import type { Environment } from '../environment/environment.ts'
import type {
  AccessRules,
  IncomingLane,
  LaneClass,
  LaneRefusal,
  OutgoingLane,
  Session,
} from '../ports.ts'
import { drainingFailure } from '../receive/admission.ts'
import type { Handlers } from '../receive/handlers.ts'
import { InboundMessages } from '../receive/inbound-messages.ts'
import { InboundRequests } from '../receive/inbound-requests.ts'
import type { JobBridge } from '../receive/job-bridge.ts'
import { type NodeLoad, noLoad } from '../routing/node-load.ts'
import { PeerChannel } from '../session/peer-channel.ts'
import type { OldestRequests } from '../stats/oldest-requests.ts'
import { StreamLane } from '../streaming/stream-lane.ts'
import { drainFrame, type LaneMark } from '../wire/drain-frames.ts'
import { messageFrame } from '../wire/message-frames.ts'
import { topicFrame, topicsApplication } from '../wire/topic-frames.ts'
import { DrainAgreement, type DrainedLanes } from './drain-agreement.ts'
import { EarlyCancels } from './early-cancels.ts'
import type { LocalLane, LocalLaneClass } from './local-lane.ts'
import { OutboundMessages, type ReportUndelivered } from './outbound-messages.ts'
import { OutboundRequests } from './outbound-requests.ts'

/** A closing connection still sends this much, so a drain need not wait for its acknowledgement. */
const flushedBytesMax = 8_192

/** Callbacks from a link to the messaging service. */
export interface LinkEvents {
  /** Returns the handlers of an application, or null if the node has reached `applicationsMax`. */
  handlersOf(application: ApplicationId): Handlers | null
  /** Returns the receiver for a lane of topic messages, or null if topics are not in use. */
  topicReceiver(channel: PeerChannel, lane: IncomingLane): Receiver | null
  readonly bridge: JobBridge
  readonly undelivered: ReportUndelivered
  /** Called when a member announces on its session that it is draining, or no longer is. */
  peerDraining(peer: NodeId, isDraining: boolean): void
  /** Called when the peer becomes unreachable. The link accepts no new work until its session resumes. */
  unreachable(link: PeerLink): void
  closed(link: PeerLink): void
}

/** The sending side of a lane that this node opened. Outcomes of its frames arrive on the control lane. */
interface Sender {
  /** Whether the sender is idle, in which case the session may close its lane. */
  readonly isIdle: boolean
  readonly inFlight: number
  readonly notStarted: number
  /** Handles a control frame for this lane. Returns a description of a protocol violation, or null. */
  control(type: number, sequence: number, reader: ByteReader, chunk: Uint8Array): string | null
  /** Called when the peer rejects the lane, either when it is opened or later. */
  laneRefused(refusal: LaneRefusal, isUntouched: boolean): void
  /** Rejects the calls after this sequence, which the closing peer has declared that it will not start. */
  refuseAfter(last: number, error: NodosumError): void
  /** Called when the peer is unreachable. Fails the calls that can be retried on another node. */
  failOver(reason: NodosumError): void
  /** Fails all calls, even though the session may resume and the peer may still answer them. */
  abandon(reason: NodosumError): void
  /** Called when the session has ended. */
  lost(reason: NodosumError): void
}

/** The receiving side of a lane that the peer opened. */
interface Receiver {
  /** Whether the frames that wait in a paused lane are delivered even after the session has ended. */
  readonly keepsBacklog?: boolean
  readonly isIdle: boolean
  frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void
  /** Called when the caller cancels a request or times out. */
  cancel?(sequence: number, isUnwanted: boolean): void
  /** Takes a topic message that was fetched. Returns false if the frame is not valid. */
  fetched?(batch: number, reader: ByteReader): boolean
  /** Called when the sender has closed the lane. */
  ended?(): void
  countTables?(tables: TableSizes): void
  /** Called when the session has ended, and again when the lane has delivered its backlog. */
  closed(): void
}

/** The messaging state of one session. */
export class PeerLink {
  readonly session: Session
  readonly agreement: DrainAgreement
  readonly #channel: PeerChannel
  readonly #environment: Environment
  readonly #events: LinkEvents
  readonly #messages = new Map<string, OutboundMessages>()
  readonly #requests = new Map<string, OutboundRequests>()
  readonly #streams = new Map<string, StreamLane>()
  /** Empty unless the peer is this node. Bounded by the lanes of its applications. */
  readonly #locals = new Map<string, LocalLane>()
  readonly #senders = new Map<number, Sender>()
  readonly #receivers = new Map<number, Receiver>()
  /** The open lanes of user applications, which a drain agrees on. */
  readonly #outgoing = new Map<OutgoingLane, Sender>()
  readonly #incoming = new Map<IncomingLane, Receiver>()
  readonly #earlyCancels = new EarlyCancels()
  #isRefusing = false
  /** Receivers whose lane was closed while handlers were still running. */
  readonly #ended = new Set<Receiver>()
  /** The highest lane number that this node has opened. Used to recognise late frames for closed lanes. */
  #lastStream = 0

  constructor(session: Session, environment: Environment, events: LinkEvents) {
    this.session = session
    this.#channel = new PeerChannel(session, environment.scheduler, environment.messageBytesMax)
    this.#environment = environment
    this.#events = events
    const lanes: DrainedLanes = {
      hasBacklog: () => this.hasBacklog,
      taken: () => this.#taken(),
      sent: () => this.#sent(),
      responding: () => [
        ...((session.control.bufferedBytes ?? 0) > flushedBytesMax ? [session.control] : []),
        ...[...this.#outgoing].flatMap(([lane, one]) => (one instanceof StreamLane ? [lane] : [])),
      ],
      peerChanged: (isDraining) => events.peerDraining(session.peer, isDraining),
    }
    this.agreement = new DrainAgreement(this.#channel, lanes, environment)
    this.#channel.owes = this.agreement.owes
    session.handler = {
      control: this.#received,
      lane: (lane) => this.#opened(lane),
      idle: () => this.#isIdle,
      unreachable: (reason) => {
        events.unreachable(this)
        for (const sender of [...this.#senders.values()]) sender.failOver(reason)
      },
      graceExpired: (reason) => {
        this.#takeBackRefused()
        for (const sender of [...this.#senders.values()]) sender.abandon(reason)
      },
      closed: (reason) => this.#closed(reason),
    }
  }

  /** The number of messages and requests in flight on this session. */
  get inFlight(): number {
    let sum = 0
    for (const sender of this.#awaitedSenders()) sum += sender.inFlight
    return sum
  }

  /** The number of sent messages whose handlers are not known to have started. */
  get notStarted(): number {
    let sum = 0
    for (const sender of this.#awaitedSenders()) sum += sender.notStarted
    return sum
  }

  /** A shutdown does not wait for control messages to a failed member, which have no timeout and no caller. */
  #awaitedSenders(): Iterable<Sender | LocalLane> {
    // Topics flush themselves, and a draining node may keep publishing until it closes.
    const senders = [...this.#senders.values(), ...this.#locals.values()].filter(
      (one) => !(one instanceof OutboundMessages && one.application === topicsApplication),
    )
    if (this.#environment.directory.isPresent(this.session.peer)) return senders
    return senders.filter((one) => !(one instanceof OutboundMessages && one.isControl))
  }

  requestLoad(application: ApplicationId, nowMs: number): NodeLoad {
    const lane = this.#requests.get(application)
    return lane === undefined ? noLoad : { pending: lane.inFlight, costMs: lane.cost.ms(nowMs) }
  }

  streamLoad(application: ApplicationId, nowMs: number): NodeLoad {
    const lane = this.#streams.get(application)
    return lane === undefined ? noLoad : { pending: lane.consumed, costMs: lane.cost.ms(nowMs) }
  }

  /** Adds an application's pending requests on this session to `oldest`. */
  addRequestsTo(oldest: OldestRequests, application: string): void {
    this.#requests.get(application)?.addTo(oldest)
  }

  countTables(tables: TableSizes): void {
    for (const all of [this.#messages, this.#requests, this.#streams]) {
      for (const one of all.values()) one.countTables(tables)
    }
    for (const receiver of this.#receivers.values()) receiver.countTables?.(tables)
  }

  /** Finds or opens a message lane. @throws `LIMIT_STREAMS`, or the error that ended the session */
  messages(application: ApplicationId, name: string, laneClass: LaneClass): OutboundMessages {
    // The key is unambiguous, because application ids contain no spaces.
    const key = `${application} ${name}`
    let messages = this.#messages.get(key)
    if (messages === undefined) {
      const lane = this.session.openLane('messages', application, name, laneClass)
      const handlers = this.#handlers(application)
      const { undelivered } = this.#events
      messages = new OutboundMessages(this.#channel, lane, handlers, this.#environment, undelivered)
      if (application === topicsApplication && this.#environment.directory.client === undefined)
        messages.topicContract = name
      this.#messages.set(key, messages)
      this.#own(lane, handlers, messages, () => {
        this.#messages.get(key)?.topicListener?.laneClosed()
        this.#messages.delete(key)
      })
    }
    return messages
  }

  /** Finds or opens the lane on which this node calls itself without frames. */
  localLane(application: ApplicationId, name: string, Local: LocalLaneClass<LocalLane>): LocalLane {
    return this.#locals.getOrInsertComputed(`${application} ${name}`, () => {
      const handlers = this.#handlers(application)
      return new Local(this.session, name, handlers, this.#environment, this.#events.bridge)
    })
  }

  /** Finds or opens a request lane. @throws `LIMIT_STREAMS`, or the error that ended the session */
  requests(application: ApplicationId): OutboundRequests {
    let requests = this.#requests.get(application)
    if (requests === undefined) {
      const lane = this.session.openLane('requests', application, 'requests', 'interactive', true)
      const handlers = this.#handlers(application)
      requests = new OutboundRequests(this.#channel, lane, handlers, this.#environment)
      this.#requests.set(application, requests)
      this.#own(lane, handlers, requests, () => this.#requests.delete(application))
    }
    return requests
  }

  /** The streaming replies of an application, in both directions. */
  streams(application: ApplicationId): StreamLane {
    const known = this.#streams.get(application)
    if (known !== undefined) return known
    const handlers = this.#handlers(application)
    const streams: StreamLane = new StreamLane(this.#channel, handlers, this.#environment, () => {
      const lane = this.session.openLane('streams', application, 'streams', 'interactive')
      // Streams are identified by this lane's sequence numbers, so the lane must stay open.
      this.#own(lane, handlers, streams, null)
      return lane
    })
    this.#streams.set(application, streams)
    return streams
  }

  get hasBacklog(): boolean {
    for (const local of this.#locals.values()) if (local.hasBacklog) return true
    return this.#messageLanes.some((one) => one.keepsBacklog && one.hasBacklog)
  }

  get hasReceivedWork(): boolean {
    for (const receiver of this.#receivers.values()) if (!receiver.isIdle) return true
    for (const local of this.#locals.values()) if (!local.isIdle) return true
    this.#forgetEnded()
    return this.#ended.size > 0
  }

  get overlongStreams(): number {
    return [...this.#streams.values()].reduce((sum, one) => sum + one.overlong.length, 0)
  }

  /** See `StreamLane.stopOverlong`. */
  stopStreams(sparesFinite: boolean, beganByMs: number): void {
    for (const streams of this.#streams.values()) streams.stopOverlong(sparesFinite, beganByMs)
  }

  /** Call this when this node is closing, and starts no more calls. */
  refuseAll(): void {
    this.#isRefusing = true
    this.stopStreams(false, Infinity)
    this.agreement.closing()
  }

  /** Aborts the one-way handlers of an ended session, and drops their backlog. */
  abortReceived(code: ErrorCode): void {
    for (const lane of [...this.#messageLanes, ...this.#locals.values()]) lane.abort(code)
  }

  get #messageLanes(): readonly InboundMessages[] {
    return [...this.#receivers.values(), ...this.#ended].filter(
      (one) => one instanceof InboundMessages,
    )
  }

  #taken(): Map<number, LaneMark> {
    const marks = new Map<number, LaneMark>()
    for (const [{ stream, sequence = Number.MAX_SAFE_INTEGER }, receiver] of this.#incoming) {
      const isHolding = receiver instanceof InboundMessages && receiver.isHolding
      marks.set(stream, { sequence: sequence - Number(isHolding), queued: 0 })
    }
    return marks
  }

  #sent(): Map<number, LaneMark> {
    const marks = new Map<number, LaneMark>()
    for (const [{ stream, sequence }, sender] of this.#outgoing) {
      const queued = sender instanceof OutboundMessages ? sender.queued() : 0
      if (!sender.isIdle) marks.set(stream, { sequence, queued })
    }
    return marks
  }

  #takeBackRefused(): void {
    for (const [{ stream }, sender] of [...this.#outgoing]) {
      const last = this.agreement.lastTakenByPeer(stream)
      if (last !== null) sender.refuseAfter(last, errorOf(drainingFailure(), this.session.peer))
    }
  }

  /** Applies new access rules to open streams. Other calls need no recheck; they are checked on arrival. */
  reauthorize(rules: AccessRules): void {
    for (const streams of this.#streams.values()) streams.reauthorize(rules)
  }

  get #isIdle(): boolean {
    for (const sender of this.#senders.values()) if (!sender.isIdle) return false
    for (const local of this.#locals.values()) if (local.inFlight > 0) return false
    return !this.hasReceivedWork
  }

  /** `handlersOf` cannot return null here, because a sending application is already registered. */
  #handlers(application: ApplicationId): Handlers {
    return this.#events.handlersOf(application) as Handlers
  }

  /** @param forget called when the lane closes; null keeps the lane open while it is idle */
  #own(
    lane: OutgoingLane,
    { policy }: Handlers,
    sender: Sender,
    forget: (() => void) | null,
  ): void {
    this.#senders.set(lane.stream, sender)
    if (!policy.isControl) this.#outgoing.set(lane, sender)
    this.#lastStream = lane.stream
    lane.owner = {
      get isIdle() {
        return forget !== null && sender.isIdle
      },
      closed: (refusal, isUntouched) => {
        this.#senders.delete(lane.stream)
        this.#outgoing.delete(lane)
        forget?.()
        if (refusal !== null) sender.laneRefused(refusal, isUntouched)
      },
    }
  }

  #forgetEnded(): void {
    for (const receiver of this.#ended) if (receiver.isIdle) this.#ended.delete(receiver)
  }

  #opened(lane: IncomingLane): void {
    this.#forgetEnded()
    const receiver = this.#receiverOf(lane)
    if (receiver === null) {
      const message = `cannot register application ${lane.application}: this node has too many applications`
      lane.refusal = { code: 'ERR_NODOSUM_LIMIT_PENDING', message }
      return
    }
    this.#receivers.set(lane.stream, receiver)
    for (const sequence of this.#earlyCancels.take(lane.stream)) receiver.cancel?.(sequence, true)
    if (this.#events.handlersOf(lane.application as ApplicationId)?.policy.isControl === false)
      this.#incoming.set(lane, receiver)
    lane.receiver = {
      keepsBacklog: receiver.keepsBacklog,
      frame: receiver.frame.bind(receiver),
      ended: () => {
        this.#receivers.delete(lane.stream)
        this.#incoming.delete(lane)
        receiver.ended?.()
        if (!receiver.isIdle) this.#ended.add(receiver)
      },
      closed: () => receiver.closed(),
    }
  }

  #receiverOf(lane: IncomingLane): Receiver | null {
    const { application, kind } = lane
    if (!isApplicationId(application)) return null
    if (application === topicsApplication && kind === 'messages')
      return this.#events.topicReceiver(this.#channel, lane)
    const handlers = this.#events.handlersOf(application)
    if (handlers === null) return null
    if (kind === 'messages')
      return new InboundMessages(
        this.#channel,
        lane,
        handlers,
        this.#environment,
        this.#events.bridge,
      )
    if (kind === 'requests')
      return new InboundRequests(this.#channel, lane, handlers, this.#environment)
    const streams = this.streams(application)
    return streams.bind(lane) ? streams : null
  }

  /** Dispatches a control frame to the lane that it refers to. */
  readonly #received = (type: number, bytes: Uint8Array, start: number, end: number): void => {
    const reader = new ByteReader(bytes, start, end)
    // Replies, confirmations and the frames of a drain all arrive here.
    this.#environment.idleWatch.notify()
    if (type >= drainFrame.drain && type <= drainFrame.closing)
      return this.agreement.received(type, reader)
    const stream = reader.varint()
    const sequence = reader.varint()
    if (reader.failed) return this.#channel.broken(`malformed control frame of type ${type}`)
    if (type === messageFrame.cancel) {
      const isUnwanted = reader.remaining > 0 && reader.u8() === 1
      const receiver = this.#receivers.get(stream)
      if (receiver === undefined) return this.#earlyCancels.add(stream, sequence)
      return receiver.cancel?.(sequence, isUnwanted)
    }
    if (type === topicFrame.fetched) {
      if (this.#receivers.get(stream)?.fetched?.(sequence, reader) === false)
        this.#channel.broken('a fetched topic message was never asked for')
      return
    }
    const sender = this.#senders.get(stream)
    if (sender === undefined) {
      // The subscriber's lane waits for the response.
      if (type === topicFrame.fetch)
        this.#channel.frame(topicFrame.fetched, stream, sequence, [Uint8Array.of(reader.u8())])
      // A late reply to a cancelled request may arrive after its lane has closed.
      if (stream > 0 && stream <= this.#lastStream) return
      return this.#channel.broken(`control frame type ${type} refers to an unknown lane`)
    }
    const wrong = sender.control(type, sequence, reader, bytes)
    if (wrong !== null) this.#channel.broken(`control frame type ${type} ${wrong}`)
  }

  #closed(reason: NodosumError): void {
    const senders = new Set([...this.#senders.values(), ...this.#streams.values()])
    for (const all of [this.#senders, this.#messages, this.#requests, this.#streams]) all.clear()
    this.#environment.idleWatch.notify()
    this.#events.closed(this)
    this.#takeBackRefused()
    this.#outgoing.clear()
    for (const sender of [...senders, ...this.#locals.values()]) sender.lost(reason)
    this.agreement.ended()
    for (const receiver of [...this.#receivers.values(), ...this.#ended]) receiver.closed()
    // A sender that exits in good order has cancelled nothing, so its messages are still handled.
    if (this.#isRefusing) this.abortReceived('ERR_NODOSUM_PEER_DRAINING')
    else if (reason.details.isOrderly !== true) this.abortReceived(reason.code)
  }
}
