import type { Settlement, StoredMessage } from '@nodosum/kernel'
import { claimDue, message } from '../src/conformance/messages.ts'
import type { SqliteStore } from '../src/index.ts'

/** Appends messages until the store rejects one, and returns how many it accepted and the error. */
export async function fill(
  store: SqliteStore,
  payloadBytes: number,
): Promise<{ accepted: number; error: unknown }> {
  const dueMs = 1_700_000_000_000
  const payload = new Uint8Array(payloadBytes)
  for (let accepted = 0; ;) {
    const results = await Promise.allSettled(
      Array.from({ length: Math.min(200, Math.ceil(1_000_000 / payloadBytes)) }, (_, at) =>
        store.append({ ...message(`id ${accepted + at}`), payload, acceptedMs: dueMs, dueMs }),
      ),
    )
    accepted += results.filter(({ status }) => status === 'fulfilled').length
    const rejected = results.find((result) => result.status === 'rejected')
    if (rejected !== undefined) return { accepted, error: rejected.reason }
  }
}

/** Claims and settles every due message, as the outbox does. Returns the count. */
export async function settleAll(
  store: SqliteStore,
  nowMs: number,
  settlementOf: (message: StoredMessage) => Settlement,
): Promise<number> {
  const wanted = { nowMs, untilMs: Number.MAX_SAFE_INTEGER, limit: 1_024, bytesMax: 33_554_432 }
  for (let count = 0; ;) {
    const due = await claimDue(store, wanted)
    if (due.length === 0) return count
    await Promise.all(due.map((one) => store.settle(one.position, settlementOf(one))))
    count += due.length
  }
}

/** Adds a failure with a long text, and makes the message due at `atMs`. */
export function retryAt(atMs: number): (message: StoredMessage) => Settlement {
  const failure = { atMs, code: 'ERR_NODOSUM_REMOTE_ERROR', message: 'no tea '.repeat(100) }
  return ({ attempts, failures }) => ({
    kind: 'postponed',
    dueMs: atMs,
    attempts,
    failures: [...failures, failure],
  })
}

export function deadLetter({ failures }: StoredMessage): Settlement {
  const code = 'ERR_NODOSUM_PAYLOAD_INVALID'
  const last = { atMs: 1, code, message: 'no cup '.repeat(100) }
  return { kind: 'dead', diedMs: 1, reason: code, failures: [...failures, last] }
}

export const ack = (): Settlement => ({ kind: 'delivered' })
