/** Combines the pages of kept jobs that the stores return. */
import { positionOf } from '../records/kept-job.ts'
import type {
  KeptListRequest,
  KeptPage,
  PurgeAnswer,
  PurgeRequest,
  SentKeptJob,
} from './kept-requests.ts'

export type AskKept = (request: KeptListRequest | PurgeRequest) => Promise<unknown>

/** Merges by time. One position serves as the cursor of all stores. */
export async function mergeKept(
  stores: readonly AskKept[],
  request: KeptListRequest,
  { scansMax, bytesMax }: Readonly<Record<'scansMax' | 'bytesMax', number>>,
): Promise<KeptPage> {
  const at = (job: SentKeptJob): string => positionOf(job.finishedMs, job.messageId)
  const jobs: SentKeptJob[] = []
  let [before, isRestricted, bytes] = [request.before, false, 0]
  for (let scans = 1; ; scans++) {
    const answers = await Promise.all(stores.map((ask) => ask({ ...request, before })))
    const pages = answers.filter((page) => page !== null) as KeptPage[]
    isRestricted ||= pages.some((page) => page.isRestricted)
    // Below this position, one of the stores has not been read yet.
    const last =
      pages
        .flatMap((page) => page.last ?? [])
        .sort()
        .at(-1) ?? null
    const found = pages.flatMap((page) => page.jobs).filter((job) => at(job) >= (last ?? ''))
    jobs.push(...found.sort((one, other) => (at(one) < at(other) ? 1 : -1)))
    if (jobs.length > request.limit) {
      jobs.length = request.limit
      return { jobs, isRestricted, last: at(jobs.at(-1) as SentKeptJob) }
    }
    bytes += found.reduce((sum, { payload }) => sum + (payload?.bytes.length ?? 0), 0)
    if (last === null || jobs.length === request.limit || scans >= scansMax || bytes >= bytesMax)
      return { jobs, isRestricted, last }
    before = last
  }
}

/** It goes back in time, so the jobs that finish meanwhile cannot keep it from ending. */
export async function purgePages(
  ask: AskKept,
  request: Omit<PurgeRequest, 'before'>,
): Promise<number> {
  let total = 0
  let before: string | undefined
  do {
    const answer = (await ask({ ...request, before })) as PurgeAnswer | null
    total += answer?.count ?? 0
    before = answer?.last ?? undefined
  } while (before !== undefined)
  return total
}
