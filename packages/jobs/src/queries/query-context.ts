import type {
  DatabaseClient,
  DeadLetter,
  JobReport,
  Logger,
  MessageStore,
  StoredJob,
} from '@nodosum/kernel'
import type { Job } from '@nodosum/kernel/internal'
import type { Located } from '../engine/workers.ts'
import type { JobWriter } from '../enqueue/store-jobs.ts'
import type { QueueOfLetter } from '../records/revive-letters.ts'
import type { StoredCall } from '../records/stored-call.ts'
import type { StoreCount } from '../stats/store-counter.ts'
import type { AccessContext } from './job-access.ts'
import type { ParseEnvelope } from './ports.ts'

/** What a node needs to answer one request from its store. */
export interface QueryContext extends AccessContext {
  readonly store: MessageStore
  readonly writer: JobWriter<StoredCall>
  readonly parseEnvelope: ParseEnvelope
  readonly logger: Logger
  readonly nowMs: number
  /** The lifetime of a dead letter that is retried. */
  readonly expiresInMs: number
  /** The largest result that this process's own limit allows. */
  readonly resultBytesMax: number
  /** Only for a call of this node. */
  readonly transaction?: DatabaseClient | undefined
  /** Describes an attempt that this node has started. */
  attemptOf(id: string): Pick<Job, 'worker' | 'startedMs'>
  /** Asks the workers for the job's next attempt. */
  locate(job: StoredJob | DeadLetter): Promise<Located>
  readonly queueOf: QueueOfLetter
  /** Returns the batch that a drain is handing off, if any. */
  handoffInFlight(): Promise<unknown> | null
  /** Runs a write while no job is on its way to another store. */
  betweenHandoffs<Result>(write: () => Promise<Result>): Promise<Result>
  /** Waits briefly until the job's holder has started it or put it back. Absent where no holder can be asked. */
  settleClaim?(job: StoredJob): Promise<unknown>
  /** Absent in a process that runs no jobs. */
  report?(application: string | undefined): JobReport
  recentCount?(ageMaxMs: number): Promise<StoreCount>
  savedActivity?(application: string | undefined): Promise<JobReport['saved']>
}
