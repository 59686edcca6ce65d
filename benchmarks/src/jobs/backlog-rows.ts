/** Builds a backlog by copying a store's first job with SQL. Each copy has its own position and id. */
import { DatabaseSync } from 'node:sqlite'
import { queryRow } from './servers.ts'

export interface BacklogRows {
  count(): Promise<number>
  /** Adds copies until the store has this many jobs. */
  growTo(size: number): Promise<void>
}

const countSql = (table: string): string =>
  `SELECT count(*) AS count FROM ${table} WHERE application = 'backlog'`

/** The ids keep their length: their last nine characters are replaced. */
function copySql(table: string, row: object | undefined, count: number, size: number): string {
  if (row === undefined) throw new Error('the store has no job to copy')
  const columns = Object.keys(row)
    .filter((name) => name !== 'position' && name !== 'id')
    .join(', ')
  return `WITH RECURSIVE copies (n) AS (SELECT ${count + 1} UNION ALL SELECT n + 1 FROM copies WHERE n < ${size}),
      original AS MATERIALIZED (SELECT * FROM ${table} ORDER BY position LIMIT 1)
    INSERT INTO ${table} (id, ${columns})
    SELECT substr(id, 1, length(id) - 9) || (100000000 + n), ${columns} FROM original, copies WHERE n <= ${size}`
}

/** The node must be stopped, because it locks the file. */
export function sqliteRows(file: string): BacklogRows {
  const count = async (): Promise<number> => {
    using database = new DatabaseSync(file)
    return Number(database.prepare(`${countSql('messages')} AND died_ms IS NULL`).get()?.count)
  }
  return {
    count,
    async growTo(size) {
      const before = await count()
      using database = new DatabaseSync(file)
      const row = database.prepare('SELECT * FROM messages LIMIT 1').get()
      database.exec(copySql('messages', row, before, size))
    },
  }
}

export function postgresRows(port: number): BacklogRows {
  const table = 'nodosum.messages'
  const count = async (): Promise<number> => Number((await queryRow(port, countSql(table)))?.count)
  return {
    count,
    async growTo(size) {
      await queryRow(
        port,
        copySql(table, await queryRow(port, `SELECT * FROM ${table} LIMIT 1`), await count(), size),
      )
      // Otherwise the server would do this work while it should be idle.
      await queryRow(port, `VACUUM ANALYZE ${table}`)
      await queryRow(port, 'CHECKPOINT')
    },
  }
}
