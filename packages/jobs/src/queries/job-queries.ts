/** Answers the calls of `node.jobs` from this node's store. */

import {
  type Audit,
  type ControlAccess,
  type DeadLetter,
  type FailedDelivery,
  type JobReport,
  type JobState,
  type MessageStore,
  type NodeId,
  NodosumError,
  type StoredJob,
} from '@nodosum/kernel'
import { isInDoubt } from '../engine/retry-policy.ts'
import type { Located } from '../engine/workers.ts'
import type { AccessDecision, AccessRules, ParseEnvelope } from './ports.ts'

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
  readonly priority: number
  /** The attempts so far, including a running one. */
  readonly attempts: number
  /** Null if the job's encryption key is missing. */
  readonly deliveriesMax: number | null
  /** Oldest first. A list has only the last one. */
  readonly failures: readonly FailedDelivery[]
  readonly acceptedMs: number
  /** When the next attempt is or was due. Null for a running or dead job. */
  readonly runAtMs: number | null
  readonly expiresMs: number
  readonly payloadBytes: number
}

export type JobQuery = { readonly kind: 'query' } & (
  | { readonly verb: 'store' | 'count' }
  | { readonly verb: 'report'; readonly application: string | undefined }
  | { readonly verb: 'get' | 'cancel'; readonly id: string }
  /** `dueMs` is null for now. */
  | { readonly verb: 'reschedule'; readonly id: string; readonly dueMs: number | null }
  | {
      readonly verb: 'list'
      readonly application?: string | undefined
      readonly state?: JobState | undefined
      readonly after: number
      readonly limit: number
    }
)

/** The answer to `list`. `last` is the position to continue after, or null at the end. */
export interface StoredJobPage {
  readonly jobs: readonly Job[]
  readonly last: number | null
}

/** Jobs per reply. */
export const storePageMax = 100

interface QueryContext {
  readonly self: NodeId
  readonly store: MessageStore
  readonly parseEnvelope: ParseEnvelope
  readonly nowMs: number
  readonly access: AccessRules | null
  readonly audit: Audit
  readonly control: ControlAccess | undefined
  /** Asks the workers for the job's next attempt. */
  locate(job: StoredJob | DeadLetter): Promise<Located>
  /** Returns the batch that a drain is handing off, if any. */
  handoffInFlight(): Promise<unknown> | null
  report(application: string | undefined): JobReport
  readonly caller: { readonly from: NodeId; readonly identity: string | null }
}

export async function answerQuery(query: JobQuery, context: QueryContext): Promise<unknown> {
  const { store, self, nowMs, audit, caller } = context
  const { queues } = store
  if (queues === undefined) {
    const message =
      'node.jobs requires a store with queues; this one is a custom store, or was not migrated'
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
  if (query.verb === 'list') return await list(query, context)
  if (query.verb === 'report') return permittedPart(context.report(query.application), context)
  if (!('id' in query))
    return query.verb === 'store' ? (queues.sharedId ?? `@${self}`) : await queues.count(nowMs)
  const id = String(query.id)
  const page = { after: 0, limit: 1 }
  const stored =
    (await store.jobs?.({ id, nowMs }, page))?.[0] ?? (await store.deadLetters({ id }, page))[0]
  if (stored === undefined) return null
  const job = jobOf(stored, context)
  const denial = denialOf(job, context)
  denial?.tally?.add()
  if (denial !== null) throw new NodosumError('ERR_NODOSUM_ACL_DENIED', String(denial.refusal))
  // `ClusterJobs` has already authorized this node's own calls.
  if (query.verb !== 'get' && caller.from !== self) {
    const error = context.control?.authorizeControl('manageJobs', caller, `${query.verb} ${id}`)
    if (error) throw error
  }
  // After its sender has left, a running job waits in the store until its next holder has found it.
  const mayBeRunning = job.runAtMs !== null && isInDoubt(job.failures)
  const located = mayBeRunning ? await context.locate(stored) : 'gone'
  if (located === 'unknown' && query.verb !== 'get') {
    const message = `cannot ${query.verb} ${id}: a worker that may be running it has not responded; try again`
    throw new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message)
  }
  if (located !== 'gone') {
    return (
      query.verb === 'get' && {
        ...job,
        state: 'running',
        runAtMs: null,
        attempts: job.attempts + 1,
      }
    )
  }
  if (query.verb === 'get') return job
  const action = query.verb === 'cancel' ? 'job.cancel' : 'job.reschedule'
  const nodeId = caller.from === self ? null : caller.from
  await audit.written({
    action,
    outcome: 'allow',
    what: id,
    uri: caller.identity,
    nodeId,
    reason: '',
  })
  if (job.state === 'dead') return false
  return await changeJob(id, context, () =>
    query.verb === 'reschedule'
      ? queues.reschedule(id, Math.max(1, nowMs, Math.ceil(query.dueMs ?? 0)))
      : queues.cancel(id),
  )
}

/** A job cannot be changed while it is being handed off, so this waits. Returns null if it has left the store. */
async function changeJob(
  id: string,
  context: QueryContext,
  change: () => Promise<boolean>,
): Promise<boolean | null> {
  const { store, nowMs } = context
  while (!(await change())) {
    const handoff = context.handoffInFlight()
    const [job] = (await store.jobs?.({ id, nowMs }, { after: 0, limit: 1 })) ?? []
    if (job === undefined) return null
    if (job.state === 'running' || handoff === null) return false
    await handoff
  }
  return true
}

async function list(
  query: JobQuery & { verb: 'list' },
  context: QueryContext,
): Promise<StoredJobPage> {
  const { store, nowMs } = context
  const { application, state, after } = query
  const page = { after, limit: Math.max(1, Math.min(storePageMax, query.limit)) }
  const stored =
    state === 'dead'
      ? await store.deadLetters({ application }, page)
      : ((await store.jobs?.({ application, state, nowMs }, page)) ?? [])
  const jobs = stored.map((one) => jobOf({ ...one, failures: one.failures.slice(-1) }, context))
  return {
    jobs: jobs.filter((job) => denialOf(job, context) === null),
    last: stored[page.limit - 1]?.position ?? null,
  }
}

/** Counts are open to all nodes; ids and errors only to those that may manage the jobs. */
function permittedPart(report: JobReport, context: QueryContext): JobReport {
  const activity = report.activity.map(({ errors, recent, ...rest }) => {
    const isAllowed = ({ method }: Pick<Job, 'method'>): boolean =>
      denialOf({ application: rest.application, method }, context) === null
    return { ...rest, errors: errors.filter(isAllowed), recent: recent.filter(isAllowed) }
  })
  return { ...report, activity }
}

/** A node may manage the jobs that it could have sent. A node that may use the admin API may manage all. */
function denialOf(
  { application, method }: Pick<Job, 'application' | 'method'>,
  { access, caller }: QueryContext,
): AccessDecision | null {
  if (access === null || access.isDryRun) return null
  const decision = access.judge({ application, method, verb: 'send', ...caller })
  const admin = { application: 'nodosum.admin', method: null, verb: 'request' } as const
  return decision.refusal === null || access.judge({ ...admin, ...caller }).refusal === null
    ? null
    : decision
}

function jobOf(stored: StoredJob | DeadLetter, { self: node, parseEnvelope }: QueryContext): Job {
  const { id, application, envelope, attempts, failures, acceptedMs, expiresMs, payloadBytes } =
    stored
  const { method = null, priority = 0, deliveriesMax = null } = parseEnvelope(envelope) ?? {}
  const state = 'state' in stored ? stored.state : 'dead'
  const runAtMs = 'state' in stored && state !== 'running' ? stored.runAtMs : null
  return {
    ...{
      messageId: id,
      application,
      method,
      state,
      node,
      priority,
      attempts,
      deliveriesMax,
      failures,
    },
    ...{ acceptedMs, runAtMs, expiresMs, payloadBytes },
  } as Job
}
