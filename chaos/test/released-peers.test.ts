/** Wire additions that only load triggers, against nodes of the second release. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Node, NodeOptions } from 'nodosum'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { failTcpDials } from '../../tools/test-support/src/failing-tcp.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { secondRelease } from '../src/releases.ts'
import { type Library, releasedLibrary, workspaceLibrary } from './guarantees/libraries.ts'

let released: Library
beforeAll(() => {
  requireAbilities('binding of QUIC')
  released = releasedLibrary(secondRelease)
}, 300_000)

/** Returns a function that starts nodes of one development cluster. Each node echoes requests. */
function newCluster(shared: Partial<NodeOptions> = {}) {
  const developmentDirectory = mkdtempSync(join(tmpdir(), 'nodosum-released-'))
  const nodes: Node[] = []
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.close()))
    rmSync(developmentDirectory, { recursive: true, force: true })
  })
  return async ({ nodosum }: Library, nodeId: string) => {
    const options = { profile: 'development', developmentDirectory, logLevel: 'error' } as const
    const node = await nodosum.createNode({ cluster: 'mixed', nodeId, ...options, ...shared })
    nodes.push(node)
    node.application('echo').onRequest((payload) => payload)
    return node
  }
}

const linkTo = (node: Node, peer: string) =>
  node.metrics().connections.connections.find((one) => one.peer === peer)

it('released nodes answer the encrypted Retry that a burst of dials gets', async () => {
  const start = newCluster({ transport: 'quic', connectAheadMax: 0 })
  const dialers: Node[] = []
  for (let index = 0; index < 16; index++) dialers.push(await start(released, `old-${index}`))
  const acceptor = await start(workspaceLibrary, 'new')
  const seesAcceptor = (node: Node) => node.application('echo').nodes().includes(acceptor.id)
  await expect.poll(() => dialers.every(seesAcceptor)).toBe(true)

  const replies = dialers.map((node) =>
    node.application('echo').request('new', 'tea', { timeoutMs: 30_000 }),
  )
  expect(await Promise.all(replies)).toEqual(dialers.map(() => 'tea'))
  // A dialer that ignored the Retry would time out and dial again.
  expect(dialers.map((node) => node.metrics().connections.counters.dialFailed)).toEqual(
    dialers.map(() => 0),
  )
  const quic = acceptor.metrics().connections.transports.find(({ kind }) => kind === 'quic')
  expect(quic?.counters.retries).toBeGreaterThan(0)
})

it('a busy link to a released node keeps its QUIC connection, while one between new nodes moves', async () => {
  const allowTcp = failTcpDials()
  const start = newCluster()
  // The lower id dials, so the new node is dialer on one link to a released node and acceptor on the other.
  const peers = [await start(released, 'a'), await start(released, 'z')]
  const [node, control] = [await start(workspaceLibrary, 'm'), await start(workspaceLibrary, 'n')]
  await expect.poll(() => node.application('echo').nodes().length).toBe(4)
  const payload = new Uint8Array(16_384)
  const call = (to: string) => node.application('echo').request(to, payload, { timeoutMs: 30_000 })
  const batch = () => Promise.all(['a', 'z', 'n'].flatMap((to) => [call(to), call(to)]))
  await batch()
  allowTcp()
  const before = peers.map(({ id }) => linkTo(node, id))

  for (let batchesAfterMove = 0; batchesAfterMove < 200; ) {
    await batch()
    if (linkTo(node, control.id)?.kind === 'h2') batchesAfterMove += 1
  }
  for (const [at, { id }] of peers.entries()) {
    expect(linkTo(node, id)).toMatchObject({ kind: 'quic', remote: before[at]?.remote })
  }
  const { stalled, movesFailed } = node.metrics().connections.counters
  expect({ stalled, movesFailed }).toEqual({ stalled: 0, movesFailed: 0 })
})

it('a node with an application named prototype and a released node read each other’s reports', async () => {
  const start = newCluster({ admin: { port: 0 } })
  const [old, node] = [await start(released, 'old'), await start(workspaceLibrary, 'new')]
  node.application('prototype').onRequest((payload) => payload)
  for (const { adminUrl } of [old, node]) {
    await expect
      .poll(async () => (await fetch(`${adminUrl}/api/v1/members`)).json())
      .toMatchObject({ old: { isAnswering: true }, new: { isAnswering: true } })
  }
})

it('a released node routes to an undrained node again, but cannot be undrained or count its calls', async () => {
  const start = newCluster({ admin: { port: 0 } })
  const [old, node] = [await start(released, 'old'), await start(workspaceLibrary, 'new')]
  const echo = old.application('echo')
  await expect.poll(() => echo.nodes()).toContain('new')
  await node.drain()
  await expect.poll(() => echo.nodes()).toEqual(['old'])
  await node.undrain()
  await expect.poll(() => echo.nodes()).toContain('new')
  expect(await echo.request('new', 'tea', { timeoutMs: 30_000 })).toBe('tea')

  const call = async (method: string, path: string) =>
    (await fetch(`${node.adminUrl}/api/v1/${path}`, { method })).json()
  await expect
    .poll(() => call('POST', 'members/old/undrain'))
    .toMatchObject({ code: 'ERR_NODOSUM_VERSION_INCOMPATIBLE' })
  await expect
    .poll(() => call('GET', 'canary?id=1&tag=version&value=2'))
    .toMatchObject({ unobserved: ['old (not supported by its version)'] })
})
