import { type GroupFilter, groupKeys, type Page, postgresGroupName } from '../group-names.ts'
import { jobStateSql, runAtSql } from '../job-state.ts'
import { groupNameIndexes } from './online-indexes.ts'
import type { PostgresConnection } from './postgres-connection.ts'
import { deadLetterColumns, inIndexOrder, jobColumns, unplanned } from './postgres-sql.ts'
import type { SqlRow } from './sql-statement.ts'

interface Settings {
  readonly schema: string
  readonly cluster: string
  readonly isUtf8: boolean
}

const nowMs = '$2::bigint'
const stateSql = jobStateSql(nowMs)

/** Each method resolves with null if the indexes cannot answer. */
export class PostgresGroupRows {
  readonly #connection: PostgresConnection
  readonly #settings: Settings
  #hasIndexes = false

  constructor(connection: PostgresConnection, settings: Settings) {
    this.#connection = connection
    this.#settings = settings
  }

  list(filter: GroupFilter, page: Page): Promise<readonly SqlRow[] | null> {
    const columns =
      filter.state === 'dead'
        ? deadLetterColumns
        : `${jobColumns(nowMs)},
          CASE WHEN octet_length(payload) <= $10::int THEN payload END AS payload`
    const extra = filter.state === 'dead' ? [] : [filter.payloadBytesMax ?? null]
    return this.#run((rows) => `SELECT ${columns} FROM ${rows}`, filter, page, extra)
  }

  tally(filter: GroupFilter, page: Page): Promise<readonly SqlRow[] | null> {
    const [state, runAt] = filter.state === 'dead' ? ["'dead'::text", '0'] : [stateSql, runAtSql]
    const sql = (rows: string): string => `SELECT application, envelope, state,
        json_agg(id)::text AS ids, min(run_at) AS first_ms, max(position) AS last
      FROM (SELECT position, id, application, envelope, ${state} AS state, ${runAt} AS run_at FROM ${rows}) AS page
      GROUP BY application, envelope, state`
    return this.#run(sql, filter, page, [])
  }

  async #run(
    sqlOf: (rows: string) => string,
    filter: GroupFilter,
    { after, limit }: Page,
    extra: readonly (number | null)[],
  ): Promise<readonly SqlRow[] | null> {
    const { schema, cluster, isUtf8 } = this.#settings
    const keys = groupKeys(filter.group)
    // Another encoding may reject the name, or cut it elsewhere.
    if ((!isUtf8 && keys[2] !== null) || !(await this.#isIndexed())) return null
    const isDead = filter.state === 'dead'
    const table = `${schema}.${isDead ? 'dead_letters' : 'messages'}`
    // A dead letter's state needs no time, but each parameter needs a type.
    const state = isDead ? `'dead' AND ${nowMs} IS NOT NULL` : stateSql
    const isWanted = `cluster IN ($1, '') AND ($3::text IS NULL OR application = $3::text)
      AND ($4::text IS NULL OR $4::text = ${state})`
    const parts = ['$7', '$8', '$9'].map(
      (key) => `(SELECT position FROM ${table}, ${inIndexOrder}
        WHERE ${key}::text IS NOT NULL AND ${postgresGroupName.condition} AND ${postgresGroupName.key} = (SELECT ${key}::text)
          AND position + 0 > (SELECT $5::bigint) AND ${unplanned(isWanted)} ORDER BY position + 0 LIMIT $6::int)`,
    )
    const rows = `${table} WHERE position = ANY (ARRAY(${parts.join(' UNION ALL ')})) ORDER BY position LIMIT $6::int`
    const wanted = [cluster, filter.nowMs, filter.application ?? null, filter.state ?? null]
    return await this.#connection.run(sqlOf(rows), [...wanted, after, limit, ...keys, ...extra])
  }

  /** Asks until the answer is yes, because the indexes of large tables are built while the store is open. */
  async #isIndexed(): Promise<boolean> {
    if (this.#hasIndexes) return true
    const isMissing = groupNameIndexes.map(({ isMissingSql }) => isMissingSql).join(' OR ')
    const sql = `SELECT 1 AS missing WHERE ${isMissing}`.replaceAll(
      'nodosum',
      this.#settings.schema,
    )
    this.#hasIndexes = (await this.#connection.run(sql)).length === 0
    return this.#hasIndexes
  }
}
