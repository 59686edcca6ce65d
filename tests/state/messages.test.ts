import { ownerOf } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { keys, sleep, startCounters, virtualCluster } from './counters.ts'

const list = z.array(z.string())

test.each([
  ['accepted', 'synchronous', list],
  ['handled', 'synchronous', list],
  ['accepted', 'asynchronous', list.refine(async () => true)],
] as const)(
  'messages follow their keys once, in order and with their ids (confirm: %s, %s schema)',
  async (confirm, _, handover) => {
    const cluster = await virtualCluster({ seed: 1, network: { delayMs: 5, jitterMs: 20 } })
    const state = keyedState({ load: (): string[] => [], handover })
    const lists = new Map<string, string[]>()
    let starts = 0
    for (const node of cluster.nodes) {
      node.state('lists', state)
      node.application('lists').onMessage(async (key, context) => {
        starts += 1
        await sleep(cluster, 100)
        await state.use(context, String(key), ({ value }) => {
          value.push(context.messageId)
          lists.set(String(key), value)
        })
      })
    }
    await cluster.advance(2_000)
    const [a, c] = [cluster.node('a'), cluster.node('c')]
    const undelivered: unknown[] = []
    a.on('undelivered', (event) => undelivered.push(event))
    const sent = new Map(keys.slice(0, 8).map((key) => [key, [] as Promise<string>[]]))
    for (let step = 0; step < 150; step++) {
      if (step === 10) void c.drain().then(() => c.undrain())
      for (const [key, ids] of sent)
        ids.push(a.application('lists').send(ownerOf(key), key, { confirm }))
      await cluster.advance(10)
    }
    await cluster.advance(3_000)
    for (const [key, ids] of sent) expect(lists.get(key)).toEqual(await Promise.all(ids))
    expect([starts, undelivered]).toEqual([1_200, []])
    expect(a.metrics().applications.lists?.messages).toMatchObject({
      sent: 1_200,
      delivered: 1_200,
      rejected: 0,
    })
  },
)

test.each(['its key stays blocked', 'its sender closes'])(
  'a message is reported once if %s',
  async (event) => {
    const { cluster, add, send, keysOf } = await startCounters({ source: 'handover', seed: 1 })
    const [key = ''] = keysOf('c')
    const undelivered: unknown[] = []
    cluster.node('a').on('undelivered', (one) => undelivered.push(one))
    void add('c', key, 100_000).catch(() => null)
    await cluster.advance(100)
    void cluster.node('c').drain()
    await cluster.advance(1_000)
    const messageId = await cluster.run(send('a', key, 0))
    await cluster.advance(500)
    if (event === 'its sender closes') await cluster.run(cluster.node('a').close())
    else await cluster.advance(71_000)
    expect(undelivered).toMatchObject([{ messageId, code: 'ERR_NODOSUM_NOT_OWNER' }])
  },
)

test('messages that wait for their key still run after their sender has closed', async () => {
  const { cluster, send, keysOf, database } = await startCounters({ source: 'handover', seed: 1 })
  const [key = ''] = keysOf('c')
  await cluster.run(Promise.all([1, 2, 3].map(() => send('a', key, 2_000))))
  await cluster.run(cluster.node('a').close())
  await cluster.advance(7_000)
  expect(database.get(key)).toBe(3)
})
