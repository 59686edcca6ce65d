import { mkdir, readFile, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { NodosumError } from '@nodosum/kernel'
import { storeFailed } from '@nodosum/kernel/node/internal'
import { type StoreOptions, storeOptions } from '../options.ts'
import { clearDamageMark, isMarkedDamaged } from './damage-mark.ts'
import {
  creation,
  deadIndexes,
  formatId,
  formatVersion,
  needReserve,
  type StatementName,
  statements,
  usedBytes,
} from './message-table.ts'
import { listStatements, queueMigration, queueStatements } from './queue-table.ts'
import { changeAllRows } from './row-batches.ts'
import { salvage } from './salvage.ts'
import { isCorrupt, isFull, storeError } from './sqlite-errors.ts'
import { groupIndexes, groupStatements } from './sqlite-group-rows.ts'
import { keptStatements } from './sqlite-kept-lists.ts'
import { newestStatements } from './sqlite-newest.ts'
import { recordStatements } from './sqlite-records.ts'
import { type OpenedFile, type OpenedTable, SqliteStore } from './sqlite-store.ts'
import { queryValue, SqliteError, SqliteThread } from './sqlite-thread.ts'
import { repairLog } from './write-ahead-log.ts'

/** With more dead letters, a start checks only the pending jobs. Other damage shows when its page is read. */
const deadCheckedMax = 10_000

/** A damaged write-ahead log. SQLite would silently drop everything after the damage. */
class DamagedLog extends SqliteError {
  readonly log: Buffer

  constructor(log: Buffer) {
    super({ number: 11, message: 'the write-ahead log is damaged' })
    this.log = log
  }
}

/**
 * Opens or creates a SQLite message store and locks it for this process until `close`. If the file is
 * damaged, all readable messages are recovered and `problem` reports the damage.
 *
 * @param nowMs the time at which messages claimed by a previous process become due again
 * @throws `STORE_FAILED` if the file is unusable or locked by another process; `STORE_FULL`;
 * `VERSION_INCOMPATIBLE` if a newer release wrote it; `CONFIG_INVALID`
 */
export async function openSqliteStore(
  path: string,
  given: Partial<StoreOptions> = {},
  nowMs: number = Date.now(),
): Promise<SqliteStore> {
  const options = storeOptions.parse(given)
  try {
    await mkdir(dirname(path), { recursive: true })
  } catch (error) {
    throw storeFailed('the job store', path, error)
  }
  const reopen = (): Promise<OpenedFile> => openThread(path, Date.now())
  const open = async (problem: NodosumError | null): Promise<SqliteStore> =>
    new SqliteStore({ path, options, problem, opened: await openThread(path, nowMs), reopen })
  try {
    return await open(null)
  } catch (error) {
    if (!isCorrupt(error)) throw storeError(path, error)
    const problem = await replaceDamaged(path, error as Error, nowMs)
    return await open(problem).catch((again: unknown) => {
      throw storeError(path, again)
    })
  }
}

async function openThread(path: string, nowMs: number): Promise<OpenedFile> {
  const thread = await SqliteThread.open({
    path,
    statements: {
      ...statements,
      ...queueStatements,
      ...listStatements,
      ...newestStatements,
      ...queueMigration,
      ...deadIndexes,
      ...groupIndexes,
      ...groupStatements,
      ...keptStatements,
      ...recordStatements,
    },
    needReserve,
    isExclusive: true,
    measure: usedBytes,
  })
  try {
    const table = await prepare(thread, path)
    const values = [Math.round(nowMs), Math.round(nowMs), table.last]
    const releaseClaims = (): Promise<number> =>
      changeAllRows(async (limit) => (await thread.run(['release', ...values, limit])) as number)
    try {
      await releaseClaims()
      return { thread, table, releaseClaims: null }
    } catch (error) {
      if (!isFull(error)) throw error
      return { thread, table, releaseClaims }
    }
  } catch (error) {
    await thread.close(error as Error)
    throw error
  }
}

/** Locks the file, checks its integrity and creates any missing tables. */
async function prepare(thread: SqliteThread, path: string): Promise<OpenedTable> {
  const query = (name: StatementName) => queryValue(thread, name)
  for (const name of ['busyTimeout', 'lock', 'log', 'sync', 'checkpoint'] as const)
    await query(name)
  const [id, version] = [await query('id'), await query('version')]
  if (version !== 0 && id !== formatId) {
    const message = `${path} belongs to another program: give the node its own directory`
    throw new NodosumError('ERR_NODOSUM_STORE_FAILED', message, { details: { path } })
  }
  if (Number(version) > formatVersion) {
    const message = `${path} has format version ${version}, but this release supports up to ${formatVersion}: run the newer release, or move the file away`
    throw new NodosumError('ERR_NODOSUM_VERSION_INCOMPATIBLE', message, { details: { path } })
  }
  const counts = version === 0 ? null : await countRows(thread)
  const checksAll = (counts?.dead ?? 0) <= deadCheckedMax || isMarkedDamaged(path)
  const integrity = await query(checksAll ? 'check' : 'checkSchema')
  if (integrity !== 'ok') {
    throw new SqliteError({ number: 11, message: String(integrity).replaceAll('\n', ' ') })
  }
  if (checksAll) clearDamageMark(path)
  else await query('readPending')
  // Read the log now: the file is locked, and closing it would delete the log.
  const log = await readFile(`${path}-wal`).catch(() => null)
  if (log !== null && repairLog(log) !== null) throw new DamagedLog(log)
  if (version === 0) {
    for (const name of creation) await thread.run([name])
  }
  const table = counts ?? (await countRows(thread))
  await extend(thread, queueMigration)
  await extend(thread, { ...deadIndexes, ...groupIndexes }).catch((error: unknown) => {
    // The store works without these, and must open so that it can free space.
    if (!isFull(error)) throw error
  })
  // New jobs must go behind the turns that were drawn, also if the jobs with those positions are gone.
  return { ...table, last: Math.max(table.last, Number(await query('lastTurn'))) }
}

async function countRows(thread: SqliteThread): Promise<OpenedTable> {
  const [counts] = (await thread.run(['count'])) as unknown as readonly OpenedTable[]
  return counts as OpenedTable
}

/** Adds the missing columns and indexes. */
async function extend(
  thread: SqliteThread,
  additions: Readonly<Record<string, string>>,
): Promise<void> {
  const present = (await thread.runAlone('schemaNames')) as unknown as readonly { name: string }[]
  const missing = Object.keys(additions).filter((one) => !present.some(({ name }) => name === one))
  if (present.some(({ name }) => name === 'ready')) missing.unshift('dropReady')
  const results = await Promise.allSettled(missing.map((name) => thread.run([name])))
  const failure = results.find((result) => result.status === 'rejected')
  if (failure !== undefined) throw failure.reason
}

/** Replaces a damaged file with the recovered messages, and keeps the original as `.damaged-<time>`. */
async function replaceDamaged(path: string, error: Error, nowMs: number): Promise<NodosumError> {
  const aside = `${path}.damaged-${Math.round(nowMs)}`
  let outcome: string
  let saved = 0
  try {
    saved = await salvage(path, aside, error instanceof DamagedLog ? error.log : null)
    outcome = `recovered ${saved} jobs; others may be lost`
  } catch (cause) {
    await renameDamaged(path, aside)
    outcome = `recovery failed (${(cause as Error).message}), so its jobs will not run`
  }
  return new NodosumError(
    'ERR_NODOSUM_STORE_CORRUPT',
    `${path} was damaged (${error.message}): ${outcome}. The damaged file is ${aside}`,
    { cause: error, details: { path, aside, saved } },
  )
}

async function renameDamaged(path: string, aside: string): Promise<void> {
  try {
    await rename(path, aside)
    // The log holds writes that were not checkpointed yet.
    await rename(`${path}-wal`, `${aside}-wal`).catch(() => undefined)
  } catch (cause) {
    throw storeFailed('the job store', path, cause)
  }
}
