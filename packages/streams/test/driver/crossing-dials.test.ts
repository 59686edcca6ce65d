import { expect, it } from 'vitest'
import { settle, TestWorld, untilLater, write } from '../nodes.ts'

// No time passes in these tests, so a session that waits for a timeout never opens.

/** Both ends have sent HELLO. `b` has been rejected, and the winning one of `a` is still on its way. */
async function crossedDials() {
  const world = new TestWorld()
  const [a, b] = [world.node('a'), world.node('b')]
  world.holds = true
  const outcomes: string[] = []
  a.ensure('b').catch(() => undefined)
  b.ensure('a').then(
    () => outcomes.push('connected'),
    ({ code }) => outcomes.push(code),
  )
  await settle()
  world.holds = false
  world.held[1]?.()
  await settle()
  expect(outcomes).toEqual([])
  return { world, a, b, outcomes }
}

it('crossing dials are not repeated if the winner gets through', async () => {
  const { world, a, b, outcomes } = await crossedDials()
  world.held[0]?.()
  await settle()
  expect([outcomes, a.dials, b.dials]).toEqual([['connected'], 1, 1])
})

it('the winner of crossing dials dials again if its HELLO is lost', async () => {
  const { world, outcomes } = await crossedDials()
  world.connections[0]?.cut()
  await settle()
  expect(outcomes).toEqual(['connected'])
})

it('the loser dials again if the handshake to which it has yielded fails', async () => {
  const { world, a, b, outcomes } = await crossedDials()
  a.dialFails = new Error('no route')
  world.connections[0]?.streams[0]?.pause()
  world.held[0]?.()
  await settle()
  void b.ensure('a').then(() => outcomes.push('a later caller too'))
  world.connections[0]?.cut()
  await settle()
  expect(outcomes.toSorted()).toEqual(['a later caller too', 'connected'])
  expect([a.dials, b.dials]).toEqual([2, 2])
})

it('a HELLO that the winner has overtaken does not replace its session', async () => {
  const world = new TestWorld()
  const [a, b] = [world.node('a'), world.node('b')]
  world.holds = true
  const ensured = b.ensure('a')
  await settle()
  world.holds = false
  await a.ensure('b')
  await settle()
  write(b.session, b.session.control, 'first')
  await untilLater(world, () => a.control.length === 1)
  // The winner's route ends, as when its hub leaves, and only then does the slow route deliver.
  a.dialFails = new Error('no route')
  a.connection.cut()
  world.held[0]?.()
  await settle()
  write(b.session, b.session.control, 'second')
  await untilLater(world, () => a.control.length === 2)
  expect([a.endings, b.endings]).toEqual([[], []])
  expect(await ensured).toBe(b.session)
})
