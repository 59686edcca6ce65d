// @module-tag ci
/** Ten misconfigurations, each diagnosed against a real cluster. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { silentLogger } from '@nodosum/kernel'
import { checkTcpPort } from '@nodosum/membership'
import { createNode, generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { type Conclusion, diagnose, type Finding } from 'nodosum/diagnosis'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { startNameServer } from '../../packages/discovery/test/name-server.ts'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import {
  requireAbilities,
  requireNamespaces,
  requirePrograms,
} from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import { certificateFor, cluster } from '../support/start-nodes.ts'

const day = 86_400_000
const gossipKeys = [generateGossipKey()]
const directory = mkdtempSync(join(tmpdir(), 'nodosum-diagnosis-'))
let node: Node
beforeAll(async () => {
  node = await createNode(
    await optionsOf('shop-1', { join: { alone: true }, logger: silentLogger }),
  )
  return async () => {
    await node.close()
    rmSync(directory, { recursive: true })
  }
})

async function optionsOf(name: string, changes: Partial<NodeOptions>): Promise<NodeOptions> {
  const identity = await certificateFor(name, directory)
  const listen = { host: '127.0.0.1', port: 0 }
  return { cluster, listen, identity, gossipKeys, ...changes }
}

/** Valid options for `shop-2`, with the given changes. */
function options(changes: Partial<NodeOptions> = {}): Promise<NodeOptions> {
  const discovery = { seeds: [`127.0.0.1:${node.address.port}`] }
  return optionsOf('shop-2', { discovery, ...changes })
}

async function findings(changes: Partial<NodeOptions> = {}): Promise<(Finding | Conclusion)[]> {
  const found: (Finding | Conclusion)[] = []
  for await (const finding of diagnose(await options(changes), undefined)) found.push(finding)
  return found
}

async function conclusion(changes: Partial<NodeOptions>): Promise<unknown> {
  return (await findings(changes)).at(-1)
}

/** The last line of `programs/diagnosed.ts`. */
async function conclusionOf(program: string, ...words: readonly string[]): Promise<unknown> {
  const { stdout, stderr } = await promisify(execFile)(program, words)
  const last = stdout.trim().split('\n').at(-1) ?? ''
  if (last === '') throw new Error(stderr)
  return JSON.parse(last)
}

const diagnosed = [
  process.execPath,
  ...[...packageFlags, join(import.meta.dirname, './diagnosed.ts')],
]

test('finds no problem in a healthy setup, and leaves the cluster unchanged', async () => {
  const found = await findings()
  expect(found.map(({ status }) => status)).not.toContain('problem')
  expect(found).toContainEqual({
    check: `shop-1 at 127.0.0.1:${node.address.port}`,
    status: 'ok',
    text: 'UDP and TCP get through, in both directions',
    cause: null,
    remedy: null,
  })
  expect(found.at(-1)).toMatchObject({
    status: 'ok',
    text: 'no connectivity problems found',
  })
  expect(node.members().map(({ nodeId }) => nodeId)).toEqual(['shop-1'])
})

test('a wrong gossip key', async () => {
  expect(await conclusion({ gossipKeys: [generateGossipKey()] })).toMatchObject({
    cause: 'wrong gossip key',
    text: expect.stringMatching(
      /shop-1 at .*: the peer uses gossip key \w{8}, but this node uses /,
    ),
  })
})

test('an expired certificate', async () => {
  const identity = await certificateFor('shop-2', directory, { wallMs: Date.now() - 30 * day })
  expect(await conclusion({ identity })).toMatchObject({
    cause: 'expired certificate',
    text: expect.stringContaining('renew it'),
  })
})

test('a CA from another cluster', async () => {
  const identity = await certificateFor('shop-2', join(directory, 'another'))
  expect(await conclusion({ identity })).toMatchObject({ cause: 'wrong CA' })
})

test('a wrong clock, detected through other nodes', async () => {
  requirePrograms('faketime')
  const words = ['-f', '+30d', ...diagnosed, JSON.stringify(await options())]
  expect(await conclusionOf('faketime', ...words)).toMatchObject({
    cause: 'wrong clock',
    text: expect.stringMatching(/the peer's clock is 30 days behind this machine's/),
  })
})

test('a name that still lists dead addresses', async () => {
  requireAbilities('loopback addresses beside 127.0.0.1')
  const hosts = ['127.0.0.2 shop.test', '127.0.0.3 shop.test']
  const server = await startNameServer({ hosts, ttlSeconds: 0 })
  const { port } = node.address
  const discovery = { dns: { name: 'shop.test', port, servers: [server.address] } }
  expect(await conclusion({ discovery })).toMatchObject({
    cause: 'addresses without a node',
    text: expect.stringMatching(/127\.0\.0\.2:.* A and AAAA of shop\.test/),
  })
  // One live address is enough.
  await server.setHosts([...hosts, '127.0.0.1 shop.test'])
  expect(await conclusion({ discovery })).toMatchObject({
    status: 'ok',
    text: expect.stringMatching(
      /no connectivity problems found; no node responds at 127\.0\.0\.[23]:/,
    ),
  })
})

test('a founder that has not started', async () => {
  const [port = 0, silent = 0] = await freePorts(2)
  const join = { expect: 3, timeoutMs: 60_000 }
  const stop = new AbortController()
  const founder = createNode(
    await optionsOf('shop-3', {
      join,
      listen: { host: '127.0.0.1', port },
      discovery: { seeds: [`127.0.0.1:${silent}`] },
      signal: stop.signal,
      logger: silentLogger,
    }),
  ).catch((error: unknown) => error)
  const isOpen = async () =>
    (await checkTcpPort({ host: '127.0.0.1', port }, stop.signal)) === 'open'
  await vi.waitUntil(isOpen, { timeout: patienceMs })
  const discovery = { seeds: [`127.0.0.1:${port}`, `127.0.0.1:${silent}`] }
  expect(await conclusion({ join, discovery })).toMatchObject({
    cause: 'missing founders',
    text: `join.expect is 3, but only 2 nodes are up: shop-2, shop-3; no node responds at 127.0.0.1:${silent}`,
  })
  stop.abort()
  expect(await founder).toMatchObject({ code: 'ERR_NODOSUM_CANCELLED' })
})

test('a port in use by another program', async () => {
  const server = createServer((socket) => void socket.on('error', () => undefined))
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const { port } = server.address() as { port: number }
  expect(await conclusion({ listen: { host: '127.0.0.1', port } })).toMatchObject({
    cause: 'taken port',
    text: `127.0.0.1:${port} is in use by another program`,
  })
})

test.each([
  ['blocked UDP', 'udp dport 7001 drop'],
  // Blocks only traffic toward the diagnosing node.
  ['blocked UDP', 'udp dport 7002 drop'],
  ['blocked TCP', 'tcp dport 7001 drop'],
  ['only small packets pass', 'meta length > 1000 drop'],
])('%s: %s', async (cause, rules) => {
  requireNamespaces('network')
  const at = (port: number) => ({ listen: { host: '127.0.0.1', port } })
  const first = await optionsOf('shop-1', { ...at(7_001), join: { alone: true } })
  const own = await options({ ...at(7_002), discovery: { seeds: ['127.0.0.1:7001'] } })
  const plans = [JSON.stringify(own), JSON.stringify(first)]
  const alone = ['--map-root-user', '--net', '--']
  expect(await conclusionOf('unshare', ...alone, ...diagnosed, ...plans, rules)).toMatchObject({
    cause,
  })
})
