// @module-tag ci
/** Closes an application that has the modules which real ones have, since their hooks change Nest's shutdown. */
import { once } from 'node:events'
import { Agent, get, type Server } from 'node:http'
import { connect } from 'node:net'
import { Controller, Get, Inject, type ModuleMetadata, type Provider, Sse } from '@nestjs/common'
import { ConfigModule } from '@nestjs/config'
import { NestFactory } from '@nestjs/core'
import { ExpressAdapter } from '@nestjs/platform-express'
import { FastifyAdapter } from '@nestjs/platform-fastify'
import { IoAdapter } from '@nestjs/platform-socket.io'
import { ScheduleModule } from '@nestjs/schedule'
import { TerminusModule } from '@nestjs/terminus'
import { WebSocketGateway } from '@nestjs/websockets'
import { NEVER } from 'rxjs'
import { io } from 'socket.io-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { WebSocket, WebSocketServer } from 'ws'
import { NodosumModule, type NodosumModuleOptions, NodosumNode } from '../src/nestjs.ts'
import { mailer, method, realNode, send } from './nest-apps.ts'

interface Setup extends Pick<ModuleMetadata, 'imports' | 'providers'> {
  readonly isFastify?: boolean
}

class Gateway {}
WebSocketGateway({ destroyUpgrade: false })(Gateway)

const config = () => ConfigModule.forRoot({ ignoreEnvFile: true })
const all = (): Setup => ({
  imports: [ScheduleModule.forRoot(), TerminusModule, config()],
  providers: [Gateway],
})
const setups: [string, () => Setup][] = [
  ['ScheduleModule', () => ({ imports: [ScheduleModule.forRoot()] })],
  ['TerminusModule', () => ({ imports: [TerminusModule] })],
  ['ConfigModule', () => ({ imports: [config()] })],
  ['a gateway', () => ({ providers: [Gateway] })],
  ['all the usual modules', all],
  ['all the usual modules on Fastify', () => ({ ...all(), isFastify: true })],
]

async function serve(setup: Setup, drain: NodosumModuleOptions['drain']) {
  const [arrived, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const events: unknown[] = []
  class Web {
    node!: NodosumNode
    order() {
      return send(this.node, 'ada')
    }
    async report() {
      arrived.resolve()
      await released.promise
      const text = await this.order()
      events.push('reported')
      return text
    }
    news() {
      return NEVER
    }
    onModuleDestroy() {
      events.push('destroyed')
    }
  }
  Inject(NodosumNode)(Web.prototype, 'node')
  for (const name of ['order', 'report'] as const) Get(name)(...method(Web, name))
  Sse('news')(...method(Web, 'news'))
  Controller()(Web)
  const log = (fields: { event?: string }) => {
    if (fields.event === 'server.cut_off') events.push('cut off')
  }
  const logger = { debug() {}, info() {}, warn: log, error: log, child: () => logger }
  const root = {
    module: class {},
    imports: [NodosumModule.forRoot({ ...realNode(), drain, logger }), ...(setup.imports ?? [])],
    controllers: [Web],
    providers: [mailer(), ...(setup.providers ?? [])],
  }
  const platform = setup.isFastify ? new FastifyAdapter() : new ExpressAdapter()
  const app = await NestFactory.create(root, platform, { logger: false, abortOnError: false })
  await app.useWebSocketAdapter(new IoAdapter(app)).listen(0, '127.0.0.1')
  const server: Server = app.getHttpServer()
  const url = await app.getUrl()
  const node = app.get(NodosumNode)
  return { app, node, server, url, events, arrived: arrived.promise, release: released.resolve }
}

/** Opens a WebSocket of `ws` beside Nest, which therefore does not close it. */
async function openWebSocket(server: Server, url: string): Promise<{ code: Promise<number> }> {
  const sockets = new WebSocketServer({ noServer: true })
  server.on('upgrade', (request, socket, head) => {
    if (request.url === '/ws') sockets.handleUpgrade(request, socket, head, () => undefined)
  })
  const client = new WebSocket(`${url.replace('http', 'ws')}/ws`)
  await once(client, 'open')
  return { code: once(client, 'close').then(([code]) => code) }
}

async function openSocketIo(url: string, transport: string) {
  const client = io(url, { transports: [transport], reconnection: false, forceNew: true })
  onTestFinished(() => void client.close())
  await new Promise<void>((resolve) => client.once('connect', resolve))
  return client
}

const text = (url: string): Promise<string> => fetch(url).then((response) => response.text())

describe.each(setups)('an application with %s', (_, setupOf) => {
  it('serves its routes through the notice, finishes open requests, and ends its other connections', async () => {
    const [setup, noticeMs] = [setupOf(), 1_500]
    const { app, node, server, url, events, arrived, release } = await serve(setup, { noticeMs })
    const transports = setup.providers ? ['polling', 'websocket'] : []
    const browsers = await Promise.all(transports.map((name) => openSocketIo(url, name)))
    const webSocket = await openWebSocket(server, url)
    const news = (await fetch(`${url}/news`)).text()
    const agent = new Agent({ keepAlive: true })
    onTestFinished(() => agent.destroy())
    await new Promise((idle) =>
      get(`${url}/order`, { agent }, (got) => got.resume().on('end', idle)),
    )
    const report = text(`${url}/report`)
    await arrived

    const startedMs = performance.now()
    const closed = app.close()
    await expect.poll(() => node.readiness().status).toBe('draining')
    do expect(await text(`${url}/order`)).toBe('sent to ada')
    while (performance.now() - startedMs < noticeMs / 2)
    // The report outlasts the notice, and the time that the rest of an idle node's drain would take.
    await expect.poll(() => performance.now() - startedMs).toBeGreaterThan(noticeMs + 700)
    release()
    expect(await report).toBe('sent to ada')
    await closed
    expect(events).toEqual(['reported', 'destroyed'])
    // A connection that counted as a request would have held the drain for half of its deadline.
    expect(performance.now() - startedMs).toBeLessThan(14_000)
    expect(await webSocket.code).toBe(1001)
    expect((await news).trim()).toBe('')
    await expect.poll(() => browsers.filter((one) => one.connected)).toEqual([])
  })
})

describe.each([
  ['Express', false],
  ['Fastify', true],
])('on %s', (_, isFastify) => {
  it("Terminus's delay keeps the port, WebSockets and event streams open", async () => {
    const imports = [TerminusModule.forRoot({ gracefulShutdownTimeoutMs: 2_000 })]
    const { app, server, url, events } = await serve({ imports, isFastify }, { noticeMs: 0 })
    const { code } = await openWebSocket(server, url)
    const news = (await fetch(`${url}/news`)).text()
    const ends = [code, news].map((ended) => ended.then(() => server.listening))
    // Terminus waits only for this signal, which Nest's signal handler passes in the same way.
    const closed = (app.close as (signal: string) => Promise<void>).call(app, 'SIGTERM')
    await expect.poll(() => events).toContain('destroyed')
    const destroyedMs = performance.now()
    do expect((await fetch(`${url}/missing`)).status).toBe(404)
    while (performance.now() - destroyedMs < 700)
    await closed
    expect(await Promise.all(ends)).toEqual([false, false])
  })

  it('a request that never ends is cut off, and so is a WebSocket that does not answer', async () => {
    const setup = { ...all(), isFastify }
    const { app, server, url, events, arrived } = await serve(setup, { deadlineMs: 1_600 })
    const upgraded = once(server, 'upgrade')
    const silent = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => undefined)
    onTestFinished(() => void silent.destroy())
    silent.write('GET /ws HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n')
    await upgraded
    const report = text(`${url}/report`).catch(() => 'failed')
    await arrived
    await app.close()
    expect([await report, events]).toEqual(['failed', ['destroyed', 'cut off']])
  })
})

it('a request that is open when Nest closes the port may still finish', async () => {
  const [began, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const beforeApplicationShutdown = () => [began.resolve(), ended.promise][1]
  const providers: Provider[] = [{ provide: 'delay', useValue: { beforeApplicationShutdown } }]
  const { app, server, url, events } = await serve({ providers }, { noticeMs: 0 })
  const closed = app.close()
  await began.promise
  const upload = connect(Number(new URL(url).port), '127.0.0.1')
  upload.write(
    'POST / HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{',
  )
  await once(server, 'request')
  ended.resolve()
  await expect.poll(() => server.listening).toBe(false)
  upload.write('}')
  expect(String(await once(upload, 'data'))).toContain('404')
  await closed
  expect(events).toEqual(['destroyed'])
})
