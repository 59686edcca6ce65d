import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import type { Child } from '../src/child.ts'
import type { VoterOrder } from '../src/locks/voter-process.ts'
import { ProcessHarness } from '../src/process-harness.ts'
import { buildRelease, releaseOptions } from '../src/releases.ts'

const program = join(import.meta.dirname, '../src/locks/voter-process.ts')
const patiently = { timeout: patienceMs }

const tea = { version: 1, value: 'tea' }

const lock = async (node: Child<VoterOrder>, from: number, to = from + 1) =>
  Number(await node.ask({ order: 'lock', from, to }))

test('votes.db keeps its registers and tokens through an upgrade and a rollback', async () => {
  const released = buildRelease()
  const harness = new ProcessHarness<VoterOrder>(program)
  onTestFinished(() => harness.end())
  const start = async (id: string, release: string | null, quorum = {}) => {
    const options = { voters: ['a'], layers: { quorum: { timeoutMs: 20_000, ...quorum } } }
    const node = await harness.start(id, [id, harness.directory, options], releaseOptions(release))
    await vi.waitFor(() => node.ask({ order: 'get' }), patiently)
    return node
  }
  const stop = (node: Child<VoterOrder>) => node.stop({ order: 'close' }, patiently.timeout)

  const old = await start('a', released)
  await old.ask({ order: 'set', value: 'tea' })
  // Tokens grow for each name. The other names make the voter delete the oldest released locks.
  const first = await lock(old, 1)
  await lock(old, 2, 400)
  await stop(old)

  const upgraded = await start('a', null)
  expect(await upgraded.ask({ order: 'get' })).toEqual(tea)
  const second = await lock(upgraded, 1)
  expect(second).toBeGreaterThan(first)
  await lock(upgraded, 2, 1_000)
  await stop(upgraded)

  const rolledBack = await start('a', released)
  expect(await rolledBack.ask({ order: 'get' })).toEqual(tea)
  const third = await lock(rolledBack, 1)
  expect(third).toBeGreaterThan(second)
  await stop(rolledBack)

  // The tokens of deleted names continue too.
  const deleting = await start('a', null, { releasedKept: 0 })
  await expect.poll(() => deleting.ask({ order: 'stored' }), patiently).toBe(1)
  await deleting.kill()
  const voter = await start('a', released)
  const fourth = await lock(voter, 1)
  expect(fourth).toBeGreaterThan(third)

  const successor = await start('b', null)
  await voter.ask({ order: 'change', voters: ['b'] })
  await stop(voter)
  expect(await successor.ask({ order: 'get' })).toEqual(tea)
  expect(await lock(successor, 1)).toBeGreaterThan(fourth)
}, 300_000)
