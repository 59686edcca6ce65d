import type { MessageToStore, QueueName, StoredMessage, TimerHandle } from '@nodosum/kernel'
import { parseRecord } from '../json-checks.ts'
import type { OutboxDependencies } from '../ports.ts'
import type { Rank } from './backlog.ts'
import { type Claim, ClaimQueue, isAttempt, type PlannedClaim } from './claim-queue.ts'
import { type ClaimedJob, parseQueueRoute } from './job-state.ts'
import type { Lease } from './lease.ts'
import type { OutboxState } from './outbox-state.ts'
import { fixedRoute, type NewJobs, type Workers } from './workers.ts'

/** Limit for the payloads and results of one application's jobs in flight. A single claim may exceed it. */
const inFlightBytesMax = 33_554_432
/** A claim with more payload than this may have been cut short by the byte limit. */
const largeClaimBytes = 1_048_576
/** How long a claim lasts that only gives its jobs a new route. */
const rerouteLeaseMs = 30_000
const claimRetryMs = 500
/** A claim that follows a wake-up finds its job within this time, also after a commit and the pause of a burst. */
const promptMs = 100

export interface ClaimerDependencies
  extends Pick<
    OutboxDependencies,
    'self' | 'store' | 'options' | 'scheduler' | 'onlyEnqueues' | 'pauses' | 'lastResort'
  > {
  readonly state: OutboxState
  readonly lease: Lease
  readonly workers: Pick<Workers<never>, 'open'>
  nowMs(): number
  /** Resolves when the message is settled, and never rejects. Releases the slot. */
  dispatch(message: StoredMessage, claim: Claim): Promise<void>
}

interface ClaimerEvents {
  /** A queue may have jobs of a lower priority than was known. */
  staleRank(): void
  /** @param isEmptied whether the claim has taken all ready jobs of the queue */
  claimed(queue: QueueName, jobs: number, isEmptied: boolean): void
}

export interface ClaimOffer extends NonNullable<MessageToStore['claimOffer']> {
  /** Call when the insert has succeeded or failed. Returns true if the job is claimed, and will start. */
  end(message: StoredMessage): boolean
}

function startNow({ route }: ClaimQueue): Claim {
  return { route, mode: 'start', slot: undefined }
}

function placeOf({ position, turn }: StoredMessage): number {
  return turn || position
}

/** Sorts claimed jobs by priority, and then by their place in the queue. Stores return the priority only in the envelope. */
function inStartOrder(claimed: [ClaimQueue, StoredMessage, Claim][]): typeof claimed {
  return claimed
    .map((entry) => {
      const [{ envelope }, position] = [entry[1], placeOf(entry[1])]
      const priority = envelope.includes('"priority"') ? Number(parseRecord(envelope).priority) : 0
      return { entry, position, priority: priority || 0 }
    })
    .sort((one, other) => other.priority - one.priority || one.position - other.position)
    .map(({ entry }) => entry)
}

/**
 * Whether a full claim may have left jobs behind whose wake-ups were lost. An old job suggests it, because it has used up the
 * count of a later one, unless it is this node's latest and its transaction was slow. Without slots, the wake-ups may come from the user's code, so their counts are never trusted.
 */
function mayHaveMore(
  { workers, ownPosition }: ClaimQueue,
  claimed: readonly StoredMessage[],
  nowMs: number,
): boolean {
  if (workers.mode() === 'open') return true
  return claimed.some(
    ({ position, acceptedMs, runAtMs }) =>
      position !== ownPosition && runAtMs === undefined && nowMs - acceptedMs > promptMs,
  )
}

/** Claims one application's jobs: as many as its workers have free slots for. */
export class Claimer {
  /** Counts the times that a queue was found empty or forgotten. A job being written may have been missed. */
  shortClaims = 0
  readonly #application: string
  readonly #dependencies: ClaimerDependencies
  readonly #events: ClaimerEvents
  /** By route. Only queues with ready or running jobs stay here. */
  readonly #queues = new Map<string, ClaimQueue>()
  /** Claimed messages that are dispatched at the end of this event loop turn. */
  readonly #claimed: [ClaimQueue, ClaimedJob, Claim][] = []
  /** Jobs in flight, plus those that the claims in flight may return. */
  #inFlight = 0
  #inFlightBytes = 0
  readonly #claims = new Set<Promise<void>>()
  #isScheduled = false
  #pause: TimerHandle | null = null
  #nextPauseMs = 0

  constructor(application: string, dependencies: ClaimerDependencies, events: ClaimerEvents) {
    this.#events = events
    this.#application = application
    this.#dependencies = dependencies
  }

  /** Whether jobs are being claimed, or are waiting for a slot of an existing worker. */
  get hasWork(): boolean {
    for (const queue of this.#queues.values())
      if (queue.isClaiming || queue.backlog.isUnranked || queue.hasDemand) return true
    return this.#claimed.length > 0
  }

  get isClaiming(): boolean {
    return this.#claims.size > 0
  }

  /** Whether further claims are likely. */
  get hasBacklog(): boolean {
    for (const { backlog, prefetch } of this.#queues.values())
      if (backlog.waiting > 0 || prefetch.isActive) return !this.#isStopped
    return false
  }

  /** Records that a queue has jobs ready. @param count default: an unknown number */
  wake(route: string, count?: number, head?: Rank): void {
    this.#queue(route).backlog.add(count, head)
    this.schedule()
  }

  /** @param ownPosition that of a job which this node has just written */
  added(route: string, jobs: NewJobs, ownPosition?: number): void {
    if (ownPosition !== undefined) this.#queue(route).ownPosition = ownPosition
    if (jobs.isUncommitted && !this.#dependencies.state.isClosed)
      this.#queue(route).commits.add(jobs.count)
    this.wake(route, jobs.count, jobs)
  }

  /** Whether this node claims the queue's jobs by itself. */
  canRun(route: string): boolean {
    return !this.#dependencies.onlyEnqueues?.() && this.#queue(route).workers.mode() !== 'none'
  }

  /** Wakes the queue's workers on other nodes. */
  notify(route: string, jobs: NewJobs, isOfTransaction = false): void {
    this.#queue(route).workers.notify?.(jobs, isOfTransaction)
  }

  /**
   * Returns a claim for a new job if it can start at once without overtaking another. It is then stored as
   * claimed, which saves a write. Call `stored` afterwards.
   *
   * @param isUrgent delivers the job without waiting for a slot
   */
  tryClaimNew(route: string, bytes: number, isUrgent: boolean): Claim | null {
    const queue = this.#queue(route)
    if (this.#capacity <= 0 || this.#isStopped) return null
    if (!isUrgent && this.#dependencies.onlyEnqueues?.()) return null
    const claim = isUrgent ? startNow(queue) : this.#claimInTurn(queue)
    if (claim !== null) this.#count(queue, 1, bytes)
    return claim
  }

  #claimInTurn(queue: ClaimQueue): Claim | null {
    const { route, workers, backlog, prefetch } = queue
    const mode = workers.mode()
    if (mode === 'open') return backlog.waiting > 0 ? null : startNow(queue)
    if (mode !== 'slots' || this.#dependencies.lease.isShared) return null
    this.#claimMore(queue, mode)
    if (backlog.mayHaveJobs || queue.isReturning) return null
    if (this.#capacity <= 0 || this.#rivals(queue).length > 0) return null
    if (prefetch.capacity > 0) {
      prefetch.ahead += 1
      return { route, mode: 'prefetch', slot: undefined }
    }
    const [slot] = prefetch.ahead === 0 ? workers.acquire(1) : []
    return slot === undefined ? null : { route, mode: 'start', slot }
  }

  /**
   * Asks this node's own worker for a slot, for a single job that a shared store is about to insert. If the slot is
   * there when the store writes, the job needs no claim of its own.
   */
  offerClaim(route: string, payload: Uint8Array): ClaimOffer | undefined {
    const { self: worker, state, lease, nowMs } = this.#dependencies
    const queue = this.#queue(route)
    // The next job of a loop finds the previous one undispatched, so the loop's jobs spread over the workers.
    if (queue.isOffering || this.#claimed.length > 0 || !this.#isIdleWorker(queue)) return undefined
    // The caller may reuse its buffer before the job has started.
    const bytes = Buffer.from(payload)
    const { promise, resolve } = Promise.withResolvers<void>()
    let claim: Claim | undefined
    let dueMs = 0
    let isConfirmed = false
    queue.isOffering = true
    queue.workers.demand(1)
    return {
      take: () => {
        const [slot] = !claim && this.#isIdleWorker(queue) ? queue.workers.acquire(1) : []
        if (slot === undefined) return null
        claim = { route: queue.route, mode: 'start', slot }
        this.#count(queue, 1, bytes.length)
        state.claiming(1)
        this.#claims.add(promise)
        dueMs = lease.untilMs(nowMs())
        return { nowMs: nowMs(), untilMs: dueMs, worker }
      },
      confirm: () => {
        isConfirmed = true
      },
      end: (message) => {
        queue.isOffering = false
        this.schedule()
        if (claim === undefined) return false
        this.stored({ ...message, payload: bytes, attempts: 1, dueMs }, claim, isConfirmed)
        state.claiming(-1)
        this.#claims.delete(promise)
        resolve()
        return isConfirmed
      },
    }
  }

  /** Whether this node runs the queue's jobs by itself, and knows of none that should get its next slot. */
  #isIdleWorker(queue: ClaimQueue): boolean {
    const { workers, backlog, prefetch } = queue
    if (backlog.mayHaveJobs || queue.isClaiming || queue.isReturning) return false
    if (prefetch.isActive || prefetch.ahead > 0 || this.#capacity <= 0) return false
    if (this.#isStopped || this.#dependencies.onlyEnqueues?.()) return false
    if (workers.mode() !== 'slots' || workers.onlyWorker !== this.#dependencies.self) return false
    return this.#rivals(queue).length === 0
  }

  /** @param isStored false if the write has failed */
  stored(message: StoredMessage, claim: Claim, isStored: boolean): void {
    const queue = this.#queue(claim.route.text)
    if (isStored) this.#claimed.push([queue, message, claim])
    else {
      claim.slot?.release()
      if (claim.mode === 'prefetch') queue.prefetch.ahead -= 1
      this.#count(queue, -1, -message.payload.length)
    }
    this.schedule()
  }

  /** Call when a claimed job belongs in another queue. Those behind it then move in bulk, without using slots. */
  sweep(route: string): void {
    this.#queue(route).sweep()
  }

  /** Call for a job on its last attempt. A crash must not cost such jobs an attempt that has not started. */
  forbidPrefetch(route: string): void {
    this.#queue(route).prefetch.forbid()
  }

  /** Resolves when every job of the present claims has been dispatched, to start or to be put back. */
  async dispatchClaimed(): Promise<void> {
    await Promise.all(this.#claims)
    for (const { prefetch } of this.#queues.values()) prefetch.suspend()
    this.#run()
  }

  /** Delays further claims. Delays add up. */
  pause(ms: number): void {
    const { scheduler, state } = this.#dependencies
    if (this.#pause !== null || state.isClosed) {
      this.#nextPauseMs = Math.min(claimRetryMs, this.#nextPauseMs + ms)
      return
    }
    this.#pause = scheduler.after(ms, () => {
      const nextMs = this.#nextPauseMs
      this.#pause = null
      this.#nextPauseMs = 0
      if (nextMs > 0) this.pause(nextMs)
      else this.schedule()
    })
  }

  /**
   * Call before a poll. The returned function records that the queues were empty, except for those that have
   * changed meanwhile. The poll's results then wake the others.
   */
  beginPoll(): () => void {
    const before = [...this.#queues.values()].map(
      ({ backlog }) => [backlog, backlog.mark()] as const,
    )
    return () => {
      this.shortClaims += 1
      for (const [backlog, mark] of before) backlog.polled(mark)
    }
  }

  /** Forgets idle queues. Those that still have jobs are found again by a poll. Returns true if none is left. */
  prune(): boolean {
    for (const [route, queue] of this.#queues) {
      if (queue.isClaiming || queue.inFlight > 0 || queue.commits.isWaiting || queue.hasDemand)
        continue
      if (queue.isOffering) continue
      queue.workers.demand(0)
      queue.prefetch.forbid()
      this.#queues.delete(route)
      this.shortClaims += 1
    }
    return this.#queues.size === 0 && this.#pause === null
  }

  close(): void {
    this.#pause?.cancel()
    for (const queue of this.#queues.values()) {
      queue.prefetch.forbid()
      queue.commits.clear()
      this.#serve(queue)
    }
  }

  /** Deferred, so that the jobs and slots of one event loop turn share a claim. */
  readonly schedule = (): void => {
    if (this.#isScheduled || (this.#dependencies.state.isClosed && this.#claimed.length === 0))
      return
    this.#isScheduled = true
    this.#dependencies.scheduler.immediate(this.#run)
  }

  readonly #run = (): void => {
    this.#isScheduled = false
    this.#dependencies.state.idleWatch?.notify()
    for (const [queue, message, claim] of inStartOrder(this.#claimed.splice(0))) {
      if (claim.mode === 'prefetch') queue.prefetch.add(message)
      else this.#dispatch(queue, message, claim)
    }
    const queues = [...this.#queues.values()]
    queues.sort(
      ({ backlog: one }, { backlog: other }) =>
        other.priority - one.priority || one.position - other.position,
    )
    // A queue whose claim is in flight may want the next slots too, so lower priorities wait for its result.
    const first = queues.find(
      ({ backlog, isClaiming }) => backlog.isUnranked || (isClaiming && backlog.waiting > 0),
    )
    const priorityMin = first?.backlog.priority ?? Number.NEGATIVE_INFINITY
    for (const queue of queues) this.#serve(queue, queue.backlog.priority >= priorityMin)
  }

  get #isStopped(): boolean {
    const { state, lease, lastResort } = this.#dependencies
    const isPaused = state.isPaused && !(lease.isShared && lastResort?.(this.#application))
    return state.isClosed || isPaused || this.#pause !== null
  }

  get #capacity(): number {
    const resultBytes = this.#dependencies.state.resultBytes.get(this.#application) ?? 0
    const hasBytes = this.#inFlightBytes + resultBytes < inFlightBytesMax
    return hasBytes ? this.#dependencies.options.deliveringMax - this.#inFlight : 0
  }

  /** Returns the other queues whose jobs may compete for the same slots. */
  #rivals(queue: ClaimQueue): readonly ClaimQueue[] {
    if (this.#queues.size === 1) return []
    return [...this.#queues.values()].filter(
      (other) => other !== queue && other.backlog.mayHaveJobs && other.workers.mode() !== 'none',
    )
  }

  /** Returns the priority below which another queue of the application comes first. */
  #nextPriority(queue: ClaimQueue): number | undefined {
    const lower = this.#rivals(queue)
      .map(({ backlog }) => backlog.priority)
      .filter((one) => one <= queue.backlog.priority)
    return lower.length === 0 ? undefined : Math.max(...lower)
  }

  #dispatch(queue: ClaimQueue, message: StoredMessage, claim: Claim): void {
    queue.dispatched(claim)
    void this.#dependencies.dispatch(message, claim).then(() => {
      queue.settled(claim)
      this.#count(queue, -1, -message.payload.length)
      this.schedule()
    })
  }

  #serve(queue: ClaimQueue, mayClaim = false): void {
    const { workers, backlog, prefetch } = queue
    if (this.#dependencies.onlyEnqueues?.()) backlog.waiting = 0
    const ahead = prefetch.ahead + Number(queue.isOffering)
    const mode = backlog.waiting + ahead === 0 || this.#isStopped ? 'none' : workers.mode()
    for (const [message, claim] of queue.takePrefetched(mode === 'slots'))
      this.#dispatch(queue, message, claim)
    if (mode !== 'none' && mayClaim) this.#claimMore(queue, mode)
    const wanted = ahead + (this.#capacity > 0 ? backlog.waiting : 0)
    workers.demand(mode === 'slots' ? wanted : 0)
  }

  #claimMore(queue: ClaimQueue, workers: 'slots' | 'open' | 'stale'): void {
    const planned = queue.plan(workers, this.#capacity)
    if (planned !== null) void this.#claim(queue, planned)
  }

  async #claim(queue: ClaimQueue, planned: PlannedClaim): Promise<void> {
    const { state } = this.#dependencies
    const [{ route, backlog }, { mode, limit, slots }] = [queue, planned]
    const { promise, resolve } = Promise.withResolvers<void>()
    queue.beginClaim(planned)
    this.#inFlight += limit
    state.claiming(1)
    this.#claims.add(promise)
    const messages = await this.#read(queue, planned)
    for (const [index, message] of messages.entries()) {
      const job = isAttempt(mode) ? message : { ...message, examinedIn: route.state }
      backlog.position = placeOf(message)
      this.#claimed.push([queue, job, { route, mode, slot: slots[index] }])
    }
    queue.endClaim(planned, messages.length)
    this.#inFlight -= limit
    state.claiming(-1)
    this.#claims.delete(promise)
    resolve()
    this.schedule()
  }

  /** Claims jobs in the store, and corrects the backlog by what it finds. It never rejects. */
  async #read(
    queue: ClaimQueue,
    { mode, limit, slots }: PlannedClaim,
  ): Promise<readonly StoredMessage[]> {
    const { store, state, lease } = this.#dependencies
    const { name, route, backlog } = queue
    const [nowMs, mark] = [this.#dependencies.nowMs(), backlog.mark()]
    let priorityMin = isAttempt(mode) ? this.#nextPriority(queue) : undefined
    for (const { priorityMin: lent } of slots)
      if (lent !== undefined) priorityMin = Math.max(lent, priorityMin ?? lent)
    const hasLease = isAttempt(mode) || route.state === 'lost'
    try {
      const messages = await store.due({
        ...{ nowMs, limit, bytesMax: inFlightBytesMax, queue: name, priorityMin },
        untilMs: hasLease ? lease.untilMs(nowMs) : nowMs + rerouteLeaseMs,
        isAttempt: isAttempt(mode),
        worker: queue.workers.onlyWorker,
      })
      state.readSucceeded()
      queue.commits.claimed(messages.length)
      const bytes = messages.reduce((sum, { payload }) => sum + payload.length, 0)
      if (messages.length < limit) {
        this.shortClaims += 1
        if (priorityMin !== undefined) {
          backlog.exhaustedFrom(priorityMin, mark)
          this.#events.staleRank()
        }
        if (bytes > largeClaimBytes) backlog.waiting += limit - messages.length
        else backlog.exhausted(mark)
      } else if (lease.isShared && mayHaveMore(queue, messages, nowMs)) backlog.add()
      const isShort = messages.length < limit && bytes <= largeClaimBytes
      this.#events.claimed(name, messages.length, isShort && priorityMin === undefined)
      this.#count(queue, messages.length, bytes)
      return messages
    } catch (error) {
      state.reportError(error)
      backlog.waiting += limit
      this.pause(claimRetryMs)
      return []
    }
  }

  #count(queue: ClaimQueue, jobs: number, bytes: number): void {
    queue.inFlight += jobs
    this.#inFlight += jobs
    this.#inFlightBytes += bytes
    this.#dependencies.state.delivering(jobs)
  }

  #queue(route: string): ClaimQueue {
    let queue = this.#queues.get(route)
    if (queue === undefined) {
      const { workers, scheduler, lease } = this.#dependencies
      const [name, parsed] = [{ application: this.#application, route }, parseQueueRoute(route)]
      const own =
        parsed.state === 'queued' ? workers.open(name, this.schedule) : fixedRoute('stale')
      const parts = { name, route: parsed, workers: own, isShared: lease.isShared }
      queue = new ClaimQueue(parts, scheduler, this.schedule)
      this.#queues.set(route, queue)
    }
    return queue
  }
}
