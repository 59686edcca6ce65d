import { HeapBudget, type JobInProgress, keyMovedCode, stoppedCode } from '@nodosum/jobs/internal'
import {
  BoundedMap,
  type ErrorCode,
  isError,
  isNodosumError,
  type NodeId,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { handlerFailure, jobFailure, ReadyFailure, refusal } from '../base/failure.ts'
import { isThenable } from '../base/thenable.ts'
import type { MessageHandler } from '../contracts/handler.ts'
import type { HandlerContext } from '../contracts/handler-context.ts'
import type { Directory, Session, Sessions } from '../ports.ts'
import type { Failure } from '../wire/message-frames.ts'
import type { HandledMessages } from './handled-messages.ts'

/** Failed attempts that are remembered, in case their sender has missed the outcome. */
const failuresMax = 4_096

const stoppedMax = 1_024

const checkIntervalMs = 1_000
/** Checks for which a job's holder may be disconnected before the job is aborted. */
const absentChecksMax = 20
/** Checks for which an attempt that has lost its claim keeps its slot, which the job's next attempt may need. */
const unclaimedChecksMax = 10

/** The errors that a shutdown causes in the calls and locks of a handler. */
const shutdownCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_NODOSUM_SHUT_DOWN',
  'ERR_NODOSUM_LOCK_LOST',
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_NO_TARGET',
])

export const returnedName = 'JobReturned'

/** Ends an attempt as a graceful close does: it is not counted, and the next one is marked as redelivered. */
class JobReturned extends ReadyFailure {
  constructor() {
    // Earlier releases do not know the name, but excuse an attempt that ends with this code.
    const error = { code: keyMovedCode, message: 'the worker shut down during the attempt' }
    super({ ...handlerFailure(error), name: returnedName })
  }
}

interface RunningJob {
  readonly context: HandlerContext & { drain?(): void; readonly schedule?: object | null }
  /** Ends the attempt without waiting for its handler. */
  readonly end: (error: Error) => void
  readonly outcome: PromiseLike<unknown>
  /** The session with the node that holds the job's claim. */
  holder: Session
  absentChecks: number
  /** Set once the holder has lost its claim. */
  unclaimedChecks?: number
  progressedMs: number
}

interface RunningJobsDependencies {
  readonly directory: Directory
  readonly scheduler: Scheduler
  readonly sessions: Sessions
  readonly handled: HandledMessages
  isLosingLeases(): boolean
}

/**
 * The jobs that run on this node. They outlive the session with their sender: the next holder of a job's claim
 * attaches to it. A job is aborted only if this node is cut off, so that the holder could not find it.
 */
export class RunningJobs {
  /** Set when the node closes. Jobs then end with their sessions. */
  isClosing = false
  isDraining = false
  /** Set by `returnAll`. No job starts or succeeds afterwards. */
  isReturning = false
  /** See `JobShutdown.lastResort`. */
  lastResort: (application: string) => boolean = () => false
  readonly heap: HeapBudget = new HeapBudget()
  readonly #dependencies: RunningJobsDependencies
  /** By id. Bounded by the handler concurrency limits. */
  readonly #running = new Map<string, RunningJob>()
  readonly #failures = new BoundedMap<string, { attempt: number; failure: Failure }>(failuresMax)
  /** The methods of the stopped jobs, by id. A job that was claimed before its stop may still arrive. */
  readonly #stopped = new BoundedMap<string, string>(stoppedMax)
  /** When a job last succeeded, by application and method. Only methods with a handler get here. */
  readonly #succeededMs = new Map<string, Map<string | null, number>>()
  readonly #onGivenUp = new WeakMap<object, (error: Error) => void>()
  #timer: TimerHandle | null = null

  constructor(dependencies: RunningJobsDependencies) {
    this.#dependencies = dependencies
  }

  /** Runs a handler, and returns its result. */
  run(
    context: HandlerContext,
    holder: Session,
    handler: () => unknown,
    onEnd: () => void,
  ): unknown {
    const id = context.messageId
    const ended = (): void => {
      if (this.#running.get(id)?.context === context) this.#running.delete(id)
      onEnd()
    }
    const failed = (error: unknown): void => {
      // The next claimant of a returned job must not find an attempt to attach to.
      if (!(error instanceof JobReturned))
        this.#failures.setNewest(id, { attempt: context.attempt, failure: jobFailure(error) })
      ended()
    }
    let result: unknown
    try {
      if (this.#isStopped(context)) throw stopped()
      if (this.isReturning) throw new JobReturned()
      result = handler()
    } catch (error) {
      failed(error)
      throw error
    }
    if (!isThenable(result)) {
      this.#succeeded(context)
      return onEnd()
    }
    const progressedMs = this.#dependencies.scheduler.nowMs()
    const { promise: outcome, resolve, reject: end } = Promise.withResolvers()
    result.then(
      // An aborted handler may return without having done its work.
      (value) => (this.isReturning ? end(new JobReturned()) : resolve(value)),
      (error: unknown) => end(this.isDueToShutdown(error, context) ? new JobReturned() : error),
    )
    this.#running.set(id, { context, outcome, end, holder, absentChecks: 0, progressedMs })
    this.#timer ??= this.#dependencies.scheduler.after(checkIntervalMs, this.#check)
    outcome.then(() => {
      this.#succeeded(context)
      ended()
    }, failed)
    return outcome
  }

  /** Records a sign of life, unless it comes from an attempt that has ended. */
  progressed(context: HandlerContext): void {
    const job = this.#running.get(context.messageId)
    if (job?.context === context) job.progressedMs = this.#dependencies.scheduler.nowMs()
  }

  list(): Omit<JobInProgress, 'expectedDurationMs'>[] {
    return [...this.#running.values()].map(({ context, progressedMs }) => {
      const { application, method, schedule } = context
      const methodSucceededMs =
        this.#succeededMs.get(application)?.get(method) ?? Number.NEGATIVE_INFINITY
      return { application, method, progressedMs, methodSucceededMs, isTick: Boolean(schedule) }
    })
  }

  #succeeded({ application, method }: HandlerContext): void {
    const methods = this.#succeededMs.get(application) ?? new Map<string | null, number>()
    this.#succeededMs.set(application, methods.set(method, this.#dependencies.scheduler.nowMs()))
  }

  contexts(): HandlerContext[] {
    return Array.from(this.#running.values(), ({ context }) => context)
  }

  holderOf(id: string): NodeId | undefined {
    return this.#running.get(id)?.holder.peer
  }

  /** Aborts a job and frees its slot. Returns false if it is not running. */
  stop({
    messageId,
    application,
    method,
  }: Pick<HandlerContext, 'messageId' | 'application' | 'method'>): boolean {
    this.#stopped.setNewest(messageId, `${application} ${method}`)
    const job = this.#running.get(messageId)
    if (job === undefined || !this.#isStopped(job.context)) return false
    job.end(stopped())
    job.context.abort()
    job.context.onStop?.()
    return true
  }

  /** Tells the handlers that they should stop soon. */
  drain(): void {
    this.isDraining = true
    for (const { context } of this.#running.values()) context.drain?.()
  }

  /** Aborts all jobs. Each goes back to its queue when its handler has ended, or after `waitMs`. */
  async returnAll(waitMs: number): Promise<void> {
    this.isReturning = true
    const jobs = [...this.#running.values()]
    for (const { context } of jobs) context.abort()
    const ended = Promise.allSettled(jobs.map(({ outcome }) => outcome))
    await within(this.#dependencies.scheduler, waitMs, ended)
    for (const { end } of jobs) end(new JobReturned())
  }

  isDueToShutdown(error: unknown, { application }: HandlerContext): boolean {
    if (this.isReturning) return true
    // As the last resort, this node would get the job back at once, and fail it again.
    if (!this.isDraining || this.lastResort(application)) return false
    // Node's APIs wrap the reason of an aborted signal.
    const reason = isError(error) && error.name === 'AbortError' ? error.cause : error
    return isNodosumError(reason) && shutdownCodes.has(reason.code)
  }

  #isStopped({ messageId, application, method }: HandlerContext): boolean {
    return this.#stopped.size > 0 && this.#stopped.get(messageId) === `${application} ${method}`
  }

  /** Whether a handler continues after its session has ended. */
  outlivesSession(context: HandlerContext): boolean {
    return !this.isClosing && this.#running.has(context.messageId)
  }

  /** Call before an attempt starts. It must not wait for an earlier one that was given up. */
  supersede({ messageId, attempt }: HandlerContext): void {
    const job = this.#running.get(messageId)
    if (job !== undefined && (job.context.aborted || job.context.attempt < attempt))
      this.#giveUp(job)
  }

  /** Ends an attempt whose holder has moved on to a later one. */
  giveUpBefore(id: string, attempt: number, holder: NodeId): void {
    const job = this.#running.get(id)
    if (job?.holder.peer === holder && job.context.attempt < attempt) this.#giveUp(job)
  }

  /** Makes a handler fail when its attempt is given up, which frees its idempotency key. */
  untilGivenUp(handler: MessageHandler): MessageHandler {
    return (payload, context) => {
      const result = handler(payload, context)
      if (!isThenable(result)) return result
      return new Promise<void>((resolve, reject) => {
        this.#onGivenUp.set(context, reject)
        result.then(resolve, reject)
      })
    }
  }

  #giveUp({ context, end }: RunningJob): void {
    this.#running.delete(context.messageId)
    this.#dependencies.handled.abandon(context.messageId)
    end(new JobReturned())
    this.#onGivenUp.get(context)?.(new JobReturned())
    context.abort()
    context.onStop?.()
  }

  /** Whether this node is running the attempt or knows its outcome. */
  has(id: string, attempt: number, hasCrashed = false): boolean {
    const context = this.#running.get(id)?.context
    // A handoff can renumber an attempt, so a different number alone does not show that it was given up.
    const isGivenUp = context?.attempt !== attempt && (hasCrashed || context?.aborted)
    return (
      (context !== undefined && !isGivenUp) ||
      this.#dependencies.handled.has(id) ||
      this.#failures.get(id)?.attempt === attempt
    )
  }

  /** Settles with a job's outcome. */
  async attach(id: string, holder: NodeId): Promise<void> {
    const { handled, sessions } = this.#dependencies
    const job = this.#running.get(id)
    if (job !== undefined) {
      job.holder = sessions.get(holder) ?? job.holder
      // The handler's own lane has already logged the error.
      await job.outcome.then(undefined, (error: unknown) =>
        Promise.reject(new ReadyFailure(jobFailure(error))),
      )
    } else if (!handled.has(id)) {
      const unknown = refusal('ERR_NODOSUM_DELIVERY_UNKNOWN', 'the job is no longer running here')
      throw new ReadyFailure(this.#failures.get(id)?.failure ?? unknown)
    }
  }

  abort(id: string, holder: NodeId, isStopped = false): void {
    const job = this.#running.get(id)
    if (job?.holder.peer !== holder) return
    job.unclaimedChecks ??= 0
    if (isStopped) this.stop(job.context)
    else job.context.abort()
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#failures)
    tables.add('job_caches', this.#stopped)
  }

  close(): void {
    this.#timer?.cancel()
    for (const { context } of this.#running.values()) context.abort()
  }

  readonly #check = (): void => {
    const { directory, scheduler, isLosingLeases } = this.#dependencies
    let isCutOff: boolean | undefined
    for (const job of this.#running.values()) {
      const { peer, closed, isUnreachable, isPeerAway } = job.holder
      // A holder behind a partition runs the job elsewhere when the session expires.
      const isSilent =
        !closed && isUnreachable !== true && (isPeerAway ?? !directory.isPresent(peer))
      job.absentChecks = isSilent ? job.absentChecks + 1 : 0
      // This node may have stopped being the job's last resort.
      if (this.isDraining) job.context.drain?.()
      if (job.unclaimedChecks !== undefined && ++job.unclaimedChecks > unclaimedChecksMax)
        this.#giveUp(job)
      if (job.absentChecks >= absentChecksMax) job.context.abort()
      if (peer === directory.self ? isLosingLeases() : closed) {
        isCutOff ??= directory.isCutOff?.() === true
        if (isCutOff) job.context.abort()
      }
    }
    const isNeeded = this.#running.size > 0 && !this.isClosing
    this.#timer = isNeeded ? scheduler.after(checkIntervalMs, this.#check) : null
  }
}

function stopped(): ReadyFailure {
  return new ReadyFailure({
    ...refusal('ERR_NODOSUM_CANCELLED', 'the job was stopped'),
    remoteCode: stoppedCode,
  })
}
