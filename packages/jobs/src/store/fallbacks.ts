/** What `completeStore` builds from a store's simpler methods. */
import { type DeadLetter, isNodosumError, type StoredJob } from '@nodosum/kernel'
import type { JobRecord, JobSnapshot, NewestRows } from '@nodosum/kernel/internal'
import { inTurn } from './cancel-turns.ts'
import type { CompleteSharedJobs, JobStore } from './job-store.ts'

const first = { after: 0, limit: 1 }
const scanRows = 5_000

/** Reads in the order in which a job moves, so that none slips between two reads. */
export async function readInOrder(
  store: JobStore,
  wanted: string,
  nowMs: number,
): Promise<JobSnapshot> {
  const id = (wanted.endsWith('~') && (await store.shared.latestOf(wanted))) || wanted
  const pending = async (): Promise<JobSnapshot['job']> =>
    (await store.jobs({ id, nowMs }, first))[0]
  const job = await pending()
  const records = await store.records.read(id)
  if (job !== undefined || outcomeIn(records, nowMs) !== undefined) return { job, records }
  // A dead letter may have been retried since the first read.
  return { job: (await store.deadLetters({ id }, first))[0] ?? (await pending()), records }
}

/** Returns the encoded status of a finished job, unless it has expired. */
export function outcomeIn(records: readonly JobRecord[], nowMs: number): string | undefined {
  return records.find(({ name, expiresMs }) => name === 'outcome' && expiresMs > nowMs)?.value
}

/** The time does not matter, because the caller uses only the payloads. */
export async function readSingly(store: JobStore, ids: readonly string[]): Promise<StoredJob[]> {
  const reads = ids.map((id) => store.jobs({ id, nowMs: 0, withPayload: true }, first))
  return (await Promise.all(reads)).flat()
}

/** Changes one job at a time. A store of one process needs no mark of a stop, and has no schedules. */
export async function changeLocally(
  store: JobStore,
  jobs: readonly StoredJob[],
  dueMs: number | null,
  { records = [], stops }: Parameters<CompleteSharedJobs['change']>[3],
): Promise<string[]> {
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
  return jobs.flatMap(({ id }, index) => (results[index] ? id : []))
}

export async function trimByListing(store: JobStore, keep: number, max: number): Promise<number> {
  const limit = Math.min(max, store.figures.dead - keep)
  return await removeDeadLetters(store, await store.deadLetters({}, { after: 0, limit }))
}

/** A store that lists only oldest first is read whole for each page. */
export function newestByListing(store: () => JobStore): NewestRows {
  return {
    jobs: async ({ nowMs, application, states }, { before, limit }) => {
      const rows = await highestRows(
        (page) => store().jobs({ nowMs, application }, page),
        (job) => job.position < before && (states as readonly string[]).includes(job.state),
        (one, other) => other.position - one.position,
        limit,
      )
      return { rows, hasMore: rows.length === limit }
    },
    deadLetters: ({ application }, { before, limit }) => {
      const compare = (one: typeof before, other: typeof before): number =>
        other.diedMs - one.diedMs || other.position - one.position
      return highestRows(
        (page) => store().deadLetters({ application }, page),
        (letter) => compare(letter, before) > 0,
        compare,
        limit,
      )
    },
  }
}

async function highestRows<Row extends { readonly position: number }>(
  read: (page: typeof first) => Promise<readonly Row[]>,
  isWanted: (row: Row) => boolean,
  compare: (one: Row, other: Row) => number,
  limit: number,
): Promise<Row[]> {
  let highest: Row[] = []
  for (let after: number | undefined = 0; after !== undefined;) {
    const rows: readonly Row[] = await read({ after, limit: scanRows })
    highest = [...highest, ...rows.filter(isWanted)].sort(compare).slice(0, limit)
    after = rows.at(-1)?.position
  }
  return highest
}

export function removeDeadLetters(
  store: JobStore,
  letters: readonly DeadLetter[],
): Promise<number> {
  const positions = letters.map(({ position }) => position)
  const ids = letters.map(({ id }) => id)
  return store.remove(positions, ids)
}
