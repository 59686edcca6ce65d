/** Tracks which jobs each handler awaits, and finds the queues whose slots are all held by such handlers. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Clock, HealthProblem } from '@nodosum/kernel'
import { formatAge, listNames, wallTimeOf } from '@nodosum/kernel/internal'
import { stuckJobsTitle } from '@nodosum/messaging/internal'
import { backlogTitle } from '../problem-titles.ts'
import type { JobStatus } from '../records/job-status.ts'

/** Within this time, a free slot on another worker would have taken the awaited job. */
const blockedAfterMs = 15_000

const current = new AsyncLocalStorage<HandlerWaits>()
const byContext = new WeakMap<object, HandlerWaits>()

interface Awaited {
  readonly wait: { readonly application: string; readonly method: string }
  readonly found: (Pick<JobStatus, 'state'> & Pick<Child, 'messageId' | 'node' | 'isShared'>) | null
}

/** An awaited job that is waiting in its queue. */
export interface Child extends Pick<JobStatus, 'messageId' | 'application' | 'node'> {
  readonly method: string
  readonly isShared: boolean
  /** How many earlier lookups have found it waiting. */
  readonly round: number
}

export interface Children {
  waiting(child: Child): void
}

export interface ParentDependencies<Context> {
  readonly clock: Clock
  /** Called when a handler begins to wait, and so has a slot to lend. */
  onWaiting(context: Context): void
  childrenOf(context: Context): Children
}

interface FullQueue {
  readonly application: string
  /** Those of its running jobs. */
  readonly contexts: readonly object[]
  readonly lendsSlots: boolean
  /** When one of its jobs last succeeded on this node. An awaited job may be behind many others that do advance. */
  readonly succeededMs: number
  /** How long a job of another queue may wait. That queue may only have a backlog. */
  readonly toleratedMs: number
}

type Context = { readonly application: string }

/** The jobs that one run of a handler awaits. */
export class HandlerWaits {
  readonly #context: Context
  readonly #dependencies: ParentDependencies<Context>
  /** Each with its next `Child.round`. */
  readonly #awaited = new Map<Awaited, number>()
  #children: Children | null = null
  /** A wait that is aborted and repeated does not reset this; only the end of an awaited job does. */
  #sinceMs: number | null = null

  private constructor(context: Context, dependencies: ParentDependencies<Context>) {
    this.#context = context
    this.#dependencies = dependencies
  }

  /** Runs a job's handler, and attributes the waits that it starts to its context. */
  static track<Own extends Context>(
    context: Own,
    dependencies: ParentDependencies<Own>,
    run: () => unknown,
  ): unknown {
    const waits = new HandlerWaits(context, dependencies)
    byContext.set(context, waits)
    return current.run(waits, run)
  }

  /** Returns null unless the caller is a tracked job. */
  static ofCaller(): HandlerWaits | null {
    return current.getStore() ?? null
  }

  static isWaiting(context: object): boolean {
    const waits = byContext.get(context)
    return waits !== undefined && waits.#awaited.size > 0
  }

  /** Judges an application that has no free slot on this node. */
  static problems(queue: FullQueue, clock: Clock): HealthProblem[] {
    const { application, contexts } = queue
    let sinceMs = queue.succeededMs
    const needed = new Set<string>()
    for (const context of contexts) {
      const waits = byContext.get(context)
      if (waits === undefined || waits.#awaited.size === 0) return []
      sinceMs = Math.max(sinceMs, Number(waits.#sinceMs))
      for (const { wait, found } of waits.#awaited.keys())
        if (found?.state === 'waiting') needed.add(wait.application)
    }
    const [isOwn, blockedMs] = [needed.has(application), clock.nowMs() - sinceMs]
    if (needed.size === 0 || blockedMs < (isOwn ? blockedAfterMs : queue.toleratedMs)) return []
    return [
      {
        title: `Jobs of ${application} await ${isOwn ? 'their own queue' : 'jobs that do not start'}`,
        detail: `for ${formatAge(blockedMs)}, every slot of ${application} on this node (${contexts.length}) has been held by a job that awaits other jobs, and those of ${listNames([...needed])} have not started`,
        remedy: queue.lendsSlots
          ? 'Find the awaited jobs with "nodosum jobs list --state waiting". They may be paused, lack a worker, or wait for an ordering key or a group that their parent holds.'
          : 'A limit that you have set is never lent. Remove handlerConcurrencyMax or clusterConcurrencyMax, move the awaited methods to a contract of their own, or call context.postpone instead of waiting.',
        sinceMs: wallTimeOf(clock, sinceMs),
        subject: { kind: 'queue', name: application },
        explains: [backlogTitle(application), stuckJobsTitle(application)],
      },
    ]
  }

  add(awaited: Awaited): void {
    if (this.#awaited.set(awaited, 0).size === 1) this.#dependencies.onWaiting(this.#context)
    this.#sinceMs ??= this.#dependencies.clock.nowMs()
  }

  /** Call when a lookup has found the job unfinished. */
  found(awaited: Awaited): void {
    const { found, wait } = awaited
    if (found?.state !== 'waiting') return
    const round = this.#awaited.get(awaited) ?? 0
    this.#awaited.set(awaited, round + 1)
    this.#children ??= this.#dependencies.childrenOf(this.#context)
    this.#children.waiting({ ...found, application: wait.application, method: wait.method, round })
  }

  delete(awaited: Awaited, hasFinished: boolean): void {
    this.#awaited.delete(awaited)
    if (hasFinished)
      this.#sinceMs = this.#awaited.size === 0 ? null : this.#dependencies.clock.nowMs()
  }
}
