import type { Random, Scheduler, TimerHandle } from '@nodosum/kernel'
import { afterListening } from '@nodosum/kernel/internal'
import type { Peer } from './peer.ts'

/** Up to this many peers, all go at once. */
const allAtOnceMax = 8

/** A peer that is overdue lets the next one go, because it may be paused. */
const brisk = { runningMax: 3, overdueMs: 200 }

/** While replies come late, the machines are busy, and to go on without them would only lengthen their queues. */
const patient = { runningMax: 1, overdueMs: 1_000 }

/**
 * Paces a node's first publish, which sends each peer a status, and a copy on a new lane. After a start, all nodes do so within
 * seconds. At full speed, calls would wait behind all that work, and time out (benchmark `shop-50`).
 */
export class Introductions {
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #onTurn: (peer: Peer) => void
  readonly #waiting = new Set<Peer>()
  readonly #running = new Map<Peer, TimerHandle>()
  #pace = brisk

  /** @param onTurn is called when a peer no longer `isAwaitingTurn` */
  constructor(
    { scheduler, random }: { scheduler: Scheduler; random: Random },
    onTurn: (peer: Peer) => void,
  ) {
    this.#scheduler = scheduler
    this.#random = random
    this.#onTurn = onTurn
  }

  begin(peers: readonly Peer[]): void {
    if (peers.length <= allAtOnceMax) return
    this.#pace = brisk
    for (const peer of this.#random.shuffle([...peers])) {
      peer.isAwaitingTurn = true
      this.#waiting.add(peer)
    }
    this.#advance()
  }

  /** Call it after each exchange with a peer. @param tookMs null if it has failed */
  ended(peer: Peer, tookMs: number | null): void {
    if (tookMs !== null) this.#pace = tookMs > brisk.overdueMs ? patient : brisk
    this.#running.get(peer)?.cancel()
    if (this.#running.delete(peer)) this.#advance()
  }

  /** Lets all go now, because something else is due to them. */
  flush(): void {
    for (const timer of this.#running.values()) timer.cancel()
    this.#running.clear()
    for (const peer of this.#waiting) this.#release(peer)
  }

  #advance(): void {
    const { runningMax, overdueMs } = this.#pace
    for (const peer of this.#waiting) {
      if (this.#running.size >= runningMax) return
      if (peer.isActive)
        this.#running.set(
          peer,
          afterListening(this.#scheduler, overdueMs, () => this.ended(peer, null)),
        )
      this.#release(peer)
    }
  }

  #release(peer: Peer): void {
    this.#waiting.delete(peer)
    peer.isAwaitingTurn = false
    this.#onTurn(peer)
  }
}
