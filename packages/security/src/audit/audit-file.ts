import { type FileHandle, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { syncFileData } from '@nodosum/kernel/node/internal'
import { type AuditLine, parseAuditLine } from '../core/audit-line.ts'
import { type AuditHead, emptyHead } from './audit-chain.ts'

/** Maximum line size in bytes. Fits four 1,024-character strings at six JSON bytes per character. */
export const lineBytesMax: number = 64 * 1_024

export const lineBreak = 0x0a
const digits = 12

/** Returns the name of a rotated file: the log's path plus the number of its first line. */
export function rotatedName(path: string, firstLine: number): string {
  return `${path}.${String(firstLine).padStart(digits, '0')}`
}

/** Lists the rotated files of a log, oldest first. */
export async function rotatedFiles(path: string): Promise<readonly string[]> {
  const prefix = `${basename(path)}.`
  const isRotated = (name: string): boolean =>
    name.startsWith(prefix) && /^\d{12}$/.test(name.slice(prefix.length))
  const names = await readdir(dirname(path))
  return names
    .filter(isRotated)
    .sort()
    .map((name) => join(dirname(path), name))
}

/** The active file of an audit log. File system errors are passed through. */
export class AuditFile {
  readonly #path: string
  readonly #handle: FileHandle
  readonly #inode: number
  readonly firstLine: number
  size: number
  head: AuditHead
  /** Describes the repair made when the file was opened. Null if none was needed. */
  readonly repair: string | null

  private constructor(
    path: string,
    handle: FileHandle,
    found: Pick<AuditFile, 'size' | 'firstLine' | 'head' | 'repair'> & { inode: number },
  ) {
    this.#path = path
    this.#handle = handle
    this.#inode = found.inode
    this.size = found.size
    this.firstLine = found.firstLine
    this.head = found.head
    this.repair = found.repair
  }

  /**
   * Opens the file for appending. A partially written last line is truncated. A file that does not end with
   * the expected line is renamed to `.damaged-<time>`, and a new file is started.
   *
   * @param known the last line that this process wrote, or null if it has written none
   */
  static async open(path: string, known: AuditHead | null): Promise<AuditFile> {
    await mkdir(dirname(path), { recursive: true })
    const handle = await open(path, 'a+', 0o600)
    try {
      const { ino: inode, size: found } = await handle.stat()
      const { line, tornBytes, torn } = await readTail(handle, found)
      const size = found - tornBytes
      const head = known ?? line ?? (await readRotatedHead(path)) ?? emptyHead
      const first = size === 0 ? head.line + 1 : (await readFirstLine(handle))?.line
      if (first === undefined || (size > 0 && line?.hash !== head.hash)) {
        await handle.close()
        return await AuditFile.#replaceDamaged(path, head)
      }
      if (tornBytes > 0) await handle.truncate(size)
      const repair =
        tornBytes === 0 ? null : `truncated an incomplete last line of ${tornBytes} bytes: ${torn}`
      return new AuditFile(path, handle, { inode, size, firstLine: first, head, repair })
    } catch (error) {
      // The handle may already be closed, but closing it twice is harmless.
      await handle.close()
      throw error
    }
  }

  static async #replaceDamaged(path: string, head: AuditHead): Promise<AuditFile> {
    const damagedPath = `${path}.damaged-${Date.now()}`
    await rename(path, damagedPath)
    const handle = await open(path, 'ax', 0o600)
    const { ino: inode } = await handle.stat()
    const repair = `the file did not end with the expected line and was renamed to ${damagedPath}`
    return new AuditFile(path, handle, { inode, size: 0, firstLine: head.line + 1, head, repair })
  }

  /** Returns whether the path still refers to the opened file, and the file has the expected size. */
  async isIntact(): Promise<boolean> {
    const now = await stat(this.#path).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return null
      throw error
    })
    return now !== null && now.ino === this.#inode && now.size === this.size
  }

  /** Appends lines. With `isSynced`, resolves only after they are flushed to disk. */
  async append(text: string, head: AuditHead, isSynced: boolean): Promise<void> {
    const bytes = Buffer.from(text)
    await this.#handle.appendFile(bytes)
    if (isSynced) await syncFileData(this.#handle)
    this.size += bytes.length
    this.head = head
  }

  /** Removes a partial write from the file. Returns false if the truncation fails. */
  async rollBack(): Promise<boolean> {
    try {
      await this.#handle.truncate(this.size)
      return true
    } catch {
      return false
    }
  }

  async rotate(): Promise<void> {
    await this.close()
    await rename(this.#path, rotatedName(this.#path, this.firstLine))
  }

  async close(): Promise<void> {
    try {
      await syncFileData(this.#handle)
    } finally {
      await this.#handle.close()
    }
  }
}

/** Reads the last complete line and any incomplete data after it. */
async function readTail(
  handle: FileHandle,
  size: number,
): Promise<{ line: AuditHead | null; tornBytes: number; torn: string }> {
  const bytes = await readBytes(handle, Math.max(0, size - 2 * lineBytesMax))
  const end = bytes.lastIndexOf(lineBreak)
  // No valid line is this long.
  if (end < 0 && size > bytes.length) return { line: null, tornBytes: 0, torn: '' }
  const begin = end < 1 ? 0 : bytes.lastIndexOf(lineBreak, end - 1) + 1
  const torn = bytes.subarray(end + 1)
  const line = end < 0 ? null : parseAuditLine(bytes.toString('utf8', begin, end))
  return {
    line: line === null ? null : { line: line.line, hash: line.hash },
    tornBytes: torn.length,
    torn: torn.toString('utf8'),
  }
}

async function readFirstLine(handle: FileHandle): Promise<AuditLine | null> {
  const bytes = await readBytes(handle, 0)
  return parseAuditLine(bytes.toString('utf8', 0, Math.max(0, bytes.indexOf(lineBreak))))
}

async function readBytes(handle: FileHandle, position: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read({
    buffer: Buffer.alloc(2 * lineBytesMax),
    position,
  })
  return buffer.subarray(0, bytesRead)
}

/** Reads the last line of the newest rotated file. Returns null if there is none. */
async function readRotatedHead(path: string): Promise<AuditHead | null> {
  const newest = (await rotatedFiles(path)).at(-1)
  if (newest === undefined) return null
  const handle = await open(newest, 'r')
  try {
    return (await readTail(handle, (await handle.stat()).size)).line
  } finally {
    await handle.close()
  }
}

/**
 * Deletes the rotated files that exceed the retention limits.
 *
 * @param rule.beforeMs files last modified before this time are deleted; null for no age limit
 * @param rule.firstLine the first line of the active file
 * @param beforeDelete called with the number of the last line to be deleted
 */
export async function deleteOld(
  path: string,
  rule: { keepFiles: number; beforeMs: number | null; firstLine: number },
  beforeDelete: (lastLine: number) => Promise<void>,
): Promise<void> {
  const files = await rotatedFiles(path)
  const { keepFiles, beforeMs, firstLine } = rule
  let count = Math.max(0, files.length - keepFiles)
  for (const file of beforeMs === null ? [] : files.slice(count)) {
    if ((await stat(file)).mtimeMs >= (beforeMs as number)) break
    count += 1
  }
  if (count === 0) return
  const next = files[count]
  await beforeDelete((next === undefined ? firstLine : Number(next.slice(-digits))) - 1)
  // On a full disk, `beforeDelete` may already have deleted these files to free space.
  for (const file of files.slice(0, count)) await rm(file, { force: true })
}
