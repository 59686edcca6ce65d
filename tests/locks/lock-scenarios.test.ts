// @module-tag ci
import { silentLogger } from '@nodosum/kernel'
import { contract, message, type Node } from 'nodosum'
import { createTestCluster, type TestNodeOptions } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const ids = ['a', 'b', 'c', 'd']
const healthOf = (node: Node) => node.health().checks.find(({ name }) => name === 'quorum')

async function start(options: TestNodeOptions) {
  const warnings: unknown[] = []
  const messages: string[] = []
  const logger = {
    ...silentLogger,
    child: () => logger,
    warn: ({ event }: { event?: unknown }, message: string) => {
      warnings.push(event)
      messages.push(message)
    },
  }
  const cluster = await createTestCluster({ nodes: ids, time: 'virtual', options, logger })
  onTestFinished(() => cluster.close())
  const [a, b, c] = cluster.nodes as [Node, Node, Node]
  return { cluster, warnings, messages, a, b, c }
}

describe.each([
  ['voters', { voters: ['d'] }],
  ['the voters of production', { voters: ['shop-0', 'shop-1', 'shop-2'] }],
])('in virtual time with %s', (_name, options) => {
  it('nodes that lock in a loop take turns', async () => {
    const { cluster } = await start(options)
    const order: string[] = []
    let finishTurn = () => {}
    for (const node of cluster.nodes) {
      void (async () => {
        while (order.length < 40) {
          await using _lease = await node.lock('account')
          if (order.push(node.id) < 40) await new Promise<void>((done) => (finishTurn = done))
        }
      })()
    }
    await cluster.advance(2_000)
    for (let turn = 0; turn < 40; turn++) {
      finishTurn()
      await cluster.advance(50)
    }
    expect(order.slice(0, 4).sort()).toEqual(ids)
    expect(order.slice(4, 40)).toEqual(order.slice(0, 36))
  })

  it.each(['killed', 'cancelled'])('a %s waiter does not hold up the next one', async (how) => {
    const { cluster, a, b, c } = await start(options)
    const lease = await cluster.run(a.lock('account'))
    const cancel = new AbortController()
    b.lock('account', { signal: cancel.signal }).catch(() => undefined)
    await cluster.advance(100)
    void c.lock('account')
    await cluster.advance(100)
    await (how === 'killed' ? cluster.kill('b') : cancel.abort())
    await cluster.run(lease.release())
    await cluster.advance(how === 'killed' ? 1_100 : 50)
    expect(c.metrics().quorum?.held).toHaveLength(1)
  })

  it.each(['killed', 'closed'])('a lock in use on a %s node is left to expire', async (how) => {
    const { cluster, a, b } = await start(options)
    const lease = await cluster.run(a.lock('account'))
    await (how === 'killed' ? cluster.kill('a') : cluster.run(a.close()))
    expect(lease.signal.aborted).toBe(true)
    expect(await cluster.run(b.tryLock('account'))).toBeNull()
    await cluster.advance(9_000)
    expect(await cluster.run(b.tryLock('account'))).not.toBeNull()
  })

  it('a drain completes when the holder releases its lock', async () => {
    const { cluster, a } = await start(options)
    const lease = await cluster.run(a.lock('account'))
    const drained = a.drain()
    await cluster.advance(20_000)
    void lease.release()
    const { complete, durationMs } = await cluster.run(drained)
    expect([complete, Math.round(durationMs / 1_000)]).toEqual([true, 20])
  })

  it('a drain logs once which lock it waits for', async () => {
    const { cluster, a, warnings, messages } = await start(options)
    await cluster.run(a.lock('account'))
    await cluster.run(a.drain({ deadlineMs: 5_000 }))
    expect(warnings.filter((event) => event === 'lock.delays_drain')).toHaveLength(1)
    expect(messages[warnings.indexOf('lock.delays_drain')]).toContain('account')
  })

  it('a holder that follows stopSignal does not delay a drain', async () => {
    const { cluster, a, b, warnings } = await start(options)
    const lease = await cluster.run(a.lock('leader'))
    let wasLost: boolean | undefined
    lease.stopSignal.addEventListener('abort', () => {
      wasLost = lease.signal.aborted
      void lease.release()
    })
    const { complete, durationMs } = await cluster.run(a.drain())
    expect([complete, durationMs < 2_000, wasLost]).toEqual([true, true, false])
    expect(warnings).not.toContain('lock.delays_drain')
    expect(await cluster.run(b.tryLock('leader'))).not.toBeNull()
  })

  it('stopSignal aborts for a lock acquired during a drain, and after an undrain only with signal', async () => {
    const { cluster, a } = await start(options)
    await cluster.run(a.drain())
    const during = await cluster.run(a.lock('account'))
    expect([during.stopSignal.aborted, during.signal.aborted]).toEqual([true, false])
    await cluster.run(a.undrain())
    const { stopSignal, signal } = await cluster.run(a.lock('ledger'))
    expect(stopSignal.aborted).toBe(false)
    await cluster.kill('a')
    expect([stopSignal.aborted, signal.aborted]).toEqual([true, true])
  })

  it('too many waiters are rejected, but the holder can still take another lock', async () => {
    const { cluster, a } = await start({ ...options, layers: { quorum: { pendingMax: 16 } } })
    const lease = await cluster.run(a.lock('account'))
    const waiters = Array.from({ length: 16 }, async () => (await a.lock('account')).release())
    await expect(a.lock('account')).rejects.toMatchObject({ code: 'ERR_NODOSUM_LIMIT_PENDING' })
    await cluster.run(a.lock('ledger'))
    await cluster.run(Promise.all([lease.release(), ...waiters]))
  })
})

it('a singleton that keeps crashing backs off, warns and degrades health until it works', async () => {
  const { cluster, warnings, a } = await start({})
  const signals: AbortSignal[] = []
  a.singleton('import', ({ signal }) => {
    if (signals.push(signal) <= 5) throw new Error('no such table')
  })
  await cluster.advance(30_000)
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true, true, true])
  expect(warnings).toContain('singleton.failing')
  expect(healthOf(a)?.detail).toContain('singleton import keeps crashing: no such table')
  await cluster.advance(2_000)
  expect(healthOf(a)?.status).toBe('ok')
})

it('a singleton and a watch warn while the voters are unreachable, and then recover', async () => {
  const { cluster, warnings, a, b } = await start({ voters: ['d'] })
  b.singleton('import', () => undefined)
  const states = a.register('flag').watch()[Symbol.asyncIterator]()
  await cluster.run(states.next())
  await cluster.advance(1_000)
  const next = states.next()
  a.singleton('import', () => undefined)
  cluster.partition(['a'], ['b', 'c', 'd'])
  await cluster.run(b.register('flag').compareAndSet(0, 'on'))
  await cluster.advance(15_000)
  expect(warnings).toEqual(expect.arrayContaining(['singleton.failing', 'register.stale']))
  expect(healthOf(a)?.detail).toContain('singleton import cannot run')
  cluster.heal()
  expect((await cluster.run(next)).value).toMatchObject({ value: 'on' })
  await cluster.advance(6_000)
  expect(healthOf(a)?.status).toBe('ok')
})

it('compareAndSet rejects a version that could never match', async () => {
  const { a } = await start({})
  await expect(a.register('rates').compareAndSet('0' as never, 5)).rejects.toThrow(
    'takes the version from get()',
  )
})

it('schedule ticks and atomic broadcasts do not count as extra deliveries', async () => {
  const prices = contract('prices', { set: message({ payload: z.number() }) })
  const { cluster, a } = await start({ applications: [prices.implement({ set: () => undefined })] })
  a.schedule('report', { everyMs: 1_000 }, () => undefined)
  await cluster.run(a.broadcastAtomic(prices.set, 5))
  await cluster.advance(3_000)
  await expect(cluster.expectNothingLost()).resolves.toMatchObject({ delivered: 7 })
})

it('in development, locks work without the configured voters until one of them starts', async () => {
  const developmentDirectory = scratch()
  const options = { profile: 'development', developmentDirectory, voters: ['shop-0'] } as const
  const laptop = await startNode(options)
  const lease = await laptop.lock('invoices')
  expect(healthOf(laptop)).toMatchObject({
    status: 'ok',
    detail: expect.stringMatching('locks.db'),
  })
  await expect(lease.check(async () => [])).rejects.toThrow('needs locks in PostgreSQL')
  await startNode({ ...options, nodeId: 'shop-0' })
  await until(() => lease.signal.aborted)
  expect(laptop.metrics().quorum?.voters).toEqual(['shop-0'])
})
