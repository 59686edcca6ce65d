import type { ErrorCode, NodeId, NodosumError, Scheduler, TimerHandle } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import type { TableSizes } from '@nodosum/kernel/internal'
import { BroadcastBudget } from '../overload/broadcast-budget.ts'
import type { OutgoingLane } from '../ports.ts'
import type { TopicDependencies } from './dependencies.ts'
import { Feed, type FeedDependencies } from './feed.ts'
import { copySettings, FeedBudget, type QueuedMessage } from './feed-queue.ts'
import { type KeptMessage, KeptMessages } from './keys/kept-messages.ts'
import { type Address, type Route, routeOf } from './keys/key-hashes.ts'
import type { Peer } from './peer.ts'
import { type Pace, PublishPacer } from './publish-pacer.ts'
import type { Topic, TopicTable } from './topic-table.ts'

/** The outcome of a client's message at one subscriber. */
export interface ConfirmedCopy {
  readonly peer: Peer
  /** Null if the subscriber has the message. */
  readonly code: ErrorCode | null
  readonly hasLostSession?: boolean
}

export function isUnconfirmed({ code }: ConfirmedCopy): boolean {
  return code !== null && code !== 'ERR_NODOSUM_ACL_DENIED'
}

/** Fans published messages out to the subscribing processes. */
export class Feeds {
  readonly #deps: FeedDependencies
  readonly #topics: TopicTable
  /** The subscribers that are present or whose session can resume, with their feeds by contract. */
  readonly #subscribers = new Map<Peer, Map<string, Feed>>()
  readonly #pacers: Readonly<Record<Pace, PublishPacer>>
  readonly #routes = new Map<Topic, readonly Feed[]>()
  readonly #coalescer: WriteCoalescer

  constructor(deps: TopicDependencies, topics: TopicTable) {
    const { options, scheduler, waits } = deps.environment
    this.#topics = topics
    this.#coalescer = new WriteCoalescer(scheduler)
    this.#pacers = {
      slowest: new PublishPacer(waits, 'slowest'),
      fastest: new PublishPacer(waits, 'fastest'),
    }
    // The budgets are separate from that of broadcasts, for whose copies a drain waits.
    this.#deps = {
      ...deps,
      budget: new FeedBudget(options.memoryBytesMax),
      confirmedBudget: new BroadcastBudget(options.memoryBytesMax),
      kept: new KeptMessages(scheduler, options.memoryBytesMax),
      changed: () => {
        this.#pacers.slowest.review()
        this.#pacers.fastest.review()
      },
    }
  }

  /** Writes or queues a copy or a stub for each subscriber. Returns a promise only if the caller should slow down. */
  send(
    topic: Topic,
    address: Address,
    prefix: Uint8Array,
    payload: EncodedPayload,
    includeSelf: boolean,
    pace: Pace,
  ): Promise<void> | null {
    const feeds = this.#routes.get(topic) ?? this.#route(topic)
    topic.stats.published += 1
    topic.lastPublishMs = this.#deps.environment.scheduler.nowMs()
    const isFlood = this.#coalescer.published(topic.lastPublishMs)
    if (!this.#copy(feeds, topic, address, prefix, payload, includeSelf, isFlood)) return null
    const { self } = this.#deps.environment
    const addressed = includeSelf ? feeds : feeds.filter(({ peer }) => peer.nodeId !== self)
    return this.#pacers[pace].pace(topic, addressed)
  }

  /** Sends a message that the other subscribers already have. */
  sendLate(peer: Peer, topic: Topic, prefix: Uint8Array, payload: EncodedPayload): void {
    if (peer.topics.has(topic.id))
      this.#copy([this.#feed(peer, topic)], topic, null, prefix, payload, false, false)
  }

  /** Sends the waiting stubs, and only copies from now on. */
  stopStubs(): void {
    this.#deps.kept.isStopped = true
    for (const peer of this.#subscribers.keys())
      for (const feed of this.#feedsOf(peer)) feed.stubs.flush()
  }

  /** Returns whether a subscriber is behind. @param address null if no filter applies */
  #copy(
    feeds: readonly Feed[],
    topic: Topic,
    address: Address | null,
    prefix: Uint8Array,
    payload: EncodedPayload,
    includeSelf: boolean,
    isFlood: boolean,
  ): boolean {
    const { access, self, peers } = this.#deps.environment
    let queued: QueuedMessage | undefined
    let route: Route | undefined
    let kept: KeptMessage | null | undefined
    let isBehind = false
    for (const feed of feeds) {
      const { peer, queue, stubs } = feed
      if (!includeSelf && peer.nodeId === self) continue
      if (isFlood) this.#coalescer.cork(feed.lane.sessionLane)
      if (topic.authorize(access, 'subscribe', peer) !== null) {
        topic.dropped('ERR_NODOSUM_ACL_DENIED', peer.nodeId)
        feed.deny(topic.name)
        continue
      }
      // In a flood, many copies share a write, and cost less than keeping them.
      if (stubs.isFiltering && address !== null && !isFlood && kept !== null) {
        route ??= routeOf(topic.id, address)
        if (!stubs.wants(route)) {
          kept ??= this.#deps.kept.keep(topic, route, prefix, payload, feeds.length)
          if (kept !== null) {
            stubs.add(kept)
            continue
          }
        }
      }
      if (stubs.hasWaiting) stubs.flush()
      if (!feed.offer(payload, prefix)) {
        isBehind = true
        if (this.#makeRoom(feed)) {
          queued ??= toQueued(topic, prefix, payload)
          queue.add(queued)
        } else {
          topic.dropped('ERR_NODOSUM_BACKPRESSURE', peer.nodeId)
          queue.addGap()
          continue
        }
      }
      if (peers !== null) feed.countSent()
    }
    return isBehind
  }

  /** Sends a copy to each subscriber, and resolves with their outcomes. @internal */
  async sendCopies(
    topic: Topic,
    prefix: Uint8Array,
    payload: EncodedPayload,
  ): Promise<ConfirmedCopy[]> {
    const { access } = this.#deps.environment
    const timeoutMs = topic.handlers.policy.settings.sendTimeoutMs
    const settings = { ...copySettings, confirm: 'received', timeoutMs } as const
    const shared = toQueued(topic, prefix, payload)
    const queued = { payload: shared.payload, headers: prefix, shared, settings }
    topic.stats.published += 1
    const copies = (this.#routes.get(topic) ?? this.#route(topic)).map(
      async (feed): Promise<ConfirmedCopy> => {
        const { peer } = feed
        if (topic.authorize(access, 'subscribe', peer) !== null) {
          feed.deny(topic.name)
          return { peer, code: 'ERR_NODOSUM_ACL_DENIED' }
        }
        // A subscriber that denies the message still gets it, so that it audits the attempt and reports a gap.
        const isDenied = peer.denied.includes(topic.id)
        feed.countSent()
        const outcome = await feed.confirmed.confirm(queued)
        if ('code' in outcome)
          return { peer, code: outcome.code as ErrorCode, hasLostSession: !feed.lane.hasSession }
        return { peer, code: isDenied ? 'ERR_NODOSUM_ACL_DENIED' : null }
      },
    )
    return await Promise.all(copies)
  }

  /** Changes whenever a subscriber confirms messages or makes room for more. */
  get progress(): number {
    const feeds = [...this.#subscribers.keys()].flatMap((peer) => this.#feedsOf(peer))
    return feeds.reduce((sum, { lane }) => sum + lane.progress, 0)
  }

  topicsChanged(peer: Peer): void {
    this.#routes.clear()
    if (peer.topics.size === 0 || !this.#mayReceive(peer)) this.#remove(peer)
    else if (peer.state === 'present' && !this.#subscribers.has(peer)) this.#add(peer)
  }

  /** A subscriber whose messages were not kept during its absence gets a gap notice when it returns. */
  presenceChanged(peer: Peer): void {
    const wasKept = this.#subscribers.has(peer)
    this.topicsChanged(peer)
    if (peer.state !== 'present' || wasKept) return
    for (const topic of this.#topics.byId.values()) {
      if (topic.lastPublishMs !== null && peer.topics.has(topic.id))
        this.#feed(peer, topic).confirmed.skipped(topic.lastPublishMs)
    }
  }

  isSettled(peer: Peer): boolean {
    return peer.state === 'present' && this.#feedsOf(peer).every((feed) => feed.isSettled)
  }

  sessionLost(nodeId: NodeId): void {
    for (const peer of this.#subscribers.keys()) {
      if (peer.nodeId !== nodeId) continue
      if (!this.#mayReceive(peer)) this.#remove(peer)
      for (const feed of this.#feedsOf(peer)) {
        feed.lane.sessionLost()
        feed.stubs.sessionLost()
      }
    }
  }

  countTables(tables: TableSizes): void {
    const { budget, confirmedBudget, kept } = this.#deps
    tables.add('kept_topic_bytes', { size: kept.bytes, max: kept.maxBytes })
    tables.add('queued_topic_bytes', {
      size: budget.bytes + confirmedBudget.bytes,
      max: budget.maxBytes,
    })
    for (const peer of this.#subscribers.keys()) {
      for (const feed of this.#feedsOf(peer)) feed.queue.countTables(tables)
    }
  }

  close(error?: NodosumError): void {
    this.#coalescer.close()
    this.#routes.clear()
    for (const peer of this.#subscribers.keys()) this.#remove(peer, error)
  }

  /** A member that was declared failed may only be paused. A client keeps nothing for it, as its calls would wait. */
  #mayReceive(peer: Peer): boolean {
    if (peer.state === 'present') return true
    const { environment, links } = this.#deps
    if (!peer.wasListed || environment.directory.client !== undefined) return false
    return links.get(peer.nodeId)?.session.peerBootId === peer.bootId
  }

  /** Returns whether the feed can queue a message. Stalled subscribers give up their memory to the others. */
  #makeRoom(feed: Feed): boolean {
    if (this.#deps.budget.isExhausted && !feed.isStalled) {
      for (const feeds of this.#subscribers.values()) {
        for (const other of feeds.values()) if (other.isStalled) other.queue.shed()
      }
    }
    return !feed.isFull
  }

  #add(peer: Peer): void {
    // A process that the peer table has forgotten returns as a new `Peer`, and must not get two copies.
    for (const known of this.#subscribers.keys()) {
      if (known.nodeId === peer.nodeId && known.bootId === peer.bootId) this.#remove(known)
    }
    this.#subscribers.set(peer, new Map())
  }

  #feedsOf(peer: Peer): Feed[] {
    return [...(this.#subscribers.get(peer)?.values() ?? [])]
  }

  #remove(peer: Peer, error?: NodosumError): void {
    for (const feed of this.#feedsOf(peer)) feed.close(error)
    this.#subscribers.delete(peer)
    this.#routes.clear()
  }

  resume(peer: Peer): void {
    for (const { queue } of this.#subscribers.get(peer)?.values() ?? []) queue.resume()
  }

  #route(topic: Topic): readonly Feed[] {
    const feeds = [...this.#subscribers.keys()]
      .filter((peer) => peer.topics.has(topic.id))
      .map((peer) => this.#feed(peer, topic))
    this.#routes.set(topic, feeds)
    return feeds
  }

  #feed(peer: Peer, { handlers }: Topic): Feed {
    const { application } = handlers
    const feeds = this.#subscribers.get(peer) as Map<string, Feed>
    return feeds.getOrInsertComputed(application, () => new Feed(peer, handlers, this.#deps))
  }
}

function toQueued(topic: Topic, prefix: Uint8Array, payload: EncodedPayload): QueuedMessage {
  return {
    payload: toOwnedPayload(payload),
    prefix,
    settings: copySettings,
    topic,
    bytes: payload.bytes.length + prefix.length,
    copies: 0,
  }
}

const floodIntervalMs = 4
/** Messages per interval from which writes are coalesced: 50,000 a second. */
const floodMin = 200

/**
 * Flushes the lanes of a flooding publisher once per interval, or after a turn without messages.
 * A write in every turn takes almost half of its CPU time (benchmark `nodosum-publish-bytes`).
 */
class WriteCoalescer {
  readonly #scheduler: Scheduler
  /** At most one per feed. */
  readonly #corked: OutgoingLane[] = []
  #count = 0
  #sinceMs = 0
  #isFlood = false
  /** Whether a message was published since the last check. */
  #isBusy = false
  #check: TimerHandle | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Counts a message. Returns true if its lanes should be corked. */
  published(nowMs: number): boolean {
    this.#count += 1
    if (nowMs - this.#sinceMs >= floodIntervalMs) {
      this.#isFlood = this.#count >= floodMin && nowMs - this.#sinceMs < 2 * floodIntervalMs
      this.#sinceMs = nowMs
      this.#count = 0
      this.#uncork()
    }
    if (!this.#isFlood) return false
    this.#isBusy = true
    this.#check ??= this.#scheduler.immediate(this.#checkIdle)
    return true
  }

  cork(lane: OutgoingLane | undefined): void {
    if (lane?.cork?.()) this.#corked.push(lane)
  }

  close(): void {
    this.#check?.cancel()
    this.#uncork()
  }

  readonly #checkIdle = (): void => {
    this.#check = this.#isBusy ? this.#scheduler.immediate(this.#checkIdle) : null
    if (!this.#isBusy) this.#uncork()
    this.#isBusy = false
  }

  #uncork(): void {
    for (const lane of this.#corked.splice(0)) lane.uncork?.()
  }
}
