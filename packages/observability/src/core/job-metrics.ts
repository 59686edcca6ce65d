import type { JobStats, MetricsSnapshot } from '../ports.ts'
import { by, inSeconds, type Labels, type Metric, perPart, single } from './metric.ts'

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
    help: `Jobs in this node's store: waiting, delayed, running, retrying or dead. Counted in the background, less often in a large store. ${sharedStoreNote}`,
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
