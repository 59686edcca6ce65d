import { silentLogger } from '@nodosum/kernel'
import { silentAudit } from '@nodosum/kernel/internal'
import { systemRandom } from '@nodosum/kernel/node'
import { expect, it, vi } from 'vitest'
import { sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import { Outbox } from '../../src/engine/outbox.ts'
import { fixedRoute, localWorkers } from '../../src/engine/workers.ts'
import { defaults } from '../fixtures.ts'
import { virtualTime } from '../virtual-time.ts'

const head = { application: 'mail', route: '', priority: 0, position: 1 }

/** Nodes without workers, each with clocks that would put its turn on that of the first. */
async function resting(ids = ['a', 'b', 'c', 'd']) {
  const { scheduler, advance } = virtualTime()
  const world = {
    takers: ids,
    ready: [] as (typeof head)[],
    frozen: '',
    mode: 'none' as 'none' | 'slots' | 'open',
  }
  const polls: { id: string; atMs: number }[] = []
  const woken: [node: string, jobs: number][] = []
  /** The queues that only the next poll finds ready. */
  const brief: (typeof head)[] = []
  const prune = vi.fn(async () => 0)
  const outboxes: Outbox[] = []
  for (const [at, id] of ids.entries()) {
    const store = await sharedMemoryStore(30_000)(() => false).open()
    const poll = async () => {
      if (id === world.frozen) await new Promise(() => undefined)
      polls.push({ id, atMs: scheduler.nowMs() })
      const ready = [...world.ready, ...brief.splice(0)]
      return { ready, nextDueMs: null, clockMs: scheduler.nowMs() }
    }
    Object.assign(store.queues, { poll })
    Object.assign(store, { forgetKeys: prune })
    const nowMs = () => scheduler.nowMs() + 400 * at
    outboxes.push(
      new Outbox({
        ...{ store, self: id, logger: silentLogger, options: defaults, audit: silentAudit },
        ...{ random: systemRandom(), deliver: vi.fn(), endingOf: vi.fn() },
        scheduler: {
          nowMs,
          wallMs: nowMs,
          after: (ms, run) => scheduler.after(ms, run),
          immediate: (run) => scheduler.immediate(run),
        },
        format: { describe: (summary) => summary, decode: (payload) => payload },
        turnTakers: () => world.takers,
        workers: {
          ...localWorkers(''),
          open: () => ({
            ...fixedRoute('none'),
            mode: () => world.mode,
            notify: ({ count }) => void woken.push([id, count]),
          }),
        },
      }),
    )
  }
  await advance(15_000)
  /** Runs, and returns the polls of these nodes with the longest time without one. */
  const watch = async (durationMs: number, watched = ids) => {
    const [from, startMs] = [polls.length, scheduler.nowMs()]
    await advance(durationMs)
    const times = polls.slice(from).flatMap(({ id, atMs }) => (watched.includes(id) ? atMs : []))
    const gaps = [...times, scheduler.nowMs()].map((atMs, at) => atMs - (times[at - 1] ?? startMs))
    return { count: times.length, gapMs: Math.max(...gaps) }
  }
  return { world, brief, woken, prune, outboxes, advance, watch }
}

it('polls in turns at rest, by the clock of the store', async () => {
  expect(await (await resting()).watch(16_000)).toEqual({ count: 40, gapMs: 400 })
})

it.each(['a', 'b', 'c', 'd'])('polls within a second while %s is frozen', async (id) => {
  const { world, watch } = await resting()
  world.frozen = id
  expect((await watch(10_000)).gapMs).toBe(800)
})

it('lets each of many nodes poll every four seconds', async () => {
  const { watch } = await resting([...'abcdefghij'])
  expect(await watch(12_000, ['c'])).toEqual({ count: 3, gapMs: 4_000 })
})

it.each([[['a']], [['b', 'c']]])('polls twice a second if only %j take turns', async (takers) => {
  const { world, outboxes, watch } = await resting()
  world.takers = takers
  outboxes[0]?.workersChanged()
  expect((await watch(5_000, ['a'])).gapMs).toBe(500)
})

it.each([
  ['slots', []],
  ['none', [1]],
] as const)('goes on resting after a single job, with the mode %s', async (mode, counts) => {
  const { world, brief, woken, watch } = await resting()
  world.mode = mode
  brief.push(head)
  expect(await watch(16_000)).toMatchObject({ count: 41 })
  expect(woken.map(([, jobs]) => jobs)).toEqual(counts)
})

it('wakes more workers once for a queue that stays ready, and rests soon after it', async () => {
  const { world, woken, advance, watch } = await resting()
  world.mode = 'slots'
  world.ready = [head]
  await advance(2_000)
  expect(await watch(5_000)).toMatchObject({ count: 40 })
  expect(woken.toSorted(([one], [other]) => one.localeCompare(other))).toEqual(
    [...'abcd'].map((id) => [id, 4]),
  )
  world.ready = []
  await advance(2_600)
  expect(await watch(16_000)).toEqual({ count: 40, gapMs: 400 })
})

it('goes on resting if each poll finds a job, but its claim empties the queue', async () => {
  const { world, woken, watch } = await resting()
  world.mode = 'open'
  world.ready = [head]
  expect(await watch(16_000)).toEqual({ count: 40, gapMs: 400 })
  expect(woken).toEqual([])
})

it.each([
  [1, 1],
  [4, 2],
])('that is woken for %i jobs polls %i times in a round', async (count, polls) => {
  const { outboxes, watch } = await resting()
  outboxes[0]?.wake({ ...head, count, isUncommitted: false })
  expect(await watch(1_600, ['a'])).toMatchObject({ count: polls })
})

it('deletes old records on one resting node a minute', async () => {
  const { prune, advance } = await resting()
  prune.mockClear()
  for (let minute = 0; minute < 4; minute++) await advance(60_000)
  expect(prune).toHaveBeenCalledTimes(4)
})
