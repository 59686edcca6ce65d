// @module-tag ci
/** How the store tells its own database from others. transaction-suite.ts crosses the rule with every call and library. */
import { contract, createJobClient, type JobClient, job } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import {
  createPostgresTables,
  type DatabaseClient,
  postgresStore,
} from '../../packages/store/src/index.ts'
import { poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres, PostgresServer } from '../../tools/test-support/src/postgres-server.ts'

type Pool = PostgresServer['pool']

const server = onePostgres()
const mail = contract('mail', { send: job({ payload: z.null() }) })
const refused = { code: 'ERR_NODOSUM_CONFIG_INVALID', details: { otherDatabase: true } }
let databases = 0

async function newDatabase(template = 'template0'): Promise<string> {
  const database = `shop_${databases++}`
  await (await server()).pool.query(`CREATE DATABASE ${database} TEMPLATE ${template}`)
  return database
}

async function poolWithTables(max = 4): Promise<Pool> {
  const pool = poolOn(await server(), { database: await newDatabase(), max })
  await createPostgresTables(pool)
  return pool
}

const clientOn = (client: DatabaseClient): JobClient =>
  createJobClient({ cluster: 'shop', store: postgresStore(client) })
const jobsIn = async (pool: Pool) => (await pool.query('TABLE nodosum.messages')).rowCount

/** Commits even after an error, as an app does that has not awaited the call. */
async function enqueueIn(
  pool: Pool,
  { enqueue }: JobClient,
  wrap = (client: Pick<Pool, 'query'>): DatabaseClient => client,
): Promise<void> {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    await enqueue(mail.send, null, { transaction: wrap(client) })
  } finally {
    await client.query('COMMIT').finally(() => client.release())
  }
}

it('refuses a copy of the database, which has the same id, also through a wrapper without rows', async () => {
  const database = await newDatabase()
  const first = await poolOn(await server(), { database }).connect()
  await createPostgresTables(first).finally(() => first.release(true))
  const copy = poolOn(await server(), { database: await newDatabase(database) })
  const own = poolOn(await server(), { database })
  const client = clientOn(own)
  await expect(enqueueIn(copy, client)).rejects.toMatchObject(refused)
  await expect(
    enqueueIn(copy, client, (inner) => ({
      query: async (text: string, values: unknown[]) => void (await inner.query(text, values)),
    })),
  ).rejects.toMatchObject(refused)
  await enqueueIn(own, client)
  expect([await jobsIn(own), await jobsIn(copy)]).toEqual([1, 0])
})

it('refuses a namesake on another server, but not its own database after a restart or a truncation', async () => {
  const second = await PostgresServer.start()
  onTestFinished(() => second.stop())
  const [own, namesake] = [second.pool, (await server()).pool]
  for (const pool of [own, namesake]) await createPostgresTables(pool)
  const client = clientOn(own)
  await enqueueIn(own, client)
  await expect(enqueueIn(namesake, client)).rejects.toMatchObject(refused)
  await second.crashAndRestart(0)
  await enqueueIn(poolOn(second), client)
  await poolOn(second).query('TRUNCATE nodosum.version')
  await enqueueIn(poolOn(second), client)
  expect([await jobsIn(poolOn(second)), await jobsIn(namesake)]).toEqual([3, 0])
})

it('accepts its own database after the tables were recreated', async () => {
  const pool = await poolWithTables()
  const client = clientOn(pool)
  await client.enqueue(mail.send, null)
  await pool.query('DROP SCHEMA nodosum CASCADE')
  await createPostgresTables(pool)
  await enqueueIn(pool, client)
  expect(await jobsIn(pool)).toBe(1)
})

it.each([
  ['a pg pool', (pool: Pool): DatabaseClient => pool],
  ['a wrapper', (pool: Pool): DatabaseClient => ({ query: pool.query.bind(pool) })],
])('learns its database after a first call has held the only connection of %s', async (_, wrap) => {
  const [own, other] = [await poolWithTables(1), await poolWithTables()]
  const client = clientOn(wrap(own))
  await enqueueIn(own, client)
  expect(await jobsIn(own)).toBe(1)
  await expect(enqueueIn(other, client)).rejects.toMatchObject(refused)
})

it('refuses a first call in another database while its own pool is full', async () => {
  const [own, other] = [await poolWithTables(1), await poolWithTables()]
  const busy = await own.connect()
  const outcome = enqueueIn(other, clientOn(own)).catch((error: unknown) => error)
  await vi.waitFor(() => expect(own.waitingCount).toBeGreaterThan(0), { interval: 2 })
  await busy.query('SELECT pg_sleep(0.03)')
  busy.release()
  expect(await outcome).toMatchObject(refused)
  expect(await jobsIn(other)).toBe(0)
})

it('asks for no second connection if a first call has one of its own pool', async () => {
  const own = await poolWithTables(1)
  const query = vi.spyOn(own, 'query')
  await enqueueIn(own, clientOn(own))
  expect(query.mock.calls.filter(([text]) => text.includes('postmaster'))).toEqual([])
})

it('refuses a first call in another database while its own has no tables yet', async () => {
  const [own, other] = [
    poolOn(await server(), { database: await newDatabase() }),
    await poolWithTables(),
  ]
  await expect(enqueueIn(other, clientOn(own))).rejects.toThrow()
  expect(await jobsIn(other)).toBe(0)
})

it('names the wrong database as a cause of a missing table', async () => {
  const other = poolOn(await server(), { database: await newDatabase() })
  await expect(enqueueIn(other, clientOn(await poolWithTables()))).rejects.toThrow(
    "pass only transactions of the store's database",
  )
})

it('checks a connection once, within a statement of the call', async () => {
  const pool = await poolWithTables(1)
  // The functions for inserts check it each time, at almost no cost.
  await pool.query('REVOKE ALL ON ALL FUNCTIONS IN SCHEMA nodosum FROM PUBLIC')
  const client = clientOn(pool)
  await client.enqueue(mail.send, null)
  const transaction = await pool.connect()
  onTestFinished(() => transaction.release())
  const checks: boolean[] = []
  for (let round = 0; round < 3; round++) {
    await transaction.query('BEGIN')
    {
      using query = vi.spyOn(transaction, 'query')
      await client.enqueue(mail.send, null, { transaction })
      const inserts = query.mock.calls.map(([text]) => text.includes('nodosum.version'))
      checks.push(...inserts)
    }
    await transaction.query('COMMIT')
  }
  expect(checks).toEqual([true, false, false])
})
