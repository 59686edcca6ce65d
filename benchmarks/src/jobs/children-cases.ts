/** The cases, goals and table of a job with children. */
import type { Case } from '../case.ts'
import type { Goal } from '../goal.ts'
import type { CaseResult } from '../statistics.ts'
import { caseTable, figureText } from '../table.ts'

const titles = {
  'postgres-children': '**Nodosum, PostgreSQL**',
  'bullmq-children': 'a flow of BullMQ on Redis',
}

export const childrenCases: readonly Case[] = Object.keys(titles).map((name) => ({
  name,
  subject: name.replace('-children', ''),
  group: 'children',
  isPeer: name.startsWith('bullmq'),
  isVariant: true,
  unit: 's',
  work: { kind: 'job-calls', script: 'children', size: 20_000 },
}))

const of = 'postgres-children'

export const childrenGoals: readonly Goal[] = [
  {
    title: 'statements for 20,000 children',
    of,
    metric: 'family-statements',
    atMost: 1_500,
    aim: 400,
  },
  { title: 'runs of their parent', of, metric: 'parent-runs', atMost: 3 },
  {
    title: 'CPU time per child ÷ a flow of BullMQ',
    of,
    to: 'bullmq-children',
    metric: 'child',
    atMost: 2,
    aim: 0.5,
  },
]

export function childrenTable(cases: readonly CaseResult[]): string {
  return caseTable(cases, titles, [
    { head: 'seconds', cell: ({ median }) => figureText(median) },
    { head: 'CPU per child, µs', cell: ({ meta }) => figureText(meta.child) },
    { head: "the server's part", cell: ({ meta }) => figureText(meta['child-server']) },
  ])
}
