import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate as turn } from 'node:timers/promises'
import { contract, message, type Node, request, streaming } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const tenant = new AsyncLocalStorage<string>()

/** The AsyncLocalStorage stores that user callbacks saw, by callback. */
const found = new Map<string, Set<string | undefined>>()

function note(who: string): void {
  const stores = found.get(who) ?? new Set()
  found.set(who, stores.add(tenant.getStore()))
}

/** Records the current store and leaks a new one, as tracers and middleware do. */
function recordStore(who: string): void {
  note(who)
  tenant.enterWith(`left by ${who}`)
}

const shop = contract('shop', {
  ask: request({ input: z.string(), output: z.string() }),
  tell: message({ payload: z.string() }),
  list: streaming({ input: z.string(), item: z.string() }),
})

const handlers = shop.implement({
  ask: async (text, { signal }) => {
    recordStore('request by contract')
    signal.addEventListener('abort', () => recordStore('signal'))
    if (text === 'wait') await new Promise((resolve) => signal.addEventListener('abort', resolve))
    await turn()
    return text
  },
  tell: () => recordStore('message by contract'),
  async *list(text) {
    note('stream')
    try {
      yield text
      yield text
    } finally {
      recordStore('end of a stream')
    }
  },
})

async function start(transport: 'quic' | 'h2', nodeId: string, directory: string): Promise<Node> {
  const node = await startNode({
    nodeId,
    transport,
    profile: 'development',
    developmentDirectory: directory,
    applications: [handlers],
    admit: () => {
      recordStore('admit')
      return null
    },
  })
  node.on('member', () => recordStore('member'))
  node.on('undelivered', () => recordStore('undelivered'))
  node
    .application('plain')
    .onMessage(() => recordStore('message'))
    .onRequest((text) => {
      recordStore('request')
      return text
    })
  return node
}

/** Makes every kind of call, each in a separate async context. */
async function useAll(from: Node, to: string, who: string): Promise<void> {
  const plain = from.application('plain')
  const mine = async (call: () => Promise<unknown>): Promise<void> => {
    await tenant.run(who, async () => {
      await call()
      expect(tenant.getStore()).toBe(who)
    })
  }
  await Promise.all([
    ...[1, 2].map(() => mine(() => plain.request(to, 'a'))),
    ...[1, 2].map(() => mine(() => plain.send(to, 'a', { confirm: 'handled' }))),
    mine(() => plain.broadcast('a', { includeSelf: true, confirm: 'handled' })),
  ])
  await mine(() => from.request(shop.ask, 'a', { to }))
  await mine(() => from.send(shop.tell, 'a', { to, confirm: 'handled' }))
  await mine(async () => {
    for await (const _ of from.stream(shop.list, 'a', { to })) {
      expect(tenant.getStore()).toBe(who)
      break
    }
  })
  await mine(async () => {
    const signal = AbortSignal.timeout(50)
    await expect(from.request(shop.ask, 'wait', { to, signal })).rejects.toThrow('aborted')
  })
  await mine(async () => {
    const unheard = from.application('unheard').send(to, 1, { confirm: 'received' })
    await expect(unheard).rejects.toThrow('has no message handler')
  })
}

/** Runs two readers of changes caused by another caller. Each must keep its own async context. */
async function readChanges(reader: Node, other: Node): Promise<void> {
  const readers = ['alice', 'bob'].map((who) =>
    tenant.run(who, async () => {
      for await (const _ of reader.changes()) return [who, tenant.getStore()]
      return []
    }),
  )
  await tenant.run('other', () => other.reconfigure({ tags: { changed: 'yes' } }))
  expect(await Promise.all(readers)).toEqual([
    ['alice', 'alice'],
    ['bob', 'bob'],
  ])
}

describe.each(['quic', 'h2'] as const)('over %s, a user callback', (transport) => {
  it('starts in a clean async context, regardless of what triggered it', async () => {
    found.clear()
    const directory = scratch()
    const nodes = await tenant.run('start', async () => [
      await start(transport, 'a', directory),
      await start(transport, 'b', directory),
    ])
    const [a, b] = nodes as [Node, Node]
    await settled(nodes)
    for (const who of ['alice', 'bob']) {
      await useAll(a, 'b', who)
      await useAll(b, 'a', who)
      await useAll(a, 'a', who)
    }
    await readChanges(a, b)
    await tenant.run('drain', () => b.drain({ deadlineMs: 100 }))
    await until(() => found.has('end of a stream') && found.has('signal'))
    expect(Object.fromEntries(found)).toEqual(
      Object.fromEntries(
        [
          'admit',
          'member',
          'undelivered',
          'message',
          'request',
          'message by contract',
          'request by contract',
          'stream',
          'end of a stream',
          'signal',
        ].map((who) => [who, new Set([undefined])]),
      ),
    )
  })
})
