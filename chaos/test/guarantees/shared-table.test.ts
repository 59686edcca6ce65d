import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { thirdRelease } from '../../src/releases.ts'
import { emptyDatabases } from './databases.ts'
import { type Library, releasedLibrary, workspaceLibrary } from './libraries.ts'

const newDatabase = emptyDatabases()
const secret = workspaceLibrary.nodosum.generateSecret()
const eventually = { timeout: patienceMs }

async function setUp() {
  const pool = new pg.Pool(await newDatabase())
  // `end` resolves before the connections have closed, and the server may stop first.
  pool.on('error', () => undefined)
  onTestFinished(() => pool.end())
  const start = async ({ nodosum, store }: Library, options = {}) => {
    const node = await nodosum.createNode({
      ...{ cluster: 'shop', secret, store: store.postgresStore(pool), logLevel: 'silent' },
      listen: { host: '127.0.0.1', port: 0 },
      join: { timeoutMs: 90_000 },
      ...options,
    })
    onTestFinished(() => node.close())
    node.application('stock').onRequest(() => node.id)
    return node
  }
  return { pool, start }
}

it('nodes of a release without clients share the table with current ones, and a client needs one current server', async () => {
  const { start } = await setUp()
  const released = releasedLibrary(thirdRelease)
  const old = await start(released)
  const client = await start(workspaceLibrary, { client: true })
  const ask = (to: string) =>
    client
      .application('stock')
      .request(to, null)
      .catch(({ code }) => code)
  await expect.poll(() => ask(old.id), eventually).toBe('ERR_NODOSUM_VERSION_INCOMPATIBLE')

  const current = await start(workspaceLibrary)
  await expect.poll(() => ask(old.id), eventually).toBe(old.id)
  const news = ({ nodosum }: Library) => nodosum.contract('news', { said: nodosum.topic({}) }).said
  const events: unknown[] = []
  const record = (event: unknown) => void events.push(event)
  await old.subscribe(news(released), {}, record, { onGap: record })
  await current.subscribe(news(workspaceLibrary), {}, record, { onGap: record })
  await client.publish(news(workspaceLibrary), {}, 'hello')
  // That release reports the client as departed after 10 s, in which it sends fewer probes than this.
  const probes = () => old.metrics().membership.probes
  const enough = probes() + 25
  await expect.poll(probes, eventually).toBeGreaterThan(enough)
  await old.close()
  expect(events).toEqual(['hello', 'hello'])
  const rolledBack = await start(released)
  expect(await rolledBack.application('stock').request(current.id, null)).toBe(current.id)
  await expect.poll(() => ask(rolledBack.id), eventually).toBe(rolledBack.id)
})

it('a node on a copy of the table stays apart, although the copied row is fresh', async () => {
  const [original, copy] = [await setUp(), await setUp()]
  const production = await original.start(workspaceLibrary)
  await workspaceLibrary.store.createPostgresTables(copy.pool)
  const { rows } = await original.pool.query('SELECT * FROM nodosum.nodes')
  await copy.pool.query(
    'INSERT INTO nodosum.nodes SELECT * FROM json_populate_record(null::nodosum.nodes, $1)',
    [{ ...rows[0], renewed: new Date(Date.now() + 2_000) }],
  )
  const drill = await copy.start(workspaceLibrary)
  expect([production, drill].map((node) => node.members().length)).toEqual([1, 1])
  expect(production.metrics().gossip.opened).toBe(0)
})
