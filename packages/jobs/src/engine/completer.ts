import {
  isNodosumError,
  NodosumError,
  type RunEnd,
  type Settlement,
  type StoredJob,
  type StoredMessage,
} from '@nodosum/kernel'
import { JobOffers, sleep } from '@nodosum/kernel/internal'
import type { DeliveryFailure, Envelope, OutboxDependencies } from '../ports.ts'
import { expiryRecord, ownRetentionMs } from '../records/dead-letter-expiry.ts'
import { groupLimitOf } from '../records/group-limit.ts'
import { uniqueKeyIn } from '../records/job-ids.ts'
import type { EncodedStatus } from '../records/job-status.ts'
import { reportReplaced } from '../records/replaced-job.ts'
import type { QueueOfLetter } from '../records/revive-letters.ts'
import { updatedEnvelope } from '../records/run-history.ts'
import { runOf } from '../records/stored-schedule.ts'
import type { Requeue } from './job-state.ts'
import type { Lease } from './lease.ts'
import type { OutboxState } from './outbox-state.ts'
import type { Poller } from './poller.ts'
import { afterFailure, isInDoubt, isolationOf, rejectersOf } from './retry-policy.ts'
import type { Workers } from './workers.ts'

/** This much of each postponement counts towards the job's expiry. */
const shortPostponementMs = 5_000
/** Each delivery that reached no handler delays the next claim, so that a backlog does not spin. */
const pausePerFailureMs = 1
/** The pause in claims after a job is offered to other nodes: more than their poll interval. */
const offerPauseMs = 750
/** After this many deaths in a row, the rest of a backlog is likely to die too. */
const dyingStreak = 100
/** Its deaths then wait this long for each other, because a write costs much the same for a few as for many. */
const deathsHeldMs = 20

const acked: Settlement = { kind: 'delivered' }
const ackedInBacklog: Settlement = { kind: 'delivered', precedesClaim: true }

export interface CompleterDependencies<Call> extends Omit<OutboxDependencies<Call>, 'deliver'> {
  readonly state: OutboxState
  readonly lease: Lease
  readonly poller: Poller
  readonly workers: Workers<Call>
  nowMs(): number
}

/** Ends claims: completes, retries or dead-letters a job, and repeats the write until it succeeds. */
export class Completer<Call extends Envelope> {
  readonly offers: JobOffers = new JobOffers()
  readonly #dependencies: CompleterDependencies<Call>
  readonly #startedMs: number
  #deathsInARow = 0
  #moreDeaths: Promise<void> | null = null

  constructor(dependencies: CompleterDependencies<Call>) {
    this.#dependencies = dependencies
    this.#startedMs = dependencies.nowMs()
    dependencies.store.shared?.watchReplaced(this.#replaced)
  }

  readonly #replaced = (job: StoredJob): Promise<void> =>
    reportReplaced(job, this.callOf(job), this.#dependencies).catch(
      this.#dependencies.state.reportError,
    )

  /** Returns null if the envelope is malformed. End the claim with `deadLetterMalformed` then. */
  callOf({ envelope }: Pick<StoredMessage, 'envelope'>): Call | null {
    const { parseEnvelope = parseObject } = this.#dependencies
    return parseEnvelope(envelope) as Call | null
  }

  /** Returns the route of a job's next attempt. @param route its current route */
  routeOf(
    { id, application, failures }: Pick<StoredMessage, 'id' | 'application' | 'failures'>,
    call: Call,
    attempts: number,
    route = '',
  ): string {
    const { workers } = this.#dependencies
    const isolation = isolationOf(failures, attempts, call.deliveriesMax, call.crashesMax)
    const except = rejectersOf(failures)
    return workers.routeOf({ id, application, attempts, route, except }, call, isolation)
  }

  /** A replayed job goes straight to its queue, unless it has to find its place in a key or group, or may still be running. */
  readonly queueOfLetter: QueueOfLetter = (letter) => {
    const call = this.callOf(letter)
    if (call === null || call.orderingKey !== undefined || groupLimitOf(call)) return undefined
    if (isInDoubt(letter.failures)) return undefined
    return { route: this.routeOf(letter, call, 0), priority: call.priority ?? 0 }
  }

  /** Resolves with false if the job was already gone. */
  ack(message: StoredMessage, call?: Call): Promise<boolean> {
    const { lease, poller } = this.#dependencies
    this.#deathsInARow = 0
    // The next job of a key or group waits for this ack, so it must not wait for a claim.
    const isFree = call?.orderingKey === undefined && message.groupKey === undefined
    const isInBacklog = isFree && lease.isShared && poller.claimer(message.application).hasBacklog
    return this.#settle(message, isInBacklog ? ackedInBacklog : acked)
  }

  /** Retries or dead-letters a job after a failed attempt, as `afterFailure` decides. */
  async fail(
    message: StoredMessage,
    call: Call,
    { needsOtherNode, ...failure }: DeliveryFailure,
    worker?: string,
  ): Promise<void> {
    const { state, poller, workers, options, random } = this.#dependencies
    const rejection =
      worker === undefined || needsOtherNode
        ? undefined
        : workers.afterRejection?.(message, call, failure, worker)
    const { failures } = rejection ?? message
    if (rejection?.isPassedOn)
      return await this.requeue(message, call, {
        to: 'queued',
        attempts: message.attempts - 1,
        failures,
      })
    const { deliveriesMax, notBeforeMs = 0, redeliveryMinMs: waitMinMs } = call
    const waitMaxMs = call.redeliveryMaxMs ?? Math.max(options.redeliveryMaxMs, waitMinMs ?? 0)
    const sinceMs = Math.max(message.acceptedMs, notBeforeMs, this.#startedMs)
    const next = afterFailure(
      { ...message, failures },
      failure,
      { deliveriesMax, crashesMax: call.crashesMax, waitMinMs, waitMaxMs },
      sinceMs,
      random,
    )
    if (!needsOtherNode) state.activity.failed(message, call, failure)
    const die = (): Promise<void> => {
      const death = { diedMs: failure.atMs, reason: failure.code, failures: next.failures }
      return this.deadLetter(
        message,
        { kind: 'dead', ...death, ...this.#newEnvelope(message, call) },
        call,
      )
    }
    if (next.kind === 'dead') return await die()
    // A job that a crash or a deploy has interrupted keeps its place. It may be half done, so it also
    // finishes before its replacement.
    const goesBehind = next.attempts === message.attempts && !failure.isCrash
    const mayGiveWay = goesBehind && call.features?.id !== undefined
    // The next run of a chain does other work than this one, which must not vanish. The store deletes a job that
    // gives way, so this one becomes a dead letter now if that run would overtake its retry, and otherwise gets the retry.
    const nextRunMs = mayGiveWay ? await this.#nextRunMs(message) : null
    if (nextRunMs !== null && nextRunMs <= Math.max(next.dueMs, this.#dependencies.nowMs()))
      return await die()
    const givesWay = mayGiveWay && nextRunMs === null
    const retry = { to: 'queued', attempts: next.attempts, failures: next.failures } as const
    if (needsOtherNode && this.offers.offer(message.id, next.attempts, failure.atMs)) {
      poller.claimer(message.application).pause(offerPauseMs)
      return await this.requeue(message, call, retry)
    }
    // Its new queue excludes the worker that has rejected it, so the others can take it at once.
    const isSetAside =
      failure.code === 'ERR_NODOSUM_NO_HANDLER' &&
      !needsOtherNode &&
      workers.isSetAside?.(message.application, call) === true
    if (failure.mayHaveRun) state.jobs.retried(message.application, next.attempts)
    else if (!isSetAside) poller.claimer(message.application).pause(pausePerFailureMs)
    const dueMs = isSetAside ? 0 : next.dueMs
    const terms = { ...(goesBehind && { goesBehind }), ...(givesWay && { givesWay }) }
    if ((await this.#requeue(message, call, { ...retry, dueMs, ...terms })) && givesWay)
      await this.#giveWay(message, call, next.attempts)
  }

  /**
   * Runs a job again later, without counting the attempt or recording a failure.
   *
   * @param goesBehind false if a deploy has interrupted the job, which then keeps its place
   * @param mayBeWoken whether a `runNow` during the attempt cancels the delay
   */
  async postpone(
    message: StoredMessage,
    call: Call,
    delayMs: number,
    goesBehind: boolean,
    mayBeWoken = false,
  ): Promise<void> {
    const nowMs = this.#dependencies.nowMs()
    await this.requeue(message, call, {
      to: 'queued',
      attempts: message.attempts - 1,
      dueMs: nowMs + delayMs,
      deferredMs: deferralOf(delayMs),
      goesBehind,
      ...(mayBeWoken && { wokenMs: nowMs }),
    })
  }

  /** Keeps the jobs that share a job's rate from starting. Resolves with false if it has none. */
  async pauseGroup({ application }: StoredMessage, call: Call, forMs: number): Promise<boolean> {
    const { store, state, nowMs } = this.#dependencies
    const { key = '', rate } = groupLimitOf(call) ?? {}
    if (rate === undefined || store.shared === null) return false
    const [{ queues }, group] = [store.shared, { application, key, perMs: rate.perMs }]
    const untilMs = nowMs() + Math.ceil(forMs)
    await state.persist(() => queues.pauseGroup(group, nowMs(), Math.max(0, untilMs - nowMs())))
    return true
  }

  /**
   * Like `postpone`, for a job whose handler has asked for it. The job is deleted instead if it has to give way.
   *
   * @param isPause its group waits for the delay, so the job itself goes back to its place at once
   * @returns whether it is still there
   */
  async postponeUnlessReplaced(
    message: StoredMessage,
    call: Call,
    delayMs: number,
    isPause: boolean,
  ): Promise<boolean> {
    if (await this.#mustGiveWay(message)) {
      const job = {
        ...message,
        attempts: message.attempts - 1,
        payloadBytes: message.payload.length,
      }
      if (await this.ack(message, call))
        await this.#replaced({ ...job, state: 'waiting', runAtMs: 0 })
      this.ended(message, call)
      return false
    }
    const back = { attempts: message.attempts - 1, deferredMs: deferralOf(delayMs) }
    if (isPause) await this.requeue(message, call, { to: 'queued', ...back })
    else await this.postpone(message, call, delayMs, true, true)
    // A replacement that has arrived meanwhile would otherwise wait for the whole delay.
    if (!(await this.#mustGiveWay(message))) return true
    return !(await this.#giveWay(message, call, message.attempts - 1))
  }

  /** Whether a job's replacement is due. A job with a finished step may be half done, so it stays. */
  async #mustGiveWay(message: StoredMessage): Promise<boolean> {
    const { store, state } = this.#dependencies
    const replacement = await this.#replacementOf(message)
    if (replacement === null || replacement.state === 'delayed') return false
    return await state.persist(async () => (await store.shared?.steps(message.id, 1))?.length === 0)
  }

  /** Returns when a job's replacement is due, if the job has enqueued it itself. */
  async #nextRunMs(message: StoredMessage): Promise<number | null> {
    const replacement = await this.#replacementOf(message)
    if (replacement === null || this.callOf(replacement)?.isNextRun !== true) return null
    return replacement.state === 'delayed' ? replacement.runAtMs : 0
  }

  async #replacementOf({ id, position }: StoredMessage): Promise<StoredJob | null> {
    const { store, state, nowMs } = this.#dependencies
    const [{ shared }, key] = [store, uniqueKeyIn(id)]
    if (key === null || shared === null) return null
    const newest = (await state.persist(() => shared.find(key, nowMs()))).at(-1)
    return newest !== undefined && newest.position > position ? newest : null
  }

  /** Records the outcome of a stored schedule's job. Call it before the job leaves its queue. */
  async endRun(
    message: StoredMessage,
    call: Call | null,
    end: Omit<RunEnd, 'key' | 'messageId'>,
  ): Promise<void> {
    const { store, state } = this.#dependencies
    const run = runOf(message, call)
    if (run === null) return
    await state.persist(async () => {
      await store.shared?.endRun({ ...run, ...end }).catch((error: unknown) => {
        // A full disk must not keep the job in its queue.
        if (!isNodosumError(error, 'ERR_NODOSUM_STORE_FULL')) throw error
      })
    })
  }

  /** Tells the job's waiters that it has left its queue. */
  ended({ id, application }: StoredMessage, call: Call | null, outcome?: EncodedStatus): void {
    if (call?.features?.keepMs)
      this.#dependencies.onJobEvent?.({ id, application, method: call.method ?? null, outcome })
  }

  /** Deletes a requeued job if its replacement is due. Its next runs would hold up the newer payload. */
  async #giveWay(message: StoredMessage, call: Call, attempts: number): Promise<boolean> {
    const { store, state, poller, nowMs } = this.#dependencies
    const giveWay = async () => await store.shared?.giveWay(message.id, attempts, nowMs())
    if (!(await state.persist(giveWay))) return false
    poller.pollWithin(0)
    this.ended(message, call)
    return true
  }

  async requeue(message: StoredMessage, call: Call, requeue: Requeue): Promise<void> {
    await this.#requeue(message, call, requeue)
  }

  async #requeue(message: StoredMessage, call: Call, requeue: Requeue): Promise<boolean> {
    const { to, attempts, failures = message.failures, ...terms } = requeue
    const { id, application } = message
    const { priority = 0, orderingKey } = call
    const dueMs = Math.ceil(requeue.dueMs ?? 0)
    const route = to === 'queued' ? this.routeOf({ id, application, failures }, call, attempts) : to
    const groupLimit = groupLimitOf(call)
    const placement = { route, isRunning: to === 'lost', priority, orderingKey, groupLimit }
    const isSettled = await this.#settle(message, {
      ...terms,
      ...this.#newEnvelope(message, call),
      kind: 'postponed',
      attempts,
      failures,
      dueMs,
      placement,
    })
    this.#dependencies.poller.placed({ application, route }, dueMs, priority)
    return isSettled
  }

  #newEnvelope(message: StoredMessage, call: Call): { readonly envelope?: string } {
    const envelope = updatedEnvelope(message.envelope, call)
    return envelope ? { envelope } : {}
  }

  async deadLetter(
    message: StoredMessage,
    settlement: Settlement & { readonly kind: 'dead' },
    call: Call | null = this.callOf(message),
  ): Promise<void> {
    const { reason, diedMs, failures } = settlement
    if (call?.features?.schedule)
      await this.endRun(message, call, { state: 'dead', finishedMs: diedMs, errorCode: reason })
    const keptMs = ownRetentionMs(call)
    if (keptMs) await this.#scheduleExpiry(message, diedMs, keptMs)
    this.#deathsInARow += 1
    if (this.#isOneOfMany(message, call)) await this.#waitForMoreDeaths()
    const final = keptMs === 0 ? { ...settlement, isDiscarded: true } : settlement
    if (!(await this.#settle(message, final))) return
    const { state, logger, onDeadLetter } = this.#dependencies
    const { application, id, attempts, position, envelope, acceptedMs, payload } = message
    state.counters.deadLettered += 1
    state.jobs.of(application).deadLettered += 1
    logger.warn(
      { event: 'message.dead', application, message_id: id, error_code: reason },
      `dead-lettered a job of ${application} after ${attempts} ${attempts === 1 ? 'attempt' : 'attempts'}: ${reason}`,
    )
    const job = { messageId: id, application, position, acceptedMs, payloadBytes: payload.length }
    onDeadLetter?.({ ...job, attempts, reason, diedMs, failures }, envelope)
    this.ended(message, call)
  }

  /** Whether a whole backlog is dying, and no job of a key or group waits for this one. */
  #isOneOfMany({ application, groupKey }: StoredMessage, call: Call | null): boolean {
    const { poller } = this.#dependencies
    if (call?.orderingKey !== undefined || groupKey !== undefined) return false
    return this.#deathsInARow >= dyingStreak && poller.claimer(application).hasBacklog
  }

  #waitForMoreDeaths(): Promise<void> {
    this.#moreDeaths ??= sleep(this.#dependencies.scheduler, deathsHeldMs).then(() => {
      this.#moreDeaths = null
    })
    return this.#moreDeaths
  }

  /** After a failure, as on a full disk, the dead letter stays for as long as the node keeps any. */
  async #scheduleExpiry(message: StoredMessage, diedMs: number, keptMs: number): Promise<void> {
    const { store, state, options } = this.#dependencies
    if (keptMs >= (options.deadLettersKeptMs ?? Number.POSITIVE_INFINITY)) return
    await store.records.write(expiryRecord(message, diedMs, keptMs), true).catch(state.reportError)
  }

  /** Deletes an expired job of a dormant route. */
  async discard(message: StoredMessage): Promise<void> {
    if (!(await this.ack(message))) return
    const { application, id } = message
    this.#dependencies.logger.info(
      { event: 'message.discarded', application, message_id: id },
      `deleted the expired copy of a broadcast to ${application}, because its member has not returned`,
    )
  }

  async deadLetterMalformed(message: StoredMessage): Promise<void> {
    // A node with the key can still deliver an encrypted message.
    if (message.envelope.startsWith('nodosum-sealed-')) {
      const text = `cannot decrypt job ${message.id}`
      throw new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', text)
    }
    const diedMs = this.#dependencies.nowMs()
    const reason = 'ERR_NODOSUM_STORE_CORRUPT'
    const failure = { atMs: diedMs, code: reason, message: 'the stored envelope is malformed' }
    const failures = [...message.failures, failure]
    await this.deadLetter(message, { kind: 'dead', diedMs, reason, failures })
  }

  /** Returns false if this node has definitely lost its claim. */
  #settle(message: StoredMessage, settlement: Settlement): Promise<boolean> {
    const { state, lease } = this.#dependencies
    return state.persist((isRetry) => {
      const settled = lease.settle(message, settlement)
      // After a retry, assume success, because the write that failed may still have taken effect.
      return isRetry ? settled.then(() => true) : settled
    })
  }
}

function deferralOf(delayMs: number): number {
  return Math.max(0, Math.ceil(delayMs) - shortPostponementMs)
}

function parseObject(text: string): object | null {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' ? value : null
  } catch {
    return null
  }
}
