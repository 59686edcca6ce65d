import type { QueueName, TimerHandle } from '@nodosum/kernel'
import { type TurnPace, type Turns, untilTurnMs } from '@nodosum/kernel/internal'
import type { OutboxDependencies } from '../ports.ts'
import { Claimer, type ClaimerDependencies } from './claimer.ts'
import type { NewJobs } from './workers.ts'

/** The longest time between polls while jobs may be pending. Wake-ups and due times cause earlier ones. */
const pollIntervalMs = 500
/** The shortest delay for a due time, so that jobs that are due close together share a poll. */
const dueDelayMinMs = 10

/** A job that no member has announced is found within a second, even if one node misses its turn. */
const restingPace: TurnPace = { stepMs: 400, periodMsMax: 4_000 }
/** A poll this shortly before a turn serves as that turn. */
const servedMs = 50
/** The polls before a node rests: after its start, until the members know of it, and after the last sign of a backlog. */
const pollsBeforeRest = { start: 20, backlog: 2 }
/**
 * A job that a poll finds is usually being claimed by its sender. A queue that is still ready this much later has a backlog.
 * The delay follows the poll's own duration, or on a starved machine each late claim would wake all nodes.
 */
const secondLook = { minMs: 25, perPollMs: 4, maxMs: 500 }
/** A poll does not count the jobs. Each woken worker that was resting wakes as many if its own claims leave jobs. */
const wokenForBacklog = 4

type PollerDependencies = ClaimerDependencies & Pick<OutboxDependencies, 'turnTakers'>

/**
 * Polls the store for queues with ready jobs, and keeps a claimer for each of their applications. Without a backlog, the
 * nodes of a shared store rest: they take turns, so each node wakes the workers of what it finds.
 */
export class Poller {
  /** False until the backlog of an earlier process is known. */
  hasPolled = false
  /** Gets the time of the next stored schedule after each poll. */
  onPolled: ((nextTickMs?: number) => void) | null = null
  readonly #dependencies: PollerDependencies
  readonly #claimers = new Map<string, Claimer>()
  #timer: TimerHandle | null = null
  #secondLook: TimerHandle | null = null
  #claimedSinceLook = 0
  /** How long the last poll took. */
  #pollMs = 0
  /** On the monotonic clock. */
  #nextPollMs = Number.POSITIVE_INFINITY
  #isPolling = false
  #pollsBeforeRest: number = pollsBeforeRest.start
  /** Whether the node was resting after its last poll. */
  #hasRested = false
  /** For each queue that the last poll has found ready, how many polls in a row have, without a claim that emptied it. */
  #sightings = new Map<string, number>()
  /** The store's clock minus the monotonic one. Null if the store has no clock. */
  #clockOffsetMs: number | null = null

  constructor(dependencies: PollerDependencies) {
    this.#dependencies = dependencies
    dependencies.store.shared?.queues.watchKeys((job) => {
      if (!dependencies.state.isClosed) this.placed(job, 0, job.priority)
    })
  }

  get hasWork(): boolean {
    return (
      !this.#dependencies.state.isPaused && [...this.#claimers.values()].some((one) => one.hasWork)
    )
  }

  /** Null unless this node rests. */
  get turns(): Turns | null {
    const { self, state, scheduler, turnTakers } = this.#dependencies
    if (this.#pollsBeforeRest > 0 || state.problem !== null || state.isPaused) return null
    if (this.#clockOffsetMs === null || turnTakers === undefined) return null
    return { self, nodes: turnTakers(), clockMs: scheduler.nowMs() + this.#clockOffsetMs }
  }

  claimer(application: string): Claimer {
    let claimer = this.#claimers.get(application)
    if (claimer === undefined) {
      claimer = new Claimer(application, this.#dependencies, {
        staleRank: () => this.pollWithin(dueDelayMinMs),
        claimed: (queue, jobs, isEmptied) => {
          this.#claimedSinceLook += jobs
          if (isEmptied) this.#sightings.delete(nameOf(queue))
        },
      })
      this.#claimers.set(application, claimer)
    }
    return claimer
  }

  /** Call when a job has been written to a queue. */
  placed(
    { application, route, position }: QueueName & { readonly position?: number },
    dueMs: number,
    priority = 0,
    transaction: 'none' | 'open' | 'ended' = 'none',
  ): void {
    const { lease, nowMs } = this.#dependencies
    if (dueMs > 0) return this.pollWithin(Math.max(dueDelayMinMs, dueMs - nowMs()))
    const claimer = this.claimer(application)
    const jobs = { count: 1, priority, isUncommitted: transaction === 'open' }
    claimer.added(route, jobs, position)
    if (lease.isShared) claimer.notify(route, jobs, transaction !== 'none')
    this.pollWithin()
  }

  /** Call when another node has announced jobs. */
  woken(queue: QueueName & NewJobs): void {
    this.claimer(queue.application).added(queue.route, queue)
    if (queue.count < wokenForBacklog || this.turns === null) return
    this.#sightings.set(nameOf(queue), 1)
    this.#lookAgain()
  }

  async dispatchClaimed(application: string): Promise<void> {
    await this.#claimers.get(application)?.dispatchClaimed()
  }

  /** Checks every queue's workers again. */
  reconsider(): void {
    for (const claimer of this.#claimers.values()) claimer.schedule()
    // The turns change with the members.
    if (this.#hasRested && !this.#isPolling) this.pollWithin(Number.POSITIVE_INFINITY)
  }

  pollWithin(delayMs?: number): void {
    if (delayMs === undefined && this.#timer !== null) return
    const { scheduler, state } = this.#dependencies
    const { turns } = this
    const intervalMs = (turns && untilTurnMs(turns, restingPace, servedMs)) ?? pollIntervalMs
    const afterMs = Math.min(delayMs ?? intervalMs, intervalMs)
    const atMs = scheduler.nowMs() + afterMs
    if (atMs >= this.#nextPollMs || state.isClosed) return
    this.#nextPollMs = atMs
    this.#timer?.cancel()
    this.#timer = scheduler.after(afterMs, () => void this.poll())
  }

  async poll(): Promise<void> {
    const { store, state, lease, scheduler, lastResort } = this.#dependencies
    if (this.#isPolling || state.isClosed) return
    this.#resetTimer()
    this.#isPolling = true
    try {
      if (!state.isPaused || lastResort?.()) await this.#findReady()
    } catch (error) {
      state.reportError(error)
    }
    this.#isPolling = false
    // A timer may have fired during this poll.
    const wantedMs = this.#nextPollMs - scheduler.nowMs()
    this.#resetTimer()
    const isIdle =
      store.figures.pending === 0 && state.problem === null && wantedMs === Number.POSITIVE_INFINITY
    if (lease.isShared || !isIdle) this.pollWithin(wantedMs)
  }

  close(): void {
    this.#resetTimer()
    this.#secondLook?.cancel()
    for (const claimer of this.#claimers.values()) claimer.close()
  }

  #resetTimer(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#nextPollMs = Number.POSITIVE_INFINITY
  }

  async #findReady(): Promise<void> {
    const { store, state, scheduler, nowMs } = this.#dependencies
    const endings = [...this.#claimers.values()].map((claimer) => claimer.beginPoll())
    const setPauses = this.#dependencies.pauses?.beginRead()
    const startMs = scheduler.nowMs()
    const { ready, nextDueMs, nextTickMs, pauses, clockMs } = await store.queues.poll(nowMs())
    this.#pollMs = scheduler.nowMs() - startMs
    this.#clockOffsetMs = clockMs === undefined ? null : clockMs - scheduler.nowMs()
    this.#pollsBeforeRest = Math.max(0, this.#pollsBeforeRest - 1)
    setPauses?.(pauses)
    this.onPolled?.(nextTickMs)
    this.hasPolled = true
    state.readSucceeded()
    state.jobs.polled()
    for (const end of endings) end()
    for (const head of ready) this.claimer(head.application).wake(head.route, undefined, head)
    if (clockMs !== undefined) this.#wakeWorkers(ready)
    this.#hasRested = this.turns !== null
    for (const [application, claimer] of this.#claimers) {
      if (claimer.prune()) this.#claimers.delete(application)
      else claimer.schedule()
    }
    if (nextDueMs !== null) this.pollWithin(Math.max(dueDelayMinMs, nextDueMs - nowMs()))
  }

  /** A queue that stays ready needs no further wake-up, because it soon ends the rest of every node. */
  #wakeWorkers(ready: readonly (QueueName & { readonly priority: number })[]): void {
    const earlier = this.#sightings
    this.#sightings = new Map()
    for (const head of ready) {
      const sightings = (earlier.get(nameOf(head)) ?? 0) + 1
      this.#sightings.set(nameOf(head), sightings)
      const claimer = this.claimer(head.application)
      const jobs = { priority: head.priority, isUncommitted: false }
      if (sightings === 1) {
        if (!claimer.canRun(head.route)) claimer.notify(head.route, { ...jobs, count: 1 })
        this.#lookAgain()
      } else this.#stayAwake()
      if (sightings === 2) claimer.notify(head.route, { ...jobs, count: wokenForBacklog })
    }
  }

  /** Polls again soon, unless this node's own claims empty the queues first. */
  #lookAgain(): void {
    if (this.#secondLook !== null) return
    const { minMs, perPollMs, maxMs } = secondLook
    const wait = (delayMs: number, waitedMs: number): void => {
      this.#secondLook = this.#dependencies.scheduler.after(delayMs, () => {
        this.#secondLook = null
        if (!this.#sightings.values().some((count) => count === 1)) return
        const isClaiming = this.#claimers.values().some((claimer) => claimer.isClaiming)
        const mayEmpty = isClaiming && this.#claimedSinceLook < wokenForBacklog
        if (mayEmpty && waitedMs < maxMs) wait(delayMs, waitedMs + delayMs)
        else this.pollWithin(0)
      })
    }
    this.#claimedSinceLook = 0
    const firstMs = Math.min(Math.max(minMs, perPollMs * this.#pollMs), maxMs)
    wait(firstMs, firstMs)
  }

  #stayAwake(): void {
    this.#pollsBeforeRest = Math.max(this.#pollsBeforeRest, pollsBeforeRest.backlog)
  }
}

function nameOf({ application, route }: QueueName): string {
  return `${application} ${route}`
}
