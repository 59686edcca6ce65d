/** The job calls that are timed, with their cases, goals and table. */
import type { Case } from '../case.ts'
import type { Goal } from '../goal.ts'
import type { CaseResult } from '../statistics.ts'
import type { JobCallsWork } from '../subject.ts'
import { figureText, markdownTable } from '../table.ts'

/** What a cost is divided by is in its title: a job, or else a call. */
const titles = {
  'enqueue-many': '`enqueueMany`, per job',
  enqueue: '`enqueue`',
  get: '`get`',
  reschedule: '`reschedule`',
  'run-now': '`runNow`',
  cancel: '`cancel`',
  stop: '`stop`',
  list: '`list`',
  'list-newest': '`list`, newest first',
  'list-group': '`list` of a group',
  'list-dead': '`list` of dead jobs',
  count: '`count`, per job',
  'count-group': '`count` of a group, per job',
  'count-groups': '`countGroups`, per job',
  die: "a job's last failure",
  'retry-all': '`retryAll` of dead jobs, per job',
  'retry-refresh': '`retryAll` with `refreshOptions`, per job',
  'cancel-all': '`cancelAll`, per job',
  'purge-dead': '`purge` of dead jobs, per job',
  'purge-completed': '`purge` of completed jobs, per job',
  run: 'a plain job',
  'run-key': 'a job with an ordering key',
  'run-group': 'a job of a limited group',
  'run-steps': 'a job with three steps',
  'run-payload': 'a job with a payload of 100 KB',
  'run-result': 'a job with a result of 100 KB',
  'admin-list': 'admin API: jobs',
  'admin-dead': 'admin API: dead letters',
  'admin-count': 'admin API: counts, per job',
  'admin-retry-all': 'admin API: retry all, per job',
  'admin-cancel-all': 'admin API: cancel all, per job',
  'cli-count': '`nodosum jobs count`, per job',
  'cli-retry-all': '`nodosum jobs retry-all`, per job',
  'cli-cancel-all': '`nodosum jobs cancel-all`, per job',
} as const

export type JobCall = keyof typeof titles

const calls = Object.keys(titles) as JobCall[]
const stores = Object.entries({ postgres: 'PostgreSQL', sqlite: 'SQLite' })

function callCase(queue: string, name: string, work: Omit<JobCallsWork, 'kind'>): Case {
  const isSteps = work.script.endsWith('steps')
  return {
    name: `${queue}-${name}`,
    subject: queue,
    group: isSteps ? 'job-steps' : `job-${work.script}`,
    isPeer: queue === 'bullmq',
    isVariant: `${queue}-${name}` !== 'postgres-calls-10000',
    unit: isSteps ? 'statements/job' : 's',
    work: { kind: 'job-calls', ...work },
  }
}

/** The cases that are compared with the baseline. */
export const deadJobCases: readonly Case[] = stores.map(([store]) =>
  callCase(store, 'dead-calls', { script: 'dead', size: 3_000 }),
)

export const callCases: readonly Case[] = [
  ...stores.flatMap(([store]) =>
    [10_000, 100_000].map((size) => callCase(store, `calls-${size}`, { script: 'calls', size })),
  ),
  callCase('bullmq', 'calls-10000', { script: 'calls', size: 10_000 }),
  ...deadJobCases,
  ...(['steps', 'postponed-steps'] as const).map((script) =>
    callCase('postgres', script, { script, size: 1_000 }),
  ),
]

export const callGoals: readonly Goal[] = [
  {
    title: 'statements of 1,000 steps with a postpone after every ten ÷ without it',
    of: 'postgres-postponed-steps',
    to: 'postgres-steps',
    atMost: 2,
    aim: 1.2,
  },
  ...stores.flatMap(([store, name]): Goal[] => {
    const dead = { of: `${store}-dead-calls`, to: `baseline-${store}-dead-calls` }
    // Ordering keys, group limits and steps need PostgreSQL.
    const measured = calls.filter(
      (call) => store === 'postgres' || !/^run-(key|group|steps)$/.test(call),
    )
    const goal = (metric: JobCall, divisor: string) => ({
      title: `${titles[metric]}: CPU time on ${name}${divisor}`,
      metric,
    })
    return [
      { ...goal('retry-all', ' ÷ baseline'), ...dead, atMost: 1.15 },
      { ...goal('die', ' ÷ baseline'), ...dead, atMost: 1.15 },
      ...(['retry-all', 'die', 'run-payload', 'run-result'] as const).map((call) => ({
        ...goal(call, ' ÷ BullMQ on Redis'),
        of: `${store}-calls-10000`,
        to: 'bullmq-calls-10000',
        atMost: Number.POSITIVE_INFINITY,
        aim: 1,
      })),
      ...measured.map((call) => ({
        ...goal(call, ', 100,000 jobs ÷ 10,000'),
        of: `${store}-calls-100000`,
        to: `${store}-calls-10000`,
        atMost: 1.5,
        aim: 1,
        isInTable: true,
      })),
    ]
  }),
]

export function callsTable(cases: readonly CaseResult[]): string {
  const columns = {
    'postgres-calls-10000': 'PostgreSQL, 10,000 jobs',
    'postgres-calls-100000': '100,000',
    'sqlite-calls-10000': 'SQLite, 10,000 jobs',
    'sqlite-calls-100000': '100,000',
    'bullmq-calls-10000': 'BullMQ on Redis, 10,000 jobs',
  }
  const cell = (name: string, call: JobCall): string => {
    const meta = cases.find((one) => one.case === name)?.meta
    const serverUs = meta?.[`${call}-server`]
    return figureText(meta?.[call]) + (serverUs ? ` (${figureText(serverUs, 2)})` : '')
  }
  return markdownTable(
    ["CPU time, µs (the server's part)", ...Object.values(columns)],
    calls.map((call) => [titles[call], ...Object.keys(columns).map((name) => cell(name, call))]),
  )
}
