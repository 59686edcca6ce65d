import type { CallHistory } from './call-rules.ts'
import type { Profile } from './profile.ts'
import { type DayRecord, isJob, type Report, singletonName } from './records.ts'

export interface Recovery {
  readonly fault: string
  /** By kind of work, the time from the end of the fault until it had resumed everywhere. */
  readonly resumedMs: Record<string, number>
}

/**
 * Checks that all work resumes after a fault. Only work that was asked for or planned after its end counts. Every
 * replica must make each kind of call and run a job, so that a healthy one cannot hide a stalled one.
 */
export class RecoveryRules {
  readonly recoveries: Recovery[] = []
  readonly #report: Report
  readonly #profile: Profile
  /** The last view of each running replica. */
  readonly #views = new Map<string, Extract<DayRecord, { type: 'view' }>>()
  readonly #owed = new Set<string>()
  #repair: DayRecord | null = null

  constructor(report: Report, profile: Profile) {
    this.#report = report
    this.#profile = profile
  }

  get isRecovered(): boolean {
    return this.#owed.size === 0
  }

  /** @param replicas the names of those that serve */
  begin(repair: Extract<DayRecord, { type: 'repaired' }>, replicas: readonly string[]): void {
    this.end()
    const { kinds, policies, hasSingleton } = this.#profile
    const hasSchedules = policies.length > 0
    this.#repair = repair
    this.recoveries.push({ fault: repair.text, resumedMs: {} })
    for (const name of this.#views.keys()) if (!replicas.includes(name)) this.#views.delete(name)
    const everywhere = [...kinds, ...(kinds.some(isJob) ? ['job handler'] : [])]
    const owed = [
      ...everywhere.flatMap((work) => replicas.map((name) => `${work} on ${name}`)),
      'membership',
      ...(hasSingleton ? ['singleton'] : []),
      ...(hasSchedules ? ['schedule'] : []),
      ...(hasSchedules && kinds.includes('order') ? ['ledger schedule'] : []),
    ]
    for (const work of owed) this.#owed.add(work)
    this.#checkViews(repair)
  }

  /** @param history the records of this record's call, if it belongs to one */
  add(record: DayRecord, history?: CallHistory): void {
    if (record.type === 'view') this.#views.set(record.by, record)
    if (this.#repair === null || this.isRecovered) return
    const sinceMs = this.#repair.atMs
    if (record.type === 'view') this.#checkViews(record)
    if (record.type === 'holding' && record.name === singletonName)
      this.#resumed('singleton', record)
    if (record.type === 'tick' && record.policy === 'all' && record.plannedMs > sinceMs)
      this.#resumed('schedule', record)
    if (record.type === 'booked' && record.plannedMs > sinceMs)
      this.#resumed('ledger schedule', record)
    if (history === undefined || history[0].atMs <= sinceMs) return
    const [{ kind }] = history
    if (record.type === 'resolved') this.#resumed(kind, record)
    if (record.type === 'effect' && isJob(kind)) this.#resumed('job handler', record)
  }

  end(): void {
    if (this.#repair !== null && !this.isRecovered)
      this.#report('work did not resume', [this.#repair], [...this.#owed].join(', '))
    this.#owed.clear()
  }

  #checkViews(record: DayRecord): void {
    const views = [...this.#views.values()]
    if (views.every(({ alive }) => views.every(({ nodeId }) => alive.includes(nodeId))))
      this.#resumed('membership', record)
  }

  #resumed(work: string, record: DayRecord): void {
    if (!this.#owed.delete(work) && !this.#owed.delete(`${work} on ${record.by}`)) return
    const repair = this.#repair as DayRecord
    const tookMs = record.atMs - repair.atMs
    ;(this.recoveries.at(-1) as Recovery).resumedMs[work] = tookMs
    if (tookMs > this.#profile.resumeMsMax)
      this.#report('work resumed too late', [repair, record], work)
  }
}
