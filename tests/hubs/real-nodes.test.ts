// @module-tag ci
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { NodosumError } from '@nodosum/kernel'
import { ConnectionPool } from '@nodosum/transport'
import { generateSecret, type Node, type NodeOptions } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'
import { hubsOf, peersOf, viaOf } from './hub-cluster.ts'

type Options = Omit<NodeOptions, 'cluster'>

/** Starts nodes with one secret, one after the other. By default, only those named as hubs may be one. */
function withSecret(shared: Options = {}) {
  const secret = generateSecret()
  const seeds: string[] = []
  return async (nodeId: string, own: Options = {}) => {
    const node = await startNode({
      nodeId,
      secret,
      hubs: true,
      relay: nodeId.startsWith('hub'),
      listen: { host: '127.0.0.1', port: 0 },
      ...(seeds.length === 0 ? { join: { alone: true } } : { discovery: { seeds: [...seeds] } }),
      ...shared,
      ...own,
    })
    if (own.client === true) return node
    seeds.push(`127.0.0.1:${node.address.port}`)
    node.application('echo').onRequest((payload) => payload)
    return node
  }
}

async function echo(from: Node, to: Node, payload: unknown = 'tea'): Promise<unknown> {
  await until(() => from.application('echo').nodes().includes(to.id))
  return await from.application('echo').request(to.id, payload, { timeoutMs: patienceMs })
}

it.each(['h2', 'quic'] as const)(
  'over %s, two nodes call each other through a hub, and through the other when it closes',
  async (transport) => {
    if (transport === 'quic') requireAbilities('binding of QUIC')
    const start = withSecret({ transport })
    const hubs = [await start('hub-1'), await start('hub-2')]
    const [a, b] = [await start('a'), await start('b')]
    await settled([...hubs, a, b])
    await until(() => [a, b].every((node) => peersOf(node).length === 2))
    const large = 'tea'.repeat(100_000)
    expect([(await echo(a, b, large)) === large, await echo(b, a)]).toEqual([true, 'tea'])
    expect(a.metrics().connections.connections.map(({ kind }) => kind)).toEqual([
      transport,
      transport,
    ])
    const [used, other] = (viaOf(a, b) === 'hub-1' ? hubs : hubs.toReversed()) as [Node, Node]
    expect(hubsOf(used).forwardedBytes).toBeGreaterThan(2 * large.length)

    const [arrived, reply] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()]
    const handler = vi.fn(() => {
      arrived.resolve()
      return reply.promise
    })
    b.application('slow').onRequest(handler)
    await until(() => a.application('slow').nodes().length === 1)
    const call = a.application('slow').request(b.id, null, { timeoutMs: patienceMs })
    await arrived.promise
    await used.close()
    reply.resolve('done')
    expect([await call, handler.mock.calls.length, viaOf(a, b)]).toEqual(['done', 1, other.id])
  },
)

it('a client accepts the option, and dials the members itself', async () => {
  const start = withSecret()
  const [hub, a] = [await start('hub-1'), await start('a')]
  const client = await start('script', { client: true })
  expect([await echo(client, a), await echo(client, hub)]).toEqual(['tea', 'tea'])
  expect([client.metrics().hubs, peersOf(client).sort()]).toEqual([undefined, ['a', 'hub-1']])
})

it('the development profile has hubs too', async () => {
  const shared = { profile: 'development', developmentDirectory: scratch(), hubs: true } as const
  const start = (nodeId: string) => startNode({ ...shared, nodeId, relay: nodeId === 'hub' })
  const [hub, a, b] = [await start('hub'), await start('a'), await start('b')]
  await settled([hub, a, b])
  b.application('echo').onRequest((payload) => payload)
  expect([await echo(a, b), viaOf(a, b)]).toEqual(['tea', 'hub'])
})

it('a member behind a firewall is relayed with its own TLS, by a node that otherwise uses hubs', async () => {
  const { dial } = ConnectionPool.prototype
  const listen = vi.spyOn(ConnectionPool.prototype, 'listen')
  const directPools = new Map<unknown, string>()
  const starting = { id: '', pools: 0 }
  // A node's first pool is the direct one. The firewall lets `walled` reach only `c`.
  const firewall = vi.spyOn(ConnectionPool.prototype, 'dial')
  firewall.mockImplementation(function (this: ConnectionPool, peer, options) {
    directPools.set(listen.mock.contexts[starting.pools], starting.id)
    const ends = [directPools.get(this), peer]
    if (!directPools.has(this) || !ends.includes('walled') || ends.includes('c'))
      return dial.call(this, peer, options)
    return Promise.reject(new NodosumError('ERR_NODOSUM_CONNECT_TIMEOUT', 'a firewall'))
  })
  onTestFinished(() => void vi.restoreAllMocks())
  const startOne = withSecret({ transport: 'h2' })
  const start = (id: string, own: Options = {}) => {
    directPools.set(listen.mock.contexts[starting.pools], starting.id)
    Object.assign(starting, { id, pools: listen.mock.contexts.length })
    return startOne(id, own)
  }
  // These two have lower hashes than c, which may relay but so is no hub.
  const hubs = [await start('hub-1'), await start('hub-5')]
  const [a, c] = [await start('a'), await start('c', { relay: true })]
  await settled([...hubs, a, c])
  expect([await echo(c, a), hubsOf(c).isHub, typeof viaOf(c, a)]).toEqual(['tea', false, 'string'])
  const walled = await start('walled', { hubs: false })
  await settled([...hubs, a, c, walled])

  expect([await echo(walled, a), await echo(a, walled)]).toEqual(['tea', 'tea'])
  // Only a pool of connections with their own handshake reports a relayed route.
  const route = a.metrics().relays.relayed.find(({ peer }) => peer === 'walled')
  expect(route?.via).toContain('c')
  expect(viaOf(a, walled)).toBeUndefined()
})

it('a process with hubs exits by itself after close', async () => {
  const program = join(import.meta.dirname, '../support/programs/closing-hubs.ts')
  const flags = [...packageFlags, program, scratch()]
  const { stdout } = await promisify(execFile)(process.execPath, flags, { timeout: patienceMs })
  expect(stdout).toBe('closed')
})
