import type { Job, Queue } from './job.ts'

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
  /** Whether `jobs.setSchedule` has stored any. Absent if that is unknown. */
  readonly hasStoredSchedules?: boolean | undefined
  /** The paused queues of this node's store. Absent if there are none; null if they could not be read. */
  readonly paused?: readonly Queue[] | null | undefined
  /** The processes outside the cluster, whose schedules may be missing. Absent if there are none. */
  readonly outsiders?: readonly string[] | undefined
}

/** One page of the schedules that `jobs.setSchedule` has stored. */
export interface StoredSchedulePage {
  readonly schedules: readonly (Pick<Schedule, 'cron' | 'timeZone' | 'everyMs'> & {
    readonly id: string
    readonly application: string
    readonly method: string
    /** While paused, the tick that would follow a resume. */
    readonly nextMs: number
    readonly isPaused?: true | undefined
    readonly payload: unknown
    readonly group?: string | undefined
    /** Its newest job, if that was recorded. */
    readonly lastRun?:
      | {
          readonly messageId: string
          readonly state: Job['state'] | 'completed' | 'cancelled' | 'unknown'
          readonly plannedMs: number
          readonly finishedMs?: number | undefined
          readonly durationMs?: number | undefined
          readonly errorCode?: string | undefined
        }
      | undefined
  })[]
  /** The `after` cursor for the next page; null on the last page. */
  readonly next: string | null
  /** Set if the access rules limit this node to the jobs that it may send. Others are omitted. */
  readonly isRestricted?: true | undefined
}

type ScheduleNames = Readonly<Record<'application' | 'method' | 'id', string>>

/** Finds and changes stored schedules by name, without their contracts. */
export interface StoredScheduleEditor {
  list(
    page: {
      readonly application?: string | undefined
      readonly method?: string | undefined
      readonly after?: string | undefined
      readonly limit: number
    },
    search: string,
  ): Promise<StoredSchedulePage>
  /** Resolves with the next ticks, or with null if the schedule is unknown. */
  retime(
    schedule: ScheduleNames,
    timing: {
      readonly cron?: string | undefined
      readonly timeZone?: string | undefined
      readonly everyMs?: number | undefined
      readonly dryRun: boolean
    },
  ): Promise<{ readonly ticks: readonly number[] } | null>
  /** Resolves with the message id of the new job, or with null if the schedule is unknown. */
  runByName(schedule: ScheduleNames): Promise<string | null>
  /** Like the next two, it resolves with false if the schedule is unknown. */
  pauseByName(schedule: ScheduleNames): Promise<boolean>
  resumeByName(schedule: ScheduleNames): Promise<boolean>
  removeByName(schedule: ScheduleNames): Promise<boolean>
}
