/** Reads what has become of the jobs of an event, and of the children of a job. */
import type { ChildState, JobRecord } from '@nodosum/kernel'
import { type ChildrenReport, childIdOf, type EventReport } from '@nodosum/kernel/internal'
import {
  type ChildrenValue,
  childSteps,
  type EventValue,
  eventPrefix,
  eventRecordIdOf,
  familyKeyOf,
} from '../records/families.ts'
import { stepNameOf } from '../records/job-ids.ts'
import type { JobStatus } from '../records/job-status.ts'
import { openedValue } from '../records/kept-job.ts'
import { findJob } from './find-job.ts'
import { denialOf } from './job-access.ts'
import type { QueryContext } from './query-context.ts'

export type FamilyJob = Omit<JobStatus, 'result' | 'progress'>

export interface EventsRequest {
  readonly eventId: string
}

const callsShown = 20
const deadShown = 20

/** @throws `PAYLOAD_KEY_MISSING` */
export async function readEvent(
  event: string,
  id: string,
  context: QueryContext,
): Promise<EventReport<FamilyJob> | null> {
  const { lists, cluster } = context.store.records
  const [record] = await lists.read([eventRecordIdOf(cluster, id)], [eventPrefix + event])
  return record === undefined || record.expiresMs <= context.nowMs
    ? null
    : await reportOf(record, context)
}

/** Finds all events with an id. Like a list, it has only the last failure of each job. */
export async function findEvents(
  { eventId }: EventsRequest,
  context: QueryContext,
): Promise<EventReport<FamilyJob>[]> {
  const { store, nowMs } = context
  const id = eventRecordIdOf(store.records.cluster, String(eventId))
  const reports: EventReport<FamilyJob>[] = []
  for (const record of await store.records.readAll(id, nowMs)) {
    const report = await reportOf(record, context)
    const jobs = report?.jobs.map((job) => (job.state === 'unknown' ? job : inBrief(job)))
    if (report && jobs) reports.push({ ...report, jobs })
  }
  return reports.sort((one, other) => other.emittedMs - one.emittedMs)
}

/** Reads a job's last calls of `context.children`, oldest first. Resolves with null if the store does not have the job. */
export async function findChildren(
  { id }: { readonly id: string },
  context: QueryContext,
): Promise<ChildrenReport<FamilyJob>[] | null> {
  const { store, nowMs } = context
  if (store.shared === null || (await statusOf(String(id), context)) === null) return null
  const names = (await store.shared.begunSteps(id))
    .map(stepNameOf)
    .filter((step) => step.startsWith(childSteps.stored))
    .map((step) => step.slice(childSteps.stored.length))
  const reports: ChildrenReport<FamilyJob>[] = []
  for (const name of names.slice(-callsShown)) {
    const key = familyKeyOf(id, name)
    const [record] = await store.records.readAll(key, 0)
    if (record === undefined) continue
    const { application, method, count } = JSON.parse(record.value) as ChildrenValue
    if (denialOf({ application, method }, context) !== null) continue
    const all = await store.shared.families.states(key, count, nowMs)
    const states: Partial<Record<ChildState, number>> = {}
    for (const state of all) states[state] = (states[state] ?? 0) + 1
    const shown = [...all.keys()].filter((at) => all[at] === 'dead').slice(0, deadShown)
    const found = await Promise.all(shown.map((at) => statusOf(childIdOf(key, at), context)))
    const dead = found.flatMap((job) => (job === null ? [] : inBrief(job)))
    reports.push({ name, application, method, count, states, dead })
  }
  return reports
}

/** Resolves with null if the access rules hide all of its jobs. */
async function reportOf(
  record: JobRecord,
  context: QueryContext,
): Promise<EventReport<FamilyJob> | null> {
  const { emittedMs, jobs: all } = JSON.parse(openedValue(record)) as EventValue
  const visible = all
    .map(([application, method, messageId]) => ({ application, method, messageId }))
    .filter((job) => denialOf(job, context) === null)
  if (visible.length === 0) return null
  const jobs = await Promise.all(
    visible.map(
      async (job) =>
        (await statusOf(job.messageId, context)) ?? { ...job, state: 'unknown' as const },
    ),
  )
  const event = record.name.slice(eventPrefix.length)
  return { event, emittedMs, jobs, ...(visible.length < all.length && { isRestricted: true }) }
}

async function statusOf(id: string, context: QueryContext): Promise<FamilyJob | null> {
  const found = await findJob({ id, withoutResult: true }, context)
  if (found === null) return null
  const { isShared: _, progressOrder: _order, progress: _progress, result: _result, ...job } = found
  return job
}

function inBrief(job: FamilyJob): FamilyJob {
  return { ...job, failures: job.failures.slice(-1).map(({ stack: _, ...failure }) => failure) }
}
