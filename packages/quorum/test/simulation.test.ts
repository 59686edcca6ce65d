// @module-tag ci
import { describe, expect, it, onTestFinished } from 'vitest'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { problemsOf, type Seen } from './history.ts'
import { collectionBugs, plantedBugs } from './planted-bugs.ts'
import { simulate } from './simulation.ts'

/** Voter counts, selected by seed. */
const sizes = [3, 5, 1, 7]
const voters = (seed: number): number => sizes[seed % sizes.length] as number

/** First seed to try for bugs that few seeds find. */
const lateSeeds: Readonly<Record<string, number>> = {
  'promises are not on disk': 194,
  'a voter without its disk votes at once': 192,
  'new voters decide alone before they know the registers': 10,
  'requests of an old epoch are accepted': 10,
  'a voter returns with the votes of its former seat': 53,
  'a proposer overlooks a collection': 349,
}

describe('a register under crashes, disk loss, message loss and voter changes', () => {
  it('is linearizable for sixty seeds', () => {
    const fired: Record<string, number> = {}
    for (let seed = 1; seed <= 60; seed++) {
      const { history, counts, isStable } = simulate(seed, voters(seed))
      expect(problemsOf(history), `seed ${seed}`).toEqual([])
      expect(isStable, `all voters of seed ${seed} have their votes at the end`).toBe(true)
      for (const [name, count] of Object.entries(counts)) fired[name] = (fired[name] ?? 0) + count
      for (const { outcome } of history) fired[outcome] = (fired[outcome] ?? 0) + 1
    }
    for (const [name, count] of Object.entries(fired)) expect(count, name).toBeGreaterThan(0)
  })

  it.each(plantedBugs)('fails the check when $name', ({ name, plant }) => {
    const repair = plant()
    try {
      let seed = lateSeeds[name] ?? 1
      while (seed <= 1_000 && problemsOf(simulate(seed, voters(seed)).history).length === 0) seed++
      expect(seed).toBeLessThanOrEqual(1_000)
    } finally {
      repair()
    }
  })
})

describe('a register that is unset and deleted under the same faults', () => {
  it('is linearizable and repeats no version', () => {
    const seeds = sized({ short: 8, long: 20 })
    let deleted = 0
    for (let seed = 1; seed <= seeds; seed++) {
      const run = simulate(seed, voters(seed), true)
      expect(problemsOf(run.history), `seed ${seed}`).toEqual([])
      deleted += run.deleted
    }
    expect(deleted).toBeGreaterThan(2.5 * seeds)
  })

  it.each(collectionBugs)('fails the check when $name', ({ name, plant }) => {
    onTestFinished(plant())
    let seed = lateSeeds[name] ?? 1
    while (seed <= 1_000 && problemsOf(simulate(seed, 3, true).history).length === 0) seed++
    expect(seed).toBeLessThanOrEqual(1_000)
  })
})

describe('the linearizability checker', () => {
  const read = (startMs: number, version: number, value: string): Seen => {
    return { startMs, endMs: startMs + 1, wrote: null, outcome: 'done', version, value }
  }
  const write = (startMs: number, changedTo: number, value: string): Seen => {
    return { ...read(startMs, changedTo, value), wrote: value, changedTo }
  }

  it('accepts a linearizable history', () => {
    expect(
      problemsOf([write(0, 1, 'a'), read(2, 1, 'a'), write(4, 2, 'b'), read(4, 1, 'a')]),
    ).toEqual([])
  })

  it.each<[string, Seen[]]>([
    ['two values of one version', [write(0, 1, 'a'), write(0, 1, 'b')]],
    ['one value as two versions', [write(0, 1, 'a'), read(2, 2, 'a')]],
    ['an older version after a newer one', [write(0, 2, 'b'), read(2, 1, 'a')]],
    ['a change of something that was gone', [read(0, 3, 'c'), write(2, 2, 'b')]],
    ['a change that did not follow what it was to follow', [{ ...write(0, 3, 'c'), expected: 1 }]],
    [
      'a refused change that took effect',
      [{ startMs: 0, endMs: 1, wrote: 'a', outcome: 'not' }, read(2, 1, 'a')],
    ],
  ])('detects %s', (_, history) => {
    expect(problemsOf(history)).not.toEqual([])
  })
})
