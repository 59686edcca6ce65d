import type { Scheduler, TimerHandle } from '@nodosum/kernel'

/** An object with a single next deadline. */
export interface Timed {
  /** Time on the scheduler's clock; Infinity for no deadline. */
  deadlineMs: number
  /** Called at or after the deadline; sets the next one through `ConnectionTimers.update`. */
  onDeadline(nowMs: number): void
  /** Receives any error that `onDeadline` throws. */
  failed(error: unknown): void
}

/**
 * One timer for all connections. If it fires late, the event loop was blocked and packets may be waiting in
 * the socket. Those packets are read before any deadline runs, so that a live peer does not time out.
 */
export class ConnectionTimers {
  readonly #scheduler: Scheduler
  readonly #packetsSeen: () => number
  readonly #timed = new Set<Timed>()
  #timer: TimerHandle | null = null
  #armedMs = Number.POSITIVE_INFINITY
  /** The connection for which the timer is armed. */
  #armedFor: Timed | null = null
  #postponedMs = Number.NEGATIVE_INFINITY
  #deferral: TimerHandle | null = null
  /** Number of times a late timer was deferred to read packets. */
  deferrals = 0
  /** Moving average of timer lateness. */
  #lateMs = 0
  #sampledMs = 0

  constructor(scheduler: Scheduler, packetsSeen: () => number) {
    this.#scheduler = scheduler
    this.#packetsSeen = packetsSeen
  }

  /**
   * Extra delay before a retransmission. On an overloaded machine, acknowledgements are late rather than
   * lost, and each retransmission would delay them further.
   */
  slackMs(nowMs: number): number {
    // Few timers fire once the load has passed, so the average would outlast it.
    if (nowMs - this.#sampledMs > lateKeptMs) this.#lateMs = 0
    return Math.max(0, this.#lateMs - punctualMs) * slackTimes
  }

  add(timed: Timed): void {
    this.#timed.add(timed)
  }

  remove(timed: Timed): void {
    this.#timed.delete(timed)
    if (this.#timed.size === 0) this.#disarm()
  }

  /**
   * Sets a deadline. A later one leaves the timer as it is, because a busy process wakes anyway. On a connection that
   * comes to rest, the early wake-up would cost more than rearming (benchmark `cold-50-quic`).
   */
  update(timed: Timed, deadlineMs: number): void {
    timed.deadlineMs = deadlineMs
    if (deadlineMs < this.#armedMs) this.#arm(deadlineMs, timed)
    else if (timed === this.#armedFor && deadlineMs > this.#armedMs + restingMs) this.#postpone()
  }

  #postpone(): void {
    if (this.#timer === null) return
    const nowMs = this.#scheduler.nowMs()
    if (nowMs - this.#postponedMs < betweenPostponementsMs) return
    this.#postponedMs = nowMs
    this.#armForNext()
  }

  close(): void {
    this.#timed.clear()
    this.#disarm()
  }

  #arm(deadlineMs: number, timed: Timed | null): void {
    this.#armedFor = timed
    this.#timer?.cancel()
    this.#timer = null
    this.#armedMs = deadlineMs
    if (deadlineMs === Number.POSITIVE_INFINITY) return
    // Wait at least 1 ms: the engine rounds timeouts down, and a zero delay would busy-loop.
    const delayMs = Math.max(1, Math.ceil(deadlineMs - this.#scheduler.nowMs()))
    this.#timer = this.#scheduler.after(Math.min(delayMs, delayMsMax), this.#fired)
  }

  #disarm(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#armedMs = Number.POSITIVE_INFINITY
    this.#deferral?.cancel()
    this.#deferral = null
  }

  readonly #fired = (): void => {
    this.#timer = null
    if (this.#deferral !== null) return
    this.#sampledMs = this.#scheduler.nowMs()
    const lateMs = this.#sampledMs - this.#armedMs
    this.#lateMs += (Math.min(lateMs, countedLateMsMax) - this.#lateMs) * smoothing
    if (lateMs > lateMsMax) this.#defer(deferralsMax)
    else this.#run()
  }

  /** Defers the deadlines so that the event loop can poll the socket. Repeats while packets keep arriving. */
  #defer(left: number): void {
    this.deferrals += 1
    const before = this.#packetsSeen()
    this.#deferral = this.#scheduler.immediate(() => {
      this.#deferral = null
      if (left > 1 && this.#packetsSeen() !== before) this.#defer(left - 1)
      else this.#run()
    })
  }

  #run(): void {
    const nowMs = this.#scheduler.nowMs()
    // Prevent rearming during the loop: the earliest deadline is computed once, at the end.
    this.#armedMs = Number.NEGATIVE_INFINITY
    for (const timed of this.#timed) {
      if (timed.deadlineMs > nowMs) continue
      try {
        timed.onDeadline(nowMs)
      } catch (error) {
        // One failure must not affect the other connections' deadlines.
        timed.failed(error)
      }
    }
    this.#armForNext()
  }

  #armForNext(): void {
    let next: Timed | null = null
    for (const timed of this.#timed)
      if (next === null || timed.deadlineMs < next.deadlineMs) next = timed
    this.#arm(next?.deadlineMs ?? Number.POSITIVE_INFINITY, next)
  }
}

/** A deadline that moves this far is the idle timeout, so nothing is in flight. */
const restingMs = 1_000
const betweenPostponementsMs = 10
/** Normal timer lateness in an idle process. */
const punctualMs = 2
/** Cap on one lateness sample, chosen so that `slackMs` stays below two seconds (benchmark `cold-50-quic`). */
const countedLateMsMax = 250
const lateKeptMs = 5_000
const slackTimes = 8
const smoothing = 1 / 4
/** A timer later than this means that the event loop was blocked. */
const lateMsMax = 20
/** Maximum consecutive deferrals. Each reads up to 32 datagrams: 4 MiB of small ones in total. */
const deferralsMax = 256
/** Timer delays are limited to 31 bits. */
const delayMsMax = 2 ** 31 - 1
