import type { MessageStore } from '@nodosum/kernel'
import { describe, expect, it, vi } from 'vitest'
import { memoryStore, sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import { Cleaner } from '../../src/engine/cleaner.ts'
import type { OutboxOptions } from '../../src/options.ts'
import { TaskFailures } from '../../src/stats/task-failures.ts'
import { defaults, firstPage, job, storeFailure } from '../fixtures.ts'
import { recordingLogger } from '../recording-logger.ts'
import { virtualTime } from '../virtual-time.ts'

/** Its jobs died at 1, 2 and 3 seconds. */
async function storeWithDeadLetters() {
  const store = await memoryStore().open()
  for (const diedMs of [1_000, 2_000, 3_000])
    await store.settle(await store.append(job), {
      kind: 'dead',
      diedMs,
      reason: 'test',
      failures: [],
    })
  return store
}

function cleaning(
  store: MessageStore,
  options: Partial<OutboxOptions> = {},
  onlyEnqueues?: () => boolean,
) {
  const { scheduler, advance } = virtualTime(10_000)
  const logger = recordingLogger()
  const failures = new TaskFailures(logger, scheduler)
  const cleaner = new Cleaner({
    store: store,
    scheduler,
    logger,
    failures,
    onlyEnqueues,
    turns: () => null,
    options: { ...defaults, ...options },
  })
  const keptAfter = async (ms: number) => {
    await advance(ms)
    return (await store.deadLetters({}, firstPage)).map(({ diedMs }) => diedMs)
  }
  return { cleaner, scheduler, advance, logger, failures, keptAfter }
}

describe('Cleaner', () => {
  it('deletes dead letters past their retention at the start, and then every minute', async () => {
    const { keptAfter, logger } = cleaning(await storeWithDeadLetters(), {
      deadLettersKeptMs: 8_000,
    })
    expect([await keptAfter(59_999), await keptAfter(1)]).toEqual([[2_000, 3_000], []])
    expect(logger.lines).toMatchObject(
      [1, 2].map((count) => ({ event: 'message.forgotten', count })),
    )
  })

  it('deletes the oldest dead letters above the limit', async () => {
    const { keptAfter, logger } = cleaning(await storeWithDeadLetters(), { deadLettersMax: 1 })
    expect(await keptAfter(0)).toEqual([3_000])
    expect(logger.lines).toMatchObject([{ count: 2, option: 'layers.messaging.deadLettersMax' }])
  })

  it('trusts a shared store that finds nothing to trim', async () => {
    const store = { ...(await storeWithDeadLetters()), trimDeadLetters: async () => 0 }
    expect(await cleaning(store, { deadLettersMax: 1 }).keptAfter(0)).toHaveLength(3)
  })

  it('deletes nothing on a node that only enqueues', async () => {
    const { keptAfter } = cleaning(await storeWithDeadLetters(), { deadLettersMax: 0 }, () => true)
    expect(await keptAfter(60_000)).toHaveLength(3)
  })

  it('has the store forget the keys from before the window', async () => {
    const store = { ...(await memoryStore().open()), forgetKeys: vi.fn() }
    await cleaning(store, { idempotencyWindowMs: 4_000 }).advance()
    expect(store.forgetKeys.mock.calls).toEqual([[6_000]])
  })

  it('runs the other tasks while one fails, and reports it until it recovers', async () => {
    const store = await storeWithDeadLetters()
    store.forgetKeys = () => Promise.reject(storeFailure())
    const { keptAfter, advance, failures } = cleaning(store, { deadLettersMax: 0 })
    expect([await keptAfter(9_999), failures.problems()]).toEqual([[], []])
    await advance(1)
    expect(failures.problems()).toMatchObject([
      { detail: expect.stringContaining('the disk has failed') },
    ])
    store.forgetKeys = async () => {}
    await advance(5_000)
    expect(failures.problems()).toEqual([])
  })

  it('warns once of the stranded jobs of another cluster, and reports them while they exist', async () => {
    const store = await sharedMemoryStore(30_000)(() => false).open()
    const stranded = [{ cluster: 'old', count: 4 }]
    Object.assign(store.shared?.queues ?? {}, { abandoned: async () => stranded })
    const { cleaner, advance, logger } = cleaning(store)
    await advance(60_000)
    expect(cleaner.abandoned).toMatchObject([{ title: 'Jobs of the cluster old are stranded' }])
    expect(logger.lines).toMatchObject([{ event: 'message.stranded', count: 4 }])
    stranded.pop()
    await advance(60_000)
    expect(cleaner.abandoned).toEqual([])
  })

  it('starts no further task or timer once it is closing', async () => {
    const { cleaner, keptAfter, scheduler } = cleaning(await storeWithDeadLetters(), {
      deadLettersMax: 0,
    })
    await cleaner.close()
    expect(await keptAfter(0)).toHaveLength(3)
    expect(scheduler.pendingTimers).toBe(0)
  })
})
