/** Looks up a job's status in this node's store. */

import type { DeadLetter, StoredJob } from '@nodosum/kernel'
import type { Job, JobLabels } from '@nodosum/kernel/internal'
import { isGeneratedId, replacedIdOf, uniqueKeyIn, uniqueKeyOf } from '../records/job-ids.ts'
import { type EncodedStatus, labelsOf, type Progress } from '../records/job-status.ts'
import { outcomeIn } from '../store/any-store.ts'
import type { FoundJob } from '../waiters/job-waiters.ts'
import { authorizeJob } from './job-access.ts'
import type { JobAddress } from './job-arguments.ts'
import type { QueryContext } from './query-context.ts'
import { readSnapshot } from './result-reads.ts'
import { locateInDoubt, shownJob } from './shown-job.ts'

type PlacedStatus = Omit<FoundJob, 'isShared'>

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
  const [id, page] = [String(messageId), { after: 0, limit: 1 }]
  return (await store.jobs({ id, nowMs }, page))[0] ?? (await store.deadLetters({ id }, page))[0]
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
