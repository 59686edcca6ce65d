// @module-tag release
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { delimiter, join } from 'node:path'
import { inspect } from 'node:util'
import {
  contract,
  createJobClient,
  message,
  type Node,
  type NodeOptions,
  PermanentError,
} from 'nodosum'
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { afterTransaction } from '../../packages/jobs/src/engine/expected-rows.ts'
import { storeConformanceTests } from '../../packages/store/src/conformance/index.ts'
import {
  createPostgresTables,
  type DatabaseClient,
  postgresStore,
} from '../../packages/store/src/index.ts'
import { postgresError, sqlStateOf } from '../../packages/store/src/postgres/postgres-errors.ts'
import { isInTransaction, poolOf, runSql } from '../../packages/store/src/postgres/sql-client.ts'
import type {
  Connection,
  Library,
  LibraryOpener,
} from '../../packages/store/test/postgres-library.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import {
  ended,
  itKeepsToTransactions,
  itTakesUnawaitedCalls,
  later,
  outcomeOf,
  startDepot,
} from '../jobs/transaction-suite.ts'
import { failDatabase } from '../security/privacy/database-faults.ts'
import { leaksOf } from '../security/privacy/exceptions.ts'
import { Outputs } from '../security/privacy/outputs.ts'
import { failJobs, startShop as startCanary } from '../security/privacy/shop.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const root = join(import.meta.dirname, '../..')
const folder = join(root, 'packages/store/clients')
const server = onePostgres()

const wrapped = ['Drizzle', 'Kysely', 'Knex', 'Prisma', 'TypeORM', 'Sequelize']
const names = ['pg', 'postgres.js', ...wrapped, 'Prisma 8', 'MikroORM']
const variants = [
  ...['Drizzle on postgres.js', 'pg with BigInt', 'postgres.js with camel case'],
  ...['Kysely with plugins', 'Knex with camel case', 'a TypeORM query runner'],
  'Prisma 8 with cursors',
  ...wrapped.map((name) => `a ${name} wrapper`),
]

let installed: Promise<{ libraries: Readonly<Record<string, LibraryOpener>> }> | undefined

/** The client libraries are installed separately, on first use. */
async function open(name: string, address: Partial<Connection> = {}): Promise<Library> {
  const { config } = await server()
  if (installed === undefined) {
    const PATH = [join(root, 'node_modules/.bin'), process.env.PATH].join(delimiter)
    execFileSync('pnpm', ['install', '--frozen-lockfile', '--prefer-offline'], {
      ...{ cwd: folder, env: { ...process.env, PATH } },
      stdio: ['ignore', 'ignore', 'inherit'],
    })
    // A computed path, so that the compiler does not resolve it.
    installed = import(join(folder, 'index.ts'))
  }
  const opener = (await installed).libraries[name]
  if (opener === undefined) throw new Error(`there is no ${name}`)
  return await opener({ ...config, port: 5_432, ...address })
}

/** Shares a library among the tests of a suite. Each call yields empty tables that it has created itself. */
function oneLibrary(name: string, isBehindBouncer = false): () => Promise<Library> {
  let library: Library | undefined
  afterAll(() => library?.close())
  return async () => {
    const { pool, startBouncer } = await server()
    library ??= await open(name, isBehindBouncer ? { port: await startBouncer() } : {})
    await pool.query('DROP SCHEMA IF EXISTS nodosum CASCADE')
    await createPostgresTables(library.client)
    return library
  }
}

const shop = contract('shop', {
  placed: message({ payload: z.string(), guarantee: 'at-least-once', redeliveryMinMs: 1 }),
})

function startShop(
  client: DatabaseClient,
  applications: NodeOptions['applications'] = [],
): Promise<Node> {
  return startNode({
    ...{ profile: 'development', developmentDirectory: scratch(), applications },
    store: postgresStore(client),
    layers: { membership: { joinRetryMs: 100 }, quorum: { timeoutMs: 10_000 } },
  })
}

/** The tests that every form of every client passes. */
function itWorks(openEmpty: () => Promise<Library>): void {
  it('runs, retries, orders, dead-letters and replays jobs', async () => {
    const { client } = await openEmpty()
    const ran: string[] = []
    const placed = shop.implement({
      placed(id) {
        const isRepeated = ran.includes(id)
        ran.push(id)
        if (id === 'flaky' && !isRepeated) throw new Error("it's busy? $1")
        if (id === 'broken' && !isRepeated) throw new PermanentError('gone')
      },
    })
    await using node = await startShop(client, [placed])
    for (const id of ['flaky', 'broken', 'last'])
      await node.send(shop.placed, id, { orderingKey: '["é?"]' })
    await until(() => ran.includes('last'))
    expect(await node.deadLetters.list()).toMatchObject([{ attempts: 1 }])
    await node.deadLetters.replay({})
    await until(() => ran.length === 5)
    expect(ran).toEqual(['flaky', 'flaky', 'broken', 'last', 'broken'])
    expect(await node.deadLetters.list()).toEqual([])
  })

  it('stores a burst of alike jobs', async () => {
    const { client } = await openEmpty()
    const [sent, ran] = [['a', '', '["é?"]', 'dddd'], new Set<string>()]
    await using node = await startShop(client, [
      shop.implement({ placed: (id) => void ran.add(id) }),
    ])
    await Promise.all(sent.map((id) => node.send(shop.placed, id)))
    await until(() => ran.size === sent.length)
    expect(ran).toEqual(new Set(sent))
  })

  it('commits and rolls back an enqueue and the record of firstTime', async () => {
    const { client, inTransaction } = await openEmpty()
    const seen: string[] = []
    const undo = (): never => {
      throw new Error('undone')
    }
    const placed = shop.implement({
      async placed(id, context) {
        await inTransaction(async (transaction) => {
          seen.push(`${id} ${await context.firstTime(transaction)}`)
          if (context.attempt === 1) undo()
        })
        if (context.attempt === 2) throw new Error('the process could have ended here')
      },
    })
    await using node = await startShop(client, [placed])
    const undone = inTransaction((transaction) =>
      node.send(shop.placed, 'a', { transaction }).then(undo),
    )
    await expect(undone).rejects.toThrow('undone')
    await inTransaction((transaction) => node.send(shop.placed, 'b', { transaction }))
    await until(() => seen.length >= 3)
    expect(seen).toEqual(['b true', 'b true', 'b false'])
  })

  it('holds locks and registers, and fences a transaction', async () => {
    const { client, inTransaction } = await openEmpty()
    await using node = await startShop(client)
    const first = await node.lock('invoices')
    await expect(first.check(client)).rejects.toMatchObject({ code: 'ERR_NODOSUM_CONFIG_INVALID' })
    await inTransaction(async (transaction) => {
      await first.check(transaction)
      await first.release()
      expect(await node.tryLock('invoices')).toBeNull()
    })
    await using second = await node.tryLock('invoices')
    expect(second?.token).toBeGreaterThan(first.token)
    const rates = node.register('rates')
    await rates.compareAndSet(0, 'old')
    await rates.compareAndSet(1, 'new'.repeat(100))
    expect(await rates.get()).toEqual({ version: 2, value: 'new'.repeat(100) })
    expect(await rates.compareAndSet(2, undefined)).toMatchObject({ isSet: true })
  })

  it('registers, lists and deletes nodes', async () => {
    const { client } = await openEmpty()
    const [own, other] = [1, 2].map(() => postgresStore(client).openRegistry?.({ cluster: 'shop' }))
    const self = {
      bootId: '1',
      nodeId: 'a',
      hosts: ['fd00::1', '10.0.0.1'],
      port: 7,
      keyIds: ['k'],
    }
    for (const isMember of [false, true]) {
      await own?.renew({ ...self, isMember })
      await other?.prune(600_000)
      expect(await other?.list(1)).toEqual([
        {
          ...self,
          isMember,
          ageMs: expect.any(Number),
          renewal: expect.any(String),
          clockMs: expect.closeTo(Date.now(), -6),
        },
      ])
    }
    await own?.renewAndList({ ...self, isMember: false }, 1)
    expect(await own?.renewAndList({ ...self, isMember: false }, 1)).toMatchObject([
      { ...self, isMember: false },
    ])
    await own?.close()
    expect(await other?.list(1)).toEqual([])
    await other?.close()
  })
}

/** Returns the store's error for a statement that must fail. */
function failureOf(client: DatabaseClient, text: string, values: readonly unknown[] = []) {
  return runSql(client, text, values).then(() => expect.unreachable(), postgresError)
}

describe.each(names)('%s', (name) => {
  const openEmpty = oneLibrary(name)
  itWorks(openEmpty)

  for (const conformanceTest of storeConformanceTests) {
    it(conformanceTest.name, async () => {
      const { client, inTransaction } = await openEmpty()
      const harness = { open: () => postgresStore(client).open(), inTransaction }
      await expect(conformanceTest.run(harness)).resolves.toBeUndefined()
    })
  }

  it('tells its pool from its transaction', async () => {
    const { client, inTransaction } = await openEmpty()
    expect(isInTransaction(client)).toBe(['Kysely', 'MikroORM'].includes(name) ? undefined : false)
    expect(poolOf(client) !== null).toBe(['pg', 'Drizzle', 'TypeORM'].includes(name))
    await inTransaction(async (transaction) => {
      expect([isInTransaction(transaction), poolOf(transaction)]).toEqual([true, null])
    })
  })

  it('returns the rows of each kind of statement, and keeps quoted text intact', async () => {
    const { client } = await openEmpty()
    const run = (text: string, ...values: unknown[]) => runSql(client, text, values)
    expect(await run('CREATE TABLE nodosum.t (a text)')).toEqual([])
    expect(await run("DO $$ BEGIN INSERT INTO nodosum.t VALUES ($x$'\\ $1 ?$x$); END $$")).toEqual(
      [],
    )
    expect(await run('INSERT INTO nodosum.t VALUES ($1)', 'b')).toEqual([])
    const updated = await run(
      "UPDATE nodosum.t SET a = $2 WHERE a = $1 AND '[]'::jsonb ? $1 = false RETURNING a",
      'b',
      'c',
    )
    expect(updated).toEqual([{ a: 'c' }])
    expect(await run('DELETE FROM nodosum.t RETURNING a')).toEqual([{ a: "'\\ $1 ?" }, { a: 'c' }])
    expect(await run('DELETE FROM nodosum.t RETURNING a')).toEqual([])
  })

  it('reports a read-only database as temporary, without the parameters', async () => {
    const { inTransaction } = await openEmpty()
    const failure = await inTransaction(async (transaction) => {
      await runSql(transaction, 'SET TRANSACTION READ ONLY')
      await runSql(transaction, 'DELETE FROM nodosum.handled WHERE id = $1', ['secret'])
    }).catch(postgresError)
    expect(failure).toMatchObject({
      class: 'temporary',
      message: 'PostgreSQL: cannot execute DELETE in a read-only transaction',
    })
    // Knex changes the message after the stack, which is all that `inspect` prints.
    expect(inspect([failure, String(failure?.cause)], { depth: 8 })).not.toContain('secret')
  })

  it('reports a serialization failure as temporary, and a duplicate key as permanent', async () => {
    const { client, inTransaction } = await openEmpty()
    const insert =
      "INSERT INTO nodosum.handled (application, id, handled_ms) VALUES ('shop', 'a', 0)"
    const failure = await inTransaction(async (transaction) => {
      await runSql(transaction, 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ')
      await runSql(transaction, 'SELECT 1 AS snapshot')
      await runSql(client, insert)
      await runSql(transaction, `${insert} ON CONFLICT DO NOTHING`)
    }).catch(postgresError)
    expect([failure?.class, sqlStateOf(failure)]).toEqual(['temporary', '40001'])
    const duplicate = await failureOf(client, insert)
    expect([duplicate.class, sqlStateOf(duplicate)]).toEqual(['permanent', '23505'])
  })

  it('reports a refused connection as temporary', async () => {
    // TypeORM must connect once, so the port is open at first.
    const { directory } = await server()
    const sockets: Socket[] = []
    const proxy = createServer((socket) => {
      const upstream = connect(join(directory, '.s.PGSQL.5432'))
      sockets.push(...[socket, upstream].map((one) => one.on('error', () => undefined)))
      socket.pipe(upstream).pipe(socket)
    })
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    const { port } = proxy.address() as AddressInfo
    const { client, close } = await open(name, { host: '127.0.0.1', port })
    onTestFinished(close)
    proxy.close()
    for (const socket of sockets) socket.destroy()
    const refused = { class: 'temporary', message: expect.stringContaining(`127.0.0.1:${port}`) }
    await vi.waitFor(
      async () => expect(await failureOf(client, 'SELECT 1')).toMatchObject(refused),
      20_000,
    )
  })
})

describe.each([
  ...names,
  'Drizzle on postgres.js',
  'a Drizzle wrapper',
  'a Kysely wrapper that parses JSON',
])('calls in a transaction of %s', (name) => {
  itKeepsToTransactions(server, (max, database) =>
    open(name, { max, ...(database && { database }) }),
  )
})

// Knex, Prisma and Sequelize refuse the application's own unawaited statements too.
describe.each(['postgres.js', 'Drizzle', 'Drizzle on postgres.js', 'Kysely', 'TypeORM'])(
  'calls in a transaction of %s',
  (name) => itTakesUnawaitedCalls(server, (max) => open(name, { max })),
)

describe.each(names)('%s through PgBouncer in transaction mode', (name) => {
  itWorks(oneLibrary(name, true))
})

describe.each([...names, 'Drizzle on postgres.js', 'a Drizzle wrapper'])('%s', (name) => {
  const openEmpty = oneLibrary(name)

  it('lets no application data into any output when jobs and writes fail', async () => {
    const [store, outputs] = [postgresStore((await openEmpty()).client), new Outputs()]
    await using node = await startCanary(outputs, { store, join: { alone: true } })
    const client = createJobClient({ cluster: node.cluster, store, logger: outputs.logger })
    const ids = await failJobs(node, client)
    await failDatabase((await server()).pool, node, client, outputs)
    await outputs.readRoutes(node, ids)
    expect(leaksOf(outputs)).toEqual([])
  })
})

describe.each(variants)('%s', (name) => {
  itWorks(oneLibrary(name))
})

it.each([
  ['a Kysely wrapper that parses JSON', 'ParseJSONResultsPlugin'],
  ['pg with bytea as text', 'bytea'],
  ['pg with bigint in 32 bits', 'bigint'],
  ['pg with rows as arrays', 'rowMode'],
  ['Knex with only the first row', '1 of 2 rows'],
])('rejects %s when the store opens', async (name, cause) => {
  const { client, close } = await open(name)
  onTestFinished(close)
  await createPostgresTables((await server()).pool)
  await expect(postgresStore(client).open()).rejects.toMatchObject({
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    message: expect.stringContaining(cause),
  })
})

it('does not take a pg client whose BEGIN is queued for an idle one', async () => {
  const client = await (await server()).pool.connect()
  onTestFinished(() => client.release(true))
  const begun = client.query('BEGIN')
  expect(isInTransaction(client)).toBeUndefined()
  await begun
  expect(isInTransaction(client)).toBe(true)
})

it('takes a transaction of Prisma 8 beside a store on pg, until the transaction has ended', async () => {
  const { inTransaction, close } = await open('Prisma 8')
  const { node, depot, everyCall, ran } = await startDepot(await server(), await open('pg'))
  onTestFinished(close)
  const calls = await everyCall()
  const leaked = await inTransaction(async (transaction) => {
    await Promise.all(calls.map((call) => call(transaction)))
    return transaction
  })
  await until(() => ran.includes('sent'))
  expect(await outcomeOf(node.enqueue(depot.plain, 'late', { transaction: leaked }))).toBe(ended)
})

it('stores no job of a nested transaction of Prisma 8 that rolls back in mid-call', async () => {
  const library = await open('Prisma 8')
  const { node, depot, rows } = await startDepot(await server(), library)
  await library.inTransaction(async (outer) => {
    const parent = outer as DatabaseClient & { transaction: Library['inTransaction'] }
    let outcome = Promise.resolve('')
    const undone = parent.transaction(async (transaction) => {
      outcome = outcomeOf(node.enqueue(depot.plain, 'undone', { transaction, ...later }))
      throw new Error('undone')
    })
    await expect(undone).rejects.toThrow('undone')
    expect(await outcome).toBe(ended)
    await parent.transaction((transaction) =>
      node.enqueue(depot.plain, 'kept', { transaction, ...later }),
    )
  })
  expect(await rows()).toHaveLength(1)
})

it.each(['COMMIT', 'ROLLBACK'])(
  'an enqueue that a %s of Prisma 8 interrupts at any point is never lost silently, nor stored outside the transaction',
  async (end) => {
    const library = await open('Prisma 8', { max: 1 })
    const { pool } = await server()
    const { node, depot } = await startDepot(await server(), await open('pg'))
    onTestFinished(library.close)
    const seen = new Set<string>()
    for (let round = 0; round < 160; round++) {
      let [outcome, transactionId] = [Promise.resolve(''), '']
      const run = library.inTransaction(async (transaction) => {
        const [row] = await runSql(transaction, 'SELECT txid_current()::text AS id')
        transactionId = String(row?.id)
        outcome = outcomeOf(node.enqueue(depot.plain, '', { transaction, ...later }))
        for (let trip = 0; trip < round % 4; trip++) await runSql(transaction, 'SELECT 1 AS one')
        for (let tick = 0; tick < round / 4; tick++) await Promise.resolve()
        if (end === 'ROLLBACK') throw new Error('undone')
      })
      await (end === 'ROLLBACK' ? expect(run).rejects.toThrow('undone') : run)
      const answer = await outcome
      // The only connection has then run all statements of the call.
      await runSql(library.client, 'SELECT 1 AS one')
      const { rows } = await pool.query('DELETE FROM nodosum.messages RETURNING xmin::text')
      const writers = rows.map(({ xmin }) => (xmin === transactionId ? 'inside' : 'outside'))
      seen.add([answer, ...writers].join(' '))
    }
    // Prisma withholds the reply to a statement that was still running at the commit.
    if (end === 'COMMIT') seen.delete(`${ended} inside`)
    expect([...seen].sort()).toEqual(end === 'COMMIT' ? ['done inside', ended] : ['done', ended])
  },
)

it('learns from a pg client when its transaction has ended', async () => {
  const library = await open('pg')
  onTestFinished(() => library.close())
  const onEnd = vi.fn()
  await library.inTransaction(async (client) => {
    expect(afterTransaction(client, onEnd)).toBe(true)
    await runSql(client, 'SELECT 1')
    expect(onEnd).not.toHaveBeenCalled()
  })
  await expect.poll(() => onEnd.mock.calls).toHaveLength(1)
})

it.each([[undefined], [1], [{ first: 1 }], [{ rows: null }], [[1]], [[[], null]]])(
  'a result of %j is an error, not "no rows"',
  async (result) => {
    await expect(runSql({ query: async () => result }, 'SELECT 1')).rejects.toMatchObject({
      code: 'ERR_NODOSUM_CONFIG_INVALID',
      message: expect.stringContaining('the SQL client returned'),
    })
  },
)
