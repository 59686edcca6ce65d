import type { Clock, HealthProblem } from '@nodosum/kernel'
import { fragileLevel } from '../engine/retry-policy.ts'
import { isolationMax } from './job-channel.ts'

/** How long a job runs apart from other crashed jobs: a second after one crash, and up to 125 s after four in a row. */
const probationMs = (crashes: number): number => 1_000 * 5 ** (crashes - 1)

/** Crashed jobs take turns for at least this long, which singles out a poison job among a few short ones. */
const turnsMinMs = 3_000
/** A turn has one more job for each `clearedPerStep` that have finished. */
const clearedPerStep = 64

/**
 * A crashed job lets the fragile ones finish for up to `beforeMs`, and then has its first `afterMs` without them.
 * Together with their trip through the queue, that delays them by less than three seconds.
 */
const fragilePause = { beforeMs: 1_500, afterMs: 1_000 }

/** Up to this level, the jobs have probably done nothing wrong. Their turns are over in seconds, so they go first. */
const briefLevelMax = 2
const rankOf = (level: number): number => Math.min(level, briefLevelMax + 1)
/** Health reports the isolation that lasts longer. */
const reportedMs = 10_000

/** One sender's request for slots, for jobs of one isolation level. */
export interface IsolatedDemand {
  readonly application: string
  readonly isolation: number
  readonly sinceMs: number
  readonly reserved: number
  /** Its jobs that have finished without a crash. */
  readonly cleared: number
}

interface Run {
  readonly application: string
  readonly level: number
  readonly startedMs: number
  readonly probationMs: number
}

const isFragile = ({ isolation }: IsolatedDemand): boolean => isolation === fragileLevel

/**
 * Keeps crashed jobs apart from each other, and briefly from fragile jobs, which have not crashed and cannot afford to.
 * It spans all applications of a node, because they share its process. Other jobs run beside any of these.
 */
export class CrashIsolation {
  readonly #clock: Clock
  readonly #onChange: () => void
  /** Both are bounded by the handler concurrency limits. */
  readonly #crashedRuns = new Set<Run>()
  readonly #fragileRuns = new Set<Run>()
  readonly #demands = new Set<IsolatedDemand>()
  /** The demands that are being held back, the oldest first. */
  readonly #waiting = new Set<IsolatedDemand>()
  /** Crashed and fragile jobs alternate while both are waiting. */
  #next: 'crashed' | 'fragile' = 'crashed'
  /** When a crashed job last finished that could not afford another crash. */
  #savedMs = Number.NEGATIVE_INFINITY

  /** @param onChange called when a demand that was held back may get slots, unless only time has passed */
  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock
    this.#onChange = onChange
  }

  /** Returns how many slots a demand may hold now. @param usual its share without isolation */
  request(demand: IsolatedDemand, usual: number): number {
    this.#demands.add(demand)
    if (!(isFragile(demand) ? this.admitsFragile() : this.#admitsCrashed(demand))) {
      this.#waiting.add(demand)
      return 0
    }
    this.withdraw(demand)
    // Their next turn may be seconds away.
    if (isFragile(demand)) return Number.POSITIVE_INFINITY
    if (!this.#takesTurns(demand)) return usual
    return demand.isolation === 1 ? 1 + Math.floor(demand.cleared / clearedPerStep) : 1
  }

  /** Gives up a demand's place in line. The slots that it holds still count. */
  withdraw(demand: IsolatedDemand): void {
    if (this.#waiting.delete(demand)) this.#onChange()
  }

  forget(demand: IsolatedDemand): void {
    this.#demands.delete(demand)
    this.withdraw(demand)
  }

  admitsFragile(): boolean {
    if (this.#demands.size + this.#crashedRuns.size === 0) return true
    if (this.#startedWithin(this.#crashedRuns, fragilePause.afterMs)) return false
    if (this.#reserving().some((other) => !isFragile(other))) return false
    return this.#next === 'fragile' || !this.#waitingCrashed().some((one) => this.#hasTurn(one))
  }

  /**
   * @param crashes how often in a row the job has crashed
   * @returns the function to call when the job has finished
   */
  started(application: string, level: number, crashes: number): () => void {
    const startedMs = this.#clock.nowMs()
    const run = { application, level, startedMs, probationMs: probationMs(crashes) }
    const runs = level === fragileLevel ? this.#fragileRuns : this.#crashedRuns
    runs.add(run)
    this.#next = level === fragileLevel ? 'crashed' : 'fragile'
    return () => {
      runs.delete(run)
      if (level === isolationMax) this.#savedMs = this.#clock.nowMs()
      if (this.#waiting.size > 0) this.#onChange()
    }
  }

  /** Names the applications whose crashed jobs are isolated for more than a few seconds. */
  problems(): HealthProblem[] {
    const isolated = [
      ...this.#waitingCrashed().filter(({ sinceMs }) => !this.#isWithin(sinceMs, reportedMs)),
      ...[...this.#crashedRuns].filter(
        (run) => run.probationMs > reportedMs && this.#isWithin(run.startedMs, run.probationMs),
      ),
    ]
    return [...new Set(isolated.map(({ application }) => application))].map((name) => ({
      title: `Jobs of ${name} are isolated after a crash`,
      detail: `jobs of ${name} that were running in a crash restart one at a time on this node`,
      remedy:
        'Find out why the worker exited. Isolation ends when these jobs have restarted. Jobs with a higher attempts or crashesMax restart together.',
      subject: { kind: 'queue', name },
    }))
  }

  #admitsCrashed(demand: IsolatedDemand): boolean {
    return (
      this.#hasTurn(demand) &&
      !this.#startedWithin(this.#fragileRuns, fragilePause.beforeMs) &&
      !this.#reserving().some(isFragile) &&
      (this.#next === 'crashed' || ![...this.#waiting].some(isFragile))
    )
  }

  /** Whether no other crashed job keeps this demand's jobs from starting. */
  #hasTurn(demand: IsolatedDemand): boolean {
    if (this.#obstacles(demand).length > 0) return false
    const { isolation } = demand
    let isOlder = true
    for (const other of this.#waitingCrashed()) {
      if (other === demand) isOlder = false
      const lead = rankOf(isolation) - rankOf(other.isolation)
      if (lead < 0 || (lead === 0 && !isOlder)) continue
      // Giving way does not help a demand that also waits for a third level.
      if (this.#obstacles(other).every((level) => level === isolation)) return false
    }
    return true
  }

  /** Returns the levels of the crashed jobs that are running or about to, and that a demand has to wait for. */
  #obstacles(demand: IsolatedDemand): number[] {
    const { isolation } = demand
    // The last level does not tell how often its jobs have crashed.
    const ownMs = probationMs(isolation === isolationMax ? 1 : isolation)
    const running = [...this.#crashedRuns].filter((run) =>
      this.#isWithin(run.startedMs, Math.max(run.probationMs, ownMs)),
    )
    const levels = [
      ...this.#reserving().map((other) => other.isolation),
      ...running.map((run) => run.level),
    ]
    const takesTurns = this.#takesTurns(demand)
    return levels.filter((level) => level !== fragileLevel && (level !== isolation || takesTurns))
  }

  /** Whether a demand's jobs are also kept apart from those of their own level. */
  #takesTurns({ isolation, sinceMs }: IsolatedDemand): boolean {
    if (isolation !== isolationMax)
      return this.#isWithin(sinceMs, Math.max(turnsMinMs, probationMs(isolation)))
    // Turns save only the jobs that finish before the poison job starts, so they end when none does.
    return [...this.#crashedRuns].every(
      (run) =>
        run.level !== isolationMax ||
        this.#isWithin(
          Math.max(run.startedMs, this.#savedMs),
          Math.max(turnsMinMs, run.probationMs),
        ),
    )
  }

  #reserving(): IsolatedDemand[] {
    return [...this.#demands].filter(({ reserved }) => reserved > 0)
  }

  #waitingCrashed(): IsolatedDemand[] {
    return [...this.#waiting].filter((demand) => !isFragile(demand))
  }

  #startedWithin(runs: ReadonlySet<Run>, ms: number): boolean {
    return [...runs].some(({ startedMs }) => this.#isWithin(startedMs, ms))
  }

  #isWithin(fromMs: number, ms: number): boolean {
    return this.#clock.nowMs() - fromMs < ms
  }
}
