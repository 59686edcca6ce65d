import { randomBytes } from 'node:crypto'
import { link, readdir, rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { NodosumError } from '@nodosum/kernel'
import {
  pidNamespace,
  processIsAlive,
  processStartTime,
  readSmallFile,
  writeSynced,
} from '@nodosum/kernel/node/internal'
import { configInvalid } from '../core/config-invalid.ts'
import { holderIsDead, type LockRecord, parseLockRecord } from '../core/lock-record.ts'

const pollMsMin = 10
const pollMsSpread = 30
const leftoverAgeMs = 3_600_000
const leftoversMax = 1_000
// Removing a stale lock takes a second lock, which can itself be stale. Deep nesting is unlikely: each level
// means that a process died during a removal, which takes microseconds.
const removalDepthMax = 4

/**
 * Runs `work` while holding a lock file, so that only one of this user's processes runs it at a time.
 *
 * The lock is created with `link`, which is atomic and fails if the file exists. The file names its holder,
 * and is removed if that process is dead. A second lock, named after the dead holder's token, guards the
 * removal, so that a lock that another process has just acquired is never removed.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID naming the file, if the lock is still held after `waitMs`
 */
export async function withFileLock<T>(
  path: string,
  waitMs: number,
  work: () => Promise<T>,
): Promise<T> {
  const token = randomBytes(8).toString('hex')
  const [space, birth] = await Promise.all([pidNamespace(), processStartTime(process.pid)])
  const file = `${path}.${token}.new`
  const claim = new Claim(file, { token, pid: process.pid, space, birth: birth ?? null })
  await claim.write()
  try {
    await claim.acquire(path, waitMs)
    try {
      await removeLeftovers(path)
      return await work()
    } finally {
      // Check the token: if the file was deleted by hand, another process may hold the lock now.
      await removeLock(path, token)
    }
  } finally {
    await rm(file, { force: true })
  }
}

/** One attempt to acquire the lock: a fully written file, ready to be linked to the lock's path. */
class Claim {
  readonly #file: string
  readonly #record: LockRecord

  constructor(file: string, record: LockRecord) {
    this.#file = file
    this.#record = record
  }

  async acquire(path: string, waitMs: number): Promise<void> {
    const deadline = performance.now() + waitMs
    while (!(await this.#tryOnce(path, 0))) {
      if (performance.now() >= deadline) throw await stillHeld(path, waitMs)
      await delay(pollMsMin + Math.random() * pollMsSpread)
    }
  }

  async #tryOnce(path: string, depth: number): Promise<boolean> {
    if (await this.#link(path)) return true
    const holder = await readLock(path)
    if (holder === undefined || depth === removalDepthMax) return false
    if (!(await this.#isDead(holder))) return false
    await this.#removeDead(path, holder, depth)
    return this.#link(path)
  }

  /** Removes the lock if it still belongs to this dead holder. */
  async #removeDead(path: string, dead: LockRecord, depth: number): Promise<void> {
    const removalLock = `${path}.${dead.token}`
    if (!(await this.#tryOnce(removalLock, depth + 1))) return
    try {
      // Only the holder of this second lock removes a lock with this token, and tokens are unique. So the
      // lock cannot change between this check and the removal.
      await removeLock(path, dead.token)
    } finally {
      await rm(removalLock, { force: true })
    }
  }

  async #isDead(holder: LockRecord): Promise<boolean> {
    const alive = processIsAlive(holder.pid)
    const birthNow = alive ? await processStartTime(holder.pid) : undefined
    return holderIsDead(holder, { space: this.#record.space, alive, birthNow })
  }

  async #link(path: string): Promise<boolean> {
    try {
      await link(this.#file, path)
      return true
    } catch (error) {
      if (isCode(error, 'EEXIST')) return false
      if (!isCode(error, 'ENOENT')) throw error
      // Another process deleted the claim file as a leftover (over an hour old), so write it again.
      await this.write()
      return false
    }
  }

  // The write is flushed to disk, so that a power failure cannot leave an empty lock file.
  write(): Promise<void> {
    return writeSynced(this.#file, `${JSON.stringify(this.#record)}\n`, 0o600)
  }
}

const recordBytesMax = 65_536

async function readLock(path: string): Promise<LockRecord | undefined> {
  try {
    return parseLockRecord((await readSmallFile(path, recordBytesMax)).toString())
  } catch (error) {
    if (isCode(error, 'ENOENT') || isCode(error, 'EFBIG')) return undefined
    throw error
  }
}

async function removeLock(path: string, token: string): Promise<void> {
  if ((await readLock(path))?.token === token) await rm(path, { force: true })
}

async function stillHeld(path: string, waitMs: number): Promise<NodosumError> {
  const holder = await readLock(path)
  const who =
    holder === undefined
      ? 'whose holder is unknown'
      : `held by process ${holder.pid} on ${holder.space}`
  return configInvalid(
    `Waited ${waitMs} ms for the lock file ${path}, ${who}. ` +
      'If the holder is not starting a node, delete the file and start again.',
    { details: { lockFile: path, holderPid: holder?.pid ?? null } },
  )
}

/** Removes old temporary files left by killed processes, but never the lock itself. */
async function removeLeftovers(path: string): Promise<void> {
  const directory = dirname(path)
  const prefix = `${basename(path)}.`
  const names = (await readdir(directory)).filter((name) => name.startsWith(prefix))
  for (const name of names.slice(0, leftoversMax)) {
    const file = join(directory, name)
    const found = await stat(file).catch(() => undefined)
    if (found !== undefined && Date.now() - found.mtimeMs > leftoverAgeMs)
      await rm(file, { force: true })
  }
}

function isCode(error: unknown, code: string): boolean {
  return (error as NodeJS.ErrnoException | null)?.code === code
}
