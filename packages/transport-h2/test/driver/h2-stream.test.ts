import { PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { H2Stream, type StreamOwner } from '../../src/driver/h2-stream.ts'

const owner: StreamOwner = {
  streamBufferBytes: 1_024,
  streamBufferBytesMax: 4_096,
  writeBufferBytes: 131_072,
  coalesceBytes: 16_384,
  acceptsWrites: true,
  deliver: (callback, value) => callback(value),
  isCongested: false,
  countUnsent: () => {},
  start: () => {},
  sendReset: () => {},
  progressed: () => {},
  cutOff: () => false,
  forget: () => {},
  orphaned: () => {},
}

/** A paused stream that holds the first byte itself, while its engine buffers the other two. */
async function pausedStream(): Promise<{
  stream: H2Stream
  engine: PassThrough
  received: number[]
}> {
  const engine = Object.assign(new PassThrough(), { rstCode: 0, close: () => {} })
  const stream = new H2Stream(0, owner)
  const received: number[] = []
  stream.onData = (chunk) => received.push(...chunk)
  stream.pause()
  stream.attach(engine)
  for (const byte of [1, 2, 3]) engine.write(Uint8Array.of(byte))
  await nextTurn()
  return { stream, engine, received }
}

describe('draining a stream that has just resumed', () => {
  it('delivers each byte once', async () => {
    const { stream, received } = await pausedStream()
    stream.resume()
    stream.drain()
    expect(received).toEqual([1, 2, 3])
  })

  it('delivers the buffered bytes of an HTTP/2 stream that has already closed', async () => {
    const { stream, engine, received } = await pausedStream()
    engine.destroy()
    await nextTurn()
    stream.resume()
    stream.drain()
    expect(received).toEqual([1, 2, 3])
  })
})
