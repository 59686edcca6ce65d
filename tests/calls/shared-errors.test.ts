import { contract, request, streaming } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

// The transform shows whether the data passes its schema twice.
const soldOut = { SOLD_OUT: z.object({ left: z.string().transform(Number) }) }
const notFound = () => ({ NOT_FOUND: z.object({ id: z.string() }) })
const input = z.enum(['remote', 'local', 'missing'])
const stock = contract('stock', {
  take: request({ input, output: z.null(), errors: { ...soldOut, ...notFound() } }),
})
const errors = { ...soldOut, ...notFound() }
const orders = contract('orders', {
  place: request({ input, output: z.null(), errors }),
  track: streaming({ input, item: z.null(), errors }),
})

async function shop() {
  const reported: unknown[] = []
  const take = (how: z.infer<typeof input>): never => {
    if (how === 'missing') throw stock.take.error('NOT_FOUND', { id: 'tea' })
    throw stock.take.error('SOLD_OUT', { left: '2' }, 'only two are left')
  }
  const place = async (how: z.infer<typeof input>) =>
    how === 'local' ? take(how) : cluster.node('a').request(stock.take, how)
  const track = async function* (how: z.infer<typeof input>) {
    yield await place(how)
  }
  const cluster = await createTestCluster({
    nodes: ['a'],
    time: 'virtual',
    options: () => ({
      applications: [stock.implement({ take }), orders.implement({ place, track })],
      onError: (error) => reported.push(error),
    }),
  })
  onTestFinished(() => cluster.close())
  const errorOf = (call: Promise<unknown>) => cluster.run(call.catch((error: unknown) => error))
  return { node: cluster.node('a'), errorOf, reported }
}

it.each(['remote', 'local'] as const)(
  'a %s error passes through a method that shares its schema, and is not reported',
  async (how) => {
    const { node, errorOf, reported } = await shop()
    const passed = { code: 'SOLD_OUT', data: { left: 2 }, message: 'only two are left' }
    const [ofRequest, ofStream] = [
      await errorOf(node.request(orders.place, how)),
      await errorOf(node.stream(orders.track, how)[Symbol.asyncIterator]().next()),
    ]
    expect([ofRequest, ofStream]).toMatchObject([passed, passed])
    expect([orders.place.isError(ofRequest), orders.track.isError(ofStream)]).toEqual([true, true])
    expect(reported).toEqual([])
  },
)

it('an error with the same code but its own schema stays a fault', async () => {
  const { node, errorOf, reported } = await shop()
  expect(await errorOf(node.request(orders.place, 'missing'))).toMatchObject({
    code: 'ERR_NODOSUM_REMOTE_ERROR',
  })
  expect(reported).toHaveLength(1)
})
