/** The section of RESULTS.md for each part: the run, its figures, and its ratios. */
import { goalTable } from '../goal-table.ts'
import { checkGoals } from '../goals.ts'
import { callsTable } from '../jobs/call-cases.ts'
import { childrenTable } from '../jobs/children-cases.ts'
import { eventsTable } from '../jobs/event-cases.ts'
import { jobsTable, singleJobsTable } from '../jobs/jobs-page.ts'
import { rateTable } from '../jobs/rate-cases.ts'
import { transactionsTable } from '../jobs/transaction-cases.ts'
import type { Part } from '../parts.ts'
import { busyTable, payloadsTable } from '../payloads/cases.ts'
import { redisTable } from '../redis/redis-page.ts'
import type { CaseResult, Report } from '../statistics.ts'
import { type Column, caseTable, figureText, notMeasured, runText } from '../table.ts'

type Table = (cases: readonly CaseResult[]) => string

const table =
  (titles: Readonly<Record<string, string>>, ...columns: readonly Column[]): Table =>
  (cases) =>
    caseTable(cases, titles, columns)

const median = (head: string, work = ''): Column => ({
  head,
  work,
  cell: (result) => figureText(result.median),
})
const meta = (head: string, key: string, work = ''): Column => ({
  head,
  work,
  cell: (result) => figureText(result.meta[key]),
})

const linkSubjects = {
  'auto-mtu1500': '**Nodosum, `auto`** (default)',
  'h2-mtu1500': '**Nodosum, HTTP/2**',
  'h2-mtu1500-no-offload': '**Nodosum, HTTP/2**, offload off',
  'quic-mtu1500': '**Nodosum, QUIC**',
  'nats-tls-mtu1500': 'NATS, mTLS',
}
const ours = { h2: '**Nodosum, HTTP/2**', quic: '**Nodosum, QUIC**' }

export const linkTable: Table = table(
  linkSubjects,
  median('messages/s, one way', 'oneway'),
  median('requests/s', 'request-64'),
  meta('CPU per request, µs', 'cpuUsPerMessage', 'request-64'),
  median('typed requests/s', 'contract-64'),
)

export const clusterTable: Table = (cases) =>
  caseTable(
    cases,
    Object.fromEntries(cases.map((one) => [one.case, `${one.case.replace('cluster-', '')} nodes`])),
    [
      meta('every view complete, s', 'viewsCompleteS'),
      meta('full mesh, s', 'allConnectedS'),
      meta('memory of an idle process, MiB', 'restingMiB'),
      meta('messages/s in all: first burst', 'firstPerSecond'),
      meta('later bursts', 'laterPerSecond'),
      {
        head: 'false deaths by round',
        cell: ({ series }) => series?.falseDeaths?.join(', ') ?? '',
      },
    ],
  )

/** A part without a table shows only the values of its goals. */
const tables: Readonly<Partial<Record<Part, Table>>> = {
  link: linkTable,
  'link-large': table(
    linkSubjects,
    median('requests/s, 16 KiB', 'request-16k'),
    meta('CPU per request, µs', 'cpuUsPerMessage', 'request-16k'),
  ),
  loopback: table(
    {
      ...ours,
      'nats-tls': 'NATS, mTLS',
      grpc: 'gRPC, mTLS',
      redis: 'Redis, unencrypted',
      moleculer: 'Moleculer, unencrypted',
    },
    median('messages/s, one way', 'oneway'),
    median('requests/s', 'request-64'),
  ),
  latency: table(
    {
      ...ours,
      'nats-tls': 'NATS, mTLS',
      local: '**Nodosum**, within one node',
      rtt50: '**Nodosum**, over a round trip of 50 ms',
    },
    meta('requests/s', 'perSecond', 'latency'),
    meta('p50, ms', 'p50Ms', 'latency'),
    meta('p90', 'p90Ms', 'latency'),
    meta('p99', 'p99Ms', 'latency'),
    meta('p99.9', 'p999Ms', 'latency'),
  ),
  idle: table(
    {
      idle: 'an idle node with 10 peers',
      'idle-admin': 'the same, with the admin port on every node',
      'idle-50': 'an idle node with 50 peers',
    },
    { head: '% of a core', cell: (result) => figureText(result.median / 10, 2) },
    meta('wake-ups a second', 'wakeUpsPerS'),
  ),
  start: table({ start: '`import` and `createNode`' }, median('CPU time, ms')),
  clusters: clusterTable,
  lanes: table(
    { 'lanes-50': '50 nodes' },
    meta('new lanes', 'countPerRound'),
    median('until all have delivered, s'),
    meta('CPU per lane, µs', 'cpuUsPerMessage'),
    meta('the same messages on open lanes: s', 'openS'),
    meta('CPU per message, µs', 'openCpuUs'),
  ),
  streams: table(
    { 'transport-h2-streams': 'HTTP/2', 'transport-quic-streams': 'QUIC' },
    median('byte streams/s'),
  ),
  jobs: jobsTable,
  'single-jobs': singleJobsTable,
  'job-calls': (cases) => `${callsTable(cases)}\n\n${jobsTable(cases)}`,
  'job-page': table(
    { 'job-page-200': '200 jobs wait', 'job-page-200000': '200,000 jobs wait' },
    median('CPU per page, µs'),
    meta("PostgreSQL's part", 'serverCpuUsPerPage'),
  ),
  tenants: table(
    {
      'limited-tenant': 'a tenant with a backlog of 50,000',
      'small-tenants': '200 small tenants beside it',
      'small-tenants-alone': '200 small tenants alone',
    },
    meta('jobs/s', 'jobsPerS'),
    { head: 'all done after, s', cell: (one) => (one.unit === 's' ? figureText(one.median) : '') },
  ),
  payloads: payloadsTable,
  busy: busyTable,
  events: eventsTable,
  transactions: transactionsTable,
  children: childrenTable,
  rates: rateTable,
  jetstream: table(
    { h2: '**Nodosum, SQLite**', jetstream: 'NATS JetStream, mTLS' },
    median('jobs/s', 'stored-64'),
  ),
  locks: table(
    {
      h2: '**Nodosum**, three voters',
      etcd: 'etcd, unencrypted, over HTTP',
      postgres: '**Nodosum, PostgreSQL**',
      'postgres-rows': 'a bare insert and delete',
    },
    median('locks/s', 'lock-64'),
  ),
  redis: redisTable,
}

export function partSection(part: Part, report: Report | undefined): string {
  if (report === undefined) return notMeasured
  const { machine, cases } = report
  const counts = cases.map(({ rounds }) => rounds.length)
  const [min, max] = [Math.min(...counts), Math.max(...counts)]
  const rounds =
    max === 1 ? 'One round' : `Medians of ${min < max ? `${min} to ` : ''}${max} rounds`
  const goals = checkGoals(cases).filter(
    ({ goal, status }) => status === 'missed' || (status === 'met' && goal.isInTable !== true),
  )
  return [
    `${rounds}, ${runText(machine)}.`,
    tables[part]?.(cases),
    goals.length > 0 && goalTable(goals),
  ]
    .filter(Boolean)
    .join('\n\n')
}
