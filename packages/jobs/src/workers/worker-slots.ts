import type { NodeId, TimerHandle } from '@nodosum/kernel'
import { RollingCounts, schedulePrefix } from '@nodosum/kernel/internal'
import type { Handlers } from '@nodosum/messaging/internal'
import { fragileLevel } from '../engine/retry-policy.ts'
import { defaultSlots } from '../job-options.ts'
import type { ClusterPermits } from './cluster-permits.ts'
import { type CrashIsolation, type IsolatedDemand, isCrashed } from './crash-isolation.ts'
import type { HeapBudget } from './heap-budget.ts'
import { type Host, heartbeatMs, type Want } from './job-channel.ts'
import { type Borrower, type BorrowRequest, SlotLoans } from './slot-loans.ts'

/** Heartbeat intervals after which reservations end: if their sender is silent, and if it sends no job. */
const silentBeatsMax = 3
const unusedBeatsMax = 30

/**
 * A sender may hold one slot, plus two for each of its jobs that started within this time. Handlers that block
 * the event loop thus get few jobs ahead, however many slots are free.
 */
const slowStartMs = 60

/** A busy worker fills a free slot within this time. */
const refillMs = 1_000

/** Isolation and the other limits also end with time, so a demand that they hold back is looked at this often. */
const recheckMs = 100

/** For this long after its first job, an application may still turn out to have fragile ones. A crash loop never gets further. */
const unknownMs = 60_000

/** What keeps a worker from taking another job. `protection` is its heap budget or crash isolation. */
export type WorkerLimit =
  'default-slots' | 'slots' | 'protection' | NonNullable<ClusterPermits['limitReached']>

/** One sender's request for slots. */
interface Demand extends IsolatedDemand {
  readonly sender: NodeId
  readonly started: RollingCounts
  isWanted: boolean
  isAnswered: boolean
  reserved: number
  silentBeats: number
  unusedBeats: number
  cleared: number
}

/** Jobs share the slots of an application's handlers with plain messages. */
type SlotHandlers = Pick<Handlers, 'application' | 'draining' | 'freeMessageSlots' | 'hasOwnLimit'>

export interface WorkerSlotsDependencies extends Pick<Host, 'scheduler' | 'channel'> {
  /** These two are shared by the applications of a node. */
  readonly crashes: CrashIsolation
  readonly heap: HeapBudget
  /** Whether this node runs the application's jobs although it is draining. */
  readonly lastResort: (application: string) => boolean
  /** Whether this node is shutting down. */
  readonly isLeaving: () => boolean
  /** Counts the application's running jobs that await other jobs. */
  readonly countAwaiting: (application: string) => number
}

/** Grants an application's free handler slots to the senders that have jobs for it, in turn. */
export class WorkerSlots {
  /** Set if the application has cluster-wide limits. */
  permits: ClusterPermits | null = null
  readonly #handlers: SlotHandlers
  readonly #dependencies: WorkerSlotsDependencies
  readonly #crashes: CrashIsolation
  readonly #loans = new SlotLoans()
  /** By sender and isolation, in the order in which they are served. */
  readonly #demands = new Map<string, Demand>()
  /** Until then, the application's jobs pause while a crashed job starts. */
  #guardedUntilMs: number
  #reserved = 0
  #running = 0
  /** When a job last took the last of the default slots. */
  #filledMs = Number.NEGATIVE_INFINITY
  #isCrowded = false
  #isScheduled = false
  #timer: TimerHandle | null = null
  #recheck: TimerHandle | null = null

  constructor(handlers: SlotHandlers, dependencies: WorkerSlotsDependencies) {
    this.#handlers = handlers
    this.#dependencies = dependencies
    this.#guardedUntilMs = dependencies.scheduler.nowMs() + unknownMs
    this.#crashes = dependencies.crashes
  }

  /**
   * Whether `defaultSlots` applies. `clusterConcurrencyMax` stands in for a worker's limit, and the runs of a
   * declared schedule follow its rule for overlaps.
   */
  get hasDefaultLimit(): boolean {
    const { hasOwnLimit, application } = this.#handlers
    if (hasOwnLimit || this.permits?.limitsConcurrency) return false
    return !application.startsWith(schedulePrefix)
  }

  /** Whether running handlers hold every slot that a job could have. */
  get isFull(): boolean {
    return this.#handlers.freeMessageSlots <= 0 || this.#freeDefaultSlots <= 0
  }

  /** Whether the default slots are all in use. Between two short jobs, a slot is free for a moment. */
  get isAtDefaultLimit(): boolean {
    const sinceMs = this.#dependencies.scheduler.nowMs() - this.#filledMs
    return this.hasDefaultLimit && (this.#freeDefaultSlots <= 0 || sinceMs < refillMs)
  }

  /** Includes those that are reserved. */
  get #freeDefaultSlots(): number {
    return this.hasDefaultLimit ? defaultSlots - this.#running : Number.POSITIVE_INFINITY
  }

  /** Whether the heap or crash isolation keeps jobs from slots that are free. */
  get isHoldingBack(): boolean {
    return this.#recheck !== null
  }

  /** Null if this worker would take another job. */
  get limitReached(): WorkerLimit | null {
    const { freeMessageSlots } = this.#handlers
    if (this.isAtDefaultLimit) return 'default-slots'
    if (freeMessageSlots <= this.#reserved) return 'slots'
    return this.permits?.limitReached ?? (this.isHoldingBack ? 'protection' : null)
  }

  want(sender: NodeId, { isolation, isWanted, count }: Want): void {
    const { scheduler } = this.#dependencies
    const demand = this.#demands.getOrInsertComputed(`${sender} ${isolation}`, () => ({
      sender,
      isolation,
      started: new RollingCounts(slowStartMs, 3),
      isWanted: false,
      isAnswered: true,
      application: this.#handlers.application,
      sinceMs: scheduler.nowMs(),
      reserved: 0,
      silentBeats: 0,
      unusedBeats: 0,
      cleared: 0,
    }))
    if (isWanted && !demand.isWanted) demand.isAnswered = false
    demand.isWanted = isWanted
    demand.silentBeats = 0
    this.#unreserve(demand, count)
    this.#timer ??= scheduler.after(heartbeatMs, this.#expire)
  }

  /** Uses up the reservation of a job. Returns false if it has ended. */
  arrived(sender: NodeId, isolation: number, nowMs: number): boolean {
    const demand = this.#demands.get(`${sender} ${isolation}`)
    if (demand === undefined || demand.reserved === 0) return false
    demand.started.addFirst(nowMs)
    demand.unusedBeats = 0
    if (this.#freeDefaultSlots <= 1) this.#filledMs = nowMs
    this.#unreserve(demand, 1)
    return true
  }

  /**
   * Call when a job's handler starts.
   *
   * @param crashes default: as its level implies
   * @returns the function to call when it has finished
   */
  started(
    isolation: number,
    hasSlot: boolean,
    isFragile = false,
    crashes: number = isolation < fragileLevel ? isolation : 1,
  ): () => void {
    this.#running += 1
    this.permits?.started()
    if (isolation === 0 && !isFragile) return hasSlot ? this.#finishedInSlot : this.#finished
    if (!isCrashed(isolation)) this.#guardedUntilMs = Number.POSITIVE_INFINITY
    const ended = this.#crashes.started(this.#handlers.application, isolation, crashes)
    return () => {
      ended()
      if (isolation === 0) return hasSlot ? this.#finishedInSlot() : this.#finished()
      for (const demand of this.#demands.values())
        if (demand.isolation === isolation) demand.cleared += 1
      this.#finished()
    }
  }

  /** Offers the slots of waiting handlers to awaited jobs. A limit that the user has set is never lent. */
  borrow(sender: NodeId | null, request: BorrowRequest): void {
    if (!this.hasDefaultLimit) return
    this.#loans.add(sender, request, this.#dependencies.scheduler.nowMs())
    this.schedule()
  }

  /** Call when plain messages have taken the last slot. One job may then queue with them, so that jobs advance. */
  crowded(): void {
    this.#isCrowded = true
    this.schedule()
  }

  sessionLost(sender: NodeId): void {
    for (const [key, demand] of this.#demands) if (demand.sender === sender) this.#drop(key, demand)
  }

  close(): void {
    this.#demands.clear()
    this.#timer?.cancel()
    this.#recheck?.cancel()
    this.permits?.close()
  }

  /** Deferred, so that the slots of one event loop turn share a message. */
  readonly schedule = (): void => {
    if (this.#isScheduled || (this.#demands.size === 0 && this.permits === null)) return
    this.#isScheduled = true
    this.#dependencies.scheduler.immediate(this.#distribute)
  }

  readonly #finished = (): void => {
    this.#running -= 1
    this.schedule()
  }

  readonly #finishedInSlot = (): void => {
    this.permits?.finished()
    this.#finished()
  }

  readonly #distribute = (): void => {
    this.#isScheduled = false
    this.#recheck?.cancel()
    this.#recheck = null
    const { freeMessageSlots, draining } = this.#handlers
    const nowMs = this.#dependencies.scheduler.nowMs()
    const wanting = [...this.#demands.values()].filter(({ isWanted }) => isWanted)
    const isClosed = draining && !this.#dependencies.lastResort(this.#handlers.application)
    for (const demand of this.#demands.values())
      if (isClosed || !demand.isWanted) this.#crashes.withdraw(demand)
    // Isolated jobs go first, because they may not be allowed to start when the next slot is free.
    const served = isClosed
      ? []
      : wanting.toSorted((one, other) => Math.sign(other.isolation) - Math.sign(one.isolation))
    let free = freeMessageSlots - this.#reserved
    if (this.#isCrowded && this.#reserved === 0) free = Math.max(free, 1)
    free = Math.min(free, this.#freeDefaultSlots - this.#reserved)
    const room = served.length === 0 ? free : this.#heapRoom()
    if (room < free) this.#recheck = this.#dependencies.scheduler.after(recheckMs, this.schedule)
    free = Math.min(free, room)
    let unpermitted = 0
    for (const [index, demand] of served.entries()) {
      const usual = 1 + 2 * demand.started.first(nowMs)
      const window = this.#windowOf(demand, usual, free > 0, nowMs)
      if (window === 0)
        this.#recheck ??= this.#dependencies.scheduler.after(recheckMs, this.schedule)
      const count = Math.min(Math.ceil(free / (served.length - index)), window - demand.reserved)
      if (count <= 0) continue
      const permitted = this.permits?.take(count) ?? count
      free -= count
      unpermitted += count - permitted
      if (permitted === 0) continue
      this.#grant(demand, permitted)
    }
    if (!this.#loans.isEmpty) unpermitted += this.#lend(served, nowMs)
    for (const demand of wanting) if (!demand.isAnswered) this.#grant(demand, 0)
    this.permits?.update(
      { reserved: this.#reserved, running: this.#running, wanted: unpermitted },
      served.length > 0,
    )
  }

  /** Grants the slots of waiting handlers, once no other is free. Returns how many lacked a permit. */
  #lend(served: readonly Demand[], nowMs: number): number {
    this.#loans.expire(nowMs)
    const unused = this.#freeDefaultSlots - this.#reserved
    if (unused > 0 || served.length === 0) return 0
    const { application, freeMessageSlots } = this.#handlers
    const awaiting = this.#dependencies.countAwaiting(application)
    let free = Math.min(unused + awaiting, freeMessageSlots - this.#reserved, this.#heapRoom())
    let unpermitted = 0
    // Only the sender knows in which of its demands the jobs are, so each of them gets the offer.
    const lent = new Map<Borrower, number>()
    for (const demand of served) {
      const borrower = this.#loans.of(demand.sender)
      if (free <= 0 || !borrower?.ids.size) continue
      const window = this.#windowOf(demand, 1 + 2 * demand.started.first(nowMs), true, nowMs)
      const count = Math.min(free, borrower.ids.size, window - demand.reserved)
      if (count <= 0) continue
      const permitted = this.permits?.take(count) ?? count
      free -= count
      unpermitted += count - permitted
      if (permitted === 0) continue
      this.#grant(demand, permitted, borrower.priorityMin)
      lent.set(borrower, Math.max(permitted, lent.get(borrower) ?? 0))
    }
    for (const [borrower, count] of lent) this.#loans.use(borrower, count)
    return unpermitted
  }

  /** Returns how many more slots the heap allows. */
  #heapRoom(): number {
    return this.#dependencies.heap.room(this.#handlers.application) - this.#reserved
  }

  /** Returns how many slots a demand may hold. @param usual its share without isolation */
  #windowOf(demand: Demand, usual: number, hasFreeSlot: boolean, nowMs: number): number {
    if (demand.isolation === 0 && nowMs >= this.#guardedUntilMs) this.#crashes.forget(demand)
    // A crashed job without a slot to start in must not make other applications pause.
    else if (demand.isolation > 0 && !hasFreeSlot) this.#crashes.withdraw(demand)
    else return this.#crashes.request(demand, usual)
    return usual
  }

  #grant(demand: Demand, count: number, priorityMin?: number): void {
    const { channel, isLeaving } = this.#dependencies
    const { sender, isolation } = demand
    const grant = {
      kind: 'grant',
      application: this.#handlers.application,
      isolation,
      count,
      ...(priorityMin !== undefined && { priorityMin }),
      ...(isLeaving() && { isLeaving: true as const }),
    } as const
    demand.isAnswered = true
    // After a failure, the sender's next heartbeat renews its demand.
    if (channel.trySend(sender, grant) !== 'accepted') demand.isWanted = false
    if (!demand.isWanted || count === 0) return
    demand.reserved += count
    this.#reserved += count
    this.#isCrowded = false
    this.#demands.delete(`${sender} ${isolation}`)
    this.#demands.set(`${sender} ${isolation}`, demand)
  }

  #unreserve(demand: Demand, count: number): void {
    const freed = Math.min(count, demand.reserved)
    demand.reserved -= freed
    this.#reserved -= freed
    this.schedule()
  }

  #drop(key: string, demand: Demand): void {
    this.#unreserve(demand, demand.reserved)
    this.#demands.delete(key)
    this.#crashes.forget(demand)
  }

  readonly #expire = (): void => {
    for (const [key, demand] of this.#demands) {
      demand.unusedBeats = demand.reserved > 0 ? demand.unusedBeats + 1 : 0
      if (++demand.silentBeats > silentBeatsMax || demand.unusedBeats > unusedBeatsMax)
        this.#drop(key, demand)
    }
    this.#timer =
      this.#demands.size === 0
        ? null
        : this.#dependencies.scheduler.after(heartbeatMs, this.#expire)
  }
}
