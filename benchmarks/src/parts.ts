/** The parts of the saved results. Each is measured in one run, has one file, and is one section of RESULTS.md. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { linkCases, redisCases } from './cases.ts'
import { callCases } from './jobs/call-cases.ts'
import { childrenCases } from './jobs/children-cases.ts'
import { eventCases } from './jobs/event-cases.ts'
import { rateCases } from './jobs/rate-cases.ts'
import { transactionCases } from './jobs/transaction-cases.ts'
import { busyCases, deoptCase, payloadCases } from './payloads/cases.ts'
import type { Report } from './statistics.ts'

const product = (subjects: readonly string[], works: readonly string[]): string[] =>
  subjects.flatMap((subject) => works.map((work) => `${subject}-${work}`))

const overLink = linkCases.map(({ name }) => name)

export type Part =
  | 'link'
  | 'link-large'
  | 'loopback'
  | 'typed'
  | 'payloads'
  | 'busy'
  | 'deopts'
  | 'latency'
  | 'idle'
  | 'start'
  | 'clusters'
  | 'lanes'
  | 'streams'
  | 'jobs'
  | 'job-variants'
  | 'single-jobs'
  | 'job-calls'
  | 'job-page'
  | 'tenants'
  | 'schedules'
  | 'events'
  | 'transactions'
  | 'children'
  | 'rates'
  | 'jetstream'
  | 'locks'
  | 'redis'

const casesByPart: Readonly<Record<Part, readonly string[]>> = {
  link: overLink.filter((name) => !name.endsWith('-16k')),
  'link-large': overLink.filter((name) => name.endsWith('-16k')),
  loopback: product(
    ['h2', 'quic', 'nats-tls', 'grpc', 'redis', 'moleculer'],
    ['oneway', 'request-64'],
  ),
  typed: product(['h2', 'quic'], ['object-64', 'contract-64']),
  payloads: payloadCases.map(({ name }) => name),
  busy: busyCases.map(({ name }) => name),
  deopts: [deoptCase.name],
  latency: product(['h2', 'quic', 'nats-tls', 'local', 'rtt50'], ['latency']),
  idle: ['idle', 'idle-admin', 'idle-50', 'idle-statements'],
  start: ['start', 'memory', 'pg-memory'],
  clusters: product(['cluster'], ['2', '3', '10', '50', '100']),
  lanes: ['lanes-50'],
  streams: ['transport-h2-streams', 'transport-quic-streams'],
  jobs: [
    ...product(['sqlite', 'postgres', 'postgres-snapshot'], ['jobs']),
    ...product(['bullmq', 'bullmq-postgres', 'graphile-worker', 'pg-boss'], ['jobs', 'bulk-jobs']),
  ],
  'job-variants': product(
    ['postgres', 'postgres-retried', 'postgres-results', 'bullmq-postgres-results', 'sql-bulk'],
    ['jobs'],
  ),
  'single-jobs': [
    ...product(['postgres', 'bullmq', 'bullmq-postgres', 'graphile-worker'], ['sparse-jobs']),
    'postgres-sparse-id-jobs',
  ],
  'job-calls': [
    ...callCases.map(({ name }) => name),
    ...product(['postgres', 'bullmq'], ['5-slots-jobs']),
  ],
  'job-page': ['job-page-200', 'job-page-200000'],
  tenants: ['limited-tenant', 'small-tenants', 'small-tenants-alone'],
  schedules: ['stored-schedules-idle', 'stored-schedules-due', 'declared-schedules-idle'],
  events: eventCases.map(({ name }) => name),
  transactions: transactionCases.map(({ name }) => name),
  children: childrenCases.map(({ name }) => name),
  rates: rateCases.map(({ name }) => name),
  jetstream: ['h2-stored-64', 'jetstream-stored-64'],
  locks: product(['h2', 'etcd', 'postgres', 'postgres-rows'], ['lock-64']),
  redis: redisCases.map(({ name }) => name),
}

export const parts: readonly Part[] = Object.keys(casesByPart) as Part[]

export function casesOfPart(part: Part): readonly string[] {
  return casesByPart[part]
}

function fileOf(part: Part): string {
  return join(import.meta.dirname, `../results/${part}.json`)
}

export function savedPart(part: Part): Report | undefined {
  const file = fileOf(part)
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Report) : undefined
}

/** Replaces the part's results, and returns the path of their file. */
export function savePart(part: Part, report: Report): string {
  writeFileSync(fileOf(part), `${JSON.stringify(report, null, 2)}\n`)
  return fileOf(part)
}
