// @module-tag ci
import {
  contract,
  createJobClient,
  event,
  generateSecret,
  job,
  message,
  type Node,
  topic,
} from 'nodosum'
import type pg from 'pg'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import {
  lastRequiredMigration,
  migrations,
} from '../../packages/store/src/postgres/postgres-schema.ts'
import { collectingLogger, poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import { canLogIn, onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../support/start-nodes.ts'
import { coded, inTransaction } from './report-cluster.ts'

const server = onePostgres()
const ordered = event('ordered', { payload: z.string() })
const payments = contract('payments', { charge: job({ on: ordered, result: z.string() }) })
const prices = contract('prices', { changed: topic({ payload: z.string() }) })
const cache = contract('cache', { clear: message({ payload: z.string() }) })
const key = Buffer.alloc(32, 7)
const payloadKeys = { current: () => ({ id: 'k', secret: key }), byId: () => key }
const secret = generateSecret()
const card = 'card-4711'
/** A server looks at the record every 10 s. */
const afterRefresh = { timeout: 30_000 }
const invalid = (pattern: RegExp) => ({
  ...coded('CONFIG_INVALID'),
  message: expect.stringMatching(pattern),
})
const lacksKeys = invalid(/encrypts its jobs, but this process has no payloadKeys/)
let schemas = 0

async function database(applied = migrations.length) {
  const { pool } = await server()
  const schema = `record_${schemas++}`
  const sql = async (text: string) => (await pool.query(text.replaceAll('nodosum', schema))).rows
  for (const migration of migrations.slice(0, applied)) await sql(migration.sql)
  const optionsOf = (own: pg.Pool = pool) => ({
    cluster: 'shop',
    store: postgresStore(own, { schema }),
    subscribers: [payments],
  })
  const start = (options: object = {}) =>
    startNode({ ...optionsOf(), secret, listen: { host: '127.0.0.1', port: 0 }, ...options })
  return {
    pool,
    schema,
    sql,
    optionsOf,
    start,
    startAndStop: async (options: object = {}) => await (await start(options)).close(),
    isReadable: async () =>
      (
        await sql(`SELECT FROM (SELECT envelope || encode(payload, 'escape') FROM nodosum.messages
          UNION ALL SELECT value FROM nodosum.job_records) AS stored (text) WHERE text LIKE '%${card}%'
          UNION ALL SELECT FROM nodosum.schedules WHERE value NOT LIKE 'nodos_m-sealed%'`)
      ).length > 0,
  }
}

const storeHealth = (node: Node) => node.health().checks.find(({ name }) => name === 'store')

describe('in a cluster that encrypts', () => {
  it('a server without keys starts only after the statement in its error', async () => {
    const { pool, start, startAndStop } = await database()
    await startAndStop({ payloadKeys })
    const laptop = { profile: 'development', developmentDirectory: scratch(), secret: undefined }
    for (const options of [{ join: { alone: true } }, laptop])
      await expect(start(options)).rejects.toMatchObject(lacksKeys)
    await startAndStop({ cluster: 'blog' })
    const error = (await start().catch((cause: unknown) => cause)) as Error
    expect(error).toMatchObject(lacksKeys)
    await pool.query(String(/UPDATE .*/.exec(error.message)))
    await (await start()).enqueue(payments.charge, card)
  })

  it('a running server without keys goes on, and its health says so', async () => {
    const { start } = await database()
    const old = await start()
    const successor = await start({ payloadKeys })
    await expect
      .poll(() => storeHealth(old), afterRefresh)
      .toMatchObject({ status: 'degraded', detail: expect.stringContaining('no payloadKeys') })
    await old.enqueue(payments.charge, 'a')
    expect(storeHealth(successor)?.status).toBe('ok')
  }, 45_000)

  type Client = Pick<
    ReturnType<typeof createJobClient>,
    'enqueue' | 'enqueueMany' | 'emit' | 'jobs'
  >
  const writes: Record<string, (client: Client, pool: pg.Pool) => Promise<unknown>> = {
    enqueue: (client) => client.enqueue(payments.charge, card),
    'an own id': (client) => client.enqueue(payments.charge, card, { id: 'a' }),
    enqueueMany: (client) => client.enqueueMany(payments.charge, [card, card, card]),
    emit: (client) => client.emit(ordered, card),
    'a transaction': (client, pool) =>
      inTransaction(pool, (transaction) => client.enqueue(payments.charge, card, { transaction })),
    setSchedule: ({ jobs }) =>
      jobs.setSchedule(payments.charge, card, { id: 'a', everyMs: 60_000 }),
  }

  it('clients that have opened before encryption began store no plaintext from then on', async () => {
    const { pool, optionsOf, start, startAndStop, isReadable } = await database()
    await startAndStop()
    const cases = await Promise.all(
      Object.values(writes).map(async (write) => ({
        write,
        clients: [createJobClient(optionsOf()), await start({ client: true })] as Client[],
      })),
    )
    for (const { clients } of cases)
      for (const client of clients) await client.enqueue(payments.charge, 'public')
    await startAndStop({ payloadKeys })
    for (const { write, clients } of cases)
      for (const client of [...clients, ...clients])
        await expect(write(client, pool)).rejects.toMatchObject(lacksKeys)
    expect(await isReadable()).toBe(false)
    expect(await createJobClient(optionsOf()).jobs.count()).toMatchObject([{ waiting: 12 }])
  })

  it('a client without keys reveals nothing of a job that it cancels', async () => {
    const { optionsOf, startAndStop, isReadable } = await database()
    await startAndStop({ payloadKeys })
    const terms = { id: card, group: card }
    await createJobClient({ ...optionsOf(), payloadKeys }).enqueue(payments.charge, card, terms)
    await createJobClient(optionsOf()).jobs.cancel(payments.charge, card)
    expect(await isReadable()).toBe(false)
  })
})

it('a laptop with keys does not keep production from starting', async () => {
  const { startAndStop } = await database()
  await startAndStop()
  const developmentDirectory = scratch()
  await startAndStop({
    profile: 'development',
    developmentDirectory,
    secret: undefined,
    payloadKeys,
  })
  await startAndStop()
})

describe('if the servers have their own discovery', () => {
  const unreachable = invalid(/their own discovery/)
  async function ownDiscovery() {
    const port = await freePort()
    const discovery = { seeds: [`127.0.0.1:${port}`] }
    return { discovery, listen: { host: '127.0.0.1', port }, join: { alone: true } }
  }

  it('only a client with the same discovery can publish or send', async () => {
    const { start, startAndStop } = await database()
    const early = await start({ client: true })
    await early.publish(prices.changed, {}, 'before the first server')
    const options = await ownDiscovery()
    const received: string[] = []
    await (await start(options)).subscribe(prices.changed, {}, (text) => void received.push(text))
    await startAndStop({ join: { alone: true } })
    for (const client of [early, await start({ client: true })]) {
      await expect(client.publish(prices.changed, {}, 'lost')).rejects.toMatchObject(unreachable)
      for (const call of [client.send(cache.clear, 'lost'), client.broadcast(cache.clear, 'lost')])
        await expect(call).rejects.toMatchObject(coded('NOT_CONNECTED'))
    }
    const right = await start({ client: true, discovery: options.discovery })
    await right.publish(prices.changed, {}, 'tea')
    await expect.poll(() => received).toEqual(['tea'])
  })

  it('a client can publish to the stopped cluster once its servers use the table of nodes', async () => {
    const { start, startAndStop } = await database()
    await startAndStop(await ownDiscovery())
    await startAndStop()
    await (await start({ client: true })).publish(prices.changed, {}, 'tea')
  })

  it('a role that may not migrate runs jobs, and records it once the owner has migrated', async () => {
    const { schema, sql, optionsOf, start } = await database(lastRequiredMigration)
    await sql(`CREATE ROLE nodosum ${canLogIn}; GRANT USAGE ON SCHEMA nodosum TO nodosum;
      GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA nodosum TO nodosum`)
    const { logger, lines } = collectingLogger()
    const node = await start({
      ...optionsOf(poolOn(await server(), { user: schema })),
      ...(await ownDiscovery()),
      logger,
      applications: [payments.implement({ charge: (text) => text })],
    })
    expect(lines).toContainEqual(expect.stringMatching(/^store.migration_missing.*013-facts.sql/))
    const { id } = await node.enqueue(payments.charge, 'a')
    expect(await node.jobs.result(payments.charge, id)).toBe('a')
    expect(storeHealth(node)?.status).toBe('ok')
    const client = await start({ client: true })
    for (const migration of migrations) await sql(migration.sql)
    await expect
      .poll(() => client.publish(prices.changed, {}, 'a').catch((error) => error), afterRefresh)
      .toMatchObject(unreachable)
  }, 45_000)
})

it('the last release can still record its cluster, without a list of columns', async () => {
  const { sql, start } = await database()
  await sql(`INSERT INTO nodosum.known_clusters SELECT 'shop', true`)
  await expect(start()).rejects.toMatchObject(lacksKeys)
})
