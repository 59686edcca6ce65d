import { BoundedQueue } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import type { CallingHandler, Slots } from '../base/calling-handler.ts'
import type { Failure } from '../wire/message-frames.ts'
import type { HandlerPacer } from './handler-pacer.ts'
import { LatencyGradient } from './latency-gradient.ts'
import { type HandlerBatch, OverdueHandlers } from './overdue-handlers.ts'
import { WaitEstimate } from './wait-estimate.ts'

/** A request that can be queued until its handler may start. */
export interface QueuedRequest {
  /** The calling node. */
  readonly from: string
  readonly method: string | null
  /** Whether the caller is itself a handler awaiting this request. */
  readonly isNested: boolean
  readonly isCancelled: boolean
  /** Whether another node may have got the request first. */
  readonly isRedelivered?: boolean
  /** The time that the caller allowed for this attempt. */
  readonly timeoutMs: number
  /** The deadline, on this node's clock. */
  readonly untilMs: number
  /** When it arrived, until its handler starts. Then, when that started. */
  sinceMs: number
  /** The time since that start in which it has waited for a key, instead of running its handler. */
  readonly waitedMs: number
  /** Its rank in arrival order, until its handler starts. Then, how many of its method's were running. */
  rank: number
  /** Set when its handler starts. */
  queue: MethodQueue | null
  batch?: HandlerBatch | null
  /** Whether its handler has thrown. */
  readonly hasThrown: boolean
  /** Whether the calls of its handler are marked as nested. */
  readonly isTracked: boolean
  /**
   * @param caller tracks the handler's outgoing calls; null if they need no tracking
   * @returns whether the handler replies asynchronously
   */
  start(caller: CallingHandler | null): boolean
  /** Discards the queued request without a response. */
  drop(): void
  /** Rejects the queued request with a failure. */
  refuse(failure: Failure): void
}

/** Upper limit of `requestQueueMax`. A queue allocates memory only for its current entries. */
export const queueBound = 65_536

/**
 * The part of its timeout within which a request's reply must be expected. A burst may use nearly all of it.
 * As in CoDel, a standing queue gets less, because it adds latency and no throughput.
 */
const burstShare = 0.95
const standingShare = 0.5

/**
 * A backlog drains slowly at first: code is cold, pools grow, and the burst itself has to be read. So the
 * predicted wait is discounted, by a factor that falls to 1 over this part of the timeout.
 */
const youthShare = 1 / 5
const youthTolerance = 4

/** Throughput is not extrapolated during slow start, unless that lasts longer than both of these. */
const slowStartMax = { ms: 2_000, handlers: 4 }

/** The queued and running requests of one method, and the prediction of when each is answered. */
export class MethodQueue implements Slots {
  readonly isNested: boolean
  readonly pacer: HandlerPacer
  readonly estimate: WaitEstimate = new WaitEstimate()
  readonly overdue: OverdueHandlers = new OverdueHandlers()
  /** The handler time that this method has received, for fair queuing. */
  virtualMs = 0
  /** When a request last competed with another method's backlog for the end of a shared limit. */
  crowdedMs: number = Number.NEGATIVE_INFINITY
  /** Running handlers that are awaiting a call. */
  lent = 0
  /** Running handlers whose calls are not marked as nested, so that they may be awaiting this queue. */
  untracked = 0
  /** Requests that `CallOrder` keeps out of this queue until their turn. */
  held = 0
  /** How many handlers were running beside the one that last replied in time. 0 if they queue for a resource. */
  proven = 0
  readonly #requests = new BoundedQueue<QueuedRequest>(queueBound)
  /** Requests that were held, sorted by rank. They keep their place, or other callers would starve theirs. */
  readonly #released: QueuedRequest[] = []
  readonly #gradient = new LatencyGradient()
  readonly #slots: Slots
  #shedMs = Number.NEGATIVE_INFINITY
  #sheddingUntilMs = Number.NEGATIVE_INFINITY

  constructor(isNested: boolean, pacer: HandlerPacer, slots: Slots) {
    this.isNested = isNested
    this.pacer = pacer
    this.#slots = slots
  }

  get size(): number {
    return this.#requests.size + this.#released.length
  }

  /** The running handlers, except for those that hang while later ones finish. */
  get active(): number {
    return this.pacer.running - this.overdue.overtaken
  }

  get head(): QueuedRequest | undefined {
    const first = this.#requests.peek()
    if (this.#released.length === 0) return first
    const released = this.#released[0] as QueuedRequest
    return first !== undefined && first.rank < released.rank ? first : released
  }

  countTables(tables: TableSizes): void {
    tables.add('method_requests', this.#requests)
  }

  lend(): void {
    this.lent += 1
    this.#slots.lend()
  }

  reclaim(): void {
    this.lent -= 1
    this.#slots.reclaim()
  }

  /** Whether its handlers queue for a resource, so that fewer of them may run than there are slots. */
  get isLimited(): boolean {
    return this.#gradient.isLimiting
  }

  /** Whether the event loop has time for another handler. */
  get hasCpuTime(): boolean {
    return this.pacer.isOpen(this.#recursive() + this.overdue.overtaken)
  }

  /** Whether a handler could start without delaying the event loop or queueing inside the handler. */
  canStart({ timeoutMs }: QueuedRequest): boolean {
    const running = this.active - this.#recursive() - this.untracked
    return this.hasCpuTime && this.#gradient.allows(running, timeoutMs)
  }

  /** Call at intervals while `isLimited` holds back a request. */
  relaxLimit(nowMs: number): void {
    this.#gradient.relax(nowMs)
  }

  offer(request: QueuedRequest, nowMs: number, wasHeld = false): void {
    if (this.size === 0 && this.estimate.queueFilled(nowMs, wasHeld)) {
      this.#shedMs = Number.NEGATIVE_INFINITY
      this.#sheddingUntilMs = Number.NEGATIVE_INFINITY
    }
    if (wasHeld) {
      const index = this.#released.findLastIndex(({ rank }) => rank < request.rank) + 1
      this.#released.splice(index, 0, request)
    } else this.#requests.offer(request)
  }

  poll(nowMs: number): void {
    if (this.head === this.#requests.peek()) this.#requests.poll()
    else this.#released.shift()
    if (this.size === 0) this.estimate.queueEmptied(nowMs)
  }

  /** Removes the requests for which `isKept` returns false, and returns them. */
  filter(
    isKept: (request: QueuedRequest, position: number) => boolean,
    nowMs: number,
  ): QueuedRequest[] {
    const removed: QueuedRequest[] = []
    const requests = [...this.#requests.clear(), ...this.#released.splice(0)]
    for (const request of requests.sort((a, b) => a.rank - b.rank)) {
      if (isKept(request, this.size)) this.#requests.offer(request)
      else removed.push(request)
    }
    if (this.size === 0 && removed.length > 0) this.estimate.queueEmptied(nowMs)
    return removed
  }

  /** Records the duration of a handler. @param isAsync false if it ran alone, so that it cannot have queued */
  measure(request: QueuedRequest, nowMs: number, isAsync: boolean): void {
    const { sinceMs, waitedMs, rank, timeoutMs } = request
    const durationMs = nowMs - sinceMs - waitedMs
    this.estimate.finished(durationMs, nowMs, this.size > 0)
    // After a wait, its rank no longer says how many handlers ran beside it.
    if (waitedMs > 0) return
    // Quick failures, such as rejections by an overloaded dependency, would hide the queue of the other calls.
    const isQuickFailure = request.hasThrown && durationMs < timeoutMs / 4
    // A hedge has only the rest of the timeout, so one that has lost shows no overload.
    const isLostHedge = request.isCancelled && request.isRedelivered === true
    if (isAsync && !isQuickFailure && !isLostHedge)
      this.#gradient.record(rank, durationMs, timeoutMs, nowMs)
  }

  /** Whether this backlog has recently been too long for a request, by time or by count, or its handlers hang. */
  isShedding(nowMs: number): boolean {
    return nowMs < this.#sheddingUntilMs || this.overdue.count(nowMs) > 0
  }

  /** Call when a request is rejected for overload. */
  rejected({ timeoutMs }: QueuedRequest, nowMs: number): void {
    this.#sheddingUntilMs = Math.max(this.#sheddingUntilMs, nowMs + timeoutMs)
  }

  /** Call when a request is rejected because it would be too late. */
  shed(nowMs: number): void {
    this.#shedMs = nowMs
    this.#gradient.tighten()
  }

  /** Whether a new request would be answered in time at the end of the queue. */
  accepts(request: QueuedRequest, nowMs: number): boolean {
    const { timeoutMs } = request
    const isStanding =
      nowMs - this.#shedMs < timeoutMs && this.estimate.backlogAgeMs(nowMs) > timeoutMs
    const reserveMs = timeoutMs * (1 - (isStanding ? standingShare : burstShare))
    return this.isInTime(request, this.size, nowMs, this.size === 0 ? 0 : reserveMs)
  }

  /** Whether a request would be answered `reserveMs` before its deadline, behind `position` queued ones. */
  isInTime(request: QueuedRequest, position: number, nowMs: number, reserveMs = 0): boolean {
    const { timeoutMs, untilMs } = request
    const { estimate } = this
    if (position === 0) return estimate.neededMs(timeoutMs, this.size === 0) <= untilMs - nowMs
    if (!estimate.isWarm(timeoutMs, nowMs)) return true
    const slowStartMs = Math.max(slowStartMax.ms, slowStartMax.handlers * estimate.serviceMs)
    if (this.pacer.isInSlowStart && estimate.backlogAgeMs(nowMs) < slowStartMs) return true
    const youth = Math.max(0, 1 - estimate.backlogAgeMs(nowMs) / (youthShare * timeoutMs))
    const waitMs = (position * this.#intervalMs()) / (1 + youthTolerance * youth)
    return waitMs === 0 || waitMs + estimate.neededMs(timeoutMs) + reserveMs <= untilMs - nowMs
  }

  #intervalMs(): number {
    const { intervalMs, serviceMs } = this.estimate
    const [running, { isCpuBound }] = [this.active, this.pacer]
    // Handlers that started together reply together, so the measured interval is too long between batches.
    return running < 2 || isCpuBound ? intervalMs : Math.min(intervalMs, serviceMs / running)
  }

  /** Handlers that may be awaiting the queued requests. Counting them against a limit could deadlock. */
  #recursive(): number {
    return this.isNested ? this.lent : 0
  }
}
