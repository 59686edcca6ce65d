import type { KeyObject } from 'node:crypto'
import { type ClusterName, type NodeId, NodosumError } from '@nodosum/kernel'
import { decodeText, readSmallFile } from '@nodosum/kernel/node/internal'
import { configInvalid } from '../core/config-invalid.ts'
import { checkLeaf, checkNotAuthority, type Refusal } from '../core/leaf-policy.ts'
import type { Identity, IdentityMatch } from '../ports.ts'
import { chainLengthMax, findPath, trustedAuthorities } from './certificate-chain.ts'
import type { ParsedCertificate } from './parsed-certificate.ts'
import { type Certificates, readPemCertificates, readPemPrivateKey, toPem } from './pem.ts'
import { mixedEncodingProblem } from './pem-blocks.ts'

/** Certificate, key and CA, each as a file or as PEM text. */
export interface IdentitySource {
  /** The node certificate followed by any intermediates: cert-manager's `tls.crt`. */
  readonly certificateFile?: string | undefined
  /** The unencrypted private key: cert-manager's `tls.key`. */
  readonly keyFile?: string | undefined
  /** Up to 64 trusted CAs: cert-manager's `ca.crt`. An intermediate may be listed without its root. */
  readonly caFile?: string | undefined
  readonly certificate?: string | undefined
  readonly key?: string | undefined
  readonly ca?: string | undefined
  readonly match: IdentityMatch
}

/** The values that the certificate must match. */
export interface IdentityContext {
  readonly cluster: ClusterName
  /** The current time, in milliseconds since the Unix epoch. */
  readonly wallMs: number
  /** With `match: 'node'`: the node that the certificate must name, if it is known. */
  readonly nodeId?: NodeId | undefined
}

/**
 * Reads certificate, key and CA, and runs the same checks as peers do. A wrong file therefore fails here,
 * with its name in the message, rather than in a handshake.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID if a file is unreadable or not PEM, or the key does not match
 * @throws ERR_NODOSUM_CERT_UNTRUSTED for no path to the CA, a missing usage, or not exactly one URI name
 * @throws ERR_NODOSUM_CERT_EXPIRED if the certificate or an issuer is expired or not valid yet
 * @throws ERR_NODOSUM_IDENTITY_MISMATCH if it names another cluster, another node, or no node
 */
export async function loadIdentity(
  source: IdentitySource,
  context: IdentityContext,
): Promise<Identity> {
  const [certificatePem, keyPem, caPem] = await Promise.all([
    readPemSource('certificate', source.certificateFile, source.certificate),
    readPemSource('key', source.keyFile, source.key),
    readPemSource('ca', source.caFile, source.ca),
  ])
  const chain = parseCertificates(certificatePem)
  const authorities = parseCertificates(caPem)
  const [leaf, ...presented] = chain
  const key = readPemPrivateKey(keyPem.text)
  if (typeof key === 'string') throw invalid(keyPem, key)
  assertKeyMatches(chain, certificatePem, key, keyPem)
  if (chain.length > chainLengthMax) {
    const problem = `has ${chain.length} certificates; the limit is ${chainLengthMax}`
    throw invalid(certificatePem, problem)
  }
  // Reject a CA certificate first, because the chain check would give a misleading error for it.
  const usage = checkNotAuthority(leaf.fields)
  if (usage !== undefined) throw rejectionError(certificatePem, usage)
  const trusted = trustedAuthorities(authorities)
  const path = findPath({ leaf, presented, trusted, nowMs: context.wallMs })
  if ('problem' in path) throw rejectionError(certificatePem, path, `CA: ${caPem.where}`)
  const { cluster, nodeId } = context
  const { match } = source
  const policy = { cluster, match, trustDomain: undefined, acceptedUris: undefined }
  const name = checkLeaf(leaf.fields, policy)
  if ('problem' in name) throw rejectionError(certificatePem, name)
  if (match === 'node' && nodeId !== undefined && name.nodeId !== nodeId) {
    const problem =
      `names the node ${name.nodeId}, but this node is ${nodeId}; ` +
      'correct `nodeId`, or give this node its own certificate'
    throw rejectionError(certificatePem, { code: 'ERR_NODOSUM_IDENTITY_MISMATCH', problem })
  }
  // Node.js passes on only the first issuer of a name, so a renewed CA must precede its expired predecessor.
  const isOnPath = (one: ParsedCertificate) =>
    path.some((step) => step.fingerprint === one.fingerprint)
  const ordered = [...chain.filter(isOnPath), ...chain.filter((one) => !isOnPath(one))]
  // OpenSSL completes a lone certificate from the CA file, and QUIC must present the same chain.
  if (presented.every((one) => one.selfSigned)) ordered.push(...path.slice(1, -1))
  return {
    // Omit the root: peers already have it, and it would only enlarge each handshake.
    certificatePem: ordered
      .filter((one) => one === leaf || !one.selfSigned)
      .map(toPem)
      .join(''),
    keyPem: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
    caPem: authorities.map(toPem).join(''),
    nodeId: name.nodeId,
    uri: name.uri,
    notBeforeMs: leaf.notBeforeMs,
    notAfterMs: leaf.notAfterMs,
    issuers: path
      .slice(1)
      .map(({ label, notBeforeMs, notAfterMs }) => ({ label, notBeforeMs, notAfterMs })),
  }
}

function parseCertificates(pem: PemText): Certificates {
  const certificates = readPemCertificates(pem.text)
  if (typeof certificates === 'string') throw invalid(pem, certificates)
  return certificates
}

function assertKeyMatches(
  chain: Certificates,
  certificatePem: PemText,
  key: KeyObject,
  keyPem: PemText,
): void {
  if (chain[0].x509.checkPrivateKey(key)) return
  const other = chain.findIndex((certificate) => certificate.x509.checkPrivateKey(key))
  throw invalid(
    keyPem,
    other > 0
      ? `belongs to certificate ${other + 1} of ${certificatePem.where}; the node certificate must come first`
      : `does not match the certificate in ${certificatePem.where} (${chain[0].label}); ` +
          'use the key and certificate that were issued together',
  )
}

function invalid(pem: PemText, problem: string): NodosumError {
  return configInvalid(`${pem.where} ${problem}.`, { details: { source: pem.where } })
}

function rejectionError(pem: PemText, { code, problem }: Refusal, more?: string): NodosumError {
  const tail = more === undefined ? '' : ` (${more})`
  return new NodosumError(code, `${pem.where}: the certificate ${problem}${tail}.`, {
    details: { source: pem.where },
  })
}

/** PEM text and its origin. */
interface PemText {
  readonly text: string
  /** The origin as shown in errors, for example `identity.keyFile (/etc/tls/tls.key)`. */
  readonly where: string
}

/** Maximum size of a file with certificates or keys. */
export const pemFileBytesMax = 1_048_576

/**
 * Returns the PEM text, reading it from the file if one is given.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID if neither or both are given, or the file cannot be read
 */
export async function readPemSource(
  kind: 'certificate' | 'key' | 'ca',
  file: string | undefined,
  text: string | undefined,
): Promise<PemText> {
  const option = `identity.${kind}`
  if ((file === undefined) === (text === undefined)) {
    const amount = file === undefined ? 'neither is' : 'both are'
    throw configInvalid(`Set either ${option}File or ${option} (PEM text): ${amount} set.`)
  }
  if (text !== undefined) {
    if (text.length > pemFileBytesMax) throw configInvalid(`${option} is longer than 1 MiB.`)
    assertOneEncoding(option, Buffer.from(text))
    return { text, where: option }
  }
  return readPemFile(`${option}File`, file as string)
}

async function readPemFile(option: string, file: string): Promise<PemText> {
  const where = `${option} (${file})`
  try {
    const bytes = await readSmallFile(file, pemFileBytesMax)
    assertOneEncoding(where, bytes)
    // Text around the PEM blocks may be in a legacy code page.
    return { text: decodeText(bytes).text, where }
  } catch (error) {
    if (error instanceof NodosumError) throw error
    const { code, message } = error as NodeJS.ErrnoException
    throw configInvalid(`${where} cannot be read: ${remedies.get(code ?? '') ?? message}.`, {
      cause: error,
      details: { file, reason: code ?? 'unknown' },
    })
  }
}

function assertOneEncoding(where: string, bytes: Uint8Array): void {
  const problem = mixedEncodingProblem(bytes)
  if (problem !== undefined) throw configInvalid(`${where} ${problem}.`)
}

const remedies: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'the file does not exist; correct the path, or mount the secret'],
  ['EACCES', 'permission denied; change its owner or mode'],
  ['EFBIG', 'it is larger than 1 MiB'],
  ['EISDIR', 'it is a directory; specify the file inside it'],
])
