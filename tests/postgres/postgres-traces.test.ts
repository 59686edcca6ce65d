// @module-tag ci
import { createRequire } from 'node:module'
import { SpanStatusCode, trace } from '@opentelemetry/api'
import { PgInstrumentation } from '@opentelemetry/instrumentation-pg'
import { InMemorySpanExporter } from '@opentelemetry/sdk-trace'
import { contract, event, job } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { registerTracing } from '../../tools/test-support/src/tracing.ts'
import { scratch, startNode } from '../support/start-nodes.ts'

const exporter = new InMemorySpanExporter()
const provider = registerTracing(exporter)
new PgInstrumentation().setTracerProvider(provider)
// The instrumentation patches the classes when they are required, which an import does not do.
const require = createRequire(import.meta.url)
const pg = require('pg')
createRequire(require.resolve('pg'))('pg-pool')

const server = onePostgres()
const eventually = { timeout: patienceMs }
const names = () => exporter.getFinishedSpans().map(({ name }) => name)
const mail = contract('mail', { send: job({ payload: z.string(), attempts: 1 }) })

async function setUp(cluster: string, isWrapped = false) {
  const pool = new pg.Pool((await server()).config)
  onTestFinished(() => pool.end())
  const client = isWrapped
    ? { query: (text: string, values?: unknown[]) => pool.query(text, values) }
    : pool
  const worker = mail.implement({
    send: async (what, { postpone }) => {
      if (what === 'later') postpone(3_600_000)
      if (what === 'fail')
        throw new TypeError('fetch failed', { cause: new Error('the port is closed') })
      await pool.query('VALUES (1)')
    },
  })
  const options = {
    cluster,
    profile: 'development' as const,
    developmentDirectory: scratch(),
    applications: [worker],
  }
  const start = () => startNode({ ...options, store: postgresStore(client) })
  exporter.reset()
  const nodes = [await start(), await start()] as const
  await settled(nodes)
  return { pool, nodes }
}

it.each([
  ['pool', false],
  ['wrapper', true],
])('starts no span for housekeeping, through a %s', async (cluster, isWrapped) => {
  const { pool, nodes } = await setUp(cluster, isWrapped)
  let statements = 0
  pool.on('release', () => statements++)
  for (const node of nodes)
    for (const name of ['report', 'cleanup', 'invoices', 'backup'])
      node.schedule(name, { cron: '30 2 29 2 *' }, () => {})
  // A write sends a hint to the other node.
  await nodes[0].register('rates').compareAndSet(0, 1)
  await expect.poll(() => statements, eventually).toBeGreaterThan(60)
  expect(names()).toEqual([])
  await pool.query('VALUES (1)')
  expect(names()).toEqual(expect.arrayContaining(['pg-pool.connect', 'pg.query:VALUES postgres']))
})

it("keeps the statements of the caller's transaction and of the handler in the trace", async () => {
  const { pool, nodes } = await setUp('own')
  const transaction = await pool.connect()
  await transaction.query('BEGIN')
  exporter.reset()
  const { traceId } = await trace
    .getTracer('user')
    .startActiveSpan('POST /signup', async (span) => {
      await nodes[0].enqueue(mail.send, 'now', { transaction })
      expect(names()).toContainEqual(expect.stringMatching(/^pg\.query:/))
      await transaction.query('COMMIT')
      return span.spanContext()
    })
    .finally(() => transaction.release())
  await expect.poll(names, eventually).toContain('process mail/send')
  expect(names()).toContain('pg.query:VALUES postgres')
  expect(new Set(exporter.getFinishedSpans().map((span) => span.spanContext().traceId))).toEqual(
    new Set([traceId]),
  )
})

it("names the event in the spans of a subscriber's job, and not its id", async () => {
  const placed = event('orders.placed', { payload: z.string() })
  const billing = contract('billing', { invoice: job({ on: placed }) })
  const node = await startNode({
    ...{ cluster: 'events', profile: 'development', developmentDirectory: scratch() },
    store: postgresStore((await server()).pool),
    subscribers: [billing],
    applications: [billing.implement({ invoice: () => undefined })],
  })
  await node.emit(placed, 'tea', { id: 'order-4711' })
  await expect.poll(names, eventually).toContain('process billing/invoice')
  const all = exporter.getFinishedSpans().filter(({ name }) => name.endsWith('billing/invoice'))
  expect(all.map(({ attributes }) => attributes['nodosum.event.name'])).toEqual(
    Array(2).fill(placed.name),
  )
  expect(JSON.stringify(all.map(({ attributes }) => attributes))).not.toContain('order-4711')
})

it('records the exception of a failed job, and no error for a postponed one', async () => {
  const { nodes } = await setUp('errors')
  const spanOf = async (payload: string) => {
    exporter.reset()
    await nodes[0].enqueue(mail.send, payload)
    return await vi.waitUntil(
      () => exporter.getFinishedSpans().find(({ name }) => name === 'process mail/send'),
      eventually,
    )
  }
  expect(await spanOf('later')).toMatchObject({
    status: { code: SpanStatusCode.UNSET },
    attributes: { 'nodosum.job.postponed_ms': 3_600_000 },
    events: [],
  })
  const attributes = {
    'exception.type': 'TypeError',
    'exception.message': 'fetch failed',
    'exception.stacktrace': expect.stringMatching(
      /postgres-traces\.test\.ts.*Caused by: Error: the port is closed/s,
    ),
  }
  expect(await spanOf('fail')).toMatchObject({
    status: { code: SpanStatusCode.ERROR },
    events: [{ name: 'exception', attributes }],
  })
})
