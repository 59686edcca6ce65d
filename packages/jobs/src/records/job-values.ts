/** Converts results, progress, steps and the payloads of schedules to and from the text that a store keeps. */
import { NodosumError } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'

/** As text, a result and its job's progress must fit in a control message of any node. */
export const valueBytesMax = 131_072
export const progressBytesMax = 8_192

/** @param what names the value in errors @throws `PAYLOAD_INVALID`, `MESSAGE_TOO_LARGE` */
export function encodeValue(
  codec: PayloadCodec,
  value: unknown,
  what: string,
  bytesMax: number = valueBytesMax,
): string {
  const { bytes, cbor } = codec.encode(value, what)
  if (bytes.length <= bytesMax) return (cbor ? 'c' : 'b') + Buffer.from(bytes).toString('base64')
  const message = `${what} has ${bytes.length} bytes, over the limit of ${bytesMax}: store the data elsewhere, and pass its key`
  const details = { bytes: bytes.length, bytesMax }
  throw new NodosumError('ERR_NODOSUM_MESSAGE_TOO_LARGE', message, { details })
}

export function bytesOf(text: string): Uint8Array {
  return Buffer.from(text.slice(1), 'base64')
}

export function decodeValue(codec: PayloadCodec, text: string): unknown {
  return codec.decode(bytesOf(text), text[0] === 'c')
}
