import { contract, message } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { Fleet, problemsOf } from './fleet.ts'

const keys = contract('keys', {
  revoked: message({ payload: z.string(), guarantee: 'at-least-once' }),
})

async function start() {
  const [fleet, handled] = [new Fleet(), [] as string[]]
  const sender = await fleet.start()
  const applications = [keys.implement({ revoked: (key) => void handled.push(key) })]
  const member = await fleet.start({ applications })
  await fleet.time.advance(10_000)
  const revoke = async (key: string) =>
    (await fleet.run(sender.broadcast(keys.revoked, key, { expiresInMs: 240_000 }))).size
  return { fleet, handled, sender, member, revoke }
}

it('a member that is gone only by its silence gets the broadcasts of five minutes', async () => {
  const { fleet, handled, sender, member, revoke } = await start()
  fleet.offline.add(member.id)
  fleet.partition([sender], [member])
  await fleet.time.advance(200_000)
  expect(sender.members().find(({ nodeId }) => nodeId === member.id)?.isGone).toBe(true)
  expect(await revoke('gone')).toBe(1)
  await fleet.time.advance(98_000)
  expect(await revoke('unlisted')).toBe(1)
  await fleet.time.advance(40_000)
  expect(await revoke('late')).toBe(0)
  fleet.offline.clear()
  fleet.partition([sender, member])
  await fleet.time.until(() => handled.length === 2, 90_000)
  expect(handled).toEqual(['gone', 'unlisted'])
})

it('the copies for a member that never returns raise no alert, and are deleted', async () => {
  const { fleet, sender, member, revoke } = await start()
  await fleet.vanish(member)
  expect(await revoke('unnoticed')).toBe(1)
  await fleet.time.advance(40_000)
  expect(await revoke('gone')).toBe(1)
  for (let step = 0; step < 30; step++) {
    await fleet.time.advance(10_000)
    expect(problemsOf(sender)).toEqual([])
  }
  for (const filter of [{}, { state: 'dead' }] as const)
    expect((await fleet.run(sender.jobs.list(filter))).jobs).toEqual([])
  expect(fleet.log.filter((line) => line.includes('deleted the expired copy'))).toHaveLength(2)
})

it('a process with a generated name gets no copy once it is known to have exited', async () => {
  const { fleet, member, revoke } = await start()
  await fleet.kill(member)
  await fleet.time.advance(40_000)
  expect(await revoke('key')).toBe(0)
})
