import type { JobCounts } from './job-queues.ts'

export function noJobs(application: string): JobCounts {
  return {
    application,
    waiting: 0,
    delayed: 0,
    running: 0,
    retrying: 0,
    dead: 0,
    oldestDueMs: null,
  }
}

/** Sums counts by application, and sorts them by its name. */
export function mergeCounts(all: readonly JobCounts[]): readonly JobCounts[] {
  const sums = new Map<string, JobCounts>()
  for (const one of all) {
    const sum = sums.get(one.application) ?? noJobs(one.application)
    const times = [sum.oldestDueMs, one.oldestDueMs].filter((ms) => ms !== null)
    sums.set(one.application, {
      application: one.application,
      waiting: sum.waiting + one.waiting,
      delayed: sum.delayed + one.delayed,
      running: sum.running + one.running,
      retrying: sum.retrying + one.retrying,
      dead: sum.dead + one.dead,
      oldestDueMs: times.length === 0 ? null : Math.min(...times),
    })
  }
  return [...sums.values()].sort((one, other) => (one.application < other.application ? -1 : 1))
}
