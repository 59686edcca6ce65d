/** The `jobs` commands that change all matching jobs. */
import type { JobState } from '@nodosum/kernel'
import { type Command, Option } from 'commander'
import { type AdminFlags, adminCommand } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import { byFirstDeath, keptApplications, reportRemaining } from '../group-jobs.ts'
import {
  groupOption,
  keptStates,
  type SelectionFlags,
  selectionOf,
  withSelection,
} from '../job-filters.ts'
import { fetchCounts, type Missing, request, skippedOf } from '../job-request.ts'
import { printNotice, show } from '../output.ts'
import { reportRestricted, reportSkipped } from '../skipped-nodes.ts'
import { suggestMethod } from '../unknown-names.ts'
import { nameOf, pathOf } from './queues.ts'

/** A node changes a large queue page by page, and responds at the end. */
const bulkTimeoutMs = 3_600_000

const participles = { 'retry-all': 'retried', 'cancel-all': 'cancelled', purge: 'purged' } as const
const defaultStates: Readonly<Record<string, readonly JobState[]>> = {
  'retry-all': ['retrying', 'dead'],
  'cancel-all': ['waiting', 'delayed', 'retrying'],
}

type Verb = keyof typeof participles

interface BulkFlags extends AdminFlags, SelectionFlags {
  readonly method?: string
  readonly state?: string
  readonly dryRun?: boolean
  readonly yes?: boolean
}

interface Changed extends Missing {
  readonly count: number
}

export function bulkCommands(group: Command): void {
  const command = (
    verb: Verb,
    description: string,
    example: string,
    states: readonly string[],
  ): Command =>
    adminCommand(group, { usage: verb, description, example: `jobs ${verb} ${example}` })
      .option('--method <name>', 'only jobs of this contract method')
      .addOption(new Option('--state <state>', 'only jobs in this state').choices(states))
      .option('--dry-run', 'only count the matching jobs')
      .action((application: string | undefined, flags: BulkFlags) =>
        changeAll(verb, application, flags),
      )
  const application = ['[application]', 'with --group, the default is all applications'] as const
  const yes = ['--yes', 'confirm the change, which cannot be undone'] as const
  command(
    'retry-all',
    'Make all retrying and dead jobs of an application or a group due now.',
    'shop --method placed',
    ['retrying', 'dead', 'delayed'],
  )
    .argument(...application)
    .addOption(groupOption())
  command(
    'cancel-all',
    'Cancel all waiting, delayed and retrying jobs of an application or a group. Kept jobs stay listed until they expire or are purged.',
    '--group tenant-7 --dry-run',
    ['waiting', 'delayed', 'retrying'],
  )
    .argument(...application)
    .addOption(groupOption())
    .option(...yes)
  withSelection(
    command(
      'purge',
      'Permanently delete completed and cancelled jobs with their results and payloads, or dead letters with --state dead.',
      'shop --until 7d --dry-run',
      [...keptStates, 'dead'],
    ),
  )
    .argument(...application)
    .option(...yes)
}

async function changeAll(
  verb: Verb,
  application: string | undefined,
  flags: BulkFlags,
): Promise<void> {
  const { method, group, dryRun } = flags
  if ((application ?? group) === undefined)
    throw new Failure('usage', "error: missing required argument 'application'")
  if (application === undefined && method !== undefined)
    throw new Failure('usage', '--method also needs the name of its application')
  if (verb !== 'retry-all' && flags.yes !== true && dryRun !== true) {
    const where = application === undefined ? 'all applications' : nameOf(application, method)
    const whose = group === undefined ? where : `the group ${group} in ${where}`
    const effect =
      verb === 'purge'
        ? `permanently deletes ${flags.state ?? 'completed and cancelled'} jobs of ${whose}`
        : `cancels jobs of ${whose}, and cannot be undone. Kept jobs and their kept payloads stay listed until they expire or are purged`
    const message = `This ${effect}. Pass --dry-run to count them, or --yes to confirm`
    throw new Failure('usage', message)
  }
  const changed = await (application === undefined
    ? changeGroup(verb, flags)
    : changeQueue(verb, application, flags))
  const note = changed.missing?.length ? ', but some stores were skipped' : ''
  show(flags, changed, ({ count }) => describe(verb, count, flags) + note)
  if (changed.count === 0 && application !== undefined) await suggestMethod(flags, application)
  if (group !== undefined)
    await reportRemaining(flags, {
      hasMatched: changed.count > 0,
      hasRemoved: verb !== 'retry-all' && !dryRun,
    })
  reportSkipped(skippedOf(changed))
}

function changeQueue(verb: Verb, application: string, flags: BulkFlags): Promise<Changed> {
  const { method, state, dryRun } = flags
  const body = { method, state, dryRun, ...selectionOf(flags) }
  return request(flags, 'post', pathOf(application, verb), { body, timeoutMs: bulkTimeoutMs })
}

/** Reports each application as it is done, so that an error in a later one does not hide what has changed. */
async function changeGroup(verb: Verb, flags: BulkFlags): Promise<Changed> {
  const counts = await fetchCounts(flags)
  const states = flags.state === undefined ? defaultStates[verb] : [flags.state as JobState]
  let total: Changed = { count: 0, missing: counts.missing }
  let applications =
    verb === 'purge' && flags.state !== 'dead'
      ? await keptApplications(flags, states ?? keptStates)
      : counts.applications.flatMap((one) =>
          states?.some((state) => one[state] > 0) ? one.application : [],
        )
  if (verb === 'retry-all') applications = await byFirstDeath(flags, applications)
  for (const application of applications) {
    const { count, missing = total.missing } = await changeQueue(verb, application, flags)
    printNotice(`${application}: ${describe(verb, count, flags)}`)
    total = { count: total.count + count, missing }
  }
  reportRestricted(counts.isRestricted, 'jobs')
  return total
}

function describe(verb: Verb, count: number, { dryRun }: BulkFlags): string {
  return `${count} ${count === 1 ? 'job' : 'jobs'} ${dryRun ? 'would be ' : ''}${participles[verb]}`
}
