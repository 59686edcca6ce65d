// @module-tag ci
import type { PortAnswer } from '@nodosum/membership'
import { anyNode, contract, message, type NodeOptions, request, streaming } from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { MemoryNetwork } from '../../packages/nodosum/src/testing/memory-network.ts'

const shop = contract('shop', {
  note: message({ payload: z.number() }),
  job: message({ payload: z.number(), guarantee: 'at-least-once' }),
  order: request({ input: z.string(), output: z.string() }),
  price: request({ input: z.string(), output: z.string(), idempotent: true }),
  ticks: streaming({ input: z.number(), item: z.number() }),
})

interface Proxied {
  readonly cluster: TestCluster
  /** Payloads of the handlers that started, as `node method`. */
  handled(key: string): unknown[]
  readonly undelivered: string[]
  /** Disconnects `b`. Probes to and from it get this response. */
  stopProxies(answer?: PortAnswer): void
  startProxies(): void
}

/** A cluster in virtual time in which `b` is behind proxies. `a` has no handlers for requests to any node. */
async function startProxied(ids: string[], layers: NodeOptions['layers'] = {}): Promise<Proxied> {
  let outageAnswer: PortAnswer | null = null
  const { open } = MemoryNetwork.prototype
  const spy = vi.spyOn(MemoryNetwork.prototype, 'open')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: MemoryNetwork, ...args) {
    const opened = await open.apply(this, args)
    const { checkPort } = opened.network
    const proxied: typeof checkPort = async (address, signal) => {
      const answer = await checkPort(address, signal)
      return answer === 'silent' ? (outageAnswer ?? answer) : answer
    }
    Object.assign(opened.network, { checkPort: proxied })
    return opened
  })
  const calls = new Map<string, unknown[]>()
  const handled = (key: string): unknown[] => calls.get(key) ?? calls.set(key, []).get(key) ?? []
  const sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => void cluster.scheduler.after(ms, resolve))
  const implementation = (id: string) => {
    const answer = (method: string) => async (input: string) => {
      handled(`${id} ${method}`).push(input.slice(0, 10))
      await sleep(200)
      return id
    }
    return shop.implement({
      note: (value) => void handled(`${id} note`).push(value),
      job: (value) => void handled(`${id} job`).push(value),
      order: answer('order'),
      price: answer('price'),
      async *ticks(count) {
        handled(`${id} ticks`).push('started')
        try {
          for (let tick = 0; tick < count; tick++) yield await sleep(100).then(() => tick)
        } finally {
          handled(`${id} ticks`).push('ended')
        }
      },
    })
  }
  const cluster: TestCluster = await createTestCluster({
    nodes: ids,
    time: 'virtual',
    options: (id) => ({ layers, applications: id === 'a' ? [] : [implementation(id)] }),
    applications: (node) => {
      node.application('echo').onMessage((value) => void handled(`${node.id} echo`).push(value))
    },
  })
  onTestFinished(() => cluster.close())
  const undelivered: string[] = []
  for (const node of cluster.nodes) {
    node.on('undelivered', ({ messageId }) => undelivered.push(messageId))
  }
  // Until every port has been probed.
  await cluster.advance(10_000)
  return {
    cluster,
    handled,
    undelivered,
    stopProxies: (answer = 'refused') => {
      outageAnswer = answer
      cluster.partition(
        ['b'],
        ids.filter((id) => id !== 'b'),
      )
      cluster.breakConnections('b')
    },
    startProxies: () => cluster.heal(),
  }
}

/**
 * Sends numbers between `a` and `b` during the scenario, and checks that each accepted one is handled once,
 * in order.
 */
async function expectNoLoss(proxied: Proxied, story: () => Promise<void>): Promise<void> {
  const { cluster, handled, undelivered } = proxied
  const accepted = { a: [] as number[], b: [] as number[] }
  let next = 0
  const send = (): void => {
    for (const [from, to] of [['a', 'b'] as const, ['b', 'a'] as const]) {
      const result = cluster.node(from).application('echo').trySend(to, ++next)
      if (result === 'accepted') accepted[to].push(next)
    }
    timer = cluster.scheduler.after(200, send)
  }
  let timer = cluster.scheduler.after(0, send)
  await cluster.advance(1_000)
  await story()
  await cluster.converge()
  await cluster.advance(2_000)
  timer.cancel()
  await cluster.advance(15_000)
  expect({ a: handled('a echo'), b: handled('b echo') }).toEqual(accepted)
  expect(new Set(undelivered).size).toBe(undelivered.length)
  for (const id of ['a', 'b']) {
    expect(cluster.node(id).metrics().applications.echo).toMatchObject({ inFlight: 0 })
  }
}

const codeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.catch((error: { code: string }) => error.code)

async function collect(items: AsyncIterable<number>): Promise<number[]> {
  const all: number[] = []
  for await (const item of items) all.push(item)
  return all
}

describe('when proxies restart and all processes stay alive', () => {
  it.each([
    [2, 'refused', 1_000],
    [2, 'refused', 3_000],
    [2, 'refused', 10_000],
    [2, 'refused', 59_000],
    [3, 'refused', 3_000],
    [5, 'refused', 10_000],
    [2, 'open', 10_000],
    [3, 'open', 59_000],
  ] as const)(
    'every accepted message is handled once, in order: %i nodes, ports %s for %i ms',
    async (size, answer, outageMs) => {
      const proxied = await startProxied([...'abcde'].slice(0, size))
      await expectNoLoss(proxied, async () => {
        proxied.stopProxies(answer)
        await proxied.cluster.advance(outageMs)
        proxied.startProxies()
      })
      if (outageMs <= 3_000) expect(proxied.undelivered).toEqual([])
    },
  )

  it('the quarantine after repeated restarts does not keep a session from resuming', async () => {
    const proxied = await startProxied(['a', 'b', 'c'])
    const { cluster } = proxied
    await expectNoLoss(proxied, async () => {
      for (const outageMs of [3_000, 45_000, 3_000, 3_000]) {
        proxied.stopProxies()
        await cluster.advance(outageMs)
        proxied.startProxies()
        await cluster.advance(outageMs === 3_000 ? 10_000 : 25_000)
      }
      const b = cluster
        .node('a')
        .members()
        .find(({ nodeId }) => nodeId === 'b')
      expect(b?.heldBackUntil).toBeDefined()
      const before = proxied.handled('a echo').length
      cluster.breakConnections('b')
      const resumed = (): boolean => proxied.handled('a echo').length > before + 5
      await cluster.until('the session resumes', resumed, { withinMs: 5_000 })
    })
  })

  it('requests, streams and confirmed sends to that node succeed after a short restart', async () => {
    const { cluster, handled, stopProxies, startProxies } = await startProxied(['a', 'b'])
    const a = cluster.node('a')
    const calls = [a.request(shop.order, 'before', { to: 'b' })] as Promise<unknown>[]
    calls.push(collect(a.stream(shop.ticks, 5, { to: 'b' })))
    await cluster.advance(150)
    stopProxies()
    calls.push(a.request(shop.order, 'during', { to: 'b' }))
    calls.push(a.send(shop.note, 1, { to: 'b', confirm: 'handled' }).then(() => 'handled'))
    const outcomes = Promise.all(calls.map(codeOf))
    await cluster.advance(3_000)
    expect(a.members().find(({ nodeId }) => nodeId === 'b')?.state).toBe('failed')
    startProxies()
    expect(await cluster.run(outcomes)).toEqual(['b', [0, 1, 2, 3, 4], 'b', 'handled'])
    expect([handled('b order'), handled('b note')]).toEqual([['before', 'during'], [1]])
  })

  it('after the grace period calls end as unknown, once, and streams end at both ends', async () => {
    const proxied = await startProxied(['a', 'b'])
    const { cluster, handled, undelivered } = proxied
    const a = cluster.node('a')
    const options = { to: 'b', timeoutMs: 60_000 }
    const calls = [a.request(shop.order, 'before', options)] as Promise<unknown>[]
    calls.push(collect(a.stream(shop.ticks, 1_000_000, { to: 'b' })))
    await cluster.advance(150)
    proxied.stopProxies()
    calls.push(a.send(shop.note, 1, { ...options, confirm: 'handled' }))
    const outcomes = await cluster.run(Promise.all(calls.map(codeOf)), { withinMs: 5_000 })
    expect(outcomes).toEqual(Array(3).fill('ERR_NODOSUM_DELIVERY_UNKNOWN'))
    await cluster.advance(1_000)
    expect(handled('b ticks')).toEqual(['started', 'ended'])
    proxied.startProxies()
    await cluster.converge()
    await cluster.run(a.send(shop.note, 2, { to: 'b', confirm: 'handled' }))
    expect([handled('b note'), handled('b order')]).toEqual([[1, 2], ['before']])
    expect(undelivered).toHaveLength(1)
    expect(await cluster.run(collect(a.stream(shop.ticks, 2, { to: 'b' })))).toEqual([0, 1])
  })

  it('refusalGraceMs lets calls outlast a longer restart', async () => {
    const layers = { streams: { refusalGraceMs: 20_000 } }
    const { cluster, stopProxies, startProxies } = await startProxied(['a', 'b'], layers)
    const items = codeOf(collect(cluster.node('a').stream(shop.ticks, 3, { to: 'b' })))
    await cluster.advance(150)
    stopProxies()
    await cluster.advance(15_000)
    startProxies()
    expect(await cluster.run(items)).toEqual([0, 1, 2])
  })

  it('an unsent request or stream moves to another node, and never runs on the first', async () => {
    const { cluster, handled, stopProxies, startProxies } = await startProxied(['a', 'b', 'c'])
    const a = cluster.node('a')
    stopProxies()
    await cluster.advance(20)
    const moving = Array.from({ length: 8 }, (_, index) => [
      // Large ones take several frames.
      a.request(shop.order, 'moves'.padEnd(index % 2 === 0 ? 10 : 140_000), { to: anyNode() }),
      collect(a.stream(shop.ticks, 1, { to: anyNode() })),
    ])
    const staying = a.request(shop.order, 'stays', { to: 'b' })
    const moved = await cluster.run(Promise.all(moving.flat()), { withinMs: 2_900 })
    expect(moved).toEqual(moving.flatMap(() => ['c', [0]]))
    startProxies()
    expect(await cluster.run(staying)).toBe('b')
    await cluster.advance(5_000)
    expect([handled('b order'), handled('b ticks')]).toEqual([['stays'], []])
  })

  it('idempotent requests and stored messages move to another node before the grace period ends', async () => {
    const layers = { streams: { refusalGraceMs: 50_000 } }
    const { cluster, handled, stopProxies } = await startProxied(['a', 'b', 'c'], layers)
    const a = cluster.node('a')
    const numbers = [0, 1, 2, 3, 4, 5, 6, 7]
    const options = { to: anyNode(), timeoutMs: 60_000 }
    const prices = Promise.all(numbers.map((n) => a.request(shop.price, `${n}`, options)))
    await cluster.advance(100)
    expect(handled('b price')).not.toEqual([])
    stopProxies()
    const jobs = Promise.all(numbers.map((n) => a.send(shop.job, n, { to: anyNode() })))
    await cluster.run(jobs)
    expect(await cluster.run(prices, { withinMs: 3_000 })).toEqual(numbers.map(() => 'c'))
    await cluster.until('c has all jobs', () => handled('c job').length === 8, { withinMs: 3_000 })
  })
})
