/** The cases, goals and table of jobs and events that carry an order of 1 KB. */
import type { Case } from '../case.ts'
import type { Goal } from '../goal.ts'
import type { CaseResult } from '../statistics.ts'
import { caseTable, figureText } from '../table.ts'
import { eventCallers } from './event-queue.ts'
import { jobSubjects } from './job-subjects.ts'

const compared = Object.entries(jobSubjects).filter(([, { hasOrders }]) => hasOrders)

export const transactionCases: readonly Case[] = compared.map(([name, { isPeer }]) => {
  const inFlight = name.includes('transaction') ? eventCallers : 64
  return {
    name,
    subject: name,
    group: name.replace(/.*?(transaction-)?order-/, '$1order-'),
    isPeer,
    isVariant: name !== 'postgres-transaction-order-jobs',
    unit: 'jobs/s',
    work: { kind: 'jobs', ms: 1_250, bytes: 32, inFlight, isBulk: false },
  }
})

export const transactionGoals: readonly Goal[] = [
  ...['job', 'event'].map((kind) => ({
    title: `CPU time per ${kind}, one in each transaction ÷ baseline`,
    of: `postgres-transaction-order-${kind}s`,
    to: `baseline-postgres-transaction-order-${kind}s`,
    metric: 'cpuUsPerMessage',
    atMost: 0.8,
    aim: 0.5,
  })),
  {
    title: 'CPU time per job with a typed payload of 1 KB ÷ BullMQ on Redis',
    of: 'postgres-order-jobs',
    to: 'bullmq-order-jobs',
    metric: 'cpuUsPerMessage',
    atMost: Number.POSITIVE_INFINITY,
    aim: 0.5,
  },
]

export function transactionsTable(cases: readonly CaseResult[]): string {
  return caseTable(cases, Object.fromEntries(compared.map(([name, { title }]) => [name, title])), [
    { head: 'calls/s', cell: ({ median }) => figureText(median) },
    { head: 'CPU per call, µs', cell: ({ meta }) => figureText(meta.cpuUsPerMessage) },
    { head: "the server's part", cell: ({ meta }) => figureText(meta.serverCpuUsPerJob) },
  ])
}
