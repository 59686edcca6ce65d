import type { NodeId } from '@nodosum/kernel'
import { rendezvousOwner } from '../routing/rendezvous.ts'
import { isSameView, type Peers } from './peers.ts'
import type { StateHost } from './types.ts'

/**
 * The keys that this node has claimed and no peer has taken since. A newcomer is a member of a large cluster that has yet to
 * pull from this node. It first has to connect to all others, so this node goes on serving its keys until then.
 */
export class HeldKeys {
  readonly #environment: StateHost['environment']
  readonly #peers: Peers
  #view: readonly NodeId[] | null = null
  /** An earlier view whose keys are held too. It lacks the newcomers that `#view` has. */
  #earlier: readonly NodeId[] | null = null
  #isSuspended = false
  /** The last result of `serving`, and the two lists that it follows from. */
  #serving: Record<'candidates' | 'settled' | 'nodes', readonly NodeId[]> | null = null

  constructor({ environment }: StateHost, peers: Peers) {
    this.#environment = environment
    this.#peers = peers
  }

  /** This node holds the keys that it owns among these nodes. Null while it holds none. */
  get view(): readonly NodeId[] | null {
    return this.#isSuspended ? null : this.#view
  }

  /** Call it for a key that this node owns among `serving(candidates)`. */
  has(key: string, candidates: readonly NodeId[]): boolean {
    if (this.#isSuspended) return false
    if (this.#view === candidates && this.#earlier === null) return true
    return this.#owns(key, this.#view) || this.#owns(key, this.#earlier)
  }

  /** @param keepsEarlier false if a peer still had some keys of the earlier view */
  claimed(view: readonly NodeId[], keepsEarlier: boolean): void {
    this.#earlier = keepsEarlier ? (this.#earlier ?? this.#view) : null
    this.#view = view
    this.#isSuspended = false
    this.review()
  }

  /** Gives up the keys for which the node ranks above this one. */
  yieldTo(node: NodeId): void {
    if (this.#view?.includes(node) === false) this.#view = [...this.#view, node]
    if (this.#earlier?.includes(node) === false) this.#earlier = [...this.#earlier, node]
    this.review()
  }

  /** Holds no key until the next claim, but still knows the newcomers. */
  suspend(): void {
    this.#isSuspended = true
  }

  clear(): void {
    this.#view = null
    this.#earlier = null
  }

  /** Keeps the directory's own list where it can, so that a comparison of identities settles most questions. */
  review(): void {
    if (this.#view === null) return
    const { candidates } = this.#peers
    if (isSameView(this.#view, candidates)) this.#view = candidates
    if (!this.#view.some((node) => this.isNewcomer(node))) this.#earlier = null
  }

  isNewcomer(node: NodeId): boolean {
    if ((this.#earlier ?? this.#view)?.includes(node) !== false) return false
    const delayMs = this.#environment.directory.firstContactDelayMs?.(node) ?? 0
    return delayMs > 0 && this.#peers.holders.includes(node)
  }

  /** Returns the candidates without the newcomers. */
  serving(candidates: readonly NodeId[]): readonly NodeId[] {
    const settled = this.#earlier ?? this.#view
    if (settled === null || settled === candidates) return candidates
    if (this.#serving?.candidates !== candidates || this.#serving.settled !== settled) {
      const nodes = candidates.includes(this.#environment.self)
        ? candidates.filter((node) => !this.isNewcomer(node))
        : candidates
      this.#serving = { candidates, settled, nodes }
    }
    return this.#serving.nodes
  }

  #owns(key: string, view: readonly NodeId[] | null): boolean {
    return view !== null && rendezvousOwner(key, view) === this.#environment.self
  }
}
