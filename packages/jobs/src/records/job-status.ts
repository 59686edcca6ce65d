/** What users see of a job, and how that is kept once the job has finished. */

import type { DeadLetter, JobState, StoredJob } from '@nodosum/kernel'
import { type Job, type JobLabels, type KeptState, shownExpiry } from '@nodosum/kernel/internal'
import type { JobOptions } from '@nodosum/messaging'
import type { RunHistory } from './run-history.ts'
import type { JobFeatures } from './stored-call.ts'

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
  readonly groupRate?: JobOptions['groupRate']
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
    ...(call?.features?.cause && { cause: call.features.cause }),
    ...(state === 'delayed' && call?.runHistory?.awaitsChildren && { isWaitingForChildren: true }),
  }
}

export function finishedStatus(
  { isWaitingForChildren: _, ...job }: Job,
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
