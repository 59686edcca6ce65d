// @module-tag ci
import { expect } from 'vitest'
import { describeHistory } from './describe-history.ts'
import { provePath } from './proofs.ts'

describeHistory('rolling restart', async (cluster, checks) => {
  await provePath(cluster)
  const before = cluster.processes.map(({ node }) => node.bootId)
  const restartAll = async (): Promise<void> => {
    for (const [position, process] of [...cluster.processes.entries()].reverse()) {
      await cluster.stop(process)
      await cluster.startAt(position, process.node.id)
      await cluster.settle()
    }
  }
  await checks.during(restartAll())
  for (const { node } of cluster.processes) expect(before).not.toContain(node.bootId)
  await cluster.returnToHub()
  await checks.once()
})
