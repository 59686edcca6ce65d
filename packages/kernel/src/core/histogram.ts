import { invariant } from './invariant.ts'

/** The bucket counts of a histogram. */
export interface HistogramSnapshot {
  /** Inclusive upper bounds of the buckets, ascending. */
  readonly bounds: readonly number[]
  /** Non-cumulative counts. The last one is for values above all bounds. */
  readonly counts: readonly number[]
  readonly sum: number
}

/** Latency buckets, in milliseconds. */
export const latencyBoundsMs: readonly number[] = [
  0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000,
]

/** Buckets for connection and lane lifetimes, in milliseconds: one second to one week. */
export const lifetimeBoundsMs: readonly number[] = [
  1_000, 10_000, 60_000, 600_000, 3_600_000, 21_600_000, 86_400_000, 604_800_000,
]

/** Payload size buckets, in bytes. */
export const sizeBoundsBytes: readonly number[] = [
  64, 256, 1_024, 4_096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216,
]

/** A histogram with fixed buckets. `add` does not allocate, so it is safe on the hot path. */
export class Histogram {
  readonly #bounds: readonly number[]
  /** One count per bucket, then the overflow count, then the sum. */
  readonly #cells: Float64Array

  /** @param bounds inclusive upper bounds of the buckets, ascending */
  constructor(bounds: readonly number[]) {
    invariant(
      bounds.every((bound, index) => index === 0 || bound > (bounds[index - 1] as number)),
      'histogram bounds must be ascending',
    )
    this.#bounds = bounds
    this.#cells = new Float64Array(bounds.length + 2)
  }

  add(value: number, count = 1): void {
    const bounds = this.#bounds
    const cells = this.#cells
    let bucket = 0
    while (bucket < bounds.length && value > (bounds[bucket] as number)) bucket += 1
    cells[bucket] = (cells[bucket] as number) + count
    cells[bounds.length + 1] = (cells[bounds.length + 1] as number) + value * count
  }

  snapshot(): HistogramSnapshot {
    const counts = [...this.#cells]
    const sum = counts.pop() as number
    return { bounds: this.#bounds, counts, sum }
  }
}
