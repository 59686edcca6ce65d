export type {
  AccessOptions,
  AdminAction,
  AdminOptions,
  AdminUser,
  MountOptions,
  Scope,
} from '@nodosum/admin/options/internal'
export type {
  ConsulSource,
  DiscoverySources,
  DnsSource,
  FindSeeds,
  KubernetesSource,
} from '@nodosum/discovery'
export type {
  DeadLetter,
  DeadLetterPage,
  DeadLetterQuery,
  DeadLetters,
  Job,
  JobList,
  JobListOptions,
  JobStatus,
  Jobs,
  ListedJob,
  OpenedLetter,
  ReplayOptions,
  StoredSchedule,
  StoredScheduleOptions,
  StoredSnapshot as StoredMetrics,
} from '@nodosum/jobs'
export type { JobClient } from '@nodosum/jobs/internal'
export type {
  ScheduleContext,
  ScheduleOptions,
  ScheduleStatus,
  Schedules,
} from '@nodosum/jobs/schedules'
export type { HealthCheck, HealthProblem } from '@nodosum/kernel'
export {
  type DatabaseClient,
  type ErrorCode,
  type HandlerLocals,
  isNodosumError,
  type JobCounts,
  type JobState,
  type KeyProvider,
  type Logger,
  NodosumError,
  type PayloadKey,
  type SecretSource,
  type SqlClient,
  type StoreSource,
} from '@nodosum/kernel'
export type { Environment } from '@nodosum/kernel/node'
export type { DrainReport } from '@nodosum/messaging'
export {
  type ApplicationSnapshot as ApplicationMetrics,
  type AtomicBroadcastOptions,
  anyNode,
  type BroadcastOptions,
  type Contract,
  ContractError,
  contract,
  type EmitOptions,
  type Enqueued,
  type EnqueueManyOptions,
  type EnqueueOptions,
  type ErrorHook,
  type EventDefinition,
  event,
  type Gap,
  type HandlersOf,
  type Implementation,
  type IncomingCall,
  type JobContext,
  type JobDefinition,
  type JobMethod,
  type JobOptions,
  job,
  type LaneClass,
  type LaneOptions,
  type MessageContext,
  type MessageDefinition,
  type MessageMethod,
  type Middleware,
  message,
  nearest,
  type Outcome,
  type OutgoingCall,
  type OutgoingMiddleware,
  ownerOf,
  PermanentError,
  type PublishCall,
  type PublishOptions,
  type RequestDefinition,
  type RequestMethod,
  type RequestOptions,
  RetryAfterError,
  request,
  type Schema,
  type SendOptions,
  type StateStats,
  type StreamingDefinition,
  type StreamingMethod,
  type SubscribeOptions,
  type SubscribingContract,
  type Subscription,
  type SubscriptionIterator,
  streaming,
  type Target,
  type TargetRule,
  type TargetRuleOptions as TargetOptions,
  type TopicCalls,
  type TopicContext,
  type TopicDefinition,
  type TopicMethod,
  type TopicSnapshot,
  type TypedBroadcastOptions,
  type TypedCalls,
  type TypedRequestOptions,
  type TypedSendOptions,
  type TypedStreamOptions,
  topic,
  type Undelivered,
} from '@nodosum/messaging'
export type { Health, Probe, ProbeCheck, StartingHealth } from '@nodosum/observability/health'
export type {
  Committed,
  Lease,
  LeaseSet,
  LockSnapshot as HeldLock,
  QuorumSnapshot,
  Register,
  SingletonContext,
  SingletonHandle,
} from '@nodosum/quorum'
export {
  type AccessRule,
  type Ban,
  type Bans,
  fromCommand,
  fromEnvironment,
  fromFile,
  fromVault,
  type GossipKeyInfo,
  type GossipKeyOptions,
  type GossipKeyStep,
  type GossipKeys,
  generateGossipKey,
  generateSecret,
  type IdentityOptions,
  type VaultOptions,
} from '@nodosum/security'
export {
  adminHandler,
  enableAdmin,
  expressAdmin,
  fastifyAdmin,
  honoAdmin,
  nextAdmin,
} from './admin/admin-mounts.ts'
export { closeOnSignals } from './api/close-on-signals.ts'
export type {
  BudgetMetrics,
  GossipMetrics,
  MembershipMetrics,
  Metrics,
  Streams,
} from './api/metrics.ts'
export { metricsText } from './api/metrics-text.ts'
export type {
  Absence,
  Application,
  CloseReason,
  Lane,
  Node,
  Payload,
} from './api/node.ts'
export type { StartingNode } from './api/starting-node.ts'
export type { Member, MemberChange } from './base/member.ts'
export type { Admit, LogLevel, NodeOptions } from './config/node-options.ts'
export { nodeOptions } from './config/node-schema.ts'
export type { ConfigurationLabel, ConfigurationMetrics } from './config/shared-configuration.ts'
export type {
  ClosableApplication,
  HttpServer,
  NestApplication,
  WebFramework,
  WebServer,
} from './lifecycle/close-server.ts'
export type { DrainOptions } from './lifecycle/drain.ts'
export { createJobClient, type JobClientOptions } from './start/create-job-client.ts'
export { createNode } from './start/create-node.ts'
