/** Counts jobs by their group. A group may be encrypted, so the store's node counts, one page per request. */
import type { JobCounts, JobState } from '@nodosum/kernel'
import { mergeCounts, noJobs } from '@nodosum/kernel/internal'
import { authorizeJob, denialOf } from './job-access.ts'
import type { Jobs } from './job-api.ts'
import { hintOf, isMatch, listedJob, readRows, type Scan, scanPageSize } from './job-scan.ts'
import type { QueryContext } from './query-context.ts'

export interface CountRequest extends Scan {
  readonly verb: 'countStates' | 'countGroups'
}

/** Has `counts` or `groups`, as the verb asks. `last` is the position to continue after, or null at the end. */
interface CountPage {
  readonly counts?: readonly JobCounts[]
  readonly groups?: readonly (readonly [group: string | null, count: number])[]
  /** The message ids behind `counts`, or behind each entry of `groups`. */
  readonly idsByState?: readonly (readonly [application: string, state: JobState, ids: string[]])[]
  readonly idsByGroup?: readonly (readonly string[])[]
  readonly isPartial?: boolean
  readonly last: number | null
}

export type AskStore = (request: CountRequest) => Promise<unknown>

const groupsMax = 100
/** For each store and state. It bounds the time of `countGroups`, and its table of groups. */
const pagesMax = 100_000 / scanPageSize

/** The ids of such a page fit into a reply. */
const tallyPageSize = 2_000

/** Has the database count, so that each distinct envelope is read once. Returns null if the store cannot. */
async function tallyPage(request: CountRequest, context: QueryContext): Promise<CountPage | null> {
  const { application, method, state, selection = {}, after } = request
  const { group } = hintOf(selection)
  if (group === undefined || method !== undefined) return null
  const filter = { nowMs: context.nowMs, group, application, state }
  const tallies = await context.store.tallyGroup(filter, { after, limit: tallyPageSize })
  if (tallies === null) return null
  const matches = tallies.filter((one) => {
    const call = context.parseEnvelope(one.envelope)
    if (call?.group !== group) return false
    authorizeJob({ application: one.application, method: call.method ?? null }, context)
    return true
  })
  const isFull = tallies.reduce((sum, { ids }) => sum + ids.length, 0) === tallyPageSize
  const last = isFull ? Math.max(...tallies.map(({ lastPosition }) => lastPosition)) : null
  return { ...stateCounts(matches), last }
}

function stateCounts(
  tallies: readonly {
    readonly application: string
    readonly state: JobState
    readonly ids: readonly string[]
    readonly firstRunAtMs: number | null
  }[],
): Required<Pick<CountPage, 'counts' | 'idsByState'>> {
  const parts = Map.groupBy(tallies, ({ application, state }) => `${state} ${application}`)
  const idsByState: [string, JobState, string[]][] = []
  const counts = [...parts.values()].map((part) => {
    const { application, state } = part[0] as (typeof part)[number]
    const ids = part.flatMap((one) => one.ids)
    idsByState.push([application, state, ids])
    const times = state === 'waiting' ? part.flatMap((one) => one.firstRunAtMs ?? []) : []
    const oldestDueMs = times.length > 0 ? Math.min(...times) : null
    return { ...noJobs(application), [state]: ids.length, oldestDueMs }
  })
  return { counts: mergeCounts(counts), idsByState }
}

export async function countPage(request: CountRequest, context: QueryContext): Promise<CountPage> {
  const tallied = request.verb === 'countStates' ? await tallyPage(request, context) : null
  if (tallied !== null) return tallied
  const rows = await readRows(request, context)
  const last = rows[scanPageSize - 1]?.position ?? null
  const readable = request.verb === 'countStates' ? rows : rows.filter((row) => row.envelope !== '')
  const jobs = readable
    .filter((row) => isMatch(row, request, context))
    .map((row) => listedJob(row, context))
  if (request.verb === 'countStates') {
    for (const job of jobs) authorizeJob(job, context)
    const tallies = jobs.map(({ application, state, messageId, runAtMs }) => ({
      application,
      state,
      ids: [messageId],
      firstRunAtMs: runAtMs,
    }))
    return { ...stateCounts(tallies), last }
  }
  const permitted = jobs.filter((job) => denialOf(job, context) === null)
  const groups = Map.groupBy(permitted, ({ group }) => group ?? null)
  return {
    groups: [...groups].map(([group, { length }]) => [group, length]),
    idsByGroup: [...groups.values()].map((all) => all.map(({ messageId }) => messageId)),
    isPartial: readable.length < rows.length || permitted.length < jobs.length,
    last,
  }
}

/** Adds ids to those that a count has seen, and returns how many of them it had already. */
export function repeatsIn(seen: Set<string>, ids: readonly string[] = []): number {
  const { size } = seen
  for (const id of ids) seen.add(id)
  return ids.length - (seen.size - size)
}

/** Reads in the order in which jobs move, so that it misses none. A job counts where it is seen first. */
export async function countStates(
  stores: readonly AskStore[],
  scan: Pick<Scan, 'application' | 'selection'>,
  seen: Set<string>,
): ReturnType<Jobs['count']> {
  let sums: readonly JobCounts[] = []
  for (const ask of stores)
    for (const state of [undefined, 'dead'] as const)
      for await (const page of pages(ask, { verb: 'countStates', ...scan, state })) {
        const repeats = (page.idsByState ?? []).map(([application, one, ids]) => ({
          ...noJobs(application),
          [one]: 0 - repeatsIn(seen, ids),
        }))
        sums = mergeCounts([...sums, ...(page.counts ?? []), ...repeats])
      }
  return sums
}

export async function countGroups(
  stores: readonly AskStore[],
  scan: Pick<Scan, 'application' | 'method' | 'state'>,
): ReturnType<Jobs['countGroups']> {
  const states = scan.state === undefined ? (['retrying', 'dead'] as const) : [scan.state]
  const sums = new Map<string | null, number>()
  const seen = new Set<string>()
  let isPartial = false
  for (const ask of stores)
    for (const state of states)
      for await (const page of pages(ask, { verb: 'countGroups', ...scan, state }, pagesMax)) {
        for (const [index, [group, count]] of (page.groups ?? []).entries())
          sums.set(
            group,
            (sums.get(group) ?? 0) + count - repeatsIn(seen, page.idsByGroup?.[index]),
          )
        isPartial ||= page.isPartial === true
      }
  const groups = [...sums]
    .map(([group, count]) => ({ group, count }))
    .sort((one, other) => other.count - one.count)
    .slice(0, groupsMax)
  return isPartial || sums.size > groupsMax ? { groups, isPartial: true } : { groups }
}

async function* pages(
  ask: AskStore,
  request: Omit<CountRequest, 'after'>,
  countMax: number = Number.POSITIVE_INFINITY,
): AsyncGenerator<CountPage> {
  for (let count = 0, after = 0; count < countMax; count++) {
    const page = ((await ask({ ...request, after })) ?? { last: null }) as CountPage
    yield page
    if (page.last === null) return
    after = page.last
  }
  yield { isPartial: true, last: null }
}
