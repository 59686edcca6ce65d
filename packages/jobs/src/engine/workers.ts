/** The interface between the outbox, which holds jobs, and the workers that run them. */
import type { FailedDelivery, QueueName, StoredMessage } from '@nodosum/kernel'

/** A worker's capacity for one job. */
export interface Slot {
  /** The id of the worker's node. */
  readonly worker?: string
  /** Set if the slot is lent to awaited jobs, which have at least this priority. */
  readonly priorityMin?: number | undefined
  /** Call this once, when the job has ended or if there was no job for the slot. */
  release(): void
  /** Aborts the job, because another node has claimed it. A job that was stopped also gives up its slot. */
  abort?(isStopped?: boolean): void
  /** Lets the worker forget how the job's attempt has ended, because the store has that now. */
  settled?(): void
}

/** Jobs that have just been written to a queue. */
export interface NewJobs {
  readonly count: number
  /** The highest among them. */
  readonly priority: number
  /** Whether their transactions may still be open. */
  readonly isUncommitted: boolean
}

/** The workers of one queue. */
export interface Route {
  /** The worker of all jobs that this node claims, if there is only one. */
  readonly onlyWorker?: string | undefined
  /**
   * `slots`: a job needs a slot. `open`: jobs are delivered at once. `stale`: jobs need a new route. `none`: this
   * node has no worker for them.
   */
  mode(): 'slots' | 'open' | 'stale' | 'none'
  /** Takes up to `max` of the slots that workers have offered. */
  acquire(max: number): readonly Slot[]
  /** Asks workers for slots for this many jobs, which may be `Infinity`. 0 withdraws the request. */
  demand(jobs: number): void
  /** Wakes the workers that claim from a shared store by themselves. */
  notify?(jobs: NewJobs, isOfTransaction: boolean): void
  /** Call when this node has slots for all new jobs, so that another worker would find none. */
  cancelWakeUp?(): void
}

/** An attempt that a worker is running, or has finished. */
export interface FoundAttempt {
  /** Settles with its outcome. */
  attach(): Promise<unknown>
  /** Tells the worker that the ending is stored, so that it forgets the attempt. */
  settled(): void
}

/** The whereabouts of an attempt whose outcome was not recorded. */
export type Located =
  | FoundAttempt
  /** Another node still holds the claim. */
  | 'held'
  /** No worker has it. */
  | 'gone'
  /** A worker that may have it has not responded. */
  | 'unknown'

/** Routes an outbox's jobs, and finds workers for them. */
export interface Workers<Call> {
  /**
   * @param job `attempts` are those before the next one, and `route` is the current route, if any
   * @param isolation see `isolationOf`
   */
  routeOf(
    job: Pick<StoredMessage, 'id' | 'application' | 'attempts'> & {
      readonly route?: string
      readonly except?: readonly number[] | undefined
    },
    call: Call,
    isolation: number,
  ): string
  /** @param onSlots called when `acquire` may return slots again */
  open(queue: QueueName, onSlots: () => void): Route
  /** With `isLost`, the attempt is given up if no worker has it. */
  locate(message: StoredMessage & { readonly isLost?: boolean }): Promise<Located>
  /** Whether such jobs now get a queue of their own, because a worker lacks their handler or they are paused. */
  isSetAside?(application: string, call: Call): boolean
  /** Decides whether another worker gets the job, if this one has rejected it. */
  afterRejection?(
    message: StoredMessage,
    call: Call,
    failure: FailedDelivery,
    worker: string,
  ): { readonly failures: readonly FailedDelivery[]; readonly isPassedOn: boolean }
  /** Whether a route's jobs wait for a member that may never return. They are neither a backlog nor, once expired, a loss. */
  isDormant?(route: string): boolean
  /** Returns the only node that may run a route's jobs, if it is not a member. */
  goneNodeOf?(route: string): string | undefined
  isPaused?(application: string, call: Call): boolean
  /** Asks the workers for the result of a job that has completed without a report. */
  fetchResult?(message: StoredMessage): Promise<string | undefined>
}

/** Returns a route that needs no slots. */
export function fixedRoute(mode: 'open' | 'stale' | 'none'): Route {
  return { mode: () => mode, acquire: () => [], demand: () => undefined }
}

/** Earlier releases have stored this name. */
const crashedRoute = 'suspects'

/** The workers of an outbox that handles its messages in its own process. */
export function localWorkers(pinnedPrefix: string): Workers<unknown> {
  return {
    routeOf: ({ id }, _call, isolation) =>
      /^pin-\w+\./.exec(id)?.[0] ?? (isolation > 0 ? crashedRoute : ''),
    open: ({ route }, onSlots) => {
      if (route === crashedRoute) return oneAtATime(onSlots)
      return fixedRoute(route.startsWith('pin-') && route !== pinnedPrefix ? 'none' : 'open')
    },
    locate: async () => 'gone',
  }
}

function oneAtATime(onSlots: () => void): Route {
  const slot: Slot = {
    release: () => {
      free.push(slot)
      onSlots()
    },
  }
  const free = [slot]
  return { mode: () => 'slots', acquire: () => free.splice(0), demand: () => undefined }
}
