import type { NodeId, TableSizes } from '@nodosum/kernel'
import { type EncodedPayload, toOwnedPayload } from '@nodosum/kernel/codec'
import { paceCaller } from '../broadcast/broadcast.ts'
import type { BroadcastQueue, QueuedBroadcast } from '../broadcast/broadcast-queue.ts'
import { BroadcastBudget } from '../overload/broadcast-budget.ts'
import type { TopicDependencies } from './dependencies.ts'
import { copySettings, Feed } from './feed.ts'
import type { Peer } from './peer.ts'
import type { Topic, TopicTable } from './topic-table.ts'
import { WriteCoalescer } from './write-coalescer.ts'

/** Fans published messages out to the subscribing processes. */
export class Feeds {
  readonly #deps: TopicDependencies
  readonly #topics: TopicTable
  /** Separate from that of broadcasts, for whose copies a drain waits. */
  readonly #budget: BroadcastBudget
  /** The present subscribers, with their feeds by contract. */
  readonly #subscribers = new Map<Peer, Map<string, Feed>>()
  /** Shared by the calls that find all buffers of a topic full. */
  readonly #waits = new Map<Topic, Promise<void>>()
  readonly #routes = new Map<Topic, readonly Feed[]>()
  readonly #coalescer: WriteCoalescer

  constructor(deps: TopicDependencies, topics: TopicTable) {
    this.#deps = deps
    this.#topics = topics
    this.#coalescer = new WriteCoalescer(deps.environment.scheduler)
    this.#budget = new BroadcastBudget(deps.environment.options.memoryBytesMax)
  }

  /** Writes or queues a copy for each subscriber. Returns a promise only if the caller should slow down. */
  send(
    topic: Topic,
    prefix: Uint8Array,
    payload: EncodedPayload,
    includeSelf: boolean,
  ): Promise<void> | null {
    const { environment } = this.#deps
    const { access, scheduler, self } = environment
    const feeds = this.#routes.get(topic) ?? this.#route(topic)
    topic.stats.published += 1
    topic.lastPublishMs = scheduler.nowMs()
    const isFlood = this.#coalescer.published(topic.lastPublishMs)
    let queued: QueuedBroadcast | undefined
    for (const feed of feeds) {
      const { peer, queue } = feed
      if (!includeSelf && peer.nodeId === self) continue
      if (isFlood) this.#coalescer.cork(queue.lane.sessionLane)
      if (topic.authorize(access, 'subscribe', peer) !== null) {
        topic.stats.dropped += 1
        feed.deny(topic.name)
      } else if (queue.isFull) {
        topic.stats.dropped += 1
        queue.skipped(topic.lastPublishMs)
      } else if (!queue.offer(payload, prefix, copySettings.marks)) {
        queued ??= toQueued(topic, prefix, payload)
        queue.enqueue(queued)
      }
    }
    if (queued === undefined) return null
    const queues = feeds
      .filter(({ peer }) => includeSelf || peer.nodeId !== self)
      .map(({ queue }) => queue)
    const { sendTimeoutMs } = topic.handlers.policy.settings
    if (queues.some(({ isEmpty }) => isEmpty))
      return paceCaller(queues, sendTimeoutMs, undefined, environment)
    return (
      this.#waits.get(topic) ??
      paceCaller(queues, sendTimeoutMs, undefined, environment) ??
      this.#waitForAny(topic, queues, sendTimeoutMs)
    )
  }

  /** Sends a copy to each subscriber, and resolves with those that did not confirm it. */
  async sendConfirmed(topic: Topic, prefix: Uint8Array, payload: EncodedPayload): Promise<Peer[]> {
    const { access } = this.#deps.environment
    const timeoutMs = topic.handlers.policy.settings.sendTimeoutMs
    const settings = { ...copySettings, confirm: 'received', timeoutMs } as const
    const queued = { ...toQueued(topic, prefix, payload), settings }
    topic.stats.published += 1
    const copies = (this.#routes.get(topic) ?? this.#route(topic)).map(async (feed) => {
      const isAllowed = topic.authorize(access, 'subscribe', feed.peer) === null
      if (isAllowed && (await feed.queue.confirm(queued)).status === 'delivered') return []
      topic.stats.dropped += 1
      if (!isAllowed) feed.deny(topic.name)
      return isAllowed ? [feed.peer] : []
    })
    return (await Promise.all(copies)).flat()
  }

  topicsChanged(peer: Peer): void {
    this.#routes.clear()
    if (peer.state !== 'present' || peer.topics.size === 0) this.#remove(peer)
    else if (!this.#subscribers.has(peer)) this.#subscribers.set(peer, new Map())
  }

  /** Nothing is queued for an absent subscriber, so it gets a gap notice when it returns. */
  presenceChanged(peer: Peer): void {
    this.topicsChanged(peer)
    if (peer.state !== 'present') return
    for (const topic of this.#topics.byId.values()) {
      if (topic.lastPublishMs !== null && peer.topics.has(topic.id))
        this.#feed(peer, topic).queue.skipped(topic.lastPublishMs)
    }
  }

  isSettled(peer: Peer): boolean {
    return peer.state === 'present' && this.#feedsOf(peer).every((feed) => feed.isSettled)
  }

  sessionLost(nodeId: NodeId): void {
    for (const peer of this.#subscribers.keys()) {
      if (peer.nodeId === nodeId)
        for (const feed of this.#feedsOf(peer)) feed.queue.lane.sessionLost()
    }
  }

  countTables(tables: TableSizes): void {
    tables.add('queued_topic_bytes', { size: this.#budget.bytes, max: this.#budget.maxBytes })
    for (const peer of this.#subscribers.keys()) {
      for (const feed of this.#feedsOf(peer)) feed.queue.lane.countTables(tables)
    }
  }

  close(): void {
    this.#coalescer.close()
    this.#routes.clear()
    for (const peer of this.#subscribers.keys()) this.#remove(peer)
  }

  /** Queuing a copy costs several times more than writing it, and is pointless while no subscriber can take it. */
  #waitForAny(
    topic: Topic,
    queues: readonly BroadcastQueue[],
    timeoutMs: number,
  ): Promise<void> | null {
    const awaited = queues.filter(({ isStalled }) => !isStalled)
    if (awaited.length === 0) return null
    const wait = this.#deps.environment.waits
      .during(Promise.race(awaited.map((queue) => queue.drained())), timeoutMs, undefined)
      .catch(() => {
        for (const queue of awaited) queue.markStalled()
      })
      .finally(() => this.#waits.delete(topic))
    this.#waits.set(topic, wait)
    return wait
  }

  #feedsOf(peer: Peer): Feed[] {
    return [...(this.#subscribers.get(peer)?.values() ?? [])]
  }

  #remove(peer: Peer): void {
    for (const feed of this.#feedsOf(peer)) feed.close()
    this.#subscribers.delete(peer)
  }

  #route(topic: Topic): readonly Feed[] {
    const feeds = [...this.#subscribers.keys()]
      .filter((peer) => peer.topics.has(topic.id))
      .map((peer) => this.#feed(peer, topic))
    this.#routes.set(topic, feeds)
    return feeds
  }

  #feed(peer: Peer, { handlers: { application } }: Topic): Feed {
    const feeds = this.#subscribers.get(peer) as Map<string, Feed>
    const feed = feeds.get(application) ?? new Feed(peer, application, this.#budget, this.#deps)
    feeds.set(application, feed)
    return feed
  }
}

function toQueued({ stats }: Topic, prefix: Uint8Array, payload: EncodedPayload): QueuedBroadcast {
  return {
    payload: toOwnedPayload(payload),
    headers: prefix,
    shared: { bytes: payload.bytes.length + prefix.length, copies: 0 },
    settings: copySettings,
    onDropped: () => {
      stats.dropped += 1
    },
  }
}
