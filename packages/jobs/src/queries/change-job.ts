/** Cancels, reschedules or stops one job of this node's store. */
import type { DeadLetter, JobRecord, StoredJob } from '@nodosum/kernel'
import { familyKeyIn, type Job } from '@nodosum/kernel/internal'
import { childPrefixOf } from '../records/families.ts'
import { isGeneratedId, uniqueKeyOf } from '../records/job-ids.ts'
import { finishedStatus } from '../records/job-status.ts'
import { outcomeRecord } from '../records/kept-job.ts'
import { runOf } from '../records/stored-schedule.ts'
import { changePending, findPending, withPayloads } from '../store/any-store.ts'
import { isOf, locateInDoubt, rowOf, shownJob } from './find-job.ts'
import { type Approval, authorizeJob } from './job-access.ts'
import type { JobAddress } from './job-arguments.ts'
import type { QueryContext } from './query-context.ts'

export interface JobChange extends JobAddress {
  readonly verb: 'cancel' | 'cancelMessage' | 'reschedule' | 'rescheduleMessage'
  /** For a reschedule. Default: now. */
  readonly dueMs?: number | null
}

/** A job that is replaced while it is being changed has a new message id. */
const changeRoundsMax = 10
/** Bounds the payloads that one statement copies from cancelled jobs to their records. */
const keptBytesMax = 4_194_304
const stopMarkMs = 3_600_000

type Find = () => Promise<readonly StoredJob[]>

function isRunNow({ verb, dueMs = null }: JobChange): boolean {
  return verb.startsWith('reschedule') && dueMs === null
}

export async function changeByMessageId(
  change: JobChange,
  context: QueryContext,
  approval: Approval,
): Promise<boolean | null> {
  const row = await rowOf(change.id, context)
  return row === undefined ? null : await changeRow(row, change, context, approval)
}

export async function changeByAddress(
  change: JobChange,
  context: QueryContext,
  approval: Approval,
): Promise<boolean | null> {
  const find: Find = () => pendingJobs(change, context)
  // Of all rounds, because one that has to be repeated may have woken the earlier job.
  const answers: unknown[] = []
  for (let round = 0; round < changeRoundsMax; round++) {
    const pending = await find()
    if (pending.length === 0) return answers.includes(true) || null
    // An id's earlier job has started, so only its replacement is changed. To run that now, both must be due.
    for (const job of isRunNow(change) ? pending : pending.slice(-1))
      answers.push(
        await changeRow(job, change, context, approval, job === pending.at(-1) ? find : undefined),
      )
    if (answers.at(-1) !== null) return answers.includes(true)
  }
  return answers.includes(true)
}

/** Deletes the jobs, whatever their state, and returns them. The caller then aborts their handlers. */
export async function stopJob(
  address: JobAddress,
  context: QueryContext,
  approval: Approval,
): Promise<Job[] | null> {
  for (let round = 0; round < changeRoundsMax; round++) {
    const pending = await pendingJobs(address, context)
    if (pending.length === 0) break
    for (const stored of pending) {
      authorizeJob(shownJob(stored, context), context)
      approval.authorize(`stop ${stored.id}`)
      await approval.audit(stored.id)
    }
    const stopped = await changeJobs(pending, 'stop', context)
    if (stopped.length > 0)
      return stopped.map((one) => ({ ...shownJob(one, context), failures: [] }))
  }
  return null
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

async function changeRow(
  row: StoredJob | DeadLetter,
  change: JobChange,
  context: QueryContext,
  approval: Approval,
  find: Find = () => byMessageId(row.id, context),
): Promise<boolean | null> {
  const verb = change.verb.startsWith('cancel') ? 'cancel' : 'reschedule'
  const job = shownJob(row, context)
  authorizeJob(job, context)
  approval.authorize(`${verb} ${row.id}`)
  const isInDoubt = (await locateInDoubt(row, verb, context)) !== 'gone'
  if (isInDoubt && !isRunNow(change)) return false
  await approval.audit(row.id)
  if (job.state === 'dead') return false
  const atMs = verb === 'cancel' ? null : Math.max(1, context.nowMs, Math.ceil(change.dueMs ?? 0))
  const isChanged = !isInDoubt && (await changeJob(row as StoredJob, atMs, context, find))
  if (isChanged !== false || !isRunNow(change)) return isChanged
  // The running attempt may already have looked for what the caller has done, so it must not go to sleep.
  await context.betweenHandoffs(() => context.store.queues.markWoken(row.id, context.transaction))
  // It may have done so before the mark.
  const [latest] = await byMessageId(row.id, context)
  // A job that has left is looked for in the other stores.
  if (latest === undefined) return null
  if (latest.state !== 'delayed' && latest.state !== 'retrying') return false
  if ((await changeJobs([latest], atMs as number, context)).length > 0) return true
  return (await byMessageId(row.id, context)).length === 0 ? null : false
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
  const keptIds = keeping.map(({ id }) => id)
  const read = keptIds.length === 0 ? [] : await withPayloads(store, keptIds, transaction)
  const payloads = new Map(read.map(({ id, payload }) => [id, payload]))
  const whole = jobs.map((job) => ({ ...job, payload: payloads.get(job.id) }))
  const stops = change === 'stop'
  const dueMs = typeof change === 'number' ? change : null
  const records = dueMs === null ? whole.flatMap((job) => cancelledRecord(job, context) ?? []) : []
  // A worker that the caller cannot reach finds this when it renews its lease.
  for (const { id } of stops ? jobs : [])
    records.push({ id, name: 'stopped', value: '', expiresMs: nowMs + stopMarkMs })
  const runs = (dueMs === null ? jobs : [])
    .flatMap((job) => runOf(job, context.parseEnvelope(job.envelope)) ?? [])
    .map((run) => ({ ...run, state: 'cancelled' as const, finishedMs: nowMs }))
  const changed = new Set(
    await context.betweenHandoffs(() =>
      changePending(store, jobs, dueMs, transaction, { records, runs, stops }),
    ),
  )
  const done = jobs.filter(({ id }) => changed.has(id))
  if (dueMs === null) await tellFamilies(done, context)
  return done
}

/** Cancels the waiting descendants of deleted jobs, and wakes their parents. After a crash, each finds out by itself. */
async function tellFamilies(gone: readonly StoredJob[], context: QueryContext): Promise<void> {
  const { store, nowMs, transaction, parseEnvelope } = context
  if (store.shared === null) return
  const { families } = store.shared
  const mayHaveRun = ({ attempts, failures, envelope }: StoredJob): boolean =>
    attempts + failures.length > 0 ||
    'runHistory' in (parseEnvelope(envelope) ?? { runHistory: null })
  const prefixes = gone.filter(mayHaveRun).map(({ id }) => childPrefixOf(id))
  while (prefixes.length > 0) {
    const children = await families.idle(prefixes, nowMs, transaction)
    if (children.length === 0 || (await changeJobs(children, 'cancel', context)).length === 0) break
  }
  const keys = new Set(gone.flatMap(({ id }) => familyKeyIn(id) ?? []))
  await Promise.all(Array.from(keys, (key) => families.wakeParent(key, nowMs, transaction)))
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
  find: Find,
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

function byMessageId(
  id: string,
  { store, nowMs, transaction }: QueryContext,
): Promise<readonly StoredJob[]> {
  return findPending(store, id, nowMs, transaction)
}
