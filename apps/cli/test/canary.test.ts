import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { contract, type Node, request } from 'nodosum'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { z } from 'zod'
import { startCluster, type TestCluster } from './cluster.ts'
import { runExecutable } from './executable.ts'
import { nodosum } from './in-process.ts'

const shopWith = (input: z.ZodType) =>
  contract('shop', { price: request({ input, output: z.string() }) })
const shop = shopWith(z.string())
const rollback = ['--', process.execPath, '-p', '"undone"']

let cluster: TestCluster
let canary: Node
let isOver = false
let traffic: Promise<void>

beforeAll(async () => {
  // A stalled machine must not make the canary count as failed.
  cluster = await startCluster(1, { layers: { membership: { suspicionMinMs: 60_000 } } })
  const applications = [shopWith(z.number()).implement({ price: () => '3' })]
  canary = await cluster.add('shop-2', { tags: { version: '2' }, applications })
  traffic = (async () => {
    for (; !isOver; await sleep(25)) {
      await cluster.nodes[0]?.request(shop.price, 'tea', { to: 'shop-2' }).catch(() => undefined)
    }
  })()
})

afterAll(async () => {
  isOver = true
  await cluster[Symbol.asyncDispose]()
  await traffic
})

const flags = (calls = 5) => ['--url', cluster.url, '--tag', 'version=2', '--calls', `${calls}`]

test('drains and rolls back a canary that rejects its callers, and undrains it', async () => {
  const { code, stdout, stderr } = await runExecutable([
    'canary',
    ...flags(),
    '--json',
    ...rollback,
  ])
  expect(code, stderr).toBe(1)
  expect(JSON.parse(stdout)).toMatchObject({
    result: 'failed',
    reasons: [expect.stringContaining('shop/price')],
  })
  expect(stderr).toContain('undone\nRolled back')
  await expect.poll(() => canary.readiness().status).toBe('draining')

  const undrain = await nodosum(['undrain', 'shop-2', '--url', cluster.url])
  expect(undrain).toMatchObject({ code: 0, stdout: 'shop-2 accepts work\n' })
  expect(canary.readiness().status).toBe('ok')
})

test('exits with 2 and does not roll back without enough calls', async () => {
  const { code, stdout, stderr } = await runExecutable([
    'canary',
    ...flags(1e6),
    '--minutes',
    '0',
    ...rollback,
  ])
  expect(code).toBe(2)
  expect(stdout).toContain('fewer than --calls')
  expect(stderr).not.toContain('undone')
})

test('the standalone script rolls back the same canary', async () => {
  const script = join(import.meta.dirname, '../../../docs/deploy/canary.mjs')
  await expect(
    promisify(execFile)(process.execPath, [script, ...flags(), ...rollback]),
  ).rejects.toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/shop\/price.*undone/s),
  })
})
