/** Bounds the bytes of the results that are being read at once, from this process's store and from other nodes. */
import {
  isNodosumError,
  type JobRecord,
  type JobSnapshot,
  type MessageStore,
  NodosumError,
} from '@nodosum/kernel'
import { isLargeResult, sizeProblemOf } from '../records/job-results.ts'
import type { EncodedStatus } from '../records/job-status.ts'
import { valueBytesMax } from '../records/job-values.ts'
import { missingKeyOf } from '../records/kept-job.ts'
import { NodeQueues, ReadQueue } from '../records/read-queue.ts'
import { snapshotOf } from '../store/any-store.ts'
import type { QueryContext } from './query-context.ts'

/** The size of a result is unknown until it has been read, so each read counts as the largest that was seen lately. */
const expectedBytesMax = 16_777_216
/** This holds even if all results turn out to have the largest size that is allowed. */
const possibleBytesMax = 100_663_296
/** A node rejects requests while the replies to their sender fill half of `controlBufferBytesMax`. */
const largeReplyBytesMax = 1_048_576
/** One large result must not slow all later lookups, so this many small values in a row end its effect. */
const forgetAfter = 1_024

/** Decides how many results may be read at once. An application without large results keeps the highest number. */
class ResultSizes {
  readonly #allowedBytes: number
  #largestBytes = valueBytesMax
  #smallInARow = 0

  constructor(resultBytesMax: number) {
    this.#allowedBytes = resultBytesMax
  }

  readonly readsMax = (): number =>
    Math.ceil(
      Math.min(expectedBytesMax / this.#largestBytes, possibleBytesMax / this.#allowedBytes),
    )

  get hasLarge(): boolean {
    return this.#largestBytes > valueBytesMax
  }

  readonly repliesMax = (): number =>
    this.hasLarge ? Math.ceil(largeReplyBytesMax / this.#largestBytes) : this.readsMax()

  saw(text: string | undefined): void {
    if (isLargeResult(text)) {
      this.#largestBytes = Math.max(this.#largestBytes, 0.75 * text.length)
      this.#smallInARow = 0
    } else if (++this.#smallInARow === forgetAfter) this.#largestBytes = valueBytesMax
  }
}

interface StoreReads {
  readonly sizes: ResultSizes
  readonly lookups: ReadQueue
  /** A page must not hold up the lookups of waiters. */
  readonly pages: ReadQueue
}

const storeReads = new WeakMap<MessageStore, StoreReads>()

function readsOf({ store, resultBytesMax }: QueryContext): StoreReads {
  return storeReads.getOrInsertComputed(store, () => {
    const sizes = new ResultSizes(resultBytesMax)
    return { sizes, lookups: new ReadQueue(sizes.readsMax), pages: new ReadQueue(sizes.readsMax) }
  })
}

export function readSnapshot(id: string, context: QueryContext): Promise<JobSnapshot> {
  const { store, nowMs, transaction } = context
  const { sizes, lookups } = readsOf(context)
  const read = async (): Promise<JobSnapshot> => {
    const snapshot = await snapshotOf(store, id, nowMs, transaction)
    for (const { value } of snapshot.records) sizes.saw(value)
    return snapshot
  }
  // A transaction must not wait behind reads that may need its connection.
  return transaction === undefined ? lookups.run(read) : read()
}

/** Reads the outcomes and labels of kept jobs for a list, which needs no results. */
export async function readOutcomes(
  ids: readonly string[],
  context: QueryContext,
): Promise<JobRecord[]> {
  const { sizes, pages } = readsOf(context)
  const records: JobRecord[] = []
  for (const left = [...ids]; left.length > 0;) {
    const some = left.splice(0, sizes.readsMax())
    const read = async (): Promise<void> => {
      for (const record of await context.store.records.lists.read(some, ['outcome', 'labels'])) {
        sizes.saw(record.value)
        records.push(isLargeResult(record.value) ? withoutResult(record) : record)
      }
    }
    await pages.run(read, some.length)
  }
  return records
}

function withoutResult(outcome: JobRecord): JobRecord {
  // Of a sealed outcome, only the id of its key can be used.
  if (missingKeyOf(outcome) !== undefined)
    return { ...outcome, value: Buffer.from(outcome.value.slice(0, 1_024)).toString() }
  return { ...outcome, value: JSON.stringify({ ...JSON.parse(outcome.value), result: undefined }) }
}

/** Paces the lookups that this node asks other nodes for, whose replies would otherwise pile up there. */
export class RemoteLookups {
  readonly #sizes: ResultSizes
  readonly #queues: NodeQueues

  constructor(resultBytesMax: number) {
    this.#sizes = new ResultSizes(resultBytesMax)
    this.#queues = new NodeQueues(this.#sizes.repliesMax)
  }

  /** @throws `MESSAGE_TOO_LARGE` if the two nodes' limits do not let the result through */
  async run(node: string, find: () => Promise<unknown>): Promise<unknown> {
    const ask = (): Promise<unknown> =>
      this.#queues.run(node, async () => {
        const found = (await find()) as EncodedStatus | null
        this.#sizes.saw(found?.result)
        return found
      })
    try {
      return await ask().catch((error: unknown) => {
        // The lookups that were sent before the first large result arrived may have been too many.
        if (isNodosumError(error, 'ERR_NODOSUM_OVERLOAD') && this.#sizes.hasLarge) return ask()
        throw error
      })
    } catch (cause) {
      const problem = sizeProblemOf(cause)
      if (problem === null) throw cause
      const message = `the job has completed, but its result is too large to reach this node: ${problem}`
      throw new NodosumError('ERR_NODOSUM_MESSAGE_TOO_LARGE', message, { cause })
    }
  }
}
