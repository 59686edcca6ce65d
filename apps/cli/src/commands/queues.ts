import type { JobOverview } from '@nodosum/admin/internal'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand } from '../admin-command.ts'
import { exitCodes } from '../failure.ts'
import { methodName } from '../format.ts'
import { invocation } from '../invocation.ts'
import { request } from '../job-request.ts'
import { joinLines, printNotice, show } from '../output.ts'
import { isPartial } from '../partial-answer.ts'
import { suggestApplication, suggestMethod } from '../unknown-names.ts'

type Pauses = Pick<JobOverview, 'paused'>

interface QueueFlags extends AdminFlags {
  readonly method?: string
}

/** Adds the `jobs` commands that pause an application, or one of its methods. */
export function queueCommands(group: Command): void {
  const command = (verb: string, description: string): Command =>
    adminCommand(group, {
      usage: `${verb} <application>`,
      description,
      example: `jobs ${verb} shop --method placed`,
    }).option('--method <name>', 'only jobs of this contract method')
  command(
    'pause',
    'Start no further jobs on any node. Running jobs continue, and waiting jobs still expire.',
  ).action(pause)
  command('resume', 'End a pause.').action(resume)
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
    ...nodes.ignoredBy.map((node) => `${node} ignores the pause: it has another store`),
    ...nodes.unconfirmed.map((node) => `${node} has not confirmed the pause: it is not responding`),
  ]
  const note = gaps.length === 0 && !isPartial() ? '' : ', but some nodes may still start them'
  show(flags, nodes, () =>
    joinLines([
      `Jobs of ${nameOf(application, method)} are paused${note}`,
      'Waiting jobs with an expiresInMs are still dead-lettered when they expire',
    ]),
  )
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

export function nameOf(application: string, method: string | null = null): string {
  return methodName({ application, method })
}

export function pathOf(application: string, verb: string): string {
  return `/api/v1/queues/${encodeURIComponent(application)}/${verb}`
}
