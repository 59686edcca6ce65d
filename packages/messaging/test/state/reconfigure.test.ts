import { expect, it } from 'vitest'
import { stateChannelOf } from '../../src/routing/state-port.ts'
import { settle, TestCluster } from '../cluster.ts'

it('a node still lends more keys at once than the default limit after it was reconfigured', async () => {
  const cluster = new TestCluster()
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  const channel = stateChannelOf('carts')
  let running = 0
  b.service.application(channel).onRequest(() => {
    running += 1
    return new Promise(() => undefined)
  })
  b.service.reconfigure({ requestTimeoutMs: 6_000 })
  for (let count = 0; count < 300; count++)
    a.service
      .application(channel)
      .request('b', null)
      .catch(() => undefined)
  await settle()
  expect(running).toBe(300)
})
