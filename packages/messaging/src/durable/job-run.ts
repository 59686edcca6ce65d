import { once } from 'node:events'
import {
  encodeValue,
  type JobChannel,
  JobReporter,
  JobSteps,
  PermanentError,
  type PostponedRun,
  postponedCode,
  progressBytesMax,
  type RecentResults,
} from '@nodosum/jobs/internal'
import { hashText, isError, type NodeId, utf8Encode } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node'
import { described } from '@nodosum/kernel/options'
import { invalid, ReadyFailure, refusal } from '../base/failure.ts'
import { validate } from '../base/standard-schema.ts'
import { isThenable } from '../base/thenable.ts'
import { HandlerContext, type Origin } from '../contracts/handler-context.ts'
import { unwrap } from '../contracts/implement.ts'
import type { JobAttempt, JobContext } from '../contracts/job-context.ts'
import type { JobMethod } from '../contracts/method.ts'
import type { Environment } from '../environment/environment.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { JobTerms } from '../wire/job-terms.ts'
import type { DurableMessages } from './durable-messages.ts'

const yearMs = 31_536_000_000
/** Gives the job's holder time to learn of the drain. */
const drainDelayMs = 100
/** How long a failed attempt waits for its running steps. */
const stepsWaitMs = 30_000
/** That wait ends at this share of the handler timeout, whose error would replace the handler's own. */
const timeoutShare = 0.95
const causesMax = 8

/** Ends an attempt without failing it. As a `ReadyFailure`, it is neither logged nor passed to `onError`. */
export class JobPostponed extends ReadyFailure {
  override readonly name: string = 'JobPostponed'

  /** @param run absent if the handler has not started */
  constructor(reason: string, retryAfterMs: number, run?: PostponedRun) {
    // Earlier releases ignore data of a single line.
    const data = run && { bytes: utf8Encode(JSON.stringify(run)), cbor: false }
    super({
      ...refusal('ERR_NODOSUM_CANCELLED', reason, { retryAfterMs, ...(data && { data }) }),
      remoteCode: postponedCode,
    })
  }
}

/** The postponement that a drain causes, after which the same attempt continues in another run. */
class JobMoved extends JobPostponed {
  constructor(reason = 'the job moves to another node, because this one is draining') {
    super(reason, drainDelayMs, {})
  }
}

export interface JobRunDependencies
  extends Pick<Environment, 'codec' | 'scheduler' | 'jobs' | 'drain'> {
  readonly channel: JobChannel
  readonly results: RecentResults
  readonly durable: Pick<DurableMessages, 'store' | 'outbox'>
}

/** The context of one attempt of a `job()`. Each part is created when the handler first uses it. */
export class JobRun extends HandlerContext implements JobAttempt {
  readonly #terms: JobTerms | null
  readonly #sender: NodeId
  readonly #dependencies: JobRunDependencies
  readonly #startedInDrain: boolean
  #result: string | undefined
  #progress: string | undefined
  #method: JobMethod | null = null
  #draining: AbortController | null = null
  #postponed: JobPostponed | null = null
  #steps: JobSteps | null = null
  /** Whether the handler has received an error that the drain has caused. */
  #isInterrupted = false
  /** Whether `isLastAttempt` has therefore promised another run. */
  #owesRun = false
  /**
   * Whether the handler has read `isLastAttempt` as true before its first step. It would take an interruption for its
   * final failure, so its steps go on until the drain's deadline.
   */
  #expectsEnd = false
  #hasEnded = false
  #waitUntilMs = Number.POSITIVE_INFINITY
  #reporter: JobReporter | null = null
  /** The reports that an asynchronous schema is validating. It rejects if one was invalid. */
  #validating: Promise<void> | null = null

  constructor(
    origin: Origin,
    sequence: number,
    envelope: Envelope,
    sender: NodeId,
    dependencies: JobRunDependencies,
  ) {
    super(origin, sequence, envelope, null)
    this.#terms = envelope.job
    this.#sender = sender
    this.#dependencies = dependencies
    this.#startedInDrain = dependencies.jobs.isDraining
  }

  /** Returns the encoded result. It is static, so that handlers do not see it on their context. */
  static resultOf(run: JobRun): string | undefined {
    return run.#result
  }

  /** A job that this node has started as the last resort has no worker to move to. */
  get #shouldMove(): boolean {
    const { jobs } = this.#dependencies
    return jobs.isDraining && !(this.#startedInDrain && jobs.lastResort(this.application))
  }

  get #isReturned(): boolean {
    const { jobs } = this.#dependencies
    return jobs.isReturning || jobs.isClosing
  }

  get jobId(): string {
    const { id, plannedMs } = this.#terms?.features ?? {}
    return id && !plannedMs ? id : this.messageId
  }

  get schedule(): JobContext['schedule'] {
    const { id = '', plannedMs } = this.#terms?.features ?? {}
    return plannedMs ? { id, plannedAt: new Date(plannedMs) } : null
  }

  get isLastAttempt(): boolean {
    if (this.#terms?.isLast !== true || this.#postponed !== null || this.#isReturned) return false
    if (this.#steps?.failures.admitsLastAttempt() === false) return false
    this.#owesRun = this.#isInterrupted
    this.#expectsEnd ||= this.#steps === null && !this.#isInterrupted
    return !this.#isInterrupted
  }

  get draining(): AbortSignal {
    this.#draining ??= watchedController(() => {
      this.#isInterrupted = true
    })
    this.#signalDrain()
    return this.#draining.signal
  }

  drain(): void {
    // The drain's deadline may end the attempt in the middle of a step, when it is too late to write.
    if (!this.#hasEnded) void this.#steps?.failures.setMoving(true)
    this.#signalDrain()
  }

  override abort(): void {
    const steps = this.#isReturned && !this.#hasEnded ? this.#steps : null
    void steps?.failures.setMoving(true)
    super.abort()
    // The process is about to exit, so the handler's `catch` and `finally` cannot wait for the steps.
    steps?.interrupt(this.signal.reason)
  }

  #signalDrain(): void {
    if (this.#draining?.signal.aborted !== false || !this.#shouldMove) return
    inRootContext(() => this.#draining?.abort(new JobMoved()))
  }

  readonly postpone = (delayMs: number): never => {
    if (typeof delayMs !== 'number' || !(delayMs <= yearMs))
      throw invalid(
        `context.postpone(delayMs) takes a number of milliseconds up to a year, not ${described(delayMs)}`,
      )
    const expectedDurationMs = this.#method?.expectedDurationMs
    const progress = this.#progress === undefined ? undefined : hashText(this.#progress)
    const run = expectedDurationMs
      ? { expectedDurationMs, progress, steps: this.#steps?.finishedHash }
      : {}
    this.#postponed = new JobPostponed('the handler has postponed the job', Math.max(0, delayMs), {
      ...run,
      isRequested: true,
    })
    throw this.#postponed
  }

  readonly step = ((...step: Parameters<JobSteps['run']>) => {
    const { durable, codec, scheduler, jobs, drain } = this.#dependencies
    this.#steps ??= new JobSteps(this.messageId, {
      ...{ store: durable.store, codec, scheduler, signal: this.signal },
      attempt: this.attempt,
      isInterruption: (error) => this.#noteInterruption(error),
      checkpoint: () => {
        jobs.progressed(this)
        const runsOn = this.#expectsEnd && drain.stage !== 'done'
        if (this.#shouldMove && !runsOn) this.#postponed ??= new JobMoved()
        if (this.#postponed !== null) throw this.#postponed
        this.signal.throwIfAborted()
      },
    })
    return this.#steps.run(...step)
  }) as JobContext['step']

  readonly progress = (value: unknown): void => {
    const method = this.#method
    if (method?.progress === undefined)
      throw invalid(
        'context.progress(value) requires a schema: declare the method with job({ payload, progress })',
      )
    this.#dependencies.jobs.progressed(this)
    const { codec } = this.#dependencies
    const prepared = codec.prepare(value)
    const text = encodeValue(codec, prepared, 'progress', progressBytesMax)
    this.#progress = text
    const validation = validate(
      method.progress,
      codec.dataOf(prepared),
      'progress',
      codec.originalOf(prepared),
    )
    const report = (result: Awaited<typeof validation>): void => {
      unwrap(method, 'progress', result)
      if (!this.aborted) this.#report()?.progress(text)
    }
    if (!(validation instanceof Promise) && this.#validating === null) return report(validation)
    this.#validating = Promise.all([validation, this.#validating]).then(([result]) =>
      report(result),
    )
    // The end of the attempt reports the error.
    this.#validating.catch(() => undefined)
  }

  /** Runs the handler, and reports its result before the attempt ends. */
  run(method: JobMethod, handler: () => unknown): unknown {
    this.#method = method
    if (this.#terms?.timeoutMs)
      this.#waitUntilMs =
        this.#dependencies.scheduler.nowMs() + timeoutShare * this.#terms.timeoutMs
    let value: unknown
    try {
      value = handler()
    } catch (error) {
      value = Promise.reject(error as Error)
    }
    const isDone = method.keepMs === 0 && this.#postponed === null && !isThenable(value)
    return isDone ? undefined : this.#finish(method, value)
  }

  async #finish(method: JobMethod, running: unknown): Promise<void> {
    let result: string | undefined
    try {
      const value = await running
      // A handler that has caught the postponement has not done its work.
      if (this.#postponed !== null) throw this.#postponed
      if (method.keepMs > 0) result = await this.#encodeResult(method, value)
    } catch (error) {
      // Node's APIs wrap the reason of an aborted signal.
      const isMoved =
        this.#owesRun ||
        (this.#draining?.signal.aborted && (error as Error | null)?.cause instanceof JobMoved)
      let ending = this.#postponed ?? (isMoved ? new JobMoved() : error)
      if (ending === error && !this.aborted && this.#steps?.failures.hasEscaped(error)) {
        this.#postponed = new JobMoved("the handler did not recognise the copy of a step's error")
        ending = this.#postponed
        await this.#steps.forgetUnhandledFailures()
      }
      if (this.#steps !== null) await this.#endSteps(this.#steps, ending)
      throw ending
    } finally {
      if (method.keepMs > 0) await this.#report()?.finish(result)
    }
  }

  /** Lets the running steps finish, so that the next run of the handler does not repeat them. */
  async #endSteps(steps: JobSteps, ending: unknown): Promise<void> {
    const { scheduler, jobs } = this.#dependencies
    const bounded = (work: Promise<void>): Promise<unknown> => {
      const waitMs = Math.max(0, Math.min(stepsWaitMs, this.#waitUntilMs - scheduler.nowMs()))
      return this.aborted
        ? Promise.resolve()
        : within(scheduler, waitMs, Promise.race([work, once(this.signal, 'abort')]))
    }
    if (ending instanceof JobPostponed) this.#postponed = ending
    else steps.close()
    // The drain's deadline bounds the wait of an attempt that moves.
    const moves = (): boolean =>
      ending instanceof JobMoved || this.#isReturned || jobs.isDueToShutdown(ending, this)
    await (ending instanceof JobPostponed || moves() ? steps.idle() : bounded(steps.idle()))
    this.#hasEnded = true
    await (moves() ? steps.failures.setMoving(true) : bounded(steps.failures.setMoving(false)))
  }

  /** Returns whether a step's error comes from the end of the attempt, rather than from the step's work. */
  #noteInterruption(error: unknown): boolean {
    const byDrain =
      this.#dependencies.jobs.isDueToShutdown(error, this) ||
      (this.#draining?.signal.aborted === true && isAbort(error))
    this.#isInterrupted ||= byDrain
    return byDrain || this.aborted || error instanceof JobPostponed
  }

  async #encodeResult(method: JobMethod, value: unknown): Promise<string | undefined> {
    const { codec, results } = this.#dependencies
    try {
      await this.#validating
      if (method.result === undefined) return undefined
      const prepared = codec.prepare(value)
      const data = codec.dataOf(prepared)
      unwrap(
        method,
        'result',
        await validate(method.result, data, 'result', codec.originalOf(prepared)),
      )
      const result = encodeValue(codec, data, 'result')
      this.#result = result
      results.add(this.messageId, { application: method.application, method: method.name, result })
      return result
    } catch (cause) {
      // The work is done. A retry would repeat it, and fail again.
      throw new PermanentError((cause as Error).message, { cause })
    }
  }

  /** Returns null if the job was enqueued without keeping anything, as by an earlier release. */
  #report(): JobReporter | null {
    if (this.#terms?.features?.isKept !== true) return null
    const { scheduler, channel, jobs } = this.#dependencies
    const id = this.messageId
    this.#reporter ??= new JobReporter(id, {
      scheduler,
      channel,
      holder: () => jobs.holderOf(id) ?? this.#sender,
    })
    return this.#reporter
  }
}

/** Libraries wrap the reason of an aborted signal, or replace it with an error of their own. */
function isAbort(error: unknown, depth = 0): boolean {
  if (!isError(error) || depth > causesMax) return false
  return (
    error instanceof JobMoved || /Abort|Cancel/.test(error.name) || isAbort(error.cause, depth + 1)
  )
}

/** Calls `onThrow` when the signal's reason is thrown, or is read by an API that rejects with it. */
function watchedController(onThrow: () => void): AbortController {
  const controller = new AbortController()
  const { signal } = controller
  const reason = (): unknown => {
    if (signal.aborted) onThrow()
    return Reflect.get(AbortSignal.prototype, 'reason', signal)
  }
  const throwIfAborted = (): void => {
    if (signal.aborted) throw reason()
  }
  Object.defineProperties(signal, {
    reason: { get: reason },
    throwIfAborted: { value: throwIfAborted },
  })
  return controller
}
