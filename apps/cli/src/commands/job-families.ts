import type { JobChildren, JobEvents, KeptJob } from '@nodosum/admin'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import { methodName } from '../format.ts'
import { request, skippedOf } from '../job-request.ts'
import { jobTable } from '../job-table.ts'
import { joinLines, printNotice, show } from '../output.ts'
import { findJob, pathOf } from '../own-ids.ts'
import { reportRestricted, reportSkipped } from '../skipped-nodes.ts'
import { timeOf } from '../times.ts'

interface EventFlags extends AdminFlags {
  readonly event?: string
}

export function familyCommands(group: Command): void {
  adminCommand(group, {
    usage: 'event <id>',
    description:
      'Show what each subscriber has done with the events of this id. It requires the payloads scope.',
    example: 'jobs event 4711',
  })
    .option('--event <name>', 'only the event of this name')
    .action(showEvents)
  adminCommand(group, {
    usage: 'children <id>',
    description: "Count a job's children by state, and list the dead ones.",
    example: 'jobs children 3f2a9c.17',
  }).action(showChildren)
}

async function showEvents(id: string, flags: EventFlags): Promise<void> {
  const found = await request<JobEvents>(flags, 'get', '/api/v1/job-events', { query: { id } })
  const events = found.events.filter(({ event }) => event === (flags.event ?? event))
  reportRestricted(found.isRestricted, 'jobs')
  reportSkipped(skippedOf(found))
  if (events.length === 0)
    throw new Failure(
      'failed',
      "No event has this id. It must be the id of its emit, and is kept only for the event's keepMs",
    )
  const sections = events.map(({ event, emittedMs, jobs }) => {
    const known = jobs.filter((job) => job.state !== 'unknown')
    const unknown = jobs.filter((job) => job.state === 'unknown')
    const lines = unknown.map((job) => `${methodName(job)} has left no outcome`)
    return section(`${event}, emitted ${timeOf(emittedMs)}`, known, lines)
  })
  show(flags, { ...found, events }, () => joinSections(sections))
  adviseRetry(
    flags,
    events.some(({ jobs }) => jobs.some(({ state }) => state === 'dead')),
  )
}

async function showChildren(id: string, flags: AdminFlags): Promise<void> {
  const { messageId } = await findJob(id, flags)
  const found = await request<JobChildren>(flags, 'get', `${pathOf(messageId)}/children`)
  const sections = found.calls.map(({ name, count, states, dead, ...method }) => {
    const counts = Object.entries(states).map(([state, some]) => `${some} ${state}`)
    const title = `${methodName(method)}${name === undefined ? '' : ` (${name})`}`
    const rest =
      dead.length < (states.dead ?? 0)
        ? [`Only the first ${dead.length} dead ones are listed.`]
        : []
    return section(`${title}: ${counts.join(', ')}, of ${count}`, dead, rest)
  })
  show(flags, found, () => joinSections(sections) || 'No children.')
  reportRestricted(found.isRestricted, 'jobs')
  adviseRetry(
    flags,
    found.calls.some(({ dead }) => dead.length > 0),
  )
}

function section(title: string, jobs: readonly KeptJob[], notes: readonly string[]): string {
  const table =
    jobs.length > 0
      ? jobTable(
          jobs.map((job) => ({ ...job, cause: undefined })),
          {},
        )
      : ''
  return joinLines([title, table, ...notes].filter(Boolean))
}

function joinSections(sections: readonly string[]): string {
  return joinLines(sections.flatMap((one) => ['', one]).slice(1))
}

function adviseRetry({ json }: AdminFlags, hasDead: boolean): void {
  if (hasDead && !json) printNotice('To retry a dead job, run nodosum dead-letters replay ID')
}
