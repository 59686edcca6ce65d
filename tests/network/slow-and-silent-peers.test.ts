// @module-tag ci
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { anyNode, generateSecret, type Node } from 'nodosum'
import { describe, expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { ready, startMember } from '../support/member-process.ts'
import { cluster, startNode, until } from '../support/start-nodes.ts'

const host = '127.0.0.1'
const kinds = (node: Node): string[] =>
  node.metrics().connections.connections.map(({ kind }) => kind)

describe('a paused member', () => {
  /** The pause is not to end the member, which would fail its calls for a good reason. */
  const shared = { secret: generateSecret(), layers: { membership: { suspicionMinMs: 30_000 } } }

  async function startPausable(seed?: Node) {
    const port = await freePort()
    const joining = seed
      ? { discovery: { seeds: [`${host}:${seed.address.port}`] } }
      : { join: { alone: true } }
    const options = { cluster, nodeId: 'z', listen: { host, port }, ...shared, ...joining }
    const member = startMember(options, 'stalling-member.ts')
    await ready(member)
    return { member, discovery: { seeds: [`${host}:${port}`] } }
  }

  it('delays no start, and gets one handshake, which outlasts the connect timeout', async () => {
    const listen = { host, port: 0 }
    const b = await startNode({ nodeId: 'b', listen, ...shared, join: { alone: true } })
    const { member } = await startPausable(b)
    await until(() => b.application('look').nodes().includes('z'))
    member.kill('SIGSTOP')
    const discovery = { seeds: [`${host}:${b.address.port}`] }
    const a = await startNode({ nodeId: 'a', listen, ...shared, discovery })
    await until(() => a.application('look').nodes().includes('z'))
    const reply = a.application('look').request('z', null, { timeoutMs: 30_000 })
    await until(() => a.metrics().connections.counters.dialsHeld === 1)
    member.kill('SIGCONT')
    await reply
    const { counters, transports } = a.metrics().connections
    expect(counters).toMatchObject({ dialed: 2, dialFailed: 0, fellBack: 0 })
    expect(transports.find(({ kind }) => kind === 'quic')?.counters.dialed ?? 0).toBe(0)
    expect(b.metrics().relays.forwarded).toBe(0)
  })

  it("is awaited by a client's send for as long as its timeout allows", async () => {
    const { member, discovery } = await startPausable()
    member.kill('SIGSTOP')
    const script = await startNode({ ...shared, client: true, discovery })
    const stall = script.application('stall')
    const patient = stall.send(anyNode(), 0, { confirm: 'handled', timeoutMs: 60_000 })
    await expect(stall.send(anyNode(), 0, { timeoutMs: 3_000 })).rejects.toMatchObject({
      code: 'ERR_NODOSUM_NOT_CONNECTED',
    })
    member.kill('SIGCONT')
    await expect(patient).resolves.toEqual(expect.any(String))
  })
})

describe('a caller whose event loop is blocked past a timeout', () => {
  it.each(['quic', 'h2'] as const)(
    'gets the responses that have arrived on %s',
    async (transport) => {
      if (transport === 'quic') requireAbilities('binding of QUIC')
      const shared = { secret: generateSecret(), transport, listen: { host, port: 0 } }
      const a = await startNode({ nodeId: 'a', ...shared, join: { alone: true } })
      const discovery = { seeds: [`${host}:${a.address.port}`] }
      const member = startMember(
        { cluster, nodeId: 'z', ...shared, discovery },
        'stalling-member.ts',
      )
      await ready(member)
      await until(() => a.application('look').nodes().includes('z'))
      const calls = (timeoutMs: number) =>
        Promise.all([
          a.application('look').request('z', null, { timeoutMs }),
          a.application('stall').send('z', 0, { confirm: 'handled', timeoutMs }),
        ])
      await calls(30_000)
      // The member must not respond before this process blocks.
      member.kill('SIGSTOP')
      const responses = calls(1_500)
      for (let turn = 0; turn < 4; turn++) await nextTurn()
      member.kill('SIGCONT')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_000)
      await expect(responses).resolves.toEqual([expect.any(Object), expect.any(String)])
    },
  )
})

describe('a connection that is silently dropped while its peer answers gossip', () => {
  /** Forwards UDP and TCP. `drop` swallows the open TCP connections, and with `isLasting` the later ones too. */
  async function startProxy(port: number, target: number) {
    const sockets = new Set<Socket>()
    let swallowsNew = false
    const keep = (socket: Socket): Socket => {
      sockets.add(socket.on('error', () => undefined))
      return socket
    }
    const tcp = createServer({ allowHalfOpen: true }, (near) => {
      keep(near)
      if (!swallowsNew) near.pipe(keep(connect(target, host))).pipe(near)
    }).listen(port, host)
    const [udp, upstream] = [createSocket('udp4').bind(port, host), createSocket('udp4')]
    let caller = 0
    udp.on('message', (bytes, from) => {
      caller = from.port
      upstream.send(bytes, target, host)
    })
    upstream.on('message', (bytes) => udp.send(bytes, caller, host))
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy()
      for (const server of [tcp, udp, upstream]) server.close()
    })
    await Promise.all([once(tcp, 'listening'), once(udp, 'listening')])
    return (isLasting: boolean): void => {
      swallowsNew = isLasting
      for (const socket of sockets) socket.unpipe().pause()
    }
  }

  it.each([
    ['a new TCP connection', false, 'h2'],
    ['QUIC, if TCP stays dead', true, 'quic'],
  ])('is replaced by %s before a call times out', async (_, isLasting, kind) => {
    if (isLasting) requireAbilities('binding of QUIC')
    const secret = generateSecret()
    const start = async (nodeId: string, more: object) => {
      const [port, proxied] = [await freePort(), await freePort()]
      const drop = await startProxy(proxied, port)
      const places = { listen: { host, port }, advertise: { host, port: proxied } }
      const layers = { h2: { closeTimeoutMs: 100 } }
      return {
        node: await startNode({ nodeId, secret, layers, ...places, ...more }),
        drop,
        proxied,
      }
    }
    const a = await start('a', { join: { alone: true } })
    const b = await start('b', { discovery: { seeds: [`${host}:${a.proxied}`] } })
    b.node.application('shop').onRequest((payload) => sleep(30, payload))
    const ask = (): Promise<unknown> => a.node.application('shop').request('b', 'tea')
    await until(() => a.node.application('shop').nodes().includes('b'))
    await ask()
    await until(() => kinds(a.node).join() === 'h2')
    for (const { drop } of [a, b]) drop(isLasting)
    expect(await ask()).toBe('tea')
    await until(() => kinds(a.node).join() === kind)
    expect(a.node.metrics().connections.counters.stalled).toBeGreaterThan(0)
  })
})
