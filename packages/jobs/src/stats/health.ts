import type { HealthCheck, HealthProblem, NodosumError } from '@nodosum/kernel'
import { formatAge, healthCheck, listNames, schedulePrefix } from '@nodosum/kernel/internal'
import { failingHandlerTitle } from '@nodosum/messaging/internal'
import { defaultSlots } from '../job-options.ts'
import type { OutboxOptions } from '../options.ts'
import { backlogTitle, failingJobsTitle } from '../problem-titles.ts'
import type { QueueProgress } from './job-stats.ts'
import type { StoredSnapshot } from './snapshot.ts'
import { toleratedWaitMs } from './wait-causes.ts'

/** Health is degraded above this share of `bytesMax`, because the store will soon reject messages. */
const nearlyFullShare = 0.9

/** Shorter runs of failed attempts are ordinary retries. */
const lasting = { failures: 10, ms: 10_000 }

/** A shorter absence is the restart of an application's only worker. */
const noWorkerToleratedMs = 30_000

const briefWaitMs = 1_000

const spaceRemedy =
  'Clear the backlog, delete dead letters with "nodosum dead-letters purge", or raise layers.store.bytesMax if the disk has space.'

export function storeHealth(
  snapshot: StoredSnapshot,
  housekeeping: readonly HealthProblem[],
): HealthCheck {
  const { pending, dead, bytes, bytesMax, restarts, problem } = snapshot
  const problems: HealthProblem[] = []
  if (problem !== null) problems.push(describeError(problem))
  else if (bytes > bytesMax * nearlyFullShare) {
    const detail = `${bytes} of ${bytesMax} bytes used`
    problems.push({ title: 'The store is nearly full', detail, remedy: spaceRemedy })
  }
  // An outage is one problem, although it also fails the housekeeping.
  if (problem?.code !== 'ERR_NODOSUM_STORE_FAILED' || problems[0]?.severity !== 'critical')
    problems.push(...housekeeping)
  const facts = [
    `${pending} ${pending === 1 ? 'job' : 'jobs'} pending`,
    `${dead} dead ${dead === 1 ? 'letter' : 'letters'}`,
  ]
  if (restarts > 0) facts.push(`worker thread restarted ${restarts} times`)
  return healthCheck('store', facts.join(', '), problems)
}

function describeError({ code, message, details }: NodosumError): HealthProblem {
  const detail = `${code}: ${message}`
  const { title, remedy } = details
  if (typeof title === 'string' && typeof remedy === 'string') return { title, detail, remedy }
  switch (code) {
    case 'ERR_NODOSUM_STORE_FULL':
      return { title: 'The store is full', detail, remedy: spaceRemedy, severity: 'critical' }
    case 'ERR_NODOSUM_STORE_FAILED':
      return {
        title: 'The store is failing',
        detail,
        remedy: 'Check the database or the disk. Stored jobs continue when it works again.',
        severity: 'critical',
      }
    case 'ERR_NODOSUM_PAYLOAD_KEY_MISSING':
      return {
        title: 'Stored jobs cannot be decrypted',
        detail,
        remedy: 'Add the missing key to payloadKeys.',
      }
    default:
      return {
        title: 'The store needs attention',
        detail,
        remedy: `Follow the remedy for ${code} in the error reference.`,
      }
  }
}

/** Judges an application's jobs, for the health check and the dashboard alike. Returns null if they are well. */
export function judgeQueue(
  queue: QueueProgress,
  options: OutboxOptions,
): 'failing' | 'backlog' | null {
  if (queue.failedInARow >= lasting.failures && queue.failingMs >= lasting.ms) return 'failing'
  if (outgrowsDefaultSlots(queue)) return 'backlog'
  if (queue.isShrinking && options.backlogToleratedMs === undefined) return null
  return isHeldUp(queue, toleratedWaitMs(options)) ? 'backlog' : null
}

/** The user has not chosen this limit, so it is reported early. A few jobs or a brief wait are ordinary queueing. */
export function outgrowsDefaultSlots(queue: QueueProgress): boolean {
  const { isGrowing, isAtDefaultLimit, waiting } = queue
  if (!isGrowing || !isAtDefaultLimit) return false
  return waiting > defaultSlots && isHeldUp(queue, briefWaitMs)
}

/** Whether a job has waited for longer than is tolerated, and not by the user's choice. */
export function isHeldUp(queue: QueueProgress, toleratedMs = 60_000): boolean {
  return queue.waitedMs > toleratedMs && !queue.isPaused && !queue.isRateLimited
}

interface QueueContext {
  readonly options: OutboxOptions
  readonly isShared: boolean
  readonly wallMs: number
  failedMethods(application: string): readonly (string | null)[]
}

export function jobsHealth(
  queues: readonly QueueProgress[],
  context: QueueContext,
  others: readonly HealthProblem[],
): HealthCheck {
  const problems = queues.flatMap((queue): HealthProblem | [] => {
    const problem = queueProblem(queue, context)
    return problem ? { ...problem, subject: { kind: 'queue', name: queue.application } } : []
  })
  const paused = queues.flatMap(({ pausedQueues = [] }) => pausedQueues)
  const note = paused.length === 0 ? '' : `. Jobs of ${listNames(paused)} are paused`
  const count = queues.filter(({ application }) => !application.startsWith(schedulePrefix)).length
  return healthCheck('jobs', `${count} ${count === 1 ? 'application' : 'applications'}${note}`, [
    ...others,
    ...problems,
  ])
}

function queueProblem(queue: QueueProgress, context: QueueContext): HealthProblem | null {
  const { application, waiting, running, retrying, failedInARow, waitedMs, noWorkerMs = 0 } = queue
  const { options, isShared, wallMs } = context
  const where = isShared ? '' : " in this node's store"
  const jobs =
    waiting === 1 ? `1 job of ${application} is` : `${waiting} jobs of ${application} are`
  const backlog = `${jobs} waiting${where}, the oldest for ${formatAge(waitedMs)}`
  if (noWorkerMs >= noWorkerToleratedMs) {
    return {
      title: `Jobs of ${application} have no worker`,
      detail: `${backlog}, because no node runs the application`,
      remedy: `Start a node that handles ${application}. To see the jobs, run "nodosum jobs list --application ${application}". If they are no longer needed, remove any schedule that enqueues them, and run "nodosum jobs cancel-all ${application}".`,
      sinceMs: Math.round(wallMs - noWorkerMs),
      explains: [backlogTitle(application)],
    }
  }
  const verdict = judgeQueue(queue, options)
  if (verdict === null) return null
  if (verdict === 'failing') {
    const methods = context.failedMethods(application)
    const unfinished = waiting + queue.delayed + running + retrying
    return {
      title: failingJobsTitle(application),
      detail: `the last ${failedInARow} attempts for ${application} failed${isShared ? ' on this node' : ''}, with no success for ${formatAge(queue.failingMs)}, and ${unfinished} ${unfinished === 1 ? 'job is' : 'jobs are'} unfinished${where}`,
      remedy:
        'Find the error with "nodosum jobs list" and fix its cause. The jobs are retried automatically.',
      sinceMs: Math.round(wallMs - queue.failingMs),
      explains: [
        backlogTitle(application),
        ...methods.map((method) => failingHandlerTitle(application, method)),
      ],
    }
  }
  const { group = 0, orderingKey = 0 } = queue.holds ?? {}
  if (orderingKey > 0 && group + orderingKey >= waiting) {
    return {
      title: backlogTitle(application),
      detail: `${backlog}, with ${orderingKey} behind an earlier job that has the same orderingKey`,
      remedy: `More workers do not help. Look for a slow, delayed or retrying job with "nodosum jobs list --application ${application}".`,
    }
  }
  if (queue.isAtDefaultLimit) {
    return {
      title: backlogTitle(application),
      detail: `${backlog}, and a worker runs only ${defaultSlots} at once because handlerConcurrencyMax is not set`,
      remedy: `If the jobs mostly wait, raise the limit: implement(handlers, { handlerConcurrencyMax: 50 }). Otherwise add workers for ${application}.`,
    }
  }
  if (queue.goneNodes !== undefined) {
    const nodes = listNames(queue.goneNodes)
    return {
      title: `Jobs of ${application} wait for a node that is gone`,
      detail: `${backlog}, and only ${nodes} may run some of them`,
      remedy: `Start ${nodes} again. Otherwise find the jobs with "nodosum jobs list --application ${application} --state waiting", and cancel them with "nodosum jobs cancel".`,
      explains: [backlogTitle(application)],
    }
  }
  return {
    title: backlogTitle(application),
    detail: `${backlog}, and ${running} are running`,
    remedy:
      running === 0
        ? `Start a node that handles ${application}, or check the jobs' target and rate limit.`
        : `Add workers for ${application}, raise its concurrency, or look for stuck handlers.`,
  }
}

export function deadLettersHealth(
  dead: number,
  queues: readonly QueueProgress[],
  { deadLettersTolerated }: OutboxOptions,
): HealthCheck {
  const summary = dead === 1 ? '1 dead letter' : `${dead} dead letters`
  if (dead <= deadLettersTolerated) return healthCheck('dead-letters', summary, [])
  const names = listNames(
    queues.filter((queue) => queue.dead > 0).map(({ application }) => application),
  )
  return healthCheck('dead-letters', '', [
    {
      title: 'Jobs were dead-lettered',
      detail: names === '' ? summary : `${summary} of ${names}`,
      remedy: 'Inspect them with "nodosum dead-letters list", then replay or purge them.',
    },
  ])
}
