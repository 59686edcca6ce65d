// @module-tag ci
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isNodosumError } from '@nodosum/kernel'
import { generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it } from 'vitest'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { ready, startMember } from '../support/member-process.ts'
import { certificateFor, cluster, scratch, startNode, until } from '../support/start-nodes.ts'

type Plain = Omit<NodeOptions, 'cluster'>

/** Builds the options for a cluster with this gossip key. The first node forms it alone. */
async function buildOptions(names: readonly string[], key: string): Promise<Plain[]> {
  const directory = scratch()
  const ports = await freePorts(names.length)
  return await Promise.all(
    names.map(async (nodeId, at) => ({
      nodeId,
      identity: await certificateFor(nodeId, directory),
      listen: { host: '127.0.0.1', port: ports[at] as number },
      gossipKeys: [key],
      discovery: { seeds: [`127.0.0.1:${ports[0]}`, `127.0.0.1:${ports[1] ?? ports[0]}`] },
      join: { alone: at === 0 },
      dataDirectory: join(directory, nodeId),
    })),
  )
}

async function startAll(given: readonly Plain[]): Promise<Node[]> {
  const nodes: Node[] = []
  for (const plan of given) nodes.push(await startNode(plan))
  await settled(nodes)
  return nodes
}

const shown = (node: Node): string => JSON.stringify(node.gossipKeys.list())
const inUseOf = (node: Node): string => node.gossipKeys.list()[0]?.id ?? ''
const only = (id: string): string => JSON.stringify([{ id, inUse: true }])

/** Generates continuous load from every node. `stop` resolves with the results. */
function startLoad(nodes: readonly Node[]): {
  stop(): Promise<{ asked: number; failed: string[] }>
} {
  for (const node of nodes) node.application('work').onRequest((payload) => payload)
  const failed: string[] = []
  let asked = 0
  let isOver = false
  const ask = async (from: Node): Promise<void> => {
    while (!isOver) {
      for (const to of nodes) {
        asked += 1
        const reply = await from
          .application('work')
          .request(to.id, asked)
          .catch((error: unknown) => {
            failed.push(isNodosumError(error) ? error.code : String(error))
          })
        if (reply === undefined && failed.length === 0) failed.push('no reply')
      }
      await new Promise((resolve) => setImmediate(resolve))
    }
  }
  const running = nodes.map((node) => ask(node))
  return {
    stop: async () => {
      isOver = true
      await Promise.all(running)
      return { asked, failed }
    },
  }
}

function deaths(nodes: readonly Node[]): string[] {
  const seen: string[] = []
  for (const node of nodes) {
    node.on('member', ({ kind, member }) => {
      if (kind === 'suspect' || kind === 'failed') seen.push(`${node.id}: ${member.nodeId} ${kind}`)
    })
  }
  return seen
}

describe('the gossip keys of a cluster', () => {
  it('are rotated under load: all members confirm, none fails, and no message is lost', async () => {
    const nodes = await startAll(await buildOptions(['a', 'b', 'c'], generateGossipKey()))
    const [a, b, c] = nodes as [Node, Node, Node]
    const old = inUseOf(a)
    const dead = deaths(nodes)
    const busy = startLoad(nodes)
    const everybody = { acknowledged: ['a', 'b', 'c'], missing: [] }

    const { keyId, ...installed } = await a.gossipKeys.install(generateGossipKey())
    expect(installed).toEqual(everybody)
    expect(nodes.map(inUseOf)).toEqual([old, old, old])
    expect(await b.gossipKeys.use(keyId)).toEqual({ keyId, ...everybody })
    expect(nodes.map(inUseOf)).toEqual([keyId, keyId, keyId])
    expect(await c.gossipKeys.remove(old)).toEqual({ keyId: old, ...everybody })
    expect(nodes.map(shown)).toEqual(nodes.map(() => only(keyId)))

    const opened = nodes.map((node) => node.metrics().gossip.opened)
    await until(() =>
      nodes.every((node, at) => node.metrics().gossip.opened > (opened[at] ?? 0) + 8),
    )
    const { asked, failed } = await busy.stop()
    expect(asked).toBeGreaterThan(50)
    expect([failed, dead]).toEqual([[], []])
    expect(nodes.map((node) => node.metrics().gossip.refused.unknownKey)).toEqual([0, 0, 0])
  })

  it('can be rotated repeatedly, and each step is idempotent', async () => {
    const [a, b] = (await startAll(await buildOptions(['a', 'b'], generateGossipKey()))) as [
      Node,
      Node,
    ]
    const old = inUseOf(a)
    const key = generateGossipKey()
    const { keyId } = await a.gossipKeys.install(key)
    for (const node of [a, b, a]) {
      expect(await node.gossipKeys.install(key)).toMatchObject({ acknowledged: ['a', 'b'] })
    }
    for (const node of [b, a]) {
      expect(await node.gossipKeys.use(keyId)).toMatchObject({ acknowledged: ['a', 'b'] })
    }
    for (const node of [a, b]) {
      expect(await node.gossipKeys.remove(old)).toMatchObject({ acknowledged: ['a', 'b'] })
    }
    expect([shown(a), shown(b)]).toEqual([only(keyId), only(keyId)])
  })

  it('converge after two nodes rotate concurrently', async () => {
    const nodes = await startAll(await buildOptions(['a', 'b', 'c'], generateGossipKey()))
    const [a, , c] = nodes as [Node, Node, Node]
    const rotate = async (node: Node): Promise<unknown> => {
      const { keyId } = await node.gossipKeys.install(generateGossipKey())
      return await node.gossipKeys.use(keyId)
    }
    await Promise.all([rotate(a), rotate(c)])
    await until(() => new Set(nodes.map(shown)).size === 1)
    expect(a.gossipKeys.list()).toHaveLength(3)
    await settled(nodes)
  })

  it('survive a restart with the old options, even without the rest of the cluster', async () => {
    const [plan] = (await buildOptions(['a'], generateGossipKey())) as [Plain]
    const before = await startNode(plan)
    const old = inUseOf(before)
    const { keyId } = await before.gossipKeys.install(generateGossipKey())
    await before.gossipKeys.use(keyId)
    await before.gossipKeys.remove(old)
    await before.close()
    expect(shown(await startNode(plan))).toBe(only(keyId))
  })

  it('are not changed on a member that cannot save them, which is reported with its error code', async () => {
    const [one, two] = (await buildOptions(['a', 'b'], generateGossipKey())) as [Plain, Plain]
    const [a, b] = (await startAll([one, two])) as [Node, Node]
    // Replace the data directory with a file.
    rmSync(two.dataDirectory as string, { recursive: true, force: true })
    writeFileSync(two.dataDirectory as string, '')
    const before = shown(b)
    const step = await a.gossipKeys.install(generateGossipKey())
    expect(step.acknowledged).toEqual(['a'])
    expect(step.missing).toEqual([{ nodeId: 'b', code: 'ERR_NODOSUM_STORE_FAILED' }])
    expect(shown(b)).toBe(before)
    rmSync(two.dataDirectory as string)
    expect(await a.gossipKeys.use(step.keyId)).toMatchObject({ acknowledged: ['a', 'b'] })
    expect(inUseOf(b)).toBe(step.keyId)
  })

  it('reject an invalid key, an unknown id, removing the active key, and a ninth key', async () => {
    const [plan] = (await buildOptions(['a'], generateGossipKey())) as [Plain]
    const { gossipKeys } = await startNode(plan)
    const id = gossipKeys.list()[0]?.id ?? ''
    const codeOf = (work: Promise<unknown>): Promise<unknown> =>
      work.then(
        () => 'done',
        (error: { code: string }) => error.code.replace('ERR_NODOSUM_', ''),
      )
    expect(await codeOf(gossipKeys.install('secret'))).toBe('CONFIG_INVALID')
    expect(await codeOf(gossipKeys.use('0000abcd'))).toBe('GOSSIP_KEY_UNKNOWN')
    expect(await codeOf(gossipKeys.remove(id))).toBe('GOSSIP_KEY_IN_USE')
    expect(await codeOf(gossipKeys.use(id, { timeoutMs: -1 }))).toBe('CONFIG_INVALID')
    expect(await codeOf(gossipKeys.use(id, { signal: AbortSignal.abort() }))).toBe('CANCELLED')
    for (let count = 1; count < 8; count++) await gossipKeys.install(generateGossipKey())
    expect(await codeOf(gossipKeys.install(generateGossipKey()))).toBe('LIMIT_GOSSIP_KEYS')
    expect(gossipKeys.list()).toHaveLength(8)
  })

  it('are compared by request only with the first peer, if they are equal', async () => {
    const names = ['a', 'b', 'c', 'd']
    await using cluster = await createTestCluster({ time: 'virtual', nodes: names })
    const nodes = names.map((name) => cluster.node(name))
    for (const node of nodes) node.application('work').onRequest(() => null)
    for (const node of nodes)
      for (const { id } of nodes) await cluster.run(node.application('work').request(id, null))
    await cluster.advance(5_000)
    const sessions = nodes.flatMap((node) => node.streams().sessions)
    const uncompared = sessions.filter(({ lanes }) =>
      lanes.every(({ application }) => application !== 'nodosum.keys'),
    )
    // One request for each node, with a lane at both ends. All six links would make twelve.
    expect(sessions.length - uncompared.length).toBeLessThanOrEqual(2 * names.length)
  })

  it('are merged on connecting if they differ', async () => {
    const [first, second] = await buildOptions(['a', 'c'], generateGossipKey())
    await (await startNode(first as Plain)).gossipKeys.install(generateGossipKey())
    const c = await startNode(second as Plain)
    await expect.poll(() => c.gossipKeys.list()).toHaveLength(2)
  })

  it('are exchanged over an internal application that user code cannot access', async () => {
    const [a, b] = (await startAll(await buildOptions(['a', 'b'], generateGossipKey()))) as [
      Node,
      Node,
    ]
    await a.gossipKeys.install(generateGossipKey())
    for (const node of [a, b]) {
      expect(node.members().flatMap(({ applications }) => applications)).toEqual([])
      expect(node.metrics().applications).toEqual({})
    }
    expect(() => a.application('nodosum.keys')).toThrow('is reserved')
  })
})

describe('a member that is away while the keys change', () => {
  it('blocks the next step while it counts as present, and catches up when it resumes', async () => {
    const given = await buildOptions(['a', 'b', 'z'], generateGossipKey())
    const nodes = await startAll(given.slice(0, 2))
    const [a, b] = nodes as [Node, Node]
    const old = inUseOf(a)
    const late = startMember({ cluster, ...given[2] })
    await ready(late)
    await until(() => nodes.every((node) => node.members().length === 3))
    const stateOf = (node: Node): string | undefined =>
      node.members().find(({ nodeId }) => nodeId === 'z')?.state
    await until(() => stateOf(a) === 'alive' && stateOf(b) === 'alive')

    late.kill('SIGSTOP')
    const step = await a.gossipKeys.install(generateGossipKey(), { timeoutMs: 200 })
    expect(step.acknowledged).toEqual(['a', 'b'])
    expect(step.missing.map(({ nodeId }) => nodeId)).toEqual(['z'])
    const early = await a.gossipKeys.use(step.keyId, { timeoutMs: 200 }).catch((error) => error)
    expect(early).toMatchObject({ code: 'ERR_NODOSUM_GOSSIP_KEY_NOT_EVERYWHERE' })
    expect(early.details).toMatchObject({ missing: ['z'] })
    expect(inUseOf(a)).toBe(old)
    await a.gossipKeys.use(step.keyId, { timeoutMs: 200, force: true })
    expect(inUseOf(a)).toBe(step.keyId)

    await until(() => stateOf(a) === 'failed' && stateOf(b) === 'failed')
    const dead = deaths(nodes)
    const busy = startLoad(nodes)
    expect((await a.gossipKeys.use(step.keyId)).missing).toMatchObject([{ nodeId: 'z' }])
    expect((await b.gossipKeys.remove(old)).acknowledged).toEqual(['a', 'b'])
    const { asked, failed } = await busy.stop()
    expect(asked).toBeGreaterThan(0)
    expect([failed, dead]).toEqual([[], []])

    late.kill('SIGCONT')
    await until(() => stateOf(a) === 'alive' && stateOf(b) === 'alive', 45_000)
    expect([shown(a), shown(b)]).toEqual([only(step.keyId), only(step.keyId)])
  })
})
