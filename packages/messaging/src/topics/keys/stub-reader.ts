import type { Scheduler } from '@nodosum/kernel'
import type { ByteReader } from '@nodosum/kernel/internal'
import type { PeerChannel } from '../../session/peer-channel.ts'
import { topicFrame } from '../../wire/topic-frames.ts'
import type { Interest } from './interest.ts'
import type { Stub, StubBatch } from './key-wire.ts'

/** Delivers a fetched message, which is empty if the publisher no longer has it. */
type Deliver = (message: Uint8Array, index: number) => Promise<unknown> | null

/** Decides which stubs of one lane stand for a message that a copy would have delivered, and fetches those. */
export class StubReader {
  readonly #interest: Interest
  readonly #channel: PeerChannel
  readonly #stream: number
  readonly #scheduler: Scheduler
  /** `WantedKeys.serial` when the lane last finished a message. A copy would have waited until then. */
  #serial = 0
  /** The lane's messages that middleware has yet to pass to an adapter, which may then add labels. */
  #inMiddleware = 0
  /** The batch that is being read, and its fetches by index. */
  #batchId = 0
  readonly #fetches = new Map<number, PromiseWithResolvers<Uint8Array>>()
  /** The last batch that was read, until the publisher is told. */
  #seenId: number | null = null
  #isClosed = false

  constructor(interest: Interest, channel: PeerChannel, stream: number, scheduler: Scheduler) {
    this.#interest = interest
    this.#channel = channel
    this.#stream = stream
    this.#scheduler = scheduler
  }

  /** Call it whenever the lane becomes ready for its next frame. */
  passed(): void {
    this.#serial = this.#interest.keys.serial
  }

  /** Call it for a message that reaches an adapter only when `handled` settles. */
  delayed(handled: PromiseLike<unknown>): void {
    const sinceMs = this.#scheduler.nowMs()
    const end = (): void => {
      this.#inMiddleware -= 1
      this.#interest.middlewareMs = this.#scheduler.nowMs() - sinceMs
      this.passed()
    }
    this.#inMiddleware += 1
    handled.then(end, end)
  }

  /** Returns a promise if the lane must wait, which keeps the publisher's order. */
  read(batch: StubBatch, deliver: Deliver): Promise<void> | null {
    const nowMs = this.#scheduler.nowMs()
    if (batch.stubs.some((stub) => this.#wants(stub, nowMs)))
      return this.#fetchWanted(batch, nowMs, deliver)
    this.#seenId = batch.id
    return null
  }

  /** Takes the response to a fetch. Returns false if there was no such fetch. */
  fetched(batchId: number, reader: ByteReader): boolean {
    const fetch = this.#fetches.get(reader.u8())
    // A key can be deleted while its message is fetched, and the lane does not wait for that response.
    if (batchId === this.#batchId) fetch?.resolve(reader.copy(reader.remaining))
    return !reader.failed && batchId <= this.#batchId
  }

  /** Lets the publisher free the messages of the batches that were read. */
  confirm(): void {
    if (this.#seenId !== null) this.#channel.mark(topicFrame.seen, this.#stream, this.#seenId)
    this.#seenId = null
  }

  close(): void {
    this.#isClosed = true
    for (const { resolve } of this.#fetches.values()) resolve(new Uint8Array())
  }

  /** The age leaves out the time in transit, so a message can only seem later than it was. */
  #wants({ hashes, ageMs }: Stub, readMs: number): boolean {
    return this.#inMiddleware > 0 || this.#interest.keys.wants(hashes, readMs - ageMs, this.#serial)
  }

  async #fetchWanted({ id, stubs }: StubBatch, readMs: number, deliver: Deliver): Promise<void> {
    this.#batchId = id
    for (const [index, stub] of stubs.entries()) {
      // Most middleware ends within a turn. Slower middleware gets the later messages too, as it would get copies.
      if (this.#inMiddleware > 0 && !this.#fetches.has(index))
        await new Promise<void>((resolve) => this.#scheduler.immediate(resolve))
      if (this.#isClosed) return
      if (!this.#wants(stub, readMs)) continue
      if (!this.#fetches.has(index)) this.#fetchFrom(index, stubs, readMs)
      const message = await (this.#fetches.get(index) as PromiseWithResolvers<Uint8Array>).promise
      if (this.#isClosed) return
      await deliver(message, index)
      this.passed()
    }
    this.#fetches.clear()
    this.#seenId = id
  }

  /** Also fetches the later stubs that are wanted by now, so that they share one round trip. */
  #fetchFrom(first: number, stubs: readonly Stub[], readMs: number): void {
    for (let index = first; index < stubs.length; index++) {
      if (this.#fetches.has(index) || !this.#wants(stubs[index] as Stub, readMs)) continue
      this.#fetches.set(index, Promise.withResolvers())
      this.#channel.frame(topicFrame.fetch, this.#stream, this.#batchId, [Uint8Array.of(index)])
    }
  }
}
