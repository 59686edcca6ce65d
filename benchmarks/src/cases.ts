import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Case } from './case.ts'
import { callCases, deadJobCases } from './jobs/call-cases.ts'
import { childrenCases } from './jobs/children-cases.ts'
import { eventCases } from './jobs/event-cases.ts'
import { jobSubjects } from './jobs/job-subjects.ts'
import { rateCases } from './jobs/rate-cases.ts'
import { postgresProgram } from './jobs/servers.ts'
import { transactionCases } from './jobs/transaction-cases.ts'
import { busyCases, casesWithFloors, deoptCase, payloadCases } from './payloads/cases.ts'
import type { SchedulesWork, TenantsWork, Work } from './subject.ts'

type Measure = Pick<Case, 'unit' | 'work'>

const roundMs = 1_000
const oneway: Measure = { unit: 'msg/s', work: { kind: 'oneway', ms: roundMs, bytes: 128 } }
const oneway64k: Measure = { unit: 'MB/s', work: { kind: 'oneway', ms: roundMs, bytes: 65_536 } }
const requests = (inFlight: number, unit: Case['unit'] = 'req/s'): Measure => ({
  unit,
  work: { kind: 'request', ms: roundMs, bytes: 128, inFlight },
})
/** CPU time of both ends together. */
const alone = (isRequest: boolean): Measure => ({
  unit: 'µs',
  work: { kind: 'alone', ms: roundMs, bytes: 128, isRequest },
})
const own = (unit: Case['unit'], count: number): Measure => ({ unit, work: { kind: 'own', count } })

const contract: Measure = {
  unit: 'req/s',
  work: { kind: 'contract', ms: roundMs, bytes: 128, inFlight: 64 },
}
/** The object of `contract`, without the contract. */
const object: Measure = {
  unit: 'req/s',
  work: { kind: 'object', ms: roundMs, bytes: 128, inFlight: 64 },
}
const requests16k: Measure = {
  unit: 'req/s',
  work: { kind: 'request', ms: roundMs, bytes: 16_384, inFlight: 64 },
}
/** Reports the 99th percentile; the other percentiles are in `meta`. */
const latency: Measure = { unit: 'ms', work: { kind: 'latency', ms: 10_000, bytes: 128 } }
/** The same at a fixed rate, for goals in milliseconds. */
const steadyLatency: Measure = {
  unit: 'ms',
  work: { kind: 'latency', ms: 3_000, bytes: 128, perSecond: 10_000 },
}

/** Durable messages. */
const stored: Readonly<Record<string, Measure>> = {
  'stored-64': { unit: 'msg/s', work: { kind: 'stored', ms: roundMs, bytes: 128, inFlight: 64 } },
}

const locks: Readonly<Record<string, Measure>> = {
  'lock-64': { unit: 'locks/s', work: { kind: 'lock', ms: roundMs, inFlight: 64 } },
}

const messages = { oneway, 'oneway-64k': oneway64k }
const bare = { ...messages, 'request-64': requests(64), latency }
const products = { oneway, 'request-1': requests(1, 'ms'), 'request-64': requests(64), latency }
const ours = {
  ...products,
  'object-64': object,
  'contract-64': contract,
  'oneway-alone': alone(false),
  'request-alone': alone(true),
}

function casesOf(
  subject: string,
  measures: Readonly<Record<string, Measure>>,
  more: Partial<Case> = {},
): Case[] {
  return Object.entries(measures).map(([work, measure]) => ({
    name: `${subject}-${work}`,
    subject,
    group: work === 'contract-64' ? 'object-64' : work,
    isPeer: false,
    ...measure,
    ...more,
  }))
}

/** The cases of a bare transport: messages, and the cost of connections and streams. */
function transportCases(kind: 'h2' | 'quic'): Case[] {
  const name = `transport-${kind}`
  const costs = {
    connections: requests(16, 'connections/s'),
    'connection-memory': own('KiB', 1_000),
    streams: requests(64, 'streams/s'),
  }
  return [
    ...casesOf(name, messages),
    ...casesOf(name, costs).map((one) => ({ ...one, subject: one.name })),
  ]
}

const peers = ['nats-tls', 'nats', 'redis', 'moleculer', 'grpc']

/** Total cluster throughput. `meta` has the time to connect and the resource usage per process. */
const clusterSizes = {
  'cluster-2': 2,
  'cluster-3': 3,
  'cluster-10': 10,
  'cluster-50': 50,
  'cluster-100': 100,
}
const clusterCases = Object.values(clusterSizes).map(clusterCase)

export function clusterCase(nodes: number): Case & { readonly work: { readonly kind: 'cluster' } } {
  return {
    name: `cluster-${nodes}`,
    subject: 'cluster',
    group: 'cluster',
    isPeer: false,
    isLong: nodes > 10,
    unit: 'msg/s',
    work: { kind: 'cluster', ms: roundMs, nodes },
  }
}

const lanesCase: Case = {
  name: 'lanes-50',
  subject: 'lanes',
  group: 'lanes',
  isPeer: false,
  unit: 's',
  work: { kind: 'lanes', nodes: 50, lanesPerPeer: 4 },
}

const overLink = { oneway, 'request-64': requests(64), 'request-16k': requests16k }
const typedOverLink = { ...overLink, 'contract-64': contract }

/** The cases `<subject>-mtu1500-<work>`. */
function casesOverLink(
  subject: string,
  measures: Readonly<Record<string, Measure>>,
  more: Partial<Case> = {},
): Case[] {
  const name = `${subject}-mtu1500${more.link === 'no-offload' ? '-no-offload' : ''}`
  return casesOf(name, measures, { subject, link: 'offload', ...more }).map((one) => ({
    ...one,
    // The README compares typed requests with the untyped ones of NATS.
    group: `mtu1500-${one.group === 'object-64' ? 'request-64' : one.group}`,
  }))
}

export const linkCases: readonly Case[] = [
  ...casesOverLink('auto', typedOverLink),
  ...casesOverLink('h2', overLink, { isVariant: true }),
  ...casesOverLink('h2', overLink, { isVariant: true, link: 'no-offload' }),
  ...casesOverLink('quic', typedOverLink, { isVariant: true }),
  ...casesOverLink('nats-tls', overLink, { isPeer: true }),
]

/** The cost of a node at rest and at start. `entry` is the URL of another version's build. */
function restCases(prefix: string, entry?: string): Case[] {
  const idle = (name: string, hasAdmin: boolean, peers = 10): Case => ({
    name: prefix + name,
    subject: 'idle',
    group: 'idle',
    isPeer: false,
    isVariant: !hasAdmin,
    unit: 'ms/s',
    work: { kind: 'idle', ms: 5_000, peers, hasAdmin, entry },
  })
  const start: Case = {
    name: `${prefix}start`,
    subject: 'start',
    group: 'start',
    isPeer: false,
    unit: 'ms',
    work: { kind: 'start', entry },
  }
  const memory = (name: string, module?: string): Case => ({
    ...start,
    name,
    group: 'memory',
    isVariant: true,
    unit: 'MiB',
    work: { kind: 'start', entry: module, restMs: 1_000 },
  })
  return [
    idle('idle', false),
    idle('idle-admin', true),
    start,
    memory(`${prefix}memory`, entry),
    idle('idle-50', false, 50),
    ...(entry === undefined ? [memory('pg-memory', 'pg')] : []),
  ]
}

/** `release` is the directory of another version. */
function idleStoreCase(prefix: string, release?: string): Case {
  return {
    name: `${prefix}idle-statements`,
    subject: 'postgres-idle',
    group: 'idle-statements',
    isPeer: false,
    unit: 'statements/s',
    work: { kind: 'idle-store', ms: 20_000, release },
  }
}

const jobs = (isBulk: boolean): Measure => ({
  unit: 'jobs/s',
  work: { kind: 'jobs', ms: 2 * roundMs, bytes: 128, inFlight: 64, isBulk },
})

const queueCases = Object.entries(jobSubjects).flatMap(
  ([subject, { isPeer, isVariant = false, works = isPeer ? ['jobs', 'bulk-jobs'] : ['jobs'] }]) =>
    works.flatMap((work) =>
      casesOf(
        subject,
        { [work]: jobs(work === 'bulk-jobs') },
        { isPeer, isVariant, group: 'jobs' },
      ),
    ),
)

const sparseJobs = (hasIds: boolean): Measure => ({
  unit: 'statements/job',
  work: { kind: 'sparse-jobs', ms: 3 * roundMs, bytes: 128, perSecond: 20, hasIds },
})
const sparse = { 'sparse-jobs': sparseJobs(false), 'sparse-id-jobs': sparseJobs(true) }

const sparseCases = ['postgres', 'bullmq', 'bullmq-postgres', 'graphile-worker'].flatMap(
  (subject) => {
    const isPeer = subject !== 'postgres'
    return casesOf(subject, sparse, { isPeer, isVariant: isPeer, group: 'sparse-jobs' })
  },
)

/** Each is a group of its own, so that nothing runs beside it. */
function scheduleCase(name: string, unit: Case['unit'], work: Omit<SchedulesWork, 'kind'>): Case {
  const isVariant = work.measure !== 'due'
  return {
    name,
    subject: name,
    group: name,
    isPeer: false,
    isVariant,
    unit,
    work: { kind: 'schedules', ...work },
  }
}

function pageCase(waiting: number): Case {
  return {
    name: `job-page-${waiting}`,
    subject: `postgres-page-${waiting}`,
    group: 'job-page',
    isPeer: false,
    isVariant: waiting === 200,
    unit: 'µs',
    work: { kind: 'job-page', waiting, ms: roundMs },
  }
}

/** The cases with the same backlog share their processes. */
function tenantsCase(name: string, work: TenantsWork): Case {
  return {
    name,
    subject: `postgres-tenants-${work.backlog}`,
    group: 'tenants',
    isPeer: false,
    isVariant: work.backlog === 0,
    unit: 'ms' in work ? 'of the ideal' : 's',
    work,
  }
}

const jobCases: readonly Case[] = [
  ...queueCases,
  ...sparseCases,
  pageCase(200_000),
  pageCase(200),
  tenantsCase('limited-tenant', { kind: 'tenants', backlog: 50_000, ms: 2 * roundMs }),
  tenantsCase('small-tenants', { kind: 'tenants', backlog: 50_000, tenants: 200 }),
  tenantsCase('small-tenants-alone', { kind: 'tenants', backlog: 0, tenants: 200 }),
  scheduleCase('stored-schedules-idle', '% of a core', {
    measure: 'cpu',
    count: 100_000,
    ms: 5_000,
  }),
  scheduleCase('stored-schedules-due', 's', { measure: 'due', count: 100_000, ms: 2_000 }),
  scheduleCase('declared-schedules-idle', 'statements/s', {
    measure: 'statements',
    count: 30,
    ms: 5_000,
  }),
]

const web: Readonly<Record<string, Measure>> = {
  publish: { unit: 'msg/s', work: { kind: 'web', load: 'publish', ms: roundMs } },
  'publish-bytes': { unit: 'msg/s', work: { kind: 'web', load: 'publish-bytes', ms: roundMs } },
  'socket-io': { unit: 'msg/s', work: { kind: 'web', load: 'socket-io', ms: roundMs } },
  'rate-limit': { unit: 'req/s', work: { kind: 'web', load: 'rate-limit', ms: roundMs } },
}
const subscriptions: Measure = { unit: 'MiB', work: { kind: 'subscriptions', count: 100_000 } }

export const redisCases: readonly Case[] = [
  ...casesOf('nodosum', web),
  ...casesOf('nodosum', { subscriptions }, { isVariant: true }),
  ...casesOf('redis-tls', web, { isPeer: true }),
]

export const cases: readonly Case[] = [
  ...casesOf('quic', { ...ours, ...stored }),
  ...casesOf('h2', { ...ours, ...stored }),
  ...casesOf('h2', locks, { subject: 'h2-locks' }),
  ...casesOf('postgres', locks, { subject: 'postgres-locks' }),
  ...casesOf('postgres-rows', locks, { isPeer: true }),
  ...casesOf('store', stored),
  ...casesOf('h2-scraped', { oneway, 'request-64': requests(64) }),
  ...casesOf('h2-watched', { oneway, 'request-64': requests(64) }),
  ...casesOf('h2-traced', { 'request-64': requests(64), oneway }),
  ...casesOf('local', { latency: steadyLatency }, { group: 'local-latency' }),
  ...casesOf('rtt50', { latency: steadyLatency }, { group: 'rtt50-latency' }),
  ...payloadCases,
  ...busyCases,
  deoptCase,
  ...linkCases,
  ...restCases(''),
  idleStoreCase(''),
  ...clusterCases,
  lanesCase,
  ...casesOf('streams-quic', messages),
  ...casesOf('streams-h2', messages),
  ...casesOf('messaging-inside', messages),
  ...casesOf('streams-inside', messages),
  ...casesOf('frames-inside', messages),
  ...transportCases('h2'),
  ...transportCases('quic'),
  ...casesOf('limit-h2', bare),
  ...casesOf('limit-tls', bare),
  ...casesOf('limit-quic', bare),
  ...peers.flatMap((peer) => casesOf(peer, products, { isPeer: true })),
  ...casesOf('jetstream', stored, { isPeer: true }),
  ...casesOf('etcd', locks, { isPeer: true }),
  ...jobCases,
  ...callCases,
  ...eventCases,
  ...transactionCases,
  ...childrenCases,
  ...rateCases,
  ...redisCases,
]

/** The server that a subject needs, and its Debian package. */
interface Server {
  readonly command: string
  readonly debian: string
}

export function serverOf(subject: string): Server | null {
  const isNats = subject.startsWith('nats') || subject === 'jetstream'
  if (isNats) return { command: 'nats-server', debian: 'nats-server' }
  const database = jobSubjects[subject.replace(/\?.*/, '')]?.server
  if (database === 'postgres' || subject.startsWith('postgres-') || subject.includes('-schedules-'))
    return { command: postgresProgram('initdb'), debian: 'postgresql' }
  if (subject.startsWith('redis') || database === 'redis')
    return { command: 'redis-server', debian: 'redis-server' }
  return subject === 'etcd' ? { command: 'etcd', debian: 'etcd-server' } : null
}

/**
 * Adds the cases of another version. Each follows its counterpart, so that their rounds are close in time.
 *
 * @param release the directory in which that version is built
 */
export function casesWithBaseline(release: string): Case[] {
  const facade = join(release, 'packages/nodosum')
  const baselines = [
    ...['quic', 'h2'].flatMap((subject) =>
      casesOf(
        `baseline-${subject}`,
        { ...ours, ...stored },
        {
          subject: `${subject}?release=${encodeURIComponent(facade)}`,
        },
      ),
    ),
    ...casesWithFloors.map((one) => ({
      ...one,
      name: `baseline-${one.name}`,
      subject: `${one.subject}&release=${encodeURIComponent(facade)}`,
    })),
    ...[...jobCases, ...deadJobCases, ...transactionCases]
      .filter(({ subject }) => /^(sqlite|postgres|postgres-transaction-order-.*)$/.test(subject))
      .map((one) => ({
        ...one,
        name: `baseline-${one.name}`,
        subject: `${one.subject}?release=${release}`,
      })),
    ...restCases('baseline-', pathToFileURL(join(facade, 'dist/index.js')).href),
    idleStoreCase('baseline-', release),
  ]
  return cases.flatMap((one) => [
    one,
    ...baselines.filter(({ name }) => name === `baseline-${one.name}`),
  ])
}

/** The subjects that each subject is compared with, in every workload that both support. */
const comparisons: Readonly<Record<string, readonly string[]>> = {
  h2: ['baseline-h2', 'nats-tls', 'limit-h2', 'jetstream', 'store', 'etcd'],
  quic: ['baseline-quic', 'nats-tls', 'limit-quic', 'jetstream', 'store'],
  nodosum: ['redis-tls'],
  sqlite: ['baseline-sqlite', 'bullmq'],
  postgres: [
    'baseline-postgres',
    'bullmq',
    'bullmq-postgres',
    'bullmq-postgres-bulk',
    'sql-bulk',
    'graphile-worker',
    'graphile-worker-bulk',
    'postgres-rows',
  ],
  'postgres-results': ['bullmq-postgres-results'],
  'postgres-5-slots': ['bullmq-5-slots'],
  'auto-mtu1500': ['h2-mtu1500', 'nats-tls-mtu1500'],
  'h2-mtu1500': ['nats-tls-mtu1500'],
  'quic-mtu1500': ['h2-mtu1500', 'nats-tls-mtu1500'],
  'h2-scraped': ['h2'],
  'h2-watched': ['h2'],
  'h2-traced': ['h2'],
  'limit-h2': ['nats-tls'],
  'limit-quic': ['nats-tls'],
  'streams-h2': ['limit-h2'],
  'streams-quic': ['limit-quic'],
  'transport-h2': ['limit-h2', 'limit-tls'],
  'transport-quic': ['limit-quic'],
  'messaging-inside': ['streams-inside'],
  'streams-inside': ['frames-inside'],
}

/** The names of the cases to compare a case with. Some may not exist. */
export function comparedWith(name: string): string[] {
  if ([...restCases(''), idleStoreCase('')].some((one) => one.name === name))
    return [`baseline-${name}`]
  const subject = Object.keys(comparisons).find((one) => worksOf(one).includes(name)) ?? ''
  const same = (comparisons[subject] ?? []).map((other) => name.replace(subject, other))
  return name.includes('contract') ? [...same, name.replace('contract', 'object')] : same
}

function worksOf(subject: string): string[] {
  return Object.keys({
    ...ours,
    ...overLink,
    ...messages,
    ...stored,
    ...locks,
    ...web,
    ...sparse,
    jobs,
  }).map((work) => `${subject}-${work}`)
}

/** Scales the duration of a workload, if it has one. */
export function scaled(work: Work, share: number): Work {
  return 'ms' in work ? { ...work, ms: work.ms * share } : work
}

/** Shrinks a workload for a smoke test. */
export function brief(work: Work): Work {
  if (work.kind === 'own' || work.kind === 'subscriptions')
    return { ...work, count: Math.ceil(work.count / 50) }
  if (work.kind === 'schedules') return { ...work, ms: 50, count: Math.ceil(work.count / 100) }
  if (work.kind === 'job-page') return { ...work, ms: 50, waiting: Math.min(work.waiting, 200) }
  if (work.kind === 'job-calls')
    return { ...work, size: Math.min(work.size, work.script === 'rate' ? 40 : 200) }
  if (work.kind === 'tenants') {
    const backlog = work.backlog / 50
    return 'ms' in work ? { ...work, backlog, ms: 200 } : { ...work, backlog, tenants: 10 }
  }
  if (work.kind === 'lanes') return { ...work, nodes: 3 }
  if (work.kind === 'idle') return { ...work, ms: 20, peers: 1 }
  return 'ms' in work ? { ...work, ms: Math.min(work.ms, roundMs) / 20 } : work
}
