// @module-tag ci
/** The server is alive, but a table lock or a missing standby holds statements past their deadline. */
import type { DatabaseClient, JobQueues, MessageToStore } from '@nodosum/kernel'
import type pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { canLogIn, onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { linkTo, poolOn, runningOutbox } from './postgres-set-up.ts'

const server = onePostgres()
const queue = { application: 'mail', route: 'any' }
const ambiguous = { class: 'ambiguous' }
const unclaimed = [{ attempts: 0, running: false, route: 'any', due_ms: '0' }]
let count = 0

function message(placement: Partial<MessageToStore['placement']> = {}): MessageToStore {
  return {
    ...{ id: `job-${count++}`, application: 'mail', envelope: '{}', payload: Uint8Array.of(1) },
    ...{ acceptedMs: 1, expiresMs: 2 * Date.now(), dueMs: 0, attempts: 0 },
    placement: { route: 'any', priority: 0, isRunning: false, ...placement },
  }
}

/** Hides the pool, as Kysely, Knex, Prisma, Sequelize and postgres.js do. */
const opaque = (pool: pg.Pool, before?: (text: string) => unknown): DatabaseClient => ({
  query: async (text: string, values?: unknown[]) => {
    await before?.(text)
    return await pool.query(text, values)
  },
})

/** Its cancel requests reach the server with a wrong key, as they would reach the wrong pooler. */
const uncancellable = (pool: pg.Pool): DatabaseClient =>
  pool.on('connect', (client) => Object.assign(client, { secretKey: 1 }))

async function setUp(options: pg.PoolConfig = {}, wrap = (pool: pg.Pool): DatabaseClient => pool) {
  const postgres = await server()
  const schema = `stall_${count++}`
  await createPostgresTables(postgres.pool, { schema })
  const pool = poolOn(postgres, { application_name: schema, ...options })
  const source = postgresStore(wrap(pool), { schema, queryTimeoutMs: 500 })
  // A busy machine may miss the short deadline.
  const open = () => source.open({ cluster: 'shop' })
  const store = await open().catch(open).catch(open)
  onTestFinished(() => store.close())
  const rowsOf = async (text: string) => (await postgres.pool.query(text)).rows
  return {
    ...{ pool, store, schema },
    jobs: () => rowsOf(`SELECT attempts, running, route, due_ms FROM ${schema}.messages`),
    waiting: () =>
      rowsOf(`SELECT FROM pg_stat_activity
        WHERE application_name = '${schema}' AND wait_event IN ('relation', 'SyncRep')`),
    claim: (untilMs = 2) => store.due({ queue, nowMs: 1, untilMs, limit: 9, bytesMax: 99 }),
    stall: async (by: 'lock' | 'standby') => {
      const end = await (by === 'lock'
        ? postgres.lockTables(`${schema}.messages`)
        : postgres.loseStandby())
      onTestFinished(end)
      return end
    },
  }
}

it.each<[string, () => Promise<pg.PoolConfig>]>([
  ['over TCP', async () => (await linkTo(await server())).address],
  ['through PgBouncer', async () => ({ port: await (await server()).startBouncer() })],
  ["after the pool's query_timeout", async () => ({ query_timeout: 400 })],
  [
    "after the URL's query_timeout",
    async () => ({ connectionString: `${(await server()).url()}&query_timeout=400` }),
  ],
])('cancels a statement %s', async (_, options) => {
  const { store, pool, stall, waiting } = await setUp(await options())
  await stall('lock')
  await expect(store.append(message())).rejects.toMatchObject(ambiguous)
  await expect.poll(waiting).toEqual([])
  await expect.poll(() => pool.totalCount - pool.idleCount).toBe(0)
})

it.each([
  ['cancel requests get lost', uncancellable],
  ['the client hides its pool', opaque],
])('retries take no further session if %s', async (_, wrap) => {
  const { store, pool, stall, waiting, jobs } = await setUp({}, wrap)
  const end = await stall('lock')
  await expect(store.append(message())).rejects.toMatchObject(ambiguous)
  for (let n = 0; n < 5; n++)
    await expect(store.append(message())).rejects.toMatchObject({ class: 'temporary' })
  expect(await waiting()).toHaveLength(1)
  await expect.poll(() => pool.totalCount - pool.idleCount).toBe(1)
  // The application must be able to end its pool during the stall.
  await store.close()
  await expect.poll(() => pool.totalCount - pool.idleCount).toBe(wrap === opaque ? 1 : 0)
  await end()
  await expect.poll(waiting).toEqual([])
  expect((await jobs()).length).toBeLessThan(2)
})

it('frees the slot of a silent connection', async () => {
  const link = await linkTo(await server())
  const { store, pool } = await setUp({ ...link.address, max: 1 })
  link.silence()
  await expect(store.append(message())).rejects.toMatchObject(ambiguous)
  expect((await pool.query('SELECT 1')).rowCount).toBe(1)
})

it("never cancels in the caller's transaction", async () => {
  const { store, pool, stall, waiting, jobs } = await setUp()
  const end = await stall('lock')
  const client = await pool.connect()
  onTestFinished(() => client.release())
  await client.query('BEGIN')
  await expect(store.append(message(), client)).rejects.toMatchObject(ambiguous)
  await expect(store.append(message())).rejects.toMatchObject(ambiguous)
  await expect.poll(waiting).toHaveLength(1)
  await end()
  await client.query('COMMIT')
  expect(await jobs()).toHaveLength(1)
})

it('undoes the claims that a cancelled wait for the standby has committed', async () => {
  const { store, stall, claim, jobs } = await setUp({ query_timeout: 400 })
  await store.append(message())
  await stall('standby')
  await expect(claim()).rejects.toMatchObject(ambiguous)
  const started = { ...message({ isRunning: true }), attempts: 1, dueMs: 2 }
  await expect(store.append(started)).rejects.toMatchObject(ambiguous)
  await expect.poll(jobs).toEqual([...unclaimed, ...unclaimed])
})

it('holds a late claim whose lease has lapsed, until it has undone it', async () => {
  let isRefused = true
  const { store, stall, claim, jobs } = await setUp({}, (pool) =>
    opaque(
      pool,
      (text) => isRefused && text.includes('attempts - 1') && Promise.reject(new Error()),
    ),
  )
  const { outbox } = await runningOutbox({ open: async () => store })
  await outbox.leaveStore(Promise.resolve())
  const job = message()
  await store.append(job)
  const end = await stall('lock')
  await expect(claim()).rejects.toMatchObject(ambiguous)
  await end()
  await expect.poll(() => [...outbox.runningIds()]).toEqual([job.id])
  await (store.queues as JobQueues).poll(Date.now())
  expect(await jobs()).toMatchObject([{ route: 'lost', attempts: 1 }])
  isRefused = false
  await expect.poll(jobs).toEqual(unclaimed)
  await expect.poll(() => outbox.runningIds().size).toBe(0)
})

it.each([
  ['dead-letter', 1, 'dead_letters (position'],
  ['retry', 5, 'failures = r->>6'],
])(
  'a rescuer does not %s a job whose late claim was undone, and that runs under a new one',
  async (_, deliveriesMax, write) => {
    const [isLost, mayWrite] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const { store, pool, schema, stall, claim, jobs } = await setUp({}, (own) =>
      opaque(own, (text) => text.includes('attempts - 1') && isLost.promise),
    )
    await store.append({ ...message(), envelope: JSON.stringify({ deliveriesMax }) })
    const end = await stall('lock')
    await expect(claim()).rejects.toMatchObject(ambiguous)
    await end()
    await expect.poll(jobs).toMatchObject([{ attempts: 1 }])
    // The new claim has waited for a connection, so its lease ends before the rescuer's.
    const untilMs = Date.now() + 20_000
    const written = Promise.withResolvers<void>()
    const query = async (text: string, values?: unknown[]) => {
      if (!text.includes(write)) return await pool.query(text, values)
      await outbox.leaveStore(Promise.resolve())
      isLost.resolve()
      await mayWrite.promise
      return await pool.query(text, values).finally(written.resolve)
    }
    const { outbox } = await runningOutbox(postgresStore({ query }, { schema, jobLeaseMs: 60_000 }))
    await expect.poll(jobs, { timeout: 10_000 }).toEqual(unclaimed)
    await expect.poll(() => claim(untilMs)).toHaveLength(1)
    mayWrite.resolve()
    await written.promise
    expect(await jobs()).toEqual([
      { attempts: 1, running: true, route: 'any', due_ms: String(untilMs) },
    ])
  },
)

it('undoes a claim if the check of its ordering key fails', async () => {
  const { store, claim, jobs } = await setUp({}, (pool) =>
    opaque(pool, (text) => text.includes('is_behind') && Promise.reject(new Error('refused'))),
  )
  await store.append(message({ orderingKey: 'a' }))
  await expect(claim()).rejects.toThrow('refused')
  await expect.poll(jobs).toEqual(unclaimed)
})

it('the spare connection follows a rotated password', async () => {
  const owner = (await server()).pool
  await owner.query(`CREATE ROLE rotated SUPERUSER ${canLogIn}`)
  const { store, pool } = await setUp({ user: 'rotated', max: 1 })
  const held = (await pool.connect()).on('error', () => undefined)
  onTestFinished(() => held.release(true))
  const append = () => store.append(message())
  await expect.poll(append).toBeGreaterThan(0)
  await owner.query(`ALTER ROLE rotated PASSWORD 'new'`)
  pool.options.password = 'new'
  await owner.query(
    `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'rotated'`,
  )
  await expect.poll(append).toBeGreaterThan(0)
})
