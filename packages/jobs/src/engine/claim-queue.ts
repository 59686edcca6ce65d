/**
 * One queue as this node claims from it. Its mode says what it does next.
 *
 * | mode        | when                                            | its next claim                         |
 * | ----------- | ----------------------------------------------- | -------------------------------------- |
 * | `idle`      | No job is known to be ready                     | none                                   |
 * | `claiming`  | It has as many claims in flight as it may       | none                                   |
 * | `returning` | Jobs are being put back; later ones would pass  | none                                   |
 * | `sweep`     | It has jobs that belong in another queue        | examines jobs, and puts each back      |
 * | `reroute`   | Its route is stale, `unrouted` or `lost`        | examines jobs, which then change queue |
 * | `prefetch`  | Its jobs finish faster than the store claims    | takes jobs before they have slots      |
 * | `start`     | Otherwise                                       | takes one job for each free slot       |
 */
import type { QueueName, Scheduler, StoredMessage } from '@nodosum/kernel'
import { invariant } from '@nodosum/kernel/internal'
import { Backlog } from './backlog.ts'
import { ExpectedCommits } from './expected-commits.ts'
import type { QueueRoute } from './job-state.ts'
import { Prefetch } from './prefetch.ts'
import type { Route, Slot } from './workers.ts'

/** Jobs per claim that only gives them a new route. */
const reroutesMax = 256

export type ClaimMode = 'start' | 'prefetch' | 'reroute' | 'sweep'
type QueueMode = ClaimMode | 'idle' | 'claiming' | 'returning'

/** The terms on which a job was claimed. Only `start` runs it: a prefetched job gets that mode with its slot. */
export interface Claim {
  readonly route: QueueRoute
  readonly mode: ClaimMode
  readonly slot: Slot | undefined
}

/** One call of the store's `due`. */
export interface PlannedClaim {
  readonly mode: ClaimMode
  readonly limit: number
  readonly slots: readonly Slot[]
}

/** Whether a claim counts an attempt, rather than only examining its jobs. */
export function isAttempt(mode: ClaimMode): boolean {
  return mode === 'start' || mode === 'prefetch'
}

export class ClaimQueue {
  readonly name: QueueName
  readonly route: QueueRoute
  readonly workers: Route
  readonly backlog: Backlog = new Backlog()
  readonly prefetch: Prefetch
  readonly commits: ExpectedCommits
  /** Jobs that are claimed and not yet settled. */
  inFlight = 0
  /** Whether a job is being inserted that may get one of this node's slots. */
  isOffering = false
  /** The position of the last job that this node has written to the queue. */
  ownPosition = 0
  #claims = 0
  #returning = 0
  #needsSweep = false
  readonly #isShared: boolean

  /** @param onChange is called when the queue may have something to do */
  constructor(
    queue: Pick<ClaimQueue, 'name' | 'route' | 'workers'> & { readonly isShared: boolean },
    scheduler: Scheduler,
    onChange: () => void,
  ) {
    this.name = queue.name
    this.route = queue.route
    this.workers = queue.workers
    this.#isShared = queue.isShared
    this.prefetch = new Prefetch(scheduler, onChange)
    this.commits = new ExpectedCommits(scheduler, (count) => {
      this.backlog.add(count)
      onChange()
    })
  }

  get isClaiming(): boolean {
    return this.#claims > 0
  }

  get isReturning(): boolean {
    return this.#returning > 0
  }

  /** Whether it has ready jobs, and a worker that could take them. */
  get hasDemand(): boolean {
    return this.backlog.waiting > 0 && this.workers.mode() !== 'none'
  }

  sweep(): void {
    this.#needsSweep = true
  }

  /** Returns the next claim, with the slots that it has taken, or null. @param room the most jobs that it may take */
  plan(workers: 'slots' | 'open' | 'stale', room: number): PlannedClaim | null {
    const limit = Math.min(room, this.backlog.waiting)
    const mode = limit > 0 ? this.#modeFor(workers) : 'idle'
    switch (mode) {
      case 'idle':
      case 'claiming':
      case 'returning':
        return null
      case 'sweep':
      case 'reroute':
        return { mode, limit: Math.min(limit, reroutesMax), slots: [] }
      case 'prefetch': {
        const count = this.prefetch.refill(limit)
        return count > 0 ? { mode, limit: count, slots: [] } : null
      }
      case 'start': {
        if (workers === 'open') return { mode, limit, slots: [] }
        const slots = this.workers.acquire(limit)
        return slots.length > 0 ? { mode, limit: slots.length, slots } : null
      }
    }
  }

  beginClaim({ mode, limit, slots }: PlannedClaim): void {
    invariant(!this.isReturning, 'a claim would overtake the jobs that are being put back')
    invariant(mode === 'start' || slots.length === 0, 'only a claim that starts jobs has slots')
    invariant(mode !== 'sweep' || !this.isClaiming, 'a sweep has to see the first jobs')
    this.#claims += 1
    this.backlog.waiting -= limit
    if (this.backlog.waiting === 0 && slots.length > 0) this.workers.cancelWakeUp?.()
    if (mode === 'sweep') this.#needsSweep = false
    if (mode === 'prefetch') this.prefetch.ahead += limit
  }

  endClaim({ mode, limit, slots }: PlannedClaim, found: number): void {
    invariant(this.isClaiming, 'a claim has ended twice')
    this.#claims -= 1
    for (const slot of slots.slice(found)) slot.release()
    if (mode === 'prefetch') this.prefetch.ahead -= limit - found
  }

  /** Takes the prefetched jobs that now get a slot, and those that have to go back. */
  takePrefetched(hasWorkers: boolean): [StoredMessage, Claim][] {
    const acquire = hasWorkers && !this.isReturning ? this.workers : null
    return this.prefetch
      .take(acquire)
      .map(([job, slot]) => [job, { route: this.route, mode: slot ? 'start' : 'prefetch', slot }])
  }

  dispatched({ mode }: Claim): void {
    if (comesBack(mode)) this.#returning += 1
  }

  settled({ mode, slot }: Claim): void {
    if (comesBack(mode)) this.#returning -= 1
    if (slot !== undefined) this.prefetch.finished()
  }

  #modeFor(workers: 'slots' | 'open' | 'stale'): QueueMode {
    // Concurrent claims on a shared store could return out of order.
    const claimsMax = this.#isShared || workers !== 'slots' || this.#needsSweep ? 1 : 2
    if (this.#claims >= claimsMax) return 'claiming'
    if (this.isReturning) return 'returning'
    if (this.#needsSweep) return 'sweep'
    if (workers === 'stale') return 'reroute'
    const isAhead = this.prefetch.isActive || this.prefetch.ahead > 0
    return workers === 'slots' && isAhead ? 'prefetch' : 'start'
  }
}

/** Whether a job that is dispatched in this mode may return to the front of its queue. */
function comesBack(mode: ClaimMode): boolean {
  return mode === 'prefetch' || mode === 'sweep'
}
