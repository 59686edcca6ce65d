import { type NodeId, NodosumError, type TableSizes, type TimerHandle } from '@nodosum/kernel'
import type { Environment } from '../service/environment.ts'
import { Peer } from './peer.ts'
import type { Departure } from './topic-wire.ts'

/** Maximum number of processes that are remembered although membership does not list them. */
const unlistedMax = 1_024

/** How long a process counts as present on the strength of its own status, until gossip lists it. */
const unlistedMs = 10_000

/** The delay before a `failed` gap is repeated. It doubles each time. */
const firstReminderMs = 15_000
const reminderMaxMs = 3_600_000

/** A port that refuses connections this soon after a failure is the same event, not a second gap. */
const sameFailureMs = 10

const departuresMax = 128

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
  /** The number of departures so far. */
  departureCount = 0
  #departures: readonly Departure[] = []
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

  /** Returns the departures after the first `count`. */
  departuresAfter(count: number): readonly Departure[] {
    return count >= this.departureCount ? [] : this.#departures.slice(count - this.departureCount)
  }

  /** Records a departure that a peer has reported. Returns false if this node knows the process. */
  addDeparted(nodeId: NodeId, bootId: string): boolean {
    if (nodeId === this.#deps.self || this.#peers.has(keyOf(nodeId, bootId))) return false
    if (this.#peers.size < this.#listedCount + unlistedMax / 2) {
      const peer = this.#add(nodeId, bootId)
      peer.state = 'gone'
      peer.wasListed = true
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
      else if (peer.state === 'present') this.#move(peer, 'cutOff')
    }
    this.#listedCount = listed.size
    this.#isFirstRefresh = false
    this.#timer?.cancel()
    this.#timer = null
    for (const [key, peer] of this.#peers) {
      if (listed.has(peer)) continue
      const leftMs = peer.wasListed ? 0 : peer.firstSeenMs + unlistedMs - scheduler.nowMs()
      if (leftMs > 0) this.#timer ??= scheduler.after(Math.ceil(leftMs), () => this.refresh())
      else {
        this.#move(peer, 'gone')
        // The newer records stay, because a process can return after membership has forgotten it.
        if (this.#peers.size > listed.size + unlistedMax / 2) this.#peers.delete(key)
      }
    }
    this.#events.refreshed()
  }

  /** Stops the reminders for a failed process whose port refuses connections. */
  exited(nodeId: NodeId, bootId: string): void {
    this.refresh()
    const peer = this.#peers.get(keyOf(nodeId, bootId))
    if (peer?.state === 'cutOff') this.#move(peer, 'gone')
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

  #move(peer: Peer, state: Peer['state']): void {
    const previous = peer.state
    if (previous === state) return
    const { directory, scheduler } = this.#deps
    peer.state = state
    peer.reminder?.cancel()
    if (previous === 'present' || state === 'present') this.#events.presenceChanged(peer)
    if (previous === 'present' && !peer.isLegacy && !this.#isFirstRefresh) {
      const departure = [peer.nodeId, peer.bootId, peer.endedMs ?? scheduler.nowMs()] as const
      this.#departures = [...this.#departures, departure].slice(-departuresMax)
      this.departureCount += 1
    }
    if (!peer.mayPublish) return
    if (state === 'present') {
      // It may have forgotten this node's topics.
      peer.confirmedVersion = -1
      this.#events.gap('back', peer)
    } else if (previous === 'present') {
      if (state === 'cutOff') this.#remind(peer, firstReminderMs)
      this.#events.gap('failed', peer)
      peer.lostMs = scheduler.nowMs()
    } else if (scheduler.nowMs() - peer.lostMs > sameFailureMs) {
      this.#events.gap(directory.isPresent(peer.nodeId) ? 'back' : 'failed', peer)
    }
  }

  /** A process behind a partition can publish and then die there, and no event would follow those messages. */
  #remind(peer: Peer, delayMs: number): void {
    peer.reminder = this.#deps.scheduler.after(delayMs, () => {
      this.refresh()
      if (peer.state !== 'cutOff' || !peer.mayPublish) return
      this.#remind(peer, Math.min(2 * delayMs, reminderMaxMs))
      this.#events.gap('failed', peer)
    })
  }
}

function keyOf(nodeId: string, bootId: string): string {
  return `${nodeId}/${bootId}`
}
