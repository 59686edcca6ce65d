// @module-tag ci
/** PostgreSQL as people run it. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import pg from 'pg'
import { expect, it, onTestFinished, vi } from 'vitest'
import { canLogIn, onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { openOutbox } from '../../jobs/src/index.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, postgresStore, type StoreSource } from '../src/index.ts'
import { version1Schema } from './version-1-schema.ts'

const server = onePostgres()
const job = { application: 'mail', payload: Uint8Array.of(1) }

async function newPool(options: pg.PoolConfig = {}) {
  const pool = new pg.Pool({ ...(await server()).config, ...options })
  onTestFinished(() => pool.end())
  return pool
}

async function outboxOn(source: StoreSource, cluster = 'shop', failures = 0) {
  const store = await source.open({ cluster })
  const handled: string[] = []
  const outbox = openOutbox({
    store,
    deliver: ({ id, attempts }) =>
      attempts > failures ? handled.push(id) : Promise.reject(new Error('busy')),
  })
  onTestFinished(() => outbox.close().then(() => store.close()))
  return { outbox, handled }
}

async function schemaNamed(schema: string) {
  await createPostgresTables((await server()).pool, { schema })
  return { schema }
}

/** Returns a source whose polls find nothing, so that only wake-ups start jobs. */
function withoutPolls(source: StoreSource): StoreSource {
  return {
    open: async (scope) => {
      const store = await source.open(scope)
      Object.assign(store.queues ?? {}, { poll: () => new Promise(() => undefined) })
      return store
    },
  }
}

it('also starts the jobs of lost wake-ups at the next one', async () => {
  const source = postgresStore(await newPool(), await schemaNamed('lost_wake'))
  const sender = await outboxOn(source)
  await sender.outbox.close()
  const { outbox, handled } = await outboxOn(withoutPolls(source))
  const ids = [await sender.outbox.enqueue(job), await sender.outbox.enqueue(job)]
  outbox.wake({ application: 'mail', route: '', count: 1, priority: 0, isUncommitted: false })
  await expect.poll(() => handled).toEqual(ids)
})

it('starts a job at the commit of a long transaction', async () => {
  const pool = await newPool()
  const source = postgresStore(pool, await schemaNamed('long_transaction'))
  const { outbox, handled } = await outboxOn(withoutPolls(source))
  const transaction = await pool.connect()
  onTestFinished(() => transaction.release())
  await transaction.query('BEGIN')
  const id = await outbox.enqueue({ ...job, transaction })
  await transaction.query('SELECT pg_sleep(1)')
  await transaction.query('COMMIT')
  await expect.poll(() => handled).toEqual([id])
  expect(transaction.listenerCount('drain')).toBe(0)
})

it('keeps the jobs and dead letters of two clusters apart', async () => {
  const source = postgresStore(await newPool(), await schemaNamed('two'))
  const blue = await outboxOn(source, 'blue', 1)
  await blue.outbox.enqueue({ ...job, call: { deliveriesMax: 1 } })
  await expect.poll(() => blue.outbox.deadLetters.list()).toHaveLength(1)
  await blue.outbox.close()
  const waiting = await blue.outbox.enqueue(job)
  const green = await outboxOn(source, 'green')
  const own = await green.outbox.enqueue(job)
  await expect.poll(() => green.handled).toEqual([own])
  expect(await green.outbox.deadLetters.purge({})).toBe(0)
  const { handled } = await outboxOn(source, 'blue')
  await expect.poll(() => handled).toEqual([waiting])
})

it('retries through a client that returns camelCase columns', async () => {
  const pool = await newPool()
  const camel = (row: object) =>
    Object.fromEntries(
      Object.entries(row).map(([name, value]) => [
        name.replace(/_(.)/g, (_, next) => next.toUpperCase()),
        value,
      ]),
    )
  const query = async (text: string, values: unknown[]) =>
    (await pool.query(text, values)).rows.map(camel)
  const { outbox, handled } = await outboxOn(
    postgresStore({ query }, await schemaNamed('camel')),
    'shop',
    2,
  )
  const id = await outbox.enqueue(job)
  await expect.poll(() => handled).toEqual([id])
})

it('reports silent connections, replaces them, and recovers without a write', async () => {
  const { directory } = await server()
  const links: [Socket, Socket][] = []
  const proxy = createServer((near) => {
    const far = connect(join(directory, '.s.PGSQL.5432'))
    for (const socket of [near, far]) socket.on('error', () => undefined)
    near.pipe(far).pipe(near)
    links.push([near, far])
  }).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  onTestFinished(() => {
    for (const socket of links.flat()) socket.destroy()
    proxy.close()
  })
  const pool = await newPool({
    host: '127.0.0.1',
    port: (proxy.address() as AddressInfo).port,
    max: 1,
  })
  const { outbox, handled } = await outboxOn(
    postgresStore(pool, { ...(await schemaNamed('silent')), queryTimeoutMs: 1_500 }),
  )
  for (const [, far] of links) far.unpipe()
  await expect.poll(() => outbox.health().detail, { interval: 5 }).toMatch(/after 1500 ms/)
  await expect.poll(() => outbox.health().status).toBe('ok')
  // An idle connection that breaks, as at a restart, must not crash the process.
  const removed = new Promise((resolve) => pool.once('remove', resolve))
  for (const [near] of links) near.destroy()
  await removed
  const id = await outbox.enqueue(job)
  await expect.poll(() => handled).toEqual([id])
})

it('runs the jobs of version 1 for a role without CREATE, once the owner has migrated', async () => {
  const { pool } = await server()
  await pool.query(version1Schema)
  await pool.query(`CREATE ROLE limited ${canLogIn}; GRANT USAGE ON SCHEMA nodosum TO limited;
    GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA nodosum TO limited`)
  const limited = await newPool({ user: 'limited' })
  await expect(postgresStore(limited).open()).rejects.toThrow('schema.sql')
  const waiting = 'waiting'
  await pool.query(
    `INSERT INTO nodosum.messages (id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts)
    VALUES ($1, 'mail', '{"deliveriesMax":1}', '', $2::bigint, $2::bigint + 600000, $2::bigint, 0)`,
    [waiting, Date.now()],
  )

  await createPostgresTables(pool)
  await createPostgresTables(limited)
  const after = await outboxOn(postgresStore(limited))
  await expect.poll(() => after.handled).toEqual([waiting])
  expect(after.outbox.health().status).toBe('ok')
})

it('starts beside an open transaction, and without the schema comment', async () => {
  const [pool, options] = [await newPool(), await schemaNamed('busy')]
  await pool.query('COMMENT ON SCHEMA busy IS NULL')
  const { outbox, handled } = await outboxOn(postgresStore(pool, options))
  const transaction = await pool.connect()
  await transaction.query('BEGIN')
  const id = await outbox.enqueue({ ...job, transaction })
  await createPostgresTables(pool, options)
  await transaction.query('COMMIT')
  transaction.release()
  await expect.poll(() => handled).toEqual([id])
})

it('follows a step of the clock', async () => {
  const { outbox, handled } = await outboxOn(
    postgresStore(await newPool(), await schemaNamed('clock')),
  )
  const { now } = Date
  using _clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 3_600_000)
  const id = await outbox.enqueue({
    ...job,
    call: { deliveriesMax: 1, notBeforeMs: Date.now() + 50 },
  })
  await expect.poll(() => handled).toEqual([id])
})

it('wakes the next job of an ordering key even if the ack is the last statement of its process', async () => {
  const pool = await newPool()
  const schema = await schemaNamed('ordered')
  let statementsLeft = Number.POSITIVE_INFINITY
  const query = (text: string, values: unknown[]) =>
    statementsLeft-- > 0 ? pool.query(text, values) : Promise.reject(new Error('crashed'))
  const crashing = await postgresStore({ query }, schema).open({ cluster: 'shop' })
  const survivor = await postgresStore(pool, schema).open({ cluster: 'shop' })
  onTestFinished(() => crashing.close().then(() => survivor.close()))
  const placement = { route: '', priority: 0, isRunning: false, orderingKey: 'cart' }
  const append = (id: string) => crashing.append({ ...message(id), dueMs: 0, placement })
  const [first] = await Promise.all([append('a'), append('b'), append('c')])
  const queue = { application: 'shop', route: '' }
  const claim = { nowMs: 100, untilMs: 5_000, limit: 10, bytesMax: 1_000, queue }
  expect(await crashing.due(claim)).toMatchObject([{ id: 'a' }])
  statementsLeft = 1
  await crashing.settle(first, { kind: 'delivered' })
  expect(await survivor.due(claim)).toMatchObject([{ id: 'b', attempts: 1 }])
})

it('holds back a job that is enqueued while the first job of its ordering key is in backoff', async () => {
  const source = postgresStore(await newPool(), await schemaNamed('backoff'))
  const store = await source.open({ cluster: 'shop' })
  onTestFinished(() => store.close())
  const placement = { route: '', priority: 0, isRunning: false, orderingKey: 'cart' }
  const append = (id: string) => store.append({ ...message(id), dueMs: 0, placement })
  const claim = async (nowMs: number) => {
    await store.queues?.poll(nowMs)
    const queue = { application: 'shop', route: '' }
    const jobs = await store.due({ nowMs, untilMs: 5_000, limit: 10, bytesMax: 1_000, queue })
    return jobs.map(({ id }) => id)
  }
  const first = await append('a')
  expect(await claim(100)).toEqual(['a'])
  await store.settle(first, {
    kind: 'postponed',
    dueMs: 1_000,
    attempts: 1,
    failures: [],
    placement,
  })
  await append('b')
  expect(await claim(200)).toEqual([])
  expect(await claim(1_000)).toEqual(['a'])
  await store.settle(first, { kind: 'delivered' })
  expect(await claim(1_100)).toEqual(['b'])
})
