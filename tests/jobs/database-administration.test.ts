// @module-tag ci
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { contract, createJobClient, generateSecret, job } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import {
  createPostgresTables,
  postgresStore,
  type StoreSource,
} from '../../packages/store/src/index.ts'
import { finishMigrations } from '../../packages/store/src/postgres/late-migrations.ts'
import { PostgresConnection } from '../../packages/store/src/postgres/postgres-connection.ts'
import {
  migrations,
  postgresSchema,
  tables,
} from '../../packages/store/src/postgres/postgres-schema.ts'
import { collectingLogger, poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { canLogIn, onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const mail = contract('mail', { send: job({ payload: z.string() }) })
const cluster = 'shop'
let schemas = 0

/** Creates a schema with the first migrations, and a role that may use but not change it. */
async function database(applied = migrations.length) {
  const { pool } = await server()
  const schema = `App-${schemas++}`
  const inSchema = (text: string) => text.replaceAll('nodosum', `"${schema}"`)
  const sql = async (text: string) => (await pool.query(inSchema(text))).rows
  for (const migration of migrations.slice(0, applied)) await sql(migration.sql)
  await sql(`CREATE ROLE nodosum ${canLogIn}; GRANT USAGE ON SCHEMA nodosum TO nodosum;
    GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA nodosum TO nodosum`)
  const begin = async (text: string) => {
    const client = await pool.connect()
    onTestFinished(() => client.release(true))
    await client.query(inSchema(`BEGIN; ${text}`))
    return client
  }
  return {
    ...{ pool, schema, sql, begin },
    store: postgresStore(pool, { schema }),
    limited: poolOn(await server(), { user: schema }),
    isMigrated: async () => (await sql('TABLE nodosum.migrations')).length === migrations.length,
  }
}

async function start(store: StoreSource, name = cluster) {
  const { logger, lines } = collectingLogger()
  const listen = { host: '127.0.0.1', port: 0 }
  const options = { cluster: name, store, logger, listen, secret: generateSecret() }
  const node = await startNode(options)
  const health = () => node.health().checks.find(({ name }) => name === 'store')
  return { node, lines, health, [Symbol.asyncDispose]: () => node.close() }
}

async function open(source: StoreSource) {
  const store = await source.open({ cluster })
  onTestFinished(() => store.close())
  return store
}

/** Lets a store do what it would do a minute from now. */
function maintainLater(store: Awaited<ReturnType<StoreSource['open']>>): void {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000)
  store.shared?.queues.maintain()
  clock.mockRestore()
}

const deadLetters = (from: number, to: number) => `INSERT INTO nodosum.dead_letters
  SELECT n, 'id-' || n, 'mail', '{}', '', 0, 0, 1, '[]', ${Date.now()}, 'attempts', 'shop' FROM generate_series(${from}, ${to}) n`

it.each([2, 3, 5])(
  'completes a schema that has lost the records of %i migrations',
  async (count) => {
    const { pool, schema, sql, isMigrated } = await database(count)
    await sql('TRUNCATE nodosum.migrations, nodosum.version')
    await createPostgresTables(pool, { schema })
    expect(await isMigrated()).toBe(true)
    await sql(`TRUNCATE nodosum.migrations; ${postgresSchema}`)
    expect(await isMigrated()).toBe(true)
  },
)

it("leaves the app's empty table with the columns of migrations alone", async () => {
  const { sql } = await database(1)
  await sql(
    `CREATE TABLE nodosum.migrations (number int PRIMARY KEY, name text, applied timestamptz); ${postgresSchema}`,
  )
  expect(await sql('TABLE nodosum.migrations')).toEqual([])
})

it("migrates a large table in the caller's transaction, and keeps its settings", async () => {
  const { schema, begin, isMigrated } = await database(3)
  const tool = await begin(`${deadLetters(1, 5_000)}; SET LOCAL lock_timeout = '7s'`)
  await createPostgresTables(tool, { schema })
  expect((await tool.query('SHOW lock_timeout')).rows).toEqual([{ lock_timeout: '7s' }])
  await tool.query('COMMIT')
  expect(await isMigrated()).toBe(true)
})

it('creates nothing with migrate: false', async () => {
  const { pool } = await server()
  await expect(start(postgresStore(pool, { schema: 'absent', migrate: false }))).rejects.toThrow(
    'migrate: false',
  )
})

it('enqueues with the least grants of the manual', async () => {
  const { schema, sql } = await database()
  const page = readFileSync(
    join(import.meta.dirname, '../../docs/production/postgresql.md'),
    'utf8',
  )
  await sql(`CREATE ROLE producer ${canLogIn}; ${page.match(/^GRANT .* TO producer;/gm)?.join('')}`)
  const pool = poolOn(await server(), { user: 'producer' })
  const { enqueue } = createJobClient({ cluster, store: postgresStore(pool, { schema }) })
  const transaction = await pool.connect()
  await transaction.query('BEGIN')
  await enqueue(mail.send, 'a', { transaction })
  await transaction.query('COMMIT')
  transaction.release()
  await enqueue(mail.send, 'b', { orderingKey: 'a', delayMs: 1_000 })
  expect(await sql('TABLE nodosum.messages')).toHaveLength(2)
})

it('replaces an interrupted index in the background, holding no connection beside a long transaction', async () => {
  const { schema, store, sql, begin, isMigrated } = await database(5)
  await sql(deadLetters(1, 5_000))
  await expect(
    sql('CREATE UNIQUE INDEX CONCURRENTLY dead_letters_id_idx ON nodosum.dead_letters (reason)'),
  ).rejects.toThrow('unique')
  const writer = await begin(deadLetters(0, 0))
  await using one = await start(postgresStore(poolOn(await server(), { max: 1 }), { schema }))
  await using other = await start(store, 'other')
  await sql(`SET LOCAL lock_timeout = '1ms'; ${deadLetters(-1, -1)}`)
  expect(await sql('SELECT FROM pg_locks WHERE NOT granted')).toEqual([])
  await writer.query('COMMIT')
  await expect.poll(isMigrated).toBe(true)
  expect([...one.lines, ...other.lines].join()).not.toContain('store.migration_missing')
  expect(
    await sql(
      `SELECT indisvalid FROM pg_index WHERE indrelid = 'nodosum.dead_letters'::regclass AND NOT indisprimary`,
    ),
  ).toEqual(Array(5).fill({ indisvalid: true }))
})

it('leaves the migration to a node whose index build has outlasted its lease', async () => {
  const { pool, schema, sql, begin } = await database()
  await sql(`INSERT INTO nodosum.locks VALUES ('', 'migration', '', '', now() - interval '1 s')`)
  const connection = new PostgresConnection(pool, 10_000)
  const run = connection.run.bind(connection)
  const wasElected: boolean[] = []
  let build: Awaited<ReturnType<typeof begin>> | undefined
  vi.spyOn(connection, 'run').mockImplementation(async (text, ...rest) => {
    const rows = await run(text, ...rest)
    // A concurrent build holds this lock through several transactions, so the first poll need not see its last one.
    build ??= await begin('LOCK nodosum.messages IN SHARE UPDATE EXCLUSIVE MODE')
    if (text.startsWith('INSERT') && wasElected.push(rows.length > 0) === 1)
      await build.query('COMMIT')
    return rows
  })
  expect(await finishMigrations(pool, connection, `"${schema}"`)).toBe(true)
  expect(wasElected).toEqual([false, true])
})

it('reads only the wanted dead letters, also with generic plans', async () => {
  const { pool, schema, sql } = await database(5)
  await sql(
    `${deadLetters(1, 20_000)}; INSERT INTO nodosum.job_records VALUES ('id-9', 'progress', '', 1); ANALYZE`,
  )
  await createPostgresTables(pool, { schema })
  const client = await poolOn(await server()).connect()
  onTestFinished(() => client.release(true))
  await client.query('BEGIN; SET plan_cache_mode = force_generic_plan')
  const store = await postgresStore(client, { schema }).open({ cluster, skipsCount: true })
  expect(await store.deadLetters({ id: 'id-19000' }, { after: 0, limit: 1 })).toHaveLength(1)
  expect(await store.purge({ id: 'id-19000' })).toBe(1)
  await store.records?.prune(2)
  const { rows } = await client.query(`SELECT sum(seq_tup_read + idx_tup_fetch)::int AS read
    FROM pg_stat_xact_user_tables WHERE relname = 'dead_letters'`)
  expect(rows[0].read).toBeLessThan(20)
})

it('names a sequence that is behind, until a role that may do so raises it', async () => {
  const { store, limited, schema, sql } = await database()
  await createJobClient({ cluster, store }).enqueue(mail.send, 'a')
  await sql('ALTER TABLE nodosum.messages ALTER position RESTART')
  const running = await open(postgresStore(limited, { schema }))
  await using app = await start(postgresStore(limited, { schema }))
  expect(app.health()).toMatchObject({
    status: 'degraded',
    detail: expect.stringMatching(/sequence.*setval/),
  })
  await createJobClient({ cluster, store }).enqueue(mail.send, 'b')
  maintainLater(running)
  await expect.poll(() => running.figures.problem).toBeNull()
})

it('keeps the id of a truncated store, and names one that was recreated', async () => {
  const { store, sql } = await database()
  const running = await open(store)
  const version = await sql('TABLE nodosum.version')
  const truncate = `TRUNCATE ${[...tables, 'migrations'].map((name) => `nodosum.${name}`).join()}`
  for (const reset of [`${truncate}; ${postgresSchema}`, truncate]) {
    await sql(reset)
    expect((await open(store)).shared?.id).toBe(running.shared?.id)
  }
  maintainLater(running)
  await expect.poll(() => sql('TABLE nodosum.version')).toEqual(version)
  await sql(`DROP SCHEMA nodosum CASCADE; ${postgresSchema}`)
  maintainLater(running)
  await expect.poll(() => running.figures.problem?.message).toContain('Restart')
})
