/** The part of the app that writes to PostgreSQL in transactions. A commit and a record cannot be atomic, so the judge reads the rows. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Node } from 'nodosum'
import type pg from 'pg'
import type { Feature, Host } from './app.ts'
import { payments, type Task } from './contracts.ts'
import { sampleHolding } from './features.ts'
import { type LedgerRow, ledgerTickMs } from './records.ts'

/** A holder of the lock reaches the first two, and the handler of a tick the others. */
export type Breakpoint = 'before check' | 'after check' | 'before effect' | 'after effect'

/** It has no key, so that duplicates are visible. */
export const createLedger = 'CREATE TABLE ledger (what text, value text, position serial)'
export const readLedger = 'SELECT what, value FROM ledger ORDER BY position'

export class Ledger implements Feature {
  readonly applications: NonNullable<Feature['applications']>
  readonly calls: NonNullable<Feature['calls']> = {
    order: (node, task) => this.#placeOrder(node, task),
    'fenced write': (node, task) => this.#writeUnderLock(node, task),
  }
  readonly #host: Host
  readonly #pool: pg.Pool
  #breakpoint: { readonly at: Breakpoint; onReached(): void } | null = null
  #resumed = Promise.withResolvers<void>()

  constructor(host: Host, pool: pg.Pool) {
    this.#host = host
    this.#pool = pool
    // Without a listener, a restart of the database during a transaction crashes the process.
    pool.on('connect', (client) => client.on('error', () => undefined))
    this.applications = [
      payments.implement({
        charge: async ({ id }, context) => {
          host.record({ type: 'started', id })
          await this.#inTransaction(async (client) => {
            if (await context.firstTime(client)) await insert(client, 'payment', id)
          })
          host.record({ type: 'effect', id })
        },
      }),
    ]
  }

  serve(node: Node): void {
    if (this.#host.profile.policies.length === 0) return
    const options = { everyMs: ledgerTickMs, missed: 'all' } as const
    node.schedule('ledger', options, async ({ plannedAt, firstTime }) => {
      await this.#reach('before effect')
      await this.#inTransaction(async (client) => {
        if (await firstTime(client)) await insert(client, 'tick', plannedAt.getTime())
      })
      await this.#reach('after effect')
      this.#host.record({ type: 'booked', plannedMs: plannedAt.getTime() })
    })
  }

  /** Resolves when the app has reached the breakpoint, where it waits for `proceed`. */
  breakAt(at: Breakpoint): Promise<void> {
    this.#resumed = Promise.withResolvers()
    return new Promise((onReached) => {
      this.#breakpoint = { at, onReached }
    })
  }

  proceed(): void {
    this.#breakpoint = null
    this.#resumed.resolve()
  }

  async #reach(at: Breakpoint): Promise<void> {
    if (this.#breakpoint?.at !== at) return
    this.#breakpoint.onReached()
    await this.#resumed.promise
  }

  #placeOrder(node: Node, task: Task): Promise<void> {
    return this.#inTransaction(async (transaction) => {
      await insert(transaction, 'order', task.id)
      await node.enqueue(payments.charge, task, { transaction })
      this.#host.record({ type: 'enqueued', id: task.id })
    })
  }

  /** It ignores the lease's signal, so that only `check` keeps a former holder from writing. */
  async #writeUnderLock(node: Node, { id, workMs }: Task): Promise<void> {
    await using lease = await node.lock('invoices')
    void sampleHolding(this.#host, lease.name, lease)
    await this.#reach('before check')
    await this.#inTransaction(async (client) => {
      await lease.check(client)
      await this.#reach('after check')
      await sleep(workMs)
      await insert(client, 'token', lease.token)
    })
    this.#host.record({ type: 'effect', id })
  }

  async #inTransaction(work: (client: pg.PoolClient) => Promise<void>): Promise<void> {
    const client = await this.#pool.connect()
    try {
      await client.query('BEGIN')
      await work(client)
      await client.query('COMMIT')
      client.release()
    } catch (error) {
      client.release(true)
      throw error
    }
  }
}

async function insert(
  client: pg.PoolClient,
  what: LedgerRow['what'],
  value: string | number,
): Promise<void> {
  await client.query('INSERT INTO ledger VALUES ($1, $2)', [what, value])
}
