import { expect, it } from 'vitest'
import { pass, TestCluster } from '../cluster.ts'

it('keeps the order of a key whose new owner learns of it between two messages', async () => {
  const cluster = new TestCluster()
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  const started: unknown[] = []
  b.orders.onMessage((payload) => void started.push(payload))
  let checks = 0
  await a.orders.send('b', 0, { confirm: 'received' })
  cluster.viewOf.set('b', { candidates: () => (++checks === 1 ? [] : [b.id]) })
  await Promise.all([1, 2, 3].map((n) => a.orders.send({ kind: 'owner', key: 'tea' }, n)))
  await pass(cluster, 500)
  expect([started, a.undelivered]).toEqual([[0, 1, 2, 3], []])
  expect(a.counts).toMatchObject({ accepted: 4, delivered: 4, rejected: 0, inFlight: 0 })
  expect(a.service.memory.heldBytes).toBe(0)
})
