import type { ByteReader } from '@nodosum/kernel/internal'
import type { KeyPattern } from '../contracts/topic-key.ts'
import { startsWith } from '../wire/envelope.ts'
import { decodeKey, skipKey, type WireKey } from './topic-wire.ts'

/** Finds the entries whose patterns match a key, with one lookup per combination of wildcards in use. */
export class KeyIndex<Entry extends { readonly pattern: KeyPattern }> {
  /** By the bit mask of the given parts. A lone entry has no `Set`, which would double its memory. */
  readonly #tables = new Map<number, Map<string, Entry | Set<Entry>>>()

  get isEmpty(): boolean {
    return this.#tables.size === 0
  }

  add(entry: Entry): void {
    const mask = maskOf(entry.pattern)
    const text = textOf(entry.pattern, mask)
    const table = this.#tables.getOrInsertComputed(mask, () => new Map())
    const known = table.get(text)
    if (known instanceof Set) known.add(entry)
    else table.set(text, known === undefined ? entry : new Set([known, entry]))
  }

  delete(entry: Entry): void {
    const mask = maskOf(entry.pattern)
    const text = textOf(entry.pattern, mask)
    const table = this.#tables.get(mask)
    const known = table?.get(text)
    if (known instanceof Set ? known.delete(entry) && known.size === 0 : known === entry)
      table?.delete(text)
    if (table?.size === 0) this.#tables.delete(mask)
  }

  /** Returns a new array, so handlers may subscribe and unsubscribe during delivery. */
  match(values: readonly string[]): Entry[] {
    const matches: Entry[] = []
    for (const [mask, table] of this.#tables) collect(table.get(textOf(values, mask)), matches)
    return matches
  }

  all(): Entry[] {
    const entries: Entry[] = []
    for (const table of this.#tables.values())
      for (const found of table.values()) collect(found, entries)
    return entries
  }
}

function collect<Entry>(found: Entry | Set<Entry> | undefined, into: Entry[]): void {
  if (found instanceof Set) for (const entry of found) into.push(entry)
  else if (found !== undefined) into.push(found)
}

function maskOf(pattern: KeyPattern): number {
  return pattern.reduce((mask, value, index) => (value === null ? mask : mask | (1 << index)), 0)
}

/** Joins the selected parts. All but the last carry their length, so no character is special. */
function textOf(values: KeyPattern, mask: number): string {
  let text = ''
  for (let index = 0, rest = mask; rest !== 0; index++, rest >>= 1) {
    const value = values[index] as string
    if (rest === 1) text += value
    else if ((rest & 1) === 1) text += `${value.length}:${value}`
  }
  return text
}

const bucketCount = 256
const cachedBytesMax = 128

/** A key as received, and what its topic has derived from it. */
export interface CachedKey<Derived> {
  readonly key: WireKey
  derived: Derived | null
}

/**
 * Finds recent keys by their bytes. Decoding and matching a key is a sixth of the cost of receiving a small
 * message (benchmark `nodosum-publish`).
 */
export class KeyCache<Derived> {
  readonly #buckets = new Map<number, CachedKey<Derived> & { readonly bytes: readonly number[] }>()

  /** Consumes a key. Sets `reader.failed` if it is malformed. @param bytes the bytes that `reader` reads */
  read(reader: ByteReader, bytes: Uint8Array): CachedKey<Derived> {
    const start = reader.offset
    const frameEnd = start + reader.remaining
    skipKey(reader)
    const length = reader.offset - start
    const isCacheable = length <= cachedBytesMax && !reader.failed
    const bucket = isCacheable ? hashOf(bytes, start, length) & (bucketCount - 1) : -1
    const known = this.#buckets.get(bucket)
    if (known?.bytes.length === length && startsWith(bytes, start, known.bytes)) return known

    reader.reset(bytes, start, frameEnd)
    const entry = { key: decodeKey(reader), derived: null, bytes: [] as number[] }
    if (!isCacheable || reader.failed) return entry
    for (let at = 0; at < length; at++) entry.bytes.push(bytes[start + at] as number)
    this.#buckets.set(bucket, entry)
    return entry
  }

  clear(): void {
    if (this.#buckets.size > 0) this.#buckets.clear()
  }
}

function hashOf(bytes: Uint8Array, start: number, length: number): number {
  let hash = 0
  for (let at = start; at < start + length; at++) hash = (hash * 31 + (bytes[at] as number)) | 0
  return hash
}
