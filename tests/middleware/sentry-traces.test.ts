import * as Sentry from '@sentry/node'
import { contract, job, message, request, streaming, topic } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { readAll } from './shop.ts'

const payload = z.string()
const shop = contract('shop', {
  order: request({ input: payload, output: z.void() }),
  sold: message({ payload }),
  ship: job({ payload }),
  watch: streaming({ input: payload, item: payload }),
  prices: topic({ payload }),
})

it("continues Sentry's trace in handlers of every kind, without a warning", async () => {
  Sentry.init({
    ...{ dsn: 'http://key@sentry.invalid/1', defaultIntegrations: false, sendClientReports: false },
    ...{ tracesSampleRate: 1, enableOpenTelemetrySetup: true },
    transport: () => ({ send: async () => ({}), flush: async () => true }),
  })
  onTestFinished(async () => void (await Sentry.close()))
  const warn = vi.spyOn(console, 'warn')
  const sent: Record<string, string | undefined> = {}
  const handled: Record<string, string> = {}
  const traceId = () => Sentry.getActiveSpan()?.spanContext().traceId
  const note = (kind: string): void => {
    handled[kind] = traceId() ?? 'none'
  }
  const handlers = shop.implement({
    ...{ order: note, sold: note, ship: note },
    async *watch(kind) {
      note(kind)
      yield kind
    },
  })
  await using cluster = await createTestCluster({
    time: 'virtual',
    nodes: ['a', 'b'],
    options: (id) => ({
      applications: id === 'b' ? [handlers] : [],
      middleware: [(_call, next) => Sentry.withIsolationScope(next)],
    }),
  })
  const caller = cluster.node('a')
  await cluster.run(cluster.node('b').subscribe(shop.prices, {}, note))
  const calls = {
    request: () => caller.request(shop.order, 'request'),
    message: () => caller.send(shop.sold, 'message'),
    broadcast: () => caller.broadcast(shop.sold, 'broadcast'),
    job: () => caller.enqueue(shop.ship, 'job'),
    stream: () => readAll(caller.stream(shop.watch, 'stream')),
    topic: () => caller.publish(shop.prices, {}, 'topic'),
  }
  for (const [name, call] of Object.entries(calls)) {
    const traced = (): Promise<unknown> => {
      sent[name] = traceId()
      return call()
    }
    await cluster.run(Sentry.startNewTrace(() => Sentry.startSpan({ name }, traced)))
  }
  await cluster.advance(5_000)
  expect(handled).toEqual(sent)
  expect(new Set(Object.values(handled)).size).toBe(6)
  expect(warn).not.toHaveBeenCalled()
})
