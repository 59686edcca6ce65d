// @module-tag ci
import { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { queryObjects } from 'node:v8'
import { withFilter } from 'graphql-subscriptions'
import { createPubSub as createYogaPubSub } from 'graphql-yoga'
import { contract, type Node, topic } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { EventIterator } from '../src/graphql/event-iterator.ts'
import { createPubSub, type GraphqlOptions } from '../src/graphql-subscriptions.ts'
import { createEventTarget } from '../src/graphql-yoga.ts'

interface Adapter {
  publish(trigger: string, payload: unknown): Promise<void>
  subscribe(trigger: string): AsyncIterableIterator<unknown>
}
type Open<Opened> = (node: Node, options?: GraphqlOptions) => Promise<Opened>

const openEngine: Open<Adapter> = async (node, options) => {
  const pubsub = await createPubSub(node, options)
  return {
    publish: (trigger, payload) => pubsub.publish(trigger, payload),
    subscribe: (trigger) => pubsub.asyncIterableIterator(trigger),
  }
}

const openYoga: Open<Adapter> = async (node, options) => {
  const pubsub = createYogaPubSub<Record<string, [unknown]>>({
    eventTarget: await createEventTarget(node, options),
  })
  return {
    publish: async (trigger, payload) => pubsub.publish(trigger, payload),
    subscribe: (trigger) => pubsub.subscribe(trigger),
  }
}

async function start<Opened>(open: Open<Opened>, options?: GraphqlOptions) {
  const cluster = await createTestCluster({ nodes: ['a', 'b'], time: 'virtual' })
  onTestFinished(() => cluster.close())
  const [a, b] = await cluster.run(
    Promise.all([open(cluster.node('a'), options), open(cluster.node('b'), options)]),
  )
  return { cluster, a, b }
}

/** Resolves with the next payload, or with the error code that a client would see. */
function read(events: AsyncIterator<unknown>): Promise<unknown> {
  return events.next().then(
    ({ value }) => value,
    (error) => error.extensions.code,
  )
}

const gap = 'ERR_NODOSUM_TOPIC_GAP'
const coded = (code: string) => expect.objectContaining({ code: `ERR_NODOSUM_${code}` })

describe.each([
  ['graphql-subscriptions', openEngine],
  ['Yoga', openYoga],
])('%s', (_, open) => {
  it('keeps dates, big integers and bytes, and accepts entities and any JSON', async () => {
    const { cluster, a, b } = await start(open)
    const at = new Date(5)
    class Entity {
      readonly at = at
    }
    class Model {
      readonly self = this
      toJSON() {
        return { at, author: new Entity() }
      }
    }
    const plain = [
      at,
      2n ** 70n,
      Buffer.from('tea'),
      Number.NaN,
      '~d5',
      at.toJSON(),
      '\ud800',
      null,
      JSON.parse('{"constructor":1,"__proto__":"~"}'),
    ]
    const received = Promise.all([read(a.subscribe('x')), read(b.subscribe('x'))])
    await a.publish('y', 'another trigger')
    await a.publish('x', { plain, model: new Model(), tags: new Set([1]) })
    const expected = { plain, model: { at, author: { at } }, tags: [1] }
    expect(await cluster.run(received)).toEqual([expected, expected])

    const cycle: unknown[] = []
    cycle.push(cycle)
    for (const value of [cycle, new Map(), Promise.resolve()]) {
      await expect(a.publish('x', { value })).rejects.toEqual(coded('PAYLOAD_INVALID'))
    }
  })

  it.each([
    { count: 11_100, payload: 'x' },
    { count: 1_100, payload: 'x'.repeat(300_000) },
  ])(
    'ends a subscription that is $count events behind, and no other',
    async ({ count, payload }) => {
      await using cluster = await createTestCluster({ nodes: ['a'], time: 'virtual' })
      const a = await cluster.run(open(cluster.node('a'), { onGap: () => {} }))
      const [slow, fast] = [a.subscribe('x'), a.subscribe('x')]
      const first = read(slow)
      const reading = (async () => {
        for (let index = 0; index < count; index++) await fast.next()
      })()
      for (let index = 0; index < count; index++) {
        // Small events fill Yoga's own queue.
        void a.publish('x', index < 1_030 ? 'x' : payload)
        if (index % (index < 1_100 ? 5 : 500) === 0) await cluster.advance(1)
      }
      await cluster.run(Promise.all([first, reading]))
      await expect(Readable.from(slow).toArray()).rejects.toThrow('too far behind')
    },
  )

  it('delivers a burst in order, then the gap, when a publisher dies', async () => {
    const { cluster, a, b } = await start(open)
    const events = b.subscribe('x')
    const first = read(events)
    const numbers = Array.from({ length: 1_500 }, (_, index) => index)
    await cluster.run(Promise.all(numbers.map((number) => a.publish('x', number))))
    await cluster.advance(1_000)
    await cluster.kill('a')
    await cluster.advance(60_000)
    const seen = [await first]
    while (seen.length <= numbers.length) seen.push(await read(events))
    expect(seen).toEqual([...numbers, gap])
    expect(await events.next()).toMatchObject({ done: true })
  })

  it('ends the subscriptions that miss an oversized event, and warns once with the remedy', async () => {
    using warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    const { cluster, a, b } = await start(open, { onError: () => {} })
    const outcomes = Promise.all(['x', 'x', 'y'].map((trigger) => read(b.subscribe(trigger))))
    await a.publish('x', 'x'.repeat(1_100_000)).catch(() => {})
    await cluster.advance(1_000)
    await a.publish('y', 1)
    expect(await cluster.run(outcomes)).toEqual([gap, gap, 1])
    expect(warning.mock.calls.filter(([text]) => String(text).includes('missed: a'))).toEqual([
      [expect.stringMatching(/ended 2 subscriptions.*subscribe and query again/), 'NodosumWarning'],
    ])
  })

  it('reports an oversized event to onGap on each node, and serves those who stay subscribed', async () => {
    const onGap = vi.fn()
    const { cluster, a, b } = await start(open, { onGap, onError: () => {} })
    const leaving = b.subscribe('x')
    const outcomes = Promise.all(
      [a.subscribe('x'), b.subscribe('x'), b.subscribe('x'), leaving].map(read),
    )
    await a.publish('x', 'x'.repeat(1_100_000)).catch(() => {})
    await cluster.advance(1_000)
    expect(onGap.mock.calls).toEqual(Array(2).fill([{ reason: 'missed', nodes: ['a'] }]))
    await leaving.return?.()
    await a.publish('x', 1)
    expect(await cluster.run(outcomes)).toEqual([1, 1, 1, undefined])
  })

  it('stays open with onGap, and ends when the node closes', async () => {
    const onGap = vi.fn()
    const { cluster, b } = await start(open, { onGap })
    const events = b.subscribe('x')
    const next = read(events)
    const { event } = contract('graphql', { event: topic({ key: ['trigger'] }) })
    await cluster.node('a').publish(event, { trigger: 'x' }, '{"payload":"~?"}')
    await cluster.advance(1_000)
    expect(onGap.mock.calls).toEqual([[{ reason: 'invalid', nodes: ['a'] }]])
    await cluster.kill('a')
    await cluster.advance(60_000)
    expect(onGap).toHaveBeenCalledWith({ reason: 'failed', nodes: ['a'] })
    await b.publish('x', 1)
    expect(await cluster.run(next)).toBe(1)

    const last = read(events)
    await cluster.run(cluster.node('b').close())
    expect([await last, await read(b.subscribe('x'))]).toEqual(
      Array(2).fill('ERR_NODOSUM_SHUT_DOWN'),
    )
    await expect(b.publish('x', 1)).rejects.toEqual(coded('SHUT_DOWN'))
  })

  it('retains no iterator that is unread, or returned while it waits behind withFilter', async () => {
    const { a } = await start(open)
    for (let index = 0; index < 100; index++) {
      a.subscribe('unread')
      const events = await withFilter(
        () => a.subscribe(`x${index}`),
        () => false,
      )()
      const waiting = events.next()
      await events.return?.()
      expect(await waiting).toMatchObject({ done: true })
    }
    await setImmediate()
    // A leak would retain 100. A few may remain from other tests.
    expect(queryObjects(EventIterator, { format: 'count' })).toBeLessThan(50)
  })
})

it('reports a failed publish: graphql-subscriptions rejects, and Yoga calls onError', async () => {
  const failure = Promise.withResolvers()
  const { cluster, a } = await start(openEngine)
  const yoga = await openYoga(cluster.node('a'), { onError: failure.resolve })
  const large = 'x'.repeat(20_000_000)
  await expect(a.publish('x', large)).rejects.toEqual(coded('MESSAGE_TOO_LARGE'))
  await yoga.publish('x', large)
  expect(await failure.promise).toEqual(coded('MESSAGE_TOO_LARGE'))
})

describe('the PubSubEngine', () => {
  it('calls callbacks until they unsubscribe, and reports their errors and gaps', async () => {
    using warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    const [onError, onMessage] = [vi.fn(), vi.fn()]
    const { cluster, a, b } = await start(createPubSub<{ x: number }>, { onError })
    await b.subscribe('x', () => Promise.reject(new Error('broken')))
    const id = await b.subscribe('x', onMessage)
    for (const number of [1, 2]) {
      await a.publish('x', number)
      await cluster.advance(1_000)
      b.unsubscribe(id)
    }
    expect(onMessage.mock.calls).toEqual([[1]])
    expect(onError).toHaveBeenCalledWith(new Error('broken'))
    await cluster.kill('a')
    await cluster.advance(60_000)
    expect(warning).toHaveBeenCalledWith(expect.stringContaining('missed events'), 'NodosumWarning')
    b.close()
    expect(cluster.node('b').metrics().topics.graphql?.event?.subscriptions).toBe(0)
  })

  it('offers asyncIterator, which starts at its first read', async () => {
    const { cluster, a, b } = await start(createPubSub<{ x: string }>)
    const events = b.asyncIterator('x')
    await cluster.run(a.publish('x', 'early'))
    await cluster.advance(1_000)
    const first = read(events)
    await a.publish('x', 'late')
    expect(await cluster.run(first)).toBe('late')
  })

  it('ends an iterator of several triggers with one error', async () => {
    const { a } = await start(createPubSub)
    const events = a.asyncIterableIterator(['x', 'y'])
    const first = read(events)
    a.close()
    expect(await first).toBe('ERR_NODOSUM_SHUT_DOWN')
    expect(await events.next()).toMatchObject({ done: true })
  })

  it('merges triggers, and rejects what would leave a subscription silent', async () => {
    const { cluster, a, b } = await start(createPubSub<Record<string, number>>)
    const events = b.asyncIterableIterator(['x', 'y', 'x'])
    const both = Promise.all([read(events), read(events)])
    await Promise.all([a.publish('x', 1), a.publish('y', 2)])
    expect(await cluster.run(both)).toEqual([1, 2])
    await expect(events.throw(new Error('stop'))).rejects.toThrow('stop')

    expect(() => b.asyncIterableIterator(undefined as never)).toThrow('must be a string')
    await expect(b.subscribe('x.*', () => {}, { pattern: true })).rejects.toThrow('patterns')
    await expect(b.subscribe('x', null as never)).rejects.toThrow('must be a function')
    await expect(createPubSub(Promise.resolve() as never)).rejects.toThrow('await createNode()')
    await expect(createPubSub(cluster.node('a'), { reviver: 1 } as never)).rejects.toThrow(
      'unknown option',
    )
  })
})
