import { join } from 'node:path'
import { type ClusterName, isNodosumError, type NodeId, type NodosumError } from '@nodosum/kernel'
import { writeFileAtomic } from '@nodosum/kernel/node/internal'
import { configInvalid } from '../core/config-invalid.ts'
import { nodeUri } from '../core/spiffe-id.ts'
import { withFileLock } from '../files/file-lock.ts'
import { ensurePrivateDirectory, readPrivateFile } from '../files/private-directory.ts'
import { generateGossipKey, parseGossipKey } from '../gossip-keys/gossip-key.ts'
import { securityOptions } from '../options.ts'
import { type IssuingKey, issueAuthority, issueLeaf } from '../pki/certificate-issuer.ts'
import { issuingKeyOf, newKey, privatePem } from '../pki/issue-certificates.ts'
import { loadIdentity } from '../pki/load-identity.ts'
import { readPemCertificates } from '../pki/pem.ts'
import type { Identity } from '../ports.ts'

/** The node to issue a certificate for, and the location of this machine's development CA. */
export interface DevelopmentIdentityOptions {
  /** The CA directory, shared by one user's local nodes of a cluster. Created with mode 0700. */
  readonly directory: string
  readonly cluster: ClusterName
  readonly nodeId: NodeId
  /** The current time, in milliseconds since the Unix epoch. */
  readonly wallMs: number
  /** How long to wait for another starting node. Default: the option `developmentLockWaitMs`. */
  readonly lockWaitMs?: number | undefined
}

/** The trust domain of development certificates. No real issuer uses it. */
export const developmentTrustDomain = 'development'

const dayMs = 86_400_000
const hourMs = 3_600_000
const authorityDays = 365
const authorityRenewDays = 30
const leafDays = 7
const authorityName = 'Nodosum development CA'

const authorityFile = 'ca.pem'
const authorityKeyFile = 'ca-key.pem'
const gossipKeyFile = 'gossip-key'
const lockFile = 'lock'

/**
 * Creates an identity for development. The first node to start creates a CA in the directory; concurrent
 * starts are safe. The CA is valid for a year. It is renewed with the same key when fewer than 30 days are
 * left, so running nodes still trust it. Each start gets a new certificate, which is valid for 7 days and
 * kept only in memory.
 *
 * Anyone who can read the directory can join the cluster. It is meant for one user on one machine.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID if the directory or a file in it is unusable or insecure, or its lock
 * was not released in time; the message names the file
 */
export async function developmentIdentity(options: DevelopmentIdentityOptions): Promise<Identity> {
  const { directory, cluster, nodeId, wallMs } = options
  const uri = nodeUri(developmentTrustDomain, cluster, nodeId)
  const authority = await withDirectoryLock(directory, options.lockWaitMs, () =>
    loadOrCreateAuthority(directory, wallMs),
  )
  const key = newKey()
  const certificate = issueLeaf({
    commonName: nodeId,
    uri,
    key,
    issuer: authority.key,
    issuerPem: authority.certificatePem,
    notBeforeMs: wallMs - hourMs,
    notAfterMs: wallMs + leafDays * dayMs,
  })
  return loadIdentity(
    { certificate, key: privatePem(key), ca: authority.certificatePem, match: 'node' },
    { cluster, wallMs, nodeId },
  )
}

/**
 * Returns the gossip key shared by all nodes that use this directory, creating it on first use.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID as {@link developmentIdentity}
 */
export async function developmentGossipKey(
  directory: string,
  options: { readonly lockWaitMs?: number | undefined } = {},
): Promise<string> {
  const path = join(directory, gossipKeyFile)
  return withDirectoryLock(directory, options.lockWaitMs, async () => {
    const found = (await readPrivateFile(path))?.trim()
    if (found !== undefined) {
      parseGossipKey(found, path)
      return found
    }
    const made = generateGossipKey()
    await writeFileAtomic(path, `${made}\n`, { mode: 0o600 })
    return made
  })
}

/** Creates a directory that only this user can access, and runs `work` under its lock. */
export async function withDirectoryLock<T>(
  directory: string,
  lockWaitMs: number | undefined,
  work: () => Promise<T>,
): Promise<T> {
  const { developmentLockWaitMs } = securityOptions.parse({ developmentLockWaitMs: lockWaitMs })
  await ensurePrivateDirectory(directory)
  try {
    return await withFileLock(join(directory, lockFile), developmentLockWaitMs, work)
  } catch (error) {
    if (isNodosumError(error)) throw error
    // Typical causes: a full or read-only disk, or a file system without hard links.
    throw configInvalid(
      `The development directory ${directory} cannot be used: ${(error as Error).message}. ` +
        'It needs a local file system with free space and hard links.',
      { cause: error, details: { directory } },
    )
  }
}

/** Loads or creates the CA under the lock. The key is written first, as the certificate needs it. */
async function loadOrCreateAuthority(
  directory: string,
  wallMs: number,
): Promise<{ certificatePem: string; key: IssuingKey }> {
  const certificatePath = join(directory, authorityFile)
  const keyPath = join(directory, authorityKeyFile)
  const certificatePem = await readPrivateFile(certificatePath)
  const keyPem = await readPrivateFile(keyPath)
  if (keyPem === undefined && certificatePem !== undefined) {
    throw damagedError(directory, `${certificatePath} exists, but ${keyPath} is missing`)
  }
  const key = keyPem === undefined ? newKey() : readKey(directory, keyPath, keyPem)
  if (certificatePem !== undefined) {
    const left = validForMs(directory, certificatePath, certificatePem, key, wallMs)
    if (left >= authorityRenewDays * dayMs) return { certificatePem, key }
  }
  if (keyPem === undefined) await writeFileAtomic(keyPath, privatePem(key), { mode: 0o600 })
  const made = issueAuthority({
    commonName: authorityName,
    key,
    notBeforeMs: wallMs - dayMs,
    notAfterMs: wallMs + authorityDays * dayMs,
  })
  await writeFileAtomic(certificatePath, made, { mode: 0o600 })
  return { certificatePem: made, key }
}

/** Returns the certificate's remaining validity. Negative if it has expired or is not valid yet. */
function validForMs(
  directory: string,
  path: string,
  pem: string,
  key: IssuingKey,
  wallMs: number,
): number {
  const certificates = readPemCertificates(pem)
  if (typeof certificates === 'string') throw damagedError(directory, `${path} ${certificates}`)
  const [certificate] = certificates
  if (!certificate.x509.checkPrivateKey(key.privateKey)) {
    throw damagedError(directory, `${path} does not match ${authorityKeyFile}`)
  }
  return wallMs - hourMs < certificate.notBeforeMs ? -1 : certificate.notAfterMs - wallMs
}

function readKey(directory: string, path: string, pem: string): IssuingKey {
  try {
    return issuingKeyOf(pem)
  } catch {
    throw damagedError(directory, `${path} is damaged`)
  }
}

function damagedError(directory: string, problem: string): NodosumError {
  return configInvalid(
    `The development CA is damaged: ${problem}. ` +
      `Stop all nodes that use it, delete ${directory} and start again.`,
    { details: { directory } },
  )
}
