import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeRow } from '@nodosum/admin'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { ago, bytes, milliseconds, percent } from '../format.ts'
import { processCells } from '../node-names.ts'
import { paintState, showByNode, table } from '../output.ts'

type Rows = Readonly<Record<string, NodeRow>>

/** A node without `admin` starts to measure at the first command, and has its first sample within two seconds. */
const firstSampleMs = 3_000

function lacksSample({ isAnswering, requestsPerS }: NodeRow): boolean {
  return isAnswering && requestsPerS === null
}

export function members(program: Command): void {
  adminCommand(program, {
    usage: 'members',
    description: 'List members with their state and load.',
    example: 'members --url http://10.0.0.1:6970',
  }).action(async (flags: AdminFlags) => {
    const client = await createClient(flags)
    const read = (): Promise<Rows> => client.get('/api/v1/members')
    let rows = await read()
    // Scripts get the state at once, and can tell from the null that the load is unknown.
    const deadlineMs = flags.json ? 0 : performance.now() + firstSampleMs
    while (Object.values(rows).some(lacksSample) && performance.now() < deadlineMs) {
      await sleep(500)
      // The queried node may stop meanwhile, and the first answer has all but the load.
      rows = await read().catch(() => rows)
    }
    showByNode(flags, rows, render)
  })
}

function render(rows: Rows): string {
  const head = ['NODE', 'STATE', 'SINCE', 'ADDRESS', 'BUSY', 'P99', 'REQ SENT/S', 'VERSION']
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
