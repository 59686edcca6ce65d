import type { Disruptions } from './disruptions.ts'
import {
  type DayRecord,
  missedAfterMs,
  type Policy,
  type Report,
  tickIntervalsMs,
} from './records.ts'

type Outage = Record<'stopping' | 'stopped' | 'restarting' | 'restarted', number>

/** How late a tick must be for its policy to drop it. `latest` also needs a newer tick. */
const droppedAfterMs: Readonly<Record<Policy, number>> = {
  all: Number.POSITIVE_INFINITY,
  skip: missedAfterMs,
  latest: Math.max(missedAfterMs, tickIntervalsMs.latest),
}
/** The time in which the replicas elect a planner and catch up, even if one of them pauses. */
const electionMs = 5_000
const outagesMax = 10

/** Checks that the ticks of each schedule run once and in order, except those that a full stop makes it drop. */
export class TickRules {
  readonly #report: Report
  readonly #disruptions: Disruptions
  readonly #policies: readonly Policy[]
  readonly #outages: Outage[] = []
  /** The planned time up to which each schedule is accounted for. */
  readonly #lastMs = new Map<Policy, number>()
  #firstServingMs = Number.POSITIVE_INFINITY

  constructor(report: Report, disruptions: Disruptions, policies: readonly Policy[]) {
    this.#policies = policies
    this.#report = report
    this.#disruptions = disruptions
  }

  add(record: DayRecord): void {
    const { type, atMs } = record
    if (type === 'serving') this.#firstServingMs = Math.min(this.#firstServingMs, atMs)
    else if (type === 'tick') this.#ticked(record)
    else if (type === 'stopping') {
      const later = Number.POSITIVE_INFINITY
      this.#outages.unshift({ stopping: atMs, stopped: later, restarting: later, restarted: later })
      this.#outages.splice(outagesMax)
    } else if (type === 'stopped' || type === 'restarting' || type === 'restarted') {
      if (this.#outages[0] !== undefined) this.#outages[0][type] = atMs
    }
  }

  /** The schedules that are behind. */
  overdue(nowMs: number): Policy[] {
    return this.#policies.filter((policy) => this.#owedBefore(policy, nowMs - electionMs) > 0)
  }

  #ticked(tick: Extract<DayRecord, { type: 'tick' }>): void {
    const { policy, plannedMs } = tick
    const report = (what: string): void => {
      // A disruption may repeat any tick, and make it late enough for `skip` and `latest` to drop it.
      if (this.#disruptions.hasAny && !(policy === 'all' && what === 'was lost')) return
      this.#report(`a tick (${policy}) ${what}`, [tick])
    }
    if (plannedMs <= (this.#lastMs.get(policy) ?? -1)) return report('ran twice or out of order')
    if (this.#owedBefore(policy, plannedMs) > 0) report('was lost')
    const droppedMs = plannedMs + droppedAfterMs[policy]
    if (
      this.#outages.some(({ stopped, restarting }) => plannedMs > stopped && droppedMs < restarting)
    )
      report('ran against its policy')
    this.#lastMs.set(policy, plannedMs)
  }

  #owedBefore(policy: Policy, endMs: number): number {
    const everyMs = tickIntervalsMs[policy]
    const lastMs = this.#lastMs.get(policy) ?? this.#firstServingMs + electionMs
    let owed = 0
    for (let ms = (Math.floor(lastMs / everyMs) + 1) * everyMs; ms < endMs; ms += everyMs) {
      const mayBeDropped = ({ stopping, restarted }: Outage): boolean =>
        ms > stopping - electionMs && ms + droppedAfterMs[policy] < restarted + electionMs
      if (!this.#outages.some(mayBeDropped)) owed += 1
    }
    return owed
  }
}
