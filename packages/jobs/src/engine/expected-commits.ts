import type { Scheduler, TimerHandle } from '@nodosum/kernel'

const delayMinMs = 2
/** The jobs of longer transactions, and any beyond this many, are left to the regular polls. */
const expectedMs = 500
const expectedMax = 1_024

/** Repeats a queue's claims, with backoff, until the jobs of open transactions have appeared. */
export class ExpectedCommits {
  readonly #scheduler: Scheduler
  readonly #retry: (count: number) => void
  /** When each expected job was announced, oldest first. */
  #sinceMs: number[] = []
  #timer: TimerHandle | null = null

  constructor(scheduler: Scheduler, retry: (count: number) => void) {
    this.#scheduler = scheduler
    this.#retry = retry
  }

  /** Whether a retry is scheduled. */
  get isWaiting(): boolean {
    return this.#timer !== null
  }

  add(count: number): void {
    const length = Math.min(expectedMax, this.#sinceMs.length + count)
    while (this.#sinceMs.length < length) this.#sinceMs.push(this.#scheduler.nowMs())
  }

  /** Call after each claim. It is taken to have found the newest jobs, so that rolled-back ones age out. */
  claimed(count: number): void {
    if (this.#sinceMs.length === 0) return
    const nowMs = this.#scheduler.nowMs()
    const left = this.#sinceMs.filter(
      (ms, index, all) => index < all.length - count && nowMs - ms < expectedMs,
    )
    this.clear()
    this.#sinceMs = left
    const newestMs = left.at(-1)
    if (newestMs === undefined) return
    this.#timer = this.#scheduler.after(Math.max(delayMinMs, (nowMs - newestMs) / 2), () => {
      this.#timer = null
      this.#retry(left.length)
    })
  }

  clear(): void {
    this.#sinceMs = []
    this.#timer?.cancel()
    this.#timer = null
  }
}
