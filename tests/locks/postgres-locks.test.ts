// @module-tag ci
import { once } from 'node:events'
import { adminHandler, contract, message, type Node, type NodeOptions } from 'nodosum'
import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { canLogIn, onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const eventually = { timeout: patienceMs }
const healthOf = (node: Node) => node.health().checks.find(({ name }) => name === 'quorum')

async function setUp(quorum = {}, poolOptions: pg.PoolConfig = {}) {
  const { pool: owner, config } = await server()
  await owner.query('DROP SCHEMA IF EXISTS nodosum CASCADE')
  await createPostgresTables(owner)
  const pool = new pg.Pool({ ...config, ...poolOptions })
  onTestFinished(() => pool.end())
  const developmentDirectory = scratch()
  const start = (options: Partial<NodeOptions> = {}) =>
    startNode({
      ...{ profile: 'development', developmentDirectory, store: postgresStore(pool) },
      layers: { quorum: { timeoutMs: 10_000, ...quorum } },
      ...options,
    })
  return { owner, pool, start }
}

async function begin(pool: pg.Pool) {
  const client = await pool.connect()
  await client.query('BEGIN')
  return Object.assign(client, { [Symbol.dispose]: () => client.release(true) })
}

async function tokenOf(node: Node, name = 'invoices') {
  await using lease = await node.lock(name)
  return lease.token
}

it('leaves no row of a released lock, a dead holder or an unset register', async () => {
  const { owner, start } = await setUp()
  const node = await start({ cluster: 'shop' })
  await owner.query(`INSERT INTO nodosum.locks VALUES ('shop', 'old', 'id', 'dead', now())`)
  await Promise.all(Array.from({ length: 2_000 }, (_, order) => tokenOf(node, `order/${order}`)))
  await node.register('rates').compareAndSet(0, 5)
  await node.register('rates').compareAndSet(1, undefined)
  const { rows } = await owner.query(
    `SELECT name FROM nodosum.locks UNION SELECT name FROM nodosum.registers WHERE name <> ''`,
  )
  expect(rows).toEqual([])
})

it('a client takes several locks, and their check fails if any one has passed on', async () => {
  const { owner, pool, start } = await setUp({ leaseMs: 600_000 })
  const client = await start({ client: true })
  await using lease = await client.lock(['tea', 'cups'])
  {
    using transaction = await begin(pool)
    await lease.check(transaction)
    await transaction.query('COMMIT')
  }
  await owner.query(`DELETE FROM nodosum.locks WHERE name = 'tea'`)
  using transaction = await begin(pool)
  await expect(lease.check(transaction)).rejects.toMatchObject({ code: 'ERR_NODOSUM_LOCK_LOST' })
})

it('gives up its locks while its own list revokes it', async () => {
  const { start } = await setUp({ leaseMs: 3_000 })
  const node = await start()
  const lease = await node.lock('invoices')
  await node.reconfigure({ revoked: { nodeIds: [node.id] } })
  await expect(node.lock('orders')).rejects.toMatchObject({ code: 'ERR_NODOSUM_CERT_REVOKED' })
  await expect.poll(() => String(lease.signal.reason)).toContain('is revoked')
  await lease.release()
  await node.reconfigure({ revoked: { nodeIds: [] } })
  expect(await tokenOf(node)).toBeGreaterThan(lease.token)
})

it('keeps an expired lock from others until a checked transaction ends, and then fails the check', async () => {
  const { owner, pool, start } = await setUp({ leaseMs: 600_000 })
  const [a, b] = [await start(), await start()]
  await using stale = await a.lock('invoices')
  await expect(stale.check(pool)).rejects.toThrow('not a pool')
  using transaction = await begin(pool)
  await stale.check(transaction)
  await owner.query('UPDATE nodosum.locks SET expires = now()')
  expect(await b.tryLock('invoices')).toBeNull()
  await transaction.query('COMMIT')
  await expect(stale.check(transaction)).rejects.toThrow('not a pool')
  await transaction.query('BEGIN')
  await using next = await b.lock('invoices')
  await expect(stale.check(transaction)).rejects.toMatchObject({ code: 'ERR_NODOSUM_LOCK_LOST' })
  await stale.release()
  await expect(next.check(transaction)).resolves.toBeUndefined()
})

it("acquires and renews a lock while the application's transaction has the whole pool", async () => {
  const { owner, pool, start } = await setUp({ leaseMs: 3_000 }, { max: 1 })
  const node = await start()
  using transaction = await begin(pool)
  await using lease = await node.lock('invoices')
  await lease.check(transaction)
  const expiry = async () => Number((await owner.query('TABLE nodosum.locks')).rows[0].expires)
  await expect.poll(expiry, eventually).toBeGreaterThan(await expiry())
})

it('takes a lock although one statement outlasts the timeout, and fails if all do', async () => {
  const { owner, start } = await setUp({ timeoutMs: 300 })
  const node = await start()
  await tokenOf(node)
  await owner.query(`CREATE SEQUENCE inserts; GRANT USAGE ON inserts TO PUBLIC;
    CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      IF NEW.name = 'always' OR nextval('public.inserts') = 1 THEN PERFORM pg_sleep(60); END IF; RETURN NEW; END $$;
    CREATE TRIGGER stall BEFORE INSERT ON nodosum.locks FOR EACH ROW EXECUTE FUNCTION stall()`)
  await (await node.lock('once')).release()
  expect(healthOf(node)?.status).toBe('ok')
  await expect(node.lock('always')).rejects.toMatchObject({ code: 'ERR_NODOSUM_NO_QUORUM' })
})

it('names a database failure, and issues higher tokens after a restore', async () => {
  const { owner, start } = await setUp({ timeoutMs: 1_500 })
  const node = await start()
  const before = await tokenOf(node)
  await owner.query('DROP TABLE nodosum.locks; DROP SEQUENCE nodosum.lock_tokens')
  await expect(node.lock('invoices')).rejects.toMatchObject({
    code: 'ERR_NODOSUM_NO_QUORUM',
    message: expect.stringContaining('call createPostgresTables'),
  })
  expect(healthOf(node)?.status).toBe('degraded')
  await createPostgresTables(owner)
  expect(await tokenOf(node)).toBeGreaterThan(before)
  expect(healthOf(node)?.status).toBe('ok')
})

it('reports a database that cannot grant locks, although no caller has tried', async () => {
  const { owner, start } = await setUp({ timeoutMs: 1_500 })
  const node = await start()
  const admin = adminHandler(node)
  const read = async () =>
    (await admin(new Request('http://localhost/api/v1/cluster/locks'))).json()
  const expectProblem = (problem: unknown) =>
    expect.poll(read, eventually).toMatchObject({ backend: { store: 'PostgreSQL', problem } })
  await expectProblem(null)
  await owner.query('DROP TABLE nodosum.locks; DROP SEQUENCE nodosum.lock_tokens')
  await expectProblem(expect.stringContaining('call createPostgresTables'))
  await expect
    .poll(() => node.lock('invoices').catch(read), eventually)
    .toMatchObject({ failing: [{ node: node.id, reason: expect.stringContaining('unavailable') }] })
  await createPostgresTables(owner)
  await expectProblem(null)
})

it('works in a chosen schema, for a role that was granted only the earlier tables', async () => {
  const { owner, pool, start } = await setUp({}, { user: 'limited' })
  const schema = 'My-App'
  await createPostgresTables(owner, { schema })
  await owner.query(`DROP TABLE "My-App".locks, "My-App".registers; CREATE ROLE limited ${canLogIn};
    GRANT USAGE ON SCHEMA "My-App" TO limited;
    GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA "My-App" TO limited`)
  await createPostgresTables(owner, { schema })
  const node = await start({ store: postgresStore(pool, { schema }) })
  expect(await tokenOf(node)).toBeGreaterThan(1e15)
  expect(await node.register('rates').compareAndSet(0, 5)).toMatchObject({ isSet: true })
})

it('retries the conflicts of a database that defaults to serializable', async () => {
  const { start } = await setUp({}, { options: '-c default_transaction_isolation=serializable' })
  const node = await start()
  const writes = Array.from({ length: 30 }, (_, id) => node.register(`r${id}`).compareAndSet(0, id))
  for (const result of await Promise.all(writes)) expect(result.isSet).toBe(true)
})

it.each(['no', 'another'])('grants no lock to a member with %s store', async (which) => {
  const { owner, pool, start } = await setUp({ timeoutMs: 1_500 })
  const schema = { schema: 'other' }
  await createPostgresTables(owner, schema)
  await start({ nodeId: 'web' })
  const worker = await start({ store: which === 'no' ? undefined : postgresStore(pool, schema) })
  await expect(worker.lock('invoices')).rejects.toThrow('member web has a PostgreSQL store that')
})

it('separates the clusters of one database', async () => {
  const { start } = await setUp()
  const shop = await start()
  const blog = await start({ cluster: 'blog', developmentDirectory: scratch() })
  await shop.register('rates').compareAndSet(0, 5)
  await using _held = await shop.lock('invoices')
  await using other = await blog.tryLock('invoices')
  expect(other).not.toBeNull()
  expect((await blog.register('rates').get()).version).toBe(0)
})

it('decides atomic broadcasts, and aborts those that include a member with voters', async () => {
  const { start } = await setUp()
  const prices = contract('prices', { set: message({ payload: z.number() }) })
  const seen: number[] = []
  const applications = [prices.implement({ set: (price) => void seen.push(price) })]
  const [a, b] = [await start({ applications }), await start({ applications })]
  await expect.poll(() => a.application('prices').nodes(), eventually).toHaveLength(2)
  await a.broadcastAtomic(prices.set, 5, { deadlineMs: 20_000 })
  await expect.poll(() => seen, eventually).toEqual([5, 5])
  const voter = await start({ nodeId: 'voter', voters: ['voter'] })
  await settled([a, b, voter])
  await expect(voter.broadcastAtomic(prices.set, 6)).rejects.toMatchObject({
    code: 'ERR_NODOSUM_TX_ABORTED',
  })
})

it('grants nothing while a member uses voters, and tokens grow in both directions', async () => {
  const { start } = await setUp({ leaseMs: 5_000, timeoutMs: 1_500 })
  const node = await start()
  const first = await node.lock('invoices')
  const aborted = once(first.signal, 'abort')
  const voter = await start({ nodeId: 'voter', voters: ['voter'] })
  await aborted
  const second = await tokenOf(voter)
  expect(second).toBeGreaterThan(first.token)
  await expect(node.lock('invoices')).rejects.toThrow('member voter has the voters option')
  await voter.close()
  let third = 0
  await expect.poll(async () => (third = await tokenOf(node)), eventually).toBeGreaterThan(0)
  expect(third).toBeGreaterThan(second)
})
