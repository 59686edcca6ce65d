/**
 * One attempt of a job on its worker. It owns the signal, the timeout, the steps, the idempotency key and the slot.
 *
 * | state      | meaning                                                         | next                |
 * | ---------- | --------------------------------------------------------------- | ------------------- |
 * | `admitted` | The job has passed this worker's checks                         | `running`, `ended`  |
 * | `running`  | It has a slot, and its handler has started or waits for its key | `moving`, `ended`   |
 * | `moving`   | It is postponed, whatever the handler returns or throws         | `ended`             |
 * | `ended`    | Its slot is free, and the holder learns the ending              |                     |
 *
 * The first call of `end` decides. JavaScript cannot stop a handler, so one may still be running in `ended`.
 */

import { once } from 'node:events'
import type { MessageStore, TimerHandle } from '@nodosum/kernel'
import {
  hashText,
  isThenable,
  type JobTerms,
  keepMarks,
  quoting,
  within,
} from '@nodosum/kernel/internal'
import { attemptAbortReason, inRootContext } from '@nodosum/kernel/node/internal'
import { described } from '@nodosum/kernel/options/internal'
import { type JobMethod, PermanentError, RetryAfterError, type Session } from '@nodosum/messaging'
import { invalid } from '@nodosum/messaging/internal'
import {
  done,
  type Ending,
  endingAfter,
  type Interruption,
  interruptionOf,
  isMove,
} from '../engine/ending.ts'
import { Successors } from '../enqueue/successors.ts'
import type { PostponedRun } from '../records/run-history.ts'
import { type AbortCause, abortCauseError, timeoutMessage } from './abort-causes.ts'
import { AttemptOutputs, type OutputDependencies } from './attempt-outputs.ts'
import { DrainNotice } from './drain-notice.ts'
import type { Parent } from './job-children.ts'
import { interruptionError } from './job-frames.ts'
import { JobSteps } from './job-steps.ts'
import type { WorkerDrain } from './worker-drain.ts'

const yearMs = 31_536_000_000
/** Gives the job's holder time to learn of the drain. */
const drainDelayMs = 100
/** How long a failed attempt waits for its running steps. */
const stepsWaitMs = 30_000
/** That wait ends at this share of the handler timeout, whose error would replace the handler's own. */
const timeoutShare = 0.95

/** The session with the node that holds a job's claim. It may be this node. */
export type Holder = Pick<Session, 'peer' | 'closed' | 'isUnreachable' | 'isPeerAway'>

export interface ArrivedJob {
  /** The message id. */
  readonly id: string
  readonly application: string
  readonly method: string | null
  /** 1 for the job's first attempt. */
  readonly number: number
  /** Null if the job is part of an atomic broadcast. It then ends with its session. */
  readonly terms: JobTerms | null
  readonly holder: Holder
}

/** What the receiving layer does for an attempt. */
export interface Work {
  /** Validates the payload, and runs the handler inside the middleware. */
  readonly handle: () => unknown
  /** For a job with an idempotency key: calls `handle` while it holds the key, unless the key has been used. */
  readonly withKey: ((handle: () => unknown) => unknown) | null
  /** Does what must happen between a failure and the retry. */
  afterFailure(error: unknown): Promise<void> | null
}

export interface AttemptDependencies extends OutputDependencies {
  readonly drain: WorkerDrain
  store(): MessageStore | null
  /** Called once, as the attempt ends. */
  onEnded(attempt: Attempt, ending: Ending<unknown>): void
}

export class Attempt implements ArrivedJob {
  readonly id: string
  readonly application: string
  readonly method: string | null
  readonly number: number
  readonly terms: JobTerms | null
  /** Changes when another node takes the claim over. */
  holder: Holder
  /** The last sign of life, on the monotonic clock. */
  progressedMs = 0
  /** Called if the attempt is stopped or given up. */
  onStop: (() => void) | null = null
  readonly #dependencies: AttemptDependencies
  readonly #startedInDrain: boolean
  #state: 'admitted' | 'running' | 'moving' | 'ended' = 'admitted'
  /** The ending, or its promise while the handler is pending. */
  #ending: Ending<unknown> | PromiseWithResolvers<Ending<unknown>> | null = null
  #freeSlot: (() => void) | null = null
  #freeKey: ((error: Error) => void) | null = null
  #timeout: TimerHandle | null = null
  /** These parts are created when the handler first uses them. */
  #controller: AbortController | null = null
  #steps: JobSteps | null = null
  #notice: DrainNotice | null = null
  #outputs: AttemptOutputs | null = null
  #declared: JobMethod | null = null
  #successors: Successors | null = null
  #stepsWaitUntilMs = Number.POSITIVE_INFINITY
  #areStepsOver = false
  /** The error with which a postponed run ends. */
  #postponement: Error | null = null
  /** `isLastAttempt` has been true. The handler may act on that at any time, so no run follows unless it asks for one. */
  #isFinal = false
  /** The latest step has thrown a `PermanentError`, so this attempt is the last if the handler passes that on. */
  #isDoomed = false
  /** The calls of `children` that have not settled. */
  #openChildren = 0
  /** The handler can know of an abort, and so may stop early for it. */
  #mayStopEarly = false

  constructor(job: ArrivedJob, dependencies: AttemptDependencies) {
    this.id = job.id
    this.application = job.application
    this.method = job.method
    this.number = job.number
    this.terms = job.terms
    this.holder = job.holder
    this.#dependencies = dependencies
    this.#startedInDrain = dependencies.drain.isDraining
  }

  get state(): 'admitted' | 'running' | 'moving' | 'ended' {
    return this.#state
  }

  /** It never rejects. */
  get ending(): Ending<unknown> | Promise<Ending<unknown>> {
    this.#ending ??= Promise.withResolvers()
    return 'promise' in this.#ending ? this.#ending.promise : this.#ending
  }

  /** Starts the handler. @param freeSlot is called when the attempt ends */
  start(work: Work, freeSlot: (() => void) | null): void {
    this.#state = 'running'
    this.#freeSlot = freeSlot
    try {
      const result = work.withKey ? work.withKey(() => this.#handle(work)) : this.#handle(work)
      if (!isThenable(result)) return this.#end(done)
      result.then(
        () => (this.#isCutShort ? this.return() : this.#end(done)),
        (error: unknown) => this.#handlerThrew(work, error),
      )
    } catch (error) {
      this.#handlerThrew(work, error)
    }
  }

  /** Ends the attempt without waiting for its handler, and leaves the job to another worker, unless it is final. */
  return(): void {
    if (this.#state !== 'ended') this.#fail(this.#returnedError())
  }

  /** Call as the node starts to close. If a final attempt ended with its session, the holder would excuse it. */
  failIfFinal(): void {
    if (!this.#isFinal) return
    this.abort('shutdown')
    this.return()
  }

  /** Ends the attempt of a job that has been deleted. */
  stop(): void {
    this.#end(endingAfter(interruptionError({ kind: 'stopped' })))
    this.abort('stopped')
    this.onStop?.()
  }

  /** Ends an attempt that a later one has replaced. That one needs the slot and the idempotency key. */
  giveUp(): void {
    this.return()
    this.#freeKey?.(this.#returnedError())
    this.abort('lease-lost')
    this.onStop?.()
  }

  /** Tells the handler that its node is draining. */
  drain(): void {
    // The drain's deadline may end the attempt in the middle of a step, when it is too late to write.
    if (!this.#areStepsOver && !this.#isFinal) void this.#steps?.failures.setMoving(true)
    this.#giveNotice()
  }

  /** Aborts an attempt that cannot outlive its session. This node ends its sessions itself when it closes. */
  sessionEnded(): void {
    this.abort(this.#dependencies.drain.isOver ? 'shutdown' : 'lease-lost', true)
  }

  /**
   * Aborts the signal, which keeps its first cause. The attempt ends when the handler does.
   *
   * @param isOverdue whether the requests that the abort cancels may hang, and are therefore reported
   */
  abort(cause: AbortCause, isOverdue: boolean = cause === 'timeout'): void {
    const { drain } = this.#dependencies
    const steps = drain.isOver && !this.#areStepsOver ? this.#steps : null
    void steps?.failures.setMoving(!this.#isFinal)
    // A pending timer would keep the process of a closed node alive.
    if (drain.isClosing) this.#timeout?.cancel()
    const signal = this.#signal
    if (!signal.aborted)
      inRootContext(() => this.#controller?.abort(this.#reason(cause, isOverdue)))
    // The process is about to exit, so the handler's `catch` and `finally` cannot wait for the steps.
    // A final attempt would undo its work, though, while the step may yet succeed.
    if (steps === null || this.#isFinal) return
    this.#mayStopEarly = true
    steps.interrupt(signal.reason)
  }

  /** For the handler. Once it has taken this, it cannot succeed after an abort. */
  get signal(): AbortSignal {
    this.#mayStopEarly = true
    return this.#signal
  }

  get #signal(): AbortSignal {
    this.#controller ??= new AbortController()
    return this.#controller.signal
  }

  get isAborted(): boolean {
    return this.#controller?.signal.aborted === true
  }

  /** The encoded result, once the handler has returned a valid one. */
  get result(): string | undefined {
    return this.#outputs?.result
  }

  #reason(cause: AbortCause, isOverdue: boolean): Error {
    return attemptAbortReason({
      cause: abortCauseError(cause, this.terms?.timeoutMs ?? 0),
      job: this.method === null ? this.application : `${this.application}.${this.method}`,
      atMs: this.#dependencies.scheduler.nowMs(),
      isOverdue,
    })
  }

  /** Ends the attempt with an error. Only the handler itself can postpone a final attempt. */
  #fail(error: unknown): void {
    const ending = this.#endingAfter(error)
    const isInterrupted = ending.kind === 'returned' || isMove(error)
    if (!this.#isFinal || !isInterrupted) this.#end(ending)
    else if (this.#postponement !== null) this.#end(endingAfter(this.#postponement))
    else {
      const message =
        'the last attempt was interrupted, and does not run again, because its handler has read isLastAttempt as true'
      const cause: unknown = this.isAborted ? this.#signal.reason : error
      this.#end(this.#endingAfter(new Error(message, { cause })))
    }
  }

  /** A final attempt is not retried, even if the job has attempts left. */
  #endingAfter(error: unknown): Ending<unknown> {
    const ending = endingAfter(error)
    const isEarly = this.#isFinal && this.terms?.isLast !== true
    if (!isEarly || ending.kind !== 'failed' || error instanceof PermanentError) return ending
    const message = 'the handler has failed after a PermanentError had made isLastAttempt true'
    return endingAfter(new PermanentError(message, { cause: error }))
  }

  #end(ending: Ending<unknown>): void {
    if (this.#state === 'ended') return
    this.#state = 'ended'
    if (this.#successors !== null) this.#successors.isOver = true
    if (this.#ending === null) this.#ending = ending
    else if ('resolve' in this.#ending) this.#ending.resolve(ending)
    this.#freeSlot?.()
    this.#dependencies.onEnded(this, ending)
  }

  /** A timeout and `giveUp` fail the returned promise, so that the key is free although the handler goes on. */
  #handle(work: Work): unknown {
    const result = work.handle()
    const timeoutMs = this.terms?.timeoutMs ?? 0
    if (!isThenable(result) || (timeoutMs === 0 && work.withKey === null)) return result
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    // The job will run again, so it must not find its key used.
    result.then(() => (this.#isCutShort ? reject(this.#returnedError()) : resolve()), reject)
    if (work.withKey !== null) this.#freeKey = reject
    if (timeoutMs === 0) return promise
    this.#timeout = this.#dependencies.scheduler.after(timeoutMs, () => {
      reject(Object.assign(new Error(timeoutMessage(timeoutMs)), { name: 'TimeoutError' }))
      this.abort('timeout')
    })
    return promise.finally(() => this.#timeout?.cancel())
  }

  /** A handler that has been aborted may return without having done its work. */
  get #isCutShort(): boolean {
    if (this.#mayStopEarly && this.isAborted) return true
    return this.terms !== null && this.#dependencies.drain.isReturning
  }

  #handlerThrew(work: Work, error: unknown): void {
    const end = (): void => {
      const { drain } = this.#dependencies
      if (this.terms !== null && !this.#isFinal && drain.hasCaused(error, this.application))
        this.return()
      else this.#fail(error)
    }
    const cleaning = work.afterFailure(error)
    if (cleaning === null) end()
    else cleaning.then(end, end)
  }

  #returnedError(): Error {
    return interruptionError({ kind: 'returned', why: 'shutdown' })
  }

  // The rest serves the handler of a `job()`.

  /** Runs the user's handler, inside the middleware. Its steps and its report end before the attempt does. */
  runHandler(method: JobMethod, handler: () => unknown): unknown {
    this.#declared = method
    if (this.terms?.timeoutMs)
      this.#stepsWaitUntilMs =
        this.#dependencies.scheduler.nowMs() + timeoutShare * this.terms.timeoutMs
    this.#successors ??= new Successors(this.application, this.method, this.terms?.features?.id)
    let value: unknown
    try {
      value = this.#successors.track(handler)
    } catch (error) {
      value = Promise.reject(error as Error)
    }
    const isDone =
      method.keepMs === 0 &&
      this.#postponement === null &&
      this.#openChildren === 0 &&
      !isThenable(value) &&
      !this.#notice?.mayLeaveWork
    return isDone ? undefined : this.#finish(method, value)
  }

  get isLast(): boolean {
    if (!(this.terms?.isLast || this.#isDoomed) || this.#postponement !== null) return false
    this.#isFinal ||= !this.#dependencies.drain.isOver && this.#drainNotice.confirmLastAttempt()
    if (this.#isFinal && this.#steps !== null) this.#steps.learntOfEnd = 'after'
    return this.#isFinal
  }

  get draining(): AbortSignal {
    const { signal } = this.#drainNotice
    this.#giveNotice()
    return signal
  }

  postpone(
    delayMs: number,
    terms: Pick<PostponedRun, 'awaitsChildren' | 'pausesGroup'> = {},
  ): never {
    if (typeof delayMs !== 'number' || !(delayMs <= yearMs))
      throw invalid(
        `context.postpone(delayMs) takes a number of milliseconds up to a year, not ${described(delayMs)}`,
      )
    const stuckAt = this.#steps?.stuckAt ?? null
    if (stuckAt !== null) {
      const problem = quoting('the step ', described(stuckAt), ' does not run again')
      const remedy = 'To retry it, throw new RetryAfterError(ms, message, { cause: error })'
      const message = `${problem}, because another step has followed its failure. ${remedy}`
      throw keepMarks(new RetryAfterError(delayMs, message))
    }
    const [expectedDurationMs, text] = [this.#declared?.expectedDurationMs, this.#outputs?.progress]
    const progress = text === undefined ? undefined : hashText(text)
    const marks = expectedDurationMs
      ? { expectedDurationMs, progress, steps: this.#steps?.finishedHash }
      : {}
    throw this.#move(
      this.#postponed('requested', Math.max(0, delayMs), {
        ...marks,
        ...terms,
        isRequested: true,
      }),
    )
  }

  step(...step: Parameters<JobSteps['run']>): Promise<unknown> {
    const { store, codec, scheduler } = this.#dependencies
    this.#steps ??= new JobSteps(this.id, {
      ...{ store: store(), codec, scheduler, signal: this.#signal, attempt: this.number },
      checkpoint: () => this.#beforeStep(),
      isInterruption: (error) => this.#hasInterruptedStep(error),
    })
    if (this.#isFinal && this.#steps.learntOfEnd === 'never') this.#steps.learntOfEnd = 'before'
    this.#isDoomed &&= this.#isFinal
    return this.#steps.run(...step).catch((error: unknown) => {
      this.#isDoomed ||= error instanceof PermanentError
      throw error
    })
  }

  awaitChildren<Result>(call: (parent: Parent) => Promise<Result>): Promise<Result> {
    this.#openChildren += 1
    const settled = call(this.#asParent).finally(() => {
      this.#openChildren -= 1
    })
    // Every call rejects when the job falls asleep, also one that the handler awaits only later.
    settled.catch(() => undefined)
    return settled
  }

  get #asParent(): Parent {
    const { store, codec, scheduler } = this.#dependencies
    return {
      ...{ id: this.id, store: store(), codec, scheduler, signal: this.#signal },
      step: this.step.bind(this) as Parent['step'],
      sleep: (delayMs) => {
        // The delay that the handler has asked for may be shorter.
        throw this.#postponement ?? this.postpone(delayMs, { awaitsChildren: true })
      },
    }
  }

  progress(value: unknown): void {
    if (this.#declared?.progress === undefined)
      throw invalid(
        'context.progress(value) requires a schema: declare the method with job({ payload, progress })',
      )
    this.progressedMs = this.#dependencies.scheduler.nowMs()
    this.#outputsOf(this.#declared).reportProgress(value)
  }

  async #finish(method: JobMethod, running: unknown): Promise<void> {
    try {
      const value = await running
      // A handler that has caught the postponement has not done its work.
      if (this.#postponement !== null) throw this.#postponement
      if (this.#openChildren > 0)
        throw new PermanentError('the handler has returned without awaiting context.children')
      // Those who await the job must not get a partial result.
      if (this.#isCutShort) throw this.#returnedError()
      if (this.#notice?.mayLeaveWork) throw this.#postponed('drain')
      // A later abort finds the work done.
      this.#mayStopEarly = false
      if (this.#steps?.mayHaveDeparted) await this.#steps.handlerReturned()
      if (method.keepMs > 0) await this.#outputsOf(method).keepResult(value)
    } catch (error) {
      const mustMove = !this.#isFinal && this.#notice?.requiresMove(error)
      let reason = this.#postponement ?? (mustMove ? this.#postponed('drain') : error)
      if (this.#steps?.departure) reason = this.#steps.departure
      else if (reason === error && !this.isAborted && interruptionOf(error) === undefined) {
        const verdict = await this.#steps?.handlerThrew(error)
        if (verdict instanceof Error) reason = verdict
        // A copy is no new failure, so it uses no attempt.
        else if (verdict === 'copy' && !this.#isFinal)
          reason = this.#move(this.#postponed('replay'))
      }
      if (this.#steps !== null) await this.#endSteps(this.#steps, reason)
      throw reason
    } finally {
      if (method.keepMs > 0) await this.#outputsOf(method).finish()
    }
  }

  #beforeStep(): void {
    this.progressedMs = this.#dependencies.scheduler.nowMs()
    if (this.#postponement !== null) throw this.#postponement
    if (this.#shouldMove) throw this.#move(this.#postponed('drain'))
    if (this.isAborted) this.signal.throwIfAborted()
  }

  /** Whether a step's error comes from the end of the attempt, rather than from the step's work. */
  #hasInterruptedStep(error: unknown): boolean {
    const byDrain =
      this.#dependencies.drain.hasCaused(error, this.application) ||
      this.#notice?.hasAborted(error) === true
    if (byDrain) this.#drainNotice.isInterrupted = true
    return byDrain || this.isAborted || interruptionOf(error)?.kind === 'postponed'
  }

  /** Lets the running steps finish, so that the next run of the handler does not repeat them. */
  async #endSteps(steps: JobSteps, reason: unknown): Promise<void> {
    const { scheduler, drain } = this.#dependencies
    const bounded = (work: Promise<void>): Promise<unknown> => {
      const waitMs = Math.max(0, Math.min(stepsWaitMs, this.#stepsWaitUntilMs - scheduler.nowMs()))
      return this.isAborted
        ? Promise.resolve()
        : within(scheduler, waitMs, Promise.race([work, once(this.#signal, 'abort')]))
    }
    const isPostponed =
      interruptionOf(reason)?.kind === 'postponed' && !(this.#isFinal && isMove(reason))
    if (isPostponed) this.#move(reason as Error)
    else steps.close()
    // The drain's deadline bounds the wait of an attempt that moves.
    const moves = (): boolean =>
      !this.#isFinal &&
      (isMove(reason) || drain.isOver || drain.hasCaused(reason, this.application))
    await (isPostponed || moves() ? steps.idle() : bounded(steps.idle()))
    this.#areStepsOver = true
    await (moves() ? steps.failures.setMoving(true) : bounded(steps.failures.setMoving(false)))
  }

  #move(postponement: Error): Error {
    if (this.#state !== 'ended') this.#state = 'moving'
    this.#postponement = postponement
    return postponement
  }

  #postponed(
    why: (Interruption & { kind: 'postponed' })['why'],
    delayMs = drainDelayMs,
    run = {},
  ): Error {
    return interruptionError({ kind: 'postponed', why, delayMs, run })
  }

  /** A job that this node has started as the last resort has no worker to move to. A final attempt runs on. */
  get #shouldMove(): boolean {
    const { drain } = this.#dependencies
    if (this.#isFinal) return false
    return drain.isDraining && !(this.#startedInDrain && drain.lastResort(this.application))
  }

  #giveNotice(): void {
    if (this.#notice?.isAwaited && this.#shouldMove) this.#notice.give(this.#postponed('drain'))
  }

  get #drainNotice(): DrainNotice {
    this.#notice ??= new DrainNotice(() => this.#successors?.count ?? 0)
    return this.#notice
  }

  #outputsOf(method: JobMethod): AttemptOutputs {
    this.#outputs ??= new AttemptOutputs(this, method, this.#dependencies)
    return this.#outputs
  }
}
