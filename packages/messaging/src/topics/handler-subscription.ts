import { errorFields, isThenable } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { topicHandler } from '../base/current-handler.ts'
import { callHandler, HandlerContext, type MessageContext } from '../contracts/handler-context.ts'
import type { Gap, SubscribeOptions } from '../contracts/topic-calls.ts'
import type { TopicDrain } from '../environment/topic-drain.ts'
import { type AdapterMark, adapterMarkOf, setAdapterMark } from '../middleware/adapter-mark.ts'
import { runTraced } from '../receive/tracing.ts'
import {
  BaseSubscription,
  type Delivery,
  ownPayload,
  type SubscriptionOwner,
  type SubscriptionTerms,
} from './subscription.ts'

export type TopicHandler = (payload: unknown, context: MessageContext) => unknown

/** A context whose `key` is the topic's key, as `TopicContext` declares it, instead of a routing key. */
class KeyedContext extends HandlerContext {
  readonly #key: Delivery['key']

  constructor({ origin, sequence, envelope, key }: Delivery) {
    super(origin, sequence, envelope, null)
    this.#key = key
  }

  override get key(): never {
    return this.#key as never
  }
}

/** A subscription that calls a handler. Handlers start in order, and async ones overlap. */
export class HandlerSubscription extends BaseSubscription {
  readonly #handler: TopicHandler
  readonly #onGap: SubscribeOptions['onGap']
  readonly #mark: AdapterMark | undefined
  #running: Map<HandlerContext, Delivery> | null = null
  #isReloading = false

  constructor(
    owner: SubscriptionOwner,
    terms: SubscriptionTerms,
    handler: TopicHandler,
    onGap: SubscribeOptions['onGap'],
  ) {
    super(owner, terms)
    this.#handler = handler
    this.#onGap = onGap
    this.#mark = adapterMarkOf(terms.method)
  }

  deliver(delivery: Delivery): void {
    const { topic, environment } = this.owner
    const { tracing } = environment
    const { origin } = delivery
    const payload = ownPayload(delivery)
    const isPlain = origin.middleware === null
    const context = isPlain
      ? new KeyedContext(delivery)
      : new HandlerContext(origin, delivery.sequence, delivery.envelope, null)
    const handler = isPlain
      ? this.#handler
      : withMiddleware(this.#handler, delivery.key, this.#mark)
    const run: TopicHandler = (given, its) => {
      // The root context ends with the call, so nothing needs to restore the store.
      topicHandler.enterWith(its)
      return handler(given, its)
    }
    topic.handlers.failures.called(topic.name)
    try {
      const result =
        tracing === null
          ? inRootContext(run, payload, context)
          : runTraced(
              tracing,
              { kind: 'message', payloadBytes: delivery.bytes, waitedMs: 0 },
              null,
              run,
              payload,
              context,
            )
      if (isThenable(result)) this.#track(result, context, delivery)
    } catch (error) {
      this.#failed(context, error)
    }
  }

  unfinished(drain: TopicDrain): number {
    let count = 0
    for (const [context, { epoch }] of this.#running ?? [])
      if (drain.awaits(context, epoch)) count++
    return count
  }

  abandoned(drain: TopicDrain): number {
    return [...(this.#running?.keys() ?? [])].filter((context) => !drain.isExempt(context)).length
  }

  interrupt(): void {}

  notify(gap: Gap): void {
    const onGap = this.#onGap
    if (onGap === undefined || this.isClosed) return
    // A client's gaps never end, so slow reloads would pile up.
    if (gap.reason === 'client' && this.#isReloading) return
    this.#isReloading = true
    inRootContext(async () => await onGap(gap))
      .finally(() => {
        this.#isReloading = false
      })
      .catch((error: unknown) => {
        const { topic, environment } = this.owner
        topic.stats.handlerErrors += 1
        const fields = { event: 'task.failed', task: 'onGap', ...errorFields(error) }
        environment.logger.error(fields, `an onGap callback of ${topic.label} failed`)
      })
  }

  override close(): void {
    this.detach()
    for (const context of this.#running?.keys() ?? []) {
      this.#finished(context)
      context.abort()
    }
  }

  #track(result: PromiseLike<unknown>, context: HandlerContext, delivery: Delivery): void {
    if (this.#mark?.narrow !== undefined) delivery.lane.delayed(result)
    if (this.isClosed) context.abort()
    else {
      this.#running ??= new Map()
      this.#running.set(context, delivery)
      this.retain(delivery)
    }
    result.then(
      () => this.#finished(context),
      (error: unknown) => {
        this.#finished(context)
        this.#failed(context, error)
      },
    )
  }

  #finished(context: HandlerContext): void {
    const running = this.#running
    const delivery = running?.get(context)
    if (running === null || delivery === undefined) return
    running.delete(context)
    if (running.size === 0) this.#running = null
    this.release(delivery)
  }

  #failed(context: HandlerContext, error: unknown): void {
    const { stats, handlers } = this.owner.topic
    stats.handlerErrors += 1
    handlers.failed('message', context, error)
  }
}

/** Middleware expects `context.key` to be a string or null, so only the handler sees the topic's key. */
function withMiddleware(
  handler: TopicHandler,
  key: Delivery['key'],
  mark: AdapterMark | undefined,
): TopicHandler {
  const get = (context: MessageContext, name: string | symbol): unknown => {
    const value: unknown = name === 'key' ? key : Reflect.get(context, name)
    return typeof value === 'function' ? value.bind(context) : value
  }
  const keyed: TopicHandler = (payload, context) => handler(payload, new Proxy(context, { get }))
  if (mark !== undefined) {
    setAdapterMark(keyed, {
      onIncomingRefusal: (cause, call) => mark.onIncomingRefusal?.(cause, { ...call, key }),
    })
  }
  return (payload, context) => callHandler('message', keyed, payload, context)
}
