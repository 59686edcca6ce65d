// @module-tag ci
import { contract, job, message, type Node, request, topic } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const none = z.null()
const shop = contract('shop', {
  ask: request({ input: none, output: none }),
  tell: message({ payload: none }),
  run: job({ payload: none }),
  news: topic({ key: ['room'], payload: none }),
})
const carts = keyedState({ load: () => 0, handover: false })

/** Every handler ends when the test calls `finish`. */
async function start() {
  const { promise: gate, resolve } = Promise.withResolvers<null>()
  const wait = () => gate
  const rest = async (): Promise<void> => void (await gate)
  const applications = [shop.implement({ ask: wait, tell: rest, run: rest })]
  const cluster = await createTestCluster({
    nodes: ['a', 'b', 'voter'],
    time: 'virtual',
    options: (id) => ({ voters: ['voter'], applications: id === 'voter' ? [] : applications }),
  })
  onTestFinished(() => cluster.close())
  const [a, b] = cluster.nodes as [Node, Node]
  const sleep = (ms: number) => new Promise<void>((done) => void cluster.scheduler.after(ms, done))
  return { cluster, a, b, rest, sleep, finish: () => resolve(null) }
}

type Scene = Awaited<ReturnType<typeof start>>

const works: Record<string, (scene: Scene) => Promise<unknown>> = {
  'the handler of a request': ({ b }) => b.request(shop.ask, null, { to: 'a' }),
  'the handler of a message': ({ b }) => b.send(shop.tell, null, { to: 'a' }),
  'its own request': ({ a }) => a.request(shop.ask, null, { to: 'b' }),
  'a job': ({ a }) => a.enqueue(shop.run, null, { to: 'a' }),
  'the handler of a topic': async ({ a, b, rest }) => {
    await a.subscribe(shop.news, { room: '1' }, rest)
    await b.publish(shop.news, { room: '1' }, null)
  },
  'the callback of a state': async ({ a, b, rest, sleep }) => {
    const state = a.state('shop', carts)
    b.state('shop', carts)
    await sleep(500)
    await state.use([...'abcdefgh'].find((key) => state.owner(key) === 'a') as string, rest)
  },
  'the holder of a lock': async ({ a, rest }) => {
    await using _lease = await a.lock('stock')
    await rest()
  },
}

describe.each(Object.entries(works))('a drain that waits for %s', (_, work) => {
  // Of two such moments, at least one is far from a check that runs by the clock.
  it.each([1_003, 1_053])('ends as soon as that does, after %i ms', async (busyMs) => {
    const scene = await start()
    const { cluster, a, finish } = scene
    const working = work(scene)
    await cluster.advance(1_000)
    const drained = a.drain()
    await cluster.advance(busyMs)
    finish()
    const { complete, durationMs } = await cluster.run(drained)
    expect(complete).toBe(true)
    expect(durationMs - busyMs).toBeGreaterThanOrEqual(0)
    expect(durationMs - busyMs).toBeLessThan(15)
    await cluster.run(working)
  })

  it('ends when it is undone, and the next one waits again', async () => {
    const scene = await start()
    const { cluster, a, finish } = scene
    const working = work(scene)
    await cluster.advance(1_000)
    const first = a.drain()
    await cluster.advance(1_003)
    await cluster.run(a.undrain())
    expect(await first).toMatchObject({ complete: false, durationMs: expect.closeTo(1_003, -1) })
    const second = await cluster.run(a.drain({ deadlineMs: 1_030 }))
    expect([second.complete, Math.floor(second.durationMs)]).toEqual([false, 1_030])
    finish()
    await cluster.run(working)
  })
})

it('a drain waits for work that passes from a lock to a call and back', async () => {
  const { cluster, a, sleep, finish } = await start()
  finish()
  let rounds = 0
  const working = (async () => {
    for (; rounds < 20; rounds++) {
      const lease = await a.lock('stock')
      await sleep(30)
      await lease.release()
      await a.request(shop.ask, null, { to: 'b' })
    }
  })()
  const report = await cluster.run(a.drain())
  expect([report.complete, rounds]).toEqual([true, 20])
  await working
})
