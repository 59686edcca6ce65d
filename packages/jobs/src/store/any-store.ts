/** What a shared store does in one statement, and a local store through its simpler methods. */
import {
  type DatabaseClient,
  type DeadLetter,
  isNodosumError,
  type JobRecord,
  type JobSnapshot,
  type MessageStore,
  type SharedJobs,
  type StoredJob,
} from '@nodosum/kernel'

const first = { after: 0, limit: 1 }

type Side = 'cancel' | 'read'

const inProgress = new WeakMap<MessageStore, Record<Side, Set<Promise<unknown>>>>()

/** See `SharedJobs.find`. */
export function findPending(
  store: MessageStore,
  id: string,
  nowMs: number,
  transaction?: DatabaseClient,
): Promise<readonly StoredJob[]> {
  return store.shared?.find(id, nowMs, transaction) ?? store.jobs({ id, nowMs }, first)
}

/** See `SharedJobs.snapshot`. A local store is read in the order in which a job moves, so that none slips between two reads. */
export async function snapshotOf(
  store: MessageStore,
  id: string,
  nowMs: number,
  transaction?: DatabaseClient,
): Promise<JobSnapshot> {
  if (store.shared !== null) return await store.shared.snapshot(id, nowMs, transaction)
  const [job] = await findPending(store, id, nowMs)
  const records = await store.records.read(id)
  if (job !== undefined || outcomeIn(records, nowMs) !== undefined) return { job, records }
  const [letter] = await store.deadLetters({ id }, first)
  // A dead letter may have been retried since the first read.
  return { job: letter ?? (await findPending(store, id, nowMs))[0], records }
}

/** Returns the encoded status of a finished job, unless it has expired. */
export function outcomeIn(records: readonly JobRecord[], nowMs: number): string | undefined {
  return records.find(({ name, expiresMs }) => name === 'outcome' && expiresMs > nowMs)?.value
}

/** See `SharedJobs.withPayloads`. The time does not matter, because the caller uses only the payloads. */
export async function withPayloads(
  store: MessageStore,
  ids: readonly string[],
  transaction?: DatabaseClient,
): Promise<readonly StoredJob[]> {
  if (store.shared !== null) return await store.shared.withPayloads(ids, transaction)
  const reads = ids.map((id) => store.jobs({ id, nowMs: 0, withPayload: true }, first))
  return (await Promise.all(reads)).flat()
}

/** See `SharedJobs.change`. A local store changes one job at a time, needs no mark of a stop, and has no schedules. */
export async function changePending(
  store: MessageStore,
  jobs: readonly StoredJob[],
  dueMs: number | null,
  transaction: DatabaseClient | undefined,
  deletion: NonNullable<Parameters<SharedJobs['change']>[3]>,
): Promise<readonly string[]> {
  const ids = jobs.map(({ id }) => id)
  if (store.shared !== null) return await store.shared.change(ids, dueMs, transaction, deletion)
  const { records = [], stops } = deletion
  const outcomes = new Map(
    records.flatMap((one) => (one.name === 'outcome' ? [[one.id, one] as const] : [])),
  )
  const change = async ({ id, position, attempts }: StoredJob): Promise<boolean> => {
    if (dueMs !== null) return await store.queues.reschedule(id, dueMs)
    const claim = { id, attempts, untilMs: Number.MAX_SAFE_INTEGER }
    const isDeleted = await (stops
      ? store.settle(position, { kind: 'delivered', claim })
      : store.queues.cancel(id))
    const outcome = outcomes.get(id)
    if (isDeleted && outcome !== undefined)
      await store.records.write(outcome, true).catch((error: unknown) => {
        // Cancelling jobs is a way out of a full disk.
        if (!isNodosumError(error, 'ERR_NODOSUM_STORE_FULL')) throw error
      })
    return isDeleted
  }
  const changeAll = (): Promise<boolean[]> => Promise.all(jobs.map(change))
  const results = await (outcomes.size > 0 ? inTurn(store, 'cancel', changeAll) : changeAll())
  return ids.filter((_, index) => results[index])
}

export function removeDeadLetters(
  store: MessageStore,
  letters: readonly DeadLetter[],
): Promise<number> {
  const positions = letters.map(({ position }) => position)
  const ids = letters.map(({ id }) => id)
  return store.remove(positions, ids)
}

/**
 * Runs `work` once the earlier calls of the other side have ended. A local store cancels a job in two writes: it deletes
 * the row, and then stores the outcome. In between, the job is nowhere, so reads of kept jobs take turns with cancellations.
 */
export function inTurn<Result>(
  store: MessageStore,
  side: Side,
  work: () => Promise<Result>,
): Promise<Result> {
  const calls = inProgress.getOrInsertComputed(store, () => ({
    cancel: new Set(),
    read: new Set(),
  }))
  const earlier = calls[side === 'read' ? 'cancel' : 'read']
  const call = earlier.size === 0 ? work() : Promise.allSettled(earlier).then(work)
  calls[side].add(call)
  return call.finally(() => calls[side].delete(call))
}
