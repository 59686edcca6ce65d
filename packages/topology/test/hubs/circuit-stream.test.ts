import { describe, expect, it } from 'vitest'
import { CircuitStream } from '../../src/hubs/circuit-stream.ts'
import { frameType } from '../../src/wire/hub-records.ts'

function newStream(isOwn: boolean) {
  const circuit = { sent: [] as number[], heldBytes: 0, isForgotten: false }
  const stream = new CircuitStream(
    {
      send: (type) => void circuit.sent.push(type),
      hasRoom: () => true,
      hold: (bytes) => {
        circuit.heldBytes += bytes
      },
      forget: () => {
        circuit.isForgotten = true
      },
    },
    2,
    isOwn,
  )
  const events: unknown[] = []
  stream.onData = (chunk) => void events.push(...chunk)
  stream.onEnd = () => void events.push('end')
  stream.onReset = (code) => void events.push(`reset ${code}`)
  return { circuit, stream, events }
}

describe('a stream of a circuit', () => {
  it('holds its data and its end while it is paused', async () => {
    const { circuit, stream, events } = newStream(false)
    stream.pause()
    for (const chunk of [Uint8Array.of(1, 2), Uint8Array.of(3), null]) stream.received(chunk)
    expect([events, circuit.heldBytes]).toEqual([[], 3])
    stream.resume()
    await expect.poll(() => events).toEqual([1, 2, 3, 'end'])
    expect(circuit).toEqual({ sent: [], heldBytes: 0, isForgotten: false })
    stream.end()
    expect(circuit).toEqual({ sent: [frameType.end], heldBytes: 0, isForgotten: true })
  })

  it('that ends without data is opened first, and is forgotten when the peer ends too', () => {
    const { circuit, stream } = newStream(true)
    stream.end()
    stream.end()
    expect([stream.write(Uint8Array.of(1)), circuit.isForgotten]).toEqual([false, false])
    stream.received(null)
    expect([circuit.sent, circuit.isForgotten]).toEqual([[frameType.first, frameType.end], true])
  })

  it.each([
    [true, []],
    [false, [frameType.reset]],
  ])('sends a reset only if the peer knows it; unknown: %s', (isOwn, sent) => {
    const { circuit, stream } = newStream(isOwn)
    stream.reset(7)
    stream.reset(7)
    expect(circuit).toEqual({ sent, heldBytes: 0, isForgotten: true })
  })

  it('releases its unread data when the peer resets it', () => {
    const { circuit, stream, events } = newStream(false)
    stream.pause()
    stream.received(Uint8Array.of(1))
    stream.resetByPeer(7)
    stream.received(Uint8Array.of(2))
    expect([events, circuit]).toEqual([['reset 7'], { sent: [], heldBytes: 0, isForgotten: true }])
  })
})
