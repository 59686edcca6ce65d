import { createTestCluster, type TestCluster, type TestClusterOptions } from 'nodosum/testing'
import { onTestFinished, vi } from 'vitest'
import { useClusterClock } from './cluster-clock.ts'

/** Starts a cluster on virtual time, and puts the clocks and timers of the stores on that time too. */
export async function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = await createTestCluster({ nodes: ['a', 'b', 'c'], time: 'virtual', ...options })
  const restoreClock = useClusterClock(cluster)
  onTestFinished(async () => {
    await cluster.close()
    restoreClock()
    vi.restoreAllMocks()
  })
  return cluster
}
