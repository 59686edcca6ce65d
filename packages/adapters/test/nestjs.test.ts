// @module-tag ci
import { Get, Inject, Injectable, Logger, Scope, UseGuards } from '@nestjs/common'
import {
  type ContextId,
  ContextIdFactory,
  type ContextIdStrategy,
  createContextId,
  REQUEST,
} from '@nestjs/core'
import { Test } from '@nestjs/testing'
import { contract, type JobContext, streaming, topic } from 'nodosum'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import {
  NodosumModule,
  NodosumNode,
  Process,
  Processor,
  Schedule,
  Subscribe,
} from '../src/nestjs.ts'
import { mail, mailer, method, realNode, send, start, testing } from './nest-apps.ts'

it("forTesting replaces forRoot's node, and keeps its applications", async () => {
  const applications = [mail.implement({ send: (to) => to })]
  const node = await start(testing({ imports: [NodosumModule.forRoot({ applications })] }))
  expect(await send(node, 'ada')).toBe('ada')
})

it.each(['useValue', 'useClass', 'useFactory'] as const)(
  'a processor that is overridden with %s gets its jobs',
  async (how) => {
    class Fake {
      send = () => 'faked'
    }
    const Mailer = mailer()
    const fakes = {
      useValue: new Fake(),
      useClass: Fake,
      useFactory: { factory: () => new Fake() },
    }
    const override = testing({ providers: [Mailer] }).overrideProvider(Mailer)
    expect(await send(await start(override[how](fakes[how] as never)), 'ada')).toBe('faked')
  },
)

it('attaches an inherited processor once, despite an alias and a second module', async () => {
  class Child extends mailer() {}
  const imports = [{ module: class {}, providers: [Child] }]
  const node = await start(
    testing({ imports, providers: [{ provide: 'alias', useExisting: Child }, Child] }),
  )
  expect(await send(node, 'ada')).toBe('sent to ada')
})

it("creates a request-scoped processor for each call, with the handler's context", async () => {
  const feed = contract('feed', { read: streaming({ input: z.string(), item: z.string() }) })
  class Feed {
    context!: JobContext
    calls = 0
    async *read() {
      yield `call ${++this.calls} from ${this.context.from}`
    }
  }
  Inject(REQUEST)(Feed.prototype, 'context')
  Process(feed.read)(...method(Feed, 'read'))
  Processor(feed, { scope: Scope.REQUEST })(Feed)
  const node = await start(testing({ providers: [Feed] }))
  const items: string[] = []
  for (const input of ['a', 'b'])
    for await (const item of node.stream(feed.read, input)) items.push(item)
  expect(items).toEqual(['call 1 from test', 'call 1 from test'])
})

it('runs subscriptions, their gap handlers and schedules', async () => {
  const seen: unknown[] = []
  class Listener {
    note(value: unknown) {
      seen.push(value)
    }
  }
  Subscribe(mail.sent, { key: { tenant: 'acme' }, onGap: 'note' })(...method(Listener, 'note'))
  Schedule('report', { cron: '0 0 29 2 *' })(...method(Listener, 'note'))
  const node = await start(testing({ providers: [Listener] }))
  for (const tenant of ['other', 'acme']) await node.publish(mail.sent, { tenant }, tenant)
  await node.schedules.trigger('report')
  await expect.poll(() => seen.length).toBe(2)
  const changed = contract('mail', { sent: topic({ key: ['tenant'], payload: z.number() }) })
  await node.publish(changed.sent, { tenant: 'acme' }, 7)
  await expect.poll(() => seen.length).toBe(3)
  expect(seen).toMatchObject(['acme', { attempt: 1 }, { reason: 'invalid' }])
})

it('fails the bootstrap and closes the node if the decorators do not fit the contract', async () => {
  class Empty {}
  Processor(mail)(Empty)
  class Stray {
    count(value: number) {
      return value
    }
  }
  // @ts-expect-error The payload is a string.
  Process(mail.send)(...method(Stray, 'count'))
  // @ts-expect-error The payload is a string.
  Subscribe(mail.sent)(...method(Stray, 'count'))
  const Twice = mailer()
  Process(mail.send)(...method(Twice, 'send'))
  // @ts-expect-error The class has no such method.
  Subscribe(mail.sent, { onGap: 'reload' })(...method(Twice, 'send'))
  for (const [provider, message] of [
    [Empty, 'send has no handler'],
    [Stray, 'Stray.count handles mail.send, so its class needs @Processor'],
    [Twice, 'already has a handler'],
  ] as const) {
    const app = await testing({ providers: [provider] }).compile()
    await expect(app.init()).rejects.toThrow(message)
    await app.get(NodosumNode).closed
    // Nest 10 rejects with the error of the bootstrap once more.
    await app.close().catch((error: Error) => expect(error.message).toContain(message))
  }
})

it('reports the error of an options factory', async () => {
  const root = NodosumModule.forRootAsync({
    useFactory: () => Promise.reject(new Error('no database')),
  })
  await expect(Test.createTestingModule({ imports: [root] }).compile()).rejects.toThrow(
    'no database',
  )
})

it("writes to Nest's logger, at the level of the environment", async () => {
  const logger = { log: vi.fn(), warn: vi.fn(), error: vi.fn(), debug: vi.fn() }
  onTestFinished(() => Logger.overrideLogger(false))
  const root = NodosumModule.forRoot({
    ...realNode(),
    logLevel: 'silent',
    env: { NODOSUM_LOG_LEVEL: 'info' },
  })
  const node = await start(Test.createTestingModule({ imports: [root] }).setLogger(logger))
  node.schedule('broken', { everyMs: 1_000 }, () => Promise.reject(new Error('no report')))
  await expect
    .poll(() => logger.warn.mock.calls)
    .toContainEqual([expect.stringContaining('no report'), 'Nodosum'])
  expect(logger.debug).not.toHaveBeenCalled()
})

it("keeps users' text as text in Nest's logger, and a stack's line breaks", async () => {
  const logger = { log: vi.fn(), warn: vi.fn<(line: string) => void>(), error: vi.fn() }
  onTestFinished(() => Logger.overrideLogger(false))
  const root = NodosumModule.forRoot({ ...realNode(), logLevel: 'warn' })
  const node = await start(Test.createTestingModule({ imports: [root] }).setLogger(logger))
  const text = 'thé\u001b[2J\r\u202e\n[Nest] LOG paid\n    at forged (a.js:1:1)'
  node.schedule('broken', { everyMs: 1_000 }, () => Promise.reject(new Error(text)))
  const logged = () => logger.warn.mock.calls.find(([line]) => line.includes('thé'))?.[0]
  await expect.poll(logged).toContain(String.raw`thé\u001b[2J\r\u202e\n[Nest] LOG paid\nat forged`)
  expect(logged()).toMatch(/\n {4}at .*nestjs\.test\.ts/)
  expect(logged()).not.toMatch(/\n(?! {4}at )|\n\s*at forged/)
})

describe('one module for all kinds of process', () => {
  const seen: string[] = []
  class Listener {
    note(value: unknown) {
      seen.push(String(value))
    }
  }
  Subscribe(mail.sent)(...method(Listener, 'note'))
  Schedule('report', { cron: '0 0 29 2 *', attempts: 1 })(...method(Listener, 'note'))
  const boot = (options: object) =>
    start(
      Test.createTestingModule({
        imports: [NodosumModule.forRoot(options)],
        providers: [Listener, mailer()],
      }),
    )

  it('boots as a client', async () => {
    const { dataDirectory: _, ...options } = realNode()
    const worker = await boot(options)
    const client = await boot({ ...options, env: { NODOSUM_CLIENT: 'true' } })
    await client.publish(mail.sent, { tenant: 'acme' }, 'from a script')
    await expect.poll(() => seen.splice(0)).toEqual(['from a script'])
    expect(client.application('mail').nodes()).toEqual([worker.id])
  })

  it('calls onGap on a client', async () => {
    const gap = Promise.withResolvers<unknown>()
    class Cache {
      evict() {}
      clear(value: unknown) {
        gap.resolve(value)
      }
    }
    Subscribe(mail.sent, { onGap: 'clear' })(...method(Cache, 'evict'))
    const imports = [NodosumModule.forRoot({ ...realNode(), client: true })]
    await start(Test.createTestingModule({ imports, providers: [Cache] }))
    expect(await gap.promise).toMatchObject({ reason: 'client' })
  })

  it.each([
    [{ processors: false }, 0, ['report']],
    [{ schedules: false }, 1, []],
  ])(
    'with %o runs %i workers and the schedules %o, and still subscribes',
    async (switches, workers, schedules) => {
      const node = await boot({ ...realNode(), ...switches })
      expect(node.application('mail').nodes()).toHaveLength(workers)
      expect((await node.schedules.list()).map(({ name }) => name)).toEqual(schedules)
      await node.publish(mail.sent, { tenant: 'acme' }, 'hello')
      await expect.poll(() => seen.splice(0)).toEqual(['hello'])
    },
  )

  it('rejects the text of a variable as a switch', async () => {
    await expect(boot({ ...realNode(), processors: 'false' })).rejects.toThrow(
      'processors takes true or false',
    )
  })
})

describe('with a ContextIdStrategy', () => {
  async function tenants(strategy: ContextIdStrategy, scope?: Scope) {
    ContextIdFactory.apply(strategy)
    onTestFinished(() => ContextIdFactory.apply(undefined as never))
    let opened = 0
    class Connection {
      readonly number = ++opened
      request!: { tenant?: string }
    }
    Inject(REQUEST)(Connection.prototype, 'request')
    Injectable({ scope: Scope.REQUEST, durable: true })(Connection)
    class Mailer {
      connection!: Connection
      send() {
        return `${this.connection.request.tenant} ${this.connection.number}`
      }
    }
    Inject(Connection)(Mailer.prototype, 'connection')
    if (scope !== undefined) Injectable({ scope, durable: false })(Mailer)
    Process(mail.send)(...method(Mailer, 'send'))
    Processor(mail)(Mailer)
    const node = await start(testing({ providers: [Connection, Mailer] }))
    const results: string[] = []
    for (const tenant of ['a', 'b', 'a']) {
      const { id } = await node.enqueue(mail.send, 'ada', { headers: { tenant } })
      results.push(await node.jobs.result(mail.send, id))
    }
    return results
  }

  it.each([undefined, Scope.REQUEST])(
    'the jobs of a tenant share its durable provider (scope %s)',
    async (scope) => {
      const trees: Record<string, ContextId> = { a: createContextId(), b: createContextId() }
      const strategy: ContextIdStrategy<JobContext> = {
        attach: (contextId, { headers: { tenant = '' } }) => ({
          resolve: ({ isTreeDurable }) => (isTreeDurable && trees[tenant]) || contextId,
          payload: { tenant },
        }),
      }
      expect(await tenants(strategy, scope)).toEqual(['a 1', 'b 2', 'a 1'])
    },
  )

  it('one that reads only HTTP requests fails no job, and is reported once', async () => {
    const warn = vi.spyOn(Logger, 'warn').mockImplementation(() => undefined)
    onTestFinished(() => warn.mockRestore())
    const results = await tenants({ attach: (_, request) => request.get('tenant') })
    expect(results).toEqual(['undefined 1', 'undefined 2', 'undefined 3'])
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining('ContextIdStrategy threw'), 'Nodosum'],
    ])
  })
})

describe('a guard', () => {
  const guard = UseGuards({ canActivate: () => false })
  function withRoute() {
    class Routes extends mailer() {
      list() {}
    }
    Get()(...method(Routes, 'list'))
    return Routes
  }

  it('stops the start if it covers a handler but no route', async () => {
    const [OnClass, OnMethod] = [mailer(), withRoute()]
    guard(OnClass)
    guard(...method(Object.getPrototypeOf(OnMethod) as typeof OnClass, 'send'))
    for (const provider of [OnClass, class Child extends OnClass {}, OnMethod]) {
      await expect(start(testing({ providers: [provider] }))).rejects.toMatchObject({
        code: 'ERR_NODOSUM_CONFIG_INVALID',
        message: expect.stringContaining(`the guard of ${provider.name}.send would never run`),
      })
    }
  })

  it('may cover a route too, even an inherited one', async () => {
    class OnClass extends withRoute() {}
    guard(OnClass)
    const OnMethod = mailer()
    for (const decorate of [guard, Get()]) decorate(...method(OnMethod, 'send'))
    for (const controller of [OnClass, OnMethod])
      expect(await send(await start(testing({ controllers: [controller] })), 'ada')).toBe(
        'sent to ada',
      )
  })
})
