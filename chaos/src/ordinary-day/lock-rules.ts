import type { Disruptions } from './disruptions.ts'
import type { DayRecord, Report } from './records.ts'

type Change = Extract<DayRecord, { type: 'locked' | 'unlocked' }>
type Holding = Extract<DayRecord, { type: 'holding' }>

/** How late a busy process may notice that its lease has expired. */
const noticeMs = 2_000

/** Checks that a lock has one holder at a time, that its tokens grow, and that no lease outlasts the database. */
export class LockRules {
  readonly #report: Report
  readonly #disruptions: Disruptions
  readonly #leaseMs: number
  readonly #changes = new Map<string, Change>()
  readonly #holdings = new Map<string, Holding>()

  constructor(report: Report, disruptions: Disruptions, leaseMs: number) {
    this.#report = report
    this.#disruptions = disruptions
    this.#leaseMs = leaseMs
  }

  add(record: Change | Holding): void {
    if (record.type === 'holding') this.#sampled(record)
    else this.#changed(record)
    // This also fails a day whose outage had no effect.
    const expiredMs = this.#disruptions.databaseDownSinceMs + this.#leaseMs + noticeMs
    if (record.type !== 'unlocked' && record.atMs > expiredMs)
      this.#report('a lock was held without a database', [record])
  }

  #changed(record: Change): void {
    const last = this.#changes.get(record.name)
    this.#changes.set(record.name, record)
    if (last === undefined || record.type === 'unlocked') return
    this.#compare(last, record, last.type === 'locked' && !this.#disruptions.killedMs.has(last.by))
  }

  /** The sample of a frozen holder can arrive after those of its successor. */
  #sampled(record: Holding): void {
    const last = this.#holdings.get(record.name) ?? record
    const [earlier, later] = last.sinceMs <= record.sinceMs ? [last, record] : [record, last]
    this.#holdings.set(record.name, later)
    if (earlier.sinceMs !== later.sinceMs)
      this.#compare(earlier, later, later.sinceMs < earlier.seenMs)
  }

  #compare(earlier: Change | Holding, later: Change | Holding, doOverlap: boolean): void {
    if (doOverlap) this.#report('a lock had two holders', [earlier, later])
    else if (later.token <= earlier.token)
      this.#report('a fencing token did not grow', [earlier, later])
  }
}
