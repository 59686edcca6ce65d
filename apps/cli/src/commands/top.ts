import type { ClusterReport } from '@nodosum/admin'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { invocation } from '../invocation.ts'
import { write } from '../output.ts'
import { withOutsiders } from '../partial-answer.ts'

export function top(program: Command): void {
  adminCommand(program, {
    usage: 'top',
    description:
      'Show live cluster status, busiest members first. Prints once if not in a terminal, but --json keeps printing one report per line. For the backlog, use "jobs".',
    example: 'top --json | jq .signals.answeredPerS',
  }).action(async (flags: AdminFlags) => {
    const client = await createClient(flags)
    if (flags.json === true) {
      const { liveReports } = await import('../top/live-reports.ts')
      for await (const report of liveReports(client)) write(JSON.stringify(withOutsiders(report)))
    } else if (invocation().stdin.isTTY && invocation().stdout.isTTY) {
      const { showLive } = await import('../top/live-view.ts')
      await showLive(client)
    } else {
      const { fullFrame } = await import('../top/frame.ts')
      const report = await client.get<ClusterReport>('/api/v1/cluster')
      write(fullFrame(report, client.usesPort ? await client.url() : null))
    }
  })
}
