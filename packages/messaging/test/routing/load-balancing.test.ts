import { describe, expect, it } from 'vitest'
import { failure, pass, settle, TestCluster, type TestNode } from '../cluster.ts'
import { shop, shopHandlers } from '../contracts/shop.ts'

const anyNode = { kind: 'any', key: null } as const

/** Workers that each do one piece of work at a time, in the given number of simulated milliseconds. */
function workers(costsMs: Record<string, number>) {
  const cluster = new TestCluster()
  const caller = cluster.node('caller')
  const handled: Record<string, number> = {}
  for (const id of Object.keys(costsMs)) {
    const node = cluster.node(id, { handlerConcurrencyMax: 1 })
    let freeMs = 0
    const work = () => {
      const nowMs = cluster.scheduler.nowMs()
      handled[id] = (handled[id] ?? 0) + 1
      freeMs = Math.max(freeMs, nowMs) + (costsMs[id] as number)
      return new Promise<void>((resolve) => cluster.scheduler.after(freeMs - nowMs, resolve))
    }
    node.orders.onRequest(() => work().then(() => id))
    node.orders.onMessage(work)
    const count = async function* () {
      await work()
      yield 1
    }
    node.service.implement(shop.implement(shopHandlers({ count })))
  }
  return { cluster, caller, handled }
}

/** Starts calls at a fixed interval, without waiting for them. Returns the errors. */
async function offer(
  cluster: TestCluster,
  calls: number,
  everyMs: number,
  call: () => Promise<unknown>,
) {
  const errors: unknown[] = []
  for (let each = 0; each < calls; each++) {
    call().catch((error) => errors.push(error))
    await pass(cluster, everyMs)
  }
  await pass(cluster, 2_000)
  return errors
}

const request = (caller: TestNode) => caller.orders.request(anyNode, 1, { timeoutMs: 1_500 })

async function firstItem(items: AsyncIterable<unknown>) {
  for await (const item of items) return item
  return undefined
}

const kinds: Record<string, (caller: TestNode) => Promise<unknown>> = {
  requests: request,
  messages: (caller) => caller.orders.send(anyNode, 1),
  'confirmed messages': (caller) => caller.orders.send(anyNode, 1, { confirm: 'handled' }),
  streams: (caller) => firstItem(caller.service.calls.stream(shop.count, { from: 1, to: 1 })),
}

describe('anyNode()', () => {
  it.each(Object.entries(kinds))(
    'sends a slow node no more %s than it can handle',
    async (_, call) => {
      const { cluster, caller, handled } = workers({ a: 30, b: 30, slow: 300 })
      expect(await offer(cluster, 200, 20, () => call(caller))).toEqual([])
      expect(handled.slow).toBeLessThan(20)
      expect(Object.values(handled).reduce((sum, count) => sum + count)).toBe(200)
    },
  )

  it('finds the healthy node when two of three are slow', async () => {
    const { cluster, caller, handled } = workers({ a: 10, b: 500, c: 500 })
    expect(await offer(cluster, 200, 20, () => request(caller))).toEqual([])
    expect(handled.a).toBeGreaterThan(185)
  })

  it('avoids a slow node even with one request at a time, and uses it again once it recovers', async () => {
    const costsMs = { a: 10, b: 10, slow: 800 }
    const { cluster, caller, handled } = workers(costsMs)
    const oneAtATime = async (calls: number) => {
      for (let each = 0; each < calls; each++) {
        let isDone = false
        void request(caller).then(() => (isDone = true))
        while (!isDone) await pass(cluster, 10)
      }
    }
    await oneAtATime(100)
    const whileSlow = Number(handled.slow)
    expect(whileSlow).toBeLessThan(5)
    costsMs.slow = 10
    cluster.scheduler.runFor(10_000)
    await oneAtATime(100)
    expect(Number(handled.slow) - whileSlow).toBeGreaterThan(20)
  })

  it('spreads calls evenly over nodes whose latencies differ little', async () => {
    const { cluster, caller, handled } = workers({ a: 0, b: 10, c: 20 })
    await offer(cluster, 150, 40, () => request(caller))
    for (const count of Object.values(handled)) expect(count).toBeGreaterThan(30)
  })

  it('is not attracted by a node that fails immediately', async () => {
    const { cluster, caller } = workers({ a: 30, b: 30 })
    cluster.node('broken').orders.onRequest(() => {
      throw new Error('no database')
    })
    const errors = await offer(cluster, 300, 20, () => request(caller))
    expect(errors.length).toBeLessThan(50)
  })

  it('avoids a node whose session is slow to open', async () => {
    const { cluster, caller, handled } = workers({ a: 0 })
    await offer(cluster, 1, 10, () => request(caller))
    cluster.node('starved').orders.onRequest(() => 'starved')
    cluster.connecting = new Promise(() => undefined)
    for (let each = 0; each < 50; each++) {
      void failure(request(caller))
      await pass(cluster, 10)
    }
    await settle()
    expect(handled.a).toBe(50)
  })
})
