import { ByteWriter, type NodeId } from '@nodosum/kernel'
import { type ByteReader, isNodeId } from '@nodosum/kernel/internal'
import { keyPartsMax } from '../contracts/definitions.ts'
import { keyPartLengthMax } from '../contracts/topic-key.ts'
import { methodBytesMax } from '../wire/envelope.ts'

/** Maximum number of topics that one node uses. */
export const topicsMax = 1_024

/** Two names and a slash. */
const topicIdLengthMax = 129

/** Takes the place of the key's part count in a notice that access rules withheld messages. */
export const deniedMarker = 0xff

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

/** Sets `reader.failed` if the key is malformed. */
export function decodeKey(reader: ByteReader): WireKey {
  const count = reader.u8()
  if (count > keyPartsMax) reader.fail()
  const key = { parts: [] as string[], values: [] as string[] }
  for (let index = 0; index < count && !reader.failed; index++) {
    key.parts.push(reader.text(methodBytesMax))
    key.values.push(reader.text(3 * keyPartLengthMax))
  }
  return key
}

export function skipKey(reader: ByteReader): void {
  for (let texts = 2 * reader.u8(); texts > 0; texts--) reader.skip(reader.varint())
}

/** A process that has ended, and the time until which it may have published. */
export type Departure = readonly [nodeId: NodeId, bootId: string, atMs: number]

/** A failed process that may still be publishing behind a partition. */
export type CutOff = readonly [nodeId: NodeId, bootId: string, sinceMs: number, isRefusing: boolean]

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
  /** Gossip does not pass these on either. */
  readonly cutOff: readonly CutOff[]
  /** The sender publishes no more, and the receiver has confirmed all its messages and gap notices. */
  readonly hasEnded: boolean
  /** False until the sender's first publish, which waits for the subscribers to learn of it. */
  readonly isPublisher: boolean
  /** The boot ids of lost processes that told the sender that they publish. */
  readonly witnessed: readonly string[]
  /** The sender understands the frames that route by key. */
  readonly takesFilters?: boolean
  /** In a reply: the sender knew of the request's lost processes at first hand, and relays them itself. */
  readonly knewAll?: boolean
  /** The sender only asks for the receiver's topics, and is not to be followed. */
  readonly isClient?: boolean
  /** In a reply to a client: those of `topics` on which the sender's access rules deny the client's messages. */
  readonly denied?: readonly string[]
}

export function isStatus(value: unknown): value is Status {
  const { bootId, version, topics, nowMs, skipped, present, departed, cutOff, hasEnded, denied } =
    (value ?? {}) as Record<string, unknown>
  return (
    isId(bootId) &&
    Number.isSafeInteger(version) &&
    isList(topics, isId) &&
    Number.isFinite(nowMs) &&
    isList(
      skipped,
      (entry) => Array.isArray(entry) && isId(entry[0]) && Number.isFinite(entry[1]),
    ) &&
    isList(departed, isProcessEntry) &&
    isList(cutOff, (entry) => isProcessEntry(entry) && typeof entry[3] === 'boolean') &&
    isList(present, isId) &&
    isList((value as Status).witnessed, isId) &&
    typeof (value as Status).isPublisher === 'boolean' &&
    (denied === undefined || isList(denied, isId)) &&
    typeof hasEnded === 'boolean'
  )
}

function isProcessEntry(entry: unknown): entry is unknown[] {
  return Array.isArray(entry) && isNodeId(entry[0]) && isId(entry[1]) && Number.isFinite(entry[2])
}

function isId(value: unknown): boolean {
  return typeof value === 'string' && value.length <= topicIdLengthMax
}

function isList(value: unknown, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= topicsMax && value.every(isItem)
}
