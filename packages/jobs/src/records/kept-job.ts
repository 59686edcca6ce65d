/** The records of a kept job: its outcome, its labels and payload, and its entries in the lists that find it. */

import { hash } from 'node:crypto'
import { type JobRecord, type KeptLists, NodosumError } from '@nodosum/kernel'
import { asciiJson, type JobLabels } from '@nodosum/kernel/internal'
import { parentOf } from './families.ts'
import { type EncodedStatus, labelsOf, type ShownEnvelope } from './job-status.ts'

const timeDigits = 14
const tagLength = 22
const enlistBatchSize = 500

/** Names the lists for some labels, the shortest list first. The last one has all jobs. */
export function tagsOf(labels: JobLabels & { readonly id?: string | undefined }): string[] {
  const tags = (['id', 'scheduleId', 'group'] as const)
    .filter((name) => labels[name] !== undefined)
    .map((name) => hash('sha256', `${name} ${labels[name]}`, 'base64url'))
  return [...tags.map((tag) => tag.slice(0, tagLength)), 'all']
}

/** Sorts by time. Without a message id, it comes before all jobs of that millisecond. */
export function positionOf(finishedMs: number | null, messageId = ''): string {
  const atMs = Math.max(0, Math.min(10 ** timeDigits - 1, Math.floor(Number(finishedMs))))
  return `${String(atMs).padStart(timeDigits, '0')}.${messageId}`
}

export function finishedMsIn(position: string): number {
  return Number(position.slice(0, timeDigits))
}

export function messageIdIn(entry: JobRecord): string {
  return entry.name.slice(timeDigits + 1)
}

/** Returns all entries of a job, given one. */
export function siblingsOf(entry: JobRecord): JobRecord[] {
  const queue = entry.id.slice(entry.id.indexOf(' '))
  return entry.value.split(' ').map((tag) => ({ ...entry, id: tag + queue }))
}

function entriesOf(
  status: EncodedStatus,
  labels: JobLabels,
  expiresMs: number,
  recordId: string = status.messageId,
): JobRecord[] {
  const { id, messageId, state, application, method, finishedMs } = status
  return siblingsOf({
    id: `all ${state} ${application} ${method}`,
    name: positionOf(finishedMs, recordId),
    value: tagsOf({ ...labels, id: id === messageId ? undefined : id }).join(' '),
    expiresMs,
  })
}

/** @param recordId the id of the outcome and the labels. Lists look for the payload under the message id */
export function outcomeRecord(
  status: EncodedStatus,
  call: ShownEnvelope & { readonly cbor?: boolean },
  payload: Uint8Array | undefined,
  recordId: string = status.messageId,
): JobRecord {
  const { keepMs = 0, ownKeepMs = keepMs, keepsPayload } = call.features ?? {}
  const expiresMs = Math.ceil(Number(status.finishedMs) + keepMs)
  const record = (name: string, value: string): JobRecord => ({
    id: name === 'payload' ? status.messageId : recordId,
    name,
    value,
    expiresMs,
  })
  const labels = labelsOf(call)
  const details: JobRecord[] = []
  if (Object.keys(labels).length > 0)
    details.push(record('labels', asciiJson(JSON.stringify(labels))))
  if (keepsPayload && payload !== undefined)
    details.push({
      ...record('payload', (call.cbor ? 'c' : 'b') + Buffer.from(payload).toString('base64')),
      expiresMs: Math.ceil(Number(status.finishedMs) + ownKeepMs),
    })
  // It lets the store count a family's outcomes, which may be encrypted.
  if (status.state === 'cancelled' && parentOf(call) !== null) details.push(record('cancelled', ''))
  return {
    ...record('outcome', statusJson(status)),
    attached: { details, entries: entriesOf(status, labels, expiresMs, recordId) },
  }
}

/** An encoded result needs no escapes, and skipping `JSON.stringify` for it saves a tenth of the CPU time of a job with a result of 100 KB. */
function statusJson(status: EncodedStatus): string {
  const { result } = status
  if (typeof result !== 'string' || /[^\w+/=]/.test(result))
    return asciiJson(JSON.stringify(status))
  const rest = asciiJson(JSON.stringify({ ...status, result: undefined }))
  return `${rest.slice(0, -1)},"result":"${result}"}`
}

/** @throws `PAYLOAD_KEY_MISSING` */
export function openedValue(record: JobRecord): string {
  const keyId = missingKeyOf(record)
  if (keyId === undefined) return record.value
  const message = `cannot decrypt the kept job ${record.id}: add the key ${keyId} to payloadKeys, or purge the jobs of its time`
  throw new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message)
}

/** Returns the id of the key, if the store could not decrypt the record. */
export function missingKeyOf({ value }: JobRecord): string | undefined {
  return value.startsWith('nodosum-sealed-') ? value.split(' ')[1] : undefined
}

/** Reads the jobs that an earlier release has finished and that are in no list, in batches. */
export async function* unlistedOutcomes(lists: KeptLists): AsyncGenerator<readonly JobRecord[]> {
  for (let after: string | undefined = ''; after !== undefined;) {
    const found: readonly JobRecord[] = await lists.unlisted(after, enlistBatchSize)
    if (found.length > 0) yield found
    after = found[enlistBatchSize - 1]?.id
  }
}

/** Adds those jobs to the lists, unless they may be another cluster's. Returns false if it has stopped early. */
export async function enlistOutcomes(
  lists: KeptLists,
  mayGoOn: (count: number) => boolean,
): Promise<boolean> {
  let count = 0
  for await (const found of unlistedOutcomes(lists)) {
    if (!mayGoOn(count)) return false
    if (await lists.hasOtherClusters()) break
    const outcomes = found.flatMap((one) => {
      if (missingKeyOf(one) !== undefined) return []
      const entries = entriesOf(JSON.parse(one.value) as EncodedStatus, {}, one.expiresMs)
      return { ...one, attached: { details: [], entries } }
    })
    if (outcomes.length > 0) await lists.enlist(outcomes)
    count += outcomes.length
  }
  return true
}
