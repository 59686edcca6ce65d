import type { ApplicationId, NodeId, QueueName, TimerHandle } from '@nodosum/kernel'
import type { Pauses } from '../engine/pauses.ts'
import type { NewJobs, Route, Slot } from '../engine/workers.ts'
import { type Host, sendWake } from './job-channel.ts'
import type { LeavingWorkers } from './leaving-workers.ts'
import type { MissingMethods } from './missing-methods.ts'
import type { CreditUser, WorkerCredits } from './worker-credits.ts'
import { eligibleNodes, type JobRoute, parseRoute, untriedNodes } from './worker-route.ts'

/** While jobs wait, the number of workers that are asked for slots doubles this often. */
const widenMs = 25
/** Workers of a shared store that one batch of jobs wakes. The others find a backlog at their next poll. */
const wokenMax = 4
/** How many other workers a wake-up names, to which a busy worker passes it on. */
const fallbacksMax = 8
/**
 * After a wake-up for this many jobs, the next one waits this long, unless a job has a higher priority. The workers
 * then need fewer statements per job (benchmark `postgres-jobs`).
 */
const burst = { jobs: 32, pauseMs: 20 }
/**
 * Transactions end one by one, so their jobs are a burst if they come within about `windowMs` (benchmark `transactions`).
 * Other jobs do not count: a few callers that each await a result would spend their time in the pauses.
 */
const transactions = { windowMs: 400, pauseMs: 40 }
/**
 * A node with a free slot has this long to begin its own claim for a single job, before it wakes another. Getting the slot takes
 * some turns of the event loop, however long they are on a starved machine.
 */
const ownClaim = { turns: 10, thenMs: 20 }

export interface QueueWorkersDependencies
  extends Pick<Host, 'self' | 'directory' | 'scheduler' | 'random' | 'channel'> {
  readonly missing: MissingMethods
  readonly leaving: LeavingWorkers
  readonly pauses: Pauses
  /** Whether this node runs the application's jobs although it is draining. */
  readonly lastResort: (application: string) => boolean
  /** The nodes that claim from this node's store by themselves. */
  storePeers(): readonly NodeId[]
  /** Whether this node has a free slot for the application. */
  hasFreeSlot(application: string): boolean
  credits(application: ApplicationId, node: NodeId, isolation: number): WorkerCredits
}

/** Gets slots for one queue from the workers of its route. */
export class QueueWorkers implements Route, CreditUser {
  readonly #name: QueueName
  readonly #route: JobRoute
  readonly #dependencies: QueueWorkersDependencies
  readonly #onSlots: () => void
  readonly #asked = new Map<NodeId, WorkerCredits>()
  /** Also has the workers that were asked earlier, whose slots may linger. */
  readonly #known = new Map<NodeId, WorkerCredits>()
  /** The route's workers, and those of them that this node delivers to. Updated by `mode`. */
  #all: readonly NodeId[] = []
  #served: readonly NodeId[] = []
  #width = 0
  #turn: number
  #widening: TimerHandle | null = null
  /** The new jobs, until the workers are woken. */
  readonly #news = { count: 0, ofTransactions: 0, priority: 0, isUncommitted: false }
  /** The pause that follows the last wake-up, on the monotonic clock, and the priority of that wake-up. */
  #pause = { untilMs: 0, priority: 0 }
  /** The jobs of transactions in earlier wake-ups, of which older ones count less. */
  #recent = { jobs: 0, atMs: 0 }
  #waking: TimerHandle | null = null

  constructor(name: QueueName, onSlots: () => void, dependencies: QueueWorkersDependencies) {
    this.#name = name
    this.#route = parseRoute(name.route)
    this.#dependencies = dependencies
    this.#onSlots = onSlots
    this.#turn = dependencies.random.integer(0, 65_535)
  }

  get onlyWorker(): NodeId | undefined {
    return this.#served.length === 1 ? this.#served[0] : undefined
  }

  mode(): ReturnType<Route['mode']> {
    const { self, directory, storePeers, missing, leaving, pauses } = this.#dependencies
    const { node, chosen, pinned, open, anonymous, method } = this.#route
    if (directory.isJoining === true || (pinned && node !== self)) return 'none'
    if (pauses.stops(this.#name.application, method)) return 'none'
    if (open) return 'open'
    // A draining node owns no keys, so it cannot stand in for a chosen worker.
    const standIns =
      !chosen && this.#dependencies.lastResort(this.#name.application) ? [self] : undefined
    const eligible = eligibleNodes(this.#route, this.#name.application, directory, standIns)
    if (chosen && (node === undefined ? eligible.length > 0 : !eligible.includes(node)))
      return 'stale'
    if (node === undefined) this.#all = eligible
    else this.#all = eligible.includes(node) || this.#lacksHandler(node) ? [node] : []
    const untried = untriedNodes(this.#route, this.#name.application, directory)
    if (untried.length > 0) this.#all = untried
    else if (method !== undefined)
      this.#all = missing.without(this.#name.application, method, this.#all)
    this.#all = leaving.without(this.#name.application, method, this.#all)
    const peers = anonymous ? [] : storePeers()
    this.#served =
      peers.length === 0
        ? this.#all
        : this.#all.filter((one) => one === self || !peers.includes(one))
    return this.#served.length === 0 ? 'none' : 'slots'
  }

  acquire(max: number): readonly Slot[] {
    const slots: Slot[] = []
    while (slots.length < max) {
      let best: WorkerCredits | undefined
      for (const credits of this.#known.values()) {
        const isBetter = credits.free > 0 && (best === undefined || credits.inUse < best.inUse)
        if (isBetter && this.#served.includes(credits.node)) best = credits
      }
      if (best === undefined) break
      slots.push(best.take(this.#all.length > 1))
      const { method } = this.#route
      // A worker that has lacked the method is tried with one job.
      if (
        method !== undefined &&
        this.#dependencies.missing.probe(this.#name.application, method, best.node)
      )
        break
    }
    return slots
  }

  demand(jobs: number): void {
    const { scheduler, credits } = this.#dependencies
    const { isolation = 0 } = this.#route
    const served = jobs === 0 ? [] : this.#served
    this.#width = Math.min(served.length, Math.max(this.#width, Number.isFinite(jobs) ? jobs : 1))
    for (const [node, one] of this.#known) {
      if (!served.includes(node) && this.#asked.delete(node)) one.leave(this)
      if (!this.#served.includes(node)) this.#known.delete(node)
    }
    while (this.#asked.size < this.#width) {
      const node = served[this.#turn++ % served.length] as NodeId
      if (this.#asked.has(node)) continue
      const one = credits(this.#name.application as ApplicationId, node, isolation)
      this.#asked.set(node, one)
      this.#known.set(node, one)
      one.join(this)
    }
    if (this.#width < served.length)
      this.#widening ??= scheduler.after(widenMs, () => this.#widen())
    else this.#stopWidening()
  }

  granted(count: number): void {
    if (count > 0) this.#onSlots()
    else this.#widen()
  }

  notify({ count, priority, isUncommitted }: NewJobs, isOfTransaction: boolean): void {
    const { scheduler } = this.#dependencies
    const news = this.#news
    const isFirstOfRank = news.count === 0 || priority > news.priority
    if (isFirstOfRank) news.priority = priority
    news.isUncommitted = isUncommitted || (news.count > 0 && news.isUncommitted)
    news.count += count
    if (isOfTransaction) news.ofTransactions += count
    if (!isFirstOfRank) return
    const waitMs = priority > this.#pause.priority ? 0 : this.#pause.untilMs - scheduler.nowMs()
    const wake = (): void => this.#wakePeers(true)
    this.#waking?.cancel()
    this.#waking = waitMs > 0 ? scheduler.after(waitMs, wake) : scheduler.immediate(wake)
  }

  cancelWakeUp(): void {
    this.#news.count = 0
    this.#news.ofTransactions = 0
    this.#waking?.cancel()
    this.#waking = null
  }

  #awaitOwnClaim(turns: number): void {
    const { scheduler } = this.#dependencies
    this.#waking =
      turns > 0
        ? scheduler.immediate(() => this.#awaitOwnClaim(turns - 1))
        : scheduler.after(ownClaim.thenMs, () => this.#wakePeers(false))
  }

  #wakePeers(mayWait: boolean): void {
    const { self, channel, storePeers, scheduler, hasFreeSlot } = this.#dependencies
    const { count, ofTransactions, priority, isUncommitted } = this.#news
    this.mode()
    if (mayWait && count === 1 && this.#all.includes(self) && hasFreeSlot(this.#name.application)) {
      return this.#awaitOwnClaim(ownClaim.turns)
    }
    this.cancelWakeUp()
    // During a burst the workers take turns, because all that are woken together claim the same jobs.
    const nowMs = scheduler.nowMs()
    const isInBurst = this.#pause.untilMs > 0 && nowMs < this.#pause.untilMs + burst.pauseMs
    const pauseMs = this.#pauseAfter(count, ofTransactions, nowMs)
    this.#pause = { untilMs: pauseMs === 0 ? 0 : nowMs + pauseMs, priority }
    const all = this.#all.filter((node) => node !== self && storePeers().includes(node))
    const first = this.#turn++ % all.length
    const peers = [...all.slice(first), ...all.slice(0, first)]
    const application = this.#name.application as ApplicationId
    const wake = {
      kind: 'wake',
      application,
      route: this.#name.route,
      priority,
      count,
      isUncommitted,
    } as const
    for (const node of peers.splice(0, isInBurst ? 1 : Math.min(wokenMax, count))) {
      sendWake(channel, { ...wake, next: [node, ...peers.slice(0, fallbacksMax)] })
    }
  }

  #pauseAfter(count: number, ofTransactions: number, nowMs: number): number {
    const weight = Math.exp((this.#recent.atMs - nowMs) / transactions.windowMs)
    const jobs = ofTransactions + this.#recent.jobs * weight
    // With the limit, a large batch does not delay the single jobs after it.
    this.#recent = { jobs: Math.min(jobs, burst.jobs), atMs: nowMs }
    if (count >= burst.jobs) return burst.pauseMs
    return jobs >= burst.jobs ? transactions.pauseMs : 0
  }

  /** A named node gets the job even then, so that its rejection explains why the job does not run. */
  #lacksHandler(node: NodeId): boolean {
    const { directory } = this.#dependencies
    return (
      directory.isPresent(node) &&
      !directory.members?.(this.#name.application as ApplicationId).includes(node)
    )
  }

  #widen(): void {
    this.#stopWidening()
    this.#width *= 2
    this.#onSlots()
  }

  #stopWidening(): void {
    this.#widening?.cancel()
    this.#widening = null
  }
}
