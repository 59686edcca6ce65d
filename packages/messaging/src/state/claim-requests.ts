import { type NodeId, NodosumError } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { type ClaimProgress, PullPace } from './claim-progress.ts'
import type { Handover } from './handover.ts'
import type { HeldKeys } from './held-keys.ts'
import { type Permission, type Prepare, type Pull, parsePage, parsePermission } from './messages.ts'
import type { PeerRecords } from './peer-records.ts'
import { isSameView, type Peer, type Peers } from './peers.ts'
import type { StateHost } from './types.ts'

/** One late answer can make a claim ask all peers again, so many peers get longer. */
const prepareTimeout = { minMs: 3_000, perPeerMs: 150, maxMs: 10_000 }
/** For members that have not announced the state, and most likely do not have it. */
const probeTimeoutMs = 1_000
/** Long, because the values in a reply that comes too late are lost. */
export const pullTimeoutMs = 30_000
/** Up to this many owners, asking all costs little. */
export const smallClusterMax = 8
/** Among more, a first claim asks a peer with another member list again after these pauses. */
const gossipPausesMs = [100, 200, 400]
/** A pull of this many pages is finished even if the members change. */
const shortPullPages = 2

export interface Claim {
  readonly stamp: number
  /** Whether this node has never pulled. */
  readonly isFirst: boolean
  /** The owners among which it takes this node's keys. Set when it starts to pull. */
  view: readonly NodeId[]
  /** The peers that have confirmed with their grant that they are clear. */
  readonly confirmed: Set<NodeId>
  /** The peers that it does not pull from, because they are clear. Set when it starts to pull. */
  spared: readonly NodeId[]
  /** The peers whose claims run alongside. They must still be in its view when it starts to pull. */
  readonly alongside: Set<NodeId>
  /** Null until every peer has granted the claim. */
  pulling: ClaimProgress | null
  /** Set when the claim's values cannot be trusted. */
  isVoid: boolean
  /** Set when the peers must be asked again before any key is used. */
  isOutdated: boolean
  /** Set when the claim of a peer has had to wait for this one. */
  isBlocking: boolean
  readonly ended: Promise<void>
}

interface RequestDependencies {
  readonly host: StateHost
  readonly peers: Peers
  readonly handover: Handover
  readonly records: PeerRecords
  readonly held: HeldKeys
  isRunning(claim: Claim): boolean
  isNeeded(): boolean
  isClosed(): boolean
  granted(peer: Peer, reply: Permission): void
  /** Is told why the claim is delayed. */
  hindered(error: unknown): void
  /** Called after a page that is not the last. */
  progressed(): void
}

/** The requests that this node's claims send to a peer. */
export class ClaimRequests {
  readonly #deps: RequestDependencies

  constructor(deps: RequestDependencies) {
    this.#deps = deps
  }

  /** Only exchanges the completed claims. A stamp of 0 precedes every claim, so the peer does not defer its answer for its turn. */
  async check(peer: Peer): Promise<Permission> {
    const query = this.#prepareOf({ stamp: 0 }, peer)
    return parsePermission(await this.#deps.peers.request(peer, query, this.#prepareTimeoutMs))
  }

  /** Finds members whose state is so new that gossip has not announced it here yet. */
  async probe(claim: Claim): Promise<void> {
    const { peers, host } = this.#deps
    const members = host.membership.members().map(({ nodeId }) => nodeId)
    const silent = members.filter((node) => !peers.isAbsent(node) && !peers.holders.includes(node))
    await Promise.all(
      peers.others(silent).map(async (peer) => {
        const reply = await peers
          .request(peer, this.#prepareOf(claim, peer), probeTimeoutMs)
          .catch(() => null)
        if (reply !== null && !peers.holders.includes(peer[0])) throw viewsDiffer(peer[0])
      }),
    )
  }

  #prepareOf({ stamp }: Pick<Claim, 'stamp'>, peer: Peer): Prepare {
    return {
      type: 'prepare',
      boot: this.#deps.host.environment.bootId,
      stamp,
      completed: this.#deps.records.completedFor(peer),
    }
  }

  /** Resolves when the peer has granted the claim. */
  async prepare(claim: Claim, peer: Peer): Promise<void> {
    const { peers, host } = this.#deps
    const [node, boot] = peer
    // Gossip reaches some peer late in most starts, and starting over would ask all the others again.
    const pausesMs =
      !claim.isFirst || peers.holders.length <= smallClusterMax ? [] : [...gossipPausesMs]
    while (this.#deps.isRunning(claim)) {
      const request = { ...this.#prepareOf(claim, peer), view: peers.candidates }
      const reply = await this.#ask(claim, peer, request)
      if (reply === null || reply.answer === 'wait') continue
      if (reply.answer === 'granted' && reply.boot === boot) {
        if (reply.isShared) claim.alongside.add(node)
        if (reply.isClear) claim.confirmed.add(node)
        this.#deps.granted(peer, reply)
        // Two nodes that join at once learn of each other here.
        if ((reply.peers as readonly Peer[]).every((other) => this.#knowsOf(other))) return
      }
      const pauseMs = pausesMs.shift()
      if (pauseMs === undefined || this.#deps.isClosed()) throw viewsDiffer(node)
      await sleep(host.environment.scheduler, pauseMs)
    }
  }

  /** Returns null if the peer is only late. Asking all again instead would keep a starved node from ever finishing. */
  async #ask(claim: Claim, peer: Peer, request: Prepare): Promise<Permission | null> {
    const { peers, host } = this.#deps
    const [startMs, timeoutMs] = [host.environment.scheduler.nowMs(), this.#prepareTimeoutMs]
    try {
      return parsePermission(await peers.request(peer, request, timeoutMs))
    } catch (error) {
      const isLate = host.environment.scheduler.nowMs() - startMs >= timeoutMs / 2
      const mayGoOn = !claim.isBlocking && !claim.isOutdated && this.#deps.isNeeded()
      const isPresent = peers.isKnown(peer) && !peers.isAbsent(peer[0])
      if (!isLate || !mayGoOn || !isPresent || peers.holders.length <= smallClusterMax) throw error
      this.#deps.hindered(error)
      return null
    }
  }

  get #prepareTimeoutMs(): number {
    const { minMs, perPeerMs, maxMs } = prepareTimeout
    return Math.min(Math.max(minMs, perPeerMs * this.#deps.peers.holders.length), maxMs)
  }

  #knowsOf(peer: Peer): boolean {
    const { peers } = this.#deps
    return peers.isKnown(peer) && (peers.holders.includes(peer[0]) || peers.isAbsent(peer[0]))
  }

  /** @param bytesMax 0 if no value may move */
  async pull(claim: Claim, peer: Peer, progress: ClaimProgress, bytesMax: number): Promise<void> {
    const { peers, handover, host } = this.#deps
    const pull: Omit<Pull, 'stored'> = {
      type: 'pull',
      boot: host.environment.bootId,
      stamp: claim.stamp,
      view: claim.view,
      bytesMax,
      takesPieces: true,
      ...(handover.isEmpty && { isClear: true }),
    }
    if (pull.isClear && claim.view.includes(peer[0])) {
      this.#deps.records.of(peer).isSelfClear = true
      // The peer may now take its keys without a pull.
      this.#deps.held.yieldTo(peer[0])
    }
    const pace = new PullPace(host.environment.scheduler)
    let stored = 0
    for (let pages = 0; !claim.isVoid; pages++) {
      // The claims for a new view would otherwise wait for the rest of this one, and their calls too.
      const isAbandoned = pages >= shortPullPages && !isSameView(claim.view, peers.candidates)
      if (isAbandoned) claim.isOutdated = true
      // A node without the right is pulled from, so that it keeps no stale entry, but it is told no key.
      const wanted = peers.denial(peer[0]) === null ? progress.wantedFrom(peer[0]) : undefined
      const request = {
        ...pull,
        stored,
        keysMax: pace.nextPageKeys(wanted),
        ...(wanted && { wanted }),
        ...(isAbandoned && { isAbandoned }),
      }
      const page = parsePage(await peers.request(peer, request, pullTimeoutMs))
      stored = await handover.take(peer[0], page, () => !claim.isVoid)
      progress.received(peer[0], wanted ?? [], page)
      if (peers.isKnown(peer) && !peers.isAbsent(peer[0]))
        this.#deps.records.of(peer).isClear = page.isLast && page.isClear === true
      if (page.isLast) return
      this.#deps.progressed()
      const pauseMs = pages < shortPullPages ? 0 : pace.pauseMs(progress.wantedFrom(peer[0]))
      if (pauseMs > 0) await sleep(host.environment.scheduler, pauseMs)
    }
  }
}

export function viewsDiffer(node: NodeId): NodosumError {
  return new NodosumError('ERR_NODOSUM_STATE_UNAVAILABLE', `${node} has a different member list`)
}
