import { expect, it } from 'vitest'
import { searchSummary } from '../../src/summaries/search.ts'

const refusal = 'Searching groups and schedules for "acme" needs the payloads scope.'

it.each([
  [0, 0, undefined, 'Found nothing for "acme".'],
  [2, 1, undefined, 'Found 2 jobs and 1 method for "acme".'],
  [0, 0, 'payloads', `${refusal} No id or method matches.`],
  [0, 1, 'payloads', `Found 1 method. ${refusal}`],
])(
  'sums up %i jobs and %i methods, with the missing scope %s',
  (jobs, methods, missingScope, text) => {
    expect(searchSummary('acme', { jobs, methods, missingScope }).replaceAll('\u00a0', ' ')).toBe(
      text,
    )
  },
)
