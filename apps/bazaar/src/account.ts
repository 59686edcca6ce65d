/**
 * Reconciles the orders and stock of a run, using only the files it wrote: `node apps/bazaar/src/account.ts
 * DIRECTORY [--json]`. Exits with 0 if they match, otherwise 1.
 */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type JournalContent, readJournal } from './journal.ts'
import type { OrderLine } from './modules/contracts.ts'
import { sampleCatalogue } from './sample-data.ts'
import { ShopDatabase } from './shop-database.ts'

/** The records to reconcile: the customer and process journals, and the opening and closing stock. */
export interface Ledgers {
  readonly customers: JournalContent
  readonly processes: ReadonlyMap<string, JournalContent>
  readonly openingStock: ReadonlyMap<string, number>
  readonly closingStock: ReadonlyMap<string, number>
}

export interface Account {
  readonly placed: number
  readonly confirmed: number
  readonly failed: number
  /** Placed, without an outcome, and in flight when a process was killed. */
  readonly pending: readonly string[]
  /** Units that were sold beyond the opening stock. */
  readonly oversold: number
  /** Products that are sold out. */
  readonly soldOut: number
  /** Orders whose response to the customer does not match any process journal. */
  readonly lost: readonly string[]
  /** Discrepancies found. Empty if reconciliation passed. */
  readonly problems: readonly string[]
}

/** The orders and responses in the customer journal. */
interface Orders {
  readonly lines: ReadonlyMap<string, readonly OrderLine[]>
  /** The outcome that the customer received, by order id. */
  readonly answers: ReadonlyMap<string, string>
  readonly inFlightAtKill: ReadonlySet<string>
}

export function computeAccount(ledgers: Ledgers): Account {
  const problems: string[] = []
  for (const [name, content] of [['customers', ledgers.customers], ...ledgers.processes] as const) {
    if (content.entries.length === 0) problems.push(`the journal of ${name} is empty or missing`)
    for (const line of content.damaged) problems.push(`journal of ${name}: line ${line} is damaged`)
  }
  if (ledgers.processes.size === 0) problems.push('no process journals found')
  const orders = readOrders(ledgers.customers, problems)
  const placed = orders.lines.size
  if (placed === 0) problems.push('no orders were placed, so there is nothing to reconcile')

  const outcomes = joinOutcomes(ledgers.processes, orders, problems)
  checkDecisions(ledgers.processes, outcomes, orders, problems)
  const { answers } = orders
  const lost = [...answers]
    .filter(([id, reported]) => outcomes.get(id) !== reported)
    .map(([id]) => id)
  for (const id of lost) {
    const found = outcomes.get(id) ?? 'nothing'
    problems.push(
      `${id}: the customer received ${answers.get(id)}, but the journals record ${found}`,
    )
  }
  const pending = [...orders.lines.keys()].filter((id) => !outcomes.has(id))
  for (const id of pending) {
    if (!orders.inFlightAtKill.has(id)) {
      problems.push(`${id} is pending and was not in flight at a kill`)
    }
  }
  const confirmed = [...outcomes].filter(([, outcome]) => outcome === 'confirmed').map(([id]) => id)
  const failed = outcomes.size - confirmed.length
  if (placed !== confirmed.length + failed + pending.length) {
    problems.push('placed does not equal confirmed + pending + failed')
  }
  const sold = unitsOf(confirmed, orders)
  const oversold = checkStock(sold, unitsOf(pending, orders), ledgers, problems)
  const soldOut = [...ledgers.closingStock.values()].filter((left) => left === 0).length
  return { placed, confirmed: confirmed.length, failed, pending, oversold, soldOut, lost, problems }
}

function readOrders(customers: JournalContent, problems: string[]): Orders {
  const lines = new Map<string, readonly OrderLine[]>()
  const answers = new Map<string, string>()
  const inFlightAtKill = new Set<string>()
  for (const entry of customers.entries) {
    const orderId = String(entry.orderId)
    if (entry.event === 'order') {
      if (lines.has(orderId)) problems.push(`two orders have the id ${orderId}`)
      lines.set(orderId, entry.lines as readonly OrderLine[])
    } else if (entry.event === 'answer') answers.set(orderId, String(entry.outcome))
    else if (entry.event === 'kill') {
      for (const id of entry.inFlight as readonly string[]) inFlightAtKill.add(id)
    }
  }
  return { lines, answers, inFlightAtKill }
}

/** The outcome of each order, from the journals of all storefronts. */
function joinOutcomes(
  processes: Ledgers['processes'],
  orders: Orders,
  problems: string[],
): Map<string, string> {
  const outcomes = new Map<string, string>()
  for (const [name, { entries }] of processes) {
    const placedHere = new Set<string>()
    for (const { event, orderId } of entries) {
      const id = String(orderId)
      if (event === 'placed') placedHere.add(id)
      if (event !== 'confirmed' && event !== 'failed') continue
      const known = outcomes.get(id)
      // // The same outcome appears twice if the order was resumed after a crash.
      if (known !== undefined && known !== event) problems.push(`${id} is ${known} and ${event}`)
      if (!placedHere.has(id))
        problems.push(`${id} is ${event} at ${name}, which never received it`)
      if (!orders.lines.has(id))
        problems.push(`${id} is ${event} at ${name}, but no customer placed it`)
      outcomes.set(id, event)
    }
  }
  return outcomes
}

/** Checks that each order was decided exactly once. */
function checkDecisions(
  processes: Ledgers['processes'],
  outcomes: ReadonlyMap<string, string>,
  orders: Orders,
  problems: string[],
): void {
  const decidedAt = new Map<string, string>()
  for (const [name, { entries }] of processes) {
    for (const { event, orderId, outcome } of entries) {
      if (event !== 'decided') continue
      const id = String(orderId)
      const known = decidedAt.get(id)
      if (known !== undefined) problems.push(`${id} was decided twice: at ${known} and at ${name}`)
      const reported = outcomes.get(id)
      if (reported !== undefined && reported !== outcome) {
        problems.push(`${id} is ${reported} and was decided as ${outcome}`)
      }
      decidedAt.set(id, name)
    }
  }
  for (const [id, outcome] of outcomes) {
    // A process can be killed between committing a decision and journaling it.
    if (!decidedAt.has(id) && !orders.inFlightAtKill.has(id)) {
      problems.push(`${id} is ${outcome}, but no process decided it`)
    }
  }
}

function unitsOf(orderIds: readonly string[], orders: Orders): ReadonlyMap<string, number> {
  const units = new Map<string, number>()
  for (const id of orderIds) {
    for (const { sku, quantity } of orders.lines.get(id) ?? []) {
      units.set(sku, (units.get(sku) ?? 0) + quantity)
    }
  }
  return units
}

/** Compares the stock implied by the orders with the stock in the database. */
function checkStock(
  sold: ReadonlyMap<string, number>,
  pending: ReadonlyMap<string, number>,
  ledgers: Ledgers,
  problems: string[],
): number {
  let oversold = 0
  for (const sku of new Set([...ledgers.openingStock.keys(), ...sold.keys()])) {
    const units = sold.get(sku) ?? 0
    const opening = ledgers.openingStock.get(sku) ?? 0
    const left = ledgers.closingStock.get(sku)
    if (units > opening) {
      oversold += units - opening
      problems.push(`${sku}: ${units} units sold of ${opening}`)
    }
    if (left === undefined) problems.push(`${sku}: not in the database`)
    else if (left > opening - units) {
      problems.push(`${sku}: ${units} of ${opening} sold, yet ${left} are left in the database`)
    } else if (left < opening - units - (pending.get(sku) ?? 0)) {
      // Only a pending order may still hold reserved stock.
      problems.push(`${sku}: ${units} of ${opening} sold, but only ${left} are left`)
    }
  }
  return oversold
}

export function readLedgers(directory: string): Ledgers {
  const folder = join(directory, 'journals')
  const names = existsSync(folder) ? readdirSync(folder).sort() : []
  const processes = new Map<string, JournalContent>()
  for (const file of names)
    processes.set(file.replace('.jsonl', ''), readJournal(join(folder, file)))
  return {
    customers: readJournal(join(directory, 'customers.jsonl')),
    processes,
    openingStock: new Map(sampleCatalogue().map(({ sku, stock }) => [sku, stock])),
    closingStock: readStock(join(directory, 'shop.db')),
  }
}

function readStock(file: string): ReadonlyMap<string, number> {
  if (!existsSync(file)) return new Map()
  const database = new ShopDatabase(file)
  const stock = database.stock()
  database.close()
  return stock
}

/** Explains that a failed order is not a bug. */
const failedOrdersNote = 'failed orders are expected: payment declined or product sold out'

export function describeAccount(account: Account): string {
  const { placed, confirmed, failed, pending, oversold, soldOut, lost, problems } = account
  const lines = [
    `placed ${placed} = confirmed ${confirmed} + pending ${pending.length} + failed ${failed}`,
    ...(failed > 0 ? [failedOrdersNote] : []),
    `lost ${lost.length}, oversold ${oversold} (${soldOut} products are sold out)`,
    ...pending.map((id) => `pending: ${id}`),
    ...problems.slice(0, 20).map((problem) => `problem: ${problem}`),
    ...(problems.length > 20 ? [`and ${problems.length - 20} more problems`] : []),
    problems.length === 0
      ? 'reconciliation passed: the account balances'
      : 'RECONCILIATION FAILED: THE ACCOUNT DOES NOT BALANCE',
  ]
  return lines.join('\n')
}

// `import.meta.main` is newer than the oldest supported Node.js.
if (import.meta.filename === process.argv[1]) {
  const [directory] = process.argv.slice(2)
  if (directory === undefined) {
    process.stderr.write('usage: account.ts DIRECTORY [--json]\n')
    process.exit(64)
  }
  const account = computeAccount(readLedgers(directory))
  const asJson = process.argv.includes('--json')
  process.stdout.write(`${asJson ? JSON.stringify(account) : describeAccount(account)}\n`)
  process.exitCode = account.problems.length === 0 ? 0 : 1
}
