/** What a store keeps beside its jobs. Values are ASCII text, and opaque to the store. */

import type { DatabaseClient } from './sql-client.ts'

/** A fact about a job: its `outcome`, its `progress`, that it was `stopped`, or the result of a step, named `step <name>`. */
export interface JobRecord {
  /** The job's message id. */
  readonly id: string
  readonly name: string
  readonly value: string
  /** An outcome is deleted at this time. Other records also last while their job is stored or has an outcome. */
  readonly expiresMs: number
  /** For a new outcome: its entries in `KeptLists`, and further records of its job. All are written atomically. */
  readonly attached?: Readonly<Record<'entries' | 'details', readonly JobRecord[]>> | undefined
}

/** Sorted lists of the jobs that have an outcome. An entry's `id` names its list, and its `name` is its position. */
export interface KeptLists {
  /** Names the lists that start with a prefix. */
  names(prefix: string): Promise<readonly string[]>
  /** Merges lists, highest position first. The range includes `from`, but not `before`. */
  entries(
    lists: readonly string[],
    range: { readonly from: string; readonly before: string; readonly limit: number },
  ): Promise<readonly JobRecord[]>
  /** Reads records of these jobs. A value that cannot be decrypted stays sealed. */
  read(ids: readonly string[], names: readonly string[]): Promise<readonly JobRecord[]>
  /** Reads the outcomes that an earlier release has written without entries, by id. A custom store has none. */
  unlisted(afterId: string, limit: number): Promise<readonly JobRecord[]>
  /** Whether such outcomes may belong to another cluster, because they do not name theirs. */
  hasOtherClusters(): Promise<boolean>
  /** Adds the attached entries of such outcomes. */
  enlist(outcomes: readonly JobRecord[]): Promise<void>
  /** Deletes entries, and the records of finished jobs. Resolves with the number of deleted outcomes. */
  remove(entries: readonly JobRecord[], ids: readonly string[]): Promise<number>
}

/** The records of a store's jobs. */
export interface JobRecords {
  /** Empty unless several clusters can share the records. */
  readonly cluster: string
  /** Reads up to 1,000 unexpired records of an id, those that expire last. It omits those that it cannot decrypt. */
  readAll(id: string, nowMs: number): Promise<readonly JobRecord[]>
  readonly lists: KeptLists
  /** Reads a job's outcome, labels and progress, and the marks `stopped` and `undone`. */
  read(id: string, transaction?: DatabaseClient): Promise<readonly JobRecord[]>
  /** @param overwrites false keeps an existing record */
  write(record: JobRecord, overwrites: boolean, transaction?: DatabaseClient): Promise<void>
  /** Deletes the records that have expired, and are no longer needed. It is called every minute. */
  prune(nowMs: number): Promise<void>
}
