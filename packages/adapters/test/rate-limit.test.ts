/** The behaviour that all stores share, with the default timeout. */
import type { Node } from 'nodosum'
import type { TestClusterOptions } from 'nodosum/testing'
import { describe, expect, it, vi } from 'vitest'
import { rendezvousOwner } from '../../messaging/src/routing/rendezvous.ts'
import { createStore, type ExpressStore, type RateLimitOptions } from '../src/express-rate-limit.ts'
import { clock } from '../src/rate-limit/counter.ts'
import { encodeBatch, handoverSchema, keyOf, parseCommands } from '../src/rate-limit/wire.ts'
import { startCluster } from './rate-limit-cluster.ts'

const keysOf = (length: number, group = 'user'): string[] =>
  Array.from({ length }, (_, index) => `${group}-${index}`)
const users = keysOf(20)

async function start(options: TestClusterOptions = {}) {
  const cluster = await startCluster(options)
  const fallbacks: Error[] = []
  const open = (id: string, more: Partial<RateLimitOptions> = {}): ExpressStore => {
    const store = createStore(cluster.node(id), {
      name: 'api',
      onFallback: (error) => fallbacks.push(error),
      ...more,
    })
    store.init({ windowMs: 3_600_000 })
    return store
  }
  /** Increments all keys at once, and returns the distinct counts. */
  const hit = async (store: ExpressStore, keys = users): Promise<number[]> => {
    const counts = await cluster.run(Promise.all(keys.map((key) => store.increment(key))))
    return [...new Set(counts.map(({ totalHits }) => totalHits))].sort((a, b) => a - b)
  }
  return { cluster, fallbacks, open, hit }
}

async function startThree(options: TestClusterOptions = {}) {
  const started = await start(options)
  const stores = { a: started.open('a'), b: started.open('b'), c: started.open('c') }
  await started.cluster.advance(5_000)
  return { ...started, ...stores }
}

describe('a rate-limit store', { timeout: 120_000 }, () => {
  it.for([1, 2])(
    'counts every hit once while nodes join, drain and restart (seed %i)',
    async (seed) => {
      const { cluster, open, hit, fallbacks, a, b, c } = await startThree({
        nodes: ['a', 'b', 'c', 'd', 'worker'],
        seed,
      })
      const stores = new Map(Object.entries({ a, b, c }))
      let hits = 0
      const hitAll = async (): Promise<void> => {
        const counts = await cluster.run(
          Promise.all(
            users.map((key) =>
              Promise.all([...stores.values()].map((store) => store.increment(key))),
            ),
          ),
        )
        const expected = [...stores].map(() => ++hits)
        expect(fallbacks).toEqual([])
        expect(
          counts.map((each) => each.map(({ totalHits }) => totalHits).sort((x, y) => x - y)),
        ).toEqual(users.map(() => expected))
      }
      const stop = async (id: string): Promise<void> => {
        const drained = vi.fn()
        void cluster.node(id).drain().then(drained)
        while (drained.mock.calls.length === 0) await hitAll().then(() => cluster.advance(40))
        await hitAll()
        stores.delete(id)
        await cluster.run(cluster.node(id).close())
      }
      await hitAll()
      stores.set('d', open('d'))
      await hitAll()
      await stop('d')
      for (const id of ['a', 'b', 'c']) {
        await stop(id)
        await cluster.restart(id)
        stores.set(id, open(id))
        await hitAll()
      }
      expect(await hit(open('a', { name: 'other' }))).toEqual([1])
      expect(cluster.node('worker').metrics().state).toEqual({})
    },
  )

  it('shares counts from the first request when all nodes create their stores at once', async () => {
    const { cluster, open, fallbacks } = await start()
    const counts = await cluster.run(
      Promise.all(cluster.ids.map((id) => open(id).increment('ada'))),
    )
    expect(fallbacks).toEqual([])
    expect(new Set(counts.map(({ totalHits }) => totalHits))).toEqual(new Set([1, 2, 3]))
  })

  it('waits once for a paused owner, never repeats an increment, and returns to the owner', async () => {
    const { cluster, hit, fallbacks, a } = await startThree()
    await hit(a)
    cluster.pause('c')
    expect(await hit(a)).toEqual([1, 2])
    expect(fallbacks[0]).toMatchObject({
      code: 'ERR_NODOSUM_REQUEST_TIMEOUT',
      details: { node: 'c' },
    })
    const beforeMs = cluster.nowMs()
    expect(await hit(a)).toEqual([2, 3])
    expect(cluster.nowMs() - beforeMs).toBeLessThan(200)
    cluster.resume('c')
    await cluster.advance(500)
    fallbacks.length = 0
    // The owner has the hit that timed out, but not the one that was never sent.
    expect(await hit(a)).toEqual([3, 4])
    expect(fallbacks).toEqual([])
  })

  it.for(['kill', 'pause'] as const)(
    'keeps serving after a %s, and shares counts again',
    async (fault) => {
      const { cluster, hit, fallbacks, a, b } = await startThree()
      await hit(a)
      await cluster[fault]('c')
      let waits = 0
      for (let round = 0; round < 100; round++) {
        const beforeMs = cluster.nowMs()
        await hit(a, keysOf(10, 'meanwhile'))
        if (cluster.nowMs() - beforeMs > 500) waits += 1
        await cluster.advance(300)
      }
      expect(waits).toBeLessThanOrEqual(2)
      fallbacks.length = 0
      expect([await hit(a), await hit(b)]).toEqual([
        [1, 2],
        [2, 3],
      ])
      expect(fallbacks).toEqual([])
    },
  )

  it('stays exact when thousands of requests wait for a slow handover', async () => {
    const { cluster, open, hit, fallbacks } = await start()
    const [a] = [open('a'), open('b')]
    await hit(a)
    // The new owner needs a reply from every other.
    cluster.pause('b')
    const c = open('c')
    await cluster.until('a sees c', () =>
      cluster.node('a').application('rate-limits').nodes().includes('c'),
    )
    const key =
      users.find((user) => rendezvousOwner(keyOf(c.prefix ?? '', user), cluster.ids) === 'c') ?? ''
    const counts = []
    for (let turn = 0; turn < 1_500; turn++) {
      counts.push(a.increment(key))
      await cluster.advance(1)
    }
    cluster.resume('b')
    await cluster.run(Promise.all(counts))
    expect(fallbacks.slice(0, 1)).toEqual([])
    expect(await hit(c, [key])).toEqual([1_502])
  })

  it('stops waiting for an owner that keeps rejecting, and reports a malformed reply', async () => {
    const { cluster, open, hit, fallbacks } = await start()
    const handler = vi.fn((commands: unknown): unknown =>
      encodeBatch(parseCommands(commands).map(() => 'not now')),
    )
    cluster.node('b').application('rate-limits').onRequest(handler)
    const a = open('a')
    await cluster.advance(5_000)
    expect(await hit(a)).toEqual([1])
    handler.mockClear()
    expect(await hit(a)).toEqual([2])
    expect(handler).toHaveBeenCalledOnce()
    expect(fallbacks.at(-1)?.message).toContain('not now')
    await cluster.advance(6_000)
    handler.mockClear().mockReturnValue(Buffer.from('['))
    expect(await hit(a)).toEqual([3])
    expect(handler).toHaveBeenCalledOnce()
    expect(fallbacks.at(-1)?.message).toContain('malformed')
  })

  it('reports a denial by access rules, and fails a reset that the owner did not apply', async () => {
    const access = { rules: [{ application: 'rate-limits', from: ['a', 'b'] }] }
    const { cluster, hit, fallbacks, a, b, c } = await startThree({ options: { access } })
    expect([await hit(a), await hit(b), fallbacks]).toEqual([[1], [2], []])
    expect(await hit(c)).toEqual([1, 3])
    const denied = { code: 'ERR_NODOSUM_ACL_DENIED' }
    expect(fallbacks[0]).toMatchObject(denied)
    await expect(
      cluster.run(Promise.all(users.map((key) => c.resetKey(key)))),
    ).rejects.toMatchObject(denied)
  })

  it('keeps long and odd keys apart', async () => {
    const { hit, fallbacks, a, b } = await startThree()
    const long = 'x'.repeat(2_000_000)
    const edge = [86, 87, 88, 89].map((length) => 'x'.repeat(length))
    const keys = [
      '',
      '__proto__',
      '\0',
      '\ud800',
      '\ud801',
      '\ufffd',
      '😀',
      `${long}a`,
      `${long}b`,
      ...edge,
      undefined,
      7,
    ] as string[]
    expect([await hit(a, keys), await hit(b, keys), fallbacks]).toEqual([[1], [2], []])
  })

  it('bounds its tables under a flood of keys, and keeps the count of an active client', async () => {
    const { cluster, open, hit } = await start({ nodes: ['a'] })
    const store = open('a')
    const flood = async (rounds: number): Promise<void> => {
      await hit(store, ['idle'])
      for (let round = 1; round <= rounds; round++) {
        await hit(store, keysOf(8_000, `flood-${round}`))
        expect(await hit(store, ['active'])).toEqual([round])
      }
      expect(await hit(store, ['idle'])).toEqual([1])
    }
    await flood(13)
    expect(cluster.node('a').metrics().state['rate-limits']?.entries).toBe(100_000)
    await cluster.run(cluster.node('a').drain())
    await flood(3)
  })

  it('counts locally on a closed node, and warns once unless onFallback handles it', async () => {
    const { cluster, open, hit } = await start({ nodes: ['a'] })
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
    const plain = open('a', { onFallback: undefined })
    const broken = open('a', { name: 'login', onFallback: () => Promise.reject(new Error('oops')) })
    await cluster.run(cluster.node('a').close())
    expect([await hit(plain), await hit(plain), await hit(broken)]).toEqual([[1], [2], [1]])
    expect(warn.mock.calls.map(([text]) => text)).toEqual([
      expect.stringContaining('"api" is counting per process'),
      expect.stringContaining('onFallback threw Error: oops'),
    ])
  })

  it("converts a counter from another host's clock, and rejects a malformed one", async () => {
    await startCluster({ nodes: 1 })
    const counterAt = (nowMs: number) => ({
      hits: 3,
      endMs: nowMs + 500,
      blockEndMs: 0,
      buckets: [{ hits: 3, endMs: nowMs + 9 }],
      clock: { nowMs },
    })
    const { validate } = handoverSchema['~standard']
    expect(validate(counterAt(1e12))).toEqual({ value: counterAt(clock.nowMs) })
    for (const value of [
      null,
      { ...counterAt(0), clock: null },
      { ...counterAt(0), buckets: [null] },
    ]) {
      expect(validate(value)).toHaveProperty('issues')
    }
  })

  it('rejects invalid options, a reused name or store, and malformed requests', async () => {
    const { cluster, open, a, b } = await startThree()
    expect(() => open('a')).toThrow('already has a store named "api"')
    expect(() => createStore({} as Node, { name: 'x' })).toThrow('await createNode')
    for (const [option, value] of Object.entries({
      name: '',
      timeoutMs: 0,
      onFallback: 1,
      prefix: 'x',
    })) {
      expect(() => open('a', { name: 'x', [option]: value })).toThrow(option)
    }
    a.init({ windowMs: 1 })
    await expect(a.increment('ada')).rejects.toThrow('exactly one rateLimit()')
    for (const payload of [null, [null], [['key', 99, 1, 1, 1]], [['key', 3, -1, 1, 1]]]) {
      await expect(
        cluster.run(
          cluster.node('a').application('rate-limits').request('b', encodeBatch(payload)),
        ),
      ).rejects.toMatchObject({ code: 'ERR_NODOSUM_REMOTE_ERROR' })
    }
    expect(await cluster.run(b.increment('ada'))).toMatchObject({ totalHits: 1 })
  })
})
