/** Operators know a job by the id that their code gave it, but the routes take its message id. */
import type { JobMatches, KeptJob } from '@nodosum/admin'
import type { AdminFlags } from './admin-command.ts'
import { Failure } from './failure.ts'
import { methodName } from './format.ts'
import { request } from './job-request.ts'
import { reportRestricted } from './skipped-nodes.ts'

const code = 'ERR_NODOSUM_NO_TARGET'

/** Searches all methods after `error` has said that no job has this message id. @throws if that finds none either */
export async function findByOwnId(
  id: string,
  flags: AdminFlags,
  error: unknown,
): Promise<readonly KeptJob[]> {
  if (!(error instanceof Failure) || error.code !== code) throw error
  const found = await request<JobMatches>(flags, 'get', '/api/v1/job-search', {
    query: { id, related: 'false' },
  }).catch(() => null)
  reportRestricted(found?.isRestricted, 'jobs')
  if (found?.jobs.length) return found.jobs
  const hint =
    found?.incomplete.length === 0
      ? 'For the jobs of a tenant, use "nodosum jobs list" with --group or --schedule.'
      : `If this is the job's own id, use "nodosum jobs show" with --application and --method.`
  throw new Failure(error.kind, `${error.message} ${hint}`, { code })
}

export function needsMessageId(id: string, jobs: readonly KeptJob[]): Failure {
  const choices = jobs.map((job) => `${job.messageId} (${methodName(job)}, ${job.state})`)
  return new Failure('failed', `Pass a message id instead of ${id}: ${choices.join(' or ')}`, {
    code,
  })
}

/** Takes a message id, or an own id that only one job has. */
export async function findJob(id: string, flags: AdminFlags): Promise<KeptJob> {
  try {
    return await request<KeptJob>(flags, 'get', pathOf(id))
  } catch (error) {
    const found = await findByOwnId(id, flags, error)
    if (found.length > 1) throw needsMessageId(id, found)
    return found[0] as KeptJob
  }
}

export function pathOf(messageId: string): string {
  return `/api/v1/jobs/${encodeURIComponent(messageId)}`
}
