// @module-tag ci
import type { StoredMessage } from '@nodosum/kernel'
import type pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, movePostgresJobs, postgresStore } from '../src/index.ts'

const server = onePostgres()
const nowMs = 50_000
const placement = { route: '', priority: 0, isRunning: false, orderingKey: 'cart' }
let schemas = 0

async function begin(): Promise<pg.PoolClient> {
  const client = await (await server()).pool.connect()
  onTestFinished(() => client.release(true))
  await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1')
  return client
}

async function setUp() {
  const { pool } = await server()
  const schema = `keys_${++schemas}`
  const table = `${schema}.messages`
  await createPostgresTables(pool, { schema })
  const client = await pool.connect()
  onTestFinished(() => client.release(true))
  const open = async (on: pg.Pool | pg.PoolClient) => {
    const opened = await postgresStore(on, { schema }).open({ cluster: 'shop' })
    onTestFinished(() => opened.close())
    return opened
  }
  const store = await open(pool)
  const held: StoredMessage[] = []
  const add = (id: string, transaction?: pg.PoolClient) =>
    store.append({ ...message(id), dueMs: 0, placement }, transaction)
  const claim = async () => {
    const terms = { nowMs, untilMs: nowMs + 30_000, limit: 10, bytesMax: 1_000_000 }
    const jobs = await store.due({ ...terms, queue: { application: 'shop', route: '' } })
    held.push(...jobs)
    return jobs.map(({ id }) => id)
  }
  const ack = async () => {
    for (const { position } of held.splice(0)) await store.settle(position, { kind: 'delivered' })
  }
  const next = () => ack().then(claim)
  const work = async (count = 2) => {
    for (let done = 0; done < count; done++) {
      await add(`job ${done}`)
      expect(await claim()).toHaveLength(1)
      await ack()
    }
  }
  const fill = (count: number) =>
    pool.query(`INSERT INTO ${table} (cluster, id, application, route, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, ordering_key)
      SELECT 'shop', gen_random_uuid(), 'shop', '', repeat('x', 800), '', 0, 1e9, 0, 0, 'cart' FROM generate_series(1, ${count})`)
  return { pool, schema, table, store, client, open, add, claim, next, work, fill }
}

it('wakes a job that was parked while the ack before it was committing', async () => {
  const { client, open, add, claim } = await setUp()
  const slow = await open(client)
  const position = await add('a')
  await claim()
  await client.query('BEGIN')
  await slow.settle(position, { kind: 'delivered' })
  await add('b')
  expect(await claim()).toEqual([])
  await client.query('COMMIT')
  await expect.poll(claim).toEqual(['b'])
})

it('one claim reaches the keys behind a busy one', async () => {
  const { store, fill, claim } = await setUp()
  await fill(30)
  await store.append({
    ...message('other'),
    dueMs: 0,
    placement: { ...placement, orderingKey: 'other' },
  })
  expect(await claim()).toEqual([expect.any(String), 'other'])
})

it('a job that commits late waits for the running one, and precedes the others', async () => {
  const { add, claim, next, work } = await setUp()
  const transaction = await begin()
  await add('late', transaction)
  await work()
  for (const id of ['a', 'b']) await add(id)
  expect(await claim()).toEqual(['a'])
  await transaction.query('COMMIT')
  expect([await claim(), await next(), await next()]).toEqual([[], ['late'], ['b']])
})

it('finds a running job far behind the first', async () => {
  const { pool, table, add, claim, work, fill } = await setUp()
  await work()
  await fill(1_100)
  await add('far')
  await pool.query(`UPDATE ${table} SET running = true, due_ms = 80000 WHERE id = 'far'`)
  expect(await claim()).toEqual([])
})

it('waits for a dead letter that an earlier release has requeued and started', async () => {
  const { pool, table, store, add, claim, work } = await setUp()
  const position = await add('dead')
  const reason = 'ERR_NODOSUM_NO_HANDLER'
  await store.settle(position, { kind: 'dead', reason, diedMs: nowMs, failures: [] })
  await work()
  await store.revive(position, 0, 1e9)
  await pool.query(`UPDATE ${table} SET ordering_key = 'cart', route = '';
      UPDATE ${table} SET running = true, due_ms = 80000`)
  await add('new')
  expect(await claim()).toEqual([])
  await store.settle(position, { kind: 'delivered' })
  expect(await claim()).toEqual(['new'])
})

it('an older job from another cluster comes first', async () => {
  const { pool, schema, table, add, next, work } = await setUp()
  await add('moved')
  await pool.query(`UPDATE ${table} SET cluster = 'former'`)
  await work()
  await add('new')
  await movePostgresJobs(pool, { schema, from: 'former', to: 'shop' })
  expect([await next(), await next()]).toEqual([['moved'], ['new']])
})

it('a retrying job holds up the others until it is cancelled', async () => {
  const { store, add, claim, work } = await setUp()
  await work()
  const position = await add('retrying')
  await claim()
  await store.settle(position, {
    kind: 'postponed',
    dueMs: 90_000,
    attempts: 1,
    failures: [],
    placement,
  })
  await add('new')
  expect(await claim()).toEqual([])
  await store.queues?.cancel('retrying')
  expect(await claim()).toEqual(['new'])
})
