import { expect, it } from 'vitest'
import { type LoadTest, Trials } from '../src/trials.ts'

const mutants = ['1', '2', '3'].map((id) => ({ id, file: 'a.ts', description: `a.ts:${id}` }))
const tests = new Map([['a.ts', ['first', 'second']]])

/** Both files reach the mutants 1 and 2, and only the first file kills mutant 1. */
const load: LoadTest = async (file) => ({
  reached: new Set(['1', '2']),
  run: async (id) => (file === 'first' && id === '1' ? 'failed' : 'passed'),
})

it('lists the mutants that no related test kills', async () => {
  const trials = new Trials(mutants, tests)
  await trials.run(load)
  expect(trials.report()).toEqual([
    'survived a.ts:2',
    'uncovered a.ts:3',
    '3 mutants: 1 killed, 0 timed out, 1 survived, 1 uncovered, 0 survived so far, 0 not reached',
  ])
})

it.each([
  ['the time runs out', () => Promise.reject(new Error('aborted'))],
  ['a file fails without a mutant', async () => null],
])('says what is undecided if %s', async (_, second) => {
  const trials = new Trials(mutants, tests)
  await Promise.allSettled([trials.run((file) => (file === 'first' ? load(file) : second()))])
  expect(trials.report()).toEqual([
    'survived so far a.ts:2',
    'not reached 1 in a.ts',
    '3 mutants: 1 killed, 0 timed out, 0 survived, 0 uncovered, 1 survived so far, 1 not reached',
  ])
})
