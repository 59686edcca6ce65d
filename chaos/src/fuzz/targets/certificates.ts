import assert from 'node:assert/strict'
import {
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  sign,
  X509Certificate,
} from 'node:crypto'
import { parseClusterName, type Random } from '@nodosum/kernel'
import {
  directoryString,
  element,
  objectId,
  sequence,
  time,
} from '../../../../packages/security/src/pki/der-writer.ts'
import { createPeerVerifier } from '../../../../packages/security/src/pki/peer-verifier.ts'
import { readRevocationLists } from '../../../../packages/security/src/pki/revocation-list.ts'
import { mutateDer } from '../der-mutations.ts'
import { oneOf } from '../mutations.ts'
import type { FuzzTarget, FuzzTargets } from '../target.ts'

const nowMs = Date.UTC(2030, 0)
const dates = [time(Date.UTC(2020, 0)), time(Date.UTC(2060, 0))] as const
/** Ed25519 signatures are deterministic, so inputs are the same in every run. */
const ed25519 = sequence(objectId('1.3.101.112'))
const yes = element(0x01, Uint8Array.of(0xff))
const integer = (value: number) => element(0x02, Uint8Array.of(value))
const uri = (text: string) => element(0x86, Buffer.from(text))
const extension = (id: number, value: Buffer, ...critical: Buffer[]) =>
  sequence(objectId(`2.5.29.${id}`), ...critical, element(0x04, value))
const pem = (label: string, der: Buffer) =>
  `-----BEGIN ${label}-----\n${der.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`

const unknownExtension = extension(99, directoryString('ignored unless it is critical '.repeat(2)))

interface Subject {
  readonly name: Buffer
  readonly key: KeyObject
}

function subjectOf(name: string): Subject {
  const key = sequence(integer(0), ed25519, element(0x04, element(0x04, Buffer.alloc(32, name))))
  return {
    name: sequence(element(0x31, sequence(objectId('2.5.4.3'), directoryString(name)))),
    key: createPrivateKey({ key, format: 'der', type: 'pkcs8' }),
  }
}

function signed(body: Uint8Array, { key }: Subject): Buffer {
  return sequence(body, ed25519, element(0x03, Uint8Array.of(0), sign(null, body, key)))
}

function signedMutant(body: Uint8Array, issuer: Subject, random: Random): Buffer {
  const mutant = mutateDer(body, random)
  return random.float() < 0.2 ? signedMutant(mutant, issuer, random) : signed(mutant, issuer)
}

function bodyOf(subject: Subject, issuer: Subject, extensions: Buffer[]): Buffer {
  return sequence(
    ...[element(0xa0, integer(2)), integer(7), ed25519, issuer.name, sequence(...dates)],
    subject.name,
    createPublicKey(subject.key).export({ type: 'spki', format: 'der' }),
    element(0xa3, sequence(...extensions, unknownExtension)),
  )
}

const ids = {
  keyUsage: 15,
  names: 17,
  basic: 19,
  reason: 21,
  scope: 28,
  constraints: 30,
  usages: 37,
}
const [root, issuing, node] = [subjectOf('root'), subjectOf('issuing'), subjectOf('shop-1')]
const authority = [
  extension(ids.basic, sequence(yes, integer(1)), yes),
  extension(ids.keyUsage, element(0x03, Uint8Array.of(1, 6)), yes),
]
const issuingBody = bodyOf(issuing, root, [
  ...authority,
  extension(
    ids.constraints,
    sequence(
      element(0xa0, sequence(uri('example.org'))),
      element(
        0xa1,
        sequence(element(0x82, Buffer.from('example.com'))),
        sequence(element(0x87, Buffer.alloc(8, 255))),
        sequence(element(0xa4, root.name)),
      ),
    ),
  ),
])
const leafBody = bodyOf(node, issuing, [
  extension(ids.keyUsage, element(0x03, Uint8Array.of(7, 0x80)), yes),
  extension(ids.usages, sequence(objectId('1.3.6.1.5.5.7.3.1'), objectId('1.3.6.1.5.5.7.3.2'))),
  extension(
    ids.names,
    sequence(
      uri('spiffe://example.org/nodosum/shop/shop-1'),
      element(0x82, Buffer.from('shop.example.org')),
      element(0x87, Uint8Array.of(127, 0, 0, 1)),
    ),
  ),
])
const reason = sequence(extension(ids.reason, element(0x0a, Uint8Array.of(1))))
const listBody = sequence(
  ...[integer(1), ed25519, root.name, ...dates],
  sequence(sequence(integer(8), dates[0]), sequence(integer(9), dates[0], reason)),
  element(0xa0, sequence(extension(ids.scope, sequence(element(0x81, Uint8Array.of(0xff))), yes))),
)
const list = signed(listBody, root)
const chain: Uint8Array[] = [signed(leafBody, issuing), signed(issuingBody, root)]
const caPem = pem('CERTIFICATE', signed(bodyOf(root, root, authority), root))
const verify = createPeerVerifier({
  cluster: parseClusterName('shop'),
  match: 'node',
  trustDomain: 'example.org',
  caPem,
  now: () => nowMs,
})

function chainTarget(position: number, body: Buffer, issuer: Subject): FuzzTarget {
  const issuerKey = createPublicKey(issuer.key)
  return {
    seeds: [signed(body, issuer)],
    codes: [
      'ERR_NODOSUM_CERT_UNTRUSTED',
      'ERR_NODOSUM_CERT_EXPIRED',
      'ERR_NODOSUM_IDENTITY_MISMATCH',
    ],
    mutate: (_, random) => signedMutant(body, issuer, random),
    accepts(input) {
      assert(verify(chain.with(position, input)).notAfterMs >= nowMs, 'accepted an invalid date')
      assert(new X509Certificate(input).verify(issuerKey), 'accepted a forged certificate')
      return true
    },
  }
}

const listFiles = [
  (der: Buffer) => der,
  (der: Buffer) => Buffer.concat([list, der]),
  (der: Buffer) => Buffer.from(`# comment\n${pem('X509 CRL', der)}${caPem}`),
]

export const certificateTargets: FuzzTargets = {
  certificate: chainTarget(0, leafBody, issuing),
  intermediate: chainTarget(1, issuingBody, root),
  crl: {
    seeds: listFiles.map((fileOf) => fileOf(list)),
    codes: ['ERR_NODOSUM_CONFIG_INVALID'],
    mutate: (_, random) => oneOf(listFiles, random)(signedMutant(listBody, root, random)),
    accepts(input) {
      assert(readRevocationLists(input, caPem).size > 0, 'accepted a file without a list')
      return true
    },
  },
}
