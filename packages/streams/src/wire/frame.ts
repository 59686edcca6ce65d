import { varintLength, writeVarint } from '@nodosum/kernel/internal'

/**
 * Frame v1, the unit on every byte stream:
 *
 *     u32 length (little-endian, of everything after it)
 *     u8 type (top bit: a receiver that does not know it must end the session)
 *     u8 flags
 *     varint stream (0: the control stream)
 *     varint sequence (counts from 1 on each stream of a session; 0: only about this connection)
 *     body
 */
export const frameLengthBytes = 4

/** Minimum frame size after the length prefix: one byte each for type, flags, stream and sequence. */
export const frameLengthMin = 4

/** Maximum header size: 4 + 1 + 1 and two varints of up to 8 bytes. */
export const frameHeaderBytesMax = 22

export const frameTypeOffset = 4

export const frameFlagsOffset = 5

/** Maximum body of one frame. Longer messages are fragmented. */
export const frameBodyBytesMax = 131_072

/** Maximum frame size after the length prefix: body, header and a fragmented message's length field. */
export const frameBytesMax: number = frameBodyBytesMax + 32

/** Types below 0x10 belong to the session layer, the rest to the layer above. */
export const frameType = {
  hello: 0x81,
  confirm: 0x82,
  reject: 0x83,
  open: 0x84,
  resume: 0x85,
  ack: 0x86,
  close: 0x89,
  refuse: 0x8a,
  question: 0x8b,
  answer: 0x8c,
  tunnel: 0x8d,
  goodbye: 0x07,
  /** Asks the dialer for another connection. */
  renew: 0x08,
  /** How long the ACK that follows was held back for a response. */
  held: 0x0d,
  /** A lane message that its sender has withdrawn before sending it. The receiver skips it. */
  withdrawn: 0x0e,
  /** Measurements of the connection, for choosing its transport. */
  path: 0x0f,
} as const

export const frameFlag = {
  /** The message continues in the next frame of the stream. */
  more: 0x01,
  /** The sender's buffer is full: acknowledge immediately. */
  acknowledgeNow: 0x02,
  /** The acknowledgement of this frame may travel with later data. */
  acknowledgeLater: 0x04,
} as const

export const firstUpperFrameType = 0x10

/** Whether a receiver that does not know this type has to end the session. */
export function mustUnderstand(type: number): boolean {
  return (type & 0x80) !== 0
}

/** Whether a frame type belongs to the session layer. Ignores the must-understand bit. */
export function isSessionFrame(type: number): boolean {
  return (type & 0x7f) < firstUpperFrameType
}

/** Returns the header size of a frame in bytes. */
export function frameHeaderLength(stream: number, sequence: number): number {
  return frameLengthBytes + 2 + varintLength(stream) + varintLength(sequence)
}

/** Writes a header at `offset` and returns where the body starts. */
export function writeFrameHeader(
  target: Uint8Array,
  offset: number,
  type: number,
  flags: number,
  stream: number,
  sequence: number,
  bodyLength: number,
): number {
  let at = offset + frameLengthBytes
  target[at] = type
  target[at + 1] = flags
  at = writeVarint(target, at + 2, stream)
  at = writeVarint(target, at, sequence)
  const length = at - offset - frameLengthBytes + bodyLength
  target[offset] = length & 0xff
  target[offset + 1] = (length >>> 8) & 0xff
  target[offset + 2] = (length >>> 16) & 0xff
  target[offset + 3] = length >>> 24
  return at
}

/** Encodes a connection-level frame: stream 0, sequence 0. */
export function connectionFrame(type: number, body: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(frameHeaderLength(0, 0) + body.length)
  const at = writeFrameHeader(bytes, 0, type, 0, 0, 0, body.length)
  bytes.set(body, at)
  return bytes
}

/** Returns the size of the frame at `offset`, including its length prefix. */
export function frameBytesAt(bytes: Uint8Array, offset: number): number {
  const length =
    (bytes[offset] as number) |
    ((bytes[offset + 1] as number) << 8) |
    ((bytes[offset + 2] as number) << 16) |
    ((bytes[offset + 3] as number) << 24)
  return frameLengthBytes + (length >>> 0)
}
