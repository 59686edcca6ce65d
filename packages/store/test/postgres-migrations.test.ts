import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { canLogIn, onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { migrate } from '../src/postgres/postgres-migrations.ts'
import {
  fileOf,
  lastRequiredMigration,
  migrations,
  recordedMigration,
} from '../src/postgres/postgres-schema.ts'
import { poolOn, runningOutbox } from './postgres-set-up.ts'

const server = onePostgres()
const job = { application: 'mail', payload: Uint8Array.of(1) }
const directory = join(import.meta.dirname, '../postgres')
const files = readdirSync(join(directory, 'migrations')).sort()
const sqlOf = (file: string, schema = 'nodosum') =>
  readFileSync(join(directory, file), 'utf8').replaceAll('nodosum', schema)

const numbers = migrations.map(({ number }) => number)
/** Not idempotent by itself, so a second run would fail. */
const next = recordedMigration(numbers.length + 1, 'note', {
  last: 'ALTER TABLE nodosum.messages ADD note text;',
})

async function upgrade(pool: pg.Pool, schema: string): Promise<void> {
  expect(await migrate(pool, schema, [...migrations, next])).toBeNull()
}

async function applied(schema: string): Promise<number[]> {
  const { rows } = await (await server()).pool.query(`TABLE ${schema}.migrations ORDER BY 1`)
  return rows.map(({ number }) => number)
}

it('ships each migration as a file, numbered without gaps', () => {
  expect(numbers).toEqual(numbers.map((_, index) => index + 1))
  expect(Object.fromEntries(files.map((file) => [file, sqlOf(`migrations/${file}`)]))).toEqual(
    Object.fromEntries(migrations.map((migration) => [fileOf(migration), `${migration.sql};\n`])),
  )
})

it('later migrations neither remove anything nor scan a table', () => {
  for (const { sql } of migrations.slice(1).filter(({ indexes }) => indexes.length === 0)) {
    // The body of a function, a grant and a trigger's event touch no row, and a table that the migration creates is empty.
    const statements = sql
      .replaceAll(/\$body\$.*?\$body\$|'GRANT [^']*'|AFTER UPDATE OF/gs, '')
      .replaceAll(/CREATE INDEX .* ON (nodosum\.\w+)/g, (index, table) =>
        sql.includes(`CREATE TABLE IF NOT EXISTS ${table} (`) ? '' : index,
      )
    expect(statements).not.toMatch(
      /\b(DROP|RENAME|TYPE|UPDATE|CREATE (UNIQUE )?INDEX|SET NOT NULL)\b/,
    )
  }
})

it.each(['read\\ committed', 'serializable'])(
  'twenty nodes at %s apply a new migration once to the schema of b3def7df',
  async (level) => {
    const { pool: owner } = await server()
    const schema = level.slice(0, 4)
    await owner.query(sqlOf(`migrations/${files[0]}`, schema))
    const pool = poolOn(await server(), {
      max: 20,
      options: `-c default_transaction_isolation=${level}`,
    })
    await Promise.all(Array.from({ length: 20 }, () => upgrade(pool, schema)))
    expect(await applied(schema)).toEqual([...numbers, next.number])
    await owner.query(`SELECT note FROM ${schema}.messages`)
    // b3def7df refuses any higher version.
    expect((await owner.query(`SELECT version FROM ${schema}.version`)).rows).toEqual([
      { version: 2 },
    ])
  },
)

it.each(['serializable', 'repeatable\\ read'])(
  'nodes at %s create the tables at once',
  async (level) => {
    const pool = poolOn(await server(), { options: `-c default_transaction_isolation=${level}` })
    const schema = `new_${level.slice(0, 4)}`
    await Promise.all(Array.from({ length: 5 }, () => createPostgresTables(pool, { schema })))
    expect((await pool.query(`TABLE ${schema}.version`)).rowCount).toBe(1)
    expect(await applied(schema)).toEqual(numbers)
  },
)

it('keeps jobs running while a migration waits for a long transaction', async () => {
  const { pool } = await server()
  const schema = 'live'
  await createPostgresTables(pool, { schema })
  const { outbox, handled } = await runningOutbox(postgresStore(pool, { schema }))
  const backup = await pool.connect()
  onTestFinished(() => backup.release())
  await backup.query('BEGIN; SELECT FROM live.messages; INSERT INTO live.handled VALUES (1, 1, 1)')
  // The script has nothing to do, so it must not need a lock.
  await pool.query(sqlOf('schema.sql', schema))
  const upgrading = upgrade(pool, schema)
  const waiting = `SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'`
  await expect.poll(async () => (await pool.query(waiting)).rowCount).toBe(1)
  const id = await outbox.enqueue(job)
  await expect.poll(() => handled).toEqual([id])
  expect(await applied(schema)).toEqual(numbers)
  await backup.query('COMMIT')
  await upgrading
  expect(await applied(schema)).toContain(next.number)
})

it('works for a role with only the documented grants, once the owner has run the files', async () => {
  const { pool } = await server()
  const schema = 'granted'
  await pool.query(sqlOf(`migrations/${files[0]}`, schema))
  const page = readFileSync(join(directory, '../../../docs/production/postgresql.md'), 'utf8')
  const grants = /```sql\n(GRANT[^`]*)```/.exec(page)?.[1] ?? ''
  await pool.query(`CREATE ROLE shop ${canLogIn}; REVOKE ALL ON ALL TABLES IN SCHEMA granted FROM PUBLIC;
    REVOKE ALL ON ALL SEQUENCES IN SCHEMA granted FROM PUBLIC;
    REVOKE ALL ON ALL FUNCTIONS IN SCHEMA granted FROM PUBLIC; ${grants.replaceAll('nodosum', schema)}`)
  const limited = poolOn(await server(), { user: 'shop' })
  const source = postgresStore(limited, { schema })
  for (const [index, file] of files.entries()) {
    await pool.query(sqlOf(`migrations/${file}`, schema))
    if (index + 1 < lastRequiredMigration) {
      await expect(source.open()).rejects.toThrow(files[lastRequiredMigration - 1])
      continue
    }
    await createPostgresTables(limited, { schema })
    const { outbox, handled } = await runningOutbox(source)
    const id = await outbox.enqueue(job)
    await expect.poll(() => handled).toEqual([id])
    expect(outbox.health().status).toBe('ok')
    await outbox.close()
  }
  const locks = source.openLocks?.({ cluster: 'shop', timeoutMs: 10_000 })
  onTestFinished(() => locks?.close())
  expect(await locks?.acquire({ name: 'a', id: '1', holder: 'a', leaseMs: 1_000 })).toHaveProperty(
    'token',
  )
  expect(await applied(schema)).toEqual(numbers)
})
