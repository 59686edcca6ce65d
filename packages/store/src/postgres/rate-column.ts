import type { DatabaseClient, Placement } from '@nodosum/kernel'
import { hasColumnSql } from './online-indexes.ts'
import type { PostgresConnection } from './postgres-connection.ts'
import { storeFailed } from './postgres-errors.ts'
import type { SqlSettings } from './postgres-sql.ts'

/** Formats the column as an array literal. */
export function rateValueOf(limit: Placement['groupLimit']): string | undefined {
  return limit?.rate && `{${limit.rate.max},${Math.ceil(limit.rate.perMs)}}`
}

export const hasRateColumnSql: string = hasColumnSql('messages', 'group_rate')

export function rateColumnSql(schema: string): string {
  return `(SELECT 1 WHERE ${hasRateColumnSql.replaceAll('nodosum', schema)}) AS rates`
}

/** The column `group_rate`. Its migration is optional, and may be applied while the store is open. */
export class RateColumn {
  readonly #connection: PostgresConnection
  readonly #updates: (() => void)[] = []
  #settings: SqlSettings

  constructor(connection: PostgresConnection, settings: SqlSettings) {
    this.#connection = connection
    this.#settings = settings
  }

  /** Returns statements whose texts are replaced when the column is found. */
  statements<Sql extends object>(build: (settings: SqlSettings) => Sql): Sql {
    const sql = build(this.#settings)
    this.#updates.push(() => Object.assign(sql, build(this.#settings)))
    return sql
  }

  /** Resolves with whether the column exists, and asks only if it has not so far. */
  async find(client?: DatabaseClient): Promise<boolean> {
    if (this.#settings.hasRates) return true
    const text = `SELECT ${rateColumnSql(this.#settings.schema)}`
    const [row] = await this.#connection.run(text, [], { client })
    if (row?.rates == null) return false
    this.#settings = { ...this.#settings, hasRates: true }
    for (const update of this.#updates.splice(0)) update()
    return true
  }

  /** Returns null if the column is known to exist. @throws `STORE_FAILED` if it does not */
  require(client?: DatabaseClient): Promise<void> | null {
    if (this.#settings.hasRates) return null
    return this.find(client).then((exists) => {
      if (exists) return
      const remedy = 'as its owner, call createPostgresTables(client) or run postgres/schema.sql'
      const problem = `groupRate needs the migration 014-rates.sql in the schema ${this.#settings.schema}`
      throw storeFailed('permanent', `${problem}: ${remedy}`)
    })
  }
}
