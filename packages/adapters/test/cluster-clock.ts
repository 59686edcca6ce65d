import type { TestCluster } from 'nodosum/testing'

/** Puts the global clocks and timers, which the stores use, on a cluster's virtual time. Returns the undo. */
export function useClusterClock(cluster: TestCluster): () => void {
  const timers = { setTimeout, clearTimeout }
  const dateNow = Date.now
  // Not spies, which would record every call.
  performance.now = () => cluster.nowMs()
  Date.now = () => Math.floor(cluster.scheduler.wallMs())
  Object.assign(globalThis, {
    setTimeout(run: () => void, ms: number) {
      const timer = cluster.scheduler.after(ms, run)
      return { cancel: () => timer.cancel(), unref() {} }
    },
    clearTimeout: (timer?: NodeJS.Timeout & { cancel?(): void }) =>
      timer?.cancel === undefined ? timers.clearTimeout(timer) : timer.cancel(),
  })
  return () => {
    Reflect.deleteProperty(performance, 'now')
    Date.now = dateNow
    Object.assign(globalThis, timers)
  }
}
