import type { X509Certificate } from 'node:crypto'

/**
 * The certificates that TLS has parsed already, by the DER that a transport passes to its verifier. Parsing one
 * again takes OpenSSL 3 as long as verifying its signature.
 */
export const parsedCertificates: WeakMap<Uint8Array, X509Certificate> = new WeakMap()
