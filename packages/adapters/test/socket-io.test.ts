/** Real Socket.IO servers and clients. Only the network between the nodes is simulated. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import { contract, type Gap, type Node, topic } from 'nodosum'
import { createTestCluster, type TestCluster, type TestNodeOptions } from 'nodosum/testing'
import { Server, type Socket } from 'socket.io'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createAdapter } from '../src/socket-io.ts'
import { connect, range } from './socket-io-client.ts'

const timeoutMs = 60_000

/** Virtual time advances in the background, because the tests also wait for real sockets. */
async function startCluster(options?: TestNodeOptions): Promise<TestCluster> {
  const cluster = await createTestCluster({ nodes: ['a', 'b', 'c', 'd'], time: 'virtual', options })
  const finished = new AbortController()
  const advancing = (async () => {
    while (!finished.signal.aborted) await Promise.all([cluster.advance(50), setTimeout(1)])
  })()
  onTestFinished(async () => {
    finished.abort()
    await advancing
    await cluster.close()
  })
  return cluster
}

function createIo(node: Node, name?: string) {
  const gaps: Gap[] = []
  const errors: string[] = []
  const adapter = createAdapter(node, {
    name,
    onGap: (gap) => gaps.push(gap),
    onError: (error) => errors.push(String(error)),
  })
  const server = createServer()
  const io = new Server(server, { adapter, cleanupEmptyChildNamespaces: true })
  onTestFinished(() => io.close())
  const welcome = (socket: Socket): void => {
    socket.data.name = socket.handshake.auth.name
    void socket.join(socket.handshake.auth.room)
  }
  io.on('connection', welcome)
  io.of(/^\/team-/).on('connection', welcome)
  io.on('id', (acknowledge) => acknowledge(node.id))
  return { node, io, server, adapter, gaps, errors }
}

async function listen(node: Node, name?: string) {
  const created = createIo(node, name)
  await created.adapter.ready
  await once(created.server.listen(0, '127.0.0.1'), 'listening')
  return { ...created, url: `http://127.0.0.1:${(created.server.address() as AddressInfo).port}` }
}

/** Node `d` runs no Socket.IO server. */
async function startChat(options?: TestNodeOptions) {
  const cluster = await startCluster(options)
  const [a, b, c] = await Promise.all([
    listen(cluster.node('a')),
    listen(cluster.node('b')),
    listen(cluster.node('c')),
  ])
  const [ann, bob, cy] = await Promise.all([
    connect(a.url, 'ann'),
    connect(b.url, 'bob'),
    connect(c.url, 'cy', 'attic'),
  ])
  return { cluster, a, b, c, ann, bob, cy }
}

type Audience = Pick<Server, 'timeout'>

async function names(audience: Audience): Promise<string[]> {
  const sockets = await audience.timeout(timeoutMs).fetchSockets()
  return sockets.map(({ data }) => String(data.name)).sort()
}

/** Also a barrier: the clients have received all earlier events of this server. */
async function who(audience: Audience): Promise<string[]> {
  return (await audience.timeout(timeoutMs).emitWithAck('who')).sort()
}

describe('events', () => {
  it('reach the selected clients once and in order', async () => {
    const { a, ann, bob, cy } = await startChat()
    a.io.to('lobby').emit('event', 'lobby')
    a.io.sockets.sockets.get(ann.id)?.emit('event', 'direct')
    a.io.except('lobby').emit('event', 'others')
    a.io.to([cy.id, 'attic']).emit('event', 'cy')
    a.io.local.emit('event', 'local')
    for (const index of range(1_000)) a.io.emit('event', index)
    expect(await who(a.io)).toEqual(['ann', 'bob', 'cy'])
    expect(ann.events).toEqual(['lobby', 'direct', 'local', ...range(1_000)])
    expect(bob.events).toEqual(['lobby', ...range(1_000)])
    expect(cy.events).toEqual(['others', 'cy', ...range(1_000)])
    expect(await who(a.io.local)).toEqual(['ann'])
    expect(await who(a.io.to('empty'))).toEqual([])
  })

  it('look the same to local and remote clients', async () => {
    const { a, ann, bob } = await startChat()
    class Point {
      x = 1
    }
    const plain = [
      new Point(),
      { secret: 1, toJSON: () => ({ shown: new Date(0) }) },
      JSON.parse('{"constructor":1,"prototype":2,"__proto__":{"x":3}}'),
      [undefined, Number.NaN, new Map(), () => 1, { none: undefined }, 'é😀\ud800'],
    ]
    const binary = [
      Buffer.alloc(0),
      new Uint16Array([1, 2, 3]).subarray(1),
      new Uint8Array([4]).buffer,
      { toJSON: () => ({ file: Buffer.from('tea') }) },
    ]
    const payloads = [...plain, ...binary, { plain, binary }]
    for (const payload of payloads) a.io.emit('event', payload)
    await who(a.io)
    expect(bob.events).toHaveLength(payloads.length)
    expect(bob.events).toEqual(ann.events)
  })

  it('may exceed the limits of messages and send buffers', async () => {
    const { a, bob } = await startChat()
    const file = randomBytes(24_000_000)
    a.io.to(bob.id).emit('event', file)
    a.io.to(bob.id).emit('event', range(300_000))
    await who(a.io)
    expect(file.equals(bob.events[0] as Buffer)).toBe(true)
    expect(String(bob.events[1]) === String(range(300_000))).toBe(true)
  })

  it('fit a lowered message limit', async () => {
    const { a, bob } = await startChat({ layers: { streams: { messageBytesMax: 8_192 } } })
    for (const index of range(1_000)) a.io.emit('event', index)
    await who(a.io)
    expect(bob.events).toEqual(range(1_000))
  })

  it('are encoded inside emit', async () => {
    const { a, bob } = await startChat()
    const bytes = Buffer.from('tea')
    a.io.emit('event', bytes)
    bytes.fill(0)
    expect(() => a.io.emit('event', 1n)).toThrow('BigInt')
    await who(a.io)
    expect(bob.events).toEqual([Buffer.from('tea')])
  })

  it('stay within their namespace and server name', async () => {
    const { a, b, bob } = await startChat()
    const dee = await connect(`${b.url}/team-1`, 'dee')
    const eve = await connect((await listen(b.node, 'other')).url, 'eve')
    const team = a.io.of('/team-1')
    team.emit('event', 'team')
    a.io.emit('event', 'main')
    expect(await names(team)).toEqual(['dee'])
    expect(await who(team)).toEqual(['dee'])
    expect(await who(a.io)).toEqual(['ann', 'bob', 'cy'])
    expect([dee.events, bob.events, eve.events]).toEqual([['team'], ['main'], []])
    team.disconnectSockets()
    expect(await team.serverSideEmitWithAck('id')).toEqual([])
    await connect(`${b.url}/team-1`, 'fay')
    expect(await who(team)).toEqual(['fay'])
  })
})

describe('requests', () => {
  it('move, list and disconnect remote sockets, in call order', async () => {
    const { a, bob, cy } = await startChat()
    a.io.socketsJoin('vip')
    a.io.in(bob.id).socketsLeave('vip')
    expect(await names(a.io.in('vip'))).toEqual(['ann', 'cy'])
    expect(await names(a.io.local)).toEqual(['ann'])
    expect(await a.io.sockets.adapter.sockets(new Set(['attic']))).toEqual(new Set([cy.id]))
    const [remote] = await a.io.in('attic').timeout(timeoutMs).fetchSockets()
    expect(remote?.rooms).toEqual(new Set([cy.id, 'attic', 'vip']))
    expect(await remote?.timeout(timeoutMs).emitWithAck('who')).toBe('cy')
    a.io.in('vip').disconnectSockets(true)
    expect(await names(a.io)).toEqual(['bob'])
    await expect.poll(() => cy.socket.connected).toBe(false)
  })

  it('reach other servers, and a listener that throws affects only its event', async () => {
    const { a, b } = await startChat()
    const notes: unknown[] = []
    b.io.on('note', (...args) => notes.push(args))
    b.io.on('break', () => {
      throw new Error('broken listener')
    })
    const broken = a.io.serverSideEmitWithAck('break')
    a.io.serverSideEmit('note', 1, Buffer.from('tea'))
    await expect(broken).rejects.toThrow('"b" failed: broken listener')
    expect(new Set(await a.io.serverSideEmitWithAck('id'))).toEqual(new Set(['b', 'c']))
    expect(notes).toEqual([[1, Buffer.from('tea')]])
    expect(b.errors).toEqual(['Error: broken listener'])
  })

  it('name the node whose socket.data cannot be encoded', async () => {
    const { a, b } = await startChat()
    for (const { data } of b.io.sockets.sockets.values()) data.self = data
    await expect(names(a.io)).rejects.toThrow('"b" failed: cannot encode socket.data')
  })

  it('time out for a silent client, and leave no callback behind', async () => {
    const { a, b, bob } = await startChat()
    await expect(a.io.to(bob.id).timeout(50).emitWithAck('event', 1)).rejects.toThrow('timed out')
    await expect.poll(() => bob.events).toEqual([1])
    await expect
      .poll(() => Reflect.get(b.io.sockets.sockets.get(bob.id) ?? {}, 'acks').size)
      .toBe(0)
    expect(a.errors).toEqual([])
  })

  it('work to and from a draining node', async () => {
    const { a, b } = await startChat()
    await b.node.drain()
    expect(await names(a.io)).toEqual(['ann', 'bob', 'cy'])
    expect(await who(b.io)).toEqual(['ann', 'bob', 'cy'])
  })

  it('end when a node is cut off, and both sides learn of the gap', async () => {
    const { cluster, a, c } = await startChat()
    cluster.partition(['a', 'b', 'd'], ['c'])
    expect(await Promise.all([names(a.io), who(a.io)])).toEqual([
      ['ann', 'bob'],
      ['ann', 'bob'],
    ])
    cluster.heal()
    await expect.poll(() => a.io.sockets.adapter.serverCount(), { timeout: timeoutMs }).toBe(3)
    expect(await who(a.io)).toEqual(['ann', 'bob', 'cy'])
    await expect.poll(() => a.gaps.length > 0 && c.gaps.length > 0).toBe(true)
  })
})

describe('start and shutdown', () => {
  it('a server can emit and fetch as soon as its node has started', async () => {
    const { cluster, bob } = await startChat()
    await cluster.kill('d')
    const { io } = createIo(await cluster.restart('d'))
    io.emit('event', 'early')
    const all = ['ann', 'bob', 'cy']
    expect(await Promise.all([names(io), who(io)])).toEqual([all, all])
    expect(bob.events).toEqual(['early'])
  })

  it('a closed server still emits, delays no request, and can be replaced', async () => {
    const { a, b, ann } = await startChat()
    await b.io.close()
    b.io.emit('event', 'bye')
    expect(await names(a.io)).toEqual(['ann', 'cy'])
    await connect((await listen(b.node)).url, 'dee')
    expect(await who(a.io)).toEqual(['ann', 'cy', 'dee'])
    expect(ann.events).toEqual(['bye'])
  })

  it.each([
    ['many events', range(1_000).map(() => 'x'.repeat(1_000))],
    ['one large event', ['x'.repeat(1_000_000)]],
  ])(
    'a node that closes with %s queued causes a gap, unless io closes first',
    async (_, events) => {
      const { a, b, c, ann } = await startChat()
      for (const event of events) b.io.to(ann.id).emit('event', event)
      await b.io.close()
      await b.node.close()
      await who(c.io)
      expect(ann.events).toHaveLength(events.length)
      for (const event of events) c.io.to(ann.id).emit('event', event)
      await c.node.close()
      await expect.poll(() => a.gaps).toEqual([{ reason: 'missed', nodes: ['c'] }])
    },
  )

  it('events just before node.close() arrive, and later ones are reported', async () => {
    const { a, b, ann, bob } = await startChat()
    for (const index of range(3)) b.io.emit('event', index)
    await b.node.close()
    b.io.emit('event', 3)
    await expect.poll(() => b.errors).toEqual([expect.stringContaining('SHUT_DOWN')])
    await expect(names(b.io)).rejects.toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
    await expect(b.io.timeout(200).emitWithAck('who')).rejects.toThrow('timed out')
    expect(await who(a.io)).toEqual(['ann', 'cy'])
    await expect.poll(() => [ann.events, bob.events]).toEqual([range(3), range(4)])
    expect(a.gaps).toEqual([])
  })
})

describe('failures', () => {
  it('an event beyond the queue limit is reported on both sides, and later ones arrive', async () => {
    const { a, b, bob } = await startChat()
    a.io.to(bob.id).emit('event', Buffer.alloc(128 * 1024 * 1024))
    await expect.poll(() => b.gaps).toEqual([{ reason: 'missed', nodes: ['a'] }])
    a.io.emit('event', 'next')
    await who(a.io)
    expect(a.errors).toEqual([expect.stringContaining('MESSAGE_TOO_LARGE')])
    expect(bob.events).toEqual(['next'])
  })

  it('a paused node misses events, reports that, and never delivers part of one', async () => {
    const { cluster, a, c, bob, cy } = await startChat()
    const file = randomBytes(24_000_000)
    cluster.pause('c')
    a.io.emit('event', file)
    expect(await who(a.io)).toEqual(['ann', 'bob'])
    expect(file.equals(bob.events[0] as Buffer)).toBe(true)
    cluster.resume('c')
    await expect.poll(() => a.io.sockets.adapter.serverCount(), { timeout: timeoutMs }).toBe(3)
    await expect.poll(() => c.gaps).not.toEqual([])
    a.io.emit('event', 'x'.repeat(100_000))
    await who(a.io)
    expect(cy.events.map((event) => (event as string).length)).toEqual([100_000])
    expect(c.errors).toEqual([])
  })

  it('an onError that emits does not block the process', async () => {
    const node = (await startCluster()).node('a')
    const io = new Server()
    const onError = vi.fn().mockImplementationOnce(() => io.emit('event', 'sorry'))
    const adapter = createAdapter(node, { onError })
    io.adapter(adapter)
    await adapter.ready
    await node.close()
    io.emit('event', 'late')
    await io.sockets.adapter.close()
    expect(onError).toHaveBeenCalledTimes(1)
    await expect.poll(() => onError).toHaveBeenCalledTimes(2)
  })

  it('become process warnings without listeners', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    const cluster = await startCluster()
    await createAdapter(cluster.node('a')).ready
    const { events } = contract('socket-io', { events: topic({ key: ['to'] }) })
    await cluster.node('b').publish(events, { to: '' }, 'another use of this name')
    await expect.poll(() => String(warn.mock.calls)).toContain('malformed Socket.IO message')
    await cluster.kill('b')
    await expect
      .poll(() => String(warn.mock.calls), { timeout: timeoutMs })
      .toContain('may have missed events')
  })

  it('of configuration throw', async () => {
    const { node } = await listen((await startCluster()).node('a'))
    expect(() => createAdapter(Promise.resolve(node) as never)).toThrow('await createNode')
    expect(() => createAdapter(node, { key: 'x' } as never)).toThrow('unknown option "key"')
    expect(() => createAdapter(node, { onGap: 1 } as never)).toThrow('onGap must be a function')
    const adapter = createAdapter(node)
    expect(() => new Server().adapter(adapter)).toThrow('pass another name')
    expect(() => new Server({ connectionStateRecovery: {} }).adapter(adapter)).toThrow(
      'connectionStateRecovery is not supported',
    )
  })
})
