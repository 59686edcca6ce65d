import type { StoredMessage } from '@nodosum/kernel'
import type { DeliveryFailure, Envelope, OutboxDependencies } from '../ports.ts'
import { afterPostponement, withStart } from '../records/run-history.ts'
import type { PostponedJobs } from '../stats/postponed-jobs.ts'
import { AttemptStarts } from './attempt-starts.ts'
import type { Claim } from './claimer.ts'
import type { Completer, CompleterDependencies } from './completer.ts'
import type { Queues } from './queues.ts'
import type { Recorder } from './recorder.ts'
import { Rescuer } from './rescuer.ts'
import {
  affordsCrash,
  attemptsLeft,
  isInDoubt,
  markInDoubt,
  unknownOutcome,
} from './retry-policy.ts'
import { RunningAttempts } from './running-attempts.ts'

interface ExecutorDependencies<Call extends Envelope>
  extends Pick<OutboxDependencies<Call>, 'store' | 'scheduler' | 'deliver' | 'classifyError'>,
    Pick<CompleterDependencies<Call>, 'state' | 'lease' | 'poller' | 'workers' | 'nowMs'> {
  readonly queues: Queues
  readonly completer: Completer<Call>
  readonly recorder: Recorder
  readonly postponed: Pick<PostponedJobs, 'add'>
  readonly processId: string
}

const resultNotReceived: Omit<DeliveryFailure, 'atMs'> = {
  code: unknownOutcome,
  message: 'the node that had claimed the job closed before the result arrived',
  mayHaveRun: true,
  isExcused: true,
}

/** Runs the attempt of a claimed job, or puts the job back if it cannot start. */
export class Executor<Call extends Envelope> {
  readonly running: RunningAttempts = new RunningAttempts()
  readonly starts: AttemptStarts
  /** The writes that put claimed jobs back. */
  readonly returning: Set<Promise<void>> = new Set()
  readonly #dependencies: ExecutorDependencies<Call>
  readonly #rescuer: Rescuer<Call>
  /** Consecutive jobs mostly have the same envelope (benchmark `sqlite-jobs`). */
  #parsed: { readonly envelope: string; readonly call: Call | null } | null = null

  constructor(dependencies: ExecutorDependencies<Call>) {
    this.#dependencies = dependencies
    this.starts = new AttemptStarts(this.running, dependencies)
    this.#rescuer = new Rescuer({ ...dependencies, starts: this.starts, running: this.running })
  }

  /** Resolves when the message is settled. Never rejects. */
  dispatch(message: StoredMessage, claim: Claim): Promise<void> {
    const { state, poller, completer, deliver } = this.#dependencies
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
      if (!affordsCrash(message.failures, attempts - 1, call))
        poller.claimer(application).forbidPrefetch(claim.route.text)
      if (this.#mayStart(message, call, claim)) {
        const start = (): Promise<unknown> => deliver(message, call, claim.slot)
        return this.#run(message, call, claim, start).catch(state.reportError)
      }
      work =
        claim.route.state === 'lost'
          ? this.#rescuer.rescue(message, call, (attach, started) =>
              this.#run(message, started, claim, attach),
            )
          : this.#putBack(message, call, claim)
    } catch (error) {
      // The message stays claimed until a restart or the end of its lease.
      work = Promise.reject(error as Error)
    }
    claim.slot?.release()
    const done: Promise<void> = work
      .catch(state.reportError)
      .then(() => void this.returning.delete(done))
    if (claim.route.state !== 'lost') this.returning.add(done)
    return done
  }

  /** Gives up the claims on the running attempts. Their workers continue, and report to the next claimant. */
  async abandonRunning(): Promise<void> {
    const { nowMs } = this.#dependencies
    const failure = { ...resultNotReceived, atMs: nowMs() }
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

  #mayStart(message: StoredMessage, call: Call, { route, isAttempt, lacksSlot }: Claim): boolean {
    const { nowMs, completer, workers } = this.#dependencies
    const atMs = nowMs()
    if (!isAttempt || lacksSlot || atMs < earliestMs(message, call) || atMs >= message.expiresMs)
      return false
    // After its lease, another node may have rescued the job, and a caller may have cancelled it.
    if (atMs >= message.dueMs) return false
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
  ): Promise<void> {
    const { state, lease, completer, recorder, scheduler, nowMs, classifyError } =
      this.#dependencies
    const totals = state.jobs.of(message.application)
    const startedMs = scheduler.nowMs()
    let failure: DeliveryFailure | null = null
    const attempt = this.running.add(message, slot, startedMs)
    this.starts.started()
    const kept = call.features?.keepMs ? recorder.begin(message, call, slot?.worker) : null
    try {
      await lease.renewDuring(message, start())
    } catch (error) {
      failure = { ...classifyError(error), atMs: nowMs() }
    }
    this.running.remove(attempt)
    slot?.release()
    if (attempt.isGivenUp && lease.isShared)
      return kept === null ? undefined : recorder.failed(kept)
    if (failure?.mayHaveRun !== false) totals.runMs.add(scheduler.nowMs() - startedMs)
    if (failure === null) {
      state.counters.delivered += 1
      totals.completed += 1
      totals.failedInARow = 0
      state.activity.completed(message, call, startedMs)
      if (call.features?.schedule) {
        const firstMs = Number(this.startedCall(attempt, call).runHistory?.firstStartedMs)
        const durationMs = Math.max(0, nowMs() - firstMs)
        const end = { state: 'completed', finishedMs: nowMs(), durationMs } as const
        await lease.renewDuring(message, completer.endRun(message, call, end))
      }
      if (kept === null) return void (await completer.ack(message, call))
      const outcome = await lease.renewDuring(message, recorder.completed(kept))
      if (outcome === null)
        return await this.#rescuer.abandon(message, this.startedCall(attempt, call), {
          ...resultNotReceived,
          atMs: nowMs(),
        })
      // If the job was stopped meanwhile, the store has its true outcome.
      return completer.ended(
        message,
        call,
        (await completer.ack(message, call)) ? outcome : undefined,
      )
    }
    if (kept !== null) recorder.failed(kept)
    const next = failure.mayHaveRun || failure.postponedRun ? this.startedCall(attempt, call) : call
    if (failure.interruption === 'postponed') return await this.#postpone(message, next, failure)
    if (failure.interruption === 'stopped') {
      await completer.ack(message, call)
      return completer.ended(message, call)
    }
    state.counters.failed += 1
    const isLost = failure.code === unknownOutcome && this.#dependencies.queues.only === null
    // The node that has taken the claim has already recorded the crash.
    if (isLost && attempt.isClaimLost) return
    await (isLost
      ? this.#rescuer.abandon(message, next, failure)
      : completer.fail(message, next, failure, slot?.worker))
  }

  async #postpone(message: StoredMessage, call: Call, failure: DeliveryFailure): Promise<void> {
    const { completer, postponed } = this.#dependencies
    const { atMs, retryAfterMs = 0, postponedRun: run = {} } = failure
    const runHistory = call.runHistory && afterPostponement(call.runHistory, run, atMs)
    const next = { ...call, runHistory }
    // A run that has started and has not asked for the postponement is being moved by a drain.
    if (!run.isRequested)
      await completer.postpone(message, next, retryAfterMs, failure.postponedRun === undefined)
    else if (!(await completer.postponeUnlessReplaced(message, next, retryAfterMs))) return
    // A job that has made progress may sleep for as long as it likes.
    if (run.expectedDurationMs !== undefined && runHistory === call.runHistory)
      postponed.add(message, call, run.expectedDurationMs, atMs + retryAfterMs)
  }

  /** Handles a message that cannot start now. */
  async #putBack(message: StoredMessage, call: Call, claim: Claim): Promise<void> {
    const { workers, completer, poller, nowMs } = this.#dependencies
    const { application, failures, expiresMs } = message
    const attempts = message.attempts - Number(claim.isAttempt)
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
    if (claim.isAttempt && !claim.lacksSlot && workers.isSetAside?.(application, call))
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
