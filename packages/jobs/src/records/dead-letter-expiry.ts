/** The dead letters that their method keeps for less time than the node. A sorted list says when each is due. */
import type { JobRecord, MessageStore, StoredMessage } from '@nodosum/kernel'
import type { Envelope } from '../ports.ts'
import { removeDeadLetters } from '../store/any-store.ts'
import { messageIdIn, positionOf } from './kept-job.ts'

const list = 'dead-letter-expiry'
const batchSize = 500
/** How long an entry outlasts its time, in case the cleaner fails to delete the dead letter. */
const graceMs = 30 * 86_400_000

/** Returns undefined if only the node's retention applies. A waiter for the result must still find the failure. */
export function ownRetentionMs(call: Envelope | null): number | undefined {
  if (typeof call?.deadLettersKeptMs !== 'number') return undefined
  return Math.max(call.deadLettersKeptMs, call.features?.ownKeepMs ?? call.features?.keepMs ?? 0)
}

/** Write it before the dead letter, which would otherwise outlast a crash between the two. */
export function expiryRecord(
  { id, position }: StoredMessage,
  diedMs: number,
  keptMs: number,
): JobRecord {
  const expiresMs = Math.ceil(diedMs + keptMs + graceMs)
  const value = `${position} ${Math.round(diedMs)}`
  const entry = { id: list, name: positionOf(diedMs + keptMs, id), value, expiresMs }
  return { id, name: 'expiry', value: '', expiresMs, attached: { details: [], entries: [entry] } }
}

export async function deleteExpiredLetters(
  store: MessageStore,
  nowMs: number,
  mayGoOn: () => boolean,
): Promise<void> {
  const { lists } = store.records
  const range = { from: '', before: positionOf(nowMs), limit: batchSize }
  while (mayGoOn()) {
    const entries = await lists.entries([list], range)
    if (entries.length === 0) return
    const expired = []
    for (const entry of entries) {
      const [position = 0, diedMs] = entry.value.split(' ').map(Number)
      const [letter] = await store.deadLetters({}, { after: position - 1, limit: 1 })
      // A job that was retried and has died again is kept from its last death.
      if (letter?.id === messageIdIn(entry) && Math.round(letter.diedMs) === diedMs)
        expired.push(letter)
    }
    if (expired.length > 0) await removeDeadLetters(store, expired)
    await lists.remove(entries, [])
    if (entries.length < batchSize) return
  }
}
