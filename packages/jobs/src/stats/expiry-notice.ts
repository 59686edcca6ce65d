import type { HealthProblem } from '@nodosum/kernel'
import { formatAge } from '@nodosum/kernel/internal'
import type { QueueProgress } from './job-stats.ts'

/** A job that is near its default expiry has been due for longer. Only the wait for a group's limit is left out of `waitedMs`. */
const dueMinMs = 3 * 86_400_000

/** Returns why a queue is held back and the remedy, or null if it is not. */
function causeOf(queue: QueueProgress): readonly [cause: string, remedy: string] | null {
  const { application, isPaused, isRateLimited, waitedMs, pausedMethods = [null] } = queue
  const resumes = pausedMethods.map(
    (method) =>
      `"nodosum jobs resume ${application}${method === null ? '' : ` --method ${method}`}"`,
  )
  if (isPaused) return ['is paused', `End the pause in time, with ${resumes.join(' and ')}.`]
  if (isRateLimited)
    return ['is at its clusterRate', `Raise the clusterRate of ${application} on all its workers.`]
  if (waitedMs >= dueMinMs) return null
  return [
    'has a group at its groupConcurrencyMax',
    "Raise that limit in the contract, and call jobs.retryAll with { state: 'waiting', refreshOptions: true }.",
  ]
}

/**
 * Reports a queue that is held back on purpose, and whose jobs are about to expire. Any other backlog of that age is
 * reported as a backlog.
 */
export function expiryProblem(queue: QueueProgress, wallMs: number): HealthProblem | null {
  const { application, nearExpiryMs } = queue
  if (nearExpiryMs === undefined) return null
  const [cause, remedy] = causeOf(queue) ?? []
  if (cause === undefined) return null
  return {
    title: `Jobs of ${application} will expire`,
    detail: `${application} ${cause}, and the first of its waiting jobs reaches the default expiry of 7 days in ${formatAge(Math.max(0, nearExpiryMs - wallMs))}`,
    remedy: `${remedy} A job that expires is dead-lettered, and "nodosum jobs retry-all ${application}" gives the dead letters a new expiry. For future jobs, set a longer expiresInMs.`,
  }
}
