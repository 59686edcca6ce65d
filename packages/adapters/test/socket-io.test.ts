// @module-tag ci
/** Real Socket.IO servers and clients. Only the network between the nodes is simulated. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import {
  contract,
  createNode,
  type Gap,
  generateSecret,
  type Node,
  type NodeOptions,
  topic,
} from 'nodosum'
import { createTestCluster, type TestCluster, type TestNodeOptions } from 'nodosum/testing'
import { Server, type Socket } from 'socket.io'
import { io as openClient } from 'socket.io-client'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createAdapter, createEmitter, type SocketIoNamespaceAdapter } from '../src/socket-io.ts'
import { connect, range } from './socket-io-client.ts'

const timeoutMs = 60_000
const patiently = { timeout: timeoutMs }
const require = createRequire(import.meta.url)
const msgpack: unknown = require('socket.io-msgpack-parser')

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

function createIo(node: Node, name?: string, parser?: unknown) {
  const gaps: Gap[] = []
  const errors: string[] = []
  const adapter = createAdapter(node, {
    name,
    requestTimeoutMs: timeoutMs,
    onGap: (gap) => gaps.push(gap),
    onError: (error) => errors.push(String(error)),
  })
  const server = createServer()
  const io = new Server(server, { adapter, parser, cleanupEmptyChildNamespaces: true })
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

async function listen(node: Node, name?: string, parser?: unknown) {
  const created = createIo(node, name, parser)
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

/** Runs `call` with timeouts that pass only when the test calls `expire`. */
function withManualTimeout<Result>(call: () => Promise<Result>) {
  const timers = vi.spyOn(globalThis, 'setTimeout')
  const outcome = call().catch((error: unknown) => error)
  const started = timers.mock.calls.flatMap(([callback, ms], index) =>
    ms === timeoutMs ? [{ callback, timer: timers.mock.results[index]?.value }] : [],
  )
  timers.mockRestore()
  return {
    expire(): Promise<unknown> {
      for (const { callback, timer } of started) {
        clearTimeout(timer)
        callback()
      }
      return outcome
    },
  }
}

function allRooms(io: Server, namespace = '/'): Promise<Set<string>> {
  return (io.of(namespace).adapter as SocketIoNamespaceAdapter).allRooms()
}

describe('events', () => {
  it.for(['websocket', 'polling'])(
    'of a burst share writes to a client that began with %s',
    async (first) => {
      const { a, b } = await startChat()
      const upgrading = once(b.server, 'upgrade')
      const client = openClient(b.url, {
        transports: [first, 'websocket'],
        forceNew: true,
        auth: { room: 'den' },
      })
      onTestFinished(() => void client.disconnect())
      const events: unknown[] = []
      client.on('event', (value) => events.push(value))
      const [, connection] = await upgrading
      await expect
        .poll(() => b.io.sockets.sockets.get(client.id ?? '')?.conn.transport.name, patiently)
        .toBe('websocket')
      const writes = [vi.spyOn(connection, '_write'), vi.spyOn(connection, '_writev')]
      for (const index of range(50)) a.io.to('den').emit('event', index)
      await expect.poll(() => events, patiently).toEqual(range(50))
      expect(writes.flatMap(({ mock }) => mock.calls).length).toBeLessThan(5)
    },
  )

  it('reach a room of any name that was joined in the same batch, and other servers still reply', async () => {
    const { a, bob, cy } = await startChat()
    const rooms = ['den', 'a"]', 'a\\', 'a\n', 'é😀', '\ud800', '']
    for (const room of rooms) {
      a.io.to(room).emit('event', 'too early')
      a.io.in(bob.id).socketsJoin(room)
      a.io.to(room).emit('event', room)
    }
    a.io.to(['nowhere', 'den']).emit('event', 'second')
    expect([await who(a.io.to('den')), await who(a.io.to('attic'))]).toEqual([['bob'], ['cy']])
    expect([bob.events, cy.events]).toEqual([[...rooms, 'second'], []])
  })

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

  it('keep their types under the msgpack parser, also in acknowledgements and from an emitter', async () => {
    const cluster = await startCluster()
    const a = await listen(cluster.node('a'), undefined, msgpack)
    const b = await listen(cluster.node('b'), undefined, msgpack)
    const ann = await connect(a.url, 'ann', 'lobby', msgpack)
    const bob = await connect(b.url, 'bob', 'lobby', msgpack)
    const at = new Date(5)
    const kept = {
      dates: [at, at.toJSON(), { constructor: 1, at }],
      numbers: [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, undefined, null],
      bytes: [Buffer.from('tea'), Uint8Array.of(1).buffer],
      none: undefined,
    }
    const payload = [kept, { toJSON: () => ({ at }) }, Uint16Array.of(2), new Date(Number.NaN)]
    a.io.emit('event', payload)
    bob.socket.on('echo', (value, acknowledge) => acknowledge(value))
    expect(await a.io.to(bob.id).timeout(timeoutMs).emitWithAck('echo', kept)).toStrictEqual([kept])
    const emitter = await createEmitter(cluster.node('d'))
    emitter.to(bob.id).emit('event', payload)
    await expect.poll(() => [ann.events.length, bob.events.length], patiently).toEqual([1, 2])
    expect(bob.events).toStrictEqual([...ann.events, ...ann.events])
  })

  it('reach numeric rooms and outgoing listeners, skip their sender, and precede a disconnect', async () => {
    const { a, b, ann, bob, cy } = await startChat()
    const outgoing = vi.fn()
    b.io.sockets.sockets.get(bob.id)?.onAnyOutgoing(outgoing)
    a.io.in(bob.id).socketsJoin(7 as never)
    a.io.to(7 as never).emit('event', 'seven')
    a.io.sockets.sockets.get(ann.id)?.broadcast.emit('event', 'bye')
    const reasons = [ann, bob, cy].map(
      ({ socket }) => new Promise((resolve) => socket.on('disconnect', resolve)),
    )
    a.io.disconnectSockets(true)
    expect(await Promise.all(reasons)).toEqual(Array(3).fill('io server disconnect'))
    expect([ann.events, bob.events, cy.events]).toEqual([[], ['seven', 'bye'], ['bye']])
    expect(outgoing).toHaveBeenCalledWith('event', 'seven')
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

  it('report an acknowledgement callback that fails', async () => {
    const { a, b, c } = await startChat()
    for (const { io } of [b, c]) io.on('count', (reply: (count: number) => void) => reply(1))
    a.io.serverSideEmit('count', () => Promise.reject(new Error('broken callback')))
    await expect.poll(() => a.errors).toEqual(['Error: broken callback'])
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

  it('list the rooms of a namespace, and carry handshakes and binary acknowledgements', async () => {
    const { a, b, ann, bob, cy } = await startChat()
    const dee = await connect(`${b.url}/team-1`, 'dee', 'cellar')
    expect(await allRooms(a.io)).toEqual(new Set(['lobby', 'attic', ann.id, bob.id, cy.id]))
    expect(await allRooms(a.io, '/team-1')).toEqual(new Set(['cellar', dee.id]))
    const [remote] = await a.io.in(bob.id).fetchSockets()
    expect(remote?.handshake).toEqual(b.io.sockets.sockets.get(bob.id)?.handshake)
    bob.socket.on('file', (acknowledge) => acknowledge(Buffer.from('tea')))
    expect(await remote?.timeout(timeoutMs).emitWithAck('file')).toEqual(Buffer.from('tea'))
  })

  it('fail after requestTimeoutMs with the replies so far, unless the silent server closes', async () => {
    const { a, b, c } = await startChat()
    b.io.on('ask', (acknowledge) => acknowledge('b'))
    const first = withManualTimeout(() => a.io.serverSideEmitWithAck('ask'))
    const second = a.io.serverSideEmitWithAck('ask')
    await names(a.io)
    expect(await first.expire()).toMatchObject({
      message: expect.stringContaining(`from "c" within ${timeoutMs} ms`),
      responses: ['b'],
    })
    await c.io.close()
    expect(await second).toEqual(['b'])
  })

  it('do not wait for a node that closes before it can reply', async () => {
    const { a, c } = await startChat()
    await c.io.close()
    const [, ...lists] = await Promise.all([c.node.close(), names(a.io), who(a.io)])
    expect(lists).toEqual(Array(2).fill(['ann', 'bob']))
  })

  it.each(['stays away', 'restarts'])(
    'report no acknowledgement for the clients of a server that dies and %s',
    async (fate) => {
      const { cluster, a, ann, bob, cy } = await startChat()
      const [lost] = await a.io.in(cy.id).fetchSockets()
      const [healthy] = await a.io.in(bob.id).fetchSockets()
      const askLost = async () => lost?.timeout(timeoutMs).emitWithAck('who')
      cluster.pause('c')
      const failing = [a.io, a.io.to('attic'), a.io.to([bob.id, cy.id])]
        .map((audience) => withManualTimeout(() => who(audience)))
        .concat(withManualTimeout(askLost))
      const unaffected = Promise.all([
        healthy?.timeout(timeoutMs).emitWithAck('who'),
        who(a.io.to([ann.id, bob.id])),
      ])
      await cluster.kill('c')
      if (fate === 'restarts') await cluster.restart('c')
      expect(await unaffected).toEqual(['bob', ['ann', 'bob']])
      failing.push(withManualTimeout(askLost))
      expect(await who(a.io)).toEqual(['ann', 'bob'])
      const message = 'operation has timed out'
      expect(await Promise.all(failing.map((call) => call.expire()))).toMatchObject([
        { message, responses: expect.arrayContaining(['ann', 'bob']) },
        { message, responses: [] },
        { message, responses: ['bob'] },
        { message },
        { message },
      ])
    },
  )

  it('work to and from a draining node', async () => {
    const { a, b } = await startChat()
    await b.node.drain()
    expect(await names(a.io)).toEqual(['ann', 'bob', 'cy'])
    expect(await who(b.io)).toEqual(['ann', 'bob', 'cy'])
  })

  it('end when a node is cut off, and both sides learn of the gap', async () => {
    const { cluster, a, c } = await startChat()
    cluster.partition(['a', 'b', 'd'], ['c'])
    expect([await names(a.io), await who(a.io)]).toEqual([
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

describe('an emitter', () => {
  it.each([
    ['without', 'd'],
    ['with', 'a'],
  ])(
    'on a node %s a server selects, moves and disconnects clients in call order',
    async (_, id) => {
      const { cluster, a, b, ann, bob, cy } = await startChat({
        layers: { streams: { messageBytesMax: 8_192 } },
      })
      const dee = await connect(`${b.url}/team-1`, 'dee')
      const notes = [a, b].map(({ io }) => once(io.sockets, 'note'))
      const emitter = await createEmitter<{ event(value: unknown): void }>(cluster.node(id))
      expect(await b.io.sockets.adapter.serverCount()).toBe(3)
      const large = 'x'.repeat(50_000)
      const team = emitter.of('team-1')
      team.volatile.compress(false).emit('event', 'team')
      team.emit('event', [new Date(0), Uint8Array.of(1).buffer, { toJSON: () => 4 }])
      emitter.emit('event', large)
      emitter.to('attic').to([cy.id, bob.id]).emit('event', 'two')
      emitter.except(bob.id).except('attic').emit('event', 'ann')
      emitter.socketsJoin(['vip'])
      emitter.in('lobby').socketsLeave('vip')
      emitter.to('vip').emit('event', 'vip')
      emitter.in('vip').disconnectSockets()
      emitter.serverSideEmit('note', 1)
      await emitter.flush()
      expect(await Promise.all(notes)).toEqual([[1], [1]])
      await expect.poll(() => cy.socket.connected, patiently).toBe(false)
      expect([await who(b.io), await who(b.io.of('/team-1'))]).toEqual([['ann', 'bob'], ['dee']])
      expect([ann.events, bob.events, cy.events]).toEqual([
        [large, 'ann'],
        [large, 'two'],
        [large, 'two', 'vip'],
      ])
      expect(dee.events).toEqual(['team', [new Date(0).toJSON(), Buffer.of(1), 4]])
      expect([...a.errors, ...b.errors, ...b.gaps]).toEqual([])
    },
  )

  it.each([[[]], [undefined], [[undefined]]])('reaches nobody with the rooms %j', async (rooms) => {
    const { cluster, b, ann, bob, cy } = await startChat()
    const emitter = await createEmitter(cluster.node('d'))
    const nobody = emitter.to(rooms as never)
    nobody.emit('event', 'private')
    nobody.of('/').volatile.except('attic').emit('event', 'private')
    nobody.socketsJoin('vip')
    nobody.socketsLeave('lobby')
    emitter.in(rooms as never).disconnectSockets()
    emitter.to('vip').emit('event', 'vip')
    nobody.to(bob.id).emit('event', 'bob')
    emitter.to('lobby').to([]).except([]).emit('event', 'lobby')
    emitter.emit('event', 'all')
    await emitter.flush()
    await expect
      .poll(() => [ann.events, bob.events, cy.events], patiently)
      .toEqual([['lobby', 'all'], ['bob', 'lobby', 'all'], ['all']])
    expect(await who(b.io)).toEqual(['ann', 'bob', 'cy'])
  })

  it('loses nothing when its member closes at once, and reports later events', async () => {
    const { cluster, b, bob } = await startChat()
    const [node, onError] = [cluster.node('d'), vi.fn()]
    const emitter = await createEmitter(node, { onError })
    for (const index of range(500)) emitter.to(bob.id).emit('event', index, 'x'.repeat(2_000))
    await node.close()
    await who(b.io)
    expect([bob.events, b.gaps]).toEqual([range(500), []])
    emitter.emit('event', 'late')
    await expect.poll(() => onError, patiently).toHaveBeenCalled()
    await expect(emitter.flush()).rejects.toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
  })

  it('on a client node fails without a server, and loses nothing when it closes', async () => {
    const developmentDirectory = await mkdtemp(join(tmpdir(), 'emitter-'))
    onTestFinished(() => rm(developmentDirectory, { recursive: true, force: true }))
    const start = async (client: boolean): Promise<Node> => {
      const node = await createNode({
        cluster: 'test',
        profile: 'development',
        logLevel: 'silent',
        developmentDirectory,
        client,
        layers: { messaging: { flushTimeoutMs: timeoutMs, sendTimeoutMs: timeoutMs } },
      })
      onTestFinished(() => node.close())
      return node
    }
    const script = await start(true)
    const emitter = await createEmitter(script, { onError: () => {} })
    const ping = (): Promise<void> => {
      emitter.emit('ping')
      return emitter.flush()
    }
    await expect(ping()).rejects.toMatchObject({ code: 'ERR_NODOSUM_NOT_CONNECTED' })
    const { io, url } = await listen(await start(false))
    const ann = await connect(url, 'ann')
    await vi.waitFor(ping, patiently)
    for (const index of range(500)) emitter.emit('event', index, 'x'.repeat(2_000))
    await script.close()
    await expect.poll(() => ann.events.length, patiently).toBe(500)
    expect([ann.events, await who(io)]).toEqual([range(500), ['ann']])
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

  it('a paused node reports its absence, and then delivers the events of that time', async () => {
    const { cluster, a, c, bob, cy } = await startChat()
    const file = randomBytes(24_000_000)
    cluster.pause('c')
    a.io.emit('event', file)
    expect(await who(a.io.to(bob.id))).toEqual(['bob'])
    expect(file.equals(bob.events[0] as Buffer)).toBe(true)
    cluster.resume('c')
    await expect.poll(() => a.io.sockets.adapter.serverCount(), { timeout: timeoutMs }).toBe(3)
    await expect.poll(() => c.gaps).not.toEqual([])
    a.io.emit('event', 'x'.repeat(100_000))
    await who(a.io)
    expect(cy.events.map((event) => (event as string).length)).toEqual([file.length, 100_000])
    expect(c.errors).toEqual([])
  })

  it('a paused node that misses part of an event delivers none of it', async () => {
    const { cluster, a, c, bob, cy } = await startChat({
      layers: { messaging: { memoryBytesMax: 2_000_000 } },
    })
    cluster.pause('c')
    a.io.to(cy.id).emit('event', Buffer.alloc(24_000_000))
    await who(a.io.to(bob.id))
    cluster.resume('c')
    // Until the node has read what was kept for it, later events are dropped too.
    await vi.waitFor(() => {
      a.io.emit('event', 'next')
      expect(cy.events.length).toBeGreaterThan(0)
    }, patiently)
    expect((cy.events[0] as string).length).toBe('next'.length)
    await expect.poll(() => c.gaps, patiently).not.toEqual([])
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

  it.each(['nothing', 'acks', 'opts'])('include a Socket.IO that lacks %s', async (field) => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    const { io, url } = await listen((await startCluster()).node('a'))
    io.use((socket, next) => {
      Reflect.deleteProperty(socket, field)
      // Socket.IO needs its own options until the socket is registered.
      socket.join = new Proxy(socket.join, {
        apply(join, self, rooms) {
          const value = Reflect.get(io, field)
          Reflect.set(io, field, undefined)
          Reflect.apply(join, self, rooms)
          Reflect.set(io, field, value)
        },
      })
      next()
    })
    io.on('connection', (socket) => Reflect.set(socket, 'acks', new Map()))
    await connect(url, 'ann')
    expect(String(warn.mock.calls).includes('lacks socket.acks')).toBe(field !== 'nothing')
  })

  it('of configuration throw', async () => {
    const { node } = await listen((await startCluster()).node('a'))
    expect(() => createAdapter(Promise.resolve(node) as never)).toThrow('await createNode')
    expect(() => createAdapter(node, { key: 'x' } as never)).toThrow('unknown option "key"')
    expect(() => createAdapter(node, { onGap: 1 } as never)).toThrow('onGap must be a function')
    for (const requestTimeoutMs of [0, Number.NaN, 2 ** 31])
      expect(() => createAdapter(node, { requestTimeoutMs })).toThrow('must be from 1 to')
    await expect(createEmitter(undefined as never)).rejects.toThrow('await createNode')
    await expect(createEmitter(node, { key: 'x' } as never)).rejects.toThrow('unknown option')
    const emitter = await createEmitter(node)
    expect(() => emitter.emit('disconnect')).toThrow('reserves this name')
    expect(() => emitter.serverSideEmit('connection')).toThrow('reserves this name')
    expect(() => emitter.emit('event', () => {})).toThrow('no acknowledgements')
    const adapter = createAdapter(node)
    expect(() => new Server().adapter(adapter)).toThrow('pass another name')
    expect(() => new Server({ connectionStateRecovery: {} }).adapter(adapter)).toThrow(
      'connectionStateRecovery is not supported',
    )
  })
})

it('on a client node, an adapter emits, and fails the calls that need replies', async () => {
  const open = async (options: Partial<NodeOptions>) => {
    const node = await createNode({ ...shared, ...options })
    onTestFinished(() => node.close())
    return listen(node)
  }
  const shared = {
    cluster: 'script',
    secret: generateSecret(),
    listen: { host: '127.0.0.1', port: 0 },
    logLevel: 'silent',
  } as const
  const server = await open({ join: { alone: true } })
  const seeds = [`127.0.0.1:${server.node.address.port}`]
  const script = await open({ client: true, discovery: { seeds } })
  const received = new Promise((resolve) => server.io.on('news', resolve))
  script.io.serverSideEmit('news', 1)
  expect(await received).toBe(1)
  await expect(script.io.fetchSockets()).rejects.toThrow('receives no Socket.IO replies')
})
