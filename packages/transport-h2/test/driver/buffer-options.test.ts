import { Duplex } from 'node:stream'
import { expect, it, onTestFinished, vi } from 'vitest'
import { StreamSocket } from '../../src/adapters/stream-network.ts'
import { createH2OverStreams } from '../../src/index.ts'
import { collect, first, pair, readIdentity, until } from '../nodes.ts'

it.each([
  [{ writeBufferBytes: 20_000 }, 300_000, 10_000],
  [{ coalesceBytes: 50_000 }, 1_000, 50_000],
])(
  'with %j, chunks of %i bytes reach HTTP/2 in writes of up to %i',
  async (options, chunkBytes, largest) => {
    const { dialer, acceptor } = await pair(options)
    const received = new Promise<Buffer>((resolve) => {
      acceptor.onStream = (stream) => resolve(collect(stream))
    })
    const write = vi.spyOn(Duplex.prototype, 'write')
    onTestFinished(() => write.mockRestore())
    const stream = dialer.openStream()
    for (let sent = 0; sent < 300_000; sent += chunkBytes) stream.write(Buffer.alloc(chunkBytes))
    stream.end()
    expect((await received).length).toBe(300_000)
    expect(Math.max(...write.mock.calls.map(([chunk]) => chunk.length))).toBe(largest)
  },
)

it('gives a relayed socket the high-water marks of relayedSocketBufferBytes', async () => {
  const write = vi.spyOn(StreamSocket.prototype, '_write')
  onTestFinished(() => write.mockRestore())
  const { dialer } = await pair()
  const relayed = createH2OverStreams({
    credentials: first,
    verifyPeer: readIdentity,
    resetError: () => new Error('reset'),
    options: { relayedSocketBufferBytes: 20_000 },
  })
  relayed.connect(dialer.openStream(), dialer.remote).catch(() => undefined)
  await until('TLS has written its greeting', () => write.mock.calls.length > 0)
  const socket = write.mock.contexts[0] as StreamSocket
  expect([socket.readableHighWaterMark, socket.writableHighWaterMark]).toEqual([20_000, 20_000])
  await relayed.close()
})
