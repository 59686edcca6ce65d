import type { OutputOf, Schema } from '../base/standard-schema.ts'
import type { MessageContext } from './handler-context.ts'
import type { TopicMethod } from './method.ts'
import type { PublishCall } from './typed-calls.ts'

/** A notice that a subscription may have missed messages. */
export interface Gap {
  /**
   * The latest cause. `missed`: messages were dropped, or published before the publisher knew this node.
   * `failed`: a member died or is cut off, or another process with `join.alone` has published. `back`: that
   * member, or this node, has returned. `late`: a publisher confirmed after `subscribe` had stopped waiting.
   * `invalid`: this node's contract rejected a message. `denied`: access rules did. `client`: this node is a
   * client, which receives no messages.
   */
  readonly reason: 'missed' | 'failed' | 'back' | 'late' | 'invalid' | 'denied' | 'client'
  /** The ids of the nodes concerned. */
  readonly nodes: readonly string[]
}

/** The reasons that are logged and counted. A client's gaps are no fault. */
export type LossReason = Exclude<Gap['reason'], 'client'>

/** Options of `node.subscribe`. */
export interface SubscribeOptions {
  /** Called after messages may have been missed, at most once a second. Reload your state here. */
  readonly onGap?: ((gap: Gap) => unknown) | undefined
  /** Closes the subscription. */
  readonly signal?: AbortSignal | undefined
}

/** The context of a topic handler. Its `signal` aborts if the subscription closes while the handler runs. */
export interface TopicContext<Part extends string = string> extends Omit<MessageContext, 'key'> {
  /** The full key with which the message was published. */
  readonly key: Readonly<Record<Part, string>>
}

/** An open subscription to a topic. */
export interface Subscription extends Disposable, AsyncDisposable {
  /** Stops delivery at once. Later calls do nothing. */
  close(): void
}

/** A subscription for `for await`. It throws `TOPIC_GAP` at a gap, and ends when it or the node closes. */
export interface SubscriptionIterator<Part extends string = string, Payload = unknown>
  extends Subscription,
    AsyncIterableIterator<{
      readonly payload: Payload
      readonly key: Readonly<Record<Part, string>>
      readonly from: string
    }> {}

/** One topic's counters on this node since its start, and its open subscriptions. */
export interface TopicSnapshot {
  readonly published: number
  /** Messages that matched at least one subscription. */
  readonly received: number
  /** Copies dropped here: for a slow node or subscription, as invalid, or by access rules. */
  readonly dropped: number
  /** Gaps by reason, however many subscriptions each concerned. */
  readonly gaps: Readonly<Record<Exclude<Gap['reason'], 'client'>, number>>
  readonly subscriptions: number
  readonly handlerErrors: number
}

/** Publishes and subscribes to the topics of contracts. */
export interface TopicCalls extends PublishCall {
  /**
   * Subscribes to a topic. Whatever is published after this call has resolved arrives once and in its
   * publisher's order, or `onGap` is called afterwards. Without a handler, resolves with an async iterator.
   * A client receives no messages: it gets a gap every second instead.
   *
   * @param key the parts to match; an omitted part matches anything
   * @throws `CONFIG_INVALID`, `ACL_DENIED`, `CANCELLED`, `LIMIT_PENDING`, `SHUT_DOWN`
   */
  subscribe<Part extends string, Payload extends Schema>(
    topic: TopicMethod<Part, Payload>,
    key: Readonly<Partial<Record<NoInfer<Part>, string>>>,
    handler: (payload: OutputOf<Payload>, context: TopicContext<Part>) => unknown,
    options?: SubscribeOptions,
  ): Promise<Subscription>
  subscribe<Part extends string, Payload extends Schema>(
    topic: TopicMethod<Part, Payload>,
    key: Readonly<Partial<Record<NoInfer<Part>, string>>>,
    options?: Pick<SubscribeOptions, 'signal'>,
  ): Promise<SubscriptionIterator<Part, OutputOf<Payload>>>
  /**
   * Returns the sorted ids of the other live nodes that subscribe to a topic with any key. It includes every
   * reachable node whose `subscribe` has resolved, once a `publish` or `subscribe` of this node has. A node
   * stays listed for 10 s after its last subscription. A client learns of them only by publishing.
   */
  subscribers(topic: TopicMethod): readonly string[]
}
