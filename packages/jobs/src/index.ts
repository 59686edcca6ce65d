export type { MessageStore, StoredMessage } from '@nodosum/kernel'
export type { DeadLetterPage, DeadLetterQuery, ReplayOptions } from './engine/dead-letters.ts'
export type { Outbox } from './engine/outbox.ts'
export type { DeadLetter, DeadLetters, OpenedLetter } from './node/dead-letters.ts'
export { type JobService, type OpenJobsOptions, openJobs } from './node/job-service.ts'
export { type OpenOutboxOptions, openOutbox } from './open-outbox.ts'
export type {
  JobList,
  JobListOptions,
  Jobs,
  StoredSchedule,
  StoredScheduleOptions,
} from './queries/job-api.ts'
export type { Job, JobStatus, ListedJob } from './records/job-status.ts'
export type { StoredSnapshot } from './stats/snapshot.ts'
