import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import type { OutgoingLane } from '../ports.ts'

const intervalMs = 4
/** Messages per interval from which writes are coalesced: 50,000 a second. */
const floodMin = 200

/**
 * Flushes the lanes of a flooding publisher once per interval, or after a turn without messages.
 * A write in every turn takes almost half of its CPU time (benchmark `nodosum-publish-bytes`).
 */
export class WriteCoalescer {
  readonly #scheduler: Scheduler
  /** At most one per feed. */
  readonly #corked: OutgoingLane[] = []
  #count = 0
  #sinceMs = 0
  #isFlood = false
  /** Whether a message was published since the last check. */
  #isBusy = false
  #check: TimerHandle | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Counts a message. Returns true if its lanes should be corked. */
  published(nowMs: number): boolean {
    this.#count += 1
    if (nowMs - this.#sinceMs >= intervalMs) {
      this.#isFlood = this.#count >= floodMin && nowMs - this.#sinceMs < 2 * intervalMs
      this.#sinceMs = nowMs
      this.#count = 0
      this.#uncork()
    }
    if (!this.#isFlood) return false
    this.#isBusy = true
    this.#check ??= this.#scheduler.immediate(this.#checkIdle)
    return true
  }

  cork(lane: OutgoingLane | undefined): void {
    if (lane?.cork?.()) this.#corked.push(lane)
  }

  close(): void {
    this.#check?.cancel()
    this.#uncork()
  }

  readonly #checkIdle = (): void => {
    this.#check = this.#isBusy ? this.#scheduler.immediate(this.#checkIdle) : null
    if (!this.#isBusy) this.#uncork()
    this.#isBusy = false
  }

  #uncork(): void {
    for (const lane of this.#corked.splice(0)) lane.uncork?.()
  }
}
