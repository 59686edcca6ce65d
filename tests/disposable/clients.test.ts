// @module-tag ci
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { hostname } from 'node:os'
import {
  contract,
  generateSecret,
  message,
  type NodeOptions,
  ownerOf,
  request,
  topic,
} from 'nodosum'
import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { startMember } from '../support/member-process.ts'
import { aliveOf, scratch, startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const eventually = { timeout: patienceMs }
const shop = contract('shop', {
  who: request({ input: z.null(), output: z.string() }),
  tell: message({ payload: z.number() }),
  mail: message({ payload: z.number(), guarantee: 'at-least-once' }),
})
const news = contract('news', { said: topic({ payload: z.number() }) })
const code = (name: string) => ({ code: `ERR_NODOSUM_${name}` })

async function setUp(shared: Partial<NodeOptions> = {}) {
  const { pool: owner, config } = await server()
  await owner.query('DROP SCHEMA IF EXISTS nodosum CASCADE')
  const pool = new pg.Pool({ ...config, max: 8 })
  // `end` resolves before the connections have closed, and the server may stop first.
  pool.on('error', () => undefined)
  onTestFinished(() => pool.end())
  const options = {
    ...{ secret: generateSecret(), store: postgresStore(pool), ...shared },
    listen: { host: '127.0.0.1', port: 0 },
  }
  const handled: string[] = []
  const start = (nodeId: string, more: Partial<NodeOptions> = {}) => {
    const record = (number: number) =>
      void handled.push(`${more.client ? 'client' : nodeId} ${number}`)
    const applications = [shop.implement({ who: () => nodeId, tell: record, mail: record })]
    return startNode({ ...options, nodeId, applications, ...more })
  }
  return { owner, start, handled, secret: options.secret }
}

it('a client with the options of a server calls members, and is none itself', async () => {
  const { start, handled, owner } = await setUp()
  const dataDirectory = scratch()
  const [a, b] = [await start('a', { dataDirectory }), await start('b')]
  await settled([a, b])
  const client = await start('a', { client: true, dataDirectory, listen: a.address })
  await expect.poll(() => client.application('shop').nodes(), eventually).toEqual(['a', 'b'])
  for (const to of ['1', '2', '3', '4', '5', '6'].map((key) => ownerOf(key)))
    expect(await client.request(shop.who, null, { to })).toBe(
      await a.request(shop.who, null, { to }),
    )
  await client.broadcast(shop.tell, 1, { confirm: 'handled' })
  await client.broadcast(shop.tell, 2, { guarantee: 'at-least-once', confirm: 'handled' })
  expect(handled.sort()).toEqual(['a 1', 'a 2', 'b 1', 'b 2'])

  const lease = await client.lock('migration')
  expect(await a.tryLock('migration')).toBeNull()
  await lease.release()
  b.schedule('report', { everyMs: 3_600_000 }, () => {})
  await expect.poll(() => client.schedules.list(), eventually).toMatchObject([{ name: 'report' }])

  for (const node of [a, b, client]) expect(aliveOf(node)).toEqual(['a', 'b'])
  expect(client.members()[0]?.process).toEqual({ host: hostname(), pid: process.pid })
  expect((await owner.query('SELECT FROM nodosum.nodes')).rowCount).toBe(2)
  await expect(once(connect(client.address), 'connect')).rejects.toThrow('ECONNREFUSED')
  expect(() => client.removeMember('b')).toThrow('a client cannot remove')
})

it('a publish of a client resolves when every subscriber has it, also one that has just subscribed', async () => {
  const { start } = await setUp()
  const a = await start('a')
  const client = await start('script', { client: true })
  // A client lists its first member before it has read the member list, which a publish needs.
  await expect.poll(() => client.application('shop').nodes(), eventually).toEqual(['a'])
  await client.publish(news.said, {}, -1)
  const events: unknown[] = []
  const record = (event: unknown) => void events.push(event)
  await a.subscribe(news.said, {}, record, { onGap: record })
  const numbers = Array.from({ length: 2_000 }, (_, number) => number)
  await Promise.all(numbers.map((number) => client.publish(news.said, {}, number)))
  expect(events).toEqual(numbers)
})

it('without a server, a client enqueues and locks, fails other calls clearly, and follows each later deploy', async () => {
  const { start, handled } = await setUp()
  const client = await start('script', { client: true })
  client.schedule('tick', { everyMs: 1_000 }, () => void handled.push('tick'))
  client.singleton('leader', () => void handled.push('leader'))
  await client.send(shop.mail, 1)
  const lease = await client.lock('migration')
  const calls = [
    () => client.request(shop.who, null),
    () => client.send(shop.tell, 1, { to: 'a' }),
    () => client.broadcast(shop.tell, 1),
    () => client.schedules.list(),
  ]
  for (const call of calls) await expect(call()).rejects.toThrow('this client reaches no member')

  const a = await start('a')
  await expect.poll(() => handled, eventually).toEqual(['a 1'])
  expect(await a.tryLock('migration')).toBeNull()
  await lease.release()
  await expect.poll(() => client.request(shop.who, null), eventually).toBe('a')
  await a.close()
  await start('b')
  await expect.poll(() => client.request(shop.who, null), eventually).toBe('b')
  expect(handled).toEqual(['a 1'])
})

it('a publish of a client succeeds while no server runs, and reaches one that has just started', async () => {
  const { start } = await setUp()
  const client = await start('script', { client: true })
  await client.publish(news.said, {}, 1)
  const a = await start('a')
  const received: number[] = []
  await a.subscribe(news.said, {}, (number) => received.push(number))
  await client.publish(news.said, {}, 2)
  expect(received).toEqual([2])
  await a.close()
  await client.publish(news.said, {}, 3)
})

it('a publish of a client fails while a server may run unseen', async () => {
  const { start, owner } = await setUp({ cluster: 'unseen' })
  const client = await start('script', { client: true })
  const publish = () => client.publish(news.said, {}, 1)
  // What a paused server leaves: an old row, and an open port.
  const paused = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  onTestFinished(() => void paused.close())
  await once(paused, 'listening')
  await owner.query(
    `INSERT INTO nodosum.nodes (cluster, boot_id, node_id, hosts, port, key_ids, member, renewed)
      VALUES ('unseen', 'boot', 'a', '127.0.0.1', $1, 'key', true, now() - interval '1 hour')`,
    [(paused.address() as AddressInfo).port],
  )
  await expect(publish()).rejects.toMatchObject(code('NOT_CONNECTED'))
  await once(paused.close(), 'close')
  await publish()

  const alone = await start('alone', { join: { alone: true } })
  const rows = async () => (await owner.query('SELECT FROM nodosum.nodes WHERE port = 0')).rowCount
  await expect.poll(rows, eventually).toBe(1)
  await expect(publish()).rejects.toMatchObject(code('NOT_CONNECTED'))
  await alone.close()
  await publish()

  await owner.query('DROP TABLE nodosum.nodes')
  await expect(publish()).rejects.toMatchObject(code('NOT_CONNECTED'))
})

it('the handler of a killed client is aborted after retentionMs', async () => {
  const { start, secret } = await setUp({ layers: { streams: { retentionMs: 1_000 } } })
  const a = await start('a')
  const started = Promise.withResolvers<AbortSignal>()
  a.application('stock').onRequest((_, { signal }) => {
    started.resolve(signal)
    return once(signal, 'abort')
  })
  const database = (await server()).config
  const layers = { messaging: { requestTimeoutMs: 120_000 } }
  const script = startMember({ cluster: 'test', secret, client: true, database, layers }, 'pod.ts')
  const signal = await started.promise
  script.kill('SIGKILL')
  await expect.poll(() => signal.aborted, eventually).toBe(true)
})

it('access rules and admit apply to clients', async () => {
  const { start } = await setUp({
    ...{ secret: undefined, profile: 'development', developmentDirectory: scratch() },
    store: undefined,
    access: { rules: [{ application: 'shop', from: ['migrate-*'] }] },
    admit: ({ nodeId }) => (nodeId.startsWith('guest') ? 'no guests' : null),
  })
  await start('a')
  const outcomes = {
    migrate: 'a',
    console: 'ERR_NODOSUM_ACL_DENIED',
    guest: 'ERR_NODOSUM_JOIN_REFUSED',
  }
  for (const [name, outcome] of Object.entries(outcomes)) {
    const client = await start(name, { client: true })
    const call = () => client.request(shop.who, null).catch((error) => error.code)
    await expect.poll(call, eventually).toBe(outcome)
  }
})

it.each([
  [
    'the development profile',
    () => ({ profile: 'development', developmentDirectory: scratch(), secret: undefined }),
  ],
  ['another secret', () => ({ secret: generateSecret(), join: { alone: true } })],
] as [string, () => Partial<NodeOptions>][])(
  'a process with %s enqueues, but takes no jobs or locks of running members',
  async (_, stray) => {
    const { start, handled } = await setUp()
    const web = await start('web', { applications: [] })
    await web.send(shop.mail, 1)
    const laptop = await start('laptop', { ...stray(), layers: { quorum: { timeoutMs: 1_000 } } })
    await laptop.send(shop.mail, 2)
    await expect(laptop.tryLock('invoices')).rejects.toThrow('belongs to the running members web')
    expect(laptop.health().checks.map(({ name }) => name)).toContain('database-owner')
    await start('worker')
    await expect.poll(() => handled.sort(), eventually).toEqual(['worker 1', 'worker 2'])
  },
)
