import { type LockStore, type NodosumError, seededRandom } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { settle, simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { AtomicCoordinator } from '../src/atomic/atomic-coordinator.ts'
import { Decisions } from '../src/atomic/decisions.ts'
import { StoreBackend } from '../src/backends/store-backend.ts'
import { quorumOptions } from '../src/options.ts'

const bootId = 'ab'.repeat(16)
const deadlineMs = 5_000
const voteMs = 40

/** A coordinator whose database is `tripMs` away, and a member that needs `voteMs` to store a message. */
function setUp(tripMs: number) {
  const scheduler = simulatedScheduler()
  const options = quorumOptions.parse({})
  const rows = new Map<string, { version: number; value: Uint8Array | null }>()
  const world = { isDown: false, isMemberGone: false, held: 0, heldMax: 0, ids: [] as string[] }
  const read = async (key: string) => {
    await sleep(scheduler, tripMs)
    if (world.isDown) throw new Error('connection refused')
    return rows.get(key) ?? { version: 0, value: null }
  }
  const write = async (key: string, version: number, value: Uint8Array) => {
    if ((await read(key)).version !== version) return null
    rows.set(key, { version: version + 1, value })
    return version + 1
  }
  const store = { description: 'the database', read, write } as unknown as LockStore
  const random = seededRandom(1)
  const backend = new StoreBackend({ store, guard: undefined, options, scheduler, random })
  const decisions = new Decisions(backend, scheduler, options.valueBytesMax, options)
  const coordinator = new AtomicCoordinator<null>({
    decisions,
    process: bootId,
    prepare: async (_, { id, leftMs }) => {
      world.ids.push(id)
      world.heldMax = Math.max(world.heldMax, ++world.held)
      await sleep(scheduler, Math.min(voteMs, leftMs))
      if (leftMs < voteMs) throw new Error('timed out')
    },
    conclude: async () => {
      world.held -= 1
      return world.isMemberGone ? 'held' : 'released'
    },
    scheduler,
  })
  const broadcast = async () => {
    const startMs = scheduler.nowMs()
    const outcome = await coordinator.broadcast([{ nodeId: 'a', bootId }], null, deadlineMs).then(
      () => 'committed',
      ({ code, details }: NodosumError) => `${code} ${details.reason}`,
    )
    return { outcome, ms: scheduler.nowMs() - startMs }
  }
  const send = async (count: number, gapMs: number) => {
    const calls = Array.from({ length: count }, (_, index) =>
      sleep(scheduler, index * gapMs).then(broadcast),
    )
    const results = await settle(scheduler, Promise.all(calls))
    return {
      outcomes: [...new Set(results.map(({ outcome }) => outcome))].sort(),
      committed: results.filter(({ outcome }) => outcome === 'committed').length,
      longestMs: Math.max(...results.map(({ ms }) => ms)),
    }
  }
  return { scheduler, options, decisions, world, send }
}

it('commits 67 broadcasts a second without delay when the database is 3 ms away', async () => {
  const { outcomes, longestMs } = await setUp(3).send(400, 15)
  expect(outcomes).toEqual(['committed'])
  expect(longestMs).toBeLessThan(100)
})

it('commits at full capacity under overload, aborts the rest in time, and recovers at once', async () => {
  // A write takes 100 ms, so 10 broadcasts a second can commit, and 40 are sent for 20 s.
  const { send, world } = setUp(50)
  const { outcomes, committed, longestMs } = await send(800, 25)
  expect(outcomes).toEqual(['ERR_NODOSUM_TX_ABORTED ERR_NODOSUM_LIMIT_PENDING', 'committed'])
  expect(committed).toBeGreaterThanOrEqual(200)
  expect(longestMs).toBeLessThan(deadlineMs)
  expect(world.ids).toHaveLength(committed)
  expect(await send(1, 0)).toMatchObject({
    committed: 1,
    longestMs: expect.toSatisfy((ms) => ms < 500),
  })
})

it('commits a whole burst, and passes it on to the members gradually', async () => {
  const { send, world } = setUp(3)
  expect((await send(400, 0)).committed).toBe(400)
  expect(world.heldMax).toBeLessThan(20)
})

it('keeps every decision of a burst that fills its register', async () => {
  const { scheduler, decisions, send, world } = setUp(1)
  world.isMemberGone = true
  expect((await send(200, 0)).committed).toBe(200)
  const states = Promise.all(world.ids.map((id) => decisions.stateOf(id, true)))
  expect(await settle(scheduler, states)).toEqual(Array(200).fill('committed'))
})

it('fails all waiting broadcasts together while the database is down', async () => {
  const { options, send, world } = setUp(3)
  world.isDown = true
  const { outcomes, longestMs } = await send(20, 0)
  expect(outcomes).toEqual(['ERR_NODOSUM_TX_ABORTED ERR_NODOSUM_NO_QUORUM'])
  expect(longestMs).toBeLessThan(2 * options.timeoutMs)
  world.isDown = false
  expect((await send(1, 0)).committed).toBe(1)
})
