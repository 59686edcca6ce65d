import type { Clock, HealthProblem } from '@nodosum/kernel'
import { fragileLevel } from '../engine/retry-policy.ts'
import { CrashPause } from './crash-pause.ts'
import { isolationMax } from './job-channel.ts'

/** How long a job runs apart from other crashed jobs: a second after one crash, and up to 125 s after four in a row. */
const probationMs = (crashes: number): number => 1_000 * 5 ** (crashes - 1)

/** Crashed jobs take turns for at least this long, which singles out a poison job among a few short ones. */
const turnsMinMs = 3_000
/** A turn has one more job for each `clearedPerStep` that have finished. */
const clearedPerStep = 64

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
  readonly isWanted: boolean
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

const holdsSlot = ({ reserved }: IsolatedDemand): boolean => reserved > 0

export const isCrashed = (level: number): boolean => level !== 0 && level !== fragileLevel

/**
 * Keeps crashed jobs apart from each other, and briefly from the applications that may have fragile jobs, which have
 * not crashed and cannot afford to. It spans all applications of a node, because they share its process.
 */
export class CrashIsolation {
  readonly #clock: Clock
  readonly #onChange: () => void
  /** Both are bounded by the handler concurrency limits. */
  readonly #crashedRuns = new Set<Run>()
  readonly #fragileRuns = new Set<Run>()
  readonly #demands = new Set<IsolatedDemand>()
  /** The demands for jobs that have not crashed, if some may be fragile. */
  readonly #guarded = new Set<IsolatedDemand>()
  /** The demands for crashed jobs that are being held back, the oldest first. */
  readonly #waiting = new Set<IsolatedDemand>()
  readonly #pause: CrashPause
  /** When the turns of the last level began, or last let a job finish. */
  #savedMs = Number.NEGATIVE_INFINITY

  /** @param onChange called when a demand that was held back may get slots, unless only time has passed */
  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock
    this.#onChange = onChange
    this.#pause = new CrashPause(clock)
  }

  /** Returns how many slots a demand may hold now. @param usual its share without isolation */
  request(demand: IsolatedDemand, usual: number): number {
    if (!isCrashed(demand.isolation)) return this.#admitsGuarded(demand) ? usual : 0
    this.#demands.add(demand)
    if (!this.#admitsCrashed(demand)) {
      this.#waiting.add(demand)
      return 0
    }
    this.withdraw(demand)
    if (!this.#takesTurns(demand)) return usual
    return demand.isolation === 1 ? 1 + Math.floor(demand.cleared / clearedPerStep) : 1
  }

  /** Gives up a demand's place in line. The slots that it holds still count. */
  withdraw(demand: IsolatedDemand): void {
    if (this.#waiting.delete(demand)) this.#onChange()
  }

  forget(demand: IsolatedDemand): void {
    this.#demands.delete(demand)
    this.#guarded.delete(demand)
    this.withdraw(demand)
  }

  /**
   * Call for a job that has crashed or is fragile.
   *
   * @param crashes how often in a row it has crashed
   * @returns the function to call when it has finished
   */
  started(application: string, level: number, crashes: number): () => void {
    const startedMs = this.#clock.nowMs()
    const run = { application, level, startedMs, probationMs: probationMs(crashes) }
    const runs = isCrashed(level) ? this.#crashedRuns : this.#fragileRuns
    if (level === isolationMax && this.#lastLevelRuns().length === 0) this.#savedMs = startedMs
    runs.add(run)
    return () => {
      runs.delete(run)
      if (level === isolationMax && this.#isWithin(startedMs, run.probationMs))
        this.#savedMs = this.#clock.nowMs()
      if (this.#waiting.size > 0 || isCrashed(level)) this.#onChange()
    }
  }

  /** Names the applications whose crashed jobs are isolated for more than a few seconds. */
  problems(): HealthProblem[] {
    const isolated = [
      ...[...this.#waiting].filter(({ sinceMs }) => !this.#isWithin(sinceMs, reportedMs)),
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

  #admitsGuarded(demand: IsolatedDemand): boolean {
    this.#guarded.add(demand)
    const isCalm = this.#demands.size === 0
    return this.#pause.admitsOthers({
      runs: this.#crashedRuns,
      hasSlot: !isCalm && [...this.#demands].some(holdsSlot),
      isNext: !isCalm && [...this.#waiting].some((one) => this.#hasTurn(one)),
    })
  }

  #admitsCrashed(demand: IsolatedDemand): boolean {
    const guarded = [...this.#guarded]
    return (
      this.#hasTurn(demand) &&
      this.#pause.admitsCrashed({
        runs: this.#fragileRuns,
        hasSlot: guarded.some(holdsSlot),
        isWanted: guarded.some(({ isWanted }) => isWanted),
      })
    )
  }

  /** Whether no other crashed job keeps this demand's jobs from starting. */
  #hasTurn(demand: IsolatedDemand): boolean {
    if (this.#obstacles(demand).length > 0) return false
    const { isolation } = demand
    let isOlder = true
    for (const other of this.#waiting) {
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
      ...[...this.#demands].filter(holdsSlot).map((other) => other.isolation),
      ...running.map((run) => run.level),
    ]
    const takesTurns = this.#takesTurns(demand)
    return levels.filter((level) => level !== isolation || takesTurns)
  }

  /** Whether a demand's jobs are also kept apart from those of their own level. */
  #takesTurns({ isolation, sinceMs }: IsolatedDemand): boolean {
    if (isolation !== isolationMax)
      return this.#isWithin(sinceMs, Math.max(turnsMinMs, probationMs(isolation)))
    // Turns save only the jobs that finish before the poison job starts, so they end when none does.
    return this.#lastLevelRuns().every((run) =>
      this.#isWithin(this.#savedMs, Math.max(turnsMinMs, run.probationMs)),
    )
  }

  #lastLevelRuns(): Run[] {
    return [...this.#crashedRuns].filter(({ level }) => level === isolationMax)
  }

  #isWithin(fromMs: number, ms: number): boolean {
    return this.#clock.nowMs() - fromMs < ms
  }
}
