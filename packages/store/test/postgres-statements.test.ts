// @module-tag ci
/** The statements on a job's path: their cached plans, and the acks that a claim carries. */
import type { StoredMessage } from '@nodosum/kernel'
import pg from 'pg'
import { describe, expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { poolOn } from './postgres-set-up.ts'

const server = onePostgres()
const nowMs = 50_000
let schemas = 0

async function shop(config: pg.PoolConfig = { max: 1 }) {
  const [{ pool: owner }, schema] = [await server(), `path_${schemas++}`]
  const table = `${schema}.messages`
  await createPostgresTables(owner, { schema })
  await owner.query(`ALTER TABLE ${table} SET (autovacuum_enabled = false)`)
  const pool = poolOn(await server(), config)
  const store = await postgresStore(pool, { schema }).open({ cluster: 'shop' })
  onTestFinished(() => store.close())
  const add = (id: string, orderingKey?: string, transaction?: pg.PoolClient) => {
    const placement = { route: '', priority: 0, isRunning: false, orderingKey }
    return store.append({ ...message(id), dueMs: 0, placement }, transaction)
  }
  const claim = (limit = 1) => {
    const queue = { application: 'shop', route: '' }
    return store.due({ nowMs, untilMs: 2 * nowMs, limit, bytesMax: 1e6, queue })
  }
  const ack = ({ position, id }: StoredMessage, precedesClaim = false) =>
    store.settle(position, {
      kind: 'delivered',
      precedesClaim,
      claim: { id, attempts: 1, untilMs: 0 },
    })
  const work = async (count: number, orderingKey?: string) => {
    for (let done = 0; done < count; done++) {
      await add('job', orderingKey)
      await store.queues?.poll(nowMs)
      expect(await ack((await claim())[0] as StoredMessage)).toBe(true)
    }
  }
  const ids = async () =>
    (await owner.query(`SELECT id FROM ${table} ORDER BY position`)).rows.map(({ id }) => id)
  return { owner, pool, schema, table, store, add, claim, ack, work, ids }
}

it('plans the insert, poll, claim, key check and ack once', async () => {
  const { pool, work } = await shop()
  await work(20, 'cart')
  const { rowCount } = await pool.query(
    'SELECT FROM pg_prepared_statements WHERE generic_plans > 10',
  )
  expect(rowCount).toBe(5)
})

it('plans the poll once beside a large backlog', async () => {
  const { owner, pool, table, store, add } = await shop()
  await add('job')
  await owner.query(`INSERT INTO ${table} OVERRIDING SYSTEM VALUE
    SELECT (jsonb_populate_record(job, jsonb_build_object('position', position + n, 'id', 'job ' || n))).*
    FROM ${table} AS job, generate_series(1, 40000) AS n; ANALYZE ${table}`)
  for (let polls = 0; polls < 30; polls++) await store.queues?.poll(nowMs)
  const { rows } = await pool.query(
    'SELECT max(custom_plans)::int AS plans FROM pg_prepared_statements',
  )
  expect(rows[0].plans).toBe(5)
})

it('stores a batch of alike jobs like single ones, and sends their envelope once', async () => {
  const { owner, pool, table, store } = await shop()
  let copies = 0
  const client = await pool.connect()
  const query = client.query.bind(client) as (...parts: unknown[]) => unknown
  Object.assign(client, {
    query: (...parts: unknown[]) => {
      copies += JSON.stringify(parts).split('alike-envelope').length - 1
      return query(...parts)
    },
  })
  client.release()
  const append = (at: number) =>
    store.append({
      ...message(`job "${at}", {x}`),
      ...{ envelope: 'alike-envelope', payload: Buffer.alloc(at, at), acceptedMs: at, dueMs: 0 },
      placement: { route: 'mail', priority: 3, isRunning: false },
    })
  const take = async () => {
    const { rows } = await owner.query(
      `WITH gone AS (DELETE FROM ${table} RETURNING *) SELECT to_jsonb(gone) - 'position' AS job FROM gone ORDER BY position`,
    )
    return rows
  }
  await Promise.all(Array.from({ length: 20 }, (_, at) => append(at)))
  expect(copies).toBeOneOf([1, 2])
  const batched = await take()
  for (let at = 0; at < 20; at++) await append(at)
  expect(batched).toEqual(await take())
})

it("compresses large payloads with LZ4, and leaves the caller's settings alone", async () => {
  const { owner, pool, table, store } = await shop()
  const payload = Buffer.alloc(100_000, 'order ')
  const append = (id: string, transaction?: pg.PoolClient) =>
    store.append({ ...message(id), payload }, transaction)
  await append('own')
  const client = await pool.connect()
  await client.query('BEGIN')
  await append('in a transaction', client)
  const setting = await client.query('SHOW default_toast_compression')
  await client.query('COMMIT')
  client.release()
  expect(setting.rows).toEqual([{ default_toast_compression: 'pglz' }])
  const { rows } = await owner.query(
    `SELECT pg_column_compression(payload) AS method FROM ${table} WHERE payload = $1 ORDER BY position`,
    [payload],
  )
  expect(rows).toEqual([{ method: 'lz4' }, { method: 'pglz' }])
})

it("prepares nothing in the caller's transaction", async () => {
  const { add } = await shop()
  const client = await poolOn(await server()).connect()
  onTestFinished(() => client.release(true))
  await client.query('BEGIN')
  await add('a', undefined, client)
  expect((await client.query('TABLE pg_prepared_statements')).rows).toEqual([])
})

it('fails no call after the app has discarded the statements', async () => {
  const { pool, add, ids } = await shop()
  await add('a')
  await pool.query('DISCARD ALL')
  await add('b')
  expect(await ids()).toEqual(['a', 'b'])
})

it('fails no call behind a pooler that mixes up the statements of its clients', async () => {
  const { work, ids } = await shop({ port: await (await server()).startBouncer(), maxUses: 2 })
  await work(10)
  expect(await ids()).toEqual([])
})

describe('a wrapper around client.query', () => {
  type Query = (text: string, values?: unknown[]) => unknown
  const { query } = pg.Client.prototype as { query: Query }
  const clientWith = (wrapper: Query): pg.PoolConfig => {
    class Client extends pg.Client {}
    Object.assign(Client.prototype, { query: wrapper })
    return { max: 1, Client }
  }
  const commenting: Query = function (this: pg.Client, text, ...rest) {
    return query.call(this, `/* shop */ ${text}`, ...rest)
  }
  const trimming: Query = function (this: pg.Client, text, ...rest) {
    return query.call(this, text.trim(), ...rest)
  }
  const prepared = async (pool: pg.Pool) =>
    (await pool.query('TABLE pg_prepared_statements')).rowCount

  it.each([
    ['adds a comment', clientWith(commenting)],
    ['calls a method of the text', clientWith(trimming)],
    ['is on a pool with query_timeout', { ...clientWith(commenting), query_timeout: 60_000 }],
  ])('works without prepared statements if it takes only text, and %s', async (_, config) => {
    const { pool, work, ids } = await shop(config)
    await work(3, 'cart')
    expect([await ids(), await prepared(pool)]).toEqual([[], 0])
  })

  it('may be installed after the store has opened, and reaches the spare connection', async () => {
    const { pool, work, ids } = await shop()
    await work(1)
    pool.on('connect', (client) => Object.assign(client, { query: commenting.bind(client) }))
    const held = await pool.connect()
    await work(2)
    held.release(true)
    await work(2)
    expect(await ids()).toEqual([])
  })

  it('keeps the prepared statements if it passes a config on', async () => {
    const { pool, work } = await shop(
      clientWith(function (this: pg.Client, ...given) {
        return query.apply(this, given)
      }),
    )
    await work(1)
    expect(await prepared(pool)).toBeGreaterThan(0)
  })

  it('may give each statement of a config another comment', async () => {
    let calls = 0
    const { work, ids } = await shop(
      clientWith(function (this: pg.Client, given: string | pg.QueryConfig, ...rest) {
        const config = typeof given === 'string' ? { text: given } : given
        const text = `/* ${calls++} */ ${config.text}`
        return query.call(this, { ...config, text } as never, ...rest)
      }),
    )
    await work(3)
    expect(await ids()).toEqual([])
  })
})

it.each(['NULL', "'key ' || n"])(
  'does not read a backlog with the plans of an empty table (ordering key: %s)',
  async (key) => {
    const { owner, pool, table, work } = await shop()
    // Statistics of the session are flushed only between transactions.
    const rowsRead = async () => {
      const { rows } =
        await pool.query(`SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class
        WHERE oid = '${table}'::regclass OR oid IN (SELECT indexrelid FROM pg_index WHERE indrelid = '${table}'::regclass)`)
      return Number(rows[0].sum)
    }
    for (let burst = 0; burst < 3; burst++) {
      await owner.query(`DELETE FROM ${table}`)
      await owner.query(`VACUUM ANALYZE ${table}`)
      await work(8, 'cart')
      await owner.query(`INSERT INTO ${table} (cluster, id, application, route, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, ordering_key)
        SELECT 'shop', n, 'shop', '', repeat('x', 300), '', 0, 1e9, 0, 0, ${key} FROM generate_series(1, 10000) AS n`)
      await work(8)
      await pool.query('BEGIN')
      const before = await rowsRead()
      await work(1)
      expect((await rowsRead()) - before).toBeLessThan(3_000)
      await pool.query('COMMIT')
    }
  },
)

it('a claim carries the acks, and reports each by itself', async () => {
  const { pool, add, claim, ack, ids } = await shop()
  for (const id of 'abcd') await add(id)
  const [a, b] = (await claim(2)) as [StoredMessage, StoredMessage]
  let statements = 0
  pool.on('acquire', () => statements++)
  expect(await Promise.all([ack(a, true), claim()])).toMatchObject([true, [{ id: 'c' }]])
  expect(statements).toBe(1)
  const stranger = { ...b, id: 'another job at this position' }
  expect(await Promise.all([ack(stranger, true), claim()])).toMatchObject([false, [{ id: 'd' }]])
  expect(await ids()).toEqual(['b', 'c', 'd'])
})

it('sends an ack whose claim does not come, also when the store closes', async () => {
  const { store, add, claim, ack, ids } = await shop()
  for (const id of 'ab') await add(id)
  const [a, b] = (await claim(2)) as [StoredMessage, StoredMessage]
  expect(await ack(a, true)).toBe(true)
  await Promise.all([ack(b, true), store.close()])
  expect(await ids()).toEqual([])
})

it('a locked job delays its own ack, but not the claim', async () => {
  const { owner, table, add, claim, ack } = await shop()
  for (const id of 'ab') await add(id)
  const [a] = (await claim()) as [StoredMessage]
  const client = await owner.connect()
  onTestFinished(() => client.release(true))
  await client.query(`BEGIN; SELECT FROM ${table} WHERE id = 'a' FOR UPDATE`)
  const acked = ack(a, true)
  expect(await claim()).toMatchObject([{ id: 'b', attempts: 1 }])
  await client.query('COMMIT')
  expect(await acked).toBe(true)
})

it('a new database has no trigger', async () => {
  const { owner, table } = await shop()
  expect(
    (await owner.query(`SELECT FROM pg_trigger WHERE tgrelid = '${table}'::regclass`)).rows,
  ).toEqual([])
})
