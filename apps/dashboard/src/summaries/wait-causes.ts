import type { JobOverview } from '@nodosum/admin/internal'
import { list, plural } from '../format/names.ts'
import { count } from '../format/quantities.ts'
import type { ApplicationJobs } from '../live/jobs.ts'

const clusterLimits = {
  'cluster-concurrency': 'It is at its clusterConcurrencyMax.',
  'cluster-rate': 'It is at its clusterRate.',
  'cluster-limits': 'It is at its clusterConcurrencyMax or its clusterRate.',
}

/** Says why an application's jobs wait: one sentence for each cause that the data shows, or that none is known. */
export function waitCauses(jobs: ApplicationJobs, { paused, outsiders }: JobOverview): string[] {
  const { application, counts, workers, goneNodes, limits = [] } = jobs
  const { group = 0, orderingKey = 0 } = jobs.heldBy ?? {}
  const pauses = paused?.filter((one) => one.application === application) ?? []
  const methods = pauses.flatMap(({ method }) => (method ? `${application}/${method}` : []))
  const isPaused = methods.length < pauses.length
  const others = (counts?.waiting ?? 0) - group - orderingKey
  const ofAll = present(
    isPaused && 'The queue is paused.',
    // A process outside the cluster may be the worker.
    workers === 0 && !outsiders && 'No node accepts its jobs.',
    ...(others > 0 && !isPaused ? limitsReached(jobs) : []),
  )
  // The counts do not say how many jobs these two hold back, or even that a paused method has any.
  const ofSome = present(
    goneNodes && `Some are addressed to ${list(goneNodes)}, which the cluster no longer has.`,
    !isPaused &&
      methods.length > 0 &&
      `${list(methods)} ${methods.length === 1 ? 'is' : 'are'} paused.`,
  )
  const held = present(
    group > 0 && `${jobsWait(group)} for ${group === 1 ? 'its' : 'their'} group's limit.`,
    orderingKey > 0 && `${jobsWait(orderingKey)} behind an earlier job with the same orderingKey.`,
  )
  const causes = [...ofAll, ...held, ...ofSome]
  if (ofAll.length > 0 || others <= 0) return causes
  const silent = (workers ?? 0) - limits.length
  const full = limits.filter((limit) => limit !== null).length
  return present(
    ...causes,
    `No ${ofSome.length > 0 ? 'other ' : ''}cause is known${held.length > 0 ? ` for the other ${count(others)}` : ''}.`,
    full > 0 && `${count(full)} of ${plural(workers ?? full, 'worker')} can take no more jobs.`,
    silent > 0 && `The slots of ${plural(silent, 'worker')} are unknown.`,
    outsiders && 'Workers outside the cluster were not asked.',
    paused === null && 'The pauses could not be read.',
  )
}

/** One worker shows that a cluster limit is reached. Its own limits explain a wait only if no worker is free. */
function limitsReached({ workers, limits = [] }: ApplicationJobs): string[] {
  const has = (limit: string): boolean => limits.includes(limit)
  const ofCluster = Object.entries(clusterLimits).flatMap(([name, text]) => (has(name) ? text : []))
  if (ofCluster.length > 0 || limits.length !== workers || limits.includes(null)) return ofCluster
  const some = workers === 1 ? 'Its worker' : 'A worker'
  const who =
    workers === 1 || has('protection') ? `${some} has no` : `None of its ${workers} workers has a`
  const limit = has('default-slots') ? '5 jobs, unless you set ' : ''
  return present(
    (has('slots') || has('default-slots')) &&
      `${who} free slot. The limit is ${limit}handlerConcurrencyMax.`,
    has('protection') && `${some} holds jobs back to protect its heap, or to isolate a crash.`,
  )
}

function jobsWait(jobs: number): string {
  return `${plural(jobs, 'job')} ${jobs === 1 ? 'waits' : 'wait'}`
}

function present(...sentences: readonly (string | false | undefined)[]): string[] {
  return sentences.filter((one) => typeof one === 'string')
}
