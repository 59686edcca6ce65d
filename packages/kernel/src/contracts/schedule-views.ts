/** Schedules as users see them. The jobs layer provides them, and the admin API shows them. */
import type { JobState } from './job-queues.ts'

/** The result of a finished tick. */
export interface TickResult {
  readonly plannedMs: number
  readonly finishedMs: number
  readonly outcome: 'succeeded' | 'failed' | 'cancelled'
  readonly error: string | null
}

/** A schedule as the cluster runs it. Times are milliseconds since the Unix epoch. */
export interface ScheduleStatus {
  readonly name: string
  /** The timing in effect. All three are null until a node has started to plan the schedule. */
  readonly cron: string | null
  readonly timeZone: string | null
  readonly everyMs: number | null
  readonly isPaused: boolean
  /** The next tick, which is in the past if the schedule is behind. Null while it is paused. */
  readonly nextMs: number | null
  /** The job ids of the ticks that are waiting, running or retrying. */
  readonly unfinished: readonly string[]
  readonly last: TickResult | null
  /** The live nodes that declare the schedule. */
  readonly nodes: readonly string[]
}

/**
 * Manages the schedules that live nodes declare. A call rejects with `CONFIG_INVALID` for any other name, and
 * with the errors of a register.
 */
export interface Schedules {
  /** Lists the schedules by name. */
  list(): Promise<readonly ScheduleStatus[]>
  /**
   * Adds a tick now, even while paused, and resolves with the id that its job will have.
   *
   * @throws `LIMIT_PENDING` if 100 ticks are unfinished
   */
  trigger(name: string): Promise<string>
  /** Stops new ticks on all nodes, across restarts. Unfinished ticks continue. */
  pause(name: string): Promise<void>
  /** Continues with the next tick from now. The ticks of the pause do not run. */
  resume(name: string): Promise<void>
}

/** A schedule that `jobs.setSchedule` has stored. */
export interface StoredSchedule<Payload = unknown> {
  readonly id: string
  readonly application: string
  readonly method: string
  readonly cron: string | null
  readonly timeZone: string | null
  readonly everyMs: number | null
  /** The next tick, in milliseconds since the Unix epoch. While paused, the tick that would follow a resume. */
  readonly nextMs: number
  readonly isPaused?: true | undefined
  readonly payload: Payload
  readonly group?: string | undefined
  /** Its newest job. Absent before the first one, and if it was stored by a release that recorded no runs. */
  readonly lastRun?:
    | {
        readonly messageId: string
        /** `unknown` if the job is gone and no outcome was recorded. */
        readonly state: JobState | 'completed' | 'cancelled' | 'unknown'
        /** The time of its tick, or of the call of `runSchedule`. */
        readonly plannedMs: number
        readonly finishedMs?: number | undefined
        /** For a completed job: the time since its first run started. */
        readonly durationMs?: number | undefined
        /** For a dead job: the `reason` of its dead letter. */
        readonly errorCode?: string | undefined
        /** Set for a completed or cancelled job that is within its method's `keepMs`. */
        readonly isKept?: true | undefined
      }
    | undefined
}
