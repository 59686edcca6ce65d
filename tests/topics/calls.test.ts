import { contract, message, topic } from 'nodosum'
import { expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import { chat, code, listen, range, room, say, start } from './chat.ts'

test('a subscription gets the keys that it matches, and no character is special', async () => {
  const { cluster, a, b } = await start()
  const patterns = [{}, { tenant: 'a' }, { room: '*' }, { tenant: 'a', room: 'bc' }, { tenant: '' }]
  const listeners = await Promise.all(patterns.map((key) => listen(cluster, b, key as never)))
  const keys = [
    ['a', 'bc'],
    ['ab', 'c'],
    ['a', '*'],
    ['', '🙂'],
  ] as const
  for (const [index, [tenant, name]] of keys.entries())
    void a.publish(chat.said, { tenant, room: name }, index)
  await cluster.advance(100)
  expect(listeners.map(({ events }) => events)).toEqual([[0, 1, 2, 3], [0, 2], [2], [0], [3]])
  await cluster.expectDelivered('chat', { to: 'b', payload: 0, times: 3 })
  await cluster.expectNothingLost()
  expect(cluster.nodes.map((node) => node.subscribers(chat.said))).toEqual([['b'], [], ['b']])
  expect(a.metrics().topics).toMatchObject({ chat: { said: { published: 4, dropped: 0 } } })
  expect(b.metrics().topics).toMatchObject({ chat: { said: { received: 4, subscriptions: 5 } } })
})

test('own subscriptions get a copy after the call, unless includeSelf is false', async () => {
  const { cluster, a, b } = await start()
  const [own, other] = [
    await listen(cluster, a, {}, chat.raw),
    await listen(cluster, b, {}, chat.raw),
  ]
  const bytes = Buffer.from('x')
  void a.publish(chat.raw, {}, bytes)
  void a.publish(chat.raw, {}, bytes.fill('y'), { includeSelf: false })
  expect(own.events).toEqual([])
  await cluster.advance(100)
  expect([own.events.join(), other.events.join()]).toEqual(['x', 'x,y'])
})

test('mistaken calls fail in the compiler and at run time', async () => {
  const { a } = await start()
  const calls = [
    // @ts-expect-error a part is missing
    () => a.publish(chat.said, { tenant: 'a' }, 1),
    // @ts-expect-error a misspelled part would match everything
    () => a.subscribe(chat.said, { tenat: 'a' }),
    // so would an undefined one
    () => a.subscribe(chat.said, { tenant: undefined }),
    // @ts-expect-error and a missing await
    () => a.subscribe(chat.said, Promise.resolve(room)),
    // @ts-expect-error an iterator throws instead
    () => a.subscribe(chat.said, {}, { onGap: () => 1 }),
    // @ts-expect-error not a message
    () => a.send(chat.said, 1),
    () => a.publish(chat.said, { ...room, room: '\ud800' }, 1),
    async () => topic({ key: ['a', 'a'] }),
    async () => contract('x', { said: topic({}) }).implement({ said: () => 1 }),
  ]
  for (const call of calls) await expect(call()).rejects.toMatchObject(code('CONFIG_INVALID'))
  // @ts-expect-error not a number
  await expect(a.publish(chat.said, room, '1')).rejects.toMatchObject(code('PAYLOAD_INVALID'))
  await expect(a.publish(chat.raw, {}, new Uint8Array(2 ** 25))).rejects.toMatchObject(
    code('MESSAGE_TOO_LARGE'),
  )
})

test('closing, disposing or aborting ends only that subscription', async () => {
  const { cluster, a, b } = await start()
  const controller = new AbortController()
  const { signal } = controller
  const signals: AbortSignal[] = []
  await cluster.run(
    b.subscribe(chat.said, {}, (_, context) => new Promise(() => signals.push(context.signal)), {
      signal,
    }),
  )
  const [disposed, kept] = [await listen(cluster, b), await listen(cluster, b)]
  await say(cluster, a, 1)
  const pending = b.subscribe(chat.raw, {}, { signal })
  controller.abort()
  await expect(pending).rejects.toMatchObject(code('CANCELLED'))
  await disposed.subscription[Symbol.asyncDispose]()
  disposed.subscription.close()
  await say(cluster, a, 2)
  expect([signals.map(({ aborted }) => aborted), disposed.events, kept.events]).toEqual([
    [true],
    [1],
    [1, 2],
  ])
  kept.subscription[Symbol.dispose]()
  await cluster.until('the topic is withdrawn', () => a.subscribers(chat.said).length === 0)
  await say(cluster, a, 3)
  const again = await listen(cluster, b)
  await say(cluster, a, 4)
  expect(again.events).toEqual([4])
})

test('an iterator yields what came before a gap and then throws, or ends with its node', async () => {
  const { cluster, a, b } = await start()
  const messages = await cluster.run(b.subscribe(chat.said, {}))
  await say(cluster, a, 1)
  await cluster.kill('c')
  await cluster.converge()
  await say(cluster, a, 2)
  expect((await messages.next()).value).toEqual({ payload: 1, key: room, from: 'a' })
  await expect(messages.next()).rejects.toMatchObject({
    ...code('TOPIC_GAP'),
    details: { reason: 'failed', nodes: ['c'] },
  })
  const next = (await b.subscribe(chat.said, {})).next()
  await cluster.run(b.close())
  expect(await next).toMatchObject({ done: true })
  await expect(b.publish(chat.said, room, 1)).rejects.toMatchObject(code('SHUT_DOWN'))
})

test('stalled and throwing subscriptions affect only themselves in a burst', async () => {
  const { cluster, a, b } = await start()
  const counts = { stalled: 0, fast: 0, read: 0 }
  const gaps: string[] = []
  const onGap = (name: string) => () => {
    gaps.push(name)
    throw new Error('onGap')
  }
  await cluster.run(
    b.subscribe(chat.said, {}, () => new Promise(() => counts.stalled++), {
      onGap: onGap('stalled'),
    }),
  )
  await b.subscribe(chat.said, {}, async () => counts.fast++, { onGap: onGap('fast') })
  await b.subscribe(chat.said, {}, (number) => {
    if (number === 0) throw new Error('sync')
    return number === 1 && Promise.reject(new Error('async'))
  })
  const [unread, read] = [await b.subscribe(chat.said, {}), await b.subscribe(chat.said, {})]
  const reading = (async () => {
    for await (const _ of read) if (++counts.read === 12_000) break
  })()
  await say(cluster, a, ...range(12_000))
  await reading
  expect(counts).toEqual({ stalled: 10_000, fast: 12_000, read: 12_000 })
  expect(new Set(gaps)).toEqual(new Set(['stalled']))
  for (const _ of range(10_000)) await unread.next()
  await expect(unread.next()).rejects.toMatchObject(code('TOPIC_GAP'))
  expect(b.metrics().topics).toMatchObject({
    chat: { said: { handlerErrors: 2 + gaps.length, dropped: 2_001, subscriptions: 3 } },
  })
})

test('async schemas keep the order at both ends', async () => {
  const { cluster, a, b } = await start()
  const payload = z
    .number()
    .refine(
      (number) =>
        new Promise((resolve) =>
          cluster.scheduler.after(50 - 10 * number, () => resolve(number !== 2)),
        ),
    )
  const { said } = contract('slow', { said: topic({ payload }) })
  const { events } = await listen(cluster, b, {}, said)
  const results = await cluster.run(
    Promise.allSettled(range(5).map((number) => a.publish(said, {}, number))),
  )
  await cluster.advance(1_000)
  expect(results[2]).toMatchObject({ reason: code('PAYLOAD_INVALID') })
  expect(events).toEqual([0, 1, 3, 4])
})

test('another version of the contract gets the message or a gap', async () => {
  const { cluster, a, b } = await start()
  const version = (definition: Parameters<typeof topic<string>>[0]) =>
    contract('chat', { said: topic(definition) }).said
  const strict = await listen(cluster, b, {}, version({ payload: z.string() }))
  const longer = await listen(cluster, b, { thread: 'x' }, version({ key: ['room', 'thread'] }))
  const swapped = await listen(cluster, b, room, version({ key: ['room', 'tenant'] }))
  await say(cluster, a, 1)
  expect([strict.events, longer.events, swapped.events]).toEqual([['invalid'], ['invalid'], [1]])
  expect(b.health().checks.find(({ name }) => name === 'topics')).toMatchObject({
    status: 'degraded',
  })
})

test('middleware and onError run as for messages', async () => {
  const seen: unknown[] = []
  const { cluster, a, b } = await start({
    options: () => ({
      outgoingMiddleware: [
        (call, next) => {
          call.headers = { kind: call.kind }
          return next()
        },
      ],
      middleware: [
        ({ kind, application, method, context }, next) => {
          seen.push([kind, application, method, context.key])
          return next()
        },
      ],
      onError: (error) => seen.push(error),
    }),
  })
  const error = new Error('handler')
  await cluster.run(
    b.subscribe(chat.said, {}, (payload, { key, headers, from }) => {
      expectTypeOf([payload, key.room] as const).toEqualTypeOf<readonly [number, string]>()
      seen.push([key, headers, from])
      throw error
    }),
  )
  await say(cluster, a, 1)
  expect(seen).toEqual([['message', 'chat', 'said', null], [room, { kind: 'publish' }, 'a'], error])
})

test.each([
  { verb: 'subscribe', other: 'publish', checker: 'a', allowed: ['a', 'c'] },
  { verb: 'publish', other: 'subscribe', checker: 'b', allowed: ['b'] },
] as const)(
  'a new rule for $verb causes gaps until it is lifted',
  async ({ verb, other, checker, allowed }) => {
    const { cluster, a, b, c } = await start()
    const [denied, unaffected] = [await listen(cluster, b), await listen(cluster, c)]
    await say(cluster, a, 1)
    const rules = [
      { application: 'chat', verbs: [verb], from: [...allowed] },
      { application: 'chat', verbs: [other], from: ['*'] },
    ]
    await cluster.node(checker).reconfigure({ access: { rules } })
    await say(cluster, a, 2)
    await cluster
      .node(checker)
      .reconfigure({ access: { rules: [{ application: 'chat', from: ['*'] }] } })
    await say(cluster, a, 3)
    expect([denied.events, unaffected.events]).toEqual([
      [1, 'denied', 3],
      [1, 2, 3],
    ])
  },
)

test('own rules reject a call, and rules about topics count as effective', async () => {
  const mixed = contract('mixed', { said: topic({}), note: message({ payload: z.null() }) })
  const rules = ['chat', 'mixed'].map((application) => ({
    application,
    methods: ['said'],
    from: ['a'],
  }))
  const { cluster, a, b } = await start({
    applications: [mixed.implement({ note: () => {} })],
    options: () => ({ access: { rules } }),
  })
  await listen(cluster, a)
  await expect(b.subscribe(chat.said, {})).rejects.toMatchObject(code('ACL_DENIED'))
  await expect(b.publish(chat.said, room, 1)).rejects.toMatchObject(code('ACL_DENIED'))
  await cluster.advance(70_000)
  for (const node of cluster.nodes)
    expect(node.health().checks.find(({ name }) => name === 'access')).toMatchObject({
      status: 'ok',
    })
})

test('a handler publishes through its context, with its correlation id', async () => {
  const { cluster, a, b, c } = await start()
  const ids: string[] = []
  await cluster.run(c.subscribe(chat.said, {}, (_, { correlationId }) => ids.push(correlationId)))
  b.application('orders').onMessage((_, { node }) => node.publish(chat.said, room, 1))
  await cluster.run(a.application('orders').send('b', null, { correlationId: 'order-1' }))
  await cluster.advance(100)
  expect(ids).toEqual(['order-1'])
})
