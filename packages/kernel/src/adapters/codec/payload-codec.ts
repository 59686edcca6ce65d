import { isBytes } from '../../core/any-realm.ts'
import { isNodosumError, NodosumError } from '../../core/nodosum-error.ts'
import { asBuffer } from './as-buffer.ts'
import { decodeCbor } from './cbor-decoder.ts'
import { encodeCbor } from './cbor-encoder.ts'
import type { PayloadLimits } from './payload-limits.ts'
import { checkPlain, PlainData } from './plain-data.ts'

/** A payload in wire form: raw bytes or CBOR. */
export interface EncodedPayload {
  readonly bytes: Uint8Array
  readonly cbor: boolean
}

/** A payload that the caller can no longer mutate, because its raw bytes were copied. */
class OwnedPayload implements EncodedPayload {
  readonly bytes: Uint8Array
  readonly cbor: boolean

  constructor({ bytes, cbor }: EncodedPayload) {
    // `Buffer.from` copies; `slice` would return a view.
    this.bytes = cbor ? bytes : Buffer.from(bytes)
    this.cbor = cbor
  }
}

/** Copies a payload if the caller could still mutate it. Use this before queuing or retrying it. */
export function toOwnedPayload(payload: EncodedPayload): EncodedPayload {
  return isOwnedPayload(payload) ? payload : new OwnedPayload(payload)
}

/** Whether a payload is safe from mutation by the caller. */
export function isOwnedPayload(payload: EncodedPayload): boolean {
  return payload.cbor || payload instanceof OwnedPayload
}

/** Rejects a view whose buffer was transferred, such as to a worker. Such a view cannot be copied. */
function checkAttached({ buffer }: Uint8Array, root: string): void {
  if (Reflect.get(buffer, 'detached') !== true) return
  const message = `${root} is a view of a detached ArrayBuffer: send it before you transfer it`
  throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message)
}

/** Encodes and decodes payloads within a node's limits. */
export class PayloadCodec {
  readonly #limits: PayloadLimits

  constructor(limits: PayloadLimits) {
    this.#limits = limits
  }

  /** @internal */
  get bytesMax(): number {
    return this.#limits.bytesMax
  }

  /** @internal Returns a codec with another size limit, and the same other limits. */
  withBytesMax(bytesMax: number): PayloadCodec {
    return new PayloadCodec({ ...this.#limits, bytesMax })
  }

  /**
   * Encodes a payload as CBOR. Raw bytes are passed through.
   *
   * @param root the name of the value in error messages: `payload` or `reply`
   * @throws `PAYLOAD_INVALID`, with the path inside the payload, for a cycle, an exceeded limit or a value
   * that would lose data. `MESSAGE_TOO_LARGE` if strings and bytes alone exceed the message size limit.
   */
  encode(payload: unknown, root = 'payload'): EncodedPayload {
    if (isBytes(payload)) {
      if (payload.length === 0) checkAttached(payload, root)
      return { bytes: payload, cbor: false }
    }
    if (payload instanceof OwnedPayload) return payload
    const plain = payload instanceof PlainData ? payload : checkPlain(payload, root, this.#limits)
    try {
      return { bytes: encodeCbor(plain), cbor: true }
    } catch (cause) {
      // For example, a getter can pass validation and then throw on its second call.
      const message = `${root} could not be encoded: send plain data`
      throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message, { cause })
    }
  }

  /**
   * Does the first half of `encode`, so that a schema can validate what the receiver will get. Pass the result
   * to `dataOf`, and then to `encode` without awaiting anything.
   */
  prepare(payload: unknown): unknown {
    if (
      typeof payload !== 'object' ||
      ArrayBuffer.isView(payload) ||
      payload instanceof OwnedPayload
    )
      return payload
    try {
      return checkPlain(payload, 'payload', this.#limits)
    } catch {
      // The schema's issues come first. If it has none, `encode` throws this error again.
      return payload
    }
  }

  /** @internal Like `prepare`, for what is left of a prepared payload without some of its fields. */
  preparePart(prepared: unknown, part: unknown): unknown {
    if (!(prepared instanceof PlainData) || prepared.needsExactEncoding) return this.prepare(part)
    return Object.assign(new PlainData(), { value: part })
  }

  /** Returns the plain data in a result of `prepare`. */
  dataOf(prepared: unknown): unknown {
    return prepared instanceof PlainData ? prepared.value : prepared
  }

  /** Whether `prepare` has replaced a class instance or a value with `toJSON`. */
  isConverted(prepared: unknown): boolean {
    return prepared instanceof PlainData && prepared.isConverted
  }

  /** @internal Returns the payload that `prepare` was given, if it has converted any part of it. */
  originalOf(prepared: unknown): unknown {
    return prepared instanceof PlainData ? prepared.original : undefined
  }

  /** Encodes an immutable snapshot of a payload. `encode` passes the result through unchanged. */
  take(payload: unknown, root: string): EncodedPayload {
    return new OwnedPayload(this.encode(payload, root))
  }

  /**
   * Decodes a payload. Binary values, at any depth, become Buffers that share memory with `bytes`.
   *
   * @throws `PAYLOAD_INVALID` if the bytes are not CBOR or exceed the limits
   */
  decode(bytes: Uint8Array, cbor: boolean): unknown {
    if (!cbor) return asBuffer(bytes)
    try {
      return decodeCbor(bytes, this.#limits)
    } catch (cause) {
      if (isNodosumError(cause)) throw cause
      // For example, assigning the key `toString` throws if `Object.prototype` is frozen.
      const message = 'the payload could not be decoded'
      throw new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message, { cause })
    }
  }
}
