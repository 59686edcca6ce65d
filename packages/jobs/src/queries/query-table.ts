/** Everything that a node can be asked about the jobs in its store, with who may ask and what is audited. */
import type { AuditAction } from '@nodosum/kernel/internal'
import { type BulkRequest, changeAll } from './change-all.ts'
import { changeByAddress, changeByMessageId, type JobChange, stopJob } from './change-job.ts'
import { findJob, findPayload, getJob } from './find-job.ts'
import { type CountRequest, countPage } from './group-counts.ts'
import { findHolds, type HoldsRequest } from './group-holds.ts'
import { type Approval, authorizeChange, authorizeJob, writeAudit } from './job-access.ts'
import type { JobAddress } from './job-arguments.ts'
import {
  countKept,
  type KeptCountRequest,
  type KeptListRequest,
  listKept,
  type PurgeRequest,
  purgeKept,
} from './kept-requests.ts'
import { type ListRequest, listJobs } from './list-jobs.ts'
import { listNewest, type NewestRequest } from './newest-requests.ts'
import { type PutAheadRequest, putAhead } from './put-ahead.ts'
import type { QueryContext } from './query-context.ts'
import { type EventsRequest, findChildren, findEvents } from './read-families.ts'
import { type RefreshSchedulesRequest, refreshSchedules } from './refresh-options.ts'
import { type CountOf, type ReportRequest, report, sharedCount } from './store-report.ts'

/** The arguments of each verb. */
interface Requests {
  identify: object
  count: object
  sharedCount: CountOf
  report: ReportRequest
  getMessage: Pick<JobAddress, 'id'>
  find: JobAddress
  payload: JobAddress
  events: EventsRequest
  children: Pick<JobAddress, 'id'>
  holds: HoldsRequest
  priorityOf: Pick<JobAddress, 'id'>
  putAhead: PutAheadRequest
  list: ListRequest
  listNewest: NewestRequest
  listKept: KeptListRequest
  countKept: KeptCountRequest
  countStates: CountRequest
  countGroups: CountRequest
  cancelMessage: JobChange
  rescheduleMessage: JobChange
  cancel: JobChange
  reschedule: JobChange
  stop: JobAddress
  retryAll: BulkRequest
  cancelAll: BulkRequest
  purgeDead: BulkRequest
  purge: PurgeRequest
  refreshSchedules: RefreshSchedulesRequest
}

type Verb = keyof Requests

/** These requests have one type for several verbs. */
type Paged = BulkRequest | CountRequest

export type JobQuery = { [Name in Verb]: Requests[Name] & { readonly verb: Name } }[Verb] | Paged

/** The control request that carries a query to another node. */
export type QueryFrame = JobQuery & { readonly kind: 'manage' }

export function frameOf(query: JobQuery): QueryFrame {
  return { ...query, kind: 'manage' }
}

interface Entry<Request> {
  /** Set if the query changes jobs. */
  readonly audit: AuditAction | null
  run(request: Request, context: QueryContext): Promise<unknown>
}

/** Any member may ask. */
function open(run: (context: QueryContext) => unknown): Entry<object> {
  return { audit: null, run: async (_, context) => await run(context) }
}

/** The caller sees the jobs that it could have sent. `run` applies that rule to each job that it reads. */
function read<Request>(run: Entry<Request>['run']): Entry<Request> {
  return { audit: null, run }
}

/** Like `read`. The caller also needs the right `manageJobs`, and the change is audited before it is made. */
function change<Request>(
  audit: AuditAction,
  run: (request: Request, context: QueryContext, approval: Approval) => Promise<unknown>,
): Entry<Request> {
  return {
    audit,
    run: (request, context) =>
      run(request, context, {
        authorize: (what) => authorizeChange(what, context),
        audit: (what) => writeAudit(audit, what, context),
      }),
  }
}

const queries: { readonly [Name in Verb]: Entry<Requests[Name]> } = {
  identify: open(({ store, self }) => store.shared?.id ?? `@${self}`),
  count: open(({ store, nowMs }) => store.queues.count(nowMs)),
  sharedCount: read(sharedCount),
  report: read(report),
  getMessage: read(getJob),
  find: read(findJob),
  payload: read(findPayload),
  events: read(findEvents),
  children: read(findChildren),
  holds: read(findHolds),
  // A worker asks for the job that it runs, which it may have no right to send.
  priorityOf: { audit: null, run: ({ id }, { store }) => store.queues.priorityOf(String(id)) },
  // It is part of a wait, and a node that may send a job may also set its priority.
  putAhead: read(putAhead),
  list: read(listJobs),
  listNewest: read(listNewest),
  listKept: read(listKept),
  countKept: read(countKept),
  countStates: read(countPage),
  countGroups: read(countPage),
  cancelMessage: change('job.cancel', changeByMessageId),
  rescheduleMessage: change('job.reschedule', changeByMessageId),
  cancel: change('job.cancel', changeByAddress),
  reschedule: change('job.reschedule', changeByAddress),
  stop: change('job.stop', stopJob),
  retryAll: change('job.retry_all', changeAll),
  cancelAll: change('job.cancel_all', changeAll),
  purgeDead: change('dead_letters.purge', changeAll),
  purge: change('job.purge', purgeKept),
  refreshSchedules: change('schedule.set', refreshSchedules),
}

export function isVerb(verb: unknown): verb is Verb {
  return Object.hasOwn(queries, String(verb))
}

export function isChange({ verb }: JobQuery): boolean {
  return queries[verb].audit !== null
}

/** Resolves with null if the store does not have the job. */
export async function answerQuery(query: JobQuery, context: QueryContext): Promise<unknown> {
  if ('of' in query && query.of !== undefined) authorizeJob(query.of, context)
  return await (queries[query.verb] as Entry<JobQuery>).run(query, context)
}
