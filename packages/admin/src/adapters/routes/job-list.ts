import type { JobPage, KeptJob } from '../../core/job.ts'
import type { ClusterJobs, JobSelection } from '../../ports.ts'
import { previewLine } from '../payload-preview.ts'

/** A preview needs the whole payload decoded, so this bounds the cost of a page. */
const previewedBytesMax = 32_768

interface ListQuery extends Omit<Parameters<ClusterJobs['list']>[0], 'state'>, JobSelection {
  readonly state?: KeptJob['state'] | undefined
  readonly newestFirst?: boolean | undefined
  readonly withPayloads?: boolean | undefined
}

/** `list` as `node.jobs` and its inspector have it. The public port keeps its narrower, released type. */
interface JobLister {
  list(
    query: ListQuery,
    payloadBytesMax?: number,
  ): Promise<JobPage<KeptJob & { readonly id?: string; readonly payload?: unknown }>>
}

/** Reads one page, with own ids and previews. The rows still have to pass `redactJobs`. */
export async function listJobs(lister: JobLister, query: ListQuery): Promise<JobPage<KeptJob>> {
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
