import { BoundedQueue, type Scheduler } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import { CallingHandler, type Slots } from '../base/calling-handler.ts'
import { refusal } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import { slotsOf } from '../options.ts'
import type { ApplicationPolicy } from '../policy/application-policy.ts'
import type { Failure } from '../wire/message-frames.ts'
import { CallOrder } from './call-order.ts'
import type { EventLoopMonitor } from './event-loop-monitor.ts'
import { HandlerPacer } from './handler-pacer.ts'
import type { HandlerTimeSlice } from './handler-time-slice.ts'
import { MethodQueue, type QueuedRequest, queueBound } from './method-queue.ts'
import { MethodReserve } from './method-reserve.ts'
import type { HandlerBatch } from './overdue-handlers.ts'
import type { Shedding } from './shedding.ts'

/** The size of each method's queue in an application without `requestQueueMax`. */
const methodQueueMax = 4_096

/** Minimum interval between sweeps of the queues. Long queues are swept less often. */
const sweepMs = 10
const sweepMsPerRequest = 0.05

/** Interval between checks of whether the handlers of a method at its latency limit have stalled. */
const limitCheckMs = 100

/** Maximum number of running handlers per slot. They share it by lending it to nested calls, or by hanging. */
const handlersPerSlot = 16

/** Held requests lose their order when only this part of the queue is free. */
const fillingShare = 1 / 16

/**
 * Once this fraction of the slots is in use, handlers' outgoing calls are marked as nested. Below it, their
 * calls can safely queue, because the remaining slots keep making progress.
 */
export const trackingThreshold: number = 1 / 16

type LimiterPolicy = Pick<ApplicationPolicy, 'application' | 'isControl' | 'settings'>
interface LimiterDependencies {
  readonly loop: EventLoopMonitor
  readonly scheduler: Scheduler
  readonly turn: HandlerTimeSlice
}

/**
 * Decides when each request handler of an application starts, and rejects the requests that would be answered
 * too late. Each method has its own queue and its own slots, so that a slow method does not
 * stop a fast one. `handlerConcurrencyMax` is shared by all methods. `CallOrder` keeps each caller's requests in order across these queues.
 *
 * A handler may await a call that also needs a slot in this application, directly or through another one.
 * Queuing such nested calls behind their callers would deadlock, so a handler lends its slot while it awaits
 * a call. Only nested calls may borrow a slot, and they have priority.
 */
export class ConcurrencyLimiter implements Slots {
  /** Handlers that have started and not finished. */
  running = 0
  readonly #policy: LimiterPolicy
  readonly #shedding: Shedding
  readonly #deps: LimiterDependencies
  /** By method. Only methods with a handler get here, so the contract bounds both. */
  readonly #queues = new Map<string, MethodQueue>()
  readonly #nestedQueues = new Map<string, MethodQueue>()
  readonly #reserve = new MethodReserve(this.#queues)
  readonly #order: CallOrder
  /** Separate, because an earlier request may be waiting for the handler that made a nested one. */
  readonly #nestedOrder: CallOrder
  /** The queues that are not empty. */
  readonly #backlog = new Set<MethodQueue>()
  /** Requests that have a slot and start one microtask later, after the previous handler has replied. */
  readonly #starting = new BoundedQueue<QueuedRequest>(queueBound * handlersPerSlot)
  /** The request whose handler is on the call stack. */
  #current: QueuedRequest | null = null
  #queued = 0
  #nested = 0
  #arrivals = 0
  #virtualMs = 0
  #isReplying = false
  #lent = 0
  #isStarting = false
  #isWatchingLimits = false
  #sweptMs = Number.NEGATIVE_INFINITY
  /** Reused, so that it is encoded once. */
  #queueFull: { readonly max: number; readonly failure: Failure } | null = null

  constructor(policy: LimiterPolicy, shedding: Shedding, deps: LimiterDependencies) {
    this.#shedding = shedding
    this.#policy = policy
    this.#deps = deps
    const host = { release: this.#release, resume: this.#startWaiting }
    this.#order = new CallOrder(deps.scheduler, host)
    this.#nestedOrder = new CallOrder(deps.scheduler, host)
  }

  /** Requests that wait for a slot or for their turn. */
  get waiting(): number {
    return this.#queued + this.#nested
  }

  countTables(tables: TableSizes): void {
    const isShared = this.#sharesSlots && this.#sharesQueue
    const methods = Math.max(1, this.#queues.size, this.#nestedQueues.size)
    const free = this.#deps.loop.isAvailable ? this.#slotsMax : 0
    const max = (isShared ? 1 : methods) * (this.#waitingMax + free)
    tables.add('waiting_requests', { size: this.#queued, max })
    tables.add('waiting_requests', { size: this.#nested, max })
    tables.add('starting_requests', this.#starting)
    this.#order.countTables(tables)
    this.#nestedOrder.countTables(tables)
    for (const queues of [this.#queues, this.#nestedQueues]) {
      for (const queue of queues.values()) queue.countTables(tables)
    }
  }

  /** Starts or queues a request that has just arrived. Returns a failure if it is rejected, otherwise null. */
  admit(request: QueuedRequest): Failure | null {
    const nowMs = request.sinceMs
    const queue = this.#queueOf(request)
    if (this.#backlog.size > 0) this.#reserve.note(queue, this.#isSharedLimitReached(), nowMs)
    const isNext =
      this.waiting === 0 &&
      !this.#deps.turn.isOver &&
      this.#hasSlot(queue, nowMs) &&
      this.#canStart(queue, request)
    // After a backlog, a request may have spent most of its time in the socket.
    const isChecked = !isNext || queue.estimate.hadBacklog(nowMs)
    if (isChecked && !this.#policy.isControl && !queue.accepts(request, nowMs)) {
      return this.#tooLateFailure(queue, request, nowMs)
    }
    if (isNext) {
      this.#start(queue, request, nowMs)
      return null
    }
    if (request.isNested && this.#isExhausted(queue)) return this.#nestingFailure()
    if (queue.held > 0) this.#releaseIfFilling(queue, request, nowMs)
    if (this.#isFull(queue, request, nowMs)) this.#sweep(nowMs)
    if (this.#isFull(queue, request, nowMs)) {
      queue.rejected(request, nowMs)
      return this.#queueFullFailure()
    }
    request.rank = this.#arrivals++
    const order = this.#orderOf(queue)
    if (order.mustHold(request, queue, nowMs)) order.hold(request, queue)
    else this.#enqueue(queue, request, nowMs, false)
    this.#counted(queue, 1)
    this.#startWaiting()
    return null
  }

  finished(request: QueuedRequest): void {
    this.running -= 1
    const { queue } = request
    if (queue !== null) {
      if (!request.isTracked) queue.untracked -= 1
      const isAsync = request !== this.#current
      const { loop, scheduler } = this.#deps
      // A synchronous handler on a node without a backlog needs no clock read.
      const isTimed = isAsync || loop.isSampling || queue.estimate.hadBacklog(request.sinceMs)
      const nowMs = isTimed ? scheduler.nowMs() : request.sinceMs
      const batch = request.batch as HandlerBatch
      // A handler that was overtaken says nothing about the time that the next one will take.
      const hasHung = batch.isOverdue && queue.overdue.overtaken > 0
      if (isTimed && !hasHung) queue.measure(request, nowMs, isAsync)
      const isInTime = nowMs - request.sinceMs < request.timeoutMs
      const hasSucceeded = isInTime && !request.hasThrown
      queue.overdue.finished(batch, hasSucceeded)
      if (hasSucceeded) queue.proven = queue.isLimited ? 0 : request.rank
      queue.pacer.finished(request.sinceMs + request.waitedMs, nowMs)
    }
    if (this.#backlog.size > 0) this.#startWaiting()
  }

  /** @internal */
  limitsChanged(): void {
    if (this.#backlog.size > 0) this.#deps.turn.whenNext(this.#startWaiting)
  }

  lend(): void {
    this.#lent += 1
    // Start nested requests later, because the handler that lends its slot is still on the call stack.
    if (this.#nested > 0) this.#deps.turn.whenNext(this.#startWaiting)
  }

  reclaim(): void {
    this.#lent -= 1
  }

  /** The methods that have handlers which have outlived their timeouts, and the number of those. */
  overdue(): Map<string | null, number> {
    const nowMs = this.#deps.scheduler.nowMs()
    const counts = new Map<string | null, number>()
    for (const [key, { overdue }] of [...this.#queues, ...this.#nestedQueues]) {
      const [method, count] = [key === '' ? null : key, overdue.count(nowMs)]
      if (count > 0) counts.set(method, (counts.get(method) ?? 0) + count)
    }
    return counts
  }

  #queueOf({ method, isNested }: QueuedRequest): MethodQueue {
    const { isControl } = this.#policy
    const queues = isNested ? this.#nestedQueues : this.#queues
    // V8 hashes null outside of optimized code, so untyped calls use an empty name.
    const key = isControl ? '' : (method ?? '')
    let queue = queues.get(key)
    if (queue === undefined) {
      const pacer = new HandlerPacer(this.#deps.loop, this.#deps.scheduler, isControl)
      queue = new MethodQueue(isNested, pacer, this)
      queues.set(key, queue)
    }
    return queue
  }

  #orderOf(queue: MethodQueue): CallOrder {
    return queue.isNested ? this.#nestedOrder : this.#order
  }

  #enqueue(queue: MethodQueue, request: QueuedRequest, nowMs: number, wasHeld: boolean): void {
    // A method saves up no time while it has no requests.
    if (queue.size === 0) queue.virtualMs = Math.max(queue.virtualMs, this.#virtualMs)
    queue.offer(request, nowMs, wasHeld)
    this.#backlog.add(queue)
    this.#orderOf(queue).entered(request, queue)
  }

  readonly #release = (queue: MethodQueue, request: QueuedRequest, nowMs: number): void => {
    // Otherwise the method that it has waited for could take the slot that was kept.
    if (this.#sharesSlots && this.#freeSlots(queue) <= 1) queue.crowdedMs = nowMs
    if (!isAbandoned(request, nowMs)) return this.#enqueue(queue, request, nowMs, true)
    this.#counted(queue, -1)
    request.drop()
  }

  /** Held requests must not fill the queue, or a method that could keep up would be rejected. */
  #releaseIfFilling(queue: MethodQueue, request: QueuedRequest, nowMs: number): void {
    const max = this.#queueMax(queue, request, nowMs)
    const isFilling = this.#waitingIn(queue) >= max - Math.floor(max * fillingShare)
    if (!isFilling || queue.isShedding(nowMs)) return
    this.#orderOf(queue).releaseMethod(queue, nowMs)
    this.#startWaiting()
  }

  #counted(queue: MethodQueue, change: number): void {
    if (queue.isNested) this.#nested += change
    else this.#queued += change
    if (queue.size === 0) this.#backlog.delete(queue)
    else this.#backlog.add(queue)
  }

  /** Whether a handler that started now would precede a pending reply, or a request that has a slot. */
  get #isDeferring(): boolean {
    return this.#isReplying || this.#starting.size > 0
  }

  #start(queue: MethodQueue, request: QueuedRequest, nowMs: number): void {
    this.running += 1
    queue.pacer.started()
    request.queue = queue
    request.sinceMs = nowMs
    request.batch = queue.overdue.started(request.timeoutMs, nowMs)
    request.rank = queue.active
    if (this.#isDeferring) this.#starting.offer(request)
    else this.#run(request)
  }

  #run(request: QueuedRequest): void {
    const { turn } = this.#deps
    const queue = request.queue as MethodQueue
    const isTracked =
      request.isNested || this.running >= this.#slotsMax * trackingThreshold || queue.isLimited
    if (!isTracked) queue.untracked += 1
    const outer = this.#current
    this.#current = request
    turn.begin()
    const repliesLater = request.start(isTracked ? new CallingHandler(queue) : null)
    turn.returned()
    this.#current = outer
    if (!repliesLater) return
    this.#isReplying = true
    queueMicrotask(this.#runStarting)
  }

  /**
   * Starts handlers only after the previous async handler's reply is encoded, which takes a microtask.
   * Otherwise the next handler could overwrite a reply object that both use.
   */
  readonly #runStarting = (): void => {
    const { turn } = this.#deps
    this.#isReplying = false
    while (!this.#isReplying && this.#starting.size > 0) {
      if (turn.isOver) {
        this.#isReplying = true
        return turn.whenNext(this.#runStarting)
      }
      this.#run(this.#starting.poll() as QueuedRequest)
    }
    if (this.#backlog.size > 0) this.#startWaiting()
  }

  readonly #startWaiting = (): void => {
    // A request that finishes synchronously re-enters this function. Loop instead of recursing.
    if (this.#isStarting) return
    this.#isStarting = true
    const { turn, scheduler } = this.#deps
    let nowMs = scheduler.nowMs()
    while (this.#backlog.size > 0) {
      // While a reply is pending, `#runStarting` continues. Choosing ahead would defeat fair queuing.
      const queue = turn.isOver || this.#isDeferring ? undefined : this.#nextQueue(nowMs)
      if (queue === undefined) {
        if (turn.isOver) turn.whenNext(this.#startWaiting)
        this.#sweep(nowMs)
        break
      }
      const request = queue.head as QueuedRequest
      queue.poll(nowMs)
      this.#counted(queue, -1)
      // Judged first, because the requests that this one releases may enter the same queue.
      const isWanted = this.#isWanted(queue, request, 0, nowMs)
      this.#orderOf(queue).left(request, queue, nowMs)
      if (!isWanted) this.#discard(queue, request, nowMs)
      // Reject nested requests at the nesting limit, or their callers could deadlock.
      else if (queue.isNested && this.#isExhausted(queue)) request.refuse(this.#nestingFailure())
      else nowMs = this.#startQueued(queue, request, nowMs)
    }
    this.#isStarting = false
  }

  /** Starts a request, and charges its method for what is scarce: slots or CPU time. Returns the new time. */
  #startQueued(queue: MethodQueue, request: QueuedRequest, nowMs: number): number {
    const { turn, scheduler } = this.#deps
    const isLastSlot = this.#sharesSlots && this.#freeSlots(queue) <= 1
    this.#virtualMs = queue.virtualMs
    queue.estimate.started()
    this.#start(queue, request, nowMs)
    const returnedMs = scheduler.nowMs()
    turn.returnedAt(returnedMs)
    queue.virtualMs += isLastSlot ? queue.estimate.serviceMs : returnedMs - nowMs
    return returnedMs
  }

  /** Returns the queue whose first request starts next, if any may start. */
  #nextQueue(nowMs: number): MethodQueue | undefined {
    let next: MethodQueue | undefined
    for (const queue of this.#backlog) {
      const head = queue.head as QueuedRequest
      const isRefused = queue.isNested && this.#isExhausted(queue)
      if (!isRefused && !this.#hasSlot(queue, nowMs)) continue
      if (!isRefused && !this.#canStart(queue, head)) {
        if (queue.hasCpuTime) this.#watchLimits()
        else queue.pacer.whenOpen(this.#startWaiting, head.timeoutMs)
      } else if (next === undefined || precedes(queue, next)) next = queue
    }
    return next
  }

  #watchLimits(): void {
    if (this.#isWatchingLimits) return
    this.#isWatchingLimits = true
    this.#deps.scheduler.after(limitCheckMs, () => {
      this.#isWatchingLimits = false
      for (const queue of this.#backlog) queue.relaxLimit(this.#deps.scheduler.nowMs())
      this.#startWaiting()
    })
  }

  #canStart(queue: MethodQueue, request: QueuedRequest): boolean {
    return this.#policy.isControl || queue.canStart(request)
  }

  #hasSlot(queue: MethodQueue, nowMs: number): boolean {
    if (this.#isExhausted(queue)) return false
    const free = this.#freeSlots(queue)
    if (!this.#sharesSlots) {
      return free + (queue.isNested ? queue.lent : 0) > 0 || queue.overdue.isTrialDue(nowMs)
    }
    if (queue.isNested) return free + this.#lent > 0
    const max = this.#slotsMax
    if (free <= 0 || (free === 1 && this.#reserve.keepsLastSlot(queue, max))) return false
    return this.#reserve.allows(queue, queue.pacer.running, max, nowMs)
  }

  get #sharesSlots(): boolean {
    return this.#policy.settings.handlerConcurrencyMax !== undefined
  }

  get #slotsMax(): number {
    return slotsOf(this.#policy.settings)
  }

  get #sharesQueue(): boolean {
    return this.#policy.settings.requestQueueMax !== undefined
  }

  /** The size of the application's queue if its methods share one, and otherwise of each method's. */
  get #waitingMax(): number {
    return this.#policy.settings.requestQueueMax ?? methodQueueMax
  }

  #isSharedLimitReached(): boolean {
    return (
      (this.#sharesSlots && this.running >= this.#slotsMax) ||
      (this.#sharesQueue && this.#queued >= this.#waitingMax)
    )
  }

  #freeSlots(queue: MethodQueue): number {
    if (this.#sharesSlots) return this.#slotsMax - this.running
    // Handlers that only wait, as for another service, are as fast in any number.
    return Math.max(this.#slotsMax, 2 * queue.proven) - queue.active
  }

  /** The waiting requests that count against the limit of this queue. */
  #waitingIn(queue: MethodQueue): number {
    if (!this.#sharesQueue) return queue.size + queue.held
    return queue.isNested ? this.#nested : this.#queued
  }

  #queueMax(queue: MethodQueue, request: QueuedRequest, nowMs: number): number {
    // A request that is held back although a slot is free waits in that slot.
    const isHeld =
      this.#isReplying ||
      queue.pacer.running > 0 ||
      !queue.hasCpuTime ||
      this.#orderOf(queue).mustHold(request, queue, nowMs)
    const freeSlots = isHeld && this.#deps.loop.isAvailable ? this.#freeSlots(queue) : 0
    return Math.min(queueBound, this.#waitingMax + Math.max(0, freeSlots))
  }

  #isFull(queue: MethodQueue, request: QueuedRequest, nowMs: number): boolean {
    const max = this.#queueMax(queue, request, nowMs)
    if (this.#waitingIn(queue) >= max) return true
    if (queue.isNested || !this.#sharesQueue) return false
    return !this.#reserve.allows(queue, queue.size + queue.held, max, nowMs)
  }

  #isWanted(queue: MethodQueue, request: QueuedRequest, position: number, nowMs: number): boolean {
    if (isAbandoned(request, nowMs)) return false
    return this.#policy.isControl || queue.isInTime(request, position, nowMs)
  }

  #discard(queue: MethodQueue, request: QueuedRequest, nowMs: number): void {
    if (isAbandoned(request, nowMs)) request.drop()
    else request.refuse(this.#tooLateFailure(queue, request, nowMs))
  }

  /**
   * Removes cancelled and timed-out requests, which would fill the queue if handlers hang. Also rejects those
   * that were queued before the wait was known, while their callers can still try another node.
   */
  #sweep(nowMs: number): void {
    if (nowMs - this.#sweptMs < Math.max(sweepMs, this.waiting * sweepMsPerRequest)) return
    this.#sweptMs = nowMs
    for (const queue of this.#backlog) {
      const removed = queue.filter((each, at) => this.#isWanted(queue, each, at, nowMs), nowMs)
      this.#counted(queue, -removed.length)
      for (const request of removed) {
        this.#discard(queue, request, nowMs)
        this.#orderOf(queue).left(request, queue, nowMs)
      }
    }
  }

  #isExhausted(queue: MethodQueue): boolean {
    const running = this.#sharesSlots ? this.running : queue.pacer.running
    return running >= this.#slotsMax * handlersPerSlot
  }

  #tooLateFailure(queue: MethodQueue, request: QueuedRequest, nowMs: number): Failure {
    queue.shed(nowMs)
    queue.rejected(request, nowMs)
    const reason =
      `cannot reply within ${Math.round(request.untilMs - nowMs)} ms: ${queue.size} requests are waiting, ` +
      `and a handler takes ${Math.ceil(queue.estimate.serviceMs)} ms`
    return this.#shedding.reject(request.method, reason, nowMs)
  }

  #queueFullFailure(): Failure {
    const { application } = this.#policy
    if (this.#queueFull?.max !== this.#waitingMax) {
      const limit = messagingLimit('requestQueueMax', this.#waitingMax)
      const message = `request queue of ${application} is full: ${limit.value} requests are waiting for a handler`
      const failure = refusal('ERR_NODOSUM_OVERLOAD', message, { limit })
      this.#queueFull = { max: limit.value, failure }
    }
    return this.#queueFull.failure
  }

  #nestingFailure(): Failure {
    const { application } = this.#policy
    const limit = messagingLimit('handlerConcurrencyMax', this.#slotsMax)
    const message =
      `too many nested calls: ${this.running} handlers of ${application} are running ` +
      `(${handlersPerSlot} per slot), most of them awaiting other calls`
    return refusal('ERR_NODOSUM_OVERLOAD', message, { limit })
  }
}

function isAbandoned({ isCancelled, untilMs }: QueuedRequest, nowMs: number): boolean {
  return isCancelled || nowMs > untilMs
}

/** Whether the first request of `queue` starts before that of `other`. Neither may be empty. */
function precedes(queue: MethodQueue, other: MethodQueue): boolean {
  if (queue.isNested !== other.isNested) return queue.isNested
  if (queue.virtualMs !== other.virtualMs) return queue.virtualMs < other.virtualMs
  return (queue.head as QueuedRequest).rank < (other.head as QueuedRequest).rank
}
