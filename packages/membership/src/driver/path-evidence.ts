import { BoundedMap, type TableSizes } from '@nodosum/kernel'

/** After this many packets in a row that came only on a connection, UDP counts as blocked. */
const missedNeeded = 3

/**
 * A suspect has to leave this many packets of this node unanswered before UDP is doubted. Everybody hears of a
 * suspicion. If everybody then dialed a member that is only slow, the handshakes would make it fail.
 */
const unansweredNeeded = 3

/** A packet that was sent both ways may arrive this much earlier on the connection. */
const twinWithinMs = 2_000

/** How long a peer's report that it gets no UDP is valid. */
const reportValidMs = 30_000

/** Peers that are remembered. Beyond it the least recently heard one is forgotten. */
const peersMax = 4_096

interface Evidence {
  /** When the last packet of the peer arrived by UDP, or null. */
  udpMs: number | null
  /** Packets in a row that came only on a connection. */
  missed: number
  /** When the peer last reported that it gets no UDP from this node. */
  unheardMs: number
  /** What this node last reported to the peer. */
  toldUnheard: boolean
  /** Whether it became suspect since the last packet by UDP. */
  wasSuspect: boolean
  /** Packets that were sent to it since its last one by UDP. */
  unanswered: number
}

/**
 * Finds out whether UDP works between this node and each peer. Packets on a connection are sent by UDP
 * as well. So a packet that arrives only on the connection is evidence against UDP, and each packet by
 * UDP is proof for it.
 */
export class PathEvidence {
  readonly #peers = new BoundedMap<string, Evidence>(peersMax)

  countTables(tables: TableSizes): void {
    tables.add('gossip_paths', this.#peers)
  }

  /** A packet of this process arrived by UDP. */
  cameByUdp(bootId: string, nowMs: number): void {
    const peer = this.#of(bootId)
    peer.udpMs = nowMs
    peer.missed = 0
    peer.wasSuspect = false
    peer.unanswered = 0
    this.#peers.setNewest(bootId, peer)
  }

  /** A packet was sent to this process by UDP. */
  sentByUdp(bootId: string): void {
    this.#of(bootId).unanswered += 1
  }

  /** @param isUnheard whether the peer reports that it gets no UDP from this node */
  cameByConnection(bootId: string, nowMs: number, isUnheard: boolean): void {
    const peer = this.#of(bootId)
    if (peer.udpMs === null || nowMs - peer.udpMs > twinWithinMs) peer.missed += 1
    peer.unheardMs = isUnheard ? nowMs : Number.NEGATIVE_INFINITY
  }

  /** The peer does not answer somebody. Perhaps only UDP is blocked. */
  suspected(bootId: string): void {
    this.#of(bootId).wasSuspect = true
  }

  /** Whether packets should also go over a connection, if there is one. */
  needsConnection(bootId: string, nowMs: number): boolean {
    const peer = this.#peers.get(bootId)
    if (peer === undefined || peer.udpMs === null) return true
    // The peer must also hear that its UDP packets arrive again.
    return peer.toldUnheard || this.isWorthDialing(bootId, nowMs)
  }

  /** Whether a connection should be opened for gossip. */
  isWorthDialing(bootId: string, nowMs: number): boolean {
    const peer = this.#peers.get(bootId)
    return peer !== undefined && (isDoubted(peer) || this.isBlocked(bootId, nowMs))
  }

  /** Whether UDP is blocked in at least one direction. */
  isBlocked(bootId: string, nowMs: number): boolean {
    const peer = this.#peers.get(bootId)
    if (peer === undefined) return false
    return peer.missed >= missedNeeded || nowMs - peer.unheardMs < reportValidMs
  }

  /** Whether to report to the peer that its UDP packets do not arrive. */
  isUnheard(bootId: string): boolean {
    const peer = this.#peers.get(bootId)
    return peer !== undefined && (isDoubted(peer) || peer.missed >= missedNeeded)
  }

  /** The report was sent over a connection. */
  told(bootId: string, isUnheard: boolean): void {
    this.#of(bootId).toldUnheard = isUnheard
  }

  #of(bootId: string): Evidence {
    let peer = this.#peers.get(bootId)
    if (peer === undefined) {
      peer = {
        udpMs: null,
        missed: 0,
        unheardMs: Number.NEGATIVE_INFINITY,
        toldUnheard: false,
        wasSuspect: false,
        unanswered: 0,
      }
      this.#peers.setNewest(bootId, peer)
    }
    return peer
  }
}

function isDoubted({ wasSuspect, unanswered }: Evidence): boolean {
  return wasSuspect && unanswered >= unansweredNeeded
}
