import type { StoredSchedulePage } from '@nodosum/admin'
import type { ScheduleReport } from '@nodosum/admin/internal'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import { duration, integerIn, methodName, milliseconds, shortError } from '../format.ts'
import { rejectEmptyFilters } from '../job-filters.ts'
import { request } from '../job-request.ts'
import { joinLines, printNotice, show, table } from '../output.ts'
import { isPartial } from '../partial-answer.ts'
import { reportRestricted } from '../skipped-nodes.ts'
import { suggestApplication } from '../unknown-names.ts'

const path = '/api/v1/schedules'
const storedPath = '/api/v1/stored-schedules'
const storedPageMax = 100
const storedLimit = 20

interface StoredFlags extends AdminFlags {
  readonly application?: string
  readonly method?: string
  readonly search?: string
  readonly limit: number
}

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
  rejectEmptyFilters(group)
  adminCommand(group, {
    usage: 'list',
    description: 'List the schedules that live nodes declare, and the first stored ones (default).',
    example: 'schedules list',
    isDefault: true,
  }).action(list)
  adminCommand(group, {
    usage: 'stored',
    description:
      'List the schedules that jobs.setSchedule has stored, with their last runs. Requires the payloads scope.',
    example: 'schedules stored --application shop',
  })
    .option('--application <name>', 'only schedules of this application')
    .option('--method <name>', 'with --application: only schedules of this contract method')
    .option('--search <text>', 'only schedules whose id or method contains this text')
    .option('-n, --limit <count>', 'maximum number to list', integerIn(1), storedLimit)
    .action(listStored)
  const storedCommand = (verb: string, description: string): Command =>
    adminCommand(group, { usage: `${verb} <id>`, description, example: `schedules ${verb} acme` })
      .option('--application <name>', "the schedule's application, if several have this id")
      .option('--method <name>', 'its contract method')
  storedCommand('run', "Enqueue a stored schedule's job now. Its next tick stays.").action(
    runStored,
  )
  storedCommand(
    'pause-stored',
    'Stop the ticks of a stored schedule, even if it is set again.',
  ).action(changeStored('pause', 'is paused'))
  storedCommand('resume-stored', 'Continue a stored schedule from now.').action(
    changeStored('resume', 'is active'),
  )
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
  const { stored, obstacle } = await firstStored(flags, response)
  const tables = [
    ...(rows.length > 0 ? [table(head, rows)] : []),
    ...(stored?.schedules.length ? ['Stored schedules:', storedTable(stored)] : []),
  ]
  const complete = obstacle === undefined ? 'No schedules.' : 'No schedules in code.'
  const none = isPartial() ? 'This node declares none, but other processes may.' : complete
  show(flags, { ...response, stored }, () => (tables.length === 0 ? none : joinLines(tables)))
  if (obstacle !== undefined) printNotice(obstacle)
  reportRestricted(stored?.isRestricted, 'schedules')
  if (stored?.next)
    printNotice('There may be more; use "nodosum schedules stored" with --search or --limit')
  for (const { name } of response.schedules) {
    const queue = `schedule.${name}`
    if (response.paused?.some(({ application }) => application === queue))
      printNotice(`${name} cannot run, because its queue ${queue} is paused`)
  }
  if (response.unchecked?.length)
    printNotice(`The state of the current run is unknown for ${response.unchecked.join(', ')}`)
}

/** A failure is only reported, because the schedules in code require neither the payloads scope nor a store. */
async function firstStored(
  flags: AdminFlags,
  { hasStoredSchedules }: ScheduleReport,
): Promise<{ stored?: StoredSchedulePage; obstacle?: string }> {
  if (hasStoredSchedules === false) return {}
  try {
    return { stored: await readStored(flags) }
  } catch (error) {
    if (!(error instanceof Failure)) throw error
    const reason =
      error.kind === 'permission'
        ? 'listing them requires the payloads scope'
        : `they cannot be read: ${error.message}`
    return {
      obstacle: `There ${hasStoredSchedules ? 'are' : 'may be'} stored schedules, but ${reason}`,
    }
  }
}

async function runStored(id: string, flags: Omit<StoredFlags, 'limit'>): Promise<void> {
  const body = { ...(await targetOf(id, flags)), id }
  const response = await request<{ readonly messageId: string }>(
    flags,
    'post',
    `${storedPath}/run`,
    { body },
  )
  show(flags, response, () => `Enqueued job ${response.messageId}`)
}

function changeStored(verb: 'pause' | 'resume', done: string) {
  return async (id: string, flags: Omit<StoredFlags, 'limit'>): Promise<void> => {
    const body = { ...(await targetOf(id, flags)), id }
    const response = await request(flags, 'post', `${storedPath}/${verb}`, { body })
    show(flags, response, () => `The schedule of ${methodName(body)} ${done}`)
  }
}

async function targetOf(
  id: string,
  flags: Omit<StoredFlags, 'limit'>,
): Promise<Record<'application' | 'method', string>> {
  const { application, method } = flags
  if (application !== undefined && method !== undefined) return { application, method }
  // The schedules with this very id come first, so one page is enough.
  const query = { application, search: id, limit: storedPageMax }
  const page = await request<StoredSchedulePage>(flags, 'get', storedPath, { query }).catch(
    (error: unknown) => {
      if (!(error instanceof Failure) || error.kind !== 'permission') throw error
      throw new Failure(
        'permission',
        `${error.message} To skip the search for the id, pass --application and --method.`,
        { code: error.code },
      )
    },
  )
  const found = page.schedules.filter(
    (one) => one.id === id && one.method === (method ?? one.method),
  )
  const [first] = found
  if (first === undefined)
    throw new Failure(
      'failed',
      `Found no stored schedule ${id}. "nodosum schedules stored" lists them`,
    )
  if (found.length > 1)
    throw new Failure(
      'usage',
      `Several schedules have this id: ${found.map(methodName).join(', ')}. Pass --application and --method`,
    )
  return { application: first.application, method: first.method }
}

async function listStored(flags: StoredFlags): Promise<void> {
  const page = await readStored(flags)
  const none = flags.search ? 'No stored schedule matches.' : 'No stored schedules.'
  show(flags, page, () => (page.schedules.length === 0 ? none : storedTable(page)))
  if (page.schedules.length === 0) await suggestApplication(flags)
  reportRestricted(page.isRestricted, 'schedules')
  if (page.next !== null) printNotice('There may be more; raise --limit to see them')
}

async function readStored(flags: AdminFlags & Partial<StoredFlags>): Promise<StoredSchedulePage> {
  const { application, method, search, limit = storedLimit } = flags
  const found: StoredSchedulePage['schedules'][number][] = []
  let isRestricted: true | undefined
  let after: string | undefined
  do {
    const query = {
      application,
      method,
      search,
      after,
      limit: Math.min(limit - found.length, storedPageMax),
    }
    const page: StoredSchedulePage = await request(flags, 'get', storedPath, { query })
    found.push(...page.schedules)
    isRestricted ??= page.isRestricted
    after = page.next ?? undefined
  } while (after !== undefined && found.length < limit)
  return { schedules: found, next: after ?? null, isRestricted }
}

function storedTable({ schedules }: StoredSchedulePage): string {
  const rows = schedules.map(({ lastRun, ...one }) => {
    const tookMs = lastRun?.durationMs ?? null
    return [
      one.id,
      methodName(one),
      timingOf(one),
      one.isPaused ? 'paused' : timeOf(one.nextMs),
      lastRun ? `${timeOf(lastRun.plannedMs)} ${lastRun.state}` : '',
      tookMs === null || tookMs < 10_000 ? milliseconds(tookMs) : duration(tookMs),
      lastRun?.messageId ?? '',
    ]
  })
  return table(['ID', 'TARGET', 'WHEN', 'NEXT', 'LAST', 'TOOK', 'JOB'], rows)
}

function rowOf(status: Schedule): string[] {
  const { name, isPaused, nextMs, unfinished, nodes, last, current } = status
  return [
    name,
    timingOf(status),
    isPaused ? 'paused' : timeOf(nextMs),
    current === null ? String(unfinished.length) : `${unfinished.length} ${current.state}`,
    nodes.length === 0 ? 'unknown' : String(nodes.length),
    last === null ? '' : `${timeOf(last.plannedMs)} ${last.outcome}`,
    shortError(current?.failures[0]?.message ?? last?.error ?? ''),
  ]
}

function timingOf({
  cron,
  timeZone,
  everyMs,
}: Pick<Schedule, 'cron' | 'timeZone' | 'everyMs'>): string {
  if (cron !== null) return `${cron} (${timeZone})`
  return everyMs === null ? 'starting' : `every ${everyMs} ms`
}

function timeOf(atMs: number | null): string {
  return atMs === null ? '' : new Date(atMs).toISOString().replace('.000Z', 'Z')
}
