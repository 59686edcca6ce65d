import { type LockStore, seededRandom } from '@nodosum/kernel'
import { settle, simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { StoreBackend } from '../src/backends/store-backend.ts'
import { quorumOptions } from '../src/options.ts'

const value = Uint8Array.of(1)

function setUp(write: (attempt: number) => number | null) {
  const scheduler = simulatedScheduler()
  const options = quorumOptions.parse({})
  const writes = { count: 0 }
  const store = {
    description: 'the database',
    read: async () => ({ version: 1, value }),
    write: async () => {
      writes.count += 1
      // Ends a loop that would otherwise never yield.
      if (writes.count > 1_000) throw new Error('too many writes')
      return write(writes.count)
    },
  } as unknown as LockStore
  const random = seededRandom(1)
  const backend = new StoreBackend({ store, guard: undefined, options, scheduler, random })

  /** Resolves with the result or the error of a change, and its duration on simulated time. */
  async function change(to: Uint8Array | undefined) {
    const startMs = scheduler.nowMs()
    const changed = backend.change('key', () => to).catch((error: unknown) => error)
    return { outcome: await settle(scheduler, changed), elapsedMs: scheduler.nowMs() - startMs }
  }
  return { backend, options, writes, change }
}

it('pauses between writes that lose to other writers, and gives up at the timeout', async () => {
  const { backend, options, writes, change } = setUp(() => null)
  const { outcome, elapsedMs } = await change(value)
  expect(outcome).toMatchObject({ code: 'ERR_NODOSUM_NO_QUORUM', details: { key: 'key' } })
  expect(elapsedMs).toBeGreaterThanOrEqual(options.timeoutMs)
  expect(elapsedMs).toBeLessThanOrEqual(options.timeoutMs + 100)
  expect(writes.count).toBeLessThan(60)
  expect([backend.problem, backend.pending]).toEqual([null, 0])
})

it('repeats a write at once after a single conflict', async () => {
  const { change } = setUp((attempt) => (attempt === 1 ? null : 2))
  expect(await change(value)).toMatchObject({ outcome: { changedTo: 2 }, elapsedMs: 0 })
})

it('reports a read-only database until a write succeeds, although reads do', async () => {
  const { backend, change } = setUp((attempt) => {
    if (attempt === 1) throw new Error('read-only transaction')
    return 2
  })
  await change(value)
  expect((await change(undefined)).outcome).toMatchObject({ now: { version: 1 } })
  expect(backend.problem?.detail).toContain('read-only transaction')
  await change(value)
  expect(backend.problem).toBeNull()
})
