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
    return perMinute(this.ages(nowMs), 0)
  }

  total(nowMs: number): number {
    return this.perMinute(nowMs).reduce((sum, count) => sum + count)
  }

  ages(nowMs: number): CountsByAge {
    return this.#buckets
      .map(
        ({ startMs, lastMs, count }) =>
          [Math.floor(nowMs - (startMs + lastMs) / 2), count] as const,
      )
      .filter(([ageMs]) => ageMs < windowMs)
  }
}

/** The events of a counter, in a form that does not depend on its process's clock. */
export type CountsByAge = readonly (readonly [ageMs: number, count: number])[]

/** Returns the count of each minute, oldest first. @param elapsedMs the time since the ages were taken */
export function perMinute(ages: CountsByAge, elapsedMs: number): number[] {
  const counts = new Array<number>(minutes).fill(0)
  for (const [ageMs, count] of ages) {
    const index = minutes - 1 - Math.floor((ageMs + elapsedMs) / minuteMs)
    if (index >= 0) counts[index] = (counts[index] ?? 0) + count
  }
  return counts
}
