// @module-tag ci
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { contract, createJobClient, generateSecret, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import {
  createPostgresTables,
  type DatabaseClient,
  movePostgresJobs,
  postgresStore,
} from '../../packages/store/src/index.ts'
import { PostgresSurvey } from '../../packages/store/src/internal.ts'
import { collectingLogger } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const script = readFileSync(
  join(import.meta.dirname, '../../packages/store/postgres/schema.sql'),
  'utf8',
)
const mail = contract('mail', {
  echo: job({ payload: z.string(), result: z.array(z.unknown()), redeliveryMinMs: 1 }),
})

let schemas = 0

async function schemaWith(statements: string): Promise<string> {
  const schema = `App-${schemas++}`
  await (await server()).pool.query(
    `CREATE SCHEMA "${schema}"; SET LOCAL search_path = "${schema}"; ${statements}`,
  )
  return schema
}

async function start(client: DatabaseClient, schema: string) {
  const { logger, lines } = collectingLogger()
  const options = { cluster: 'shop', store: postgresStore(client, { schema }), logger }
  const application = mail.implement({
    async echo(text, context) {
      const first = await context.step('[1]', () => context.attempt)
      if (context.attempt === 1) throw new Error('[2]')
      return [text, context.headers.note, first]
    },
  })
  const node = await startNode({
    ...options,
    secret: generateSecret(),
    listen: { host: '127.0.0.1', port: 0 },
    applications: [application],
  })
  const warnings = lines.filter((line) => line.startsWith('store.text_mode'))
  return {
    node,
    warnings,
    jobClient: createJobClient(options),
    [Symbol.asyncDispose]: () => node.close(),
  }
}

const sameAsMigrations = '(number int PRIMARY KEY, name text, applied timestamptz)'

it.each([
  ['migrations', "an ORM's columns", '(id serial, timestamp bigint, name text)'],
  [
    'migrations',
    'the same columns',
    `${sameAsMigrations}; INSERT INTO migrations VALUES (1, 'users'), (2, 'orders')`,
  ],
  [
    'schedules',
    'similar columns',
    `AS SELECT 'old' AS cluster, 1 AS due_ms, 1 AS tick_ms; CREATE INDEX schedules_due ON schedules (due_ms)`,
  ],
  [
    'job_records',
    'the same columns',
    `AS SELECT 'paused old' AS id, '' AS name, '' AS value, 1::bigint AS expires_ms, now() AS written`,
  ],
])(
  "leaves the app's table %s with %s alone, and names it until it is renamed",
  async (name, _, definition) => {
    const { pool } = await server()
    const schema = await schemaWith(`CREATE TABLE ${name} ${definition}`)
    const table = `"${schema}".${name}`
    const state = `SELECT ARRAY(SELECT t::text FROM ${table} t), relacl,
    (SELECT count(*) FROM pg_index WHERE indrelid = oid) FROM pg_class WHERE oid = '${table}'::regclass`
    const before = (await pool.query(state)).rows
    const refused = (call: Promise<unknown>) =>
      expect(call).rejects.toMatchObject({
        code: 'ERR_NODOSUM_STORE_FAILED',
        class: 'permanent',
        message: expect.stringContaining(`${schema}.${name}`),
      })
    const jobClient = createJobClient({ cluster: 'shop', store: postgresStore(pool, { schema }) })
    await refused(start(pool, schema))
    await pool.query(script.replaceAll('nodosum', `"${schema}"`))
    await refused(start(pool, schema))
    await refused(createPostgresTables(pool, { schema }))
    await refused(jobClient.enqueue(mail.echo, 'b'))
    await refused(movePostgresJobs(pool, { from: 'old', to: 'shop', schema }))
    expect(await new PostgresSurvey(pool).clusters(schema)).toEqual([])
    expect((await pool.query(state)).rows).toEqual(before)

    await pool.query(`ALTER TABLE ${table} RENAME TO renamed`)
    await using healed = await start(pool, schema)
    expect(healed.warnings).toEqual([])
    await healed.jobClient.jobs.setSchedule(mail.echo, 'c', { id: 'c', cron: '0 0 1 7 *' })
    const indexes = `SELECT FROM pg_index WHERE indrelid = '"${schema}".schedules'::regclass`
    expect((await pool.query(indexes)).rowCount).toBe(2)
  },
)

it("neither replaces the app's functions nor stops at an overload", async () => {
  const { pool } = await server()
  const body = "LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'"
  const schema = await schemaWith(`CREATE FUNCTION void_bookmarks() RETURNS trigger ${body};
    CREATE FUNCTION reserve_job_id(int) RETURNS int ${body}`)
  await using app = await start(pool, schema)
  expect(app.warnings).toEqual([])
  expect(await app.node.enqueue(mail.echo, 'a', { id: 'a' })).toMatchObject({ status: 'added' })
  expect(
    (await pool.query("SELECT FROM pg_proc WHERE prosrc = 'BEGIN RETURN NULL; END'")).rowCount,
  ).toBe(2)
})

type Change = (value: unknown) => unknown
const same: Change = (value) => value
const parsed: Change = (value) =>
  typeof value === 'string' && /^[[{]/.test(value)
    ? JSON.parse(value, (_, inner) => parsed(inner))
    : value

async function wrapper(result: Change, parameter: Change = same): Promise<DatabaseClient> {
  const { pool } = await server()
  return {
    query: async (text: string, values: unknown[] = []) =>
      (await pool.query(text, values.map(parameter))).rows.map((row) =>
        Object.fromEntries(Object.entries(row).map(([name, value]) => [name, result(value)])),
      ),
  }
}

it.each<[string, Change, Change]>([
  ['parses JSON', parsed, same],
  ['returns bytes as text', (value) => (Buffer.isBuffer(value) ? String(value) : value), same],
  ['cannot send bytes', same, (value) => (Buffer.isBuffer(value) ? String(value) : value)],
])(
  'serves locks and jobs through a wrapper that %s, with a warning',
  async (_, result, parameter) => {
    await using app = await start(await wrapper(result, parameter), await schemaWith(''))
    expect(app.warnings).toEqual([expect.stringContaining('store.text_mode')])
    await (await app.node.lock('a')).release()
    const text = '{"é":  [1.0]}'
    await app.jobClient.enqueue(mail.echo, text, {
      id: 'a',
      orderingKey: text,
      headers: { note: text },
    })
    expect(await app.node.jobs.result(mail.echo, 'a')).toEqual([text, text, 1])
  },
)

it('rejects a wrapper that would make a held lock seem granted', async () => {
  await expect(start(await wrapper((value) => value ?? ''), 'unused')).rejects.toMatchObject({
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    message: expect.stringContaining('NULL'),
  })
})
