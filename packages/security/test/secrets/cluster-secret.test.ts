import { createHash, X509Certificate } from 'node:crypto'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { secretsProblem, splitSecrets } from '../../src/core/secret-format.ts'
import { createNodeVerifier } from '../../src/pki/peer-verifier.ts'
import type { Identity } from '../../src/ports.ts'
import { deriveKeys, generateSecret } from '../../src/secrets/cluster-secret.ts'
import { SecretIssuer } from '../../src/secrets/secret-issuer.ts'

const cluster = parseClusterName('shop')
const hourMs = 3_600_000
const startMs = Date.UTC(2030, 0, 1)
const bytesOf = (seed: string): Buffer => createHash('sha256').update(seed).digest()
const secret = bytesOf('nodosum test vector').toString('hex')

const issuerOf = (...secrets: string[]) => new SecretIssuer(secrets, cluster, parseNodeId('a'))

function verify(peer: Identity, identity: Identity, wallMs = startMs): string | null {
  const verifier = createNodeVerifier({
    cluster,
    match: 'node',
    identity,
    join: undefined,
    now: () => wallMs,
  })
  return verifier([new X509Certificate(peer.certificatePem).raw]).nodeId
}

it('derives the same keys as `openssl kdf`, and as every release must', () => {
  const { gossipKey, authorityKey, authorityPem } = deriveKeys(secret)
  expect(gossipKey.id).toBe('18a77015')
  expect(authorityKey.privateKey.export({ format: 'jwk' }).d).toBe(
    '-BiMKrdG3UWXy0yOeL0APk0ih2j4btsDJUWOYJ0lQ5E',
  )
  expect(new X509Certificate(authorityPem).subject).toBe('CN=Nodosum secret 18a77015')
  expect(issuerOf(secret).issue(startMs).uri).toBe('spiffe://secret/nodosum/shop/a')
})

it('accepts a certificate only while its secret is listed', () => {
  const next = generateSecret()
  const peer = issuerOf(secret, next).issue(startMs)
  expect(verify(peer, issuerOf(next, secret).issue(startMs))).toBe('a')
  expect(() => verify(peer, issuerOf(next).issue(startMs))).toThrow('not among the configured CAs')
})

it.each([1, -1])('tolerates 18 hours of skew as the clock moves in direction %d', (direction) => {
  const issuer = issuerOf(secret)
  const peer = issuerOf(secret).issue(startMs)
  const keys = new Set<string>()
  for (let hour = 0; hour < 24; hour++) {
    const wallMs = startMs + direction * hour * hourMs
    const own = issuer.identityAt(wallMs)
    keys.add(own.keyPem)
    for (const skew of [-18, 18]) expect(verify(own, peer, wallMs + skew * hourMs)).toBe('a')
  }
  expect(keys.size).toBe(4)
  expect(() => verify(peer, peer, startMs + 25 * hourMs)).toThrow('is expired')
})

it.each(['hex', 'base64', 'base64url'] as const)('accepts 32 random bytes in %s', (encoding) => {
  const secrets = Array.from({ length: 1_000 }, (_, at) => bytesOf(`${at}`).toString(encoding))
  expect(secrets.filter((one) => secretsProblem([one]) !== null)).toEqual([])
})

it.each([
  ['is empty', ' \n'],
  ['too short', 'undefined'],
  ['too short', secret.slice(1)],
  ['too short', '3f2b8c1e-9d4a-4e7b-a6c5-0f1e2d3c4b5a'],
  ['like words', 'correct-horse-battery-staple-for-our-shop-cluster'],
  ['like words', 'MyVeryLongAndSuperSecretValueForProduction2030'],
  ['repetition', '0'.repeat(64)],
  ['repetition', 'Xk29fLq8ZrT'.repeat(4)],
  ['sequence', 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'],
  ['quotation mark', `"${secret}"`],
  ['neither base64', `$${secret}`],
  ['the limit is 512', secret.repeat(9)],
  ['copied incorrectly', generateSecret().slice(0, -1)],
  ['is a gossip key', `ngk1_${secret}`],
  ['entry 2 of 2 is too short', `${secret},hunter2`],
  ['twice', `${secret}, ${secret}`],
  ['the limit is 4', Array.from({ length: 5 }, generateSecret).join()],
])('rejects unusable secret %#: %s', (problem, text) => {
  expect(secretsProblem(splitSecrets(text))).toContain(problem)
})
