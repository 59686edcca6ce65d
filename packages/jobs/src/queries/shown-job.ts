/** Turns a row into the job that a caller sees. */
import { type DeadLetter, NodosumError, type StoredJob } from '@nodosum/kernel'
import type { Job } from '@nodosum/kernel/internal'
import { isInDoubt } from '../engine/retry-policy.ts'
import type { Located } from '../engine/workers.ts'
import { jobOf } from '../records/job-status.ts'
import type { QueryContext } from './query-context.ts'

export function shownJob(stored: StoredJob | DeadLetter, context: QueryContext): Job {
  const job = jobOf(stored, context.parseEnvelope(stored.envelope), context.self)
  return job.state === 'running' ? { ...job, ...context.attemptOf(stored.id) } : job
}

/** After its sender has left, a running job waits in the store until its next holder has found it. */
export async function locateInDoubt(
  stored: StoredJob | DeadLetter,
  verb: string,
  context: QueryContext,
): Promise<Located> {
  const mayBeRunning = 'state' in stored && stored.state !== 'running' && isInDoubt(stored.failures)
  const located = mayBeRunning ? await context.locate(stored) : 'gone'
  if (located !== 'unknown' || verb === 'get') return located
  const message = `cannot ${verb} ${stored.id}: a worker that may be running it has not responded; try again`
  throw new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message)
}
