import { expect, it } from 'vitest'
import { connected, settle, untilLater, write } from '../nodes.ts'

async function exchange(replyAfterMs: number, reply = 'reply', options = {}) {
  const { world, a, b } = await connected({ streams: options })
  const pass = async (ms: number) => {
    await settle()
    world.scheduler.runFor(ms)
    await settle()
  }
  const lane = a.session.openLane('messages', 'x', 'y')
  await untilLater(world, () => b.lanes.length === 1 && lane.bufferedBytes === 0)
  await pass(1_000)
  write(a.session, lane, 'question')
  await pass(replyAfterMs)
  write(b.session, b.session.control, reply)
  await pass(1_000)
  return { a, b, pass }
}

it('nobody waits for the ACK of a prompt reply, which is sent once the session is idle', async () => {
  const { a, b, pass } = await exchange(0)
  expect(b.session.bufferedBytes).toBeGreaterThan(0)
  expect([a.session.isIdle, b.session.isIdle, b.session.isUnanswered(0)]).toEqual([
    true,
    true,
    false,
  ])
  await pass(9_000)
  expect(b.session.bufferedBytes).toBeGreaterThan(0)
  await pass(15_000)
  expect(b.session.bufferedBytes).toBe(0)
})

it.each([
  ['that follows the ACK of its request', 50, 'reply', {}],
  ['that is large', 0, 'x'.repeat(40_000), {}],
  ['if deferring is off', 0, 'reply', { deferAcknowledgements: false }],
])('a reply is acknowledged promptly %s', async (_, ms, reply, options) => {
  expect((await exchange(ms, reply, options)).b.session.bufferedBytes).toBe(0)
})

it('a control frame after a deferred one is watched again', async () => {
  const { b } = await exchange(0)
  write(b.session, b.session.control, 'news')
  b.session.flush()
  expect(b.session.isUnanswered(-1)).toBe(true)
})
