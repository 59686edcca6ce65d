import type { Jobs, QueuedMethod } from './job-api.ts'
import { JobLists, type JobListsDependencies } from './job-lists.ts'
import { type JobLookupsDependencies, jobLookups } from './job-lookups.ts'
import { ClusterJobs, type ClusterJobsDependencies } from './jobs.ts'
import { QueueControl, type QueueControlDependencies } from './queue-control.ts'
import { StoreFinder } from './store-finder.ts'

/** Composes `node.jobs`. */
export function nodeJobs(
  given: Omit<
    JobLookupsDependencies &
      QueueControlDependencies &
      ClusterJobsDependencies &
      JobListsDependencies,
    'ask'
  >,
): Jobs {
  const stores = new ClusterJobs(given)
  const lists = new JobLists(given, new StoreFinder(given))
  const dependencies = {
    ...given,
    ask: stores.ask.bind(stores),
    hasUnreachableStore: () => new StoreFinder(given).unreachable().length > 0,
  }
  const control = new QueueControl(dependencies)
  return {
    ...jobLookups(dependencies),
    list: lists.list.bind(lists) as Jobs['list'],
    count: (filter) => lists.count(filter),
    countGroups: (filter) => lists.countGroups(filter),
    stop: (method: QueuedMethod | string, id?: string) => control.stop(method, id),
    retryAll: (queue, options) => control.changeAll('retryAll', queue, options),
    cancelAll: (queue, options) => control.changeAll('cancelAll', queue, options),
    purge: (queue, options) => control.purge(queue, options),
    pause: (queue) => control.pause(queue),
    resume: (queue) => control.resume(queue),
    paused: () => control.paused(),
  }
}
