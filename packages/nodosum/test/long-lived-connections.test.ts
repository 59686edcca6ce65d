// @module-tag ci
import { once } from 'node:events'
import { createServer, type Server, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import websocket from '@fastify/websocket'
import { systemScheduler } from '@nodosum/kernel/node'
import fastify from 'fastify'
import { Server as SocketIo } from 'socket.io'
import { io } from 'socket.io-client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import { z } from 'zod'
import { certificateFor, scratch, startNode, until } from '../../../tests/support/start-nodes.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { contract, message, type WebServer } from '../src/index.ts'
import { closeServer } from '../src/lifecycle/close-server.ts'

/** Longer than a test may take, so a connection that holds the shutdown fails the test. */
const timeoutMs = 3_600_000

const scheduler = systemScheduler()

/** Returns options for `closeServer` whose clock advances by `lateness` times each delay, without the wait. */
function skipping(lateness: number) {
  let nowMs = 0
  const after = (ms: number, run: () => void) =>
    scheduler.after(0, () => {
      nowMs += ms * lateness
      run()
    })
  const clock = { ...scheduler, after, nowMs: () => nowMs }
  return { ...options, timeoutMs: 15_000, scheduler: clock, logger: { warn: vi.fn() } }
}

const logger = { warn: () => expect.unreachable('nothing is cut off') }
const options = { noticeMs: 0, timeoutMs, scheduler, logger, ended: new Promise(() => {}) }
const close = (server: WebServer) => closeServer(server, options)

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

async function open(url: string) {
  const client = new WebSocket(url, { rejectUnauthorized: false })
  const received: string[] = []
  client.on('message', (data) => received.push(String(data)))
  const code = once(client, 'close').then(([closeCode]) => closeCode as number)
  onTestFinished(() => client.terminate())
  await once(client, 'open')
  return { client, received, code }
}

it('a WebSocket receives broadcasts during the notice period, and a drain then closes it with 1001', async () => {
  const news = contract('news', { said: message({ payload: z.string() }) })
  const common = { profile: 'development', developmentDirectory: scratch() } as const
  const startWeb = async () => {
    const app = fastify()
    await app.register(websocket)
    app.get('/', { websocket: true }, () => undefined)
    const url = await app.listen({ host: '127.0.0.1', port: 0 })
    const said = (text: string): void => {
      for (const socket of app.websocketServer.clients) socket.send(text)
    }
    const node = await startNode({ ...common, applications: [news.implement({ said })] })
    return { app, node, ...(await open(url)) }
  }
  const [slow, quick] = await Promise.all([startWeb(), startWeb()])
  await settled([slow.node, quick.node])
  void slow.node.drain({ server: slow.app, deadlineMs: timeoutMs, noticeMs: timeoutMs / 4 })
  await quick.node.broadcast(news.said, 'during the notice')
  await until(() => slow.received.length > 0)

  const report = await quick.node.drain({ server: quick.app, deadlineMs: timeoutMs })
  expect(report.complete).toBe(true)
  expect(await quick.code).toBe(1001)
  expect(slow.client.readyState).toBe(WebSocket.OPEN)
})

it.each(['ws', 'wss'])('%s: queued messages arrive before the close frame', async (scheme) => {
  const layers = { membership: { joinRetryMs: 100 } }
  const node = await startNode({ profile: 'development', developmentDirectory: scratch(), layers })
  const { certificate: cert, key } = await certificateFor('web', scratch())
  const server = scheme === 'ws' ? createServer() : createTlsServer({ cert, key })
  const sockets = new WebSocketServer({ server, perMessageDeflate: { threshold: 0 } })
  const { received, code } = await open(`${scheme}://127.0.0.1:${await listen(server)}`)
  const sent = Array.from({ length: 20 }, (_, index) => `message ${index}`)
  for (const socket of sockets.clients) for (const text of sent) socket.send(text)
  await node.drain({ server, deadlineMs: timeoutMs })
  expect(await code).toBe(1001)
  expect(received).toEqual(sent)
})

it('an upgraded client that never closes its side does not hold the shutdown', async () => {
  const server = createServer()
  const client = connect({ host: '127.0.0.1', port: await listen(server), allowHalfOpen: true })
  onTestFinished(() => void client.destroy())
  client.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: other\r\n\r\n')
  const [, socket] = await once(server, 'upgrade')
  const fast = skipping(1)
  await closeServer(server, fast)
  expect(socket.destroyed).toBe(true)
  expect(fast.scheduler.nowMs()).toBeLessThan(3_000)
  expect(fast.logger.warn).not.toHaveBeenCalled()
})

it('warns if Node.js does not reveal the sockets of a server', async () => {
  const server = createServer()
  new WebSocketServer({ server })
  await open(`ws://127.0.0.1:${await listen(server)}`)
  const internals = process as unknown as { _getActiveHandles(): unknown[] }
  const handles = vi.spyOn(internals, '_getActiveHandles').mockReturnValue([])
  onTestFinished(() => handles.mockRestore())
  const fast = skipping(1)
  await closeServer(server, fast)
  expect(fast.logger.warn.mock.calls).toEqual([
    [{ event: 'server.cut_off' }, expect.stringContaining('open connections 15000 ms after')],
  ])
})

it('a request that never ends is cut off on time, even if timers fire late', async () => {
  const server = createServer()
  const response = fetch(`http://127.0.0.1:${await listen(server)}`).catch(() => 'cut off')
  await once(server, 'request')
  const late = skipping(5)
  await closeServer(server, late)
  expect(await response).toBe('cut off')
  expect(late.scheduler.nowMs()).toBe(15_000)
})

it.each(['websocket', 'polling'])(
  'a Socket.IO client on %s is disconnected and will reconnect',
  async (transport) => {
    const server = createServer()
    const sockets = new SocketIo(server, { pingInterval: timeoutMs })
    const client = io(`http://127.0.0.1:${await listen(server)}`, {
      transports: [transport],
      reconnectionDelay: timeoutMs,
      reconnectionDelayMax: timeoutMs,
    })
    onTestFinished(() => void client.close())
    const isIdle = () => [...sockets.sockets.sockets.values()][0]?.conn.transport.writable === true
    await until(() => client.connected && isIdle())
    await close(server)
    await until(() => client.disconnected)
    expect(client.active).toBe(true)
  },
)

it('event streams end cleanly, also one that starts late, while a streamed reply to a POST finishes', async () => {
  const server = createServer()
  const url = `http://127.0.0.1:${await listen(server)}`
  const request = async (method: string) => {
    const text = fetch(url, { method }).then((reply) => reply.text())
    const response = (await once(server, 'request'))[1] as ServerResponse
    const begin = () =>
      response.writeHead(200, { 'Content-Type': 'text/event-stream' }).write('data: 1\n\n')
    return { text, response, begin }
  }
  const [early, late, post] = [await request('GET'), await request('GET'), await request('POST')]
  early.begin()
  post.begin()
  early.response.once('finish', () => early.response.write('data: after the end\n\n'))
  const closed = close(server)
  expect(await early.text).toBe('data: 1\n\n')
  late.begin()
  expect(await late.text).toBe('data: 1\n\n')
  post.response.end('data: 2\n\n', () => post.response.req.socket.end())
  expect(await post.text).toBe('data: 1\n\ndata: 2\n\n')
  await closed
})
