/** Control stream frames, 13 bytes each: type, stream id (64 bits) and code (32 bits), big-endian. */
import { readUint32, writeUint32 } from './close-message.ts'

/**
 * A control frame. `open` asks the dialer to open a stream; `reset` closes one in both directions.
 *
 * Only the dialer can open HTTP/2 streams, and both ends need an id before HTTP/2 has assigned one, so the ids
 * are our own. Resets do not use RST_STREAM, because Node gives some of its codes a meaning, and a server ends
 * the session after a burst of a thousand. Only the acceptor cancels an HTTP/2 stream; a dialer that does so is
 * disconnected.
 */
export interface ControlFrame {
  readonly kind: 'open' | 'reset'
  /** 0 to 2^53-1. */
  readonly stream: number
  /** 0 to 2^32-1; 0 for `open`. */
  readonly code: number
}

export const controlFrameBytes = 13
const openType = 1
const resetType = 2
const idHighMax = 2 ** 21

export function encodeControlFrame({ kind, stream, code }: ControlFrame): Uint8Array {
  const bytes = new Uint8Array(controlFrameBytes)
  bytes[0] = kind === 'open' ? openType : resetType
  writeUint32(bytes, 1, Math.floor(stream / 2 ** 32))
  writeUint32(bytes, 5, stream >>> 0)
  writeUint32(bytes, 9, code)
  return bytes
}

/** Splits chunks of the control stream into frames. */
export class ControlFrameDecoder {
  /** The bytes of an incomplete frame. */
  readonly #partial: Uint8Array = new Uint8Array(controlFrameBytes)
  #partialBytes = 0

  /**
   * Returns the frames that a chunk completes. Invalid input returns undefined and makes the decoder
   * unusable.
   */
  push(chunk: Uint8Array): readonly ControlFrame[] | undefined {
    const frames: ControlFrame[] = []
    let at = 0
    while (at < chunk.length) {
      const part = chunk.subarray(at, at + controlFrameBytes - this.#partialBytes)
      this.#partial.set(part, this.#partialBytes)
      this.#partialBytes += part.length
      at += part.length
      if (this.#partialBytes < controlFrameBytes) break
      this.#partialBytes = 0
      const frame = decodeFrame(this.#partial)
      if (frame === undefined) return undefined
      frames.push(frame)
    }
    return frames
  }
}

function decodeFrame(bytes: Uint8Array): ControlFrame | undefined {
  const type = bytes[0]
  const high = readUint32(bytes, 1)
  const code = readUint32(bytes, 9)
  if ((type !== openType && type !== resetType) || high >= idHighMax) return undefined
  if (type === openType && code !== 0) return undefined
  const stream = high * 2 ** 32 + readUint32(bytes, 5)
  return { kind: type === openType ? 'open' : 'reset', stream, code }
}
