import type { NodeId } from '@nodosum/kernel'
import type { JobTerms } from '@nodosum/kernel/internal'
import {
  type Admission,
  type Arrival,
  type Delivery,
  declaredPaths,
  type Envelope,
  type Environment,
  envelopeBit,
  errorOf,
  type Failure,
  HandlerContext,
  type JobReceiver,
  jobFailure,
  type MessageHandler,
  type MessageRunner,
  messageFrame,
  type Outcomes,
  ReadyFailure,
  type RunningMessage,
  refusal,
  unservedFailure,
} from '@nodosum/messaging/internal'
import type { Work } from '../attempts/attempt.ts'
import type { Ending } from '../engine/ending.ts'
import { AttemptContext, JobRun } from './job-contexts.ts'
import type { NodeJobs } from './node-jobs.ts'

/** How fast the smallest delay is forgotten, as a share of the elapsed time. It covers clock drift. */
const forgetShare = 0.01

/** Tells how long the jobs of one sender have been under way, although the two clocks differ. */
class ArrivalClock {
  /** The smallest difference between arrival and send time, which stands for no wait at all. */
  #offsetMs = Number.POSITIVE_INFINITY
  #measuredMs = 0

  /** Returns how much longer a job may wait on this node. */
  timeLeftMs({ sentMs, startWithinMs }: JobTerms, nowMs: number): number {
    this.#offsetMs = Math.min(
      nowMs - sentMs,
      this.#offsetMs + forgetShare * (nowMs - this.#measuredMs),
    )
    this.#measuredMs = nowMs
    return startWithinMs - (nowMs - sentMs - this.#offsetMs)
  }
}

/** Turns the jobs that arrive on one lane into attempts, and their endings into frames. */
export class JobIntake implements JobReceiver, Delivery {
  readonly #runner: MessageRunner
  readonly #outcomes: Outcomes
  readonly #environment: Environment
  readonly #jobs: NodeJobs
  readonly #clock = new ArrivalClock()

  constructor(runner: MessageRunner, outcomes: Outcomes, environment: Environment, jobs: NodeJobs) {
    this.#runner = runner
    this.#outcomes = outcomes
    this.#environment = environment
    this.#jobs = jobs
  }

  take(arrival: Arrival): boolean {
    if (arrival.envelope.storedId === null) return false
    // Its store delivers it again when the session ends.
    if (!this.#runner.session.closed) this.#runner.invoke(arrival, this)
    return true
  }

  timeLeftMs({ job }: Envelope): number | null {
    return job && this.#clock.timeLeftMs(job, this.#environment.scheduler.nowMs())
  }

  contextOfPlain(sequence: number, envelope: Envelope): HandlerContext | null {
    if (!this.#isDeclaredJob(envelope)) return null
    const { origin, session } = this.#runner
    return new JobRun(origin, sequence, { ...envelope, job: null }, session, this.#jobs)
  }

  admit({ bits, envelope }: Arrival, admission: Admission, hasHandler: boolean): Failure | null {
    const { job, method } = envelope
    if (job === null) return admission.admit(envelope, hasHandler)
    const { session, handlers } = this.#runner
    const nowMs = this.#environment.scheduler.nowMs()
    const busy = this.#jobs.workers.admit(handlers.application, session.peer, job, nowMs)
    if (busy !== null) return refusal('ERR_NODOSUM_OVERLOAD', busy)
    if (this.#clock.timeLeftMs(job, nowMs) < 0)
      return refusal('ERR_NODOSUM_OVERLOAD', `the job did not start within ${job.startWithinMs} ms`)
    const isOwed = this.#jobs.drain.lastResort(handlers.application)
    if (job.sender === null) return admission.admit(envelope, hasHandler, 0, 0, isOwed)
    const verb = (bits & envelopeBit.broadcast) === 0 ? 'send' : 'broadcast'
    return (
      this.#authorize(job.sender, method, verb) ??
      admission.admitAuthorized(envelope, hasHandler, 0, 0, isOwed)
    )
  }

  /** A busy worker returns a job to its queue, which is not a failed attempt. */
  countedAs({ envelope }: Arrival, { code }: Failure): string | null {
    return envelope.job !== null && code === 'ERR_NODOSUM_OVERLOAD' ? null : code
  }

  rejected({ sequence, envelope }: Arrival, failure: Failure): void {
    const { origin, handlers } = this.#runner
    if (handlers.isRunning && !handlers.policy.isControl)
      this.#checkUsable(failure, new HandlerContext(origin, sequence, envelope, null))
    this.#outcomes.failed(messageFrame.refused, sequence, failure)
  }

  contextOf({ sequence, envelope: given }: Arrival): HandlerContext {
    const { origin: lane, session } = this.#runner
    const envelope = given.job?.isKeyImplied ? { ...given, key: given.idempotencyKey } : given
    const sender = envelope.job?.sender
    // The original sender is trusted only if this node has read it from the store itself.
    const origin =
      sender?.from && this.#isLocal
        ? { ...lane, from: sender.from, identity: sender.identity || null }
        : lane
    const Context = this.#isDeclaredJob(envelope) ? JobRun : AttemptContext
    return new Context(origin, sequence, envelope, session, this.#jobs)
  }

  wrap({ envelope }: Arrival, handler: MessageHandler): MessageHandler {
    return (payload, given) => {
      const context = given as AttemptContext
      const ending = this.#jobs.run(AttemptContext.attemptOf(context), payload, {
        handle: () => handler(payload, context),
        withKey:
          envelope.idempotencyKey === null ? null : this.#withKey(envelope, payload, context),
        afterFailure: (error) => {
          if (error instanceof ReadyFailure) this.#checkUsable(error.failure, context, payload)
          return context.undoFirstTime()
        },
      })
      if (ending instanceof Promise) return ending.then(throwUnlessDone)
      return ending.kind === 'done' ? undefined : Promise.reject(ending.error as Error)
    }
  }

  hasOwnSlot({ envelope }: Arrival): boolean {
    return envelope.job?.hasSlot === true
  }

  handled(sequence: number): void {
    this.#outcomes.handled(sequence)
  }

  failed({ sequence }: RunningMessage, error: unknown): void {
    this.#outcomes.failed(messageFrame.handled, sequence, jobFailure(error))
  }

  #withKey(envelope: Envelope, payload: unknown, context: AttemptContext): Work['withKey'] {
    const { keyed } = this.#environment
    return (handle) => {
      const call = keyed.identify('message', envelope, payload, context, handle)
      const { key } = call
      const attempt = AttemptContext.attemptOf(context)
      const deduplicate = (run: () => unknown, isCopied: boolean) =>
        keyed.onceForJob(
          call,
          context,
          run,
          isCopied ? { envelope, result: () => attempt.result } : null,
        )
      const arrived = { key, group: envelope.group, isAtOwner: envelope.key !== null, deduplicate }
      return this.#jobs.keys.once(attempt, arrived, call)
    }
  }

  /** @param payload undefined if it was not decoded */
  #checkUsable(failure: Failure, context: HandlerContext, payload?: unknown): void {
    const { code, remoteCode } = failure
    const isUnknown = code === 'ERR_NODOSUM_NO_HANDLER' && remoteCode === ''
    if (!isUnknown && code !== 'ERR_NODOSUM_PAYLOAD_INVALID') return
    const { self, middleware } = this.#environment
    const { messageId, application, method, logFields } = context
    const declared = this.#runner.handlers.methods.get(method ?? '')
    const schema = declared?.kind === 'message' ? declared.payload : undefined
    const error = errorOf(failure, self)
    this.#jobs.unusable.rejected({
      ...{ messageId, application, method, logFields },
      code: isUnknown ? 'ERR_NODOSUM_NO_HANDLER' : 'ERR_NODOSUM_PAYLOAD_INVALID',
      fields: () => declaredPaths((error.details.issues ?? []) as readonly string[], schema),
      report: () => middleware?.reportRejected(error, payload, context),
    })
  }

  #isDeclaredJob({ method }: Envelope): boolean {
    const declared = method === null ? undefined : this.#runner.handlers.methods.get(method)
    return declared?.kind === 'message' && declared.isJob === true
  }

  get #isLocal(): boolean {
    return this.#runner.session.peer === this.#environment.self
  }

  /** A peer could name any sender, so it needs the right too. Without it, another node delivers the job. */
  #authorize(
    sender: NonNullable<JobTerms['sender']>,
    method: string | null,
    verb: 'send' | 'broadcast',
  ): Failure | null {
    const { access } = this.#environment
    if (access === null) return null
    const { session, handlers } = this.#runner
    const call = { application: handlers.application, method, verb }
    if (sender.from !== '') {
      const [from, identity] = [sender.from as NodeId, sender.identity || null]
      const decision = access.judge({ ...call, from, identity })
      if (this.#isLocal || decision.refusal !== null)
        return handlers.enforce(access, decision, verb, method, from)
    }
    const decision = access.judge({ ...call, from: session.peer, identity: session.uri || null })
    decision.tally?.add()
    if (decision.refusal === null || access.isDryRun) return null
    return unservedFailure(`${session.peer} may not deliver this job: ${decision.refusal}`)
  }
}

/** The runner traces, counts and logs an attempt by the error that has ended it. */
function throwUnlessDone(ending: Ending<unknown>): void {
  if (ending.kind !== 'done') throw ending.error
}
