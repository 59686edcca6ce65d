/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { withBacklogLimit } from './backlog-limit.ts'
export { checkJobOptions } from './bullmq-options.ts'
export {
  type DeadLetterPage,
  type DeadLetterQuery,
  DeadLetters,
  type ReplayOptions,
} from './engine/dead-letters.ts'
export { Handoff } from './engine/handoff.ts'
export type { ScopedKey } from './engine/idempotency-keys.ts'
export { type NewMessage, Outbox } from './engine/outbox.ts'
export { appendWithOwnId, type OwnIdTerms, withOwnId } from './engine/own-ids.ts'
export { Pauses } from './engine/pauses.ts'
export { afterRejection } from './engine/rejections.ts'
export {
  affordsCrash,
  attemptsLeft,
  crashLevelOf,
} from './engine/retry-policy.ts'
export type { Located, Route, Slot, Workers } from './engine/workers.ts'
export {
  delivererDeniedCode,
  keyMovedCode,
  PermanentError,
  permanentCode,
  postponedCode,
  RetryAfterError,
  retryAfterCode,
  stoppedCode,
} from './job-errors.ts'
export {
  type ClusterLimits,
  checkBackoff,
  handlerOptions,
  type JobOptions,
  jobOptions,
  transactionOptions,
  workerOptions,
} from './job-options.ts'
export { type Check, isRecord, isText, isTextMap, parseRecord } from './json-checks.ts'
export type {
  DeadLetterFormat,
  DeliveryFailure,
  HandoffChannel,
  JobEvent,
  WorkerStatus,
} from './ports.ts'
export { backlogTitle, failingHandlerTitle, stuckJobsTitle } from './problem-titles.ts'
export {
  type AccessContext,
  authorizeChange,
  authorizeJob,
  authorizeSend,
  denialOf,
  isRestricted,
} from './queries/job-access.ts'
export type {
  JobList,
  JobListOptions,
  JobLookups,
  Jobs,
  QueuedMethod,
  StoredSchedule,
  StoredScheduleOptions,
} from './queries/job-api.ts'
export { JobInspector } from './queries/job-inspector.ts'
export { type JobLookupsDependencies, jobLookups } from './queries/job-lookups.ts'
export { answerQuery, type JobQuery } from './queries/job-queries.ts'
export { answerRequest, type JobRequest } from './queries/job-requests.ts'
export { nodeJobs } from './queries/node-api.ts'
export type { QueryContext } from './queries/query-context.ts'
export type { ControlRequest } from './queries/queue-control.ts'
export type { CurrentOptions } from './queries/refresh-options.ts'
export { type TransactionBinder, withBoundTransaction } from './records/bind-transaction.ts'
export { ownIdOption } from './records/job-ids.ts'
export type { Job, JobFeatures, JobStatus, ListedJob } from './records/job-status.ts'
export { encodeValue, progressBytesMax } from './records/job-values.ts'
export type { PostponedRun } from './records/run-history.ts'
export { checkTransaction, requireRecords, requireShared } from './records/store-support.ts'
export type { StoredSnapshot } from './stats/snapshot.ts'
export type { CountingNode, StoreCount } from './stats/store-counter.ts'
export { type JobInProgress, stuckJobProblems } from './stats/stuck-jobs.ts'
export { HandlerWaits } from './waiters/handler-waits.ts'
export { JobReporter, RecentResults, type ResultRequest } from './waiters/job-reporter.ts'
export { JobWaiters } from './waiters/job-waiters.ts'
export { JobWatchers } from './waiters/job-watchers.ts'
export { JobWatches, type WatchRequest } from './waiters/job-watches.ts'
export { ClusterPermits } from './workers/cluster-permits.ts'
export { CrashIsolation } from './workers/crash-isolation.ts'
export { errorStack, stackLengthMax } from './workers/error-stack.ts'
export { HeapBudget } from './workers/heap-budget.ts'
export {
  isolationMax,
  isUnsupported,
  type JobChannel,
  type JobMessage,
  jobsApplication,
  membersOf,
  sendWake,
  sharedStoreApplication,
  storeMembers,
  type Want,
  withLoopback,
} from './workers/job-channel.ts'
export {
  type Attempt,
  JobLocator,
  type LocateReply,
  type LocateRequest,
} from './workers/job-locator.ts'
export { JobSteps } from './workers/job-steps.ts'
export { MissingMethods } from './workers/missing-methods.ts'
export {
  type PermitDependencies,
  PermitLedger,
  type PermitRequest,
} from './workers/permit-ledger.ts'
export { QueueWorkers, type QueueWorkersDependencies } from './workers/queue-workers.ts'
export { WorkerCredits, WorkerSlot } from './workers/worker-credits.ts'
export {
  eligibleNodes,
  formatRoute,
  type JobRoute,
  parseRoute,
  processHash,
  untriedNodes,
  upgradedWorker,
} from './workers/worker-route.ts'
export { WorkerSlots } from './workers/worker-slots.ts'
export { type RateLimitedRequest, workerStatus } from './workers/worker-status.ts'
