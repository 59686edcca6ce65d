import type { Clock, NodeId } from '@nodosum/kernel'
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

const firstPageKeys = 40
const doublingsMax = 6
const doublingMs = { withCalls: 1_500, withoutCalls: 100 }
/** After this long, finishing before a drain's deadline matters more than the delay of calls. */
const gentleMs = 4_000
const pauseMaxMs = 15

/**
 * Sizes the pages of one pull. At full speed, a handover takes all the CPU of both nodes, and each call for a
 * moving key waits for two large pages.
 */
export class PullPace {
  readonly #clock: Clock
  readonly #startMs: number
  #pageStartMs: number
  #wasBulk = false

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.nowMs()
    this.#pageStartMs = this.#startMs
  }

  /** Returns the size of the next page. @param wanted undefined if no call has had to wait for this claim */
  nextPageKeys(wanted: readonly string[] | undefined): number {
    this.#pageStartMs = this.#clock.nowMs()
    const ageMs = this.#pageStartMs - this.#startMs
    // Waiting calls get every other page for themselves.
    this.#wasBulk = !(this.#wasBulk && wanted?.length && ageMs < gentleMs)
    if (!this.#wasBulk) return 1
    const periodMs = wanted === undefined ? doublingMs.withoutCalls : doublingMs.withCalls
    return Math.ceil(firstPageKeys * 2 ** Math.min(ageMs / periodMs, doublingsMax))
  }

  /** Returns how long to leave the CPU to the calls, none of which is waiting for a page. */
  pauseMs(wanted: readonly string[] | undefined): number {
    const nowMs = this.#clock.nowMs()
    if (wanted?.length !== 0 || nowMs - this.#startMs >= gentleMs) return 0
    return Math.min(Math.floor(nowMs - this.#pageStartMs), pauseMaxMs)
  }
}
