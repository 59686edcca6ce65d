/** The cases, goals and table of events. */
import type { Case } from '../case.ts'
import type { Goal } from '../goal.ts'
import type { CaseResult } from '../statistics.ts'
import { caseTable, figureText } from '../table.ts'
import { eventCallers } from './event-queue.ts'
import { jobSubjects } from './job-subjects.ts'

const compared = Object.entries(jobSubjects).filter(
  ([, { subscribers, hasOrders }]) => subscribers !== undefined && !hasOrders,
)
const counted = (['emit', 'emit-id'] as const).flatMap((script) =>
  [1, 10].map((subscribers) => ({ script, subscribers })),
)

export const eventCases: readonly Case[] = [
  ...compared.map(
    ([name, { isPeer }]): Case => ({
      name,
      subject: name,
      group: 'events',
      isPeer,
      isVariant: name !== 'postgres-events',
      unit: 'events/s',
      work: { kind: 'jobs', ms: 1_250, bytes: 128, inFlight: eventCallers, isBulk: false },
    }),
  ),
  ...counted.map(
    ({ script, subscribers }): Case => ({
      name: `postgres-${script}-${subscribers}`,
      subject: 'postgres-transaction-events',
      group: 'emit-statements',
      isPeer: false,
      isVariant: true,
      unit: 'statements/event',
      work: { kind: 'job-calls', script, size: 20, subscribers },
    }),
  ),
]

export const eventGoals: readonly Goal[] = [
  ...counted.map(({ script, subscribers: count }) => ({
    title: `statements of \`emit\` in the caller's transaction, with ${count} subscriber${count === 1 ? '' : 's'}${script === 'emit' ? '' : ' and an id'}`,
    of: `postgres-${script}-${count}`,
    atMost: 1,
  })),
  {
    title: 'CPU time per event with an id ÷ without',
    of: 'postgres-id-events',
    to: 'postgres-events',
    metric: 'cpuUsPerMessage',
    atMost: 2.5,
    aim: 1.2,
  },
  {
    title: "CPU time per event ÷ pg-boss's `publish`",
    of: 'postgres-events',
    to: 'pg-boss-events',
    metric: 'cpuUsPerMessage',
    atMost: 0.35,
    aim: 0.15,
  },
  {
    title: "CPU time per event ÷ pg-boss's `publish`, both in a transaction",
    of: 'postgres-transaction-events',
    to: 'pg-boss-transaction-events',
    metric: 'cpuUsPerMessage',
    atMost: 1,
    aim: 0.5,
  },
  {
    title: 'CPU time per event ÷ three BullMQ queues on Redis',
    of: 'postgres-events',
    to: 'bullmq-events',
    metric: 'cpuUsPerMessage',
    atMost: 1.6,
    aim: 0.5,
  },
]

export function eventsTable(cases: readonly CaseResult[]): string {
  return caseTable(cases, Object.fromEntries(compared.map(([name, { title }]) => [name, title])), [
    { head: 'events/s', cell: ({ median }) => figureText(median) },
    { head: 'CPU per event, µs', cell: ({ meta }) => figureText(meta.cpuUsPerMessage) },
    { head: "the server's part", cell: ({ meta }) => figureText(meta.serverCpuUsPerJob) },
  ])
}
