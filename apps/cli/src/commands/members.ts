import type { NodeRow } from '@nodosum/admin'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { ago, bytes, milliseconds, percent } from '../format.ts'
import { processCells } from '../node-names.ts'
import { paintState, show, table } from '../output.ts'

type Rows = Readonly<Record<string, NodeRow>>

export function members(program: Command): void {
  adminCommand(program, {
    usage: 'members',
    description: 'List members with their state and load.',
    example: 'members --url http://10.0.0.1:6970',
  }).action(async (flags: AdminFlags) => {
    const client = await createClient(flags)
    show(flags, await client.get<Rows>('/api/v1/members'), render)
  })
}

function render(rows: Rows): string {
  const head = ['NODE', 'STATE', 'SINCE', 'ADDRESS', 'BUSY', 'P99', 'REQUESTS/S', 'VERSION']
  const hasHubs = Object.values(rows).some(({ isHub }) => isHub)
  return table(
    [...head, 'HOST', 'PID', ...(hasHubs ? ['HUB', 'FORWARDED'] : [])],
    Object.entries(rows)
      .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
      .map(([name, row]) => [
        name,
        paintState(row.state),
        ago(row.sinceMs),
        row.address,
        row.room === null ? '' : percent(row.room.busy),
        milliseconds(row.p99Ms),
        row.requestsPerS === null ? '' : String(Math.round(row.requestsPerS)),
        row.version ?? '',
        ...processCells(row),
        ...hubCells(row),
      ]),
  )
}

function hubCells({ isHub, hubs }: NodeRow): readonly string[] {
  if (isHub !== true) return []
  if (hubs === undefined) return ['hub']
  // Totals, because a rate needs two reports, and a single command usually gets one.
  return ['hub', `${hubs.forwardedRecords} records, ${bytes(hubs.forwardedBytes)}`]
}
