import type { NodeId } from '@nodosum/kernel'
import { rendezvousOwner } from '../routing/rendezvous.ts'
import type { Claims } from './claims.ts'
import type { EntryTable } from './entry-table.ts'
import type { Peer, Peers } from './peers.ts'
import type { StateHost, StateMember } from './types.ts'

interface StalenessDependencies {
  readonly host: StateHost
  readonly peers: Peers
  readonly table: EntryTable
  readonly claims: Claims
  readonly hasHandover: boolean
}

/** Invalidates the entries whose keys another node may have used without claiming them from this one. */
export class Staleness {
  readonly #deps: StalenessDependencies
  /** The boot ids of failed members. Bounded by the member list. */
  readonly #failed = new Map<NodeId, string>()
  /** The boot ids of members that last announced a drain. Bounded by the member list. */
  readonly #draining = new Map<NodeId, string>()
  #candidates: readonly NodeId[] = []
  #holders: readonly NodeId[] = []
  /** The other processes of the last view. One without this state never answers, so a pause discards the entries. */
  #witnesses: readonly Peer[] = []
  #wasCutOff = false
  /** The boot ids of the owners that have failed since a member last joined. */
  readonly #lostOwners = new Set<string>()
  #refutations = 0
  #activeMs: number
  #activeWallMs: number

  constructor(deps: StalenessDependencies) {
    this.#deps = deps
    const { environment, membership } = deps.host
    this.#activeMs = environment.scheduler.nowMs()
    this.#activeWallMs = environment.scheduler.wallMs()
    for (const { nodeId, bootId, state } of membership.members()) {
      if (state === 'failed') this.#failed.set(nodeId, bootId)
      if (state === 'draining') this.#draining.set(nodeId, bootId)
    }
    membership.onAway((durationMs) => deps.claims.wasAway(durationMs))
  }

  /** Detects a possible absence at once, because calls arrive before membership reports it. */
  checkAbsence(): void {
    const { host, claims } = this.#deps
    const nowMs = host.environment.scheduler.nowMs()
    const wallMs = host.environment.scheduler.wallMs()
    if (nowMs - this.#activeMs >= host.pauseMs) claims.paused(this.#witnesses)
    // Either the clock was set, or the machine was suspended, which stops the monotonic clock.
    else if (wallMs - this.#activeWallMs >= host.pauseMs) claims.doubt()
    // Peers that declared this node failed route to it again as soon as it refutes any accusation.
    const { refutations } = host.membership.counters
    if (refutations !== this.#refutations) claims.accused()
    this.#refutations = refutations
    this.#activeMs = nowMs
    this.#activeWallMs = wallMs
  }

  memberChanged({ nodeId, bootId, state, applications }: StateMember): void {
    const { host, peers, table, claims } = this.#deps
    if (nodeId === host.environment.self || !applications.includes(host.application)) return
    if (peers.denial(nodeId) !== null) return
    // A suspicion makes a draining member a candidate again, but it does not take its keys back.
    const wasDraining = this.#draining.get(nodeId) === bootId
    if (state === 'draining') this.#draining.set(nodeId, bootId)
    else if (state !== 'suspect') this.#draining.delete(nodeId)
    const hasFailed = state === 'failed' && !wasDraining && this.#candidates.includes(nodeId)
    // A member keeps using its keys while it is cut off, and needs no claim for that.
    const hasReturned =
      state !== 'failed' && state !== 'left' && this.#failed.get(nodeId) === bootId
    // A version without this state never claims, and may be gone by the time that this node learns of it.
    if (hasFailed || hasReturned || !applications.includes(peers.channelId)) {
      const view = [...this.#candidates, nodeId]
      table.invalidateWhere(({ key }) => rendezvousOwner(key, view) === nodeId)
    }
    if (state === 'failed') {
      this.#failed.set(nodeId, bootId)
      // A member that had drained owns no keys, wherever it runs.
      if (!wasDraining) this.#lostOwners.add(bootId)
      this.#wasCutOff ||= host.environment.directory.isCutOff?.() === true
    } else if (state !== 'left') {
      if (hasReturned) claims.doubt()
      // The processes that could report what happened on the other side may have been replaced.
      else if (!this.#holders.includes(nodeId) && this.#mayHaveHadRival()) claims.reset()
      this.#failed.delete(nodeId)
      if (!this.#holders.includes(nodeId)) {
        this.#wasCutOff = false
        this.#lostOwners.clear()
      }
    }
    // A process can return after it has left the member list.
    const lost = new Set(host.environment.directory.lost?.().map((one) => one.bootId))
    for (const peer of this.#failed)
      if (!peers.isKnown(peer) && !lost.has(peer[1])) this.#failed.delete(peer[0])
  }

  /**
   * Called with the view of a peer that starts to pull. The members of that view have answered the peer, so one
   * that has failed here has returned. By the time this node learns of that, the entries would have moved.
   */
  checkPeerView(view: readonly string[]): void {
    const { host, table } = this.#deps
    const { self } = host.environment
    const owners = [self, ...[...this.#failed.keys()].filter((node) => view.includes(node))]
    if (owners.length > 1) table.invalidateWhere(({ key }) => rendezvousOwner(key, owners) !== self)
  }

  /** Whether another owner may have run on the other side of a partition. */
  #mayHaveHadRival(): boolean {
    if (!this.#wasCutOff) return false
    const lost = this.#deps.host.environment.directory.lost?.() ?? []
    // Any process that outlived the contact can have let a new owner join it.
    if (lost.some((one) => one.mayHaveRunApart && !one.isGone)) return true
    const ended = new Set(lost.filter((one) => !one.mayHaveRunApart).map((one) => one.bootId))
    return [...this.#lostOwners].some((bootId) => !ended.has(bootId))
  }

  /** Discards the entries that have moved and will not be handed over. Returns whether the view has changed. */
  checkView(): boolean {
    const { host, peers, table, hasHandover } = this.#deps
    const { candidates, holders } = peers
    if (candidates === this.#candidates) return false
    const { self } = host.environment
    // The announcement of an undrain also overrides a failure report.
    if (candidates.includes(self) && !this.#candidates.includes(self)) this.#deps.claims.suspend()
    const isSame = candidates.join() === this.#candidates.join()
    this.#candidates = candidates
    this.#holders = holders
    this.#witnesses = peers.others([...new Set([...candidates, ...holders])])
    if (isSame || (hasHandover && candidates.every((node) => holders.includes(node)))) return true
    for (const entry of table.values()) {
      const owner = rendezvousOwner(entry.key, candidates)
      if (owner === self) continue
      // An owner without this state uses the key at once, and does not wait for an `unload`.
      if (owner !== undefined && !holders.includes(owner)) table.invalidate(entry)
      else if (!hasHandover && !entry.isLocked) table.abandon(entry)
    }
    return true
  }
}
