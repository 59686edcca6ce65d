/** Issues X.509 certificates with P-256 keys (RFC 5280). node:crypto signs them, but cannot encode them. */
import { hash, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto'
import {
  alternativeNamesExtension,
  basicConstraintsExtension,
  extendedUsageExtension,
  keyUsageExtension,
  readExtensions,
  uriNameTag,
  usageClientAuth,
  usageServerAuth,
} from '../core/certificate-fields.ts'
import { DerReader, derTags } from '../core/der-reader.ts'
import { directoryString, element, objectId, sequence, time } from './der-writer.ts'
import { pemBlockOf } from './pem-blocks.ts'

/** A P-256 key pair. */
export interface IssuingKey {
  readonly privateKey: KeyObject
  readonly publicKey: KeyObject
}

export interface AuthorityRequest {
  readonly commonName: string
  readonly key: IssuingKey
  readonly notBeforeMs: number
  readonly notAfterMs: number
}

export interface LeafRequest extends AuthorityRequest {
  readonly uri: string
  readonly issuer: IssuingKey
  /** The issuer's certificate. Its subject is copied exactly into the new certificate's issuer field. */
  readonly issuerPem: string
}

interface Issuer {
  /** The DER of the issuer's subject. */
  readonly name: Uint8Array
  readonly privateKey: KeyObject
}

const commonNameAttribute = '2.5.4.3'
const subjectKeyIdExtension = '2.5.29.14'
const authorityKeyIdExtension = '2.5.29.35'
const ecdsaWithSha256 = '1.2.840.10045.4.3.2'

const versionTag = 0xa0
const extensionsTag = 0xa3
const keyIdTag = 0x80

/** The content of a key usage bit string: the number of unused bits, then the bits. */
const certificateAndCrlSigning = Uint8Array.of(1, 0b0000_0110)
const digitalSignature = Uint8Array.of(7, 0b1000_0000)

/** Issues a self-signed CA that may only issue leaf certificates, as PEM. */
export function issueAuthority(request: AuthorityRequest): string {
  const issuer = { name: nameOf(request.commonName), privateKey: request.key.privateKey }
  const pathLength = element(derTags.integer, Uint8Array.of(0))
  return issue(request, issuer, [
    criticalExtension(basicConstraintsExtension, sequence(derTrue(), pathLength)),
    criticalExtension(keyUsageExtension, element(derTags.bitString, certificateAndCrlSigning)),
    subjectKeyId(request.key.publicKey),
  ])
}

/** Issues a node's certificate with one URI name, for serverAuth and clientAuth, as PEM. */
export function issueLeaf(request: LeafRequest): string {
  const { name, keyId } = readSubject(request.issuerPem)
  const usages = sequence(objectId(usageServerAuth), objectId(usageClientAuth))
  const extensions = [
    criticalExtension(basicConstraintsExtension, sequence()),
    criticalExtension(keyUsageExtension, element(derTags.bitString, digitalSignature)),
    extension(extendedUsageExtension, usages),
    extension(alternativeNamesExtension, sequence(element(uriNameTag, Buffer.from(request.uri)))),
    subjectKeyId(request.key.publicKey),
  ]
  if (keyId !== undefined) {
    extensions.push(extension(authorityKeyIdExtension, sequence(element(keyIdTag, keyId))))
  }
  return issue(request, { name, privateKey: request.issuer.privateKey }, extensions)
}

function issue(request: AuthorityRequest, issuer: Issuer, extensions: readonly Buffer[]): string {
  const algorithm = sequence(objectId(ecdsaWithSha256))
  const body = sequence(
    // The value 2 stands for X.509 version 3.
    element(versionTag, element(derTags.integer, Uint8Array.of(2))),
    element(derTags.integer, newSerial()),
    algorithm,
    issuer.name,
    sequence(time(request.notBeforeMs), time(request.notAfterMs)),
    nameOf(request.commonName),
    request.key.publicKey.export({ type: 'spki', format: 'der' }),
    element(extensionsTag, sequence(...extensions)),
  )
  const signature = sign('sha256', body, issuer.privateKey)
  const der = sequence(body, algorithm, element(derTags.bitString, Uint8Array.of(0), signature))
  return pemBlockOf('CERTIFICATE', der.toString('base64'))
}

/** Reads the subject and the key identifier of a certificate that has already been validated. */
function readSubject(pem: string): { name: Uint8Array; keyId: Uint8Array | undefined } {
  const { raw } = new X509Certificate(pem)
  const body = new DerReader(raw).enter(derTags.sequence).enter(derTags.sequence)
  if (body.peekTag() === versionTag) body.next()
  // Skip the serial number, algorithm, issuer and validity.
  for (let skipped = 0; skipped < 4; skipped++) body.next()
  const name = body.next(derTags.sequence).whole
  while (!body.atEnd && body.peekTag() !== extensionsTag) body.next()
  const value = readExtensions(body, extensionsTag)?.get(subjectKeyIdExtension)?.value
  return { name, keyId: value && new DerReader(value).next(derTags.octetString).content }
}

function nameOf(commonName: string): Buffer {
  const attribute = sequence(objectId(commonNameAttribute), directoryString(commonName))
  return sequence(element(derTags.set, attribute))
}

/** Identifies a key by the SHA-1 hash of its bits, as in RFC 5280, section 4.2.1.2. */
function subjectKeyId(publicKey: KeyObject): Buffer {
  const info = new DerReader(publicKey.export({ type: 'spki', format: 'der' })).enter(
    derTags.sequence,
  )
  info.next(derTags.sequence)
  const bits = info.next(derTags.bitString).content.subarray(1)
  return extension(
    subjectKeyIdExtension,
    element(derTags.octetString, hash('sha1', bits, 'buffer')),
  )
}

function extension(id: string, value: Uint8Array): Buffer {
  return sequence(objectId(id), element(derTags.octetString, value))
}

function criticalExtension(id: string, value: Uint8Array): Buffer {
  return sequence(objectId(id), derTrue(), element(derTags.octetString, value))
}

function derTrue(): Buffer {
  return element(derTags.boolean, Uint8Array.of(0xff))
}

// RFC 5280 serial numbers are positive, minimally encoded and at most 20 bytes long.
function newSerial(): Buffer {
  const bytes = randomBytes(16)
  bytes[0] = ((bytes[0] as number) & 0x3f) | 0x40
  return bytes
}
