import type { NodeId } from '@nodosum/kernel'
import { keyBytes, type Page } from './messages.ts'

/** Keeps a pull within the size of a control message. */
const wantedBytesMax = 96 * 1_024
/** Further keys are asked for once there is room, or wait for the end of the claim. */
const wantedMax = 65_536
/** Beyond this, released keys are forgotten, and asked for again when a call needs them. */
const releasedMax = 262_144

/** Lets calls use their keys while a long claim is still pulling the others. */
export class ClaimProgress {
  /** The keys that a call on a peer is still using. */
  readonly busy: Map<string, NodeId> = new Map()
  /** The keys that calls wait for, with the peers that have yet to give them up. */
  readonly #wanted = new Map<string, Set<NodeId>>()
  readonly #released = new Set<string>()
  readonly #unfinished: Set<NodeId>

  constructor(peers: readonly NodeId[]) {
    this.#unfinished = new Set(peers)
  }

  /** Whether every peer has given up the key. If not, the next pulls ask for it. */
  request(key: string): boolean {
    if (this.#released.has(key)) return !this.busy.has(key)
    if (!this.#wanted.has(key) && this.#wanted.size < wantedMax)
      this.#wanted.set(key, new Set(this.#unfinished))
    return false
  }

  /** Returns the keys for the next pull, or undefined if no call has had to wait for this claim. */
  wantedFrom(peer: NodeId): string[] | undefined {
    if (this.#wanted.size + this.#released.size === 0) return undefined
    const keys: string[] = []
    let bytes = 0
    for (const [key, peers] of this.#wanted) {
      if (!peers.has(peer)) continue
      bytes += keyBytes(key)
      if (bytes > wantedBytesMax) break
      keys.push(key)
    }
    return keys
  }

  /** Call this once the page's values are in the table. */
  received(peer: NodeId, wanted: readonly string[], page: Page): void {
    const served = wanted.slice(0, page.served ?? 0)
    for (const key of served) if (this.busy.get(key) === peer) this.busy.delete(key)
    for (const key of page.busy) this.busy.set(key, peer)
    if (page.isLast) this.#unfinished.delete(peer)
    if (this.#released.size >= releasedMax) this.#released.clear()
    for (const key of page.isLast ? this.#wanted.keys() : served) {
      const peers = this.#wanted.get(key)
      if (this.busy.get(key) === peer || !peers?.delete(peer) || peers.size > 0) continue
      this.#wanted.delete(key)
      this.#released.add(key)
    }
  }
}
