// @module-tag ci
/** Events with an id: a repeat stores nothing, and `jobs.ofEvent` shows each subscriber. */
import { contract, createJobClient, event, type JobContext, job, PermanentError } from 'nodosum'
import { movePostgresJobs, postgresStore } from 'nodosum/postgres'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import type { TestNodeOptions } from '../../packages/nodosum/src/testing/test-cluster-options.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { type FamilySetup, familyCluster, familyStores, payloadKeys } from './family-cluster.ts'
import { sqliteStores } from './job-cluster.ts'
import { coded, hourMs, inTransaction } from './report-cluster.ts'

const server = onePostgres()
const placed = event('orders.placed', { payload: z.string() })
const paid = event('orders.paid', { payload: z.string(), keepMs: 2 * hourMs })
const billing = contract('billing', {
  invoice: job({ on: placed, attempts: 1 }),
  book: job({ on: paid, attempts: 1, deadLettersKeptMs: 0 }),
})
const mail = contract('mail', {
  confirm: job({ on: placed }),
  thank: job({ on: paid, keepMs: 60_000, keepPayload: true }),
})
const stock = contract('stock', { count: job({ on: paid, result: z.string(), keepMs: 60_000 }) })
const subscribers = [billing, mail, stock]
const id = "Zoë's 📦\0 4711"

async function shop(setup: FamilySetup, options: TestNodeOptions = {}) {
  const [ran, broken] = [[] as string[], new Set<string>()]
  const handler = (name: string) => (order: string, _: JobContext<never>) => {
    ran.push(`${name} ${order}`)
    if (broken.has(name)) throw new PermanentError(`${name} is broken`)
  }
  const all = await familyCluster(
    setup,
    () => [
      billing.implement({ invoice: handler('invoice'), book: handler('book') }),
      mail.implement({ confirm: handler('confirm'), thank: handler('thank') }),
      stock.implement({ count: (order) => order }),
    ],
    { subscribers, ...options },
  )
  const ended = (which: typeof placed, order: string) =>
    all.eventually(async () => {
      const found = await all.web.jobs.ofEvent(which, order)
      return found?.jobs.every(({ state }) => /completed|dead|unknown/.test(state)) ? found : null
    })
  return { ...all, ran, broken, ended }
}

describe.each(familyStores(server))('on %s', (_, setup) => {
  it('repeats from all nodes, at once and later, run each subscriber once', async () => {
    const { cluster, web, run, ran, ended } = await shop(setup)
    const emits = cluster.nodes.flatMap((node) =>
      [1, 2, 3].map(() => node.emit(placed, 'a', { id })),
    )
    const all = await run(Promise.all(emits))
    expect(all.map(([first]) => first?.status).sort()).toEqual(['added', ...Array(8).fill('kept')])
    expect(new Set(all.map((jobs) => jobs.map(({ messageId }) => messageId).join())).size).toBe(1)
    await ended(placed, id)
    expect(await run(web.emit(placed, 'late', { id }))).toMatchObject([{ status: 'kept' }, {}])
    // Another event has its own ids.
    expect(await run(web.emit(paid, 'b', { id }))).toMatchObject([{ status: 'added' }, {}, {}])
    await ended(paid, id)
    expect(ran.sort()).toEqual(['book b', 'confirm a', 'invoice a', 'thank b'])
  })

  it('shows which subscriber has failed and why, and a retry runs only that one', async () => {
    const { web, run, ran, broken, ended } = await shop(setup)
    broken.add('invoice')
    await run(web.emit(placed, 'a', { id }))
    const cause = { event: 'orders.placed', id }
    expect(await ended(placed, id)).toMatchObject({
      event: 'orders.placed',
      emittedMs: expect.any(Number),
      jobs: [
        {
          method: 'invoice',
          state: 'dead',
          cause,
          failures: [{ message: expect.stringContaining('invoice is broken') }],
        },
        { method: 'confirm', state: 'completed', cause, worker: expect.stringMatching(/^worker/) },
      ],
    })
    broken.clear()
    await run(web.jobs.retryAll(billing))
    expect((await ended(placed, id)).jobs.map(({ state }) => state)).toEqual(
      Array(2).fill('completed'),
    )
    expect(ran.sort()).toEqual(['confirm a', 'invoice a', 'invoice a'])
    expect(await run(web.jobs.ofEvent(placed, 'another'))).toBeNull()
  })

  it('without an id, a job names its event, and nothing is kept', async () => {
    const { web, run, ran, eventually } = await shop(setup)
    await run(web.jobs.pause(mail))
    const [invoice, confirm] = await run(web.emit(placed, 'a'))
    await run(web.emit(placed, 'a'))
    const { cause } = (await run(web.jobs.get(confirm?.messageId as string))) ?? {}
    expect(cause).toEqual({ event: 'orders.placed' })
    await eventually(async () => ran.length === 2)
    await eventually(async () => (await web.jobs.get(invoice?.messageId as string)) === null)
  })

  it('refreshOptions keeps the outcome, and a cancelled job shows as that', async () => {
    const { web, run, ended } = await shop(setup)
    await run(web.jobs.pause(mail))
    const [[, first]] = [await run(web.emit(placed, 'a', { id: 'a' }))]
    await run(web.emit(placed, 'b', { id: 'b' }))
    await run(web.jobs.cancel(first?.messageId as string))
    const changed = contract('mail', { confirm: job({ on: placed, attempts: 7 }) })
    expect(await run(web.jobs.retryAll(changed, { state: 'waiting', refreshOptions: true }))).toBe(
      1,
    )
    await run(web.jobs.resume(mail))
    expect((await ended(placed, 'b')).jobs[1]).toMatchObject({ state: 'completed' })
    expect((await run(web.jobs.ofEvent(placed, 'a')))?.jobs[1]).toMatchObject({
      state: 'cancelled',
    })
  })

  it('omits the subscribers that access rules hide, and says so', async () => {
    const rules = [
      { application: 'billing', from: ['worker-1'] },
      { application: 'mail', from: ['web', 'worker-1'] },
    ]
    const { cluster, run, ended } = await shop(setup, { access: { rules } })
    await run(cluster.node('worker-1').emit(placed, 'a', { id }))
    expect(await ended(placed, id)).toMatchObject({
      jobs: [{ method: 'confirm' }],
      isRestricted: true,
    })
    expect(await run(cluster.node('worker-2').jobs.ofEvent(placed, id))).toBeNull()
  })
})

it('an id lasts for keepMs, and keeps no payload or result for longer than its subscriber asks', async () => {
  const { cluster, web, run, broken, ended } = await shop({})
  broken.add('book')
  const [book, thank, count] = (await run(web.emit(paid, 'a', { id }))).map((one) => one.id)
  await ended(paid, id)
  const payloadOf = async () =>
    (await run(web.jobs.get(mail.thank, thank as string, { withPayload: true })))?.payload
  expect(await payloadOf()).toBe('a')
  await cluster.skip(hourMs)
  expect(await payloadOf()).toBeUndefined()
  expect(await run(web.jobs.get(stock.count, count as string))).toBeNull()
  expect(await run(web.jobs.get(billing.book, book as string))).toBeNull()
  expect((await ended(paid, id)).jobs.map(({ state }) => state)).toEqual([
    'unknown',
    'completed',
    'unknown',
  ])
  expect((await run(web.emit(paid, 'b', { id })))[0]?.status).toBe('kept')
  await cluster.skip(hourMs)
  expect(await run(web.jobs.ofEvent(paid, id))).toBeNull()
  expect((await run(web.emit(paid, 'c', { id })))[0]?.status).toBe('added')
})

describe.each([{}, { payloadKeys }])('in a transaction, with %o', (options) => {
  it('it is one statement, a rollback frees the id, and a duplicate waits for the end', async () => {
    const { web, pool, ran, ended } = await shop({ server, options })
    await web.emit(paid, 'opens the store', { id: 'first' })
    for (const end of ['ROLLBACK', 'COMMIT']) {
      const texts: string[] = []
      const { duplicate } = await inTransaction(
        pool,
        async (client) => {
          const query = (text: string, values: unknown[]) => {
            texts.push(text)
            return client.query(text, values)
          }
          await web.emit(placed, `inside ${end}`, { id: end, transaction: { query } })
          const outside = web.emit(placed, `outside ${end}`, { id: end })
          await expect
            .poll(async () => (await pool.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount)
            .toBeGreaterThan(0)
          // It holds up no other event.
          await web.emit(paid, end, { id: end })
          return { duplicate: outside }
        },
        end,
      )
      expect(texts.filter((text) => /INSERT|\.add_/.test(text))).toHaveLength(1)
      expect((await duplicate)[0]?.status).toBe(end === 'COMMIT' ? 'kept' : 'added')
      await ended(placed, end)
    }
    expect(ran.filter((name) => name.startsWith('confirm'))).toEqual([
      'confirm outside ROLLBACK',
      'confirm inside COMMIT',
    ])
  })
})

it('a job client emits and asks, and a move takes the ids along', async () => {
  const { web, pool, schema, ran, ended } = await shop({ server })
  const clientOf = (cluster: string) =>
    createJobClient({ cluster, store: postgresStore(pool, { schema }), subscribers })
  const client = clientOf('test')
  await client.emit(placed, 'a', { id })
  expect((await web.emit(placed, 'b', { id }))[0]?.status).toBe('kept')
  const { jobs } = await ended(placed, id)
  expect((await client.jobs.ofEvent(placed, id))?.jobs).toMatchObject(
    jobs.map((one) => ({ ...one, node: expect.any(String) })),
  )
  expect(ran.sort()).toEqual(['confirm a', 'invoice a'])
  await movePostgresJobs(pool, { schema, from: 'test', to: 'store' })
  expect((await clientOf('store').emit(placed, 'c', { id }))[0]?.status).toBe('kept')
})

it('with payloadKeys, the database shows neither an id nor an error', async () => {
  const { web, pool, schema, broken, ended } = await shop({ server, options: { payloadKeys } })
  broken.add('invoice')
  await web.emit(placed, 'a', { id: 'order-4711' })
  await ended(placed, 'order-4711')
  const { rows } = await pool.query(`SELECT id, name, value FROM ${schema}.job_records`)
  expect(rows.length).toBeGreaterThan(1)
  expect(JSON.stringify(rows)).not.toMatch(/order-4711|is broken/)
})

it.each([
  ['SQLite', sqliteStores],
  ['separate stores in memory', undefined],
])('%s says that an id needs PostgreSQL, and stores nothing', async (_, stores) => {
  const store = (await stores?.())?.('web')
  const cluster = await createTestCluster({
    nodes: ['web'],
    sharedStore: false,
    ...(store && { time: 'real' }),
    options: { subscribers, ...(store && { store }) },
  })
  onTestFinished(() => cluster.close())
  const web = cluster.node('web')
  const refusal = { ...coded('CONFIG_INVALID'), message: expect.stringContaining('postgresStore') }
  await expect(cluster.run(web.emit(placed, 'a', { id }))).rejects.toMatchObject(refusal)
  await expect(cluster.run(web.jobs.ofEvent(placed, id))).rejects.toMatchObject(refusal)
  expect((await cluster.run(web.jobs.list())).jobs).toEqual([])
})

it('refuses ids that are none', async () => {
  const { web, run } = await shop({})
  for (const bad of ['', 4711, 'x'.repeat(201), null] as string[]) {
    await expect(run(web.emit(placed, 'a', { id: bad }))).rejects.toMatchObject(
      coded('CONFIG_INVALID'),
    )
    await expect(run(web.jobs.ofEvent(placed, bad))).rejects.toMatchObject(coded('CONFIG_INVALID'))
  }
  expect(() => event('a.b', { payload: z.null(), keepMs: 0 })).toThrow(/keepMs/)
})
