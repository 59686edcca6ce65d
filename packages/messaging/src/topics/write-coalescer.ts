import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import type { OutgoingLane } from '../ports.ts'

const intervalMs = 4
/** Messages per interval from which writes are coalesced: 50,000 a second. */
const floodMin = 200

/**
 * Flushes the lanes of a flooding publisher once per interval instead of once per event loop turn. Socket
 * writes otherwise take almost half of its CPU time (benchmark `nodosum-publish-bytes`).
 */
export class WriteCoalescer {
  readonly #scheduler: Scheduler
  /** At most one per feed. */
  readonly #corked: OutgoingLane[] = []
  #count = 0
  #sinceMs = 0
  #timer: TimerHandle | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Counts a message. Returns true if its lanes should be corked. */
  published(nowMs: number): boolean {
    this.#count += 1
    if (this.#timer !== null) return true
    if (nowMs - this.#sinceMs >= intervalMs) {
      this.#sinceMs = nowMs
      this.#count = 1
    }
    if (this.#count >= floodMin) this.#flush()
    return false
  }

  cork(lane: OutgoingLane | undefined): void {
    if (lane?.cork?.()) this.#corked.push(lane)
  }

  close(): void {
    this.#timer?.cancel()
    this.#count = 0
    this.#flush()
  }

  readonly #flush = (): void => {
    this.#timer = this.#count >= floodMin ? this.#scheduler.after(intervalMs, this.#flush) : null
    this.#count = 0
    for (const lane of this.#corked.splice(0)) lane.uncork?.()
  }
}
