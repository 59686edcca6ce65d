// @module-tag ci
/** The store shares a pool with the application, and the database may stop responding or accepting writes. */
import type { JobQueues } from '@nodosum/kernel'
import type pg from 'pg'
import { expect, it, onTestFinished, vi } from 'vitest'
import { canLogIn, onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { linkTo, poolOn, runningOutbox } from './postgres-set-up.ts'

const server = onePostgres()
const job = { application: 'mail', payload: Uint8Array.of(1) }

async function setUp(schema: string, options: pg.PoolConfig = {}, queryTimeoutMs = 15_000) {
  const owner = (await server()).pool
  await createPostgresTables(owner, { schema })
  if (options.user !== undefined) {
    await owner.query(`CREATE ROLE ${options.user} ${canLogIn} CONNECTION LIMIT ${options.max ?? -1};
      GRANT USAGE ON SCHEMA ${schema} TO PUBLIC; GRANT ALL ON ALL TABLES IN SCHEMA ${schema} TO PUBLIC`)
  }
  const pool = poolOn(await server(), options)
  // Otherwise the store's spare can take the role's last connection while the pool is still connecting.
  if (options.user !== undefined && options.max !== undefined) (await occupy(pool))()
  const source = postgresStore(pool, { schema, queryTimeoutMs })
  const store = await source.open({ cluster: 'shop' })
  return { owner, pool, source, store, ...(await runningOutbox({ open: async () => store })) }
}

/** Takes every connection of a pool. Returns the function that gives them back. */
async function occupy(pool: pg.Pool): Promise<() => void> {
  const clients = await Promise.all(Array.from({ length: pool.options.max }, () => pool.connect()))
  const release = () => {
    for (const client of clients.splice(0)) client.release()
  }
  onTestFinished(release)
  return release
}

it('stores and runs jobs while the application holds every connection of the pool', async () => {
  const { pool, outbox, handled } = await setUp('held', { max: 2 })
  await occupy(pool)
  const ids = [await outbox.enqueue(job), await outbox.enqueue(job)]
  await expect.poll(() => handled).toEqual(ids)
  // A request that a deadlocked pool never serves is reused, so its queue does not grow.
  for (let n = 0; n < 50; n++) await outbox.enqueue(job)
  expect(pool.waitingCount).toBeLessThan(10)
})

it('names a full pool and a refused spare within the deadline, and then uses the pool', async () => {
  const { pool, source, outbox, handled } = await setUp('refused', { max: 2, user: 'two' }, 1_000)
  const release = await occupy(pool)
  await expect(outbox.enqueue(job)).rejects.toMatchObject({
    class: 'temporary',
    message: expect.stringMatching(/no free connection.*too many connections.*after 1000 ms/),
  })
  const locks = source.openLocks?.({ cluster: 'shop', timeoutMs: 10_000 })
  onTestFinished(() => locks?.close())
  const { waitingCount } = pool
  const lock = locks?.acquire({ name: 'tick', id: '1', holder: 'a', leaseMs: 1_000 })
  await expect.poll(() => pool.waitingCount).toBeGreaterThan(waitingCount)
  release()
  expect(await lock).toHaveProperty('token')
  const id = await outbox.enqueue(job)
  await expect.poll(() => handled).toEqual([id])
})

it('reports a starved pool of another client between its timeouts, and keeps the deadline of each caller', async () => {
  const { pool: owner } = await server()
  await createPostgresTables(owner, { schema: 'starved' })
  let isStarved = false
  const query = (text: string, values: unknown[]) =>
    isStarved && text.includes('INSERT') ? new Promise(() => undefined) : owner.query(text, values)
  const source = postgresStore({ query }, { schema: 'starved', queryTimeoutMs: 5_000 })
  const { outbox } = await runningOutbox(source)
  isStarved = true
  const first = outbox.enqueue(job).catch((error) => error.message)
  await owner.query('SELECT 1')
  const queued = outbox.enqueue(job).catch(() => 'failed')
  expect(await first).toMatch(/pool has no free connection/)
  // With a deadline of its own, the queued statement would outlast this.
  expect(await Promise.race([queued, owner.query('SELECT pg_sleep(4)')])).toBe('failed')
  isStarved = false
  await outbox.enqueue(job)
  expect(outbox.health().detail).toMatch(/pool has no free connection/)
})

it('resumes on a new primary although old connections and connection attempts never end', async () => {
  const link = await linkTo(await server())
  const options = { ...link.address, max: 8, idleTimeoutMillis: 0 }
  const { pool, outbox, handled } = await setUp('failover', options, 2_000)
  ;(await occupy(pool))()
  link.mode = 'silent'
  link.silence()
  await expect(outbox.enqueue(job)).rejects.toMatchObject({ class: 'ambiguous' })
  // The application's own queries fill the pool with attempts that hang.
  await expect.poll(() => pool.idleCount).toBe(0)
  for (let n = 0; n < 8; n++) pool.query('SELECT 1').catch(() => undefined)
  await expect(outbox.enqueue(job)).rejects.toMatchObject({ class: 'temporary' })
  link.mode = 'open'
  await expect.poll(() => outbox.enqueue(job).catch(() => null)).not.toBeNull()
  await expect.poll(() => handled.length).toBeGreaterThan(0)
})

it('uses a released connection although earlier connection attempts hang and the spare cannot connect', async () => {
  const link = await linkTo(await server())
  const pool = poolOn(await server(), link.address)
  const client = await pool.connect()
  link.mode = 'silent'
  const locks = postgresStore(pool, { schema: 'released' }).openLocks?.({
    cluster: 'shop',
    timeoutMs: 60_000,
  })
  onTestFinished(() => locks?.close())
  await createPostgresTables((await server()).pool, { schema: 'released' })
  const read = locks?.read('a')
  await expect.poll(() => pool.totalCount).toBe(2)
  client.release()
  expect(await read).toEqual({ version: 0, value: null })
})

it('reports a read-only database as temporary, also while reads succeed', async () => {
  const { owner, pool, store, outbox, handled } = await setUp('frozen', { user: 'frozen' })
  await owner.query('ALTER ROLE frozen SET default_transaction_read_only = on')
  // The role's setting does not reach the connections that are already open.
  const freeze = (client: pg.PoolClient) =>
    void client.query('SET default_transaction_read_only = on')
  pool.on('acquire', freeze)
  const rejected = () => outbox.enqueue(job).catch((error) => error.class)
  await expect.poll(rejected).toBe('temporary')
  // A successful poll clears other errors.
  const poll = vi.spyOn(store.queues as JobQueues, 'poll')
  await expect.poll(() => poll).toHaveResolved()
  expect(outbox.health().detail).toMatch(/read-only/)
  pool.off('acquire', freeze)
  await owner.query('ALTER ROLE frozen RESET default_transaction_read_only')
  await expect.poll(rejected).not.toBe('temporary')
  await expect.poll(() => handled.length).toBeGreaterThan(0)
  await expect.poll(() => outbox.health().status).toBe('ok')
})

it('retries serialization conflicts without an error', async () => {
  const options = { options: '-c default_transaction_isolation=serializable' }
  const first = await setUp('serial', options)
  const nodes = [first, await runningOutbox(first.source), await runningOutbox(first.source)]
  await Promise.all(
    nodes.map(async ({ outbox }) => {
      for (let n = 0; n < 100; n++) await outbox.enqueue(job)
    }),
  )
  await expect.poll(() => nodes.flatMap(({ handled }) => handled).length).toBe(300)
  expect(nodes.flatMap(({ lines }) => lines)).toEqual([])
})

it('fails only the job whose key the encoding lacks, and stores any header or error text', async () => {
  const database = 'latin'
  await (await server()).pool.query(
    `CREATE DATABASE ${database} ENCODING 'WIN1252' LOCALE 'C' TEMPLATE template0`,
  )
  const pool = poolOn(await server(), { database })
  await createPostgresTables(pool)
  const envelopes: unknown[] = []
  const { outbox } = await runningOutbox(postgresStore(pool), {
    deliver: ({ envelope }) => {
      envelopes.push(JSON.parse(envelope).note)
      throw new Error('Łódź 🙂')
    },
  })
  const keys = ['a', 'é', 'Łódź', 'b', 'c']
  const results = await Promise.allSettled(
    keys.map((orderingKey) => {
      const call = { deliveriesMax: 2, orderingKey, note: 'Żuk 🙂' }
      return outbox.enqueue({ ...job, call })
    }),
  )
  expect(keys.filter((_, index) => results[index]?.status === 'rejected')).toEqual(['Łódź'])
  expect(results[2]).toMatchObject({ reason: { message: expect.stringContaining('WIN1252') } })
  await expect.poll(() => outbox.deadLetters.list()).toHaveLength(4)
  const [letter] = await outbox.deadLetters.list()
  expect(letter?.failures.map(({ message }) => message)).toEqual(['Łódź 🙂', 'Łódź 🙂'])
  expect(new Set(envelopes)).toEqual(new Set(['Żuk 🙂']))
})

it.each([
  ['does not check the schema again after the jobs have opened', true, false],
  ['checks the schema in a process without jobs', false, true],
])('a first lock %s', async (_, opensJobs, isChecked) => {
  const { pool } = await server()
  const texts: string[] = []
  const query = (text: string, values: unknown[]) => {
    texts.push(text)
    return pool.query(text, values)
  }
  await createPostgresTables(pool, { schema: 'first_lock' })
  const source = postgresStore({ query }, { schema: 'first_lock' })
  if (opensJobs) await (await source.open({ cluster: 'shop' })).close()
  texts.length = 0
  const locks = source.openLocks?.({ cluster: 'shop', timeoutMs: 15_000 })
  const claim = { name: `report ${opensJobs}`, id: 'a.1', holder: 'a', leaseMs: 1_000 }
  expect(await locks?.acquire(claim)).toHaveProperty('token')
  expect(texts.some((text) => text.includes('pg_class'))).toBe(isChecked)
})
