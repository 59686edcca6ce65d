import type { ClusterReport, JobPage, KeptJob } from '@nodosum/admin'
import { type Command, Option } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { integerIn } from '../format.ts'
import { reportHolds } from '../group-holds.ts'
import {
  hasSelection,
  jobStates,
  keptStates,
  type SelectionFlags,
  selectionOf,
  withSelection,
} from '../job-filters.ts'
import { request, skippedOf } from '../job-request.ts'
import { jobTable } from '../job-table.ts'
import { fetchProcesses } from '../node-names.ts'
import { printNotice, show } from '../output.ts'
import { emptyText, reportRestricted, reportSkipped } from '../skipped-nodes.ts'
import { suggestApplication } from '../unknown-names.ts'

const pageMax = 1_000

interface ListFlags extends AdminFlags, SelectionFlags {
  readonly application?: string
  readonly method?: string
  readonly state?: KeptJob['state']
  readonly newestFirst?: boolean
  readonly payloads?: boolean
  readonly limit: number
}

export function listCommand(group: Command): void {
  const command = adminCommand(group, {
    usage: 'list',
    description: 'List pending jobs, or find past runs by id, group, schedule or time.',
    example: 'jobs list --schedule tenant-7 --since yesterday --until today',
  })
    .option('--application <name>', 'only jobs of this application')
    .option('--method <name>', 'only jobs of this contract method')
    .addOption(
      new Option(
        '--state <state>',
        'only jobs in this state; otherwise pending ones, or all with --id, --group, --schedule, --since or --until',
      ).choices([...jobStates, ...keptStates]),
    )
  withSelection(command)
    .option('--newest-first', 'start with the job that finished, or else was enqueued, last')
    .option('--payloads', 'show the start of each payload')
    .option('-n, --limit <count>', 'maximum number to list', integerIn(1), 20)
    .action(list)
}

async function list(flags: ListFlags): Promise<void> {
  const { unread, ...page } = await fetchJobs(flags)
  const { jobs } = page
  const skipped = skippedOf(page)
  const nodes = await fetchProcesses(
    await createClient(flags),
    jobs.flatMap(({ node, worker = node }) => [node, worker]),
  )
  show(flags, { ...page, ...(unread.length > 0 && { unreadStates: unread }) }, () =>
    jobs.length === 0 ? emptyText('No jobs.', skipped) : jobTable(jobs, nodes),
  )
  if (jobs.length === 0) {
    await suggestApplication(flags)
    if (!flags.json) explainEmpty(flags)
  }
  if (!flags.json && jobs.some((job) => hasLostWorker(job, nodes)))
    printNotice(
      'The worker of some running jobs has failed or is not a member. If it has crashed, they restart by themselves',
    )
  if (flags.payloads && jobs.some(({ preview }) => preview === undefined))
    printNotice(
      "Some payloads are not shown. That needs the payloads scope, a size of at most 32 KiB, and for a finished job its method's keepPayload",
    )
  if (jobs.some(({ state, group }) => state === 'waiting' && group !== undefined))
    await reportHolds(flags)
  reportRestricted(page.isRestricted, 'jobs')
  if (unread.length > 0)
    printNotice(`There may be more; raise --limit, or pass --state ${unread.join(' or ')}`)
  else if (page.next !== null) printNotice('There may be more; raise --limit to see them')
  reportSkipped(skipped)
}

/** Failed members that need no action are not listed. `nodes` is empty if the members were not fetched. */
function hasLostWorker({ state, worker }: KeptJob, nodes: ClusterReport['nodes']): boolean {
  if (state !== 'running' || worker === undefined || Object.keys(nodes).length === 0) return false
  return (nodes[worker]?.state ?? 'failed') === 'failed'
}

/** `unread` has the states of which a merged list omits jobs. */
async function fetchJobs(
  flags: ListFlags,
): Promise<JobPage<KeptJob> & { readonly unread: readonly string[] }> {
  const { state, limit } = flags
  const first = await fetchState(flags, state, limit)
  if (state !== undefined || !hasSelection(flags)) return { ...first, unread: [] }
  // A search without --state covers all states. In this order, a job that finishes meanwhile is not missed.
  const unread = new Set<string>()
  let all = first
  for (const one of ['dead', ...keptStates]) {
    // By default, dead letters arrive oldest first, so more are read to reach the newest.
    all = joinPages(
      all,
      await fetchState(
        flags,
        one,
        one === 'dead' && !flags.newestFirst ? Math.max(limit, pageMax) : limit,
      ),
    )
    if (all.next !== null) unread.add(one)
  }
  const atMs = (job: KeptJob): number => job.finishedMs ?? job.acceptedMs
  const jobs = all.jobs.toSorted((one, other) => atMs(other) - atMs(one))
  for (const job of jobs.splice(limit)) unread.add(job.state)
  return { ...all, jobs, next: first.next, unread: [...unread] }
}

async function fetchState(
  flags: ListFlags,
  state: string | undefined,
  limit: number,
): Promise<JobPage<KeptJob>> {
  const { application, method } = flags
  const filters = {
    application,
    method,
    ...selectionOf(flags),
    newestFirst: flags.newestFirst ? 'true' : undefined,
    previews: flags.payloads ? 'true' : undefined,
  }
  let all: JobPage<KeptJob> = { jobs: [], next: null }
  do {
    const query = {
      ...filters,
      state,
      after: all.next ?? undefined,
      limit: Math.min(limit - all.jobs.length, pageMax),
    }
    const page: JobPage<KeptJob> = await request(flags, 'get', '/api/v1/jobs', { query })
    all = joinPages(all, page)
  } while (all.next !== null && all.jobs.length < limit)
  return all
}

function joinPages(earlier: JobPage<KeptJob>, later: JobPage<KeptJob>): JobPage<KeptJob> {
  const jobs = new Map([...earlier.jobs, ...later.jobs].map((job) => [job.messageId, job]))
  const missing = new Map(
    [...(earlier.missing ?? []), ...(later.missing ?? [])].map((one) => [one.node, one]),
  )
  return {
    jobs: [...jobs.values()],
    next: later.next,
    missing: missing.size === 0 ? undefined : [...missing.values()],
    isRestricted: earlier.isRestricted ?? later.isRestricted,
  }
}

function explainEmpty(flags: ListFlags): void {
  const { state, group, schedule, id } = flags
  if (state === undefined && !hasSelection(flags))
    printNotice(
      'This list has only pending jobs. For the others, pass --state completed, cancelled or dead',
    )
  else if (state === undefined || state === 'completed' || state === 'cancelled')
    printNotice(
      "A finished job is listed only for its method's keepMs, which is 0 unless job() has keepMs, result, progress or keepPayload",
    )
  if ((group ?? schedule ?? id) !== undefined)
    printNotice(
      'Names must match exactly. --id and --group are options of enqueue, and "nodosum schedules stored" lists the ids for --schedule',
    )
}
