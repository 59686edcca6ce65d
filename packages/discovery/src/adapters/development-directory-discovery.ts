import { randomUUID } from 'node:crypto'
import { constants } from 'node:fs'
import { link, mkdir, open, readdir, rename, unlink } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { type BootId, isError, NodosumError } from '@nodosum/kernel'
import { isBootId, isNodeId } from '@nodosum/kernel/internal'
import { processIsAlive, writeFileAtomic } from '@nodosum/kernel/node/internal'
import type { Announcement, Discovery, Found } from '../discovery.ts'
import { type DiscoveryOptions, discoveryOptions } from '../options.ts'
import { abortable } from './abortable.ts'
import { AddressList, nothingFrom, type Problem } from './resolve-seeds.ts'
import { configError, isDialable } from './seed-address.ts'

/** Options of {@link developmentDirectoryDiscovery}. */
export interface DevelopmentDirectoryDiscoveryOptions {
  /** Shared by all nodes of one cluster on one machine. It is created with mode 0700. */
  readonly directory: string
  readonly options?: Partial<DiscoveryOptions> | undefined
}

/**
 * Finds members through a shared directory, for development on one machine. Each node writes a record
 * `<nodeId>.json` and removes it on close. Records of dead processes are cleaned up. Records are only hints:
 * peers authenticate with their certificates.
 */
export function developmentDirectoryDiscovery(
  options: DevelopmentDirectoryDiscoveryOptions,
): Discovery {
  return new DirectoryDiscovery(options.directory, discoveryOptions.parse(options.options))
}

class DirectoryDiscovery implements Discovery {
  readonly #directory: string
  readonly #limits: DiscoveryOptions
  #self: Announcement | undefined
  /** The record of another process with this node's id. Lookups return it to expose the id conflict. */
  #duplicate: NodeRecord | undefined

  constructor(directory: string, limits: DiscoveryOptions) {
    this.#directory = directory
    this.#limits = limits
  }

  find(signal: AbortSignal): Promise<Found> {
    return abortable(signal, () => this.#scan())
  }

  /** @throws ERR_NODOSUM_CONFIG_INVALID if the address is not dialable or the directory is not writable */
  async announce(self: Announcement): Promise<void> {
    if (!isDialable(self.address)) {
      const { host, port } = self.address
      throw configError(
        `cannot announce ${JSON.stringify(host)} port ${port}: not a dialable address`,
      )
    }
    const record = { ...self, pid: process.pid, machine: hostname() }
    try {
      await mkdir(this.#directory, { recursive: true, mode: 0o700 })
      const before = await readRecord(this.#file(self.nodeId))
      if (before !== 'malformed' && before?.bootId !== self.bootId) this.#duplicate = before
      await writeFileAtomic(this.#file(self.nodeId), recordText(record), { mode: 0o600 })
    } catch (error) {
      throw new NodosumError(
        'ERR_NODOSUM_CONFIG_INVALID',
        `cannot write this node's record to ${this.#directory}: ` +
          `${(error as Error).message}; fix the directory's ownership or choose another directory`,
        { cause: error, details: { directory: this.#directory } },
      )
    }
    this.#self = self
  }

  async withdraw(): Promise<void> {
    const self = this.#self
    if (self === undefined) return
    this.#self = undefined
    await removeRecord(this.#file(self.nodeId), self.bootId)
  }

  async #scan(): Promise<Found> {
    const { recordsMax, addressesMax } = this.#limits
    const names = await readdir(this.#directory).catch((error: unknown) => error as Error)
    if (isError(names)) return nothingFrom(this.#directory, unreadable(names))
    const files = names.filter((name) => name.endsWith('.json'))
    const addresses = new AddressList(addressesMax)
    if (this.#duplicate !== undefined && this.#stateOf(this.#duplicate) === 'found') {
      addresses.add(this.#duplicate.address)
    }
    const passed = { self: 0, dead: 0, elsewhere: 0, malformed: 0 }
    for (const name of files.slice(0, recordsMax)) {
      const file = join(this.#directory, name)
      const record = await readRecord(file)
      if (record === undefined) continue
      const state = record === 'malformed' ? record : this.#stateOf(record)
      if (state !== 'found') passed[state] += 1
      else if (record !== 'malformed') addresses.add(record.address)
      if (state === 'dead' && record !== 'malformed') await removeRecord(file, record.bootId)
    }
    const notes = Object.entries(passed).filter(([, count]) => count > 0)
    const problems: Problem[] = notes.map(([state, count]) => ({
      reason: state === 'malformed' ? 'malformed' : 'empty',
      text: `${count} ${skipLabels.get(state) ?? state}`,
    }))
    const beyond = files.length - recordsMax
    if (beyond > 0) {
      problems.push({
        reason: 'tooLarge',
        text: `${beyond} files not read (layers.discovery.recordsMax)`,
      })
    }
    return addresses.from(this.#directory, problems)
  }

  #stateOf(record: NodeRecord): 'found' | 'self' | 'dead' | 'elsewhere' {
    if (record.bootId === this.#self?.bootId) return 'self'
    if (record.machine !== hostname()) return 'elsewhere'
    return processIsAlive(record.pid) ? 'found' : 'dead'
  }

  #file(nodeId: string): string {
    return join(this.#directory, `${nodeId}.json`)
  }
}

function unreadable(error: NodeJS.ErrnoException): Problem {
  if (error.code === 'ENOENT') {
    return { reason: 'empty', text: 'no node has registered there yet' }
  }
  return { reason: error.code === 'EACCES' ? 'denied' : 'failed', text: error.message }
}

const skipLabels: ReadonlyMap<string, string> = new Map([
  ['self', 'belonging to this node'],
  ['dead', 'from dead processes removed'],
  ['elsewhere', 'from other machines ignored'],
  ['malformed', 'malformed files ignored'],
])

async function readRecord(path: string): Promise<NodeRecord | 'malformed' | undefined> {
  try {
    // Without O_NONBLOCK, opening a FIFO would wait for a writer.
    const file = await open(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0))
    try {
      const bytes = Buffer.alloc(recordBytesMax)
      const { bytesRead } = await file.read(bytes, 0, recordBytesMax, 0)
      return parseRecord(bytes.toString('utf8', 0, bytesRead)) ?? 'malformed'
    } finally {
      await file.close()
    }
  } catch (error) {
    // The record was removed after the directory was listed.
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : 'malformed'
  }
}

/**
 * Removes the record with this boot id. A new process may overwrite the file at any moment, so the file is
 * renamed first, and restored if it turns out to hold the new process's record.
 */
async function removeRecord(path: string, bootId: BootId): Promise<void> {
  const renamed = `${path}.${randomUUID()}.gone`
  try {
    await rename(path, renamed)
  } catch {
    return
  }
  const record = await readRecord(renamed)
  const other = record === 'malformed' || record?.bootId !== bootId
  if (other) await link(renamed, path).catch(() => {})
  await unlink(renamed).catch(() => {})
}

/** The record of a node in the shared directory. */
export interface NodeRecord extends Announcement {
  readonly pid: number
  /** The host name. A process id is meaningful only on the machine that wrote it. */
  readonly machine: string
}

/** Maximum size of a record file. */
export const recordBytesMax = 4_096

export function recordText(record: NodeRecord): string {
  const { nodeId, bootId, address, pid, machine } = record
  return `${JSON.stringify({ version: 1, nodeId, bootId, address, pid, machine })}\n`
}

/** Parses a record. Returns undefined if it is invalid or has an unknown version. */
export function parseRecord(text: string): NodeRecord | undefined {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    return undefined
  }
  if (typeof value !== 'object' || value === null) return undefined
  const { version, nodeId, bootId, address, pid, machine } = value as Record<string, unknown>
  if (version !== 1 || !isNodeId(nodeId) || !isBootId(bootId) || !isDialable(address)) {
    return undefined
  }
  if (!Number.isSafeInteger(pid) || (pid as number) <= 0 || typeof machine !== 'string') {
    return undefined
  }
  const { host, port } = address
  return { nodeId, bootId, address: { host, port }, pid: pid as number, machine }
}
