import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { contract, event, job, request } from '../../src/index.ts'
import { createTestCluster } from '../../src/testing/index.ts'

const placed = event('placed', { payload: z.object({ id: z.number() }) })
const viewed = event('viewed', { payload: z.string() })
const shop = contract('shop', {
  confirm: job({ on: placed, attempts: 3 }),
  view: request({ input: z.string(), output: z.void() }),
})

async function start(confirm: Parameters<typeof shop.implement>[0]['confirm'] = () => undefined) {
  const cluster = await createTestCluster({
    nodes: ['a'],
    time: 'virtual',
    timeoutMs: 10_000,
    applications: [
      shop.implement({
        confirm,
        view: async (sku, { node }) => void (await node.emit(viewed, sku)),
      }),
    ],
    options: { subscribers: [shop] },
  })
  onTestFinished(() => cluster.close())
  return { cluster, node: cluster.node('a') }
}

it('records the events of nodes and handlers as they were emitted, but no refused one', async () => {
  const { cluster, node } = await start()
  const order = { id: 7 }
  await cluster.run(node.emit(placed, order))
  order.id = 8
  await cluster.run(node.request(shop.view, 'tea'))
  await expect(cluster.run(node.emit(placed, { id: 'x' } as never))).rejects.toThrow('does not fit')
  expect(cluster.events).toEqual([
    { name: 'placed', from: 'a', payload: { id: 7 } },
    { name: 'viewed', from: 'a', payload: 'tea' },
  ])
  expect(await cluster.expectEmitted(viewed, { from: 'a', payload: 'tea' })).toHaveLength(1)
  await expect(cluster.expectEmitted(placed, { payload: order })).rejects.toThrow(
    /expected 1 events placed payload { id: 8 }, got 0.*\n {2}a: { id: 7 }/,
  )
  await expect(cluster.expectEmitted(placed, { times: 0 })).rejects.toThrow('got 1')
  expect(await cluster.expectNothingLost()).toMatchObject({ accepted: 1, delivered: 1 })
})

it('each wait that fails names the errors of handlers, but no postponement', async () => {
  let runs = 0
  const { cluster, node } = await start((_, { postpone }) => {
    if (++runs === 1) postpone(10)
    throw new TypeError('no address')
  })
  await cluster.run(node.emit(placed, { id: 7 }))
  const named =
    /the latest errors of handlers:\n {2}shop.confirm: TypeError: no address \(3 times\)$/
  await expect(cluster.until('the mail is sent', () => false)).rejects.toThrow(named)
  await expect(cluster.run(new Promise(() => undefined))).rejects.toThrow(named)
  await expect(cluster.expectEmitted(viewed)).rejects.toThrow(named)
  await expect(cluster.expectDelivered('mail')).rejects.toThrow(named)
})
