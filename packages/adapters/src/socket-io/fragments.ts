/**
 * Splits a batch of records into topic messages, so that an event may exceed the node's message limit. Each
 * fragment starts with three u32: the batch's id, its length, and the fragment's offset. The next byte is 1
 * if the sender has more fragments queued.
 */
import { NodosumError } from 'nodosum'

const headerBytes = 13

/** Above 100 MiB, the most that a `ws` client accepts by default. */
export const batchBytesMax: number = 128 * 1024 * 1024

export function toFragment(
  batch: Buffer,
  id: number,
  offset: number,
  bytesMax: number,
  isLastBatch: boolean,
): Buffer {
  const body = batch.subarray(offset, offset + bytesMax)
  const fragment = Buffer.allocUnsafe(headerBytes + body.length)
  fragment.writeUInt32BE(id >>> 0, 0)
  fragment.writeUInt32BE(batch.length, 4)
  fragment.writeUInt32BE(offset, 8)
  fragment[12] = isLastBatch && offset + body.length === batch.length ? 0 : 1
  fragment.set(body, headerBytes)
  return fragment
}

/** Whether the sender had more fragments queued when it published this one. */
export function announcesMore(payload: unknown): boolean {
  return payload instanceof Uint8Array && payload[12] === 1
}

function isWholeBatch(payload: unknown): boolean {
  if (!(payload instanceof Uint8Array) || payload.length <= headerBytes) return false
  const batchBytes = new DataView(payload.buffer, payload.byteOffset).getUint32(4)
  return batchBytes === payload.length - headerBytes
}

/**
 * Whether a fragment may have labels. Every server needs the first and last of a run that announces more, to tell
 * whether the sender closed within it. It also needs each part of a split batch, because it may join the room
 * between two of them.
 *
 * @param followsMore whether the sender's previous fragment announced more
 */
export function maySkipServers(fragment: unknown, followsMore: boolean): boolean {
  return announcesMore(fragment) === followsMore && isWholeBatch(fragment)
}

/** Joins fragments. Holds at most one incomplete batch per sender. */
export class Reassembler {
  readonly #incomplete = new Map<string, { id: number; bytes: number; parts: Buffer[] }>()

  /** Returns the batch once it is complete. Discards one that lacks a fragment: the topic reports that gap. */
  add(from: string, payload: unknown): Buffer | null {
    if (!(payload instanceof Uint8Array) || payload.length <= headerBytes) throw malformed(from)
    const fragment = Buffer.from(payload.buffer, payload.byteOffset, payload.length)
    const id = fragment.readUInt32BE(0)
    const length = fragment.readUInt32BE(4)
    const offset = fragment.readUInt32BE(8)
    const body = fragment.subarray(headerBytes)
    if (length > batchBytesMax || offset + body.length > length) throw malformed(from)
    const batch = offset === 0 ? { id, bytes: 0, parts: [] } : this.#incomplete.get(from)
    this.forget(from)
    if (body.length === length) return body
    if (batch?.id !== id || batch.bytes !== offset) return null
    batch.parts.push(body)
    batch.bytes += body.length
    if (batch.bytes === length) return Buffer.concat(batch.parts)
    this.#incomplete.set(from, batch)
    return null
  }

  forget(from: string): void {
    this.#incomplete.delete(from)
  }
}

function malformed(from: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_DECODE_FAILED', `malformed Socket.IO message from "${from}"`)
}
