import { problemsOf, type Seen } from '../../../packages/quorum/test/history.ts'
import { type DayRecord, ledgerTickMs, type Report } from './records.ts'

type Row = Extract<DayRecord, { type: 'row' }>

/** Checks the register and the rows of the ledger at the end of the day. No fault excuses anything here. */
export class DataRules {
  /** For each order, the time from just before its commit to the first start of its handler. */
  readonly startDelaysMs: number[] = []
  readonly #registerCalls: Seen[] = []
  readonly #rows: Row[] = []
  readonly #confirmedOrders = new Map<string, DayRecord>()

  /** @param history the records of this record's call so far, if it belongs to one */
  add(record: DayRecord, history: readonly DayRecord[] = []): void {
    if (record.type === 'register') this.#registerCalls.push(record.seen)
    if (record.type === 'row') this.#rows.push(record)
    const [call, enqueued] = history
    if (call?.type !== 'call' || call.kind !== 'order') return
    if (record.type === 'resolved') this.#confirmedOrders.set(call.id, record)
    if (record === history.find(({ type }) => type === 'started') && enqueued !== undefined)
      this.startDelaysMs.push(record.atMs - enqueued.atMs)
  }

  check(report: Report): void {
    for (const problem of problemsOf(this.#registerCalls))
      report('a register is not linearizable', [], problem)
    const wasSet = this.#registerCalls.some(({ changedTo }) => changedTo != null)
    if (this.#registerCalls.length > 0 && !wasSet) report('a register was never set', [])
    const rowsOf = (what: Row['what']): Row[] => this.#rows.filter((row) => row.what === what)
    for (const [a, b] of pairs(rowsOf('token')))
      if (Number(b.value) < Number(a.value)) report('a former holder of a lock wrote', [a, b])
    for (const [a, b] of pairs(rowsOf('tick')))
      if (Number(b.value) !== Number(a.value) + ledgerTickMs)
        report('the write of a tick was repeated or skipped', [a, b])

    const orders = new Map(rowsOf('order').map((row) => [row.value, row]))
    const payments = Map.groupBy(rowsOf('payment'), ({ value }) => value)
    for (const [id, record] of this.#confirmedOrders)
      if (!orders.has(id)) report('a committed order is missing', [record])
    for (const [id, row] of orders) if (!payments.has(id)) report('an order was not paid', [row])
    for (const [id, rows] of payments) {
      if (rows.length > 1) report('an order was paid twice', rows)
      if (!orders.has(id)) report('a payment has no order', rows)
    }
  }
}

function pairs<Item>(items: readonly Item[]): [Item, Item][] {
  return items.slice(1).map((item, index) => [items[index] as Item, item])
}
