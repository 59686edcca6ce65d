/** Explains an empty result or an error by a mistyped name. The exit code stays that of the command. */
import type { ClusterReport, ScheduleReport } from '@nodosum/admin'
import type { JobCounts } from '@nodosum/kernel'
import type { Command } from 'commander'
import { type AdminFlags, createClient } from './admin-command.ts'
import { printError } from './output.ts'
import { didYouMean } from './suggestion.ts'

export async function suggestApplication(
  flags: AdminFlags & { readonly application?: string },
  name: string | undefined = flags.application,
): Promise<void> {
  if (name === undefined) return
  const client = await createClient(flags)
  // Either source may be missing: the database has no members, and a cluster may have no store.
  const report = await client.get<ClusterReport>('/api/v1/cluster').catch(() => null)
  const running = Object.keys(report?.applications ?? {})
  if (running.includes(name)) return
  const counts = await client
    .get<{ readonly applications: readonly JobCounts[] }>('/api/v1/job-counts')
    .catch(() => null)
  const stored = counts?.applications.map(({ application }) => application) ?? []
  suggest('application', name, [...running, ...stored])
}

/** Looks at the first argument of a command that a node has rejected. */
export async function suggestArgument(command: Command): Promise<void> {
  const [argument] = command.registeredArguments
  const [value = ''] = command.args
  const flags = command.opts<AdminFlags>()
  if (argument?.name().startsWith('application'))
    return await suggestApplication(flags, value.split('/')[0])
  if (argument === undefined || command.parent?.name() !== 'schedules')
    return await suggestApplication(flags)
  const client = await createClient(flags)
  const report = await client.get<ScheduleReport>('/api/v1/schedules').catch(() => null)
  suggest('schedule', value, report?.schedules.map(({ name }) => name) ?? [])
}

function suggest(what: string, name: string, known: readonly string[]): void {
  const hint = known.includes(name) ? '' : didYouMean(name, known)
  if (hint !== '') printError(`Found no ${what} ${name}.${hint}`)
}
