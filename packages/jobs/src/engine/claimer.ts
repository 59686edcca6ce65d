import type { QueueName, StoredMessage, TimerHandle } from '@nodosum/kernel'
import { parseRecord } from '../json-checks.ts'
import type { OutboxDependencies } from '../ports.ts'
import { ExpectedCommits } from './expected-commits.ts'
import { type ClaimedJob, parseQueueRoute, type QueueRoute } from './job-state.ts'
import type { Lease } from './lease.ts'
import type { OutboxState } from './outbox-state.ts'
import { Prefetch } from './prefetch.ts'
import type { Queues } from './queues.ts'
import { fixedRoute, type NewJobs, type Route, type Slot, type Workers } from './workers.ts'

/** Limit for the payloads of one application's jobs in flight. A single claim may exceed it. */
const inFlightBytesMax = 33_554_432
/** A claim with more payload than this may have been cut short by the byte limit. */
const largeClaimBytes = 1_048_576
/** Jobs per claim that only gives them a new route, and how long such a claim lasts. */
const reroutesMax = 256
const rerouteLeaseMs = 30_000
const claimRetryMs = 500
/** A claim that follows a wake-up finds its job within this time. */
const promptMs = 50

/** The terms on which a message was claimed. */
export interface Claim {
  readonly route: QueueRoute
  /** False if the message is only being examined, so that the claim counted no attempt. */
  readonly isAttempt: boolean
  readonly slot: Slot | undefined
  /** The job was prefetched and has no slot yet. If it is dispatched like this, it is put back. */
  readonly lacksSlot?: boolean
  /** The job is examined in a queue that has workers, and goes back if it belongs there. */
  readonly isSweep?: boolean
}

/** This node's view of one queue. */
interface Queue {
  readonly name: QueueName
  readonly route: QueueRoute
  readonly workers: Route
  readonly prefetch: Prefetch
  readonly commits: ExpectedCommits
  /** Ready jobs that no claim in flight covers. `Infinity` if their number is unknown. */
  waiting: number
  /** Totals from which a claim learns what has happened since it began. */
  added: number
  wakeUps: number
  claims: number
  inFlight: number
  /** The queue has jobs that belong in another, so its next claim only gives jobs their routes. */
  needsSweep: boolean
  /** Prefetched or swept jobs that are being put back. Later jobs must not overtake them. */
  returning: number
  /** The rank of the first job: an upper bound of its priority, and its position as last seen. */
  priority: number
  position: number
  /** The queue may have jobs below a priority that it had to leave to another queue. The next poll tells. */
  isUnranked: boolean
}

export interface ClaimerDependencies
  extends Pick<
    OutboxDependencies,
    'store' | 'options' | 'scheduler' | 'onlyEnqueues' | 'pauses' | 'lastResort'
  > {
  readonly state: OutboxState
  readonly lease: Lease
  readonly workers: Pick<Workers<never>, 'open'>
  readonly queues: Queues
  nowMs(): number
  /** Resolves when the message is settled, and never rejects. Releases the slot. */
  dispatch(message: StoredMessage, claim: Claim): Promise<void>
}

function placeOf({ position, turn }: StoredMessage): number {
  return turn || position
}

/** Sorts claimed jobs by priority, and then by their place in the queue. Stores return the priority only in the envelope. */
function inStartOrder(claimed: [Queue, StoredMessage, Claim][]): typeof claimed {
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
 * count of a later one. Without slots, the wake-ups may come from the user's code, so their counts are never trusted.
 */
function mayHaveMore(
  { workers }: Queue,
  claimed: readonly StoredMessage[],
  nowMs: number,
): boolean {
  if (workers.mode() === 'open') return true
  return claimed.some(
    ({ acceptedMs, runAtMs }) => runAtMs === undefined && nowMs - acceptedMs > promptMs,
  )
}

/** Claims one application's jobs: as many as its workers have free slots for. */
export class Claimer {
  /** Counts the times that a queue was found empty or forgotten. A job being written may have been missed. */
  shortClaims = 0
  readonly #application: string
  readonly #dependencies: ClaimerDependencies
  readonly #onStaleRank: () => void
  /** By route. Only queues with ready or running jobs stay here. */
  readonly #queues = new Map<string, Queue>()
  /** Claimed messages that are dispatched at the end of this event loop turn. */
  readonly #claimed: [Queue, ClaimedJob, Claim][] = []
  /** Jobs in flight, plus those that the claims in flight may return. */
  #inFlight = 0
  #inFlightBytes = 0
  readonly #claims = new Set<Promise<void>>()
  #isScheduled = false
  #pause: TimerHandle | null = null
  #nextPauseMs = 0

  constructor(application: string, dependencies: ClaimerDependencies, onStaleRank: () => void) {
    this.#onStaleRank = onStaleRank
    this.#application = application
    this.#dependencies = dependencies
  }

  /** Whether jobs are being claimed, or are waiting for a slot of an existing worker. */
  get hasWork(): boolean {
    for (const { claims, waiting, workers, isUnranked } of this.#queues.values()) {
      if (claims > 0 || isUnranked || (waiting > 0 && workers.mode() !== 'none')) return true
    }
    return this.#claimed.length > 0
  }

  /** Whether further claims are likely. */
  get hasBacklog(): boolean {
    for (const { waiting, prefetch } of this.#queues.values())
      if (waiting > 0 || prefetch.isActive) return !this.#isStopped
    return false
  }

  /** Records that a queue has jobs ready. @param count default: an unknown number */
  wake(
    route: string,
    count?: number,
    head?: { readonly priority: number; readonly position?: number },
  ): void {
    const queue = this.#queue(route)
    if (head !== undefined && (queue.waiting === 0 || head.priority > queue.priority))
      queue.priority = head.priority
    queue.position = head?.position ?? queue.position
    queue.waiting += count ?? Number.POSITIVE_INFINITY
    if (count === undefined) queue.wakeUps += 1
    else queue.added += count
    this.schedule()
  }

  added(route: string, jobs: NewJobs): void {
    if (jobs.isUncommitted && !this.#dependencies.state.isClosed)
      this.#queue(route).commits.add(jobs.count)
    this.wake(route, jobs.count, jobs)
  }

  /** Wakes the queue's workers on other nodes. */
  notify(route: string, jobs: NewJobs): void {
    this.#queue(route).workers.notify?.(jobs)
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
    let slot: Slot | undefined
    let lacksSlot = false
    if (!isUrgent && this.#dependencies.queues.only === null) {
      const mode = queue.workers.mode()
      if (mode === 'slots' && !this.#dependencies.lease.isShared) {
        if (queue.waiting > 0) this.#claimMore(queue, mode)
        if (
          queue.waiting + queue.returning > 0 ||
          queue.isUnranked ||
          this.#capacity <= 0 ||
          this.#rivals(queue).length > 0
        )
          return null
        lacksSlot = queue.prefetch.capacity > 0
        if (lacksSlot) queue.prefetch.ahead += 1
        else if (queue.prefetch.ahead === 0) [slot] = queue.workers.acquire(1)
        if (slot === undefined && !lacksSlot) return null
      } else if (mode !== 'open' || queue.waiting > 0) return null
    }
    this.#count(queue, 1, bytes)
    return { route: queue.route, isAttempt: true, slot, lacksSlot }
  }

  /** @param isStored false if the write has failed */
  stored(message: StoredMessage, claim: Claim, isStored: boolean): void {
    const queue = this.#queue(claim.route.text)
    if (isStored) this.#claimed.push([queue, message, claim])
    else {
      claim.slot?.release()
      if (claim.lacksSlot) queue.prefetch.ahead -= 1
      this.#count(queue, -1, -message.payload.length)
    }
    this.schedule()
  }

  /** Call when a claimed job belongs in another queue. Those behind it then move in bulk, without using slots. */
  sweep(route: string): void {
    this.#queue(route).needsSweep = true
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
      (queue) => [queue, queue.added + queue.wakeUps, queue.isUnranked] as const,
    )
    return () => {
      this.shortClaims += 1
      for (const [queue, , wasUnranked] of before) if (wasUnranked) queue.isUnranked = false
      for (const [queue, changes] of before)
        if (queue.added + queue.wakeUps === changes) queue.waiting = 0
    }
  }

  /** Forgets idle queues. Those that still have jobs are found again by a poll. Returns true if none is left. */
  prune(): boolean {
    for (const [route, queue] of this.#queues) {
      if (
        queue.claims + queue.inFlight > 0 ||
        queue.commits.isWaiting ||
        (queue.waiting > 0 && queue.workers.mode() !== 'none')
      )
        continue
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
    for (const [queue, message, claim] of inStartOrder(this.#claimed.splice(0))) {
      if (claim.lacksSlot) queue.prefetch.add(message)
      else this.#dispatch(queue, message, claim)
    }
    const queues = [...this.#queues.values()]
    queues.sort((one, other) => other.priority - one.priority || one.position - other.position)
    // A queue whose claim is in flight may want the next slots too, so lower priorities wait for its result.
    const claiming = queues.find(
      ({ claims, waiting, isUnranked }) => isUnranked || (claims > 0 && waiting > 0),
    )
    for (const queue of queues)
      this.#serve(queue, claiming === undefined || queue.priority >= claiming.priority)
  }

  get #isStopped(): boolean {
    const { state, lease, lastResort } = this.#dependencies
    const isPaused = state.isPaused && !(lease.isShared && lastResort?.(this.#application))
    return state.isClosed || isPaused || this.#pause !== null
  }

  get #capacity(): number {
    const hasBytes = this.#inFlightBytes < inFlightBytesMax
    return hasBytes ? this.#dependencies.options.deliveringMax - this.#inFlight : 0
  }

  /** Returns the other queues whose jobs may compete for the same slots. */
  #rivals(queue: Queue): readonly Queue[] {
    if (this.#queues.size === 1) return []
    return [...this.#queues.values()].filter(
      (other) =>
        other !== queue &&
        (other.waiting > 0 || other.isUnranked) &&
        other.workers.mode() !== 'none',
    )
  }

  /** Returns the priority below which another queue of the application comes first. */
  #nextPriority(queue: Queue): number | undefined {
    const lower = this.#rivals(queue)
      .map(({ priority }) => priority)
      .filter((one) => one <= queue.priority)
    return lower.length === 0 ? undefined : Math.max(...lower)
  }

  #dispatch(queue: Queue, message: StoredMessage, claim: Claim): void {
    const isReturning = claim.lacksSlot || claim.isSweep
    if (isReturning) queue.returning += 1
    void this.#dependencies.dispatch(message, claim).then(() => {
      if (isReturning) queue.returning -= 1
      if (claim.slot !== undefined) queue.prefetch.finished()
      this.#count(queue, -1, -message.payload.length)
      this.schedule()
    })
  }

  #serve(queue: Queue, mayClaim = false): void {
    const { workers, prefetch } = queue
    if (this.#dependencies.onlyEnqueues?.()) queue.waiting = 0
    const mode = queue.waiting + prefetch.ahead === 0 || this.#isStopped ? 'none' : workers.mode()
    if (prefetch.buffer.length > 0) {
      const mayStart = mode === 'slots' && queue.returning === 0 && !prefetch.isUnwinding
      const slots = mayStart ? workers.acquire(prefetch.buffer.length) : []
      const leaving = prefetch.buffer.splice(
        0,
        mayStart && prefetch.mayKeep(slots.length) ? slots.length : prefetch.ahead,
      )
      const { route } = queue
      prefetch.ahead -= leaving.length
      prefetch.isUnwinding = leaving.length > slots.length
      for (const [index, { message }] of leaving.entries()) {
        const slot = slots[index]
        this.#dispatch(queue, message, {
          route,
          isAttempt: true,
          slot,
          lacksSlot: slot === undefined,
        })
      }
    }
    if (prefetch.ahead === 0) prefetch.isUnwinding = false
    if (mode !== 'none' && mayClaim) this.#claimMore(queue, mode)
    workers.demand(mode === 'slots' ? prefetch.ahead + (this.#capacity > 0 ? queue.waiting : 0) : 0)
  }

  #claimMore(queue: Queue, mode: 'slots' | 'open' | 'stale'): void {
    const { workers, prefetch } = queue
    // Concurrent claims on a shared store could return out of order.
    const claimsMax = this.#dependencies.lease.isShared || mode !== 'slots' ? 1 : 2
    let limit = Math.min(this.#capacity, queue.waiting)
    if (limit <= 0 || queue.claims >= claimsMax || queue.returning > 0) return
    if (queue.needsSweep) {
      if (queue.claims > 0) return
      queue.needsSweep = false
      return void this.#claim(queue, Math.min(limit, reroutesMax), [], {
        isAttempt: false,
        isSweep: true,
      })
    }
    const lacksSlot = mode === 'slots' && (prefetch.isActive || prefetch.ahead > 0)
    const slots = mode === 'slots' && !lacksSlot ? workers.acquire(limit) : []
    if (mode === 'slots') limit = lacksSlot ? Math.min(limit, prefetch.capacity) : slots.length
    else if (mode === 'stale') limit = Math.min(limit, reroutesMax)
    if (limit > 0) void this.#claim(queue, limit, slots, { isAttempt: mode !== 'stale', lacksSlot })
  }

  async #claim(
    queue: Queue,
    limit: number,
    slots: readonly Slot[],
    terms: Pick<Claim, 'isAttempt' | 'lacksSlot' | 'isSweep'>,
  ): Promise<void> {
    const { queues, state, lease } = this.#dependencies
    const { added, wakeUps, name, route } = queue
    const { isAttempt, lacksSlot = false, isSweep = false } = terms
    const nowMs = this.#dependencies.nowMs()
    const untilMs =
      isAttempt || route.state === 'lost' ? lease.untilMs(nowMs) : nowMs + rerouteLeaseMs
    const priorityMin = isAttempt ? this.#nextPriority(queue) : undefined
    const which = { queue: name, isAttempt, priorityMin, worker: queue.workers.onlyWorker }
    queue.waiting -= limit
    if (queue.waiting === 0 && slots.length > 0) queue.workers.cancelWakeUp?.()
    queue.claims += 1
    if (lacksSlot) queue.prefetch.ahead += limit
    this.#inFlight += limit
    state.claiming(1)
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#claims.add(promise)
    let messages: readonly StoredMessage[] = []
    try {
      messages = await queues.rows.due({
        nowMs,
        untilMs,
        limit,
        bytesMax: inFlightBytesMax,
        ...which,
      })
      state.readSucceeded()
      queue.commits.claimed(messages.length)
      const bytes = messages.reduce((sum, { payload }) => sum + payload.length, 0)
      if (messages.length < limit) {
        this.shortClaims += 1
        if (priorityMin !== undefined) {
          // What is left has a lower priority, unless it was added meanwhile.
          if (queue.added === added && queue.wakeUps === wakeUps) queue.priority = priorityMin - 1
          queue.isUnranked = true
          this.#onStaleRank()
        }
        if (bytes > largeClaimBytes) queue.waiting += limit - messages.length
        else if (queue.wakeUps === wakeUps)
          queue.waiting = Math.min(queue.waiting, queue.added - added)
      } else if (lease.isShared && mayHaveMore(queue, messages, nowMs)) this.wake(route.text)
      this.#count(queue, messages.length, bytes)
    } catch (error) {
      state.reportError(error)
      queue.waiting += limit
      this.pause(claimRetryMs)
    }
    for (const [index, message] of messages.entries()) {
      queue.position = placeOf(message)
      this.#claimed.push([
        queue,
        isAttempt ? message : { ...message, examinedIn: route.state },
        { route, isAttempt, slot: slots[index], lacksSlot, isSweep },
      ])
    }
    for (const slot of slots.slice(messages.length)) slot.release()
    queue.claims -= 1
    if (lacksSlot) queue.prefetch.ahead -= limit - messages.length
    this.#inFlight -= limit
    state.claiming(-1)
    this.#claims.delete(promise)
    resolve()
    this.schedule()
  }

  #count(queue: Queue, jobs: number, bytes: number): void {
    queue.inFlight += jobs
    this.#inFlight += jobs
    this.#inFlightBytes += bytes
    this.#dependencies.state.delivering(jobs)
  }

  #queue(route: string): Queue {
    let queue = this.#queues.get(route)
    if (queue === undefined) {
      const name = { application: this.#application, route }
      const parsed = parseQueueRoute(route)
      const counts = { waiting: 0, added: 0, wakeUps: 0, claims: 0, returning: 0, inFlight: 0 }
      queue = {
        name,
        route: parsed,
        workers:
          parsed.state === 'queued'
            ? this.#dependencies.workers.open(name, this.schedule)
            : fixedRoute('stale'),
        commits: new ExpectedCommits(this.#dependencies.scheduler, (count) =>
          this.wake(route, count),
        ),
        prefetch: new Prefetch(this.#dependencies.scheduler, this.schedule),
        ...counts,
        priority: 0,
        position: 0,
        isUnranked: false,
        needsSweep: false,
      }
      this.#queues.set(route, queue)
    }
    return queue
  }
}
