/** For Nodosum's own packages. Nothing here is covered by the compatibility promises. */

export { acceptStore, missingMembers } from './contracts/accept-store.ts'
export {
  type AuditAction,
  type AuditRecord,
  type AuditTally,
  silentAudit,
} from './contracts/audit.ts'
export type { CanaryCounts, CanaryWatch, MethodCounts, Outage } from './contracts/canary-counts.ts'
export {
  cohortTag,
  type MemberObserver,
  type MemberRecord,
  type MemberSource,
  reservedPrefix,
} from './contracts/cluster-members.ts'
export type { ControlAccess, ControlAction } from './contracts/control-access.ts'
export { isTransient, schedulePrefix } from './contracts/coordination.ts'
export { packFailure, unpackFailure } from './contracts/failure-text.ts'
export { childIdOf, familyKeyIn } from './contracts/families.ts'
export type {
  DrainStep,
  Guest,
  GuestReport,
  GuestWork,
  LeaveStep,
  MemberNews,
} from './contracts/guest.ts'
export { healthCheck, healthLevel, listNames } from './contracts/health.ts'
export { mergeCounts, noJobs } from './contracts/job-counts.ts'
export { copyExpiresInMs, neverExpiresInMs, shownExpiry } from './contracts/job-expiry.ts'
export type { JobTerms } from './contracts/job-terms.ts'
export type {
  BulkOptions,
  ChildrenReport,
  EventReport,
  GroupHold,
  Job,
  JobCause,
  JobData,
  JobLabels,
  JobMethod,
  JobStoreNodes,
  KeptState,
  ListedLetter,
  MissingNode,
} from './contracts/job-views.ts'
export type { LockActivity } from './contracts/lock-activity.ts'
export type { LockAttempt, LockClaim } from './contracts/lock-store.ts'
export { revokedSuffix } from './contracts/lock-store.ts'
export type { NodeRegistration, NodeRegistry, RegisteredNode } from './contracts/node-registry.ts'
export type {
  ScheduleStatus,
  Schedules,
  StoredSchedule,
  TickResult,
} from './contracts/schedule-views.ts'
export type { ServerRules } from './contracts/server-rules.ts'
export type { LaneKind, LaneRefusal, UnknownOutcome } from './contracts/session.ts'
export type {
  HandlerTrace,
  SendingTrace,
  TracedArrival,
  TracedCall,
  TracedFailure,
  TracedOutcome,
  TracedRefusal,
  TracedSending,
} from './contracts/tracing.ts'
export {
  type CertificateNumber,
  type ConnectionSnapshot,
  checkCloseCode,
  closeReasonBytesMax,
  codeMax,
  cutCloseReason,
  outstandingPingsMax,
  type VerifyPeer,
} from './contracts/transport.ts'
export { type AbortController, newAbortController, notNeeded } from './core/abort.ts'
export { afterListening, listenedMs } from './core/after-listening.ts'
export { isBytes, isPlainArray, isPlainObject } from './core/any-realm.ts'
export { asciiJson } from './core/ascii-json.ts'
export { backoffMs, fullJitter } from './core/backoff.ts'
export { BaseConnection } from './core/base-connection.ts'
export { bootIdFromBytes, bootIdToBytes, isBootId } from './core/boot-id.ts'
export { BoundedMap } from './core/bounded-map.ts'
export { ByteReader } from './core/byte-reader.ts'
export { busyMsOf, type ThreadTimes } from './core/clock.ts'
export { sleep, within } from './core/deadline.ts'
export { errorCatalog } from './core/error-catalog.ts'
export { ErrorCounts } from './core/error-counts.ts'
export { errorFields } from './core/error-fields.ts'
export { errorPattern } from './core/error-pattern.ts'
export { escapeControls } from './core/escape-controls.ts'
export { filesExhausted } from './core/files-exhausted.ts'
export { firstContactDelayMs } from './core/first-contact.ts'
export { hashText, mix } from './core/hash.ts'
export {
  Histogram,
  type HistogramSnapshot,
  latencyBoundsMs,
  lifetimeBoundsMs,
  sizeBoundsBytes,
} from './core/histogram.ts'
export { formatHostPort, sourceOf } from './core/host-port.ts'
export { IdleWatch, idleTickMs } from './core/idle-watch.ts'
export { invariant, unreachable } from './core/invariant.ts'
export { JobOffers } from './core/job-offers.ts'
export { type LogEvent, logEvents } from './core/log-events.ts'
export { LogThrottle } from './core/log-throttle.ts'
export { type LoopMeter, loopMeterOf, type MeteredTimer } from './core/loop-meter.ts'
export {
  isApplicationId,
  isClusterName,
  isNewNodeId,
  isNodeId,
  newNodeIdRule,
  parseApplicationId,
  parseEventName,
  parseStreamName,
} from './core/names.ts'
export { ownValue } from './core/own-value.ts'
export { paceCollections } from './core/pace-collections.ts'
export { markReceived, rangesToSend } from './core/peer-text.ts'
export { keepMarks, quoting, restoreMarks, type TextRanges } from './core/private-text.ts'
export { bareCopy } from './core/redact-error.ts'
export {
  redacted,
  redactForReaders,
  redactHandlerText,
  redactLocation,
  redactSecrets,
  redactStrings,
  redactText,
} from './core/redact-text.ts'
export { redactUrl } from './core/redact-url.ts'
export { redactingLogger } from './core/redacting-logger.ts'
export { RepeatedLines } from './core/repeated-lines.ts'
export { RollingCounts } from './core/rolling-counts.ts'
export { shortError, shortFields, shortText } from './core/short-copy.ts'
export { slowHandshakeFactor } from './core/slow-handshake.ts'
export { staggeredRace } from './core/staggered-race.ts'
export { formatAge, stuckAfterMs, wallTimeOf } from './core/stuck-work.ts'
export { Supervisor } from './core/supervisor.ts'
export { type TableSize, TableSizes } from './core/table-sizes.ts'
export { type Group, hasTags, isInGroup, type TagFilter } from './core/tag-group.ts'
export { callListener, catchRejection, isThenable } from './core/thenable.ts'
export { type HeapTimer, TimerHeap } from './core/timer-heap.ts'
export { TokenBucket } from './core/token-bucket.ts'
export { PolledCheck, type TurnPace, type Turns, untilTurnMs } from './core/turns.ts'
export { UnblockedClock } from './core/unblocked-clock.ts'
export { utf8Decode, utf8Encode } from './core/utf8.ts'
export { varintLength, writeVarint } from './core/varint.ts'
export { withoutStack } from './core/without-stack.ts'
export { commentProblem, expansionProblem, variableProblem } from './options/variable-syntax.ts'
