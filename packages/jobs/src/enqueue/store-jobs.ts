/** The one way into a store, for the jobs of nodes, job clients, events, schedules and outboxes. */

import type {
  DatabaseClient,
  MessageStore,
  MessageToStore,
  SharedJobs,
  SqlClient,
} from '@nodosum/kernel'
import type { Enqueued } from '@nodosum/messaging'
import type { Envelope } from '../ports.ts'
import type { Family } from '../records/families.ts'
import { groupLimitOf, requireGroupLimits } from '../records/group-limit.ts'
import { messageIdWith, uniqueKeyIn, uniqueKeyOf } from '../records/job-ids.ts'
import { recordGraceMs } from '../records/job-status.ts'
import { requireShared, requireTransactions } from '../store/require-shared.ts'
import { Successors } from './successors.ts'

/** A job whose payload is encoded. */
export interface NewJob<Call extends Envelope = Envelope> {
  /** Default: a new id. */
  readonly id?: string | undefined
  readonly application: string
  readonly payload: Uint8Array
  readonly call: Call
  readonly expiresInMs: number
  /** With the caller's own id: takes the place of a job that is not running. */
  readonly replaces?: boolean | undefined
  /** The job is stored together with the others of its event, all or none. */
  readonly isOfEvent?: boolean | undefined
  /** The job is stored together with the others of its family, and only once. */
  readonly family?: Family | undefined
  /** A delayed job takes its ordering key only when it is due, so that it holds up no other until then. */
  readonly isOrderedWhenDue?: boolean | undefined
  /** See `MessageToStore.isReplacement`. */
  readonly isReplacement?: boolean | undefined
  /** The caller is waiting for the outcome, so this node delivers the job even if the store is shared. */
  readonly isAwaited?: boolean | undefined
}

export type JobRow = MessageToStore & {
  readonly placement: NonNullable<MessageToStore['placement']>
}

/** A row that the engine of this process expects. It may have claimed the row in advance. */
export interface ExpectedRow {
  readonly row: JobRow
  stored(position: number, status: Enqueued['status']): void
  failed(error: unknown): void
  /** Its family was stored before. */
  dropped(): void
}

/** What differs between the processes that write to a store. */
export interface JobWriter<Call extends Envelope = Envelope> {
  readonly store: MessageStore
  nowMs(): number
  newId(): string
  formatEnvelope(call: Call): string
  routeOf(id: string, application: string, call: Call): string
  /** Announces a row to the engine. Null in a process that runs no jobs. */
  readonly expect:
    | ((row: JobRow, job: NewJob<Call>, transaction?: DatabaseClient) => ExpectedRow)
    | null
}

interface WriteTerms {
  readonly transaction?: DatabaseClient | undefined
  /** Replaces the insert, for a statement that also changes a schedule. It may drop rows, so no engine expects them. */
  readonly write?: (rows: readonly JobRow[]) => Promise<unknown>
}

/**
 * Checks jobs against their store, builds their rows and writes them. Several jobs are those of one event or family, or
 * come with `write`. It awaits nothing that is known before the write, so that the rows reach a transaction before the caller's COMMIT.
 *
 * @throws `CONFIG_INVALID` if the store cannot keep a job's promises, and the errors of the store
 */
export async function storeJobs<Call extends Envelope>(
  writer: JobWriter<Call>,
  jobs: readonly NewJob<Call>[],
  { transaction, write }: WriteTerms,
): Promise<Enqueued[]> {
  const { store, expect } = writer
  if (transaction !== undefined) requireTransactions(store, 'the option transaction')
  for (const job of jobs) {
    checkJob(store, job)
    const checking = requireGroupLimits(store, job.call, transaction)
    if (checking !== null) await checking
  }
  const nowMs = writer.nowMs()
  const built = jobs.map((job) => rowOf(writer, job, nowMs))
  const expected =
    write === undefined && expect !== null
      ? jobs.map((job, index) => expect(built[index] as JobRow, job, transaction))
      : undefined
  const rows = expected?.map(({ row }) => row) ?? built
  const [job, row] = [jobs[0] as NewJob<Call>, rows[0] as JobRow]
  const [ownId, client] = [job?.call.features?.id, transaction as SqlClient | undefined]
  let positions: readonly number[] = []
  let unique: Pick<Enqueued, 'id' | 'status'> | undefined
  let earlier: readonly string[] | undefined
  try {
    if (write !== undefined) await write(rows)
    else if (job.family) {
      const record = job.family.recordOf(rows, store.records.cluster, writer.newId())
      const stays = await (store.shared as SharedJobs).families.append(record, rows, transaction)
      if (typeof stays === 'string') earlier = job.family.idsIn(stays)
      else positions = stays
    } else if (job.isOfEvent) positions = await store.appendAll(rows, client)
    else if (ownId === undefined) positions = [await store.append(row, client)]
    else
      unique = await (store.shared as SharedJobs).appendUnique(
        row,
        uniqueTermsOf(row, job),
        transaction,
      )
  } catch (error) {
    for (const one of expected ?? []) one.failed(error)
    throw error
  }
  if (earlier !== undefined) {
    for (const one of expected ?? []) one.dropped()
    return earlier.map((messageId) => ({ id: messageId, messageId, status: 'kept' }))
  }
  const status = unique?.status ?? 'added'
  if (status !== 'kept')
    for (const { application, call } of jobs)
      Successors.ofCaller(application, call)?.stored(call, nowMs)
  return rows.map(({ id }, index) => {
    expected?.[index]?.stored(positions[index] ?? 0, status)
    const messageId = unique?.id ?? id
    return { id: ownId ?? messageId, messageId, status }
  })
}

function checkJob(store: MessageStore, { call, family }: NewJob): void {
  if (family !== undefined) requireShared(store, 'emit(…, { id })')
  if (call.features?.id !== undefined) requireShared(store, 'enqueue(…, { id })')
  if (call.orderingKey !== undefined) requireShared(store, 'orderingKey')
}

function rowOf<Call extends Envelope>(
  writer: JobWriter<Call>,
  job: NewJob<Call>,
  nowMs: number,
): JobRow {
  const { application, payload, isReplacement } = job
  let { id = writer.newId(), call } = job
  if (call.features?.id !== undefined) {
    const key = uniqueKeyOf(application, call.method ?? null, call.features.id)
    id = messageIdWith(key, id)
    // Keeps two runs of one own id apart.
    call = { ...call, orderingKey: call.orderingKey ?? key }
    if (Successors.ofCaller(application, call)?.isNextRun(call)) call = { ...call, isNextRun: true }
  }
  const { priority = 0, orderingKey, notBeforeMs = 0 } = call
  const dueMs = notBeforeMs > nowMs ? notBeforeMs : 0
  const route = writer.routeOf(id, application, call)
  return {
    id,
    application,
    envelope: writer.formatEnvelope(call),
    payload,
    acceptedMs: nowMs,
    expiresMs: (dueMs || nowMs) + job.expiresInMs,
    dueMs,
    attempts: 0,
    isReplacement,
    placement:
      job.isOrderedWhenDue && dueMs > 0
        ? { route: 'unrouted', priority, isRunning: false }
        : { route, priority, orderingKey, groupLimit: groupLimitOf(call), isRunning: false },
  }
}

function uniqueTermsOf(
  { id, dueMs, acceptedMs }: JobRow,
  { replaces = false }: NewJob,
): { readonly key: string; readonly replaces: boolean; readonly expiresMs: number } {
  const expiresMs = Math.ceil(dueMs || acceptedMs) + recordGraceMs
  return { key: uniqueKeyIn(id) as string, replaces, expiresMs }
}
