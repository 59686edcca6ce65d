import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { createPostgresTables } from '@nodosum/store'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import { percentile } from '../statistics.ts'
import { KilledProcesses, pause } from './killed-processes.ts'
import { journalsIn } from './run-stored.ts'

export interface TransactionsRun {
  /** Minimum number of orders to place. */
  readonly orders: number
  /** Longest time between two kills. */
  readonly pauseMs: number
  /** How long every order may take to be paid at the end. */
  readonly secondsMax: number
}

export interface TransactionsResult {
  readonly orders: number
  readonly payments: number
  readonly kills: number
  /** From the commit of an order to the start of its handler, in milliseconds. */
  readonly p50Ms: number
  readonly p99Ms: number
  readonly seconds: number
  readonly problems: readonly string[]
}

const program = join(import.meta.dirname, 'transactions-process.ts')
const pollIntervalMs = 250

/** Orders without exactly one payment, and payments without an order. */
const wrongOnes = `SELECT coalesce(o.id, p.id) AS id, count(p.id)::int AS payments
  FROM orders o FULL JOIN payments p ON o.id = p.id
  GROUP BY o.id, p.id HAVING o.id IS NULL OR count(p.id) <> 1`

/**
 * Places orders in transactions while senders and receivers are killed. In the end each order has been paid
 * exactly once.
 */
export async function runTransactions(run: TransactionsRun): Promise<TransactionsResult> {
  const startedMs = performance.now()
  const server = await PostgresServer.start()
  const { pool, directory } = server
  const countOf = async (table: string): Promise<number> => {
    const { rows } = await pool.query(`SELECT count(*)::int AS count FROM ${table}`)
    return rows[0].count as number
  }
  try {
    await createPostgresTables(pool)
    // The payments table has no key, so that duplicate payments are visible.
    await pool.query('CREATE TABLE orders (id text PRIMARY KEY); CREATE TABLE payments (id text)')
    const processes = await KilledProcesses.start(program, directory, server.config)
    try {
      while (processes.kills === 0 || (await countOf('orders')) < run.orders) {
        await processes.strike(2, Math.random() * run.pauseMs)
      }
      await processes.rest()
      const untilMs = performance.now() + run.secondsMax * 1_000
      const isOver = async (): Promise<boolean> =>
        (await countOf('nodosum.messages')) === 0 || performance.now() > untilMs
      while (!(await isOver())) await pause(pollIntervalMs)
      await processes.close()
    } finally {
      await processes.kill()
    }
    const { rows } = await pool.query(wrongOnes)
    const problems = rows
      .slice(0, 10)
      .map(
        ({ id, payments }) => `${id} was paid ${payments} times (${rows.length} orders are wrong)`,
      )
    const [orders, payments] = [await countOf('orders'), await countOf('payments')]
    const latencies = latenciesOf(journalsIn(directory))
    return {
      ...{ orders, payments, kills: processes.kills, problems },
      p50Ms: percentile(latencies, 0.5),
      p99Ms: percentile(latencies, 0.99),
      seconds: Math.round((performance.now() - startedMs) / 100) / 10,
    }
  } finally {
    await server.stop()
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Returns the time from each commit to the first start of its handler. */
function latenciesOf(journals: readonly string[]): number[] {
  const commits = new Map<string, number>()
  const starts = new Map<string, number>()
  for (const line of journals.flatMap((journal) => journal.split('\n'))) {
    const [what, id = '', text] = line.split(' ')
    const atMs = Number(text)
    if (what === 'commits') commits.set(id, atMs)
    if (what === 'started') starts.set(id, Math.min(atMs, starts.get(id) ?? atMs))
  }
  return [...starts].map(([id, atMs]) => atMs - (commits.get(id) ?? Number.NaN))
}
