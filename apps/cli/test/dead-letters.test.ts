import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { contract, message } from 'nodosum'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const shop = contract('shop', { placed: message({ payload: z.object({ sku: z.string() }) }) })
const folder = mkdtempSync(join(tmpdir(), 'nodosum-cli-letters-'))
const handled: string[] = []
let isBroken = true

let cluster: TestCluster
const ids: string[] = []
const run = (...argv: string[]) => nodosum(['dead-letters', ...argv, '--url', cluster.url])

beforeAll(async () => {
  const placed = async ({ sku }: { sku: string }): Promise<void> => {
    if (isBroken) throw new Error('no such product')
    handled.push(sku)
  }
  const applications = [shop.implement({ placed })]
  cluster = await startCluster(1, { applications, dataDirectory: join(folder, 'data') })
  const [node] = cluster.nodes
  const options = { guarantee: 'at-least-once', deliveriesMax: 1 } as const
  for (const sku of ['tea', 'milk']) {
    ids.push(String(await node?.send(shop.placed, { sku }, options)))
  }
  await vi.waitUntil(() => node?.metrics().stored?.dead === 2, { timeout: patienceMs })
})
afterAll(async () => {
  await cluster[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

test('lists dead letters and shows one with its payload', async () => {
  const { code, stdout } = await run('list')
  expect(code).toBe(0)
  expect(stdout).toMatch(/^FAILED +NODE +ID +TARGET +ATTEMPTS +ERROR\n/)
  expect(stdout).toMatch(new RegExp(`shop-1 +${ids[0]} +shop/placed +1 .*no such product`))
  const shown = await run('show', ids[1] ?? '')
  expect(shown.stdout).toContain('"sku": "milk"')
  const none = await run('show', 'none')
  expect(none).toMatchObject({ code: 1, stderr: 'Dead letter none was not found on any node\n' })
})

test('failed jobs count as sent and as failures, not as delivered, and are one event', async () => {
  const output = async (command: string) => (await nodosum([command, '--url', cluster.url])).stdout
  expect(await output('applications')).toMatch(/JOBS\/MESSAGES.*\n.*shop +2 +2 +2 handler errors/)
  expect(cluster.nodes[0]?.metrics().applications.shop).toMatchObject({ delivered: 0, inFlight: 0 })
  await expect
    .poll(async () => (await output('events')).match(/shop\/placed.*/g))
    .toEqual([
      expect.stringMatching(/^shop\/placed failed on shop-1: Error \(2 times\), last at [\d:]{8}$/),
    ])
})

test('exports dead letters as JSON lines to a private file', async () => {
  const file = join(folder, 'letters.ndjson')
  const { code, stderr } = await run('export', '--method', 'placed', '--output', file)
  expect({ code, stderr }).toEqual({ code: 0, stderr: `Exported 2 dead letters to ${file}\n` })
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n')
  expect(lines.map((line) => JSON.parse(line).payload)).toEqual([{ sku: 'tea' }, { sku: 'milk' }])
  expect(statSync(file).mode & 0o777).toBe(0o600)
})

test("backs up a running node's messages to a file that another node can open", async () => {
  const file = join(folder, 'restored', 'messages.db')
  mkdirSync(join(folder, 'restored'))
  const { code, stdout } = await nodosum(['backup', '--output', file, '--url', cluster.url])
  expect({ code, stdout }).toEqual({ code: 0, stdout: `${file}\n` })
  expect(statSync(file).mode & 0o777).toBe(0o600)
  // The node removes its copy after it has sent the last byte.
  await expect
    .poll(() => readdirSync(join(folder, 'data')).filter((name) => name.endsWith('.tmp')))
    .toEqual([])
  const options = { dataDirectory: join(folder, 'restored') }
  await using other = await startCluster(1, { cluster: 'other', ...options })
  const letters = (await other.nodes[0]?.deadLetters.list()) ?? []
  expect(letters.map(({ messageId }) => messageId)).toEqual(ids)
})

test('replays and purges selected dead letters, and counts them in a dry run', async () => {
  isBroken = false
  expect(await run('purge')).toMatchObject({ code: 64, stdout: '' })
  const old = await run('purge', '--older-than', '2h', '--dry-run')
  expect(old.stdout).toBe('0 jobs would be deleted\n')
  const dry = await run('replay', '--dry-run')
  expect(dry.stdout).toBe('2 jobs would be replayed\n')
  expect(await run('replay', ids[0] ?? '')).toMatchObject({
    code: 0,
    stdout: '1 job replayed\n',
  })
  await expect.poll(() => handled).toEqual(['tea'])
  expect((await run('purge', '--all', '--yes')).stdout).toBe('1 job deleted\n')
  expect((await run('list')).stdout).toBe('No dead letters.\n')
})
