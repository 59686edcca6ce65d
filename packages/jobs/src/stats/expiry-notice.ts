import type { HealthProblem } from '@nodosum/kernel'
import { formatAge } from '@nodosum/kernel/internal'
import type { QueueProgress } from './job-stats.ts'

/**
 * Reports a queue that is held back on purpose, and whose jobs are about to expire. Any other backlog of that age is
 * reported as a backlog.
 */
export function expiryProblem(queue: QueueProgress, wallMs: number): HealthProblem | null {
  const { application, nearExpiryMs, isPaused, isRateLimited, pausedMethods = [null] } = queue
  if (nearExpiryMs === undefined || !(isPaused || isRateLimited)) return null
  const resumes = pausedMethods.map(
    (method) =>
      `"nodosum jobs resume ${application}${method === null ? '' : ` --method ${method}`}"`,
  )
  const [cause, remedy] = isPaused
    ? ['is paused', `End the pause in time, with ${resumes.join(' and ')}.`]
    : ['is at its clusterRate', `Raise the clusterRate of ${application} on all its workers.`]
  return {
    title: `Jobs of ${application} will expire`,
    detail: `${application} ${cause}, and the first of its waiting jobs reaches the default expiry of 7 days in ${formatAge(Math.max(0, nearExpiryMs - wallMs))}`,
    remedy: `${remedy} A job that expires is dead-lettered, and "nodosum jobs retry-all ${application}" gives the dead letters a new expiry. For future jobs, set a longer expiresInMs.`,
  }
}
