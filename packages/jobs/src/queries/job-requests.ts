/** Answers the requests that earlier releases lack, from this node's store. They would mistake a new `JobQuery`. */

import type { DeadLetter, JobState, StoredJob } from '@nodosum/kernel'
import { removeDeadLetters } from '../engine/dead-letters.ts'
import { withoutSuperseded } from '../engine/own-ids.ts'
import { isGeneratedId, uniqueKeyOf } from '../records/job-ids.ts'
import type { Job } from '../records/job-status.ts'
import { reopenRuns } from '../records/stored-schedule.ts'
import { findJob, isOf } from './find-job.ts'
import { type CountRequest, countPage } from './group-counts.ts'
import { authorizeChange, authorizeJob, writeAudit } from './job-access.ts'
import type { JobAddress } from './job-arguments.ts'
import {
  answerFor,
  byMessageId,
  changeJobs,
  locateInDoubt,
  queuesOf,
  shownJob,
} from './job-queries.ts'
import { isMatch, readRows, type Scan, scanPageSize } from './job-scan.ts'
import { type KeptListRequest, listKept, type PurgeRequest, purgeKept } from './kept-requests.ts'
import { type ListRequest, listJobs } from './list-jobs.ts'
import type { QueryContext } from './query-context.ts'
import {
  type CurrentOptions,
  type RefreshSchedulesRequest,
  refreshJob,
  refreshSchedules,
} from './refresh-options.ts'

const auditActions = {
  retryAll: 'job.retry_all',
  cancelAll: 'job.cancel_all',
  purgeDead: 'dead_letters.purge',
} as const

export interface BulkRequest extends Scan {
  /** `purgeDead` is only sent in a request of the kind `select`. */
  readonly verb: keyof typeof auditActions
  readonly application: string
  readonly state: JobState
  readonly dryRun: boolean
  /** Jobs that were enqueued since the call began are left alone. A duration, because clocks differ. */
  readonly elapsedMs: number
  /** Only in a request of the kind `refresh` or `select`. */
  readonly current?: readonly CurrentOptions[] | undefined
}

export type JobRequest = ManageRequest | RefreshRequest | SelectRequest

/** Earlier releases reject this kind. In `manage`, they would ignore a new field, and take a new verb for `cancelAll`. */
type RefreshRequest = { readonly kind: 'refresh' } & (BulkRequest | RefreshSchedulesRequest)

/** Earlier releases reject this kind too. In the others, they would ignore a filter. */
type SelectRequest = { readonly kind: 'select' } & (
  | BulkRequest
  | ListRequest
  | CountRequest
  | KeptListRequest
  | PurgeRequest
)

type ManageRequest = { readonly kind: 'manage' } & (
  | (JobAddress & { readonly verb: 'find' | 'stop' | 'cancel' })
  /** `dueMs` is null for now. */
  | (JobAddress & { readonly verb: 'reschedule'; readonly dueMs: number | null })
  | BulkRequest
)

/** `last` is the position to continue after, or null at the end. */
export interface BulkAnswer {
  readonly count: number
  readonly last: number | null
}

/** A job that is replaced while it is being changed has a new message id. */
const changeRoundsMax = 10

/** Resolves with null if the store does not have the job. */
export async function answerRequest(request: JobRequest, context: QueryContext): Promise<unknown> {
  queuesOf(context)
  if (request.verb === 'refreshSchedules') return await refreshSchedules(request, context)
  if (request.verb === 'list') return await listJobs(request, context)
  if (request.verb === 'listKept') return await listKept(request, context)
  if (request.verb === 'purge') return await purgeKept(request, context)
  if (!('id' in request))
    return await ('dryRun' in request ? changeAll(request, context) : countPage(request, context))
  if (request.of !== undefined) authorizeJob(request.of, context)
  if (request.verb === 'find') return await findJob(request, context)
  if (request.verb === 'stop') return await stop(request, context)
  if (request.verb !== 'cancel' && request.verb !== 'reschedule') return null
  const dueMs = 'dueMs' in request ? request.dueMs : null
  const find = (): Promise<readonly StoredJob[]> => pendingJobs(request, context)
  const isRunNow = request.verb === 'reschedule' && dueMs === null
  for (let round = 0; round < changeRoundsMax; round++) {
    const pending = await find()
    if (pending.length === 0) return null
    // An id's earlier job has started, so only its replacement is changed. To run that now, both must be due.
    const answers: unknown[] = []
    for (const job of isRunNow ? pending : pending.slice(-1)) {
      const query = { kind: 'query', verb: request.verb, id: job.id, dueMs } as const
      answers.push(await answerFor(job, query, context, job === pending.at(-1) ? find : undefined))
    }
    if (answers.at(-1) !== null) return answers.includes(true)
  }
  return false
}

async function pendingJobs(
  { id, of }: JobAddress,
  context: QueryContext,
): Promise<readonly StoredJob[]> {
  const { store, nowMs, transaction } = context
  const byKey =
    of && (await store.shared?.find(uniqueKeyOf(of.application, of.method, id), nowMs, transaction))
  if (byKey?.length) return byKey
  if (of !== undefined && !isGeneratedId(id)) return []
  return (await byMessageId(id, context)).filter((job) => isOf(shownJob(job, context), of))
}

/** Deletes the jobs, whatever their state, and returns them. The caller then aborts their handlers. */
async function stop(address: JobAddress, context: QueryContext): Promise<Job[] | null> {
  await context.handoffInFlight()
  for (let round = 0; round < changeRoundsMax; round++) {
    const pending = await pendingJobs(address, context)
    if (pending.length === 0) break
    for (const stored of pending) {
      authorizeJob(shownJob(stored, context), context)
      authorizeChange(`stop ${stored.id}`, context)
      await writeAudit('job.stop', stored.id, context)
    }
    const stopped = await changeJobs(pending, 'stop', context)
    if (stopped.length > 0)
      return stopped.map((one) => ({ ...shownJob(one, context), failures: [] }))
  }
  return null
}

/** Changes the matching jobs of one page. */
async function changeAll(request: BulkRequest, context: QueryContext): Promise<BulkAnswer> {
  const { store, nowMs } = context
  const { verb, application, method, state, after, dryRun } = request
  await context.handoffInFlight()
  const all = await readRows(request, context)
  const older =
    after === 0 ? all : all.filter(({ acceptedMs }) => acceptedMs <= nowMs - request.elapsedMs)
  const last = older.length === 0 ? null : (all[scanPageSize - 1]?.position ?? null)
  const selected = older.filter((one) => isMatch(one, request, context))
  const isReplay = state === 'dead' && verb !== 'purgeDead'
  const matches = isReplay ? await withoutSuperseded(store, selected) : selected
  for (const one of matches) authorizeJob(shownJob(one, context), context)
  if (dryRun || matches.length === 0) return { count: matches.length, last }
  // The group's name is left out, because a denial is logged.
  const isOneGroup = request.selection?.group === undefined ? undefined : true
  const what = JSON.stringify({ application, method, state, isOneGroup, count: matches.length })
  authorizeChange(`${verb} ${what}`, context)
  await writeAudit(auditActions[verb], what, context)
  if (verb === 'purgeDead')
    return { count: await removeDeadLetters(store, matches as DeadLetter[]), last }
  if (request.current)
    return { count: await retryRefreshed(matches, request.current, context), last }
  const count = await (state === 'dead'
    ? replay(isOneGroup ? byDeath(matches as DeadLetter[]) : matches, context)
    : changePending(matches as StoredJob[], verb === 'retryAll' ? nowMs : null, context))
  return { count, last }
}

/** A job that has died of another's death would die again if it were retried first. */
function byDeath(letters: readonly DeadLetter[]): DeadLetter[] {
  return letters.toSorted((one, other) => one.diedMs - other.diedMs)
}

async function retryRefreshed(
  jobs: readonly (StoredJob | DeadLetter)[],
  current: readonly CurrentOptions[],
  context: QueryContext,
): Promise<number> {
  let count = 0
  for (const job of jobs) {
    const options = await refreshJob(job, current, context)
    if (options === null) continue
    const { expiresInMs = context.expiresInMs } = options
    count += await ('diedMs' in job
      ? replay([job], { ...context, expiresInMs })
      : changePending([job], context.nowMs, context))
  }
  return count
}

/** One at a time, so that the statements do not take all connections of the user's pool. */
async function replay(
  letters: readonly (StoredJob | DeadLetter)[],
  context: QueryContext,
): Promise<number> {
  const { store, nowMs, expiresInMs } = context
  await reopenRuns(letters, context)
  let count = 0
  for (const { position, id } of letters)
    if (await store.revive(position, nowMs, nowMs + expiresInMs, id)) count += 1
  return count
}

async function changePending(
  jobs: readonly StoredJob[],
  dueMs: number | null,
  context: QueryContext,
): Promise<number> {
  const located = await Promise.all(jobs.map((job) => locateInDoubt(job, 'change', context)))
  const idle = jobs.filter((_, index) => located[index] === 'gone')
  return (await changeJobs(idle, dueMs ?? 'cancel', context)).length
}
