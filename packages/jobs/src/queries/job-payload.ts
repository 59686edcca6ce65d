/** Reads the payload of one job in this node's store. It travels apart from the status, whose result may fill a reply. */
import type { DeadLetter, StoredJob } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { EncodedStatus } from '../records/job-status.ts'
import { bytesOf } from '../records/job-values.ts'
import { openedValue } from '../records/kept-job.ts'
import { withPayloads } from '../store/any-store.ts'
import { authorizeJob } from './job-access.ts'
import type { JobAddress } from './job-arguments.ts'
import type { QueryContext } from './query-context.ts'
import { shownJob } from './shown-job.ts'

/** A job that is kept without `keepPayload` has none. */
export interface FoundPayload {
  readonly payload?: EncodedPayload
}

const first = { after: 0, limit: 1 }

/** Takes a message id, and reads in the order in which a job moves. @throws `PAYLOAD_KEY_MISSING` */
export async function findPayload(
  { id }: JobAddress,
  context: QueryContext,
): Promise<FoundPayload | null> {
  const { store, nowMs, transaction, parseEnvelope } = context
  const found = (row: StoredJob | DeadLetter, bytes: Uint8Array): FoundPayload => {
    authorizeJob(shownJob(row, context), context)
    return { payload: { bytes, cbor: parseEnvelope(row.envelope)?.cbor ?? false } }
  }
  // Only the transaction sees a job that it has enqueued.
  const [own] = transaction === undefined ? [] : await withPayloads(store, [id], transaction)
  const [job] = own?.payload ? [own] : await store.jobs({ id, nowMs, withPayload: true }, first)
  if (job?.payload) return found(job, job.payload)
  const [letter] = await store.deadLetters({ id }, first)
  const bytes = letter && (await store.payloadOf(letter.position, id))
  if (letter && bytes) return found(letter, bytes)
  const records = await store.records.lists.read([id], ['outcome', 'payload'])
  const [outcome, payload] = ['outcome', 'payload'].map((wanted) =>
    records.find(({ name, expiresMs }) => name === wanted && expiresMs > nowMs),
  )
  if (outcome === undefined) return null
  authorizeJob(JSON.parse(openedValue(outcome)) as EncodedStatus, context)
  const text = payload && openedValue(payload)
  return text ? { payload: { bytes: bytesOf(text), cbor: text[0] === 'c' } } : {}
}
