// @module-tag ci
import { join } from 'node:path'
import { contract, type JobContext, job, type StoreSource } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { openSqliteStore } from '../../packages/store/src/index.ts'
import { scratch } from '../support/start-nodes.ts'

const orders = contract('orders', { fulfil: job({ payload: z.string() }) })
const hourMs = 3_600_000

/** Drains `web`, and resolves while `worker` has received the job but has not stored it yet. */
async function duringHandoff(state: 'running' | 'delayed') {
  const directory = scratch()
  const [handler, disk] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const written = Promise.withResolvers<void>()
  const runs: string[] = []
  let hasArrived = false
  const fulfil = async (name: string, { postpone }: JobContext<never>): Promise<void> => {
    runs.push(name)
    await handler.promise
    if (runs.length === 1) postpone(hourMs)
  }
  const storeOf = (node: string): StoreSource => ({
    open: async () => {
      const store = await openSqliteStore(join(directory, `${node}.db`))
      const append = store.append.bind(store)
      if (node === 'worker')
        store.append = async (...given) => {
          hasArrived = true
          await disk.promise
          return await append(...given).finally(written.resolve)
        }
      return store
    },
  })
  const cluster = await createTestCluster({
    nodes: ['worker', 'web'],
    sharedStore: false,
    time: 'real',
    options: (node) => ({
      store: storeOf(node),
      applications: node === 'worker' ? [orders.implement({ fulfil })] : [],
    }),
  })
  onTestFinished(() => {
    for (const gate of [handler, disk]) gate.resolve()
    return cluster.close()
  })
  const [web, { jobs }] = [cluster.node('web'), cluster.node('worker')]
  const { id } = await web.enqueue(orders.fulfil, 'first', {
    delayMs: state === 'delayed' ? hourMs : 0,
  })
  if (state === 'running') await cluster.until('the job runs', () => runs.length === 1)
  const drained = web.drain({ deadlineMs: 1_000 })
  await cluster.until('the job arrives', () => hasArrived)
  const stateNow = async () => (await jobs.get(orders.fulfil, id))?.state
  /** Lets the handoff end once the change has had the time of several lookups to take effect. */
  const finish = async <Answer>(change: Promise<Answer>): Promise<Answer> => {
    for (let lookup = 0; lookup < 10; lookup++) await stateNow()
    disk.resolve()
    await drained
    return await change
  }
  return { id, cluster, jobs, runs, handler, disk, written, drained, finish, stateNow }
}

describe('while the handoff of a running job is in flight', () => {
  it('runNow ends its next postponement', async () => {
    const { id, cluster, jobs, runs, handler, finish, stateNow } = await duringHandoff('running')
    await finish(jobs.runNow(orders.fulfil, id))
    await expect.poll(stateNow).toBe('running')
    handler.resolve()
    await cluster.until('the job runs again', () => runs.length === 2, { withinMs: 3_000 })
  })

  it('stop ends it', async () => {
    const { id, jobs, finish } = await duringHandoff('running')
    expect(await finish(jobs.stop(orders.fulfil, id))).toBeTruthy()
    expect((await jobs.list()).jobs).toEqual([])
  })

  it('cancel succeeds only if it ends the job, which has just postponed itself', async () => {
    const { id, jobs, handler, finish, stateNow } = await duringHandoff('running')
    handler.resolve()
    await expect.poll(stateNow).toBe('delayed')
    const isCancelled = await finish(jobs.cancel(orders.fulfil, id))
    expect(isCancelled ? (await jobs.list()).jobs : []).toEqual([])
  })
})

describe('while the handoff of a delayed job is in flight', () => {
  it('runNow starts it', async () => {
    const { id, cluster, jobs, runs, finish } = await duringHandoff('delayed')
    expect(await finish(jobs.runNow(orders.fulfil, id))).toBe(true)
    await cluster.until('the job runs', () => runs.length === 1)
  })

  it('cancel ends it', async () => {
    const { id, jobs, finish } = await duringHandoff('delayed')
    expect(await finish(jobs.cancel(orders.fulfil, id))).toBe(true)
    expect((await jobs.list()).jobs).toEqual([])
  })
})

describe('after the handoff of a delayed job has timed out', () => {
  it('cancel ends both copies', async () => {
    const { id, jobs, disk, written, drained } = await duringHandoff('delayed')
    await drained
    disk.resolve()
    await written.promise
    expect(await jobs.cancel(orders.fulfil, id)).toBe(true)
    expect((await jobs.list()).jobs).toEqual([])
  })

  it('cancel also ends the copy that is still being written', async () => {
    const { id, jobs, written, drained, finish } = await duringHandoff('delayed')
    await drained
    expect(await finish(jobs.cancel(orders.fulfil, id))).toBe(true)
    await written.promise
    expect((await jobs.list()).jobs).toEqual([])
  })
})
