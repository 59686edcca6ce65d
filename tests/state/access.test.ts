import { contract, message, ownerOf, request, topic } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { createTestCluster } from 'nodosum/testing'
import { expect, test } from 'vitest'
import { z } from 'zod'

test('values move under rules that allow each method only with the verb that it is used with', async () => {
  const shop = contract('shop', {
    add: request({ input: z.string(), output: z.number() }),
    flush: message({ payload: z.null() }),
    changed: topic({}),
  })
  const state = keyedState({ load: () => 0, handover: z.number() })
  const implementation = shop.implement(
    { add: (key, context) => state.use(context, key, (entry) => ++entry.value), flush: () => {} },
    { state },
  )
  const allow = (method: string, verb: 'request' | 'broadcast' | 'publish') => ({
    application: 'shop',
    methods: [method],
    verbs: [verb],
    from: ['*'],
  })
  const rules = [allow('add', 'request'), allow('flush', 'broadcast'), allow('changed', 'publish')]
  await using cluster = await createTestCluster({
    nodes: ['a', 'b'],
    time: 'virtual',
    seed: 1,
    applications: [implementation],
    options: { access: { rules } },
  })
  const keys = [...'abcdefghij']
  const add = (key: string) => cluster.node('a').request(shop.add, key, { to: ownerOf(key) })
  await cluster.run(Promise.all(keys.map(add)))
  await cluster.run(cluster.node('b').drain())
  expect(await cluster.run(Promise.all(keys.map(add)))).toEqual(keys.map(() => 2))
})
