/** A test cluster whose nodes named `worker-*` run the jobs of `job()`. */
import type pg from 'pg'
import { onTestFinished } from 'vitest'
import { z } from 'zod'
import {
  type Contract,
  contract,
  type JobContext,
  type JobDefinition,
  job,
  type Node,
  type Schema,
} from '../../packages/nodosum/src/index.ts'
import { createTestCluster, type TestCluster } from '../../packages/nodosum/src/testing/index.ts'
import type { TestNodeOptions } from '../../packages/nodosum/src/testing/test-cluster-options.ts'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import type { PostgresServer } from '../../tools/test-support/src/postgres-server.ts'
import { sqliteStores } from './job-cluster.ts'

export const reports: Contract<{
  export: JobDefinition<z.ZodString, z.ZodString, z.ZodNumber>
  mail: JobDefinition<z.ZodString, Schema<void>, Schema<never>>
}> = contract('reports', {
  export: job({ payload: z.string(), result: z.string(), progress: z.number(), attempts: 3 }),
  mail: job({ payload: z.string() }),
})

export const hourMs = 3_600_000

interface Run {
  readonly name: string
  readonly node: string
  readonly context: JobContext<number>
  /** Settle it to end a run whose name starts with `held`. */
  readonly end: PromiseWithResolvers<void>
}

export interface Setup {
  /** The stores in memory run on virtual time. Default: `shared`. */
  readonly store?: 'shared' | 'separate' | 'sqlite' | (() => Promise<PostgresServer>)
  readonly nodes?: readonly string[]
  readonly options?: TestNodeOptions
  readonly optionsOf?: (node: string) => TestNodeOptions
  /** Default: returns the name in capitals. */
  readonly handle?: (run: Run) => unknown
}

interface ReportCluster {
  readonly cluster: TestCluster
  readonly web: Node
  readonly schema: string
  readonly runs: readonly Run[]
  readonly run: <Value>(work: Promise<Value>) => Promise<Value>
  readonly names: () => string[]
  /** Resolves with the last of the first `count` runs. */
  readonly started: (count: number) => Promise<Run>
  /** Waits until the export has a state, which is undefined for an unknown one. */
  readonly reaches: (id: string, state: string | undefined) => Promise<void>
}

let schemas = 0

export async function reportCluster(setup: Setup = {}): Promise<ReportCluster> {
  const { store = 'shared', nodes = ['web', 'worker-1'], options, handle } = setup
  const schema = `reports_${++schemas}`
  let storeOf = store === 'sqlite' ? await sqliteStores() : undefined
  if (typeof store === 'function') {
    const { pool } = await store()
    await createPostgresTables(pool, { schema })
    storeOf = () => postgresStore(pool, { schema })
  }
  const runs: Run[] = []
  const handlerOf = (node: string) => async (name: string, context: JobContext<never>) => {
    const one = {
      name,
      node,
      context: context as JobContext<number>,
      end: Promise.withResolvers<void>(),
    }
    runs.push(one)
    const result = await handle?.(one)
    if (name.startsWith('held')) await one.end.promise
    return (result ?? name.toUpperCase()) as never
  }
  const cluster = await createTestCluster({
    nodes,
    time: storeOf ? 'real' : 'virtual',
    ...(store === 'separate' && { sharedStore: false }),
    options: (id) => ({
      ...options,
      ...setup.optionsOf?.(id),
      ...(storeOf && { store: storeOf(id) }),
      applications: id.startsWith('worker')
        ? [reports.implement({ export: handlerOf(id), mail: handlerOf(id) })]
        : [],
    }),
  })
  onTestFinished(() => cluster.close())
  const web = cluster.node('web')
  return {
    ...{ cluster, web, runs, schema },
    run: (work) => cluster.run(work),
    names: () => runs.map(({ name }) => name),
    started: async (count) => {
      await cluster.until(`${count} runs have started`, () => runs.length >= count)
      return runs[count - 1] as Run
    },
    reaches: async (id, state) => {
      for (
        let polls = 0;
        (await cluster.run(web.jobs.get(reports.export, id)))?.state !== state;
        polls++
      ) {
        if (polls === 1_000) throw new Error(`${id} has not become ${state}`)
        await cluster.advance(30)
      }
    },
  }
}

/** Rolls the transaction back if `work` throws, or if `end` says so. */
export async function inTransaction<Result>(
  pool: pg.Pool,
  work: (transaction: pg.PoolClient) => Promise<Result>,
  end = 'COMMIT',
): Promise<Result> {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    const result = await work(client)
    await client.query(end)
    return result
  } finally {
    await client.query('ROLLBACK')
    client.release()
  }
}

export const coded = (code: string): { code: string } => ({ code: `ERR_NODOSUM_${code}` })
