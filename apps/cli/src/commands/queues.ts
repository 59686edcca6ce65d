import type { JobOverview } from '@nodosum/admin'
import { type Command, Option } from 'commander'
import { type AdminFlags, adminCommand } from '../admin-command.ts'
import { exitCodes, Failure } from '../failure.ts'
import { methodName } from '../format.ts'
import { invocation } from '../invocation.ts'
import { type Missing, request, skippedOf } from '../job-request.ts'
import { joinLines, printNotice, show } from '../output.ts'
import { reportSkipped } from '../skipped-nodes.ts'
import { suggestApplication, suggestMethod } from '../unknown-names.ts'

/** A node changes a large queue page by page, and responds at the end. */
const bulkTimeoutMs = 3_600_000

export type Pauses = Pick<JobOverview, 'paused'>

interface QueueFlags extends AdminFlags {
  readonly method?: string
}

interface BulkFlags extends QueueFlags {
  readonly state?: string
  readonly dryRun?: boolean
  readonly yes?: boolean
}

/** Adds the `jobs` commands for all jobs of an application, or of one of its methods. */
export function queueCommands(group: Command): void {
  const command = (verb: string, description: string): Command =>
    adminCommand(group, {
      usage: `${verb} <application>`,
      description,
      example: `jobs ${verb} shop --method placed`,
    }).option('--method <name>', 'only jobs of this contract method')
  const bulkCommand = (verb: string, description: string, states: readonly string[]): Command =>
    command(verb, description)
      .addOption(new Option('--state <state>', 'only jobs in this state').choices(states))
      .option('--dry-run', 'only count the matching jobs')
  command('pause', 'Start no further jobs on any node. Running jobs continue.').action(pause)
  command('resume', 'End a pause.').action(resume)
  bulkCommand('retry-all', 'Make all retrying and dead jobs due now.', [
    'retrying',
    'dead',
    'delayed',
  ]).action((application: string, flags: BulkFlags) =>
    changeAll(application, flags, { verb: 'retry-all', done: 'retried' }),
  )
  bulkCommand('cancel-all', 'Permanently delete all waiting, delayed and retrying jobs.', [
    'waiting',
    'delayed',
    'retrying',
  ])
    .option('--yes', 'confirm that the jobs are deleted permanently')
    .action(cancelAll)
}

export function pauseLines({ paused = [] }: Pauses): string[] {
  if (paused === null) return ['The paused queues could not be read']
  return paused.map(
    ({ application, method }) => `Jobs of ${nameOf(application, method)} are paused`,
  )
}

async function pause(application: string, flags: QueueFlags): Promise<void> {
  const { method } = flags
  type Nodes = Record<'ignoredBy' | 'unconfirmed', readonly string[]>
  const nodes = await request<Nodes>(flags, 'post', pathOf(application, 'pause'), {
    body: { method },
  })
  const gaps = [
    ...nodes.ignoredBy.map(
      (node) => `${node} ignores the pause: it runs an earlier release, or has another store`,
    ),
    ...nodes.unconfirmed.map((node) => `${node} has not confirmed the pause: it is not responding`),
  ]
  const note = gaps.length === 0 ? '' : ', but some nodes may still start them'
  show(flags, nodes, () => `Jobs of ${nameOf(application, method)} are paused${note}`)
  await suggestMethod(flags, application)
  if (gaps.length === 0) return
  printNotice(joinLines(gaps))
  invocation().exitCode = exitCodes.failed
}

async function resume(application: string, flags: QueueFlags): Promise<void> {
  const { method } = flags
  const response = await request<Pauses & { readonly wasPaused: boolean }>(
    flags,
    'post',
    pathOf(application, 'resume'),
    { body: { method } },
  )
  const { wasPaused, paused = [] } = response
  const name = nameOf(application, method)
  show(flags, response, () =>
    wasPaused ? `The pause of ${name} has ended` : `There is no pause of ${name}`,
  )
  for (const line of pauseLines(response)) printNotice(line)
  if (!wasPaused) await suggestApplication(flags, application)
  const isStillPaused = paused?.some(
    (one) => one.application === application && one.method === undefined,
  )
  if (!wasPaused || isStillPaused) invocation().exitCode = exitCodes.failed
}

async function cancelAll(application: string, flags: BulkFlags): Promise<void> {
  if (flags.yes !== true && flags.dryRun !== true) {
    const message = `This permanently deletes jobs of ${nameOf(application, flags.method)}. Pass --dry-run to count them, or --yes to confirm`
    throw new Failure('usage', message)
  }
  await changeAll(application, flags, { verb: 'cancel-all', done: 'cancelled' })
}

async function changeAll(
  application: string,
  flags: BulkFlags,
  { verb, done }: { readonly verb: string; readonly done: string },
): Promise<void> {
  const { method, state, dryRun } = flags
  const response = await request<Missing & { readonly count: number }>(
    flags,
    'post',
    pathOf(application, verb),
    { body: { method, state, dryRun }, timeoutMs: bulkTimeoutMs },
  )
  show(flags, response, ({ count, missing = [] }) => {
    const note = missing.length === 0 ? '' : ', but some stores were skipped'
    return `${count} ${count === 1 ? 'job' : 'jobs'} ${dryRun ? 'would be ' : ''}${done}${note}`
  })
  if (response.count === 0) await suggestMethod(flags, application)
  reportSkipped(skippedOf(response))
}

function nameOf(application: string, method: string | null = null): string {
  return methodName({ application, method })
}

function pathOf(application: string, verb: string): string {
  return `/api/v1/queues/${encodeURIComponent(application)}/${verb}`
}
