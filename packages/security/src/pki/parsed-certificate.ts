import { type KeyObject, X509Certificate } from 'node:crypto'
import { parsedCertificates } from '@nodosum/kernel/node/internal'
import { type CertificateFields, readCertificateFields } from '../core/certificate-fields.ts'
import { quote } from '../core/leaf-policy.ts'

/** A certificate that both node:crypto and the strict reader of this package accept. */
export interface ParsedCertificate {
  readonly der: Uint8Array
  readonly x509: X509Certificate
  readonly fields: CertificateFields
  readonly publicKey: KeyObject
  /** SHA-256 of the DER, 64 lower-case hexadecimal characters. */
  readonly fingerprint: string
  /** The start of the certificate's validity, in milliseconds since the Unix epoch. */
  readonly notBeforeMs: number
  readonly notAfterMs: number
  readonly subject: string
  readonly issuer: string
  /** The certificate's subject, escaped and truncated for use in error messages. */
  readonly label: string
  /** Whether issuer and subject have the same name. */
  readonly selfIssued: boolean
  /** Whether it is signed with its own key, as a root is. */
  readonly selfSigned: boolean
}

/** Maximum size of a certificate in bytes. Real certificates are 500 to 3,000 bytes long. */
export const certificateBytesMax = 65_536

/** Parses a certificate in DER. Undefined if anything is malformed. */
export function parseCertificate(der: Uint8Array): ParsedCertificate | undefined {
  if (der.length > certificateBytesMax) return undefined
  const fields = readCertificateFields(der)
  if (fields === undefined) return undefined
  try {
    const x509 = parsedCertificates.get(der) ?? new X509Certificate(der)
    const notBeforeMs = x509.validFromDate.getTime()
    const notAfterMs = x509.validToDate.getTime()
    if (Number.isNaN(notBeforeMs) || Number.isNaN(notAfterMs)) return undefined
    // Node returns undefined for an empty name, contrary to its types.
    const subject = ((x509.subject as string | undefined) ?? '').replaceAll('\n', ', ')
    const issuer = ((x509.issuer as string | undefined) ?? '').replaceAll('\n', ', ')
    // Throws for keys that OpenSSL does not support.
    const { publicKey } = x509
    const selfIssued = subject === issuer
    return {
      der,
      x509,
      fields,
      publicKey,
      fingerprint: x509.fingerprint256.replaceAll(':', '').toLowerCase(),
      notBeforeMs,
      notAfterMs,
      subject,
      issuer,
      label: quote(subject),
      selfIssued,
      selfSigned: selfIssued && isSignedWith(x509, publicKey),
    }
  } catch {
    return undefined
  }
}

/** Returns whether the certificate was signed with this key. False for a key of another type. */
export function isSignedWith(certificate: X509Certificate, key: KeyObject): boolean {
  try {
    return certificate.verify(key)
  } catch {
    return false
  }
}

const curves: ReadonlySet<string | undefined> = new Set(['prime256v1', 'secp384r1', 'secp521r1'])
const rsaBitsMin = 2_048

/** Returns the reason why a key is too weak or unsupported, or undefined if it is acceptable. */
export function keyProblem(key: KeyObject): string | undefined {
  const kind = key.asymmetricKeyType
  const details = key.asymmetricKeyDetails
  if (kind === 'ed25519') return undefined
  if (kind === 'rsa' || kind === 'rsa-pss') {
    const bits = details?.modulusLength ?? 0
    return bits >= rsaBitsMin
      ? undefined
      : `RSA key has ${bits} bits, but at least ${rsaBitsMin} are required`
  }
  if (kind === 'ec' && curves.has(details?.namedCurve)) return undefined
  return `key type ${kind ?? 'unknown'} ${details?.namedCurve ?? ''} is unsupported; use P-256, RSA or Ed25519`
}
