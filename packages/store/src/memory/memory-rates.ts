/** The starts that count toward the rates of groups in a shared memory store. */
import type { Placement } from '@nodosum/kernel'

interface RatedJob {
  readonly application: string
  readonly queue: Pick<Placement, 'groupLimit'>
}

interface Count {
  /** Until when each start counts, oldest first. */
  startsUntilMs: number[]
  pausedUntilMs: number
}

export class MemoryRates {
  readonly #counts = new Map<string, Count>()

  /** How many jobs like this one may start now. */
  roomOf(job: RatedJob, nowMs: number): number {
    const rate = job.queue.groupLimit?.rate
    if (rate === undefined) return Infinity
    const { startsUntilMs, pausedUntilMs } = this.#countOf(job, nowMs)
    return pausedUntilMs > nowMs ? 0 : rate.max - startsUntilMs.length
  }

  /** When a job may start that has no room now. Null if it has. */
  waitOf(job: RatedJob, nowMs: number): { untilMs: number; isPaused: boolean } | null {
    const rate = job.queue.groupLimit?.rate
    if (rate === undefined || this.roomOf(job, nowMs) > 0) return null
    const { startsUntilMs, pausedUntilMs } = this.#countOf(job, nowMs)
    const untilMs = Math.max(pausedUntilMs, startsUntilMs.at(-rate.max) ?? 0)
    return { untilMs, isPaused: pausedUntilMs > nowMs }
  }

  started(job: RatedJob, nowMs: number): void {
    const rate = job.queue.groupLimit?.rate
    if (rate !== undefined) this.#countOf(job, nowMs).startsUntilMs.push(nowMs + rate.perMs)
  }

  pause(application: string, key: string, perMs: number, untilMs: number): void {
    const count = this.#named(application, key, perMs)
    count.pausedUntilMs = Math.max(count.pausedUntilMs, untilMs)
  }

  #countOf({ application, queue: { groupLimit } }: RatedJob, nowMs: number): Count {
    const count = this.#named(application, groupLimit?.key, groupLimit?.rate?.perMs)
    while ((count.startsUntilMs[0] ?? Infinity) <= nowMs) count.startsUntilMs.shift()
    return count
  }

  #named(application: string, key: string | undefined, perMs: number | undefined): Count {
    const name = `${application} ${key} ${perMs}`
    return this.#counts.getOrInsert(name, { startsUntilMs: [], pausedUntilMs: 0 })
  }
}
