/** How an attempt ends. The worker decides it, and the node that holds the job's claim turns it into one write. */

import type { FailedDelivery } from '@nodosum/kernel'
import { isKeyMove } from '@nodosum/messaging/internal'
import type { PostponedRun } from '../records/run-history.ts'

/** Ends a run without using an attempt. */
export type Interruption =
  /**
   * The job runs again after the delay.
   *
   * - `requested`: the handler has called `postpone`.
   * - `drain`: its worker is draining, so the attempt continues on another.
   * - `replay`: the handler has not recognised the copy of a step's error, so that step runs again.
   * - `key-busy`: the handler has not started, because the idempotency key is in use.
   */
  | {
      readonly kind: 'postponed'
      readonly why: 'requested' | 'drain' | 'replay' | 'key-busy'
      readonly delayMs: number
      /** Absent if the handler has not started. */
      readonly run?: PostponedRun | undefined
    }
  /** The worker has cut the run off, or the key of its state has moved. The next run is marked as redelivered. */
  | ({ readonly kind: 'returned'; readonly why: 'shutdown' | 'key-moved' } & Retried)
  /** `jobs.stop` has deleted the job. */
  | { readonly kind: 'stopped' }

interface Retried {
  /** Replaces the backoff. */
  readonly retryAfterMs?: number | undefined
}

type Setback =
  | Interruption
  /** It uses an attempt: the handler has thrown or timed out, or the job is invalid. */
  | ({ readonly kind: 'failed'; readonly isPermanent?: boolean | undefined } & Retried)
  /** No handler has started. `needsOtherNode`: this node may not deliver the job, but another of its store may. */
  | ({
      readonly kind: 'refused'
      readonly isOrderly: boolean
      readonly needsOtherNode?: boolean | undefined
    } & Retried)
  /** The holder has lost contact with the worker. `isOrderly`: one of them has shut down, rather than crashed. */
  | { readonly kind: 'unknown'; readonly isOrderly: boolean }

/** An entry of a job's failure history, without its time. */
export type HistoryEntry = Omit<FailedDelivery, 'atMs'>

/** At the holder, `error` is what the history stores. On the worker, it is the value that was thrown. */
export type Ending<Cause = HistoryEntry> =
  { readonly kind: 'done' } | (Setback & { readonly error: Cause })

export const done = { kind: 'done' } as const

const interruptions = new WeakMap<object, Interruption>()

/** An interruption reaches a handler as an error, which unwinds it. The error keeps its meaning through a rethrow. */
export function asInterruption(error: Error, interruption: Interruption): Error {
  interruptions.set(error, interruption)
  return error
}

export function interruptionOf(error: unknown): Interruption | undefined {
  const marked = interruptions.get(error as object)
  return marked ?? (isKeyMove(error) ? { kind: 'returned', why: 'key-moved' } : undefined)
}

/** Returns the ending of a run that has thrown. */
export function endingAfter(error: unknown): Ending<unknown> {
  return { ...(interruptionOf(error) ?? { kind: 'failed' }), error }
}

/** Whether the error makes the same attempt continue in another run. */
export function isMove(error: unknown): boolean {
  const interruption = interruptionOf(error)
  return interruption?.kind === 'postponed' && ['drain', 'replay'].includes(interruption.why)
}
