import type { ClusterEvent } from '@nodosum/admin/internal'
import type { Command } from 'commander'
import type { AdminClient } from '../admin-client.ts'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { integerIn } from '../format.ts'
import { paint, printNotice, write } from '../output.ts'
import { withOutsiders } from '../partial-answer.ts'

interface Flags extends AdminFlags {
  readonly follow?: boolean
  readonly limit: number
}

export function events(program: Command): void {
  adminCommand(program, {
    usage: 'events',
    description: 'List cluster events, oldest first.',
    example: 'events --follow --json | grep member.failed',
  })
    .option('-f, --follow', 'keep streaming new events until Ctrl-C')
    .option(
      '-n, --limit <count>',
      'number of past events to show, up to 200',
      integerIn(1, 200),
      20,
    )
    .action(async (flags: Flags) => {
      const client = await createClient(flags)
      const query = { limit: flags.limit }
      const first = await client.get<{ events: ClusterEvent[]; silent?: string[] }>(
        '/api/v1/events',
        { query },
      )
      for (const event of first.events.toReversed()) print(event, flags)
      if (first.silent?.length) printNotice(`Events of ${first.silent.join(', ')} may be missing`)
      if (flags.follow === true) await follow(client, flags, first.events[0]?.id ?? 'none')
    })
}

async function follow(client: AdminClient, flags: Flags, last: string): Promise<void> {
  // Resume after the last listed event, so that none is missed between the two requests.
  const headers = { 'Last-Event-ID': last }
  for await (const { event, data } of client.follow('/api/v1/live', { headers })) {
    if (event === 'events') for (const each of data as ClusterEvent[]) print(each, flags)
  }
}

const colours = { debug: 'dim', info: 'green', warn: 'yellow', error: 'red' } as const

/** With `--json`, prints one line per event, so that a pipe can process them as they arrive. */
function print(event: ClusterEvent, flags: AdminFlags): void {
  if (flags.json === true) return write(JSON.stringify(withOutsiders(event)))
  const last = event.lastAtMs === undefined ? '' : `, last at ${clock(event.lastAtMs)}`
  const name = paint(colours[event.level], event.event.padEnd(20))
  // Every node reports a member's change, so the lines would otherwise look like repeats.
  const observer = event.event.startsWith('member.') ? paint('dim', ` (seen by ${event.by})`) : ''
  write(`${paint('dim', clock(event.atMs))}  ${name}  ${event.text}${last}${observer}`)
}

function clock(atMs: number): string {
  return new Date(atMs).toLocaleTimeString('en-GB')
}
