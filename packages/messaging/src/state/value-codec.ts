/** The wire form of a value. Its limits are fixed, so that a value which one node has accepted fits on every other. */
import { isNodosumError } from '@nodosum/kernel'
import { type EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import { flatten, surveyOf, unflatten, valueLimits } from './values.ts'

/** Precedes a flattened value. No CBOR starts with it, so a node that cannot rebuild the value loads it. */
const flatMark = 0xff

const codec = new PayloadCodec({ ...valueLimits, isFixed: true })
const tooLarge = `a value exceeds ${valueLimits.bytesMax / 2 ** 20} MiB`
const notPlain = `a value is not a valid payload, or has over ${valueLimits.itemsMax} parts: use plain objects, arrays, maps and sets`

/** Returns the encoded value, or the reason why it cannot be sent. */
export function encodeValue(value: unknown): EncodedPayload | string {
  try {
    const isFlat = surveyOf(value).hasMapsOrSets
    const prepared = codec.prepare(isFlat ? flatten(value) : value)
    // The next owner's handlers would get a class instance without its methods.
    if (codec.isConverted(prepared)) return notPlain
    const { bytes, cbor } = codec.take(prepared, 'value')
    if (bytes.length + Number(isFlat) > valueLimits.bytesMax) return tooLarge
    return { bytes: isFlat ? Buffer.concat([Uint8Array.of(flatMark), bytes]) : bytes, cbor }
  } catch (error) {
    return isNodosumError(error, 'ERR_NODOSUM_MESSAGE_TOO_LARGE') ? tooLarge : notPlain
  }
}

/** @throws `PAYLOAD_INVALID` */
export function decodeValue({ bytes, cbor }: EncodedPayload): unknown {
  const isFlat = cbor && bytes[0] === flatMark
  // Copied, because binary values would otherwise retain the whole page.
  const decoded = codec.decode(new Uint8Array(isFlat ? bytes.subarray(1) : bytes), cbor)
  return isFlat ? unflatten(decoded) : decoded
}
