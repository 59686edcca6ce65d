/** One store's part of a list of unfinished or dead jobs: how its node answers, and how the caller reads that. */
import type { JobState } from '@nodosum/kernel'
import type { EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import type { Job } from '@nodosum/kernel/internal'
import { withoutSuperseded } from '../engine/own-ids.ts'
import { withoutStack } from '../engine/retry-policy.ts'
import type { ListedJob } from '../records/job-status.ts'
import { denialOf } from './job-access.ts'
import { isMatch, listedJob, type Row, readRows, type Scan, scanPageSize } from './job-scan.ts'
import type { QueryContext } from './query-context.ts'

export interface ListRequest extends Scan {
  readonly verb: 'list'
  readonly limit: number
  readonly withPayloads?: boolean | undefined
  /** For previews: leaves out the payloads that are larger, or that cannot be read. */
  readonly payloadBytesMax?: number | undefined
}

export interface SentJob<State = JobState> extends Omit<Job, 'state'> {
  readonly state: State
  readonly ownId?: string
  readonly payload?: EncodedPayload
}

/** `last` is the position to continue after, or null at the end. */
export interface StoredJobPage {
  readonly jobs: readonly SentJob[]
  readonly last: number | null
  /** Whether the access rules have hidden a job. */
  readonly isRestricted: boolean
}

/** This fits in a control message of any node. A larger job is sent alone. */
export const replyMax = { jobs: 100, bytes: 196_608 }
/** Payloads up to this size are read with their rows. Each larger one takes a statement. */
export const inlineBytesMax = 8_192

type RowsRequest = Omit<ListRequest, 'verb' | 'after'>

export function replyLimit(wanted: number): number {
  return Math.max(1, Math.min(replyMax.jobs, wanted))
}

export async function listJobs(
  request: ListRequest,
  context: QueryContext,
): Promise<StoredJobPage> {
  const { method, selection, withPayloads } = request
  const limit = replyLimit(request.limit)
  const rowsMax = method === undefined && selection === undefined ? limit : scanPageSize
  const rows = await readRows(request, context, rowsMax, withPayloads ? inlineBytesMax : undefined)
  const { sent, isRestricted, count } = await replyOf(rows, { ...request, limit }, context)
  const isLast = sent.size < limit && count === rows.length && count < rowsMax
  const last = isLast ? null : (rows[count - 1]?.position ?? request.after)
  return { jobs: [...sent.values()], isRestricted, last }
}

/** Takes the matching rows that the caller may see, until one reply is full. `count` is the number of rows it has passed. */
export async function replyOf(
  rows: readonly Row[],
  request: RowsRequest,
  context: QueryContext,
): Promise<{ sent: Map<Row, SentJob>; isRestricted: boolean; count: number }> {
  const { limit, withPayloads, payloadBytesMax = Number.POSITIVE_INFINITY } = request
  const sent = new Map<Row, SentJob>()
  let [bytes, isRestricted, count] = [0, false, 0]
  for (const row of rows) {
    const job = isMatch(row, request, context) ? sentJob(row, context) : null
    if (job !== null && denialOf(job, context) !== null) isRestricted = true
    else if (job !== null) {
      const hasPayload = withPayloads && row.payloadBytes <= payloadBytesMax
      bytes += Buffer.byteLength(JSON.stringify(job)) + (hasPayload ? row.payloadBytes : 0)
      if (bytes > replyMax.bytes && sent.size > 0) break
      sent.set(row, hasPayload ? { ...job, ...(await payloadOf(row, request, context)) } : job)
    }
    count += 1
    if (sent.size === limit) break
  }
  const dead = [...sent.keys()].filter((row) => 'diedMs' in row)
  const latest = new Set(await withoutSuperseded(context.store, dead))
  for (const row of dead)
    if (!latest.has(row)) sent.set(row, { ...(sent.get(row) as SentJob), isSuperseded: true })
  return { sent, isRestricted, count }
}

function sentJob(row: Row, context: QueryContext): SentJob {
  const job = listedJob(row, context)
  const ownId = context.parseEnvelope(row.envelope)?.features?.id
  return {
    ...(job as Job),
    ...(job.state === 'running' && context.attemptOf(row.id)),
    ...(ownId !== undefined && { ownId }),
    failures: job.failures.slice(-1).map(withoutStack),
  }
}

/** A job that has finished since its row was read has no payload. */
async function payloadOf(
  row: Row,
  { payloadBytesMax }: RowsRequest,
  { store, nowMs, parseEnvelope }: QueryContext,
): Promise<Pick<SentJob, 'payload'>> {
  const filter = { id: row.id, nowMs, withPayload: true }
  try {
    const bytes =
      'diedMs' in row
        ? await store.payloadOf(row.position, row.id)
        : (row.payload ?? (await store.jobs(filter, { after: 0, limit: 1 }))[0]?.payload)
    return bytes ? { payload: { bytes, cbor: parseEnvelope(row.envelope)?.cbor ?? false } } : {}
  } catch (error) {
    if (payloadBytesMax === undefined) throw error
    return {}
  }
}

/** Decodes the payload. */
export function receivedJob<State>(
  { ownId, payload, ...job }: SentJob<State>,
  { codec, withOwnIds }: { readonly codec: PayloadCodec; readonly withOwnIds?: boolean },
): ListedJob<State> {
  return {
    id: ownId ?? job.messageId,
    finishedMs: job.state === 'dead' ? (job.failures.at(-1)?.atMs ?? null) : null,
    ...job,
    ...(withOwnIds && ownId !== undefined && { ownId }),
    ...(payload && { payload: decoded(payload, codec) }),
  }
}

/** A corrupt payload is returned as bytes, as that of a dead letter is, so that it does not hide the other jobs. */
export function decoded({ bytes, cbor }: EncodedPayload, codec: PayloadCodec): unknown {
  try {
    return codec.decode(Buffer.from(bytes), cbor)
  } catch {
    return bytes
  }
}
