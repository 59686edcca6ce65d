// @module-tag ci
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { ready, startMember } from '../support/member-process.ts'
import { cluster, scratch, startNode, until } from '../support/start-nodes.ts'

async function blockedScript(bytes: number) {
  const shared = { profile: 'development', developmentDirectory: scratch() } as const
  const server = await startNode({ nodeId: 'a', ...shared })
  const gate = Promise.withResolvers<void>()
  let handled = 0
  server
    .application('work')
    .configure({ handlerConcurrencyMax: 1 })
    .onMessage(() => gate.promise.then(() => void handled++))
  const flag = join(scratch(), 'done')
  const script = startMember({ cluster, ...shared, flag, bytes }, 'blocking-script.ts')
  await ready(script)
  gate.resolve()
  return { server, script, handled: () => handled, unblock: () => writeFileSync(flag, '') }
}

it('has written its awaited messages before a synchronous step', async () => {
  const { handled } = await blockedScript(10)
  await until(() => handled() >= 100)
  expect(handled()).toBe(100)
})

it('is waited for by a drain while most of its messages are in its own buffer', async () => {
  const { server, script, handled, unblock } = await blockedScript(20_000)
  const stopping = server.drain().then((report) => server.close().then(() => report))
  // This is the length of the step.
  await sleep(3_000)
  unblock()
  expect(await stopping).toMatchObject({ complete: true })
  expect([await script.ended, handled()]).toEqual(['exit 0', 100])
})
