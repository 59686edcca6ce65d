import { expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../../../tools/test-support/src/settled.ts'
import { contract, message } from '../../src/index.ts'
import { createTestCluster } from '../../src/testing/index.ts'
import { scratch, startNode, until } from '../start-nodes.ts'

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

it('a closing node says goodbye through its relay before it leaves the relay', async () => {
  const shared = { profile: 'development', developmentDirectory: scratch() } as const
  const layers = { topology: { gateways: 1 } }
  const nodes = await Promise.all(
    ['eu-1', 'eu-2', 'us-1', 'us-2'].map((nodeId) => {
      const place = { cohort: nodeId.slice(0, 2), gateway: nodeId.endsWith('1') }
      return startNode({ nodeId, ...shared, ...place, layers, connectAheadMax: 0 })
    }),
  )
  await settled(nodes)
  const [, near, , far] = nodes
  far?.application('shop').onRequest(() => null)
  await near?.application('shop').request('us-2', null)
  const hasSession = (): boolean =>
    near?.streams().sessions.some(({ peer }) => peer === 'us-2') ?? false
  expect(hasSession()).toBe(true)
  await far?.close()
  await until(() => !hasSession(), 10_000)
})
