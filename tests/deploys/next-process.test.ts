import { contract, message } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { z } from 'zod'

it('a message that is sent once a restart is known reaches the new process', async () => {
  const shop = contract('shop', { note: message({ payload: z.string() }) })
  const handled: unknown[] = []
  await using cluster = await createTestCluster({
    nodes: ['a', 'b'],
    time: 'virtual',
    applications: [shop.implement({ note: (text) => void handled.push(text) })],
  })
  const a = cluster.node('a')
  const send = (text: string) => a.send(shop.note, text, { to: 'b', confirm: 'handled' })
  await cluster.run(send('before'))
  const sent = Promise.withResolvers<unknown>()
  a.on('member', ({ kind }) => {
    if (kind === 'restarted') sent.resolve(send('after'))
  })
  await cluster.kill('b')
  await cluster.restart('b')
  await cluster.run(sent.promise)
  expect(handled).toEqual(['before', 'after'])
})
