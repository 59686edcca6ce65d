// @module-tag ci
import type { Node } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { Fleet } from '../disposable/fleet.ts'
import { chat, room } from './chat.ts'

/** Returns the reasons of the gaps that a new subscription gets. */
async function gapsOf(fleet: Fleet, node: Node): Promise<string[]> {
  const gaps: string[] = []
  await fleet.run(
    node.subscribe(chat.said, {}, () => {}, { onGap: ({ reason }) => void gaps.push(reason) }),
  )
  return gaps
}

async function untilFailed(fleet: Fleet, by: Node, { id }: Node): Promise<void> {
  const hasFailed = (): boolean =>
    by.members().some(({ nodeId, state }) => nodeId === id && state === 'failed')
  expect(await fleet.time.until(hasFailed, 30_000)).toBe(true)
}

/** The call may still be waiting for the subscribers when the test ends the node. */
function publishUnheard(node: Node): void {
  node.publish(chat.said, room, 1).catch(() => {})
}

/** Three nodes, of which `a` subscribes. A test cluster would count each of them as a publisher. */
async function start(hasTable = false) {
  const fleet = new Fleet({ hasTable })
  const [a, b, c] = await fleet.startAll(3)
  const gaps = await gapsOf(fleet, a)
  const cutOff = async (): Promise<void> => {
    fleet.partition([a, b], [c])
    await untilFailed(fleet, a, c)
  }
  return { fleet, a, b, c, gaps, cutOff }
}

describe.each([true, false])('a member that pauses and returns (table: %s)', (hasTable) => {
  it.each([
    ['only for itself if it has never published', false, [], []],
    ['at once if it has published', true, ['failed'], ['back']],
  ])('causes gaps %s', async (_, hasPublished, meanwhile, last) => {
    const { fleet, a, c, gaps } = await start(hasTable)
    const own = await gapsOf(fleet, c)
    if (hasPublished) await fleet.run(c.publish(chat.said, room, 1))
    const resume = fleet.pause(c)
    await untilFailed(fleet, a, c)
    await fleet.time.advance(3_000)
    expect(gaps).toEqual(meanwhile)
    resume()
    await fleet.time.advance(30_000)
    expect(gaps.slice(-1)).toEqual(last)
    expect(own).toContain('back')
  })

  it('causes no gap if it pauses as soon as it has joined', async () => {
    const { fleet, a, gaps } = await start(hasTable)
    const slow = await fleet.start()
    const resume = fleet.pause(slow)
    await untilFailed(fleet, a, slow)
    const later = await gapsOf(fleet, await fleet.start())
    resume()
    await fleet.time.advance(30_000)
    expect([gaps, later]).toEqual([[], []])
  })
})

describe('a member that first publishes behind a partition', () => {
  it('causes a gap after 15 s, also for a subscription that began meanwhile', async () => {
    const { fleet, a, c, gaps, cutOff } = await start()
    await cutOff()
    const later = await gapsOf(fleet, a)
    publishUnheard(c)
    await fleet.time.advance(14_000)
    expect(gaps).toEqual([])
    await fleet.time.advance(1_100)
    expect([gaps[0], later[0]]).toEqual(['failed', 'failed'])
  })

  it('causes a gap when the subscribing node closes', async () => {
    const { fleet, a, c, gaps, cutOff } = await start()
    await cutOff()
    publishUnheard(c)
    await fleet.run(a.close())
    expect(gaps).toEqual(['failed'])
  })
})
