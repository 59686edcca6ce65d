export type { MessageStore, StoredMessage } from '@nodosum/kernel'
export type { Job, JobCause, StoredSchedule } from '@nodosum/kernel/internal'
export type { DeadLetterPage, DeadLetterQuery, ReplayOptions } from './engine/dead-letters.ts'
export type { Outbox } from './engine/outbox.ts'
export type { DeadLetter, DeadLetters, OpenedLetter } from './node/dead-letters.ts'
export { type JobService, openJobs } from './node/job-service.ts'
export type { OpenJobsOptions } from './node/ports.ts'
export { type OpenOutboxOptions, openOutbox } from './open-outbox.ts'
export type {
  EventStatus,
  JobList,
  JobListOptions,
  Jobs,
  StoredScheduleOptions,
} from './queries/job-api.ts'
export type { JobStatus, ListedJob } from './records/job-status.ts'
export type { StoredSnapshot } from './stats/snapshot.ts'
