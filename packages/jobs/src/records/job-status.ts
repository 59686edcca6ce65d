/** What users see of a job, and how that is kept once the job has finished. */

import type { DeadLetter, FailedDelivery, JobState, StoredJob } from '@nodosum/kernel'
import { shownExpiry } from '@nodosum/kernel/internal'
import type { RunHistory } from './run-history.ts'
import type { JobFeatures } from './stored-call.ts'

/** A job that has not finished. Times are milliseconds since the Unix epoch. */
export interface Job {
  /** The id that `send` resolved with. */
  readonly messageId: string
  readonly application: string
  /** The contract method; null for an untyped message. */
  readonly method: string | null
  readonly state: JobState
  /** The node that read the job from its store. */
  readonly node: string
  /** For a running job: the node that runs it, and when this attempt started. Absent if they are not known. */
  readonly worker?: string | undefined
  readonly startedMs?: number | undefined
  /** When the job's first run started. Set once a run has failed, or has been postponed or interrupted. */
  readonly firstStartedMs?: number | undefined
  readonly priority: number
  /** The attempts so far, including a running one. */
  readonly attempts: number
  /** Null if the job's encryption key is missing. */
  readonly deliveriesMax: number | null
  /** Oldest first. A list has only the last one, without its stack. */
  readonly failures: readonly FailedDelivery[]
  readonly acceptedMs: number
  /** When the next attempt is or was due. Null for a running or dead job. */
  readonly runAtMs: number | null
  /** Null if the job never expires. */
  readonly expiresMs: number | null
  readonly payloadBytes: number
}

/** The states of a job that has finished within its method's `keepMs`. */
export type KeptState = 'completed' | 'cancelled'

/** The names that a job shares with others. They are application data. */
export interface JobLabels {
  /** The `group` of its `enqueue` or stored schedule. */
  readonly group?: string | undefined
  /** The id of the stored schedule that has enqueued it. */
  readonly scheduleId?: string | undefined
}

/** A job of `jobs.list`. */
export interface ListedJob<State = JobState | KeptState> extends Omit<Job, 'state'>, JobLabels {
  /** The caller's own id, or else `messageId`. */
  readonly id: string
  readonly state: State
  /** When the job completed, was cancelled or was dead-lettered. */
  readonly finishedMs: number | null
  /** Only with `withPayloads`, and for a kept job only with its method's `keepPayload`. It is not validated. */
  readonly payload?: unknown
}

/** A job that is unfinished, or has finished within its method's `keepMs`. */
export interface JobStatus<Result = unknown, Progress = unknown>
  extends Omit<Job, 'state'>,
    JobLabels {
  /** The caller's own id, or else `messageId`. */
  readonly id: string
  readonly state: JobState | 'completed' | 'cancelled'
  /** The last value that the handler has reported. */
  readonly progress?: Progress | undefined
  readonly result?: Result | undefined
  /** When the job completed, was cancelled or was dead-lettered. */
  readonly finishedMs: number | null
}

/** A status as it is stored and sent. Its values come from `encodeValue`. */
export interface EncodedStatus extends JobStatus<string, string> {
  /** Grows with each report, so that a waiter never goes back to an older one. */
  readonly progressOrder?: number | undefined
}

export type Progress = Pick<EncodedStatus, 'progress' | 'progressOrder'>

/** The fields of an envelope that a status shows. */
export interface ShownEnvelope {
  readonly runHistory?: RunHistory | undefined
  readonly method?: string | null | undefined
  readonly priority?: number | undefined
  readonly deliveriesMax: number
  readonly features?: JobFeatures | undefined
  readonly group?: string | undefined
  readonly groupConcurrencyMax?: number | undefined
}

/** Apart from `jobOf`, because a kept job has them in a record of their own. */
export function labelsOf(call: ShownEnvelope | null): JobLabels {
  const [group, scheduleId] = [call?.group, call?.features?.schedule?.id]
  return { ...(group !== undefined && { group }), ...(scheduleId !== undefined && { scheduleId }) }
}

/** The time after which the cleaner first checks whether a record's job still needs it. */
export const recordGraceMs = 60_000

const keptFailuresMax = 25

/** @param call null if the envelope is malformed or encrypted */
export function jobOf(
  stored: StoredJob | DeadLetter,
  call: ShownEnvelope | null,
  node: string,
): Job {
  const { id, application, attempts, failures, acceptedMs, payloadBytes } = stored
  const { method = null, priority = 0, deliveriesMax = null } = call ?? {}
  const { state = 'dead', worker, startedMs } = stored as Partial<StoredJob>
  const runAtMs = 'state' in stored && state !== 'running' ? stored.runAtMs : null
  const expiresMs = shownExpiry(stored.expiresMs, runAtMs ?? acceptedMs)
  return {
    ...{ messageId: id, application, method, state, node, priority, attempts, deliveriesMax },
    ...{ failures, acceptedMs, runAtMs, expiresMs, payloadBytes },
    ...(worker !== undefined && { worker }),
    ...(startedMs !== undefined && { startedMs }),
    ...(call?.runHistory && { firstStartedMs: call.runHistory.firstStartedMs }),
  }
}

export function finishedStatus(
  job: Job,
  { id = job.messageId }: JobFeatures,
  state: 'completed' | 'cancelled',
  finishedMs: number,
): EncodedStatus {
  return {
    ...job,
    id,
    state,
    finishedMs,
    runAtMs: null,
    failures: job.failures.slice(-keptFailuresMax),
  }
}
