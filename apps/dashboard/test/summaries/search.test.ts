import { expect, it } from 'vitest'
import { searchSummary } from '../../src/summaries/search.ts'

const refusal = 'Searching events, groups and schedules for "acme" needs the payloads scope.'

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

it.each([
  [30, 'Showing only the first 30 jobs for "acme".'],
  [0, 'The search stopped before it found a job for "acme".'],
])('does not present the %i jobs of a search that stopped early as all', (jobs, text) => {
  const summary = searchSummary('acme', { jobs, methods: 0, hasMore: true })
  expect(summary.replaceAll('\u00a0', ' ')).toBe(text)
})
