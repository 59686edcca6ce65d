// @module-tag ci
import type { ServerResponse } from 'node:http'
import { Controller, Get, Global, Inject, Logger, Module, type Provider, Res } from '@nestjs/common'
import { ModulesContainer, NestFactory } from '@nestjs/core'
import { Test } from '@nestjs/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { NodosumModule, type NodosumModuleOptions, NodosumNode, Subscribe } from '../src/nestjs.ts'
import { createStorage } from '../src/nestjs-throttler.ts'
import { mail, mailer, method, realNode, send, start, testing } from './nest-apps.ts'

function warnings() {
  const warn = vi.spyOn(Logger, 'warn').mockImplementation(() => undefined)
  onTestFinished(() => warn.mockRestore())
  return warn.mock.calls
}

it.each(['app.close', 'node.drain'])(
  "a worker's handlers run between the root module's hooks, until %s",
  async (how) => {
    const events: string[] = []
    class Root {
      node!: NodosumNode
      onApplicationBootstrap() {
        events.push(`bootstrap with ${this.node.application('mail').nodes().length} workers`)
      }
      async onModuleDestroy() {
        events.push('destroy')
        await this.node.enqueue(mail.send, 'bob')
        events.push('enqueued')
      }
    }
    Inject(NodosumNode)(Root.prototype, 'node')
    const Mailer = mailer(async (to) => {
      events.push('job started')
      await expect.poll(() => node.readiness().status).toBe('draining')
      events.push('job ended')
      return to
    })
    const config = {
      module: class {},
      providers: [{ provide: 'config', useValue: realNode() }],
      exports: ['config'],
    }
    const root = NodosumModule.forRootAsync({
      imports: [config],
      inject: ['config'],
      useFactory: async (options) => options,
    })
    Module({ imports: [root], providers: [Mailer] })(Root)
    const app = await NestFactory.createApplicationContext(Root, {
      logger: false,
      abortOnError: false,
    })
    const node = app.get(NodosumNode)
    await node.enqueue(mail.send, 'ada')
    await expect.poll(() => events).toContain('job started')
    await (how === 'app.close' ? app.close() : node.drain({ server: app }))
    expect(events).toEqual([
      'bootstrap with 0 workers',
      'job started',
      'job ended',
      'destroy',
      'enqueued',
    ])
    expect(await Promise.race([node.closed, Promise.resolve('open')])).toMatchObject({
      kind: 'closed',
    })
  },
)

it('an HTTP request in flight can use the handlers while the application closes', async () => {
  const arrived = Promise.withResolvers<void>()
  class Web {
    async get(): Promise<string> {
      arrived.resolve()
      await expect.poll(() => app.getHttpServer().listening).toBe(false)
      return send(app.get(NodosumNode), 'ada')
    }
  }
  Get()(...method(Web, 'get'))
  Controller()(Web)
  const app = (
    await testing({ controllers: [Web], providers: [mailer()] }).compile()
  ).createNestApplication()
  await app.listen(0, '127.0.0.1')
  const response = fetch(await app.getUrl()).then((each) => each.text())
  await arrived.promise
  await app.close()
  expect(await response).toBe('sent to ada')
})

it('handlers run between the hooks of every kind of module, without a warning', async () => {
  const [seen, warned] = [[] as string[], warnings()]
  const hooks = (name: string): Provider => ({
    provide: name,
    inject: [NodosumNode],
    useFactory: (node: NodosumNode) => {
      const note = () => seen.push(`${node.application('mail').nodes().length} workers`)
      return { onApplicationBootstrap: note, onModuleDestroy: note }
    },
  })
  const moduleOf = (name: string, more: object = {}) => ({
    module: class {},
    providers: [hooks(name)],
    exports: [name],
    ...more,
  })
  class Database {}
  Global()(Database)
  Module({
    imports: [moduleOf('injected')],
    providers: [hooks('global'), { provide: 'pool', inject: ['injected'], useFactory: () => ({}) }],
  })(Database)
  const root = NodosumModule.forRootAsync({ imports: [{ module: class {} }], useFactory: realNode })
  const imports = [Database, moduleOf('feature', { imports: [moduleOf('nested'), root] })]
  const app = await Test.createTestingModule({
    imports,
    providers: [hooks('root'), mailer()],
  }).compile()
  await app.init()
  expect(await send(app.get(NodosumNode), 'ada')).toBe('sent to ada')
  await app.close()
  expect(seen).toEqual(Array(10).fill('0 workers'))
  expect(warned).toEqual([])
})

it('warns, and names the safe set-up, if Nest orders its modules in another way', async () => {
  const warned = warnings()
  class Late {}
  const app = await testing({ imports: [{ module: Late }] }).compile()
  onTestFinished(() => app.close())
  for (const module of app.get(ModulesContainer).values())
    if (module.metatype === Late) module.distance = -2
  await app.init()
  expect(warned).toEqual([
    [expect.stringMatching(/bootstraps Late after.*closeOnSignals/), 'Nodosum'],
  ])
  expect(app.get(Late)).not.toHaveProperty('onApplicationBootstrap')
})

describe('an application with beforeApplicationShutdown', () => {
  async function serve(hooks: object, drain: NodosumModuleOptions['drain'] = {}) {
    const [options, seen] = [realNode(), [] as string[]]
    class Web {
      node!: NodosumNode
      async order() {
        const { totalHits } = await storage.increment('ada', 60_000, 100, 0, 'default')
        await this.node.publish(mail.sent, { tenant: 'acme' }, `hit ${totalHits}`)
        return (await this.node.enqueue(mail.send, 'ada')).status
      }
      events(response: ServerResponse) {
        response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders()
      }
      async forward(text: string) {
        seen.push(text)
      }
    }
    Inject(NodosumNode)(Web.prototype, 'node')
    Get()(...method(Web, 'order'))
    Get('events')(...method(Web, 'events'))
    Res()(Web.prototype, 'events', 0)
    Subscribe(mail.sent)(...method(Web, 'forward'))
    Controller()(Web)
    const module = await Test.createTestingModule({
      imports: [NodosumModule.forRoot({ ...options, drain })],
      controllers: [Web],
      providers: [{ provide: 'health', useValue: hooks }],
    }).compile()
    const app = module.createNestApplication()
    const storage = createStorage(app.get(NodosumNode), { name: 'api' })
    await app.listen(0, '127.0.0.1')
    return { app, seen, options, url: await app.getUrl() }
  }

  it('serves routes and subscriptions during that hook, and closes the node afterwards', async () => {
    const [began, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const beforeApplicationShutdown = () => [began.resolve(), ended.promise][1]
    const { app, seen, options, url } = await serve({ beforeApplicationShutdown })
    const { dataDirectory: _, ...shared } = options
    const handled: string[] = []
    const Mailer = mailer((to) => String(handled.push(to)))
    const other = await start(
      Test.createTestingModule({ imports: [NodosumModule.forRoot(shared)], providers: [Mailer] }),
    )
    const node = app.get(NodosumNode)
    const closed = app.close()
    await began.promise
    for (const hit of [1, 2, 3]) {
      expect(await (await fetch(url)).text()).toBe('added')
      await other.publish(mail.sent, { tenant: 'acme' }, 'from afar')
      await expect.poll(() => seen.slice(2 * hit - 2).sort()).toEqual(['from afar', `hit ${hit}`])
    }
    ended.resolve()
    await closed
    expect(await node.closed).toMatchObject({ kind: 'closed' })
    await expect.poll(() => handled).toHaveLength(3)
    await expect(fetch(url)).rejects.toThrow()
  })

  it.each([
    ['without', {}],
    ['with', { onModuleDestroy() {} }],
  ])('gives load balancers their notice before that hook, %s onModuleDestroy', async (_, hooks) => {
    let hookMs = 0
    const beforeApplicationShutdown = () => {
      hookMs = performance.now()
    }
    const { app, url } = await serve({ ...hooks, beforeApplicationShutdown }, { noticeMs: 2_000 })
    const server = app.getHttpServer()
    const close = vi.spyOn(server, 'close')
    const startedMs = performance.now()
    const closed = app.close()
    await expect.poll(() => app.get(NodosumNode).readiness().status).toBe('draining')
    expect((await fetch(url)).headers.get('connection')).toBe('close')
    await expect.poll(() => close.mock.calls.length).toBeGreaterThan(0)
    expect(hookMs - startedMs).toBeGreaterThan(1_990)
    await closed
  })

  it('is not kept open by an event stream', async () => {
    const { app, url } = await serve({ beforeApplicationShutdown() {} }, { deadlineMs: 2_000 })
    const events = (await fetch(`${url}/events`)).text().catch(() => 'cut')
    await app.close()
    expect(await events).toMatch(/^(cut)?$/)
  })
})
