import { type TransactionBinder, withBoundTransaction } from '@nodosum/jobs/internal'
import { isNodosumError, type Scheduler } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { copiedOptions } from '../base/copied-options.ts'
import { invalid } from '../base/failure.ts'
import {
  type Enqueued,
  type EnqueueManyOptions,
  type EnqueueOptions,
  parseEnqueue,
} from './enqueue-call.ts'
import type { MessageMethod } from './method.ts'

export const enqueueManyCall = 'enqueueMany(method, payloads, options)'

/** How much is validated or handed to the store at once. */
const batchMax = { jobs: 1_000, bytes: 4_194_304 }

/** A job that is validated and encoded. */
export interface PreparedJob {
  readonly bytes: number
  store(): Promise<Enqueued>
}

interface EnqueueManyDependencies {
  readonly scheduler: Scheduler
  readonly binder: TransactionBinder | null
  prepare(
    method: MessageMethod,
    payload: unknown,
    options: EnqueueOptions,
  ): PreparedJob | Promise<PreparedJob>
}

type Job = PreparedJob & Pick<EnqueueOptions, 'id' | 'orderingKey'>

/** Implements `enqueueMany` for nodes and job clients. */
export async function enqueueMany(
  { scheduler, binder, prepare }: EnqueueManyDependencies,
  method: MessageMethod,
  payloads: readonly unknown[],
  options: EnqueueManyOptions<never> = {},
): Promise<Enqueued[]> {
  if (!Array.isArray(payloads)) throw invalid(`${enqueueManyCall}: payloads must be an array`)
  if (!isObject(options)) throw invalid(`${enqueueManyCall}: options must be an object`)
  const { each = () => ({}), ...given } = copiedOptions(options)
  if (typeof each !== 'function') throw invalid(`${enqueueManyCall}: each must be a function`)
  for (const name of ['id', 'idempotencyKey'] as const) {
    if ((given as EnqueueOptions)[name] !== undefined)
      throw invalid(`${enqueueManyCall}: jobs cannot share one ${name}; return it from each`)
  }
  parseEnqueue(method, { ...given, replace: undefined }, 0, enqueueManyCall)
  const all = Array.from(payloads)

  return await withBoundTransaction(binder, given, async (shared) => {
    const prepareAt = async (index: number): Promise<Job> => {
      try {
        const own: EnqueueOptions = each(all[index] as never, index)
        if (!isObject(own) || 'transaction' in own || 'then' in own)
          throw invalid(`${enqueueManyCall}: each must return options, without transaction`)
        const merged = copiedOptions({ ...shared, ...own })
        const { id, orderingKey } = merged
        return { ...(await prepare(method, all[index], merged)), id, orderingKey }
      } catch (error) {
        if (isNodosumError(error)) Object.assign(error, { details: { ...error.details, index } })
        throw error
      }
    }
    const jobs: Job[] = []
    while (jobs.length < all.length) {
      // A long array must not block the event loop.
      if (jobs.length > 0) await sleep(scheduler, 0)
      const length = Math.min(batchMax.jobs, all.length - jobs.length)
      jobs.push(...(await allOf(Array.from({ length }, (_, at) => prepareAt(jobs.length + at)))))
    }
    const enqueued: Enqueued[] = []
    for (const batch of batchesOf(jobs))
      enqueued.push(...(await allOf(batch.map((job) => job.store()))))
    return enqueued
  })
}

/** Stores write the jobs with an own id apart from the others, so a batch has only one kind for each ordering key. */
function* batchesOf(jobs: readonly Job[]): Generator<readonly Job[]> {
  let [start, total] = [0, 0]
  const hasIds = new Map<string | undefined, boolean>()
  for (const [index, { id, orderingKey, bytes }] of jobs.entries()) {
    const isMixed = hasIds.get(orderingKey) === (id === undefined)
    if (isMixed || index - start === batchMax.jobs || total >= batchMax.bytes) {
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
