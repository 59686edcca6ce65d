/** Tells the jobs that a handler enqueues to continue its own work from those that others enqueue meanwhile. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Envelope } from '../ports.ts'

/** A job that is due later than this is a next run, such as tomorrow's, and not the rest of this one. */
const restDelayMsMax = 60_000

const current = new AsyncLocalStorage<Successors>()

/** The jobs of its own method that one run of a handler enqueues. */
export class Successors {
  /** How many it has stored that may be its rest. */
  count = 0
  /** A connection or a timer that the handler has opened keeps its async context for ever. */
  isOver = false
  readonly #application: string
  readonly #method: string | null
  readonly #ownId: string | undefined

  constructor(application: string, method: string | null, ownId: string | undefined) {
    this.#application = application
    this.#method = method
    this.#ownId = ownId
  }

  /** Returns null unless the caller is a running handler of this job's method. */
  static ofCaller(application: string, { method }: Envelope): Successors | null {
    const caller = current.getStore()
    if (caller === undefined || caller.isOver) return null
    return caller.#application === application && caller.#method === method ? caller : null
  }

  stored({ notBeforeMs = 0 }: Envelope, nowMs: number): void {
    if (notBeforeMs - nowMs <= restDelayMsMax) this.count += 1
  }

  track(handler: () => unknown): unknown {
    return current.run(this, handler)
  }

  /** Whether the job is the next run under the handler's own id. */
  isNextRun({ features }: Envelope): boolean {
    return this.#ownId !== undefined && features?.id === this.#ownId
  }
}
