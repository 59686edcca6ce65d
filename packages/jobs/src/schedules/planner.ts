import {
  type AbortSignal,
  afterCoarse,
  type ErrorCode,
  isNodosumError,
  type Timers,
} from '@nodosum/kernel'
import { LogThrottle, newAbortController, schedulePrefix, sleep } from '@nodosum/kernel/internal'
import type { Definition } from './definition.ts'
import { plan, type Skipped } from './plan.ts'
import type { ScheduleDependencies } from './ports.ts'
import { clockSkewMaxMs, finish, jobIdOf, type State, StateRegister, type Tick } from './state.ts'
import { ticksOf } from './timing.ts'

/** Bounds the time to notice a trigger, a resume, a dead letter or a clock change. */
const pollIntervalMs = 1_000
const pollMinMs = 10
/** Failures in a row that do not yet count as lasting. */
const failuresTolerated = 2
/** Ticks in a row that `overlap: 'skip'` may drop before the schedule counts as behind. */
const skipsTolerated = 2
const retryDelayMs = 500
/** How long a job may be missing while a node is silent. That node may be blocked by the tick's own handler. */
const silenceToleratedMs = 15_000
const warningIntervalMs = 60_000
const unreachableCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_NODOSUM_NOT_CONNECTED',
  'ERR_NODOSUM_DELIVERY_UNKNOWN',
  'ERR_NODOSUM_REQUEST_TIMEOUT',
  'ERR_NODOSUM_CONNECT_TIMEOUT',
  'ERR_NODOSUM_CONNECTION_LOST',
  'ERR_NODOSUM_PEER_UNKNOWN',
])

/** The job of an unfinished tick, as last seen. */
interface TrackedJob {
  readonly checkedMs: number
  /** Whether it is in the store that this node uses, where it cannot get lost with another node. */
  readonly isLocal: boolean
  readonly problem: string | null
  readonly missingSinceMs?: number
}

/** Plans the ticks of one schedule and sees that each has a job. It runs as a singleton. */
export class Planner {
  /** Null if the schedule is healthy, or another node plans it. */
  problem: string | null = null
  readonly #definition: Definition
  readonly #dependencies: ScheduleDependencies
  readonly #register: StateRegister
  readonly #declaredMs: number
  /** Bounded by `unfinishedMax`. */
  readonly #jobs = new Map<Tick, TrackedJob>()
  readonly #warnings = {
    failing: new LogThrottle(warningIntervalMs),
    missed: new LogThrottle(warningIntervalMs),
    overlap: new LogThrottle(warningIntervalMs),
  }
  #wakeUp = newAbortController()
  #enqueuedMs = 0
  #leadsSinceMs = 0

  constructor(definition: Definition, dependencies: ScheduleDependencies) {
    this.#definition = definition
    this.#dependencies = dependencies
    this.#register = new StateRegister(dependencies.quorum, definition.name)
    this.#declaredMs = this.#wallMs()
  }

  /** Call this after changing the register on this node. */
  wake(): void {
    this.#wakeUp.abort()
  }

  /** Throws after repeated errors, so that the singleton backs off and a node with a working store takes over. */
  async lead(signal: AbortSignal): Promise<void> {
    this.#leadsSinceMs = this.#wallMs()
    try {
      for (let failures = 0; !signal.aborted;) {
        this.#wakeUp = newAbortController()
        let delayMs: number
        try {
          delayMs = await this.#step(signal)
          failures = 0
        } catch (error) {
          failures += 1
          if (failures > failuresTolerated) throw error
          delayMs = retryDelayMs * failures
        }
        await sleep(
          this.#timers(failures === 0 && this.#jobs.size === 0),
          delayMs,
          signal,
          this.#wakeUp.signal,
        )
      }
    } finally {
      this.#jobs.clear()
      this.problem = null
    }
  }

  /** Idle planners poll at the same moment, so that a store reads all their registers in one statement. */
  #timers(isIdle: boolean): Pick<Timers, 'after'> {
    const { scheduler } = this.#dependencies
    if (!isIdle) return scheduler
    return { after: (delayMs, run) => afterCoarse(scheduler, delayMs, run) }
  }

  /** Resolves with the delay until the next step. */
  async #step(signal: AbortSignal): Promise<number> {
    let skipped: readonly Skipped[] = []
    const { before, after } = await this.#register.update((state) => {
      if (signal.aborted) return state
      const planned = plan(state, this.#definition, this.#declaredMs, this.#wallMs())
      skipped = planned.skipped
      return planned.state
    })
    if (after !== before) for (const period of skipped) this.#logSkipped(period)
    const active =
      this.#definition.overlap === 'allow' ? after.unfinished : after.unfinished.slice(0, 1)
    for (const tick of this.#jobs.keys()) if (!active.includes(tick)) this.#jobs.delete(tick)
    for (const tick of active) {
      if (signal.aborted) return 0
      if (before.unfinished.includes(tick)) await this.#check(tick, signal)
      else await this.#enqueue(tick)
    }
    const dueInMs =
      after.isPaused || after.timing === null
        ? pollIntervalMs
        : ticksOf(after.timing)(after.cursorMs) - this.#wallMs()
    this.#report(this.#problemOf(after, Math.max(-dueInMs, this.#skippingMs(after))), after)
    if (dueInMs > 0 && active.length === after.unfinished.length)
      return Math.min(pollIntervalMs, dueInMs)
    // A tick is waiting for an earlier one. Poll quickly at first, so that a backlog of short runs clears.
    const runningMs = this.#dependencies.scheduler.nowMs() - this.#enqueuedMs
    return Math.min(pollIntervalMs, Math.max(pollMinMs, runningMs / 4))
  }

  async #enqueue(tick: Tick): Promise<void> {
    const { jobs, scheduler } = this.#dependencies
    const { name, retry } = this.#definition
    const payload = { plannedMs: Math.abs(tick), isManual: tick < 0 }
    await jobs.enqueue(schedulePrefix + name, jobIdOf(name, tick), payload, retry)
    this.#enqueuedMs = scheduler.nowMs()
    this.#jobs.set(tick, { checkedMs: this.#enqueuedMs, isLocal: true, problem: null })
  }

  /** Replaces a job that was lost or never stored, and finishes a tick whose job is dead or cancelled. */
  async #check(tick: Tick, signal: AbortSignal): Promise<void> {
    const { jobs, scheduler, nodeId } = this.#dependencies
    const known = this.#jobs.get(tick)
    const startedMs = scheduler.nowMs()
    if (known !== undefined && startedMs - known.checkedMs < pollIntervalMs) return
    const job = await jobs.get(jobIdOf(this.#definition.name, tick)).catch((error: unknown) => {
      // Do not wait for a store that cannot be searched. If it has the job, the worker drops the duplicate.
      if (known?.isLocal !== true && isNodosumError(error) && unreachableCodes.has(error.code))
        return null
      throw error
    })
    // A draining node hands its jobs off, so their absence means nothing.
    if (signal.aborted) return
    const error = job?.failures.at(-1)?.message ?? null
    if (job !== null && job.state !== 'dead') {
      // Problems omit the handler's error text, because health is visible without the payloads scope.
      const problem =
        job.failures.length > failuresTolerated
          ? `keeps failing: see job ${jobIdOf(this.#definition.name, tick)}`
          : null
      this.#jobs.set(tick, { checkedMs: scheduler.nowMs(), isLocal: job.node === nodeId, problem })
    } else if (job !== null || known?.isLocal === true) {
      // This changes nothing if the job is gone because it has just succeeded.
      const outcome = job === null ? 'cancelled' : 'failed'
      await this.#register.update((state) =>
        finish(state, tick, { outcome, error, finishedMs: this.#wallMs() }),
      )
      this.wake()
    } else await this.#replace(tick, known?.missingSinceMs ?? startedMs)
  }

  async #replace(tick: Tick, missingSinceMs: number): Promise<void> {
    const { scheduler, hasSharedStore, hasSilentNode } = this.#dependencies
    const checkedMs = scheduler.nowMs()
    const mayReturn = !hasSharedStore && hasSilentNode?.(schedulePrefix + this.#definition.name)
    if (mayReturn && checkedMs - missingSinceMs < silenceToleratedMs)
      this.#jobs.set(tick, { checkedMs, missingSinceMs, isLocal: false, problem: null })
    else if ((await this.#register.read()).unfinished.includes(tick)) await this.#enqueue(tick)
  }

  /** Skipping keeps the cursor current, so a hung run shows only in the age of its own tick. */
  #skippingMs({ timing, unfinished: [tick] }: State): number {
    if (this.#definition.overlap !== 'skip' || timing === null || tick === undefined) return 0
    const next = ticksOf(timing)
    let dueMs = Math.abs(tick)
    for (let skips = 0; skips <= skipsTolerated && dueMs < this.#wallMs(); skips++)
      dueMs = next(dueMs)
    return this.#wallMs() - dueMs
  }

  #problemOf({ isPaused, cursorMs, last, unfinished }: State, lateMs: number): string | null {
    if (isPaused) return null
    const failing = this.#failingJob()
    if (failing !== undefined) return failing.problem
    if (last?.outcome === 'failed')
      return `had its last tick dead-lettered: ${last.error === null ? 'it expired' : 'its error is in the list of schedules'}`
    if (cursorMs - this.#wallMs() > clockSkewMaxMs) {
      return `is planned until ${new Date(cursorMs).toISOString()}, ahead of this node's clock; correct the clock, or pause and resume the schedule`
    }
    const { missedAfterMs, expectedDurationMs = 0 } = this.#definition
    if (lateMs <= Math.max(missedAfterMs, expectedDurationMs) || unfinished[0] === undefined)
      return null
    return `is ${Math.round(lateMs / 1_000)} s behind, waiting for job ${jobIdOf(this.#definition.name, unfinished[0])}`
  }

  #failingJob(): TrackedJob | undefined {
    return this.#jobs.values().find(({ problem }) => problem !== null)
  }

  #report(problem: string | null, { last }: State): void {
    const { name } = this.#definition
    this.problem = problem === null ? null : `${name} ${problem}`
    // A dead tick stays a problem until the next one. A further log line would read as another failure.
    const isOldNews =
      last?.outcome === 'failed' &&
      this.#failingJob() === undefined &&
      (last.finishedMs < this.#leadsSinceMs ||
        this.#wallMs() - last.finishedMs >= warningIntervalMs)
    if (problem === null || isOldNews || !this.#mayWarn('failing')) return
    this.#dependencies.logger.warn(
      { event: 'schedule.failing', schedule: name },
      `schedule ${this.problem}`,
    )
  }

  #logSkipped({ reason, fromMs, untilMs }: Skipped): void {
    const { logger } = this.#dependencies
    const { name } = this.#definition
    const [from, until] = [fromMs, untilMs].map((ms) => new Date(ms).toISOString())
    const message = `schedule ${name} skipped the ticks from ${from} to ${until} (${reason})`
    const fields = { event: 'schedule.skipped', schedule: name, reason }
    if (this.#mayWarn(reason)) logger.warn(fields, message)
    else logger.debug(fields, message)
  }

  #mayWarn(topic: 'failing' | Skipped['reason']): boolean {
    return this.#warnings[topic].allows(this.#dependencies.scheduler.nowMs())
  }

  #wallMs(): number {
    return Math.floor(this.#dependencies.scheduler.wallMs())
  }
}
