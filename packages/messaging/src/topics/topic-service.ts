import type { HealthCheck } from '@nodosum/kernel'
import { idleTickMs, type MemberNews, type TableSizes } from '@nodosum/kernel/internal'
import { invalid, nodeClosed } from '../base/failure.ts'
import type { MessageContext } from '../contracts/handler-context.ts'
import type { TopicMethod } from '../contracts/method.ts'
import type { Environment } from '../environment/environment.ts'
import type { TopicDrain } from '../environment/topic-drain.ts'
import type { IncomingLane } from '../ports.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import type { TopicDependencies } from './dependencies.ts'
import { Feeds } from './feeds.ts'
import { HeldGaps } from './held-gaps.ts'
import { InboundFeed } from './inbound-feed.ts'
import { PeerTable } from './peer-table.ts'
import { Publisher } from './publisher.ts'
import { StatusExchange } from './status-exchange.ts'
import { Subscriber } from './subscriber.ts'
import { topicHealth } from './topic-health.ts'
import { TopicTable } from './topic-table.ts'
import { type Status, topicId } from './topic-wire.ts'

/** A longer wait means that this process was paused, which must not count as the silence of its subscribers. */
const waitMaxMs = 2 * idleTickMs

/** Connects the parts of topics on one node. */
export class TopicService {
  readonly topics: TopicTable
  readonly peers: PeerTable
  readonly feeds: Feeds
  readonly exchange: StatusExchange
  readonly publisher: Publisher
  readonly subscriber: Subscriber
  readonly #environment: Environment
  readonly #gaps: HeldGaps
  #isClosed = false

  constructor(deps: TopicDependencies, drain: TopicDrain) {
    const { environment } = deps
    if (environment.directory.processes === undefined)
      throw invalid('topics need membership; pass `membership` to openMessaging()')
    this.#environment = environment
    this.topics = new TopicTable(deps)
    this.feeds = new Feeds(deps, this.topics)
    this.#gaps = new HeldGaps(environment.scheduler)
    this.peers = new PeerTable(environment, {
      gap: (reason, peer) => this.#gaps.add(reason, peer, this.subscriber.ready()),
      presenceChanged: (peer) => this.feeds.presenceChanged(peer),
      refreshed: () => this.exchange.sync(),
    })
    this.exchange = new StatusExchange(deps, this.peers, this.topics, {
      topicsChanged: (peer) => this.feeds.topicsChanged(peer),
      keepsMessages: () => !this.#isClosed && this.publisher.keepsMessages,
      discovered: (peer) => this.publisher.sendKept(peer),
      skipped: (topic, atMs, peer) => this.subscriber.skipped(topic, atMs, peer),
      overlooked: (nodeId, atMs) => this.subscriber.overlooked(nodeId, atMs),
      turnCame: (peer) => this.feeds.resume(peer),
      isClosed: () => this.#isClosed,
      peersChanged: () => this.#gaps.review(),
      // Closing discards the feeds, and with them the record of what is owed.
      hasEnded: (peer) =>
        !this.#isClosed &&
        this.publisher.hasEnded &&
        this.feeds.isSettled(peer) &&
        !(peer.version < 0 && this.publisher.keepsMessages),
    })
    this.publisher = new Publisher(environment, this.topics, this.exchange, this.feeds)
    this.subscriber = new Subscriber(environment, this.topics, this.exchange, drain)
    this.peers.refresh()
  }

  /** A closed node cannot sign off any more, so it must not confirm a subscription. */
  respond(status: unknown, context: MessageContext): Status {
    if (this.#isClosed) throw nodeClosed()
    return this.exchange.respond(status, context)
  }

  receiver(channel: PeerChannel, lane: IncomingLane): InboundFeed {
    const { peer, peerBootId } = channel.session
    const takesFilters = (): boolean => this.peers.find(peer, peerBootId)?.takesFilters === true
    return new InboundFeed(channel, lane, this.subscriber, this.#environment, takesFilters)
  }

  subscribers({ application, name }: TopicMethod): string[] {
    const id = topicId(application, name)
    const peers = this.peers.all.filter(
      ({ state, topics }) => state === 'present' && topics.has(id),
    )
    return [...new Set(peers.map(({ nodeId }) => nodeId))].sort()
  }

  /** Returns the contracts whose topics this node has used or a peer subscribes to. */
  contracts(): string[] {
    const tables = [this.topics.byId, ...this.peers.all.map(({ topics }) => topics)]
    const ids = new Set(tables.flatMap((all) => [...all.keys()]))
    return [...ids].map((id) => id.slice(0, id.indexOf('/')))
  }

  memberChanged(news: MemberNews): void {
    const { kind } = news
    if (kind === 'changed' || kind === 'gone' || kind === 'joined' || kind === 'witnessed')
      this.peers.refresh()
    else if (kind === 'ended') this.peers.exited(news.node, news.bootId)
    else if (kind === 'sessionLost') this.feeds.sessionLost(news.node)
    else if (kind === 'returned') this.subscriber.reportToAll('back', this.#environment.self)
  }

  health(): HealthCheck[] {
    const topics = [...this.topics.byId.values()]
    return topics.length === 0
      ? []
      : [topicHealth(topics, this.peers.all, this.#environment.scheduler)]
  }

  countTables(tables: TableSizes): void {
    for (const owner of [this.topics, this.peers, this.feeds, this.subscriber])
      owner.countTables(tables)
  }

  /**
   * Continues while subscribers take messages, of which there are no new ones. A silent peer gets `flushTimeoutMs`,
   * and twice that if it would report a gap, so that a pause of a few seconds loses nothing.
   */
  async leave(): Promise<void> {
    const { scheduler, options, idleWatch } = this.#environment
    const isFlushed = (): boolean =>
      this.peers.all.every((peer) => !peer.isActive || this.feeds.isSettled(peer))
    const isOwing = (): boolean =>
      !this.publisher.hasEnded ||
      this.publisher.keepsMessages ||
      this.exchange.owesSignOff ||
      !isFlushed()
    let [silentMs, checkedMs, taken] = [0, scheduler.nowMs(), this.feeds.progress]
    const leftMs = (): number => {
      const waitedMs = Math.min(scheduler.nowMs() - checkedMs, waitMaxMs)
      silentMs = this.feeds.progress === taken ? silentMs + waitedMs : 0
      checkedMs = scheduler.nowMs()
      taken = this.feeds.progress
      return options.flushTimeoutMs * (isOwing() ? 2 : 1) - silentMs
    }
    const until = (isDone: () => boolean): Promise<void> =>
      idleWatch.waitWhile(() => {
        if (this.#isClosed || isDone()) return false
        this.exchange.sync()
        return true
      }, leftMs)
    this.publisher.stop(nodeClosed())
    this.exchange.hurry()
    this.feeds.stopStubs()
    await until(() => this.publisher.hasEnded && this.feeds.isSettled(this.exchange.self))
    this.#gaps.flush()
    this.subscriber.close(nodeClosed())
    await until(() => this.exchange.isSignedOff)
    if (this.#environment.directory.client === undefined) return
    // A client does not sign off, so nothing has waited for its messages yet.
    await until(isFlushed)
  }

  close(): void {
    this.#isClosed = true
    this.publisher.close(nodeClosed())
    this.exchange.hurry()
    this.peers.close()
    this.#gaps.flush()
    this.subscriber.close(nodeClosed())
    this.feeds.close(nodeClosed())
  }
}
