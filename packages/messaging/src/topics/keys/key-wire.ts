import { ByteWriter } from '@nodosum/kernel'
import type { ByteReader } from '@nodosum/kernel/internal'
import { topicsMax } from '../topic-wire.ts'
import { BloomFilter, isFilterSize } from './bloom-filter.ts'
import { labelsMax } from './key-hashes.ts'

/** The method name of a batch of stubs. No contract can declare it. */
export const stubsMethod = 'nodosum.stubs'

/** A fetch names a stub by one byte. */
export const stubsMax = 256

/** Takes the place of a message that the subscriber's filter did not match. */
export interface Stub {
  readonly ageMs: number
  readonly hashes: readonly number[]
}

export interface StubBatch {
  /** Increases across all lanes of the publisher. */
  readonly id: number
  readonly stubs: readonly Stub[]
}

/** What a subscriber wants of one contract. It also wants every message whose shape is not listed. */
export interface KeyFilter {
  readonly shapes: readonly number[]
  readonly hashes: BloomFilter
}

const writer = new ByteWriter()

export function encodeStubs({ id, stubs }: StubBatch): Uint8Array {
  writer.reset()
  writer.varint(id)
  for (const { ageMs, hashes } of stubs) {
    writer.varint(Math.floor(ageMs))
    writer.u8(hashes.length)
    for (const hash of hashes) writer.u32(hash >>> 0)
  }
  return writer.finish()
}

/** Returns null for a malformed batch. */
export function decodeStubs(reader: ByteReader): StubBatch | null {
  const id = reader.varint()
  const stubs: Stub[] = []
  while (reader.remaining > 0 && !reader.failed) {
    const ageMs = reader.varint()
    const count = reader.u8()
    if (count > 1 + labelsMax || stubs.length === stubsMax) return null
    stubs.push({ ageMs, hashes: readHashes(reader, count) })
  }
  return reader.failed ? null : { id, stubs }
}

export function encodeHashes(hashes: readonly number[]): Uint8Array {
  writer.reset()
  for (const hash of hashes) writer.u32(hash >>> 0)
  return writer.finish()
}

/** Returns null if the last hash is cut off. */
export function decodeHashes(reader: ByteReader): number[] | null {
  return reader.remaining % 4 === 0 ? readHashes(reader, reader.remaining / 4) : null
}

/** Returns null for a malformed filter. */
export function decodeFilter(reader: ByteReader, shapeCount: number): KeyFilter | null {
  if (shapeCount > topicsMax || !isFilterSize(reader.remaining - 4 * shapeCount)) return null
  const shapes = readHashes(reader, shapeCount)
  return { shapes, hashes: new BloomFilter(reader.copy(reader.remaining)) }
}

function readHashes(reader: ByteReader, count: number): number[] {
  const hashes: number[] = []
  for (let index = 0; index < count; index++) hashes.push(reader.u32() | 0)
  return hashes
}
