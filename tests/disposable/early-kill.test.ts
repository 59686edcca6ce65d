import { expect, it } from 'vitest'
import { chat, listen, room, start } from '../topics/chat.ts'
import { Fleet } from './fleet.ts'

it.each([1, 5])('a process killed as it joins %i others is gone within 10 s', async (count) => {
  const fleet = new Fleet({ hasTable: false })
  await fleet.startAll(count)
  const killed = await fleet.start()
  await fleet.kill(killed)
  const views = () =>
    fleet.nodes.map((node) => node.members().find(({ nodeId }) => nodeId === killed.id))
  await fleet.time.advance(3_000)
  expect(views()).toMatchObject(Array(count).fill({ state: 'failed' }))
  await fleet.time.advance(7_000)
  expect(views()).toMatchObject(Array(count).fill({ isGone: true }))
})

it('a kill in a new test cluster causes one gap', async () => {
  const { cluster, a, b, c } = await start()
  const listeners = [await listen(cluster, a), await listen(cluster, b)]
  await cluster.run(c.publish(chat.said, room, 1))
  await cluster.kill('c')
  await cluster.advance(8_000)
  for (const node of [a, b])
    expect(node.members().find(({ nodeId }) => nodeId === 'c')?.isGone).toBe(true)
  await cluster.advance(120_000)
  expect(listeners.map(({ gaps }) => gaps.length)).toEqual([1, 1])
})
