import { constants, PerformanceObserver } from 'node:perf_hooks'
import { setTimeout as pause } from 'node:timers/promises'

/** The observer is notified asynchronously. */
const heardWithinMs = 50

/**
 * How often V8 looks through its whole heap while this works. Needs `--expose-gc`: one time before
 * decides how much there may be until the next.
 */
export async function majorCollections(work: () => Promise<void>): Promise<number> {
  let majors = 0
  const observer = new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { detail } = entry as unknown as { detail: { kind: number } }
      if (detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR) majors += 1
    }
  })
  observer.observe({ entryTypes: ['gc'] })
  globalThis.gc?.()
  await pause(heardWithinMs)
  majors = 0
  await work()
  await pause(heardWithinMs)
  observer.disconnect()
  return majors
}
