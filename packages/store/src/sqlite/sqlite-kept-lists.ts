/** The lists of kept jobs in a SQLite store. */
import type { KeptLists } from '@nodosum/kernel'
import { recordOf } from '../message-rows.ts'
import type { SqlRow } from '../postgres/sql-statement.ts'
import { inScope, listScope, recordRows } from '../record-rows.ts'
import { claimed } from './queue-table.ts'
import type { SqlValue } from './sqlite-worker.ts'

/** A line feed ends each outcome that has entries. */
export const listedMark = 'char(10)'

const isUnlisted = `name = 'outcome' AND instr(id, ' ') = 0 AND substr(value, -1) <> ${listedMark}`
const given = '(SELECT value FROM json_each(?))'

/** Rows per statement of a count, so that writes wait only a few milliseconds. */
export const countedRows = 4_000

export type ListStatement = keyof typeof keptStatements

export const keptStatements = {
  createUnlisted: `CREATE INDEX IF NOT EXISTS unlisted ON job_records (id) WHERE ${isUnlisted}`,
  keptLists: `WITH RECURSIVE lists (list) AS (SELECT ? UNION ALL
      SELECT (SELECT min(id) FROM job_records WHERE id > list AND id < ?) FROM lists WHERE list IS NOT NULL)
    SELECT list FROM lists WHERE list IS NOT NULL`,
  keptEntries: `SELECT * FROM job_records WHERE id IN ${given} AND name >= ? AND name < ? ORDER BY name DESC LIMIT ?`,
  // A job that has finished again after a crash has a second entry, which does not expire together with its outcome.
  // A job that still has its row is counted there.
  countKept: `SELECT count(*) AS scanned, max(name) AS last, total(expires_ms > ?
      AND expires_ms = (SELECT expires_ms FROM job_records WHERE id = entry.job AND name = 'outcome')
      AND job NOT IN (SELECT value FROM json_each(?)
        UNION ALL SELECT id FROM messages INDEXED BY due WHERE died_ms IS NULL AND due_ms = ${claimed})
      AND NOT EXISTS (SELECT 1 FROM messages INDEXED BY ids WHERE id = entry.job AND due_ms < ${claimed})) AS count
    FROM (SELECT name, substr(name, instr(name, '.') + 1) AS job, expires_ms FROM job_records
      WHERE id = ? AND name > ? ORDER BY name LIMIT ${countedRows}) AS entry`,
  keptRecords: `SELECT * FROM job_records WHERE id IN ${given} AND name IN ${given}`,
  unlisted: `SELECT * FROM job_records INDEXED BY unlisted WHERE ${isUnlisted} AND id > ? ORDER BY id LIMIT ?`,
  addEntries:
    'INSERT OR IGNORE INTO job_records SELECT value->>0, value->>1, value->>2, value->>3 FROM json_each(?)',
  markListed: `UPDATE job_records SET value = value || ${listedMark} WHERE id IN ${given} AND ${isUnlisted}`,
  removeEntries: `DELETE FROM job_records WHERE rowid IN (SELECT (
    SELECT rowid FROM job_records WHERE id = entry.value->>0 AND name = entry.value->>1) FROM json_each(?) AS entry)`,
  removeKept: `DELETE FROM job_records WHERE id IN ${given} RETURNING name`,
}

type Run = (statement: ListStatement, ...values: SqlValue[]) => Promise<readonly SqlRow[]>

/** @param run returns no rows while the file has no records */
export function sqliteKeptLists(run: Run): KeptLists {
  return {
    names: async (prefix) => {
      const [_start, ...rows] = await run('keptLists', listScope + prefix, `${listScope}${prefix}~`)
      return rows.map(({ list }) => String(list).slice(listScope.length))
    },
    entries: async (lists, { from, before, limit }) => {
      const ids = JSON.stringify(lists.map((list) => listScope + list))
      const rows = await run('keptEntries', ids, from, before, limit)
      return rows.map(recordOf).map((one) => ({ ...one, id: one.id.slice(listScope.length) }))
    },
    read: async (ids, names) =>
      (await run('keptRecords', JSON.stringify(ids), JSON.stringify(names))).map(recordOf),
    unlisted: async (afterId, limit) => (await run('unlisted', afterId, limit)).map(recordOf),
    hasOtherClusters: async () => false,
    enlist: async (outcomes) => {
      const entries = outcomes.flatMap(({ attached }) => attached?.entries ?? [])
      await run('addEntries', recordRows(inScope(entries)))
      await run('markListed', JSON.stringify(outcomes.map(({ id }) => id)))
    },
    remove: async (entries, ids) => {
      const gone = await run('removeKept', JSON.stringify(ids))
      await run('removeEntries', recordRows(inScope(entries)))
      return gone.filter(({ name }) => name === 'outcome').length
    },
  }
}
