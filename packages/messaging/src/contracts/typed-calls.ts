import type {
  BroadcastOptions,
  Outcome,
  RequestOptions,
  SendOptions,
  StreamOptions,
} from '../base/call-options.ts'
import type { InputOf, OutputOf, Schema } from '../base/standard-schema.ts'
import type { MessageIds, Target, TargetRule } from '../base/target.ts'
import type { ErrorSchemas } from './definitions.ts'
import type { MessageMethod, RequestMethod, StreamingMethod, TopicMethod } from './method.ts'

/** Options of `node.request`. Idempotency is declared by the contract. */
export interface TypedRequestOptions extends Omit<RequestOptions, 'idempotent'> {
  /** The target. Default: any ready member that runs the application. */
  readonly to?: Target | undefined
}

/** Options of `node.send`. */
export interface TypedSendOptions<To extends Target = Target> extends SendOptions {
  /** The target. Default: any ready member that runs the application. */
  readonly to?: To | undefined
  /** The name of a lane. Each lane has independent ordering and flow control. */
  readonly lane?: string | undefined
}

/** Options of `node.broadcast`. */
export interface TypedBroadcastOptions extends BroadcastOptions {
  /** The name of a lane. Each lane has independent ordering and flow control. */
  readonly lane?: string | undefined
}

/** Options of `node.stream`. */
export interface TypedStreamOptions extends StreamOptions {
  /** The target. Default: any ready member that runs the application. */
  readonly to?: Target | undefined
}

/** Typed calls to contract methods. Both sender and receiver validate payloads. */
export interface TypedCalls {
  /**
   * Sends a request. Resolves with the reply or rejects with exactly one coded error. An error declared in
   * the method's `errors` arrives as a `ContractError` with its data. Any other handler error arrives as
   * `REMOTE_ERROR`, with its name, message and code in `cause`.
   *
   * @throws `PAYLOAD_INVALID` if the input or reply fails validation (`details.issues` has the path of each
   * issue), and the errors of `Application.request`
   */
  request<In extends Schema, Out extends Schema, Errors extends ErrorSchemas>(
    method: RequestMethod<In, Out, Errors>,
    input: InputOf<In>,
    options?: TypedRequestOptions,
  ): Promise<OutputOf<Out>>
  /**
   * Sends a message to one node, to every node in a list, or to the node chosen by a rule. Resolves with the
   * message id (one per node for a list) once the message reaches the stage that `confirm` selects.
   *
   * @throws `PAYLOAD_INVALID` if the payload fails validation at either end, and the errors of
   * `Application.send`
   */
  send<Payload extends Schema, To extends Target = TargetRule>(
    method: MessageMethod<Payload>,
    payload: InputOf<Payload>,
    options?: TypedSendOptions<To>,
  ): Promise<MessageIds<To>>
  /** Sends a message to every member that runs the application. Resolves with the outcome for each node. */
  broadcast<Payload extends Schema>(
    method: MessageMethod<Payload>,
    payload: InputOf<Payload>,
    options?: TypedBroadcastOptions,
  ): Promise<ReadonlyMap<string, Outcome>>
  /**
   * Returns an async iterator of the method's items. The request is sent on the first read. The producer is
   * paced by the consumer, within `streamWindowItems` and `streamWindowBytes`. Leaving the loop, aborting
   * `signal` or reaching `timeoutMs` ends the stream on both sides.
   *
   * On failure the loop throws exactly one coded error: the handler's error, after the items that preceded
   * it; `REQUEST_TIMEOUT`; `CANCELLED`; `DELIVERY_UNKNOWN` if the peer or the session is lost;
   * `LIMIT_STREAMS`; or another error of `Application.request`.
   */
  stream<In extends Schema, Item extends Schema, Errors extends ErrorSchemas>(
    method: StreamingMethod<In, Item, Errors>,
    input: InputOf<In>,
    options?: TypedStreamOptions,
  ): AsyncIterableIterator<OutputOf<Item>>
}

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
