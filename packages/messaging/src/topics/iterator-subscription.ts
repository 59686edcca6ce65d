import { NodosumError } from '@nodosum/kernel'
import type { Gap, SubscriptionIterator } from '../contracts/topic-calls.ts'
import type { TopicDrain } from '../environment/topic-drain.ts'
import { BaseSubscription, type Delivery, ownPayload } from './subscription.ts'

type Result = Awaited<ReturnType<SubscriptionIterator['next']>>

/** A subscription that is read with `for await`. At a gap it yields the earlier messages, and then throws. */
export class IteratorSubscription extends BaseSubscription implements SubscriptionIterator {
  /** Limited by `isFull`, and counted in the node's backlog budget. */
  #unread: Delivery[] | null = null
  /** The pending calls of `next`. */
  #readers: ((result: Result | Promise<Result>) => void)[] | null = null
  #gap: Gap | null = null
  /** When the reader last took a message. */
  #readMs = Number.NEGATIVE_INFINITY
  /** The epoch of the message that the reader has last taken from `#unread`, until it asks for the next one. */
  #takenEpoch = Number.POSITIVE_INFINITY
  /** The latest cut-off at which it had unread messages. */
  #awaitedEpoch = 0

  deliver(delivery: Delivery): void {
    const reader = this.#readers?.shift()
    if (this.#readers?.length === 0) this.#readers = null
    if (reader !== undefined) return reader(this.#take(delivery))
    this.#unread ??= []
    this.#unread.push(delivery)
    this.retain(delivery)
  }

  /** A reader that has stopped cannot be told from a slow one, so it counts only while it takes messages. */
  unfinished({ epoch, isFinishing }: TopicDrain): number {
    const { scheduler, options } = this.owner.environment
    if (this.isClosed || isFinishing || scheduler.nowMs() - this.#readMs >= options.flushTimeoutMs)
      return 0
    const unread = this.#unread?.filter((delivery) => delivery.epoch < epoch).length ?? 0
    if (unread > 0) this.#awaitedEpoch = epoch
    return unread + Number(this.#takenEpoch < this.#awaitedEpoch)
  }

  abandoned(): number {
    return this.#unread?.length ?? 0
  }

  interrupt(gap: Gap): void {
    if (this.isClosed) return
    this.#gap = gap
    this.#end()
  }

  notify(): void {}

  next(): Promise<Result> {
    const delivery = this.#unread?.shift()
    this.#takenEpoch = delivery?.epoch ?? Number.POSITIVE_INFINITY
    if (delivery !== undefined) {
      if (!this.isClosed) this.release(delivery)
      return Promise.resolve(this.#take(delivery))
    }
    this.#unread = null
    this.owner.environment.idleWatch.notify()
    if (!this.isClosed) {
      return new Promise((resolve) => {
        if (this.#readers === null) this.#readers = [resolve]
        else this.#readers.push(resolve)
      })
    }
    const gap = this.#gap
    this.#gap = null
    if (gap === null) return Promise.resolve({ done: true, value: undefined })
    const { label } = this.owner.topic
    const message =
      gap.reason === 'client'
        ? `a client receives no messages of ${label}; reload instead, or subscribe only on servers`
        : `messages of ${label} may be missing (${gap.reason}: ${gap.nodes.join(', ')}); subscribe again and reload`
    return Promise.reject(
      new NodosumError('ERR_NODOSUM_TOPIC_GAP', message, { details: { ...gap } }),
    )
  }

  return(): Promise<Result> {
    this.close()
    return this.next()
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  override close(): void {
    this.#gap = null
    this.#end()
    this.#unread = null
  }

  #take(delivery: Delivery): Result {
    const { key, origin } = delivery
    this.#readMs = this.owner.environment.scheduler.nowMs()
    return { done: false, value: { payload: ownPayload(delivery), key, from: origin.from } }
  }

  /** Frees the budget at once, because the reader may never return. */
  #end(): void {
    if (this.isClosed) return
    this.detach()
    for (const delivery of this.#unread ?? []) this.release(delivery)
    for (const reader of this.#readers?.splice(0) ?? []) reader(this.next())
  }
}
