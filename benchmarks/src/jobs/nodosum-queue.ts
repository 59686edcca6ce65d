import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { NodeOptions } from 'nodosum'
import pg from 'pg'
import { z } from 'zod'
import { type JobQueue, postgresUrl, type QueueSettings, workerSlots } from './job-queue.ts'

export type StoreKind = 'sqlite' | 'postgres'

function load<Module>(specifier: string, release: string | undefined): Promise<Module> {
  if (release === undefined) return import(specifier)
  return import(pathToFileURL(join(release, 'packages', basename(specifier), 'dist/index.js')).href)
}

/** With SQLite, only the producer has a store. With PostgreSQL, every node has one; the producer creates the tables. */
export async function prepareNode(
  store: StoreKind,
  { name, directory, port }: QueueSettings,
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
    layers: { messaging: { handlerConcurrencyMax: workerSlots } },
  }
  if (store === 'sqlite')
    return isProducer ? { ...options, dataDirectory: join(directory, name) } : options
  const { createPostgresTables, postgresStore } = await load<typeof import('@nodosum/store')>(
    '@nodosum/store',
    release,
  )
  const pool = new pg.Pool({ connectionString: postgresUrl(port) })
  if (isProducer) await createPostgresTables(pool)
  return { ...options, store: postgresStore(pool) }
}

export async function nodosumQueue(store: StoreKind, release?: string): Promise<JobQueue> {
  const { contract, createNode, message } = await load<typeof import('nodosum')>('nodosum', release)
  const jobs = contract('benchmark-jobs', {
    run: message({ payload: z.object({ id: z.number(), text: z.string() }) }),
  })
  return {
    async startProducer(settings) {
      const node = await createNode(await prepareNode(store, settings, release))
      return { enqueue: (job) => node.send(jobs.run, job, { guarantee: 'at-least-once' }) }
    },
    async startWorker(settings, handle) {
      const options = await prepareNode(store, settings, release)
      await createNode({ ...options, applications: [jobs.implement({ run: handle })] })
    },
  }
}
