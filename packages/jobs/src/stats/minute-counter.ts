const minutes = 15
const minuteMs = 60_000
const bucketMs = 5_000

export const windowMs: number = minutes * minuteMs

/** Counts the events of the last 15 minutes. Times come from a monotonic clock. */
export class MinuteCounter {
  /** Only the buckets with events, oldest first. */
  #buckets: { readonly startMs: number; lastMs: number; count: number }[] = []

  add(nowMs: number): void {
    const last = this.#buckets.at(-1)
    if (last !== undefined && nowMs - last.startMs < bucketMs) {
      last.lastMs = nowMs
      last.count += 1
      return
    }
    this.#buckets = this.#buckets.filter(({ lastMs }) => nowMs - lastMs < windowMs)
    this.#buckets.push({ startMs: nowMs, lastMs: nowMs, count: 1 })
  }

  /** Returns the count of each minute up to now, oldest first. */
  perMinute(nowMs: number): number[] {
    const counts = new Array<number>(minutes).fill(0)
    for (const { startMs, lastMs, count } of this.#buckets) {
      const index = minutes - 1 - Math.floor((nowMs - (startMs + lastMs) / 2) / minuteMs)
      if (index >= 0) counts[index] = (counts[index] ?? 0) + count
    }
    return counts
  }

  total(nowMs: number): number {
    return this.perMinute(nowMs).reduce((sum, count) => sum + count)
  }
}
