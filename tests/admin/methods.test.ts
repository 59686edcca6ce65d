/** What nodes measure about the methods that they serve, on virtual time. */
import type { ClusterReport } from '@nodosum/admin'
import type { ClusterMethods, HandlerErrors } from '@nodosum/admin/internal'
import { sleep } from '@nodosum/kernel/internal'
import { adminHandler, contract, enableAdmin, job, message, request, streaming } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const input = z.number()
const shop = contract('shop', {
  ask: request({ input, output: input }),
  tell: message({ payload: input }),
  work: job({ payload: input, attempts: 1 }),
  watch: streaming({ input, item: input }),
})
const names = ['a', 'b', 'c', 'd']

/** Each handler takes as long as `tookMs` says, and throws for a negative input. */
async function start(tookMs: (node: string, value: number) => number) {
  const cluster = await createTestCluster({
    nodes: names,
    time: 'virtual',
    options: (name) => {
      const handle = async (value: number) => {
        await sleep(cluster.scheduler, tookMs(name, value))
        if (value < 0) throw new RangeError(`bad value ${-value}`)
        return value
      }
      const run = async (value: number) => void (await handle(value))
      const watch = async function* (value: number) {
        yield await handle(value)
      }
      return { applications: [shop.implement({ ask: handle, tell: run, work: run, watch })] }
    },
  })
  onTestFinished(() => cluster.close())
  for (const name of names) enableAdmin(cluster.node(name))
  const node = cluster.node('a')
  const admin = adminHandler(node, {
    authorize: () => ({ user: 'me', scopes: ['read', 'payloads'] }),
  })
  const get = async <Answer>(path: string) =>
    (await (
      await cluster.run(admin(new Request(`http://localhost/api/v1/${path}`)))
    ).json()) as Answer
  const askAll = async (seconds: number, inputOf = (_node: string) => 1) => {
    for (let second = 0; second < seconds; second++) {
      for (const to of names) node.request(shop.ask, inputOf(to), { to }).catch(() => undefined)
      await cluster.advance(1_000)
    }
  }
  const problems = async () =>
    (await get<ClusterReport>('cluster')).verdict.problems.filter(
      ({ check }) => check === 'methods',
    )
  return { cluster, node, get, askAll, problems }
}

it('measures calls, errors and durations of every kind of method, for 15 minutes', async () => {
  const { cluster, node, get } = await start(() => 300)
  for (const value of [1, -2, -3]) {
    const calls = [
      node.request(shop.ask, value, { to: 'b' }),
      node.send(shop.tell, value, { to: 'b' }),
      node.enqueue(shop.work, value, { to: 'b' }),
      Array.fromAsync(node.stream(shop.watch, value, { to: 'b' })),
    ]
    await cluster.run(Promise.allSettled(calls))
  }
  await expect(cluster.run(node.application('shop').request('b', 1))).rejects.toThrow()
  await cluster.advance(2_000)
  const figures = { calls: 3, errors: 2, meanMs: expect.closeTo(300, -1), failingOn: ['b'] }
  expect((await get<ClusterMethods>('methods')).methods).toMatchObject(
    Object.entries({ ask: 'request', tell: 'message', watch: 'stream', work: 'job' }).map(
      ([method, kind]) => ({ method, kind, ...figures }),
    ),
  )
  expect(
    (await get<HandlerErrors>('handler-errors?application=shop&method=work')).errors,
  ).toMatchObject([{ method: 'work', text: 'RangeError: bad value …', count: 2, nodes: ['b'] }])
  await cluster.advance(900_000)
  expect((await get<ClusterMethods>('methods')).methods).toEqual([])
  expect(cluster.node('b').metrics().applications.shop?.methods).toHaveLength(4)
})

it('reports a node from when it became slow, until it has recovered', async () => {
  let isSlow = false
  const { get, askAll, problems } = await start((node) => (isSlow && node === 'c' ? 3_800 : 20))
  await askAll(120)
  expect(await problems()).toEqual([])
  const beganMs = (await get<ClusterReport>('cluster')).atMs
  isSlow = true
  await askAll(60)
  const [found, ...others] = await problems()
  expect([found?.title, others]).toEqual(['shop/ask is slow on c', []])
  expect(Math.abs(Number(found?.sinceMs) - beganMs)).toBeLessThan(16_000)
  isSlow = false
  await askAll(45)
  expect(await problems()).toEqual([])
})

it('reports nothing if all nodes slow down, or if the duration depends on the input', async () => {
  const { askAll, problems } = await start((_node, value) => value)
  await askAll(60, () => 10)
  for (let round = 0; round < 12; round++) {
    await askAll(5, () => 3_000)
    expect(await problems()).toEqual([])
  }
  let seed = 1
  const mixed = () => {
    seed = (seed * 16_807) % 2_147_483_647
    return seed % 2 === 0 ? 10 : 3_000
  }
  for (let round = 0; round < 20; round++) {
    await askAll(10, mixed)
    expect(await problems()).toEqual([])
  }
})
