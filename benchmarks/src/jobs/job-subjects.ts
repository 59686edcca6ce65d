/** The compared job queues, in the order of the results. */
import { eventSubscribers } from './event-queue.ts'
import type { JobQueue } from './job-queue.ts'
import { orderJob, withOrders } from './order-jobs.ts'

interface JobSubject {
  readonly title: string
  readonly server: 'postgres' | 'redis' | null
  readonly isPeer: boolean
  /** Its cases: `jobs` enqueues each job with its own call. Default: both for a peer, and otherwise `jobs`. */
  readonly works?: readonly ('jobs' | 'bulk-jobs')[]
  /** Its `enqueue` emits an event, which becomes a job for each of this many subscribers. */
  readonly subscribers?: number
  /** Each job carries an order of 1 KB, which both ends validate. */
  readonly hasOrders?: boolean
  readonly keepsResults?: boolean
  readonly hasDefaultSlots?: boolean
  /** The rounds begin after this many jobs have run beside an open snapshot, which stays open. */
  readonly snapshotJobs?: number
  /** The rounds begin after this many jobs have each been retried once. */
  readonly retriedJobs?: number
  /** Omitted by `--brief`. */
  readonly isVariant?: boolean
  /** @param release the directory of another version of Nodosum */
  load(release?: string): Promise<JobQueue>
}

/** Peers are not part of the workspace; a computed path keeps the compiler from following the import. */
export async function loadPeer<Queue = JobQueue>(name: string, queue = 'jobQueue'): Promise<Queue> {
  return (await import(new URL(`../../peers/${name}.ts`, import.meta.url).href))[queue]
}

const retriedJobs = 250_000
const events = { server: 'postgres', works: [], subscribers: eventSubscribers } as const
const nodosumEvents = async (kind: 'plain' | 'transaction' | 'id'): Promise<JobQueue> =>
  (await import('./nodosum-events.ts')).nodosumEvents(kind)

function ofOrders(
  title: string,
  open: (schema: typeof orderJob, release?: string) => Promise<JobQueue>,
  more: Partial<JobSubject> = {},
): JobSubject {
  const isPeer = !title.includes('Nodosum')
  const load = async (release?: string): Promise<JobQueue> =>
    withOrders(await open(orderJob, release), isPeer)
  return { title, server: 'postgres', isPeer, works: [], hasOrders: true, load, ...more }
}

export const jobSubjects: Readonly<Record<string, JobSubject>> = {
  sqlite: {
    title: '**Nodosum, SQLite**',
    server: null,
    isPeer: false,
    load: async (release) =>
      (await import('./nodosum-queue.ts')).nodosumQueue('sqlite', { release }),
  },
  postgres: {
    title: '**Nodosum, PostgreSQL**',
    server: 'postgres',
    isPeer: false,
    load: async (release) =>
      (await import('./nodosum-queue.ts')).nodosumQueue('postgres', { release }),
  },
  'postgres-snapshot': {
    title: '**Nodosum, PostgreSQL**, beside an old snapshot',
    server: 'postgres',
    isPeer: false,
    snapshotJobs: 250_000,
    load: async () => (await import('./nodosum-queue.ts')).nodosumQueue('postgres', {}),
  },
  'postgres-retried': {
    title: '**Nodosum, PostgreSQL**, after 250,000 retries',
    server: 'postgres',
    isPeer: false,
    retriedJobs,
    isVariant: true,
    load: async () =>
      (await import('./nodosum-queue.ts')).nodosumQueue('postgres', { retriedJobs }),
  },
  bullmq: {
    title: 'BullMQ on Redis',
    server: 'redis',
    isPeer: true,
    load: () => loadPeer('bullmq'),
  },
  'bullmq-postgres': {
    title: 'BullMQ on PostgreSQL',
    server: 'postgres',
    isPeer: true,
    load: () => loadPeer('bullmq', 'onPostgres'),
  },
  sql: {
    title: 'bare SQL',
    server: 'postgres',
    isPeer: true,
    works: ['bulk-jobs'],
    isVariant: true,
    load: async () => (await import('./sql-queue.ts')).sqlQueue,
  },
  'graphile-worker': {
    title: 'graphile-worker',
    server: 'postgres',
    isPeer: true,
    load: () => loadPeer('graphile-worker'),
  },
  'pg-boss': {
    title: 'pg-boss',
    server: 'postgres',
    isPeer: true,
    isVariant: true,
    load: () => loadPeer('pg-boss'),
  },
  'postgres-5-slots': {
    title: '**Nodosum, PostgreSQL**, the default 5 slots',
    server: 'postgres',
    isPeer: false,
    hasDefaultSlots: true,
    isVariant: true,
    load: async () => (await import('./nodosum-queue.ts')).nodosumQueue('postgres', {}),
  },
  'bullmq-5-slots': {
    title: 'BullMQ on Redis, `concurrency: 5`',
    server: 'redis',
    isPeer: true,
    works: ['jobs'],
    hasDefaultSlots: true,
    isVariant: true,
    load: () => loadPeer('bullmq'),
  },
  'postgres-results': {
    title: '**Nodosum, PostgreSQL**, keeping results',
    server: 'postgres',
    isPeer: false,
    keepsResults: true,
    isVariant: true,
    load: async () =>
      (await import('./nodosum-queue.ts')).nodosumQueue('postgres', { keepsResults: true }),
  },
  'bullmq-postgres-results': {
    title: 'BullMQ on PostgreSQL, keeping results',
    server: 'postgres',
    isPeer: true,
    works: ['jobs'],
    keepsResults: true,
    isVariant: true,
    load: () => loadPeer('bullmq', 'onPostgresWithResults'),
  },
  'postgres-events': {
    ...events,
    title: '**Nodosum, PostgreSQL**',
    isPeer: false,
    load: () => nodosumEvents('plain'),
  },
  'postgres-id-events': {
    ...events,
    title: '**Nodosum, PostgreSQL**, with an id',
    isPeer: false,
    load: () => nodosumEvents('id'),
  },
  'pg-boss-events': {
    ...events,
    title: 'pg-boss',
    isPeer: true,
    load: () => loadPeer('pg-boss', 'events'),
  },
  'bullmq-events': {
    ...events,
    title: 'three BullMQ queues on Redis',
    server: 'redis',
    isPeer: true,
    load: () => loadPeer('bullmq', 'events'),
  },
  'postgres-transaction-events': {
    ...events,
    title: '**Nodosum, PostgreSQL**, in a transaction',
    isPeer: false,
    load: () => nodosumEvents('transaction'),
  },
  'pg-boss-transaction-events': {
    ...events,
    title: 'pg-boss, in a transaction',
    isPeer: true,
    load: () => loadPeer('pg-boss', 'eventsInTransactions'),
  },
  'postgres-order-jobs': ofOrders('**Nodosum**, a job', async (schema) =>
    (await import('./nodosum-queue.ts')).nodosumQueue('postgres', { schema }),
  ),
  'bullmq-order-jobs': ofOrders('BullMQ on Redis, a job', () => loadPeer('bullmq'), {
    server: 'redis',
  }),
  'postgres-transaction-order-jobs': ofOrders(
    '**Nodosum**, a job in a transaction',
    async (schema, release) =>
      (await import('./nodosum-queue.ts')).nodosumQueue('postgres', {
        schema,
        release,
        isInTransactions: true,
      }),
  ),
  'graphile-worker-transaction-order-jobs': ofOrders(
    'graphile-worker, a job in a transaction',
    () => loadPeer('graphile-worker', 'inTransaction'),
  ),
  'postgres-transaction-order-events': ofOrders(
    '**Nodosum**, an event in a transaction',
    async (schema, release) =>
      (await import('./nodosum-events.ts')).nodosumEvents('transaction', { schema, release }),
    events,
  ),
  'pg-boss-transaction-order-events': ofOrders(
    'pg-boss, an event in a transaction',
    () => loadPeer('pg-boss', 'eventsInTransactions'),
    events,
  ),
}

/** @param text a name, which `?release=DIRECTORY` may follow */
export function jobSubjectNamed(text: string): JobSubject {
  const [name = '', release] = text.split('?release=')
  const subject = jobSubjects[name]
  if (subject === undefined) throw new Error(`Unknown job queue: ${name}`)
  return { ...subject, load: () => subject.load(release) }
}
