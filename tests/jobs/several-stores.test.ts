import type { LetterCount, LetterPage } from '@nodosum/admin/internal'
import { adminHandler, PermanentError, type StoreSource } from 'nodosum'
import type { TestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { jobCluster, numbered } from './job-cluster.ts'

const postgres = onePostgres()
const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32) }
const later = { notBefore: new Date('2100-01-01') }
const fail = (): never => {
  throw new PermanentError('no template')
}

/** Enables admin on the nodes, and returns a client for the API of the first. */
async function adminOf(cluster: TestCluster, ...nodes: string[]) {
  const handlers = nodes.map((node) => adminHandler(cluster.node(node), { tokens }))
  // The admin code is loaded on real time.
  for (const handler of handlers)
    await (await handler(new Request('http://localhost/livez'))).text()
  return async <Body>(path: string, body?: object): Promise<Body> => {
    const headers = { Authorization: `Bearer ${tokens.operate}` }
    const sent = body && { method: 'POST', body: JSON.stringify(body) }
    const request = new Request(`http://localhost/api/v1/${path}`, { headers, ...sent })
    const response = await cluster.run(Promise.resolve(handlers[0]?.(request)))
    return (await response?.json()) as Body
  }
}

let runs = 0

/** `worker-1` and `worker-2` share one PostgreSQL store, and `billing-1` and `billing-2` another. */
async function twoDatabases() {
  const { pool } = await postgres()
  const suffix = ++runs
  for (const name of ['worker', 'billing'])
    await createPostgresTables(pool, { schema: `${name}_${suffix}` })
  /** The nodes that cannot read their database. */
  const cutOff = new Set<string>()
  const storeOf = (id: string): StoreSource => {
    const query = (text: string, values?: unknown[]) =>
      cutOff.has(id) ? Promise.reject(new Error('no route')) : pool.query(text, values)
    return postgresStore({ query }, { schema: `${id.split('-')[0]}_${suffix}` })
  }
  const nodes = ['worker-1', 'worker-2', 'billing-1', 'billing-2']
  const { cluster, send } = await jobCluster({ nodes, stores: async () => storeOf, handle: fail })
  const dead = [
    ...(await send(numbered('mail', 2), {}, 'worker-1')),
    ...(await send(numbered('invoice', 3), {}, 'billing-1')),
  ].sort()
  const { jobs } = cluster.node('worker-1')
  await expect.poll(() => jobs.count()).toMatchObject([{ dead: 5 }])
  const api = await adminOf(cluster, ...nodes)
  const list = async (limit = 100) => {
    const pages = [await api<LetterPage>(`dead-letters?limit=${limit}`)]
    for (let next = pages[0]?.next; next; next = pages.at(-1)?.next)
      pages.push(await api(`dead-letters?limit=${limit}&after=${next}`))
    const ids = pages.flatMap(({ letters }) => letters.map(({ messageId }) => messageId))
    return { ids: ids.sort(), silent: pages.flatMap(({ silent }) => Object.keys(silent)).sort() }
  }
  return { jobs, send, dead, cutOff, api, list }
}

it('lists, counts and purges the dead letters of two databases, each once', async () => {
  const { dead, api, list } = await twoDatabases()
  for (const limit of [1, 2, 3, 100]) expect(await list(limit)).toEqual({ ids: dead, silent: [] })
  const all = { count: 5, silent: {} }
  const { letters } = await api<LetterPage>('dead-letters')
  const beforeMs = Math.max(...letters.map(({ diedMs }) => diedMs)) + 1
  expect(await api('dead-letters/replay', { dryRun: true, beforeMs })).toMatchObject(all)
  expect(await api('dead-letters/purge', { all: true })).toMatchObject(all)
  expect(await list()).toEqual({ ids: [], silent: [] })
})

it('reads a database through another node, and names one that no node can read', async () => {
  const { jobs, send, dead, cutOff, api, list } = await twoDatabases()
  const [delayed = ''] = await send(['later'], later, 'worker-1')
  cutOff.add('worker-1').add('billing-1')
  expect(await jobs.count()).toMatchObject([{ dead: 5, delayed: 1 }])
  expect((await jobs.list({ state: 'dead' })).jobs).toHaveLength(5)
  expect(await list(2)).toEqual({ ids: dead, silent: [] })
  expect(await jobs.cancel(delayed)).toBe(true)
  // The node that failed may have cancelled the job, so "not found" by the next one proves nothing.
  await expect(jobs.cancel(delayed)).rejects.toThrow('no route')

  cutOff.add('billing-2')
  await expect(jobs.count()).rejects.toThrow('no route')
  expect(await api('jobs?state=dead&partial=true')).toMatchObject({
    jobs: [{}, {}],
    missing: [{ node: expect.stringMatching(/^billing/) }],
  })
  const { count, silent } = await api<LetterCount>('dead-letters/purge', { all: true })
  expect([count, Object.keys(silent).sort()]).toEqual([2, ['billing-1', 'billing-2']])
})

it('names the stores of a failed node and of a node without admin', async () => {
  const { cluster, send } = await jobCluster({ nodes: ['web', 'api', 'worker'], handle: fail })
  const [id] = await send(['later'], later, 'api')
  const api = await adminOf(cluster, 'worker', 'api')
  expect((await api<LetterPage>('dead-letters')).silent).toEqual({ web: 'admin is not enabled' })
  await cluster.kill('api')
  await cluster.advance(30_000)
  expect(await api('dead-letters')).toMatchObject({ silent: { api: 'failed' } })
  for (const path of ['job-counts', 'jobs', 'jobs?partial=true'])
    expect(await api(path)).toMatchObject({ missing: [{ node: 'api', reason: 'failed' }] })
  expect(await api(`jobs/${id}`)).toMatchObject({
    detail: expect.stringContaining('Not searched on api: failed'),
  })
})
