import type { NodeId } from '@nodosum/kernel'
import type { Peers } from './peers.ts'
import type { StateHost } from './types.ts'

/** Bounds the guess of how long a newcomer goes on pulling. */
const pullingMaxMs = 5_000

/** The new members of a large cluster, each of which must connect to all others before it takes its keys. */
export class Newcomers {
  readonly #environment: StateHost['environment']
  readonly #peers: Peers
  /** The last result of `serving`, and the two lists that it follows from. */
  #serving: Record<'candidates' | 'held' | 'nodes', readonly NodeId[]> | null = null
  #busyUntilMs = Number.NEGATIVE_INFINITY

  constructor({ environment }: StateHost, peers: Peers) {
    this.#environment = environment
    this.#peers = peers
  }

  /**
   * Returns the candidates without the newcomers that have not pulled from this node, whose keys would otherwise be out of use until then.
   *
   * @param held the nodes among which this one holds its keys
   */
  serving(candidates: readonly NodeId[], held: readonly NodeId[] | null): readonly NodeId[] {
    if (held === null || held === candidates) return candidates
    if (this.#serving?.candidates !== candidates || this.#serving.held !== held) {
      const isNew = (node: NodeId): boolean =>
        !held.includes(node) && this.#peers.holders.includes(node) && this.#goesFirst(node)
      const nodes = candidates.includes(this.#environment.self)
        ? candidates.filter((node) => !isNew(node))
        : candidates
      this.#serving = { candidates, held, nodes }
    }
    return this.#serving.nodes
  }

  /** Call it at a peer's first pull. Pulling from all members takes it about as long as it took to ask them. */
  pulled(node: NodeId, knownSinceMs: number): void {
    if (!this.#goesFirst(node)) return
    const nowMs = this.#environment.scheduler.nowMs()
    const untilMs = nowMs + Math.min(nowMs - knownSinceMs, pullingMaxMs)
    this.#busyUntilMs = Math.max(this.#busyUntilMs, untilMs)
  }

  /** Whether one of them is probably still claiming its keys. */
  areClaiming(held: readonly NodeId[] | null): boolean {
    const { candidates } = this.#peers
    if (this.serving(candidates, held).length < candidates.length) return true
    return this.#environment.scheduler.nowMs() < this.#busyUntilMs
  }

  #goesFirst(node: NodeId): boolean {
    return (this.#environment.directory.firstContactDelayMs?.(node) ?? 0) > 0
  }
}
