import { delivererDeniedCode, HandlerWaits } from '@nodosum/jobs/internal'
import type { NodeId } from '@nodosum/kernel'
import { refusal } from '../base/failure.ts'
import { isThenable } from '../base/thenable.ts'
import type { MessageHandler } from '../contracts/handler.ts'
import { HandlerContext, type Origin } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { RunningJobs } from '../environment/running-jobs.ts'
import type { Session } from '../ports.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { IncomingJobs } from '../receive/incoming-jobs.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { JobTerms } from '../wire/job-terms.ts'
import type { Failure } from '../wire/message-frames.ts'
import { JobRun, type JobRunDependencies } from './job-run.ts'
import type { UnusableJobs } from './unusable-jobs.ts'

/** How fast the smallest delay is forgotten, as a share of the elapsed time. It covers clock drift. */
const forgetShare = 0.01

type JobIntakeDependencies = Pick<Environment, 'self' | 'access' | 'scheduler'>

/** Checks and starts the jobs that arrive on one lane. */
export class JobIntake implements IncomingJobs {
  readonly running: RunningJobs
  readonly unusable: UnusableJobs
  readonly #runs: JobRunDependencies
  readonly #session: Session
  readonly #handlers: Handlers
  readonly #dependencies: JobIntakeDependencies
  /** The smallest difference between arrival and send time, which stands for no wait at all. */
  #offsetMs = Number.POSITIVE_INFINITY
  #measuredMs = 0

  constructor(
    session: Session,
    handlers: Handlers,
    dependencies: JobIntakeDependencies,
    jobs: Pick<JobIntake, 'running' | 'unusable'> & { readonly runs: JobRunDependencies },
  ) {
    this.running = jobs.running
    this.unusable = jobs.unusable
    this.#runs = jobs.runs
    this.#session = session
    this.#handlers = handlers
    this.#dependencies = dependencies
  }

  /** Returns a rejection, or null. */
  admit(job: JobTerms, method: string | null, verb: 'send' | 'broadcast'): Failure | null {
    const { slots } = this.#handlers
    const nowMs = this.#dependencies.scheduler.nowMs()
    if (
      job.hasSlot &&
      slots?.arrived(this.#session.peer, job.isolation, nowMs) === false &&
      slots.permits !== null
    ) {
      return refusal('ERR_NODOSUM_OVERLOAD', "the job's slot has expired")
    }
    // Its slot was granted when the jobs were smaller.
    if (job.hasSlot && this.running.heap.room(this.#handlers.application) === 0)
      return refusal(
        'ERR_NODOSUM_OVERLOAD',
        "the payloads of the running jobs fill the worker's share of its heap",
      )
    if (this.timeLeftMs(job, nowMs) < 0) {
      return refusal('ERR_NODOSUM_OVERLOAD', `the job did not start within ${job.startWithinMs} ms`)
    }
    return job.sender === null ? null : this.#authorize(job.sender, method, verb)
  }

  /** Returns how much longer a job may wait on this node. */
  timeLeftMs({ sentMs, startWithinMs }: JobTerms, nowMs: number): number {
    this.#offsetMs = Math.min(
      nowMs - sentMs,
      this.#offsetMs + forgetShare * (nowMs - this.#measuredMs),
    )
    this.#measuredMs = nowMs
    return startWithinMs - (nowMs - sentMs - this.#offsetMs)
  }

  contextOf(lane: Origin, sequence: number, given: Envelope): HandlerContext {
    const envelope = given.job?.isKeyImplied ? { ...given, key: given.idempotencyKey } : given
    const sender = envelope.job?.sender
    // The original sender is trusted only if this node has read it from the store itself.
    const origin =
      sender?.from && this.#isLocal
        ? { ...lane, from: sender.from, identity: sender.identity || null }
        : lane
    const method = this.#handlers.methods.get(envelope.method ?? '')
    return method !== undefined && 'isJob' in method
      ? new JobRun(origin, sequence, envelope, this.#session.peer, this.#runs)
      : new HandlerContext(origin, sequence, envelope, null)
  }

  withTimeout({ timeoutMs }: JobTerms, handler: MessageHandler): MessageHandler {
    const { scheduler } = this.#dependencies
    return (payload, context) => {
      const result = handler(payload, context)
      if (!isThenable(result)) return result
      const { promise, resolve, reject } = Promise.withResolvers<void>()
      const timer = scheduler.after(timeoutMs, () => {
        const message = `the handler timed out after ${timeoutMs} ms (handlerTimeoutMs)`
        reject(Object.assign(new Error(message), { name: 'TimeoutError' }))
        ;(context as HandlerContext).abort()
      })
      // A pending timer would keep the process of a closed node alive.
      context.signal.addEventListener('abort', () => this.running.isClosing && timer.cancel())
      result.then(resolve, reject)
      return promise.finally(() => timer.cancel())
    }
  }

  /** Registers a handler's runs, so that they can outlive the session. */
  track(
    { isolation, hasSlot, isLast, isFragile = isLast, crashes }: JobTerms,
    handler: MessageHandler,
  ): MessageHandler {
    return (payload, context) => {
      const freeSlot = this.#handlers.slots?.started(isolation, hasSlot, isFragile, crashes)
      const freeHeap = this.running.heap.hold(this.#handlers.application, payload)
      const onEnd = (): void => {
        freeHeap?.()
        freeSlot?.()
      }
      const handle = (): unknown => handler(payload, context)
      const run = this.#canBeAwaited
        ? () => HandlerWaits.track(context, this.#dependencies.scheduler, handle)
        : handle
      return this.running.run(
        context as HandlerContext,
        this.#session,
        run,
        onEnd,
      ) as ReturnType<MessageHandler>
    }
  }

  /** Other applications are spared the cost of an async context. */
  get #canBeAwaited(): boolean {
    for (const method of this.#handlers.methods.values())
      if ('keepMs' in method && method.keepMs) return true
    return false
  }

  get #isLocal(): boolean {
    return this.#session.peer === this.#dependencies.self
  }

  /** A peer could name any sender, so it needs the right too. Without it, another node delivers the job. */
  #authorize(
    sender: NonNullable<JobTerms['sender']>,
    method: string | null,
    verb: 'send' | 'broadcast',
  ): Failure | null {
    const { access } = this.#dependencies
    if (access === null) return null
    const call = { application: this.#handlers.application, method, verb }
    const { peer, uri } = this.#session
    if (sender.from !== '') {
      const decision = access.judge({
        ...call,
        from: sender.from as NodeId,
        identity: sender.identity || null,
      })
      if (this.#isLocal || decision.refusal !== null) {
        return this.#handlers.enforce(access, decision, verb, method, sender.from)
      }
    }
    const decision = access.judge({ ...call, from: peer, identity: uri || null })
    decision.tally?.add()
    if (decision.refusal === null || access.isDryRun) return null
    const message = `${peer} may not deliver this job: ${decision.refusal}`
    return { ...refusal('ERR_NODOSUM_NO_HANDLER', message), remoteCode: delivererDeniedCode }
  }
}
