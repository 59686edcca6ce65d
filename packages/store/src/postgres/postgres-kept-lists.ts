import type { JobRecord, KeptLists } from '@nodosum/kernel'
import { recordOf } from '../message-rows.ts'
import { inScope, listScope, recordRows } from '../record-rows.ts'
import { isUnlistedSql, listedMark } from './online-indexes.ts'
import type { PostgresConnection } from './postgres-connection.ts'

/** The planner cannot see the length of this array, so it keeps to index lookups. */
function anyOf(parameter: string): string {
  return `ANY (ARRAY(SELECT jsonb_array_elements_text(${parameter}::text::jsonb)))`
}

/** Entries are rows of `job_records`, so its primary key sorts them, and pruning deletes them when they expire. */
export class PostgresKeptLists implements KeptLists {
  readonly scope: string
  readonly #connection: PostgresConnection
  readonly #schema: string
  readonly #table: string
  readonly #cluster: string

  constructor(connection: PostgresConnection, schema: string, cluster: string) {
    this.scope = `${listScope}${cluster} `
    this.#connection = connection
    this.#schema = schema
    this.#table = `${schema}.job_records`
    this.#cluster = cluster
  }

  async names(prefix: string): Promise<string[]> {
    const rows = await this.#connection.run(
      `WITH RECURSIVE lists (list) AS (SELECT $1::text COLLATE "C" UNION ALL
        SELECT (SELECT id FROM ${this.#table} WHERE id > list AND id < $1::text || '~' ORDER BY id LIMIT 1)
        FROM lists WHERE list IS NOT NULL)
      SELECT list FROM lists WHERE list > $1::text`,
      [this.scope + prefix],
    )
    return rows.map(({ list }) => String(list).slice(this.scope.length))
  }

  async entries(
    ...[lists, { from, before, limit }]: Parameters<KeptLists['entries']>
  ): Promise<JobRecord[]> {
    if (lists.length === 0) return []
    // With a hidden limit, the planner merges index scans. Stale statistics could otherwise make it sort whole lists.
    const newest = 'ORDER BY name DESC LIMIT (SELECT $3::int)'
    const scans = lists.map(
      (_, index) => `(SELECT id, name, value, expires_ms FROM ${this.#table}
        WHERE id = (SELECT $${index + 4}::text) AND name >= $1::text AND name < $2::text ${newest})`,
    )
    const rows = await this.#connection.run(
      `SELECT * FROM (${scans.join(' UNION ALL ')}) AS entries ${newest}`,
      [from, before, limit, ...lists.map((list) => this.scope + list)],
    )
    return rows.map(recordOf).map((one) => ({ ...one, id: one.id.slice(this.scope.length) }))
  }

  async read(ids: readonly string[], names: readonly string[]): Promise<JobRecord[]> {
    // Statistics take a job for one of the long lists, and would lead the planner to a scan of the table.
    const rows = await this.#connection.run(
      `SELECT found.* FROM jsonb_array_elements($1::text::jsonb) AS r, LATERAL (
        SELECT id, name, value, expires_ms FROM ${this.#table} WHERE id = r->>0 AND name = r->>1 LIMIT 1) AS found`,
      [JSON.stringify(ids.flatMap((id) => names.map((name) => [id, name])))],
    )
    return rows.map(recordOf)
  }

  async unlisted(afterId: string, limit: number): Promise<JobRecord[]> {
    const rows = await this.#connection.run(
      `SELECT id, name, value, expires_ms FROM ${this.#table} WHERE ${isUnlistedSql} AND id > $1::text
      ORDER BY id LIMIT (SELECT $2::int)`,
      [afterId, limit],
    )
    return rows.map(recordOf)
  }

  async hasOtherClusters(): Promise<boolean> {
    const rows = await this.#connection.run(
      `SELECT cluster FROM ${this.#schema}.nodes WHERE cluster <> $1::text AND renewed > now() - interval '1 hour' LIMIT 1`,
      [this.#cluster],
    )
    return rows.length > 0
  }

  async enlist(outcomes: readonly JobRecord[]): Promise<void> {
    // Locking in order keeps two nodes from a deadlock.
    await this.#connection.run(
      `WITH marked AS (UPDATE ${this.#table} SET written = ${listedMark} WHERE name = 'outcome' AND id = ANY (ARRAY(
        SELECT id FROM ${this.#table} WHERE ${isUnlistedSql} AND id = ${anyOf('$1')} ORDER BY id FOR UPDATE)) RETURNING id)
      INSERT INTO ${this.#table} SELECT r->>0, r->>1, r->>2, (r->3)::bigint FROM jsonb_array_elements($2::text::jsonb) AS r
      WHERE r->>1 <> 'outcome' AND r->>4 = ANY (ARRAY(TABLE marked)) ON CONFLICT DO NOTHING`,
      [
        JSON.stringify(outcomes.map(({ id }) => id)),
        recordRows(
          outcomes.map((one) => ({ ...one, value: '' })),
          this.scope,
        ),
      ],
    )
  }

  async remove(entries: readonly JobRecord[], ids: readonly string[]): Promise<number> {
    // After a crash, a job with an outcome can run again, and needs its steps. A worker may still look for `stopped`.
    const [row] = await this.#connection.run(
      `WITH gone AS (DELETE FROM ${this.#table} WHERE ctid = ANY (ARRAY(
        SELECT (SELECT ctid FROM ${this.#table} WHERE id = r->>0 AND name = r->>1) FROM jsonb_array_elements($1::text::jsonb) AS r
        UNION ALL SELECT ctid FROM ${this.#table} AS old WHERE id = ${anyOf('$2')} AND name <> 'stopped'
          AND (name NOT LIKE '%step %' OR NOT EXISTS (SELECT FROM ${this.#schema}.messages WHERE id = old.id OFFSET 0))))
        RETURNING name)
      SELECT count(*) AS count FROM gone WHERE name = 'outcome'`,
      [recordRows(inScope(entries, this.scope)), JSON.stringify(ids)],
    )
    return Number(row?.count)
  }
}
