import { buildSchema, GraphQLError, parse, subscribe } from 'graphql-15'
import { PubSubEngine, withFilter } from 'graphql-subscriptions-2'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, vi } from 'vitest'
import { createPubSub as createYogaPubSub } from 'yoga-subscription-3'
import { createPubSub } from '../src/graphql-subscriptions.ts'
import { createEventTarget } from '../src/graphql-yoga.ts'

vi.mock('graphql', () => import('graphql-15'))
vi.mock('graphql-subscriptions', () => import('graphql-subscriptions-2'))

it('serves a filtered subscription with graphql 15 and graphql-subscriptions 2', async () => {
  await using cluster = await createTestCluster({ nodes: ['a'], time: 'virtual' })
  const pubsub: PubSubEngine = await cluster.run(createPubSub(cluster.node('a')))
  expect(pubsub).toBeInstanceOf(PubSubEngine)
  const count = withFilter(
    () => pubsub.asyncIterator('counted'),
    async (event) => event.count > 1,
  )
  const results = (await subscribe({
    schema: buildSchema('type Query { ok: Boolean } type Subscription { count: Int }'),
    document: parse('subscription { count }'),
    rootValue: { count },
  })) as AsyncIterableIterator<unknown>
  const first = results.next()
  await cluster.run(Promise.all([1, 2].map((count) => pubsub.publish('counted', { count }))))
  expect((await cluster.run(first)).value).toEqual({ data: { count: 2 } })
})

it('delivers events and error codes with graphql 15 and the pub/sub of Yoga 3', async () => {
  await using cluster = await createTestCluster({ nodes: ['a'], time: 'virtual' })
  const eventTarget = await cluster.run(createEventTarget(cluster.node('a')))
  const pubsub = createYogaPubSub<{ said: [room: string, text: string] }>({ eventTarget })
  const events = pubsub.subscribe('said', 'lobby')
  const first = events.next()
  pubsub.publish('said', 'attic', 'psst')
  pubsub.publish('said', 'lobby', 'hello')
  expect((await cluster.run(first)).value).toBe('hello')
  const last = events.next().catch((error: unknown) => error)
  eventTarget.close()
  expect(await last).toBeInstanceOf(GraphQLError)
  expect(await last).toMatchObject({ extensions: { code: 'ERR_NODOSUM_SHUT_DOWN' } })
})
