import {
  type HealthCheck,
  type HealthProblem,
  healthCheck,
  listNames,
  type NodosumError,
} from '@nodosum/kernel'
import type { OutboxOptions } from '../options.ts'
import type { QueueProgress } from './job-stats.ts'
import type { StoredSnapshot } from './snapshot.ts'

/** Health is degraded above this share of `bytesMax`, because the store will soon reject messages. */
const nearlyFullShare = 0.9

/** Shorter runs of failed attempts are ordinary retries. */
const lasting = { failures: 10, ms: 10_000 }

const spaceRemedy =
  'Clear the backlog, purge dead letters, or raise layers.store.bytesMax if the disk has space.'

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
  if (problem?.code !== 'ERR_NODOSUM_STORE_FAILED') problems.push(...housekeeping)
  const facts = [`${pending} messages pending`, `${dead} dead letters`]
  if (restarts > 0) facts.push(`worker thread restarted ${restarts} times`)
  return healthCheck('store', facts.join(', '), problems)
}

function describeError({ code, message, details }: NodosumError): HealthProblem {
  const detail = `${code}: ${message}`
  if (details.needsMigration === true) {
    return { title: 'The database schema is outdated', detail, remedy: 'Migrate the schema.' }
  }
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
  { failedInARow, failingMs, waitedMs }: QueueProgress,
  { backlogToleratedMs }: OutboxOptions,
): 'failing' | 'backlog' | null {
  if (failedInARow >= lasting.failures && failingMs >= lasting.ms) return 'failing'
  return waitedMs > backlogToleratedMs ? 'backlog' : null
}

export function jobsHealth(
  queues: readonly QueueProgress[],
  options: OutboxOptions,
  isShared: boolean,
  others: readonly HealthProblem[],
): HealthCheck {
  const where = isShared ? '' : " in this node's store"
  const problems = queues.flatMap((queue): HealthProblem | [] => {
    const { application, waiting, running, retrying, failedInARow, waitedMs } = queue
    const verdict = judgeQueue(queue, options)
    if (verdict === null) return []
    if (verdict === 'failing') {
      return {
        title: `Jobs of ${application} are failing`,
        detail: `the last ${failedInARow} attempts for ${application} failed, and ${waiting + running + retrying} jobs are pending${where}`,
        remedy:
          'Find the error with "nodosum jobs list" and fix its cause. The jobs are retried automatically.',
      }
    }
    const detail = `${waiting} jobs of ${application} are waiting${where}, the oldest for ${Math.round(waitedMs / 1_000)} s, and ${running} are running`
    if (queue.isPaused) {
      const remedy = 'Resume them with "nodosum jobs resume" before they expire.'
      return { title: `Jobs of ${application} are paused`, detail, remedy }
    }
    return {
      title: `Jobs of ${application} are waiting too long`,
      detail,
      remedy:
        running === 0
          ? `Start a node that handles ${application}, or check the jobs' target and rate limit.`
          : `Add workers for ${application}, raise its concurrency, or look for stuck handlers.`,
    }
  })
  return healthCheck('jobs', `${queues.length} applications`, [...others, ...problems])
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
