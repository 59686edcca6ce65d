/**
 * The state machine of a job. A store has no column for the state, which follows from the route and the due time.
 *
 * | state       | meaning                                        | stored as                         | `node.jobs` shows          |
 * | ----------- | ---------------------------------------------- | --------------------------------- | -------------------------- |
 * | `queued`    | It waits for its due time, and then for a slot | a workers' route; due at 0 or later | waiting, delayed, retrying |
 * | `unrouted`  | It needs a route, or has expired               | the route `unrouted`              | as for `queued`            |
 * | `running`   | A node has claimed it for an attempt           | running; due when the lease ends  | running                    |
 * | `lost`      | The outcome of its attempt is unknown          | running; the route `lost`         | running                    |
 * | `dead`      | It will not be tried again                     | a dead letter                     | dead                       |
 * | `completed` | Its handler has returned                       | deleted                           |                            |
 *
 * A `queued` job behind an older one with the same ordering key is also `parked`, which hides it from claims.
 * One that would exceed its `groupConcurrencyMax` or `groupRate` is `blocked` in the same way.
 *
 * Only a claim leads to `running`, and only `Lease.settle` ends a claim. A shared store makes that change only if the
 * row still matches `expectedRow`. The exception is a completion, which counts whichever attempt reports it.
 */
import type { FailedDelivery, Settlement, StoredMessage } from '@nodosum/kernel'

/** The states in which a job can be claimed. Each queue holds jobs of one of them. */
export type ClaimableState = 'queued' | 'unrouted' | 'lost'

/** A job that this node has claimed. */
export interface ClaimedJob extends StoredMessage {
  /** Set if the claim only examines the job, which then keeps its state. Otherwise the job is `running`. */
  readonly examinedIn?: ClaimableState
}

/** Describes the row of a claim that is still held. */
export function expectedRow(
  job: ClaimedJob,
  untilMs: number,
  checksState: boolean,
): NonNullable<Settlement['claim']> {
  const { application, groupKey: key } = job
  const row = claimedRow(job, untilMs, checksState)
  return key === undefined ? row : { ...row, group: { application, key } }
}

function claimedRow(
  { id, attempts, examinedIn }: ClaimedJob,
  untilMs: number,
  checksState: boolean,
): NonNullable<Settlement['claim']> {
  if (!checksState) return { id, attempts, untilMs }
  if (examinedIn === 'lost') return { id, attempts, untilMs, isRunning: true, isLost: true }
  return { id, attempts, untilMs, isRunning: examinedIn === undefined }
}

/** A queue's route. Only the `Workers` that made the text of a `queued` route can interpret it. */
export interface QueueRoute {
  readonly state: ClaimableState
  /** As stored. */
  readonly text: string
}

/** The end of a claim, after which the job can be claimed again. */
export interface Requeue
  extends Pick<
    Settlement & { kind: 'postponed' },
    'deferredMs' | 'givesWay' | 'goesBehind' | 'wokenMs'
  > {
  readonly to: ClaimableState
  /** The attempts that count. */
  readonly attempts: number
  /** Default: now. */
  readonly dueMs?: number
  /** Default: unchanged. */
  readonly failures?: readonly FailedDelivery[]
}

export function parseQueueRoute(text: string): QueueRoute {
  return { state: text === 'lost' || text === 'unrouted' ? text : 'queued', text }
}
