import type { JobResult, KeptJob } from '@nodosum/admin'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import { bytes, methodName } from '../format.ts'
import { reportHolds } from '../group-holds.ts'
import { rejectEmptyFilters } from '../job-filters.ts'
import { request } from '../job-request.ts'
import { attemptsOf, causeOf, durationOf, stateOf } from '../job-table.ts'
import { joinLines, paint, printNotice, show, stackLines } from '../output.ts'
import { findByOwnId, findJob, needsMessageId, pathOf } from '../own-ids.ts'
import { dueFormats, parseDueTime, timeOf } from '../times.ts'
import { bulkCommands } from './job-bulk.ts'
import { countCommands } from './job-counts.ts'
import { familyCommands } from './job-families.ts'
import { listCommand } from './job-list.ts'
import { queueCommands } from './queues.ts'

const examples = `
Examples:
  Did a tenant's scheduled job run yesterday, and how long did it take?
    nodosum jobs list --schedule tenant-7 --since yesterday --until today
  Which subscribers have handled order 4711?
    nodosum jobs event 4711
  Whose jobs are failing, and why?
    nodosum jobs groups
    nodosum jobs list --group tenant-7
  Cancel one tenant's jobs. Count them first, then confirm with --yes.
    nodosum jobs cancel-all --group tenant-7 --dry-run`

interface ShowFlags extends AdminFlags {
  readonly application?: string
  readonly method?: string
  readonly payload?: boolean
}

type Payload = { readonly payload?: unknown }

export function jobs(program: Command): void {
  const group = program
    .command('jobs')
    .description(
      'Find pending and past jobs, see whose are failing, and pause, retry or cancel them.',
    )
    .addHelpText('after', examples)
  rejectEmptyFilters(group)
  countCommands(group)
  listCommand(group)
  familyCommands(group)
  adminCommand(group, {
    usage: 'show <id>',
    description:
      'Show a job and its failures. Its progress, result, steps and stacks require the payloads scope.',
    example: 'jobs show 3f2a9c.17',
  })
    .option('--application <name>', "with --method: look the job up by the caller's own id")
    .option('--method <name>', 'the contract method of that job')
    .option('--payload', "also show the payload; a finished job needs its method's keepPayload")
    .action(showOne)
  adminCommand(group, {
    usage: 'cancel <id>',
    description: 'Permanently delete a waiting, delayed or retrying job.',
    example: 'jobs cancel 3f2a9c.17',
  }).action((id: string, flags: AdminFlags) =>
    change(id, flags, { verb: 'cancel', done: 'was cancelled' }),
  )
  adminCommand(group, {
    usage: 'reschedule <id>',
    description: 'Set when a waiting, delayed or retrying job is due.',
    example: 'jobs reschedule 3f2a9c.17 2h',
  })
    .argument('<when>', dueFormats, parseDueTime)
    .action((id: string, notBeforeMs: number, flags: AdminFlags) =>
      change(id, flags, {
        verb: 'reschedule',
        done: `is due at ${timeOf(notBeforeMs)}`,
        body: { notBeforeMs },
      }),
    )
  adminCommand(group, {
    usage: 'run <id>',
    description: 'Make a delayed or retrying job due now. Pauses and limits still apply.',
    example: 'jobs run 3f2a9c.17',
  }).action((id: string, flags: AdminFlags) =>
    change(id, flags, { verb: 'run', done: 'is due now' }),
  )
  adminCommand(group, {
    usage: 'stop <id>',
    description: 'Permanently delete a job, and abort its handler if it is running.',
    example: 'jobs stop 3f2a9c.17',
  }).action((id: string, flags: AdminFlags) =>
    change(id, flags, { verb: 'stop', done: 'was stopped and deleted, so it will not be retried' }),
  )
  queueCommands(group)
  bulkCommands(group)
}

async function showOne(id: string, flags: ShowFlags): Promise<void> {
  const { application, method } = flags
  if ((application === undefined) !== (method === undefined))
    throw new Failure(
      'usage',
      'To look a job up by its own id, pass both --application and --method',
    )
  const job = await (application === undefined
    ? findJob(id, flags)
    : request<KeptJob>(flags, 'get', '/api/v1/job-by-id', { query: { application, method, id } }))
  const { payload }: Payload = flags.payload
    ? await request<Payload>(flags, 'get', `${pathOf(job.messageId)}/payload`)
    : {}
  show(flags, { ...job, payload, ...(await fetchResult(job, flags)) }, describe)
  if (job.state === 'waiting' && job.group !== undefined)
    await reportHolds({ ...flags, application: job.application, group: job.group })
}

/** Says on stderr what cannot be read, because the rest of the job is still worth showing. */
async function fetchResult(job: KeptJob, flags: AdminFlags): Promise<Partial<JobResult>> {
  try {
    const found = await request<JobResult>(flags, 'get', `${pathOf(job.messageId)}/result`)
    if (found.steps === null) printNotice(`Steps not shown: pass the --url of ${job.node}`)
    return found
  } catch (error) {
    if (!(error instanceof Failure)) throw error
    printNotice(`Progress, result and steps not shown: ${error.message}`)
    return {}
  }
}

function describe(job: KeptJob & Partial<JobResult> & Payload): string {
  const timeIf = (atMs?: number | null) => (typeof atMs === 'number' ? timeOf(atMs) : undefined)
  const facts = Object.entries({
    id: job.messageId,
    'own id': job.id === job.messageId ? undefined : job.id,
    group: job.group,
    schedule: job.scheduleId,
    target: methodName(job),
    cause: causeOf(job),
    state: stateOf(job),
    node: job.node,
    worker: job.worker,
    priority: String(job.priority),
    accepted: timeOf(job.acceptedMs),
    due: timeIf(job.runAtMs),
    'first run': timeIf(job.firstStartedMs),
    started: timeIf(job.startedMs),
    ...(job.finishedMs
      ? { finished: timeOf(job.finishedMs) }
      : { expires: job.expiresMs === null ? 'never' : timeOf(job.expiresMs) }),
    duration: durationOf(job),
    payload: JSON.stringify(job.payload) ?? bytes(job.payloadBytes),
    progress: JSON.stringify(job.progress),
    result: JSON.stringify(job.result),
  })
  for (const { name, result } of job.steps ?? [])
    facts.push(['step', result === undefined ? name : `${name}: ${JSON.stringify(result)}`])
  facts.push(['attempts', attemptsOf(job)])
  const lines = facts
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${paint('dim', name.padEnd(10))}${value}`)
  const failures = job.failures.flatMap(({ atMs, code, message, stack }) => [
    `  ${paint('dim', timeOf(atMs))}  ${message} (${code})`,
    ...stackLines(stack),
  ])
  return joinLines([...lines, ...failures])
}

async function change(
  id: string,
  flags: AdminFlags,
  { verb, done, body }: { readonly verb: string; readonly done: string; readonly body?: object },
): Promise<void> {
  const response = await request(flags, 'post', `${pathOf(id)}/${verb}`, { body }).catch(
    async (error: unknown) => {
      // Another method may use the same own id, so the operator chooses which job to change.
      throw needsMessageId(id, await findByOwnId(id, flags, error))
    },
  )
  show(flags, response, () => `Job ${id} ${done}`)
}
