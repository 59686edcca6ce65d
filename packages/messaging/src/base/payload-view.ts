import { Buffer } from 'node:buffer'

type ViewClass = new (memory: ArrayBufferLike, offset: number, length: number) => Buffer

/** The constructor behind `Buffer.prototype.subarray`. It must be a constant for V8 to inline the call. */
const BufferView = Reflect.get(Buffer, Symbol.species) as ViewClass

/** Larger buffers are not cached, because the cache would keep them alive. */
const memoryBytesMax = 262_144

let lastChunk: Uint8Array = Buffer.alloc(0)
let memory = lastChunk.buffer
let offset = 0

/**
 * Returns a Buffer view of a range in a chunk (a Buffer or plain Uint8Array). `subarray` makes a V8 runtime
 * call each time to get the backing store; this function makes only one per chunk.
 */
export function payloadView(chunk: Uint8Array, start: number, end: number): Buffer {
  if (chunk !== lastChunk) {
    if (chunk.buffer.byteLength > memoryBytesMax) {
      return new BufferView(chunk.buffer, chunk.byteOffset + start, end - start)
    }
    lastChunk = chunk
    memory = chunk.buffer
    offset = chunk.byteOffset
  }
  return new BufferView(memory, offset + start, end - start)
}
