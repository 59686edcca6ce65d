import { constants } from 'node:fs'
import { copyFile, open, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { creation, salvaging, statements, usedBytes } from './message-table.ts'
import { isCorrupt, isFull } from './sqlite-errors.ts'
import { queryValue, SqliteThread } from './sqlite-thread.ts'
import { repairLog } from './write-ahead-log.ts'

/** Maximum number of key ranges to try. A damaged page takes about two tries for each message on it. */
const triesMax = 20_000

/** Size of the SQLite header at the start of the first page. The schema table follows it. */
const headerBytes = 100

/**
 * Replaces a damaged file with a new one that holds all readable messages and idempotency keys, and keeps a
 * copy of the original.
 *
 * SQLite can look up rows by key even if other pages are damaged, so key ranges that fail are bisected.
 *
 * @param log contents of the write-ahead log, if that file no longer exists
 * @returns the number of recovered messages
 */
export async function salvage(path: string, aside: string, log: Buffer | null): Promise<number> {
  const [saved, work] = [`${path}.saved`, `${path}.work`]
  const temporary = [saved, `${saved}-wal`, work, `${work}-wal`]
  const remove = async (): Promise<void> => {
    for (const file of temporary) await rm(file, { force: true })
  }
  await remove()
  const logBefore = log ?? (await readFile(`${path}-wal`).catch(() => null))
  await copyFile(path, aside, constants.COPYFILE_FICLONE)
  if (logBefore !== null) await writeFile(`${aside}-wal`, logBefore, { mode: 0o600 })
  try {
    const thread = await SqliteThread.open({
      path: saved,
      statements: { ...statements, ...salvaging },
      measure: usedBytes,
    })
    let count: number
    try {
      for (const name of ['lock', 'log', 'sync', ...creation]) await thread.runAlone(name)
      await thread.backUp(work)
      const template = await readFile(work)
      const attach = async (keepsTables: boolean): Promise<void> => {
        // Remove the old copy first, so that the new one inherits the original's owner-only mode.
        for (const file of [work, `${work}-wal`]) await rm(file, { force: true })
        await copyFile(path, work, constants.COPYFILE_FICLONE)
        await repairFirstPage(work, template, keepsTables)
        if (logBefore !== null) {
          await writeFile(`${work}-wal`, repairLog(logBefore) ?? logBefore, { mode: 0o600 })
        }
        await thread.runAlone('attach', work)
      }
      if (!(await hasUsableSchema(thread, () => attach(true)))) await attach(false)
      count = await copyRows(thread, 'copyMessages', ['lastMessage', 'lastDue', 'lastDead'])
      if ((await queryValue(thread, 'hasKeys')) === 2) {
        await copyRows(thread, 'copyKeys', ['lastKey', 'lastHandled'])
      }
    } finally {
      await thread.close(new Error('recovery has finished'))
    }
    // Delete the old log, or SQLite would apply it to the new file.
    await rm(`${path}-wal`, { force: true })
    await rename(saved, path)
    return count
  } finally {
    await remove()
  }
}

/** @param keepsTables whether to keep the file's own schema table */
async function repairFirstPage(
  path: string,
  template: Buffer,
  keepsTables: boolean,
): Promise<void> {
  const pageBytes = template.readUInt16BE(16)
  const page = Buffer.from(template.subarray(0, pageBytes))
  const { size } = await stat(path)
  // Set WAL mode, the actual page count and an empty freelist.
  page.fill(2, 18, 20)
  page.writeUInt32BE(Math.ceil(size / pageBytes), 28)
  page.fill(0, 32, 40)
  const file = await open(path, 'r+')
  await file.write(page, 0, keepsTables ? headerBytes : page.length, 0)
  await file.close()
}

/** Returns whether the damaged file's schema table is usable. If not, the caller uses a new file's schema. */
async function hasUsableSchema(
  thread: SqliteThread,
  attach: () => Promise<void>,
): Promise<boolean> {
  try {
    await attach()
  } catch (error) {
    if (isFull(error)) throw error
    return false
  }
  const isSame = (await queryValue(thread, 'usual').catch(() => 0)) === 3
  if (!isSame) await thread.runAlone('detach')
  return isSame
}

/** @param lasts statements that return the highest row id; see `lastRow` */
async function copyRows(
  thread: SqliteThread,
  copy: string,
  lasts: readonly string[],
): Promise<number> {
  let count = 0
  const ranges: [from: number, to: number][] = [[0, await lastRow(thread, lasts)]]
  // Breadth-first, so large ranges come first. The loop appends to the list.
  for (const [tries, [from, to]] of ranges.entries()) {
    if (tries === triesMax) break
    try {
      count += (await thread.runAlone(copy, from, to)) as number
    } catch (error) {
      if (isFull(error)) throw error
      if (from === to) continue
      const middle = Math.floor((from + to) / 2)
      ranges.push([from, middle], [middle + 1, to])
    }
  }
  return count
}

/** Returns the highest row id. Falls back to the indexes if the end of the table is damaged. */
async function lastRow(thread: SqliteThread, names: readonly string[]): Promise<number> {
  const found: number[] = []
  for (const name of names) {
    try {
      found.push(Number((await queryValue(thread, name)) ?? 0))
      if (name === names[0]) break
    } catch (error) {
      if (!isCorrupt(error)) throw error
    }
  }
  return found.length === 0 ? Number.MAX_SAFE_INTEGER : Math.max(...found)
}
