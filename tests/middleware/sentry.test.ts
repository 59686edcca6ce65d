import { AsyncLocalStorage } from 'node:async_hooks'
import * as Sentry from '@sentry/node'
import { expect, it, onTestFinished } from 'vitest'
import { delay, readAll, shop, shopCluster } from './shop.ts'

it('Sentry reports the errors of concurrent handlers of every kind, each for its own user', async () => {
  const events: Sentry.Event[] = []
  Sentry.init({
    dsn: 'http://key@sentry.invalid/1',
    defaultIntegrations: false,
    sendClientReports: false,
    transport: () => ({
      send: async ([, items]) => {
        for (const [{ type }, item] of items)
          if (type === 'event') events.push(item as Sentry.Event)
        return {}
      },
      flush: async () => true,
    }),
  })
  onTestFinished(async () => void (await Sentry.close()))
  const store = new AsyncLocalStorage<unknown>()
  const inherited = new Set<unknown>()
  const logIn = (user: unknown): void => {
    inherited.add(Sentry.getIsolationScope().getUser()?.id).add(store.getStore())
    store.enterWith(user)
    Sentry.setUser({ id: String(user) })
  }
  const fail = async (user: unknown): Promise<never> => {
    logIn(user)
    await delay(cluster, 500)
    throw new Error(String(user))
  }
  const cluster = await shopCluster(
    {
      ...{ ask: fail, tell: fail, work: fail },
      async *list(user) {
        logIn(user)
        yield user
        await delay(cluster, 500)
        Sentry.captureException(new Error(user), { tags: { kind: 'step' } })
        throw new Error(user)
      },
    },
    {
      middleware: [(_call, next) => Sentry.withIsolationScope(next)],
      onError: (error, { kind }) => Sentry.captureException(error, { tags: { kind } }),
    },
  )
  const [web, worker] = [cluster.node('web'), cluster.node('worker')]
  const callAll = (): Promise<unknown> => {
    Sentry.setUser({ id: 'caller' })
    worker.application('plain').onMessage(fail).onRequest(fail)
    worker.schedule('report', { everyMs: 86_400_000, deliveriesMax: 1 }, () => fail('tick'))
    return Promise.allSettled([
      web.request(shop.ask, 'remote'),
      worker.request(shop.ask, 'local'),
      web.send(shop.tell, 'sent'),
      web.broadcast(shop.tell, 'broadcast'),
      web.send(shop.work, 'retried'),
      worker.send(shop.work, 'keyed', { deliveriesMax: 1, idempotencyKey: 'one' }),
      web.send(shop.work, 'slow', { deliveriesMax: 1, handlerTimeoutMs: 100 }),
      web.application('plain').request('worker', 'untyped'),
      web.application('plain').send('worker', 'untyped'),
      readAll(web.stream(shop.list, 'rows')),
      worker.schedules.trigger('report'),
    ])
  }
  await cluster.run(store.run('caller', () => Sentry.withIsolationScope(callAll)))
  await cluster.advance(10_000)
  await Sentry.flush()
  const lines = events.map(
    ({ tags, user, exception }) =>
      `${String(tags?.kind)} of ${user?.id}: ${exception?.values?.[0]?.value}`,
  )
  expect(lines.sort()).toEqual([
    'job of keyed: keyed',
    'job of retried: retried',
    'job of retried: retried',
    'job of slow: the handler timed out after 100 ms (handlerTimeoutMs)',
    'message of broadcast: broadcast',
    'message of sent: sent',
    'message of untyped: untyped',
    'request of local: local',
    'request of remote: remote',
    'request of untyped: untyped',
    'schedule of tick: tick',
    'step of rows: rows',
    'stream of rows: rows',
  ])
  expect([...inherited]).toEqual([undefined])
})
