import { NodosumError } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import type { ApplicationHost, HostCalls } from '../../src/application/deprecated.ts'
import { failure, TestCluster } from '../cluster.ts'

it('Application.counters is a live view of messages and requests', async () => {
  const cluster = new TestCluster()
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  b.orders.onMessage(() => undefined).onRequest(() => 'reply')
  const { counters } = a.orders
  await a.orders.send('b', 'tea', { confirm: 'handled' })
  await a.orders.request('b', 'tea')
  expect({ ...counters }).toMatchObject({ accepted: 2, delivered: 2, received: 0 })
  expect(b.orders.counters.received).toBe(2)
})

it('an application and its lanes expose host and applicationId', async () => {
  const cluster = new TestCluster()
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  b.orders.onRequest((text) => text)
  for (const lane of [a.orders, a.orders.lane('bulk')]) {
    // Both are protected, which only TypeScript enforces.
    const host: ApplicationHost = Reflect.get(lane, 'host')
    const nodes = host.candidates(Reflect.get(lane, 'applicationId'))
    expect([host.self, nodes, host.any(nodes), host.nearest(nodes)]).toEqual(['a', ['b'], 'b', 'b'])
  }
  const calls: HostCalls = Reflect.get(a.orders, 'host')
  expect(await calls.request({ to: 'b', payload: 'tea' })).toBe('tea')
})

it("policy.attempt runs a request through the node's circuit breaker", async () => {
  const { policy } = new TestCluster().node('a', { breakerRequestsMin: 3 }).orders
  const timeout = new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', 'no reply')
  expect(await policy.attempt('b', async () => 'reply')).toBe('reply')
  for (let count = 0; count < 2; count++) {
    expect(await failure(policy.attempt('b', () => Promise.reject(timeout)))).toBe(timeout)
  }
  expect(await failure(policy.breakers.run('b', async () => 'reply'))).toMatchObject({
    code: 'ERR_NODOSUM_CIRCUIT_OPEN',
  })
})
