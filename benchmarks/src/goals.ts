/** The performance goals that `--judge` checks, beside everyday/goals.ts. To add one, add its cases to cases.ts and a row here. */
import { lastRelease } from '../../tools/test-support/src/last-release.ts'
import type { Goal } from './goal.ts'
import { callGoals } from './jobs/call-cases.ts'
import { childrenGoals } from './jobs/children-cases.ts'
import { eventGoals } from './jobs/event-cases.ts'
import { rateGoals } from './jobs/rate-cases.ts'
import { transactionGoals } from './jobs/transaction-cases.ts'
import { payloadGoals } from './payloads/cases.ts'
import { type CaseResult, median, quantile } from './statistics.ts'

/** The release that the goals compare with. */
export const goalBaseline: string = lastRelease

export const goals: readonly Goal[] = [
  {
    title: 'requests on loopback, HTTP/2 ÷ NATS',
    of: 'h2-request-64',
    to: 'nats-tls-request-64',
    atLeast: 4.5,
    aim: 15,
  },
  {
    title: 'requests on loopback, QUIC ÷ NATS',
    of: 'quic-request-64',
    to: 'nats-tls-request-64',
    atLeast: 3,
    aim: 8,
  },
  {
    title: 'one-way messages on loopback, HTTP/2 ÷ NATS',
    of: 'h2-oneway',
    to: 'nats-tls-oneway',
    atLeast: 2.3,
    aim: 6,
  },
  {
    title: 'one-way messages on loopback, QUIC ÷ NATS',
    of: 'quic-oneway',
    to: 'nats-tls-oneway',
    atLeast: 2.3,
    aim: 6,
  },
  {
    title: 'requests on loopback, HTTP/2 ÷ baseline',
    of: 'h2-request-64',
    to: 'baseline-h2-request-64',
    atLeast: 0.9,
    aim: 1.2,
  },
  {
    title: 'requests on loopback, QUIC ÷ baseline',
    of: 'quic-request-64',
    to: 'baseline-quic-request-64',
    atLeast: 0.9,
    aim: 1.2,
  },
  {
    title: 'one-way messages on loopback, HTTP/2 ÷ baseline',
    of: 'h2-oneway',
    to: 'baseline-h2-oneway',
    atLeast: 0.9,
    aim: 1.2,
  },
  {
    title: 'one-way messages on loopback, QUIC ÷ baseline',
    of: 'quic-oneway',
    to: 'baseline-quic-oneway',
    atLeast: 0.9,
    aim: 1.2,
  },
  {
    title: 'typed ÷ untyped requests with the same object, HTTP/2',
    of: 'h2-contract-64',
    to: 'h2-object-64',
    atLeast: 0.8,
    aim: 1,
  },
  {
    title: 'typed ÷ untyped requests with the same object, QUIC',
    of: 'quic-contract-64',
    to: 'quic-object-64',
    atLeast: 0.8,
    aim: 1,
  },
  {
    title: "p99 at half of each one's maximum rate, HTTP/2 ÷ NATS",
    of: 'h2-latency',
    to: 'nats-tls-latency',
    atMost: 1,
    aim: 0.1,
  },
  {
    title: "p99 at half of each one's maximum rate, QUIC ÷ NATS",
    of: 'quic-latency',
    to: 'nats-tls-latency',
    atMost: 1,
    aim: 0.1,
  },
  { title: 'p99 within one node at 10,000 requests/s, ms', of: 'local-latency', atMost: 10 },
  { title: 'p99 at that rate over a round trip of 50 ms, ms', of: 'rtt50-latency', atMost: 100 },
  {
    title: 'CPU time per request of 128 B at MTU 1,500, auto ÷ HTTP/2',
    of: 'auto-mtu1500-request-64',
    to: 'h2-mtu1500-request-64',
    metric: 'cpuUsPerMessage',
    atMost: 1.15,
  },
  {
    title: 'CPU time per request of 16 KiB at MTU 1,500, auto ÷ HTTP/2',
    of: 'auto-mtu1500-request-16k',
    to: 'h2-mtu1500-request-16k',
    metric: 'cpuUsPerMessage',
    atMost: 1.15,
  },
  {
    title: 'idle CPU time with 10 peers ÷ baseline',
    of: 'idle',
    to: 'baseline-idle',
    atMost: 1.1,
    aim: 0.4,
  },
  {
    title: 'idle CPU time with 10 peers and admin ports ÷ baseline',
    of: 'idle-admin',
    to: 'baseline-idle-admin',
    atMost: 1.2,
    aim: 0.6,
  },
  {
    title: 'idle CPU time with 50 peers ÷ baseline',
    of: 'idle-50',
    to: 'baseline-idle-50',
    atMost: 1.1,
    aim: 0.4,
  },
  {
    title: 'statements of four idle nodes on PostgreSQL ÷ baseline',
    of: 'idle-statements',
    to: 'baseline-idle-statements',
    atMost: 1.1,
    aim: 0.4,
  },
  {
    title: 'writes of four idle nodes on PostgreSQL ÷ baseline',
    of: 'idle-statements',
    to: 'baseline-idle-statements',
    metric: 'writesPerS',
    atMost: 1.1,
    aim: 0.4,
  },
  {
    title: 'memory of a node without peers ÷ Node.js with pg',
    of: 'memory',
    to: 'pg-memory',
    atMost: Number.POSITIVE_INFINITY,
    aim: 1.25,
  },
  {
    title: 'idle wake-ups per second with 10 peers',
    of: 'idle',
    metric: 'wakeUpsPerS',
    atMost: 10,
  },
  {
    title: 'CPU time of import and createNode ÷ baseline',
    of: 'start',
    to: 'baseline-start',
    atMost: 1.1,
    aim: 0.6,
  },
  {
    title: "jobs ÷ JetStream's default, which does not sync",
    of: 'h2-stored-64',
    to: 'jetstream-stored-64',
    atLeast: 1.1,
    aim: 3,
  },
  {
    title: 'locks on voters ÷ etcd',
    of: 'h2-lock-64',
    to: 'etcd-lock-64',
    atLeast: 2,
    aim: 5,
  },
  {
    title: 'locks on PostgreSQL ÷ insert and delete of one row',
    of: 'postgres-lock-64',
    to: 'postgres-rows-lock-64',
    atLeast: 2,
    aim: 5,
  },
  {
    title: 'jobs on PostgreSQL ÷ baseline',
    of: 'postgres-jobs',
    to: 'baseline-postgres-jobs',
    atLeast: 0.9,
    aim: 1.5,
  },
  {
    title: 'jobs on SQLite ÷ baseline',
    of: 'sqlite-jobs',
    to: 'baseline-sqlite-jobs',
    atLeast: 0.85,
    aim: 1.5,
  },
  {
    title: 'jobs on SQLite ÷ BullMQ on Redis',
    of: 'sqlite-jobs',
    to: 'bullmq-jobs',
    atLeast: 2,
    aim: 5,
  },
  {
    title: 'jobs on PostgreSQL ÷ BullMQ on Redis',
    of: 'postgres-jobs',
    to: 'bullmq-jobs',
    atLeast: 1.2,
    aim: 3,
  },
  {
    title: 'jobs on PostgreSQL with the default 5 slots ÷ BullMQ on Redis with 5',
    of: 'postgres-5-slots-jobs',
    to: 'bullmq-5-slots-jobs',
    atLeast: 1.5,
    aim: 3,
  },
  {
    title: 'jobs on PostgreSQL ÷ BullMQ on PostgreSQL',
    of: 'postgres-jobs',
    to: 'bullmq-postgres-jobs',
    atLeast: 8,
    aim: 30,
  },
  {
    title: 'jobs on PostgreSQL ÷ BullMQ on PostgreSQL with bulk enqueue',
    of: 'postgres-jobs',
    to: 'bullmq-postgres-bulk-jobs',
    atLeast: 4,
    aim: 18,
  },
  {
    title: 'jobs on PostgreSQL ÷ BullMQ on PostgreSQL, both keeping results',
    of: 'postgres-results-jobs',
    to: 'bullmq-postgres-results-jobs',
    atLeast: 0,
    aim: 25,
  },
  {
    title: 'jobs on PostgreSQL ÷ one statement per batch to insert, claim and delete',
    of: 'postgres-jobs',
    to: 'sql-bulk-jobs',
    atLeast: 0,
    aim: 0.75,
  },
  {
    title: 'jobs on PostgreSQL after 250,000 beside an open snapshot ÷ without one',
    of: 'postgres-snapshot-jobs',
    to: 'postgres-jobs',
    atLeast: 0.5,
    aim: 1,
  },
  {
    title: 'jobs on PostgreSQL after 250,000 retries ÷ without any',
    of: 'postgres-retried-jobs',
    to: 'postgres-jobs',
    atLeast: 0.5,
    aim: 1,
  },
  {
    title: 'jobs on PostgreSQL ÷ graphile-worker with bulk enqueue',
    of: 'postgres-jobs',
    to: 'graphile-worker-bulk-jobs',
    atLeast: 0,
    aim: 2.5,
  },
  {
    title: 'CPU time per single job on PostgreSQL ÷ BullMQ on Redis',
    of: 'postgres-sparse-jobs',
    to: 'bullmq-sparse-jobs',
    metric: 'cpuUsPerMessage',
    atMost: Number.POSITIVE_INFINITY,
    aim: 1,
  },
  {
    title: 'CPU time per single job whose sender is a worker ÷ baseline',
    of: 'postgres-sparse-jobs',
    to: 'baseline-postgres-sparse-jobs',
    metric: 'cpuUsPerMessage',
    atMost: 1.15,
    aim: 0.7,
  },
  {
    title: 'median time until a single job starts ÷ BullMQ on Redis',
    of: 'postgres-sparse-jobs',
    to: 'bullmq-sparse-jobs',
    metric: 'roundP50Ms',
    atMost: 1,
    aim: 0.5,
  },
  {
    title: 'CPU time for a page of the newest 25 jobs, with 200,000 waiting ÷ with 200',
    of: 'job-page-200000',
    to: 'job-page-200',
    atMost: 3,
    aim: 1,
  },
  {
    title: 'jobs a second of a tenant that is limited to 4 ÷ the ideal 80',
    of: 'limited-tenant',
    atLeast: 0.65,
    aim: 0.95,
  },
  {
    title: 'time until 200 small tenants are done, beside a backlog ÷ without it',
    of: 'small-tenants',
    to: 'small-tenants-alone',
    atMost: 3,
    aim: 1,
  },
  {
    title: 'net statements per single job on three nodes',
    of: 'postgres-sparse-jobs',
    atMost: Number.POSITIVE_INFINITY,
    aim: 2,
  },
  {
    title: 'net statements per single job on three nodes, with an own id',
    of: 'postgres-sparse-id-jobs',
    atMost: Number.POSITIVE_INFINITY,
    aim: 3,
  },
  {
    title: '% of a core that PostgreSQL uses with 100,000 idle stored schedules',
    of: 'stored-schedules-idle',
    atMost: 1,
  },
  {
    title: 'seconds until 10,000 stored schedules that are due at once have started',
    of: 'stored-schedules-due',
    atMost: 15,
  },
  {
    title: 'statements per second of an idle node with 30 declared schedules',
    of: 'declared-schedules-idle',
    atMost: Number.POSITIVE_INFINITY,
    aim: 1,
  },
  ...callGoals,
  ...payloadGoals,
  ...eventGoals,
  ...transactionGoals,
  ...childrenGoals,
  ...rateGoals,
  {
    title: 'plain publish to two subscribers ÷ Redis pub/sub',
    of: 'nodosum-publish-bytes',
    to: 'redis-tls-publish-bytes',
    atLeast: 1.4,
    aim: 5,
  },
  {
    title: 'publish of validated objects ÷ Redis pub/sub with JSON',
    of: 'nodosum-publish',
    to: 'redis-tls-publish',
    atLeast: 1,
    aim: 2.5,
  },
  {
    title: 'Socket.IO events ÷ @socket.io/redis-adapter',
    of: 'nodosum-socket-io',
    to: 'redis-tls-socket-io',
    atLeast: 1,
    aim: 2,
  },
  {
    title: 'rate-limit increments ÷ rate-limit-redis',
    of: 'nodosum-rate-limit',
    to: 'redis-tls-rate-limit',
    atLeast: 0.7,
    aim: 1.5,
  },
  { title: 'MiB retained by 100,000 subscriptions', of: 'nodosum-subscriptions', atMost: 70 },
]

export function casesOfGoal({ of, to }: Goal): string[] {
  return to === undefined ? [of] : [of, to]
}

export interface GoalResult {
  readonly goal: Goal
  readonly status: 'met' | 'missed' | 'not measured'
  /** The median of the rounds; NaN if the goal was not measured. */
  readonly value: number
  /** The first and third quartile of the rounds. */
  readonly quartiles: readonly [number, number]
}

/** Fewer rounds do not decide a goal. */
const roundsMin = 5

export function checkGoals(results: readonly CaseResult[]): GoalResult[] {
  return goals.map((goal) => judge(goal, valuesOf(goal, results), roundsMin))
}

export function judge(goal: Goal, measured: readonly number[], roundsNeeded: number): GoalResult {
  const values = measured.length >= roundsNeeded && measured.every(Number.isFinite) ? measured : []
  const value = median(values)
  const isMet = 'atLeast' in goal ? value >= goal.atLeast : value <= goal.atMost
  const status = values.length === 0 ? 'not measured' : isMet ? 'met' : 'missed'
  return { goal, status, value, quartiles: [quantile(values, 0.25), quantile(values, 0.75)] }
}

/** A run fails on a missed floor, and on a goal whose cases were selected but gave no result. */
export function isFailure({ goal, status }: GoalResult, selected: ReadonlySet<string>): boolean {
  if (status === 'not measured') return casesOfGoal(goal).every((name) => selected.has(name))
  return status === 'missed'
}

/** Divides each round by the same round of the other case, which ran next to it. */
function valuesOf({ of, to, metric }: Goal, results: readonly CaseResult[]): readonly number[] {
  const roundsOf = (name: string): readonly number[] => {
    const result = results.find((one) => one.case === name)
    return (metric === undefined ? result?.rounds : result?.series?.[metric]) ?? []
  }
  if (to === undefined) return roundsOf(of)
  const divisors = roundsOf(to)
  return roundsOf(of).map((value, round) => value / (divisors[round] ?? Number.NaN))
}
