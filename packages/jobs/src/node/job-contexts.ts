import { type CallOptions, callFlag, checkCallOptions } from '@nodosum/kernel/options/internal'
import type { JobContext, JobMethod, Session } from '@nodosum/messaging'
import {
  type Envelope,
  HandlerContext,
  type JobAttempt,
  type Origin,
} from '@nodosum/messaging/internal'
import type { Attempt } from '../attempts/attempt.ts'
import { awaitChildren } from '../attempts/job-children.ts'
import type { NodeJobs } from './node-jobs.ts'

/** The context of a job's handler. It is a view of the job's `Attempt`. */
export class AttemptContext extends HandlerContext {
  readonly #attempt: Attempt
  readonly #jobs: NodeJobs

  constructor(
    origin: Origin,
    sequence: number,
    envelope: Envelope,
    holder: Session,
    jobs: NodeJobs,
  ) {
    super(origin, sequence, envelope, null)
    const { method, attempt: number, job: terms } = envelope
    const { application } = origin
    this.#jobs = jobs
    this.#attempt = jobs.running.create({
      id: this.messageId,
      application,
      method,
      number,
      terms,
      holder,
    })
  }

  /** It is static, so that handlers do not see it on their context. */
  static attemptOf(context: AttemptContext): Attempt {
    return context.#attempt
  }

  static producerOf(context: AttemptContext): NodeJobs['producer'] {
    return context.#jobs.producer
  }

  override get signal(): AbortSignal {
    return this.#attempt.signal
  }

  override get aborted(): boolean {
    return this.#attempt.isAborted
  }

  override abort(): void {
    this.#attempt.abort('stopped')
  }

  override abandon(): void {
    this.#attempt.sessionEnded()
  }

  /** A job that does not outlive its session will be delivered again, however that has ended. */
  override sessionEnded(isAborted: boolean): void {
    if ((isAborted || this.isDurable) && !this.#jobs.running.outlivesSession(this.messageId))
      this.abandon()
  }
}

const postponeOptions: CallOptions = new Map([['wholeGroup', callFlag]])

/** The context of a method that is declared with `job()`. */
export class JobRun extends AttemptContext implements JobAttempt {
  readonly #attempt = AttemptContext.attemptOf(this)

  readonly postpone: JobContext['postpone'] = (delayMs, options) => {
    checkCallOptions('context.postpone(delayMs, options)', options, postponeOptions)
    return this.#attempt.postpone(delayMs, { pausesGroup: options?.wholeGroup || undefined })
  }
  readonly step = ((...step: Parameters<Attempt['step']>) =>
    this.#attempt.step(...step)) as JobContext['step']
  readonly progress: JobContext['progress'] = (value) => this.#attempt.progress(value)

  get children(): JobContext['children'] {
    return ((...call: Parameters<JobContext['children']>) =>
      this.#attempt.awaitChildren((parent) =>
        awaitChildren(parent, AttemptContext.producerOf(this), this.correlationId, ...call),
      )) as JobContext['children']
  }

  get jobId(): string {
    const { id, plannedMs } = this.#attempt.terms?.features ?? {}
    return id && !plannedMs ? id : this.messageId
  }

  get schedule(): JobContext['schedule'] {
    const { id = '', plannedMs } = this.#attempt.terms?.features ?? {}
    return plannedMs ? { id, plannedAt: new Date(plannedMs) } : null
  }

  get isLastAttempt(): boolean {
    return this.#attempt.isLast
  }

  get draining(): AbortSignal {
    return this.#attempt.draining
  }

  run(method: JobMethod, handler: () => unknown): unknown {
    return this.#attempt.runHandler(method, handler)
  }
}
