import type { Scheduler } from '@nodosum/kernel'
import { busyMsOf, type ThreadTimes } from '@nodosum/kernel/internal'
import { isSeverelyStarved } from './starvation.ts'

/** Interval between samples. It is also the shortest time for which a handler is held back. */
const sampleIntervalMs = 10

/** An interval with less busy time than this had only short turns, which harm no other work. */
const blockedMinMs = 25

/** An interval that was long mostly for lack of a CPU, and had less work than this, says nothing about the handlers. */
const starvedWorkMaxMs = 50

/** Reading the thread's times takes four system calls, so a reading serves until this much more work is done. */
const timesFreshMs = 5

/** Other work gets `margin` times its longest turn, up to `maxMs`, until nothing has been sampled for `keptMs`. */
const otherWork = { margin: 1.5, maxMs: 750, keptMs: 5_000 }

/** The state of the event loop since the previous sample. */
export interface LoopSample {
  readonly nowMs: number
  readonly elapsedMs: number
  /** Time spent in long turns that no handler claimed. */
  readonly unclaimedMs: number
  /** Whether the long turns have just turned out to be other work. */
  readonly wasOtherWork: boolean
  /** The CPU time that each user may spend on new handlers. */
  readonly shareMs: number
  /** The most CPU time that a user may save up. */
  readonly shareMaxMs: number
}

/** A group of handlers that competes for the event loop. */
export interface LoopUser {
  /** The relative likelihood that its handlers caused blocked time that no handler claimed. */
  readonly weight: number
  /** The handlers that have run since the previous sample. */
  readonly involved: number
  /** Whether it has spent its share of CPU time. */
  readonly isExhausted: boolean
  /**
   * @param presumedMs its part of the unclaimed time
   * @returns whether it needs further samples
   */
  sampled(sample: LoopSample, presumedMs: number): boolean
  /** Starts the handlers that may start now. */
  resume(): void
}

/**
 * Measures how long the event loop is blocked, and divides its time evenly among the methods of all
 * applications. It samples only while some method has several async handlers running.
 */
export class EventLoopMonitor {
  /** False if the scheduler cannot tell idle from busy time, as on virtual time. Nothing is paced then. */
  readonly isAvailable: boolean
  /** The CPU time that async handlers may be started for between two samples. */
  readonly budgetMs: number
  isSampling = false
  readonly #scheduler: Scheduler
  /** Holds at most three users per method. */
  readonly #users = new Set<LoopUser>()
  #sampledMs = 0
  #sampledBusyMs = 0
  #sampledTimes: ThreadTimes | null = null
  #timesBusyMs = Number.NEGATIVE_INFINITY
  #claimedMs = 0
  #disputedMs = 0
  /**
   * The part of each turn that no handler is charged for. A turn in which only one or two have run cannot be shortened by
   * pacing. If handlers paid for such turns, a process that is busy with other work would start one per turn.
   */
  #otherMs = 0

  constructor(scheduler: Scheduler, handlerTurnMs: number) {
    this.#scheduler = scheduler
    this.isAvailable = scheduler.idleMs !== undefined
    this.budgetMs = 2 * Math.max(handlerTurnMs, sampleIntervalMs)
  }

  /** Returns a function that tells whether the thread has been severely starved since this call. */
  watchStarvation(): () => boolean {
    const before = this.#scheduler.threadTimes?.()
    return () => {
      const now = before && this.#scheduler.threadTimes?.()
      return !!before && !!now && isSeverelyStarved(before, now)
    }
  }

  /** Samples for a user until its `sampled` returns false. */
  add(user: LoopUser): void {
    this.#users.add(user)
    if (this.isSampling) return
    this.isSampling = true
    const nowMs = this.#scheduler.nowMs()
    if (nowMs - this.#sampledMs > otherWork.keptMs) this.#otherMs = 0
    this.#beginInterval(nowMs)
  }

  /**
   * Returns the blocked time to charge to a handler that has just finished: the time since the previous one
   * finished. Node.js does not report the CPU time of a promise chain, but most handlers compute last.
   */
  claim(startedMs: number, nowMs: number): number {
    const busyMs = busyMsOf(this.#scheduler, nowMs) - this.#sampledBusyMs
    const ownMs = Math.max(0, Math.min(busyMs - this.#claimedMs, nowMs - startedMs))
    this.#claimedMs += ownMs
    return this.#isBlocked(busyMs) ? ownMs : 0
  }

  #isBlocked(busyMs: number): boolean {
    if (busyMs < blockedMinMs) return false
    const [before, now] = [this.#sampledTimes, this.#scheduler.threadTimes?.()]
    if (!before || !now) return true
    if (isSeverelyStarved(before, now)) return false
    // The CPU time alone would miss a handler that blocks in a system call.
    const isStarved = now.starvedMs - before.starvedMs > busyMs / 2
    return !isStarved || now.ranMs - before.ranMs >= starvedWorkMaxMs
  }

  /**
   * Returns the part of a claim that stands. An unusually large claim may be the work of handlers that have
   * computed and not yet finished, so its excess is treated as unclaimed.
   *
   * @param usualMs the previous claim of the same method; a limit only if other methods compete
   */
  confirm(claimedMs: number, usualMs: number, plausibleMs: number): number {
    const confirmedMs = Math.min(
      claimedMs,
      plausibleMs,
      this.#users.size > 1 ? 2 * usualMs : claimedMs,
    )
    this.#disputedMs += claimedMs - confirmedMs
    return confirmedMs
  }

  #beginInterval(nowMs: number): void {
    this.#sampledMs = nowMs
    this.#sampledBusyMs = busyMsOf(this.#scheduler, nowMs)
    if (this.#sampledBusyMs - this.#timesBusyMs >= timesFreshMs) {
      this.#sampledTimes = this.#scheduler.threadTimes?.() ?? null
      this.#timesBusyMs = this.#sampledBusyMs
    }
    this.#claimedMs = this.#otherMs
    this.#disputedMs = 0
    this.#scheduler.after(sampleIntervalMs, this.#sample)
  }

  readonly #sample = (): void => {
    const nowMs = this.#scheduler.nowMs()
    const elapsedMs = nowMs - this.#sampledMs
    const busyMs = busyMsOf(this.#scheduler, nowMs) - this.#sampledBusyMs
    const blockedMs = this.#isBlocked(busyMs) ? busyMs : 0
    const unclaimedMs = Math.max(0, blockedMs - this.#claimedMs) + this.#disputedMs
    const users = [...this.#users]
    const handlers = users.reduce((sum, { involved }) => sum + involved, 0)
    const { margin, maxMs } = otherWork
    const wasOtherWork = handlers <= 2 && Math.min(blockedMs, maxMs) > this.#otherMs
    if (wasOtherWork) this.#otherMs = Math.min(maxMs, margin * blockedMs)
    const weights = users.reduce((sum, { weight }) => sum + weight, 0)
    const rivals = Math.max(1, users.filter(({ isExhausted }) => isExhausted).length)
    const shares = { shareMs: elapsedMs / rivals, shareMaxMs: this.budgetMs / rivals }
    const sample = { nowMs, elapsedMs, unclaimedMs, wasOtherWork, ...shares }
    for (const user of users) {
      const partMs = weights === 0 ? 0 : (unclaimedMs * user.weight) / weights
      if (!user.sampled(sample, partMs)) this.#users.delete(user)
    }
    this.isSampling = this.#users.size > 0
    if (this.isSampling) this.#beginInterval(nowMs)
    for (const user of users) user.resume()
  }
}
