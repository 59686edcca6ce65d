/** Gives stored jobs and schedules the current options of their contract, for `retryAll` with `refreshOptions`. */

import {
  type DeadLetter,
  NodosumError,
  type ScheduleRow,
  type SharedJobs,
  type StoredJob,
} from '@nodosum/kernel'
import { asciiJson, neverExpiresInMs } from '@nodosum/kernel/internal'
import type { JobOptions, MessageMethod } from '@nodosum/messaging'
import { jobOptions } from '@nodosum/messaging/internal'
import { attemptsLeft } from '../engine/retry-policy.ts'
import type { Producer } from '../enqueue/enqueue-calls.ts'
import { featuresOf } from '../enqueue/new-job.ts'
import { isRecord, parseRecord } from '../json-checks.ts'
import { withCause } from '../records/families.ts'
import { groupLimitOf, requireGroupLimits } from '../records/group-limit.ts'
import type { JobFeatures } from '../records/stored-call.ts'
import { type JobTemplate, scheduleKeyOf } from '../records/stored-schedule.ts'
import { type Approval, authorizeJob } from './job-access.ts'
import type { QueryContext } from './query-context.ts'

const schedulePageSize = 100

/** The options that a new job of a method would get. */
export interface CurrentOptions {
  readonly method: string
  readonly declared: JobOptions
  readonly defaults: { readonly deliveriesMax: number; readonly expiresInMs: number }
  readonly features: Pick<JobFeatures, 'keepMs' | 'hasResult' | 'keepsPayload'> | undefined
}

export function currentOptionsOf(
  method: MessageMethod,
  { deliveriesMax, expiresInMs = neverExpiresInMs }: Producer['options'],
): CurrentOptions {
  const [declared, defaults] = [method.job ?? {}, { deliveriesMax, expiresInMs }]
  return { method: method.name, declared, defaults, features: featuresOf(method) }
}

export interface RefreshSchedulesRequest {
  readonly verb: 'refreshSchedules'
  readonly application: string
  readonly current: CurrentOptions
  readonly group?: string | undefined
  readonly revision: string
  /** The answer for the previous page, or empty. */
  readonly from: string
}

/** Resolves with what has changed, or with null if it has been claimed or removed meanwhile. */
export async function refreshJob(
  job: StoredJob | DeadLetter,
  methods: readonly CurrentOptions[],
  { store, parseEnvelope, self }: QueryContext,
): Promise<{ readonly envelope?: string; readonly expiresInMs?: number | undefined } | null> {
  if ('missingKey' in job && job.missingKey !== undefined) {
    const message = `cannot refresh the options of job ${job.id}: add the key ${job.missingKey} to the payloadKeys of ${self}`
    throw new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message)
  }
  const name = parseEnvelope(job.envelope)?.method
  const current = methods.find(({ method }) => method === name)
  if (current === undefined) return {}
  const { expiresInMs, ...call } = refreshed(parseRecord(job.envelope), current)
  const isDead = 'diedMs' in job
  // A lower limit must leave the attempt that the caller asks for.
  const used = isDead ? 0 : -attemptsLeft(job.failures, job.attempts, { ...call, deliveriesMax: 0 })
  const deliveriesMax = Math.max(Number(call.deliveriesMax), used + 1)
  const envelope = asciiJson(JSON.stringify({ ...call, deliveriesMax }))
  const { id, position } = job
  const checking = requireGroupLimits(store, call)
  if (checking !== null) await checking
  const isChanged = await store.rewrite({
    id,
    position,
    isDead,
    envelope,
    priority: call.priority ?? 0,
    groupLimit: groupLimitOf(call),
  })
  return isChanged ? { envelope, expiresInMs } : null
}

/** Changes one page of a method's schedules. Resolves with the start of the next, or null. */
export async function refreshSchedules(
  request: RefreshSchedulesRequest,
  context: QueryContext,
  approval: Approval,
): Promise<string | null> {
  const { shared } = context.store
  if (shared === null) return null
  const {
    application,
    current: { method },
    from,
  } = request
  const prefix = scheduleKeyOf(application, method, '')
  const rows = await shared.schedules(prefix + from, `${prefix}\x7f`, schedulePageSize + 1)
  if (rows.length === 0) return null
  authorizeJob({ application, method }, context)
  approval.authorize(`refresh the schedules of ${application}.${method}`)
  await approval.audit(`${prefix}*`)
  for (const row of rows.slice(0, schedulePageSize)) await refreshSchedule(row, request, shared)
  return rows[schedulePageSize]?.key.slice(prefix.length) ?? null
}

async function refreshSchedule(
  first: ScheduleRow,
  { current, group, revision }: RefreshSchedulesRequest,
  shared: SharedJobs,
): Promise<void> {
  const { key } = first
  // The row is read again only if another call has just changed it.
  for (let row: ScheduleRow | undefined = first; row; [row] = await shared.schedules(key, key, 1)) {
    const template = JSON.parse(row.value) as JobTemplate
    if (group !== undefined && parseRecord(template.envelope).group !== group) return
    // A schedule cannot set job options of its own.
    const { expiresInMs, ...call } = refreshed(
      { ...parseRecord(template.envelope), ownOptions: [] },
      current,
    )
    if (call.groupRate) await shared.queues.requireRates()
    const value = asciiJson(
      JSON.stringify({ ...template, envelope: JSON.stringify(call), expiresInMs }),
    )
    if (value === row.value || (await shared.rewriteSchedule({ ...row, value }, revision))) return
  }
}

/** Keeps all other fields of the envelope, including unknown ones. */
function refreshed(
  envelope: Record<string, unknown>,
  { declared, defaults, features }: CurrentOptions,
): JobOptions {
  const call = { ...envelope }
  const own = Array.isArray(call.ownOptions) ? call.ownOptions : null
  // An envelope stored by 3039cf92 or earlier does not say which options its call set,
  // so only those that the contract declares change.
  const current: Record<string, unknown> = { ...declared }
  if (own !== null) for (const [name, value] of Object.entries(defaults)) current[name] ??= value
  for (const name of jobOptions.keys())
    if (own === null ? current[name] !== undefined : !own.includes(name)) call[name] = current[name]
  if (features && isRecord(call.features)) {
    const { keepMs, hasResult, keepsPayload } = features
    const next: JobFeatures = { ...call.features, keepMs, hasResult, keepsPayload }
    call.features = next.cause ? withCause(next, next.cause, next.familyKeepMs) : next
  }
  return call
}
