/** Answers the calls of `node.jobs` from this node's store. */

import {
  type DeadLetter,
  isNodosumError,
  type JobQueues,
  type JobReport,
  NodosumError,
  type StoredJob,
} from '@nodosum/kernel'
import type { JobRecord } from '@nodosum/kernel/internal'
import { isInDoubt, withoutStack } from '../engine/retry-policy.ts'
import type { Located } from '../engine/workers.ts'
import { invalid } from '../job-errors.ts'
import { finishedStatus, type Job, jobOf, labelsOf } from '../records/job-status.ts'
import { outcomeRecord } from '../records/kept-job.ts'
import { requireShared } from '../records/store-support.ts'
import { runOf } from '../records/stored-schedule.ts'
import { authorizeChange, authorizeJob, denialOf, writeAudit } from './job-access.ts'
import { type ListRequest, listJobs } from './list-jobs.ts'
import type { QueryContext } from './query-context.ts'

export type JobQuery = { readonly kind: 'query' } & (
  | { readonly verb: 'store' | 'count' }
  /** Asks for a `StoreCount`. Earlier releases reply with the id of their store, and log no error. */
  | { readonly verb: 'store'; readonly countOf: string | null; readonly ageMaxMs: number }
  /** Asks whether the node takes requests of the kind `select`. Earlier releases reply as above. */
  | { readonly verb: 'store'; readonly canSelect: true }
  | { readonly verb: 'report'; readonly application: string | undefined; readonly withSaved?: true }
  | {
      readonly verb: 'get' | 'cancel'
      readonly id: string
      readonly withStacks?: true
      readonly withLabels?: boolean | undefined
    }
  /** `dueMs` is null for now. */
  | { readonly verb: 'reschedule'; readonly id: string; readonly dueMs: number | null }
  | ListRequest
)

/** Bounds the payloads that one statement copies from cancelled jobs to their records. */
const keptBytesMax = 4_194_304
const stopMarkMs = 3_600_000

export async function answerQuery(query: JobQuery, context: QueryContext): Promise<unknown> {
  const { store, self, nowMs } = context
  const queues = queuesOf(context)
  if (query.verb === 'list') return await listJobs(query, context)
  if ('canSelect' in query) return { canSelect: true }
  if (query.verb === 'report') return await report(query, context)
  if (!('id' in query))
    return query.verb === 'store' ? (queues.sharedId ?? `@${self}`) : await queues.count(nowMs)
  const id = String(query.id)
  const page = { after: 0, limit: 1 }
  const stored =
    (await store.jobs?.({ id, nowMs }, page))?.[0] ?? (await store.deadLetters({ id }, page))[0]
  if (stored === undefined) return null
  // The admin API of earlier releases would show stacks without the payloads scope.
  const failures = 'withStacks' in query ? stored.failures : stored.failures.map(withoutStack)
  return await answerFor({ ...stored, failures }, query, context)
}

/** Answers a query for a job that has been found. */
export async function answerFor(
  stored: StoredJob | DeadLetter,
  query: JobQuery & { readonly id: string },
  context: QueryContext,
  find: () => Promise<readonly StoredJob[]> = () => byMessageId(stored.id, context),
): Promise<Job | boolean | null> {
  const { id } = stored
  const job = shownJob(stored, context)
  if (query.verb === 'get' && query.withLabels)
    Object.assign(job, labelsOf(context.parseEnvelope(stored.envelope)))
  authorizeJob(job, context)
  if (query.verb !== 'get') authorizeChange(`${query.verb} ${id}`, context)
  if ((await locateInDoubt(stored, query.verb, context)) !== 'gone')
    return (
      query.verb === 'get' && {
        ...job,
        state: 'running',
        runAtMs: null,
        attempts: job.attempts + 1,
      }
    )
  if (query.verb === 'get') return job
  await writeAudit(query.verb === 'cancel' ? 'job.cancel' : 'job.reschedule', id, context)
  if (job.state === 'dead') return false
  const dueMs =
    query.verb === 'reschedule' ? Math.max(1, context.nowMs, Math.ceil(query.dueMs ?? 0)) : null
  return await changeJob(stored as StoredJob, dueMs, context, find)
}

export function queuesOf({ store }: QueryContext): JobQueues {
  if (store.queues !== undefined) return store.queues
  throw invalid(
    'node.jobs requires a store with queues; this one is a custom store, or was not migrated',
  )
}

/** After its sender has left, a running job waits in the store until its next holder has found it. */
export async function locateInDoubt(
  stored: StoredJob | DeadLetter,
  verb: string,
  context: QueryContext,
): Promise<Located> {
  const mayBeRunning = 'state' in stored && stored.state !== 'running' && isInDoubt(stored.failures)
  const located = mayBeRunning ? await context.locate(stored) : 'gone'
  if (located !== 'unknown' || verb === 'get') return located
  const message = `cannot ${verb} ${stored.id}: a worker that may be running it has not responded; try again`
  throw new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message)
}

/**
 * Reschedules the jobs that are not running, or deletes them and stores that outcome. Returns those that it has changed.
 *
 * @param change a due time, or how to delete. `stop` deletes running jobs too
 */
export async function changeJobs(
  jobs: readonly StoredJob[],
  change: number | 'cancel' | 'stop',
  context: QueryContext,
): Promise<StoredJob[]> {
  const { store, nowMs, transaction } = context
  const keeping = jobs.filter(
    (job) =>
      typeof change !== 'number' && context.parseEnvelope(job.envelope)?.features?.keepsPayload,
  )
  if (
    keeping.length > 1 &&
    keeping.reduce((sum, job) => sum + job.payloadBytes, 0) > keptBytesMax
  ) {
    const first = await changeJobs(jobs.slice(0, jobs.length / 2), change, context)
    return [...first, ...(await changeJobs(jobs.slice(jobs.length / 2), change, context))]
  }
  const payloads = new Map((await withPayloads(keeping, context)).map((job) => [job.id, job]))
  const whole = jobs.map((job) => ({ ...job, payload: payloads.get(job.id)?.payload }))
  if (store.shared === undefined && transaction === undefined) {
    const results = await Promise.all(whole.map((job) => changeLocalJob(job, change, context)))
    return jobs.filter((_, index) => results[index])
  }
  const [ids, stops] = [jobs.map(({ id }) => id), change === 'stop']
  const dueMs = typeof change === 'number' ? change : null
  const records = dueMs === null ? whole.flatMap((job) => cancelledRecord(job, context) ?? []) : []
  // A worker that the caller cannot reach finds this when it renews its lease.
  for (const id of stops ? ids : [])
    records.push({ id, name: 'stopped', value: '', expiresMs: nowMs + stopMarkMs })
  const runs = (dueMs === null ? jobs : [])
    .flatMap((job) => runOf(job, context.parseEnvelope(job.envelope)) ?? [])
    .map((run) => ({ ...run, state: 'cancelled' as const, finishedMs: nowMs }))
  const shared = requireShared(store, 'the option transaction')
  const changed = new Set(await shared.change(ids, dueMs, transaction, { records, runs, stops }))
  return jobs.filter(({ id }) => changed.has(id))
}

async function changeLocalJob(
  job: StoredJob,
  change: number | 'cancel' | 'stop',
  context: QueryContext,
): Promise<boolean> {
  const [{ store }, queues, { id, position, attempts }] = [context, queuesOf(context), job]
  if (typeof change === 'number') return await queues.reschedule(id, change)
  const claim = { id, attempts, untilMs: Number.MAX_SAFE_INTEGER }
  const isDeleted = await (change === 'stop'
    ? store.settle(position, { kind: 'delivered', claim })
    : queues.cancel(id))
  const record = isDeleted && cancelledRecord(job, context)
  if (record)
    await store.records?.write(record, true).catch((error: unknown) => {
      // Cancelling jobs is a way out of a full disk.
      if (!isNodosumError(error, 'ERR_NODOSUM_STORE_FULL')) throw error
    })
  return isDeleted
}

async function withPayloads(
  jobs: readonly StoredJob[],
  { store, nowMs, transaction }: QueryContext,
): Promise<readonly StoredJob[]> {
  const ids = jobs.map(({ id }) => id)
  if (ids.length > 0 && store.shared?.withPayloads)
    return await store.shared.withPayloads(ids, transaction)
  const read = async (id: string): Promise<readonly StoredJob[]> =>
    (await store.jobs?.({ id, nowMs, withPayload: true }, { after: 0, limit: 1 })) ?? []
  return (await Promise.all(ids.map(read))).flat()
}

function cancelledRecord(job: StoredJob, context: QueryContext): JobRecord | null {
  const call = context.parseEnvelope(job.envelope)
  if (!call?.features?.keepMs) return null
  const status = finishedStatus(shownJob(job, context), call.features, 'cancelled', context.nowMs)
  return outcomeRecord(status, call, job.payload)
}

/**
 * Waits for a handoff, or for a claim that may only put the job back. A running job can get a replacement, so it is
 * looked up again before any change. Returns null if it is no longer the newest job that `find` returns.
 */
async function changeJob(
  stored: StoredJob,
  dueMs: number | null,
  context: QueryContext,
  find: () => Promise<readonly StoredJob[]>,
): Promise<boolean | null> {
  let job: StoredJob | undefined = stored
  for (let round = 0; job?.id === stored.id; round++) {
    if (job.state !== 'running' && (await changeJobs([job], dueMs ?? 'cancel', context)).length > 0)
      return true
    const handoff = context.handoffInFlight()
    job = (await find()).at(-1)
    if (job?.id !== stored.id) break
    if (job.state !== 'running' && handoff !== null) await handoff
    else if (round >= (job.state === 'running' ? 1 : 2)) return false
    else await context.settleClaim?.(job)
    job = (await find()).at(-1)
  }
  return null
}

export async function byMessageId(
  id: string,
  { store, nowMs, transaction }: QueryContext,
): Promise<readonly StoredJob[]> {
  if (store.shared !== undefined) return await store.shared.find(id, nowMs, transaction)
  return (await store.jobs?.({ id, nowMs }, { after: 0, limit: 1 })) ?? []
}

async function report(
  { application, withSaved }: JobQuery & { verb: 'report' },
  context: QueryContext,
): Promise<JobReport | undefined> {
  const own = context.report?.(application)
  const saved = withSaved && (await context.savedActivity?.(application))
  return (
    own && {
      ...permittedPart(own, context),
      ...(saved && { saved: saved.map((one) => permittedPart(one, context)) }),
    }
  )
}

/** Counts are open to all nodes; ids and errors only to those that may manage the jobs. */
function permittedPart<Report extends Pick<JobReport, 'activity'>>(
  report: Report,
  context: QueryContext,
): Report {
  const activity = report.activity.map(({ errors, recent, ...rest }) => {
    const isAllowed = ({ method }: Pick<Job, 'method'>): boolean =>
      denialOf({ application: rest.application, method }, context) === null
    return { ...rest, errors: errors.filter(isAllowed), recent: recent.filter(isAllowed) }
  })
  return { ...report, activity }
}

export function shownJob(stored: StoredJob | DeadLetter, context: QueryContext): Job {
  const job = jobOf(stored, context.parseEnvelope(stored.envelope), context.self)
  return job.state === 'running' ? { ...job, ...context.attemptOf(stored.id) } : job
}
