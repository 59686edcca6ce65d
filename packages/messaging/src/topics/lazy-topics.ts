import type { HealthCheck, NodeId } from '@nodosum/kernel'
import type { DrainStep, Guest, GuestWork, LeaveStep, MemberNews } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { checkContractCall } from '../base/call-checks.ts'
import { copiedOptions } from '../base/copied-options.ts'
import { limitReached, nodeClosed } from '../base/failure.ts'
import type { TopicMethod } from '../contracts/method.ts'
import type { TopicCalls, TopicSnapshot } from '../contracts/topic-calls.ts'
import { copiedKey } from '../contracts/topic-key.ts'
import type { PublishOptions } from '../contracts/typed-calls.ts'
import { TopicDrain } from '../environment/topic-drain.ts'
import { burstBytesMax, copyOverheadBytes } from '../overload/broadcast-budget.ts'
import type { TopicDependencies } from './dependencies.ts'
import type { TopicService } from './topic-service.ts'

let Service: typeof TopicService | null = null

export async function loadTopics(): Promise<void> {
  if (Service !== null) return
  Service = (await import('./topic-service.ts')).TopicService
}

/** Loads and starts topics when this node or a peer first uses them. */
export class LazyTopics implements Guest {
  /** Null until first use. */
  service: TopicService | null = null
  readonly #drain: TopicDrain
  readonly #deps: TopicDependencies
  #loading: Promise<void> | null = null
  /** Memory held by the calls that wait for the code. While there are any, new calls queue behind them. */
  #waitingBytes = 0
  #isClosed = false
  /** False once the node has left or closed without having used topics. */
  #mayStart = true

  constructor(deps: TopicDependencies) {
    this.#deps = deps
    this.#drain = new TopicDrain(deps.environment, () => this.service?.subscriber.cutOff() ?? [])
    deps.channel.application.onRequest((status, context) =>
      this.#call(0, (service) => service.respond(status, context)),
    )
  }

  readonly publish = ((
    topic: TopicMethod,
    key: object,
    payload: unknown,
    options?: PublishOptions,
  ) => {
    try {
      checkContractCall('publish', topic, options)
      if (this.#isClosed) throw nodeClosed()
      return (
        this.#ready()?.publisher.publish(topic, key, payload, options) ??
        this.#publishLater(topic, key, payload, options)
      )
    } catch (error) {
      return Promise.reject(error as Error)
    }
  }) as TopicCalls['publish']

  /** Not readonly, because the test cluster wraps it to record deliveries. */
  subscribe = (async (topic: TopicMethod, key: object, handler: unknown, options: unknown) => {
    checkContractCall('subscribe', topic, undefined)
    if (this.#isClosed) throw nodeClosed()
    const copy = copiedKey('subscribe', topic, key)
    return await this.#call(0, (service) =>
      service.subscriber.subscribe(topic, copy, handler, options),
    )
  }) as TopicCalls['subscribe']

  readonly subscribers: TopicCalls['subscribers'] = (topic) => {
    checkContractCall('subscribers', topic, undefined)
    return this.service?.subscribers(topic) ?? []
  }

  get inFlight(): number {
    return this.#drain.unfinished
  }

  has(work: GuestWork): boolean {
    return work === 'program' && this.inFlight > 0
  }

  memberChanged(news: MemberNews): void {
    this.service?.memberChanged(news)
  }

  drain(step: DrainStep): void {
    this.#drain.take(step)
  }

  watchDrain(): () => object {
    return () => ({})
  }

  /** Returns the topics that this node has published to, with the number of messages and the time of the last. */
  published(): { id: string; count: number; lastMs: number }[] {
    return [...(this.service?.topics.byId.values() ?? [])].flatMap(
      ({ id, stats, lastPublishMs }) =>
        lastPublishMs === null ? [] : { id, count: stats.published, lastMs: lastPublishMs },
    )
  }

  /** Call this when a process outside the cluster may have published to a topic, no later than `atMs`. */
  publishedOutside(id: string, nodeId: NodeId, atMs: number): void {
    const subscriptions = this.service?.subscriber.find(id)
    if (atMs >= (subscriptions?.readyMs ?? atMs)) subscriptions?.report('failed', nodeId)
  }

  /** Returns the stats by contract and topic. */
  snapshot(): Record<string, Record<string, TopicSnapshot>> {
    return this.service?.topics.snapshot() ?? {}
  }

  /** Returns the contracts whose topics are in use. Gossip does not list them. */
  contracts(): string[] {
    return this.service?.contracts() ?? []
  }

  health(): HealthCheck[] {
    return this.service?.health() ?? []
  }

  /** Flushes the published messages and signs off, so that this node's departure causes no gap. */
  async leave({ name }: LeaveStep): Promise<void> {
    if (name !== 'signOff') return
    this.#isClosed = true
    if (this.service !== null || this.#waitingBytes > 0)
      await this.#call(0, (service) => service.leave())
    else this.#mayStart = false
  }

  close(): void {
    this.#isClosed = true
    this.#mayStart = false
    this.service?.close()
  }

  /** Copies the arguments, because the caller may reuse them while the code loads. */
  #publishLater(
    topic: TopicMethod,
    key: object,
    payload: unknown,
    options?: PublishOptions,
  ): Promise<void> {
    const { codec, memory, options: limits } = this.#deps.environment
    if (this.#waitingBytes >= burstBytesMax(limits.memoryBytesMax)) {
      throw limitReached('ERR_NODOSUM_BACKPRESSURE', 'too many publishes are waiting', memory.limit)
    }
    const { bytes, cbor } = codec.take(payload, 'payload')
    const [keyCopy, optionsCopy] = [copiedKey('publish', topic, key), copiedOptions(options)]
    return this.#call(bytes.length, (service) =>
      service.publisher.publish(topic, keyCopy, codec.decode(bytes, cbor), optionsCopy),
    )
  }

  #ready(): TopicService | null {
    return Service === null || this.#waitingBytes > 0 ? null : (this.service ?? this.#start())
  }

  #start(): TopicService {
    if (!this.#mayStart) throw nodeClosed()
    this.service = inRootContext(
      () => new (Service as typeof TopicService)(this.#deps, this.#drain),
    )
    return this.service
  }

  async #call<Result>(
    bytes: number,
    run: (service: TopicService) => Result | Promise<Result>,
  ): Promise<Result> {
    if (this.#ready() === null) {
      this.#waitingBytes += bytes + copyOverheadBytes
      this.#loading ??= loadTopics()
      try {
        await this.#loading
      } catch (error) {
        // The next call tries again.
        this.#loading = null
        throw error
      } finally {
        this.#waitingBytes -= bytes + copyOverheadBytes
      }
    }
    return await run(this.service ?? this.#start())
  }
}
