import type { DatabaseClient, MessageStore, MessageToStore } from '@nodosum/kernel'
import type { Envelope } from '../ports.ts'
import { messageIdWith, uniqueKeyIn, uniqueKeyOf } from '../records/job-ids.ts'
import { recordGraceMs } from '../records/job-status.ts'
import { requireShared } from '../records/store-support.ts'

/** The terms of one `enqueue` with the caller's own id. The store's answer is written to `status`. */
export interface OwnIdTerms {
  readonly replaces: boolean
  status: 'added' | 'kept' | 'replaced'
}

/** Gives a job with the caller's own id its message id, and an ordering key that keeps two of its runs apart. */
export function withOwnId<Call extends Envelope>(
  application: string,
  generatedId: string,
  call: Call,
): { readonly id: string; readonly call: Call } {
  if (call.features?.id === undefined) return { id: generatedId, call }
  const key = uniqueKeyOf(application, call.method ?? null, call.features.id)
  return {
    id: messageIdWith(key, generatedId),
    call: { ...call, orderingKey: call.orderingKey ?? key },
  }
}

/** Stores a job that `withOwnId` has named. Resolves with the message id of the job that stays. */
export async function appendWithOwnId(
  store: MessageStore,
  job: MessageToStore,
  terms: OwnIdTerms,
  transaction: DatabaseClient | undefined,
): Promise<string> {
  const expiresMs = Math.ceil(Math.max(job.dueMs, job.acceptedMs)) + recordGraceMs
  const unique = { key: uniqueKeyIn(job.id) as string, replaces: terms.replaces, expiresMs }
  const shared = requireShared(store, 'enqueue(…, { id })')
  const { id, status } = await shared.appendUnique(job, unique, transaction)
  terms.status = status
  return id
}

/** Deletes a requeued job that was replaced while it ran. Its retries would hold up the newer payload. */
export async function dropIfReplaced(
  { shared }: MessageStore,
  id: string,
  nowMs: number,
): Promise<boolean> {
  const key = uniqueKeyIn(id)
  if (key === null || shared === undefined) return false
  const newest = (await shared.find(key, nowMs)).at(-1)
  return newest !== undefined && newest.id !== id && (await shared.change([id], null)).length > 0
}
