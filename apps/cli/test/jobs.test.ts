import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { contract, message, type Node } from 'nodosum'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const shop = contract('shop', {
  placed: message({ payload: z.string(), guarantee: 'at-least-once' }),
})
const folder = mkdtempSync(join(tmpdir(), 'nodosum-cli-jobs-'))
const controls = 'no\x1b[2J\nsuch\x9bproduct'
const printed = String.raw`no\u001b[2J\nsuch\u009bproduct`
const started: string[] = []
const slowJob = Promise.withResolvers<void>()
const ids = { tea: '', milk: '', slow: '', broken: '' }

let cluster: TestCluster
let sender: Node
const run = (...argv: string[]) => nodosum(['jobs', ...argv, '--url', cluster.url])

// The CLI connects to shop-1, which runs the jobs. Only shop-2 stores them.
beforeAll(async () => {
  const placed = async (sku: string): Promise<void> => {
    started.push(sku)
    if (sku === 'broken') throw new Error(controls)
    if (sku === 'slow') await slowJob.promise
  }
  cluster = await startCluster(1, { applications: [shop.implement({ placed })] })
  sender = await cluster.add('shop-2', { applications: [], dataDirectory: folder })
  const notBefore = new Date(Date.now() + 5_400_000)
  ids.tea = String(await sender.send(shop.placed, 'tea', { notBefore }))
  ids.milk = String(await sender.send(shop.placed, 'milk', { notBefore }))
  ids.broken = String(await sender.send(shop.placed, 'broken', { deliveriesMax: 1 }))
  ids.slow = String(await sender.send(shop.placed, 'slow'))
  await vi.waitUntil(
    () => started.includes('slow') && sender.metrics().stored?.dead === 1,
    patienceMs,
  )
})
afterAll(async () => {
  slowJob.resolve()
  await cluster[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

test("counts another node's jobs by default, as its metrics do", async () => {
  expect((await run()).stdout).toMatch(
    /^APPLICATION +WAITING +DELAYED +RUNNING +RETRYING +DEAD +OLDEST READY\nshop +0 +2 +1 +0 +1\n$/,
  )
  await expect
    .poll(async () => (await fetch(`${sender.adminUrl}/metrics`)).text())
    .toContain('nodosum_jobs{cluster="shop",application="shop",state="delayed"} 2\n')
})

test('lists jobs by state, up to the limit', async () => {
  const { stdout, stderr } = await run('list', '--state', 'delayed', '--limit', '1')
  expect(stdout).toMatch(
    new RegExp(`^ID .*\n${ids.tea} +shop/placed +delayed +in 1 h +0 .*shop-2\n$`),
  )
  expect(stderr).toContain('raise --limit')
})

test('lists the newest jobs first', async () => {
  const listed = async (...flags: string[]) => {
    const { stdout } = await run('list', '--state', 'delayed', '--json', ...flags)
    return (JSON.parse(stdout).jobs as { messageId: string }[]).map((job) => job.messageId)
  }
  const oldestFirst = await listed()
  expect(oldestFirst.length).toBeGreaterThan(1)
  expect(await listed('--newest-first')).toEqual(oldestFirst.toReversed())
})

test('prints errors and ids without control characters', async () => {
  const [json, ...others] = await Promise.all([
    run('show', ids.broken, '--json'),
    run('show', ids.broken),
    run('show', controls),
    run('list', '--state', 'dead'),
    nodosum(['dead-letters', 'show', ids.broken, '--url', cluster.url]),
  ])
  for (const { stdout, stderr } of others) expect(stdout + stderr).toContain(printed)
  expect(json.stdout).not.toContain('\x9b')
  expect(JSON.parse(json.stdout).failures[0].message).toContain(controls)
})

test('exits with 1 and the reason if a job is running, dead or unknown', async () => {
  const results = await Promise.all([
    run('cancel', ids.slow),
    run('run', ids.broken),
    run('reschedule', 'none', '1h'),
  ])
  expect(results).toEqual(
    ['it is running', 'it is a dead letter', 'was not found'].map((reason) => ({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining(reason),
    })),
  )
})

test('rejects a time without a zone, and a day that does not exist', async () => {
  for (const when of ['2090-01-31T09:00:00', '2090-02-30T09:00:00Z']) {
    expect((await run('reschedule', ids.tea, when)).code).toBe(64)
  }
})

test('reschedules, cancels and runs jobs', async () => {
  const moved = await run('reschedule', ids.tea, '2090-01-31T09:00+01:00')
  expect(moved.stdout).toBe(`Job ${ids.tea} is due at 2090-01-31T08:00:00Z\n`)
  expect((await sender.jobs.get(ids.tea))?.runAtMs).toBe(Date.UTC(2090, 0, 31, 8))
  await run('reschedule', ids.milk, '2d')
  const dueMs = (await sender.jobs.get(ids.milk))?.runAtMs ?? 0
  expect((dueMs - Date.now()) / 86_400_000).toBeCloseTo(2)
  expect((await run('cancel', ids.milk)).stdout).toBe(`Job ${ids.milk} was cancelled\n`)
  expect(await sender.jobs.get(ids.milk)).toBeNull()
  expect((await run('run', ids.tea)).code).toBe(0)
  await expect.poll(() => started.toSorted()).toEqual(['broken', 'slow', 'tea'])
})
