/** Finds and lists jobs for the job routes. Each `require` function throws a 404 problem for an unknown job. */

import type { JobPage, JobResult, KeptJob } from '../../core/job.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import type { Deadline } from '../../driver/deadline.ts'
import { payloadRefusals } from '../../driver/job-redaction.ts'
import type { JobInspector, JobListQuery } from '../../ports.ts'
import { previewLine } from '../payload-preview.ts'
import { notFound, Problem } from '../problem.ts'
import { failedStores } from './job-gaps.ts'

/** A preview needs the whole payload decoded, so this bounds the cost of a page. */
const previewedBytesMax = 32_768

/** Trims an id that was pasted from a log or from JSON. */
export function withoutQuotes(id: string): string {
  return id.trim().replace(/^(["'`])(.*)\1,?$/, '$2')
}

export async function requireJob(service: AdminService, id: string): Promise<KeptJob> {
  return (await findJob(service, id)) ?? unknownJob(service, id)
}

export async function findJob(service: AdminService, id: string): Promise<KeptJob | null> {
  const { jobs, jobInspector } = service.node
  // For a dead job, `status` may return its kept outcome instead of the dead letter.
  return (await jobs.get(id)) ?? (await jobInspector.status({ id, withoutResult: true }))
}

export async function requireJobByOwnId(
  service: AdminService,
  { id, ...of }: Readonly<Record<'application' | 'method' | 'id', string>>,
): Promise<KeptJob> {
  const found = await service.node.jobInspector.status({ id, of, withoutResult: true })
  return found ?? unknownJob(service, id)
}

/** Only for a caller with the `payloads` scope. */
export async function requireResult(
  service: AdminService,
  messageId: string,
  deadline: Deadline,
): Promise<JobResult> {
  const inspector = service.node.jobInspector
  const found = await inspector.status({ id: messageId })
  const { id, progress, result, node } = found ?? unknownJob(service, messageId)
  if (node === service.source.nodeId)
    return { id, progress, result, steps: await inspector.steps(messageId) }
  const refusal = (await payloadRefusals(service, [{ node }], deadline)).get(node)
  if (refusal !== undefined) {
    const detail = `Cannot read job ${messageId}, because ${refusal}.`
    throw new Problem(409, 'Conflict', { code: 'ERR_NODOSUM_REMOTE_ERROR', detail })
  }
  // Only a shared store can have steps.
  const store = (await inspector.stores()).find(({ nodes }) => nodes.includes(node))
  return { id, progress, result, steps: store?.sharedId === null ? [] : null }
}

function unknownJob(service: AdminService, id: string): never {
  const detail = `Job ${id} was not found. Completed and cancelled jobs are not stored, except for their method's keepMs.`
  const others = (failedStores(service).missing ?? []).map(
    ({ node, reason }) => ` Not searched on ${node}: ${reason}.`,
  )
  throw notFound('ERR_NODOSUM_NO_TARGET', detail + others.join(''))
}

/** Reads one page, with own ids and previews. The rows still have to pass `redactJobs`. */
export async function listJobs(
  lister: Pick<JobInspector, 'list'>,
  query: JobListQuery,
): Promise<JobPage<KeptJob>> {
  const page = await (query.withPayloads
    ? lister.list(query, previewedBytesMax)
    : lister.list(query))
  const jobs = page.jobs.map(({ id, payload, ...job }) => ({
    ...job,
    ownId: job.ownId ?? (id === job.messageId ? undefined : id),
    preview: payload === undefined ? undefined : previewLine(payload),
  }))
  return { ...page, jobs }
}
