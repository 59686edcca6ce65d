import { createSecretKey, hash, type KeyObject, randomBytes } from 'node:crypto'
import type { NodosumError } from '@nodosum/kernel'
import { configInvalid } from '../core/config-invalid.ts'

/** A parsed gossip key. Printing or serialising it does not show the secret. */
export interface GossipKey {
  /** First 4 bytes of the SHA-256 of the key, 8 hexadecimal characters; not secret. */
  readonly id: string
  readonly secret: KeyObject
}

const prefix = 'ngk1_'
const keyBytes = 32
const bodyLength = 43

/**
 * Generates a gossip key: `ngk1_` followed by 43 characters that encode 256 random bits. It is a secret that
 * all nodes share.
 */
export function generateGossipKey(): string {
  return prefix + randomBytes(keyBytes).toString('base64url')
}

/**
 * Parses a gossip key. Surrounding whitespace is ignored.
 *
 * @param where the name of the key in error messages, for example `gossipKeys[0]`
 * @throws ERR_NODOSUM_CONFIG_INVALID; the message never includes the text, which may be secret
 */
export function parseGossipKey(text: string, where: string): GossipKey {
  const key = text.trim()
  if (!key.startsWith(prefix)) throw invalid(where, `does not begin with "${prefix}"`)
  const body = key.slice(prefix.length)
  if (body.length !== bodyLength) {
    throw invalid(where, `has ${body.length} characters after "${prefix}" instead of ${bodyLength}`)
  }
  const bytes = Buffer.from(body, 'base64url')
  // The round trip also rejects characters that the decoder skips, and non-zero padding bits.
  if (bytes.toString('base64url') !== body) {
    throw invalid(where, 'has invalid characters, or its last character was changed')
  }
  return gossipKeyOf(bytes)
}

/** Creates a key from 32 bytes, then zeroes those bytes. */
export function gossipKeyOf(bytes: Uint8Array): GossipKey {
  const id = hash('sha256', bytes, 'buffer').toString('hex', 0, 4)
  const secret = createSecretKey(bytes)
  bytes.fill(0)
  return { id, secret }
}

function invalid(where: string, problem: string): NodosumError {
  return configInvalid(
    `${where} is not a valid gossip key: it ${problem}. ` +
      'Copy the complete key, or create one with generateGossipKey() and give it to every node.',
    { details: { where } },
  )
}
