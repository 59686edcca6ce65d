/**
 * Our own path validation, tested against `openssl verify`; `node:crypto` checks every signature. It must be
 * synchronous and work without a handshake: at start-up, and for open connections when trust changes.
 * No alternative does that:
 *
 * - `node:crypto` has no path validation and no CRLs, and does not expose path lengths or name constraints.
 * - `node:tls` validates only in a handshake with the key's holder, so not for QUIC, and reports only the last error.
 * - BoringSSL in the QUIC binding rejects valid chains: IP name constraints, RSA-PSS keys, RSA-PSS with the longest
 *   salt, and an intermediate as trust anchor.
 * - `pkijs` 4.0.1 validates asynchronously and ignores path lengths. `@peculiar/x509` 3.1.0 verifies signatures
 *   asynchronously, so it could replace only the parser. Both are slow to load.
 *
 * What cannot be evaluated is rejected: unknown critical extensions, and constrained names of other forms. A CRL
 * does not contain its signer's certificate, so that of an unknown intermediate waits for a peer that presents it.
 *
 * Replace this validator if Node.js exposes OpenSSL's.
 */
import { usageAny, usageClientAuth, usageServerAuth } from '../core/certificate-fields.ts'
import { quote, type Refusal, untrusted } from '../core/leaf-policy.ts'
import { checkNameConstraints } from './name-constraints.ts'
import { isSignedWith, keyProblem, type ParsedCertificate } from './parsed-certificate.ts'

/** Maximum length of a leaf-to-root path, and of the chain that a peer presents. */
export const chainLengthMax = 5
/** Maximum number of CAs in one `caPem`. */
export const authoritiesMax = 64

// Bounds the path search when many CAs have the same name.
const signatureChecksMax = 128

export interface ChainInput {
  readonly leaf: ParsedCertificate
  /** The other certificates that the peer presented. They are untrusted. */
  readonly presented: readonly ParsedCertificate[]
  readonly trusted: TrustedAuthorities
  readonly nowMs: number
  /** Whether the leaf acts only as a TLS client, so that its issuers do not need serverAuth. */
  readonly isClientOnly?: boolean
}

/** The configured CAs. */
export interface TrustedAuthorities {
  readonly all: readonly ParsedCertificate[]
  /** The fingerprints of the trust anchors: the CAs at which a path may end. */
  readonly anchors: ReadonlySet<string>
}

/**
 * Finds the trust anchors: roots, and intermediates whose issuer is not configured. Intermediates count
 * because cert-manager's `ca.crt` does not always contain a root.
 */
export function trustedAuthorities(all: readonly ParsedCertificate[]): TrustedAuthorities {
  const hasIssuer = ({ issuer, x509 }: ParsedCertificate): boolean =>
    all.some((other) => other.subject === issuer && isSignedWith(x509, other.publicKey))
  const anchors = all.filter((authority) => authority.selfSigned || !hasIssuer(authority))
  return { all, anchors: new Set(anchors.map(({ fingerprint }) => fingerprint)) }
}

/**
 * Returns a valid path from the leaf to a trust anchor, both included, or why there is none. Each certificate in
 * a valid path is within its dates, signed by an authorized issuer, and allowed by the name constraints above it.
 */
export function findPath(input: ChainInput): readonly ParsedCertificate[] | Refusal {
  const weak = findWeakness(input.leaf, false)
  if (weak !== undefined) return untrusted(weak)
  if (!input.isClientOnly && input.leaf.publicKey.asymmetricKeyType === 'rsa-pss') {
    return untrusted(
      'has a key of type RSA-PSS, which QUIC cannot use; create a plain RSA key, which the CA may sign with RSA-PSS',
    )
  }
  const search = new PathSearch(input)
  const path = search.extend(input.leaf, [])
  if (path === undefined) return search.refusal()
  return checkValidity(input.leaf, input.nowMs, 'it') ?? path
}

class PathSearch {
  readonly #input: ChainInput
  readonly #issuers: readonly ParsedCertificate[]
  #checksLeft = signatureChecksMax
  #dates: Refusal | undefined
  #closest: string | undefined

  constructor(input: ChainInput) {
    this.#input = input
    // Of a CA and its renewal, prefer the one that lasts longer.
    this.#issuers = [...input.trusted.all, ...input.presented].sort(
      (a, b) => b.notAfterMs - a.notAfterMs,
    )
  }

  extend(
    subject: ParsedCertificate,
    below: readonly ParsedCertificate[],
  ): ParsedCertificate[] | undefined {
    const path = [...below, subject]
    if (path.length >= chainLengthMax) {
      this.#closest ??= `needs more than ${chainLengthMax} certificates to reach a configured CA`
      return undefined
    }
    const { trusted } = this.#input
    for (const issuer of this.#issuers) {
      if (!this.#signed(subject, issuer, path)) continue
      const found = trusted.anchors.has(issuer.fingerprint)
        ? this.#checkNames([...path, issuer])
        : this.extend(issuer, path)
      if (found !== undefined) return found
    }
    return undefined
  }

  refusal(): Refusal {
    if (this.#dates !== undefined) return this.#dates
    const { leaf } = this.#input
    const remedy = leaf.issuer.startsWith('CN=Nodosum secret ')
      ? 'it comes from a cluster secret that this process lacks, so give both the same secret'
      : 'issue it from one of them, or present the intermediates after the leaf'
    const problem =
      this.#closest ??
      `was issued by ${quote(leaf.issuer)}, which is not among the configured CAs; ${remedy}`
    return untrusted(problem)
  }

  /** Runs only on complete paths, so that a peer without a trusted certificate cannot cause this work. */
  #checkNames(path: ParsedCertificate[]): ParsedCertificate[] | undefined {
    for (const [depth, issuer] of path.entries()) {
      const problem = checkNameConstraints(issuer, path.slice(0, depth))
      if (problem === undefined) continue
      this.#closest = `was issued under ${issuer.label}, which ${problem}`
      return undefined
    }
    return path
  }

  #signed(
    subject: ParsedCertificate,
    issuer: ParsedCertificate,
    path: readonly ParsedCertificate[],
  ): boolean {
    if (path.some((earlier) => earlier.fingerprint === issuer.fingerprint)) return false
    if (subject.issuer !== issuer.subject || this.#checksLeft === 0) return false
    this.#checksLeft -= 1
    if (!isSignedWith(subject.x509, issuer.publicKey)) return false
    // OpenSSL checks this as well, but gives no useful message.
    const problem =
      issuerProblem(
        issuer,
        path,
        this.#input.trusted.anchors.has(issuer.fingerprint),
        this.#input.isClientOnly,
      ) ?? mismatch(subject, issuer)
    if (problem !== undefined) {
      this.#closest = `was issued by ${issuer.label}, which ${problem}`
      return false
    }
    const dates = checkValidity(issuer, this.#input.nowMs, `its issuer ${issuer.label}`)
    this.#dates ??= dates
    return dates === undefined
  }
}

function mismatch(subject: ParsedCertificate, issuer: ParsedCertificate): string | undefined {
  if (subject.x509.checkIssued(issuer.x509)) return undefined
  return 'does not match the issuer name or key identifier in the certificate'
}

/** @param path the certificates below the issuer, leaf first */
function issuerProblem(
  issuer: ParsedCertificate,
  path: readonly ParsedCertificate[],
  isAnchor: boolean,
  isClientOnly = false,
): string | undefined {
  const { fields } = issuer
  if (!fields.isAuthority) return 'is not a CA'
  if (fields.keyUsage?.certificateSign === false) return 'is not allowed to sign certificates'
  const intermediates = path.slice(1).filter((certificate) => !certificate.selfIssued).length
  if (fields.pathLength !== undefined && intermediates > fields.pathLength) {
    return `allows only ${fields.pathLength} intermediates below it`
  }
  if (fields.unsupported.length > 0) {
    return `has unsupported restrictions: ${fields.unsupported.join(', ')}`
  }
  const usages = fields.extendedKeyUsages
  const usable =
    usages === undefined ||
    usages.includes(usageAny) ||
    ((isClientOnly || usages.includes(usageServerAuth)) && usages.includes(usageClientAuth))
  if (!usable) return 'is not allowed to issue for serverAuth and clientAuth'
  return findWeakness(issuer, isAnchor)
}

function findWeakness(certificate: ParsedCertificate, isAnchor: boolean): string | undefined {
  const key = keyProblem(certificate.publicKey)
  if (key !== undefined) return `is too weak: ${key}`
  // A trust anchor is trusted directly, so its own signature does not matter.
  if (isAnchor) return undefined
  const algorithm = certificate.fields.signatureAlgorithm
  return certificate.fields.hasStrongSignature
    ? undefined
    : `is signed with an unsupported algorithm (${algorithm}); use SHA-256 or stronger`
}

/** Returns the reason why a certificate cannot serve as a CA, regardless of its issuer. */
export function checkAuthority(authority: ParsedCertificate, nowMs: number): Refusal | undefined {
  const problem = issuerProblem(authority, [], true) ?? checkNameConstraints(authority, [])
  return problem === undefined ? checkValidity(authority, nowMs, 'it') : untrusted(problem)
}

/** @param who the subject of the message: `it`, or the name of an issuer */
export function checkValidity(
  certificate: ParsedCertificate,
  nowMs: number,
  who: string,
): Refusal | undefined {
  const { notBeforeMs, notAfterMs } = certificate
  if (nowMs >= notBeforeMs && nowMs <= notAfterMs) return undefined
  const problem =
    nowMs < notBeforeMs
      ? `is not valid yet: ${who} becomes valid at ${time(notBeforeMs)} and the local time is ${time(nowMs)}; ` +
        'check the clocks of both machines'
      : `is expired: ${who} expired at ${time(notAfterMs)} and the local time is ${time(nowMs)}; renew it`
  return { code: 'ERR_NODOSUM_CERT_EXPIRED', problem }
}

function time(ms: number): string {
  const date = new Date(ms)
  return Number.isNaN(date.getTime()) ? `${ms} ms` : date.toISOString()
}
