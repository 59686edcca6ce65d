import type { TimerHandle } from '@nodosum/kernel'
import { ByteReader } from '@nodosum/kernel/internal'
import { payloadView } from '../base/payload-view.ts'
import { type Origin, originOf } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { IncomingLane } from '../ports.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import { type Envelope, envelopeBit, HeaderDecoder } from '../wire/envelope.ts'
import { messageFrame } from '../wire/message-frames.ts'
import { FilterSender } from './keys/filter-sender.ts'
import type { Interest } from './keys/interest.ts'
import { decodeStubs, stubsMethod } from './keys/key-wire.ts'
import { StubReader } from './keys/stub-reader.ts'
import type { Subscriber } from './subscriber.ts'
import type { Arrival, TopicSubscriptions } from './topic-subscriptions.ts'
import type { Caller, Topic } from './topic-table.ts'
import { deniedMarker, topicId } from './topic-wire.ts'

/** A burst yields after adding this much to backlogs, so that fast async consumers do not overflow. */
const burstBytesMax = 524_288

/**
 * A busy feed is confirmed at this interval, because one confirmation per turn would double its packets. A quiet
 * feed is confirmed at once, in the packet that the session and the transport need for their acknowledgements.
 */
const confirmDelayMs = 5

/**
 * If the publisher is in no hurry, a confirmation waits this long for other data to it, which saves half of
 * the packets (benchmark `publish-10`).
 */
const unhurriedMs = 250

/** The parts of a lane that route it by key. */
interface KeyRouting {
  readonly filter: FilterSender
  readonly stubs: StubReader
}

/** Receives one publisher's messages of one contract. The lane is named after the contract. */
export class InboundFeed {
  readonly #channel: PeerChannel
  readonly #lane: IncomingLane
  readonly #subscriber: Subscriber
  readonly #environment: Environment
  readonly #caller: Caller
  readonly #headers = new HeaderDecoder()
  readonly #takesFilters: () => boolean
  /** Null until the first message of a contract to which this node subscribes. */
  #routing: KeyRouting | null = null
  #origin: Origin | null = null
  #method: string | null = null
  #subscriptions: TopicSubscriptions | undefined
  #burstBytes = 0
  #deliveredSequence = 0
  #confirmedSequence = 0
  #confirmedMs = Number.NEGATIVE_INFINITY
  /** The lane's bytes that had arrived at the latest cut-off of a drain. */
  #cutOffBytes = 0
  /** Set while a confirmation waits for other data. */
  #unhurried: TimerHandle | null = null
  #isWaiting = false
  #isClosed = false

  constructor(
    channel: PeerChannel,
    lane: IncomingLane,
    subscriber: Subscriber,
    environment: Environment,
    takesFilters: () => boolean,
  ) {
    this.#takesFilters = takesFilters
    this.#channel = channel
    this.#lane = lane
    this.#subscriber = subscriber
    this.#environment = environment
    this.#caller = { nodeId: channel.session.peer, identity: channel.session.uri || null }
  }

  get isIdle(): boolean {
    return !this.#isWaiting && this.#confirmedSequence === this.#deliveredSequence
  }

  frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void {
    const reader = new ByteReader(bytes, start, end)
    const bits = reader.u8()
    const envelope = this.#headers.decode(reader, bytes)
    const isGap = (bits & envelopeBit.gap) !== 0
    if (isGap && envelope.method === stubsMethod && type === messageFrame.message)
      return this.#readStubs(reader, sequence)
    const subscriptions = this.#subscriptionsOf(envelope)
    const isDenial = !isGap && reader.remaining > 0 && bytes[reader.offset] === deniedMarker
    const key = isGap || isDenial ? undefined : subscriptions?.keys.read(reader, bytes)
    if (type !== messageFrame.message || reader.failed)
      return this.#channel.broken('malformed topic message')
    const caller = this.#caller
    if (isGap) this.#subscriber.reportToAll('missed', caller.nodeId, this.#lane.name)
    else if (isDenial) subscriptions?.report('denied', caller.nodeId)
    else this.#countReceived()
    if (key === undefined || subscriptions === undefined) return this.#delivered(sequence)

    const { turn } = this.#environment
    const { budget } = this.#subscriber
    const backlogBytes = budget.bytes
    turn.begin()
    const { filter } = this.#routing ?? this.#startRouting(subscriptions.interest)
    const { stats } = subscriptions.topic
    const { received } = stats
    const payload = payloadView(bytes, reader.offset, end)
    filter.copies += 1
    const pending = this.#receive(subscriptions, key, sequence, envelope, bits, payload)
    if (stats.received === received) filter.unwanted()
    if (pending !== null) return void this.#pauseFor(pending, sequence)
    this.#delivered(sequence)
    this.#burstBytes += budget.bytes - backlogBytes
    // Once stalled subscriptions have used up the budget, the others have only their minimum backlog.
    const isShort = budget.bytes >= budget.maxBytes && this.#burstBytes >= burstBytesMax / 32
    if (turn.returned() || isShort || this.#burstBytes >= burstBytesMax) {
      this.#pause()
      turn.whenNext(this.#resume)
    }
  }

  fetched(batch: number, reader: ByteReader): boolean {
    return this.#routing?.stubs.fetched(batch, reader) === true
  }

  cutOff(): void {
    const { handedOnBytes = 0, heldBytes = 0 } = this.#lane
    this.#cutOffBytes = handedOnBytes + heldBytes
  }

  unfinished(): number {
    return Number(this.#subscriber.paused.has(this) && this.#isBeforeCutOff)
  }

  /** Unconfirmed messages are the publisher's to report, or its disappearance is. */
  closed(): void {
    this.#isClosed = true
    this.#unhurried?.cancel()
    this.ended()
  }

  ended(): void {
    this.#routing?.filter.close()
    this.#routing?.stubs.close()
  }

  /** Whether the lane's latest frame had arrived at the cut-off. */
  get #isBeforeCutOff(): boolean {
    return this.#cutOffBytes > 0 && (this.#lane.handedOnBytes ?? 0) <= this.#cutOffBytes
  }

  #subscriptionsOf({ method }: Envelope): TopicSubscriptions | undefined {
    if (method !== this.#method || this.#subscriptions?.isClosed !== false) {
      this.#method = method
      this.#subscriptions = this.#subscriber.find(topicId(this.#lane.name, method ?? ''))
    }
    return this.#subscriptions
  }

  #startRouting(interest: Interest): KeyRouting {
    const { stream, name } = this.#lane
    // Keys can be guessed from their hashes, so a denied publisher gets none.
    const mayFilter = (): boolean =>
      this.#takesFilters() && !this.#subscriber.denies(name, this.#caller)
    this.#routing = {
      filter: new FilterSender(interest, this.#channel, stream, mayFilter),
      stubs: new StubReader(interest, this.#channel, stream, this.#environment.scheduler),
    }
    return this.#routing
  }

  #receive(
    subscriptions: TopicSubscriptions,
    key: Arrival['key'],
    sequence: number,
    envelope: Envelope,
    bits: number,
    bytes: Uint8Array,
  ): Promise<unknown> | null {
    const { epoch } = this.#subscriber.drain
    return subscriptions.receive({
      caller: this.#caller,
      key,
      sequence,
      envelope,
      lane: (this.#routing as KeyRouting).stubs,
      epoch: this.#isBeforeCutOff ? epoch - 1 : epoch,
      origin: this.#origin ?? this.#createOrigin(subscriptions.topic),
      bytes,
      cbor: (bits & envelopeBit.cbor) !== 0,
    })
  }

  #readStubs(reader: ByteReader, sequence: number): void {
    const batch = decodeStubs(reader)
    const interest = this.#subscriber.interestIn(this.#lane.name)
    if (batch === null || interest === undefined)
      return this.#channel.broken('malformed or unrequested topic stubs')
    const { filter, stubs } = this.#routing ?? this.#startRouting(interest)
    filter.stubs(batch.stubs.length)
    const pending = stubs.read(batch, (message, index) => {
      filter.fetched()
      // The fraction keeps the ids of the messages of one frame apart.
      return this.#receiveFetched(message, (1_000 * sequence + index + 1) / 1_000)
    })
    if (pending === null) this.#delivered(sequence)
    else void this.#pauseFor(pending, sequence)
  }

  #receiveFetched(bytes: Uint8Array, sequence: number): Promise<unknown> | null {
    const reader = new ByteReader(bytes)
    const bits = reader.u8()
    const envelope = this.#headers.decode(reader, bytes)
    const subscriptions = this.#subscriptionsOf(envelope)
    const key = subscriptions?.keys.read(reader, bytes)
    if (reader.failed) this.#subscriber.reportToAll('missed', this.#caller.nodeId, this.#lane.name)
    else this.#countReceived()
    if (reader.failed || key === undefined || subscriptions === undefined) return null
    this.#environment.turn.begin()
    const payload = payloadView(bytes, reader.offset, bytes.length)
    return this.#receive(subscriptions, key, sequence, envelope, bits, payload)
  }

  /** Also counts a message that no subscription wants, as its publisher does. */
  #countReceived(): void {
    this.#environment.peers?.countMessage(this.#caller.nodeId, this.#lane.name, 'messagesReceived')
  }

  #createOrigin({ handlers }: Topic): Origin {
    const origin = originOf(this.#channel.session, this.#lane, handlers, this.#environment)
    this.#origin = { ...origin, application: handlers.application, lane: this.#lane.application }
    return this.#origin
  }

  #pause(): void {
    this.#subscriber.paused.add(this)
    this.#lane.pause()
  }

  async #pauseFor(pending: Promise<unknown>, sequence: number): Promise<void> {
    this.#isWaiting = true
    this.#pause()
    await pending
    this.#isWaiting = false
    this.#delivered(sequence, true)
    const { turn } = this.#environment
    if (turn.returned()) turn.whenNext(this.#resume)
    else this.#resume()
  }

  readonly #resume = (): void => {
    this.#burstBytes = 0
    this.#subscriber.paused.delete(this)
    this.#environment.idleWatch.notify()
    this.#routing?.stubs.passed()
    if (!this.#isClosed) this.#lane.resume()
  }

  #delivered(sequence: number, wasPaused = false): void {
    const isFirst = this.#deliveredSequence === this.#confirmedSequence
    const { scheduler } = this.#environment
    const { session } = this.#channel
    this.#deliveredSequence = sequence
    this.#routing?.stubs.passed()
    // After a pause, the frame's ACK may have left already, and with it the knowledge of whether it was awaited.
    if (this.#lane.isAwaited === false && !wasPaused) {
      if (!isFirst) return
      this.#unhurried = scheduler.after(unhurriedMs, this.#confirm)
      session.withNextFlush?.(this.#confirm)
    } else if (isFirst || this.#unhurried !== null) {
      this.#hurry()
      const nowMs = scheduler.nowMs()
      const isQuiet = nowMs - this.#confirmedMs >= confirmDelayMs
      this.#confirmedMs = isQuiet ? nowMs : nowMs + confirmDelayMs
      if (isQuiet) this.#channel.afterwards(this.#confirm)
      else scheduler.after(confirmDelayMs, this.#confirm)
    }
  }

  #hurry(): void {
    this.#unhurried?.cancel()
    this.#unhurried = null
  }

  readonly #confirm = (): void => {
    this.#hurry()
    if (this.#confirmedSequence === this.#deliveredSequence) return
    this.#confirmedSequence = this.#deliveredSequence
    if (this.#isClosed) return
    this.#routing?.stubs.confirm()
    this.#routing?.filter.review()
    this.#channel.mark(messageFrame.started, this.#lane.stream, this.#confirmedSequence)
  }
}
