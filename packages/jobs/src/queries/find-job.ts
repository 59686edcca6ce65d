/** Looks up one job in this node's store, and turns its row into what a caller sees. */
import { type DeadLetter, NodosumError, type StoredJob } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { Job, JobLabels } from '@nodosum/kernel/internal'
import { withoutSuperseded } from '../engine/own-ids.ts'
import { isInDoubt } from '../engine/retry-policy.ts'
import type { Located } from '../engine/workers.ts'
import { isGeneratedId, replacedIdOf, uniqueKeyIn, uniqueKeyOf } from '../records/job-ids.ts'
import { type EncodedStatus, jobOf, labelsOf, type Progress } from '../records/job-status.ts'
import { bytesOf } from '../records/job-values.ts'
import { openedValue } from '../records/kept-job.ts'
import { outcomeIn, withPayloads } from '../store/any-store.ts'
import type { FoundJob } from '../waiters/job-waiters.ts'
import { authorizeJob } from './job-access.ts'
import type { JobAddress } from './job-arguments.ts'
import type { QueryContext } from './query-context.ts'
import { readSnapshot } from './result-reads.ts'

type PlacedStatus = Omit<FoundJob, 'isShared'>

/** It travels apart from the status, whose result may fill a reply. A job that is kept without `keepPayload` has none. */
export interface FoundPayload {
  readonly payload?: EncodedPayload
}

const first = { after: 0, limit: 1 }

/** Looks up an unfinished or dead job by its message id. */
export async function getJob(
  { id }: Pick<JobAddress, 'id'>,
  context: QueryContext,
): Promise<Job | null> {
  const row = await rowOf(id, context)
  return row === undefined ? null : await describe(row, context)
}

export async function rowOf(
  messageId: string,
  { store, nowMs }: QueryContext,
): Promise<StoredJob | DeadLetter | undefined> {
  const id = String(messageId)
  return (await store.jobs({ id, nowMs }, first))[0] ?? (await store.deadLetters({ id }, first))[0]
}

/** Like `getJob`, but also by the caller's own id, and for a job that has finished. */
export async function findJob(
  { id, of, withReplaced = false, withoutResult = false, fromPosition }: JobAddress,
  context: QueryContext,
): Promise<FoundJob | null> {
  const { store, self } = context
  let status: PlacedStatus | null = null
  // The store would take an id that ends with `~` for a unique key.
  if (of === undefined ? !id.endsWith('~') : isGeneratedId(id)) status = await statusOf(id, context)
  if (status === null && withReplaced && isGeneratedId(id) && uniqueKeyIn(id) !== null)
    status = await statusOf(replacedIdOf(id), context)
  if (status !== null && !isOf(status, of)) status = null
  if (status === null && of !== undefined && store.shared !== null)
    status = await statusOfKey(
      uniqueKeyOf(of.application, of.method, id),
      fromPosition ?? 0,
      context,
    )
  if (status === null) return null
  authorizeJob(status, context)
  if (withoutResult) status = { ...status, result: undefined }
  const { position, ...shown } = status
  return {
    ...shown,
    node: self,
    isShared: store.shared !== null,
    ...(fromPosition !== undefined && { position }),
  }
}

/** Without its encryption key, a job's method is unknown. */
export function isOf(job: Omit<Job, 'state'>, of: JobAddress['of']): boolean {
  if (of === undefined) return true
  return (
    job.application === of.application && (job.method === of.method || job.deliveriesMax === null)
  )
}

async function describe(row: StoredJob | DeadLetter, context: QueryContext): Promise<Job> {
  const job = shownJob(row, context)
  Object.assign(job, labelsOf(context.parseEnvelope(row.envelope)))
  authorizeJob(job, context)
  if ('diedMs' in row && (await withoutSuperseded(context.store, [row])).length === 0)
    return { ...job, isSuperseded: true }
  if ((await locateInDoubt(row, 'get', context)) === 'gone') return job
  return { ...job, state: 'running', runAtMs: null, attempts: job.attempts + 1 }
}

/**
 * A key stands for its newest unfinished job. If that is older than the job that a waiter has lost, the replacement has
 * already ended, and the waiter needs its outcome instead. Positions give that order without a clock.
 */
async function statusOfKey(
  key: string,
  fromPosition: number,
  context: QueryContext,
): Promise<PlacedStatus | null> {
  const status = await statusOf(key, context)
  if (status?.position === undefined || status.position >= fromPosition) return status
  const latest = await context.store.shared?.latestOf(key)
  return latest ? await statusOf(latest, context) : null
}

async function statusOf(id: string, context: QueryContext): Promise<PlacedStatus | null> {
  const { job, records } = await readSnapshot(id, context)
  const progress = JSON.parse(
    records.find(({ name }) => name === 'progress')?.value ?? '{}',
  ) as Progress
  const outcome = outcomeIn(records, context.nowMs)
  if (outcome !== undefined && (job === undefined || 'diedMs' in job)) {
    const labels = records.find(({ name }) => name === 'labels')?.value ?? '{}'
    return {
      ...progress,
      ...(JSON.parse(outcome) as EncodedStatus),
      ...(JSON.parse(labels) as JobLabels),
    }
  }
  if (job === undefined) return null
  return {
    id: context.parseEnvelope(job.envelope)?.features?.id ?? job.id,
    ...(await describe(job, context)),
    ...progress,
    position: job.position,
    finishedMs: 'diedMs' in job ? job.diedMs : null,
  }
}

/** Takes a message id, and reads in the order in which a job moves. @throws `PAYLOAD_KEY_MISSING` */
export async function findPayload(
  { id }: JobAddress,
  context: QueryContext,
): Promise<FoundPayload | null> {
  const { store, nowMs, transaction, parseEnvelope } = context
  const found = (row: StoredJob | DeadLetter, bytes: Uint8Array): FoundPayload => {
    authorizeJob(shownJob(row, context), context)
    return { payload: { bytes, cbor: parseEnvelope(row.envelope)?.cbor ?? false } }
  }
  // Only the transaction sees a job that it has enqueued.
  const [own] = transaction === undefined ? [] : await withPayloads(store, [id], transaction)
  const [job] = own?.payload ? [own] : await store.jobs({ id, nowMs, withPayload: true }, first)
  if (job?.payload) return found(job, job.payload)
  const [letter] = await store.deadLetters({ id }, first)
  const bytes = letter && (await store.payloadOf(letter.position, id))
  if (letter && bytes) return found(letter, bytes)
  const records = await store.records.lists.read([id], ['outcome', 'payload'])
  const [outcome, payload] = ['outcome', 'payload'].map((wanted) =>
    records.find(({ name, expiresMs }) => name === wanted && expiresMs > nowMs),
  )
  if (outcome === undefined) return null
  authorizeJob(JSON.parse(openedValue(outcome)) as EncodedStatus, context)
  const text = payload && openedValue(payload)
  return text ? { payload: { bytes: bytesOf(text), cbor: text[0] === 'c' } } : {}
}

export function shownJob(stored: StoredJob | DeadLetter, context: QueryContext): Job {
  const job = jobOf(stored, context.parseEnvelope(stored.envelope), context.self)
  return job.state === 'running' ? { ...job, ...context.attemptOf(stored.id) } : job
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
