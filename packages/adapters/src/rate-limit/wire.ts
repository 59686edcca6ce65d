/** A request is a JSON array of commands, and its reply has one result for each. */
import { hash } from 'node:crypto'
import { NodosumError } from 'nodosum'
import {
  type Bucket,
  bucketsMax,
  type Command,
  type Count,
  clock,
  isReset,
  type OwnedCounter,
  operations,
} from './counter.ts'

/** A string is the reason why the command was not applied, so it may be sent again. */
export type Result = Count | string

export const batchMax = 128
export const prefixLength = 12
const keyLengthMax = 100
const printableAscii = /^[ -~]*$/
const knownOperations: ReadonlySet<unknown> = new Set(Object.values(operations))

/** Returns a prefix of fixed length, so that no key can reach into another limiter. */
export function prefixOf(...scope: readonly string[]): string {
  return digest(JSON.stringify(scope)).slice(0, prefixLength)
}

/** Key generators often return a header, which may be missing, huge or malformed. */
export function keyOf(prefix: string, key: unknown): string {
  const text = typeof key === 'string' ? key : String(key)
  const isPlain = prefix.length + text.length < keyLengthMax && printableAscii.test(text)
  return isPlain ? `${prefix}:${text}` : `${prefix}#${digest(text)}`
}

function digest(text: string): string {
  // UTF-8 would map all lone surrogates to the same bytes.
  return hash('sha256', Buffer.from(text, 'utf16le'), 'base64url')
}

/** Native JSON is cheaper than the payload codec for many small values (benchmark `nodosum-rate-limit`). */
export function encodeBatch(batch: unknown): Buffer {
  return Buffer.from(JSON.stringify(batch))
}

function decodeBatch(bytes: unknown): unknown {
  try {
    return Buffer.isBuffer(bytes) ? JSON.parse(bytes.toString()) : null
  } catch {
    return null
  }
}

export function parseCommands(bytes: unknown): readonly Command[] {
  const payload = decodeBatch(bytes)
  if (Array.isArray(payload) && payload.length <= batchMax && payload.every(isCommand))
    return payload
  throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed rate-limit request')
}

export function parseResults(bytes: unknown, length: number): readonly Result[] {
  const payload = decodeBatch(bytes)
  if (Array.isArray(payload) && payload.length === length && payload.every(isResult)) return payload
  throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', 'malformed rate-limit reply')
}

/** Converts a counter from its previous owner to this process's clock. Returns null if it is malformed. */
export function parseCounter(value: unknown): OwnedCounter | null {
  if (!isCounter(value)) return null
  const { id, createdMs, scope } = value
  if (!isAmount(id) || !isSigned(createdMs) || typeof scope?.prefix !== 'string') return null
  const isVoid = isReset(value)
  const offsetMs = clock.nowMs - value.clock.nowMs
  // 0 means unset, and 1 is in the past.
  const convert = (ms: number): number =>
    ms === 0 || isVoid ? 0 : Math.min(Math.max(1, ms + offsetMs), Number.MAX_SAFE_INTEGER)
  return {
    id,
    hits: value.hits,
    endMs: convert(value.endMs),
    blockEndMs: convert(value.blockEndMs),
    buckets: value.buckets?.map(({ hits, endMs }) => ({ hits, endMs: convert(endMs) })) ?? null,
    isRegular: value.isRegular === true,
    createdMs: createdMs + offsetMs,
    scope,
    clock,
  }
}

function isSigned(value: unknown): boolean {
  return typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER
}

function isAmount(value: unknown): boolean {
  return typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER
}

function isCommand(value: unknown): value is Command {
  if (!Array.isArray(value)) return false
  const {
    0: key,
    1: operation,
    2: windowMs,
    3: limit,
    4: blockMs,
    5: amount = 0,
  } = value as unknown[]
  const isKey = typeof key === 'string' && key.length <= keyLengthMax
  return (
    isKey &&
    knownOperations.has(operation) &&
    isAmount(windowMs) &&
    isAmount(limit) &&
    isAmount(blockMs) &&
    isSigned(amount)
  )
}

function isResult(value: unknown): value is Result {
  return (
    typeof value === 'string' ||
    (Array.isArray(value) && value.length >= 4 && value.every(isSigned))
  )
}

function isBucket(value: unknown): boolean {
  const bucket = value as Partial<Bucket> | null
  return isSigned(bucket?.hits) && isAmount(bucket?.endMs)
}

function isCounter(value: unknown): value is OwnedCounter {
  if (!isBucket(value)) return false
  const { blockEndMs, buckets, clock: sender } = value as Partial<OwnedCounter>
  if (!isAmount(blockEndMs) || !isAmount(sender?.nowMs)) return false
  return (
    buckets === null ||
    (Array.isArray(buckets) && buckets.length <= bucketsMax && buckets.every(isBucket))
  )
}
