// @module-tag ci
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@nodosum/kernel'
import { contract, job, type NodeOptions, topic } from 'nodosum'
import pg from 'pg'
import { expect, it, vi } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { jobCluster, postgresStores } from '../jobs/job-cluster.ts'
import { startNode, until } from '../support/start-nodes.ts'

const server = onePostgres()
const secret = randomBytes(32).toString('base64')
const books = contract('books', {
  audit: job({ payload: z.string(), result: z.string(), attempts: 1 }),
})
const { news } = contract('desk', { news: topic({ key: ['room'], payload: z.string() }) })

function start(nodeId: string, pool: pg.Pool, options: Partial<NodeOptions> = {}) {
  const listen = { host: '127.0.0.1', port: 0 }
  return startNode({ nodeId, secret, listen, store: postgresStore(pool), ...options })
}

it('a hook can enqueue, publish and lock, and the node needs no database once it has ended the pool', async () => {
  const { config, pool: other } = await server()
  const pool = new pg.Pool(config)
  const events: unknown[] = []
  const record = (fields: object) => void events.push(fields)
  const logger = { ...silentLogger, warn: record, error: record, child: () => logger }
  let running = 0
  const audit = async (_: string, { signal }: { signal: AbortSignal }): Promise<string> => {
    running += 1
    return await sleep(600_000, 'old', { signal })
  }
  const old = await start('old', pool, { logger, applications: [books.implement({ audit })] })
  old.schedule('sweep', { everyMs: 1_000 }, (context) => audit('', context))
  const lease = await old.lock('leader')
  void once(lease.signal, 'abort').then(() => lease.release())
  await old.enqueue(books.audit, '', { id: 'long' })
  await until(() => running === 2)
  const next = await start('next', other, {
    applications: [books.implement({ audit: () => 'next' })],
  })
  await settled([old, next])
  const heard: string[] = []
  await next.subscribe(news, { room: '1' }, (text) => void heard.push(text))
  const spies = [vi.spyOn(pool, 'connect'), vi.spyOn(pool, 'query')]
  const close = async (): Promise<void> => {
    events.length = 0
    await old.enqueue(books.audit, '', { id: 'last' })
    await old.publish(news, { room: '1' }, 'bye')
    await (await old.lock('books')).release()
    await pool.end()
    for (const spy of spies) spy.mockClear()
    // This is longer than the intervals of the polls, which must have stopped.
    await sleep(1_500)
  }
  await old.drain({ server: { close }, deadlineMs: 1_000 })
  await old.close()

  expect(pool.ended).toBe(true)
  expect(events).toEqual([])
  for (const spy of spies) expect(spy).not.toHaveBeenCalled()
  expect(heard).toEqual(['bye'])
  expect((await other.query('SELECT node_id FROM nodosum.nodes')).rows).toEqual([
    { node_id: 'next' },
  ])
  for (const name of ['leader', 'nodosum.schedule.run/sweep']) {
    await using free = await next.tryLock(name)
    expect(free).not.toBeNull()
  }
  for (const id of ['long', 'last']) expect(await next.jobs.result(books.audit, id)).toBe('next')
})

it('the claim on a job whose worker has no database passes to another node before the hooks', async () => {
  const jobs = await jobCluster({
    nodes: ['web', 'web-2', 'worker'],
    stores: postgresStores(server, /web/),
  })
  await jobs.send(['held'], { deliveriesMax: 1 })
  await jobs.started(1)
  const holder = jobs.cluster.nodes.find((node) => node.metrics().stored?.delivering === 1)
  const other = jobs.cluster.node(holder?.id === 'web' ? 'web-2' : 'web')
  await holder?.drain({ server: { close() {} }, deadlineMs: 200 })
  jobs.runs[0]?.finish()
  expect(await jobs.settled(other.id)).toEqual([])
  await until(() => other.metrics().stored?.delivered === 1)
  expect(jobs.names()).toEqual(['held'])
})

it('a client enqueues and locks when no member is left to give it a view', async () => {
  const { pool } = await server()
  const member = await start('member', pool)
  const client = await start('script', pool, { client: true })
  await member.close()
  await until(() => client.members().every(({ state }) => state !== 'alive'))
  await client.enqueue(books.audit, '', { id: 'alone' })
  await using lease = await client.lock('script')
  expect(lease.signal.aborted).toBe(false)
  expect(await client.jobs.get(books.audit, 'alone')).toMatchObject({ state: 'waiting' })
})
