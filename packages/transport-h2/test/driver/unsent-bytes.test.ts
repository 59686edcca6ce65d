import { Duplex } from 'node:stream'
import type { ByteStream } from '@nodosum/transport'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ReadAhead } from '../../src/adapters/read-ahead.ts'
import { collect, pair, until } from '../nodes.ts'

const mebibyte = 2 ** 20

describe('a connection with many busy streams', () => {
  it('passes 8 MiB to HTTP/2, and then one frame per stream', async () => {
    const { dialer } = await pair({ closeTimeoutMs: 100 })
    const write = vi.spyOn(Duplex.prototype, 'write')
    onTestFinished(() => write.mockRestore())
    const chunk = Buffer.alloc(mebibyte / 4)
    const streams = Array.from({ length: 100 }, () => dialer.openStream())
    for (const stream of streams) stream.write(chunk)
    const passed = write.mock.calls.reduce((sum, [bytes]) => sum + bytes.length, 0)
    expect(passed).toBe(8 * mebibyte + 36 * 16_384)
  })

  it('serves a further stream while flow control blocks all the others', async () => {
    const { dialer, acceptor } = await pair({ streamWindowBytes: 65_536 })
    const accepted: ByteStream[] = []
    acceptor.onStream = (stream) => accepted.push(stream)
    const chunk = Buffer.alloc(mebibyte / 2, 7)
    const send = (): void => {
      const stream = dialer.openStream()
      stream.write(chunk)
      stream.end()
    }
    for (let count = 0; count < 100; count += 1) send()
    await until(
      'the unread streams have filled their windows',
      () => acceptor.stats().receivedBytes > 100 * 65_536,
    )
    send()
    await until('the further stream arrives', () => accepted.length === 101)
    expect((await collect(accepted.pop() as ByteStream)).equals(chunk)).toBe(true)
    const others = await Promise.all(accepted.map(collect))
    expect(others.every((bytes) => bytes.equals(chunk))).toBe(true)
  })
})

it('does not watch the socket for small writes that each finish', async () => {
  const { dialer, acceptor } = await pair()
  acceptor.onStream = (stream) => {
    stream.onData = (chunk) => void stream.write(chunk)
  }
  const stream = dialer.openStream()
  const check = vi.spyOn(ReadAhead.prototype, 'keepReading')
  onTestFinished(() => check.mockRestore())
  for (let call = 0; call < 2_000; call++) {
    const reply = Promise.withResolvers<unknown>()
    stream.onData = reply.resolve
    stream.write(Buffer.alloc(1_000))
    await reply.promise
  }
  // The pings check it too.
  expect(check.mock.calls.length).toBeLessThan(5)
})
