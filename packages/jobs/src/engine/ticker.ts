import { NodosumError, type ScheduleRow, type ScheduleTick, type SharedJobs } from '@nodosum/kernel'
import { jobOfTick } from '../enqueue/job-template.ts'
import { type JobRow, type JobWriter, type NewJob, storeJobs } from '../enqueue/store-jobs.ts'
import type { Envelope } from '../ports.ts'
import { type JobTemplate, namesOf } from '../records/stored-schedule.ts'
import { lastTick, ticksOf } from '../schedules/timing.ts'
import type { Completer, CompleterDependencies } from './completer.ts'

const batchSize = 250
/** If a node dies with a claim, its ticks are this much late. */
const claimMs = 5_000
/** Of the ticks that an outage has delayed by more than this, only the last one runs. */
const missedAfterMs = 60_000
const task = 'run the stored schedules'

type Times = { readonly plannedMs: number; readonly nextMs: number }

type Tick<Call extends Envelope> = Omit<ScheduleTick, 'job'> & { readonly job: NewJob<Call> }

interface TickerDependencies<Call extends Envelope> extends CompleterDependencies<Call> {
  readonly completer: Completer<Call>
  readonly writer: JobWriter<Call>
}

/** Turns the due ticks of stored schedules into jobs. Every node does so, because the store lets only one win. */
export class Ticker<Call extends Envelope> {
  readonly #dependencies: TickerDependencies<Call>
  #isRunning = false
  #failedMs = 0

  constructor(dependencies: TickerDependencies<Call>) {
    this.#dependencies = dependencies
  }

  /** Call after each poll, with the time of the store's next tick. */
  polled(nextMs: number | undefined): void {
    const { store, state, poller, onlyEnqueues, nowMs } = this.#dependencies
    if (store.shared === null || this.#isRunning || onlyEnqueues?.()) return
    // A row that fails comes back with each claim, so a longer silence means that it was fixed or removed.
    if (nowMs() - this.#failedMs > missedAfterMs) state.taskFailures.succeeded(task)
    if (nextMs === undefined) return
    if (nextMs > nowMs()) poller.pollWithin(nextMs - nowMs())
    else void this.#run(store.shared)
  }

  async #run(shared: SharedJobs): Promise<void> {
    const { state, poller, nowMs, writer } = this.#dependencies
    // Many schedules have the same timing, and finding a cron tick costs more than storing its job.
    const known = new Map<string, Times>()
    this.#isRunning = true
    state.claiming(1)
    try {
      while (!state.isClosed && !state.isPaused) {
        const rows = await shared.claimSchedules(nowMs(), nowMs() + claimMs, batchSize)
        if (rows.length === 0) break
        if (known.size > batchSize) known.clear()
        const ticks = rows.flatMap((row) => this.#tickOf(row, known))
        const write = async (jobs: readonly JobRow[]): Promise<void> => {
          await shared.fire(ticks.map((tick, index) => ({ ...tick, job: jobs[index] as JobRow })))
          state.writeSucceeded()
          for (const { application, placement } of jobs)
            poller.placed({ application, route: placement.route }, 0, placement.priority)
        }
        await storeJobs(
          writer,
          ticks.map(({ job }) => job),
          { write },
        )
      }
    } catch (error) {
      state.reportError(error)
    }
    state.claiming(-1)
    this.#isRunning = false
  }

  #tickOf(schedule: ScheduleRow, known: Map<string, Times>): Tick<Call> | [] {
    const { state, completer } = this.#dependencies
    const nowMs = this.#dependencies.nowMs()
    try {
      const { application, method, id } = namesOf(schedule)
      if (!schedule.value.startsWith('{')) {
        const message = `cannot decrypt a schedule of ${application}.${method}: add its key to payloadKeys, or set it again`
        throw new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message)
      }
      const template = JSON.parse(schedule.value) as JobTemplate
      const timing = `${schedule.tickMs} ${schedule.timing}`
      const { plannedMs, nextMs } = known.getOrInsertComputed(timing, () =>
        timesOf(schedule, nowMs),
      )
      const job = jobOfTick(application, template, completer.callOf(template) as Call, {
        id,
        plannedMs,
      })
      return { schedule, nextMs, plannedMs, job }
    } catch (error) {
      this.#failedMs = nowMs
      state.taskFailures.failed(task, error)
      return []
    }
  }
}

function timesOf({ timing, tickMs }: ScheduleRow, nowMs: number): Times {
  const next = ticksOf(JSON.parse(timing))
  const skips = nowMs - tickMs > missedAfterMs && next(tickMs) <= nowMs
  const plannedMs = skips ? lastTick(next, tickMs, nowMs) : tickMs
  return { plannedMs, nextMs: Math.min(Number.MAX_SAFE_INTEGER, next(plannedMs)) }
}
