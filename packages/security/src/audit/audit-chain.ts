import { createHash, createHmac } from 'node:crypto'
import {
  type AuditLine,
  type CountedRecord,
  hashSuffix,
  hashSuffixLength,
  parseAuditLine,
  serializeLine,
} from '../core/audit-line.ts'
import { configInvalid } from '../core/config-invalid.ts'

const keyBytesMin = 32

/** The HMAC key of an audit log. It stops an attacker who edits the file from rebuilding the hash chain. */
export interface AuditKey {
  readonly id: string
  readonly secret: Buffer
}

/**
 * Parses the content of a key file. Surrounding whitespace is ignored.
 *
 * @throws `CONFIG_INVALID` if the key is too short
 */
export function parseAuditKey(content: Buffer, file: string): AuditKey {
  const secret = Buffer.from(content.toString('latin1').trim(), 'latin1')
  if (secret.length < keyBytesMin) {
    const message = `${file} has ${secret.length} bytes, but a key needs at least ${keyBytesMin}; generate one with openssl rand -hex 32`
    throw configInvalid(message)
  }
  return { id: hashOf('the id of this key', secret).slice(0, 8), secret }
}

function hashOf(text: string | Uint8Array, secret: Buffer | null): string {
  const hash = secret === null ? createHash('sha256') : createHmac('sha256', secret)
  return hash.update(text).digest('hex')
}

/** The last line's number and hash. Keep a copy elsewhere to detect a truncated or rewritten log. */
export interface AuditHead {
  readonly line: number
  readonly hash: string
}

export const emptyHead: AuditHead = { line: 0, hash: '' }

/** A record with its timestamp. */
export interface AuditEntry extends CountedRecord {
  readonly wallMs: number
}

/** Builds the line that follows `head`, including its line break. */
export function nextLine(
  entry: AuditEntry,
  head: AuditHead,
  writer: { readonly node: string; readonly key: AuditKey | null },
): { readonly text: string; readonly head: AuditHead } {
  const line = head.line + 1
  const { node, key } = writer
  const time = new Date(entry.wallMs).toISOString()
  const text = serializeLine(entry, { line, time, node, previous: head.hash, key: key?.id ?? null })
  const hash = hashOf(text, key?.secret ?? null)
  return { text: `${text}${hashSuffix(hash)}\n`, head: { line, hash } }
}

/**
 * Parses a line (without its line break) and verifies its hash.
 *
 * @param secretOf returns the key with the given id, or null if it is unknown
 */
export function verifyLine(
  bytes: Buffer,
  secretOf: (id: string) => Buffer | null,
): { readonly line: AuditLine | null; readonly problem: string | null } {
  const line = parseAuditLine(bytes.toString('utf8'))
  if (line === null) return { line, problem: 'is not an audit log line' }
  const { key, hash } = line
  const secret = key === undefined ? null : secretOf(String(key))
  if (key !== undefined && secret === null) {
    return { line, problem: `needs the key ${key}, which was not provided` }
  }
  // Compare bytes rather than text, because different bytes can decode to the same text.
  const isSame =
    bytes.subarray(-hashSuffixLength).toString('latin1') === hashSuffix(hash) &&
    hashOf(bytes.subarray(0, -hashSuffixLength), secret) === hash
  return { line, problem: isSame ? null : 'was modified: its hash does not match' }
}
