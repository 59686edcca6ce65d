/**
 * What a register says of a lock: who has it. A released lock has no value.
 *
 *     u8 1, text holder, text claim, varint token, varint leaseMs, varint sinceMs
 *
 * Later versions may add fields.
 */
import { ByteReader, ByteWriter, type NodeId } from '@nodosum/kernel'

/** What the register of a lock says about its holder. */
export interface LeaseRecord {
  readonly holder: NodeId
  /** Tells this claim from all others, also of the same node. */
  readonly claim: string
  /** The version of the register with which the lock was taken. It only grows. */
  readonly token: number
  /** Without a sign of life for so long, somebody else may take it. */
  readonly leaseMs: number
  /** When it was taken, by the clock of the holder; only people read it. */
  readonly sinceMs: number
}

const keyPrefix = 'lock/'

/** Returns the name of the register that stores a lock. */
export function lockKey(name: string): string {
  return keyPrefix + name
}

export function isLockKey(key: string): boolean {
  return key.startsWith(keyPrefix)
}

const version = 1
const textBytesMax = 256

export function encodeLease(lease: LeaseRecord): Uint8Array {
  const writer = new ByteWriter()
  writer.u8(version)
  writer.text(lease.holder)
  writer.text(lease.claim)
  for (const part of [lease.token, lease.leaseMs, lease.sinceMs]) writer.varint(part)
  return writer.finish()
}

/** Null for bytes that are no lease. */
export function decodeLease(bytes: Uint8Array): LeaseRecord | null {
  const reader = new ByteReader(bytes)
  const found = reader.u8()
  const holder = reader.text(textBytesMax) as NodeId
  const claim = reader.text(textBytesMax)
  const [token, leaseMs, sinceMs] = [reader.varint(), reader.varint(), reader.varint()]
  if (reader.failed || found !== version) return null
  return { holder, claim, token, leaseMs, sinceMs }
}
