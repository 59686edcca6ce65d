import { expect, it } from 'vitest'
import { createTestCluster } from '../../src/testing/index.ts'

it('a node that was idle while all voters were replaced finds the new ones', async () => {
  const nodes = ['old', 'new', 'worker']
  const options = { voters: ['old'] }
  await using cluster = await createTestCluster({ nodes, time: 'virtual', options })
  const register = cluster.node('worker').register('rates')
  await cluster.run(register.compareAndSet(0, 'tea'))
  await cluster.advance(10_000)
  await cluster.run(cluster.node('new').changeVoters(['new']))
  await cluster.kill('old')
  await cluster.converge()
  expect(await cluster.run(register.get())).toMatchObject({ value: 'tea' })
})
