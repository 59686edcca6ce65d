import { ByteWriter } from '@nodosum/kernel'
import type { TextRanges } from '@nodosum/kernel/internal'
import { type ByteReader, shortText, utf8Decode, utf8Encode } from '@nodosum/kernel/internal'

/**
 * Messaging frame types. An unknown type with the top bit set makes the receiver end the session. The `Subject`
 * of a control frame is the frame that it refers to: varints for the lane number and the sequence number.
 */
export const messageFrame = {
  /** On a lane of kind `messages`; body: envelope. */
  message: 0x90,
  /** On a lane of kind `requests`; body: varint milliseconds left, envelope. */
  request: 0x91,
  /** Control frame; body: `Subject`, u8 encoding (0 bytes, 1 CBOR), payload. The reply to a request. */
  reply: 0x92,
  /** Control frame; body: `Subject`, failure. A request failed or was rejected. */
  failure: 0x93,
  /** Control frame; body: `Subject`. The handlers of all messages up to that one have started. */
  started: 0x94,
  /** Control frame; body: `Subject`, optional failure. One message's handler has finished. */
  handled: 0x95,
  /** Control frame; body: `Subject`, failure. One message was rejected before its handler started. */
  refused: 0x96,
  /**
   * Control frame; body: `Subject`, optional u8. The caller gave up on a request. 1 means that it cancelled, or that
   * another attempt won. A timeout sends no byte, also if it came as a signal.
   */
  cancel: 0x17,
  /** On a lane of kind `streams`; body: varint milliseconds left (0: no limit), varint items, varint bytes, envelope. */
  stream: 0x98,
  /** A stream item, on a lane of kind `streams`; body: varint call id, u8 encoding, payload. */
  item: 0x99,
  /** Ends a stream, on a lane of kind `streams`; body: varint call id, optional failure. */
  end: 0x9a,
  /** Grants credit, on a lane of kind `streams`; body: varints for call id, total items, total bytes. */
  more: 0x9b,
  /** The consumer cancels a stream, on a lane of kind `streams`; body: varint call id. */
  stop: 0x9c,
} as const

/** Bytes reserved for the envelope, so that messages, requests and replies have the same payload limit. */
export const envelopeBytesMax = 64

/** The bytes by which a durable message may exceed the size limit, for the header that each delivery adds. */
export const deliveryHeaderBytesMax = 768

/** The wire form of a handler error or a rejection. */
export interface Failure {
  /** A Nodosum error code, or empty for a handler error. */
  readonly code: string
  readonly name: string
  readonly message: string
  /** The `code` of the handler's error, the reason of a job's rejection, or empty. */
  readonly remoteCode: string
  /** The handler's error had `retryable: true`. */
  readonly retryable: boolean
  /** Milliseconds until the request may be retried; 0 if unknown. */
  readonly retryAfterMs: number
  /** The data of a declared error, the issues of a rejected payload, or the option that was the limit and its value. */
  readonly data?: { readonly bytes: Uint8Array; readonly cbor: boolean } | undefined
  /** The parts of `message` that logs hide. If absent, logs hide the keys in known wordings. */
  readonly privateRanges?: TextRanges
}

/** The name in a HANDLED failure that nobody awaits. Its message is the method, which the sender no longer knows. */
export const unawaitedName = 'NodosumUnawaited'

const textBytesMax = 4_096
const rangesBytesMax = 512

/** Maximum length of a failure message, in UTF-16 code units. */
const failureTextMax = 1_000

/** Returns the size of a declared error's message and code. Its data may use the rest of the frame. */
export function failureTextBytes({ message, remoteCode }: Failure): number {
  return utf8Encode(cut(message, failureTextMax) + cut(remoteCode, 64)).length
}

/** Copies a failure for a table, with no more text than a peer would get. */
export function shortFailure(failure: Failure): Failure {
  return {
    ...failure,
    name: shortText(failure.name, 64),
    message: shortText(failure.message, failureTextMax),
    remoteCode: shortText(failure.remoteCode, 64),
  }
}

/**
 * The flags that follow a failure's strings. `marked` says that the message has no private parts but those listed,
 * and `ranges` that their list follows: a line such as `private 4-9 20-31`, with UTF-16 offsets.
 */
const failureBit = { retryable: 0x01, data: 0x02, cbor: 0x04, marked: 0x08, ranges: 0x10 } as const

/** An overloaded node sends the same rejection many times, and encoding it costs more than a request. */
const bodies = new WeakMap<Failure, Uint8Array>()

/** Encodes the failure that follows the subject. */
export function failureBody(failure: Failure): Uint8Array {
  let body = bodies.get(failure)
  if (body === undefined) {
    const writer = new ByteWriter()
    writeFailure(writer, failure)
    body = writer.finish()
    if (failure.code === 'ERR_NODOSUM_OVERLOAD') bodies.set(failure, body)
  }
  return body
}

export function writeFailure(writer: ByteWriter, failure: Failure): void {
  writer.text(failure.code)
  writer.text(cut(failure.name, 64))
  writer.text(cut(failure.message, failureTextMax))
  writer.text(cut(failure.remoteCode, 64))
  const { data } = failure
  const dataBits = data === undefined ? 0 : failureBit.data | (data.cbor ? failureBit.cbor : 0)
  const line = rangesLine(failure)
  const markBits = line === null ? 0 : failureBit.marked | (line === '' ? 0 : failureBit.ranges)
  writer.u8((failure.retryable ? failureBit.retryable : 0) | dataBits | markBits)
  writer.varint(failure.retryAfterMs)
  if (data !== undefined) writer.bytes(data.bytes)
  if (line) writer.bytes(utf8Encode(line))
}

/** A receiver reads declared data and issues to the end of the frame, so the only data that this line may follow is a stack. */
function rangesLine({ privateRanges, data, code, name }: Failure): string | null {
  if (privateRanges === undefined) return null
  if (privateRanges.length === 0) return ''
  if (data !== undefined && (code !== '' || name === 'ContractError')) return null
  return `\nprivate ${privateRanges.map((range) => range.join('-')).join(' ')}`
}

function parseRanges(line: Uint8Array): TextRanges {
  const pairs = (utf8Decode(line.subarray(0, rangesBytesMax)) ?? '').matchAll(/ (\d+)-(\d+)/g)
  return Array.from(pairs, ([, start, end]) => [Number(start), Number(end)] as const)
}

/** Decodes the failure that follows the subject. Returns null if it is malformed. */
export function decodeFailure(reader: ByteReader): Failure | null {
  const texts = {
    code: reader.text(textBytesMax),
    name: reader.text(textBytesMax),
    message: reader.text(textBytesMax),
    remoteCode: reader.text(textBytesMax),
  }
  const bits = reader.u8()
  const retryAfterMs = reader.varint()
  const hasData = (bits & failureBit.data) !== 0
  const rest = reader.rest()
  const end = (bits & failureBit.ranges) === 0 ? rest.length : rest.lastIndexOf(0x0a)
  if (reader.failed || end < 0) return null
  const data = hasData
    ? { cbor: (bits & failureBit.cbor) !== 0, bytes: rest.subarray(0, end) }
    : undefined
  const failure = { ...texts, retryable: (bits & failureBit.retryable) !== 0, retryAfterMs, data }
  if ((bits & failureBit.marked) === 0) return failure
  return { ...failure, privateRanges: parseRanges(rest.subarray(end)) }
}

/** Truncates to `unitsMax` UTF-16 code units, without leaving a lone surrogate. */
function cut(text: string, unitsMax: number): string {
  const short = text.length <= unitsMax ? text : text.slice(0, unitsMax)
  return short.isWellFormed() ? short : short.toWellFormed()
}
