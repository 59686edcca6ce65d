// @module-tag ci
/** Real nodes, servers and clients. Each test first makes the sender skip a server, and then races against that. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setImmediate, setTimeout } from 'node:timers/promises'
import type { Gap, Middleware, Node, NodeOptions } from 'nodosum'
import { Server } from 'socket.io'
import { describe, expect, it, onTestFinished } from 'vitest'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { createAdapter, createEmitter } from '../src/socket-io.ts'
import {
  isSkipped,
  loopbackCluster,
  type Noise,
  receivedBytes,
  untilSkipped,
} from './skipped-traffic.ts'
import { type Client, connect, range } from './socket-io-client.ts'

const patiently = { timeout: patienceMs, interval: 2 }

async function listen(node: Node) {
  const problems: (Gap | Error)[] = []
  const note = (problem: Gap | Error) => problems.push(problem)
  const adapter = createAdapter(node, { requestTimeoutMs: patienceMs, onGap: note, onError: note })
  const server = createServer()
  const io = new Server(server, { adapter })
  onTestFinished(() => io.close())
  for (const namespace of [io.of('/'), io.of('/team')])
    namespace.on('connection', (socket) => void socket.join(socket.handshake.auth.room))
  await adapter.ready
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { node, io, problems, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

/** Server `a` already skips server `b`, whose client Bob is in the lobby. */
async function startChat(optionsOfB?: Partial<NodeOptions>) {
  const addNode = loopbackCluster()
  const a = await listen(await addNode())
  const b = await listen(await addNode(optionsOfB))
  const bob = await connect(b.url, 'bob')
  const socket = b.io.sockets.sockets.get(bob.id)
  if (socket === undefined) throw new Error('Bob is not connected')
  /** Also a barrier: the clients have received all earlier events of `a`. */
  const who = () => a.io.timeout(patienceMs).emitWithAck('who')
  const noise: Noise = {
    send: (ballast) => a.io.to('nowhere').emit('event', ballast),
    settle: who,
    receivedBytes: () => receivedBytes(b.node),
  }
  await untilSkipped(noise)
  return { addNode, a, b, bob, socket, who, noise }
}

/** Sends nothing meanwhile, because any message to all servers would bring out a forgotten event. */
async function expectEvents({ events }: Client, expected: readonly unknown[]): Promise<void> {
  await expect.poll(() => events.length, patiently).toBeGreaterThanOrEqual(expected.length)
  expect(events.splice(0)).toEqual(expected)
}

/** Each call travels in a message of its own. */
async function inTurns(...calls: (() => unknown)[]): Promise<void> {
  for (const call of calls) {
    call()
    await setImmediate()
  }
}

describe('a server is spared', () => {
  it('what is for the rooms, sockets and namespaces of others, and replies to others', async () => {
    const { addNode, a, b, bob, socket, who, noise } = await startChat()
    const c = await listen(await addNode())
    const cy = await connect(c.url, 'cy', 'attic')
    await inTurns(
      () => socket.join('den'),
      () => socket.leave('den'),
    )
    const senders: Record<string, Noise['send']> = {
      socket: (ballast) => a.io.to(cy.id).emit('other', ballast),
      rooms: (ballast) => a.io.to(['attic', 'cellar']).except(bob.id).emit('other', ballast),
      namespace: (ballast) => a.io.of('/team').to('lobby').emit('event', ballast),
      command: (ballast) => a.io.in(cy.id).socketsLeave(ballast),
      reply: async (ballast) => {
        a.io.once('ask', (acknowledge) => acknowledge(ballast))
        b.io.once('ask', (acknowledge) => acknowledge(''))
        expect(await c.io.serverSideEmitWithAck('ask')).toContain(ballast)
      },
    }
    for (const [name, send] of Object.entries(senders))
      expect(await isSkipped({ ...noise, send }), name).toBe(true)
    await untilSkipped({ ...noise, send: (ballast) => a.io.to('den').emit('event', ballast) })
    await who()
    expect([bob.events, a.problems, b.problems, c.problems]).toEqual([[], [], [], []])
  })

  it('the middle of a burst', async () => {
    const { a, b, bob, who } = await startChat()
    const before = receivedBytes(b.node)
    for (const index of range(100))
      a.io.to(index === 50 ? 'lobby' : 'nowhere').emit('event', index, 'x'.repeat(20_000))
    await who()
    expect(bob.events).toEqual([50])
    expect(receivedBytes(b.node) - before).toBeLessThan(200_000)
  })
})

describe('a server that is being skipped', () => {
  it('gets an event right after a join or a connection, even without listeners on its adapter', async () => {
    const { a, b, bob, socket, noise } = await startChat()
    b.io.sockets.adapter.removeAllListeners()
    for (const room of [...range(10), 'é😀', '\ud800', '', null] as string[]) {
      void socket.join(room)
      a.io.to(room).emit('event', room)
      await expectEvents(bob, [room])
    }
    // JSON turns this room into a string.
    void socket.join(new Date(0).toJSON())
    a.io.to(new Date(0) as never).emit('event', 'date')
    await expectEvents(bob, ['date'])
    b.io.of('/team').on('connection', ({ id }) => a.io.of('/team').to(id).emit('event', 'welcome'))
    await expectEvents(await connect(`${b.url}/team`, 'dee'), ['welcome'])
    expect([await isSkipped(noise), bob.events, b.problems]).toEqual([true, [], []])
  })

  it('keeps a room that one of two namespaces or sockets has left', async () => {
    const { a, b, bob, noise } = await startChat()
    for (const url of [b.url, `${b.url}/team`]) (await connect(url, 'dee')).socket.disconnect()
    await expect.poll(() => b.io.engine.clientsCount, patiently).toBe(1)
    expect(await isSkipped(noise)).toBe(true)
    a.io.to('lobby').emit('event', 'still')
    await expectEvents(bob, ['still'])
  })

  it('gets events for rooms and for all in order, and none from before a socketsJoin', async () => {
    const { a, b, bob, socket, who, noise } = await startChat()
    void socket.join('den')
    await inTurns(
      () => a.io.to('den').emit('event', 0),
      () => a.io.emit('event', 1),
      () => a.io.to('vip').emit('event', 'too early'),
      () => a.io.in(bob.id).socketsJoin('vip'),
      () => a.io.to('vip').emit('event', 2),
      () => a.io.except('nowhere').emit('event', 3),
      () => a.io.to('vip').except('den').emit('event', 'excepted'),
      () => a.io.to(['nowhere', 'vip', 'den']).emit('event', 4),
      () => a.io.to([...range(40).map(String), 'den']).emit('event', 5),
      () => a.io.in('den').socketsLeave('vip'),
      () => a.io.to('vip').emit('event', 'too late'),
      () => {
        for (const room of [...range(40).map(String), 'den']) a.io.to(room).emit('event', 6)
      },
      () => {
        a.io.to('nowhere').emit('event', 'nobody')
        a.io.emit('event', 7)
        a.io.to('nowhere').emit('event', 'nobody')
      },
    )
    await who()
    expect([bob.events, await isSkipped(noise), b.problems]).toEqual([range(8), true, []])
  })

  it('gets the events after a socketsJoin that waits in middleware', async () => {
    let delayMs = 0
    const middleware: Middleware = async (_, next) => {
      await setTimeout(delayMs)
      return next()
    }
    const { a, b, bob, noise } = await startChat({ middleware: [middleware] })
    delayMs = 200
    await inTurns(
      () => a.io.in(bob.id).socketsJoin('den'),
      () => a.io.to('den').emit('event', 0),
    )
    await expectEvents(bob, [0])
    await inTurns(
      () => a.io.in(bob.id).socketsJoin('vip'),
      () => a.io.in('vip').socketsJoin('attic'),
      () => a.io.to('attic').emit('event', 1),
      () => a.io.emit('event', 2),
      () => a.io.to('vip').emit('event', 3),
    )
    await expectEvents(bob, [1, 2, 3])
    delayMs = 0
    expect([await isSkipped(noise), b.problems]).toEqual([true, []])
  })

  it('answers requests for rooms that it has or lacks, and gets its replies', async () => {
    const { a, b, bob, socket, noise } = await startChat()
    await connect(a.url, 'ann', 'attic')
    void socket.join('den')
    const ask = (io: Server, room: string) => io.to(room).timeout(patienceMs).emitWithAck('who')
    expect([await ask(a.io, 'den'), await ask(a.io, 'nowhere')]).toEqual([['bob'], []])
    expect(await a.io.in('nowhere').fetchSockets()).toEqual([])
    expect(await a.io.in('den').fetchSockets()).toMatchObject([{ id: bob.id }])
    expect(await ask(b.io, 'attic')).toEqual(['ann'])
    expect(await b.io.in('attic').fetchSockets()).toHaveLength(1)
    expect(await isSkipped(noise)).toBe(true)
    a.io.in('den').disconnectSockets()
    await expect.poll(() => bob.socket.connected, patiently).toBe(false)
  })

  it('gets a split event whole, and no gap from a sender that closes in order', async () => {
    const { a, b, bob, socket } = await startChat()
    const large = 'x'.repeat(200_000)
    void socket.join('den')
    a.io.to('den').emit('event', large)
    await expectEvents(bob, [large])
    for (const room of ['den', 'nowhere', 'den', 'nowhere'])
      a.io.to(room).emit('event', room, 'x'.repeat(20_000))
    await a.io.close()
    await a.node.close()
    await expectEvents(bob, ['den', 'den'])
    await expect
      .poll(
        () => b.node.members().find(({ nodeId }) => nodeId === a.node.id)?.state ?? 'left',
        patiently,
      )
      .toBe('left')
    expect(b.problems).toEqual([])
  })

  it('gets a gap if the sender closes before it reaches an event for this server', async () => {
    const { a, b, bob } = await startChat()
    for (const _ of range(1_000)) a.io.to('nowhere').emit('event', 'x'.repeat(20_000))
    a.io.to('lobby').emit('event', 'last')
    await a.node.close()
    await expect
      .poll(() => b.problems, patiently)
      .toEqual([{ reason: 'missed', nodes: [a.node.id] }])
    expect(bob.events).toEqual([])
  })
})

it.each([
  ['a server', true],
  ['a member', true],
  ['a client', false],
])(
  'an emitter on %s reaches a room right after a join (skips servers: %s)',
  async (place, skips) => {
    const { addNode, a, b, bob, socket, noise } = await startChat()
    const node = place === 'a server' ? a.node : await addNode({ client: place === 'a client' })
    const emitter = await createEmitter(node)
    const emitted: Noise = {
      ...noise,
      send: (ballast) => emitter.to('nowhere').emit('event', ballast),
      settle: () => {
        emitter.emit('event', 'settled')
        return expectEvents(bob, ['settled'])
      },
    }
    await (skips ? untilSkipped(emitted) : isSkipped(emitted))
    void socket.join('den')
    emitter.to('den').emit('event', 0)
    await emitter.flush()
    await expectEvents(bob, [0])
    const large = 'x'.repeat(100_000)
    await inTurns(
      () => emitter.in('den').socketsJoin('vip'),
      () => emitter.to('vip').emit('event', 1),
      () => emitter.to('vip').emit('event', large),
      () => {
        emitter.to('vip').emit('event', 2)
        emitter.to('nowhere').emit('event', 'nobody')
      },
    )
    await expectEvents(bob, [1, large, 2])
    expect(await isSkipped(emitted)).toBe(skips)
    void socket.join('attic')
    emitter.to('attic').emit('event', 'last')
    await emitter.flush()
    await node.close()
    await expectEvents(bob, ['last'])
    expect(b.problems).toEqual([])
  },
)
