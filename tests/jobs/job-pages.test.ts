// @module-tag ci

import { randomBytes } from 'node:crypto'
import { contract, createJobClient, type Jobs, job, type StoreSource } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered, postgresStores, sqliteStores } from './job-cluster.ts'
import { coded, hourMs, inTransaction } from './report-cluster.ts'

const server = onePostgres()
const photos = contract('photos', {
  fetch: job({ payload: z.string(), keepPayload: true, deliveriesMax: 1 }),
  resize: job({ payload: z.string(), keepMs: hourMs }),
})
/** It has no worker, so its jobs wait. */
const mail = contract('mail', { send: job({ payload: z.string() }) })
const secret = randomBytes(32)
const encrypted = { payloadKeys: { current: () => ({ id: 'k', secret }), byId: () => secret } }
const state = [
  'waiting',
  'delayed',
  'running',
  'retrying',
  'dead',
  'completed',
  'cancelled',
] as const
const later = { delayMs: hourMs }

async function start(storeOf?: (id: string) => StoreSource | undefined, options = {}) {
  const handle = (name: string) => {
    if (name.startsWith('bad')) throw new Error('no such photo')
  }
  const cluster = await createTestCluster({
    nodes: ['a', 'b'],
    time: storeOf ? 'real' : 'virtual',
    options: (id) => ({
      ...options,
      ...(storeOf && { store: storeOf(id) }),
      applications: [photos.implement({ fetch: handle, resize: handle })],
    }),
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('a')
  return {
    cluster,
    node,
    add: async (method: typeof mail.send, name: string, given = {}, from = 'a') => {
      const { id } = await cluster.run(cluster.node(from).enqueue(method, name, given))
      if (method !== mail.send && !('delayMs' in given)) {
        await cluster.run(node.jobs.result(method, id).catch(() => undefined))
        // The outcome is written before the row is deleted.
        while (
          (await cluster.run(node.jobs.list({ application: 'photos', state: 'running' }))).jobs[0]
        )
          await cluster.advance(3)
      }
      // No two jobs share a millisecond.
      await cluster.advance(3)
      return id
    },
    pages: async (filter: object, jobs: Pick<Jobs, 'list'> = node.jobs) => {
      const pages: string[][] = []
      for (let after: string | null | undefined; after !== null;) {
        const page = await cluster.run(jobs.list({ state, newestFirst: true, ...filter, after }))
        pages.push(page.jobs.map(({ id }) => id))
        after = page.next
      }
      return pages
    },
  }
}

describe.each([
  ['memory', undefined, {}],
  ['a SQLite file per node', sqliteStores, {}],
  ['an encrypted SQLite file per node', sqliteStores, encrypted],
  ['PostgreSQL', postgresStores(server), {}],
  ['encrypted PostgreSQL', postgresStores(server), encrypted],
])('a job page in %s', (_, stores, options) => {
  it('has several states newest first, the payloads, and counts with kept jobs', async () => {
    const { cluster, node, add, pages } = await start(await stores?.(), options)
    const cancelled = await add(photos.fetch, 'cancelled', later, 'b')
    const dead = await add(photos.fetch, 'bad', later, 'b')
    const waiting = await add(mail.send, 'waiting', { group: 'x' }, 'b')
    const fetched = await add(photos.fetch, 'fetched', { group: 'x' }, 'b')
    const delayed = await add(photos.resize, 'delayed', later)
    const resized = await add(photos.resize, 'resized')
    const deadFirst = await add(photos.fetch, 'bad too', {}, 'b')
    await cluster.run(node.jobs.runNow(photos.fetch, dead))
    await cluster.run(node.jobs.result(photos.fetch, dead).catch(() => undefined))
    await cluster.advance(3)
    await cluster.run(node.jobs.cancel(photos.fetch, cancelled))
    await cluster.advance(3)
    const urgent = await add(mail.send, 'urgent', { priority: 5 })

    const all = [urgent, cancelled, dead, deadFirst, resized, delayed, fetched, waiting]
    expect(await pages({})).toEqual([all])
    expect(await pages({ limit: 4 })).toEqual([all.slice(0, 4), all.slice(4)])
    expect(await pages({ limit: 1 })).toEqual(all.map((id) => [id]))
    expect(await pages({ state: undefined })).toEqual([[urgent, delayed, waiting]])
    expect(await pages({ state: 'dead' })).toEqual([[dead, deadFirst]])
    expect(await pages({ state: [] })).toEqual([[]])
    expect(await pages({ state: ['completed', 'waiting'] })).toEqual([
      [urgent, resized, fetched, waiting],
    ])
    expect(await pages({ application: 'mail' })).toEqual([[urgent, waiting]])
    expect((await pages({ method: 'resize', limit: 1 })).flat()).toEqual([resized, delayed])
    expect(await pages({ group: 'x' })).toEqual([[fetched, waiting]])
    const inTurn = { state: ['delayed', 'completed', 'cancelled'], newestFirst: false }
    for (const limit of [1, 2, 9])
      expect((await pages({ ...inTurn, limit })).flat()).toEqual([
        delayed,
        resized,
        fetched,
        cancelled,
      ])

    const listed = await cluster.run(
      node.jobs.list({ state, newestFirst: true, withPayloads: true }),
    )
    const payloads = [
      'urgent',
      'cancelled',
      'bad',
      'bad too',
      undefined,
      'delayed',
      'fetched',
      'waiting',
    ]
    expect(listed.jobs.map(({ payload }) => payload)).toEqual(payloads)
    for (const { id, method, payload, state } of listed.jobs) {
      const of = method === 'send' ? mail.send : photos[method as 'fetch']
      const found = await cluster.run(node.jobs.get(of, id, { withPayload: true }))
      expectTypeOf(found?.payload).toEqualTypeOf<string | undefined>()
      expect([found?.state, found?.payload]).toEqual([state, payload])
      expect(await cluster.run(node.jobs.get(of, id))).not.toHaveProperty('payload')
    }
    expect(
      await cluster.run(node.jobs.get(photos.resize, fetched, { withPayload: true })),
    ).toBeNull()

    expect(await cluster.run(node.jobs.count({ withKept: true }))).toMatchObject([
      { application: 'mail', waiting: 2, completed: 0, cancelled: 0 },
      { application: 'photos', delayed: 1, dead: 2, completed: 2, cancelled: 1 },
    ])
    expect(
      await cluster.run(node.jobs.count({ application: 'photos', group: 'x', withKept: true })),
    ).toMatchObject([{ application: 'photos', dead: 0, completed: 1, cancelled: 0 }])
    expect(await cluster.run(node.jobs.count({ application: 'photos', group: 'x' }))).toEqual([])
    expect((await cluster.run(node.jobs.count()))[1]).not.toHaveProperty('completed')
  })
})

it('loses and repeats no job of one millisecond, while newer ones arrive', async () => {
  const { cluster, node, add } = await start()
  const added = numbered('job', 240).map((name, index) =>
    cluster
      .node(index % 2 ? 'a' : 'b')
      .enqueue(index % 3 ? photos.fetch : mail.send, index % 3 === 1 ? `bad ${name}` : name),
  )
  const ids = (await cluster.run(Promise.all(added))).map(({ id }) => id)
  await cluster.advance(10_000)
  const seen = []
  for (let after: string | null | undefined; after !== null;) {
    const page = await cluster.run(node.jobs.list({ state, newestFirst: true, limit: 7, after }))
    seen.push(...page.jobs)
    after = page.next
    await add(mail.send, 'newer')
    await add(photos.fetch, 'newer')
  }
  expect(new Set(seen.map((one) => one.finishedMs ?? one.acceptedMs)).size).toBeLessThan(60)
  expect(seen.map(({ id }) => id).sort()).toEqual(ids.sort())
})

it('reads payloads that exceed one reply from the store of another node', async () => {
  const { node, add } = await start(await sqliteStores())
  const payloads = numbered('x'.repeat(900_000), 3)
  const ids = []
  for (const payload of payloads) ids.push(await add(mail.send, payload, {}, 'b'))
  const { jobs } = await node.jobs.list({ newestFirst: true, withPayloads: true })
  expect(jobs.map(({ payload }) => payloads.indexOf(payload as string))).toEqual([2, 1, 0])
  const found = await node.jobs.get(mail.send, String(ids[1]), { withPayload: true })
  expect(payloads.indexOf(String(found?.payload))).toBe(1)
})

it('works on a job client, in its transaction, and names a missing key', async () => {
  const storeOf = await postgresStores(server)()
  const { node, add, pages } = await start(storeOf, encrypted)
  const options = { cluster: node.cluster, store: storeOf('client') as StoreSource }
  const { enqueue, jobs } = createJobClient({ ...options, ...encrypted })
  const ids = [await add(mail.send, 'one', { id: 'own' }), await add(photos.fetch, 'two')]
  expect(await pages({ limit: 1 }, jobs)).toEqual([[ids[1]], ['own']])
  expect((await jobs.list()).jobs).toMatchObject([{ id: 'own' }])
  expect(await jobs.count({ withKept: true })).toMatchObject([{ waiting: 1 }, { completed: 1 }])
  expect(await jobs.get(mail.send, 'own', { withPayload: true })).toMatchObject({ payload: 'one' })
  await inTransaction((await server()).pool, async (transaction) => {
    await enqueue(mail.send, 'three', { id: 'new', transaction })
    const found = await jobs.get(mail.send, 'new', { withPayload: true, transaction })
    expect(found).toMatchObject({ payload: 'three' })
  })
  await expect(
    createJobClient(options).jobs.get(mail.send, 'own', { withPayload: true }),
  ).rejects.toMatchObject(coded('PAYLOAD_KEY_MISSING'))
})

it.each([
  ['its own store', postgresStores(server)],
  ['the store of another node', sqliteStores],
])('shows a node no job that it may not send, in %s', async (_, stores) => {
  const rules = [
    ...['photos', 'nodosum.admin'].map((application) => ({ application, from: ['b'] })),
    { application: 'mail', from: ['a', 'b'] },
  ]
  const { cluster, node, add } = await start(await stores(), { access: { rules } })
  const allowed = await add(mail.send, 'public', {}, 'b')
  const { enqueue, jobs } = cluster.node('b')
  const hidden = [await add(photos.fetch, 'private', later, 'b')]
  for (const name of ['private', 'bad']) {
    const { id } = await enqueue.call(cluster.node('b'), photos.fetch, name, { group: 'x' })
    await jobs.result(photos.fetch, id).catch(() => undefined)
    hidden.push(id)
  }
  expect(await node.jobs.list({ state, newestFirst: true, withPayloads: true })).toMatchObject({
    jobs: [{ id: allowed, payload: 'public' }],
    isRestricted: true,
  })
  for (const id of hidden) {
    await expect(node.jobs.get(photos.fetch, id, { withPayload: true })).rejects.toMatchObject(
      coded('ACL_DENIED'),
    )
    expect(await node.jobs.get(mail.send, id, { withPayload: true }).catch(() => null)).toBeNull()
  }
  expect((await node.jobs.count({ withKept: true }))[1]).toMatchObject({ completed: 1 })
  await jobs.purge(photos, { state: 'dead' })
  await expect(node.jobs.count({ group: 'x', withKept: true })).rejects.toMatchObject(
    coded('ACL_DENIED'),
  )
})

it.each([
  [{ state: ['waiting', 'failed'] }, 'state'],
  [{ newestFirst: 'yes' }, 'newestFirst'],
  [{ newestFirst: true, after: '3:@a' }, 'after'],
  [{ newestFirst: true, after: Buffer.from('{"dead @a":"x"}').toString('base64url') }, 'after'],
  [{ state: ['dead'], after: '3:@a' }, 'after'],
])('rejects %j', async (page, name) => {
  const { node } = await start()
  await expect(node.jobs.list(page as never)).rejects.toMatchObject({
    ...coded('CONFIG_INVALID'),
    message: expect.stringContaining(name),
  })
})
