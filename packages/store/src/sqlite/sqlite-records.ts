/** The outcomes and progress of jobs in a SQLite store. */

import type { JobRecord, JobRecords, KeptLists } from '@nodosum/kernel'
import { recordOf } from '../message-rows.ts'
import type { SqlRow } from '../postgres/sql-statement.ts'
import { recordRows } from '../record-rows.ts'
import { claimed } from './queue-table.ts'
import { changeAllRows } from './row-batches.ts'
import { type ListStatement, listedMark, sqliteKeptLists } from './sqlite-kept-lists.ts'
import type { SqlValue } from './sqlite-worker.ts'

const renewalMs = 3_600_000
const evictionRows = 64

export type RecordStatement = ListStatement | keyof typeof recordStatements

export const recordStatements = {
  createRecords: `CREATE TABLE IF NOT EXISTS job_records (id TEXT NOT NULL, name TEXT NOT NULL,
    value TEXT NOT NULL, expires_ms INTEGER NOT NULL, PRIMARY KEY (id, name)) STRICT`,
  createRecordExpiry: 'CREATE INDEX IF NOT EXISTS record_expiry ON job_records (expires_ms)',
  readAllRecords:
    'SELECT * FROM job_records WHERE id = ? AND +expires_ms > ? ORDER BY +expires_ms DESC LIMIT 1000',
  hasRecords: "SELECT name FROM sqlite_schema WHERE name = 'record_expiry'",
  readRecords: "SELECT * FROM job_records WHERE id = ? AND name <> 'payload'",
  writeRecord: `INSERT INTO job_records SELECT r.value->>0, r.value->>1,
      (r.value->>2) || iif(r.value->>5 AND r.value->>1 = 'outcome', ${listedMark}, ''), r.value->>3
    FROM json_each(?) AS r WHERE true ON CONFLICT (id, name) DO UPDATE
    SET value = excluded.value, expires_ms = excluded.expires_ms WHERE ?`,
  renewRecords: `UPDATE job_records AS old SET expires_ms = ? WHERE expires_ms <= ? AND name <> 'outcome' AND (
    EXISTS (SELECT 1 FROM messages INDEXED BY ids WHERE id = old.id AND due_ms < ${claimed})
    OR id IN (SELECT id FROM messages INDEXED BY due WHERE died_ms IS NULL AND due_ms = ${claimed})
    OR id IN (SELECT id FROM messages INDEXED BY dead WHERE died_ms IS NOT NULL))`,
  pruneRecords: `DELETE FROM job_records WHERE rowid IN (
    SELECT rowid FROM job_records WHERE expires_ms <= ? ORDER BY expires_ms LIMIT ?)`,
}

interface SqliteRecordsDependencies {
  run(statement: RecordStatement, values: readonly SqlValue[]): Promise<unknown>
  /** Whether the file is so large that it will soon reject jobs. */
  isNearlyFull(): boolean
}

export class SqliteRecords implements JobRecords {
  readonly cluster = ''
  readonly lists: KeptLists = sqliteKeptLists((...query) => this.#rows(...query))
  readonly #store: SqliteRecordsDependencies
  /** The first write creates the table, so that a file without kept jobs stays as it is. */
  #hasTable = false
  #eviction: Promise<void> | null = null

  constructor(store: SqliteRecordsDependencies) {
    this.#store = store
  }

  async readAll(id: string, nowMs: number): Promise<JobRecord[]> {
    return (await this.#rows('readAllRecords', id, nowMs)).map(recordOf)
  }

  async read(id: string): Promise<JobRecord[]> {
    return (await this.#rows('readRecords', id)).map(recordOf)
  }

  async write(record: JobRecord, overwrites: boolean): Promise<void> {
    const { run, isNearlyFull } = this.#store
    if (!this.#hasTable)
      await Promise.all([
        run('createRecords', []),
        run('createRecordExpiry', []),
        run('createUnlisted', []),
      ])
    this.#hasTable = true
    if (isNearlyFull()) await this.#evict()
    await run('writeRecord', [recordRows([record]), Number(overwrites)])
  }

  async prune(nowMs: number): Promise<void> {
    const { run } = this.#store
    if (!(await this.#exists())) return
    await run('renewRecords', [nowMs + renewalMs, nowMs])
    await changeAllRows(async (limit) => (await run('pruneRecords', [nowMs, limit])) as number)
    await this.#evict()
  }

  /** Kept results must not take the space of new jobs, so those that expire first go early. */
  #evict(): Promise<void> {
    const { run, isNearlyFull } = this.#store
    const evict = async (): Promise<void> => {
      while (isNearlyFull() && (await run('pruneRecords', [claimed, evictionRows])) !== 0);
    }
    this.#eviction ??= evict().finally(() => {
      this.#eviction = null
    })
    return this.#eviction
  }

  async #rows(statement: RecordStatement, ...values: SqlValue[]): Promise<SqlRow[]> {
    if (!(await this.#exists())) return []
    if (statement === 'unlisted') await this.#store.run('createUnlisted', [])
    return (await this.#store.run(statement, values)) as SqlRow[]
  }

  async #exists(): Promise<boolean> {
    if (this.#hasTable) return true
    const rows = (await this.#store.run('hasRecords', [])) as SqlRow[]
    this.#hasTable ||= rows.length > 0
    return this.#hasTable
  }
}
