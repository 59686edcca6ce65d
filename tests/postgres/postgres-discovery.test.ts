import { contract, generateSecret, message, type NodeOptions } from 'nodosum'
import { diagnose, validateConfiguration } from 'nodosum/diagnosis'
import pg from 'pg'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { freePortRange } from '../../tools/test-support/src/free-ports.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { canLogIn, onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { aliveOf, rejection, scratch, startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const secret = generateSecret()
const eventually = { timeout: patienceMs }

/** Starts with a database without tables. */
async function setUp(poolOptions: pg.PoolConfig = {}) {
  const { pool: owner, config } = await server()
  await owner.query('DROP SCHEMA IF EXISTS nodosum CASCADE')
  const pool = new pg.Pool({ ...config, max: 5, ...poolOptions })
  onTestFinished(() => pool.end())
  const options = {
    cluster: 'test',
    secret,
    store: postgresStore(pool),
    listen: { host: '127.0.0.1', port: 0 },
  }
  const start = (more: Partial<NodeOptions> = {}) => startNode({ ...options, ...more })
  const registered = async () =>
    (await owner.query('SELECT node_id FROM nodosum.nodes ORDER BY 1')).rows.map(
      (row) => row.node_id,
    )
  return { owner, pool, options, start, registered }
}

it('nodes that start at once create the tables, form one cluster, and leave no rows', async () => {
  const { start, registered } = await setUp()
  const nodes = await Promise.all(Array.from({ length: 5 }, () => start()))
  await settled(nodes)
  await Promise.all(nodes.map((node) => node.close()))
  expect(await registered()).toEqual([])
})

it('PM2 workers register their own ids and ports, and a successor replaces its predecessor', async () => {
  const { start, registered } = await setUp()
  const listen = { host: '127.0.0.1', port: await freePortRange(3) }
  vi.stubEnv('TMPDIR', scratch())
  onTestFinished(() => void vi.unstubAllEnvs())
  const startWorker = (instance: string) => {
    vi.stubEnv('pm_id', instance)
    return start({ nodeId: 'web', listen })
  }
  const [first, second] = [await startWorker('0'), await startWorker('1')]
  const [successor] = await Promise.all([startWorker('1'), second.close()])
  await settled([first, successor])
  expect(await registered()).toEqual(['web', 'web-w1'])
})

it('validation accepts the store as discovery, as createNode does, and does not connect', async () => {
  const { pool, options, start } = await setUp()
  expect(await validateConfiguration(options, {})).toMatchObject({
    problems: [],
    warnings: [expect.stringContaining('not contacted')],
  })
  expect(pool.totalCount).toBe(0)
  await start()
  const without = { ...options, store: undefined }
  const { details } = await rejection(without)
  expect((await validateConfiguration(without, {})).problems).toEqual(details.problems)
})

it('a single node is healthy, ignores another cluster, and deletes dead rows', async () => {
  const { owner, start, registered } = await setUp()
  await start({ cluster: 'other', nodeId: 'neighbour' })
  await owner.query(`INSERT INTO nodosum.nodes (cluster, boot_id, node_id, hosts, port, key_ids, member, renewed)
    SELECT cluster, id, id, '127.0.0.1', 0, '', false, now() - age::interval FROM (VALUES
      ('test', 'dead', '1 minute'), ('test', 'future', '-1 hour'),
      ('third', 'abandoned', '2 days'), ('third', 'recent', '1 hour')) given(cluster, id, age)`)
  const node = await start({ nodeId: 'a' })
  await expect.poll(registered, eventually).toEqual(['a', 'neighbour', 'recent'])
  expect(node.health().checks).toContainEqual({
    name: 'membership',
    status: 'ok',
    detail: 'alone: 1 member present',
  })
})

it('a node with another secret fails with the cause, and runs no job', async () => {
  const { owner, options, start, registered } = await setUp()
  const mail = contract('mail', { welcome: message({ payload: z.string() }) })
  const handled: string[] = []
  const worker = (name: string) => [mail.implement({ welcome: () => void handled.push(name) })]
  const node = await start({ nodeId: 'a' })
  await node.send(mail.welcome, 'ada', { guarantee: 'at-least-once' })
  const foreign = {
    ...options,
    secret: generateSecret(),
    applications: worker('foreign'),
    join: { timeoutMs: 1_000 },
  }
  // On a busy machine, the first attempt may time out before it has read the table.
  await expect
    .poll(() => rejection(foreign), eventually)
    .toMatchObject({
      code: 'ERR_NODOSUM_JOIN_TIMEOUT',
      message: expect.stringContaining('this node has a different secret (or gossipKeys) than a'),
    })
  expect(await registered()).toEqual(['a'])
  expect((await owner.query('SELECT attempts FROM nodosum.messages')).rows).toEqual([
    { attempts: 0 },
  ])
  expect(aliveOf(await start({ nodeId: 'b', applications: worker('b') }))).toEqual(['a', 'b'])
  await expect.poll(() => handled, eventually).toEqual(['b'])
})

it('a role that cannot create the table gets the remedy, and then needs no new grant', async () => {
  const { owner, options, start, registered } = await setUp({ user: 'limited' })
  await createPostgresTables(owner)
  await owner.query(`DROP TABLE nodosum.nodes; CREATE ROLE limited ${canLogIn};
    GRANT USAGE ON SCHEMA nodosum TO limited;
    GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA nodosum TO limited`)
  expect(await rejection(options)).toMatchObject({
    code: 'ERR_NODOSUM_STORE_FAILED',
    message: expect.stringMatching(/permission denied.*run postgres\/schema\.sql.*001-tables\.sql/),
  })
  await createPostgresTables(owner)
  await start({ nodeId: 'a' })
  expect(await registered()).toEqual(['a'])
})

it('a node restores its row while the pool is exhausted', async () => {
  const { owner, pool, start, registered } = await setUp({ max: 1 })
  await start({ nodeId: 'a' })
  const client = await pool.connect()
  onTestFinished(() => client.release())
  await owner.query('DELETE FROM nodosum.nodes')
  await expect.poll(registered, eventually).toEqual(['a'])
})

it('discovery and profile development write no row, also with join.alone', async () => {
  const { owner, start, registered } = await setUp()
  await createPostgresTables(owner)
  await Promise.all([
    start({ discovery: () => [], join: { alone: true } }),
    start({ discovery: () => [], join: { expect: 1 } }),
    start({ profile: 'development', developmentDirectory: scratch(), secret: undefined }),
  ])
  expect(await registered()).toEqual([])
})

it('join.expect replaces the election', async () => {
  const { options, start } = await setUp()
  const { message } = await rejection({ ...options, join: { expect: 2, timeoutMs: 300 } })
  expect(message).toContain('1 of 2 expected nodes')
  await settled(await Promise.all([1, 2].map(() => start({ join: { expect: 2 } }))))
})

it('diagnose reads the table without registering', async () => {
  const { owner, options, registered } = await setUp()
  await createPostgresTables(owner)
  const texts: string[] = []
  for await (const { text } of diagnose(options, undefined)) texts.push(text)
  expect(texts.slice(-2)).toEqual([
    expect.stringContaining('nodosum.nodes: 0'),
    'no connectivity problems found',
  ])
  expect(await registered()).toEqual([])
})
