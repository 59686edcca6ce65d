import { type NodeId, NodosumError, type TimerHandle } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import type { Environment } from '../environment/environment.ts'
import { Peer } from './peer.ts'
import type { CutOff, Departure, Status } from './topic-wire.ts'

/** Maximum number of processes that are remembered although membership does not list them. */
const unlistedMax = 1_024

/** How long a process counts as present on the strength of its own status, until gossip lists it. */
const unlistedMs = 10_000

/** The delay before a `failed` gap is repeated. It doubles each time. */
const firstReminderMs = 15_000
const reminderMaxMs = 3_600_000

/** How long a reported process that membership never listed may run, unless the table of nodes tells. */
const unlistedCutOffMs = 180_000

/** How long the record of a process that has certainly ended is kept, to recognize late reports of it. */
const endedKeptMs = 300_000

/** How long a departure that others relay is still passed on. Later, the subscriber may have forgotten that it knew. */
const relayMs = 60_000

/** How often the processes that are cut off are reviewed. */
const reviewMs = 1_000

/** A port that refuses connections this soon after a failure is the same event, not a second gap. */
const sameFailureMs = 10

/** Maximum number of departures, and of cut-off processes, in a status. */
const reportedMax = 128

export interface PeerEvents {
  /** Messages of this process may have been missed. Its `reportedMs` does not include this gap yet. */
  gap(reason: 'failed' | 'back', peer: Peer): void
  /** The process has ceased to be present, or is present again. */
  presenceChanged(peer: Peer): void
  refreshed(): void
}

type Lost = ReturnType<NonNullable<Environment['directory']['lost']>>[number]

interface Recorded {
  readonly revision: number
  readonly recordedMs: number
  readonly departure: Departure
}

type PeerTableDependencies = Pick<Environment, 'directory' | 'scheduler' | 'self'>

/**
 * Follows the other processes through membership. A publisher that disappears without signing off causes a gap.
 * Further gaps follow for as long as any process may be running, and so publishing, behind a partition.
 */
export class PeerTable {
  /** Increases with each change that subscribing peers must learn of. */
  revision = 0
  #departures: readonly Recorded[] = []
  #isFirstRefresh = true
  readonly #peers = new Map<string, Peer>()
  readonly #deps: PeerTableDependencies
  readonly #events: PeerEvents
  /** What membership knows of the processes that are out of contact, as of the last refresh. */
  #lost = new Map<string, Lost>()
  #listedCount = 0
  #timer: TimerHandle | null = null
  #isClosed = false

  constructor(deps: PeerTableDependencies, events: PeerEvents) {
    this.#deps = deps
    this.#events = events
  }

  get all(): Peer[] {
    return [...this.#peers.values()]
  }

  find(nodeId: NodeId, bootId: string): Peer | undefined {
    return this.#peers.get(keyOf(nodeId, bootId))
  }

  /** Finds or adds the process that has sent a status. @throws `LIMIT_PENDING` */
  sender(nodeId: NodeId, bootId: string): Peer {
    const known = this.find(nodeId, bootId)
    if (known !== undefined) return known
    if (this.#peers.size >= this.#listedCount + unlistedMax) {
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', 'too many unknown processes use topics')
    }
    const peer = this.#add(nodeId, bootId)
    this.refresh()
    return peer
  }

  departuresFor({ confirmedRevision, relayedRevision }: Peer): Departure[] {
    const nowMs = this.#deps.scheduler.nowMs()
    const isOwed = ({ revision, recordedMs }: Recorded): boolean =>
      revision > confirmedRevision && (revision > relayedRevision || nowMs - recordedMs < relayMs)
    return this.#departures.filter(isOwed).map(({ departure }) => departure)
  }

  /** Whether this node reports each process that the status reports, or will once it learns that the process is lost. */
  knowsAll({ departed, cutOff, witnessed }: Status): boolean {
    const isFollowed = ([nodeId, bootId]: Departure | CutOff): boolean => {
      const peer = this.find(nodeId, bootId)
      if (!peer?.wasListed) return false
      return peer.reportedMs !== null || (peer.version >= 0 && peer.isPublisher)
    }
    if (![...departed, ...cutOff].every(isFollowed)) return false
    return !witnessed.some((id) => this.all.some((peer) => peer.bootId === id && !peer.isPublisher))
  }

  /** Returns the processes that were cut off most recently. */
  cutOff(): CutOff[] {
    return this.all
      .filter(
        ({ state, mayPublish, reportedMs }) =>
          state === 'cutOff' && mayPublish && reportedMs !== null,
      )
      .sort((one, other) => other.lostMs - one.lostMs)
      .slice(0, reportedMax)
      .map(({ nodeId, bootId, lostMs, isRefusing }) => [nodeId, bootId, lostMs, isRefusing])
  }

  /** Returns the boot ids of the most recently lost processes that said that they publish. */
  witnessed(): string[] {
    return this.all
      .filter(
        (peer) =>
          peer.state !== 'present' && peer.mayPublish && peer.version >= 0 && peer.isPublisher,
      )
      .sort((one, other) => other.lostMs - one.lostMs)
      .slice(0, reportedMax)
      .map(({ bootId }) => bootId)
  }

  /** Records that these processes have published, although their announcements may never have arrived here. */
  addWitnessed(bootIds: readonly string[]): void {
    for (const peer of this.#peers.values()) {
      if (!bootIds.includes(peer.bootId)) continue
      peer.isWitnessed = true
      if (peer.isPublisher) continue
      peer.isPublisher = true
      if (peer.state !== 'present' && peer.mayPublish && peer.reportedMs === null)
        this.#report(peer, 'failed')
    }
  }

  /** Records a departure that a peer has reported. Returns false if this node knows the process. */
  addDeparted(nodeId: NodeId, bootId: string): boolean {
    const known = this.#peers.get(keyOf(nodeId, bootId))
    if (known?.state === 'cutOff' && !known.wasListed) this.#move(known, 'gone')
    if (nodeId === this.#deps.self || known !== undefined) return false
    if (this.#peers.size < this.#listedCount + unlistedMax / 2)
      this.#add(nodeId, bootId).state = 'gone'
    return true
  }

  /**
   * Follows a process that a peer has reported as cut off, because that peer may not outlive it. Returns false
   * if this node knows the process.
   */
  addCutOff([nodeId, bootId, lostMs, isRefusing]: CutOff): boolean {
    const known = this.#peers.get(keyOf(nodeId, bootId))
    if (isRefusing && known?.wasListed === false) this.#markRefusing(known)
    if (this.#isClosed || nodeId === this.#deps.self || known !== undefined) return false
    // Ended processes may fill half of the table, and senders need the last quarter.
    if (this.#peers.size >= this.#listedCount + 0.75 * unlistedMax) return true
    const peer = this.#add(nodeId, bootId)
    peer.lostMs = lostMs
    peer.reportedMs = lostMs
    peer.isRefusing = isRefusing
    peer.state = this.#mayBeRunning(peer, lostMs) ? 'cutOff' : 'gone'
    if (peer.state === 'cutOff') {
      this.revision += 1
      this.#refreshSoon()
    }
    return true
  }

  /** Compares the table with the directory. */
  refresh(): void {
    if (this.#isClosed) return
    const { directory, scheduler, self } = this.#deps
    this.#lost = new Map(directory.lost?.().map((one) => [keyOf(one.nodeId, one.bootId), one]))
    const listed = new Set<Peer>()
    for (const { nodeId, bootId, state } of directory.processes?.() ?? []) {
      if (nodeId === self) continue
      const peer = this.#peers.get(keyOf(nodeId, bootId)) ?? this.#add(nodeId as NodeId, bootId)
      peer.wasListed = true
      peer.hasLeft = state === 'left'
      listed.add(peer)
      if (state !== 'failed') this.#move(peer, state === 'left' ? 'gone' : 'present')
      else this.#move(peer, peer.mayPublish && !this.#lostOf(peer)?.isGone ? 'cutOff' : 'gone')
    }
    this.#listedCount = listed.size
    this.#isFirstRefresh = false
    this.#addStrangers()
    const nowMs = scheduler.nowMs()
    for (const [key, peer] of this.#peers) {
      if (!listed.has(peer)) this.#reviewUnlisted(key, peer, nowMs)
      if (peer.state !== 'cutOff') continue
      if (this.#isReminderDue(peer, nowMs)) this.#reportIfOwed(peer)
      this.#refreshSoon()
    }
    this.#events.refreshed()
  }

  /** Records that the port of a failed process refuses connections. */
  exited(nodeId: NodeId, bootId: string): void {
    this.refresh()
    const peer = this.#peers.get(keyOf(nodeId, bootId))
    if (peer !== undefined) this.#markRefusing(peer)
    this.#events.refreshed()
  }

  countTables(tables: TableSizes): void {
    tables.add('topic_peers', { size: this.#peers.size, max: this.#listedCount + unlistedMax })
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  #add(nodeId: NodeId, bootId: string): Peer {
    const peer = new Peer(nodeId, bootId, this.#deps.scheduler.nowMs())
    this.#peers.set(keyOf(nodeId, bootId), peer)
    return peer
  }

  #lostOf({ nodeId, bootId }: Peer): Lost | undefined {
    return this.#lost.get(keyOf(nodeId, bootId))
  }

  #refreshSoon(): void {
    this.#timer ??= this.#deps.scheduler.after(reviewMs, () => {
      this.#timer = null
      this.refresh()
    })
  }

  /** Follows the processes that only the table of nodes shows, on the other side of a split. */
  #addStrangers(): void {
    for (const [key, { nodeId, bootId, mayHaveRunApart, isGone }] of this.#lost) {
      if (isGone || !mayHaveRunApart || this.#peers.has(key)) continue
      if (this.#peers.size >= this.#listedCount + 0.75 * unlistedMax) return
      this.#add(nodeId as NodeId, bootId).state = 'cutOff'
    }
  }

  #reviewUnlisted(key: string, peer: Peer, nowMs: number): void {
    const isPresent = peer.state === 'present'
    if (isPresent && !peer.wasListed && nowMs - peer.firstSeenMs < unlistedMs)
      return this.#refreshSoon()
    if (this.#mayBeRunning(peer, isPresent ? nowMs : peer.lostMs)) return this.#move(peer, 'cutOff')
    this.#move(peer, 'gone')
    const hasEnded =
      (peer.isRefusing || !peer.mayPublish || !peer.wasListed) && nowMs - peer.lostMs > endedKeptMs
    // The newer of the other records stay, because a process can return after membership has forgotten it.
    if (hasEnded || this.#peers.size > this.#listedCount + unlistedMax / 2) this.#peers.delete(key)
  }

  /** Whether a process that membership does not list may be publishing behind a partition. */
  #mayBeRunning(peer: Peer, lostMs: number): boolean {
    const { directory, scheduler } = this.#deps
    if (!peer.mayPublish) return false
    if (this.#lostOf(peer)?.isGone === false) return true
    if (peer.wasListed || peer.state === 'gone' || peer.isRefusing) return false
    return !directory.isPresent(peer.nodeId) && scheduler.nowMs() - lostMs < unlistedCutOffMs
  }

  #move(peer: Peer, state: Peer['state']): void {
    const previous = peer.state
    if (previous === state) return
    peer.state = state
    if (previous === 'present' || state === 'present') this.#events.presenceChanged(peer)
    if (state === 'present') {
      if (!peer.mayPublish) return
      // It may have forgotten this node's topics.
      peer.confirmedVersion = -1
      peer.returns += 1
      peer.isRefusing = false
      peer.reportedMs = null
      return this.#events.gap('back', peer)
    }
    if (previous === 'present') {
      peer.lostMs = this.#deps.scheduler.nowMs()
      // Nobody saw the end of a process that a restart has replaced, so it may have run apart before.
      const isUnobserved = state === 'cutOff' || this.#deps.directory.isPresent(peer.nodeId)
      const mayHavePublished =
        peer.isPublisher || (this.#lostOf(peer)?.mayHaveRunApart ?? isUnobserved)
      if (peer.mayPublish && mayHavePublished) this.#report(peer, 'failed')
    } else this.#reportIfOwed(peer)
    // Passing on a reported departure would give it a later time at each hop.
    if (state === 'gone' && (previous === 'present' || peer.wasListed)) this.#recordDeparture(peer)
  }

  #recordDeparture({ nodeId, bootId, endedMs, reportedMs, isPublisher }: Peer): void {
    const atMs = (isPublisher ? endedMs : null) ?? reportedMs
    if (this.#isFirstRefresh || atMs === null) return
    const departure = [nodeId, bootId, atMs] as const
    this.revision += 1
    const recorded = {
      revision: this.revision,
      recordedMs: this.#deps.scheduler.nowMs(),
      departure,
    }
    this.#departures = [...this.#departures, recorded].slice(-reportedMax)
  }

  /** The process has most likely exited, so what it may have published until now is reported at once. */
  #markRefusing(peer: Peer): void {
    if (this.#isClosed || peer.state !== 'cutOff' || peer.isRefusing) return
    this.#reportIfOwed(peer)
    peer.isRefusing = true
    this.revision += 1
  }

  #isReminderDue(peer: Peer, nowMs: number): boolean {
    const { reportedMs, lostMs } = peer
    if (reportedMs === null) return true
    const hasStopped = nowMs - (this.#lostOf(peer)?.mayRunUntilMs ?? nowMs) > firstReminderMs
    const delayMs = Math.min(reportedMs - lostMs + firstReminderMs, reminderMaxMs)
    return hasStopped || nowMs - reportedMs >= delayMs
  }

  /** A process behind a partition can publish and then die there, and no event would follow those messages. */
  #reportIfOwed(peer: Peer): void {
    if (peer.mayPublish && this.#mayHaveRunSinceGap(peer))
      this.#report(peer, this.#deps.directory.isPresent(peer.nodeId) ? 'back' : 'failed')
  }

  #mayHaveRunSinceGap(peer: Peer): boolean {
    const { directory, scheduler } = this.#deps
    const lost = this.#lostOf(peer)
    if (lost === undefined && (peer.isRefusing || (directory.seesStrangers && !peer.wasListed)))
      return false
    if (peer.reportedMs === null) return lost?.mayHaveRunApart ?? true
    return (lost?.mayRunUntilMs ?? scheduler.nowMs()) - peer.reportedMs > sameFailureMs
  }

  #report(peer: Peer, reason: 'failed' | 'back'): void {
    // From now on, `cutOff` lists it.
    if (peer.reportedMs === null) this.revision += 1
    this.#events.gap(reason, peer)
    peer.reportedMs = this.#deps.scheduler.nowMs()
  }
}

function keyOf(nodeId: string, bootId: string): string {
  return `${nodeId}/${bootId}`
}
