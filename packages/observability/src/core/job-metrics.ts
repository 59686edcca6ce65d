import type { JobStats, MetricsSnapshot } from '../ports.ts'
import { by, inSeconds, type Labels, type Metric, perPart, type Reading, single } from './metric.ts'

const sharedStoreNote = 'With PostgreSQL every node reports the same jobs: use max(), not sum().'

type Jobs = Omit<JobStats, 'runMs'> & Partial<Pick<JobStats, 'runMs'>>

const noJobs = {
  waiting: 0,
  delayed: 0,
  running: 0,
  retrying: 0,
  dead: 0,
  oldestDueMs: null,
  completed: 0,
  retried: 0,
  deadLettered: 0,
}

/** Includes the applications without jobs, so that Prometheus sees their first job as an increase. */
function jobsOf({ stored, applications = {} }: MetricsSnapshot): [Labels, Jobs][] {
  if (stored === undefined) return []
  const jobs = stored?.jobs ?? []
  const used = new Set(jobs.map(({ application }) => application))
  const unused = Object.keys(applications).filter((application) => !used.has(application))
  const all = [...jobs, ...unused.map((application) => ({ application, ...noJobs }))]
  return all.map((one) => [{ application: one.application }, one])
}

export const jobMetrics: readonly Metric[] = perPart(['application'], jobsOf, [
  {
    name: 'nodosum_jobs',
    type: 'gauge',
    aggregator: 'store',
    help: `Jobs in this node's store: waiting, delayed, running, retrying or dead. Counted in the background, less often in a large store or cluster. ${sharedStoreNote}`,
    labels: ['state'],
    samples: ({ waiting, delayed, running, retrying, dead }) =>
      by('state', { waiting, delayed, running, retrying, dead }),
  },
  {
    name: 'nodosum_job_oldest_waiting_age_seconds',
    type: 'gauge',
    help: `Time since the oldest job that was waiting at the last count became due; 0 if there was none. ${sharedStoreNote}`,
    merge: 'max',
    samples: ({ oldestDueMs }, { runtime: { wallMs } }) =>
      single(Math.max(0, wallMs - (oldestDueMs ?? wallMs)) / 1_000),
  },
  {
    name: 'nodosum_job_outcomes_total',
    type: 'counter',
    help: 'Jobs completed, retried (once per retry) and dead-lettered. Only the node that dispatched the job counts it: use sum() with either store.',
    labels: ['outcome'],
    samples: ({ completed, retried, deadLettered }) =>
      by('outcome', { completed, retried, dead: deadLettered }),
  },
  {
    name: 'nodosum_job_duration_seconds',
    type: 'histogram',
    help: 'Run time of the job attempts that this node dispatched.',
    samples: ({ runMs }) => single(inSeconds(runMs)),
  },
])

const unopened = {
  pending: 0,
  dead: 0,
  accepted: 0,
  delivered: 0,
  deadLettered: 0,
  failed: 0,
  bytes: 0,
  restarts: 0,
  isShared: false,
}

/** A new store opens with its first message, and Prometheus must see the zeros before that. */
function statsOf({ snapshot: { stored } }: Reading) {
  return stored === null ? unopened : stored
}

/** Metrics of at-least-once messages. */
export const storeMetrics: readonly Metric[] = [
  {
    name: 'nodosum_stored_messages',
    type: 'gauge',
    aggregator: 'store',
    help: 'Jobs, pending or dead-lettered. With PostgreSQL each node reports the whole table, with a delay: use max(), not sum().',
    labels: ['state'],
    samples: (reading) => {
      const stored = statsOf(reading)
      return by('state', stored && { pending: stored.pending, dead: stored.dead })
    },
  },
  {
    name: 'nodosum_stored_messages_total',
    type: 'counter',
    help: 'At-least-once messages accepted, delivered and dead-lettered. The failed event counts failed delivery attempts, whether or not they were retried.',
    labels: ['event'],
    samples: (reading) => {
      const stored = statsOf(reading)
      if (!stored) return []
      const { accepted, delivered, deadLettered, failed } = stored
      return by('event', { accepted, delivered, dead: deadLettered, failed })
    },
  },
  {
    name: 'nodosum_store_bytes',
    type: 'gauge',
    help: 'Bytes used in the job store.',
    samples: (reading) => single(statsOf(reading)?.bytes),
  },
  {
    name: 'nodosum_store_limit_bytes',
    type: 'gauge',
    help: 'Size limit of the job store, once it is open.',
    samples: ({ snapshot: { stored } }) => single(stored?.bytesMax),
  },
  {
    name: 'nodosum_store_restarts_total',
    type: 'counter',
    help: "Restarts of the job store's worker thread after an unexpected exit.",
    samples: (reading) => single(statsOf(reading)?.restarts),
  },
  {
    name: 'nodosum_store_shared',
    type: 'gauge',
    help: '1 if other nodes report the same store, as with PostgreSQL; otherwise 0.',
    samples: (reading) => {
      const stored = statsOf(reading)
      return single(stored && Number(stored.isShared === true))
    },
  },
]
