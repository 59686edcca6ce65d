import type { DatabaseClient } from '@nodosum/kernel'
import type { InputOf, OutputOf, Schema } from '../base/standard-schema.ts'
import type { EnqueueManyOptions, EnqueueOptions } from './enqueue-call.ts'
import type { MessageContext } from './handler-context.ts'
import type { JobMethod } from './method.ts'

/** The context of a handler of `job()`. Its functions are bound. */
export interface JobContext<Progress = unknown> extends MessageContext {
  /**
   * Aborts when the attempt is over. Its reason is an `AbortError`, whose `cause` has the code `JOB_CANCELLED` after
   * a stop, `SHUT_DOWN`, `JOB_TIMEOUT` or `JOB_LEASE_LOST`. A handler that has taken it cannot succeed after that.
   */
  readonly signal: AbortSignal
  /** The id that `enqueue` resolved with. */
  readonly jobId: string
  /** The stored schedule that this job is a tick of, or null. */
  readonly schedule: { readonly id: string; readonly plannedAt: Date } | null
  /** Whether a failure now dead-letters the job, as also after a `PermanentError` of a step or of `children`. Once it has been true, a deploy no longer moves the job, so read it where you catch the error. */
  readonly isLastAttempt: boolean
  /** Aborts when this node drains. `draining.throwIfAborted()` moves the job on, without using an attempt. So does a return after the handler has seen the abort, unless it has since enqueued its own method. */
  readonly draining: AbortSignal
  /** Reports progress to all who await the job. @throws `PAYLOAD_INVALID`, `MESSAGE_TOO_LARGE` */
  progress(this: void, progress: Progress): void
  /**
   * Ends this run by throwing, and runs the job again after the delay, without using an attempt. With `wholeGroup`, a job
   * that has a `groupRate` keeps its place, and no job that shares its rate starts meanwhile.
   */
  readonly postpone: (
    delayMs: number,
    options?: { readonly wholeGroup?: boolean | undefined },
  ) => never
  /**
   * Calls `run` and stores its result, or returns the result that an earlier attempt has stored under this name.
   * With `transaction`, the step's writes take effect exactly once. During a drain, the job moves to another node
   * instead of starting a step. Requires a shared store.
   */
  readonly step: <Result>(
    name: string,
    run: () => Result | PromiseLike<Result>,
    options?: { readonly transaction?: DatabaseClient | undefined },
  ) => Promise<Result>
  /**
   * Enqueues one child for each payload, only once, and resolves with their results in that order. Until all have
   * ended, it ends this run as `postpone` does. Requires a shared store.
   *
   * @param name tells this call from the job's others, in up to 180 bytes
   * @throws `PermanentError` if a child has not completed, or cannot be enqueued
   */
  readonly children: <
    Payload extends Schema,
    Result extends Schema,
    const Settles extends boolean = false,
  >(
    name: string,
    method: JobMethod<Payload, Result>,
    payloads: () => readonly InputOf<Payload>[] | PromiseLike<readonly InputOf<Payload>[]>,
    options?: ChildrenOptions<InputOf<Payload>, Settles>,
  ) => Promise<(Settles extends true ? PromiseSettledResult<OutputOf<Result>> : OutputOf<Result>)[]>
}

type NotForChildren = 'id' | 'replace' | 'idempotencyKey' | 'transaction'

/** Options of `context.children`. They apply to every child. */
export interface ChildrenOptions<Payload = unknown, Settles extends boolean = boolean>
  extends Omit<EnqueueManyOptions, NotForChildren | 'each'> {
  /** Returns the options of one child. They override the shared ones. */
  readonly each?:
    | ((payload: Payload, index: number) => Omit<EnqueueOptions, NotForChildren>)
    | undefined
  /** Resolves as `Promise.allSettled` does, instead of throwing for a child that has not completed. */
  readonly allSettled?: Settles | undefined
}

/** A contract calls the user's handler through `run`. It may come from another copy of this package. */
export interface JobAttempt extends JobContext {
  run(method: JobMethod, handler: () => unknown): unknown
}
