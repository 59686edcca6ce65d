/**
 * The keys of a node that is leaving. No other node has them, except the heirs that have pulled their share. A peer
 * whose share overlaps nobody else's therefore need not ask the rest of the cluster.
 */
export class Bequest {
  /** This node held the keys that it owned among these nodes. */
  readonly #held: readonly string[]
  /** Each peer that has pulled, with the nodes that were in all of its views. Bounded by the member list. */
  readonly #heirs = new Map<string, readonly string[]>()

  constructor(held: readonly string[]) {
    this.#held = held
  }

  /** Whether the peer gets from this node all keys that it gains because of it, if it also pulls from the other leavers. */
  covers(peer: string, view: readonly string[], leavers: readonly string[]): boolean {
    const asked = new Set([...view, ...leavers])
    if (!this.#held.every((node) => asked.has(node))) return false
    // Two nodes that are in each other's view never own the same key.
    return [...this.#heirs].every(
      ([heir, its]) => heir === peer || (view.includes(heir) && its.includes(peer)),
    )
  }

  pulled(peer: string, view: readonly string[]): void {
    this.#heirs.set(peer, this.#heirs.get(peer)?.filter((node) => view.includes(node)) ?? view)
  }

  hasHeir(peer: string): boolean {
    return this.#heirs.has(peer)
  }
}
