import { constants } from 'node:fs'
import { lstat, mkdir, open } from 'node:fs/promises'
import { NodosumError } from '@nodosum/kernel'
import { configInvalid } from '../core/config-invalid.ts'

const secretFileBytesMax = 65_536

/**
 * Creates the directory with mode 0700 if it does not exist. Rejects a directory in which other users could
 * create or change files.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID with the directory and the remedy
 */
export async function ensurePrivateDirectory(directory: string): Promise<void> {
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 })
    const found = await lstat(directory)
    const problem = !found.isDirectory()
      ? 'is not a directory (symbolic links are not followed)'
      : ownerProblem(found.uid, found.mode, 0o022)
    if (problem !== undefined) throw rejectionError(directory, problem, 'chmod 700')
  } catch (error) {
    if (error instanceof NodosumError) throw error
    const message = `The directory ${directory} cannot be used: ${(error as Error).message}.`
    throw configInvalid(message, { cause: error })
  }
}

/**
 * Reads a file in a private directory. Resolves to undefined if it does not exist.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID if it is unreadable, or other users can read or change it
 */
export async function readPrivateFile(path: string): Promise<string | undefined> {
  // Do not follow a link, and do not block on a pipe.
  const flags = constants.O_RDONLY | (constants.O_NOFOLLOW ?? 0) | (constants.O_NONBLOCK ?? 0)
  try {
    const file = await open(path, flags)
    try {
      const found = await file.stat()
      const problem = !found.isFile()
        ? 'is not a regular file'
        : found.size > secretFileBytesMax
          ? `has ${found.size} bytes`
          : ownerProblem(found.uid, found.mode, 0o077)
      if (problem !== undefined) throw rejectionError(path, problem, 'chmod 600')
      return await file.readFile('utf8')
    } finally {
      await file.close()
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    if (error instanceof NodosumError) throw error
    const message = `${path} cannot be read: ${(error as Error).message}.`
    throw configInvalid(message, { cause: error })
  }
}

// Windows has no POSIX owners or modes.
function ownerProblem(uid: number, mode: number, forbidden: number): string | undefined {
  const self = process.getuid?.()
  if (self === undefined) return undefined
  if (uid !== self) return `belongs to user ${uid}, but this process runs as user ${self}`
  const open = mode & forbidden
  return open === 0
    ? undefined
    : `has mode ${(mode & 0o777).toString(8)}, which gives other users access`
}

function rejectionError(path: string, problem: string, remedy: string): NodosumError {
  return configInvalid(
    `${path} ${problem}; development keys must be stored where other users cannot change them. ` +
      `Fix it (${remedy}), or choose another directory.`,
    { details: { path } },
  )
}
