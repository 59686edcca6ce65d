/** The last release without limits for groups and the workspace take turns on one PostgreSQL store. */
import { randomBytes } from 'node:crypto'
import type { Jobs } from 'nodosum'
import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { until } from '../../../tools/test-support/src/patience.ts'
import { aboveLimit, outOfOrder, outstanding, wastedAttempts } from '../../src/job-faults/judge.ts'
import { buildRelease, releaseOptions, seventhRelease } from '../../src/releases.ts'
import { emptyDatabases } from '../guarantees/databases.ts'
import { type Library, releasedLibrary, workspaceLibrary } from '../guarantees/libraries.ts'
import { Site } from '../job-faults/site.ts'
import { Traffic } from '../job-faults/traffic.ts'

const createDatabase = emptyDatabases()
const timeout = 300_000
const hourMs = 3_600_000
/** The upgrade notes promise that an earlier release finds a blocked job within this time. */
const blockedMsMax = 540_000
const blocked = 'due_ms = blocked_until_ms'

async function countBlocked(pool: pg.Pool): Promise<number> {
  return Number((await pool.query(`SELECT FROM nodosum.messages WHERE ${blocked}`)).rowCount)
}

/** Stands in for the minutes until blocked jobs are due. */
async function expireBlocks(pool: pg.Pool, which = 'true'): Promise<number> {
  const { rows } = await pool.query(`SELECT max(due_ms) FROM nodosum.messages WHERE ${blocked}`)
  expect(Number(rows[0].max) - Date.now()).toBeLessThanOrEqual(blockedMsMax)
  const { rowCount } = await pool.query(
    `UPDATE nodosum.messages SET due_ms = $1 WHERE ${blocked} AND ${which}`,
    [Date.now()],
  )
  return Number(rowCount)
}

async function setUp(encryption: 'plain' | 'encrypted') {
  const pool = new pg.Pool(await createDatabase())
  // `end` resolves before the connections have closed, and the server may stop first.
  pool.on('error', () => undefined)
  onTestFinished(() => pool.end())
  const key = randomBytes(32)
  const payloadKeys = { current: () => ({ id: 'k', secret: key }), byId: () => key }
  const secret = randomBytes(32).toString('base64')
  type Handler = (name: string, context: { postpone(delayMs: number): never }) => unknown
  /** Without a handler, the node only enqueues. */
  const start = async (library: Library, handler?: Handler) => {
    const { nodosum, store } = library
    const schemas = { payload: z.string(), result: z.string() }
    const isCurrent = library === workspaceLibrary
    const imports = nodosum.contract('imports', {
      page: nodosum.job({ ...schemas, ...(isCurrent && { groupConcurrencyMax: 1 }) }),
      ping: nodosum.job({ ...schemas, ...(isCurrent && { deadLettersKeptMs: 0 }) }),
    })
    const run = async (...call: Parameters<Handler>) => {
      await handler?.(...call)
      return call[0]
    }
    const node = await nodosum.createNode({
      ...{ cluster: 'shop', secret, logLevel: 'silent' },
      ...(encryption === 'encrypted' && { payloadKeys }),
      store: store.postgresStore(pool),
      listen: { host: '127.0.0.1', port: 0 },
      applications: handler ? [imports.implement({ page: run, ping: run })] : [],
    })
    onTestFinished(() => node.close())
    return { node, imports }
  }
  return { pool, start }
}

async function listAll(jobs: Jobs) {
  const states = ['waiting', 'delayed', 'retrying', 'running', 'dead', 'completed'] as const
  const pages = await Promise.all(states.map((state) => jobs.list({ state, limit: 1_000 })))
  // `node` names the node that has answered.
  return pages.flatMap((page) => page.jobs.map((job) => ({ ...job, node: null })))
}

it.for(['plain', 'encrypted'] as const)(
  'opens every %s job of that release after migration 10',
  { timeout },
  async (encryption) => {
    const { pool, start } = await setUp(encryption)
    const old = await start(releasedLibrary(seventhRelease), (name, { postpone }) => {
      if (name === 'postponed') postpone(hourMs)
      if (name !== 'completed') throw new Error('planned failure')
    })
    const enqueue = (name: string, options = {}) =>
      old.node.enqueue(old.imports.page, name, { id: name, group: 'acme', ...options })
    await enqueue('completed')
    await enqueue('postponed')
    await enqueue('dead', { attempts: 1 })
    await enqueue('retrying', { redeliveryMinMs: hourMs })
    await enqueue('delayed', { delayMs: hourMs })
    await expect
      .poll(async () => (await listAll(old.node.jobs)).map(({ state }) => state))
      .toEqual(['delayed', 'delayed', 'retrying', 'dead', 'completed'])
    await old.node.jobs.pause(old.imports)
    // The table grows so large that the index has to be built concurrently.
    const backlog = Array.from({ length: 600 }, (_, index) => `${index} `.padEnd(600, 'x'))
    await old.node.enqueueMany(old.imports.page, backlog, {
      each: (_, index) => ({
        group: `tenant-${index % 50}`,
        orderingKey: index < 9 ? 'k' : undefined,
      }),
    })
    const before = await listAll(old.node.jobs)
    expect(before).toHaveLength(605)
    await old.node.close()

    const ran: string[] = []
    const { node, imports } = await start(workspaceLibrary, (name) => ran.push(name))
    const migration = 'SELECT FROM nodosum.migrations WHERE number = 10'
    await until(async () => (await pool.query(migration)).rowCount === 1)
    expect(await listAll(node.jobs)).toMatchObject(before)
    expect(await node.jobs.result(imports.page, 'completed')).toBe('completed')
    await node.jobs.resume(imports)
    for (const id of ['postponed', 'retrying', 'delayed'])
      expect(await node.jobs.runNow(imports.page, id)).toBe(true)
    expect(await node.jobs.retryAll(imports.page, { state: 'dead' })).toBe(1)
    // The node that has run the migration needs no restart for it.
    await node.enqueue(imports.page, 'limited', { group: 'acme' })
    const all = [...backlog, 'postponed', 'retrying', 'delayed', 'dead', 'limited']
    await until(() => ran.length >= all.length)
    expect(ran.toSorted()).toEqual(all.toSorted())
    expect(ran.filter((name) => backlog.slice(0, 9).includes(name))).toEqual(backlog.slice(0, 9))
  },
)

it.for(['plain', 'encrypted'] as const)(
  'that release reads, lists and runs %s jobs that are blocked, woken, or keep no dead letter',
  { timeout },
  async (encryption) => {
    const { pool, start } = await setUp(encryption)
    const gate = Promise.withResolvers<void>()
    const started: string[] = []
    const current = await start(workspaceLibrary, async (name, { postpone }) => {
      started.push(name)
      await gate.promise
      postpone(name === 'woken' ? hourMs : 0)
    })
    const { page, ping } = current.imports
    await current.node.enqueue(page, 'woken', { id: 'woken', group: 'acme' })
    await until(() => started.length === 1)
    expect(await current.node.jobs.runNow(page, 'woken')).toBe(false)
    await current.node.enqueue(page, 'blocked', { id: 'blocked', group: 'acme' })
    await current.node.enqueue(page, 'tier', { id: 'tier', group: 'acme', groupConcurrencyMax: 1 })
    await current.node.enqueue(ping, 'unkept', { id: 'unkept', delayMs: hourMs })
    await until(async () => (await countBlocked(pool)) === 2)

    const released = releasedLibrary(seventhRelease)
    const reader = await start(released)
    const states = async ({ node }: typeof reader) =>
      Object.fromEntries((await listAll(node.jobs)).map(({ id, state }) => [id, state]))
    const expected = { woken: 'running', blocked: 'waiting', tier: 'waiting', unkept: 'delayed' }
    expect(await states(reader)).toEqual(expected)
    // The marked job returns to its queue, and the others stay blocked.
    await current.node.close()
    gate.resolve()
    await reader.node.close()

    const ran: string[] = []
    const { node, imports } = await start(released, (name) => ran.push(name))
    expect(await node.jobs.get(imports.page, 'blocked')).toMatchObject({
      group: 'acme',
      attempts: 0,
    })
    expect(await node.jobs.runNow(imports.ping, 'unkept')).toBe(true)
    expect(await node.jobs.result(imports.ping, 'unkept')).toBe('unkept')
    await expireBlocks(pool)
    for (const id of ['woken', 'blocked', 'tier'])
      expect(await node.jobs.result(imports.page, id)).toBe(id)
    expect(ran.toSorted()).toEqual(Object.keys(expected).sort())
    expect(await node.deadLetters.list()).toEqual([])
  },
)

it('a rolling upgrade, a rollback and another upgrade lose no blocked job', {
  timeout,
}, async () => {
  const site = await Site.open(releasedLibrary(seventhRelease).store.createPostgresTables)
  const { pool } = site.server
  const traffic = new Traffic(site, 1)
  const [released, current] = [releaseOptions(buildRelease(seventhRelease)), releaseOptions(null)]
  const replaceOldest = async (release: typeof current) => {
    const [oldest] = site.workers
    await site.start(release)
    await site.stop(oldest as string)
  }
  /** The tenant needs 15 s, so most of its jobs are still blocked at the end of a deploy. */
  const addBacklog = async (worker: string) => {
    const group = site.newName('t')
    const tasks = Array.from({ length: 150 }, () => site.newName('page'))
    await Promise.all(
      tasks.map((name) => site.enqueue(worker, 'page', { name, group, limit: 2, runMs: 200 })),
    )
  }
  await Promise.all([site.start(released), site.start(released)])
  await traffic.tenant(60)

  await replaceOldest(current)
  await addBacklog([...site.workers][1] as string)
  await traffic.tenant(30, 1)
  await replaceOldest(current)
  // The earlier release has finished jobs without waking others. That must not stall their tenants.
  await site.finish()
  expect(outstanding(site.records, await site.jobs())).toEqual([])

  const upgradedAt = site.records.length
  await Promise.all([addBacklog(traffic.worker()), traffic.tenant(30, 1)])
  await until(async () => (await countBlocked(pool)) > 100)
  expect(aboveLimit(site.records.slice(upgradedAt))).toEqual([])
  await replaceOldest(released)
  await replaceOldest(released)
  await traffic.tenant(10)
  expect(await countBlocked(pool)).toBeGreaterThan(50)
  expect(await expireBlocks(pool, 'position % 2 = 0')).toBeGreaterThan(20)
  const ready = 'SELECT FROM nodosum.messages WHERE due_ms < extract(epoch FROM now()) * 1000'
  await until(async () => (await pool.query(ready)).rowCount === 0)

  // The other half is still blocked, and no job of its tenant is left whose end would wake it.
  expect(await countBlocked(pool)).toBeGreaterThan(20)
  await replaceOldest(current)
  await replaceOldest(current)
  await site.finish()
  const [records, jobs] = [site.records, await site.jobs()]
  expect([
    ...outstanding(records, jobs),
    ...outOfOrder(records),
    ...wastedAttempts(records),
  ]).toEqual([])
  expect(jobs.filter(({ state }) => state !== 'gone')).toEqual([])
  const done = records.flatMap((one) =>
    one.event === 'ended' && one.outcome === 'done' ? one.name : [],
  )
  expect(done).toHaveLength(jobs.length)
})
