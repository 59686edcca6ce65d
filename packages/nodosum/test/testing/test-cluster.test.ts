// @module-tag ci
import { isNodosumError } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { anyNode, contract, type Node, request, streaming } from '../../src/index.ts'
import { createTestCluster, type TestClusterOptions } from '../../src/testing/index.ts'

/** A module that stores the messages it receives and replies to requests. */
const shelves = {
  applications: (node: Node): void => {
    node
      .application('shelf')
      .onMessage(() => undefined)
      .onRequest((sku) => `${node.id} has ${String(sku)}`)
  },
} satisfies TestClusterOptions

/** How many connections a node has dialed. */
function dialsOf(node: Node): number {
  return node.metrics().connections.counters.dialed
}

/** Virtual time skips hours instantly. Real time runs the same tests a little slower. */
const times = ['virtual', 'real'] as const

describe.each(times)('a test cluster in %s time', (time) => {
  it('starts nodes that discover and message each other', async () => {
    await using cluster = await createTestCluster({ ...shelves, time })
    const [first] = cluster.nodes as [Node]
    expect(cluster.nodes.map(({ id }) => id)).toEqual(['node-1', 'node-2', 'node-3'])
    for (const node of cluster.nodes) {
      const alive = node.members().filter(({ state }) => state === 'alive')
      expect(alive.map(({ nodeId }) => nodeId).sort()).toEqual(cluster.ids)
    }
    const reply = first.application('shelf').request('node-2', 'tea')
    expect(await cluster.run(reply)).toBe('node-2 has tea')
    expect(cluster.deliveries).toMatchObject([
      { application: 'shelf', kind: 'request', from: 'node-1', to: 'node-2', payload: 'tea' },
    ])
  })

  it('gives every node the implementations of an array, also after a restart', async () => {
    const greeter = contract('greeter', {
      greet: request({ input: z.string(), output: z.string() }),
    })
    const greet = greeter.implement({ greet: (name) => `hello ${name}` })
    await using cluster = await createTestCluster({
      nodes: ['a', 'b'],
      applications: [greet],
      time,
    })
    const ask = (): Promise<string> =>
      cluster.run(cluster.node('a').request(greeter.greet, 'Ada', { to: 'b' }))
    expect(await ask()).toBe('hello Ada')
    await cluster.restart('b')
    await cluster.converge()
    expect(await ask()).toBe('hello Ada')
  })

  it('kills a node abruptly: its peers detect the failure and pending calls reject', async () => {
    await using cluster = await createTestCluster({ ...shelves, time })
    const [first, second] = cluster.nodes as [Node, Node]
    const states: string[] = []
    first.on('member', ({ kind, member }) => {
      if (member.nodeId === 'node-2') states.push(kind)
    })
    const unanswered = second
      .application('shelf')
      .request('node-3', 'tea')
      .catch((error: unknown) => error)
    await cluster.kill('node-2')
    expect(isNodosumError(await cluster.run(unanswered))).toBe(true)
    expect(() => cluster.node('node-2')).toThrow("restart('node-2')")
    await cluster.converge()
    // Under load the others may have declared it failed before this node suspects it.
    expect(states.at(-1)).toBe('failed')
    expect(states).not.toContain('alive')
    expect(await second.closed).toMatchObject({ kind: 'failed' })
  })

  it('restarts a node as a new process with its handlers', async () => {
    await using cluster = await createTestCluster({ ...shelves, time, nodes: ['a', 'b'] })
    const before = cluster.node('b').bootId
    await cluster.kill('b')
    const restarted = await cluster.restart('b')
    expect(restarted.bootId).not.toBe(before)
    await cluster.converge()
    const reply = cluster.node('a').application('shelf').request('b', 'tea')
    expect(await cluster.run(reply)).toBe('b has tea')
  })

  it('partitions the network and heals it', async () => {
    await using cluster = await createTestCluster({ ...shelves, time })
    cluster.partition(['node-1'], ['node-2', 'node-3'])
    await cluster.converge()
    const states = (id: string): string[] =>
      cluster
        .node(id)
        .members()
        .map(({ nodeId, state }) => `${nodeId} ${state}`)
        .sort()
    expect(states('node-1')).toEqual(['node-1 alive', 'node-2 failed', 'node-3 failed'])
    expect(states('node-3')).toEqual(['node-1 failed', 'node-2 alive', 'node-3 alive'])
    cluster.heal()
    await cluster.converge()
    expect(states('node-1')).toEqual(['node-1 alive', 'node-2 alive', 'node-3 alive'])
    const reply = cluster.node('node-1').application('shelf').request('node-3', 'tea')
    expect(await cluster.run(reply)).toBe('node-3 has tea')
  })

  it('pauses a process, and delivers the buffered messages when it resumes', async () => {
    await using cluster = await createTestCluster({ ...shelves, time, nodes: ['a', 'b'] })
    const shelf = cluster.node('a').application('shelf')
    await cluster.run(shelf.send('b', 'first', { confirm: 'handled' }))
    cluster.pause('b')
    await cluster.run(shelf.send('b', 'second'))
    await cluster.advance(300)
    expect(cluster.deliveries.map(({ payload }) => payload)).toEqual(['first'])
    cluster.resume('b')
    await cluster.expectDelivered('shelf', { to: 'b', payload: 'second' })
  })

  it('reports lost messages from the results that the application saw', async () => {
    await using cluster = await createTestCluster({ ...shelves, time, nodes: ['a', 'b'] })
    const shelf = cluster.node('a').application('shelf')
    for (let number = 0; number < 20; number += 1) await cluster.run(shelf.send('b', { number }))
    await cluster.run(shelf.send(anyNode(), 'any'))
    await cluster.run(shelf.broadcast('all'))
    const account = await cluster.expectNothingLost()
    expect(account).toMatchObject({ accepted: 22, delivered: 22, lost: [], duplicated: [] })
    await cluster.expectDelivered('shelf', { where: ({ to }) => to === 'b', payload: 'all' })
  })

  it('breaks connections without losing in-flight messages', async () => {
    await using cluster = await createTestCluster({ ...shelves, time, nodes: ['a', 'b'] })
    const shelf = cluster.node('a').application('shelf')
    await cluster.run(shelf.send('b', 'first', { confirm: 'handled' }))
    cluster.setNetwork({ duplication: 0.2, reordering: 0.2 })
    const dialed = () => cluster.nodes.reduce((sum, one) => sum + dialsOf(one), 0)
    const before = dialed()
    for (let number = 0; number < 20; number += 1) await cluster.run(shelf.send('b', number))
    cluster.breakConnections('a', 'b')
    const reply = cluster.node('b').application('shelf').request('a', 'tea')
    expect(await cluster.run(reply)).toBe('a has tea')
    const account = await cluster.expectNothingLost()
    expect(account).toMatchObject({ accepted: 21, delivered: 21, undelivered: 0 })
    expect(dialed()).toBeGreaterThan(before)
  })

  it('keeps durable messages while sender and receiver are killed', async () => {
    await using cluster = await createTestCluster({ ...shelves, nodes: ['a', 'b', 'c'], time })
    await cluster.kill('b')
    await cluster.converge()
    const shelf = cluster.node('a').application('shelf')
    const messageId = await cluster.run(shelf.send('b', 'tea', { guarantee: 'at-least-once' }))
    expect(cluster.deliveries).toEqual([])
    await cluster.kill('a')
    await cluster.restart('b')
    await cluster.restart('a')
    const found = await cluster.expectDelivered('shelf', { payload: 'tea' })
    expect(found).toMatchObject([{ from: 'a', to: 'b', messageId }])
    await cluster.expectNothingLost()
  })

  it('drains a node while the others keep running', async () => {
    await using cluster = await createTestCluster({ ...shelves, time })
    const report = await cluster.run(cluster.node('node-2').drain())
    expect(report).toMatchObject({ complete: true, inFlightAtEnd: 0 })
    const refused = cluster.node('node-1').application('shelf').request('node-2', 'tea', {
      timeoutMs: 200,
    })
    await expect(cluster.run(refused)).rejects.toMatchObject({
      code: 'ERR_NODOSUM_PEER_DRAINING',
    })
    await cluster.run(cluster.node('node-2').close())
    await cluster.converge()
  })
})

describe('a test cluster in virtual time', () => {
  async function story(seed: number): Promise<{ hash: string; deliveries: unknown }> {
    const network = { delayMs: 5, jitterMs: 20, loss: 0.05 }
    await using cluster = await createTestCluster({ ...shelves, time: 'virtual', seed, network })
    const shelf = cluster.node('node-1').application('shelf')
    for (let number = 0; number < 10; number += 1) {
      await cluster.run(shelf.send(anyNode(), number))
    }
    await cluster.kill('node-3')
    await cluster.restart('node-3')
    await cluster.converge()
    const deliveries = cluster.deliveries.map(({ to, payload, messageId }) => [
      to,
      payload,
      messageId,
    ])
    return { hash: cluster.traceHash, deliveries }
  }

  it('repeats a run packet for packet with the same seed, and differs with another', async () => {
    const [first, again, other] = [await story(7), await story(7), await story(8)]
    expect(again).toEqual(first)
    expect(other.hash).not.toBe(first.hash)
  })

  it('settles calls queued in a session that only one end has retained', async () => {
    const counter = contract('counter', {
      once: request({ input: z.string(), output: z.string() }),
      count: streaming({ input: z.null(), item: z.number() }),
    })
    const handled: string[] = []
    const implementation = counter.implement({
      once: (word) => `${word} ${handled.push(word)}`,
      async *count() {
        yield* [1, 2]
      },
    })
    await using cluster = await createTestCluster({
      time: 'virtual',
      applications: [implementation],
      options: (id) => (id === 'node-3' ? { layers: { streams: { retentionMs: 1_000 } } } : {}),
    })
    const first = cluster.node('node-1')
    const options = { to: 'node-3', timeoutMs: 30_000 }
    await cluster.run(first.request(counter.once, 'before', options))
    // An isolated node lowers its local health, so it keeps its sessions long after its peers have ended
    // theirs.
    cluster.partition(['node-1'], ['node-2', 'node-3'])
    await cluster.advance(10_000)
    const count = async (): Promise<number[]> => {
      const items: number[] = []
      for await (const item of first.stream(counter.count, null, options)) items.push(item)
      return items
    }
    const calls = Promise.all([first.request(counter.once, 'after', options), count()])
    cluster.heal()
    expect(await cluster.run(calls)).toEqual(['after 2', [1, 2]])
    expect(handled).toEqual(['before', 'after'])
  })

  it('runs through an idle hour', async () => {
    await using cluster = await createTestCluster({ time: 'virtual', nodes: 2 })
    const [first] = cluster.nodes as [Node]
    const before = cluster.nowMs()
    await cluster.advance(3_600_000)
    expect(cluster.nowMs() - before).toBe(3_600_000)
    expect(first.health().status).toBe('ok')
    await cluster.converge()
  })

  it('never moves backwards when several calls advance it concurrently', async () => {
    await using cluster = await createTestCluster({ time: 'virtual', nodes: 1 })
    const before = cluster.nowMs()
    const reached: number[] = []
    const passes = [5, 500, 50].map(async (ms) => {
      await cluster.advance(ms)
      reached.push(cluster.nowMs())
    })
    await Promise.all(passes)
    expect(reached.toSorted((a, b) => a - b)).toEqual(reached)
    expect(cluster.nowMs() - before).toBeGreaterThanOrEqual(500)
  })

  it("drives application code that uses the cluster's scheduler", async () => {
    await using cluster = await createTestCluster({ time: 'virtual', nodes: 1 })
    const [node] = cluster.nodes as [Node]
    const { scheduler } = cluster
    const slow = node.application('slow').onRequest(async () => {
      await new Promise<void>((resolve) => void scheduler.after(3_000, resolve))
      return scheduler.nowMs()
    })
    const askedMs = cluster.nowMs()
    const answeredMs = await cluster.run(slow.request(node.id, null))
    expect(Number(answeredMs) - askedMs).toBeGreaterThanOrEqual(3_000)
  })

  it('uses production timeouts, so a kill is detected after seconds', async () => {
    await using cluster = await createTestCluster({ time: 'virtual' })
    await cluster.kill('node-3')
    const killedMs = cluster.nowMs()
    await cluster.converge()
    const tookMs = cluster.nowMs() - killedMs
    expect(tookMs).toBeGreaterThan(3_500)
    expect(tookMs).toBeLessThan(15_000)
  })
})

describe('test cluster errors', () => {
  it('list all invalid options, with path and suggestion', async () => {
    const wrong = { node: 3, time: 'fast', timeoutMs: '30s' } as unknown as TestClusterOptions
    const error = await createTestCluster(wrong).catch((reason: unknown) => reason)
    if (!isNodosumError(error)) throw new Error(`no coded error: ${String(error)}`)
    expect(error.code).toBe('ERR_NODOSUM_CONFIG_INVALID')
    for (const words of ["'nodes'", 'time', 'timeoutMs']) expect(error.message).toContain(words)
  })

  it('list the actual deliveries and the seed when a delivery is missing', async () => {
    await using cluster = await createTestCluster({ ...shelves, time: 'virtual', seed: 42 })
    await cluster.run(cluster.node('node-1').application('shelf').send('node-2', 'tea'))
    const missing = cluster.expectDelivered('shelf', { payload: 'coffee', withinMs: 100 })
    await expect(missing).rejects.toThrow(
      /expected 1 deliveries for shelf payload 'coffee', got 0;[\s\S]*node-1 > node-2 \(default\): 'tea'[\s\S]*seed 42/,
    )
    const tooOften = cluster.expectDelivered('shelf', { payload: 'tea', times: 0, withinMs: 100 })
    await expect(tooOften).rejects.toThrow('got 1;')
  })

  it("list each node's view when membership does not converge", async () => {
    await using cluster = await createTestCluster({ time: 'virtual', nodes: ['a', 'b'] })
    cluster.partition(['a'], ['b'])
    await expect(cluster.converge({ withinMs: 10 })).rejects.toThrow(
      /a sees b as alive, but it is stopped or unreachable[\s\S]*reproduce with seed 1/,
    )
    await cluster.converge()
  })

  it('name an unknown node id', async () => {
    await using cluster = await createTestCluster({ time: 'virtual', nodes: ['a'] })
    await expect(cluster.kill('x')).rejects.toThrow("unknown node 'x'; the test cluster has a")
  })
})
