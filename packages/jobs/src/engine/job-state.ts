/**
 * The state machine of a job. A store has no column for the state, because earlier releases use the same tables.
 *
 * | state       | meaning                                        | stored as                         | `node.jobs` shows          |
 * | ----------- | ---------------------------------------------- | --------------------------------- | -------------------------- |
 * | `queued`    | It waits for its due time, and then for a slot | a workers' route; due at 0 or later | waiting, delayed, retrying |
 * | `unrouted`  | It needs a route, or has expired               | the route `unrouted`              | as for `queued`            |
 * | `running`   | A node has claimed it for an attempt           | running; due when the lease ends  | running                    |
 * | `lost`      | The outcome of its attempt is unknown          | running; the route `lost`         | running                    |
 * | `dead`      | It will not be tried again                     | a dead letter                     | dead                       |
 * | `completed` | Its handler has returned                       | deleted                           |                            |
 *
 * A `queued` job behind an older one with the same ordering key is also `parked`, which hides it from claims.
 */
import type { FailedDelivery, Placement } from '@nodosum/kernel'

/** For each state, the states that can follow, and the part that makes the change. */
interface Transitions {
  queued: { running: 'claimer'; unrouted: 'poller'; queued: 'executor'; dead: 'executor' }
  unrouted: { queued: 'executor'; dead: 'executor'; unrouted: 'rescuer'; lost: 'rescuer' }
  running: {
    completed: 'completer'
    queued: 'completer'
    dead: 'completer'
    lost: 'rescuer' | 'poller'
    unrouted: 'rescuer'
  }
  lost: { running: 'rescuer'; lost: 'rescuer'; queued: 'completer'; dead: 'completer' }
  dead: { unrouted: 'replay' }
  completed: Record<never, never>
}

/** The states in which a job can be claimed. Each queue holds jobs of one of them. */
export type ClaimableState = Exclude<keyof Transitions, 'running' | 'dead' | 'completed'>

/** A queue's route. Only the `Workers` that made the text of a `queued` route can interpret it. */
export interface QueueRoute {
  readonly state: ClaimableState
  /** As stored. */
  readonly text: string
}

/** The end of a claim, after which the job can be claimed again. */
export interface Requeue {
  readonly to: ClaimableState
  /** The attempts that count. */
  readonly attempts: number
  /** Default: now. */
  readonly dueMs?: number
  /** Default: unchanged. */
  readonly failures?: readonly FailedDelivery[]
}

export function parseQueueRoute(text: string): QueueRoute {
  return { state: text === 'lost' || text === 'unrouted' ? text : 'queued', text }
}

/** Returns how a state is stored. @param chooseRoute returns the route of the job's workers */
export function storedState(
  state: ClaimableState,
  chooseRoute: () => string,
): Pick<Placement, 'route' | 'isRunning'> {
  return { route: state === 'queued' ? chooseRoute() : state, isRunning: state === 'lost' }
}
