import type { NodeId, TimerHandle } from '@nodosum/kernel'
import { BoundedMap, type TableSizes, within } from '@nodosum/kernel/internal'
import type { Directory } from '@nodosum/messaging'
import { done, type Ending } from '../engine/ending.ts'
import type { JobInProgress } from '../stats/stuck-jobs.ts'
import {
  type ArrivedJob,
  Attempt,
  type AttemptDependencies,
  type Holder,
  type Work,
} from './attempt.ts'
import { copiedFailure, refusalError } from './job-frames.ts'
import { SucceededJobs } from './succeeded-jobs.ts'

/** Failed attempts that are remembered, in case their sender has missed the outcome. */
const failuresMax = 4_096

const stoppedMax = 1_024

const checkIntervalMs = 1_000
/** Checks for which a job's holder may be disconnected before the job is aborted. */
const absentChecksMax = 20
/** Checks for which an attempt that has lost its claim keeps its slot, which the job's next attempt may need. */
const unclaimedChecksMax = 10

interface Running {
  readonly attempt: Attempt
  absentChecks: number
  /** Set once the holder has lost its claim. */
  unclaimedChecks?: number
}

type JobNames = Pick<ArrivedJob, 'id' | 'application' | 'method'>

export interface RunningJobsDependencies extends Omit<AttemptDependencies, 'onEnded'> {
  readonly directory: Pick<Directory, 'self' | 'isPresent' | 'isCutOff'>
  sessionOf(peer: NodeId): Holder | null
  isLosingLeases(): boolean
  /** Counts an attempt toward the limits of its application, and returns the function that ends this. */
  takeSlot(attempt: Attempt, payload: unknown): () => void
}

/**
 * The attempts that run on this node. They outlive the session with their sender: the next holder of a job's claim
 * attaches to its attempt. One is aborted only if this node is cut off, so that the holder could not find it.
 */
export class RunningJobs {
  readonly #dependencies: RunningJobsDependencies & AttemptDependencies
  /** By id. Both are bounded by the handler concurrency limits. */
  readonly #running = new Map<string, Running>()
  /** Attempts without terms, which are only deduplicated. */
  readonly #pushed = new Map<string, Attempt>()
  readonly #succeeded = new SucceededJobs()
  readonly #failures = new BoundedMap<string, { number: number; error: Error }>(failuresMax)
  /** The methods of the stopped jobs, by id. A job that was claimed before its stop may still arrive. */
  readonly #stopped = new BoundedMap<string, string>(stoppedMax)
  /** When a job last succeeded, by application and method. Only methods with a handler get here. */
  readonly #succeededMs = new Map<string, Map<string | null, number>>()
  #timer: TimerHandle | null = null

  constructor(dependencies: RunningJobsDependencies) {
    this.#dependencies = { ...dependencies, onEnded: (...end) => this.#ended(...end) }
  }

  create(job: ArrivedJob): Attempt {
    return new Attempt(job, this.#dependencies)
  }

  /** Starts an attempt, unless the job is running here or has succeeded, as it may have if its ack was lost. */
  run(attempt: Attempt, payload: unknown, work: Work): Attempt['ending'] {
    const { scheduler, drain, takeSlot } = this.#dependencies
    const { id, number, terms } = attempt
    const earlier = this.#running.get(id)?.attempt
    // An attempt must not wait for an earlier one that its holder has given up.
    if (terms !== null && earlier !== undefined && (earlier.isAborted || earlier.number < number))
      earlier.giveUp()
    const same = earlier !== undefined && earlier.state !== 'ended' ? earlier : this.#pushed.get(id)
    if (same !== undefined) return same.ending
    if (this.#succeeded.has(id)) return done
    if (terms === null) attempt.start(work, null)
    else {
      const freeSlot = takeSlot(attempt, payload)
      if (this.#isStopped(attempt)) attempt.stop()
      else if (drain.isReturning) attempt.return()
      if (attempt.state === 'ended') freeSlot()
      else attempt.start(work, freeSlot)
    }
    if (attempt.state === 'ended') return attempt.ending
    if (terms === null) this.#pushed.set(id, attempt)
    else {
      attempt.progressedMs = scheduler.nowMs()
      this.#running.set(id, { attempt, absentChecks: 0 })
      this.#timer ??= scheduler.after(checkIntervalMs, this.#check)
    }
    return attempt.ending
  }

  get all(): Attempt[] {
    return Array.from(this.#running.values(), ({ attempt }) => attempt)
  }

  list(): Omit<JobInProgress, 'expectedDurationMs'>[] {
    return this.all.map(({ application, method, progressedMs, terms }) => {
      const methodSucceededMs =
        this.#succeededMs.get(application)?.get(method) ?? Number.NEGATIVE_INFINITY
      const isTick = Boolean(terms?.features?.plannedMs)
      return { application, method, progressedMs, methodSucceededMs, isTick }
    })
  }

  /** On the monotonic clock. */
  lastSucceededMs(application: string): number {
    return Math.max(...(this.#succeededMs.get(application)?.values() ?? []))
  }

  isRunning(id: string): boolean {
    return this.#running.has(id)
  }

  /** Whether a job's handler continues after its session has ended. */
  outlivesSession(id: string): boolean {
    return !this.#dependencies.drain.isClosing && this.#running.has(id)
  }

  /** Aborts a job and frees its slot. Returns false if it is not running. */
  stop({ id, application, method }: JobNames): boolean {
    this.#stopped.setNewest(id, `${application} ${method}`)
    const attempt = this.#running.get(id)?.attempt
    if (attempt === undefined || !this.#isStopped(attempt)) return false
    attempt.stop()
    return true
  }

  /** Tells the handlers that they should stop soon. */
  drain(): void {
    this.#dependencies.drain.isDraining = true
    for (const attempt of this.all) attempt.drain()
  }

  /** Aborts all jobs. Each goes back to its queue when its handler has ended, or after `waitMs`. */
  async returnAll(waitMs: number): Promise<void> {
    const [{ scheduler, drain }, attempts] = [this.#dependencies, this.all]
    drain.isReturning = true
    for (const attempt of attempts) attempt.abort('shutdown')
    await within(scheduler, waitMs, Promise.all(attempts.map(async ({ ending }) => await ending)))
    for (const attempt of attempts) attempt.return()
  }

  /** Ends an attempt whose holder has moved on to a later one. */
  giveUpBefore(id: string, number: number, holder: NodeId): void {
    const attempt = this.#running.get(id)?.attempt
    if (attempt?.holder.peer === holder && attempt.number < number) attempt.giveUp()
  }

  /** Whether this node is running the attempt or knows its outcome. */
  has(id: string, number: number, hasCrashed = false): boolean {
    const attempt = this.#running.get(id)?.attempt
    // A handoff can renumber an attempt, so a different number alone does not show that it was given up.
    const isGivenUp = attempt?.number !== number && (hasCrashed || attempt?.isAborted)
    return (
      (attempt !== undefined && !isGivenUp) ||
      this.#succeeded.has(id) ||
      this.#failures.get(id)?.number === number
    )
  }

  /** Makes a node the holder of a job, and settles with the job's outcome. */
  async attach(id: string, holder: NodeId): Promise<void> {
    const { sessionOf } = this.#dependencies
    const attempt = this.#running.get(id)?.attempt
    if (attempt !== undefined) {
      attempt.holder = sessionOf(holder) ?? attempt.holder
      const ending = await attempt.ending
      // The handler's own lane has already logged the error.
      if (ending.kind !== 'done') throw copiedFailure(ending.error)
    } else if (!this.#succeeded.has(id))
      throw (
        this.#failures.get(id)?.error ??
        refusalError('ERR_NODOSUM_DELIVERY_UNKNOWN', 'the job is no longer running here')
      )
  }

  /** Call when a job's holder has stored how its attempt ended. */
  forgetEnding(id: string): void {
    this.#failures.delete(id)
  }

  /** Call when a job's holder has lost its claim. */
  abort(id: string, holder: NodeId, isStopped = false): void {
    const running = this.#running.get(id)
    if (running?.attempt.holder.peer !== holder) return
    running.unclaimedChecks ??= 0
    if (isStopped) this.stop(running.attempt)
    else running.attempt.abort('lease-lost')
  }

  countTables(tables: TableSizes): void {
    tables.add('handled_messages', this.#succeeded)
    tables.add('job_caches', this.#failures)
    tables.add('job_caches', this.#stopped)
  }

  /** Call as the node starts to close, while its sessions can still carry an ending. */
  failFinalAttempts(): void {
    for (const attempt of this.all) attempt.failIfFinal()
  }

  close(): void {
    this.#timer?.cancel()
    for (const attempt of this.all) attempt.abort('shutdown')
  }

  #ended(attempt: Attempt, ending: Ending<unknown>): void {
    const { scheduler } = this.#dependencies
    const { id, application, method, number, terms } = attempt
    if (ending.kind === 'done') this.#succeeded.add(id)
    if (terms === null) return void this.#pushed.delete(id)
    this.#running.delete(id)
    if (ending.kind === 'done') {
      this.#succeededMs
        .getOrInsertComputed(application, () => new Map())
        .set(method, scheduler.nowMs())
      // The next claimant of a returned job must not find an attempt to attach to.
    } else if (ending.kind !== 'returned' || ending.why !== 'shutdown')
      this.#failures.setNewest(id, { number, error: copiedFailure(ending.error) })
  }

  #isStopped({ id, application, method }: JobNames): boolean {
    return this.#stopped.size > 0 && this.#stopped.get(id) === `${application} ${method}`
  }

  readonly #check = (): void => {
    const { directory, scheduler, drain, isLosingLeases } = this.#dependencies
    let isCutOff: boolean | undefined
    for (const running of this.#running.values()) {
      const { attempt } = running
      const { peer, closed, isUnreachable, isPeerAway } = attempt.holder
      // A holder behind a partition runs the job elsewhere when the session expires.
      const isSilent =
        !closed && isUnreachable !== true && (isPeerAway ?? !directory.isPresent(peer))
      running.absentChecks = isSilent ? running.absentChecks + 1 : 0
      // This node may have stopped being the job's last resort.
      if (drain.isDraining) attempt.drain()
      if (running.unclaimedChecks !== undefined && ++running.unclaimedChecks > unclaimedChecksMax)
        attempt.giveUp()
      if (running.absentChecks >= absentChecksMax) attempt.abort('lease-lost')
      if (peer === directory.self ? isLosingLeases() : closed) {
        isCutOff ??= directory.isCutOff?.() === true
        if (isCutOff) attempt.abort('lease-lost')
      }
    }
    const isNeeded = this.#running.size > 0 && !drain.isClosing
    this.#timer = isNeeded ? scheduler.after(checkIntervalMs, this.#check) : null
  }
}
