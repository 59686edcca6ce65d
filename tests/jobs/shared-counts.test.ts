// @module-tag ci
import { Outbox } from '@nodosum/jobs/internal'
import { expect, it, onTestFinished, vi } from 'vitest'
import { StoreQueries } from '../../packages/jobs/src/node/store-queries.ts'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { type JobClusterOptions, jobCluster, postgresStores, work } from './job-cluster.ts'

const postgres = onePostgres()
let schemas = 0

/** Starts nodes with a backlog, and records which of them scan the table. */
async function start(options: JobClusterOptions['options'] = {}, nodes = ['a', 'b', 'c']) {
  const { pool } = await postgres()
  const schema = `counts_${++schemas}`
  await createPostgresTables(pool, { schema })
  const scans: string[] = []
  const cutOff = new Set<string>()
  const clientOf = (node: string) => ({
    query: async (text: string, values?: unknown[]) => {
      if (cutOff.has(node)) throw new Error('no route to the database')
      if (text.includes("'dead', count(*)")) scans.push(node)
      return await pool.query(text, values)
    },
  })
  const { cluster, send } = await jobCluster({
    nodes,
    options,
    stores: async () => (node) => postgresStore(clientOf(node), { schema }),
  })
  let total = 0
  /** Returns the nodes that scan until the readers show one more job of each. */
  const scannersFor = async (...readers: string[]): Promise<string[]> => {
    scans.length = 0
    for (const node of readers) await send(['job'], {}, node)
    total += readers.length
    const showsAll = (node: string): boolean => {
      const { stored } = cluster.node(node).metrics()
      return stored?.pending === total && stored.jobs?.[0]?.waiting === total && stored.bytes > 0
    }
    await cluster.until('the jobs are counted', () => readers.every(showsAll), {
      withinMs: 2_000 * nodes.length,
    })
    return [...new Set(scans)].sort()
  }
  await scannersFor(...nodes)
  return { cluster, scans, cutOff, scannersFor }
}

it('one node counts for all, until it loses the database', async () => {
  const { cluster, scans, cutOff, scannersFor } = await start()
  expect(await scannersFor('a', 'b', 'c')).toEqual(['a'])
  expect(scans.length).toBeLessThan(3)
  await cluster.node('b').jobs.count()
  expect(scans).toContain('b')
  cutOff.add('a')
  expect(await scannersFor('b', 'c')).toEqual(['b', 'c'])
  cutOff.clear()
})

it('no node passes the count on to more than eight others', async () => {
  const nodes = [...'abcdefghijk']
  const { scannersFor } = await start({}, nodes)
  const answer = vi.spyOn(StoreQueries.prototype, 'answer')
  onTestFinished(() => answer.mockRestore())
  await scannersFor(...nodes)
  const askers = new Map<unknown, Set<unknown>>()
  for (const [at, [{ verb }, { from }]] of answer.mock.calls.entries())
    if (verb === 'sharedCount') askers.getOrInsert(answer.mock.contexts[at], new Set()).add(from)
  const groups = [...askers.values()].map((group) => [...group].sort().join(''))
  expect(groups.sort()).toEqual(['bcdefghi', 'jk'])
})

it('counts stay fresh while the counting node is silent', async () => {
  const { cluster, scannersFor } = await start()
  cluster.partition(['a'], ['b', 'c'])
  expect(await scannersFor('b', 'c')).toContain('b')
  cluster.heal()
})

it('a restricted node neither gives nor gets counts', async () => {
  const rules = [{ application: 'nodosum.admin', from: ['b', 'c'] }]
  const { scannersFor } = await start({ access: { rules } })
  expect(await scannersFor('a', 'b', 'c')).toEqual(['a', 'b'])
})

it('only a node that may cancel jobs can make a worker settle its claims', async () => {
  const rules = ['work', 'nodosum.admin'].map((application) => ({ application, from: ['web'] }))
  const { cluster } = await jobCluster({
    nodes: ['web', 'guest', 'worker'],
    stores: postgresStores(postgres, /worker/),
    options: { access: { rules } },
  })
  const settle = vi.spyOn(Outbox.prototype, 'settleClaims')
  onTestFinished(() => settle.mockRestore())
  const sharedCalls = (): number =>
    (settle.mock.contexts as Outbox[]).filter((one) => one.jobReport(undefined, false).sharedId)
      .length
  await cluster.node('guest').jobs.cancelAll(work)
  expect(sharedCalls()).toBe(0)
  await cluster.node('web').jobs.cancelAll(work)
  expect(sharedCalls()).toBe(1)
})
