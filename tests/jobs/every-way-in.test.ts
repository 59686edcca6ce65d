// @module-tag ci

/** Crosses each way to store a job with each rule of storing one. No worker runs, so the rows stay as they were written. */
import { contract, createJobClient, event, job } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { coded, inTransaction } from './report-cluster.ts'

const postgres = onePostgres()

const payload = z.object({ text: z.string() })
const placed = event('placed', { payload })
const terms = {
  attempts: 7,
  priority: 3,
  expiresInMs: 60_000,
  redeliveryMaxMs: 1_000,
  keepMs: 5_000,
}
const mail = contract('mail', { send: job({ on: placed, ...terms }) })
const subscribers = [mail]

let schemas = 0

async function setUp() {
  const { pool } = await postgres()
  const schema = `ways_${++schemas}`
  await createPostgresTables(pool, { schema })
  const store = postgresStore(pool, { schema })
  const cluster = await createTestCluster({
    nodes: ['web'],
    time: 'real',
    options: { store, subscribers },
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('web')
  const client = createJobClient({ cluster: node.cluster, store, subscribers })
  const rows = async () => (await pool.query(`SELECT * FROM ${schema}.messages`)).rows
  return { pool, schema, node, client, rows }
}

type Processes = Awaited<ReturnType<typeof setUp>>
/** Resolves with the message id, if the call names one. */
type Way = (processes: Processes, value: never, options?: object) => Promise<string | null>

function waysOf(name: 'node' | 'client'): Record<string, Way> {
  return {
    [`${name}.enqueue`]: async (all, value, options) =>
      (await all[name].enqueue(mail.send, value, options)).messageId,
    [`${name}.enqueueMany`]: async (all, value, options) =>
      (await all[name].enqueueMany(mail.send, [value], options))[0]?.messageId ?? null,
    [`${name}.emit`]: async (all, value, options) =>
      (await all[name].emit(placed, value, options))[0]?.messageId ?? null,
    [`${name}.jobs.runSchedule`]: async (all, value, options) => {
      await all[name].jobs.setSchedule(mail.send, value, { id: 'a', cron: '0 0 1 1 *', ...options })
      return await all[name].jobs.runSchedule(mail.send, 'a')
    },
  }
}

const ways: Record<string, Way> = {
  ...waysOf('node'),
  ...waysOf('client'),
  'node.send': ({ node }, value, options) => node.send(mail.send, value, options),
  'a stored tick': async ({ node, rows }, value, options) => {
    await node.jobs.setSchedule(mail.send, value, { id: 'a', everyMs: 1_000, ...options })
    await expect.poll(rows).not.toEqual([])
    await node.jobs.removeSchedule(mail.send, 'a')
    return (await rows())[0].id
  },
}
const named = (pattern: RegExp) => Object.entries(ways).filter(([name]) => pattern.test(name))

describe.each(Object.entries(ways))('%s', (_name, store) => {
  it("stores the contract's options, the call's, and only the declared fields", async () => {
    const all = await setUp()
    const options = { headers: { tenant: 'a' }, orderingKey: 'order-1' }
    const id = await store(all, { text: 'hello', password: 'secret' } as never, options)
    const row = (await all.rows()).find((one) => one.id === id)
    expect(JSON.parse(row.envelope)).toMatchObject({
      ...options,
      method: 'send',
      deliveriesMax: 7,
      priority: 3,
      redeliveryMaxMs: 1_000,
      ownOptions: [],
      features: { keepMs: 5_000 },
      sender: { from: expect.stringMatching(/^(web|database-client)$/) },
    })
    expect([row.priority, row.expires_ms - row.accepted_ms]).toEqual([3, 60_000])
    expect(row.ordering_key).not.toBeNull()
    expect(row.payload.toString()).toMatch(/hello$/)
  })

  it.each([
    ['PAYLOAD_INVALID', { text: 7 }],
    // The codec lets this pass. With its headers, the job fits no frame.
    ['MESSAGE_TOO_LARGE', { text: 'x'.repeat(1_048_500) }],
  ])('stores nothing after %s', async (code, value) => {
    const all = await setUp()
    const options = { headers: { note: 'y'.repeat(1_000) } }
    await expect(store(all, value as never, options)).rejects.toMatchObject(coded(code))
    expect(await all.rows()).toEqual([])
    expect((await all.node.jobs.listSchedules()).schedules).toEqual([])
  })
})

it.each(named(/enqueue$|emit|send/))(
  '%s reaches a transaction before its end',
  async (_, store) => {
    const all = await setUp()
    const transaction = await all.pool.connect()
    onTestFinished(() => transaction.release())
    await all.client.jobs.count()
    for (const end of ['ROLLBACK', 'COMMIT']) {
      await transaction.query('BEGIN')
      const stored = store(all, { text: end } as never, { transaction })
      await transaction.query(end)
      await stored
    }
    expect((await all.rows()).map((row) => row.payload.toString().slice(-6))).toEqual(['COMMIT'])
  },
)

it.each(named(/enqueue|send/))('%s refuses options that no worker could obey', async (_, store) => {
  const all = await setUp()
  for (const options of [{ redeliveryMinMs: 2_000 }, { lane: 'no lane!' }])
    await expect(store(all, { text: '' } as never, options)).rejects.toMatchObject(
      coded('CONFIG_INVALID'),
    )
  expect(await all.rows()).toEqual([])
})

it.each(['node', 'client'] as const)('%s.enqueueMany checks all sizes first', async (name) => {
  const all = await setUp()
  const payloads = [{ text: 'small' }, { text: 'x'.repeat(1_048_500) }]
  const options = { headers: { note: 'y'.repeat(1_000) } }
  await expect(all[name].enqueueMany(mail.send, payloads, options)).rejects.toMatchObject({
    ...coded('MESSAGE_TOO_LARGE'),
    details: { index: 1 },
  })
  expect(await all.rows()).toEqual([])
})

describe.each(['node', 'client'] as const)('%s.enqueueMany that fails halfway', (name) => {
  async function failing(firstRefused: number) {
    const all = await setUp()
    await all.pool.query(
      `ALTER TABLE ${all.schema}.messages ADD CHECK (position < ${firstRefused})`,
    )
    const payloads = Array.from({ length: 2_500 }, (_, index) => ({ text: String(index) }))
    const enqueue = (options?: object) =>
      all[name].enqueueMany(mail.send, payloads, options).catch((error) => error)
    return { ...all, enqueue }
  }

  it('is ambiguous, and counts what it has stored', async () => {
    const { enqueue, rows } = await failing(2_200)
    const error = await enqueue()
    const { length: stored } = await rows()
    expect(stored).toBeGreaterThan(1_000)
    expect(error).toMatchObject({
      class: 'ambiguous',
      details: { stored },
      cause: coded('STORE_FAILED'),
    })
    expect(error.message).toContain(`has stored ${stored} of 2500 jobs`)
  })

  it('keeps its class if nothing stays stored', async () => {
    const { enqueue, pool, rows } = await failing(2_200)
    const error = await inTransaction(pool, (transaction) => enqueue({ transaction }))
    expect([error.class, await rows()]).toEqual(['permanent', []])
    // The sequence is now beyond the limit.
    expect([(await enqueue()).class, await rows()]).toEqual(['permanent', []])
  })
})

it('a test cluster matches the jobs of each call with their runs', async () => {
  const applications = [mail.implement({ send: () => undefined })]
  const cluster = await createTestCluster({
    nodes: ['web'],
    options: { subscribers, applications },
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('web')
  await cluster.run(node.enqueue(mail.send, { text: 'one' }))
  await cluster.run(node.enqueueMany(mail.send, [{ text: 'many' }]))
  await cluster.run(node.emit(placed, { text: 'event' }))
  await cluster.run(node.send(mail.send, { text: 'message' }))
  expect(await cluster.expectNothingLost()).toMatchObject({ accepted: 4, delivered: 4 })
})
