import type { ScheduleStatus, StoredSchedule } from '@nodosum/kernel/internal'
import type { Job, Queue } from './job.ts'

/** The schedules of the whole cluster. */
export interface ScheduleReport {
  readonly atMs: number
  readonly schedules: readonly (ScheduleStatus & {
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
  readonly schedules: readonly StoredSchedule[]
  /** The `after` cursor for the next page; null on the last page. */
  readonly next: string | null
  /** Set if the access rules limit this node to the jobs that it may send. Others are omitted. */
  readonly isRestricted?: true | undefined
}

export interface StoredScheduleQuery {
  readonly application?: string | undefined
  readonly method?: string | undefined
  readonly after?: string | undefined
  readonly limit: number
}

type ScheduleNames = Readonly<Record<'application' | 'method' | 'id', string>>

/** Finds and changes stored schedules by name, without their contracts. */
export interface StoredScheduleEditor {
  list(page: StoredScheduleQuery, search: string): Promise<StoredSchedulePage>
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
