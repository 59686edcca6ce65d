import {
  BoundedQueue,
  type ErrorCode,
  type NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { TableSizes } from '@nodosum/kernel/internal'
import { queuedCopyMs } from '../broadcast/broadcast.ts'
import {
  burstBytesMax,
  copyOverheadBytes,
  type SharedPayload,
} from '../overload/broadcast-budget.ts'
import type { CopyListener, PeerLane, SendSettings } from '../send/peer-lane.ts'
import { encodeHeaders, envelopeBit } from '../wire/envelope.ts'
import { gapMethod } from '../wire/gap-notice.ts'
import { stubsMethod } from './keys/key-wire.ts'
import type { Topic } from './topic-table.ts'

export const copySettings: SendSettings = {
  confirm: 'accepted',
  timeoutMs: queuedCopyMs,
  signal: undefined,
  marks: envelopeBit.broadcast,
  isDurable: false,
}
const gapSettings: SendSettings = { ...copySettings, marks: copySettings.marks | envelopeBit.gap }

/** Silence is counted in checks, so that a blocked event loop on this node counts as only one of them. */
const progressCheckMs = 100

/** A message or notice that waits for one or more subscribers. */
export interface QueuedMessage extends SharedPayload {
  readonly payload: EncodedPayload
  readonly prefix: Uint8Array
  readonly settings: SendSettings
  /** Null for a notice. */
  readonly topic: Topic | null
  /** Called if it leaves the queue unsent. */
  readonly onDropped?: () => void
}

export function toNotice(prefix: Uint8Array, settings: SendSettings = copySettings): QueuedMessage {
  const payload = { bytes: new Uint8Array(), cbor: false }
  return { payload, prefix, settings, topic: null, bytes: prefix.length, copies: 0 }
}

/** Stubs are marked like a gap notice, so that neither counts as a message that was sent or lost. */
const stubsSettings: SendSettings = { ...gapSettings }
const stubsPrefix = encodeHeaders({ method: stubsMethod }) as Uint8Array

export function toStubs(batch: Uint8Array): QueuedMessage {
  const notice = toNotice(stubsPrefix, stubsSettings)
  return { ...notice, payload: { bytes: batch, cbor: false }, bytes: notice.bytes + batch.length }
}

interface FeedQueueEvents {
  /** Whether messages must wait for `resume`. */
  isHeld(): boolean
  /** The queue has shrunk, or `silentMs` has changed. */
  changed(): void
  /** The lane has refused messages, so their gap notice needs retries. */
  refused(): void
}

/**
 * The messages that wait for one subscriber. They never expire while it has a session. Only the oldest is
 * passed to the lane, whose own queue needs a deadline and several objects for each copy.
 */
export class FeedQueue {
  bytes = 0
  readonly #lane: PeerLane
  readonly #budget: FeedBudget
  readonly #scheduler: Scheduler
  readonly #events: FeedQueueEvents
  /** The message that waits in the lane. */
  #head: QueuedMessage | null = null
  /** Limited in bytes, by the budget. */
  readonly #rest = new BoundedQueue<QueuedMessage>(2 ** 30)
  #endsWithGap = false
  #isPumping = false
  #check: TimerHandle | null = null
  #checkedProgress = 0
  #silentMs = 0

  constructor(lane: PeerLane, budget: FeedBudget, scheduler: Scheduler, events: FeedQueueEvents) {
    this.#lane = lane
    this.#budget = budget
    this.#scheduler = scheduler
    this.#events = events
  }

  /** How long messages have waited without any progress of the subscriber. */
  get silentMs(): number {
    return this.#lane.progress === this.#checkedProgress ? this.#silentMs : 0
  }

  add(message: QueuedMessage): void {
    this.#budget.take(message)
    this.bytes += message.bytes + copyOverheadBytes
    this.#rest.offer(message)
    this.#endsWithGap = message.settings === gapSettings
    this.resume()
  }

  resume(): void {
    if (this.#head === null && !this.#events.isHeld()) this.#pump()
  }

  /** Queues a gap notice in the place of a dropped message. */
  addGap(): void {
    if (this.#endsWithGap && this.#rest.size > 0) return
    this.add(toNotice(encodeHeaders({ method: gapMethod }) as Uint8Array, gapSettings))
  }

  /** Replaces the waiting messages with a gap notice. */
  shed(): void {
    if (this.#rest.size <= (this.#endsWithGap ? 1 : 0)) return
    this.#dropRest('ERR_NODOSUM_BACKPRESSURE')
    this.addGap()
  }

  countTables(tables: TableSizes): void {
    tables.add('queued_topic_messages', this.#rest)
    this.#lane.countTables(tables)
  }

  #pump(): void {
    // The lane may call the listener before `sendCopy` returns.
    if (this.#isPumping) return
    this.#isPumping = true
    while (this.#head === null && this.#rest.size > 0) {
      const message = this.#rest.poll() as QueuedMessage
      if (this.#lane.offerCopy(message.payload, message.prefix, message.settings.marks))
        this.#release(message)
      else this.#sendAsHead(message)
    }
    this.#isPumping = false
    if (this.#head === null) this.#endWatch()
    else if (this.#check === null) this.#watchProgress()
    this.#events.changed()
  }

  #sendAsHead(message: QueuedMessage): void {
    this.#head = message
    this.#lane.sendCopy(message.payload, message.prefix, message.settings, this.#headListener)
  }

  readonly #headListener: CopyListener = {
    resolve: () => {
      this.#release(this.#head as QueuedMessage)
      this.#head = null
      this.#pump()
    },
    reject: ({ code }: NodosumError) => {
      const head = this.#head as QueuedMessage
      if (code === 'ERR_NODOSUM_BACKPRESSURE' && this.#lane.hasSession)
        return this.#sendAsHead(head)
      this.#drop(head, code)
      this.#head = null
      if (code !== 'ERR_NODOSUM_MESSAGE_TOO_LARGE') this.#dropRest(code)
      this.#events.refused()
      this.#pump()
    },
  }

  #dropRest(code: ErrorCode): void {
    for (const message of this.#rest.clear()) this.#drop(message, code)
  }

  #drop(message: QueuedMessage, code: ErrorCode): void {
    message.topic?.dropped(code, this.#lane.peer)
    message.onDropped?.()
    this.#release(message)
  }

  #release(message: QueuedMessage): void {
    this.#budget.give(message)
    this.bytes -= message.bytes + copyOverheadBytes
  }

  #watchProgress(): void {
    this.#silentMs = this.silentMs
    this.#checkedProgress = this.#lane.progress
    this.#check = this.#scheduler.after(progressCheckMs, () => {
      this.#silentMs += progressCheckMs
      this.#watchProgress()
      this.#events.changed()
    })
  }

  #endWatch(): void {
    this.#check?.cancel()
    this.#check = null
  }
}

/** Queues share their messages, so a further subscriber costs only a reference. */
const referenceBytes = 8

/** The memory of the published messages that wait for their subscribers, and its limits. */
export class FeedBudget {
  /** More than one burst, so that one slow subscriber leaves room for the others. */
  readonly maxBytes: number
  bytes = 0
  readonly #memoryBytesMax: number

  constructor(memoryBytesMax: number) {
    this.#memoryBytesMax = memoryBytesMax
    this.maxBytes = 2 * memoryBytesMax
  }

  get isExhausted(): boolean {
    return this.bytes >= this.maxBytes
  }

  /** Whether callers should wait for a queue of this size. */
  isHigh(queueBytes: number): boolean {
    return (
      queueBytes >= this.#memoryBytesMax / 4 || (queueBytes > 0 && this.bytes >= this.maxBytes / 2)
    )
  }

  /** Whether a queue must drop new messages. Never true for an empty one. */
  isFull(queueBytes: number, isStalled: boolean): boolean {
    const limit = isStalled ? this.#memoryBytesMax / 2 : burstBytesMax(this.#memoryBytesMax)
    return queueBytes >= limit || (queueBytes > 0 && this.isExhausted)
  }

  take(message: SharedPayload): void {
    this.bytes += referenceBytes + (message.copies++ === 0 ? message.bytes + copyOverheadBytes : 0)
  }

  give(message: SharedPayload): void {
    this.bytes -= referenceBytes + (--message.copies === 0 ? message.bytes + copyOverheadBytes : 0)
  }
}
