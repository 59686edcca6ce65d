/** Looks up a job's status in this node's store. */

import type { MessageStore } from '@nodosum/kernel'
import type { JobSnapshot } from '@nodosum/kernel/internal'
import { isGeneratedId, replacedIdOf, uniqueKeyIn, uniqueKeyOf } from '../records/job-ids.ts'
import type { EncodedStatus, Job, JobLabels, Progress } from '../records/job-status.ts'
import type { FoundJob } from '../waiters/job-waiters.ts'
import { authorizeJob } from './job-access.ts'
import type { JobAddress } from './job-arguments.ts'
import { answerFor } from './job-queries.ts'
import type { QueryContext } from './query-context.ts'
import { ReadQueue } from './read-queue.ts'

const queues = new WeakMap<MessageStore, ReadQueue>()

export async function findJob(
  { id, of, withLabels = false, withReplaced = false }: JobAddress,
  context: QueryContext,
): Promise<FoundJob | null> {
  const { store, self } = context
  let status: EncodedStatus | null = null
  // The store would take an id that ends with `~` for a unique key.
  if (of === undefined ? !id.endsWith('~') : isGeneratedId(id))
    status = await statusOf(id, withLabels, context)
  if (status === null && withReplaced && isGeneratedId(id) && uniqueKeyIn(id) !== null)
    status = await statusOf(replacedIdOf(id), withLabels, context)
  if (status !== null && !isOf(status, of)) status = null
  if (status === null && of !== undefined && store.shared !== undefined)
    status = await statusOf(uniqueKeyOf(of.application, of.method, id), withLabels, context)
  if (status === null) return null
  authorizeJob(status, context)
  return { ...status, node: self, isShared: store.leaseMs !== null }
}

/** Without its encryption key, a job's method is unknown. */
export function isOf(job: Omit<Job, 'state'>, of: JobAddress['of']): boolean {
  if (of === undefined) return true
  return (
    job.application === of.application && (job.method === of.method || job.deliveriesMax === null)
  )
}

function read(id: string, context: QueryContext): Promise<JobSnapshot> {
  const { store, nowMs, transaction } = context
  const start = (): Promise<JobSnapshot> =>
    store.shared?.snapshot?.(id, nowMs, transaction) ?? readInOrder(id, context)
  // A transaction must not wait behind reads that may need its connection.
  if (transaction !== undefined) return start()
  const queue = queues.get(store) ?? new ReadQueue()
  queues.set(store, queue)
  return queue.run(start)
}

/** For a store without snapshots. It reads in the order in which a job moves, so that none slips between two reads. */
async function readInOrder(wanted: string, { store, nowMs }: QueryContext): Promise<JobSnapshot> {
  const id = (wanted.endsWith('~') && (await store.shared?.latestOf(wanted))) || wanted
  const page = { after: 0, limit: 1 }
  const pending = async (): Promise<JobSnapshot['job']> =>
    (await store.jobs?.({ id, nowMs }, page))?.[0]
  const job = await pending()
  const records = (await store.records?.read(id)) ?? []
  if (job !== undefined || outcomeOf(records, nowMs) !== undefined) return { job, records }
  // A dead letter may have been retried since the first read.
  return { job: (await store.deadLetters({ id }, page))[0] ?? (await pending()), records }
}

function outcomeOf(records: JobSnapshot['records'], nowMs: number): string | undefined {
  return records.find(({ name, expiresMs }) => name === 'outcome' && expiresMs > nowMs)?.value
}

async function statusOf(
  id: string,
  withLabels: boolean,
  context: QueryContext,
): Promise<EncodedStatus | null> {
  const { job, records } = await read(id, context)
  const progress = JSON.parse(
    records.find(({ name }) => name === 'progress')?.value ?? '{}',
  ) as Progress
  const outcome = outcomeOf(records, context.nowMs)
  if (outcome !== undefined && (job === undefined || 'diedMs' in job)) {
    const labels = records.find(({ name }) => withLabels && name === 'labels')?.value ?? '{}'
    return {
      ...progress,
      ...(JSON.parse(outcome) as EncodedStatus),
      ...(JSON.parse(labels) as JobLabels),
    }
  }
  if (job === undefined) return null
  return {
    id: context.parseEnvelope(job.envelope)?.features?.id ?? job.id,
    ...((await answerFor(
      job,
      { kind: 'query', verb: 'get', id: job.id, withLabels },
      context,
    )) as Job),
    ...progress,
    finishedMs: 'diedMs' in job ? job.diedMs : null,
  }
}
