// @module-tag ci
/** A heavily used ordering key beside a snapshot that keeps the rows of its finished jobs. */
import type { StoredMessage } from '@nodosum/kernel'
import type pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, movePostgresJobs, postgresStore } from '../src/index.ts'
import { keySql } from '../src/postgres/key-sql.ts'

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
  await begin()
  const client = await pool.connect()
  onTestFinished(() => client.release(true))
  await client.query('SET synchronous_commit = off')
  const watch = { isOn: false, pages: 0, cost: 0 }
  const query = async (text: string, values: unknown[]) => {
    if (watch.isOn && /(job|gone)\.ordering_key/.test(text)) {
      await client.query('BEGIN')
      const { rows } = await client.query(`EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${text}`, values)
      await client.query('ROLLBACK')
      const [{ Plan: plan }] = rows[0]['QUERY PLAN']
      watch.pages = Math.max(watch.pages, plan['Shared Hit Blocks'] + plan['Shared Read Blocks'])
      watch.cost = Math.max(watch.cost, plan['Total Cost'])
    }
    // Reports every walk as slow, so that bookmarks are used.
    const { rows } = await client.query(text, values)
    return rows.map((row) => ('walk_ms' in row ? { ...row, walk_ms: 10_000 } : row))
  }
  const open = async () => {
    const opened = await postgresStore({ query }, { schema }).open({ cluster: 'shop' })
    onTestFinished(() => opened.close())
    await opened.queues?.poll(nowMs)
    return opened
  }
  let store = await open()
  const restart = async () => {
    store = await open()
  }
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
  /** By default, runs enough jobs for the key to get a bookmark. */
  const work = async (count = 64) => {
    for (let done = 0; done < count; done++) {
      await add(`job ${done}`)
      expect(await claim()).toHaveLength(1)
      await ack()
    }
  }
  const fill = (count: number) =>
    pool.query(`INSERT INTO ${table} (cluster, id, application, route, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, ordering_key)
      SELECT 'shop', gen_random_uuid(), 'shop', '', repeat('x', 800), '', 0, 1e9, 0, 0, 'cart' FROM generate_series(1, ${count})`)
  return { pool, schema, table, store, watch, add, claim, next, work, fill, restart }
}

it.each([0, 5_000])('reads neither its finished jobs nor %i waiting ones', async (waiting) => {
  const { pool, schema, table, watch, work, fill, restart } = await setUp()
  // A transaction that has written elsewhere must not hold the bookmark back.
  await (await begin()).query('SELECT txid_current()')
  await fill(5_000)
  await pool.query(`UPDATE ${table} SET running = true, due_ms = 1; DELETE FROM ${table}`)
  await fill(waiting)
  await work()
  await pool.query(`ANALYZE ${table}, ${schema}.job_records`)
  await restart()
  watch.isOn = true
  await work(16)
  expect(watch.pages).toBeGreaterThan(0)
  expect(watch.pages).toBeLessThan(400)
  // From 100,000 on, the server would compile the statement each time.
  expect(watch.cost).toBeLessThan(50_000)
})

it('without a bookmark, reads the finished jobs once for a whole claim', async () => {
  const { pool, table, watch, claim, fill } = await setUp()
  // Their rows fill 625 pages.
  await fill(5_000)
  await pool.query(`DELETE FROM ${table}`)
  await fill(10)
  watch.isOn = true
  expect(await claim()).toHaveLength(1)
  expect(watch.pages).toBeLessThan(1_500)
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

it('a late job still waits for the running one after other nodes have moved the bookmark', async () => {
  const { pool, schema, add, claim, next, work } = await setUp()
  await work()
  const transaction = await begin()
  await add('late', transaction)
  const position = await add('a')
  expect(await claim()).toEqual(['a'])
  await transaction.query('COMMIT')
  for (let moves = 0; moves < 4; moves++)
    await pool.query(keySql(schema).moveBookmarks, ['shop', `{${position}}`])
  expect([await claim(), await next()]).toEqual([[], ['late']])
})

it('finds a running job far behind the first', async () => {
  const { pool, table, add, claim, work, fill } = await setUp()
  await work()
  await fill(1_100)
  await add('far')
  await pool.query(`UPDATE ${table} SET running = true, due_ms = 80000 WHERE id = 'far'`)
  expect(await claim()).toEqual([])
})

it.each(['with', 'without'])(
  'waits for a dead letter that an earlier release has requeued and started, %s the migration',
  async (migration) => {
    const { pool, table, store, add, claim, work } = await setUp()
    if (migration === 'without') await pool.query(`DROP TRIGGER rekeyed ON ${table}`)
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
  },
)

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

it('keeps the order when a TRUNCATE reuses positions', async () => {
  const { pool, table, add, claim, work } = await setUp()
  await work()
  await pool.query(`TRUNCATE ${table} RESTART IDENTITY`)
  await add('a')
  await pool.query(`SELECT setval(pg_get_serial_sequence('${table}', 'position'), 100)`)
  await add('b')
  expect(await claim()).toEqual(['a'])
})
