/** Reads the unfinished, dead or kept jobs of this node's store, newest first, one part of a page per request. */

import type { JobState } from '@nodosum/kernel'
import type { KeptState } from '@nodosum/kernel/internal'
import { finishedMsIn } from '../records/kept-job.ts'
import { hintOf, type Row, scanPageSize } from './job-scan.ts'
import type { Selection } from './job-selection.ts'
import { readKept } from './kept-requests.ts'
import { inlineBytesMax, replyMax, replyOf, type SentJob } from './list-jobs.ts'
import type { QueryContext } from './query-context.ts'

/** The states that a store keeps together, in one order. */
export const sourceStates = {
  kept: ['completed', 'cancelled'],
  dead: ['dead'],
  pending: ['waiting', 'delayed', 'running', 'retrying'],
} as const

export type Source = keyof typeof sourceStates

/** Bounds the time of one statement. On SQLite, writes wait for it. */
export const scanRowsMax = 4_000

export interface NewestRequest {
  readonly verb: 'listNewest'
  readonly source: Source
  readonly states: readonly (JobState | KeptState)[]
  readonly application: string | undefined
  readonly method: string | undefined
  readonly selection: Selection | undefined
  /** The `before` of a `Place`. Default: the newest job. */
  readonly before: string | undefined
  readonly limit: number
  /** How many rows the store may examine to find them. */
  readonly scanMax: number
  readonly withPayloads: boolean | undefined
  /** As in `ListRequest`. */
  readonly payloadBytesMax: number | undefined
}

/** A place in a source. A request with its `before` goes on there, and `atMs` is the time by which sources are merged. */
export interface Place {
  readonly before: string
  readonly atMs: number
}

export interface NewestPart {
  /** A request with a job's `before` starts with that job. */
  readonly jobs: readonly (Place & { readonly job: SentJob<JobState | KeptState> })[]
  /** Where the rows that have not been read begin, or null at the end. */
  readonly rest: Place | null
  readonly isRestricted: boolean
}

export async function listNewest(given: NewestRequest, context: QueryContext): Promise<NewestPart> {
  const limit = Math.max(1, Math.min(replyMax.jobs, given.limit))
  const scanMax = Math.max(limit, Math.min(scanRowsMax, Math.floor(given.scanMax) || 0))
  const request = { ...given, limit, scanMax }
  if (request.source === 'kept') return await keptPart(request, context)
  const { rows, hasMore } = await readNewest(request, context)
  // A job may have changed its state since the store has selected it.
  const wanted = rows.filter((row) => !('state' in row) || request.states.includes(row.state))
  const { sent, isRestricted, count } = await replyOf(wanted, request, context)
  const last = count < wanted.length ? wanted[count - 1] : hasMore ? rows.at(-1) : undefined
  return {
    jobs: [...sent].map(([row, job]) => ({ job, ...placeOf(row, row.position + 1) })),
    rest: last === undefined ? null : placeOf(last, last.position),
    isRestricted,
  }
}

function placeOf(row: Row, position: number): Place {
  return 'diedMs' in row
    ? { before: `${position}:${row.diedMs}`, atMs: row.diedMs }
    : { before: String(position), atMs: row.acceptedMs }
}

async function readNewest(
  { source, application, method, selection, scanMax, ...request }: NewestRequest,
  { store, nowMs }: QueryContext,
): Promise<{ readonly rows: readonly Row[]; readonly hasMore: boolean }> {
  const top = Number.MAX_SAFE_INTEGER
  const [position = top, diedMs = top] = request.before?.split(':').map(Number) ?? []
  const limit = Math.min(scanMax, scanPageSize)
  const given = hintOf(selection ?? {})
  const hint = { ...given, text: given.text ?? (method && `"method":${JSON.stringify(method)}`) }
  if (source === 'dead') {
    const page = { before: { diedMs, position }, limit }
    const rows = await store.newest.deadLetters({ application, hint }, page)
    return { rows, hasMore: rows.length === limit }
  }
  const states = sourceStates.pending.filter((state) => request.states.includes(state))
  const payloadBytesMax = request.withPayloads ? inlineBytesMax : undefined
  return await store.newest.jobs(
    { nowMs, application, states, payloadBytesMax, hint },
    { before: position, limit, scanMax },
  )
}

async function keptPart(request: NewestRequest, context: QueryContext): Promise<NewestPart> {
  const { selection = {}, withPayloads, payloadBytesMax = Number.MAX_SAFE_INTEGER } = request
  const [state, other] = sourceStates.kept.filter((one) => request.states.includes(one))
  const { jobs, positions, last, isRestricted } = await readKept(
    {
      ...request,
      selection,
      state: other === undefined ? state : undefined,
      payloadBytesMax: withPayloads ? payloadBytesMax : -1,
    },
    context,
  )
  const at = (before: string): Place => ({ before, atMs: finishedMsIn(before) })
  return {
    // No other position sorts between a position and itself with a space.
    jobs: jobs.map((job, index) => ({ job, ...at(`${positions[index]} `) })),
    rest: last === null ? null : at(last),
    isRestricted,
  }
}
