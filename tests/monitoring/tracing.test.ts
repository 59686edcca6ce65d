import { context, propagation, SpanKind, trace } from '@opentelemetry/api'
import { InMemorySpanExporter, type ReadableSpan } from '@opentelemetry/sdk-trace'
import { contract, type Implementation, message, request, streaming, topic } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { afterEach, expect, it } from 'vitest'
import { z } from 'zod'
import { registerTracing } from '../../tools/test-support/src/tracing.ts'

const text = z.string()
const shop = contract('shop', { order: request({ input: text, output: text }) })
const stock = contract('stock', {
  reserve: request({ input: text, output: text, idempotent: true }),
  sold: message({ payload: text }),
  watch: streaming({ input: text, item: text }),
})

const exporter = new InMemorySpanExporter()

afterEach(() => {
  exporter.reset()
  for (const api of [trace, context, propagation]) api.disable()
})

/** The trace context that handlers saw. */
const seen: { trace?: string; customer?: string | undefined; logged?: string | undefined }[] = []

function applications(): Record<string, Implementation[]> {
  const note = (logFields: Readonly<Record<string, string>>): void => {
    const customer = propagation.getActiveBaggage()?.getEntry('customer')?.value
    const active = trace.getActiveSpan()?.spanContext()
    seen.push({ ...(active && { trace: active.traceId }), customer, logged: logFields.trace_id })
  }
  const kept = stock.implement({
    reserve: async (sku, { attempt, logFields }) => {
      note(logFields)
      if (attempt === 1) throw Object.assign(new RangeError('busy'), { retryable: true })
      return await trace.getTracer('user').startActiveSpan('read the shelf', async (span) => {
        await Promise.resolve()
        span.end()
        return sku
      })
    },
    sold: (_, { logFields }) => note(logFields),
    async *watch(sku, { logFields }) {
      note(logFields)
      yield sku
      note(logFields)
    },
  })
  const orders = shop.implement({
    order: async (sku, { node }) => await node.request(stock.reserve, sku, { to: 'c' }),
  })
  return { a: [], b: [orders], c: [kept], d: [kept] }
}

const cluster = async (nodes = ['a', 'b', 'c']) => {
  const all = applications()
  const options = (id: string) => ({ applications: all[id] })
  return await createTestCluster({ time: 'virtual', nodes, options })
}

/** Runs work like a web request handler: in a span, with a customer in the baggage. */
async function inSpan<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
  const baggage = propagation.createBaggage({ customer: { value: 'ada' } })
  const caller = propagation.setBaggage(context.active(), baggage)
  return await trace.getTracer('user').startActiveSpan(name, {}, caller, async (span) => {
    try {
      return await work()
    } finally {
      span.end()
    }
  })
}

/** Renders the spans and their kinds as an indented tree. */
function tree(spans: readonly ReadableSpan[], parent?: string, depth = 0): string[] {
  const children = spans.filter(({ parentSpanContext }) => parentSpanContext?.spanId === parent)
  return children
    .sort((one, other) => one.name.localeCompare(other.name))
    .flatMap((span) => {
      const { 'nodosum.node.id': node, 'nodosum.delivery.attempt': attempt } = span.attributes
      const facts = [SpanKind[span.kind], node, attempt].filter((fact) => fact !== undefined)
      const line = `${'  '.repeat(depth)}${span.name} (${facts.join(' ')})`
      return [line, ...tree(spans, span.spanContext().spanId, depth + 1)]
    })
}

it('one trace follows a request over three nodes, with its retry, and user spans are part of it', async () => {
  registerTracing(exporter)
  await using nodes = await cluster()
  seen.length = 0
  const order = inSpan('GET /order', () => nodes.node('a').request(shop.order, 'tea'))
  expect(await nodes.run(order)).toBe('tea')

  const spans = exporter.getFinishedSpans()
  expect(tree(spans)).toEqual([
    'GET /order (INTERNAL)',
    '  shop/order (CLIENT a 1)',
    '    shop/order (SERVER b 1)',
    '      stock/reserve (CLIENT b 2)',
    '        stock/reserve (SERVER c 1)',
    '        stock/reserve (SERVER c 2)',
    '          read the shelf (INTERNAL)',
  ])
  const [first, second] = spans.filter(({ name, kind }) => name === 'stock/reserve' && kind === 1)
  expect(first).toMatchObject({
    status: { code: 2, message: 'busy' },
    attributes: { 'error.type': 'RangeError', 'rpc.status_code': 'RangeError' },
  })
  expect(second).toMatchObject({
    status: { code: 0 },
    attributes: {
      'rpc.system.name': 'nodosum',
      'rpc.method': 'stock/reserve',
      'rpc.status_code': 'OK',
      'nodosum.app.id': 'stock',
      'nodosum.peer.id': 'b',
      'nodosum.stream.key': expect.any(String),
      'nodosum.payload.size': 4,
    },
  })
  const asked = spans.find(({ name, kind }) => name === 'stock/reserve' && kind === SpanKind.CLIENT)
  expect(asked).toMatchObject({
    attributes: { 'server.address': '10.0.0.3', 'server.port': 6_969, 'nodosum.peer.id': 'c' },
    events: [
      {
        name: 'nodosum.attempt.failed',
        attributes: { 'nodosum.delivery.attempt': 1, 'error.type': 'ERR_NODOSUM_REMOTE_ERROR' },
      },
    ],
  })
  const traceId = spans[0]?.spanContext().traceId
  expect(seen).toEqual(Array(2).fill({ trace: traceId, customer: 'ada', logged: traceId }))
})

it('a message continues the trace, and each receiver of a broadcast links to it', async () => {
  registerTracing(exporter)
  await using nodes = await cluster(['a', 'c', 'd'])
  const a = nodes.node('a')
  const messageId = await nodes.run(a.send(stock.sold, 'tea', { to: 'c', confirm: 'handled' }))
  const [received, sent] = exporter.getFinishedSpans()
  expect([sent?.name, sent?.kind]).toEqual(['send stock/sold', SpanKind.PRODUCER])
  expect([received?.name, received?.kind]).toEqual(['process stock/sold', SpanKind.CONSUMER])
  expect(received?.parentSpanContext?.spanId).toBe(sent?.spanContext().spanId)
  for (const span of [sent, received]) {
    expect(span?.attributes).toMatchObject({
      'messaging.system.name': 'nodosum',
      'messaging.destination.name': 'stock/sold',
      'messaging.message.id': messageId,
      'messaging.message.body.size': 4,
    })
  }

  exporter.reset()
  await nodes.run(a.broadcast(stock.sold, 'tea', { confirm: 'handled' }))
  const spans = exporter.getFinishedSpans()
  const broadcast = spans.find(({ kind }) => kind === SpanKind.PRODUCER)
  expect(broadcast?.attributes['messaging.batch.message_count']).toBe(2)
  const receivers = spans.filter(({ kind }) => kind === SpanKind.CONSUMER)
  expect(receivers.map(({ attributes }) => attributes['nodosum.node.id']).sort()).toEqual([
    'c',
    'd',
  ])
  expect(new Set(spans.map((span) => span.spanContext().traceId)).size).toBe(3)
  for (const { links, parentSpanContext } of receivers) {
    expect(parentSpanContext).toBeUndefined()
    expect(links.map((link) => link.context.spanId)).toEqual([broadcast?.spanContext().spanId])
  }
})

it('a stream is one span at each end, from the first item to the last', async () => {
  registerTracing(exporter)
  await using nodes = await cluster(['a', 'c'])
  seen.length = 0
  const items = async (): Promise<void> => {
    for await (const item of nodes.node('a').stream(stock.watch, 'tea')) expect(item).toBe('tea')
  }
  await nodes.run(inSpan('GET /watch', items))
  expect(tree(exporter.getFinishedSpans())).toEqual([
    'GET /watch (INTERNAL)',
    '  stock/watch (CLIENT a)',
    '    stock/watch (SERVER c 1)',
  ])
  expect(seen.map(({ customer }) => customer)).toEqual(['ada', 'ada'])
})

it('a tracer can be registered and removed at runtime, and without one handlers see no trace', async () => {
  await using nodes = await cluster(['a', 'c'])
  const a = nodes.node('a')
  const send = () => nodes.run(a.send(stock.sold, 'tea', { to: 'c', confirm: 'handled' }))
  seen.length = 0
  await send()
  expect(seen).toEqual([{}])
  registerTracing(exporter)
  // The tracing code loads lazily, which takes real time.
  const traced = async (): Promise<boolean> => {
    await nodes.advance(1_000)
    await send()
    return exporter.getFinishedSpans().length > 0
  }
  await expect.poll(traced).toBe(true)
  trace.disable()
  await nodes.advance(1_000)
  exporter.reset()
  await send()
  expect(exporter.getFinishedSpans()).toEqual([])
})

it('baggage that is too long for a header loses only its last entries', async () => {
  registerTracing(exporter)
  await using nodes = await cluster(['a', 'c'])
  seen.length = 0
  const entries = Object.fromEntries(
    ['customer', 'b', 'c'].map((name) => [name, { value: name.repeat(400).slice(0, 400) }]),
  )
  const long = propagation.setBaggage(context.active(), propagation.createBaggage(entries))
  const options = { to: 'c', confirm: 'handled' } as const
  await nodes.run(context.with(long, () => nodes.node('a').send(stock.sold, 'tea', options)))
  expect(seen[0]?.customer).toHaveLength(400)
})

it('a topic handler continues the trace of its publisher', async () => {
  registerTracing(exporter)
  const { changed } = contract('prices', { changed: topic({}) })
  await using nodes = await cluster(['a', 'b'])
  const customers: unknown[] = []
  await nodes.run(
    nodes
      .node('b')
      .subscribe(changed, {}, () =>
        customers.push(propagation.getActiveBaggage()?.getEntry('customer')?.value),
      ),
  )
  await nodes.run(inSpan('web', () => nodes.node('a').publish(changed, {}, 1)))
  await nodes.advance(100)
  expect(customers).toEqual(['ada'])
  expect(exporter.getFinishedSpans().map(({ kind }) => kind)).toEqual([
    SpanKind.PRODUCER,
    SpanKind.INTERNAL,
    SpanKind.CONSUMER,
  ])
})
