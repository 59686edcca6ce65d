// @module-tag ci
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Node } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import { rejection, scratch, startDevelopment, startNode, until } from '../support/start-nodes.ts'

const voters = ['a', 'b', 'c']

/**
 * Starts and restarts nodes with the same directories. Leases outlast the test, and timeouts allow for a busy
 * machine.
 */
function voterFactory(timeoutMs = 8_000) {
  const directory = scratch()
  const directoryOf = (nodeId: string): string => join(directory, nodeId)
  const start = (nodeId: string, first = voters): Promise<Node> =>
    startNode({
      nodeId,
      profile: 'development',
      developmentDirectory: join(directory, 'dev'),
      dataDirectory: directoryOf(nodeId),
      voters: first,
      layers: { quorum: { leaseMs: 600_000, timeoutMs } },
    })
  const startAll = async (): Promise<Node[]> => {
    const nodes = await Promise.all(voters.map((nodeId) => start(nodeId)))
    await settled(nodes)
    await until(() => nodes.every((node) => node.metrics().quorum?.vote?.isReady === true))
    return nodes
  }
  return { directoryOf, start, startAll }
}

const closeAll = (nodes: readonly Node[]): Promise<unknown> =>
  Promise.all(nodes.map((node) => node.close()))

describe('nodes with voters', () => {
  it('acquire a lock in turn, with increasing fencing tokens', async () => {
    const [a, b, c] = (await voterFactory().startAll()) as [Node, Node, Node]
    const order: string[] = []
    const tokens: number[] = []
    const work = async (node: Node): Promise<void> => {
      for (let turn = 0; turn < 5; turn++) {
        await using lease = await node.lock('report')
        order.push(`${node.id} in`)
        tokens.push(lease.token)
        expect(node.metrics().quorum?.held).toMatchObject([{ name: 'report', token: lease.token }])
        await new Promise((resolve) => setTimeout(resolve, 2))
        order.push(`${node.id} out`)
      }
    }
    await Promise.all([a, b, c].map(work))
    for (let at = 0; at < order.length; at += 2) {
      expect(order[at + 1]).toBe(order[at]?.replace('in', 'out'))
    }
    expect(order).toHaveLength(30)
    expect(tokens).toEqual(tokens.toSorted((one, other) => one - other))
  })

  it('pass a lock on when they close and its holder stops', async () => {
    const [a, b] = (await voterFactory().startAll()) as [Node, Node]
    const lease = await a.lock('report')
    const { token, signal } = lease
    signal.addEventListener('abort', () => void lease.release())
    const next = b.lock('report')
    await a.close()
    expect((await next).token).toBeGreaterThan(token)
  })

  it('run a singleton on one node, and move it when that node drains', async () => {
    const nodes = await voterFactory().startAll()
    const running: string[] = []
    for (const node of nodes) {
      node.singleton('report', async ({ signal }) => {
        running.push(node.id)
        await new Promise((resolve) => signal.addEventListener('abort', resolve))
        running.splice(running.indexOf(node.id), 1)
      })
    }
    await until(() => running.length === 1)
    const [first] = running
    await nodes.find(({ id }) => id === first)?.drain()
    await until(() => running.length === 1)
    expect(running[0]).not.toBe(first)
  })

  it('keep registers through a full restart and the loss of a disk', async () => {
    const { directoryOf, start, startAll } = voterFactory()
    let nodes = await startAll()
    const config = (nodes[0] as Node).register('config')
    expect(await config.get()).toEqual({ version: 0, value: undefined })
    const value = { rate: 5, from: new Date(0) }
    expect(await config.compareAndSet(0, value)).toMatchObject({ isSet: true, version: 1 })
    expect(await config.compareAndSet(0, 'late')).toEqual({ isSet: false, version: 1, value })
    await closeAll(nodes)
    nodes = await startAll()
    expect(await (nodes[1] as Node).register('config').get()).toEqual({ version: 1, value })

    await nodes[2]?.close()
    rmSync(directoryOf('c'), { recursive: true })
    const fresh = await start('c')
    await until(() => fresh.metrics().quorum?.vote?.isReady === true)
    await nodes[0]?.close()
    expect(await fresh.register('config').get()).toEqual({ version: 1, value })
  })

  it('set a corrupt vote file aside and recover from the other voters', async () => {
    const { directoryOf, start, startAll } = voterFactory()
    const nodes = await startAll()
    await (nodes[0] as Node).register('config').compareAndSet(0, 'kept')
    await nodes[2]?.close()
    for (const file of readdirSync(directoryOf('c')).filter((name) =>
      name.startsWith('votes.db'),
    )) {
      writeFileSync(join(directoryOf('c'), file), 'no database at all, but long enough to be read')
    }
    const mended = await start('c')
    await until(() => mended.metrics().quorum?.vote?.isReady === true)
    expect(readdirSync(directoryOf('c')).some((name) => name.includes('.damaged-'))).toBe(true)
    await nodes[0]?.close()
    expect(await mended.register('config').get()).toEqual({ version: 1, value: 'kept' })
  })

  it('reject calls without a quorum, and report it in health', async () => {
    const [a, b, c] = (await voterFactory(4_000).startAll()) as [Node, Node, Node]
    await a.register('before').get()
    await Promise.all([b.close(), c.close()])
    await expect(a.lock('after')).rejects.toMatchObject({ code: 'ERR_NODOSUM_NO_QUORUM' })
    const health = a.health().checks.find(({ name }) => name === 'quorum')
    expect(health?.status).toBe('degraded')
    expect(health?.detail).toContain('missing: b, c; locks need a majority of the voters')
  })

  it('replace a dead voter while a singleton runs', async () => {
    const { directoryOf, start, startAll } = voterFactory(4_000)
    const [a, b, c] = (await startAll()) as [Node, Node, Node]
    const turns: AbortSignal[] = []
    const run = async ({ signal }: { readonly signal: AbortSignal }): Promise<void> => {
      turns.push(signal)
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
    }
    a.singleton('report', run)
    await until(() => turns.length === 1)
    b.singleton('report', run)
    await c.close()
    // Simulate a machine cloned from c.
    cpSync(directoryOf('c'), directoryOf('d'), { recursive: true })
    const d = await start('d', ['a', 'b', 'd'])
    await settled([a, b, d])
    await until(() => d.metrics().quorum?.vote === null)
    await a.changeVoters(['a', 'b', 'd'])
    expect(readdirSync(directoryOf('d')).some((name) => name.includes('.foreign-'))).toBe(true)
    expect(turns.map(({ aborted }) => aborted)).toEqual([false])

    // Now the quorum needs the new voter, and the old one is no longer contacted.
    await b.close()
    await d.register('config').compareAndSet(0, 'kept')
    const old = await start('c')
    await until(() => old.metrics().quorum?.voters.includes('d') === true)
    expect(old.metrics().quorum?.vote).toBeNull()
    expect(await old.register('config').get()).toEqual({ version: 1, value: 'kept' })
    await d.close()
    await expect(old.register('config').get()).rejects.toMatchObject({
      code: 'ERR_NODOSUM_NO_QUORUM',
    })
    expect(turns.map(({ aborted }) => aborted)).toEqual([false])
  })

  it('reject a second voter with the same id and a copy of the votes', async () => {
    const { directoryOf, startAll } = voterFactory()
    const [a, , c] = (await startAll()) as [Node, Node, Node]
    await a.register('config').compareAndSet(0, 'kept')
    mkdirSync(directoryOf('clone'))
    for (const file of readdirSync(directoryOf('c')).filter((name) =>
      name.startsWith('votes.db'),
    )) {
      cpSync(join(directoryOf('c'), file), join(directoryOf('clone'), file))
    }
    const error = await rejection({
      nodeId: 'c',
      profile: 'development',
      developmentDirectory: join(directoryOf('.'), 'dev'),
      dataDirectory: directoryOf('clone'),
      voters,
    })
    expect(error.code).toBe('ERR_NODOSUM_NODE_ID_CONFLICT')
    expect(await c.register('config').get()).toEqual({ version: 1, value: 'kept' })
  })
})

describe('a lone voter that returns with an empty disk', () => {
  it("waits for the last holder's lease to expire, and keeps fencing tokens increasing", async () => {
    const directory = scratch()
    const start = (nodeId: string, discovery?: () => string[]): Promise<Node> =>
      startNode({
        nodeId,
        profile: 'development',
        developmentDirectory: join(directory, 'dev'),
        dataDirectory: join(directory, nodeId),
        voters: ['a'],
        layers: { quorum: { leaseMs: 2_000, timeoutMs: 8_000 } },
        discovery,
      })
    const voter = await start('a')
    const first = await (await start('holder')).lock('report')
    await voter.close()
    rmSync(join(directory, 'a'), { recursive: true })
    // The new voter does not discover the holder.
    const second = await (await start('a', () => [])).lock('report')
    expect(first.signal.aborted).toBe(true)
    expect(second.token).toBeGreaterThan(first.token)
  })

  it('grants nothing while it is alone because its discovery fails', async () => {
    let isDown = true
    const node = await startNode({
      nodeId: 'a',
      profile: 'development',
      developmentDirectory: scratch(),
      voters: ['a'],
      discovery: () => (isDown ? Promise.reject(new Error('the registry is down')) : []),
      layers: { quorum: { attemptMs: 50, timeoutMs: 1_000 } },
    })
    await expect(node.lock('report')).rejects.toMatchObject({ code: 'ERR_NODOSUM_NO_QUORUM' })
    isDown = false
    await until(() => node.metrics().quorum?.vote?.isReady === true)
  })
})

describe('a node without voters', () => {
  it('reports nothing about locks until it uses one, and has no voters to change', async () => {
    const [node] = (await startDevelopment('alone')) as [Node]
    expect(node.metrics().quorum).toBeNull()
    await expect(node.changeVoters(['a'])).rejects.toThrow(
      'node.changeVoters(nodeIds) needs voters',
    )
    expect((await rejection({ profile: 'development', voters: ['a', 'b'] })).message).toContain(
      'must have 1, 3, 5 or 7 node ids',
    )
  })
})
