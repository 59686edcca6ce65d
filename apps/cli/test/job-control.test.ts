import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { contract, job, type Node } from 'nodosum'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { sharedMemoryStore } from '../../../packages/store/src/memory/memory-store.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const shop = contract('shop', {
  pack: job({ payload: z.string(), result: z.string(), progress: z.string(), attempts: 1 }),
})
const folder = mkdtempSync(join(tmpdir(), 'nodosum-cli-job-control-'))
const controls = 'a\x1b[2J\x9b'
const printed = String.raw`a\u001b[2J\u009b`
const signals = new Map<string, AbortSignal>()

let cluster: TestCluster
let node: Node
const run = (...argv: string[]) => nodosum([...argv, '--url', String(node.adminUrl)])
const stateOf = async (id: string) => (await node.jobs.get(shop.pack, id))?.state

beforeAll(async () => {
  const worker = shop.implement({
    pack: async (item, context) => {
      const { step, progress, signal } = context
      const isFirst = !signals.has(item)
      await step(controls, () => controls)
      progress(controls)
      signals.set(item, signal)
      if (item === 'broken' && isFirst) throw new TypeError('no', { cause: new Error(controls) })
      if (item === 'refunded' && isFirst && context.isLastAttempt) {
        await step('refund', () => null)
        throw new Error('the carrier is down')
      }
      if (item === 'slow') await new Promise((resolve) => signal.addEventListener('abort', resolve))
      return item === 'large' ? 'x'.repeat(786_427) : controls
    },
  })
  cluster = await startCluster(0)
  const store = sharedMemoryStore(60_000)(() => false)
  node = await cluster.add('shop-1', { applications: [worker], store })
})
afterAll(async () => {
  await cluster[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

test('shows the steps, stack and result of a job as text, before and after it is retried', async () => {
  await node.enqueue(shop.pack, 'broken', { id: controls })
  await expect(node.jobs.result(shop.pack, controls)).rejects.toThrow('dead-lettered')
  const show = () => run('jobs', 'show', controls, '--application', 'shop', '--method', 'pack')
  const { stdout } = await show()
  expect(stdout).toContain(`own id    ${printed}\n`)
  expect(stdout).toContain(`step      ${printed}: "${printed}"\n`)
  expect(stdout).toContain(`    | Caused by: Error: ${printed}\n`)
  expect((await run('jobs', 'retry-all', 'shop')).stdout).toBe('1 job retried\n')
  await node.jobs.result(shop.pack, controls)
  expect((await show()).stdout).toContain(`progress  "${printed}"\nresult    "${printed}"\n`)
})

test('replays a job that may have undone its work only with --force, and says why', async () => {
  const { id } = await node.enqueue(shop.pack, 'refunded')
  await expect(node.jobs.result(shop.pack, id)).rejects.toThrow('dead-lettered')
  const replay = (...argv: string[]) => run('dead-letters', 'replay', ...argv)
  const why = expect.stringMatching(/isLastAttempt.*--force/s)
  expect(await replay('--all')).toMatchObject({ stdout: '0 jobs replayed\n', stderr: why })
  expect(await replay(id)).toMatchObject({ code: 1, stderr: why })
  expect((await replay('--all', '--force')).code).toBe(64)
  const counted = await run('dead-letters', 'purge', id, '--dry-run')
  expect(counted.stdout).toBe('1 job would be deleted\n')
  expect((await replay(id, '--force')).stdout).toBe('1 job replayed\n')
  await expect.poll(() => stateOf(id)).toBe('completed')
})

test('shows a result of the largest size', async () => {
  const { id } = await node.enqueue(shop.pack, 'large')
  await node.jobs.result(shop.pack, id)
  const { stdout } = await run('jobs', 'show', id, '--json')
  expect(JSON.parse(stdout).result).toHaveLength(786_427)
})

test('lists the worker of a running job, and stops the job', async () => {
  const { id } = await node.enqueue(shop.pack, 'slow')
  await vi.waitUntil(() => signals.has('slow'), patienceMs)
  expect((await run('jobs', 'list')).stdout).toMatch(/WORKER +RUNNING FOR\n.* shop-1 +shop-1 +\d/)
  expect(await run('jobs', 'stop', id)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('deleted'),
  })
  expect(signals.get('slow')?.aborted).toBe(true)
})

test('cancels all jobs only with --yes', async () => {
  const { id } = await node.enqueue(shop.pack, 'later', { delayMs: 3_600_000 })
  expect((await run('jobs', 'cancel-all', 'shop')).code).toBe(64)
  expect((await run('jobs', 'cancel-all', 'shop', '--dry-run')).stdout).toBe(
    '1 job would be cancelled\n',
  )
  expect(await stateOf(id)).toBe('delayed')
  await run('jobs', 'cancel-all', 'shop', '--yes')
  expect(await stateOf(id)).toBe('cancelled')
})

test('lists stored schedules beyond the first page', async () => {
  for (let index = 100; index <= 200; index++)
    await node.jobs.setSchedule(shop.pack, 'tea', { id: controls + index, cron: '0 9 29 2 *' })
  const { stdout } = await run('schedules', 'stored', '--limit', '200')
  expect(stdout.trim().split('\n')).toHaveLength(102)
  expect(stdout).toContain(`${printed}200  shop/pack  0 9 29 2 * (UTC)`)
})

test('pauses a method, names the node that ignores the pause, and resumes it', async () => {
  const other = await cluster.add('shop-2', { dataDirectory: folder })
  const delayed = await other.enqueue(shop.pack, 'later', { delayMs: 3_600_000 })
  await vi.waitUntil(() => stateOf(delayed.id), patienceMs)
  expect(await run('jobs', 'pause', 'shop', '--method', 'pack')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/are paused.*\n.*when they expire/),
    stderr: expect.stringContaining('shop-2 ignores the pause'),
  })
  const { id } = await node.enqueue(shop.pack, 'held')
  const stderr = 'Jobs of shop/pack are paused\n'
  expect(await run('jobs')).toMatchObject({ code: 0, stderr })
  expect(await run('jobs', 'resume', 'shop')).toMatchObject({ code: 1, stderr })
  expect(signals.has('held')).toBe(false)
  expect((await run('jobs', 'resume', 'shop', '--method', 'pack')).code).toBe(0)
  expect(await node.jobs.result(shop.pack, id)).toBe(controls)
})
