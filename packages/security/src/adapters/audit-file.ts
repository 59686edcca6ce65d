import { type FileHandle, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { type AuditLine, parseAuditLine } from '../core/audit-line.ts'
import { type AuditHead, emptyHead } from './audit-chain.ts'

/** No line is longer: four texts of 1,024 characters, of which JSON makes at most six bytes each. */
export const lineBytesMax: number = 64 * 1_024

const lineBreak = 0x0a
const digits = 12

/** The name of a full file: that of the log, and the number of its first line. */
export function nameOfFull(path: string, firstLine: number): string {
  return `${path}.${String(firstLine).padStart(digits, '0')}`
}

/** The full files of a log, the oldest first. */
export async function fullFiles(path: string): Promise<readonly string[]> {
  const prefix = `${basename(path)}.`
  const isFull = (name: string): boolean =>
    name.startsWith(prefix) && /^\d{12}$/.test(name.slice(prefix.length))
  const names = await readdir(dirname(path))
  return names
    .filter(isFull)
    .sort()
    .map((name) => join(dirname(path), name))
}

/** The file that grows. Errors are those of the file system. */
export class AuditFile {
  readonly #path: string
  readonly #handle: FileHandle
  readonly #inode: number
  readonly firstLine: number
  #size: number
  head: AuditHead
  /** What was wrong with the file and is mended; null if nothing was. */
  readonly mended: string | null

  private constructor(
    path: string,
    handle: FileHandle,
    found: {
      readonly inode: number
      readonly size: number
      readonly firstLine: number
      readonly head: AuditHead
      readonly mended: string | null
    },
  ) {
    this.#path = path
    this.#handle = handle
    this.#inode = found.inode
    this.#size = found.size
    this.firstLine = found.firstLine
    this.head = found.head
    this.mended = found.mended
  }

  /**
   * Opens the file behind its last line. A torn line is cut off. A file that does not end as it should is
   * put aside under another name, and a new one begins.
   *
   * @param known the last line that this process has written; null if it has written none
   */
  static async open(path: string, known: AuditHead | null): Promise<AuditFile> {
    await mkdir(dirname(path), { recursive: true })
    const handle = await open(path, 'a+', 0o600)
    try {
      const { ino: inode, size: found } = await handle.stat()
      const { line, tornBytes, torn } = await endingOf(handle, found)
      const size = found - tornBytes
      const head = known ?? line ?? (await headOfFull(path)) ?? emptyHead
      const first = size === 0 ? head.line + 1 : (await firstLineOf(handle))?.line
      if (first === undefined || (size > 0 && line?.hash !== head.hash)) {
        await handle.close()
        return await AuditFile.#afresh(path, head)
      }
      if (tornBytes > 0) await handle.truncate(size)
      const mended =
        tornBytes === 0
          ? null
          : `the last ${tornBytes} bytes were half a line, and were cut off: ${torn}`
      return new AuditFile(path, handle, { inode, size, firstLine: first, head, mended })
    } catch (error) {
      // Closing it twice does nothing.
      await handle.close()
      throw error
    }
  }

  static async #afresh(path: string, head: AuditHead): Promise<AuditFile> {
    const aside = `${path}.damaged-${Date.now()}`
    await rename(path, aside)
    const handle = await open(path, 'ax', 0o600)
    const { ino: inode } = await handle.stat()
    const mended = `the file did not end as it was written, and is now ${aside}`
    return new AuditFile(path, handle, { inode, size: 0, firstLine: head.line + 1, head, mended })
  }

  get size(): number {
    return this.#size
  }

  /** Whether the file is still the one that was opened, as long as it was written. */
  async isIntact(): Promise<boolean> {
    const now = await stat(this.#path).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return null
      throw error
    })
    return now !== null && now.ino === this.#inode && now.size === this.#size
  }

  /** Resolves when the lines are in the file, and on the disk if `isSynced`. */
  async append(text: string, head: AuditHead, isSynced: boolean): Promise<void> {
    const bytes = Buffer.from(text)
    await this.#handle.appendFile(bytes)
    if (isSynced) await this.#handle.datasync()
    this.#size += bytes.length
    this.head = head
  }

  /** Takes back what was written by half. False if it may still be there. */
  async takeBack(): Promise<boolean> {
    try {
      await this.#handle.truncate(this.#size)
      return true
    } catch {
      return false
    }
  }

  /** Closes the file and gives it the name of a full one. */
  async retire(): Promise<void> {
    await this.close()
    await rename(this.#path, nameOfFull(this.#path, this.firstLine))
  }

  async close(): Promise<void> {
    try {
      await this.#handle.datasync()
    } finally {
      await this.#handle.close()
    }
  }
}

/** The last whole line, and what follows it. */
async function endingOf(
  handle: FileHandle,
  size: number,
): Promise<{
  readonly line: AuditHead | null
  readonly tornBytes: number
  readonly torn: string
}> {
  const bytes = await bytesAt(handle, Math.max(0, size - 2 * lineBytesMax))
  const end = bytes.lastIndexOf(lineBreak)
  // No line is that long.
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

async function firstLineOf(handle: FileHandle): Promise<AuditLine | null> {
  const bytes = await bytesAt(handle, 0)
  return parseAuditLine(bytes.toString('utf8', 0, Math.max(0, bytes.indexOf(lineBreak))))
}

async function bytesAt(handle: FileHandle, position: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read({
    buffer: Buffer.alloc(2 * lineBytesMax),
    position,
  })
  return buffer.subarray(0, bytesRead)
}

/** The last line of the newest full file; null if there is none. */
async function headOfFull(path: string): Promise<AuditHead | null> {
  const newest = (await fullFiles(path)).at(-1)
  if (newest === undefined) return null
  const handle = await open(newest, 'r')
  try {
    return (await endingOf(handle, (await handle.stat()).size)).line
  } finally {
    await handle.close()
  }
}

/**
 * Deletes full files that are too many or too old.
 *
 * @param rule.beforeMs files that were last written earlier are too old; null: none is
 * @param rule.firstLine of the file that grows
 * @param told is called with the last line that will be gone, before anything is deleted
 */
export async function deleteOld(
  path: string,
  rule: {
    readonly keepFiles: number
    readonly beforeMs: number | null
    readonly firstLine: number
  },
  told: (lastLine: number) => Promise<void>,
): Promise<void> {
  const files = await fullFiles(path)
  const { keepFiles, beforeMs, firstLine } = rule
  let count = Math.max(0, files.length - keepFiles)
  for (const file of beforeMs === null ? [] : files.slice(count)) {
    if ((await stat(file)).mtimeMs >= (beforeMs as number)) break
    count += 1
  }
  if (count === 0) return
  const next = files[count]
  await told((next === undefined ? firstLine : Number(next.slice(-digits))) - 1)
  // On a full disk, writing that record has deleted them already.
  for (const file of files.slice(0, count)) await rm(file, { force: true })
}
