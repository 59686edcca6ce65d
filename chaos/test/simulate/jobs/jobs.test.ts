import { describe, expect, it } from 'vitest'
import { sized } from '../../../../tools/test-support/src/test-mode.ts'
import { Simulation } from './simulation.ts'
import { failures, ownIds, pauses, rates, results, schedules, steps, stops } from './workloads.ts'

const seeds = Array.from({ length: sized({ short: 3, long: 40 }) }, (_, index) => index + 1)

describe.for([
  ['a shared store', [results, failures, ownIds, steps, schedules, pauses, stops, rates]],
  ['one store per node', [results, failures]],
] as const)('jobs on %s', ([store, workloads]) => {
  it.for(seeds)('keep their invariants under the kills and deploys of seed %i', async (seed) => {
    const simulation = new Simulation(seed)
    const errors = await simulation.run(workloads, store === 'a shared store')
    if (errors.length > 0) throw new AggregateError(errors)
    expect(simulation.hits).toEqual(new Set(['kill', 'drain']))
  })
})
