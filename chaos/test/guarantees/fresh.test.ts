// @module-tag ci
import { expect } from 'vitest'
import { describeHistory } from './describe-history.ts'

describeHistory('fresh', async (cluster, checks) => {
  expect(cluster.sender.node.metrics().applications.shop?.accepted).toBe(0)
  await checks.once()
})
