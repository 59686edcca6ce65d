import { setTimeout as sleep } from 'node:timers/promises'
import type pg from 'pg'
import { type Order, subscribers } from './order.ts'

export interface Balance {
  readonly lostJobs: number
  readonly doubledJobs: number
}

/** Longer than the default lease, after which the job of a dead or blocked process starts again. */
const settleMs = 45_000
const pollMs = 250

/** The shop's own tables: the saved orders, and each run of a job. */
export class Ledger {
  readonly #pool: pg.Pool
  readonly #orders: string
  readonly #handled: string

  /** @param schema must exist, and need no quotes */
  constructor(pool: pg.Pool, schema: string) {
    this.#pool = pool
    this.#orders = `${schema}.shop_orders`
    this.#handled = `${schema}.shop_handled`
  }

  async createTables(): Promise<void> {
    await this.#pool.query(`CREATE TABLE ${this.#orders} (id text NOT NULL);
      CREATE TABLE ${this.#handled} (id text NOT NULL, subscriber text NOT NULL)`)
  }

  async save(order: Order, alongside?: (transaction: pg.PoolClient) => unknown): Promise<void> {
    const transaction = await this.#pool.connect()
    // The next statement reports a connection that breaks between two.
    const ignore = (): void => undefined
    transaction.on('error', ignore)
    try {
      await transaction.query('BEGIN')
      await transaction.query(`INSERT INTO ${this.#orders} VALUES ($1)`, [order.id])
      await alongside?.(transaction)
      await transaction.query('COMMIT')
      transaction.off('error', ignore).release()
    } catch (error) {
      // Closing the connection rolls back, also if it no longer answers.
      transaction.release(true)
      throw error
    }
  }

  async recordJob({ id }: Order, subscriber: string): Promise<void> {
    await this.#pool.query(`INSERT INTO ${this.#handled} VALUES ($1, $2)`, [id, subscriber])
  }

  /** A job that has not run yet counts as lost, and one without a saved order as doubled. */
  async balance(): Promise<Balance> {
    const { rows } = await this.#pool.query(
      `SELECT count(*) FILTER (WHERE runs IS NULL)::int AS "lostJobs",
        coalesce(sum(runs - (due.id IS NOT NULL)::int), 0)::int AS "doubledJobs"
      FROM (SELECT id, subscriber FROM ${this.#orders}, unnest($1::text[]) AS subscriber) AS due
      FULL JOIN (SELECT id, subscriber, count(*) AS runs FROM ${this.#handled} GROUP BY 1, 2) AS ran
        USING (id, subscriber)`,
      [subscribers],
    )
    return rows[0]
  }

  /** The balance once every job has run, or once it is too late for that. */
  async settle(withinMs: number = settleMs): Promise<Balance> {
    const deadlineMs = performance.now() + withinMs
    for (;;) {
      const balance = await this.balance()
      if (balance.lostJobs === 0 || performance.now() >= deadlineMs) return balance
      await sleep(pollMs)
    }
  }
}

export function jobProblems({ lostJobs, doubledJobs }: Balance): string[] {
  return [
    ...(lostJobs > 0 ? [`lost jobs: ${lostJobs}`] : []),
    ...(doubledJobs > 0 ? [`doubled jobs: ${doubledJobs}`] : []),
  ]
}
