/** Finds out what a database holds, for a tool that has only its URL. Nothing here writes. */
import type { DatabaseClient } from '@nodosum/kernel'
import { hasJobTablesSql } from './name-conflicts.ts'
import { PostgresConnection } from './postgres-connection.ts'
import { schedulePrefix } from './postgres-locks.ts'
import { tables } from './postgres-schema.ts'

const timeoutMs = 15_000
const namesMax = 1_000

export class PostgresSurvey {
  readonly #client: DatabaseClient

  constructor(client: DatabaseClient) {
    this.#client = client
  }

  /** Lists the schemas that have all tables of a store. */
  schemas(): Promise<string[]> {
    return this.#names(
      `SELECT nspname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relname = ANY (string_to_array($1::text, ' ')) GROUP BY 1 HAVING count(*) = ${tables.length}`,
      tables.join(' '),
    )
  }

  /** Lists the clusters that have nodes, jobs, dead letters, registers, stored schedules or pauses. */
  async clusters(schema: string): Promise<string[]> {
    const at = quoted(schema)
    const queries = ['messages', 'dead_letters', 'registers'].map(
      (table) => `SELECT DISTINCT cluster COLLATE "C" FROM ${at}.${table}`,
    )
    // A row with port 0 is that of a node with `join.alone`, and outlives a killed one.
    queries.push(`SELECT cluster COLLATE "C" FROM ${at}.nodes WHERE port <> 0`)
    // The schema of an earlier release lacks these two tables, and an app may have others with their names.
    if (
      (await this.#names(`SELECT 1 WHERE ${hasJobTablesSql('to_regnamespace($1::text)')}`, at))
        .length > 0
    )
      queries.push(
        `SELECT cluster FROM ${at}.schedules`,
        `SELECT substr(id, 8) FROM ${at}.job_records WHERE id LIKE 'paused %'`,
      )
    return await this.#names(queries.join(' UNION '))
  }

  /** Lists the clusters whose servers have ever used the store. One that has stopped may have only kept jobs and events. */
  async knownClusters(schema: string): Promise<string[]> {
    const table = `${quoted(schema)}.known_clusters`
    // The CLI migrates nothing, and an app may have a table with this name.
    const column = `SELECT attname FROM pg_attribute WHERE attrelid = to_regclass($1::text) AND attname = 'known_cluster'`
    if ((await this.#names(column, table)).length === 0) return []
    return await this.#names(`SELECT known_cluster FROM ${table}`)
  }

  /** Lists the schedules that a node has ever planned, whether or not one still declares them. */
  schedules(schema: string, cluster: string): Promise<string[]> {
    return this.#names(
      `SELECT substr(name, ${schedulePrefix.length + 1}) FROM ${quoted(schema)}.registers
      WHERE cluster = $1::text AND name LIKE '${schedulePrefix}%'`,
      cluster,
    )
  }

  /** Whether any job or dead letter is encrypted with `payloadKeys`. */
  async hasSealedJobs(schema: string, cluster: string): Promise<boolean> {
    const queries = ['messages', 'dead_letters'].map(
      (table) => `(SELECT id::name FROM ${quoted(schema)}.${table}
        WHERE cluster = $1::text AND envelope LIKE 'nodosum-sealed-%' LIMIT 1)`,
    )
    return (await this.#names(queries.join(' UNION ALL '), cluster)).length > 0
  }

  async #names(query: string, ...values: string[]): Promise<string[]> {
    const text = `SELECT name::text FROM (${query}) found (name) WHERE name::text <> '' ORDER BY 1 LIMIT ${namesMax}`
    const rows = await PostgresConnection.during(this.#client, timeoutMs, (connection) =>
      connection.run(text, values),
    )
    return rows.map(({ name }) => String(name))
  }
}

function quoted(schema: string): string {
  return `"${schema.replaceAll('"', '""')}"`
}
