import type { JobStore } from '../store/job-store.ts'
import { type Queues, queuesOf } from '../store/queues.ts'
import { fixedRoute, type Workers } from './workers.ts'

/** Returns the queues of a store, and the workers that serve them. The jobs of a single queue need no slots. */
export function openQueues<Call>(
  store: JobStore,
  workers: Workers<Call>,
  pinnedPrefix: string,
  nowMs: () => number,
): { queues: Queues; workers: Workers<Call> } {
  const queues = queuesOf(store, pinnedPrefix, nowMs)
  const { only } = queues
  if (only === null) return { queues, workers }
  return {
    queues,
    workers: {
      routeOf: () => only.route,
      open: () => fixedRoute('open'),
      locate: (message) => workers.locate(message),
    },
  }
}
