// @module-tag ci

/** Crosses each way to store a job with the keys that it takes from its payload. No worker runs these jobs. */
import { contract, createJobClient, event, job } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { coded } from './report-cluster.ts'

const postgres = onePostgres()
const fields = z.object({
  tenant: z.string().trim().toLowerCase().nullish(),
  account: z.union([z.number(), z.string()]).optional(),
  lines: z.array(z.string()).optional(),
})
const schemas = { sync: fields, async: fields.refine(async () => true) }
const groupRate = { max: 3, perMs: 1_000 }
let count = 0

async function setUp(payload: typeof fields = fields) {
  const { pool } = await postgres()
  const schema = `keys_${++count}`
  await createPostgresTables(pool, { schema })
  const placed = event('placed', { payload })
  const mail = contract('mail', {
    send: job({ on: placed, groupBy: 'tenant', orderingKeyBy: 'account', groupRate }),
  })
  const batch = contract('batch', { load: job({ on: placed, groupBy: null, orderingKeyBy: null }) })
  const plain = contract('plain', { book: job({ on: placed }) })
  const parents = contract('parents', {
    run: job({ payload: z.any(), attempts: 1, result: z.any() }),
  })
  const [store, subscribers] = [postgresStore(pool, { schema }), [plain, mail, batch]]
  const parent = parents.implement({
    run: async ({ value, options }, { children }) =>
      await children('all', mail.send, () => [value], options),
  })
  const cluster = await createTestCluster({
    nodes: ['web'],
    time: 'real',
    options: { store, subscribers, applications: [parent] },
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('web')
  const clientWith = (own: typeof subscribers) =>
    createJobClient({ cluster: node.cluster, store, subscribers: own })
  const rows = async (application = 'mail') =>
    (
      await pool.query(
        `SELECT * FROM ${schema}.messages WHERE application = $1 ORDER BY position`,
        [application],
      )
    ).rows
  const keys = async (application?: string) =>
    (await rows(application)).map((row) => [
      JSON.parse(row.envelope).group ?? null,
      row.ordering_key,
    ])
  const clients = { client: clientWith(subscribers), olderClient: clientWith([]) }
  return { pool, node, ...clients, placed, mail, parents, rows, keys }
}

type All = Awaited<ReturnType<typeof setUp>>
type Way = (all: All, value: never, options?: object) => Promise<unknown>

const waysOf = (name: 'node' | 'client'): Record<string, Way> => ({
  [`${name}.enqueue`]: (all, value, options) => all[name].enqueue(all.mail.send, value, options),
  [`${name}.enqueueMany`]: (all, value, options) =>
    all[name].enqueueMany(all.mail.send, [value], options),
  [`${name}.emit`]: (all, value, options) => all[name].emit(all.placed, value, options),
  [`${name}.jobs.setSchedule`]: async (all, value, options) => {
    await all[name].jobs.setSchedule(all.mail.send, value, {
      id: 'a',
      cron: '0 0 1 1 *',
      ...options,
    })
    await all[name].jobs.runSchedule(all.mail.send, 'a')
  },
})

const ways: Record<string, Way> = {
  ...waysOf('node'),
  ...waysOf('client'),
  'emit with an id': ({ node, placed }, value, options) =>
    node.emit(placed, value, { ...options, id: `${++count}` }),
  "emit to the servers' subscribers": ({ olderClient, placed }, value, options) =>
    olderClient.emit(placed, value, options),
  'node.send': ({ node, mail }, value, options) => node.send(mail.send, value, options),
  children: async ({ node, parents, rows }, value, options) => {
    const before = (await rows()).length
    const { id } = await node.enqueue(parents.run, { value, options })
    const isOver = async () =>
      (await rows()).length > before || (await node.jobs.get(parents.run, id))?.state === 'dead'
    await expect.poll(isOver, { timeout: 10_000 }).toBe(true)
    const [failure] = (await node.jobs.get(parents.run, id))?.failures ?? []
    if (failure) throw new Error(failure.message)
  },
}

describe.each(Object.entries(ways))('%s', (name, store) => {
  it.each(['sync', 'async'] as const)(
    'takes the keys from the output of a %s schema',
    async (kind) => {
      const all = await setUp(schemas[kind])
      await store(all, { tenant: ' Acme ', account: 7 } as never)
      const options = { orderingKey: 'given', ...(name !== 'node.send' && { group: 'Given' }) }
      await store(all, { tenant: 'Zenith' } as never, options)
      await store(all, { tenant: null } as never)
      const second = /emit/.test(name) ? ['zenith', null] : [options.group ?? 'zenith', 'given']
      const found = await all.keys()
      // The runs of a schedule have an ordering key of their own.
      const isOwn = (key: string | null) => /Schedule/.test(name) && key?.endsWith('~')
      expect(found.map(([group, key]) => [group, isOwn(key) ? null : key])).toEqual([
        ['acme', '7'],
        second,
        [null, null],
      ])
      expect((await all.rows()).map((row) => row.group_rate)).toEqual([
        [3, 1_000],
        [3, 1_000],
        null,
      ])

      for (const value of [
        { tenant: '  ' },
        { tenant: 'x'.repeat(201) },
        { account: '' },
        { account: 'y'.repeat(2_000) },
      ])
        await expect(store(all, value as never)).rejects.toThrow(
          /payload\.(tenant|account): as the field of/,
        )
      expect(await all.keys()).toEqual(found)
      if (/emit/.test(name))
        expect(await all.keys('plain')).toEqual([
          [null, null],
          ['Given', 'given'],
          [null, null],
        ])
      if (/emit/.test(name)) expect(await all.keys('batch')).toEqual(Array(3).fill([null, null]))
    },
  )
})

it.each(['node.enqueue', 'node.emit', 'client.emit', 'node.send'])(
  '%s still reaches a transaction before its end',
  async (name) => {
    const all = await setUp()
    const transaction = await all.pool.connect()
    onTestFinished(() => transaction.release())
    await all.client.jobs.count()
    for (const end of ['ROLLBACK', 'COMMIT']) {
      await transaction.query('BEGIN')
      const stored = ways[name]?.(all, { tenant: end } as never, { transaction })
      await transaction.query(end)
      await stored
    }
    expect(await all.keys()).toEqual([['commit', null]])
  },
)

it('enqueueMany keeps the order of a key whose jobs differ in having an id', async () => {
  const { node, mail, rows } = await setUp()
  const payloads = ['a', 'b', 'c', 'd'].map((tenant) => ({ tenant, account: 1 }))
  await node.enqueueMany(mail.send, payloads, { each: (_, at) => (at % 2 ? {} : { id: `${at}` }) })
  expect((await rows()).map((row) => JSON.parse(row.envelope).group)).toEqual(['a', 'b', 'c', 'd'])
})

it('a broadcast keeps the order for each receiver apart', async () => {
  const notices = contract('notices', { show: job({ payload: fields, orderingKeyBy: 'account' }) })
  const seen: string[] = []
  const cluster = await createTestCluster({
    nodes: ['web', 'stuck', 'well'],
    time: 'virtual',
    options: (id) => ({
      applications: [
        notices.implement({
          show: async ({ tenant }) => {
            seen.push(`${id} ${tenant}`)
            if (id === 'stuck') throw new Error('again')
          },
        }),
      ],
    }),
  })
  onTestFinished(() => cluster.close())
  for (const tenant of ['first', 'second'])
    await cluster.run(cluster.node('web').broadcast(notices.show, { tenant, account: 1 }))
  await cluster.advance(5_000)
  expect(new Set(seen.filter((one) => !one.startsWith('web')))).toEqual(
    new Set(['stuck first', 'well first', 'well second']),
  )
})

it('takes only a field that is a string or a number', () => {
  type Options = Parameters<typeof job<typeof fields>>[0]
  expectTypeOf<Options['groupBy']>().toEqualTypeOf<'tenant' | 'account' | null | undefined>()
  // @ts-expect-error: a list is no key
  job({ payload: fields, orderingKeyBy: 'lines' })
  for (const groupBy of ['', 7, (one: { tenant: string }) => one.tenant])
    expect(() => job({ payload: fields, groupBy: groupBy as never })).toThrow(
      expect.objectContaining(coded('CONFIG_INVALID')),
    )
})
