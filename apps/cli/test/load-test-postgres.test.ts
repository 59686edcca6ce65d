// @module-tag ci
import { once } from 'node:events'
import { contract, createNode, generateSecret, job } from 'nodosum'
import { postgresStore } from 'nodosum/postgres'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { until } from '../../../tools/test-support/src/patience.ts'
import { canLogIn, onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { runExecutable, startNodosum } from './executable.ts'
import { nodosum } from './in-process.ts'

const postgres = onePostgres()

async function rowsOf(sql: string): Promise<Record<string, unknown>[]> {
  return (await (await postgres()).pool.query(sql)).rows
}

const schemas = () => rowsOf('SELECT nspname FROM pg_namespace ORDER BY 1')

/** Starts a test that runs until it is stopped. Resolves when it has printed `text`. */
async function startUntil(text: string, flags = '') {
  requireAbilities('signals')
  const words = `load-test --postgres --duration 1h --rate 20 ${flags}`.trim().split(' ')
  const child = startNodosum(words, { DATABASE_URL: (await postgres()).url() })
  onTestFinished(() => void child.kill('SIGKILL'))
  // The workers share a pipe, so `close` also shows that they have exited.
  const code = once(child, 'close').then(([code]) => code)
  await until(() => child.text().includes(text))
  return { child, code, schema: /nodosum_load_test_\w+/.exec(child.text())?.[0] }
}

it("runs beside the user's tables and cluster, and leaves the database as it was", async () => {
  const server = await postgres()
  await rowsOf("CREATE TABLE shop_orders AS SELECT 'mine' AS id")
  const mail = contract('mail', { handle: job({ payload: z.string() }) })
  const secret = generateSecret()
  await using node = await createNode({
    cluster: 'shop',
    secret,
    listen: { host: '127.0.0.1', port: 0 },
    logLevel: 'error',
    store: postgresStore(server.pool),
  })
  await node.enqueue(mail.handle, 'waits for a worker')
  const own = () =>
    Promise.all([
      schemas(),
      rowsOf('SELECT * FROM shop_orders'),
      rowsOf('SELECT id, attempts FROM nodosum.messages'),
      rowsOf('SELECT node_id FROM nodosum.nodes'),
    ])
  const before = await own()
  const ran = await runExecutable('load-test --postgres -n 3 --duration 2s --json'.split(' '), {
    DATABASE_URL: server.url(),
    NODOSUM_SECRET: secret,
    NODOSUM_CLUSTER: 'shop',
    NODOSUM_DISCOVERY__SEEDS: `127.0.0.1:${node.address.port}`,
  })
  expect(ran.code, ran.stderr).toBe(0)
  const result = JSON.parse(ran.stdout)
  expect(result).toMatchObject({ passed: true, processes: 3, orders: 20, failedOrders: 0 })
  expect(result).toMatchObject({ lostJobs: 0, doubledJobs: 0 })
  for (const step of ['limit', 'cart', 'price', 'lock', 'save', 'publish', 'order'])
    expect(result.latencyMs[step].p99, step).toBeGreaterThan(0)
  expect(ran.stdout + ran.stderr).not.toContain(server.config.password)
  expect(await own()).toEqual(before)
  expect(node.members()).toHaveLength(1)

  const { child, code } = await startUntil('have joined', '-n 1')
  const listed = await nodosum(['jobs', 'list'], { DATABASE_URL: server.url() })
  expect(listed).toMatchObject({ code: 0, stdout: expect.stringContaining('mail') })
  child.kill('SIGINT')
  expect(await code).toBe(1)
  expect(child.text()).toContain('FAILED: the test was interrupted.')
  expect(await own()).toEqual(before)
})

it('reports failed orders by step and doubled jobs, and removes its schema after SIGTERM', async () => {
  const before = await schemas()
  const { child, code, schema } = await startUntil('have joined')
  const handled = `${schema}.shop_handled`
  await until(async () => (await rowsOf(`SELECT FROM ${handled}`)).length > 0)
  await rowsOf(`INSERT INTO ${handled} SELECT * FROM ${handled} LIMIT 1`)
  // A sequence keeps its value when the transaction fails.
  await rowsOf(`CREATE SEQUENCE ${schema}.refusals;
    ALTER TABLE ${schema}.shop_orders ADD CHECK (nextval('${schema}.refusals') < 0) NOT VALID`)
  await until(async () => (await rowsOf(`SELECT is_called FROM ${schema}.refusals`))[0]?.is_called)
  child.kill('SIGTERM')
  expect(await code).toBe(1)
  expect(child.text()).toMatch(/save: 23514 +\d+\nlost jobs +0\ndoubled jobs +1\n/)
  expect(child.text()).toMatch(/failed orders: \d+; doubled jobs: 1\./)
  expect(await schemas()).toEqual(before)
})

it('removes its schema when it is interrupted during the start', async () => {
  const before = await schemas()
  const { child, code } = await startUntil('Created the schema')
  child.kill('SIGINT')
  expect(await code).toBe(1)
  expect(child.text()).toContain('interrupted')
  expect(await schemas()).toEqual(before)
})

it('names a missing privilege, and removes its schema when its processes cannot connect', async () => {
  const [server, before] = [await postgres(), await schemas()]
  await rowsOf(`CREATE ROLE limited ${canLogIn} CONNECTION LIMIT 1`)
  const run = () =>
    runExecutable(['load-test', '--postgres'], { DATABASE_URL: server.url({ user: 'limited' }) })
  expect(await run()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('must be allowed to create a schema'),
  })
  await rowsOf('GRANT CREATE ON DATABASE postgres TO limited')
  const { code, stderr } = await run()
  expect(stderr).toMatch(/Removed the schema.*could not start.*too many connections/s)
  expect(stderr).not.toContain(server.config.password)
  expect(code).toBe(1)
  expect(await schemas()).toEqual(before)
})

it.each([
  ['--postgres', 78, 'Set DATABASE_URL or PGHOST'],
  ['--postgres --machines 2', 64, 'cannot be used with'],
  ['--machines 2', 64, 'Pass --seed and --machines, or --postgres'],
])('names the mistake with %s', async (flags, code, text) => {
  const ran = await runExecutable(`load-test ${flags}`.split(' '))
  expect(ran).toMatchObject({ code, stderr: expect.stringContaining(text) })
})
