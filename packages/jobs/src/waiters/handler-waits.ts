/** Finds the queues that cannot advance, because their running jobs await jobs of the same queue. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Clock, HealthProblem } from '@nodosum/kernel'
import { formatAge, wallTimeOf } from '@nodosum/kernel/internal'
import { backlogTitle, stuckJobsTitle } from '../problem-titles.ts'
import type { JobStatus } from '../records/job-status.ts'

/** Within this time, a free slot on another worker would have taken the awaited job. */
const blockedAfterMs = 15_000

const current = new AsyncLocalStorage<HandlerWaits>()
const byContext = new WeakMap<object, HandlerWaits>()

interface Awaited {
  readonly found: Pick<JobStatus, 'state'> | null
}

/** The jobs of its own application that one run of a handler awaits. */
export class HandlerWaits {
  readonly #application: string
  readonly #clock: Clock
  readonly #awaited = new Set<Awaited>()
  /** A wait that is aborted and repeated does not reset this; only the end of an awaited job does. */
  #sinceMs: number | null = null

  private constructor(application: string, clock: Clock) {
    this.#application = application
    this.#clock = clock
  }

  /** Runs a job's handler, and attributes the waits that it starts to its context. */
  static track(
    context: { readonly application: string },
    clock: Clock,
    run: () => unknown,
  ): unknown {
    const waits = new HandlerWaits(context.application, clock)
    byContext.set(context, waits)
    return current.run(waits, run)
  }

  /** Returns null unless the caller is a job of this application. */
  static ofCaller(application: string): HandlerWaits | null {
    const waits = current.getStore()
    return waits !== undefined && waits.#application === application ? waits : null
  }

  /** @param contexts those of the running jobs of an application that has no free slot on this node */
  static problems(application: string, contexts: readonly object[], clock: Clock): HealthProblem[] {
    let sinceMs = Number.NEGATIVE_INFINITY
    let needsSlot = false
    for (const context of contexts) {
      const waits = byContext.get(context)
      if (waits === undefined || waits.#awaited.size === 0) return []
      sinceMs = Math.max(sinceMs, Number(waits.#sinceMs))
      needsSlot ||= [...waits.#awaited].some(({ found }) => found?.state === 'waiting')
    }
    if (!needsSlot || clock.nowMs() - sinceMs < blockedAfterMs) return []
    return [
      {
        title: `Jobs of ${application} await their own queue`,
        detail: `for ${formatAge(clock.nowMs() - sinceMs)}, every slot of ${application} on this node (${contexts.length}) has been held by a job that awaits other jobs of ${application}, which need a slot to start`,
        remedy:
          'Move the awaited methods to a contract of their own, or call context.postpone instead of waiting. Until then, raise handlerConcurrencyMax or clusterConcurrencyMax.',
        sinceMs: wallTimeOf(clock, sinceMs),
        subject: { kind: 'queue', name: application },
        explains: [backlogTitle(application), stuckJobsTitle(application)],
      },
    ]
  }

  add(awaited: Awaited): void {
    this.#awaited.add(awaited)
    this.#sinceMs ??= this.#clock.nowMs()
  }

  delete(awaited: Awaited, hasFinished: boolean): void {
    this.#awaited.delete(awaited)
    if (hasFinished) this.#sinceMs = this.#awaited.size === 0 ? null : this.#clock.nowMs()
  }
}
