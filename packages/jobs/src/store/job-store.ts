/** The store as the engine sees it. `completeStore` makes one of any `MessageStore`. */
import type { DatabaseClient, JobQueues, MessageStore, StoredJob } from '@nodosum/kernel'
import type { JobRecords, SharedJobs } from '@nodosum/kernel/internal'

type Complete<Part> = { readonly [Name in keyof Part]-?: Exclude<Part[Name], undefined> }

/** The differences between stores that no fallback can hide. They are fixed when the store opens. */
export interface StoreFeatures {
  /** Without queues, all jobs share one, and are pushed to their workers. */
  readonly queues: boolean
  /** Results, progress and the run history in envelopes. */
  readonly records: boolean
  /** Own ids, steps, pauses and stored schedules. */
  readonly sharedJobs: boolean
  /** The store lives in the caller's database. */
  readonly transactions: boolean
  /** `appendAll` works. */
  readonly events: boolean
  /** `undoMockedRecord` deletes something. */
  readonly undo: boolean
  /** `queues.renew` works. Otherwise each lease is renewed by a settlement. */
  readonly bulkRenewal: boolean
  /** `queues.watchKeys` reports the jobs whose ordering key has become free. */
  readonly keyWakeUps: boolean
  /** `queues.adoptCount` works, so that one node can count for all. */
  readonly sharedCounts: boolean
  /** `rewrite` works. */
  readonly rewrites: boolean
}

export interface CompleteSharedJobs extends Omit<SharedJobs, 'change' | 'ended'> {
  /** Like `SharedJobs.change`, but takes whole jobs. */
  change(
    jobs: readonly StoredJob[],
    dueMs: number | null,
    transaction: DatabaseClient | undefined,
    deletion: NonNullable<Parameters<SharedJobs['change']>[3]>,
  ): Promise<readonly string[]>
  /** Resolves with undefined if the store cannot tell. */
  ended(ids: readonly string[]): Promise<readonly string[] | undefined>
}

type Replaced = 'queues' | 'records' | 'shared'
type Explaining = 'recordsObstacle' | 'reportMissingRecords'

/** Every method is there. One that a store lacks has a fallback, finds nothing, or throws `CONFIG_INVALID`. */
export interface JobStore extends Complete<Omit<MessageStore, Replaced | Explaining>> {
  /** Whether other nodes claim from it too. */
  readonly isShared: boolean
  readonly has: StoreFeatures
  readonly queues: Complete<Omit<JobQueues, 'supportsGroupLimits'>> &
    Pick<JobQueues, 'supportsGroupLimits'>
  readonly records: JobRecords
  readonly shared: CompleteSharedJobs
  /**
   * Explains why a feature is unavailable.
   *
   * @param call names what the caller has asked for
   * @param affectsHealth whether the store's health check reports it too
   */
  missing(feature: 'records' | 'sharedJobs', call: string, affectsHealth: boolean): Error
}
