import { silentLogger } from '@nodosum/kernel'
import { settle, simulatedScheduler } from '@nodosum/testkit'
import { expect, it, vi } from 'vitest'
import { InDoubtResolver } from '../src/atomic/atomic-participant.ts'

it.each([
  [2, 0],
  [20, 1],
])('polls through %i failures, and warns %i times', async (failures, warnings) => {
  const scheduler = simulatedScheduler()
  const warn = vi.fn()
  let polls = 0
  const stateOf = async () => {
    if (++polls <= failures) throw new Error('connection refused')
    return 'committed' as const
  }
  const dependencies = { decisions: { stateOf }, scheduler, logger: { ...silentLogger, warn } }
  const resolver = new InDoubtResolver(dependencies, { id: 'id', endMs: 0 }, 0)
  expect(await settle(scheduler, resolver.outcome)).toBe(true)
  expect(warn).toHaveBeenCalledTimes(warnings)
})
