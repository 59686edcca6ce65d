/**
 * Encodes values as Socket.IO does, as JSON with binary attachments. The node's own codec would reject class
 * instances, `constructor` keys and long arrays.
 *
 * A record is the byte length of the JSON (u32), that of the binary part (u32), and both parts. A binary part
 * starts with a random marker, and the JSON has the string `<marker><start>:<end>` for each attachment. Clients
 * cannot guess the marker, so their data is never mistaken for an attachment.
 */
import { randomUUID } from 'node:crypto'
import { types } from 'node:util'

const headerBytes = 8
const markerBytes = 36

/** @throws for values that Socket.IO rejects too, such as cycles and bigints */
export function encodeRecord(value: object): Buffer {
  if (!hasBinary(value)) return toRecord(JSON.stringify(value), [], 0)
  const marker = randomUUID()
  const parts: Uint8Array[] = [Buffer.from(marker)]
  let end = markerBytes
  const replaced = replaceBinary(value, (bytes) => {
    parts.push(bytes)
    end += bytes.length
    return `${marker}${end - bytes.length}:${end}`
  })
  return toRecord(JSON.stringify(replaced), parts, end)
}

/** @param isIrrelevant tells from a record's JSON that it need not be parsed */
export function* decodeRecords(
  batch: Buffer,
  isIrrelevant: (json: string) => boolean,
): Generator<unknown> {
  for (let start = 0; start < batch.length;) {
    const jsonEnd = start + headerBytes + batch.readUInt32BE(start)
    const end = jsonEnd + batch.readUInt32BE(start + 4)
    const json = batch.toString('utf8', start + headerBytes, jsonEnd)
    if (!isIrrelevant(json))
      yield end === jsonEnd ? JSON.parse(json) : parseWithBinary(json, batch.subarray(jsonEnd, end))
    start = end
  }
}

function toRecord(json: string, parts: readonly Uint8Array[], binaryBytes: number): Buffer {
  const jsonBytes = Buffer.byteLength(json)
  const record = Buffer.allocUnsafe(headerBytes + jsonBytes + binaryBytes)
  record.writeUInt32BE(jsonBytes, 0)
  record.writeUInt32BE(binaryBytes, 4)
  let offset = headerBytes + record.write(json, headerBytes)
  for (const part of parts) {
    record.set(part, offset)
    offset += part.length
  }
  return record
}

function parseWithBinary(json: string, binary: Buffer): unknown {
  const marker = binary.toString('latin1', 0, markerBytes)
  return JSON.parse(json, (_, value: unknown) => {
    if (typeof value !== 'string' || !value.startsWith(marker)) return value
    const [start, end] = value.slice(markerBytes).split(':').map(Number)
    // Copied, so that a slow client does not retain the whole batch.
    return Buffer.from(binary.subarray(start, end))
  })
}

function hasBinary(value: unknown, isConverted = false): boolean {
  if (typeof value !== 'object' || value === null) return false
  if (Array.isArray(value)) return value.some((item) => hasBinary(item))
  // The check for an ArrayBuffer is a native call.
  if (value.constructor !== Object && (ArrayBuffer.isView(value) || types.isArrayBuffer(value)))
    return true
  if (!isConverted && hasToJson(value)) return hasBinary(value.toJSON(), true)
  return hasBinary(Object.values(value))
}

/** A replacer of `JSON.stringify` would see each Buffer only after `toJSON` has made it an array of numbers. */
function replaceBinary(
  value: unknown,
  attach: (bytes: Uint8Array) => string,
  isConverted = false,
): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((item) => replaceBinary(item, attach))
  if (types.isArrayBuffer(value)) return attach(new Uint8Array(value))
  if (ArrayBuffer.isView(value)) {
    return attach(new Uint8Array(value.buffer, value.byteOffset, value.byteLength))
  }
  if (!isConverted && hasToJson(value)) return replaceBinary(value.toJSON(), attach, true)
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, replaceBinary(item, attach)]),
  )
}

function hasToJson(value: object): value is { toJSON(): unknown } {
  return typeof (value as { toJSON?: unknown }).toJSON === 'function'
}
