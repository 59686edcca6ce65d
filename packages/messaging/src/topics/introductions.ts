import type { Random, Scheduler, TimerHandle } from '@nodosum/kernel'
import { afterListening } from '@nodosum/kernel/internal'
import type { Peer } from './peer.ts'

/** Up to this many peers, all go at once. */
const allAtOnceMax = 8

/** A peer that is overdue lets the next one go, because it may be paused. */
const brisk = { runningMax: 3, overdueMs: 200 }

/** The first peer goes alone, and shows which pace fits. */
const probing = { ...brisk, runningMax: 1 }

/** While replies come late, the machines are busy, and to go on without them would only lengthen their queues. */
const patient = { runningMax: 1, overdueMs: 1_000 }

/**
 * Even one peer at a time keeps a starved machine saturated. After a late turn, a node rests for a multiple of the time for which it
 * has waited for a CPU meanwhile. A distant peer or a long handler causes no such wait. `totalMs` bounds what this adds to a message's delay.
 */
const rest = { starvedMinMs: 50, perStarvedMs: 16, maxMs: 8_000, totalMs: 30_000 }

interface Turn {
  readonly timer: TimerHandle
  /** The thread's total when the turn began. */
  readonly starvedMs: number
}

/**
 * Paces a node's first publish, which sends each peer a status, and a copy on a new lane. After a start, all nodes do so within
 * seconds. At full speed, calls would wait behind all that work, and time out (benchmark `shop-50`).
 */
export class Introductions {
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #onTurn: (peer: Peer) => void
  readonly #waiting = new Set<Peer>()
  readonly #running = new Map<Peer, Turn>()
  #pace = brisk
  #resting: TimerHandle | null = null
  #restLeftMs = rest.totalMs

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
    this.#pace = probing
    for (const peer of this.#random.shuffle([...peers])) {
      peer.isAwaitingTurn = true
      this.#waiting.add(peer)
    }
    this.#advance()
  }

  /** Call it after each exchange with a peer. @param tookMs null if it has failed */
  ended(peer: Peer, tookMs: number | null): void {
    if (tookMs !== null) this.#pace = tookMs > brisk.overdueMs ? patient : brisk
    const turn = this.#running.get(peer)
    if (turn === undefined) return
    turn.timer.cancel()
    this.#running.delete(peer)
    if (this.#pace === probing) this.#pace = brisk
    if (tookMs === null || tookMs > brisk.overdueMs) this.#restAfter(turn)
    this.#advance()
  }

  /** Lets all go now, because something else is due to them. */
  flush(): void {
    this.#resting?.cancel()
    this.#resting = null
    for (const { timer } of this.#running.values()) timer.cancel()
    this.#running.clear()
    for (const peer of this.#waiting) this.#release(peer)
  }

  get #starvedMs(): number {
    return this.#scheduler.threadTimes?.()?.starvedMs ?? 0
  }

  #restAfter(turn: Turn): void {
    const starvedMs = this.#starvedMs - turn.starvedMs
    if (starvedMs < rest.starvedMinMs || this.#resting !== null || this.#waiting.size === 0) return
    const restMs = Math.min(rest.perStarvedMs * starvedMs, rest.maxMs, this.#restLeftMs)
    this.#pace = patient
    this.#restLeftMs -= restMs
    this.#resting = this.#scheduler.after(restMs, () => {
      this.#resting = null
      this.#advance()
    })
  }

  #advance(): void {
    if (this.#resting !== null) return
    const { runningMax, overdueMs } = this.#pace
    for (const peer of this.#waiting) {
      if (this.#running.size >= runningMax) return
      if (peer.isActive) {
        const timer = afterListening(this.#scheduler, overdueMs, () => this.ended(peer, null))
        this.#running.set(peer, { timer, starvedMs: this.#starvedMs })
      }
      this.#release(peer)
    }
  }

  #release(peer: Peer): void {
    this.#waiting.delete(peer)
    peer.isAwaitingTurn = false
    this.#onTurn(peer)
  }
}
