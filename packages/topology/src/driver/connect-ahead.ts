import type { NodeId, Scheduler, TimerHandle } from '@nodosum/kernel'

export interface ConnectAheadDependencies {
  /** Whether a session with this member should still be opened. */
  readonly isWanted: (peer: NodeId) => boolean
  /** Opens a session. Never rejects. */
  readonly open: (peer: NodeId) => Promise<void>
  readonly scheduler: Scheduler
}

/** More would fill the pool's dial queue, in which the dial of a call would then wait behind them. */
const concurrentDials = 2

/** A dial that takes this long lets the next one start, because its peer may be paused. */
const overdueMs = 1_000

/** The pause before a failed dial is repeated. One repeat passes a peer's brief refusal, and costs a blocked pair little. */
const repeatAfterMs = 2_000

/** Opens sessions in the background, so that the first call to a member does not wait for a handshake. */
export class ConnectAhead {
  readonly #deps: ConnectAheadDependencies
  /** The members to dial, and whether that dial is a repeat. */
  readonly #waiting = new Map<NodeId, boolean>()
  readonly #running = new Set<TimerHandle>()
  readonly #repeats = new Map<NodeId, TimerHandle>()
  #isClosed = false

  constructor(deps: ConnectAheadDependencies) {
    this.#deps = deps
  }

  add(peer: NodeId): void {
    this.#enqueue(peer, false)
  }

  close(): void {
    this.#isClosed = true
    this.#waiting.clear()
    for (const timer of [...this.#running, ...this.#repeats.values()]) timer.cancel()
  }

  #enqueue(peer: NodeId, isRepeat: boolean): void {
    if (this.#isClosed || !this.#deps.isWanted(peer)) return
    this.#waiting.set(peer, isRepeat)
    this.#startDials()
  }

  /** Each change of the view adds all members again, but no change may follow the dials of the last one to join. */
  #repeatIfFailed(peer: NodeId): void {
    if (this.#isClosed || this.#repeats.has(peer) || !this.#deps.isWanted(peer)) return
    const timer = this.#deps.scheduler.after(repeatAfterMs, () => {
      this.#repeats.delete(peer)
      this.#enqueue(peer, true)
    })
    this.#repeats.set(peer, timer)
  }

  #startDials(): void {
    const { isWanted, open, scheduler } = this.#deps
    for (const [peer, isRepeat] of this.#waiting) {
      if (this.#running.size === concurrentDials) return
      this.#waiting.delete(peer)
      if (!isWanted(peer)) continue
      const release = (): void => {
        timer.cancel()
        if (this.#running.delete(timer)) this.#startDials()
      }
      const timer = scheduler.after(overdueMs, release)
      this.#running.add(timer)
      void open(peer).then(() => {
        release()
        if (!isRepeat) this.#repeatIfFailed(peer)
      })
    }
  }
}
