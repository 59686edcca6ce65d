import { randomUUID } from 'node:crypto'
import { open, rename, unlink } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { syncFile } from './sync-file.ts'

/** Options of `writeFileAtomic`. */
export interface WriteFileAtomicOptions {
  /** Permissions of the new file, before the umask; default 0o600. */
  readonly mode?: number
}

/**
 * Replaces a file atomically, even across a crash or power loss: writes a temporary file, syncs it, renames
 * it and syncs the directory.
 *
 * Rejects with the file system's error, keeping the old content and removing the temporary file.
 */
export async function writeFileAtomic(
  path: string,
  data: string | Uint8Array,
  options: WriteFileAtomicOptions = {},
): Promise<void> {
  const directory = dirname(path)
  const temporary = join(directory, `.${basename(path)}.${randomUUID()}.tmp`)
  try {
    await writeSynced(temporary, data, options.mode ?? 0o600)
    await rename(temporary, path)
  } catch (error) {
    await unlink(temporary).catch(() => {})
    throw error
  }
  await syncDirectory(directory)
}

/** Creates a file and flushes it to disk. Rejects if the file exists. */
export async function writeSynced(
  path: string,
  data: string | Uint8Array,
  mode: number,
): Promise<void> {
  const file = await open(path, 'wx', mode)
  try {
    await file.writeFile(data)
    await syncFile(file)
  } finally {
    await file.close()
  }
}

// Best effort: some systems cannot sync a directory, and the rename has already succeeded.
async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r').catch(() => undefined)
  if (directory === undefined) return
  await syncFile(directory).catch(() => {})
  await directory.close()
}
