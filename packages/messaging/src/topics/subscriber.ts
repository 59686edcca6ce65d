import { NodosumError, type TimerHandle } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import {
  type CallOptions,
  callSignal,
  checkCallOptions,
  checkFunction,
} from '@nodosum/kernel/options/internal'
import type { TopicMethod } from '../contracts/method.ts'
import type { Gap, LossReason, SubscribeOptions, Subscription } from '../contracts/topic-calls.ts'
import { parseKey } from '../contracts/topic-key.ts'
import type { Environment } from '../environment/environment.ts'
import type { Backlog, TopicDrain } from '../environment/topic-drain.ts'
import { BroadcastBudget } from '../overload/broadcast-budget.ts'
import { mergeMs } from './gap-merger.ts'
import { HandlerSubscription, type TopicHandler } from './handler-subscription.ts'
import { IteratorSubscription } from './iterator-subscription.ts'
import { Interest } from './keys/interest.ts'
import type { Peer } from './peer.ts'
import type { StatusExchange } from './status-exchange.ts'
import { addAbortListener, removeAbortListener } from './subscription.ts'
import { TopicSubscriptions } from './topic-subscriptions.ts'
import type { Caller, Topic, TopicTable } from './topic-table.ts'

const subscriptionsMax = 1_000_000

/** How long a topic stays announced without subscriptions, so that short-lived ones need no round trip. */
const lingerMs = 10_000

const iteratorOptions: CallOptions = new Map([['signal', callSignal]])
const handlerOptions: CallOptions = new Map([
  ...iteratorOptions,
  ['onGap', { takes: 'a function', accepts: (value) => typeof value === 'function' }],
])

interface Announced {
  readonly subscriptions: TopicSubscriptions
  readonly ready: Promise<void>
  linger: TimerHandle | null
}

/** A publisher's lane that is paused, so that its messages have arrived but reached no subscription yet. */
interface PausedFeed extends Backlog {
  cutOff(): void
}

/** Opens subscriptions, and announces a topic to the cluster for as long as it has any. */
export class Subscriber {
  /** The memory of unread messages and unfinished handlers. */
  readonly budget: BroadcastBudget
  readonly drain: TopicDrain
  /** At most one entry per incoming lane. */
  readonly paused: Set<PausedFeed> = new Set()
  readonly #environment: Environment
  readonly #topics: TopicTable
  readonly #exchange: StatusExchange
  readonly #announced = new Map<string, Announced>()
  /** By contract, of which `TopicTable` admits a limited number. */
  readonly #interests = new Map<string, Interest>()
  #count = 0
  /** Runs while a client has subscriptions. */
  #clientTimer: TimerHandle | null = null
  #closed: NodosumError | null = null

  constructor(
    environment: Environment,
    topics: TopicTable,
    exchange: StatusExchange,
    drain: TopicDrain,
  ) {
    this.drain = drain
    this.#environment = environment
    this.#topics = topics
    this.#exchange = exchange
    this.budget = new BroadcastBudget(environment.options.memoryBytesMax)
  }

  /** @param third the handler, or the options of an iterator */
  async subscribe(
    method: TopicMethod,
    key: unknown,
    third: unknown,
    fourth: unknown,
  ): Promise<Subscription> {
    const pattern = parseKey('subscribe', method, key)
    const { signal, onGap } = parseOptions(third, fourth)
    this.#checkOpen(signal)
    if (this.#count >= subscriptionsMax) {
      const message = `this node has ${subscriptionsMax} subscriptions; close those that are no longer used`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
    }
    // Access rules have nothing to withhold from a client.
    const topic = this.#isClient ? this.#topics.of(method) : this.#topics.admit('subscribe', method)
    const { subscriptions, ready, linger } = this.#announced.get(topic.id) ?? this.#announce(topic)
    linger?.cancel()
    const terms = { method, pattern, signal }
    const subscription =
      typeof third === 'function'
        ? new HandlerSubscription(subscriptions, terms, third as TopicHandler, onGap)
        : new IteratorSubscription(subscriptions, terms)
    subscriptions.add(subscription)
    this.#count += 1
    if (this.#isClient) this.#scheduleClientGap()
    if (subscriptions.readyMs === null)
      await (signal === undefined ? ready : untilAborted(ready, signal))
    this.#checkOpen(signal)
    return subscription
  }

  find(topicId: string): TopicSubscriptions | undefined {
    return this.#announced.get(topicId)?.subscriptions
  }

  /** Returns undefined if this node has never subscribed to the contract. */
  interestIn(contract: string): Interest | undefined {
    return this.#interests.get(contract)
  }

  /** Whether access rules deny the caller's messages on a topic of the contract to which this node subscribes. */
  denies(contract: string, caller: Caller): boolean {
    const { access } = this.#environment
    if (access === null) return false
    return [...this.#announced.values()].some(
      ({ subscriptions: { topic } }) =>
        topic.handlers.application === contract && topic.wouldDeny(access, caller),
    )
  }

  /** Returns the topics whose first `subscribe` has resolved, which are those that a gap would concern now. */
  ready(): TopicSubscriptions[] {
    return [...this.#announced.values()]
      .map(({ subscriptions }) => subscriptions)
      .filter(({ readyMs }) => readyMs !== null)
  }

  /** Reports a gap to all subscriptions, or to those of one contract. */
  reportToAll(reason: LossReason, node: string, contract?: string): void {
    for (const { subscriptions } of this.#announced.values()) {
      if (contract === undefined || subscriptions.topic.handlers.application === contract)
        subscriptions.report(reason, node)
    }
  }

  /** Reports a gap if the peer skipped this node after `subscribe` had resolved. */
  skipped(topicId: string, atMs: number, peer: Peer): void {
    const subscriptions = this.find(topicId)
    if (subscriptions?.readyMs == null || atMs < subscriptions.readyMs) return
    subscriptions.report(peer.isLate ? 'late' : 'missed', peer.nodeId)
  }

  /** Reports a gap if a process that this node never knew was a member after `subscribe` had resolved. */
  overlooked(nodeId: string, untilMs: number): void {
    for (const { subscriptions } of this.#announced.values()) {
      if (untilMs >= (subscriptions.readyMs ?? untilMs)) subscriptions.report('failed', nodeId)
    }
  }

  /** Marks the messages that wait in lanes as arrived, and returns everything that may hold messages. */
  cutOff(): Backlog[] {
    for (const feed of this.paused) feed.cutOff()
    const topics = [...this.#announced.values()]
    return [...this.paused, ...topics.flatMap(({ subscriptions }) => subscriptions.all())]
  }

  countTables(tables: TableSizes): void {
    tables.add('subscriptions', { size: this.#count, max: subscriptionsMax })
    tables.add('subscription_backlog_bytes', { size: this.budget.bytes, max: this.budget.maxBytes })
  }

  close(error: NodosumError): void {
    this.#closed = error
    this.#clientTimer?.cancel()
    this.#withdraw([...this.#announced.keys()])
    for (const interest of this.#interests.values()) interest.close()
  }

  get #isClient(): boolean {
    return this.#environment.directory.client !== undefined
  }

  /** No publisher knows a client, so it may miss a message at any time, and is told so as often as `onGap` allows. */
  #scheduleClientGap(): void {
    const { scheduler, self } = this.#environment
    this.#clientTimer ??= scheduler.after(mergeMs, () => {
      this.#clientTimer = null
      const gap: Gap = { reason: 'client', nodes: [self] }
      for (const one of [...this.#announced.values()].flatMap(({ subscriptions }) =>
        subscriptions.all(),
      )) {
        one.interrupt(gap)
        one.notify(gap)
      }
      if (this.#count > 0) this.#scheduleClientGap()
    })
  }

  #checkOpen(signal: AbortSignal | undefined): void {
    if (this.#closed !== null) throw this.#closed
    if (signal?.aborted)
      throw new NodosumError('ERR_NODOSUM_CANCELLED', 'the caller aborted the subscription')
  }

  #announce(topic: Topic): Announced {
    const { scheduler } = this.#environment
    const { application } = topic.handlers
    const interest = this.#interests.getOrInsertComputed(application, () => new Interest(scheduler))
    const subscriptions = new TopicSubscriptions(
      topic,
      this.#environment,
      this.budget,
      interest,
      this.drain,
      () => {
        this.#count -= 1
        if (topic.stats.subscriptions > 0 || this.#closed !== null) return
        announced.linger = scheduler.after(lingerMs, () => this.#withdraw([topic.id]))
      },
    )
    // A client's topic never becomes ready, so the failures of members are not reported to it.
    const ready = this.#isClient
      ? Promise.resolve()
      : this.#exchange.add(topic.id, topic.handlers.policy.settings.sendTimeoutMs).then(() => {
          subscriptions.readyMs = scheduler.nowMs()
        })
    const announced: Announced = { subscriptions, ready, linger: null }
    this.#announced.set(topic.id, announced)
    return announced
  }

  #withdraw(topicIds: readonly string[]): void {
    for (const id of topicIds) {
      const announced = this.#announced.get(id)
      this.#announced.delete(id)
      announced?.linger?.cancel()
      announced?.subscriptions.close()
    }
    this.#exchange.remove(topicIds)
  }
}

function parseOptions(third: unknown, fourth: unknown): SubscribeOptions {
  if (typeof third !== 'function' && fourth === undefined) {
    checkCallOptions('node.subscribe(topic, key, options)', third, iteratorOptions)
    return third ?? {}
  }
  const call = 'node.subscribe(topic, key, handler, options)'
  checkFunction(call, third, 'which receives the payload and the context')
  checkCallOptions(call, fourth, handlerOptions)
  return fourth ?? {}
}

async function untilAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  const listener = { handleEvent: resolve }
  addAbortListener(signal, listener)
  await Promise.race([work, promise])
  removeAbortListener(signal, listener)
}
