import { describe, expect, it } from 'vitest'
import { connected, openOwned, settle, untilLater, write } from '../nodes.ts'

async function exchange(replyAfterMs: number, reply = 'reply', options = {}) {
  const { world, a, b } = await connected({ streams: options })
  const pass = async (ms: number) => {
    await settle()
    world.scheduler.runFor(ms)
    await settle()
  }
  const { lane } = openOwned(a.session, 'y')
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
  await pass(50_000)
  expect(b.session.bufferedBytes).toBeGreaterThan(0)
  await pass(20_000)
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

describe('a request whose handler takes two minutes', () => {
  async function asked(body = 'question', options = {}) {
    const { world, a, b } = await connected({ streams: options })
    const pass = async (ms: number) => {
      await settle()
      world.scheduler.runFor(ms)
      await settle()
    }
    const lane = a.session.openLane('requests', 'x', 'y', 'interactive', true)
    lane.owner = { isIdle: false, closed: () => undefined }
    if (b.session.handler !== null) b.session.handler.idle = () => false
    write(a.session, lane, body)
    await untilLater(world, () => b.lanes[0]?.bodies.length === 1)
    await pass(120_000)
    return { a, b, lane, pass }
  }

  it('is acknowledged only with its reply, and that wait is neither silence nor a stall', async () => {
    const { a, b, lane, pass } = await asked()
    expect(lane.acknowledgedFrames).toBe(0)
    expect([a.session.awaitsResponse, a.session.isUnanswered(0)]).toEqual([true, false])
    write(b.session, b.session.control, 'reply')
    await pass(0)
    expect([lane.bufferedBytes, a.session.awaitsResponse]).toEqual([0, false])
    expect(a.session.takeSilenceMs()).toBe(0)
  })

  it.each([
    ['is large', 'x'.repeat(40_000), {}],
    ['deferring is off', 'question', { deferAcknowledgements: false }],
  ])('is acknowledged before that if it %s', async (_, body, options) => {
    expect((await asked(body, options)).lane.bufferedBytes).toBe(0)
  })

  it('leaves room for a request that needs an empty buffer', async () => {
    const { lane } = await asked('question', { laneBufferBytesMax: 65_536 })
    expect(lane.hasRoom(500_000)).toBe(true)
  })
})

it('the last requests of a burst of replies are acknowledged too', async () => {
  const { world, a, b } = await connected()
  const lane = a.session.openLane('requests', 'x', 'y', 'interactive', true)
  for (let round = 0; round < 10; round++) {
    write(a.session, lane, 'question')
    await settle()
    write(b.session, b.session.control, 'reply')
    await settle()
  }
  world.scheduler.runFor(50)
  await settle()
  expect(lane.bufferedBytes).toBe(0)
})
