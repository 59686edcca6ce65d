import { describe, expect, it } from 'vitest'
import type { Definition } from '../../src/schedules/definition.ts'
import { plan } from '../../src/schedules/plan.ts'
import { finish, initialState, mayRun, unfinishedMax } from '../../src/schedules/state.ts'

const hourly: Definition = {
  name: 'tick',
  timing: { cron: '0 * * * *', timeZone: 'UTC' },
  missed: 'all',
  missedAfterMs: 60_000,
  overlap: 'allow',
  retry: { deliveriesMax: 1 },
}

/** Returns a function that plans at a UTC time, and returns the new ticks. */
function scheduleFrom(start: string, options: Partial<Definition> = {}) {
  let state = initialState
  const at = (time: string, release: Partial<Definition> = {}): string => {
    const definition = { ...hourly, ...options, ...release }
    state = plan(
      { ...state, unfinished: [] },
      definition,
      Date.parse(`${start}Z`),
      Date.parse(`${time}Z`),
    ).state
    return state.unfinished.map((ms) => new Date(ms).toISOString().slice(8, 16)).join(' ')
  }
  at(start)
  return at
}

describe('planning', () => {
  // Berlin changes its clocks at 01:00 UTC on 28 March and 31 October 2027.
  it.each([
    ['30 2 * * *', '03-27T00:00', '03-29T12:00', '27T01:30 28T01:00 29T00:30'],
    ['30 2 * * *', '10-30T00:00', '11-01T12:00', '30T00:30 31T00:30 01T01:30'],
    ['30 2,14 * * *', '03-28T00:00', '03-28T20:00', '28T01:00 28T12:30'],
    ['30 2,14 * * *', '10-31T00:00', '10-31T20:00', '31T00:30 31T13:30'],
    ['*/30 * * * *', '03-28T00:00', '03-28T02:00', '28T00:30 28T01:00 28T01:30 28T02:00'],
    ['*/30 * * * *', '10-31T00:00', '10-31T02:00', '31T00:30 31T01:00 31T01:30 31T02:00'],
    ['30 2 * * *', '10-31T01:10', '11-01T12:00', '01T01:30'],
  ])('follows %s across daylight saving, from %s', (cron, from, until, ticks) => {
    const at = scheduleFrom(`2027-${from}`, { timing: { cron, timeZone: 'Europe/Berlin' } })
    expect(at(`2027-${until}`)).toBe(ticks)
  })

  it.each([
    ['all', '03:30', '01T01:00 01T02:00 01T03:00'],
    ['latest', '03:30', '01T03:00'],
    ['latest', '03:00:30', '01T03:00'],
    ['skip', '03:30', ''],
    ['skip', '03:00:30', '01T03:00'],
  ] as const)('applies missed: %s after a gap until %s', (missed, until, ticks) => {
    const at = scheduleFrom('2027-01-01T00:00', { missed })
    expect(at(`2027-01-01T${until}`)).toBe(ticks)
    expect(at('2027-01-01T04:00')).toBe('01T04:00')
  })

  it('bounds the work after a gap of years', () => {
    const timing = { cron: '* * * * * *', timeZone: 'UTC' }
    const count = (missed: Definition['missed']) =>
      scheduleFrom('2027-01-01T00:00', { timing, missed })('2037-01-01T00:00').split(' ').length
    expect([count('latest'), count('all')]).toEqual([60, unfinishedMax])
  })

  it('repeats no tick after the clock is set back', () => {
    const at = scheduleFrom('2027-01-01T01:30')
    const ticks = ['02:00', '00:30', '02:00', '03:00'].map((time) => at(`2027-01-01T${time}`))
    expect(ticks).toEqual(['01T02:00', '', '', '01T03:00'])
  })

  it('applies a new expression only to the future', () => {
    const at = scheduleFrom('2027-01-01T00:00', { overlap: 'wait' })
    const release = { timing: { everyMs: 60_000 } }
    expect(at('2027-01-01T02:30', release)).toBe('01T01:00 01T02:00')
    expect(at('2027-01-01T02:31', release)).toBe('01T02:31')
  })

  it('keeps any number of failed ticks replayable in a register of 4 KiB', () => {
    const ticks = Array.from({ length: 1_000 }, (_, index) => 2e12 + index)
    const result = { outcome: 'failed', finishedMs: 2e12, error: '€'.repeat(5_000) } as const
    const state = ticks.reduce((before, tick) => finish(before, tick, result), {
      ...initialState,
      unfinished: ticks,
    } as typeof initialState)
    expect(ticks.every((tick) => mayRun(state, tick))).toBe(true)
    expect(
      Buffer.byteLength(JSON.stringify({ ...state, unfinished: ticks.slice(0, unfinishedMax) })),
    ).toBeLessThan(4_096)
  })
})

describe('planning a tick every second', () => {
  const timing = { everyMs: 1_000 }
  const definition: Definition = { ...hourly, timing, missed: 'latest' }
  const started = { ...initialState, timing }
  const period = (reason: string, fromMs: number, untilMs: number) => [{ reason, fromMs, untilMs }]

  it.each<[Partial<Definition>, number[], number[], unknown[]]>([
    [{ overlap: 'allow' }, [0], [0, 1_000, 2_000, 3_000], []],
    [{ overlap: 'wait' }, [], [1_000], []],
    [{ overlap: 'wait', missedAfterMs: 1_000 }, [0], [0], []],
    [{ overlap: 'skip' }, [0], [0], period('overlap', 1_000, 3_000)],
    [{ overlap: 'skip' }, [], [3_000], period('overlap', 1_000, 2_000)],
    [{ missedAfterMs: 2_000 }, [], [2_000, 3_000], period('missed', 1_000, 1_000)],
    [{ missedAfterMs: 2_001 }, [], [1_000, 2_000, 3_000], []],
  ])('applies %o to three due ticks behind %j', (options, unfinished, planned, skipped) => {
    expect(plan({ ...started, unfinished }, { ...definition, ...options }, 0, 3_000)).toMatchObject(
      { state: { unfinished: planned }, skipped },
    )
  })

  it.each([
    ['no tick is due', { ...started, cursorMs: 3_000 }],
    ['the schedule is paused', { ...started, isPaused: true }],
    ['a tick has to wait', { ...started, unfinished: [0] }],
  ])('returns the same state if %s', (_, state) => {
    const planned = plan(state, { ...definition, overlap: 'wait' }, 0, 3_500)
    expect(planned.state).toBe(state)
    expect(planned.skipped).toEqual([])
  })

  it('starts a new schedule when it was declared, but not in the future', () => {
    expect(plan(initialState, definition, 1_500, 3_000).state.unfinished).toEqual([2_000, 3_000])
    expect(plan(initialState, definition, 9_000, 3_000).state.cursorMs).toBe(3_000)
  })

  it('keeps the old timing until its remaining ticks fit in the register', () => {
    const changed: Definition = { ...hourly, overlap: 'wait' }
    expect(plan(started, changed, 0, 101_000).state).toMatchObject({ timing, unfinished: [1_000] })
    expect(plan(started, changed, 0, 100_000).state.timing).toEqual(hourly.timing)
  })

  it('plans nothing for a paused schedule whose timing changes', () => {
    const { state } = plan({ ...started, isPaused: true }, hourly, 0, 3_000)
    expect(state).toMatchObject({ timing: hourly.timing, unfinished: [] })
  })
})
