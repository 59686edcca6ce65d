import { afterCoarse, type ErrorCode, type Scheduler, type TimerHandle } from '@nodosum/kernel'
import type { ByteReader } from '@nodosum/kernel/internal'
import { fitsFrame } from '../../base/size-limit.ts'
import { queuedCopyMs } from '../../broadcast/broadcast.ts'
import type { OutgoingLane } from '../../ports.ts'
import type { PeerChannel } from '../../session/peer-channel.ts'
import type { TopicLaneListener } from '../../session/topic-lane-listener.ts'
import { envelopeBit } from '../../wire/envelope.ts'
import { topicFrame, topicsApplication } from '../../wire/topic-frames.ts'
import type { KeptMessage, KeptMessages } from './kept-messages.ts'
import type { Route } from './key-hashes.ts'
import { decodeFilter, decodeHashes, encodeStubs, type KeyFilter, stubsMax } from './key-wire.ts'

/**
 * Frees the memory of stubs that no copy follows, and bounds the delay if an announcement is lost. It grows with the
 * subscribers, so that these batches cost a quiet publisher no more in a large cluster.
 */
const stubDelay = { minMs: 30_000, perSubscriberMs: 3_000, maxMs: 300_000 }

/** A subscriber may fetch a whole batch at once, which must fit in the smallest control buffer. */
const batchBytesMax = 262_144

interface StubFeed {
  /** Calls `onDropped` if a gap notice takes the place of the batch, which nobody will then confirm. */
  send(batch: Uint8Array, onDropped: () => void): void
  /** Asks the access rules, which may have changed since the stub. */
  mayRead(message: KeptMessage): boolean
  /** A message that the subscriber has asked for is being sent. */
  fetched(): void
}

/** Sends stubs in the place of the messages that one subscriber's filter does not match, and answers its fetches. */
export class StubSender implements TopicLaneListener {
  readonly #kept: KeptMessages
  readonly #scheduler: Scheduler
  readonly #feed: StubFeed
  /** The subscriber keeps a filter current only for as long as the lane on which it came. */
  #filter: (KeyFilter & { readonly lane: OutgoingLane }) | null = null
  #waiting: KeptMessage[] = []
  #waitingBytes = 0
  #timer: TimerHandle | null = null
  /** The batches that the subscriber has yet to see, oldest first. Bounded by `KeptMessages`. */
  readonly #sent = new Map<number, readonly KeptMessage[]>()
  /** The responses to fetches that wait behind large replies. */
  readonly #delayed = new Set<AbortController>()

  constructor(kept: KeptMessages, scheduler: Scheduler, feed: StubFeed) {
    this.#kept = kept
    this.#scheduler = scheduler
    this.#feed = feed
  }

  get isFiltering(): boolean {
    return this.#filter !== null && !this.#filter.lane.closed
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0
  }

  wants({ shape, hashes }: Route): boolean {
    const filter = this.#filter
    if (filter === null || !filter.shapes.includes(shape)) return true
    for (const hash of hashes) if (filter.hashes.has(hash)) return true
    return false
  }

  add(message: KeptMessage): void {
    this.#kept.take(message)
    this.#waitingBytes += message.bytes
    if (this.#waiting.push(message) === stubsMax || this.#waitingBytes >= batchBytesMax)
      this.flush()
    else this.#timer ??= afterCoarse(this.#scheduler, stubDelayMs(message), this.flush)
  }

  /** Sends the waiting stubs. Call it before each copy, which must not overtake them. */
  readonly flush = (): void => {
    const messages = this.#waiting
    if (messages.length === 0) return
    this.#waiting = []
    this.#waitingBytes = 0
    this.#timer?.cancel()
    this.#timer = null
    const id = this.#kept.nextBatchId()
    const nowMs = this.#scheduler.nowMs()
    const stubs = messages.map(({ leftMs, route: { hashes } }) => ({
      ageMs: nowMs - (leftMs ?? nowMs),
      hashes,
    }))
    this.#sent.set(id, messages)
    this.#feed.send(encodeStubs({ id, stubs }), () => this.#free(id))
  }

  control(
    channel: PeerChannel,
    lane: OutgoingLane,
    type: number,
    number: number,
    reader: ByteReader,
  ): string | null {
    if (type === topicFrame.seen) this.#release(number)
    else if (type === topicFrame.fetch) {
      if (reader.remaining !== 1) return 'is malformed'
      this.#answer(channel, lane, number, reader.u8())
    } else {
      const isValid =
        type === topicFrame.keys ? this.#addKeys(reader) : this.#replace(lane, number, reader)
      if (!isValid) return 'is malformed'
      if (this.#waiting.some(({ route }) => this.wants(route))) this.flush()
    }
    return null
  }

  /** No new key will be announced, so no stub may wait for that. */
  laneClosed(): void {
    this.#filter = null
    this.#scheduler.immediate(this.flush)
  }

  /** Unconfirmed stubs end as a gap, like unconfirmed copies. */
  sessionLost(): void {
    this.#releaseAll()
    this.laneClosed()
  }

  /** The subscriber still learns of every message, and reports a gap if it wants one. */
  close(): void {
    this.#filter = null
    this.flush()
    this.#releaseAll()
  }

  #replace(lane: OutgoingLane, shapeCount: number, reader: ByteReader): boolean {
    const isWithdrawal = shapeCount === 0 && reader.remaining === 0
    const filter = isWithdrawal ? null : decodeFilter(reader, shapeCount)
    this.#filter = filter && { ...filter, lane }
    return isWithdrawal || filter !== null
  }

  #addKeys(reader: ByteReader): boolean {
    const hashes = decodeHashes(reader)
    for (const hash of hashes ?? []) this.#filter?.hashes.add(hash)
    return hashes !== null
  }

  #answer(channel: PeerChannel, { stream }: OutgoingLane, batch: number, index: number): void {
    const respond = (...body: Uint8Array[]): void =>
      channel.frame(topicFrame.fetched, stream, batch, [Uint8Array.of(index), ...body])
    const message = this.#sent.get(batch)?.[index]
    if (message === undefined || this.#delayed.size >= stubsMax) return respond()
    const { topic, prefix, payload, bytes } = message
    const refuse = (code: ErrorCode): void => {
      topic.dropped(code, channel.session.peer)
      respond()
    }
    if (!this.#feed.mayRead(message)) return refuse('ERR_NODOSUM_ACL_DENIED')
    if (!fitsFrame(payload.bytes.length, prefix, channel.sizeLimit({ isControl: true }).bytesMax))
      return refuse('ERR_NODOSUM_MESSAGE_TOO_LARGE')
    const bits = envelopeBit.headers | (payload.cbor ? envelopeBit.cbor : 0)
    const send = (): void => {
      this.#feed.fetched()
      respond(Uint8Array.of(bits), prefix, payload.bytes)
    }
    if (channel.replies.hasCapacity(topicsApplication, bytes)) return send()
    const wait = new AbortController()
    this.#delayed.add(wait)
    channel.replies.add({
      application: topicsApplication,
      bytes,
      leftMs: queuedCopyMs,
      signal: wait.signal,
      send: () => {
        this.#delayed.delete(wait)
        send()
      },
      drop: () => {
        this.#delayed.delete(wait)
        refuse('ERR_NODOSUM_BACKPRESSURE')
      },
    })
  }

  #releaseAll(): void {
    for (const wait of this.#delayed) wait.abort()
    this.#release(Number.POSITIVE_INFINITY)
  }

  #release(lastId: number): void {
    for (const id of this.#sent.keys()) {
      if (id > lastId) return
      this.#free(id)
    }
  }

  #free(id: number): void {
    for (const message of this.#sent.get(id) ?? []) this.#kept.give(message)
    this.#sent.delete(id)
  }
}

function stubDelayMs({ subscribers }: KeptMessage): number {
  const { minMs, perSubscriberMs, maxMs } = stubDelay
  return Math.min(Math.max(minMs, subscribers * perSubscriberMs), maxMs)
}
