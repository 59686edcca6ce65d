/** A sender and workers of webhooks with a rate for each tenant. */
import { contract, type JobContext, job } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { createTestCluster } from 'nodosum/testing'
import type pg from 'pg'
import { onTestFinished } from 'vitest'
import { z } from 'zod'

export const hourMs = 3_600_000
export const Hook = z.object({ tenant: z.string(), n: z.number() })
export type Hook = z.infer<typeof Hook>

export const hooksWith = (options: object) =>
  contract('hooks', { deliver: job({ payload: Hook, groupBy: 'tenant', ...options }) })

interface Setup {
  /** Without it, the cluster has one store in memory and runs on virtual time. */
  readonly pool?: pg.Pool | undefined
  readonly terms: object
  readonly handle?: (hook: Hook, context: JobContext<never>) => unknown
  readonly workers?: number
  readonly options?: object
  readonly prepare?: (schema: string) => Promise<unknown>
}

let schemas = 0

export async function ratedCluster({ pool, terms, handle, workers = 3, options, prepare }: Setup) {
  const schema = `rates_${++schemas}`
  if (pool) await createPostgresTables(pool, { schema })
  await prepare?.(schema)
  const hooks = hooksWith(terms)
  const runs: (Hook & { atMs: number; attempt: number; node: string })[] = []
  const names = Array.from({ length: workers }, (_, at) => `worker-${at + 1}`)
  const store = pool && postgresStore(pool, { schema, migrate: prepare === undefined })
  const cluster = await createTestCluster({
    nodes: ['web', ...names],
    time: pool ? 'real' : 'virtual',
    options: (node) => {
      const deliver = async (hook: Hook, context: JobContext<never>) => {
        runs.push({ ...hook, atMs: cluster.nowMs(), attempt: context.attempt, node })
        await handle?.(hook, context)
      }
      const worker = hooks.implement({ deliver }, { handlerConcurrencyMax: 8 })
      return { ...options, ...(store && { store }), applications: node === 'web' ? [] : [worker] }
    },
  })
  onTestFinished(() => cluster.close())
  const web = cluster.node('web')
  const of = (tenant: string) => runs.filter((run) => run.tenant === tenant)
  const hooksOf = (tenant: string, length: number) =>
    Array.from({ length }, (_, n) => ({ tenant, n }))
  return {
    ...{ cluster, web, hooks, runs, of, hooksOf, schema, names },
    add: (tenant: string, count: number, given = {}) =>
      cluster.run(web.enqueueMany(hooks.deliver, hooksOf(tenant, count), given)),
    starts: (tenant: string, count: number) =>
      cluster.until(`${count} jobs of ${tenant} have started`, () => of(tenant).length >= count),
    /** Resolves when a later tenant's job has run, and only the given number of jobs is left. */
    settles: async (waiting: number) => {
      const tenant = `later ${runs.length}`
      await cluster.run(web.enqueue(hooks.deliver, { tenant, n: 0 }))
      await cluster.until('a later tenant has passed', () => of(tenant).length > 0)
      for (let left = -1; left !== waiting; await cluster.advance(20)) {
        const [counts] = await cluster.run(web.jobs.count({ application: 'hooks' }))
        const { running = 0, delayed = 0, retrying = 0 } = counts ?? {}
        if ((counts?.waiting ?? 0) + running + delayed + retrying < waiting)
          throw new Error(`fewer than ${waiting} jobs are left: ${JSON.stringify(counts)}`)
        left = running > 0 ? -1 : (counts?.waiting ?? 0)
      }
    },
  }
}
