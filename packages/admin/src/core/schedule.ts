import type { Job } from './job.ts'

/** A schedule as the cluster runs it; see `node.schedules`. Times are Unix milliseconds. */
export interface Schedule {
  readonly name: string
  readonly cron: string | null
  readonly timeZone: string | null
  readonly everyMs: number | null
  readonly isPaused: boolean
  readonly nextMs: number | null
  readonly unfinished: readonly string[]
  readonly last: {
    readonly plannedMs: number
    readonly finishedMs: number
    readonly outcome: 'succeeded' | 'failed' | 'cancelled'
    readonly error: string | null
  } | null
  readonly nodes: readonly string[]
}

/** The schedules of the whole cluster. */
export interface ScheduleReport {
  readonly atMs: number
  readonly schedules: readonly (Schedule & {
    /** The job of the oldest unfinished tick, with its last failure. Null if there is none, or it was not found. */
    readonly current: Pick<Job, 'state' | 'attempts' | 'acceptedMs' | 'runAtMs' | 'failures'> | null
  })[]
  /** The schedules that this node cannot read, because it has neither voters nor a database. */
  readonly unknown: readonly string[]
  /** The schedules whose `current` is null because the lookup failed or was over its limit. */
  readonly unchecked?: readonly string[] | undefined
}

/** One page of the schedules that `jobs.setSchedule` has stored. */
export interface StoredSchedulePage {
  readonly schedules: readonly (Pick<Schedule, 'cron' | 'timeZone' | 'everyMs'> & {
    readonly id: string
    readonly application: string
    readonly method: string
    readonly nextMs: number
    readonly payload: unknown
  })[]
  /** The `after` cursor for the next page; null on the last page. */
  readonly next: string | null
}
