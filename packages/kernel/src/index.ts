export type { Audit } from './contracts/audit.ts'
export type { ControlCaller } from './contracts/control-access.ts'
export type { ControlChannel } from './contracts/control-channel.ts'
export type { ChildState, Families, FamilyRecord } from './contracts/families.ts'
export type { DeclaredLocals, HandlerLocals } from './contracts/handler-locals.ts'
export type { HealthCheck, HealthProblem } from './contracts/health.ts'
export type {
  JobCounts,
  JobQueues,
  JobState,
  Placement,
  QueueName,
} from './contracts/job-queues.ts'
export type { JobRecord, JobRecords, KeptLists } from './contracts/job-records.ts'
export type { JobReport } from './contracts/job-report.ts'
export type { KeyProvider, PayloadKey } from './contracts/key-provider.ts'
export type { LockStore } from './contracts/lock-store.ts'
export type {
  ClaimTerms,
  DeadLetterFilter,
  GroupTally,
  HandledKey,
  ListHint,
  MessageStore,
  NewestRows,
  Settlement,
  StoreSource,
  StoreStats,
  StoreTables,
  StoreTransactions,
} from './contracts/message-store.ts'
export type { SecretSource } from './contracts/secret-source.ts'
export type { LaneClass } from './contracts/session.ts'
export type {
  JobSnapshot,
  RunEnd,
  ScheduleRow,
  ScheduleTick,
  SharedJobs,
  SharedQueues,
  StoredRun,
  UniqueKey,
} from './contracts/shared-jobs.ts'
export type { DatabaseClient, SqlClient } from './contracts/sql-client.ts'
export type {
  DeadLetter,
  FailedDelivery,
  MessageToStore,
  StoredJob,
  StoredMessage,
} from './contracts/stored-messages.ts'
export type { Tracing } from './contracts/tracing.ts'
export type {
  ByteStream,
  CloseReason,
  Connection,
  ConnectionStats,
  ConnectionTraffic,
  ConnectOptions,
  Listener,
  PeerIdentity,
  Transport,
  TransportCredentials,
  TransportLimits,
  TransportSnapshot,
} from './contracts/transport.ts'
export type { AbortSignal } from './core/abort.ts'
export { isError } from './core/any-realm.ts'
export { BaseByteStream, type ByteStreamOwner } from './core/base-byte-stream.ts'
export { BaseStreamTable } from './core/base-stream-table.ts'
export { type BootId, newBootId } from './core/boot-id.ts'
export { BoundedQueue } from './core/bounded-queue.ts'
export { ByteWriter } from './core/byte-writer.ts'
export type { Clock, Scheduler, TimerHandle, Timers } from './core/clock.ts'
export type { ErrorClass, ErrorCode } from './core/error-catalog.ts'
export type { HostPort } from './core/host-port.ts'
export { type LogFields, type Logger, silentLogger } from './core/logger.ts'
export {
  type ApplicationId,
  type ClusterName,
  type NodeId,
  parseClusterName,
  parseNodeId,
  type StreamName,
} from './core/names.ts'
export { type ErrorDetail, isNodosumError, NodosumError } from './core/nodosum-error.ts'
export { type Random, seededRandom } from './core/random.ts'
export { afterCoarse, withSharedTimer } from './core/shared-timer.ts'
