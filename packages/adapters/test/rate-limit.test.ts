// @module-tag ci
/** The behaviour that all stores share, with the default timeout. */
import type { Node } from 'nodosum'
import type { TestClusterOptions } from 'nodosum/testing'
import { describe, expect, it, vi } from 'vitest'
import { rendezvousOwner } from '../../messaging/src/routing/rendezvous.ts'
import { createStore, type ExpressStore, type RateLimitOptions } from '../src/express-rate-limit.ts'
import { createStorage } from '../src/nestjs-throttler.ts'
import { clock } from '../src/rate-limit/counter.ts'
import { encodeBatch, keyOf, parseCommands, parseCounter } from '../src/rate-limit/wire.ts'
import { createLimiter } from '../src/rate-limiter-flexible.ts'
import { startCluster } from './rate-limit-cluster.ts'

const keysOf = (length: number, group = 'user'): string[] =>
  Array.from({ length }, (_, index) => `${group}-${index}`)
const users = keysOf(20)

async function start(options: TestClusterOptions = {}) {
  const cluster = await startCluster(options)
  const open = (id: string, more: Partial<RateLimitOptions> = {}, windowMs = 3_600_000) => {
    const store = createStore(cluster.node(id), {
      name: 'api',
      ...more,
    })
    store.init({ windowMs })
    return store
  }
  /** Increments all keys at once, and returns the distinct counts. */
  const hit = async (store: ExpressStore, keys = users): Promise<number[]> => {
    const counts = await cluster.run(Promise.all(keys.map((key) => store.increment(key))))
    return [...new Set(counts.map(({ totalHits }) => totalHits))].sort((a, b) => a - b)
  }
  return { cluster, open, hit }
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
      const { cluster, open, hit, a, b, c } = await startThree({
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
    const { cluster, open } = await start()
    const counts = await cluster.run(
      Promise.all(cluster.ids.map((id) => open(id).increment('ada'))),
    )
    expect(new Set(counts.map(({ totalHits }) => totalHits))).toEqual(new Set([1, 2, 3]))
  })

  it('waits for a paused owner, and counts each hit once', async () => {
    const { cluster, hit, a, b } = await startThree()
    await hit(a)
    cluster.pause('c')
    const counts = Promise.all(
      [a, b].map((store) => Promise.all(users.map((key) => store.increment(key)))),
    )
    await cluster.advance(2_500)
    cluster.resume('c')
    const [atA = [], atB = []] = await cluster.run(counts)
    expect(atA.map(({ totalHits }, at) => totalHits + (atB[at]?.totalHits ?? 0))).toEqual(
      users.map(() => 2 + 3),
    )
    expect(await hit(a)).toEqual([4])
  })

  it.for(['kill', 'pause', 'pause and kill'] as const)(
    'fails no call and shares one count through a lasting %s',
    async (fault) => {
      const { cluster, hit, a, b } = await startThree()
      await hit(a)
      if (fault === 'kill') await cluster.kill('c')
      else cluster.pause('c')
      const counts = Promise.all(users.map((key) => a.increment(key)))
      await cluster.advance(100)
      if (fault === 'pause and kill') await cluster.kill('c')
      expect((await cluster.run(counts)).map(({ totalHits }) => totalHits)).toEqual(
        users.map(() => 2),
      )
      expect([await hit(b), await hit(a)]).toEqual([[3], [4]])
    },
  )

  it('counts a waiting hit once if its owner restarts at once', async () => {
    const { cluster, open, hit, a } = await startThree()
    await cluster.kill('c')
    const counts = Promise.all(users.map((key) => a.increment(key)))
    await cluster.advance(500)
    await cluster.restart('c')
    open('c')
    await cluster.run(counts)
    await cluster.advance(30_000)
    expect(await hit(a)).toEqual([2])
  })

  it('stays exact when thousands of requests wait for a slow handover', async () => {
    const { cluster, open, hit } = await start()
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
    expect(await hit(c, [key])).toEqual([1_502])
  })

  it.for([
    { first: 1, requests: [1, 1, 1] },
    { first: 20, requests: [20, 2] },
  ])(
    'sends requests of $requests commands to an owner that has not replied',
    async ({ first, requests }) => {
      const { cluster, open, hit } = await start({ nodes: ['a', 'b'] })
      const sizes: number[] = []
      const released = Promise.withResolvers<void>()
      cluster
        .node('b')
        .application('rate-limits')
        .onRequest(async (payload) => {
          const commands = parseCommands(payload)
          sizes.push(commands.length)
          await released.promise
          return encodeBatch(commands.map(() => [1, 1_000, 0, 1]))
        })
      const a = open('a')
      await cluster.advance(5_000)
      const key =
        users.find((user) => rendezvousOwner(keyOf(a.prefix ?? '', user), cluster.ids) === 'b') ??
        ''
      for (const count of [first, 1, 1]) {
        for (let call = 0; call < count; call++) void a.increment(key)
        await cluster.advance(1)
      }
      await cluster.advance(100)
      expect(sizes).toEqual(requests)
      released.resolve()
      expect(await hit(a, [key])).toEqual([1])
    },
  )

  it('stops waiting for an owner that keeps rejecting, and reports a malformed reply', async () => {
    const { cluster, open, hit } = await start()
    const handler = vi.fn((commands: unknown): unknown =>
      encodeBatch(parseCommands(commands).map(() => 'not now')),
    )
    cluster.node('b').application('rate-limits').onRequest(handler)
    const a = open('a')
    await cluster.advance(5_000)
    await expect(hit(a)).rejects.toThrow('not now')
    handler.mockClear()
    await expect(hit(a)).rejects.toThrow('not now')
    expect(handler).toHaveBeenCalledOnce()
    await cluster.advance(6_000)
    handler.mockClear().mockReturnValue(Buffer.from('['))
    await expect(hit(a)).rejects.toThrow('malformed')
    expect(handler).toHaveBeenCalledOnce()
  })

  it('rejects the counts and resets that access rules deny, and names the remedy', async () => {
    const access = { rules: [{ application: 'rate-limits', from: ['a', 'b'] }] }
    const { cluster, hit, a, b, c } = await startThree({ options: { access } })
    expect([await hit(a), await hit(b)]).toEqual([[1], [2]])
    const denied = {
      code: 'ERR_NODOSUM_ACL_DENIED',
      message: expect.stringContaining('must allow request'),
    }
    await expect(hit(c)).rejects.toMatchObject(denied)
    expect(await hit(a)).toEqual([3])
    await expect(
      cluster.run(Promise.all(users.map((key) => c.resetKey(key)))),
    ).rejects.toMatchObject(denied)
  })

  it('keeps long and odd keys apart', async () => {
    const { hit, a, b } = await startThree()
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
    expect([await hit(a, keys), await hit(b, keys)]).toEqual([[1], [2]])
  })

  it('bounds its tables under a flood of keys, and keeps the counts of active and limited clients', async () => {
    const { cluster, open, hit } = await start({ nodes: ['a'] })
    const store = open('a')
    vi.spyOn(process, 'emitWarning').mockReturnValue()
    const flood = async (name: string, rounds: number): Promise<void> => {
      await hit(store, [`${name} idle`, `${name} limited`, `${name} limited`])
      for (let round = 1; round <= rounds; round++) {
        await hit(store, keysOf(8_000, `flood-${round}`))
        expect(await hit(store, [`${name} active`])).toEqual([round])
      }
      expect(await hit(store, [`${name} idle`])).toEqual([1])
      expect(await hit(store, [`${name} limited`])).toEqual([3])
    }
    await flood('owned', 13)
    expect(cluster.node('a').metrics().state['rate-limits']?.entries).toBe(100_000)
    await cluster.run(cluster.node('a').drain())
    await flood('local', 3)
  })

  it('counts by itself after a drain only in the last process', async () => {
    const { cluster, hit, a, b } = await startThree()
    await hit(a)
    await cluster.run(cluster.node('b').close())
    await expect(hit(b)).rejects.toMatchObject({ name: 'NodosumError' })
    await cluster.run(Promise.all(['a', 'c'].map((id) => cluster.node(id).drain())))
    await cluster.advance(5_000)
    await expect(hit(a)).rejects.toMatchObject({ code: 'ERR_NODOSUM_NO_TARGET' })
    await cluster.run(cluster.node('c').close())
    await cluster.advance(5_000)
    expect([await hit(a), await hit(a)]).toEqual([[2], [3]])
  })

  it("converts a counter from another host's clock, and rejects a malformed one", async () => {
    await startCluster({ nodes: 1 })
    const counterAt = (nowMs: number) => ({
      hits: 3,
      endMs: nowMs + 500,
      blockEndMs: 0,
      buckets: [{ hits: 3, endMs: nowMs + 9 }],
      id: 7,
      createdMs: nowMs,
      scope: { prefix: 'api', resetMs: null },
      clock: { nowMs },
    })
    expect(parseCounter(counterAt(1e12))).toMatchObject(counterAt(clock.nowMs))
    for (const value of [
      null,
      { ...counterAt(0), clock: null },
      { ...counterAt(0), buckets: [null] },
      { ...counterAt(0), scope: null },
    ]) {
      expect(parseCounter(value)).toBeNull()
    }
  })

  it('rejects invalid options, a reused name or store, and malformed requests', async () => {
    const { cluster, open, a, b } = await startThree()
    expect(() => open('a')).toThrow('already has a store named "api"')
    expect(() => createStore({} as Node, { name: 'x' })).toThrow('await createNode')
    for (const [option, value] of Object.entries({
      name: '',
      timeoutMs: 0,
      entriesMax: 0,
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

describe('the table of counters', { timeout: 120_000 }, () => {
  it('removes expired counters, so that they neither move nor evict live ones', async () => {
    const { cluster, open, hit } = await start({ nodes: ['a', 'b'] })
    const login = open('a', { entriesMax: 50 })
    const other = open('b', { entriesMax: 50 })
    const brief = open('a', { name: 'brief' }, 1_000)
    await cluster.advance(5_000)
    await hit(login)
    for (let round = 0; round < 8; round++) {
      await hit(brief, keysOf(30, `round-${round}`))
      await cluster.advance(1_500)
    }
    expect(await cluster.run(cluster.node('a').drain())).toMatchObject({ stateLost: 0 })
    expect(cluster.node('b').metrics().state['rate-limits']).toMatchObject({
      entries: users.length,
      evicted: 0,
    })
    expect(await hit(other)).toEqual([2])
  })

  it('warns once when it is full of live counters, and has one size per node', async () => {
    const { open, hit } = await start({ nodes: ['a'] })
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
    const store = open('a', { entriesMax: users.length })
    await hit(store)
    expect(warn).not.toHaveBeenCalled()
    await hit(store, ['one more'])
    await hit(store, ['two more'])
    expect(warn.mock.calls).toEqual([
      [expect.stringMatching(/20 live counters.*entriesMax/), 'NodosumWarning'],
    ])
    expect(() => open('a', { name: 'other', entriesMax: 21 })).toThrow('first store')
  })
})

describe('after a kill', { timeout: 120_000 }, () => {
  it('a client stays limited until its window ends, also where it has never been', async () => {
    const { cluster, open, hit } = await start()
    const [a, b] = [open('a', {}, 60_000), open('b', {}, 60_000), open('c')]
    await cluster.advance(5_000)
    await hit(a, [...users, ...users, ...users])
    await cluster.kill('c')
    await cluster.advance(55_000)
    expect([await hit(b), await hit(a)]).toEqual([[4], [5]])
    await cluster.advance(6_000)
    expect([await hit(b), await hit(a)]).toEqual([[1], [2]])
  })

  it('concurrent hits continue from the last count, one by one', async () => {
    const { cluster, hit, a } = await startThree()
    await hit(a)
    await cluster.kill('c')
    await cluster.advance(30_000)
    const counts = await Promise.all(users.map((key) => hit(a, [key, key, key])))
    expect(counts).toEqual(users.map(() => [2, 3, 4]))
  })

  it('the blocks of Nest and rate-limiter-flexible hold, and a shortened one ends', async () => {
    const { cluster } = await start()
    const open = (id: string) => ({
      nest: createStorage(cluster.node(id), { name: 'api' }),
      flexible: createLimiter(cluster.node(id), { name: 'api', points: 1, duration: 3_600 }),
    })
    const [a, b] = [open('a'), open('b'), open('c')]
    const forAll = (call: (key: string) => Promise<void>) =>
      cluster.run(Promise.all(users.map(call)))
    await cluster.advance(5_000)
    await forAll(async (key) => {
      for (const _ of [1, 2]) await a.nest.increment(key, 1_000, 1, 600_000, 'default')
      await a.flexible.block(key, 0)
      await b.flexible.penalty(`brief ${key}`, 5)
      await a.flexible.block(`brief ${key}`, 1)
    })
    await cluster.advance(2_000)
    await cluster.kill('c')
    await cluster.advance(70_000)
    await forAll(async (key) => {
      expect(await b.nest.increment(key, 1_000, 1, 600_000, 'default')).toMatchObject({
        isBlocked: true,
      })
      await expect(b.flexible.consume(key)).rejects.toMatchObject({ msBeforeNext: -1 })
      expect(await b.flexible.get(`brief ${key}`)).toBeNull()
    })
  })
})

describe('a shortened window', { timeout: 120_000 }, () => {
  it('applies at the next hit, and spares blocks and custom durations', async () => {
    const { cluster, open, hit } = await start({ nodes: ['a', 'b'] })
    const release = (id: string, windowMs: number) => {
      const express = open(id, {}, windowMs)
      const nest = createStorage(cluster.node(id), { name: 'api' })
      const flexible = createLimiter(cluster.node(id), {
        name: 'api',
        points: 1,
        duration: windowMs / 1_000,
      })
      const hitAll = async (): Promise<unknown[]> => [
        ...(await hit(express, ['ada'])),
        (await cluster.run(nest.increment('ada', windowMs, 1, windowMs, 'blocking'))).totalHits,
        (await cluster.run(nest.increment('ada', windowMs, 9, 0, 'sliding'))).totalHits,
        (await cluster.run(flexible.penalty('ada'))).consumedPoints,
      ]
      return { flexible, hitAll }
    }
    const before = release('a', 3_600_000)
    await before.hitAll()
    await before.hitAll()
    await cluster.run(before.flexible.block('blocked', 3_600))
    await cluster.run(before.flexible.penalty('custom', 2, { customDuration: 600 }))
    const after = release('b', 2_000)
    await cluster.advance(5_000)
    await cluster.run(cluster.node('a').close())
    const spared = () =>
      cluster.run(Promise.all(['blocked', 'custom'].map((key) => after.flexible.penalty(key))))
    expect(await after.hitAll()).toEqual([3, 2, 3, 3])
    await spared()
    await cluster.advance(2_100)
    expect(await after.hitAll()).toEqual([1, 1, 1, 1])
    expect(await spared()).toMatchObject([{ consumedPoints: 4 }, { consumedPoints: 4 }])
  })
})

describe('a reset', { timeout: 120_000 }, () => {
  it.for(['resetKey', 'resetAll'] as const)(
    'by %s is not undone by concurrent hits or a kill',
    async (method) => {
      const { cluster, hit, a, b } = await startThree()
      const keys = [...users, ...keysOf(20, 'idle')]
      await hit(a, Array.from({ length: 100 }, () => keys).flat())
      cluster.setNetwork({ delayMs: 5, jitterMs: 5 })
      const reset =
        method === 'resetAll' ? b.resetAll() : Promise.all(keys.map((key) => b.resetKey(key)))
      const calls: Promise<unknown>[] = [reset]
      for (let turn = 0; turn < 50; turn++) {
        calls.push(...users.map((key) => a.increment(key)))
        await cluster.advance(2)
      }
      await cluster.run(Promise.all(calls))
      await cluster.kill('c')
      await cluster.advance(70_000)
      expect(Math.max(...(await hit(a, keys)))).toBeLessThanOrEqual(51)
    },
  )

  it('of a whole store spares other stores, and holds through drains and joins', async () => {
    const { cluster, open, hit, a, b, c } = await startThree({ nodes: ['a', 'b', 'c', 'd'] })
    await hit(open('a', { name: 'other' }))
    await hit(c)
    await cluster.run(cluster.node('c').drain())
    await cluster.run(b.resetAll())
    const d = open('d')
    await cluster.advance(5_000)
    await hit(c)
    expect([await hit(d), await hit(a), await hit(open('d', { name: 'other' }))]).toEqual([
      [2],
      [3],
      [2],
    ])
  })

  it('of a whole store rejects if a node does not confirm, or its own is closed', async () => {
    const { cluster, a } = await startThree()
    cluster.pause('c')
    await expect(cluster.run(a.resetAll())).rejects.toMatchObject({ name: 'NodosumError' })
    await cluster.run(cluster.node('a').close())
    await expect(cluster.run(a.resetAll())).rejects.toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
  })
})

describe('a store that cannot count', { timeout: 120_000 }, () => {
  it('rejects after timeoutMs, except for a decrement, which nobody would catch', async () => {
    const { cluster, open, hit } = await startThree()
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
    const store = open('a', { name: 'login', timeoutMs: 1_000 })
    cluster.pause('c')
    await expect(hit(store)).rejects.toMatchObject({ code: 'ERR_NODOSUM_REQUEST_TIMEOUT' })
    await cluster.run(Promise.all(users.map((key) => store.decrement(key))))
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('could not change a count'), 'NodosumWarning'],
    ])
    cluster.resume('c')
    await cluster.advance(500)
    expect(await hit(store, keysOf(20, 'later'))).toEqual([1])
  })

  it('rejects once it is closed, and leaves its name and counts to a new store', async () => {
    const { open, hit, a, b } = await startThree()
    await hit(a)
    await a.shutdown()
    for (const call of [() => a.increment('ada'), () => a.resetKey('ada'), () => a.resetAll()])
      await expect(call()).rejects.toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
    expect([await hit(b), await hit(open('a'))]).toEqual([[2], [3]])
    a.close()
    expect(() => open('a')).toThrow('already has a store')
  })
})
