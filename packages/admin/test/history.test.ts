import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ClusterEvent } from '../src/core/cluster-report.ts'
import { FakeCluster } from './fake-cluster.ts'

let cluster: FakeCluster

beforeEach(async () => {
  cluster = new FakeCluster(['a', 'b', 'c'])
  await cluster.pass(4)
})
afterEach(() => cluster.close())

const watchOf = (name: string) => cluster.node(name).service.watch

/** Gives a node ten answered requests, one unknown outcome and an event. */
function work(name: string): void {
  const node = cluster.node(name)
  node.answers(10)
  node.orders = { ...node.orders, accepted: 11, unknown: 1, failed: 1 }
  node.warn('store.failed', name)
}

/** Expects a node to show the result of `work` exactly this many times. */
async function expectWork(viewer: string, times: number): Promise<void> {
  await cluster.pass(3)
  const watch = watchOf(viewer)
  const { account, applications } = await watch.report()
  expect(account).toMatchObject({
    accepted: 11 * times,
    unknown: times,
    unknownNew: times,
    missing: [],
  })
  expect(applications.orders?.failed).toBe(times)
  expect((await watch.history()).answeredPerS.reduce((sum, one) => sum + one)).toBe(10 * times)
  expect((await watch.events()).filter(({ event }) => event === 'store.failed')).toHaveLength(times)
}

describe('the history of a departed node', () => {
  it('survives two unwatched deploys with new names, and expires after 15 minutes', async () => {
    const names = ['a', 'b', 'c']
    for (const name of ['x7', 'x2', 'x9', 'k4', 'k8', 'k1']) {
      names.push(cluster.add(name).nodeId)
      const old = names.shift() ?? ''
      work(old)
      await cluster.leave(old)
    }
    await expectWork('k1', 6)
    const { account, verdict } = await watchOf('k1').report()
    expect(account.incomplete).toEqual([])
    expect(verdict.happened[0]?.text).toBe('6 messages have an unknown outcome.')
    await cluster.pass(880)
    await expectWork('k4', 6)
    await cluster.pass(20)
    await expectWork('k8', 0)
  })

  it('survives the crashes of all its holders, one after another', async () => {
    work('a')
    for (const name of ['a', 'b', 'c', 'a+', 'b+', 'c+']) {
      cluster.add(`${name}+`)
      await cluster.pass(4)
      cluster.kill(name)
    }
    await expectWork('c++', 1)
  })

  it('survives when its holders close at the same time', async () => {
    cluster.add('d')
    for (const name of ['a', 'b', 'c']) work(name)
    await Promise.all(['a', 'b', 'c'].map((name) => cluster.leave(name)))
    await expectWork('d', 3)
  })

  it('is counted once when a watched node restarts, or returns from a partition', async () => {
    watchOf('a').watch(() => undefined)
    work('b')
    await expectWork('a', 1)
    await cluster.leave('b')
    cluster.add('b')
    work('b')
    for (const state of ['alive', 'failed', 'alive'] as const) {
      cluster.states.set('b', state)
      await expectWork('a', 2)
    }
  })

  it('passes over nodes that decline it, and reaches a node whose admin service started late', async () => {
    cluster.node('b').isAllowedToAsk = false
    cluster.node('c').isAllowedToAsk = false
    cluster.add('d').hasAdmin = false
    work('a')
    await cluster.pass(35)
    cluster.node('d').hasAdmin = true
    await cluster.pass(120)
    cluster.kill('a')
    expect((await watchOf('d').report()).account.unknownNew).toBe(1)
  })

  it('is not displaced by a restart loop', async () => {
    work('c')
    for (let boot = 0; boot < 140; boot += 1) {
      await cluster.leave('c')
      cluster.add('c')
    }
    await expectWork('a', 1)
  })

  it('ignores a malformed copy', async () => {
    const b = cluster.node('b')
    const { ask } = b
    b.ask = (peer, request) => {
      const push = request as { last: object }
      return ask.call(b, peer, { ...push, last: { ...push.last, applications: { orders: null } } })
    }
    await cluster.leave('b')
    expect((await watchOf('a').report()).account.incomplete).toEqual(['b'])
  })
})

it.each([
  { stalled: ['b'], waitMs: 0 },
  { stalled: ['b', 'c'], waitMs: 250 },
])('a closing node waits $waitMs ms if $stalled stall', async ({ stalled, waitMs }) => {
  for (const name of stalled) cluster.node(name).answer(() => new Promise(() => undefined))
  const left = cluster.leave('a')
  cluster.scheduler.runFor(waitMs)
  await expect(left).resolves.toBeUndefined()
})

describe('after a crash', () => {
  it("the cause and the node's last calls are unknown", async () => {
    cluster.node('b').orders = { ...cluster.node('b').orders, accepted: 4, inFlight: 4 }
    await cluster.pass(2)
    cluster.kill('b')
    const { account, verdict } = await watchOf('a').report()
    expect(account).toMatchObject({ accepted: 4, unknown: 4, inFlight: 0, incomplete: ['b'] })
    expect(account.abandoned).toBe(4)
    expect(verdict.why).toMatch(/^Unknown/)
  })

  it('the summary names a caller that left no history', async () => {
    cluster.add('d').ask = async () => null
    cluster.kill('b')
    await cluster.leave('d')
    const { verdict } = await watchOf('a').report()
    expect(verdict.happened[0]?.text).toContain('the outcomes of calls from d are unavailable')
  })

  it('the summary omits a caller that left long after, with other calls in flight', async () => {
    cluster.kill('b')
    await cluster.pass(90)
    cluster.node('c').orders = { ...cluster.node('c').orders, accepted: 1, inFlight: 1 }
    await cluster.leave('c')
    const { account, verdict } = await watchOf('a').report()
    expect(account.incomplete).toContain('c')
    expect(verdict.happened[0]?.text).toContain('no call to it is known to be lost')
  })

  it('the summary omits a caller that had left long before', async () => {
    cluster.add('d').ask = async () => null
    await cluster.leave('d')
    await cluster.pass(90)
    cluster.kill('b')
    const { account, verdict } = await watchOf('a').report()
    expect(account.missing).toEqual(['d'])
    expect(verdict.happened[0]?.text).toContain('no call to it is known to be lost')
  })
})

describe('events', () => {
  it('count a repeated failure by method and error, without its message', async () => {
    const shown = new Map<string, ClusterEvent>()
    watchOf('a').watch((_, events) => {
      for (const event of events) shown.set(event.id, event)
    })
    const fail = (caller: string, err: Error): void =>
      cluster
        .node('b')
        .warn('handler.failed', caller, { application: 'pay', method: 'charge', err })
    fail('a', Object.assign(new Error('secret'), { code: 'ECONNRESET' }))
    for (const caller of ['a', 'c']) {
      for (let each = 0; each < 600; each += 1) fail(caller, new TypeError(`card ${each}`))
      await cluster.pass(2)
    }
    expect([...shown.values()]).toMatchObject([
      { node: 'b', text: 'pay/charge failed on b: Error ECONNRESET' },
      { node: 'b', text: 'pay/charge failed on b: TypeError (1,200 times)', count: 1_200 },
    ])
  })

  it('do not say that a member has joined when a new node finds it', async () => {
    await cluster.pass(60)
    cluster.add('d').emit('member.joined', 'b')
    await cluster.pass(2)
    const texts = (await watchOf('a').events()).map(({ text }) => text)
    expect(texts).toEqual(expect.arrayContaining(['d joined', 'b is a member']))
    expect(texts).not.toContain('b joined')
  })

  it('keep a failure through the membership changes of a large deploy', async () => {
    work('a')
    await cluster.pass(1)
    for (let each = 0; each < 600; each += 1) {
      for (const name of ['b', 'c']) cluster.node(name).emit('member.joined', `n${each}`)
    }
    await expectWork('a', 1)
    expect(await watchOf('a').events()).toHaveLength(1_000)
  })
})
