import { metricsText, ownerOf } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { noBudget, servers, shop } from './servers.ts'

const ids = ['a', 'b', 'c']

it('slow requests get their whole timeout, run on two nodes at most and open no breaker', async () => {
  const { web, runs, failures, cluster } = await servers(ids, ({ sleep }) => sleep(2_000))
  expect(await failures(100, () => web.request(shop.read, null), 120)).toEqual([])
  await cluster.advance(100)
  for (const [first, ...hedges] of Map.groupBy(
    runs,
    ({ context }) => context.correlationId,
  ).values()) {
    expect(first?.context.signal.aborted).toBe(false)
    expect(
      hedges.map(({ node, context }) => [
        node === first?.node,
        context.attempt,
        context.redelivered,
        context.signal.aborted,
      ]),
    ).toEqual(hedges.length === 0 ? [] : [[false, 2, true, true]])
  }
  expect(web.metrics().applications.shop).toMatchObject({ breakers: [], inFlight: 0 })
})

it.each([1_000, 100, 5, 0])(
  'hedges add about a tenth to calls that are %i ms apart',
  async (ms) => {
    const { web, runs, failures } = await servers(ids, ({ sleep }) => sleep(2_500))
    expect(await failures(300, () => web.request(shop.read, null), ms)).toEqual([])
    const hedges = runs.length - 300
    expect(hedges).toBeGreaterThanOrEqual(5)
    expect(hedges).toBeLessThanOrEqual(35)
    expect(await metricsText(web)).toMatch(
      new RegExp(`^nodosum_request_hedges_total\\{.*application="shop".*\\} ${hedges}$`, 'm'),
    )
  },
)

it('a burst leaves a silent node without waiting for the first hedges', async () => {
  const { web, cluster, failures } = await servers(ids, ({ sleep }) => sleep(2_000))
  await failures(3, () => web.request(shop.write, null))
  cluster.pause('a')
  expect(await failures(90, () => web.request(shop.read, null))).toEqual([])
  cluster.resume('a')
})

it('a burst leaves a node whose handlers hang', async () => {
  const { web, failures } = await servers(ids, ({ node, sleep }) =>
    sleep(node === 'a' ? 60_000 : 900),
  )
  expect(await failures(90, () => web.request(shop.read, null))).toEqual([])
})

it.each([2_500, 3_500, 4_500])(
  'hedges get no request of %i ms rejected as overload',
  async (ms) => {
    const { web, failures } = await servers(ids, ({ sleep }) => sleep(ms))
    expect(await failures(1_000, () => web.request(shop.read, null), 30)).toEqual([])
  },
)

it('the reply of a hedge wins, and cancels the first attempt', async () => {
  const { web, runs, cluster } = await servers(
    ids,
    ({ context, sleep }) => context.attempt === 1 && sleep(4_000),
  )
  expect(await cluster.run(web.request(shop.read, null), { withinMs: 1_800 })).toBe(runs[1]?.node)
  await cluster.advance(100)
  expect(runs[0]?.context.signal.aborted).toBe(true)
})

it.each([
  [3_000, []],
  [6_000, ['ERR_NODOSUM_REMOTE_ERROR']],
])(
  'the error of a hedge counts only if the first attempt, of %i ms, fails',
  async (ms, expected) => {
    const { web, runs, failures } = await servers(ids, ({ context, sleep }) =>
      context.attempt === 1 ? sleep(ms) : Promise.reject(new Error('no database')),
    )
    expect(await failures(1, () => web.request(shop.read, null))).toEqual(expected)
    expect(runs).toHaveLength(2)
  },
)

it('a hedge that obeys its signal counts as no failure of its handler', async () => {
  const errors: unknown[] = []
  const { web, cluster, runs } = await servers(
    ids,
    ({ context, sleep }) => sleep(2_000).then(() => context.signal.throwIfAborted()),
    { onError: (error) => void errors.push(error) },
  )
  await cluster.run(web.request(shop.read, null))
  await cluster.advance(3_000)
  expect(cluster.node(String(runs[1]?.node)).metrics().applications.shop?.handlerErrors).toBe(0)
  expect(errors).toEqual([])
})

it('an abort cancels both attempts', async () => {
  const { web, runs, cluster, failures } = await servers(ids, ({ sleep }) => sleep(4_000))
  const controller = new AbortController()
  cluster.scheduler.after(2_000, () => controller.abort())
  expect(
    await failures(1, () => web.request(shop.read, null, { signal: controller.signal })),
  ).toEqual(['ERR_NODOSUM_CANCELLED'])
  await cluster.advance(100)
  expect(runs.map(({ context }) => context.signal.aborted)).toEqual([true, true])
})

it.each([
  ['an owner and no budget', { to: ownerOf('tea') }, noBudget],
  ['an idempotency key', { idempotencyKey: 'tea' }, {}],
  ['one attempt', { attemptsMax: 1 }, {}],
  ['no budget', {}, noBudget],
])('a request with %s is not hedged', async (_, call, options) => {
  const { web, runs, failures } = await servers(ids, ({ sleep }) => sleep(4_000), options)
  expect(await failures(1, () => web.request(shop.read, null, call))).toEqual([])
  expect(runs).toHaveLength(1)
})

describe.each([
  ['a named node', ids, { to: 'a' }],
  ['an owner', ids, { to: ownerOf('tea') }],
  ['the only node', ['a'], {}],
])('a request to %s', (_, nodes, call) => {
  it('is repeated there if it hangs, however many do', async () => {
    const { web, runs, failures } = await servers(
      nodes,
      ({ context, sleep }) => context.attempt === 1 && sleep(60_000),
    )
    expect(await failures(30, () => web.request(shop.read, null, call))).toEqual([])
    expect(runs).toHaveLength(60)
    expect(new Set(runs.map(({ node }) => node)).size).toBe(1)
    expect(web.metrics().applications.shop?.breakers).toEqual([])
  })

  it.each([
    ['replies', 3_000, null, 'a reply'],
    ['fails too', 3_000, new Error('the card was declined'), 'the card was declined'],
    ['does not end in time', 60_000, null, 'SOLD'],
  ])(
    'outlives the declared error of its repeat if the first attempt %s',
    async (_, ms, error, outcome) => {
      const { web, runs, cluster } = await servers(nodes, async ({ context, sleep }) => {
        if (context.attempt > 1) throw shop.read.error('SOLD', null)
        await sleep(ms)
        if (error !== null) throw error
      })
      const startMs = cluster.scheduler.nowMs()
      const reply = web.request(shop.read, null, call).then(
        () => 'a reply',
        ({ code, message }) => `${code} ${message}`,
      )
      expect(await cluster.run(reply)).toContain(outcome)
      expect(cluster.scheduler.nowMs() - startMs).toBeGreaterThanOrEqual(Math.min(ms, 5_000))
      expect(runs).toHaveLength(2)
    },
  )

  it('keeps its first attempt if it is only slow, and adds about a tenth to the load', async () => {
    const { web, runs, failures } = await servers(nodes, ({ sleep }) => sleep(4_000))
    expect(await failures(200, () => web.request(shop.read, null, call), 200)).toEqual([])
    expect(runs.length).toBeGreaterThan(200)
    expect(runs.length).toBeLessThanOrEqual(225)
  })
})

it('a request that was repeated on the only ready node still goes to one that gets ready', async () => {
  const { web, cluster, runs } = await servers(
    ['a', 'b'],
    ({ node, sleep }) => node === 'a' && sleep(60_000),
  )
  await cluster.run(cluster.node('b').drain())
  const reply = web.request(shop.read, null, { timeoutMs: 15_000 })
  await cluster.until('it is repeated', () => runs.length === 2)
  await cluster.run(cluster.node('b').undrain())
  expect(await cluster.run(reply)).toBe('b')
})

it('a request that was repeated leaves an owner that is declared failed', async () => {
  const { web, cluster } = await servers(ids)
  const options = { to: ownerOf('tea'), timeoutMs: 15_000 }
  const owner = await cluster.run(web.request(shop.read, null, options))
  cluster.pause(owner)
  expect(await cluster.run(web.request(shop.read, null, options))).not.toBe(owner)
  expect(web.metrics().applications.shop?.retries).toBe(2)
  cluster.resume(owner)
})

it('a request whose repeat has failed still moves when its owner dies', async () => {
  const { web, cluster, runs } = await servers(ids, async ({ context, sleep }) => {
    if (context.attempt === 1) await sleep(60_000)
    if (context.attempt === 2) throw shop.read.error('SOLD', null)
  })
  const reply = web.request(shop.read, null, { to: ownerOf('tea'), timeoutMs: 45_000 })
  await cluster.until('it is repeated', () => runs.length === 2)
  await cluster.advance(100)
  const owner = runs[0]?.node as string
  await cluster.kill(owner)
  expect(ids.filter((id) => id !== owner)).toContain(await cluster.run(reply))
})

it('a request with an idempotency key leaves an owner that is declared failed', async () => {
  const { web, cluster } = await servers(ids, undefined, noBudget)
  const owner = await cluster.run(web.request(shop.read, null, { to: ownerOf('tea') }))
  cluster.pause(owner)
  const options = { idempotencyKey: 'tea', timeoutMs: 15_000 }
  expect(await cluster.run(web.request(shop.read, null, options))).not.toBe(owner)
  cluster.resume(owner)
})

it('deadlineMs counts down to 1', async () => {
  const left: unknown[] = []
  const { calls, failures, cluster } = await servers(['a'], async ({ context, sleep }) => {
    for (const _ of [1, 2]) await sleep(3_000).then(() => left.push(context.deadlineMs))
  })
  await failures(1, calls.request)
  await cluster.advance(2_000)
  expect(left).toEqual([expect.closeTo(2_000, -2), 1])
})
