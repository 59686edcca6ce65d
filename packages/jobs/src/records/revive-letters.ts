/** Requeues many dead letters. A store writes the calls that are made together in one statement or transaction. */
import type { DeadLetter, MessageStore } from '@nodosum/kernel'
import { asciiJson } from '@nodosum/kernel/internal'
import { parseRecord } from '../json-checks.ts'
import { parentOf } from './families.ts'
import { groupLimitOf } from './group-limit.ts'

/** Returns nothing for a job that a node has to examine first. That costs two more writes. */
export type QueueOfLetter = (letter: DeadLetter) => Parameters<MessageStore['revive']>[4]

/** A store may copy or read the payloads of a batch, which must not outlast a statement's timeout. */
const batchBytes = 4_194_304

/** Splits jobs into batches, in their order. */
export function* batchesOf<Job extends { readonly payloadBytes: number }>(
  jobs: readonly Job[],
): Generator<readonly Job[]> {
  let [start, bytes] = [0, 0]
  for (const [index, { payloadBytes }] of jobs.entries()) {
    bytes += payloadBytes
    if (bytes < batchBytes && index < jobs.length - 1) continue
    yield jobs.slice(start, index + 1)
    start = index + 1
    bytes = 0
  }
}

/** No letter becomes due before one that precedes it. Resolves with the count of those that were still there. */
export async function reviveLetters(
  store: MessageStore,
  letters: readonly DeadLetter[],
  nowMs: number,
  expiresInMs: (letter: DeadLetter) => number,
  queueOf?: QueueOfLetter,
): Promise<number> {
  let count = 0
  for (const batch of batchesOf(letters)) {
    await Promise.all(batch.map((one) => forgetRuns(store, one)))
    const revived = await Promise.all(
      batch.map((one) =>
        store.revive(one.position, nowMs, nowMs + expiresInMs(one), one.id, queueOf?.(one)),
      ),
    )
    count += revived.filter(Boolean).length
  }
  return count
}

/** A requeued job starts afresh, so that its duration omits its time as a dead letter. */
async function forgetRuns(
  store: MessageStore,
  { id, position, envelope }: DeadLetter,
): Promise<void> {
  const { runHistory, ...call } = parseRecord(envelope)
  if (parentOf(call) !== null) call.isRevived = true
  else if (runHistory === undefined) return
  await store.rewrite({
    id,
    position,
    isDead: true,
    envelope: asciiJson(JSON.stringify(call)),
    priority: Number(call.priority ?? 0),
    groupLimit: groupLimitOf(call),
  })
}
