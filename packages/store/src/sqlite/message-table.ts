import { crc32 } from 'node:zlib'
import type { MessageToStore } from '@nodosum/kernel'
import { maxDateMs } from '../job-state.ts'
import { sqliteHint } from '../list-hint.ts'
import { runAtOf, unrouted } from '../message-rows.ts'
import type { SqlRow } from '../postgres/sql-statement.ts'
import {
  letterColumns,
  newEnvelope,
  type QueueStatement,
  queuedRow,
  queuedRowIf,
} from './queue-table.ts'
import type { groupStatements } from './sqlite-group-rows.ts'
import type { NewestStatement } from './sqlite-newest.ts'
import type { RecordStatement } from './sqlite-records.ts'
import type { Operation, SqlValue } from './sqlite-worker.ts'

/** Schema version. Files of this version and of all earlier versions can be opened. */
export const formatVersion = 1

/** SQLite `application_id` that identifies a job store: "Nodo". */
export const formatId = 0x4e_6f_64_6f

/** A row without `died_ms` is waiting or in flight; a row with it is a dead letter. */
const columns =
  'position, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, checksum'

/** Omitted filter fields are bound as null. */
const filter =
  'died_ms IS NOT NULL AND id = coalesce(?, id) AND application = coalesce(?, application) ' +
  'AND reason = coalesce(?, reason) AND died_ms < coalesce(?, died_ms + 1)'

/** No statement names these indexes, so a file works without them until the disk has room. */
export const deadIndexes: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries({
    dead_positions: 'position',
    dead_ids: 'id',
    dead_applications: 'application',
    dead_times: 'application, died_ms',
  }).map(([name, key]) => [
    name,
    `CREATE INDEX ${name} ON messages (${key}) WHERE died_ms IS NOT NULL`,
  ]),
)

/** @param key selects one of `deadIndexes`. The plus keeps SQLite from the index by time, whose rows it would sort */
function listDead(key: string): string {
  return `SELECT ${letterColumns} FROM messages
    WHERE ${key} AND ${filter.replace('died_ms <', '+died_ms <')} AND ${sqliteHint('died_ms')}
      AND position > ? ORDER BY position LIMIT ?`
}

/** Bytes in use, excluding free pages. */
export const usedBytes =
  'SELECT (p.page_count - f.freelist_count) * s.page_size FROM pragma_page_count p, pragma_freelist_count f, pragma_page_size s'

export type StatementName =
  | keyof typeof statements
  | QueueStatement
  | keyof typeof groupStatements
  | NewestStatement
  | RecordStatement

/** All statements, by name. */
export const statements = {
  // Wait for the lock, because the previous process may still be closing the file.
  busyTimeout: 'PRAGMA busy_timeout = 2000',
  lock: 'PRAGMA locking_mode = EXCLUSIVE',
  log: 'PRAGMA journal_mode = WAL',
  // A write must be on disk before its promise resolves.
  sync: 'PRAGMA synchronous = FULL',
  // Fewer, larger checkpoints: measured 2.4 times as fast with 4 KiB messages.
  checkpoint: 'PRAGMA wal_autocheckpoint = 16000',
  id: 'PRAGMA application_id',
  version: 'PRAGMA user_version',
  check: 'PRAGMA quick_check(1)',
  // Includes the list of free pages, whose damage would let a write overwrite jobs.
  checkSchema: 'PRAGMA quick_check(sqlite_schema)',
  // SQLite reports a damaged page when it reads it. The checksum lies behind all pages of the payload.
  readPending: 'SELECT max(checksum) FROM messages INDEXED BY due WHERE died_ms IS NULL',
  createTable: `CREATE TABLE IF NOT EXISTS messages (
    position INTEGER PRIMARY KEY, id TEXT NOT NULL, application TEXT NOT NULL, envelope TEXT NOT NULL,
    payload BLOB NOT NULL, accepted_ms INTEGER NOT NULL, expires_ms INTEGER NOT NULL,
    due_ms INTEGER NOT NULL, attempts INTEGER NOT NULL, failures TEXT NOT NULL, checksum INTEGER NOT NULL,
    died_ms INTEGER, reason TEXT) STRICT`,
  createDue: 'CREATE INDEX IF NOT EXISTS due ON messages (due_ms) WHERE died_ms IS NULL',
  createDead: 'CREATE INDEX IF NOT EXISTS dead ON messages (died_ms) WHERE died_ms IS NOT NULL',
  setId: `PRAGMA application_id = ${formatId}`,
  setVersion: `PRAGMA user_version = ${formatVersion}`,
  count: `SELECT (SELECT count(*) FROM messages INDEXED BY due WHERE died_ms IS NULL) AS pending,
    (SELECT count(*) FROM messages INDEXED BY dead WHERE died_ms IS NOT NULL) AS dead,
    coalesce((SELECT max(position) FROM messages), 0) AS last`,
  // The position conflicts only when an append is repeated after its reply was lost.
  append: `${queuedRow} ON CONFLICT (position) DO NOTHING`,
  // Checks the size here, because max_page_count would also reject the updates needed to drain the store.
  appendIfFits: `${queuedRowIf} WHERE (${usedBytes}) <= ?`,
  appendAlways: `${queuedRow} ON CONFLICT (position) DO NOTHING`,
  claimForHandoff: `UPDATE messages SET due_ms = ?, attempts = attempts + 1 WHERE position IN (
      SELECT position FROM (
        SELECT position, length(payload) AS bytes,
          sum(length(payload)) OVER (ORDER BY due_ms, position ROWS UNBOUNDED PRECEDING) AS total
        FROM (SELECT position, due_ms, payload FROM messages WHERE died_ms IS NULL AND due_ms <= ${maxDateMs}
          ORDER BY due_ms, position LIMIT ?))
      WHERE total = bytes OR total <= ?)
    RETURNING *`,
  delivered: 'DELETE FROM messages WHERE position = ? AND died_ms IS NULL',
  dead: `UPDATE messages SET died_ms = ?, reason = ?, failures = ?, ${newEnvelope}
    WHERE position = ? AND died_ms IS NULL`,
  list: `${listDead('? IS NULL')}`,
  listByApplication: `${listDead('application = ?')}`,
  listById: `${listDead('id = ?')}`,
  payload: 'SELECT payload FROM messages WHERE position = ? AND died_ms IS NOT NULL',
  purge: `DELETE FROM messages WHERE rowid IN (SELECT rowid FROM messages WHERE ${filter} LIMIT ?)`,
  purgeById: `DELETE FROM messages WHERE rowid IN (SELECT rowid FROM messages WHERE id = ? AND ${filter} LIMIT ?)`,
  // Runs every minute, so it must read only the rows that it deletes.
  purgeOld: `DELETE FROM messages WHERE rowid IN (
    SELECT rowid FROM messages WHERE died_ms < ? LIMIT ?)`,
  trim: `DELETE FROM messages WHERE position IN (
    SELECT position FROM messages WHERE died_ms IS NOT NULL ORDER BY position LIMIT ?)`,
  remove: `DELETE FROM messages WHERE rowid IN (SELECT rowid FROM messages
    WHERE died_ms IS NOT NULL AND position IN (SELECT value FROM json_each(?)) LIMIT ?)`,
  // Files from the first release lack this table, so it is created on demand.
  createKeys: `CREATE TABLE IF NOT EXISTS keys (
    application TEXT NOT NULL, key TEXT NOT NULL, fingerprint TEXT NOT NULL, handled_ms INTEGER NOT NULL,
    PRIMARY KEY (application, key)) STRICT`,
  createHandled: 'CREATE INDEX IF NOT EXISTS handled ON keys (handled_ms)',
  fingerprint: 'SELECT fingerprint FROM keys WHERE application = ? AND key = ? AND handled_ms > ?',
  recordKey: `INSERT INTO keys (application, key, fingerprint, handled_ms) VALUES (?, ?, ?, ?)
    ON CONFLICT (application, key) DO UPDATE
    SET fingerprint = excluded.fingerprint, handled_ms = excluded.handled_ms WHERE handled_ms <= ?
    RETURNING key`,
  forgetKeys: `DELETE FROM keys WHERE rowid IN (
    SELECT rowid FROM keys WHERE handled_ms <= ? ORDER BY handled_ms LIMIT ?)`,
}

/** Statements that add data. A nearly full disk rejects them, to leave space for the others. */
export const needReserve: readonly StatementName[] = [
  'append',
  'appendIfFits',
  'recordKey',
  'writeRecord',
  'addEntries',
]

/**
 * Statements that create the schema. Add new tables last, so that each table has the same root page in every
 * file. The version is set last, so that an interrupted creation is completed on the next start.
 */
export const creation: readonly StatementName[] = [
  'createTable',
  'createDue',
  'createDead',
  'createKeys',
  'createHandled',
  'setId',
  'setVersion',
]

/** Statements that read rows from a damaged file without relying on its indexes. */
export const salvaging: Readonly<Record<string, string>> = {
  attach: 'ATTACH ? AS damaged',
  detach: 'DETACH damaged',
  usual: `SELECT count(*) AS count FROM main.sqlite_schema JOIN damaged.sqlite_schema USING (name, rootpage)
    WHERE name IN ('messages', 'due', 'dead')`,
  lastMessage: 'SELECT max(position) AS last FROM damaged.messages NOT INDEXED',
  lastDue:
    'SELECT max(position) AS last FROM damaged.messages INDEXED BY due WHERE died_ms IS NULL',
  lastDead:
    'SELECT max(position) AS last FROM damaged.messages INDEXED BY dead WHERE died_ms IS NOT NULL',
  copyMessages: `INSERT OR IGNORE INTO main.messages
    SELECT ${columns}, died_ms, reason FROM damaged.messages NOT INDEXED WHERE position BETWEEN ? AND ?`,
  hasKeys: "SELECT count(*) AS count FROM damaged.sqlite_schema WHERE name IN ('keys', 'handled')",
  lastKey: 'SELECT max(rowid) AS last FROM damaged.keys NOT INDEXED',
  lastHandled:
    'SELECT max(rowid) AS last FROM damaged.keys INDEXED BY handled WHERE handled_ms > 0',
  // Check the type: in a file from the first release, this table's root page may hold other data.
  copyKeys: `INSERT OR IGNORE INTO main.keys SELECT * FROM damaged.keys NOT INDEXED
    WHERE rowid BETWEEN ? AND ? AND typeof(handled_ms) = 'integer'`,
}

export function appendOperation(position: number, message: MessageToStore): Operation {
  const { id, application, envelope, acceptedMs, expiresMs, dueMs, attempts } = message
  // Copy, because the caller may modify the buffer before the next transaction begins.
  const payload = Buffer.from(message.payload)
  const { placement = unrouted, failures = [] } = message
  return [
    'append',
    position,
    id,
    application,
    envelope,
    payload,
    Math.round(acceptedMs),
    Math.round(expiresMs),
    Math.round(dueMs),
    attempts,
    checksum(envelope, payload),
    failures.length === 0 ? '[]' : JSON.stringify(failures),
    placement.route,
    placement.priority,
    Number(placement.isRunning),
    runAtOf(message),
  ]
}

/** The parameters of one row of `append`. */
const queuedWidth = queuedRow.split('?').length - 1

/** Makes an append add nothing if more than `bytes` are in use. Its first row decides for all. */
export function withLimit([statement, ...values]: Operation, bytes: number): Operation {
  const limited: [string, ...SqlValue[]] = [`${statement}IfFits`]
  for (let at = 0; at < values.length; at += queuedWidth)
    limited.push(...values.slice(at, at + queuedWidth), at === 0 ? bytes : Number.MAX_SAFE_INTEGER)
  return limited
}

/** Converts an append to one that skips the size and disk space checks. */
export function withoutLimits([statement, ...values]: Operation): Operation {
  const name = statement.replace(/(IfFits|Always)?$/, 'Always')
  if (!statement.endsWith('IfFits')) return [name, ...values]
  return [name, ...values.filter((_, index) => (index + 1) % (queuedWidth + 1) !== 0)]
}

export function hasValidChecksum(row: SqlRow): boolean {
  return checksum(row.envelope as string, row.payload as Uint8Array) === row.checksum
}

/** Statements compute the same with `crc32`. */
function checksum(envelope: string, payload: Uint8Array): number {
  return crc32(payload, crc32(envelope))
}
