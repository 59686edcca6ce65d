import { contract, type Implementation, type JobContext, job, request } from 'nodosum'
import type { TestCluster } from 'nodosum/testing'
import { z } from 'zod'

export const minuteMs = 60_000

export function sleep({ scheduler }: TestCluster, ms: number): Promise<void> {
  return new Promise((resolve) => scheduler.after(ms, resolve))
}

interface QueueSetup {
  readonly jobs: number
  readonly workers?: readonly string[]
  readonly expectedDurationMs?: number
  readonly delayMs?: number
  readonly everyMs?: number
  readonly isPaused?: boolean
  readonly limits?: object
  handle?(run: {
    context: JobContext<number>
    index: number
    cluster: TestCluster
  }): void | Promise<void>
}

export interface Workload {
  /** Returns the contracts that a node must implement from its start. */
  applications?(nodeId: string): readonly Implementation[]
  start(cluster: TestCluster): unknown
}

/** A queue whose jobs node a enqueues. */
export function queue(name: string, setup: QueueSetup): Workload {
  const { jobs, workers = ['b'], expectedDurationMs, delayMs, everyMs, limits, handle } = setup
  const methods = contract(name, {
    run: job({ payload: z.number(), progress: z.number(), expectedDurationMs }),
  })
  let cluster: TestCluster
  const worker = methods.implement(
    { run: (index, context) => handle?.({ context, index, cluster }) },
    limits,
  )
  return {
    applications: (id) => (workers.includes(id) ? [worker] : []),
    start: async (started) => {
      cluster = started
      const sender = cluster.node('a')
      if (setup.isPaused) await cluster.run(sender.jobs.pause(methods))
      if (everyMs)
        await cluster.run(sender.jobs.setSchedule(methods.run, 0, { id: 'acme', everyMs }))
      for (let index = 0; index < jobs; index++)
        await cluster.run(sender.enqueue(methods.run, index, { delayMs }))
    },
  }
}

/** A request from a to b every second. */
export function calls(
  name: string,
  outcomeOf: (index: number) => 'ok' | 'declared' | 'undeclared',
): Workload {
  const service = contract(name, {
    call: request({ input: z.number(), output: z.null(), errors: { REFUSED: z.null() } }),
  })
  const call = (index: number): null => {
    if (outcomeOf(index) === 'declared') throw service.call.error('REFUSED', null)
    if (outcomeOf(index) === 'undeclared') throw new Error('private detail')
    return null
  }
  return {
    applications: () => [service.implement({ call })],
    start: (cluster) => {
      const caller = cluster.node('a')
      const next = (index: number): void => {
        caller.request(service.call, index, { to: 'b' }).catch(() => undefined)
        cluster.scheduler.after(1_000, () => next(index + 1))
      }
      next(0)
    },
  }
}

/** Each listed node waits for the lock, and holds it for a while. */
export function contend(
  cluster: TestCluster,
  name: string,
  nodes: Iterable<string>,
  holdMs = 0,
): void {
  for (const id of nodes) {
    cluster
      .node(id)
      .lock(name)
      .then((lease) => sleep(cluster, holdMs).then(() => lease.release()))
      .catch(() => undefined)
  }
}
