/**
 * A family is a set of jobs that is stored once, together with one record: the jobs of an event with an id, or the
 * children of one call. It has no counter. See decision 0076.
 */
import type { JobState } from './job-queues.ts'
import type { JobRecord } from './job-records.ts'
import type { DatabaseClient } from './sql-client.ts'
import type { MessageToStore, StoredJob } from './stored-messages.ts'

/** `unknown`: it has left neither an outcome nor a dead letter, as after a purge. */
export type ChildState = JobState | 'completed' | 'cancelled' | 'unknown'

/** The record of a family. That of children has their key as its id, and `parent MESSAGE_ID step STEP` as its name. */
export interface FamilyRecord extends Omit<JobRecord, 'attached'> {
  /** It takes the place of a stored record that expires no later than this. */
  readonly replacesUntilMs: number
}

/** The part of a shared store that knows families. */
export interface Families {
  /**
   * Stores the record and the jobs atomically, unless a record with that id and name stays. No two calls have the same value.
   *
   * @returns the positions of the jobs, or the value of the record that stays
   */
  append(
    record: FamilyRecord,
    jobs: readonly MessageToStore[],
    transaction?: DatabaseClient,
  ): Promise<readonly number[] | string>
  /**
   * Makes a parent due at its first place in its queue, unless it has finished the step `STEP`, or a child is still pending.
   * A transaction cannot know the latter, and wakes it anyway. A running parent gets the mark of `markWoken`.
   *
   * @returns whether it has changed a job
   */
  wakeParent(key: string, nowMs: number, transaction?: DatabaseClient): Promise<boolean>
  /** Atomically reads the state of each child. One with an outcome is `completed`, unless it has a record `cancelled`. */
  states(key: string, count: number, nowMs: number): Promise<readonly ChildState[]>
  /** Reads the outcomes from one message id to another, in order, including expired ones. The page ends after `bytesMax`. */
  outcomes(from: string, to: string, bytesMax: number): Promise<readonly JobRecord[]>
  /** Finds up to 1,000 pending jobs that are not running, by the starts of their message ids. */
  idle(
    prefixes: readonly string[],
    nowMs: number,
    transaction?: DatabaseClient,
  ): Promise<readonly StoredJob[]>
}

/** A child's message id has the form of a generated one, none of which has a zero after its dot. @param key 32 hex digits */
export function childIdOf(key: string, index: number): string {
  return `${key}.0${String(index).padStart(5, '0')}`
}

/** Returns null unless the job is a child. */
export function familyKeyIn(messageId: string): string | null {
  return messageId[33] === '0' && messageId[32] === '.' ? messageId.slice(0, 32) : null
}
