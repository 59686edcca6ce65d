// @module-tag ci
import { expect } from 'vitest'
import { describeHistory } from './describe-history.ts'
import { workspaceLibrary } from './libraries.ts'
import { shop } from './shop.ts'

describeHistory('mixed releases', async (cluster, checks) => {
  const errors = await Promise.all(
    cluster.processes.map(({ node }) =>
      node.request(shop.echo, null, { to: 'absent', timeoutMs: 1 }).catch((error) => error),
    ),
  )
  expect(cluster.sender.library).toBe(workspaceLibrary)
  expect((errors[2] as Error).stack).toContain(`/releases/${cluster.setup.release}`)
  await checks.once()
})
