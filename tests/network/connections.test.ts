// @module-tag ci
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { describe, expect, it, onTestFinished } from 'vitest'
import { statusIgnoringLoad } from '../../tools/test-support/src/machine-load.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { ready, startMember } from '../support/member-process.ts'
import { certificateFor, cluster, scratch, startNode, until } from '../support/start-nodes.ts'

type Pool = NonNullable<NonNullable<NodeOptions['layers']>['pool']>

/** Starts two connected development nodes that run `work`. */
async function startPair(
  options: Partial<NodeOptions> = {},
  pool: Pool = {},
): Promise<[a: Node, b: Node]> {
  const developmentDirectory = scratch()
  const start = (nodeId: string): Promise<Node> =>
    startNode({
      nodeId,
      profile: 'development',
      developmentDirectory,
      layers: { pool },
      ...options,
    })
  const nodes = [await start('a'), await start('b')] as [Node, Node]
  for (const node of nodes) node.application('work').onRequest((payload) => payload)
  await settled(nodes)
  await until(() => nodes.every((node) => node.application('work').nodes().length === 2))
  return nodes
}

const kinds = (node: Node): string[] => connections(node).map(({ kind }) => kind)

function connections(node: Node): ReturnType<Node['metrics']>['connections']['connections'] {
  return node.metrics().connections.connections
}

function transportHealth(node: Node): { status: string; detail: string } | undefined {
  return node.health().checks.find(({ name }) => name === 'transport')
}

describe('the transport of a node', () => {
  it('is HTTP/2 by default, with QUIC on the same UDP port number, and members know both', async () => {
    requireAbilities('binding of QUIC')
    const [a, b] = await startPair()
    expect(await a.application('work').request('b', 'tea')).toBe('tea')
    expect([kinds(a), kinds(b)]).toEqual([['h2'], ['h2']])
    const { transports } = a.metrics().connections
    expect(transports.map(({ kind, listening }) => [kind, listening?.port])).toEqual([
      ['quic', a.address.port],
      ['h2', a.address.port],
    ])
    const record = b.members().find(({ nodeId }) => nodeId === 'a')
    expect(record?.addresses).toMatchObject([{ udpPort: a.address.port, tcpPort: a.address.port }])
    expect(transportHealth(a)).toMatchObject({ status: 'ok' })
  })

  it.each(['h2', 'quic'] as const)('is %s when configured', async (transport) => {
    if (transport === 'quic') requireAbilities('binding of QUIC')
    const [a, b] = await startPair({ transport })
    expect(await a.application('work').request('b', 'tea')).toBe('tea')
    expect(await b.application('work').request('a', 'tea')).toBe('tea')
    expect([kinds(a), kinds(b)]).toEqual([[transport], [transport]])
    expect(transportHealth(a)).toMatchObject({ status: 'ok' })
  })

  it('is shared by all applications of both nodes, in both directions', async () => {
    const [a, b] = await startPair()
    for (const id of ['one', 'two', 'three']) {
      a.application(id).onRequest((payload) => payload)
      b.application(id).onRequest((payload) => payload)
    }
    await until(() => [a, b].every((node) => node.application('three').nodes().length === 2))
    const replies = ['one', 'two', 'three'].flatMap((id) => [
      a.application(id).request('b', id),
      b.application(id).request('a', id),
    ])
    expect(await Promise.all(replies)).toEqual(['one', 'one', 'two', 'two', 'three', 'three'])
    expect([connections(a).length, connections(b).length]).toEqual([1, 1])
  })

  it('fails to listen with a clear error when the TCP port is in use', async () => {
    const first = await startNode({
      nodeId: 'a',
      profile: 'development',
      developmentDirectory: scratch(),
    })
    const { port } = first.address
    await first.close()
    const holder = createServer().listen(port, '127.0.0.1')
    await new Promise((resolve) => holder.once('listening', resolve))
    onTestFinished(() => void holder.close())
    const listen = { host: '127.0.0.1', port }
    const developmentDirectory = scratch()
    await expect(
      startNode({ nodeId: 'a', profile: 'development', developmentDirectory, listen }),
    ).rejects.toMatchObject({ code: 'ERR_NODOSUM_LISTEN_FAILED' })
  })
})

describe('a machine without the QUIC binding', () => {
  it('runs a node over HTTP/2, which that node reports and its peer does not mind', async () => {
    requireAbilities('binding of QUIC')
    const developmentDirectory = scratch()
    const shared = { cluster, profile: 'development', developmentDirectory } as const
    const other = startMember({ ...shared, nodeId: 'b' }, 'without-quic.ts')
    await ready(other)
    const a = await startNode({ nodeId: 'a', ...shared })
    expect(other.facts).toContainEqual({
      warning: 'transport.unavailable',
      message: expect.stringMatching(/this node uses HTTP\/2 only: .*no binary of @matrixai/),
    })
    a.application('work').onRequest((payload) => payload)
    await until(() => a.application('work').nodes().length === 2)
    expect(await a.application('work').request('b', 'tea', { timeoutMs: 20_000 })).toMatchObject({
      payload: 'tea',
      transport: {
        status: 'ok',
        detail: expect.stringContaining('HTTP/2 only: QUIC is not available'),
      },
    })
    expect(kinds(a)).toEqual(['h2'])
    expect(a.metrics().connections.counters.fellBack).toBe(0)
    expect(transportHealth(a)).toMatchObject({ status: 'ok' })
  })

  it('fails to start a node that requires QUIC', async () => {
    const options = {
      cluster,
      nodeId: 'a',
      profile: 'development',
      developmentDirectory: scratch(),
      transport: 'quic',
    }
    const member = startMember(options, 'without-quic.ts')
    await until(() => member.facts.length > 0)
    expect(member.facts).toEqual([{ rejected: 'ERR_NODOSUM_TRANSPORT_UNAVAILABLE' }])
    expect(await member.ended).toBe('exit 0')
  })
})

describe('a node at its connection limit', () => {
  for (const transport of ['quic', 'h2'] as const) {
    it(`rejects new peers with a code while its connections are in use, and accepts them later: ${transport}`, async () => {
      const developmentDirectory = scratch()
      const start = (nodeId: string, pool: Pool = {}): Promise<Node> =>
        startNode({
          nodeId,
          profile: 'development',
          developmentDirectory,
          transport,
          layers: { pool: { backoffBaseMs: 50, backoffMaxMs: 100, ...pool } },
        })
      const a = await start('a', { connectionsMax: 1 })
      const b = await start('b')
      let release: () => void = () => undefined
      const held = new Promise<void>((resolve) => {
        release = resolve
      })
      const work = a.application('work').onRequest(() => held)
      await until(() => b.application('work').nodes().length === 1)
      // Node a accepts only one connection, and both nodes may have dialed.
      await until(() => [a, b].every((node) => node.metrics().sessions === 1))
      const busy = b.application('work').request('a', 1, { timeoutMs: 60_000 })
      busy.catch(() => undefined)
      await until(() => a.metrics().applications.work?.received === 1)
      const c = await start('c')
      await until(() => c.application('work').nodes().length === 1)
      const refused = c.application('work').request('a', 2, { timeoutMs: 1_500 })
      await expect(refused).rejects.toMatchObject({
        code: 'ERR_NODOSUM_LIMIT_CONNECTIONS',
        retryable: true,
      })
      expect(c.metrics().connections.breakers).toMatchObject([
        { peer: 'a', lastError: 'ERR_NODOSUM_LIMIT_CONNECTIONS' },
      ])
      expect(transportHealth(c)?.detail).toContain('a (ERR_NODOSUM_LIMIT_CONNECTIONS)')
      expect(connections(a).map(({ peer }) => peer)).toEqual(['b'])
      release()
      await busy
      expect(work.nodes()).toEqual(['a'])
      await c.application('work').request('a', 3, { timeoutMs: 10_000 })
      expect(connections(a).map(({ peer }) => peer)).toEqual(['c'])
      expect(a.metrics().connections.counters.closedForRoom).toBeGreaterThan(0)
    })

    it(`fails no call, alone or with more peers at once than it may connect to: ${transport}`, async () => {
      const shared = { profile: 'development', developmentDirectory: scratch(), transport } as const
      const ids = ['a', 'b', 'c', 'd', 'e', 'f']
      const nodes: Node[] = []
      for (const nodeId of ids) {
        const node = await startNode({ ...shared, nodeId, layers: { pool: { connectionsMax: 3 } } })
        node
          .application('work')
          .onRequest(() => nodeId)
          .onMessage(() => undefined)
        nodes.push(node)
      }
      const works = nodes.map((node) => node.application('work'))
      await until(() => works.every((work) => work.nodes().length === ids.length))
      const options = { timeoutMs: 20_000 }
      for (const work of works)
        for (const id of ids) expect(await work.request(id, null, options)).toBe(id)
      for (const work of works.slice(0, 2)) {
        expect(await Promise.all(ids.map((id) => work.request(id, null, options)))).toEqual(ids)
        await Promise.all(ids.map((id) => work.send(id, null, { ...options, confirm: 'handled' })))
      }
      await Promise.all(works.map((work) => work.request('f', null, options)))
      for (const node of nodes) expect(connections(node).length).toBeLessThanOrEqual(3)
    })
  }
})

describe('a connection whose peer stalls', () => {
  for (const transport of ['quic', 'h2'] as const) {
    it(`is replaced long before the silence timeout: ${transport}`, async () => {
      const developmentDirectory = scratch()
      const shared = { cluster, profile: 'development', developmentDirectory, transport } as const
      const pool = { pingMs: 100, sweepMs: 50, stallTimeoutMs: 1_000 }
      // Otherwise membership could declare the peer failed first, as on a busy machine, where late timers count less.
      const membership = { suspicionMinMs: 60_000 }
      const a = await startNode({ nodeId: 'a', ...shared, layers: { pool, membership } })
      const other = startMember({ nodeId: 'b', ...shared })
      await ready(other)
      await until(() => a.application('work').nodes().length === 1)
      expect(await a.application('work').request('b', 1)).toBe(1)
      await until(() => (connections(a)[0]?.pings.answered ?? 0) > 0)
      other.kill('SIGSTOP')
      await until(() => a.metrics().connections.counters.stalled > 0)
      other.kill('SIGCONT')
      const reply = a.application('work').request('b', 2, { timeoutMs: 30_000, idempotent: true })
      expect(await reply).toBe(2)
      await until(() => connections(a).length === 1)
      expect(connections(a)[0]?.pings.unanswered).toBe(0)
    })
  }
})

describe('an idle connection', () => {
  it('closes, and the next message opens one again', async () => {
    const [a, b] = await startPair({}, { idleTimeoutMs: 1_000, sweepMs: 50 })
    const work = a.application('work')
    expect(await work.request('b', 1)).toBe(1)
    for (let round = 2; round < 4; round++) {
      await until(() => [a, b].every((node) => node.metrics().sessions === 0))
      await until(() => [a, b].every((node) => connections(node).length === 0))
      expect([statusIgnoringLoad(a), statusIgnoringLoad(b)]).toEqual(['ok', 'ok'])
      const sender = round % 2 === 0 ? a : b
      const target = round % 2 === 0 ? 'b' : 'a'
      expect(await sender.application('work').request(target, round)).toBe(round)
    }
    const closed = [a, b].map((node) => node.metrics().connections.counters.closedIdle)
    expect(closed.reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(2)
  })
})

describe('reloaded certificates', () => {
  /** Starts two nodes with certificate files. */
  async function withFiles(transport: 'auto' | 'quic' | 'h2' = 'auto'): Promise<{
    a: Node
    b: Node
    renew: (nodeId: string) => Promise<string>
  }> {
    const directory = scratch()
    const files = (nodeId: string): [string, string, string] => [
      join(directory, `${nodeId}.pem`),
      join(directory, `${nodeId}-key.pem`),
      join(directory, `${nodeId}-ca.pem`),
    ]
    const renew = async (nodeId: string): Promise<string> => {
      const { certificate, key, ca } = await certificateFor(nodeId, directory)
      const [certificateFile, keyFile, caFile] = files(nodeId)
      writeFileSync(certificateFile, certificate)
      writeFileSync(keyFile, key)
      writeFileSync(caFile, ca)
      return certificateFile
    }
    const gossipKeys = [generateGossipKey()]
    const start = async (nodeId: string, seeds: string[]): Promise<Node> => {
      await renew(nodeId)
      const [certificateFile, keyFile, caFile] = files(nodeId)
      return await startNode({
        nodeId,
        listen: { host: '127.0.0.1', port: 0 },
        join: { alone: seeds.length === 0, timeoutMs: 20_000 },
        discovery: { seeds },
        identity: { certificateFile, keyFile, caFile },
        gossipKeys,
        transport,
        layers: { pool: { sweepMs: 20, replaceRetryMs: 20 } },
      })
    }
    const a = await start('a', [])
    const b = await start('b', [`127.0.0.1:${a.address.port}`])
    for (const node of [a, b]) node.application('work').onMessage(() => undefined)
    await settled([a, b])
    await until(() => [a, b].every((node) => node.application('work').nodes().length === 2))
    return { a, b, renew }
  }

  /** A connection has no fingerprint until its handshake completes. */
  const fingerprints = (node: Node): string[] =>
    node
      .metrics()
      .connections.transports.flatMap((transport) => transport.connections)
      .flatMap(({ peer }) => peer?.fingerprint ?? [])

  it.each(['quic', 'h2'] as const)(
    'apply to every connection without message loss when both ends reload at once under two-way traffic: %s',
    async (transport) => {
      const { a, b, renew } = await withFiles(transport)
      await a.application('work').send('b', 0, { confirm: 'handled' })
      const before = [...fingerprints(a), ...fingerprints(b)]
      let isOver = false
      const sent = { a: 0, b: 0 }
      const keepSending = async (from: Node, to: 'a' | 'b'): Promise<void> => {
        while (!isOver) {
          await from.application('work').send(to, sent[to], { confirm: 'handled' })
          sent[to] += 1
        }
      }
      const sending = Promise.all([keepSending(a, 'b'), keepSending(b, 'a')])
      for (let reload = 1; reload <= 4; reload++) {
        await Promise.all([renew('a'), renew('b')])
        await Promise.all([a.reloadCertificates(), b.reloadCertificates()])
        const { a: toA, b: toB } = { ...sent }
        await until(
          () =>
            [a, b].every((node) => {
              const all = connections(node)
              return all.length === 1 && all.every(({ credentials }) => credentials >= reload)
            }) &&
            sent.a > toA + 20 &&
            sent.b > toB + 20,
        )
        const now = [...fingerprints(a), ...fingerprints(b)]
        expect(now.filter((fingerprint) => before.includes(fingerprint))).toEqual([])
        before.push(...now)
      }
      isOver = true
      await sending
      for (const node of [a, b]) {
        const { accepted, delivered, unknown } = node.metrics().applications.work ?? {}
        expect([unknown, delivered]).toEqual([0, accepted])
      }
      const counters = [a, b].map((node) => node.metrics().connections.counters)
      // The same end always replaces the connection.
      const replaced = counters.map((each) => each.replaced)
      expect(Math.max(...replaced)).toBeGreaterThanOrEqual(4)
      expect(Math.min(...replaced)).toBe(0)
      expect(new Set([...kinds(a), ...kinds(b)])).toEqual(new Set([transport]))
    },
  )

  it('are presented by both the dialing and the accepting end', async () => {
    const { a, b, renew } = await withFiles('h2')
    await a.application('work').send('b', 0, { confirm: 'handled' })
    const before = [...fingerprints(a), ...fingerprints(b)]
    // Reload one end at a time, and check that its peer sees the new certificate.
    for (const [node, id, other] of [
      [a, 'a', b],
      [b, 'b', a],
    ] as const) {
      await renew(id)
      await node.reloadCertificates()
      await until(() => {
        const now = fingerprints(other)
        return now.length === 1 && now.every((fingerprint) => !before.includes(fingerprint))
      })
    }
    await b.application('work').send('a', 1, { confirm: 'handled' })
    expect(kinds(a)).toEqual(['h2'])
  })

  it('are rejected without any effect if they are invalid', async () => {
    const { a, b, renew } = await withFiles()
    const file = await renew('a')
    writeFileSync(file, 'no certificate')
    await expect(a.reloadCertificates()).rejects.toMatchObject({
      code: 'ERR_NODOSUM_CONFIG_INVALID',
    })
    const stranger = await certificateFor('c', scratch())
    await expect(a.reloadCertificates(stranger)).rejects.toMatchObject({
      code: 'ERR_NODOSUM_IDENTITY_MISMATCH',
    })
    expect(a.metrics().connections.counters.credentialsReloaded).toBe(0)
    await b.application('work').send('a', 1, { confirm: 'handled' })
  })

  it('are shown in the health of the node', async () => {
    const { a } = await withFiles()
    const day = 86_400_000
    const shorter = await certificateFor('a', scratch(), { wallMs: Date.now() - 6.5 * day })
    await a.reloadCertificates(shorter)
    const check = a.health().checks.find(({ name }) => name === 'certificate')
    expect(check?.status).toBe('degraded')
    await a.close()
    await expect(a.reloadCertificates(shorter)).rejects.toMatchObject({
      code: 'ERR_NODOSUM_SHUT_DOWN',
    })
  })
})
