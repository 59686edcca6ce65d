import { metricsText } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'

it('a killed process has no circuit breaker once rememberFailedMs has passed', async () => {
  const options = { layers: { membership: { rememberFailedMs: 600_000 } } }
  await using cluster = await createTestCluster({ nodes: ['a', 'b'], time: 'virtual', options })
  await cluster.kill('b')
  await cluster.advance(660_000)
  expect(cluster.node('a').metrics().connections.breakers).toEqual([])
  expect(await metricsText(cluster.node('a'))).not.toContain('peer="b"')
})
