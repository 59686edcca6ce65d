import { type NodeId, NodosumError, type TableSizes, type TimerHandle } from '@nodosum/kernel'
import type { Environment } from '../service/environment.ts'
import { Peer } from './peer.ts'
import type { CutOff, Departure } from './topic-wire.ts'

/** Maximum number of processes that are remembered although membership does not list them. */
const unlistedMax = 1_024

/** How long a process counts as present on the strength of its own status, until gossip lists it. */
const unlistedMs = 10_000

/** The delay before a `failed` gap is repeated. It doubles each time. */
const firstReminderMs = 15_000
const reminderMaxMs = 3_600_000

/** How long the gap is repeated for a process that membership never listed, and so cannot forget. */
const unlistedCutOffMs = 86_400_000

/** A port that refuses connections this soon after a failure is the same event, not a second gap. */
const sameFailureMs = 10

/** Maximum number of departures, and of cut-off processes, in a status. */
const reportedMax = 128

export interface PeerEvents {
  /** Messages of this process may have been missed. */
  gap(reason: 'failed' | 'back', peer: Peer): void
  /** The process has ceased to be present, or is present again. */
  presenceChanged(peer: Peer): void
  refreshed(): void
}

type PeerTableDependencies = Pick<Environment, 'directory' | 'scheduler' | 'self'>

/**
 * Follows the other processes through membership. Any process that disappears without signing off causes a
 * gap, because it may have accepted its very first publish just before.
 */
export class PeerTable {
  /** Increases with each change that subscribing peers must learn of. */
  revision = 0
  #departures: readonly { readonly revision: number; readonly departure: Departure }[] = []
  #isFirstRefresh = true
  readonly #peers = new Map<string, Peer>()
  readonly #deps: PeerTableDependencies
  readonly #events: PeerEvents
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

  /** Finds or adds the process that has sent a status. @throws `LIMIT_PENDING` */
  sender(nodeId: NodeId, bootId: string): Peer {
    const known = this.#peers.get(keyOf(nodeId, bootId))
    if (known !== undefined) return known
    if (this.#peers.size >= this.#listedCount + unlistedMax) {
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', 'too many unknown processes use topics')
    }
    const peer = this.#add(nodeId, bootId)
    this.refresh()
    return peer
  }

  departuresAfter(confirmed: number): Departure[] {
    return this.#departures
      .filter(({ revision }) => revision > confirmed)
      .map(({ departure }) => departure)
  }

  /** Returns the processes that were cut off most recently. */
  cutOff(): CutOff[] {
    return this.all
      .filter(({ state, mayPublish }) => state === 'cutOff' && mayPublish)
      .sort((one, other) => other.lostMs - one.lostMs)
      .slice(0, reportedMax)
      .map(({ nodeId, bootId, lostMs, isRefusing }) => [nodeId, bootId, lostMs, isRefusing])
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
    peer.isRefusing = isRefusing
    peer.state = this.#mayBeRunning(peer, lostMs) ? 'cutOff' : 'gone'
    if (peer.state === 'cutOff') {
      this.revision += 1
      this.#remind(peer)
    }
    return true
  }

  /** Compares the table with the directory. */
  refresh(): void {
    if (this.#isClosed) return
    const { directory, scheduler, self } = this.#deps
    const listed = new Set<Peer>()
    for (const { nodeId, bootId, state } of directory.processes?.() ?? []) {
      if (nodeId === self) continue
      const peer = this.#peers.get(keyOf(nodeId, bootId)) ?? this.#add(nodeId as NodeId, bootId)
      peer.wasListed = true
      listed.add(peer)
      if (state !== 'failed') this.#move(peer, state === 'left' ? 'gone' : 'present')
      else if (peer.state !== 'gone') this.#move(peer, peer.mayPublish ? 'cutOff' : 'gone')
    }
    this.#listedCount = listed.size
    this.#isFirstRefresh = false
    this.#timer?.cancel()
    this.#timer = null
    for (const [key, peer] of this.#peers) {
      if (listed.has(peer)) continue
      const isPresent = peer.state === 'present'
      const nowMs = scheduler.nowMs()
      const leftMs = isPresent && !peer.wasListed ? peer.firstSeenMs + unlistedMs - nowMs : 0
      if (leftMs > 0) this.#timer ??= scheduler.after(Math.ceil(leftMs), () => this.refresh())
      else if (this.#mayBeRunning(peer, isPresent ? nowMs : peer.lostMs)) this.#move(peer, 'cutOff')
      else {
        this.#move(peer, 'gone')
        // The newer records stay, because a process can return after membership has forgotten it.
        if (this.#peers.size > listed.size + unlistedMax / 2) this.#peers.delete(key)
      }
    }
    this.#events.refreshed()
  }

  /** Slows the reminders for a failed process whose port refuses connections. */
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
    for (const peer of this.#peers.values()) peer.reminder?.cancel()
  }

  #add(nodeId: NodeId, bootId: string): Peer {
    const peer = new Peer(nodeId, bootId, this.#deps.scheduler.nowMs())
    this.#peers.set(keyOf(nodeId, bootId), peer)
    return peer
  }

  /** Whether a process that membership does not list may be publishing behind a partition. */
  #mayBeRunning(peer: Peer, lostMs: number): boolean {
    const { directory, scheduler } = this.#deps
    if (peer.wasListed || peer.state === 'gone' || !peer.mayPublish) return false
    return !directory.isPresent(peer.nodeId) && scheduler.nowMs() - lostMs < unlistedCutOffMs
  }

  #move(peer: Peer, state: Peer['state']): void {
    const previous = peer.state
    if (previous === state) return
    peer.state = state
    peer.reminder?.cancel()
    if (previous === 'present' || state === 'present') this.#events.presenceChanged(peer)
    // Passing on a reported departure would give it a later time at each hop.
    if (state === 'gone' && (previous === 'present' || peer.wasListed)) this.#recordDeparture(peer)
    if (!peer.mayPublish) return
    if (state === 'present') {
      // It may have forgotten this node's topics.
      peer.confirmedVersion = -1
      peer.isRefusing = false
      this.#events.gap('back', peer)
    } else if (previous === 'present') {
      this.#events.gap('failed', peer)
      peer.lostMs = this.#deps.scheduler.nowMs()
    } else this.#reportEnd(peer)
    if (state === 'cutOff') {
      this.revision += 1
      this.#remind(peer)
    }
  }

  #recordDeparture({ nodeId, bootId, endedMs, isLegacy }: Peer): void {
    if (isLegacy || this.#isFirstRefresh) return
    const departure = [nodeId, bootId, endedMs ?? this.#deps.scheduler.nowMs()] as const
    this.revision += 1
    this.#departures = [...this.#departures, { revision: this.revision, departure }].slice(
      -reportedMax,
    )
  }

  /** The process has most likely exited, but a firewall or a stopped proxy refuses connections too. */
  #markRefusing(peer: Peer): void {
    if (this.#isClosed || peer.state !== 'cutOff' || peer.isRefusing) return
    peer.isRefusing = true
    this.revision += 1
    this.#remind(peer)
    this.#reportEnd(peer)
  }

  #reportEnd(peer: Peer): void {
    const { directory, scheduler } = this.#deps
    if (scheduler.nowMs() - peer.lostMs > sameFailureMs)
      this.#events.gap(directory.isPresent(peer.nodeId) ? 'back' : 'failed', peer)
  }

  /** A process behind a partition can publish and then die there, and no event would follow those messages. */
  #remind(peer: Peer): void {
    const { scheduler } = this.#deps
    const doubledMs = Math.ceil(scheduler.nowMs() - peer.lostMs) + firstReminderMs
    const delayMs = peer.isRefusing ? reminderMaxMs : Math.min(doubledMs, reminderMaxMs)
    peer.reminder?.cancel()
    peer.reminder = scheduler.after(delayMs, () => {
      this.refresh()
      if (peer.state !== 'cutOff') return
      this.#remind(peer)
      this.#events.gap('failed', peer)
    })
  }
}

function keyOf(nodeId: string, bootId: string): string {
  return `${nodeId}/${bootId}`
}
