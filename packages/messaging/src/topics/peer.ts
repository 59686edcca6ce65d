import type { NodeId } from '@nodosum/kernel'

/** One process of a member, as a possible publisher and subscriber. A restart makes a new `Peer`. */
export class Peer {
  readonly nodeId: NodeId
  readonly bootId: string
  readonly firstSeenMs: number
  /** The URI in its certificate; null for this node, and until its first status. */
  identity: string | null = null
  /** `cutOff`: declared failed, but it may still be running and publishing. */
  state: 'present' | 'cutOff' | 'gone' = 'present'
  /** Whether membership has ever listed it. Its status can arrive before the gossip. */
  wasListed = false
  /** When it signed off. */
  endedMs: number | null = null
  /** The version of `topics`; -1 until its first status. */
  version = -1
  /** The topics to which it subscribes, each with the time of this node's last publish before it knew that. */
  topics: Map<string, number | null> = new Map()
  /** The topics on which it denies this node's messages. Only a client is told. */
  denied: readonly string[] = []
  /** Whether membership has reported its orderly exit. */
  hasLeft = false
  /** How often it has become present again. */
  returns = 0
  /** The latest version of this node's topics that it has confirmed since it last returned. */
  confirmedVersion = -1
  /** The version in this node's latest reply to it. It repeats its request until a reply arrives. */
  answeredVersion = -1
  /** The latest `PeerTable.revision` that it has confirmed. */
  confirmedRevision = 0
  /** The latest revision that this node has left to others to tell it. */
  relayedRevision = 0
  /** The latest revision that was news to it, or that it could not be told. It does not relay that one. */
  lackedRevision = 0
  /** Whether a `subscribe` has stopped waiting for its confirmation. */
  isLate = false
  /** Whether it has confirmed this node's sign-off. */
  hasConfirmedEnd = false
  /** Its latest `skipped` entry for each topic that this node uses. These have been reported already. */
  readonly skipped: Map<string, number> = new Map()
  isSyncing = false
  /** Whether this node's first publish has yet to reach it. Its messages wait until then. */
  isAwaitingTurn = false
  /** False while its latest status says that it has never published. */
  isPublisher = true
  /** Whether its status says that it can be given a filter. */
  takesFilters = false
  /** Whether a witness has reported that it publishes. */
  isWitnessed = false
  /** The time of the last gap since it was cut off. Null if there was none. */
  reportedMs: number | null = null
  /** When it was cut off. */
  lostMs: number
  /** Whether its port has refused a connection since then. */
  isRefusing = false

  constructor(nodeId: NodeId, bootId: string, nowMs: number) {
    this.nodeId = nodeId
    this.bootId = bootId
    this.firstSeenMs = nowMs
    this.lostMs = nowMs
  }

  get mayPublish(): boolean {
    return this.endedMs === null
  }

  /** Whether its status or a witness says that it publishes. Until its first status, `isPublisher` only assumes so. */
  get isKnownPublisher(): boolean {
    return this.isWitnessed || (this.version >= 0 && this.isPublisher)
  }

  /** Whether this node exchanges statuses with it. */
  get isActive(): boolean {
    return this.state === 'present' && this.mayPublish
  }
}
