import type { StoredMessage, TableSizes } from '@nodosum/kernel'
import type { DeliveryFailure, Envelope, OutboxDependencies } from '../ports.ts'
import { type Claim, singleQueue } from './claimer.ts'
import { JobOffers } from './job-offers.ts'
import type { Lease } from './lease.ts'
import type { OutboxState } from './outbox-state.ts'
import type { Poller } from './poller.ts'
import { afterFailure, isInDoubt, markInDoubt, unknownOutcome } from './retry-policy.ts'
import { RunningAttempts } from './running-attempts.ts'
import type { Settler } from './settler.ts'
import type { Workers } from './workers.ts'

/** The delay before workers are asked again for an attempt with an unknown outcome. */
const locateDelayMs = 200
/** Each delivery that reached no handler delays the next claim, so that a backlog does not spin. */
const pausePerFailureMs = 1
/** The pause in claims after a job is offered to other nodes: more than their poll interval. */
const offerPauseMs = 750

interface DispatcherDependencies<Call extends Envelope>
  extends Pick<
    OutboxDependencies<Call>,
    'options' | 'scheduler' | 'random' | 'deliver' | 'classifyError'
  > {
  readonly state: OutboxState
  readonly lease: Lease
  readonly poller: Poller
  readonly settler: Settler<Call>
  readonly workers: Workers<Call>
  nowMs(): number
}

/** Decides what happens to a claimed message: it is delivered, rerouted, recovered or dead-lettered. */
export class Dispatcher<Call extends Envelope> {
  readonly running: RunningAttempts = new RunningAttempts()
  readonly #dependencies: DispatcherDependencies<Call>
  readonly #offers = new JobOffers()
  readonly #startedMs: number
  /** Consecutive jobs mostly have the same envelope (benchmark `sqlite-jobs`). */
  #parsed: { readonly envelope: string; readonly call: Call | null } | null = null

  constructor(dependencies: DispatcherDependencies<Call>) {
    this.#dependencies = dependencies
    this.#startedMs = dependencies.nowMs()
  }

  /** Resolves when the message is settled. Never rejects. */
  dispatch(message: StoredMessage, claim: Claim): Promise<void> {
    const { state, poller, settler, deliver } = this.#dependencies
    let work: Promise<unknown>
    try {
      const { envelope, application, attempts } = message
      if (this.#parsed?.envelope !== envelope)
        this.#parsed = { envelope, call: settler.callOf(message) }
      const { call } = this.#parsed
      if (call === null) {
        claim.slot?.release()
        return settler.deadLetterMalformed(message).catch(state.reportError)
      }
      if (attempts >= call.deliveriesMax) poller.claimer(application).forbidPrefetch(claim.route)
      if (this.#mayStart(message, call, claim)) {
        const run = this.#run(message, call, claim, () => deliver(message, call, claim.slot))
        return run.catch(state.reportError)
      }
      work =
        claim.route === 'lost'
          ? this.#recover(message, call, claim)
          : this.#putBack(message, call, claim)
    } catch (error) {
      // The message stays claimed until a restart or the end of its lease.
      work = Promise.reject(error as Error)
    }
    claim.slot?.release()
    return work.then(() => undefined, state.reportError)
  }

  countTables(tables: TableSizes): void {
    this.#offers.countTables(tables)
  }

  #mayStart(message: StoredMessage, call: Call, { route, isAttempt, lacksSlot }: Claim): boolean {
    const { nowMs, settler } = this.#dependencies
    const atMs = nowMs()
    if (!isAttempt || lacksSlot || atMs < earliestMs(message, call) || atMs >= message.expiresMs)
      return false
    if (message.attempts > call.deliveriesMax) return false
    return settler.routeOf(message, call, message.attempts - 1, route) === route
  }

  async #run(
    message: StoredMessage,
    call: Call,
    { route, slot }: Claim,
    start: () => Promise<unknown>,
  ): Promise<void> {
    const { state, lease, settler, scheduler, nowMs, classifyError } = this.#dependencies
    const totals = state.jobs.of(message.application)
    const startedMs = scheduler.nowMs()
    let failure: DeliveryFailure | null = null
    const attempt = this.running.add(message, slot)
    try {
      await lease.renewDuring(message, start())
    } catch (error) {
      failure = { ...classifyError(error), atMs: nowMs() }
    }
    this.running.remove(attempt)
    slot?.release()
    if (failure?.mayHaveRun !== false) totals.runMs.add(scheduler.nowMs() - startedMs)
    if (failure === null) {
      state.counters.delivered += 1
      totals.completed += 1
      totals.failedInARow = 0
      state.activity.completed(message, call, startedMs)
      return void (await settler.ack(message, call))
    }
    state.counters.failed += 1
    if (failure.code !== unknownOutcome || route === singleQueue.route)
      return this.#failed(message, call, failure)
    // The worker may still be running the job. The next claimant checks that.
    const failures = markInDoubt(message.failures, failure.atMs, failure.message)
    if (failure.isExcused)
      await settler.requeue({ ...message, failures }, call, message.attempts - 1, 0, 'unrouted')
    else
      await settler.requeue({ ...message, failures }, call, message.attempts, nowMs() + 1, 'lost')
  }

  /** Handles a job whose claim has lapsed. A worker that is still running it keeps it. */
  async #recover(message: StoredMessage, call: Call, claim: Claim): Promise<void> {
    const { workers, settler, nowMs } = this.#dependencies
    for (const { message: running } of this.running.all) {
      if (running.id === message.id && running.position === message.position) return
    }
    const located = await workers.locate(message)
    if (located === 'held') return
    if (located === 'unknown') {
      return await settler.requeue(message, call, message.attempts, nowMs() + locateDelayMs, 'lost')
    }
    if (located !== 'gone') return await this.#run(message, call, claim, () => located.attach())
    const noted = isInDoubt(message.failures) ? message.failures.at(-1) : undefined
    await this.#failed(
      { ...message, failures: message.failures.filter((one) => one !== noted) },
      call,
      {
        atMs: nowMs(),
        code: unknownOutcome,
        message: noted?.message ?? 'the process exited during the attempt',
        ...{ isCrash: true, mayHaveRun: true, isExcused: false },
      },
    )
  }

  /** Handles a message that cannot start now. */
  async #putBack(message: StoredMessage, call: Call, claim: Claim): Promise<void> {
    const { workers, settler, poller, nowMs } = this.#dependencies
    const { application, failures, expiresMs } = message
    const attempts = message.attempts - Number(claim.isAttempt)
    const dueMs = earliestMs(message, call)
    if (nowMs() < dueMs) {
      // Attempts without a failure stem from a process that exited while it was handing the message off.
      if (attempts === 0 || failures.some(({ code }) => code !== unknownOutcome)) {
        return await settler.requeue(message, call, attempts, dueMs)
      }
      return await settler.requeue(
        { ...message, failures: markInDoubt(failures, nowMs()) },
        call,
        attempts - 1,
        dueMs,
      )
    }
    if (claim.route === 'unrouted' && isInDoubt(failures)) {
      const located = await workers.locate({ ...message, attempts: attempts + 1 })
      if (located === 'unknown' || located === 'held') {
        return await settler.requeue(message, call, attempts, nowMs() + locateDelayMs, 'unrouted')
      }
      if (located !== 'gone') return await settler.requeue(message, call, attempts + 1, 0, 'lost')
    }
    const diedMs = nowMs()
    if (claim.isAttempt && !claim.lacksSlot && workers.isSetAside?.(application, call))
      poller.claimer(application).sweep(claim.route)
    if (diedMs < expiresMs && attempts < call.deliveriesMax)
      return await settler.requeue(message, call, attempts, 0)
    // The attempts are used up only if a process exited before recording their outcome.
    const reason = diedMs < expiresMs ? unknownOutcome : 'ERR_NODOSUM_EXPIRED'
    const unclaimed = {
      atMs: diedMs,
      code: reason,
      message: 'no worker started the job before it expired',
    }
    const isUnexplained = failures.length === 0 && reason !== unknownOutcome
    await settler.deadLetter(message, {
      kind: 'dead',
      diedMs,
      reason,
      failures: isUnexplained ? [unclaimed] : failures,
    })
  }

  async #failed(
    message: StoredMessage,
    call: Call,
    { needsOtherNode, ...failure }: DeliveryFailure,
  ): Promise<void> {
    const { state, poller, settler, workers, options, random } = this.#dependencies
    const { deliveriesMax, notBeforeMs = 0, redeliveryMinMs: waitMinMs } = call
    const waitMaxMs = call.redeliveryMaxMs ?? Math.max(options.redeliveryMaxMs, waitMinMs ?? 0)
    const sinceMs = Math.max(message.acceptedMs, notBeforeMs, this.#startedMs)
    const next = afterFailure(
      message,
      failure,
      { deliveriesMax, waitMinMs, waitMaxMs },
      sinceMs,
      random,
    )
    if (!needsOtherNode) state.activity.failed(message, call, failure)
    if (next.kind === 'dead') return await settler.deadLetter(message, next)
    if (needsOtherNode && this.#offers.offer(message.id, next.attempts, failure.atMs)) {
      poller.claimer(message.application).pause(offerPauseMs)
      return await settler.requeue({ ...message, failures: next.failures }, call, next.attempts, 0)
    }
    // Its new queue excludes the worker that has rejected it, so the others can take it at once.
    const isSetAside =
      failure.code === 'ERR_NODOSUM_NO_HANDLER' &&
      !needsOtherNode &&
      workers.isSetAside?.(message.application, call) === true
    if (failure.mayHaveRun) state.jobs.retried(message.application, next.attempts)
    else if (!isSetAside) poller.claimer(message.application).pause(pausePerFailureMs)
    const dueMs = isSetAside ? 0 : next.dueMs
    await settler.requeue({ ...message, failures: next.failures }, call, next.attempts, dueMs)
  }
}

export function earliestMs({ runAtMs }: StoredMessage, { notBeforeMs = 0 }: Envelope): number {
  return runAtMs ?? notBeforeMs
}
