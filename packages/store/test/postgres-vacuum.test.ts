/** What holds back vacuum, as a role without special rights sees it. */
import pg from 'pg'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import {
  canLogIn,
  onePostgres,
  PostgresServer,
} from '../../../tools/test-support/src/postgres-server.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { poolOn } from './postgres-set-up.ts'

const server = onePostgres()
const snapshot = `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 'private text'`

beforeAll(async () => {
  const { pool, config } = await server()
  await pool.query('ALTER SYSTEM SET max_prepared_transactions = 1')
  await pool.query('ALTER SYSTEM SET hot_standby_feedback = on')
  await pool.query('ALTER SYSTEM SET wal_receiver_status_interval = 1')
  await pool.query('ALTER SYSTEM SET autovacuum = off')
  await (await server()).crashAndRestart(0)
  await pool.query(`CREATE ROLE shop ${canLogIn}; GRANT CREATE ON DATABASE postgres TO shop`)
  await pool.query('CREATE DATABASE other')
  const client = new pg.Client({ ...config, user: 'shop' })
  await client.connect()
  for (const schema of ['quiet', 'busy']) await createPostgresTables(client, { schema })
  await client.query(`BEGIN;
    INSERT INTO busy.messages (id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts)
    SELECT '', '', '', '', 0, 0, -1, 0 FROM generate_series(1, 50000); ROLLBACK`)
  // A session reports its statistics when it ends.
  await client.end()
  const counted = 'SELECT FROM pg_stat_user_tables WHERE n_dead_tup >= 50000'
  while ((await pool.query(counted)).rowCount === 0);
}, 60_000)

async function session(sql: string, options: pg.ClientConfig = {}) {
  const client = new pg.Client({ ...(await server()).config, ...options })
  await client.on('error', () => undefined).connect()
  onTestFinished(async () => {
    await client.query('ROLLBACK').catch(() => undefined)
    await client.end()
  })
  const { pid } = (await client.query('SELECT pg_backend_pid() AS pid')).rows[0]
  await client.query(sql)
  return { client, pid }
}

/** Returns a function that checks twice, with a commit before each check and `ms` between them. */
async function watching(schema = 'busy') {
  const pool = poolOn(await server(), { user: 'shop' })
  const store = await postgresStore(pool, { schema }).open()
  onTestFinished(() => store.close())
  let nowMs = 0
  const check = async () => {
    await pool.query('SELECT txid_current()')
    return await store.shared?.queues.checkVacuum(nowMs)
  }
  return async (ms = 60_000) => {
    await check()
    nowMs += ms
    return await check()
  }
}

async function follow(remedy = ''): Promise<void> {
  await (await server()).pool.query(/"(.*)"/.exec(remedy)?.[1] ?? '')
}

it("names another role's transaction after a minute, until the remedy is followed", async () => {
  const after = await watching()
  expect(await after()).toBeNull()
  const { pid } = await session(snapshot, { application_name: 'pg_dump' })
  expect(await after(59_000)).toBeNull()
  const problem = await after(1_000)
  expect(problem?.severity).toBe('minor')
  expect(problem?.detail).toContain(
    `pid ${pid} (application pg_dump, role app, database postgres) has held a snapshot for at least 60 s`,
  )
  await follow(problem?.remedy)
  await expect.poll(() => after()).toBeNull()
})

it('gives the age of a transaction of its own role, but not the query', async () => {
  await session(snapshot, { user: 'shop' })
  const problem = await (await watching())()
  expect(problem?.detail).toMatch(/snapshot for \d+ s/)
  expect(JSON.stringify(problem)).not.toContain('private')
})

it('tolerates a long backup beside a quiet queue', async () => {
  await session(snapshot)
  expect(await (await watching('quiet'))(36_000_000)).toBeNull()
})

it('does not add up the ages of successive snapshots', async () => {
  const after = await watching()
  const { client } = await session(snapshot)
  await after(40_000)
  await client.query(`COMMIT; ${snapshot}`)
  expect(await after(40_000)).toBeNull()
})

it('names a transaction in another database only once it has written', async () => {
  const after = await watching()
  const { client, pid } = await session(snapshot, { database: 'other' })
  expect(await after()).toBeNull()
  await client.query('CREATE TABLE written ()')
  expect((await after())?.detail).toContain(`pid ${pid} `)
})

it('names a prepared transaction, and not a snapshot that has inherited its id', async () => {
  const after = await watching()
  await session(`BEGIN; SELECT txid_current(); PREPARE TRANSACTION 'ada''s order'`)
  const { client } = await session(snapshot)
  const problem = await after()
  expect(problem?.detail).toContain('the prepared transaction')
  await client.query('COMMIT')
  await follow(problem?.remedy)
  expect(await after()).toBeNull()
})

it('names the feedback of a standby, and the slot that a standby leaves behind', async () => {
  const primary = await server()
  const after = await watching()
  const standby = await PostgresServer.start(50, { standbyOf: primary })
  onTestFinished(() => standby.stop())
  await session(snapshot, { host: standby.directory })
  const detail = async () => (await after())?.detail
  await expect.poll(detail).toMatch(/^the standby .*walreceiver/)
  await primary.pool.query(`SELECT pg_create_physical_replication_slot('replica')`)
  await standby.pool.query(`ALTER SYSTEM SET primary_slot_name = 'replica'`)
  await standby.pool.query('SELECT pg_reload_conf()')
  await expect.poll(detail).toMatch(/^the replication slot 'replica'/)
  await standby.crash()
  const problem = await after()
  await expect.poll(() => follow(problem?.remedy).then(() => after())).toBeNull()
})
