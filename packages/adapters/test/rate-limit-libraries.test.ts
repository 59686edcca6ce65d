/** Compares each store with the library's own. The clocks of the process move only when a test moves them. */
import 'reflect-metadata'
import fastifyRateLimit, { type CreateRateLimitOptions } from '@fastify/rate-limit'
import { ThrottlerStorageService } from '@nestjs/throttler'
import { MemoryStore, rateLimit, type Store } from 'express-rate-limit'
import fastify, { type FastifyRequest } from 'fastify'
import { createTestCluster } from 'nodosum/testing'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { createStore as createExpressStore } from '../src/express-rate-limit.ts'
import { createStore as createFastifyStore } from '../src/fastify-rate-limit.ts'
import { createStorage } from '../src/nestjs-throttler.ts'

const cluster = await createTestCluster({ nodes: ['a'], time: 'virtual' })
const node = cluster.node('a')
let names = 0
const named = () => ({ name: `limit-${++names}`, timeoutMs: 60_000 })

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date', 'performance', 'setInterval', 'clearInterval'] })
  createStorage(node, named())
  await cluster.advance(1_000)
})
afterAll(async () => {
  vi.useRealTimers()
  await cluster.close()
})

/** Yields reproducible random numbers, and lets up to 3.5 s pass before each. */
function* steps(): Generator<number> {
  let seed = 1
  for (let step = 0; step < 400; step++) {
    seed = (seed * 48_271) % 2_147_483_647
    vi.advanceTimersByTime((seed % 8) * 500)
    yield seed >> 3
  }
}

describe('express-rate-limit', () => {
  it('gets the results of MemoryStore', async () => {
    const ours = createExpressStore(node, named())
    const theirs = new MemoryStore()
    for (const store of [ours, theirs]) rateLimit({ store: store as Store, windowMs: 10_000 })
    const methods = [
      'increment',
      'increment',
      'increment',
      'increment',
      'get',
      'decrement',
      'decrement',
      'resetKey',
    ] as const
    for (const random of steps()) {
      const method = methods[random % methods.length] ?? 'get'
      // MemoryStore would open a window. Here, only a hit does.
      const isSkipped = method === 'decrement' && (await theirs.get('ada')) === undefined
      expect(await ours[method]('ada')).toEqual(isSkipped ? undefined : await theirs[method]('ada'))
    }
    theirs.shutdown()
  })
})

describe('@fastify/rate-limit', () => {
  const request = { ip: '127.0.0.1', routeOptions: {} } as FastifyRequest
  const createApp = async (settings: object) => {
    const app = fastify()
    await app.register(fastifyRateLimit, { max: 3, timeWindow: 4_000, ...settings })
    return { app, check: app.createRateLimit() }
  }

  it.for([{}, { continueExceeding: true, max: 1 }, { ban: 1 }, { max: 0 }, { timeWindow: 0 }])(
    'gets the results of its local store with %o',
    async (settings) => {
      const ours = await createApp({ ...settings, store: createFastifyStore(node, named()) })
      const theirs = await createApp(settings)
      for (const random of steps()) {
        const call = [{ increment: false }, { refund: true }][random % 6]
        expect(await ours.check(request, call)).toEqual(await theirs.check(request, call))
      }
    },
  )

  it('enforces exponential backoff, like its Redis store', async () => {
    const { check } = await createApp({
      max: 1,
      exponentialBackoff: true,
      store: createFastifyStore(node, named()),
    })
    for (const ttl of [4_000, 4_000, 8_000, 16_000, 32_000]) {
      expect(await check(request)).toMatchObject({ ttl })
      vi.advanceTimersByTime(ttl - 1)
    }
    const results = await Promise.all(Array.from({ length: 1_100 }, () => check(request)))
    expect(results.at(-1)).toMatchObject({
      isExceeded: true,
      ttl: expect.toSatisfy(Number.isSafeInteger),
    })
  })

  it('counts separately per route, method, constraint and manual limiter', async () => {
    const store = createFastifyStore(node, named())
    const { app } = await createApp({ max: 1, global: false, store })
    const limit: CreateRateLimitOptions = { max: 1 }
    const config = { rateLimit: { max: 1 } }
    const ok = (): string => 'ok'
    app.get('/a', { config }, ok).post('/a', { config }, ok).get('/b', { config }, ok)
    app.get('/b', { config, constraints: { host: 'other.test' } }, ok)
    for (const url of ['/c', '/d']) app.get(url, { onRequest: app.rateLimit(limit) }, ok)
    app.get('/e', { onRequest: app.rateLimit() }, ok)
    const calls = [
      '/a',
      '/b',
      '/c',
      '/d',
      '/e',
      { url: '/a', method: 'POST' },
      { url: '/b', headers: { host: 'other.test' } },
    ] as const
    for (const status of [200, 429]) {
      for (const call of calls) expect((await app.inject(call)).statusCode).toBe(status)
    }
    await expect(createApp({ store })).rejects.toThrow('one store per registration')
    expect(() => Array.from({ length: 10_000 }, () => app.createRateLimit(limit))).toThrow(
      'not per request',
    )
  })
})

describe('@nestjs/throttler', () => {
  it.for([
    [10_000, 3, 10_000],
    [10_000, 3, 2_000],
    [10_000, 3, 30_000],
    [10_000, 3, 0],
    [60_000, 16, 0],
    [10_000, 0, 0],
  ] as const)(
    'gets the results of its default storage with ttl %i, limit %i and blockDuration %i',
    async ([ttl, limit, blockDuration]) => {
      const ours = createStorage(node, named())
      const theirs = new ThrottlerStorageService()
      for (const random of steps()) {
        const name = random % 3 === 0 ? 'short' : 'long'
        const expected = await theirs.increment(name, ttl, limit, blockDuration, name)
        expect(await ours.increment('ada', ttl, limit, blockDuration, name)).toEqual({
          ...expected,
          timeToBlockExpire: expected.isBlocked ? expected.timeToBlockExpire : 0,
        })
      }
      theirs.onApplicationShutdown()
    },
  )

  it('never exceeds a large limit, and holds hits for at most 1/16 of ttl longer', async () => {
    const storage = createStorage(node, named())
    const allowedMs: number[] = []
    const within = (ms: number): number => allowedMs.filter((at) => at > Date.now() - ms).length
    for (const _ of steps()) {
      const { isBlocked } = await storage.increment('ada', 160_000, 50, 0, 'default')
      if (isBlocked) expect(within(170_000)).toBeGreaterThanOrEqual(50)
      else allowedMs.push(Date.now())
      expect(within(160_000)).toBeLessThanOrEqual(50)
    }
    await expect(storage.increment('ada', Number.NaN, 1, 0, 'default')).rejects.toThrow(
      'ttl must be a number',
    )
  })
})
