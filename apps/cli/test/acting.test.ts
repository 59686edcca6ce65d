import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import type { ClusterReport } from '@nodosum/admin'
import { contract, request } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { adminUrlOf } from '../src/node-port.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { runExecutable, startNodosum } from './executable.ts'
import { nodosum } from './in-process.ts'

const stock = contract('stock', { count: request({ input: z.string(), output: z.string() }) })
const counted = Promise.withResolvers<string>()
const folder = mkdtempSync(join(tmpdir(), 'nodosum-cli-files-'))

let cluster: TestCluster
beforeAll(async () => {
  const applications = [stock.implement({ count: () => counted.promise })]
  cluster = await startCluster(3, { applications })
  await settled(cluster.nodes)
})
afterAll(async () => {
  await cluster[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

test('saves a CPU profile of another node to a private file', async () => {
  const argv = ['profile', '--node', 'shop-2', '--seconds', '0.2', '--url', cluster.url]
  const { code, stdout, stderr } = await runExecutable(argv, {}, folder)
  expect(code).toBe(0)
  expect(stdout).toMatch(/^shop-2\.[\dT-]+\.cpuprofile\n$/)
  expect(stderr).toContain(`npx speedscope ${stdout.trim()}`)
  const file = join(folder, stdout.trim())
  expect(JSON.parse(readFileSync(file, 'utf8'))).toHaveProperty('nodes')
  expect(statSync(file).mode & 0o077).toBe(0)
})

test('saves a heap profile and a support bundle', async () => {
  const heap = join(folder, 'heap')
  const argv = ['profile', '--heap', '--seconds', '0.2', '--output', heap, '--url', cluster.url]
  expect(await nodosum(argv)).toMatchObject({ code: 0, stdout: `${heap}\n` })
  expect(gunzipSync(readFileSync(heap)).length).toBeGreaterThan(0)

  const shown = await runExecutable(
    ['bundle', '--json', '--node', 'shop-3', '--url', cluster.url],
    {},
    folder,
  )
  const { file } = JSON.parse(shown.stdout)
  expect(readdirSync(folder)).toContain(file)
  const bundle = JSON.parse(gunzipSync(readFileSync(join(folder, file))).toString())
  expect(bundle).toMatchObject({ node: 'shop-3', cluster: { by: 'shop-3' } })
})

test('drains a node, and waits for its last request', async () => {
  const [first, second] = cluster.nodes
  const asked = first?.request(stock.count, 'tea', { to: 'shop-2', timeoutMs: 60_000 })
  const drain = startNodosum(['drain', 'shop-2', '--url', cluster.url])
  onTestFinished(() => void drain.kill())
  const exit = once(drain, 'exit')
  await expect.poll(() => second?.readiness().status).toBe('draining')
  const row = async () => {
    const answer = await fetch(`${cluster.url}/api/v1/members/shop-2`)
    return (await answer.json()) as ClusterReport['nodes'][string]
  }
  await expect.poll(row).toMatchObject({ state: 'draining', drain: { left: 1, isOver: false } })
  expect(drain.exitCode).toBeNull()
  counted.resolve('3')
  expect(await asked).toBe('3')
  expect(await exit).toEqual([0, null])
  expect(drain.text()).toBe('shop-2 has drained and can be stopped\n')
})

test('names the jobs and state entries that a drain could not hand over', async () => {
  await using lone = await startCluster(1, { dataDirectory: join(folder, 'data') })
  const node = lone.nodes[0] as TestCluster['nodes'][number]
  const carts = node.state('carts', keyedState({ load: () => 'tea', handover: z.string() }))
  node.application('carts').onMessage(() => undefined)
  await carts.use('ada', () => undefined)
  const notBefore = new Date(Date.now() + 3_600_000)
  await node.application('carts').send(node.id, 'remind', { guarantee: 'at-least-once', notBefore })

  const { code, stdout } = await nodosum(['drain', '--url', lone.url])
  expect(stdout.trimEnd().split('. ')).toEqual([
    'shop-1 has drained',
    'Jobs that wait until a node starts with its data directory: 1',
    'State entries that no other node took over: 1',
    'No other node accepts work for carts',
  ])
  expect(code).toBe(1)
})

test('drains the node at --url by default, and returns early with --no-wait', async () => {
  const { code, stdout } = await nodosum(['drain', '--no-wait', '--url', cluster.url])
  expect({ code, stdout }).toEqual({ code: 0, stdout: 'shop-1 is draining\n' })
  await expect.poll(() => cluster.nodes[0]?.readiness().status).toBe('draining')
})

test.each([
  [
    'on the queried machine',
    'http://127.0.0.1:6971',
    '127.0.0.1',
    '10.0.0.1',
    'http://127.0.0.1:6971/',
  ],
  ['on loopback of another machine', 'http://127.0.0.1:6970', '127.0.0.1', '10.0.0.2', null],
  ['on loopback, seen from outside', 'http://127.0.0.1:6971', '10.0.0.1', '10.0.0.1', null],
  ['on every address', 'https://0.0.0.0:6970', '127.0.0.1', '10.0.0.2', 'https://10.0.0.2:6970/'],
  ['on every IPv6 address', 'http://[::]:6970', '[::1]', 'fd00::2', 'http://[fd00::2]:6970/'],
  ['on a specific address', 'http://10.0.0.2:1', '10.0.0.1', '10.0.0.2', 'http://10.0.0.2:1/'],
  ['nowhere', null, '127.0.0.1', '10.0.0.1', null],
])('finds the admin port of a node %s', (_where, page, asked, host, found) => {
  const nodes = {
    a: { page: null, address: '10.0.0.1:6969' },
    b: { page, address: `${host}:6969` },
  }
  const report = { by: 'a', nodes } as unknown as ClusterReport
  expect(adminUrlOf(report, 'b', new URL(`http://${asked}:6970`))?.href ?? null).toBe(found)
})
