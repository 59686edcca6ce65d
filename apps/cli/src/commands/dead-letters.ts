import { createWriteStream } from 'node:fs'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { LetterCount, LetterPage, OpenedLetter } from '@nodosum/admin/internal'
import type { Command } from 'commander'
import type { AdminClient } from '../admin-client.ts'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { Failure } from '../failure.ts'
import {
  ago,
  bytes,
  integerIn,
  methodName,
  numberIn,
  parseDuration,
  shortError,
} from '../format.ts'
import { invocation } from '../invocation.ts'
import { rejectEmptyFilters } from '../job-filters.ts'
import { fetchProcesses, nodeTable } from '../node-names.ts'
import {
  formatJson,
  joinLines,
  paint,
  printNotice,
  show,
  stackLines,
  toTerminal,
  write,
} from '../output.ts'
import { emptyText, reportRestricted, reportSkipped, type Skipped } from '../skipped-nodes.ts'
import { suggestApplication } from '../unknown-names.ts'

const path = '/api/v1/dead-letters'

/** The timeout is long because a node may have to scan its whole store. */
const timeoutMs = 60_000

type Letter = LetterPage['letters'][number]

interface FilterFlags extends AdminFlags {
  readonly application?: string
  readonly method?: string
  readonly reason?: string
  readonly olderThan?: number
}

interface ChangeFlags extends FilterFlags {
  readonly all?: boolean
  readonly dryRun?: boolean
  readonly rate?: number
  readonly force?: boolean
}

export function deadLetters(program: Command): void {
  const group = program
    .command('dead-letters')
    .description('Inspect, replay and delete jobs that failed or expired.')
  rejectEmptyFilters(group)
  filterCommand(group, {
    usage: 'list',
    description: 'List the dead letters of all nodes, oldest first per store (default).',
    example: 'dead-letters list --application shop --older-than 2h',
    isDefault: true,
  })
    .option('-n, --limit <count>', 'maximum number to list', integerIn(1), 20)
    .action(list)
  adminCommand(group, {
    usage: 'show <id>',
    description:
      'Show a dead letter and all its failures. Showing the payload requires the payloads scope.',
    example: 'dead-letters show 3f2a9c.17',
  }).action(showOne)
  mutatingCommand(group, {
    usage: 'replay [id]',
    description:
      'Requeue dead letters for delivery. A node continues the replay after the command exits; with the database alone, the command waits.',
    example: 'dead-letters replay --application shop --dry-run',
  })
    .option('--rate <count>', 'jobs per second, per node', numberIn(1, 100_000), 100)
    .option(
      '--force',
      'replay the job with this id even if it ran a step after isLastAttempt was true',
    )
    .action((id: string | undefined, flags: ChangeFlags) =>
      change(id, flags, { verb: 'replay', done: 'replayed' }),
    )
  mutatingCommand(group, {
    usage: 'purge [id]',
    description: 'Permanently delete dead letters.',
    example: 'dead-letters purge --older-than 7d',
  })
    .option('--yes', 'accepted as by the other commands that delete, but not required')
    .action((id: string | undefined, flags: ChangeFlags) =>
      change(id, flags, { verb: 'purge', done: 'deleted' }),
    )
  filterCommand(group, {
    usage: 'export',
    description: 'Export dead letters with their payloads, one JSON object per line.',
    example: 'dead-letters export --output letters.ndjson',
  })
    .option('--output <file>', 'the output file, readable only by you (default: stdout)')
    .action(exportAll)
}

type CommandSpec = Parameters<typeof adminCommand>[1]

function filterCommand(group: Command, spec: CommandSpec): Command {
  return adminCommand(group, spec)
    .option('--application <name>', 'only jobs for this application')
    .option('--method <name>', 'only jobs for this contract method')
    .option('--reason <code>', 'only jobs with this error code, such as ERR_NODOSUM_EXPIRED')
    .option(
      '--older-than <time>',
      'only dead letters older than this, such as 30min, 2h or 7d',
      parseDuration,
    )
}

function mutatingCommand(group: Command, spec: CommandSpec): Command {
  return filterCommand(group, spec)
    .option('--all', 'select all dead letters')
    .option('--dry-run', 'only count the matching jobs')
}

function queryOf(flags: FilterFlags): Record<string, string | number> {
  const { application, method, reason, olderThan } = flags
  const beforeMs = olderThan === undefined ? undefined : Date.now() - olderThan
  const given = Object.entries({ application, method, reason, beforeMs })
  return Object.fromEntries(given.filter((entry) => entry[1] !== undefined)) as Record<
    string,
    string | number
  >
}

async function list(flags: FilterFlags & { readonly limit: number }): Promise<void> {
  const client = await createClient(flags)
  const { limit } = flags
  const letters: Letter[] = []
  let next: string | null = null
  let silent: Skipped = {}
  let isRestricted: true | undefined
  for await (const page of pages(client, flags, limit)) {
    letters.push(...page.letters)
    next = page.next
    isRestricted ??= page.isRestricted
    silent = { ...silent, ...page.silent }
    if (letters.length >= limit) break
  }
  const nodes = await fetchProcesses(
    client,
    letters.map(({ node }) => node),
  )
  show(flags, { letters, next, silent, isRestricted }, () =>
    letters.length === 0
      ? emptyText('No dead letters.', silent)
      : nodeTable(head, letters.map(rowOf), nodes),
  )
  if (letters.length === 0) await suggestApplication(flags)
  reportRestricted(isRestricted, 'dead letters')
  if (next !== null) printNotice('There may be more; raise --limit to see them')
  reportSkipped(silent)
}

const head = ['FAILED', 'NODE', 'ID', 'TARGET', 'ATTEMPTS', 'ERROR']

function rowOf({
  diedMs,
  node,
  messageId,
  attempts,
  reason,
  failures,
  ...letter
}: Letter): string[] {
  const error = shortError(failures.at(-1)?.message ?? reason)
  return [`${ago(diedMs)} ago`, node, messageId, methodName(letter), String(attempts), error]
}

async function showOne(messageId: string, flags: AdminFlags): Promise<void> {
  const client = await createClient(flags)
  const page = await client.get<LetterPage>(path, { query: { messageId }, timeoutMs })
  const [letter] = page.letters
  if (letter === undefined) {
    reportSkipped(page.silent)
    const where =
      Object.keys(page.silent).length === 0 ? 'on any node' : 'in the stores that could be read'
    throw new Failure('failed', `Dead letter ${messageId} was not found ${where}`)
  }
  const opened = await fetchWithPayload(client, messageId)
  const whole = typeof opened === 'string' ? letter : { ...opened, failures: letter.failures }
  show(flags, whole, () => describe(letter))
  if (typeof opened === 'string') printNotice(`Payload not shown: ${opened}`)
  else if (flags.json !== true) write(formatJson(opened.payload))
}

/** Fetches a dead letter with its payload. On failure, returns the error message. */
async function fetchWithPayload(client: AdminClient, id: string): Promise<OpenedLetter | string> {
  try {
    return await client.get<OpenedLetter>(`${path}/${encodeURIComponent(id)}/payload`, {
      timeoutMs,
    })
  } catch (error) {
    if (error instanceof Failure) return error.message
    throw error
  }
}

function describe(letter: Letter): string {
  const { messageId, node, to, reason, acceptedMs, diedMs, failures, payloadBytes } = letter
  const headers = Object.entries(letter.headers).map(([name, value]) => `${name}: ${value}`)
  const facts = [
    ['id', messageId],
    ['target', `${methodName(letter)} on ${targetOf(to)}`],
    ['from', node],
    ['accepted', timeOf(acceptedMs)],
    ['failed', `${timeOf(diedMs)}, ${reason}`],
    ['headers', headers.join(', ')],
    ['payload', bytes(payloadBytes)],
  ].filter(([, value]) => value !== '')
  const lines = facts.map(([name = '', value = '']) => `${paint('dim', name.padEnd(10))}${value}`)
  const errors = failures.flatMap(({ atMs, message, stack }) => [
    `  ${paint('dim', timeOf(atMs))}  ${message}`,
    ...stackLines(stack),
  ])
  return joinLines([...lines, ...errors])
}

/** Formats a target. Unknown kinds, such as those of other versions, are shown as JSON. */
function targetOf(to: unknown): string {
  if (typeof to === 'string') return to
  const { kind, key } = to as { readonly kind?: unknown; readonly key?: unknown }
  if (kind !== 'any') return JSON.stringify(to)
  return typeof key === 'string' ? `the owner of ${key}` : 'any node'
}

function timeOf(atMs: number): string {
  return new Date(atMs).toISOString().replace('T', ' ').slice(0, 19)
}

async function change(
  messageId: string | undefined,
  flags: ChangeFlags,
  { verb, done }: { readonly verb: 'replay' | 'purge'; readonly done: string },
): Promise<void> {
  const query = { ...queryOf(flags), ...(messageId === undefined ? {} : { messageId }) }
  const dryRun = flags.dryRun === true
  const isAll = Object.keys(query).length === 0
  if (isAll && flags.all !== true && !dryRun) {
    throw new Failure(
      'usage',
      'Select jobs by id, with a filter such as --application or --older-than, or with --all',
    )
  }
  if (flags.force === true && messageId === undefined)
    throw new Failure('usage', '--force applies to one job, so pass its id')
  const client = await createClient(flags)
  // Only the replay route supports a dry run, so `purge --dry-run` also uses it to count matches.
  const perSecond = flags.rate === undefined ? {} : { perSecond: flags.rate }
  const force = flags.force === true ? { force: true } : {}
  const body = { ...query, ...force, ...(dryRun ? { dryRun } : perSecond) }
  const to = `${path}/${dryRun ? 'replay' : verb}`
  const { skipped, ...answer } = await (isAll && verb === 'purge' && !dryRun
    ? purgeAll(client)
    : client.post<LetterCount>(to, { body, timeoutMs }))
  // A purge also deletes the jobs that a replay skips.
  const counted: LetterCount =
    verb === 'purge'
      ? { ...answer, count: answer.count + (skipped?.count ?? 0) }
      : { ...answer, skipped }
  show(flags, counted, ({ count, nodes }) => {
    const where = Object.entries(nodes).map(([node, share]) => `${share} on ${node}`)
    const words = `${count} ${count === 1 ? 'job' : 'jobs'} ${dryRun ? 'would be ' : ''}${done}`
    const text = where.length > 1 ? `${words}: ${where.join(', ')}` : words
    return text + incompleteNote(counted.silent)
  })
  if (counted.skipped) printNotice(`Skipped ${counted.skipped.count}. ${counted.skipped.reason}`)
  else if (counted.count === 0) await suggestApplication(flags)
  reportRestricted(counted.isRestricted, 'dead letters')
  reportSkipped(counted.silent)
}

async function purgeAll(client: AdminClient): Promise<LetterCount> {
  const purge = (body: object) => client.post<LetterCount>(`${path}/purge`, { body, timeoutMs })
  try {
    return await purge({ all: true })
  } catch (error) {
    if (!(error instanceof Failure) || error.code !== 'ERR_NODOSUM_PAYLOAD_INVALID') throw error
    // A node of the release 669b96c8 does not know `all`, and takes an empty filter for it.
    return await purge({})
  }
}

async function exportAll(flags: FilterFlags & { readonly output?: string }): Promise<void> {
  const client = await createClient(flags)
  let count = 0
  let skipped: Skipped = {}
  let isRestricted: true | undefined
  const lineOf = async ({ messageId }: LetterPage['letters'][number]): Promise<string> => {
    const one = `${path}/${encodeURIComponent(messageId)}/payload`
    return `${toTerminal(JSON.stringify(await client.get<OpenedLetter>(one, { timeoutMs })))}\n`
  }
  const lines = async function* (): AsyncGenerator<string> {
    for await (const page of pages(client, flags, Number.POSITIVE_INFINITY)) {
      yield* Readable.from(page.letters).map(lineOf, { concurrency: exportedAtOnce })
      count += page.letters.length
      skipped = { ...skipped, ...page.silent }
      isRestricted ??= page.isRestricted
    }
  }
  const { output } = flags
  if (output === undefined)
    await pipeline(Readable.from(lines()), invocation().stdout, { end: false })
  else await pipeline(Readable.from(lines()), createWriteStream(output, { mode: 0o600 }))
  const where = output === undefined ? '' : ` to ${output}`
  printNotice(`Exported ${count} dead letters${where}${incompleteNote(skipped)}`)
  if (count === 0) await suggestApplication(flags)
  reportRestricted(isRestricted, 'dead letters')
  reportSkipped(skipped)
}

const pageMax = 100
/** Each payload takes a request of its own. */
const exportedAtOnce = 8

async function* pages(
  client: AdminClient,
  flags: FilterFlags,
  count: number,
): AsyncGenerator<LetterPage> {
  const filter = queryOf(flags)
  let left = count
  let after: string | undefined
  while (left > 0) {
    const query = { ...filter, after, limit: Math.min(left, pageMax) }
    const page = await client.get<LetterPage>(path, { query, timeoutMs })
    yield page
    if (page.next === null) return
    after = page.next
    left -= page.letters.length
  }
}

function incompleteNote(skipped: Skipped): string {
  return Object.keys(skipped).length === 0 ? '' : ', but some stores were skipped'
}
