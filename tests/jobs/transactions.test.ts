// @module-tag ci
import { AsyncLocalStorage } from 'node:async_hooks'
import { contract, createJobClient, job, type NodeOptions } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { type DatabaseClient, postgresStore } from '../../packages/store/src/index.ts'
import { runSql } from '../../packages/store/src/postgres/sql-client.ts'
import type { Library } from '../../packages/store/test/postgres-library.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { until } from '../support/start-nodes.ts'
import {
  ended,
  expectRefusals,
  itKeepsToTransactions,
  itTakesUnawaitedCalls,
  later,
  outcomeOf,
  startDepot,
} from './transaction-suite.ts'

const server = onePostgres()
const texts = (length: number): string[] => Array.from({ length }, (_, index) => String(index))
const wrap = (client: DatabaseClient) => ({
  query: (text: string, values: unknown[]) => runSql(client, text, values),
})

/** The store gets a wrapper, because it would open a spare connection beside a full `pg.Pool`. */
async function openPg(max: number, database?: string): Promise<Library> {
  const { pool: shared, config } = await server()
  const options = { ...config, max, database: database ?? config.database }
  const pool: typeof shared = Reflect.construct(shared.constructor, [options])
  return {
    client: wrap(pool),
    close: () => pool.end(),
    async inTransaction(work) {
      const client = await pool.connect()
      try {
        await client.query('BEGIN')
        const result = await work(client)
        await client.query('COMMIT')
        return result
      } catch (error) {
        await client.query('ROLLBACK')
        throw error
      } finally {
        client.release()
      }
    },
  }
}

async function setUp(options?: Partial<NodeOptions>) {
  const library = await openPg(4)
  return { ...library, ...(await startDepot(await server(), library, options)) }
}

describe('calls in a transaction', () => {
  itKeepsToTransactions(server, openPg)
  itTakesUnawaitedCalls(server, openPg)

  it("do not time out in pg's own queue, if the pool has a query_timeout", async () => {
    const { pool: shared, config } = await server()
    const options = { ...config, query_timeout: 1_000 }
    const pool: typeof shared = Reflect.construct(shared.constructor, [options])
    const library = { ...(await openPg(1)), client: pool, close: () => pool.end() }
    const { node, depot } = await startDepot(await server(), library)
    await shared.query(`
      CREATE FUNCTION nodosum.far_away() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM pg_sleep(0.03); RETURN NULL; END';
      CREATE TRIGGER far_away AFTER INSERT ON nodosum.messages EXECUTE FUNCTION nodosum.far_away()`)
    const transaction = await pool.connect()
    try {
      await transaction.query('BEGIN')
      const calls = texts(50).map((text) =>
        node.enqueue(depot.plain, text, { ...later, transaction }),
      )
      expect(new Set(await Promise.all(calls.map(outcomeOf)))).toEqual(new Set(['done']))
    } finally {
      transaction.release(true)
    }
  })

  describe('on a pg client that does not report its transaction status', () => {
    itTakesUnawaitedCalls(server, async (max) => {
      const library = await openPg(max)
      const older = { getTransactionStatus: () => null }
      return {
        ...library,
        inTransaction: (work) =>
          library.inTransaction((client) => work(Object.assign(client, older))),
      }
    })
  })

  it('commit without being awaited if they send, delay or replace a job', async () => {
    const key = { id: 'one', secret: crypto.getRandomValues(new Uint8Array(32)) }
    const { node, depot, ran, inTransaction } = await setUp({
      outgoingMiddleware: [(_, next) => next()],
      payloadKeys: { current: () => key, byId: () => key.secret },
    })
    await node.enqueue(depot.plain, 'old', { id: 'a', orderingKey: 'one', ...later })
    await node.enqueue(depot.plain, 'behind', { orderingKey: 'one' })
    const outcomes = await inTransaction(async (transaction) =>
      [
        node.enqueue(depot.plain, 'delayed', { transaction, delayMs: 1 }),
        node.send(depot.plain, 'sent', { transaction }),
        node.enqueue(depot.plain, 'new', { transaction, id: 'a', replace: true }),
      ].map(outcomeOf),
    )
    expect(await Promise.all(outcomes)).toEqual(['done', 'done', 'done'])
    await until(() => ran.length >= 4)
    expect(ran.sort()).toEqual(['behind', 'delayed', 'new', 'sent'])
  })

  it('are refused if they are not awaited, and asynchronous or beyond the first hundred', async () => {
    const { node, depot, rows, inTransaction } = await setUp()
    const outcomes = await inTransaction(async (transaction) =>
      [depot.plain, depot.checked, ...texts(101).map(() => depot.plain)].map((method) =>
        outcomeOf(node.enqueue(method as typeof depot.plain, '', { transaction, ...later })),
      ),
    )
    const all = await Promise.all(outcomes)
    expect(all).toEqual(['done', ended, ...Array(99).fill('done'), ended, ended])
    expect(await rows()).toHaveLength(100)
  })

  it('have a deadline that starts when the statement before them has ended', async () => {
    const store = postgresStore((await server()).pool, { queryTimeoutMs: 1_500 })
    const { node, depot, rows, inTransaction } = await setUp({ store })
    await inTransaction(async (transaction) => {
      const all = texts(10).map(async (text) => {
        const slow = runSql(transaction, 'SELECT pg_sleep(0.3)')
        await Promise.all([slow, node.enqueue(depot.plain, text, { transaction, ...later })])
        expect(node.metrics().stored?.problem).toBeNull()
      })
      await Promise.all(all)
    })
    expect(await rows()).toHaveLength(10)
  })

  it('fail together with a statement that has timed out ahead of them', async () => {
    const { pool } = await server()
    const store = postgresStore(pool, { queryTimeoutMs: 1_000 })
    const { node, depot, inTransaction } = await setUp({ store })
    await inTransaction(async (holder) => {
      await runSql(holder, 'SELECT pg_advisory_xact_lock(1)')
      await inTransaction(async (transaction) => {
        const blocked = runSql(transaction, 'SELECT pg_advisory_xact_lock(1)')
        const enqueue = () => node.enqueue(depot.plain, '', { transaction }).catch((error) => error)
        const errors = await Promise.all(texts(100).map(enqueue))
        expect(new Set(errors.map((error) => error.class))).toEqual(new Set(['ambiguous']))
        expect(await enqueue()).toMatchObject({ class: 'temporary' })
        await runSql(holder, 'ROLLBACK')
        await blocked
        await runSql(transaction, 'ROLLBACK')
      })
    })
  })

  it('are batched beyond the first hundred', async () => {
    const { node, depot, inTransaction } = await setUp()
    await inTransaction(async (transaction) => {
      using query = vi.spyOn(transaction as ReturnType<typeof wrap>, 'query')
      await Promise.all(
        texts(3_000).map((text) => node.enqueue(depot.plain, text, { transaction, ...later })),
      )
      expect(query).toHaveBeenCalledTimes(103)
    })
  })

  it.each([
    ['ROLLBACK TO SAVEPOINT part', false],
    ['COMMIT AND CHAIN', false],
    ['ROLLBACK AND CHAIN', true],
  ])('are refused after %s during middleware (wrapper: %s)', async (end, isWrapped) => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const { node, depot, rows, inTransaction } = await setUp({
      outgoingMiddleware: [(call, next) => (call.payload === 'slow' ? promise.then(next) : next())],
    })
    await inTransaction(async (client) => {
      const options = { transaction: isWrapped ? wrap(client) : client, ...later }
      await runSql(client, 'SAVEPOINT part')
      const slow = outcomeOf(node.enqueue(depot.plain, 'slow', options))
      await runSql(client, end)
      await node.enqueue(depot.plain, 'next', options)
      resolve()
      expect(await slow).toBe(ended)
    })
    expect(await rows()).toHaveLength(1)
  })

  it('are refused after a rollback while the encryption key is fetched', async () => {
    const { node, depot, client, rows, inTransaction } = await setUp()
    const key = Promise.withResolvers<{ id: string; secret: Uint8Array }>()
    const payloadKeys = { current: vi.fn(() => key.promise), byId: () => null }
    const { enqueue } = createJobClient({
      cluster: node.cluster,
      store: postgresStore(client),
      payloadKeys,
    })
    await inTransaction(async (transaction) => {
      const slow = outcomeOf(enqueue(depot.plain, 'slow', { transaction }))
      await until(() => payloadKeys.current.mock.calls.length > 0)
      await runSql(transaction, 'ROLLBACK AND CHAIN')
      key.resolve({ id: 'one', secret: crypto.getRandomValues(new Uint8Array(32)) })
      expect(await slow).toBe(ended)
    })
    expect(await rows()).toEqual([])
  })

  it('may be overtaken by any number of others', async () => {
    const { node, depot, gate, rows, inTransaction } = await setUp()
    const { promise, resolve } = Promise.withResolvers<void>()
    gate.wait = promise
    await inTransaction(async (transaction) => {
      const options = { transaction, ...later }
      await node.enqueue(depot.plain, 'first', options)
      const slow = node.enqueue(depot.checked, 'slow', options)
      for (const text of texts(300)) await node.enqueue(depot.plain, text, options)
      resolve()
      await slow
    })
    expect(await rows()).toHaveLength(302)
  })

  it('refuse a pool, an idle client, and a wrapper of a pool that returns no rows', async () => {
    const { pool } = await server()
    const depot = await setUp()
    const idle = await pool.connect()
    await expectRefusals(depot, [pool, idle]).finally(() => idle.release())
    const before = await depot.rows()
    const query = async (text: string, values: unknown[]) => void (await pool.query(text, values))
    await expect(
      depot.node.enqueue(depot.depot.plain, '', { transaction: { query }, ...later }),
    ).rejects.toThrow('not a pool')
    expect(await depot.rows()).toEqual(before)
  })

  it('commit with a transaction whose BEGIN is still queued, although not awaited', async () => {
    const { node, depot, rows } = await setUp()
    const transaction = await (await server()).pool.connect()
    await Promise.all([
      transaction.query('BEGIN'),
      node.enqueue(depot.plain, '', { transaction, ...later }),
      transaction.query('COMMIT'),
    ]).finally(() => transaction.release())
    expect(await rows()).toHaveLength(1)
  })

  it('work through wrappers without rows, and by async context', async () => {
    const { node, newClient, depot, client, ran, inTransaction } = await setUp()
    await inTransaction((own) => {
      const query = async (text: string, values: unknown[]) =>
        void (await runSql(own, text, values))
      return newClient().enqueue(depot.checked, 'no rows', { transaction: { query } })
    })
    const current = new AsyncLocalStorage<DatabaseClient>()
    const transaction = {
      query: (text: string, values: unknown[]) =>
        runSql(current.getStore() ?? client, text, values),
    }
    const enqueueIn = (own: DatabaseClient, text: string) =>
      current.run(
        own,
        async () => await node.enqueue(depot.checked, await Promise.resolve(text), { transaction }),
      )
    await inTransaction((kept) =>
      inTransaction(async (undone) => {
        await Promise.all([enqueueIn(undone, 'undone'), enqueueIn(kept, 'kept')])
        await runSql(undone, 'ROLLBACK')
      }),
    )
    await until(() => ran.length >= 2)
    expect(ran.sort()).toEqual(['kept', 'no rows'])
  })

  it('are batched, never overlap, and do not time out while they wait for each other', async () => {
    const store = postgresStore((await server()).pool, { queryTimeoutMs: 1_500 })
    const { node, depot, rows, inTransaction } = await setUp({ store })
    await inTransaction(async (client) => {
      let isBusy = false
      const query = vi.fn(async (text: string, values: unknown[]) => {
        expect(isBusy).toBe(false)
        isBusy = true
        await runSql(client, 'SELECT pg_sleep(0.3)')
        const result = await runSql(client, text, values)
        isBusy = false
        return result
      })
      const options = { transaction: { query }, ...later }
      const plain = texts(1_500).map((text) => node.enqueue(depot.plain, text, options))
      const own = ['a', 'b', 'a'].map((id) => node.enqueue(depot.plain, id, { id, ...options }))
      const all = await Promise.all([...own, ...plain])
      expect(all.slice(0, 3).map(({ status }) => status)).toEqual(['added', 'added', 'kept'])
      expect(query.mock.calls.length).toBeLessThan(10)
    })
    expect((await rows()).filter((row) => row.startsWith('job'))).toHaveLength(1_502)
  })
})

describe('enqueueMany', () => {
  it.each(['node', 'job client'])(
    'of a %s validates all jobs first, and keeps their order',
    async (name) => {
      const { node, newClient, depot, ran, rows, inTransaction } = await setUp()
      const { enqueueMany } = name === 'node' ? node : newClient()
      await expect(
        enqueueMany(depot.checked, [...texts(1_200), 'bad'], later),
      ).rejects.toMatchObject({
        code: 'ERR_NODOSUM_PAYLOAD_INVALID',
        details: { index: 1_200 },
      })
      for (const wrong of [
        ['ab'],
        [[], null],
        [['a'], { id: 'a' }],
        [[], { delay: 1 }],
        [['a'], { each: () => 1 }],
      ])
        expect(await outcomeOf(enqueueMany(depot.plain, ...(wrong as [[]])))).toContain(
          'ERR_NODOSUM_CONFIG_INVALID',
        )
      expect([await enqueueMany(depot.plain, []), await rows()]).toEqual([[], []])
      const each = (id: string, index: number) => (index % 3 === 0 ? {} : { id })
      const all = await inTransaction((transaction) =>
        enqueueMany(depot.checked, texts(9), { transaction, orderingKey: 'one', each }),
      )
      expect(all.map(({ id }) => id).slice(0, 3)).toEqual([all[0]?.messageId, '1', '2'])
      await until(() => ran.length === 9)
      expect(ran).toEqual(texts(9))
    },
  )

  it('writes more jobs than may be pending at once, one statement per thousand', async () => {
    const { node, depot, rows, inTransaction } = await setUp()
    await inTransaction(async (transaction) => {
      using query = vi.spyOn(transaction as ReturnType<typeof wrap>, 'query')
      await node.enqueue(depot.plain, 'alone', { transaction, ...later })
      expect(query).toHaveBeenCalledOnce()
      await node.enqueueMany(depot.plain, texts(11_000), { transaction, ...later })
      expect(query).toHaveBeenCalledTimes(13)
    })
    expect(await rows()).toHaveLength(11_001)
  })

  it('works in a handler of a test cluster', async () => {
    const tree = contract('tree', { grow: job({ payload: z.number() }) })
    const ran: number[] = []
    const worker = tree.implement({
      async grow(size, { node }) {
        if (ran.push(size) === 1) await node.enqueueMany(tree.grow, [1, 2])
      },
    })
    await using cluster = await createTestCluster({
      nodes: ['a'],
      time: 'virtual',
      applications: [worker],
    })
    await cluster.run(
      cluster.node('a').enqueueMany(tree.grow, [0], { transaction: { query: vi.fn() } }),
    )
    await cluster.until('all jobs', () => ran.length === 3)
    expect(ran).toEqual([0, 1, 2])
  })
})
