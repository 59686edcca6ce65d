import { createTestCluster, type TestCluster, type TestClusterOptions } from 'nodosum/testing'
import { onTestFinished, vi } from 'vitest'

/** Starts a cluster on virtual time, and puts the clocks and timers of the stores on that time too. */
export async function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = await createTestCluster({ nodes: ['a', 'b', 'c'], time: 'virtual', ...options })
  const real = { performance: performance.now.bind(performance), date: Date.now, clearTimeout }
  const startMs = Date.now()
  // Not spies, which would record every call.
  performance.now = () => cluster.nowMs()
  Date.now = () => startMs + Math.floor(cluster.nowMs())
  vi.stubGlobal('setTimeout', (run: () => void, ms: number) => {
    const timer = cluster.scheduler.after(ms, run)
    return { cancel: () => timer.cancel(), unref() {} }
  })
  vi.stubGlobal('clearTimeout', (timer?: NodeJS.Timeout & { cancel?(): void }) =>
    timer?.cancel === undefined ? real.clearTimeout(timer) : timer.cancel(),
  )
  onTestFinished(async () => {
    await cluster.close()
    performance.now = real.performance
    Date.now = real.date
    vi.unstubAllGlobals()
    vi.restoreAllMocks()
  })
  return cluster
}
