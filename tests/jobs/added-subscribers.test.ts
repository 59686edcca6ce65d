// @module-tag ci
import {
  contract,
  createJobClient,
  type Enqueued,
  event,
  generateSecret,
  type JobClient,
  job,
} from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import type pg from 'pg'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { collectingLogger } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../support/start-nodes.ts'
import { inTransaction } from './report-cluster.ts'

const postgres = onePostgres()
const secret = generateSecret()
const placed = event('placed', { payload: z.number() })
const billing = contract('billing', { invoice: job({ on: placed }) })
const renamed = contract('billing', { bill: job({ on: placed }) })
const loyalty = contract('loyalty', {
  award: job({ on: placed, attempts: 2, priority: 3, groupConcurrencyMax: 1, result: z.number() }),
})
const [older, newer] = [[billing], [billing, loyalty]]
let schemas = 0

type Emitter = Pick<JobClient, 'emit' | 'jobs'>
type List = Parameters<typeof createJobClient>[0]['subscribers']

/** No server implements a subscriber, so the rows stay. */
async function shop() {
  const { pool } = await postgres()
  const schema = `added_${schemas++}`
  await createPostgresTables(pool, { schema })
  const common = { cluster: 'shop', store: postgresStore(pool, { schema }) }
  const start = (subscribers: List, options: object = {}) =>
    startNode({
      ...common,
      secret,
      listen: { host: '127.0.0.1', port: 0 },
      subscribers,
      ...options,
    })
  const envelopes = async (jobs: readonly Enqueued[]) => {
    const text = `SELECT envelope FROM ${schema}.messages WHERE id = ANY ($1) ORDER BY position`
    const { rows } = await pool.query(text, [jobs.map(({ messageId }) => messageId)])
    expect(rows).toHaveLength(jobs.length)
    return rows.map(({ envelope }) => JSON.parse(envelope))
  }
  const methods = async (jobs: Promise<readonly Enqueued[]>): Promise<string[]> =>
    (await envelopes(await jobs)).map(({ method }) => method)
  const jobClient = (subscribers: List, options: object = {}) =>
    createJobClient({ ...common, subscribers, ...options })
  return {
    pool,
    schema,
    start,
    envelopes,
    methods,
    jobClient,
    deploy: async (list: List, options?: object) => await (await start(list, options)).close(),
    reached: (list: List) => methods(jobClient(list).emit(placed, 1)),
  }
}

function letMinutePass(): void {
  const now = Date.now
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 61_000)
  onTestFinished(() => clock.mockRestore())
}

async function commitAtOnce(pool: pg.Pool, emitter: Emitter): Promise<Enqueued[]> {
  const transaction = await pool.connect()
  try {
    await transaction.query('BEGIN')
    const stored = emitter.emit(placed, 1, { transaction })
    await transaction.query('COMMIT')
    return await stored
  } finally {
    transaction.release()
  }
}

describe.each(['job client', 'client node'])('a %s', (kind) => {
  async function open(servers: List, own: List) {
    const all = await shop()
    await all.deploy(servers)
    const emitter: Emitter =
      kind === 'job client' ? all.jobClient(own) : await all.start(own, { client: true })
    await emitter.jobs.get(billing.invoice, 'opens the store')
    return { ...all, emitter }
  }
  const ways = {
    alone: (_: pg.Pool, emitter: Emitter) => emitter.emit(placed, 1),
    'in a transaction': (pool: pg.Pool, emitter: Emitter) =>
      inTransaction(pool, (transaction) => emitter.emit(placed, 1, { transaction })),
  }

  it('stores the job of an added subscriber as it would with the list of the servers', async () => {
    const { emitter, envelopes, jobClient } = await open(newer, older)
    const [got, wanted] = await Promise.all(
      [emitter, jobClient(newer)].map(async (one) =>
        (await envelopes(await one.emit(placed, 1, { group: 'acme' }))).map(
          ({ sender: _, ...envelope }) => envelope,
        ),
      ),
    )
    expect(got).toMatchObject([{ method: 'invoice' }, { method: 'award', deliveriesMax: 2 }])
    expect(got).toEqual(wanted)
  })

  it.each(Object.entries(ways))('follows a deploy with its next event, %s', async (_, emit) => {
    for (const own of [older, []]) {
      const { pool, emitter, methods, deploy } = await open(own, own)
      await deploy(newer)
      letMinutePass()
      expect(await methods(emit(pool, emitter))).toEqual(['invoice', 'award'])
      vi.restoreAllMocks()
    }
  })

  it.each(Object.keys(ways))(
    'stores an event with an id once, with its added subscribers, %s',
    async (way) => {
      const { pool, emitter, methods, deploy } = await open(older, older)
      await deploy(newer)
      letMinutePass()
      const emit = (transaction?: pg.PoolClient) =>
        emitter.emit(placed, 1, { id: '4711', transaction })
      const first = await (way === 'alone' ? emit() : inTransaction(pool, emit))
      expect(await methods(Promise.resolve(first))).toEqual(['invoice', 'award'])
      expect(await emit()).toEqual(first.map((one) => ({ ...one, status: 'kept' })))
      expect((await emitter.jobs.ofEvent(placed, '4711'))?.jobs).toHaveLength(2)
    },
  )

  it('reaches only one name of a subscriber that was added and then renamed', async () => {
    const { pool, emitter, methods, deploy } = await open(older, [])
    await deploy([renamed])
    letMinutePass()
    for (const name of ['invoice', 'bill'])
      expect(await methods(ways['in a transaction'](pool, emitter))).toEqual([name])
  })

  it('emits ahead of a COMMIT that does not wait, and still learns of a deploy', async () => {
    const { pool, emitter, methods, deploy } = await open(older, older)
    await deploy(newer)
    letMinutePass()
    expect(await methods(commitAtOnce(pool, emitter))).toEqual(['invoice'])
    await expect.poll(() => methods(commitAtOnce(pool, emitter))).toEqual(['invoice', 'award'])
  })
})

it('a client warns if only added subscribers come too late for a COMMIT', async () => {
  const { pool, deploy, jobClient } = await shop()
  await deploy(older)
  const { logger, lines } = collectingLogger()
  expect(await commitAtOnce(pool, jobClient([], { logger }))).toEqual([])
  expect(lines).toEqual([expect.stringMatching(/^job.subscriber_missed.*billing.invoice/)])
})

it('a client keeps its own list if the servers lack one of its subscribers', async () => {
  const { deploy, reached } = await shop()
  await deploy([renamed, loyalty])
  expect(await reached(older)).toEqual(['invoice'])
  await deploy(older)
  expect(await reached(newer)).toEqual(['invoice', 'award'])
})

it('a server keeps its own list, and takes the record back after an aborted rollout', async () => {
  const { start, reached, methods } = await shop()
  const old = await start(older)
  const canary = await start(newer)
  await expect.poll(() => old.members()).toHaveLength(2)
  expect(await methods(old.emit(placed, 1))).toEqual(['invoice'])
  await canary.close()
  await expect.poll(() => reached(older), { timeout: 3_000 }).toEqual(['invoice'])
})

it('a laptop, a client and a server without a list leave the record alone', async () => {
  const { deploy, reached } = await shop()
  await deploy(newer)
  await deploy(older, {
    profile: 'development',
    developmentDirectory: scratch(),
    secret: undefined,
  })
  await deploy(older, { client: true })
  await deploy(undefined)
  expect(await reached(older)).toEqual(['invoice', 'award'])
})

it('a server with join.alone restores its list after another has come and gone', async () => {
  const { start, deploy, reached } = await shop()
  await start(newer, { join: { alone: true } })
  await deploy(older, { join: { alone: true } })
  await expect.poll(() => reached(older), { timeout: 30_000 }).toEqual(['invoice', 'award'])
}, 45_000)

it('without the optional migration, a client emits to its own list', async () => {
  const { pool, schema, deploy, reached } = await shop()
  await deploy(newer)
  await pool.query(`ALTER TABLE ${schema}.known_clusters DROP facts`)
  expect(await reached(older)).toEqual(['invoice'])
})
