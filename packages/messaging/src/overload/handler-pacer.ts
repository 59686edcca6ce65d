import type { Clock } from '@nodosum/kernel'
import type { EventLoopMonitor, LoopSample, LoopUser } from './event-loop-monitor.ts'

/** The event loop is sampled from this many running handlers on. */
const crowd = 4

/** Sampling continues this long after the last sign of a crowd, unless the crowd was harmless. */
const lingerMs = 250

/** The window of a slow start. The very first begins at `crowd`, and doubles with each sample up to this. */
const initialWindow = 16

/** Time in which the window doubles while the event loop is idle: from 16 to 256 takes 0.9 s. */
const doublingMaxMs = 225

/** Handlers faster than this lose little by a new slow start, so every burst of them begins with one. */
const restartLatencyMs = 50

/** The window does not grow after a turn of this many budgets, and is halved after a stall. */
const longTurnBudgets = 5
const stallBudgets = 12

/**
 * When this much CPU work has started and none of it has finished, the handlers may be waiting for one event
 * and resume together. Further starts are slowed but not stopped, because that event may be a barrier.
 */
const unfinishedMaxMs = 1_000
const unfinishedSlowdown = 8

/** Of handlers this cheap and fast, only every `cheapStride`th is timed. */
const cheapMs = 0.05
const cheapLatencyMs = 10
const cheapStride = 16

/** The part of the recent starts that is remembered from one sample to the next. */
const startsKept = 0.25

/** Calls up to this long are equally suspect of blocking, because any call may wait for a long turn. */
const shortCallMs = 250

/** Stands for the start time of a handler that is not timed. */
export const untimed = -1

/**
 * Paces the starts of one method's async handlers. The code after an `await` cannot be deferred, so handlers
 * that resume together block the event loop, and the only remedy is not to start them together.
 *
 * A token bucket of CPU time spaces the starts by their measured cost. Until the cost is known, a window with
 * slow start, as in TCP, limits how many run. Handlers that only wait cost nothing, and open the window.
 */
export class HandlerPacer implements LoopUser {
  running = 0
  involved = 0
  readonly #monitor: EventLoopMonitor
  readonly #clock: Clock
  readonly #isEnabled: boolean
  readonly #cost = new HandlerCost()
  /** Holds one callback per lane, limiter or stream. */
  readonly #waiting = new Set<() => void>()
  #window: number
  /** Null once the first crowd has formed. */
  #wasStarved: (() => boolean) | null
  #doublingMs = doublingMaxMs
  #creditMs: number
  #shareMaxMs = 0
  /** The blocked time claimed since the last sample, and by the last handler. */
  #claimedMs = 0
  #lastClaimMs = 0
  #unfinishedMs = 0
  #recentStarts = 0
  #untimedStarts = 0
  #untimedFinishes = 0
  #latencyMs = 0
  #isSampled = false
  /** Whether the current crowd is small, and has neither blocked the event loop nor been held back. */
  #isHarmless = true
  #wasWindowFull = false
  #sinceFinishedMs = 0
  #sinceCrowdedMs = 0
  #sinceExhaustedMs = Number.POSITIVE_INFINITY
  /** When these handlers may last have blocked the event loop at all, and for a long turn. */
  #blockedAtMs = 0
  #longTurnAtMs = 0

  /** @param isExempt true for an internal application, whose handlers are never held back */
  constructor(monitor: EventLoopMonitor, clock: Clock, isExempt: boolean) {
    this.#monitor = monitor
    this.#clock = clock
    this.#isEnabled = monitor.isAvailable && !isExempt
    this.#window = this.#isEnabled ? crowd : Number.POSITIVE_INFINITY
    this.#creditMs = monitor.budgetMs
    this.#wasStarved = this.#isEnabled ? monitor.watchStarvation() : null
  }

  get weight(): number {
    // Among the methods that have just started handlers, this converges on one with few and short calls:
    // an expensive method cannot have many, and a long call is mostly waiting.
    const latencyMs = Math.max(shortCallMs, this.#latencyMs, this.#sinceFinishedMs)
    const presumedMs = this.#cost.presumedMeanMs + cheapMs
    return (Math.min(1, this.#recentStarts) * presumedMs) / latencyMs ** 2
  }

  get isExhausted(): boolean {
    return this.#creditMs <= 0
  }

  /** The time for which one handler blocks the event loop. */
  get costMs(): number {
    return this.#cost.meanMs
  }

  /** Whether CPU time has recently limited the starts. */
  get isCpuBound(): boolean {
    return this.#sinceExhaustedMs < lingerMs
  }

  /** Whether only the window limits the starts, so that throughput is still rising. */
  get isInSlowStart(): boolean {
    return this.#wasWindowFull && !this.isCpuBound
  }

  /** Whether another handler may start. @param exempt running handlers that do not count */
  isOpen(exempt = 0): boolean {
    return this.running - exempt < this.#window && this.#hasCredit()
  }

  /**
   * Calls `resume` once, when another handler may be able to start.
   *
   * @param timeoutMs the timeout of the waiting call. Slow start takes at most a fifth of it.
   */
  whenOpen(resume: () => void, timeoutMs: number = Number.POSITIVE_INFINITY): void {
    this.#doublingMs = Math.min(this.#doublingMs, timeoutMs / 20)
    if (this.running >= this.#window) this.#wasWindowFull = true
    this.#waiting.add(resume)
    this.#crowded()
  }

  forget(resume: () => void): void {
    this.#waiting.delete(resume)
  }

  /** Returns the start time to pass to `finished` or `returned`. Reads the clock only under load. */
  startTime(): number {
    if (!this.#monitor.isSampling) return untimed
    const isCheap =
      this.#cost.meanMs < cheapMs && this.#latencyMs < cheapLatencyMs && !this.#wasWindowFull
    if (isCheap && this.#isSampled && ++this.#untimedStarts % cheapStride !== 0) return untimed
    return this.#clock.nowMs()
  }

  /** Call after a synchronous handler, so that its time is not charged to async ones. */
  returned(startedMs: number): void {
    if (startedMs !== untimed) this.#monitor.claim(startedMs, this.#clock.nowMs())
  }

  started(): void {
    this.running += 1
    this.involved += 1
    if (this.running >= crowd) this.#crowded()
    if (!this.#isSampled) return
    this.#recentStarts += 1
    this.#creditMs -= this.#priceMs()
    this.#unfinishedMs += this.#cost.meanMs
  }

  /** @param nowMs the current time, if the caller has read it */
  finished(startedMs: number, nowMs?: number): void {
    if (this.running >= crowd) this.#crowded()
    this.running -= 1
    if (!this.#monitor.isSampling) return
    this.#unfinishedMs = 0
    this.#sinceFinishedMs = 0
    if (startedMs !== untimed) this.#measure(startedMs, nowMs ?? this.#clock.nowMs())
    else if (this.#isSampled) this.#untimedFinishes += 1
    // With nothing in flight, waiting for the next sample would only leave the event loop idle.
    if (this.running === 0) this.#creditMs = Math.max(this.#creditMs, this.#shareMaxMs)
    if (this.#waiting.size > 0) this.resume()
  }

  sampled(
    { nowMs, elapsedMs, unclaimedMs, wasOtherWork, shareMs, shareMaxMs }: LoopSample,
    presumedMs: number,
  ): boolean {
    const { budgetMs } = this.#monitor
    // The blocked time that these handlers may have caused.
    const blockedMs = this.#claimedMs + unclaimedMs
    this.#claimedMs = 0
    this.#shareMaxMs = shareMaxMs
    if (
      blockedMs > 0 ||
      this.#waiting.size > 0 ||
      this.isExhausted ||
      this.involved >= initialWindow
    ) {
      this.#isHarmless = false
    }
    this.involved = this.running
    const isLongTurn = blockedMs > longTurnBudgets * budgetMs
    this.#sinceFinishedMs += elapsedMs
    this.#sinceCrowdedMs += elapsedMs
    this.#sinceExhaustedMs = this.isExhausted ? 0 : this.#sinceExhaustedMs + elapsedMs
    this.#blocked(blockedMs, nowMs)
    this.#recentStarts = Math.min(this.running, this.#recentStarts * startsKept)
    this.#cost.sampled(presumedMs, this.running, elapsedMs)
    if (wasOtherWork) this.#cost.forgetPresumed()
    // The cap makes a long turn earn less time than it took, so that work in flight cannot accumulate.
    // Handlers that wait long cannot be replaced at short notice, so they may save up more.
    const capMs = Math.max(shareMaxMs, Math.min(this.#latencyMs / 4, longTurnBudgets * shareMaxMs))
    this.#creditMs = Math.min(capMs, Math.max(this.#creditMs, -this.#priceMs()) + shareMs)
    this.#wasWindowFull = this.#waiting.size > 0 && this.running >= this.#window
    if (blockedMs > stallBudgets * budgetMs && presumedMs > budgetMs) {
      this.#window = Math.max(crowd, Math.min(this.#window, this.running) / 2)
    } else if (this.#wasWindowFull && !isLongTurn) {
      // Blocked time counts a little, or a busy neighbour would keep long polls from ever starting.
      const growthMs = Math.min(elapsedMs - 0.75 * blockedMs, this.#doublingMs)
      const isFirst = this.#window < initialWindow && blockedMs === 0
      this.#window *= isFirst ? 2 : 2 ** (growthMs / this.#doublingMs)
    }
    if (this.#waiting.size > 0 || this.isExhausted) this.#sinceCrowdedMs = 0
    // Everyday traffic forms a crowd by chance, and each sample wakes the process.
    const hasDispersed = this.#isHarmless && this.running < crowd
    if (hasDispersed || this.#sinceCrowdedMs >= lingerMs) this.#rest()
    return this.#isSampled
  }

  resume(): void {
    // A callback that must go on waiting registers again, and so moves behind the others.
    let left = this.#waiting.size
    for (const resume of this.#waiting) {
      if (left-- === 0 || !this.#hasCredit()) return
      this.#waiting.delete(resume)
      resume()
      if (!this.isOpen()) return
    }
  }

  /** One handler may always run, so that no estimate can block the sample that would correct it. */
  #hasCredit(): boolean {
    return this.#creditMs > 0 || this.running === 0
  }

  #priceMs(): number {
    return this.#cost.meanMs * (this.#unfinishedMs > unfinishedMaxMs ? unfinishedSlowdown : 1)
  }

  #crowded(): void {
    this.#sinceCrowdedMs = 0
    if (this.#isSampled || !this.#isEnabled) return
    this.#isSampled = true
    // A starved thread reads its first calls in bulk, and each doubling would cost them a long turn.
    if (this.#wasStarved?.()) this.#window = initialWindow
    this.#wasStarved = null
    this.involved = this.running
    // Handlers that started earlier were not observed, so they prove nothing.
    this.#blockedAtMs = this.#clock.nowMs()
    this.#longTurnAtMs = this.#blockedAtMs
    this.#monitor.add(this)
  }

  #measure(startedMs: number, nowMs: number): void {
    const claimedMs = this.#monitor.claim(startedMs, nowMs)
    if (!this.#isSampled) return
    this.#latencyMs = nowMs - startedMs
    const confirmedMs = this.#monitor.confirm(claimedMs, this.#lastClaimMs, this.#cost.plausibleMs)
    this.#blocked(claimedMs, nowMs)
    this.#lastClaimMs = claimedMs
    this.#claimedMs += confirmedMs
    this.#cost.finished(1 + this.#untimedFinishes, confirmedMs)
    this.#untimedFinishes = 0
    if (!this.#wasWindowFull || this.#window > initialWindow * (this.running + initialWindow))
      return
    if (startedMs >= this.#blockedAtMs) this.#window += initialWindow - 1
    else if (startedMs >= this.#longTurnAtMs) this.#window += 1
  }

  #blocked(blockedMs: number, nowMs: number): void {
    if (blockedMs > 0) this.#blockedAtMs = nowMs
    if (blockedMs > longTurnBudgets * this.#monitor.budgetMs) this.#longTurnAtMs = nowMs
  }

  #rest(): void {
    this.#isSampled = false
    this.#isHarmless = true
    this.#creditMs = this.#monitor.budgetMs
    this.#doublingMs = doublingMaxMs
    this.#sinceExhaustedMs = Number.POSITIVE_INFINITY
    // The next burst may have other payloads, and so another cost.
    if (this.#latencyMs < restartLatencyMs) this.#window = this.running + initialWindow
  }
}

/** The history fades with time and holds at most `keptMs` of blocked time, so that it follows changes. */
const historyHalfLifeMs = 100
const keptMs = 400

/** The number of finished handlers from which the estimate is trusted. */
const trustedHandlers = 8

/** Half-life of an estimate that is not yet trusted. */
const untrustedHalfLifeMs = 500

/** A claim above this and four times the estimate may include a pause, or the work of many handlers. */
const outlierMs = 100

/** Presumed time counts for at most this many times the recent maximum. */
const repeatFactor = 2

/** Estimates how long one async handler of a method blocks the event loop. */
class HandlerCost {
  meanMs = 0
  /** The part of `meanMs` that is only presumed. */
  presumedMeanMs = 0
  #handlers = 0
  #claimedMs = 0
  /** Blocked time that is only presumed to be these handlers'. */
  #presumedMs = 0
  #recentPresumedMs = 0
  #running = 1

  /** The most that one handler is believed to have taken. */
  get plausibleMs(): number {
    return Math.max(outlierMs, 4 * this.meanMs)
  }

  /** Records handlers that have finished, and the blocked time that they claimed. */
  finished(handlers: number, claimedMs: number): void {
    this.#handlers += handlers
    this.#claimedMs += claimedMs
    this.#update()
  }

  /** Records blocked time during which no handler finished, as when handlers compute and then wait. */
  sampled(presumedMs: number, running: number, elapsedMs: number): void {
    // A single long turn proves nothing: reading a burst causes one, and so does garbage collection.
    this.#presumedMs += Math.min(presumedMs, repeatFactor * this.#recentPresumedMs)
    const fading = 0.5 ** (Math.min(elapsedMs, outlierMs) / untrustedHalfLifeMs)
    this.#recentPresumedMs = Math.max(presumedMs, this.#recentPresumedMs * fading)
    this.#running = Math.max(1, running)
    const totalMs = this.#claimedMs + this.#presumedMs
    if (this.#handlers < trustedHandlers) {
      // Long polls may not finish for minutes, so a wrong guess must fade without further samples.
      this.#scale(fading)
    } else {
      const excess = Math.min(0.5 ** (elapsedMs / historyHalfLifeMs), keptMs / totalMs)
      const factor = Math.max(excess, trustedHandlers / this.#handlers)
      this.#handlers = Math.max(trustedHandlers, this.#handlers * factor)
      this.#scale(factor)
    }
    this.#update()
  }

  /** Forgets the blocked time that was only presumed to be these handlers'. */
  forgetPresumed(): void {
    this.#presumedMs = 0
    this.#update()
  }

  #scale(factor: number): void {
    this.#claimedMs *= factor
    this.#presumedMs *= factor
  }

  #update(): void {
    const handlers = Math.max(1, this.#handlers)
    this.presumedMeanMs = this.#presumedMs / Math.max(handlers, this.#running)
    this.meanMs = this.#claimedMs / handlers + this.presumedMeanMs
  }
}
