import { NodosumError } from '@nodosum/kernel'
import { schedulePrefix } from '@nodosum/kernel/internal'
import { describe, expect, it, vi } from 'vitest'
import type { Definition } from '../../src/schedules/definition.ts'
import { Planner } from '../../src/schedules/planner.ts'
import type { ScheduleDependencies, ScheduleJobs } from '../../src/schedules/ports.ts'
import {
  finish,
  initialState,
  jobIdOf,
  type State,
  StateRegister,
} from '../../src/schedules/state.ts'
import { storeFailure, thrown } from '../fixtures.ts'
import { recordingLogger } from '../recording-logger.ts'
import { virtualTime } from '../virtual-time.ts'
import { memoryRegister } from './memory-register.ts'

const timing = { everyMs: 2_500 }
const retry = { deliveriesMax: 3 }
const running = { state: 'running', node: 'a', failures: [] }
/** An earlier planner has left this tick unfinished. */
const inherited = { unfinished: [10_000] }
const unreachable = new NodosumError('ERR_NODOSUM_NOT_CONNECTED', 'no session')

/** Leads a schedule on node `a` from 10,000 ms on. Its jobs run until the test ends them. */
function leading(options: Partial<Definition> = {}, state?: Partial<State>) {
  const { scheduler, advance } = virtualTime(10_000)
  const stored = memoryRegister(state && { ...initialState, timing, cursorMs: 10_000, ...state })
  const jobs = {
    enqueue: vi.fn<ScheduleJobs['enqueue']>(),
    get: vi.fn<ScheduleJobs['get']>(async () => running),
  }
  const logger = recordingLogger()
  const dependencies = {
    nodeId: 'a',
    quorum: { register: () => stored },
    jobs,
    scheduler,
    logger,
  } as unknown as ScheduleDependencies
  const register = new StateRegister(dependencies.quorum, 'report')
  const planner = new Planner(
    {
      name: 'report',
      timing,
      retry,
      missed: 'latest',
      missedAfterMs: 60_000,
      overlap: 'wait',
      ...options,
    },
    dependencies,
  )
  const term = new AbortController()
  const onEnd = vi.fn()
  planner.lead(term.signal).then(onEnd, onEnd)
  return {
    ...{ planner, scheduler, advance, jobs, logger, stored, register, term, onEnd },
    enqueuedAfter: async (ms: number) => {
      await advance(ms)
      return jobs.enqueue.mock.calls.map(
        ([, , payload]) => (payload as { plannedMs: number }).plannedMs,
      )
    },
    succeed: (tick: number) =>
      register.update((before) =>
        finish(before, tick, { outcome: 'succeeded', finishedMs: 0, error: null }),
      ),
  }
}

describe('Planner', () => {
  it('enqueues each tick once, at its time', async () => {
    const { enqueuedAfter, jobs, planner, logger } = leading({
      overlap: 'allow',
      missedAfterMs: 1_000,
    })
    expect(await enqueuedAfter(2_499)).toEqual([])
    expect(await enqueuedAfter(1)).toEqual([12_500])
    expect(jobs.enqueue).toHaveBeenCalledWith(
      `${schedulePrefix}report`,
      jobIdOf('report', 12_500),
      { plannedMs: 12_500, isManual: false },
      retry,
    )
    expect(await enqueuedAfter(10_000)).toEqual([12_500, 15_000, 17_500, 20_000, 22_500])
    expect([planner.problem, logger.lines]).toEqual([null, []])
  })

  it('holds a tick back until the one before it has finished, and then catches up quickly', async () => {
    const { enqueuedAfter, succeed } = leading()
    expect(await enqueuedAfter(20_000)).toEqual([12_500])
    await succeed(12_500)
    expect(await enqueuedAfter(1_000)).toEqual([12_500, 15_000])
    await succeed(15_000)
    expect(await enqueuedAfter(250)).toEqual([12_500, 15_000, 17_500])
  })

  it('runs manual ticks one at a time as soon as it is woken, even while paused', async () => {
    const { enqueuedAfter, jobs, register, planner, succeed } = leading({}, { isPaused: true })
    expect(await enqueuedAfter(5_100)).toEqual([])
    jobs.get.mockResolvedValue(null)
    await register.update((state) => ({ ...state, unfinished: [-15_001, -15_002] }))
    planner.wake()
    expect(await enqueuedAfter(0)).toEqual([15_001])
    expect(jobs.enqueue.mock.lastCall?.[2]).toMatchObject({ isManual: true })
    await succeed(-15_001)
    expect(await enqueuedAfter(10)).toEqual([15_001, 15_002])
  })

  it.each([
    ['is still running', async () => running, []],
    ['is in no store', async () => null, [10_000]],
    ['may be on an unreachable node', () => Promise.reject(unreachable), [10_000]],
    ['may be in a failing store', () => Promise.reject(storeFailure()), []],
  ])('takes over a tick whose job %s', async (_, get, enqueued) => {
    const { enqueuedAfter, jobs } = leading({}, inherited)
    jobs.get.mockImplementation(get)
    expect(await enqueuedAfter(0)).toEqual(enqueued)
  })

  it.each([
    ['replaces a job that vanishes with another node', 'b', [10_000], undefined],
    ['cancels a tick whose job vanishes from its own store', 'a', [], 'cancelled'],
  ])('%s', async (_, node, enqueued, outcome) => {
    const { enqueuedAfter, jobs, register } = leading({}, inherited)
    jobs.get.mockResolvedValueOnce({ ...running, node }).mockResolvedValue(null)
    expect(await enqueuedAfter(1_000)).toEqual(enqueued)
    expect((await register.read()).last?.outcome).toBe(outcome)
  })

  it('searches for a job once a second, however often it is woken', async () => {
    const { advance, jobs, planner } = leading({}, inherited)
    for (let wakeUps = 0; wakeUps < 20; wakeUps++) {
      planner.wake()
      await advance(100)
    }
    expect(jobs.get).toHaveBeenCalledTimes(2)
  })

  it('reads the register of a paused schedule once a second', async () => {
    const { advance, stored } = leading({}, { isPaused: true, cursorMs: 0 })
    stored.get = vi.fn(stored.get)
    await advance(3_000)
    expect(stored.get).toHaveBeenCalledTimes(3)
  })

  it('does not take its own job for cancelled because another node is unreachable', async () => {
    const { enqueuedAfter, jobs, register } = leading()
    jobs.get.mockRejectedValueOnce(unreachable)
    expect(await enqueuedAfter(4_000)).toEqual([12_500])
    expect(await register.read()).toMatchObject({ unfinished: [12_500], last: null })
  })

  it('does not replace a job that succeeds during the search', async () => {
    const { enqueuedAfter, jobs, succeed } = leading({}, inherited)
    jobs.get.mockImplementation(() => succeed(10_000).then(() => null))
    expect(await enqueuedAfter(0)).toEqual([])
  })

  it('enqueues nothing once it has lost the lead during a search', async () => {
    const { enqueuedAfter, jobs, term, onEnd } = leading(
      { overlap: 'allow' },
      { cursorMs: 7_500, unfinished: [7_500] },
    )
    jobs.get.mockImplementation(async () => {
      term.abort()
      return null
    })
    expect(await enqueuedAfter(5_000)).toEqual([])
    expect(onEnd).toHaveBeenCalledWith(undefined)
  })

  it('plans nothing once it has lost the lead', async () => {
    const { advance, term, register } = leading()
    term.abort()
    await advance()
    expect(await register.read()).toEqual(initialState)
  })

  it('forgets where its jobs were between two terms', async () => {
    const { enqueuedAfter, advance, term, jobs, planner } = leading({}, inherited)
    await advance()
    term.abort()
    await advance(1_000)
    jobs.get.mockResolvedValue(null)
    void planner.lead(new AbortController().signal)
    expect(await enqueuedAfter(0)).toEqual([10_000])
  })

  it('retries a failed enqueue twice, and then gives up the lead', async () => {
    const { enqueuedAfter, jobs, onEnd } = leading()
    jobs.get.mockResolvedValue(null)
    jobs.enqueue.mockRejectedValue(storeFailure())
    expect(await enqueuedAfter(3_999)).toEqual([12_500, 12_500])
    expect(onEnd).not.toHaveBeenCalled()
    expect(await enqueuedAfter(1)).toHaveLength(3)
    expect(onEnd).toHaveBeenCalledWith(storeFailure())
  })

  it.each([
    ['it expired', [], null],
    ['its error is in the list of schedules', [thrown], thrown.message],
  ])('finishes a dead-lettered tick, and reports that %s', async (text, failures, error) => {
    const { advance, jobs, register, planner, term } = leading({}, inherited)
    jobs.get.mockResolvedValue({ ...running, state: 'dead', failures })
    await advance()
    expect(await register.read()).toMatchObject({
      unfinished: [],
      last: { outcome: 'failed', error },
    })
    expect(planner.problem).toBe(`report had its last tick dead-lettered: ${text}`)
    term.abort()
    await advance()
    expect(planner.problem).toBeNull()
  })

  it('reports a job from its third failure until it succeeds, and warns once', async () => {
    const { advance, jobs, planner, logger, succeed } = leading({}, inherited)
    jobs.get.mockResolvedValue({ ...running, failures: [thrown, thrown] })
    await advance()
    expect(planner.problem).toBeNull()
    jobs.get.mockResolvedValue({ ...running, failures: [thrown, thrown, thrown] })
    await advance(1_000)
    expect(logger.lines).toHaveLength(1)
    await advance(1_000)
    expect(planner.problem).toBe(`report keeps failing: see job ${jobIdOf('report', 10_000)}`)
    await succeed(10_000)
    await advance(500)
    expect(planner.problem).toBeNull()
    expect(logger.lines).toMatchObject([{ level: 'warn', event: 'schedule.failing' }])
  })

  it.each([
    [10_000, 1],
    [9_000, 0],
  ])(
    'keeps a tick that died at %i as a problem, and logs it %i times',
    async (finishedMs, lines) => {
      const rare = { everyMs: 86_400_000 }
      const last = { plannedMs: finishedMs, finishedMs, outcome: 'failed', error: 'no' } as const
      const { planner, advance, logger } = leading({ timing: rare }, { timing: rare, last })
      await advance(300_000)
      expect(planner.problem).toContain('had its last tick dead-lettered')
      expect(logger.lines).toHaveLength(lines)
    },
  )

  it.each([
    ['wait', 4_500],
    ['skip', 9_500],
  ] as const)('reports a hung run with overlap: %s after %i ms', async (overlap, toleratedMs) => {
    const { advance, planner } = leading({ overlap, missedAfterMs: 2_000 }, inherited)
    const problemAfter = async (ms: number) => {
      await advance(ms)
      planner.wake()
      await advance()
      return planner.problem
    }
    expect(await problemAfter(toleratedMs)).toBeNull()
    expect(await problemAfter(1)).toBe(
      `report is 2 s behind, waiting for job ${jobIdOf('report', 10_000)}`,
    )
  })

  it.each([
    [{ cursorMs: 70_000 }, null],
    [{ cursorMs: 70_001 }, expect.stringContaining("ahead of this node's clock")],
    [{ cursorMs: 70_001, isPaused: true }, null],
  ])('tolerates a minute of clock skew in an active schedule: %o', async (state, problem) => {
    const { advance, planner } = leading({}, state)
    await advance()
    expect(planner.problem).toEqual(problem)
  })

  it('warns of the first skipped tick, and logs the next at debug level', async () => {
    const { enqueuedAfter, logger } = leading({ overlap: 'skip' })
    expect(await enqueuedAfter(7_500)).toEqual([12_500])
    expect(logger.lines).toMatchObject([
      {
        level: 'warn',
        event: 'schedule.skipped',
        message: expect.stringContaining('00:00:15.000Z'),
      },
      { level: 'debug', reason: 'overlap' },
    ])
  })
})
