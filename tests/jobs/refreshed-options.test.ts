/** `retryAll` with `refreshOptions`. */

import { contract, type EnqueueOptions, job, type StoreSource } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered, postgresStores, type Stores, sqliteStores } from './job-cluster.ts'

const postgres = postgresStores(onePostgres())
const payload = z.string()
const before = contract('reports', {
  build: job({
    payload,
    attempts: 1,
    handlerTimeoutMs: 1,
    priority: 1,
    redeliveryMinMs: 3_600_000,
  }),
})
const after = contract('reports', {
  build: job({ payload, attempts: 4, priority: 2, keepMs: 60_000 }),
})
const refresh = { refreshOptions: true }

/** The handler fails until `repair`, and then takes longer than the old timeout. */
async function setUp(stores: Stores | undefined) {
  const storeOf = await stores?.()
  const built = new Set<string>()
  let isRepaired = false
  const byId = (id: string) => Buffer.alloc(32, id)
  const cluster = await createTestCluster({
    nodes: ['web', 'worker'],
    time: stores === undefined ? 'virtual' : 'real',
    options: (id) => {
      const store = storeOf?.(id)
      const worker = after.implement({
        build: async (name, { signal }): Promise<void> => {
          if (!isRepaired) throw new Error('a bug')
          await new Promise<void>((resolve) => void cluster.scheduler.after(20, resolve))
          if (!signal.aborted) built.add(name)
        },
      })
      return {
        ...(store && { store }),
        payloadKeys: { current: () => ({ id, secret: byId(id) }), byId },
        applications: id === 'worker' ? [worker] : [],
      }
    },
  })
  onTestFinished(() => cluster.close())
  const [web, { jobs }] = [cluster.node('web'), cluster.node('worker')]
  const failed = async (options?: EnqueueOptions) => {
    const { id } = await cluster.run(web.enqueue(before.build, 'report', options))
    while ((await cluster.run(jobs.get(id)))?.failures.length === 0) await cluster.advance(10)
    return id
  }
  const completed = async (id: string) => {
    await cluster.run(jobs.result(after.build, id))
    return await cluster.run(jobs.get(after.build, id))
  }
  const repair = () => {
    isRepaired = true
  }
  return { cluster, web, jobs, built, failed, completed, repair }
}

describe.each([
  ['memory', undefined],
  ['SQLite', sqliteStores],
  ['PostgreSQL', postgres],
])('in %s', (_, stores) => {
  it("gives dead and retrying jobs the contract's options, except those that their call set", async () => {
    const { cluster, jobs, failed, completed, repair } = await setUp(stores)
    const ids = [await failed(), await failed({ priority: 1 }), await failed({ attempts: 2 })]
    expect(await cluster.run(jobs.retryAll(after, { ...refresh, dryRun: true }))).toBe(3)
    expect(await cluster.run(jobs.get(ids[0] as string))).toMatchObject({ deliveriesMax: 1 })
    repair()
    expect(await cluster.run(jobs.retryAll(after, refresh))).toBe(3)
    const statuses = []
    for (const id of ids) statuses.push(await completed(id))
    expect(statuses).toMatchObject([
      { deliveriesMax: 4, priority: 2 },
      { deliveriesMax: 4, priority: 1 },
      { deliveriesMax: 2, priority: 2 },
    ])
  })
})

it('refreshes more than a page of schedules', async () => {
  const { cluster, web, jobs, built, repair } = await setUp(postgres)
  await Promise.all(
    numbered('tenant', 102).map((id) =>
      web.jobs.setSchedule(before.build, id, { id, everyMs: 1_000 }),
    ),
  )
  repair()
  expect(await jobs.retryAll(after.build, { ...refresh, state: 'delayed' })).toBe(0)
  await cluster.until('a tick of each has succeeded', () => built.size === 102)
})

it('leaves one attempt to a job that has already reached the new limit', async () => {
  const { cluster, web, jobs, completed, repair } = await setUp(undefined)
  const { id } = await cluster.run(web.enqueue(after.build, 'report', { redeliveryMinMs: 60_000 }))
  await cluster.advance(5_000)
  repair()
  const next = contract('reports', { build: job({ payload, attempts: 1, keepMs: 60_000 }) })
  expect(await cluster.run(jobs.retryAll(next, refresh))).toBe(1)
  expect(await completed(id)).toMatchObject({ attempts: 2, deliveriesMax: 2 })
})

it('rejects a queue that is given by name, and so has no options', async () => {
  const { jobs } = await setUp(undefined)
  await expect(jobs.retryAll({ application: 'reports' }, refresh)).rejects.toThrow(
    /requires a contract/,
  )
})

it('gives a job of an earlier release only the options that the contract declares', async () => {
  const source = (await sqliteStores())('web') as StoreSource
  const open: StoreSource['open'] = async (scope) => {
    const store = await source.open(scope)
    const append = store.append.bind(store)
    store.append = (row) =>
      append({
        ...row,
        envelope: JSON.stringify({ ...JSON.parse(row.envelope), ownOptions: undefined }),
      })
    return store
  }
  const cluster = await createTestCluster({
    nodes: ['web'],
    time: 'real',
    options: { store: { open } },
  })
  onTestFinished(() => cluster.close())
  const web = cluster.node('web')
  const { id } = await web.enqueue(before.build, 'report', { priority: 9, delayMs: 60_000 })
  const next = contract('reports', { build: job({ payload, attempts: 4 }) })
  await web.jobs.retryAll(next, { ...refresh, state: 'delayed' })
  expect(await web.jobs.get(id)).toMatchObject({ deliveriesMax: 4, priority: 9 })
})
