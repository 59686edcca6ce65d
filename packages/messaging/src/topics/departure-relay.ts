import type { Peer } from './peer.ts'

/**
 * Decides which subscribers this node tells of the processes that have departed. Usually all of them knew the process, so
 * it tells only the next one by boot id, which does the same. If any subscriber lacks what another knows, some node on
 * that ring finds that its next one does, and then tells all.
 */
export class DepartureRelay {
  readonly #bootId: string
  #subscribers: readonly Peer[] = []
  #next: Peer | undefined
  /** Every subscriber must confirm this revision. */
  #revisionForAll = 0

  constructor(bootId: string) {
    this.#bootId = bootId
  }

  /** Call it whenever the peers or their topics may have changed. */
  update(peers: readonly Peer[]): void {
    const precedes = (one: string, other: string): boolean =>
      one > this.#bootId === other > this.#bootId ? one < other : one > other
    this.#subscribers = peers.filter(({ isActive, topics }) => isActive && topics.size > 0)
    this.#next = this.#subscribers.reduce<Peer | undefined>(
      (next, peer) => (next === undefined || precedes(peer.bootId, next.bootId) ? peer : next),
      undefined,
    )
    this.#revisionForAll = Math.max(this.#revisionForAll, this.#next?.lackedRevision ?? 0)
  }

  owes(peer: Peer, revision: number): boolean {
    if (peer.topics.size === 0) return false
    return peer.confirmedRevision < (peer === this.#next ? revision : this.#revisionForAll)
  }

  /**
   * Call it with the outcome of each exchange, before the peer's `confirmedRevision` changes. Returns whether an
   * `update` is due.
   *
   * @param knewAll false if the exchange has failed, or the peer does not relay
   */
  told(peer: Peer, revision: number, knewAll: boolean): boolean {
    if (revision <= peer.confirmedRevision) return false
    if (!knewAll) peer.lackedRevision = revision
    else if (peer === this.#next)
      for (const one of this.#subscribers) one.relayedRevision = revision
    return !knewAll && peer === this.#next
  }
}
