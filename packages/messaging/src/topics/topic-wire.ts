import { type ByteReader, ByteWriter, isNodeId, type NodeId } from '@nodosum/kernel'
import { keyPartsMax } from '../contracts/definitions.ts'
import { methodBytesMax } from '../wire/envelope.ts'
import { keyPartLengthMax } from './topic-key.ts'

/** Maximum number of topics that one node uses. */
export const topicsMax = 1_024

/** Two names and a slash. */
const topicIdLengthMax = 129

/** Takes the place of the key's part count in a notice that access rules withheld messages. */
const deniedMarker = 0xff

export function topicId(contract: string, name: string): string {
  return `${contract}/${name}`
}

/** A key as published. Parts are named, because the receiver's contract may list others. */
export interface WireKey {
  readonly parts: readonly string[]
  readonly values: readonly string[]
}

const writer = new ByteWriter()

/** Encodes the bytes between a message's envelope bits and its payload. */
export function encodePrefix(headerBlock: Uint8Array, key: WireKey | 'denied'): Uint8Array {
  writer.reset()
  writer.bytes(headerBlock)
  if (key === 'denied') writer.u8(deniedMarker)
  else {
    writer.u8(key.parts.length)
    for (let index = 0; index < key.parts.length; index++) {
      writer.text(key.parts[index] as string)
      writer.text(key.values[index] as string)
    }
  }
  return writer.finish()
}

/**
 * Decodes the keys of one lane. Names, and often values, repeat those of the previous message, and reusing
 * them saves decoding them.
 */
export class KeyDecoder {
  #last: WireKey = { parts: [], values: [] }

  /** Sets `reader.failed` if the key is malformed. */
  decode(reader: ByteReader, bytes: Uint8Array): WireKey | 'denied' {
    const count = reader.u8()
    if (count === deniedMarker) return 'denied'
    if (count > keyPartsMax) reader.fail()
    let { parts, values } = this.#last
    if (count !== parts.length) parts = values = new Array<string>(count).fill('')
    for (let index = 0; index < count && !reader.failed; index++) {
      if (!skipText(reader, bytes, parts[index] as string))
        parts = parts.with(index, reader.text(methodBytesMax))
      if (!skipText(reader, bytes, values[index] as string))
        values = values.with(index, reader.text(3 * keyPartLengthMax))
    }
    if (parts !== this.#last.parts || values !== this.#last.values) this.#last = { parts, values }
    return this.#last
  }
}

/** Skips the next text if it equals a short ASCII string. */
function skipText(reader: ByteReader, bytes: Uint8Array, text: string): boolean {
  const { offset } = reader
  if (text.length >= 64 || bytes[offset] !== text.length) return false
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index)
    if (code > 127 || bytes[offset + 1 + index] !== code) return false
  }
  reader.skip(1 + text.length)
  return true
}

/** A process that has left or failed, and the time until which it may have published. */
export type Departure = readonly [nodeId: NodeId, bootId: string, atMs: number]

/** The request and the reply of the only exchange between nodes. Repeating or reordering it is harmless. */
export interface Status {
  readonly bootId: string
  /** Increases whenever `topics` changes. */
  readonly version: number
  /** The ids of the topics to which the sender subscribes. */
  readonly topics: readonly string[]
  /** The sender's monotonic clock. */
  readonly nowMs: number
  /** When the sender last published to a topic without knowing that the receiver subscribes. */
  readonly skipped: readonly (readonly [topic: string, atMs: number])[]
  /** The boot ids of the sender's peers, if the receiver is new: its member list may be incomplete. */
  readonly present: readonly string[]
  /** Recent departures. Gossip does not pass them to a node that never learned of the process. */
  readonly departed: readonly Departure[]
  /** The sender publishes no more, and the receiver has confirmed all its messages and gap notices. */
  readonly hasEnded: boolean
}

export function isStatus(value: unknown): value is Status {
  const { bootId, version, topics, nowMs, skipped, present, departed, hasEnded } = (value ??
    {}) as Record<string, unknown>
  return (
    isId(bootId) &&
    Number.isSafeInteger(version) &&
    isList(topics, isId) &&
    Number.isFinite(nowMs) &&
    isList(
      skipped,
      (entry) => Array.isArray(entry) && isId(entry[0]) && Number.isFinite(entry[1]),
    ) &&
    isList(
      departed,
      (entry) =>
        Array.isArray(entry) && isNodeId(entry[0]) && isId(entry[1]) && Number.isFinite(entry[2]),
    ) &&
    isList(present, isId) &&
    typeof hasEnded === 'boolean'
  )
}

function isId(value: unknown): boolean {
  return typeof value === 'string' && value.length <= topicIdLengthMax
}

function isList(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= topicsMax && value.every(isItem)
}
