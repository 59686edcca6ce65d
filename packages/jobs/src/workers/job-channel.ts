/** The control messages of jobs. The jobs themselves travel on their applications' lanes. */

import type { ApplicationId, NodeId } from '@nodosum/kernel'
import type { Directory } from '@nodosum/messaging'
import { membersOf, type NodeContext } from '@nodosum/messaging/internal'
import type { JobEvent } from '../ports.ts'

/** A sender repeats an open request for slots this often. A worker drops it after a few silent intervals. */
export const heartbeatMs = 1_000

/** The isolation level of crashed jobs that cannot afford another crash. See `isolationOf` for the others. */
export const isolationMax = 6

/** From a worker to the owner of a job's idempotency key, when the attempt has ended. */
export interface KeyRelease {
  readonly kind: 'release'
  readonly id: string
  readonly ticket: number
  readonly isDone: boolean
  /** Who has used the key: `KeyCaller.name`. */
  readonly caller?: string
  /** `KeyCaller.headers`. 669b96c8 neither sends nor keeps it. */
  readonly headersHash?: string | undefined
}

/**
 * Starts or ends a sender's demand for an application's slots. If the worker's access rules reject it with
 * `NO_HANDLER`, the sender pushes jobs without slots.
 */
export interface Want {
  readonly kind: 'want'
  readonly application: ApplicationId
  readonly isolation: number
  readonly isWanted: boolean
  /** Slots that were granted and will not be used. */
  readonly count: number
}

/** A queue of the shared store has `count` new jobs. */
export interface Wake {
  readonly kind: 'wake'
  readonly application: ApplicationId
  readonly route: string
  readonly priority: number
  readonly count: number
  /** Their transactions may still be open. */
  readonly isUncommitted: boolean
  /** The workers to try if the receiver has no free slot. */
  readonly next: readonly NodeId[]
}

export type JobMessage =
  | Want
  /**
   * Reserves slots for the receiver. A count of 0 means that the worker is busy. A reservation ends with the
   * session, after 3 s without a `want`, or after 30 s without a job.
   */
  | {
      readonly kind: 'grant'
      readonly application: ApplicationId
      readonly isolation: number
      readonly count: number
      /** The slots are lent to awaited jobs, which have at least this priority. */
      readonly priorityMin?: number
      /** The worker is shutting down, so the slots are only for jobs that no other worker can run. */
      readonly isLeaving?: true
    }
  /**
   * From a worker to the node that has claimed the job. The values come from `encodeValue`. The worker waits for the
   * receipt of the last report before it sends HANDLED. If the holder's limit is too low for the result, the worker
   * sends the cause in its place.
   */
  | {
      readonly kind: 'report'
      readonly id: string
      readonly progress?: string | undefined
      readonly result?: string | undefined
    }
  /**
   * From the holder to a waiter, which looks the job up if it gets no progress or outcome. An outcome whose result
   * exceeds 128 KiB is left out.
   */
  | ({ readonly kind: 'event' } & JobEvent)
  | Wake
  | KeyRelease
  /** Permits of a cluster-wide limit are available. */
  | { readonly kind: 'permits'; readonly application: ApplicationId }
  /**
   * From the holder. `attach` is confirmed with the job's outcome. `abort` aborts its `signal`, and frees its slot
   * after 10 s, or at once with `isStopped`.
   */
  | {
      readonly kind: 'attach' | 'abort'
      readonly application: ApplicationId
      readonly id: string
      readonly isStopped?: boolean
    }

export interface JobChannel {
  trySend(to: NodeId, message: JobMessage): string
  send(
    to: NodeId,
    message: JobMessage,
    options?: { readonly confirm: 'received' },
  ): Promise<unknown>
  sendUntilHandled(to: NodeId, message: JobMessage): Promise<unknown>
  request(to: NodeId, payload: unknown, options: { readonly timeoutMs: number }): Promise<unknown>
}

/** The node on which this code runs. */
export interface Host extends NodeContext {
  /** The internal application for control messages. */
  readonly channel: JobChannel
}

/** Sends a wake-up to the first of its next workers that is connected. */
export function sendWake(channel: JobChannel, wake: Wake): void {
  for (const [index, node] of wake.next.entries()) {
    if (channel.trySend(node, { ...wake, next: wake.next.slice(index + 1) }) === 'accepted') return
  }
}

/** Tells a worker that the ending of a job's attempt is stored, so that it forgets the attempt. */
export function sendSettled(channel: JobChannel, to: NodeId, id: string, timeoutMs: number): void {
  channel.request(to, { kind: 'settled', id }, { timeoutMs }).catch(() => undefined)
}

/** Passes a node's messages to itself directly, which saves a job from its own store two round trips. */
export function withLoopback(
  remote: JobChannel,
  self: NodeId,
  receive: (message: JobMessage) => unknown,
): JobChannel {
  return {
    trySend: (to, message) => {
      if (to !== self) return remote.trySend(to, message)
      receive(message)
      return 'accepted'
    },
    send: async (to, message, options) =>
      await (to === self ? receive(message) : remote.send(to, message, options)),
    sendUntilHandled: (to, message) => remote.sendUntilHandled(to, message),
    request: (to, payload, options) => remote.request(to, payload, options),
  }
}

/** The application that the nodes of one shared store announce, so that they know each other. */
export function sharedStoreApplication(storeId: string): ApplicationId {
  return `nodosum.store.${storeId}` as ApplicationId
}

/** The members that announce a shared store. A store without an id has none. */
export function storeMembers(directory: Directory, storeId: string | null): readonly NodeId[] {
  return storeId === null ? [] : membersOf(directory, sharedStoreApplication(storeId))
}

/** Every node with a shared store announces this, because nodes of 669b96c8 take turns only with those that do. */
export const turnsApplication = 'nodosum.store.turns' as ApplicationId

/** The members that poll a shared store for each other. A draining one may have stopped polling. */
export function turnTakers(directory: Directory, storeId: string | null): readonly NodeId[] {
  return storeId === null ? [] : directory.candidates(sharedStoreApplication(storeId))
}
