import type { DatabaseClient } from '@nodosum/kernel'
import { PayloadCodec } from '@nodosum/kernel/codec'
import { expect, it, vi } from 'vitest'
import { sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import { JobSteps } from '../../src/attempts/job-steps.ts'
import { decodeValue, unstorable } from '../../src/records/job-values.ts'
import { job } from '../fixtures.ts'

const codec = new PayloadCodec({ depthMax: 8, itemsMax: 100, bytesMax: 1_000 })
const transaction: DatabaseClient = { query: async () => ({ rows: [] }) }
const stopped = new Error('the job was stopped')

/** Returns two attempts of one job. `stop` aborts the first, and returns the result of a step. */
async function setUp() {
  const source = sharedMemoryStore(30_000)(() => false)
  const store = await source.open({ cluster: 'shop' })
  await store.append(job)
  const attempt = ({ signal }: AbortController) =>
    new JobSteps(job.id, {
      ...{ store, codec, signal, scheduler: simulatedScheduler() },
      attempt: 1,
      isInterruption: () => false,
      checkpoint: () => signal.throwIfAborted(),
    })
  const controller = new AbortController()
  const stop = () => {
    controller.abort(stopped)
    return 'first'
  }
  return { first: attempt(controller), second: attempt(new AbortController()), stop }
}

it('a step in a transaction runs once', async () => {
  const { first, second } = await setUp()
  expect(await first.run('charge', () => 'first', { transaction })).toBe('first')
  expect(await second.run('charge', () => 'second', { transaction })).toBe('first')
})

it('a step in a transaction rejects if its job is stopped meanwhile, so that the caller rolls back', async () => {
  const { first, second, stop } = await setUp()
  await expect(first.run('charge', stop, { transaction })).rejects.toBe(stopped)
  expect(await second.run('charge', () => 'second', { transaction })).toBe('second')
})

it('a step without a transaction is recorded if its job is stopped meanwhile, and no other step starts', async () => {
  const { first, second, stop } = await setUp()
  expect(await first.run('charge', stop)).toBe('first')
  const ship = vi.fn()
  await expect(first.run('ship', ship)).rejects.toBe(stopped)
  expect(ship).not.toHaveBeenCalled()
  expect(await second.run('charge', () => 'second')).toBe('first')
})

it('a release that decodes every step as a result gets no value for an unstorable one', () => {
  expect(() => decodeValue(codec, unstorable)).toThrow(
    expect.objectContaining({ code: 'ERR_NODOSUM_PAYLOAD_INVALID' }),
  )
})
