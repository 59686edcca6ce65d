import type { InputOf, Schema } from '../base/standard-schema.ts'
import type { TopicMethod } from './method.ts'

/** Options of `node.publish`. */
export interface PublishOptions {
  /** Whether this node's own subscriptions get the message. Default: true. */
  readonly includeSelf?: boolean | undefined
  /**
   * The subscribing node whose speed the call adopts in a burst. With `fastest`, a slow node delays no other, and
   * gets a gap when its queue is full. A client always waits for all nodes. Default: `slowest`.
   */
  readonly pace?: 'slowest' | 'fastest' | undefined
  /** Passed to handlers as `context.headers`; limited as for `send`. */
  readonly headers?: Readonly<Record<string, string>> | undefined
  /** Passed to handlers as `context.correlationId`. */
  readonly correlationId?: string | undefined
}

/** The `publish` method of a node and of `context.node`. */
export interface PublishCall {
  /**
   * Publishes to the matching subscriptions on all nodes. Resolves when the message is queued for each
   * subscribing node. The calls of one contract keep their order, even if they are not awaited.
   *
   * @param key every part, each a string of at most 1,024 characters
   * @throws `CONFIG_INVALID`, `PAYLOAD_INVALID`, `MESSAGE_TOO_LARGE`, `ACL_DENIED`, `BACKPRESSURE`,
   * `LIMIT_PENDING`, `SHUT_DOWN`
   */
  publish<Part extends string, Payload extends Schema>(
    topic: TopicMethod<Part, Payload>,
    key: Readonly<Record<NoInfer<Part>, string>>,
    payload: InputOf<Payload>,
    options?: PublishOptions,
  ): Promise<void>
}
