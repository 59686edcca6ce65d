// @module-tag ci
import { expect } from 'vitest'
import { until } from './clock.ts'
import { newNameOf } from './cluster.ts'
import { describeHistory } from './describe-history.ts'

describeHistory('new names', async (cluster, checks) => {
  await checks.once()
  const before = [...cluster.processes]
  await Promise.all(
    before.map(({ node }, position) => cluster.startAt(position, newNameOf(node.id))),
  )
  await cluster.converge()
  cluster.voters = cluster.voters.map(newNameOf)
  if (cluster.voters.length > 0) await cluster.sender.node.changeVoters(cluster.voters)
  await Promise.all(before.map((process) => cluster.stop(process)))
  await cluster.settle()
  await cluster.closeBypass()
  const names = before.map(({ node }) => newNameOf(node.id))
  await until('only new names are left', () =>
    cluster.processes.every(({ node }) => `${node.application('shop').nodes()}` === `${names}`),
  )
  expect([...(cluster.sender.node.metrics().quorum?.voters ?? [])].sort()).toEqual(cluster.voters)
  await checks.once()
})
