/** Maps the caller's own id of a job to the start of its message id, which the store has an index for. */
import { hash } from 'node:crypto'

const keyLength = 33
const messageIdLengthMax = 64

export function uniqueKeyOf(application: string, method: string | null, id: string): string {
  return `${hash('sha256', `${application} ${method} ${id}`).slice(0, keyLength - 1)}~`
}

/** Each run gets its own message id, because workers and `firstTime` skip an id that they have handled. */
export function messageIdWith(key: string, generated: string): string {
  return key + generated.slice(keyLength - messageIdLengthMax)
}

/** Returns null unless the job has the caller's own id. */
export function uniqueKeyIn(messageId: string): string | null {
  return messageId[keyLength - 1] === '~' ? messageId.slice(0, keyLength) : null
}

const replacedMark = '!'

/**
 * Names the outcome of a job that has given way to its replacement. Under the message id, a waiter would
 * find it, and fail instead of following the replacement.
 */
export function replacedIdOf(messageId: string): string {
  return messageId + replacedMark
}

/** Returns the ids of all records that belong to an outcome. */
export function recordIdsOf(outcomeId: string): string[] {
  return outcomeId.endsWith(replacedMark) ? [outcomeId, outcomeId.slice(0, -1)] : [outcomeId]
}

/** Whether the text has the form of the ids that `enqueue` generates. */
export function isGeneratedId(id: string): boolean {
  return /^[0-9a-f]{32}(~[0-9a-f]+)?\.\d+$/.test(id)
}

/** The ordering key that keeps the duplicates of a job apart in a shared store. */
export function orderingKeyOf(idempotencyKey: string): string {
  return `nodosum.idempotency ${idempotencyKey}`
}

const stepPrefix = 'step '

/** Returns the name of a step's record. */
export function stepRecordOf(step: string): string {
  return stepPrefix + encodeURIComponent(step.toWellFormed())
}

export function stepNameOf(record: string): string {
  return decodeURIComponent(record.slice(stepPrefix.length))
}
