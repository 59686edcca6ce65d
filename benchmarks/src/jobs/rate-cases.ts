/** The case, goals and table of a tenant with a rate. */
import type { Case } from '../case.ts'
import type { Goal } from '../goal.ts'
import type { CaseResult } from '../statistics.ts'
import { caseTable, figureText } from '../table.ts'

const of = 'postgres-rated-tenant'

export const rateCases: readonly Case[] = [
  {
    name: of,
    subject: 'postgres',
    group: 'rates',
    isPeer: false,
    isVariant: true,
    unit: 's',
    work: { kind: 'job-calls', script: 'rate', size: 200 },
  },
]

export const rateGoals: readonly Goal[] = [
  {
    title: 'share of its rate that a tenant gets',
    of,
    metric: 'rate-share',
    atLeast: 0.9,
    aim: 0.99,
  },
  { title: 'statements per job with a rate', of, metric: 'rate-statements', atMost: 6, aim: 2 },
]

export function rateTable(cases: readonly CaseResult[]): string {
  return caseTable(cases, { [of]: '**Nodosum, PostgreSQL**' }, [
    { head: 'CPU per job, µs', cell: ({ meta }) => figureText(meta['rated-job']) },
    {
      head: 'shortest period that the handlers saw, ms',
      cell: ({ meta }) => figureText(meta['period-ms']),
    },
  ])
}
