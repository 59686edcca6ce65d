// @module-tag ci
import { contract, createJobClient, generateSecret, job } from 'nodosum'
import type pg from 'pg'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { connectToStore } from '../../packages/nodosum/src/start/admin-connections.ts'
import {
  createPostgresTables,
  movePostgresJobs,
  postgresStore,
} from '../../packages/store/src/index.ts'
import {
  lastRequiredMigration,
  migrations,
} from '../../packages/store/src/postgres/postgres-schema.ts'
import { collectingLogger, poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { canLogIn, onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode } from '../support/start-nodes.ts'
import { inTransaction } from './report-cluster.ts'

const server = onePostgres()
const mail = contract('mail', { send: job({ payload: z.string() }) })
const cluster = 'shop'
const secret = generateSecret()
let schemas = 0

/** Creates a schema with the first migrations, and a role that may use but not change it. */
async function database(applied: number) {
  const { pool } = await server()
  const schema = `Old-${schemas++}`
  const inSchema = (text: string) => text.replaceAll('nodosum', `"${schema}"`)
  const sql = async (text: string) => (await pool.query(inSchema(text))).rows
  for (const migration of migrations.slice(0, applied)) await sql(migration.sql)
  await sql(`CREATE ROLE nodosum ${canLogIn}; GRANT USAGE ON SCHEMA nodosum TO nodosum;
    GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA nodosum TO nodosum`)
  return {
    pool,
    schema,
    sql,
    limited: poolOn(await server(), { user: schema }),
    count: async () => (await sql('TABLE nodosum.migrations')).length,
    /** Takes the locks of pg_dump. */
    backUp: async (table = 'messages') => {
      const client = await pool.connect()
      onTestFinished(() => client.release(true))
      await client.query(inSchema(`BEGIN; LOCK nodosum.${table} IN ACCESS SHARE MODE`))
      return () => client.query('COMMIT')
    },
  }
}

type Path = (pool: pg.Pool, schema: string, migrate?: boolean) => Promise<unknown>

const storeOf = (...[pool, schema, migrate]: Parameters<Path>) =>
  postgresStore(pool, { schema, migrate })
const common = { cluster, secret, listen: { host: '127.0.0.1', port: 0 } }
const start = (options: object) => startNode({ ...common, ...options })
const nodeWith =
  (options: object): Path =>
  async (...at) =>
    await (await start({ store: storeOf(...at), ...options })).close()
const clientOf = (...at: Parameters<Path>) => createJobClient({ cluster, store: storeOf(...at) })

const storePaths: Record<string, Path> = {
  'a server': nodeWith({}),
  'a server with join.alone': nodeWith({ join: { alone: true } }),
  'a client node': nodeWith({ client: true }),
  'a job client': (...at) => clientOf(...at).enqueue(mail.send, 'a'),
  'a job client in a transaction': (...at) =>
    inTransaction(at[0], (transaction) => clientOf(...at).enqueue(mail.send, 'a', { transaction })),
  'the locks': async (...at) => {
    const locks = storeOf(...at).openLocks?.({ cluster, timeoutMs: 10_000 })
    onTestFinished(() => locks?.close())
    await locks?.acquire({ name: 'a', id: '1', holder: 'a', leaseMs: 1_000 })
  },
  'the registry': async (...at) => {
    const registry = storeOf(...at).openRegistry?.({ cluster })
    onTestFinished(() => registry?.close())
    await registry?.prepare()
  },
}
const migratingPaths: Record<string, Path> = {
  ...storePaths,
  createPostgresTables: (pool, schema) => createPostgresTables(pool, { schema }),
  movePostgresJobs: (pool, schema) => movePostgresJobs(pool, { from: 'old', to: cluster, schema }),
}
const cli: Path = async (...at) =>
  await (await connectToStore(storeOf(...at), { cluster, schedules: [] })).close()

const lacks = (pattern: RegExp) => ({
  code: 'ERR_NODOSUM_STORE_FAILED',
  class: 'permanent',
  message: expect.stringMatching(pattern),
})

describe.each(Object.entries({ ...migratingPaths, 'the CLI': cli }))('%s', (name, use) => {
  it.each([
    [1, /only 002-migrations.sql, 003-jobs.sql, .*012-pages.sql/],
    [8, /only 009-turns.sql, 010-groups.sql, 011-clusters.sql, 012-pages.sql/],
    [11, /only 012-pages.sql/],
  ])('names the files that follow migration %i, or applies them', async (applied, files) => {
    const { pool, limited, schema, count } = await database(applied)
    await expect(use(limited, schema)).rejects.toMatchObject(lacks(files))
    if (name in storePaths)
      await expect(use(pool, schema, false)).rejects.toMatchObject(lacks(/migrate: false/))
    if (use === cli) return await expect(use(pool, schema)).rejects.toMatchObject(lacks(files))
    await use(pool, schema)
    expect(await count()).toBe(migrations.length)
    await use(limited, schema)
  })

  it('needs neither a later migration nor the records of the required ones', async () => {
    const { limited, schema, sql } = await database(lastRequiredMigration)
    await sql('TRUNCATE nodosum.migrations')
    await use(limited, schema, false)
  })

  it('names a table that was dropped, with a remedy that works', async () => {
    const { pool, schema, sql } = await database(migrations.length)
    await sql('DROP TABLE nodosum.schedules')
    const error = (await use(pool, schema).catch((cause: unknown) => cause)) as Error
    expect(error).toMatchObject(lacks(/003-jobs.sql has been dropped/))
    await pool.query(String(/DELETE FROM [^)]*/.exec(error.message)))
    await createPostgresTables(pool, { schema })
    await use(pool, schema)
  })
})

it('only a server that cannot build the index of a large table fails for lack of it', async () => {
  const { limited, schema, sql } = await database(11)
  await sql(`INSERT INTO nodosum.dead_letters
    SELECT n, 'id-' || n, 'mail', '{}', '', 0, 0, 1, '[]', 0, 'attempts', 'shop' FROM generate_series(1, 5000) n`)
  await clientOf(limited, schema).enqueue(mail.send, 'a')
  for (const use of [nodeWith({}), migratingPaths.createPostgresTables as Path])
    await expect(use(limited, schema)).rejects.toMatchObject(lacks(/only 012-pages.sql/))
})

it('a server names the grants that a restore has left out', async () => {
  const { limited, schema, sql } = await database(migrations.length)
  await sql(`REVOKE ALL ON nodosum.schedules FROM nodosum;
    REVOKE ALL ON ALL SEQUENCES IN SCHEMA nodosum FROM PUBLIC`)
  await expect(nodeWith({})(limited, schema)).rejects.toMatchObject(
    lacks(/may not use schedules, .*messages_position_seq/),
  )
})

it('createPostgresTables reports a name conflict through a wrapper that returns no rows', async () => {
  const { pool, schema, sql, count } = await database(2)
  const query = async (text: string, values: unknown[]) => void (await pool.query(text, values))
  await sql('CREATE TABLE nodosum.schedules (id int)')
  await expect(createPostgresTables({ query }, { schema })).rejects.toThrow('003-jobs.sql')
  await sql('DROP TABLE nodosum.schedules')
  await createPostgresTables({ query }, { schema })
  expect(await count()).toBe(migrations.length)
})

it('a start waits for a backup until join.timeoutMs, while statements go on', async () => {
  const { pool, schema, sql, backUp, count } = await database(9)
  const endBackup = await backUp()
  const { logger, lines } = collectingLogger()
  const store = storeOf(pool, schema)
  const patient = start({ store, logger, join: { timeoutMs: 120_000 } })
  const isRetrying = `SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'`
  await expect.poll(() => sql(isRetrying)).toHaveLength(1)
  const hasty = expect(start({ store, join: { timeoutMs: 1_000 } })).rejects.toThrow(
    /join.timeoutMs.*lock timeout.*try again.*010-groups.sql/,
  )
  const hasWaited = async () => {
    await sql(`SET LOCAL lock_timeout = '2s'; DELETE FROM nodosum.messages`)
    return lines.some((line) => /^store.waiting.*010-groups.sql/.test(line))
  }
  await expect.poll(hasWaited, { timeout: 30_000 }).toBe(true)
  await hasty
  await endBackup()
  await patient
  expect(await count()).toBe(migrations.length)
}, 60_000)

it('a backup does not fail a start for an optional migration, which follows after it', async () => {
  const { pool, schema, backUp, count } = await database(lastRequiredMigration)
  const endBackup = await backUp('known_clusters')
  await start({ store: storeOf(pool, schema) })
  expect(await count()).toBe(lastRequiredMigration)
  await endBackup()
  await expect.poll(count, { timeout: 30_000 }).toBe(migrations.length)
}, 60_000)
