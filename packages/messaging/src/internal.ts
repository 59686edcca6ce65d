/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

// For `@nodosum/jobs`, which builds on this package.
export { awaitValidation, captureOutgoing } from './application/checked-payload.ts'
export { checkMethod, checkTarget, typedSendOptions } from './base/call-checks.ts'
export { copiedOptions, copiedTarget, copyOf } from './base/copied-options.ts'
export { declaredPaths } from './base/declared-path.ts'
export { stackLengthMax } from './base/error-stack.ts'
export {
  errorOf,
  invalid,
  isServerDenial,
  jobFailure,
  keyMovedFailure,
  keyReused,
  keyReusedMessage,
  postponementMsOf,
  ReadyFailure,
  RemoteError,
  refusal,
  unconfirmed,
  unservedFailure,
} from './base/failure.ts'
export {
  delivererDeniedCode,
  isKeyMove,
  keyMovedCode,
  permanentCode,
  postponedCode,
  retryAfterCode,
  stoppedCode,
} from './base/job-errors.ts'
export {
  type ClusterLimits,
  checkBackoff,
  checkJobOptions,
  handlerOptions,
  integer,
  jobOptions,
  ownIdOption,
  rateMax,
  transactionOptions,
} from './base/job-options.ts'
export { membersOf } from './base/members-of.ts'
export { isPinnedId } from './base/message-id.ts'
export type { NodeContext } from './base/node-context.ts'
export {
  type GivenKey,
  type JobKey,
  type KeyCaller,
  type KeyedWork,
  type OnMocked,
  type RecordedCaller,
  type ScopedKey,
  type TransactionBinder,
  withBoundTransaction,
} from './base/outbox-port.ts'
export { failingHandlerTitle, stuckJobsTitle } from './base/problem-titles.ts'
export { isTooLarge, sizeLimitOf, tooLarge } from './base/size-limit.ts'
export { type ValidationResult, validate } from './base/standard-schema.ts'
export { groupOf, isRule, keyOf, otherGroup, targetWithKey } from './base/target.ts'
export { isEvent } from './contracts/definitions.ts'
export type { DurableMessage } from './contracts/enqueue-call.ts'
export type { MessageHandler } from './contracts/handler.ts'
export { callHandler, HandlerContext, type Origin } from './contracts/handler-context.ts'
export {
  checkImplementations,
  isImplementation,
  payloadInvalid,
  unwrap,
  validateOutput,
} from './contracts/implement.ts'
export type { JobAttempt } from './contracts/job-context.ts'
export { attemptsOption, isJob, withAttempts } from './contracts/job-definition.ts'
export { isContract, Subscribers } from './contracts/subscribers.ts'
export type { Environment } from './environment/environment.ts'
export type { KeyVerdict } from './idempotency/idempotent-calls.ts'
export type { LocalLane } from './links/local-lane.ts'
export { PeerLinks } from './links/peer-links.ts'
export { type TimedCall, TimedCalls } from './links/timed-calls.ts'
export { isApplicationOption } from './options.ts'
export { type OutboxOptions, outboxFields } from './outbox-options.ts'
export type { IncomingLane, OutgoingLane } from './ports.ts'
export { Admission, drainingFailure } from './receive/admission.ts'
export { Handlers } from './receive/handlers.ts'
export type { JobBridge, JobReceiver, Outcomes } from './receive/job-bridge.ts'
export {
  type Arrival,
  type Delivery,
  MessageRunner,
  type RunningMessage,
} from './receive/message-runner.ts'
export { tracedFailure, withTrace } from './receive/tracing.ts'
export { ClusterDirectory } from './routing/cluster-directory.ts'
export { findNearest } from './routing/nearest.ts'
export { ownerInGroup, shareOf } from './routing/rendezvous.ts'
export { stateChannelOf } from './routing/state-port.ts'
export { canaryDraw, chooseByRule } from './send/choose-node.ts'
export type { Fields } from './send/keyed-sends.ts'
export { MessageRouter } from './send/message-router.ts'
export { deliveryMsMax, type SendSettings } from './send/peer-lane.ts'
export { drainDeadlineMsDefault } from './service/drain-run.ts'
export { messagingHealth } from './service/health.ts'
export type { JobsPort } from './service/jobs-port.ts'
export type { JobsHost } from './service/messaging-service.ts'
export {
  asReceived,
  type Envelope,
  type EnvelopeFields,
  encodeHeaders,
  envelopeBit,
} from './wire/envelope.ts'
export {
  decodeFailure,
  type Failure,
  failureBody,
  messageFrame,
  shortFailure,
} from './wire/message-frames.ts'
