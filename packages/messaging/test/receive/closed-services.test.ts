import { NodosumError } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { TestCluster } from '../cluster.ts'

it.each([
  ['nodosum.service', 0],
  ['orders', 1],
])('a call that finds %s closed fails, and logs %i handler failures', async (name, count) => {
  const cluster = new TestCluster()
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  b.service.application(name).onRequest(() => {
    throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
  })
  await expect(a.service.application(name).request('b', 1)).rejects.toThrow('this node is closed')
  expect(
    b.logged.filter((line) => 'event' in line && line.event === 'handler.failed'),
  ).toHaveLength(count)
})
