import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { NodeOptions } from 'nodosum'
import pg from 'pg'
import { z } from 'zod'
import { inTransactions } from './event-queue.ts'
import {
  type Job,
  type JobQueue,
  keepMs,
  postgresUrl,
  type QueueSettings,
  workerSlots,
} from './job-queue.ts'

export type StoreKind = 'sqlite' | 'postgres'

export const payload: z.ZodType<Job, Job> = z.object({ id: z.number(), text: z.string() })

export function load<Module>(specifier: string, release: string | undefined): Promise<Module> {
  if (release === undefined) return import(specifier)
  return import(pathToFileURL(join(release, 'packages', basename(specifier), 'dist/index.js')).href)
}

/** Enqueues with enough calls in flight to fill the store's batches. */
export async function enqueueMany(
  count: number,
  enqueue: (at: number) => Promise<unknown>,
): Promise<void> {
  let next = 0
  const caller = async (): Promise<void> => {
    while (next < count) await enqueue(next++)
  }
  await Promise.all(Array.from({ length: 500 }, caller))
}

/** With SQLite, only the producer has a store. With PostgreSQL, every node has one; the producer creates the tables. */
export async function prepareNode(
  store: StoreKind,
  { name, directory, port, database, poolIdleMs, hasDefaultSlots }: QueueSettings,
  release?: string,
): Promise<NodeOptions> {
  const isProducer = name === 'producer'
  const options: NodeOptions = {
    cluster: 'benchmark',
    nodeId: name,
    profile: 'development',
    developmentDirectory: directory,
    join: { alone: isProducer },
    logLevel: 'error',
    ...(!hasDefaultSlots && { layers: { messaging: { handlerConcurrencyMax: workerSlots } } }),
  }
  if (store === 'sqlite')
    return isProducer ? { ...options, dataDirectory: join(directory, name) } : options
  const { createPostgresTables, postgresStore } = await load<typeof import('@nodosum/store')>(
    '@nodosum/store',
    release,
  )
  const pool = new pg.Pool({
    connectionString: postgresUrl(port, database),
    idleTimeoutMillis: poolIdleMs,
  })
  if (isProducer) await createPostgresTables(pool)
  return { ...options, store: postgresStore(pool) }
}

export async function nodosumQueue(
  store: StoreKind,
  {
    release,
    keepsResults,
    retriedJobs = 0,
    schema = payload,
    isInTransactions,
  }: {
    readonly release?: string | undefined
    readonly keepsResults?: boolean
    readonly retriedJobs?: number
    readonly schema?: typeof payload
    readonly isInTransactions?: boolean
  },
): Promise<JobQueue> {
  const { contract, createNode, job, RetryAfterError } = await load<typeof import('nodosum')>(
    'nodosum',
    release,
  )
  const plain = contract('benchmark-jobs', { run: job({ payload: schema }) })
  const kept = contract('benchmark-jobs', { run: job({ payload, result: z.number(), keepMs }) })
  const method = keepsResults ? kept.run : plain.run
  return {
    async startProducer(settings) {
      const node = await createNode(await prepareNode(store, settings, release))
      if (isInTransactions)
        return inTransactions(settings, (one, transaction) =>
          node.enqueue(method, one, { transaction }),
        )
      return {
        enqueue: (one) => node.enqueue(method, one),
        resultOf: async ({ id }) => (await node.jobs.get(kept.run, id))?.result,
      }
    },
    async startWorker(settings, handle) {
      const retrying = (one: Job, { attempt }: { attempt: number }): Promise<void> =>
        one.id < retriedJobs && attempt === 1 ? Promise.reject(new RetryAfterError(1)) : handle(one)
      const worker = keepsResults
        ? kept.implement({ run: (one) => handle(one).then(() => one.id) })
        : plain.implement({ run: retriedJobs > 0 ? retrying : handle })
      await createNode({ ...(await prepareNode(store, settings, release)), applications: [worker] })
    },
    async startNode(settings, handle) {
      const options = await prepareNode(store, settings, release)
      const node = await createNode({
        ...options,
        applications: [plain.implement({ run: handle })],
      })
      return (one, id) => node.enqueue(plain.run, one, id === undefined ? {} : { id })
    },
  }
}
