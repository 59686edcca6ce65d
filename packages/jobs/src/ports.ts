import type {
  Audit,
  DeadLetter,
  FailedDelivery,
  Logger,
  MessageStore,
  Random,
  Scheduler,
  StoredMessage,
} from '@nodosum/kernel'
import type { IdleWatch } from '@nodosum/kernel/internal'
import type { Ending } from './engine/ending.ts'
import type { Pauses } from './engine/pauses.ts'
import type { Slot, Workers } from './engine/workers.ts'
import type { OutboxOptions } from './options.ts'
import type { EncodedStatus, Progress } from './records/job-status.ts'
import type { RunHistory } from './records/run-history.ts'
import type { JobFeatures } from './records/stored-call.ts'
import type { CountingNode } from './stats/store-counter.ts'

/** The envelope fields that the outbox reads. The whole envelope is stored as JSON and passed to `deliver`. */
export interface Envelope {
  /** Maximum number of delivery attempts before the message is dead-lettered. */
  readonly deliveriesMax: number
  /** If set, crashes use no attempts, and the message is retried after this many of them. */
  readonly crashesMax?: number | undefined
  /** These two are set by messaging. */
  readonly method?: string | null | undefined
  readonly features?: JobFeatures | undefined
  /** The outbox adds this when it requeues a job that has run. @internal */
  readonly runHistory?: RunHistory | undefined
  /** The handler of an earlier job with the same own id has enqueued this one. @internal */
  readonly isNextRun?: boolean | undefined
  /** Set on a child that was retried as a dead letter, and therefore runs even after its parent has gone. @internal */
  readonly isRevived?: boolean | undefined
  /** Earliest delivery time, in milliseconds since the Unix epoch. */
  readonly notBeforeMs?: number | undefined
  /** The first and the longest backoff. Defaults: 100 ms, and `redeliveryMaxMs` from the options. */
  readonly redeliveryMinMs?: number | undefined
  readonly redeliveryMaxMs?: number | undefined
  /** Messages with a higher priority start first. Default: 0. */
  readonly priority?: number | undefined
  /** Messages of one application with the same key run one at a time, in order. Requires PostgreSQL. */
  readonly orderingKey?: string | undefined
  /** At most `groupConcurrencyMax` messages of one application and group run at once. Requires PostgreSQL. */
  readonly group?: string | undefined
  readonly groupConcurrencyMax?: number | undefined
  /** At most `max` of them start within any period of `perMs`. */
  readonly groupRate?: { readonly max: number; readonly perMs: number } | undefined
  /** Shortens the retention of the message's dead letter. With 0, none is stored. */
  readonly deadLettersKeptMs?: number | undefined
}

/** Tells waiters of a job's progress or of its end. Only a job that has completed comes with its outcome. */
export interface JobEvent {
  readonly id: string
  readonly application: string
  readonly method: string | null
  readonly progress?: Progress | undefined
  readonly outcome?: EncodedStatus | undefined
}

/** A failed delivery, classified for the retry policy. */
export interface DeliveryFailure extends FailedDelivery {
  /** Whether the handler may have started. If not, the failure does not count as an attempt. */
  readonly mayHaveRun: boolean
  /** Whether a graceful shutdown of either node caused the failure. If so, it does not count as an attempt. */
  readonly isExcused: boolean
  /** Dead-letters the message at once. */
  readonly isPermanent?: boolean | undefined
  /** This node may not deliver the message, but another that shares the store may. */
  readonly needsOtherNode?: boolean | undefined
  /** Replaces the backoff. */
  readonly retryAfterMs?: number | undefined
}

/** The fields of a listed dead letter that do not depend on its envelope. */
export interface DeadLetterSummary extends Omit<DeadLetter, 'id' | 'envelope' | 'expiresMs'> {
  readonly messageId: string
  /** The method to match against a query's `method`, if the envelope has one. */
  readonly method?: string | null
}

/** Interprets the envelopes and payloads of dead letters. An envelope is empty if it cannot be decrypted. */
export interface DeadLetterFormat<Letter extends DeadLetterSummary> {
  describe(summary: DeadLetterSummary, envelope: string): Letter
  /** If this throws, the payload is returned as bytes. */
  decode(payload: Uint8Array, envelope: string): unknown
}

export interface OutboxDependencies<
  Call = never,
  Letter extends DeadLetterSummary = DeadLetterSummary,
> {
  readonly store: MessageStore
  /** The node id, which identifies this node's pinned messages and keys in a shared store. */
  readonly self: string
  /** Read on each use, so changes take effect immediately. */
  readonly options: OutboxOptions
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly audit: Audit
  readonly format: DeadLetterFormat<Letter>
  /** While it returns true, the outbox only enqueues, and leaves the store's jobs and upkeep to other nodes. */
  readonly onlyEnqueues?: (() => boolean) | undefined
  /** Whether this node runs the jobs of the application, or of any, although it is draining. @internal */
  readonly lastResort?: ((application?: string) => boolean) | undefined
  /** Tells the node's drain when jobs have started or settled. @internal */
  readonly idleWatch?: IdleWatch
  /** Returns null for a malformed envelope, which dead-letters its message. Default: any JSON object is valid. */
  readonly parseEnvelope?: ((envelope: string) => Envelope | null) | undefined
  /** Default: `JSON.stringify`. */
  readonly formatEnvelope?: ((call: Envelope) => string) | undefined
  /** Receives the store's pauses with each poll. `workers` must obey them. */
  readonly pauses?: Pauses | undefined
  readonly workerStatus?: WorkerStatus | undefined
  /** @internal */
  readonly countingNode?: CountingNode | undefined
  /** The members that take turns at the store while they rest. @internal */
  readonly turnTakers?: (() => readonly string[]) | undefined
  readonly onJobEvent?: ((event: JobEvent) => void) | undefined
  /** Makes one delivery attempt. The message is acked when the promise resolves. */
  deliver(message: StoredMessage, call: Call, slot?: Slot): Promise<unknown>
  /** Default: `deliver` handles the messages, up to `deliveringMax` per application at a time. */
  readonly workers?: Workers<Call> | undefined
  readonly onDeadLetter?: ((summary: DeadLetterSummary, envelope: string) => void) | undefined
  /** Interprets an error of `deliver`. */
  endingOf(error: unknown): Ending
}

/** What the health check and the job report need to know of the cluster's workers. */
export interface WorkerStatus {
  workersOf?(application: string): readonly string[]
  hasWorker(application: string): boolean
  /** Whether `clusterRate` or a worker's default slots are holding the application's jobs back. It never rejects. */
  limitReached(application: string): Promise<'rate' | 'default-slots' | null>
  /** Lists the applications whose jobs hang on this node. */
  stuckHere(): readonly string[]
}
