import type { ClusterReport } from '@nodosum/admin'
import type { AdminClient } from '../admin-client.ts'
import { invocation } from '../invocation.ts'
import { frameOf, type Order, orders } from './frame.ts'
import { reportsWithFailover } from './live-reports.ts'
import { Screen } from './screen.ts'

/** The conventional exit codes for these signals. */
const codes = { 'ctrl-c': 130, SIGHUP: 129, SIGTERM: 143 } as const

/** Shows the cluster full-screen until the user quits. */
export async function showLive(client: AdminClient): Promise<void> {
  const ended = new AbortController()
  let report: ClusterReport | null = null
  let order: Order = 'busy'
  let skipped = 0
  let note: string | null = null

  const draw = (): void => {
    if (report !== null) screen.draw(frameOf(report, { ...screen.size, order, skipped, note }))
  }
  const end = (how: keyof typeof codes): void => {
    invocation().exitCode = codes[how]
    ended.abort()
  }
  const press = (key: string): void => {
    if (key === 'q') ended.abort()
    if (key === 'ctrl-c') end(key)
    const steps: Readonly<Record<string, number>> = { up: -1, down: 1, pageup: -10, pagedown: 10 }
    const last = Object.keys(report?.nodes ?? {}).length - 1
    skipped = Math.max(0, Math.min(last, skipped + (steps[key] ?? 0)))
    order = orders.find(([letter]) => letter === key) ?? order
    draw()
  }

  // Restore the terminal on external signals too.
  process.once('SIGTERM', end).once('SIGHUP', end)
  using screen = new Screen(press, draw)
  const lost = (gone: string, next: string): void => {
    note = `${gone} stopped responding; trying ${next}`
    draw()
  }
  for await (const next of reportsWithFailover(client, ended.signal, lost)) {
    report = next
    note = null
    draw()
  }
}
