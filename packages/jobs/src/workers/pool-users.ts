/** Tells the store which queue a query works for, so that only the queues which crowd its pool are held back. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { JobQueues } from '@nodosum/kernel'

const current = new AsyncLocalStorage<string>()

/** Not a method, because the nodes of one process may share a pool. */
const queueOfCaller = (): string | null => current.getStore() ?? null

interface PoolUsersDependencies {
  queues(): Pick<JobQueues, 'poolWaitMsBehind'> | undefined
  /** Whether this node runs the queue, and leaves its limit to the pool's protection. */
  mayHoldBack(queue: string): boolean
}

/** Runs jobs, and the handlers that they call, in an async context that names their queue. */
export class PoolUsers {
  readonly #dependencies: PoolUsersDependencies
  /** Set once the pool has had a waiter. Before Node 24, an async context slows every `await` of the process. */
  #isTracking = false

  constructor(dependencies: PoolUsersDependencies) {
    this.#dependencies = dependencies
  }

  /** Returns the wait for a connection that is charged to a queue. */
  waitMsBehind(queue: string): number {
    const waitMs = this.#dependencies.queues()?.poolWaitMsBehind?.(queue, queueOfCaller) ?? null
    this.#isTracking ||= waitMs !== null
    return waitMs ?? 0
  }

  /** Returns the queue that the running code works for, or null. */
  queueOfCaller(): string | null {
    return this.#isTracking ? queueOfCaller() : null
  }

  /** Returns a function whose queries are charged to the queue. That is `run` itself if nothing needs tracking. */
  chargedTo<Given extends unknown[], Result>(
    queue: string,
    run: (...given: Given) => Result,
  ): (...given: Given) => Result {
    if (!this.#isTracking || !this.#dependencies.mayHoldBack(queue)) return run
    return (...given) => current.run(queue, run, ...given)
  }
}
