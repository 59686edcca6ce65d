import type { Clock } from '@nodosum/kernel'

/** How long a crashed job waits for the jobs before it. */
const settleMs = 1_200
/** Crashed jobs may start until a pause is this old. With `aloneMs`, it therefore lasts under three seconds. */
const startsMs = 1_700
/** How long a crashed job runs before other jobs start beside it. */
const aloneMs = 1_000
/** The time between pauses, as a multiple of the last one. */
const resumeFactor = 2

type Runs = Iterable<{ readonly startedMs: number }>

/**
 * Times the pauses in which a crashed job starts without the jobs that have not crashed. It is their slots that are
 * withheld, because a crash costs a job its attempt from the moment of its claim.
 */
export class CrashPause {
  readonly #clock: Clock
  /** When a job was first held back. Null between pauses. */
  #sinceMs: number | null = null
  #resumedUntilMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Decides whether the jobs that have not crashed get slots, and begins or ends a pause accordingly. */
  admitsOthers(crashed: { runs: Runs; hasSlot: boolean; isNext: boolean }): boolean {
    const nowMs = this.#clock.nowMs()
    const pausedMs = nowMs - (this.#sinceMs ?? nowMs)
    const isAwaited = crashed.isNext && nowMs >= this.#resumedUntilMs && pausedMs < startsMs
    if (isAwaited || crashed.hasSlot || startedAfter(crashed.runs, nowMs - aloneMs)) {
      this.#sinceMs ??= nowMs
      return false
    }
    if (this.#sinceMs !== null) this.#resumedUntilMs = nowMs + resumeFactor * pausedMs
    this.#sinceMs = null
    return true
  }

  /** @param others their `runs` are those that cannot afford a crash */
  admitsCrashed(others: { runs: Runs; hasSlot: boolean; isWanted: boolean }): boolean {
    const nowMs = this.#clock.nowMs()
    if (!others.isWanted) this.#sinceMs = null
    else if (nowMs < this.#resumedUntilMs) return false
    const pausedMs = nowMs - (this.#sinceMs ?? nowMs)
    if (pausedMs >= settleMs) return pausedMs < startsMs
    return !others.hasSlot && !startedAfter(others.runs, nowMs - settleMs)
  }
}

function startedAfter(runs: Runs, atMs: number): boolean {
  for (const { startedMs } of runs) if (startedMs > atMs) return true
  return false
}
