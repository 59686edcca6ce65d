import type { Clock, NodeId } from '@nodosum/kernel'
import type { Cursor } from './handover.ts'
import type { Peer } from './peers.ts'

export interface PeerRecord {
  readonly boot: string
  /** The stamp of the peer's last claim that this node has accounted for. */
  seen: number
  /** Whether each of the two has accounted for the other's claims. */
  hasMet: boolean
  readonly sinceMs: number
  /**
   * Whether the peer has no key for which it ranks this node above itself. It gets none either for as long as this node
   * is in its view, and this node learns of an end of that: by a pull, or by an accusation that it must refute.
   */
  isClear: boolean
  /** Whether this node is clear for the peer: it has said so, and has had the peer in its view ever since. */
  isSelfClear: boolean
  /** Whether the peer has asked for its turn with a view that lacks this node, and so may take any of its keys. */
  hasOmittedSelf: boolean
  /** What the peer is told instead of `#completed`, because the claims since then have spared it. */
  completed: number | null
  pull: {
    readonly stamp: number
    readonly cursor: Cursor
    readonly untilMs: number
    /** The number of values in the latest page. */
    sent: number
  } | null
}

/** What this node's claims know of each peer's process. Bounded by the member list. */
export class PeerRecords {
  readonly byNode: Map<NodeId, PeerRecord> = new Map()
  readonly #clock: Clock
  /** The stamp of this node's last completed claim. */
  #completed = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  find([node, boot]: Peer): PeerRecord | undefined {
    const record = this.byNode.get(node)
    return record?.boot === boot ? record : undefined
  }

  /** Replaces the record of an earlier process of that node. */
  of(peer: Peer): PeerRecord {
    const record = this.find(peer) ?? {
      ...{ boot: peer[1], sinceMs: this.#clock.nowMs(), seen: 0, completed: null, pull: null },
      ...{ hasMet: false, isClear: false, isSelfClear: false, hasOmittedSelf: false },
    }
    this.byNode.set(peer[0], record)
    return record
  }

  /** A spared peer has lost no key to the claim, so it must not take it for one that has left it out. */
  complete({
    stamp,
    spared,
  }: {
    readonly stamp: number
    readonly spared: readonly NodeId[]
  }): void {
    if (this.#completed === stamp) return
    for (const [node, record] of this.byNode)
      record.completed = spared.includes(node) ? (record.completed ?? this.#completed) : null
    this.#completed = stamp
  }

  completedFor(peer: Peer): number {
    return this.find(peer)?.completed ?? this.#completed
  }
}
