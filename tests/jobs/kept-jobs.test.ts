// @module-tag ci

import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { adminHandler, contract, job, type StoreSource } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import {
  createPostgresTables,
  movePostgresJobs,
  openSqliteStore,
  postgresStore,
} from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { sized } from '../../tools/test-support/src/test-mode.ts'
import { scratch } from '../support/start-nodes.ts'
import { numbered, postgresStores, sqliteStores } from './job-cluster.ts'
import { coded, hourMs, inTransaction } from './report-cluster.ts'

const server = onePostgres()
const photos = contract('photos', {
  fetch: job({ payload: z.string(), keepPayload: true }),
  resize: job({ payload: z.string(), keepMs: hourMs }),
  touch: job({ payload: z.string() }),
})
const secret = randomBytes(32)
const encrypted = { payloadKeys: { current: () => ({ id: 'k', secret }), byId: () => secret } }

async function start(
  storeOf?: (id: string) => StoreSource | undefined,
  options = {},
  nodes = ['a', 'b'],
) {
  const done = () => {}
  const cluster = await createTestCluster({
    nodes,
    time: storeOf ? 'real' : 'virtual',
    options: (id) => ({
      ...options,
      ...(storeOf && { store: storeOf(id) }),
      applications: [photos.implement({ fetch: done, resize: done, touch: done })],
    }),
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('a')
  const list = (page = {}) => cluster.run(node.jobs.list({ state: 'completed', ...page }))
  return {
    ...{ cluster, node, list },
    ids: async (page = {}) => (await list(page)).jobs.map(({ id }) => id),
    finish: async (method: typeof photos.fetch, payload: string, given = {}, from = 'a') => {
      const { id } = await cluster.run(cluster.node(from).enqueue(method, payload, given))
      await cluster.run(cluster.node(from).jobs.result(method, id))
      // No two jobs finish in the same millisecond.
      await cluster.advance(3)
      return id
    },
  }
}

describe.each([
  ['memory', undefined, {}],
  ['a SQLite file per node', sqliteStores, encrypted],
  ['PostgreSQL', postgresStores(server), encrypted],
])('kept jobs in %s', (_, stores, options) => {
  it('are listed newest first and in pages, by method, group and time, and are purged', async () => {
    const { cluster, node, list, ids, finish } = await start(await stores?.(), options)
    await cluster.run(node.enqueue(photos.touch, 'not kept'))
    const all: string[] = []
    for (const [index, name] of numbered('photo', 7).entries()) {
      const method = index < 4 ? photos.fetch : photos.resize
      all.unshift(
        await finish(method, name, { group: `ténant '${index % 2}` }, index % 3 ? 'a' : 'b'),
      )
    }
    const paged = []
    for (let after: string | null | undefined; after !== null;) {
      const page = await list({ limit: 2, after })
      paged.push(page.jobs.map(({ id }) => id))
      after = page.next
    }
    expect(paged).toEqual([0, 2, 4, 6].map((from) => all.slice(from, from + 2)))
    expect(await ids({ state: undefined })).toEqual([])
    expect(await ids({ state: 'cancelled' })).toEqual([])
    expect(await ids({ application: 'other' })).toEqual([])
    expect(await ids({ method: 'resize' })).toEqual(all.slice(0, 3))
    expect(await ids({ id: all[2] })).toEqual([all[2]])
    const group = "ténant '1"
    const { jobs } = await list({ group, withPayloads: true })
    expect(jobs.map((one) => [one.id, one.group, one.payload])).toEqual([
      [all[1], group, undefined],
      [all[3], group, 'photo 3'],
      [all[5], group, 'photo 1'],
    ])
    expect((await list()).jobs.some((one) => 'payload' in one)).toBe(false)
    const [until, , since] = jobs.map(({ finishedMs }) => new Date(Number(finishedMs)))
    expect(await ids({ since, until })).toEqual(all.slice(2, 6))
    const get = () => cluster.run(node.jobs.get(photos.fetch, String(all[3])))
    expect(await get()).toMatchObject({ group })

    await expect(node.jobs.purge(photos, { group: undefined })).rejects.toMatchObject(
      coded('CONFIG_INVALID'),
    )
    expect(await cluster.run(node.jobs.purge(photos, { group, dryRun: true }))).toBe(3)
    expect(await cluster.run(node.jobs.purge(photos.fetch, { group }))).toBe(2)
    expect(await ids()).toEqual([all[0], all[1], all[2], all[4], all[6]])
    expect(await get()).toBeNull()
  })

  it('include cancelled ones, with payloads that exceed one reply', async () => {
    const { cluster, node, list } = await start(await stores?.(), options)
    const payloads = numbered('x'.repeat(90_000), 5)
    for (const payload of payloads)
      await cluster.run(node.enqueue(photos.fetch, payload, { delayMs: hourMs }))
    expect(await cluster.run(node.jobs.cancelAll(photos))).toBe(5)
    const { jobs } = await list({ state: 'cancelled', withPayloads: true })
    expect(
      jobs.map(({ payload }) => payloads.indexOf(payload as string)).sort((a, b) => a - b),
    ).toEqual([0, 1, 2, 3, 4])
  })
})

it('finds each run of an own id and of a schedule, until its keepMs has passed', async () => {
  const { cluster, node, list, ids, finish } = await start(undefined, {}, ['a'])
  for (const group of ['x', 'y']) await finish(photos.resize, '', { id: '7', group })
  await cluster.run(node.jobs.setSchedule(photos.resize, '', { id: '7', everyMs: 10_000 }))
  await cluster.advance(30_000)
  await cluster.run(node.jobs.removeSchedule(photos.resize, '7'))
  await cluster.advance(1_000)
  expect((await list({ id: '7' })).jobs).toMatchObject([{ group: 'y' }, { group: 'x' }])
  expect((await list({ id: '7', group: 'x', limit: 1 })).jobs).toMatchObject([{ group: 'x' }])
  expect((await list({ scheduleId: '7' })).jobs.map((one) => one.scheduleId)).toEqual([
    '7',
    '7',
    '7',
  ])
  await cluster.advance(hourMs)
  expect(await ids()).toEqual([])
})

async function postgres(schema: string) {
  const { pool } = await server()
  await createPostgresTables(pool, { schema })
  return { pool, source: postgresStore(pool, { schema }) }
}

it.each(['SQLite', 'PostgreSQL'])(
  'lists the outcomes that an earlier release writes to %s',
  async (kind) => {
    const store = await (kind === 'SQLite'
      ? openSqliteStore(join(scratch(), 'a.db'))
      : (await postgres('earlier')).source.open({ cluster: 'test' }))
    const write = (id: string, finishedMs: number) => {
      const status = {
        id,
        messageId: `m${finishedMs}`,
        application: 'photos',
        method: 'resize',
        state: 'completed',
        failures: [],
        finishedMs,
      }
      return store.records?.write(
        {
          id: status.messageId,
          name: 'outcome',
          value: JSON.stringify(status),
          expiresMs: Date.now() + hourMs,
        },
        false,
      )
    }
    const names = numbered('old', 620)
    await Promise.all(names.map(async (name, index) => await write(name, index)))
    const { node, ids } = await start(() => ({ open: async () => store }), {}, ['a'])
    expect(await ids({ limit: 1_000 })).toEqual(names.toReversed())
    await write('during the deploy', 1_000)
    expect(await ids({ id: 'during the deploy' })).toEqual(['during the deploy'])
    expect(await store.records?.lists?.unlisted('', 1)).toEqual([])
    expect(await node.jobs.purge(photos)).toBe(621)
  },
)

it('fails a purge that leaves an outcome behind because it may belong to another cluster', async () => {
  const { pool, source } = await postgres('neighbours')
  const { node, ids, finish } = await start(() => source, encrypted, ['a'])
  await pool.query(`INSERT INTO neighbours.nodes VALUES ('blue', 'b', 'b', '', 1, NULL, '', true)`)
  await finish(photos.resize, '', { id: 'old' })
  await pool.query(`DELETE FROM neighbours.job_records WHERE id LIKE 'kept %';
    UPDATE neighbours.job_records SET written = DEFAULT`)
  await finish(photos.fetch, '')
  for (const id of ['one', 'two']) await finish(photos.resize, '', { id })

  expect(await node.jobs.purge(photos.fetch)).toBe(1)
  expect(await node.jobs.purge(photos, { id: 'one' })).toBe(1)
  await expect(node.jobs.purge(photos)).rejects.toMatchObject(coded('VERSION_INCOMPATIBLE'))
  expect(await ids()).toEqual([])
  expect(await node.jobs.get(photos.resize, 'old')).toMatchObject({ state: 'completed' })
  await pool.query(`DELETE FROM neighbours.nodes WHERE cluster = 'blue'`)
  expect(await node.jobs.purge(photos)).toBe(1)
})

it('fails a purge that leaves an outcome behind because its key is missing', async () => {
  const { pool, source } = await postgres('lost')
  const before = await start(() => source, encrypted, ['a'])
  await before.finish(photos.resize, '', { id: 'old' })
  await before.cluster.close()
  await pool.query(`DELETE FROM lost.job_records WHERE id LIKE 'kept %';
    UPDATE lost.job_records SET written = DEFAULT`)
  const payloadKeys = {
    current: () => ({ id: 'new', secret }),
    byId: (id: string) => (id === 'new' ? secret : undefined),
  }
  const { node, ids, finish } = await start(() => source, { payloadKeys }, ['a'])
  for (const group of ['one', 'two']) await finish(photos.resize, '', { group })

  expect(await node.jobs.purge(photos, { group: 'one' })).toBe(1)
  await expect(node.jobs.purge(photos)).rejects.toMatchObject({
    ...coded('PAYLOAD_KEY_MISSING'),
    message: expect.stringContaining('with the key k;'),
  })
  expect(await ids()).toEqual([])
})

it.each([
  ['its own store', postgresStores(server)],
  ['the store of another node', sqliteStores],
])('a node neither lists nor purges the jobs that it may not send, in %s', async (_, stores) => {
  const rules = ['photos', 'nodosum.admin'].map((application) => ({ application, from: ['b'] }))
  const { cluster, node, list, finish } = await start(await stores(), { access: { rules } })
  await finish(photos.fetch, 'private', {}, 'b')
  expect(await list({ withPayloads: true })).toEqual({ jobs: [], next: null, isRestricted: true })
  for (const dryRun of [true, false])
    await expect(node.jobs.purge(photos, { dryRun })).rejects.toMatchObject(coded('ACL_DENIED'))
  expect(await cluster.node('b').jobs.purge(photos)).toBe(1)
})

it('a search for an own id adds the group of that name only on request, or without a match', async () => {
  const { source } = await postgres('search')
  const { node, finish } = await start(() => source, {}, ['a'])
  const admin = adminHandler(node, { authorize: () => ({ user: 'ada', scopes: ['payloads'] }) })
  const search = async (query: string) => {
    const response = await admin(new Request(`http://localhost/api/v1/job-search?${query}`))
    return ((await response.json()) as { jobs: { method: string }[] }).jobs.map((one) => one.method)
  }
  await finish(photos.fetch, '', { group: '7' })
  expect(await search('id=7')).toEqual(['fetch'])
  expect(await search('id=7&related=false')).toEqual([])
  await finish(photos.resize, '', { id: '7' })
  expect(await search('id=7')).toEqual(['resize'])
  expect(await search('id=7&related=true')).toEqual(['resize', 'fetch'])
})

it('stores no readable label or payload, and a purge leaves no record behind', async () => {
  const { pool, source } = await postgres('sealed')
  const { node, list, finish } = await start(() => source, encrypted, ['a'])
  await finish(photos.fetch, 'secret', { id: 'secret', group: 'secret' })
  await inTransaction(pool, async (transaction) => {
    await node.enqueue(photos.fetch, 'undone', { id: 'u', transaction })
    await node.jobs.cancel(photos.fetch, 'u', { transaction })
  })
  expect((await list({ state: 'cancelled', withPayloads: true })).jobs).toMatchObject([
    { id: 'u', payload: 'undone' },
  ])
  const records = async () =>
    (await pool.query(`SELECT * FROM sealed.job_records WHERE id LIKE 'kept %' OR id LIKE '%~_%'`))
      .rows
  expect(JSON.stringify(await records())).not.toContain('secret')
  expect((await records()).find(({ name }) => name === 'payload').value).toMatch(/^nodosum-sealed/)
  await movePostgresJobs(pool, { schema: 'sealed', from: 'test', to: 'green' })
  expect((await list()).jobs).toEqual([])
  await movePostgresJobs(pool, { schema: 'sealed', from: 'green', to: 'test' })
  expect(await node.jobs.purge(photos)).toBe(2)
  expect(await records()).toEqual([])
})

it('reads only about the rows of its page, with and without statistics', async () => {
  const { pool } = await postgres('many')
  let rowsRead: number | null = null
  type Plan = Record<string, number> & { Plans?: Plan[] }
  const rowsOf = (plan: Plan): number =>
    (plan.Plans ?? []).reduce(
      (sum, part) => sum + rowsOf(part),
      plan['Relation Name']
        ? ((plan['Actual Rows'] || 1) + (plan['Rows Removed by Filter'] ?? 0)) *
            Number(plan['Actual Loops'])
        : 0,
    )
  const query = async (text: string, values?: unknown[]) => {
    if (rowsRead !== null && text.includes('job_records')) {
      const { rows } = await inTransaction(
        pool,
        (client) => client.query(`EXPLAIN (ANALYZE, FORMAT JSON) ${text}`, values),
        'ROLLBACK',
      )
      if (rowsRead !== null) rowsRead += rowsOf(rows[0]['QUERY PLAN'][0].Plan)
    }
    return await pool.query(text, values)
  }
  const { node, ids, finish } = await start(
    () => postgresStore({ query }, { schema: 'many' }),
    {},
    ['a'],
  )
  for (const group of ['rare', 'scarce']) await finish(photos.resize, '', { group })
  const models = [await finish(photos.fetch, ''), await finish(photos.resize, '')]
  await pool.query(
    'ALTER TABLE many.job_records SET (autovacuum_enabled = false); ANALYZE many.job_records',
  )
  await pool.query(
    `INSERT INTO many.job_records SELECT replace(id, model, model || n), replace(name, model, model || n),
        replace(value, model, model || n), expires_ms, written
      FROM unnest($1::text[]) AS model, generate_series(1, $2::int) AS n, many.job_records WHERE strpos(id || name, model) > 0`,
    [models, sized({ short: 15_000, long: 500_000 })],
  )
  for (const group of ['rare', 'scarce']) {
    rowsRead = 0
    expect(await ids({ limit: 50, withPayloads: true })).toHaveLength(50)
    expect(await ids({ group })).toHaveLength(1)
    expect(await ids({ state: 'cancelled' })).toEqual([])
    expect(await node.jobs.purge(photos, { group })).toBe(1)
    expect(rowsRead).toBeGreaterThan(100)
    expect(rowsRead).toBeLessThan(400)
    rowsRead = null
    await pool.query('ANALYZE many.job_records')
  }
}, 300_000)
