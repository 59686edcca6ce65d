import { mkdir, readFile, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { NodosumError } from '@nodosum/kernel'
import { storeFailed } from '@nodosum/kernel/node'
import { type StoreOptions, storeOptions } from '../options.ts'
import {
  creation,
  eightfold,
  formatId,
  formatVersion,
  needReserve,
  type StatementName,
  statements,
  usedBytes,
} from './message-table.ts'
import { changeAllRows } from './row-batches.ts'
import { salvage } from './salvage.ts'
import { isCorrupt, isFull, storeError } from './sqlite-errors.ts'
import { type OpenedFile, type OpenedTable, SqliteStore } from './sqlite-store.ts'
import { SqliteError, SqliteThread } from './sqlite-thread.ts'
import type { SqlValue } from './sqlite-worker.ts'
import { mendedLog } from './write-ahead-log.ts'

/** SQLite would leave out what comes after the damage, and say nothing. */
class DamagedLog extends SqliteError {
  readonly log: Buffer

  constructor(log: Buffer) {
    super({ number: 11, message: 'its log is damaged' })
    this.log = log
  }
}

/**
 * Opens a file of messages, or creates it. It belongs to this process until `close`. Of a damaged file, all
 * messages are kept that can still be read. The store says so as its `problem`.
 *
 * @param nowMs from where on messages are due that another process had taken
 * @throws `STORE_FAILED` if it cannot be used, also because another process has it open; `STORE_FULL`;
 *   `VERSION_INCOMPATIBLE` if a newer release has written it; `CONFIG_INVALID`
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
    throw storeFailed('the stored messages', path, error)
  }
  try {
    return await open(path, options, nowMs, null)
  } catch (error) {
    if (!isCorrupt(error)) throw storeError(path, error)
    const problem = await replaceDamaged(path, error as Error, nowMs)
    return await open(path, options, nowMs, problem).catch((again: unknown) => {
      throw storeError(path, again)
    })
  }
}

async function open(
  path: string,
  options: StoreOptions,
  nowMs: number,
  problem: NodosumError | null,
): Promise<SqliteStore> {
  const opened = await openThread(path, nowMs)
  const reopen = (): Promise<OpenedFile> => openThread(path, Date.now())
  return new SqliteStore({ path, options, problem, opened, reopen })
}

async function openThread(path: string, nowMs: number): Promise<OpenedFile> {
  const thread = await SqliteThread.open({
    path,
    statements,
    needReserve,
    eightfold,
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

/** Takes the file for this process, checks it and creates what is missing. */
async function prepare(thread: SqliteThread, path: string): Promise<OpenedTable> {
  const ask = async (name: StatementName): Promise<SqlValue | undefined> => {
    const rows = await thread.runAlone(name)
    return Array.isArray(rows) ? Object.values<SqlValue>(rows[0] ?? {})[0] : undefined
  }
  await ask('patience')
  await ask('lock')
  await ask('log')
  await ask('sync')
  await ask('checkpoint')
  const [id, version] = [await ask('id'), await ask('version')]
  if (version !== 0 && id !== formatId) {
    const message = `${path} belongs to another program: give the node its own directory`
    throw new NodosumError('ERR_NODOSUM_STORE_FAILED', message, { details: { path } })
  }
  if (Number(version) > formatVersion) {
    const message = `${path} has version ${version}, and this release reads up to ${formatVersion}: start the newer release again, or move the file away`
    throw new NodosumError('ERR_NODOSUM_VERSION_INCOMPATIBLE', message, { details: { path } })
  }
  const verdict = await ask('check')
  if (verdict !== 'ok') {
    throw new SqliteError({ number: 11, message: String(verdict).replaceAll('\n', ' ') })
  }
  // Only now does the file belong to this process. Closing it would delete the log.
  const log = await readFile(`${path}-wal`).catch(() => null)
  if (log !== null && mendedLog(log) !== null) throw new DamagedLog(log)
  if (version === 0) {
    for (const name of creation) await thread.run([name])
  }
  const [counts] = (await thread.run(['count'])) as unknown as readonly OpenedTable[]
  return counts as OpenedTable
}

/** Keeps the damaged file beside a new one with the messages that were saved. */
async function replaceDamaged(path: string, error: Error, nowMs: number): Promise<NodosumError> {
  const aside = `${path}.damaged-${Math.round(nowMs)}`
  let outcome: string
  let saved = 0
  try {
    saved = await salvage(path, aside, error instanceof DamagedLog ? error.log : null)
    outcome = `${saved} messages could be read and are kept; others may be lost`
  } catch (cause) {
    await putAside(path, aside)
    outcome = `its messages are not delivered, because saving them failed: ${(cause as Error).message}`
  }
  return new NodosumError(
    'ERR_NODOSUM_STORE_CORRUPT',
    `${path} was damaged (${error.message}): ${outcome}. The damaged file is ${aside}`,
    { cause: error, details: { path, aside, saved } },
  )
}

async function putAside(path: string, aside: string): Promise<void> {
  try {
    await rename(path, aside)
    // What had not been copied into the file yet.
    await rename(`${path}-wal`, `${aside}-wal`).catch(() => undefined)
  } catch (cause) {
    throw storeFailed('the stored messages', path, cause)
  }
}
