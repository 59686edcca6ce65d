/**
 * Derives keys from a cluster secret. The labels and names here are protocol: all nodes must agree on them.
 *
 * A derived CA keeps one handshake and one verifier, whereas pre-shared TLS keys would need a second path in
 * each transport. Nothing derived depends on the date, so nodes agree however long they have run. A password
 * hash would slow every start and still not protect a guessable secret, so secrets must be random instead.
 */
import { createECDH, createPrivateKey, createPublicKey, hkdfSync, randomBytes } from 'node:crypto'
import { secretPrefix, secretsProblem, splitSecrets } from '../core/secret-format.ts'
import { type GossipKey, gossipKeyOf } from '../gossip-keys/gossip-key.ts'
import { type IssuingKey, issueAuthority } from '../pki/certificate-issuer.ts'

const salt = 'nodosum cluster secret v1'

/** The order of the P-256 group. */
const curveOrder = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n

/** RFC 5280's date for "no expiry". The CA lasts as long as its secret is configured. */
const noExpiryMs = Date.UTC(9999, 11, 31, 23, 59, 59)

export interface DerivedKeys {
  readonly gossipKey: GossipKey
  readonly authorityKey: IssuingKey
  /** Differs between processes in its serial number and signature. Trust depends only on its name and key. */
  readonly authorityPem: string
}

/** Generates a value for the option `secret`: `ncs1_` followed by 43 characters that encode 256 random bits. */
export function generateSecret(): string {
  for (;;) {
    const secret = secretPrefix + randomBytes(32).toString('base64url')
    if (secretsProblem([secret]) === null) return secret
  }
}

/** Returns the id of each secret, as `node.gossipKeys.list()` shows it. Ids are not secret. */
export function secretIds(secrets: string | readonly string[]): string[] {
  return splitSecrets(secrets).map((secret) => deriveGossipKey(secret).id)
}

export function deriveKeys(secret: string): DerivedKeys {
  const gossipKey = deriveGossipKey(secret)
  const authorityKey = deriveAuthorityKey(secret)
  const authorityPem = issueAuthority({
    commonName: `Nodosum secret ${gossipKey.id}`,
    key: authorityKey,
    notBeforeMs: 0,
    notAfterMs: noExpiryMs,
  })
  return { gossipKey, authorityKey, authorityPem }
}

function deriveGossipKey(secret: string): GossipKey {
  return gossipKeyOf(derive(secret, 'gossip key', 32))
}

function deriveAuthorityKey(secret: string): IssuingKey {
  // 128 extra bits make the bias of the reduction negligible.
  const wide = BigInt(`0x${derive(secret, 'ca key', 48).toString('hex')}`)
  const scalar = Buffer.from(
    ((wide % (curveOrder - 1n)) + 1n).toString(16).padStart(64, '0'),
    'hex',
  )
  const curve = createECDH('prime256v1')
  curve.setPrivateKey(scalar)
  const point = curve.getPublicKey()
  const privateKey = createPrivateKey({
    format: 'jwk',
    key: {
      kty: 'EC',
      crv: 'P-256',
      d: scalar.toString('base64url'),
      x: point.toString('base64url', 1, 33),
      y: point.toString('base64url', 33),
    },
  })
  return { privateKey, publicKey: createPublicKey(privateKey) }
}

function derive(secret: string, label: string, bytes: number): Buffer {
  return Buffer.from(hkdfSync('sha256', secret, salt, label, bytes))
}
