import { BoundedMap } from './bounded-map.ts'
import type { TableSizes } from './table-sizes.ts'

/** How long a job stays ready for other nodes: two of their poll intervals. */
const offerMs = 1_000
const offersMax = 1_024
/** How long jobs are delayed instead of offered, after an offer that no node took. */
const suspensionMs = 10_000

/**
 * Tracks the jobs of a shared queue that this node cannot deliver, for lack of a key or a right. They stay ready
 * for the other nodes. If none claims one, such jobs are delayed for a while, so that the jobs behind them can
 * run. Offers then resume, because this node could be the first to claim a job after every delay.
 */
export class JobOffers {
  /** When each attempt was first put back. */
  readonly #offers = new BoundedMap<string, number>(offersMax)
  #suspendedMs = Number.NEGATIVE_INFINITY

  /** Returns true if the job should stay ready, and false if it should be delayed. */
  offer(id: string, attempts: number, nowMs: number): boolean {
    // The wall clock can step back.
    if (Math.abs(nowMs - this.#suspendedMs) < suspensionMs) return false
    const attempt = `${id} ${attempts}`
    const offeredMs = this.#offers.get(attempt) ?? nowMs
    if (Math.abs(nowMs - offeredMs) < offerMs) {
      this.#offers.setNewest(attempt, offeredMs)
      return true
    }
    this.#suspendedMs = nowMs
    this.#offers.clear()
    return false
  }

  countTables(tables: Pick<TableSizes, 'add'>): void {
    tables.add('job_caches', this.#offers)
  }
}
