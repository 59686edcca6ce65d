// @module-tag ci
import { contract, job, PermanentError } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { postgresStores, type Stores, sqliteStores } from './job-cluster.ts'

const payload = z.string()
const hooks = contract('hooks', {
  never: job({ payload, deadLettersKeptMs: 0 }),
  briefly: job({ payload, deadLettersKeptMs: 1 }),
  minutes: job({ payload, deadLettersKeptMs: 600_000 }),
  awaited: job({ payload, result: payload, deadLettersKeptMs: 0 }),
  usual: job({ payload }),
})

async function failing(stores?: Stores, messaging = {}) {
  const storeOf = await stores?.()
  const fail = (): never => {
    throw new PermanentError('the endpoint is gone')
  }
  const handlers = { never: fail, briefly: fail, minutes: fail, awaited: fail, usual: fail }
  const cluster = await createTestCluster({
    nodes: ['app'],
    time: stores ? 'real' : 'virtual',
    options: (id) => ({
      ...(storeOf && { store: storeOf(id) }),
      layers: { messaging },
      applications: [hooks.implement(handlers)],
    }),
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('app')
  const reported: unknown[] = []
  node.on('dead-letter', ({ method }) => void reported.push(method))
  const kept = async () => (await cluster.run(node.deadLetters.list())).map(({ method }) => method)
  const died = (count: number) => cluster.until('they have died', () => reported.length >= count)
  return { cluster, node, reported, kept, died }
}

describe.each([
  ['SQLite', sqliteStores],
  ['PostgreSQL', postgresStores(onePostgres())],
])('on %s', (_kind, stores) => {
  it('a method that keeps no dead letters still reports them, and stays healthy', async () => {
    const { node, reported, kept, died } = await failing(stores)
    await node.enqueue(hooks.never, '')
    await died(1)
    expect([reported, await kept(), (await node.jobs.list()).jobs]).toEqual([['never'], [], []])
    expect(JSON.stringify(node.metrics())).toMatch(/"deadLettered":1/)
    expect(node.health().checks.find(({ name }) => name === 'dead-letters')?.status).toBe('ok')
  })

  it('only the dead letters whose time is up are deleted, and a result still reports its failure', async () => {
    // The window also sets how often the store is cleaned.
    const { node, kept, died } = await failing(stores, { idempotencyWindowMs: 1_000 })
    for (const method of [hooks.briefly, hooks.minutes, hooks.usual]) await node.enqueue(method, '')
    const { id } = await node.enqueue(hooks.awaited, '')
    await died(4)
    await expect.poll(kept).toEqual(['minutes', 'usual', 'awaited'])
    await expect(node.jobs.result(hooks.awaited, id)).rejects.toThrow(/was dead-lettered/)
  })
})

it('a job that dies again is kept from its last death', async () => {
  const { cluster, node, kept, died } = await failing()
  await cluster.run(node.enqueue(hooks.minutes, ''))
  await died(1)
  await cluster.advance(400_000)
  await cluster.run(node.deadLetters.replay({}))
  await died(2)
  await cluster.advance(400_000)
  expect(await kept()).toEqual(['minutes'])
  await cluster.advance(300_000)
  expect(await kept()).toEqual([])
})

it("it does not extend the node's retention", async () => {
  const { cluster, node, kept, died } = await failing(undefined, { deadLettersKeptMs: 60_000 })
  await cluster.run(node.enqueue(hooks.minutes, ''))
  await died(1)
  await cluster.advance(130_000)
  expect(await kept()).toEqual([])
})
