import type { Scheduler } from '@nodosum/kernel'
import { copyOfData } from '../base/copy-of-data.ts'
import type { Origin } from '../contracts/handler-context.ts'
import type { TopicMethod } from '../contracts/method.ts'
import type { Gap, Subscription } from '../contracts/topic-calls.ts'
import type { KeyPattern } from '../contracts/topic-key.ts'
import type { Environment } from '../environment/environment.ts'
import type { TopicDrain } from '../environment/topic-drain.ts'
import {
  type BroadcastBudget,
  copyOverheadBytes,
  type SharedPayload,
} from '../overload/broadcast-budget.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { StubReader } from './keys/stub-reader.ts'
import type { Topic } from './topic-table.ts'

/** How far one subscription may fall behind, in unread messages or unfinished handlers. */
const backlogMax = 10_000
const backlogBytesMax = 16 * 1_048_576

/** The share of those limits at which a full subscription has room again. */
const resumeShare = 0.95

/** The backlog that a subscription keeps when stalled ones have used up the node's budget. */
const backlogBytesMin = 65_536

/** A validated message, shared by the subscriptions that it matches. */
export interface Delivery extends SharedPayload {
  /** Subscribers get it from `ownPayload`. */
  readonly payload: unknown
  /** Whether several subscriptions match. */
  readonly isShared: boolean
  readonly key: Readonly<Record<string, string>>
  readonly origin: Origin
  readonly sequence: number
  readonly envelope: Envelope
  /** Its lane, which must know of a message that is still on its way to an adapter. */
  readonly lane: Pick<StubReader, 'delayed'>
  /** `TopicDrain.epoch` when it arrived. */
  readonly epoch: number
}

/** Call it only when a subscriber takes the message, so that backlogs share one payload. */
export function ownPayload({ payload, isShared }: Delivery): unknown {
  if (!isShared) return payload
  try {
    return copyOfData(payload)
  } catch {
    // A schema has added a getter that throws, which should fail only a subscriber that reads it.
    return payload
  }
}

/** The subscriptions of one topic, as each of them sees it. */
export interface SubscriptionOwner {
  readonly topic: Topic
  readonly environment: Environment
  /** The memory of all backlogs on this node. */
  readonly budget: BroadcastBudget
  remove(subscription: BaseSubscription): void
}

export interface SubscriptionTerms {
  readonly method: TopicMethod
  readonly pattern: KeyPattern
  readonly signal: AbortSignal | undefined
}

/** The lifetime and the backlog limits of a subscription. */
export abstract class BaseSubscription implements Subscription {
  readonly method: TopicMethod
  readonly pattern: KeyPattern
  isClosed = false
  readonly #owner: SubscriptionOwner
  readonly #signal: AbortSignal | undefined
  #backlog = 0
  #backlogBytes = 0
  /** Whether it has finished a message since it fell behind. */
  #hasProgressed = false
  #catchUp: CatchUp | null = null

  constructor(owner: SubscriptionOwner, { method, pattern, signal }: SubscriptionTerms) {
    this.#owner = owner
    this.method = method
    this.pattern = pattern
    this.#signal = signal
    if (signal !== undefined) addAbortListener(signal, this)
  }

  protected get owner(): SubscriptionOwner {
    return this.#owner
  }

  get isBehind(): boolean {
    return this.#backlogBytes >= backlogBytesMin
  }

  get isFull(): boolean {
    if (!this.isBehind) return false
    const { bytes, maxBytes } = this.#owner.budget
    // During a wait, each publisher's lane delivers one more message before it pauses too.
    return bytes >= maxBytes || (this.#exceeds(1) && this.#catchUp?.pending == null)
  }

  /** Returns a promise if the next message should wait for this subscription instead of being dropped. */
  whenRoom(): Promise<void> | null {
    if (!this.#exceeds(1)) return null
    const { topic, environment } = this.#owner
    const isShared = topic.stats.subscriptions > 1
    if (isShared && !this.#hasProgressed && this.#catchUp === null) return null
    this.#catchUp ??= new CatchUp(environment.scheduler)
    // The topics of a contract share a lane, so a wait holds up all of them.
    return this.#catchUp.wait(
      isShared || topic.siblings.some((one) => one !== topic && one.stats.subscriptions > 0),
    )
  }

  abstract deliver(delivery: Delivery): void

  abstract unfinished(drain: TopicDrain): number

  /** Returns how many messages would stay unread or unfinished if the node closed now. */
  abstract abandoned(drain: TopicDrain): number

  /** Called at the position of a gap, before any later message. */
  abstract interrupt(gap: Gap): void

  /** Called once for the gaps of a second. */
  abstract notify(gap: Gap): void

  close(): void {
    this.detach()
  }

  /** Abort listener for the caller's signal. */
  handleEvent(): void {
    this.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close()
  }

  protected detach(): void {
    if (this.isClosed) return
    this.isClosed = true
    if (this.#signal !== undefined) removeAbortListener(this.#signal, this)
    this.#owner.remove(this)
    this.#owner.environment.idleWatch.notify()
  }

  protected retain(delivery: Delivery): void {
    this.#backlog += 1
    this.#backlogBytes += delivery.bytes + copyOverheadBytes
    this.#owner.budget.take(delivery)
  }

  protected release(delivery: Delivery): void {
    this.#backlog -= 1
    this.#backlogBytes -= delivery.bytes + copyOverheadBytes
    this.#owner.budget.give(delivery)
    this.#owner.environment.idleWatch.notify()
    this.#hasProgressed = this.isBehind
    if (this.#catchUp === null || this.#exceeds(resumeShare)) return
    this.#catchUp.endWait()
    if (!this.isBehind) this.#catchUp = null
  }

  #exceeds(share: number): boolean {
    return this.#backlog >= share * backlogMax || this.#backlogBytes >= share * backlogBytesMax
  }
}

interface AbortListener {
  handleEvent(): void
}

/** `addEventListener` scans a signal's listeners, so each signal gets only one, which calls all of these. */
const listenersBySignal = new WeakMap<AbortSignal, Set<AbortListener>>()

export function addAbortListener(signal: AbortSignal, listener: AbortListener): void {
  const listeners = listenersBySignal.get(signal) ?? new Set()
  if (listeners.size === 0) signal.addEventListener('abort', callListeners)
  listenersBySignal.set(signal, listeners.add(listener))
}

export function removeAbortListener(signal: AbortSignal, listener: AbortListener): void {
  const listeners = listenersBySignal.get(signal)
  listeners?.delete(listener)
  if (listeners?.size === 0) signal.removeEventListener('abort', callListeners)
}

function callListeners(this: AbortSignal): void {
  for (const listener of listenersBySignal.get(this) ?? []) listener.handleEvent()
}

/**
 * A full subscription that makes no room within a second is not waited for again. That second is counted in
 * several checks, so that a blocked event loop counts as only one of them.
 */
const checkMs = 100
const checksMax = 10

/** How long in total a subscription may delay the others of its contract. */
const sharedDelayMaxMs = 5_000

/** The waits for one subscription, from when its backlog fills up until it has caught up. */
class CatchUp {
  /** Resolves when the current wait ends. */
  pending: Promise<void> | null = null
  readonly #scheduler: Scheduler
  #end: (() => void) | null = null
  #delayedMs = 0
  #isTooSlow = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Returns null if the subscription has had its chance. */
  wait(isShared: boolean): Promise<void> | null {
    if (this.pending !== null) return this.pending
    if (this.#isTooSlow || (isShared && this.#delayedMs >= sharedDelayMaxMs)) return null
    const { promise, resolve } = Promise.withResolvers<void>()
    const startMs = this.#scheduler.nowMs()
    let checks = 0
    const check = (): void => {
      this.#isTooSlow = ++checks === checksMax
      if (this.#isTooSlow) this.endWait()
      else timer = this.#scheduler.after(checkMs, check)
    }
    let timer = this.#scheduler.after(checkMs, check)
    this.#end = () => {
      this.#delayedMs += this.#scheduler.nowMs() - startMs
      timer.cancel()
      resolve()
    }
    this.pending = promise
    return promise
  }

  endWait(): void {
    this.#end?.()
    this.#end = null
    this.pending = null
  }
}
