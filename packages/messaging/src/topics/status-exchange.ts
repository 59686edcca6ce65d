import { type NodeId, NodosumError } from '@nodosum/kernel'
import { backoffMs } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import type { MessageContext } from '../contracts/handler-context.ts'
import { DepartureRelay } from './departure-relay.ts'
import type { TopicDependencies } from './dependencies.ts'
import { Introductions } from './introductions.ts'
import { Peer } from './peer.ts'
import type { PeerTable } from './peer-table.ts'
import type { TopicTable } from './topic-table.ts'
import { isStatus, type Status, topicsMax } from './topic-wire.ts'

const firstRetryMs = 50
const retryMaxMs = 2_000

/** How long a new node may take to learn of all members. */
const joinMs = 10_000

/** A subscriber that is silent for this long suspects this node, and then assumes that it has published. */
const announceMs = 5_000

/** How long the first publish waits for all peers, before the confirmation of one witness is enough. */
const patienceMs = 250

export interface ExchangeEvents {
  /** A peer, or this node, subscribes to other topics than before. */
  topicsChanged(peer: Peer): void
  /** Whether every message so far is kept for a peer whose first status arrives now. */
  keepsMessages(): boolean
  /** Such a status has arrived, and the peer is owed those messages. */
  discovered(peer: Peer): void
  /** A peer published without sending to this node, no later than `atMs` on this node's clock. */
  skipped(topic: string, atMs: number, peer: Peer): void
  /** A process that this node never knew was a member until `atMs`. */
  overlooked(nodeId: NodeId, atMs: number): void
  /** A status or membership may have changed what is known of the peers. */
  peersChanged(): void
  /** The peer no longer `isAwaitingTurn`. */
  turnCame(peer: Peer): void
  isClosed(): boolean
  /** Whether this node publishes no more and owes the peer nothing. */
  hasEnded(peer: Peer): boolean
}

/** Keeps every peer informed of this node's topics, and learns theirs. */
export class StatusExchange {
  /** This node as a subscriber of its own messages. */
  readonly self: Peer
  readonly #deps: TopicDependencies
  readonly #peers: PeerTable
  readonly #topics: TopicTable
  readonly #events: ExchangeEvents
  readonly #relay: DepartureRelay
  readonly #introductions: Introductions
  readonly #waiters = new Set<() => void>()
  #isPublisher = false
  /** When `self.version` last changed. */
  #changedMs = 0
  /** Pending while this node leaves a first contact to a peer. */
  #recheck: Promise<void> | null = null
  /** The first version that says that this node publishes, once `patienceMs` has passed since. */
  #overdueVersion = Number.POSITIVE_INFINITY
  /** False if its calls must not wait that long. The node then counts as a publisher from the start. */
  readonly #mayAwaitAnnouncement: boolean
  /** The boot ids that peers have reported and this node has yet to learn of. */
  #expected = new Set<string>()
  #expectedUntilMs = 0

  constructor(
    deps: TopicDependencies,
    peers: PeerTable,
    topics: TopicTable,
    events: ExchangeEvents,
  ) {
    const { self, bootId, scheduler } = deps.environment
    this.#deps = deps
    this.#mayAwaitAnnouncement =
      !deps.isAlwaysPublisher && deps.environment.options.sendTimeoutMs >= announceMs
    this.#peers = peers
    this.#topics = topics
    this.#events = events
    this.#relay = new DepartureRelay(bootId)
    this.#introductions = new Introductions(deps.environment, (peer) => {
      this.#syncIfDue(peer)
      events.turnCame(peer)
    })
    this.self = new Peer(self, bootId, scheduler.nowMs())
    this.self.version = 0
  }

  /** Announces a topic. Resolves when all peers have confirmed it, or after the timeout. */
  async add(topic: string, timeoutMs: number): Promise<void> {
    this.self.topics.set(topic, null)
    const version = this.#changed()
    // A peer that is already late delays no further call.
    const isAwaited = (peer: Peer): boolean => peer.confirmedVersion < version && !peer.isLate
    for (const peer of await this.#waitFor(isAwaited, timeoutMs)) peer.isLate = true
  }

  remove(topics: readonly string[]): void {
    for (const topic of topics) this.self.topics.delete(topic)
    if (topics.length > 0) this.#changed()
  }

  /** Fetches the topics of the peers that have sent none yet. Returns null if there are no such peers. */
  discover(timeoutMs: number): Promise<unknown> | null {
    this.#isPublisher = true
    const version = this.#changed(this.#active((peer) => peer.version >= 0))
    const isUnconfirmed = (peer: Peer): boolean => peer.confirmedVersion < version
    void this.#until(() => this.#isComplete(isUnconfirmed), patienceMs).then(() => {
      this.#overdueVersion = version
      this.#wake()
    })
    return this.#isComplete(isUndiscovered) ? null : this.#waitFor(isUndiscovered, timeoutMs)
  }

  /** Resolves when silent peers need not delay the first messages any longer. Call it after `discover`. */
  witnessed(timeoutMs: number): Promise<void> {
    return this.#until(() => this.#hasWitness || this.#isComplete(isUndiscovered), timeoutMs)
  }

  /**
   * Resolves when the subscribers or a witness know that this node publishes, so that its crash would cause a gap.
   * Returns null if none has been told otherwise. Call it after `discover`.
   */
  announced(): Promise<unknown> | null {
    const { version } = this.self
    const told = new Set(this.#active(({ topics, isLate }) => topics.size > 0 && !isLate))
    if (told.size === 0 || !this.#mayAwaitAnnouncement) return null
    const isAwaited = (peer: Peer): boolean =>
      told.has(peer) && peer.confirmedVersion < version && !this.#hasWitness
    return this.#waitFor(isAwaited, announceMs)
  }

  /** Fetches the topics of all members anew, because none keeps a client informed. Resolves with the silent ones. */
  async fetchAll(timeoutMs: number): Promise<Peer[]> {
    const version = this.#changed()
    return await this.#waitFor((peer) => peer.confirmedVersion < version, timeoutMs)
  }

  /** Whether every peer has confirmed this node's sign-off. */
  get isSignedOff(): boolean {
    if (this.#isClient) return true
    return this.#active((peer) => !peer.hasConfirmedEnd).length === 0
  }

  /** Whether a subscriber would report a gap if this node left now. */
  get owesSignOff(): boolean {
    if (this.#isClient || (!this.#isPublisher && this.#mayAwaitAnnouncement)) return false
    return this.#active((peer) => peer.topics.size > 0 && !peer.hasConfirmedEnd).length > 0
  }

  respond(status: unknown, { from, identity }: MessageContext): Status {
    if (isStatus(status) && status.isClient === true) {
      const nowMs = this.#deps.environment.scheduler.nowMs()
      const reply = this.#statusFor(new Peer(from as NodeId, status.bootId, nowMs))
      const { access } = this.#deps.environment
      const client = { nodeId: from as NodeId, identity: identity ?? '' }
      const denied = reply.topics.filter((id) =>
        this.#topics.byId.get(id)?.wouldDeny(access, client),
      )
      return { ...reply, departed: [], cutOff: [], denied }
    }
    const knewAll = isStatus(status) && this.#peers.knowsAll(status)
    const peer = this.#accept(status, from as NodeId, identity)
    const isFirst = peer.answeredVersion < 0 && peer.confirmedVersion < 0
    peer.answeredVersion = this.self.version
    this.sync()
    const reply = { ...this.#statusFor(peer), knewAll }
    // This node may never send a request of its own, so nothing would confirm the departures in this reply.
    if (isFirst) peer.relayedRevision = this.#peers.revision
    return reply
  }

  /** Call it when this node begins to close. */
  hurry(): void {
    this.#introductions.flush()
  }

  /** Starts an exchange with each peer that needs one. */
  sync(): void {
    const peers = this.#events.isClosed() ? [] : this.#peers.all
    this.#relay.update(peers)
    for (const peer of peers) this.#syncIfDue(peer)
    this.#events.peersChanged()
    this.#wake()
  }

  get #isClient(): boolean {
    return this.#deps.environment.directory.client !== undefined
  }

  /** Whether a peer would tell the silent ones of this node's crash. */
  get #hasWitness(): boolean {
    if (this.#deps.environment.directory.isJoining === true) return false
    return this.#active((peer) => peer.confirmedVersion >= this.#overdueVersion).length > 0
  }

  /** @param paced the peers that need not all learn of it at once */
  #changed(paced: readonly Peer[] = []): number {
    this.self.version += 1
    this.#changedMs = this.#deps.environment.scheduler.nowMs()
    this.#events.topicsChanged(this.self)
    this.#introductions.flush()
    this.#introductions.begin(paced)
    this.sync()
    return this.self.version
  }

  #syncIfDue(peer: Peer): void {
    if (!peer.isSyncing && this.#isDue(peer)) void inRootContext(() => this.#syncWith(peer))
  }

  #isDue(peer: Peer): boolean {
    if (!peer.isActive || this.#deps.links.problem(this.self.nodeId) !== null) return false
    if (this.#isClient) return peer.confirmedVersion < this.self.version
    if (!peer.hasConfirmedEnd && this.#events.hasEnded(peer)) return true
    if (this.#relay.owes(peer, this.#peers.revision)) return true
    if (peer.isAwaitingTurn) return false
    const needsTopics = this.#isPublisher && peer.version < 0
    const { version } = this.self
    return (
      (needsTopics || (version > 0 && peer.confirmedVersion < version)) && !this.#leavesTo(peer)
    )
  }

  /** Whether the peer's own request has done the work of this node's, or is expected to. No call may wait for that. */
  #leavesTo(peer: Peer): boolean {
    if (this.#waiters.size > 0 || peer.isLate || peer.returns > 0) return false
    if (peer.version >= 0) return peer.answeredVersion === this.self.version
    const { directory, scheduler, waits } = this.#deps.environment
    const dueMs = peer.firstSeenMs + (directory.firstContactDelayMs?.(peer.nodeId) ?? 0)
    if (peer.firstSeenMs <= this.#changedMs || scheduler.nowMs() >= dueMs) return false
    this.#recheck ??= waits
      .pause(dueMs - scheduler.nowMs(), undefined)
      .then(() => {
        this.#recheck = null
        this.sync()
      })
      .catch(() => undefined)
    return true
  }

  async #syncWith(peer: Peer): Promise<void> {
    peer.isSyncing = true
    const { scheduler, waits } = this.#deps.environment
    let retries = 0
    while (this.#isDue(peer)) {
      const startMs = scheduler.nowMs()
      // Every failure has the same remedy. Health reports a peer that stays unconfirmed.
      const isDone = await this.#exchange(peer).catch(() => false)
      this.#introductions.ended(peer, isDone ? scheduler.nowMs() - startMs : null)
      this.#events.peersChanged()
      this.#wake()
      if (isDone) continue
      if (this.#relay.told(peer, this.#peers.revision, false)) this.sync()
      await waits
        .pause(backoffMs(firstRetryMs, retryMaxMs, retries++), undefined)
        .catch(() => undefined)
    }
    peer.isSyncing = false
  }

  /** Resolves with false if another process has the peer's id. */
  async #exchange(peer: Peer): Promise<boolean> {
    const { links, channel } = this.#deps
    const { session } = await links.open(peer.nodeId)
    if (session.peerBootId !== peer.bootId) return false
    const status = this.#statusFor(peer)
    const { revision } = this.#peers
    const { returns } = peer
    const reply = await channel.application.request(peer.nodeId, status, { attemptsMax: 1 })
    if (!isStatus(reply) || reply.bootId !== peer.bootId) return false
    const wasSubscriber = peer.topics.size > 0
    this.#accept(reply, peer.nodeId, session.uri)
    // A reply that a partition has delayed says nothing about the time since.
    if (peer.returns === returns) peer.confirmedVersion = status.version
    const isNews = this.#relay.told(peer, revision, reply.knewAll === true)
    peer.confirmedRevision = revision
    peer.hasConfirmedEnd = status.hasEnded
    if (status.version === this.self.version) peer.isLate = false
    if (isNews || peer.topics.size > 0 !== wasSubscriber) this.sync()
    return true
  }

  #statusFor(peer: Peer): Status {
    const { bootId, version, topics } = this.self
    const hasEnded = this.#events.hasEnded(peer)
    const skipped: [string, number][] = []
    for (const { id, lastPublishMs } of this.#topics.byId.values()) {
      // A sign-off covers all topics, because the peer's latest announcement may never arrive.
      const atMs = hasEnded && !peer.topics.has(id) ? lastPublishMs : peer.topics.get(id)
      if (typeof atMs === 'number') skipped.push([id, atMs])
    }
    const nowMs = this.#deps.environment.scheduler.nowMs()
    const departed = this.#peers.departuresFor(peer)
    const others =
      nowMs - peer.firstSeenMs < joinMs ? this.#active((other) => other.nodeId !== peer.nodeId) : []
    const present = others.slice(0, topicsMax).map((other) => other.bootId)
    return {
      bootId,
      version,
      topics: [...topics.keys()],
      nowMs,
      skipped,
      present,
      departed,
      cutOff: this.#peers.cutOff(),
      witnessed: this.#peers.witnessed(),
      hasEnded,
      isPublisher: this.#isPublisher || !this.#mayAwaitAnnouncement,
      takesFilters: !this.#isClient,
      ...(this.#isClient && { isClient: true, departed: [], cutOff: [] }),
    }
  }

  #accept(status: unknown, from: NodeId, identity: string | null): Peer {
    if (!isStatus(status))
      throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed topic status')
    const peer = this.#peers.sender(from, status.bootId)
    // Never null, which access rules read as this node's own certificate.
    peer.identity = identity ?? ''
    const nowMs = this.#deps.environment.scheduler.nowMs()
    peer.takesFilters = status.takesFilters === true
    peer.denied = status.denied ?? []
    if (status.hasEnded) peer.endedMs ??= nowMs
    if (this.#isClient || nowMs - this.self.firstSeenMs < joinMs)
      this.#expect(status.present, nowMs)
    if (status.version > peer.version) {
      const known = peer.topics
      const isKept = peer.version < 0 && peer.isActive && this.#events.keepsMessages()
      const skippedMs = (id: string): number | null =>
        (known.has(id) ? known.get(id) : this.#topics.byId.get(id)?.lastPublishMs) ?? null
      peer.version = status.version
      peer.isPublisher = status.isPublisher
      peer.topics = new Map(status.topics.map((id) => [id, isKept ? null : skippedMs(id)]))
      this.#events.topicsChanged(peer)
      if (isKept) this.#events.discovered(peer)
    }
    // The offset includes the time in transit, so it can only make a publish seem later than it was.
    const offsetMs = nowMs - status.nowMs
    for (const [id, atMs] of status.skipped) {
      // Statuses can overtake each other, and a repeated entry with a longer transit would seem to be new.
      if (!this.#topics.byId.has(id) || atMs <= (peer.skipped.get(id) ?? -Infinity)) continue
      peer.skipped.set(id, atMs)
      this.#events.skipped(id, atMs + offsetMs, peer)
    }
    for (const [nodeId, bootId, atMs] of status.departed) {
      if (this.#peers.addDeparted(nodeId, bootId)) this.#events.overlooked(nodeId, atMs + offsetMs)
    }
    for (const [nodeId, bootId, sinceMs, isRefusing] of status.cutOff) {
      const lostMs = Math.min(sinceMs + offsetMs, nowMs)
      if (this.#peers.addCutOff([nodeId, bootId, lostMs, isRefusing]))
        this.#events.overlooked(nodeId, lostMs)
    }
    this.#peers.addWitnessed(status.witnessed)
    return peer
  }

  #expect(bootIds: readonly string[], nowMs: number): void {
    this.#expected = new Set([...bootIds, ...this.#expected].slice(0, topicsMax))
    this.#expectedUntilMs = nowMs + joinMs
  }

  #isComplete(isAwaited: (peer: Peer) => boolean): boolean {
    const { directory, scheduler } = this.#deps.environment
    // A stored job can run, and publish, before the node has joined.
    if (directory.isJoining === true) return false
    if (scheduler.nowMs() >= this.#expectedUntilMs) this.#expected.clear()
    for (const { bootId } of this.#peers.all) this.#expected.delete(bootId)
    return this.#expected.size === 0 && this.#active(isAwaited).length === 0
  }

  #active(matches: (peer: Peer) => boolean): Peer[] {
    return this.#peers.all.filter((peer) => peer.isActive && matches(peer))
  }

  /** Resolves with the peers that are still awaited at the timeout, or when the node closes. */
  async #waitFor(isAwaited: (peer: Peer) => boolean, timeoutMs: number): Promise<Peer[]> {
    await this.#until(() => this.#isComplete(isAwaited), timeoutMs)
    this.#expected.clear()
    return this.#active(isAwaited)
  }

  async #until(isDone: () => boolean, timeoutMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const check = (): void => {
      if (isDone()) resolve()
    }
    this.#waiters.add(check)
    check()
    await this.#deps.environment.waits.during(promise, timeoutMs, undefined).catch(() => undefined)
    this.#waiters.delete(check)
  }

  #wake(): void {
    for (const check of this.#waiters) check()
  }
}

function isUndiscovered(peer: Peer): boolean {
  return peer.version < 0 && !peer.isLate
}
