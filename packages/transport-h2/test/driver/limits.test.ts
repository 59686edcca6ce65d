import { describe, expect, it } from 'vitest'
import { closers, codeOf, first, listen, start, until } from '../nodes.ts'
import { dialHttp2, openTcp } from '../raw-peer.ts'

describe('the accept limits', () => {
  it('bound half-open connections, and those that stay silent expire', async () => {
    const options = { halfOpenMax: 3, connectTimeoutMs: 500 }
    const node = await listen({ options })
    for (let index = 0; index < 5; index += 1) {
      const socket = openTcp(node.address)
      closers.push(() => socket.destroy())
    }
    await until('two were refused', () => node.counters().refusedHalfOpenLimit === 2)
    expect(node.transport.snapshot().connections).toHaveLength(3)
    await until('all expired', () => node.transport.snapshot().connections.length === 0)
    expect(node.counters().handshakeTimeouts).toBe(3)
    await start().connect(node.address)
  })

  it('bound half-open connections of one source', async () => {
    const node = await listen({ options: { halfOpenPerSourceMax: 2 } })
    for (let index = 0; index < 3; index += 1) {
      const socket = openTcp(node.address)
      closers.push(() => socket.destroy())
    }
    await until('one was refused', () => node.counters().refusedSourceLimit === 1)
  })

  it('bound the connections of one source, and a closed one frees a slot', async () => {
    const node = await listen({ options: { connectionsPerSourceMax: 2 } })
    const dialer = start()
    const connection = await dialer.connect(node.address)
    await dialer.connect(node.address)
    expect(await codeOf(dialer.connect(node.address))).toBe('ERR_NODOSUM_CONNECTION_LOST')
    expect(node.counters().refusedSourceLimit).toBe(1)
    await connection.close()
    await until('a slot is free', () => node.transport.snapshot().connections.length === 1)
    await dialer.connect(node.address)
  })

  it('bound the rate of handshakes', async () => {
    const node = await listen({ options: { acceptsPerSecond: 1, acceptBurst: 2 } })
    const dialer = start()
    await dialer.connect(node.address)
    await dialer.connect(node.address)
    expect(await codeOf(dialer.connect(node.address))).toBe('ERR_NODOSUM_CONNECTION_LOST')
    expect(node.counters().refusedAcceptRate).toBe(1)
  })

  it('admit a ninth handshake while the event loop lags', async () => {
    const node = await listen({ options: { connectTimeoutMs: 60_000 } })
    const dialer = start()
    for (let index = 0; index < 8; index += 1) {
      const socket = openTcp(node.address)
      closers.push(() => socket.destroy())
    }
    await until('all are in progress', () => node.counters().accepted === 8)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_100)
    await expect(dialer.connect(node.address)).resolves.toMatchObject({ kind: 'h2' })
  })

  it('reject a client before any TLS handshake', async () => {
    const node = await listen({ options: { connectionsMax: 1 } })
    const dialer = start()
    await dialer.connect(node.address)
    const socket = openTcp(node.address)
    const received: Buffer[] = []
    socket.on('data', (chunk: Buffer) => received.push(chunk))
    await until('it is reset', () => socket.destroyed)
    expect(received).toEqual([])
    expect(node.counters().refusedConnectionLimit).toBe(1)
  })
})

describe('the window of a connection', () => {
  it('equals connectionWindowBytes', async () => {
    const node = await listen({ options: { connectionWindowBytes: 1_000_000 } })
    const session = await dialHttp2(node.address, first)
    closers.push(() => session.destroy())
    await until('it is told', () => session.state.remoteWindowSize === 1_000_000)
  })
})
