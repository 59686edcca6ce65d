/** Selects the jobs of this node's store, and reads the unfinished or dead ones in pages, for lists, counts and changes of many. */

import { types } from 'node:util'
import {
  type DeadLetter,
  type JobState,
  type ListHint,
  NodosumError,
  type StoredJob,
} from '@nodosum/kernel'
import type { JobLabels } from '@nodosum/kernel/internal'
import { type CallOption, type CallOptions, callFilter } from '@nodosum/kernel/options/internal'
import { ownIdOption } from '@nodosum/messaging/internal'
import { jobOf, type ListedJob, labelsOf } from '../records/job-status.ts'
import { authorizeJob } from './job-access.ts'
import type { JobListOptions, JobSelection } from './job-api.ts'
import { checkMessageId } from './job-arguments.ts'
import type { QueryContext } from './query-context.ts'

export type Row = StoredJob | DeadLetter

export interface Scan {
  readonly application?: string | undefined
  readonly method?: string | undefined
  /** Default: all but `dead`. */
  readonly state?: JobState | undefined
  readonly selection?: Selection | undefined
  readonly after: number
}

export const scanPageSize = 500

/** A `JobSelection` as it is sent to a store's node. */
export interface Selection extends JobLabels {
  readonly id?: string | undefined
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
}

const time: CallOption = {
  takes: 'a valid Date',
  accepts: (value) => types.isDate(value) && !Number.isNaN(value.getTime()),
}

export const selectionOptions: CallOptions = new Map([
  ['id', callFilter(ownIdOption)],
  ['group', callFilter(ownIdOption)],
  ['scheduleId', callFilter(ownIdOption)],
  ['since', time],
  ['until', time],
])

/** The page can have rows that `isMatch` rejects. */
export async function readRows(
  { application, state, selection, after }: Scan,
  { store, nowMs }: QueryContext,
  limit: number = scanPageSize,
  payloadBytesMax?: number,
): Promise<readonly Row[]> {
  const hint = selection && hintOf(selection)
  const page = { after, limit }
  if (state === 'dead') return await store.deadLetters({ application, hint }, page)
  return await store.jobs({ application, state, nowMs, hint, payloadBytesMax }, page)
}

/** @throws `PAYLOAD_KEY_MISSING` if the answer depends on a name that cannot be decrypted */
export function isMatch(
  row: Row,
  { method, selection }: Omit<Scan, 'after'>,
  context: QueryContext,
): boolean {
  if (method === undefined && selection === undefined) return true
  const job = listedJob(row, context)
  const { id, group, scheduleId, ...times } = selection ?? {}
  if (row.envelope === '' && (id ?? group ?? scheduleId) !== undefined && isSelected(job, times)) {
    authorizeJob({ application: row.application, method: method ?? null }, context)
    throw undecryptable(row, context.self)
  }
  return job.method === (method ?? job.method) && isSelected(job, selection ?? {})
}

export function listedJob(row: Row, { parseEnvelope, self }: QueryContext): ListedJob<JobState> {
  const call = parseEnvelope(row.envelope)
  return Object.assign(jobOf(row, call, self), labelsOf(call), {
    id: call?.features?.id ?? row.id,
    finishedMs: 'diedMs' in row ? row.diedMs : null,
  })
}

export function hintOf({ id, group, scheduleId, sinceMs, untilMs }: Selection): ListHint {
  // An own id and the id of a schedule are both stored under the name `id`.
  const [name, value] = id || scheduleId ? ['id', id ?? scheduleId] : ['group', group]
  return {
    text: value && `"${name}":${JSON.stringify(value)}`,
    group: (id ?? scheduleId ?? sinceMs ?? untilMs) === undefined ? group : undefined,
    id: id !== undefined && checkMessageId('list', id) ? id : undefined,
    sinceMs,
    untilMs,
  }
}

function undecryptable(row: Row, self: string): NodosumError {
  const remedy =
    'missingKey' in row
      ? `add the key ${row.missingKey} to the payloadKeys of ${self}`
      : 'it is corrupt, so cancel or purge it'
  const message = `cannot decrypt job ${row.id} to compare it with the filter: ${remedy}`
  return new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message)
}

export function selectionOf({
  id,
  group,
  scheduleId,
  since,
  until,
}: Pick<JobListOptions, keyof JobSelection>): Selection {
  return {
    id: id?.toWellFormed(),
    group: group?.toWellFormed(),
    scheduleId: scheduleId?.toWellFormed(),
    sinceMs: since?.getTime(),
    untilMs: until?.getTime(),
  }
}

export function isSelected(job: ListedJob, selection: Selection): boolean {
  const { id = job.id, group = job.group, scheduleId = job.scheduleId } = selection
  const atMs = job.finishedMs ?? job.acceptedMs
  const { sinceMs = atMs, untilMs = atMs + 1 } = selection
  const hasNames = id === job.id && group === job.group && scheduleId === job.scheduleId
  return hasNames && atMs >= sinceMs && atMs < untilMs
}
