import { isNodosumError, NodosumError, type Scheduler } from '@nodosum/kernel'
import { catchRejection, sleep } from '@nodosum/kernel/internal'
import type {
  Enqueued,
  EnqueueManyOptions,
  EnqueueOptions,
  MessageMethod,
} from '@nodosum/messaging'
import {
  checkMethod,
  copiedOptions,
  invalid,
  type TransactionBinder,
  withBoundTransaction,
} from '@nodosum/messaging/internal'
import { checkedOptions } from './new-job.ts'

export const enqueueManyCall = 'enqueueMany(method, payloads, options)'

/** How much is validated or handed to the store at once. */
const batchMax = { jobs: 1_000, bytes: 4_194_304 }
const sampleJobs = 8

/** This many batches are kept from their validation. Later ones are validated again when their turn comes. */
const keptBatchesMax = 8

/** A job that is validated and encoded. */
interface PreparedJob {
  readonly bytes: number
  readonly orderingKey: string | undefined
  store(): Promise<Enqueued>
}

type Job = PreparedJob & Pick<EnqueueOptions, 'id'>

/** Prepares all jobs, and then stores them in batches. */
export async function enqueueMany(
  scheduler: Scheduler,
  binder: TransactionBinder | null,
  method: MessageMethod,
  payloads: readonly unknown[],
  options: EnqueueManyOptions<never> = {},
  prepare: (payload: unknown, options: EnqueueOptions) => Promise<PreparedJob>,
): Promise<Enqueued[]> {
  checkMethod(enqueueManyCall, 'message', method)
  if (!Array.isArray(payloads)) throw invalid(`${enqueueManyCall}: payloads must be an array`)
  const { each, given } = splitOptions(enqueueManyCall, options)
  for (const name of ['id', 'idempotencyKey'] as const) {
    if ((given as EnqueueOptions)[name] !== undefined)
      throw invalid(`${enqueueManyCall}: jobs cannot share one ${name}; return it from each`)
  }
  checkedOptions(enqueueManyCall, { ...given, replace: undefined }, 0)
  const all = Array.from(payloads)

  return await withBoundTransaction(binder, given, async (shared) => {
    /** `each` is called only once for a job, because it may count its calls. */
    const owns: (EnqueueOptions | undefined)[] = []
    const prepareAt = async (index: number): Promise<Job> => {
      try {
        if (each !== undefined)
          owns[index] ??= ownOptionsOf(enqueueManyCall, each, all[index], index)
        const merged = copiedOptions({ ...shared, ...owns[index] })
        return { ...(await prepare(all[index], merged)), id: merged.id }
      } catch (error) {
        if (isNodosumError(error)) Object.assign(error, { details: { ...error.details, index } })
        throw error
      }
    }
    const batchesFrom = (index: number): AsyncGenerator<Job[]> =>
      preparedBatches(index, all.length, prepareAt, scheduler)
    const kept: Job[][] = []
    for await (const jobs of batchesFrom(0)) if (kept.length < keptBatchesMax) kept.push(jobs)

    const enqueued: Enqueued[] = []
    const store = async (jobs: readonly Job[]): Promise<void> => {
      for (const batch of batchesOf(jobs)) {
        const errors: unknown[] = []
        for (const result of await Promise.allSettled(batch.map((job) => job.store()))) {
          if (result.status === 'fulfilled') enqueued.push(result.value)
          else errors.push(result.reason)
        }
        if (errors.length > 0) throw errors.find(isAmbiguous) ?? errors[0]
      }
    }
    try {
      for (const jobs of kept) await store(jobs)
      for await (const jobs of batchesFrom(enqueued.length)) await store(jobs)
    } catch (error) {
      const stored = enqueued.filter(
        ({ messageId, status }) => messageId && status !== 'kept',
      ).length
      if (stored === 0 || (shared.transaction !== undefined && abortsTransaction(error)))
        throw error
      throw partlyStored(error, stored, all.length)
    }
    return enqueued
  })
}

type Each = NonNullable<EnqueueManyOptions<never>['each']>

/** @throws `CONFIG_INVALID` */
export function splitOptions(
  call: string,
  options: EnqueueManyOptions<never>,
): { readonly each: Each | undefined; readonly given: Omit<EnqueueManyOptions, 'each'> } {
  if (!isObject(options)) throw invalid(`${call}: options must be an object`)
  const { each, ...given } = copiedOptions(options)
  if (each !== undefined && typeof each !== 'function')
    throw invalid(`${call}: each must be a function`)
  return { each, given }
}

/** Returns a copy of what `each` says for one job. @throws `CONFIG_INVALID` */
export function ownOptionsOf(
  call: string,
  each: Each,
  payload: unknown,
  index: number,
): EnqueueOptions {
  const own: EnqueueOptions = each(payload as never, index)
  // A promise is refused below, whatever its outcome.
  catchRejection(own, () => undefined)
  if (!isObject(own) || 'transaction' in own || 'then' in own)
    throw invalid(`${call}: each must return options, without transaction`)
  return copiedOptions(own)
}

function isAmbiguous(error: unknown): boolean {
  return isNodosumError(error) && error.class === 'ambiguous'
}

/** A statement that fails takes the earlier jobs of its transaction with it. */
function abortsTransaction(error: unknown): boolean {
  return isNodosumError(error, 'ERR_NODOSUM_STORE_FAILED') && !error.details.transactionEnded
}

/** Any other class would promise that nothing was stored, and a repeat would then store these jobs twice. */
function partlyStored(cause: unknown, stored: number, total: number): NodosumError {
  const own = isNodosumError(cause) ? cause : null
  const count = `${isAmbiguous(cause) ? 'at least ' : ''}${stored} of ${total} jobs`
  const remedy = 'to repeat the call safely, give each job an id, or use a transaction'
  const message = `${enqueueManyCall} has stored ${count}; ${remedy}. It failed with: ${own?.message ?? 'the error in its cause'}`
  const details = { ...own?.details, stored }
  const error = new NodosumError(own?.code ?? 'ERR_NODOSUM_STORE_FAILED', message, {
    cause,
    details,
  })
  return Object.assign(error, { class: 'ambiguous', retryable: false })
}

async function* preparedBatches(
  from: number,
  to: number,
  prepareAt: (index: number) => Promise<Job>,
  scheduler: Scheduler,
): AsyncGenerator<Job[]> {
  for (let next = from; next < to;) {
    // A long array must not block the event loop.
    if (next > from) await sleep(scheduler, 0)
    const jobs: Job[] = []
    for (let bytes = 0; next < to && jobs.length < batchMax.jobs && bytes < batchMax.bytes;) {
      // The first jobs show how many more fit.
      const fitting =
        Math.ceil((batchMax.bytes - bytes) * (jobs.length / (bytes + 1))) || sampleJobs
      const length = Math.min(fitting, batchMax.jobs - jobs.length, to - next)
      jobs.push(...(await allOf(Array.from({ length }, () => prepareAt(next++)))))
      bytes = jobs.reduce((sum, job) => sum + job.bytes, 0)
    }
    yield jobs
  }
}

/** Stores write the jobs with an own id apart from the others, so a batch has only one kind for each ordering key. */
function* batchesOf(jobs: readonly Job[]): Generator<readonly Job[]> {
  let [start, total] = [0, 0]
  const hasIds = new Map<string | undefined, boolean>()
  for (const [index, { id, orderingKey, bytes }] of jobs.entries()) {
    const isMixed = hasIds.get(orderingKey) === (id === undefined)
    if (isMixed || total >= batchMax.bytes) {
      yield jobs.slice(start, index)
      start = index
      total = 0
      hasIds.clear()
    }
    total += bytes
    if (orderingKey !== undefined) hasIds.set(orderingKey, id !== undefined)
  }
  yield jobs.slice(start)
}

/** Rejects with the first error in the array, and only when nothing is running any more. */
async function allOf<Result>(promises: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(promises)
  return await Promise.all(promises)
}

function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
