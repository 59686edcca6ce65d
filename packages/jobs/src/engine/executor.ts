import type { StoredMessage } from '@nodosum/kernel'
import { familyKeyIn } from '@nodosum/kernel/internal'
import type { DeliveryFailure, Envelope, OutboxDependencies } from '../ports.ts'
import { groupLimitOf } from '../records/group-limit.ts'
import { finishedStatus, jobOf } from '../records/job-status.ts'
import { outcomeRecord } from '../records/kept-job.ts'
import { afterPostponement, withStart } from '../records/run-history.ts'
import type { JobFeatures } from '../records/stored-call.ts'
import type { PostponedJobs } from '../stats/postponed-jobs.ts'
import { AttemptStarts } from './attempt-starts.ts'
import { type Claim, isAttempt } from './claim-queue.ts'
import { ClaimedChildren } from './claimed-children.ts'
import type { Completer, CompleterDependencies } from './completer.ts'
import { done, type Ending } from './ending.ts'
import type { KeptAttempt, Recorder } from './recorder.ts'
import { Rescuer } from './rescuer.ts'
import {
  affordsCrash,
  attemptsLeft,
  isInDoubt,
  markInDoubt,
  unknownOutcome,
  withoutDoubt,
} from './retry-policy.ts'
import { type HeldAttempt, RunningAttempts } from './running-attempts.ts'
import type { FoundAttempt } from './workers.ts'

interface ExecutorDependencies<Call extends Envelope>
  extends CompleterDependencies<Call>,
    Pick<OutboxDependencies<Call>, 'deliver'> {
  readonly completer: Completer<Call>
  readonly recorder: Recorder
  readonly postponed: Pick<PostponedJobs, 'add'>
  readonly processId: string
}

/** Whether an attempt whose handler may have run is used up. */
const counted = { mayHaveRun: true, isExcused: false } as const
const excused = { mayHaveRun: true, isExcused: true } as const

/** The endings that count toward the run time of an application's jobs. */
const timedEndings: ReadonlySet<Ending['kind']> = new Set(['done', 'failed', 'returned', 'unknown'])

const resultNotReceived: Omit<DeliveryFailure, 'atMs'> = {
  code: unknownOutcome,
  message: 'the node that had claimed the job closed before the result arrived',
  ...excused,
}

/** Runs the attempt of a claimed job, or puts the job back if it cannot start. */
export class Executor<Call extends Envelope> {
  readonly running: RunningAttempts = new RunningAttempts()
  readonly starts: AttemptStarts
  /** The writes that put claimed jobs back. */
  readonly returning: Set<Promise<void>> = new Set()
  readonly #dependencies: ExecutorDependencies<Call>
  readonly #rescuer: Rescuer<Call>
  /** Null with a local store. */
  readonly #children: ClaimedChildren | null
  /** Consecutive jobs mostly have the same envelope (benchmark `sqlite-jobs`). */
  #parsed: { readonly envelope: string; readonly call: Call | null } | null = null

  constructor(dependencies: ExecutorDependencies<Call>) {
    this.#dependencies = dependencies
    this.starts = new AttemptStarts(this.running, dependencies)
    this.#rescuer = new Rescuer({ ...dependencies, starts: this.starts, running: this.running })
    const {
      store: { shared },
      completer,
    } = dependencies
    const callOf = completer.callOf.bind(completer)
    this.#children = shared && new ClaimedChildren({ ...dependencies, shared, callOf })
  }

  /** Resolves when the message is settled. Never rejects. */
  dispatch(message: StoredMessage, claim: Claim): Promise<void> {
    const [key, settled] = [familyKeyIn(message.id), this.#dispatch(message, claim)]
    return (key && this.#children?.hold(key, settled)) || settled
  }

  /** @param isWanted whether the job's ancestors are still there, if they have been looked up */
  #dispatch(message: StoredMessage, claim: Claim, isWanted?: boolean): Promise<void> {
    const { state, lease, poller, completer, deliver } = this.#dependencies
    let work: Promise<unknown>
    try {
      const { envelope, application, attempts } = message
      if (this.#parsed?.envelope !== envelope)
        this.#parsed = { envelope, call: completer.callOf(message) }
      const { call } = this.#parsed
      if (call === null) {
        claim.slot?.release()
        return completer.deadLetterMalformed(message).catch(state.reportError)
      }
      // A claim counts toward its group's rate, so such a job must neither wait for a slot nor go back.
      if (message.hasGroupRate || !affordsCrash(message.failures, attempts - 1, call))
        poller.claimer(application).forbidPrefetch(claim.route.text)
      if (this.#mayStart(message, call, claim)) {
        const wanted = isWanted ?? this.#children?.isWanted(call) ?? true
        if (wanted instanceof Promise)
          return lease.renewDuring(message, wanted).then((is) => this.#dispatch(message, claim, is))
        if (!wanted) {
          claim.slot?.release()
          return this.#cancelOrphan(message, call).catch(state.reportError)
        }
        const start = (): Promise<unknown> => deliver(message, call, claim.slot)
        return this.#run(message, call, claim, start).catch(state.reportError)
      }
      work =
        claim.route.state === 'lost'
          ? this.#rescuer.rescue(message, call, (found, started) =>
              this.#run(message, started, claim, () => found.attach(), found),
            )
          : this.#putBack(message, call, claim)
    } catch (error) {
      // The message stays claimed until a restart or the end of its lease.
      work = Promise.reject(error as Error)
    }
    claim.slot?.release()
    const settled: Promise<void> = work
      .catch(state.reportError)
      .then(() => void this.returning.delete(settled))
    if (claim.route.state !== 'lost') this.returning.add(settled)
    return settled
  }

  /** Gives up the claims on the running attempts. Their workers continue, and report to the next claimant. */
  async abandonRunning(): Promise<void> {
    const failure = { ...resultNotReceived, atMs: this.#dependencies.nowMs() }
    await Promise.all(
      this.running.all.map((attempt) => {
        attempt.isGivenUp = true
        return this.#rescuer.abandon(attempt.message, this.startedCall(attempt), failure)
      }),
    )
  }

  /** Returns the envelope of an attempt's job, with the start of its first run. */
  startedCall(
    { message, startedMs }: { readonly message: StoredMessage; readonly startedMs: number },
    call: Call = this.#dependencies.completer.callOf(message) as Call,
  ): Call {
    const { scheduler } = this.#dependencies
    return withStart(call, Math.floor(scheduler.wallMs() - scheduler.nowMs() + startedMs))
  }

  #mayStart(message: StoredMessage, call: Call, { route, mode }: Claim): boolean {
    const { nowMs, completer, workers, store } = this.#dependencies
    const atMs = nowMs()
    if (mode !== 'start' || atMs < earliestMs(message, call) || atMs >= message.expiresMs)
      return false
    // After its lease, another node may have rescued the job, and a caller may have cancelled it.
    if (atMs >= message.dueMs) return false
    // The row lacks a limit of its envelope, as after a handoff, or if an earlier release has written it. The way back adds that.
    const mayLackLimit = message.groupKey === undefined || (call.groupRate && !message.hasGroupRate)
    if (mayLackLimit && groupLimitOf(call) && store.shared !== null) return false
    if (
      attemptsLeft(message.failures, message.attempts - 1, call) <= 0 ||
      workers.isPaused?.(message.application, call)
    )
      return false
    return completer.routeOf(message, call, message.attempts - 1, route.text) === route.text
  }

  async #run(
    message: StoredMessage,
    call: Call,
    { slot }: Claim,
    start: () => Promise<unknown>,
    found?: FoundAttempt,
  ): Promise<void> {
    const { state, lease, recorder, scheduler, endingOf } = this.#dependencies
    const totals = state.jobs.of(message.application)
    const startedMs = scheduler.nowMs()
    const attempt = this.running.add(message, slot, startedMs)
    this.starts.started()
    const kept = call.features?.keepMs ? recorder.begin(message, call, slot?.worker) : null
    let ending: Ending = done
    try {
      await lease.renewDuring(message, start())
    } catch (error) {
      ending = endingOf(error)
    }
    this.running.remove(attempt)
    slot?.release()
    const isElsewhere = attempt.isGivenUp && lease.isShared
    if (kept !== null && (isElsewhere || ending.kind !== 'done')) recorder.failed(kept)
    if (isElsewhere) return
    if (timedEndings.has(ending.kind)) totals.runMs.add(scheduler.nowMs() - startedMs)
    await this.#settle(attempt, call, ending, kept)
    // The next run has the same number. If it crashes elsewhere, this worker must not answer for it with this ending.
    if (ending.kind === 'postponed') (found ?? slot)?.settled?.()
  }

  /** Turns the ending of an attempt into the job's next state. */
  #settle(
    attempt: HeldAttempt,
    call: Call,
    ending: Ending,
    kept: KeptAttempt | null,
  ): Promise<void> {
    switch (ending.kind) {
      case 'done':
        return this.#complete(attempt, call, kept)
      case 'postponed':
        return this.#postpone(attempt, call, ending)
      case 'stopped':
        return this.#discardStopped(attempt.message, call)
      case 'failed': {
        const { error, isPermanent, retryAfterMs } = ending
        return this.#fail(attempt, call, { ...error, ...counted, isPermanent, retryAfterMs })
      }
      case 'refused': {
        const { error, isOrderly: isExcused, needsOtherNode, retryAfterMs } = ending
        const terms = { mayHaveRun: false, isExcused, needsOtherNode, retryAfterMs }
        return this.#fail(attempt, call, { ...error, ...terms })
      }
      case 'returned': {
        const failure = { ...ending.error, ...excused, retryAfterMs: ending.retryAfterMs }
        // The handler of a worker that shuts down may still be running.
        return ending.why === 'shutdown'
          ? this.#leaveInDoubt(attempt, call, failure)
          : this.#fail(attempt, call, failure)
      }
      case 'unknown':
        return this.#leaveInDoubt(attempt, call, {
          ...ending.error,
          ...(ending.isOrderly ? excused : counted),
        })
    }
  }

  async #complete(attempt: HeldAttempt, call: Call, kept: KeptAttempt | null): Promise<void> {
    const { state, lease, completer, recorder, nowMs } = this.#dependencies
    const { message, startedMs } = attempt
    const totals = state.jobs.of(message.application)
    state.counters.delivered += 1
    totals.completed += 1
    totals.failedInARow = 0
    state.activity.completed(message, call, startedMs)
    const finishedMs = nowMs()
    if (call.features?.schedule) {
      const firstMs = Number(this.startedCall(attempt, call).runHistory?.firstStartedMs)
      const durationMs = Math.max(0, finishedMs - firstMs)
      const end = { state: 'completed', finishedMs, durationMs } as const
      await lease.renewDuring(message, completer.endRun(message, call, end))
    }
    if (kept === null) return void (await completer.ack(message, call))
    const outcome = await lease.renewDuring(message, recorder.completed(kept, finishedMs))
    if (outcome === null)
      return await this.#rescuer.abandon(message, this.startedCall(attempt, call), {
        ...resultNotReceived,
        atMs: nowMs(),
      })
    // If the job was stopped meanwhile, the store has its true outcome.
    completer.ended(message, call, (await completer.ack(message, call)) ? outcome : undefined)
  }

  async #cancelOrphan(message: StoredMessage, call: Call): Promise<void> {
    const { store, state, self, nowMs } = this.#dependencies
    const stored = {
      ...message,
      attempts: message.attempts - 1,
      payloadBytes: message.payload.length,
    }
    const job = jobOf({ ...stored, state: 'waiting', runAtMs: 0 }, call, self)
    const status = finishedStatus(job, call.features as JobFeatures, 'cancelled', nowMs())
    await state.persist(() =>
      store.records.write(outcomeRecord(status, call, message.payload), false),
    )
    await this.#discardStopped(message, call)
  }

  async #discardStopped(message: StoredMessage, call: Call): Promise<void> {
    const { completer } = this.#dependencies
    await completer.ack(message, call)
    completer.ended(message, call)
  }

  /** Retries the job, or dead-letters it. */
  #fail(attempt: HeldAttempt, call: Call, failure: Omit<DeliveryFailure, 'atMs'>): Promise<void> {
    const { state, completer, nowMs } = this.#dependencies
    const next = failure.mayHaveRun ? this.startedCall(attempt, call) : call
    state.counters.failed += 1
    return completer.fail(
      attempt.message,
      next,
      { ...failure, atMs: nowMs() },
      attempt.slot?.worker,
    )
  }

  /** The job's next claimant looks for the attempt before it starts another. */
  async #leaveInDoubt(
    attempt: HeldAttempt,
    call: Call,
    failure: Omit<DeliveryFailure, 'atMs'>,
  ): Promise<void> {
    const { state, nowMs } = this.#dependencies
    state.counters.failed += 1
    // The node that has taken the claim has already recorded the crash.
    if (attempt.isClaimLost) return
    const started = this.startedCall(attempt, call)
    await this.#rescuer.abandon(attempt.message, started, { ...failure, atMs: nowMs() })
  }

  async #postpone(
    attempt: HeldAttempt,
    given: Call,
    { why, delayMs, run }: Ending & { readonly kind: 'postponed' },
  ): Promise<void> {
    const { completer, postponed, nowMs } = this.#dependencies
    const [{ message }, atMs] = [attempt, nowMs()]
    const call = run ? this.startedCall(attempt, given) : given
    const runHistory = call.runHistory && afterPostponement(call.runHistory, run ?? {}, atMs)
    const awaitsChildren = run?.awaitsChildren
    const next = { ...call, runHistory: runHistory && { ...runHistory, awaitsChildren } }
    // An attempt that continues on another worker keeps its place in the queue.
    if (why !== 'requested') await completer.postpone(message, next, delayMs, why === 'key-busy')
    else {
      // Its handler has ended the run, so no worker can still be running the job.
      const asleep = { ...message, failures: withoutDoubt(message.failures) }
      const isPause =
        run?.pausesGroup === true && (await completer.pauseGroup(message, call, delayMs))
      if (!(await completer.postponeUnlessReplaced(asleep, next, delayMs, isPause))) return
    }
    // A job that has made progress may sleep for as long as it likes.
    if (run?.expectedDurationMs !== undefined && runHistory === call.runHistory)
      postponed.add(message, call, run.expectedDurationMs, atMs + delayMs)
  }

  /** Handles a message that cannot start now. */
  async #putBack(message: StoredMessage, call: Call, claim: Claim): Promise<void> {
    const { workers, completer, poller, nowMs } = this.#dependencies
    const { application, failures, expiresMs } = message
    const attempts = message.attempts - Number(isAttempt(claim.mode))
    const dueMs = earliestMs(message, call)
    if (nowMs() < dueMs) {
      // Attempts without a failure stem from a process that exited while it was handing the message off.
      const wasHandedOff = attempts > 0 && failures.every(({ code }) => code === unknownOutcome)
      const history = wasHandedOff
        ? { attempts: attempts - 1, failures: markInDoubt(failures, nowMs()) }
        : { attempts }
      return await completer.requeue(message, call, { to: 'queued', dueMs, ...history })
    }
    const mayBeRunning = claim.route.state === 'unrouted' && isInDoubt(failures)
    if (mayBeRunning && (await this.#rescuer.findHandedOff(message, call))) return
    const diedMs = nowMs()
    if (claim.mode === 'start' && workers.isSetAside?.(application, call))
      poller.claimer(application).sweep(claim.route.text)
    if (diedMs < expiresMs && attemptsLeft(failures, attempts, call) > 0)
      return await completer.requeue(message, call, { to: 'queued', attempts })
    if (diedMs >= expiresMs && workers.isDormant?.(completer.routeOf(message, call, attempts)))
      return await completer.discard(message)
    // The attempts are used up only if a process exited before recording their outcome.
    const reason = diedMs < expiresMs ? unknownOutcome : 'ERR_NODOSUM_EXPIRED'
    const unclaimed = {
      atMs: diedMs,
      code: reason,
      message: 'no worker started the job before it expired',
    }
    const isUnexplained = failures.length === 0 && reason !== unknownOutcome
    await completer.deadLetter(message, {
      kind: 'dead',
      diedMs,
      reason,
      failures: isUnexplained ? [unclaimed] : failures,
    })
  }
}

export function earliestMs({ runAtMs }: StoredMessage, { notBeforeMs = 0 }: Envelope): number {
  return runAtMs ?? notBeforeMs
}
