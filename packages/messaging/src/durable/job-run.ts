import {
  encodeValue,
  type JobChannel,
  JobReporter,
  JobSteps,
  PermanentError,
  postponedCode,
  progressBytesMax,
  type RecentResults,
} from '@nodosum/jobs/internal'
import type { MessageStore, NodeId } from '@nodosum/kernel'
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

const yearMs = 31_536_000_000
/** Gives the job's holder time to learn of the drain. */
const drainDelayMs = 100

/** Ends an attempt without failing it. As a `ReadyFailure`, it is neither logged nor passed to `onError`. */
class JobPostponed extends ReadyFailure {
  override readonly name = 'JobPostponed'

  constructor(reason: string, retryAfterMs: number) {
    super({
      ...refusal('ERR_NODOSUM_CANCELLED', reason, { retryAfterMs }),
      remoteCode: postponedCode,
    })
  }
}

export interface JobRunDependencies extends Pick<Environment, 'codec' | 'scheduler' | 'jobs'> {
  readonly channel: JobChannel
  readonly results: RecentResults
  readonly durable: { readonly store: MessageStore | null }
}

/** The context of one attempt of a `job()`. Each part is created when the handler first uses it. */
export class JobRun extends HandlerContext implements JobAttempt {
  readonly #terms: JobTerms | null
  readonly #sender: NodeId
  readonly #dependencies: JobRunDependencies
  readonly #startedInDrain: boolean
  #method: JobMethod | null = null
  #draining: AbortController | null = null
  #postponed: JobPostponed | null = null
  #steps: JobSteps | null = null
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

  /** A job that this node has started as the last resort has no worker to move to. */
  get #shouldMove(): boolean {
    const { jobs } = this.#dependencies
    return jobs.isDraining && !(this.#startedInDrain && jobs.lastResort(this.application))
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
    return this.#terms?.isLast === true
  }

  get draining(): AbortSignal {
    this.#draining ??= new AbortController()
    this.drain()
    return this.#draining.signal
  }

  drain(): void {
    if (this.#draining?.signal.aborted !== false || !this.#shouldMove) return
    inRootContext(() => this.#draining?.abort(drained()))
  }

  readonly postpone = (delayMs: number): never => {
    if (typeof delayMs !== 'number' || !(delayMs <= yearMs))
      throw invalid(
        `context.postpone(delayMs) takes a number of milliseconds up to a year, not ${described(delayMs)}`,
      )
    this.#postponed = new JobPostponed('the handler has postponed the job', Math.max(0, delayMs))
    throw this.#postponed
  }

  readonly step = ((...step: Parameters<JobSteps['run']>) => {
    const { durable, codec, scheduler, jobs } = this.#dependencies
    this.#steps ??= new JobSteps(this.messageId, {
      ...{ store: durable.store, codec, scheduler, signal: this.signal },
      checkpoint: () => {
        jobs.progressed(this)
        if (this.#shouldMove) this.#postponed ??= drained()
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
    const text = encodeValue(this.#dependencies.codec, value, 'progress', progressBytesMax)
    const validation = validate(method.progress, value, 'progress')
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
      // Steps that run side by side finish here, so that the next attempt does not repeat them.
      if (this.#postponed !== null) await this.#steps?.idle()
      // Node's APIs wrap the reason of an aborted signal.
      const cause = this.#draining?.signal.aborted && (error as Error | null)?.cause
      throw this.#postponed ?? (cause instanceof JobPostponed ? cause : error)
    } finally {
      if (method.keepMs > 0) await this.#report()?.finish(result)
    }
  }

  async #encodeResult(method: JobMethod, value: unknown): Promise<string | undefined> {
    const { codec, results } = this.#dependencies
    try {
      await this.#validating
      if (method.result === undefined) return undefined
      unwrap(method, 'result', await validate(method.result, value, 'result'))
      const result = encodeValue(codec, value, 'result')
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

function drained(): JobPostponed {
  return new JobPostponed(
    'the job moves to another node, because this one is draining',
    drainDelayMs,
  )
}
