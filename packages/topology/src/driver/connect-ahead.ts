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

/** Opens sessions in the background, so that the first call to a member does not wait for a handshake. */
export class ConnectAhead {
  readonly #deps: ConnectAheadDependencies
  readonly #waiting = new Set<NodeId>()
  readonly #running = new Set<TimerHandle>()
  #isClosed = false

  constructor(deps: ConnectAheadDependencies) {
    this.#deps = deps
  }

  add(peer: NodeId): void {
    if (this.#isClosed || !this.#deps.isWanted(peer)) return
    this.#waiting.add(peer)
    this.#startDials()
  }

  close(): void {
    this.#isClosed = true
    this.#waiting.clear()
    for (const timer of this.#running) timer.cancel()
  }

  #startDials(): void {
    const { isWanted, open, scheduler } = this.#deps
    for (const peer of this.#waiting) {
      if (this.#running.size === concurrentDials) return
      this.#waiting.delete(peer)
      if (!isWanted(peer)) continue
      const release = (): void => {
        timer.cancel()
        if (this.#running.delete(timer)) this.#startDials()
      }
      const timer = scheduler.after(overdueMs, release)
      this.#running.add(timer)
      void open(peer).then(release)
    }
  }
}
