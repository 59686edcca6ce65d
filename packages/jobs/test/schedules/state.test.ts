import { describe, expect, it } from 'vitest'
import {
  finish,
  initialState,
  jobIdOf,
  mayRun,
  type State,
  StateRegister,
} from '../../src/schedules/state.ts'
import { memoryRegister } from './memory-register.ts'

const success = { outcome: 'succeeded', finishedMs: 9, error: null } as const
const failure = { outcome: 'failed', finishedMs: 9, error: 'no such product' } as const

describe('the state of a schedule', () => {
  it('gives a manual tick another job id than a planned tick of the same time', () => {
    expect(jobIdOf('report', 1_000)).toBe('19700101T000001.000Z.report')
    expect(jobIdOf('report', -1_000)).toBe('m19700101T000001.000Z.report')
  })

  it('never runs or finishes a tick again once it has succeeded', () => {
    const state = finish({ ...initialState, unfinished: [1, 2] }, 1, success)
    expect([mayRun(state, 1), mayRun(state, 2)]).toEqual([false, true])
    expect(finish(state, 1, failure)).toBe(state)
    expect(finish(state, 1, success)).toBe(state)
  })

  it('lets a failed tick be replayed until it succeeds', () => {
    const failed = finish({ ...initialState, unfinished: [-2], failed: [3] }, -2, failure)
    expect(failed.last).toEqual({ ...failure, plannedMs: 2 })
    expect(finish(failed, -2, failure)).toBe(failed)
    const replayed = finish(failed, -2, success)
    expect([mayRun(failed, -2), mayRun(replayed, -2), mayRun(replayed, 3)]).toEqual([
      true,
      false,
      true,
    ])
  })
})

describe('StateRegister', () => {
  it('loses neither of two concurrent changes, and writes nothing without a change', async () => {
    const stored = memoryRegister()
    const register = new StateRegister({ register: () => stored } as never, 'report')
    expect(await register.read()).toEqual(initialState)
    const add = (tick: number) => (state: State) => ({
      ...state,
      unfinished: [...state.unfinished, tick],
    })
    const [, second] = await Promise.all([register.update(add(1)), register.update(add(2))])
    expect(second).toMatchObject({ before: { unfinished: [1] }, after: { unfinished: [1, 2] } })
    await register.update((state) => state)
    expect(await stored.get()).toEqual({ version: 2, value: second.after })
  })
})
