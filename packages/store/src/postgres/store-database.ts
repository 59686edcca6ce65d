/** Knows which database is the store's. Only the store's own client can tell, because a transaction may belong to any. */
import type { DatabaseClient } from '@nodosum/kernel'
import { BoundTransaction } from './bound-transaction.ts'
import { withDeadline } from './deadline.ts'
import type { Pool } from './pg-pool.ts'
import { PostgresConnection } from './postgres-connection.ts'
import { sqlStateOf, tableMissingState } from './postgres-errors.ts'
import { readStoreId } from './postgres-migrations.ts'
import { execute, poolOf } from './sql-client.ts'
import { type DatabaseId, isSameDatabase, type RequiredDatabase } from './transaction-sql.ts'

/** How long a transaction waits for the store's client, whose only connection it may hold. Connecting takes several round trips. */
const answerWait = { ms: 250, roundTrips: 10 }

/** By client and schema, so that an app which creates a job client for each request waits only once. */
const databases = new WeakMap<object, Map<string, StoreDatabase>>()

export class StoreDatabase implements RequiredDatabase {
  readonly schema: string
  id: DatabaseId | null = null
  readonly calls: Map<string, string> = new Map()
  readonly #client: DatabaseClient
  readonly #timeoutMs: number
  #reading: Promise<unknown> | null = null

  private constructor(client: DatabaseClient, schema: string, timeoutMs: number) {
    this.schema = schema
    this.#client = client
    this.#timeoutMs = timeoutMs
  }

  static of(client: DatabaseClient, schema: string, timeoutMs: number): StoreDatabase {
    return databases
      .getOrInsertComputed(client, () => new Map())
      .getOrInsertComputed(schema, () => new StoreDatabase(client, schema, timeoutMs))
  }

  /** For a store that opens through a transaction in the database `found`. False if the store's client does not answer in time. */
  async differsFrom(transaction: object, found: DatabaseId, roundTripMs: number): Promise<boolean> {
    const given = transaction instanceof BoundTransaction ? transaction.callersClient : transaction
    // A connection of the store's own pool needs no second one to tell its database.
    if ((poolOf(this.#client) as Pool | null)?._clients?.includes(given)) this.id = found
    if (this.id !== null && isSameDatabase(this.id, found)) return false
    const waitMs = answerWait.ms + answerWait.roundTrips * roundTripMs
    const error = await withDeadline(this.reread(), waitMs, () => new Error()).catch(() => null)
    if (sqlStateOf(error) === tableMissingState) return true
    return this.id !== null && !isSameDatabase(this.id, found)
  }

  reread(): Promise<unknown> {
    // A `pg.Pool` is hidden, because this must not open a spare connection.
    const client = {
      query: (text: string, values: unknown[]) => execute(this.#client, text, values),
    }
    this.#reading ??= PostgresConnection.during(client, this.#timeoutMs, async (connection) => {
      this.id = await readStoreId(connection, this.schema)
    })
      .catch((error: unknown) => error)
      .finally(() => {
        this.#reading = null
      })
    return this.#reading
  }
}
