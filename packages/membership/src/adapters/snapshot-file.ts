import { hash } from 'node:crypto'
import { mkdir, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { type ErrorCode, NodosumError } from '@nodosum/kernel'
import { readSmallFile, storeFailed, writeFileAtomic } from '@nodosum/kernel/node/internal'
import type { MembershipSnapshot, PacketAddress } from '../core/effects.ts'
import type { SnapshotStore } from '../ports.ts'

const kind = 'nodosum-membership'
const version = 1
const header = new RegExp(`^${kind} (\\d{1,9}) ([0-9a-f]{64})$`)

/** Size limit of the snapshot file, well above the size of a snapshot with 64 addresses. */
const bytesMax = 65_536

/** The reason why a file is unusable. */
interface Defect {
  /** The extension to give the unusable file. */
  readonly suffix: 'damaged' | 'newer' | 'foreign'
  readonly code: ErrorCode
  readonly problem: string
}

/**
 * Stores the snapshot in a file that is replaced atomically. The first line has the version and a checksum of
 * version and content; the second is JSON. An unusable file is renamed to `.damaged`, `.newer` (a later
 * version) or `.foreign` (another cluster), and the node learns its epoch from the cluster.
 */
export function snapshotFile(path: string, options: { readonly cluster: string }): SnapshotStore {
  const { cluster } = options
  return {
    load: async () => {
      let text: string | undefined
      try {
        text = await read(path)
      } catch (error) {
        return { snapshot: null, problem: storeFailed(what, path, error) }
      }
      if (text === undefined) return { snapshot: null, problem: null }
      const found = parse(text, cluster)
      if (!('suffix' in found)) return { snapshot: found, problem: null }
      return { snapshot: null, problem: await renameUnusable(path, found) }
    },
    save: async (snapshot) => {
      const body = JSON.stringify({ cluster, ...snapshot })
      const text = `${kind} ${version} ${checksum(version, body)}\n${body}\n`
      try {
        await mkdir(dirname(path), { recursive: true })
        await writeFileAtomic(path, text)
      } catch (error) {
        throw storeFailed(what, path, error)
      }
    },
  }
}

const what = 'the membership snapshot'

/** Resolves to undefined if there is no file. An oversized file reads as empty. */
async function read(path: string): Promise<string | undefined> {
  try {
    return (await readSmallFile(path, bytesMax)).toString()
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT') return undefined
    if (code === 'EFBIG') return ''
    throw error
  }
}

function parse(text: string, cluster: string): MembershipSnapshot | Defect {
  const [first = '', body = '', ...rest] = text.split('\n')
  const [, digits, sum] = header.exec(first) ?? []
  const isWhole = rest.length === 1 && rest[0] === '' && sum === checksum(Number(digits), body)
  if (!isWhole) return damaged('is corrupt')
  if (Number(digits) !== version) {
    return {
      suffix: 'newer',
      code: 'ERR_NODOSUM_VERSION_INCOMPATIBLE',
      problem: `has version ${digits}; this release reads version ${version}`,
    }
  }
  const { cluster: other, epoch, peers, members } = JSON.parse(body) as Record<string, unknown>
  if (other !== cluster) {
    return {
      suffix: 'foreign',
      code: 'ERR_NODOSUM_CLUSTER_MISMATCH',
      problem: `belongs to the cluster ${JSON.stringify(other)}; this node belongs to "${cluster}"`,
    }
  }
  const isEpoch = typeof epoch === 'number' && Number.isSafeInteger(epoch) && epoch >= 0
  if (!isEpoch || !Array.isArray(peers)) return damaged('has no epoch or no addresses')
  const addresses = peers.filter(isAddress).map(({ host, port }) => ({ host, port }))
  const isCount = typeof members === 'number' && Number.isSafeInteger(members) && members > 0
  return { epoch, peers: addresses, ...(isCount && { members }) }
}

function damaged(problem: string): Defect {
  return { suffix: 'damaged', code: 'ERR_NODOSUM_STORE_CORRUPT', problem }
}

function checksum(ofVersion: number, body: string): string {
  return hash('sha256', `${ofVersion}\n${body}`)
}

async function renameUnusable(
  path: string,
  { suffix, code, problem }: Defect,
): Promise<NodosumError> {
  const aside = `${path}.${suffix}`
  const moved = await rename(path, aside).then(
    () => `renamed it to ${aside}`,
    (error: Error) => `could not rename it to ${aside} (${error.message})`,
  )
  return new NodosumError(
    code,
    `${path} ${problem}: ${moved}; this node will learn its epoch from the cluster`,
    { details: { path, aside } },
  )
}

function isAddress(value: unknown): value is PacketAddress {
  if (typeof value !== 'object' || value === null) return false
  const { host, port } = value as { host: unknown; port: unknown }
  return typeof host === 'string' && Number.isInteger(port) && Number(port) > 0
}
