import type { JobGroups } from '@nodosum/admin'
import type { JobState } from '@nodosum/kernel'
import { type Command, Option } from 'commander'
import { type AdminFlags, adminCommand } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import { ago } from '../format.ts'
import { reportHolds } from '../group-holds.ts'
import { groupOption, jobStates } from '../job-filters.ts'
import { type CountFlags, fetchCounts, request, skippedOf } from '../job-request.ts'
import { paint, printNotice, show, table } from '../output.ts'
import { emptyText, reportRestricted, reportSkipped } from '../skipped-nodes.ts'
import { suggestApplication } from '../unknown-names.ts'
import { pauseLines } from './queues.ts'

interface GroupFlags extends AdminFlags {
  readonly application?: string
  readonly method?: string
  readonly state?: JobState
}

export function countCommands(group: Command): void {
  adminCommand(group, {
    usage: 'count',
    description: 'Count the jobs of all nodes by application and state (default).',
    example: 'jobs count --application shop',
    isDefault: true,
  })
    .option('--application <name>', 'only jobs of this application')
    .addOption(groupOption())
    .action(count)
  adminCommand(group, {
    usage: 'groups',
    description: 'Show whose jobs are failing: count them by group, such as a tenant.',
    example: 'jobs groups --state waiting',
  })
    .option('--application <name>', 'only jobs of this application')
    .option('--method <name>', 'only jobs of this contract method')
    .addOption(
      new Option('--state <state>', 'count this state instead of retrying and dead').choices(
        jobStates,
      ),
    )
    .action(countGroups)
}

async function count(flags: CountFlags): Promise<void> {
  const counts = await fetchCounts(flags)
  const head = ['APPLICATION', ...jobStates.map((state) => state.toUpperCase()), 'OLDEST READY']
  const rows = counts.applications.map((one) => [
    one.application,
    ...jobStates.map((state) => String(one[state])),
    one.oldestDueMs === null ? '' : ago(one.oldestDueMs),
  ])
  const skipped = skippedOf(counts)
  show(flags, counts, () =>
    rows.length === 0 ? emptyText('No jobs.', skipped) : table(head, rows),
  )
  if (rows.length === 0) await suggestApplication(flags)
  if (rows.length === 0 && flags.group !== undefined)
    printNotice(
      'Finished jobs are not counted. "nodosum jobs list --group NAME" shows the kept ones',
    )
  for (const line of pauseLines(counts)) printNotice(line)
  if (counts.applications.some(({ waiting }) => waiting > 0)) await reportHolds(flags)
  reportSkipped(skipped)
}

async function countGroups(flags: GroupFlags): Promise<void> {
  const { application, method, state } = flags
  const found = await request<JobGroups>(flags, 'get', '/api/v1/job-groups', {
    query: { application, method, state },
  })
  if (found.missing?.some(({ reason }) => reason === 'groups need the payloads scope'))
    throw new Failure('permission', 'Listing groups requires a token with the payloads scope', {
      code: 'ERR_NODOSUM_ACCESS_DENIED',
    })
  const what = state ?? 'retrying or dead'
  const rows = found.groups.map(({ group, count }) => [
    group ?? paint('dim', '(no group)'),
    String(count),
  ])
  const skipped = skippedOf(found)
  show(flags, found, () =>
    rows.length === 0
      ? emptyText(`No ${what} jobs.`, skipped)
      : table(['GROUP', what.toUpperCase()], rows),
  )
  if (rows.length === 0) await suggestApplication(flags)
  else if (found.groups.every(({ group }) => group === null))
    printNotice('To tell tenants apart, pass the option group to enqueue and setSchedule')
  if (state === 'waiting' && rows.length > 0) await reportHolds(flags)
  if (found.isPartial) printNotice('Some jobs or groups were not counted')
  reportRestricted(found.isRestricted, 'jobs')
  reportSkipped(skipped)
}
