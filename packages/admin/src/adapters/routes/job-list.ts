import type { JobListOptions } from '@nodosum/kernel/internal'
import type { JobPage, KeptJob } from '../../core/job.ts'
import type { JobInspector } from '../../ports.ts'
import { previewLine } from '../payload-preview.ts'

/** A preview needs the whole payload decoded, so this bounds the cost of a page. */
const previewedBytesMax = 32_768

/** Reads one page, with own ids and previews. The rows still have to pass `redactJobs`. */
export async function listJobs(
  lister: Pick<JobInspector, 'list'>,
  query: JobListOptions,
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
