/** Lists and purges kept jobs: how a store's node answers with one page, and how the caller merges the pages. */
import { type JobCounts, type JobRecord, type KeptLists, NodosumError } from '@nodosum/kernel'
import type { JobLabels, KeptState } from '@nodosum/kernel/internal'
import { withoutStack } from '../engine/retry-policy.ts'
import { isGeneratedId, recordIdsOf } from '../records/job-ids.ts'
import type { EncodedStatus, ListedJob } from '../records/job-status.ts'
import { bytesOf } from '../records/job-values.ts'
import {
  enlistOutcomes,
  messageIdIn,
  missingKeyOf,
  openedValue,
  positionOf,
  siblingsOf,
  tagsOf,
  unlistedOutcomes,
} from '../records/kept-job.ts'
import { inTurn } from '../store/any-store.ts'
import { type Approval, authorizeJob, denialOf } from './job-access.ts'
import { isSelected, type Selection } from './job-scan.ts'
import { replyLimit, replyMax, type SentJob } from './list-jobs.ts'
import type { QueryContext } from './query-context.ts'
import { readOutcomes } from './result-reads.ts'

const queueNames = ['state', 'application', 'method'] as const
const purgePageSize = 250
/** The ids of this many jobs fit in one reply. */
const countPageSize = 1_000
/** A request must not time out, so it leaves a larger backlog to the cleaner. */
const enlistedMax = 10_000

type Queue = Record<'list' | (typeof queueNames)[number], string>

export interface KeptScan {
  readonly application: string | undefined
  readonly method: string | undefined
  readonly state: KeptState | undefined
  readonly selection: Selection
  /** The `last` of the previous page. */
  readonly before: string | undefined
}

export interface KeptListRequest extends KeptScan {
  readonly verb: 'listKept'
  readonly limit: number
  /** The payloads up to this size are included. */
  readonly payloadBytesMax: number
}

export interface PurgeRequest extends KeptScan {
  readonly verb: 'purge'
  readonly dryRun: boolean
}

export interface KeptCountRequest {
  readonly application: string | undefined
  readonly group: string | undefined
  /** `~`, or the `last` of the previous page. */
  readonly before: string
}

export interface KeptCount {
  readonly application: string
  readonly state: KeptState
  readonly count: number
}

export interface KeptCountPage {
  readonly kept: readonly KeptCount[]
  /** Without a group: the other jobs of the store, none of which is in `kept`. */
  readonly stored?: readonly JobCounts[]
  /** With a group: the message ids of each entry of `kept`. */
  readonly ids?: readonly (readonly string[])[]
  readonly last: string | null
}

export type SentKeptJob = SentJob<KeptState> & Pick<ListedJob, 'finishedMs'>

/** `last` is the position of the last entry that was read, or null at the end. */
export interface KeptPage {
  readonly jobs: readonly SentKeptJob[]
  readonly last: string | null
  readonly isRestricted: boolean
}

export interface PurgeAnswer extends Pick<KeptPage, 'last'> {
  readonly count: number
}

interface Found extends Pick<KeptPage, 'last'> {
  readonly entries: readonly JobRecord[]
  /** The entries that still have their outcome. */
  readonly kept: readonly { entry: JobRecord; outcome: JobRecord; labels: JobRecord | undefined }[]
  readonly denied: readonly { readonly application: string; readonly method: string }[]
}

export type AskKept = (request: KeptListRequest) => Promise<unknown>

export async function listKept(request: KeptListRequest, context: QueryContext): Promise<KeptPage> {
  const { positions: _, ...page } = await readKept(request, context)
  return page
}

/** Like `listKept`, but also returns the position of each job. */
export async function readKept(
  request: Omit<KeptListRequest, 'verb'>,
  context: QueryContext,
): Promise<KeptPage & { readonly positions: readonly string[] }> {
  const { lists } = context.store.records
  const found = await readPage(lists, request, replyLimit(request.limit), context)
  const hasPayload = (job: SentKeptJob): boolean => job.payloadBytes <= request.payloadBytesMax
  const jobs: SentKeptJob[] = []
  let [bytes, last] = [0, found.last]
  for (const one of found.kept) {
    const job = sentJob(one, context.self)
    bytes += Buffer.byteLength(JSON.stringify(job)) + (hasPayload(job) ? job.payloadBytes : 0)
    const previous = found.kept[jobs.length - 1]
    if (bytes > replyMax.bytes && previous !== undefined) {
      last = previous.entry.name
      break
    }
    jobs.push(job)
  }
  const ids = jobs.filter(hasPayload).map(({ messageId }) => messageId)
  const payloads = byKey(ids.length === 0 ? [] : await lists.read(ids, ['payload']))
  const withPayload = (job: SentKeptJob): SentKeptJob => {
    const record = payloads.get(`${job.messageId} payload`)
    const text = record && openedValue(record)
    return text ? { ...job, payload: { bytes: bytesOf(text), cbor: text[0] === 'c' } } : job
  }
  const positions = found.kept.map(({ entry }) => entry.name)
  return { jobs: jobs.map(withPayload), positions, last, isRestricted: found.denied.length > 0 }
}

/** Like the counts of other states, these are open to all nodes unless they are those of a group. */
export async function countKept(
  { application, group, before }: KeptCountRequest,
  context: QueryContext,
): Promise<KeptCountPage> {
  const { store, nowMs } = context
  const { lists } = store.records
  await enlistFirst(lists)
  if (group === undefined) {
    const counts = await inTurn(store, 'read', () => store.queues.countWithKept(nowMs, 'all '))
    const kept = counts.kept.map(([list, count]) => countOf(queueOf(list), count))
    return { stored: counts.stored, kept, last: null }
  }
  const queues = await queuesOf(store, tagsOf({ group }), { application })
  const names = queues.map(({ list }) => list)
  const entries = await lists.entries(names, { from: '', before, limit: countPageSize })
  const current = entries.filter(({ expiresMs }) => expiresMs > nowMs)
  const byList = [...Map.groupBy(current, ({ id }) => id)]
  for (const [list] of byList) authorizeJob(queueOf(list), context)
  return {
    kept: byList.map(([list, { length }]) => countOf(queueOf(list), length)),
    ids: byList.map(([, found]) => found.map(messageIdIn)),
    last: entries[countPageSize - 1]?.name ?? null,
  }
}

function countOf({ application, state }: Queue, count: number): KeptCount {
  return { application, state: state as KeptState, count }
}

/** It decrypts nothing, so it also deletes the listed jobs whose key is lost. */
export async function purgeKept(
  request: PurgeRequest,
  context: QueryContext,
  approval: Approval,
): Promise<PurgeAnswer> {
  const { lists } = context.store.records
  const { entries, kept, denied, last } = await readPage(lists, request, purgePageSize, context)
  for (const queue of denied) authorizeJob(queue, context)
  let count = kept.length
  if (request.dryRun) return { count, last }
  if (count > 0) {
    const { application, method, state } = request
    const what = JSON.stringify({ application, method, state, count })
    approval.authorize(`purge ${what}`)
    await approval.audit(what)
    const ids = kept.flatMap(({ outcome }) => recordIdsOf(outcome.id))
    count = await lists.remove(entries.flatMap(siblingsOf), ids)
  }
  if (last === null) await assertNoneSkipped(lists, request, context.nowMs)
  return { count, last }
}

/** Fails if the scan may match a job that is in no list, because its key is missing or its cluster is unknown. */
async function assertNoneSkipped(lists: KeptLists, scan: KeptScan, nowMs: number): Promise<void> {
  const { selection } = scan
  // Those jobs have no labels.
  if ((selection.group ?? selection.scheduleId) !== undefined) return
  const matches = ({ value }: JobRecord): boolean => {
    const job = JSON.parse(value) as ListedJob
    return isInQueue(job, scan) && isSelected(job, selection)
  }
  const skipped = 'the listed jobs are purged, but not those that an earlier release has kept'
  let count = 0
  for await (const found of unlistedOutcomes(lists)) {
    count += found.length
    const outcomes = found.filter(({ expiresMs }) => expiresMs > nowMs)
    const keyId = outcomes.map(missingKeyOf).find((id) => id !== undefined)
    if (keyId !== undefined) {
      const message = `${skipped} with the key ${keyId}; add it to payloadKeys, or wait until their keepMs has passed`
      throw new NodosumError('ERR_NODOSUM_PAYLOAD_KEY_MISSING', message)
    }
    if ((count > enlistedMax || outcomes.some(matches)) && (await lists.hasOtherClusters())) {
      const message = `${skipped}, which may belong to another cluster in these tables; purge again when their keepMs has passed, or an hour after that cluster has stopped`
      throw new NodosumError('ERR_NODOSUM_VERSION_INCOMPATIBLE', message)
    }
  }
}

function isInQueue(
  job: Record<(typeof queueNames)[number], unknown>,
  scan: Partial<KeptScan>,
): boolean {
  return queueNames.every((name) => (scan[name] ?? job[name]) === job[name])
}

async function enlistFirst(lists: KeptLists): Promise<void> {
  if (await enlistOutcomes(lists, (count) => count < enlistedMax)) return
  const message =
    'the jobs that an earlier release has kept are still being indexed; try again in a minute'
  throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
}

/** Finds the lists of the first tag that the scan selects, including those of the jobs that are being cancelled. */
async function queuesOf(
  store: QueryContext['store'],
  [tag]: readonly string[],
  scan: Partial<KeptScan>,
): Promise<Queue[]> {
  const names = await inTurn(store, 'read', () => store.records.lists.names(`${tag} `))
  return names.map(queueOf).filter((queue) => isInQueue(queue, scan))
}

function queueOf(list: string): Queue {
  const [, state = '', application = '', method = ''] = list.split(' ')
  return { list, state, application, method }
}

async function readPage(
  lists: KeptLists,
  scan: KeptScan,
  limit: number,
  context: QueryContext,
): Promise<Found> {
  if (scan.before === undefined) await enlistFirst(lists)
  const { tags, ...range } = await rangeOf(lists, scan)
  const queues = await queuesOf(context.store, tags, scan)
  const denied = queues.filter((queue) => denialOf(queue, context) !== null)
  const allowed = queues.flatMap((queue) => (denied.includes(queue) ? [] : queue.list))
  const read = await lists.entries(allowed, { ...range, limit })
  const entries = read.filter(({ value }) => tags.every((tag) => value.split(' ').includes(tag)))
  const records = byKey(await readOutcomes(entries.map(messageIdIn), context))
  const kept = entries.flatMap((entry) => {
    const outcome = records.get(`${messageIdIn(entry)} outcome`)
    // A job that has finished twice has entries for both times, but only one outcome.
    if (outcome?.expiresMs !== entry.expiresMs || entry.expiresMs <= context.nowMs) return []
    return { entry, outcome, labels: records.get(`${outcome.id} labels`) }
  })
  return { entries, kept, denied, last: read[limit - 1]?.name ?? null }
}

async function rangeOf(
  lists: KeptLists,
  { selection, before = '~' }: KeptScan,
): Promise<{ tags: string[]; from: string; before: string }> {
  const { id = '', sinceMs = 0, untilMs = Number.POSITIVE_INFINITY } = selection
  const [starts, ends] = [[positionOf(sinceMs)], [positionOf(untilMs), before]]
  // A job without an own id goes by its message id, which has no list.
  const [outcome] = isGeneratedId(id) ? await lists.read([id], ['outcome']) : []
  if (outcome !== undefined) {
    const position = positionOf((JSON.parse(openedValue(outcome)) as EncodedStatus).finishedMs, id)
    starts.push(position)
    ends.push(`${position} `)
  }
  const tags = tagsOf(outcome === undefined ? selection : { ...selection, id: undefined })
  return { tags, from: String(starts.sort().at(-1)), before: String(ends.sort()[0]) }
}

function byKey(records: readonly JobRecord[]): Map<string, JobRecord> {
  return new Map(records.map((one) => [`${one.id} ${one.name}`, one]))
}

function sentJob({ outcome, labels }: Found['kept'][number], node: string): SentKeptJob {
  const status = JSON.parse(openedValue(outcome)) as EncodedStatus & { state: KeptState }
  const { id, result: _result, progress: _progress, progressOrder: _order, ...job } = status
  return {
    ...job,
    ...(labels && (JSON.parse(openedValue(labels)) as JobLabels)),
    ...(id !== job.messageId && { ownId: id }),
    node,
    failures: job.failures.slice(-1).map(withoutStack),
  }
}

/** Merges by time. One position serves as the cursor of all stores. */
export async function mergeKept(
  stores: readonly AskKept[],
  request: KeptListRequest,
  { scansMax, bytesMax }: Readonly<Record<'scansMax' | 'bytesMax', number>>,
): Promise<KeptPage> {
  const at = (job: SentKeptJob): string => positionOf(job.finishedMs, job.messageId)
  const jobs: SentKeptJob[] = []
  let [before, isRestricted, bytes] = [request.before, false, 0]
  for (let scans = 1; ; scans++) {
    const answers = await Promise.all(stores.map((ask) => ask({ ...request, before })))
    const pages = answers.filter((page) => page !== null) as KeptPage[]
    isRestricted ||= pages.some((page) => page.isRestricted)
    // Below this position, one of the stores has not been read yet.
    const last =
      pages
        .flatMap((page) => page.last ?? [])
        .sort()
        .at(-1) ?? null
    const found = pages.flatMap((page) => page.jobs).filter((job) => at(job) >= (last ?? ''))
    jobs.push(...found.sort((one, other) => (at(one) < at(other) ? 1 : -1)))
    if (jobs.length > request.limit) {
      jobs.length = request.limit
      return { jobs, isRestricted, last: at(jobs.at(-1) as SentKeptJob) }
    }
    bytes += found.reduce((sum, { payload }) => sum + (payload?.bytes.length ?? 0), 0)
    if (last === null || jobs.length === request.limit || scans >= scansMax || bytes >= bytesMax)
      return { jobs, isRestricted, last }
    before = last
  }
}
