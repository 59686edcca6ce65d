import type { BootId, Logger, NodeId, Random, Scheduler, Tracing } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import type { BroadcastBudget } from '../broadcast/broadcast-budget.ts'
import type { GapListeners } from '../broadcast/gap-listeners.ts'
import type { OutboxPort } from '../durable/stored-call.ts'
import type { RunningJobs } from '../jobs/running-jobs.ts'
import type { UnusableJobs } from '../jobs/unusable-jobs.ts'
import type { HandlerMiddleware } from '../middleware/handler-middleware.ts'
import type { OutgoingChain } from '../middleware/outgoing-middleware.ts'
import type { MessagingOptions } from '../options.ts'
import type { AccessRules, Directory } from '../ports.ts'
import type { EventLoopMonitor } from '../receive/event-loop-monitor.ts'
import type { HandledMessages } from '../receive/handled-messages.ts'
import type { HandlerTimeSlice } from '../receive/handler-time-slice.ts'
import type { IdempotentCalls } from '../receive/idempotent-calls.ts'
import type { MemoryBudget } from '../receive/memory-budget.ts'
import type { Waits } from '../send/waits.ts'
import type { CanaryCounters } from '../stats/canary-counters.ts'

/** State and services shared by all messaging classes of one node. */
export interface Environment {
  readonly self: NodeId
  readonly bootId: BootId
  readonly directory: Directory
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** The current options. Updated in place when the node is reconfigured. */
  readonly options: MessagingOptions
  /** Maximum size of a frame body. */
  readonly messageBytesMax: number
  readonly codec: PayloadCodec
  /** The codec of internal applications, which are exempt from the limits on user payloads. */
  readonly controlCodec: PayloadCodec
  readonly memory: MemoryBudget
  readonly broadcasts: BroadcastBudget
  readonly gaps: GapListeners
  readonly turn: HandlerTimeSlice
  readonly loop: EventLoopMonitor
  readonly waits: Waits
  readonly canary: CanaryCounters
  readonly handled: HandledMessages
  readonly jobs: RunningJobs
  readonly unusableJobs: UnusableJobs
  /** Deduplicates calls with idempotency keys. */
  readonly keyed: IdempotentCalls
  /** Stores durable messages. */
  readonly outbox: OutboxPort
  /** Null without middleware and an error hook. */
  readonly middleware: HandlerMiddleware | null
  /** Null without outgoing middleware. */
  readonly outgoing: OutgoingChain | null
  /** Null if access control is off. */
  access: AccessRules | null
  /** Null if tracing is off. */
  tracing: Tracing | null
}
