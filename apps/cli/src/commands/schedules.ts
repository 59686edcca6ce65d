import type { ScheduleReport } from '@nodosum/admin'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import { shortError } from '../format.ts'
import { printNotice, show, table } from '../output.ts'

const path = '/api/v1/schedules'

type Schedule = ScheduleReport['schedules'][number]

const changes = [
  {
    verb: 'trigger',
    done: 'was triggered',
    description: 'Add a tick now, even if the schedule is paused.',
  },
  {
    verb: 'pause',
    done: 'is paused',
    description: 'Stop new ticks on all nodes. Unfinished ticks continue.',
  },
  {
    verb: 'resume',
    done: 'is active',
    description: 'Continue from now, without the ticks of the pause.',
  },
]

export function schedules(program: Command): void {
  const group = program
    .command('schedules')
    .description('List, trigger, pause and resume schedules (cron).')
  adminCommand(group, {
    usage: 'list',
    description: 'List the schedules that live nodes declare (default).',
    example: 'schedules list',
    isDefault: true,
  }).action(list)
  for (const { verb, done, description } of changes) {
    adminCommand(group, {
      usage: `${verb} <name>`,
      description,
      example: `schedules ${verb} report`,
    }).action(async (name: string, flags: AdminFlags) => {
      const client = await createClient(flags)
      const response = await client.post<{ readonly messageId?: string }>(
        `${path}/${encodeURIComponent(name)}/${verb}`,
      )
      const job = response.messageId === undefined ? '' : ` as job ${response.messageId}`
      show(flags, response, () => `Schedule ${name} ${done}${job}`)
    })
  }
}

async function list(flags: AdminFlags): Promise<void> {
  const client = await createClient(flags)
  const response = await client.get<ScheduleReport>(path)
  if (response.unknown.length > 0) {
    const message = `This node has neither voters nor a database, so it cannot read the schedules ${response.unknown.join(', ')}. Pass the --url of a node that declares them.`
    throw new Failure('unavailable', message)
  }
  const head = ['NAME', 'WHEN', 'NEXT', 'UNFINISHED', 'NODES', 'LAST', 'ERROR']
  const rows = response.schedules.map(rowOf)
  show(flags, response, () => (rows.length === 0 ? 'No schedules.' : table(head, rows)))
  if (response.unchecked?.length)
    printNotice(`The state of the current run is unknown for ${response.unchecked.join(', ')}`)
}

function rowOf(status: Schedule): string[] {
  const { name, isPaused, nextMs, unfinished, nodes, last, current } = status
  return [
    name,
    timingOf(status),
    isPaused ? 'paused' : timeOf(nextMs),
    current === null ? String(unfinished.length) : `${unfinished.length} ${current.state}`,
    String(nodes.length),
    last === null ? '' : `${timeOf(last.plannedMs)} ${last.outcome}`,
    shortError(current?.failures[0]?.message ?? last?.error ?? ''),
  ]
}

function timingOf({ cron, timeZone, everyMs }: Schedule): string {
  if (cron !== null) return `${cron} (${timeZone})`
  return everyMs === null ? 'starting' : `every ${everyMs} ms`
}

function timeOf(atMs: number | null): string {
  return atMs === null ? '' : new Date(atMs).toISOString().replace('.000Z', 'Z')
}
