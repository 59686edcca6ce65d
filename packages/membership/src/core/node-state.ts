import type { Random } from '@nodosum/kernel'
import type { MembershipOptions } from '../options.ts'
import type { ProtocolRange } from '../wire/packet-versions.ts'
import { encodeUpdate } from '../wire/update-codec.ts'
import { AckRate } from './ack-rate.ts'
import type { AdmissionControl } from './admission.ts'
import { type MembershipCounters, newCounters } from './counters.ts'
import { Dissemination, type Priority } from './dissemination.ts'
import type { Effect, MembershipSnapshot } from './effects.ts'
import type { Entry } from './entry.ts'
import { LocalHealth } from './local-health.ts'
import { addressOf } from './member.ts'
import { MemberTable } from './member-table.ts'
import { PacketQueue } from './packet-queue.ts'
import { ResponseDelays } from './response-delays.ts'
import { Timers } from './timers.ts'

/** Maximum number of joins queued for gossip. Other nodes learn of further joins through anti-entropy. */
const arrivalsMax = 32
/** Maximum addresses in a snapshot. */
const peersMax = 64

/** State shared by all components of the core. */
export class NodeState {
  /** Whether gossip alone can remove a running member. Gossip does not prove who asked. */
  acceptsGossipedRemoval: () => boolean = () => true
  readonly options: MembershipOptions
  readonly protocol: ProtocolRange
  readonly admission: AdmissionControl
  readonly self: Entry
  readonly table: MemberTable
  readonly broadcasts: Dissemination
  readonly packetQueue: PacketQueue
  readonly timers: Timers = new Timers()
  readonly health: LocalHealth = new LocalHealth()
  readonly answers: AckRate = new AckRate()
  readonly delays: ResponseDelays
  readonly counters: MembershipCounters = newCounters()
  /** The last cluster snapshot saved by this process or an earlier one. */
  former: MembershipSnapshot | null = null
  /** One random generator per purpose, so that using one does not change the sequence of another. */
  readonly random: { readonly targets: Random; readonly jitter: Random }

  constructor(options: {
    cluster: string
    options: MembershipOptions
    protocol: ProtocolRange
    admission: AdmissionControl
    self: Entry
    random: Random
  }) {
    const { self } = options
    this.options = options.options
    this.protocol = options.protocol
    this.admission = options.admission
    this.self = self
    this.table = new MemberTable(self, options.options.membersMax)
    this.delays = new ResponseDelays(self, options.options)
    this.broadcasts = new Dissemination(options.options.newsMax)
    this.packetQueue = new PacketQueue(options.cluster, this)
    this.random = {
      targets: options.random.stream('targets'),
      jitter: options.random.stream('jitter'),
    }
  }

  push(effect: Effect): void {
    this.packetQueue.effects.push(effect)
  }

  /** Whether this node is one of the member's predecessors on the ring, which probe it while it is suspect. */
  watches(entry: Entry, watchers: number = this.options.watchers): boolean {
    return this.table.ring.before(entry, watchers).includes(this.self)
  }

  gossipState(entry: Entry, priority: Priority): void {
    this.broadcasts.enqueue(entry.nodeId, 'status', priority, encodeUpdate(entry.stateUpdate))
  }

  /** Gossips the record of a member. Returns false if too many are already queued. */
  gossipRecord(entry: Entry, priority: Priority): boolean {
    // If hundreds join at once, anti-entropy is cheaper than gossiping each of them.
    if (priority === 'alive' && this.broadcasts.waiting('alive') >= arrivalsMax) return false
    return this.broadcasts.enqueue(entry.nodeId, 'status', priority, encodeUpdate(entry.record))
  }

  /**
   * Asks the driver to save the epoch and the known peers. Until this node has joined a cluster, the peers
   * from the previous snapshot are kept.
   */
  persist(): void {
    const { epoch, state } = this.self
    if (this.packetQueue.formed) {
      const { present, size } = this.table
      const hasLeft = state === 'left'
      const peers = present.slice(0, peersMax).flatMap((entry) => addressOf(entry) ?? [])
      // When all nodes leave together, the last ones see a shrunken cluster, so keep the earlier size.
      const members = hasLeft ? Math.max(size, this.former?.members ?? 0) : size
      this.former = { epoch, peers: hasLeft ? [] : peers, members }
    }
    this.push({ kind: 'persist', snapshot: { peers: [], ...this.former, epoch } })
  }

  /** Adds up to 25 % of jitter either way, so that nodes do not synchronize. */
  jittered(ms: number): number {
    return ms * (0.75 + 0.5 * this.random.jitter.float())
  }
}
