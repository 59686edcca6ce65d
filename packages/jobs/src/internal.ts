/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */
export {
  type DeadLetterPage,
  type DeadLetterQuery,
  DeadLetters,
  type ReplayOptions,
} from './engine/dead-letters.ts'
export { Handoff } from './engine/handoff.ts'
export type { ScopedKey } from './engine/idempotency-keys.ts'
export { type NewMessage, Outbox } from './engine/outbox.ts'
export type { Located, Route, Slot, Workers } from './engine/workers.ts'
export {
  delivererDeniedCode,
  keyMovedCode,
  PermanentError,
  permanentCode,
  RetryAfterError,
  retryAfterCode,
} from './job-errors.ts'
export {
  type ClusterLimits,
  checkBackoff,
  type JobOptions,
  jobOptions,
  workerOptions,
} from './job-options.ts'
export { type Check, isRecord, isText, isTextMap, parseRecord } from './json-checks.ts'
export type { DeadLetterFormat, HandoffChannel } from './ports.ts'
export { JobInspector } from './queries/job-inspector.ts'
export { answerQuery, type Job, type JobQuery } from './queries/job-queries.ts'
export { ClusterJobs, type Jobs } from './queries/jobs.ts'
export type { StoredSnapshot } from './stats/snapshot.ts'
export { ClusterPermits } from './workers/cluster-permits.ts'
export {
  isolationMax,
  type JobChannel,
  type JobMessage,
  jobsApplication,
  membersOf,
  sendWake,
  sharedStoreApplication,
  type Want,
  withLoopback,
} from './workers/job-channel.ts'
export {
  type Attempt,
  JobLocator,
  type LocateReply,
  type LocateRequest,
} from './workers/job-locator.ts'
export { MissingMethods } from './workers/missing-methods.ts'
export {
  type PermitDependencies,
  PermitLedger,
  type PermitRequest,
} from './workers/permit-ledger.ts'
export { QueueWorkers, type QueueWorkersDependencies } from './workers/queue-workers.ts'
export { WorkerCredits, WorkerSlot } from './workers/worker-credits.ts'
export { eligibleNodes, formatRoute, type JobRoute, parseRoute } from './workers/worker-route.ts'
export { type SuspectGate, WorkerSlots } from './workers/worker-slots.ts'
