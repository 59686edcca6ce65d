import type { JobCounts, JobState, NodeId } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { type KeptState, mergeCounts, noJobs } from '@nodosum/kernel/internal'
import {
  type CallOptions,
  callChoice,
  callFilter,
  callFlag,
  checkCallOptions,
} from '@nodosum/kernel/options/internal'
import { integer, ownIdOption } from '@nodosum/messaging/internal'
import type { ListedJob } from '../records/job-status.ts'
import { type AskStore, countGroups, countStates, repeatsIn } from './group-counts.ts'
import type { JobCountOptions, JobList, JobListOptions, JobPageOptions, Jobs } from './job-api.ts'
import { applicationOption, queueOptions } from './job-arguments.ts'
import { type Selection, selectionOf, selectionOptions } from './job-scan.ts'
import { type AskKept, type KeptCount, type KeptCountPage, mergeKept } from './kept-requests.ts'
import { receivedJob, type SentJob, type StoredJobPage } from './list-jobs.ts'
import { type AskNewest, mergeNewest, parseCursor, sourceStates } from './newest-requests.ts'
import type { JobQuery } from './query-table.ts'
import type { FoundStore, StoreFinder } from './store-finder.ts'

const pagePayloadBytesMax = 16_777_216

const cursor = /^(\d+):(.+)$/
/** A state, and the cursor within it. */
const stateCursor = /^(waiting|delayed|running|retrying|dead|completed|cancelled):(.*)$/
const countOptions: CallOptions = new Map([
  ['application', applicationOption],
  ['group', callFilter(ownIdOption)],
  ['withKept', callFlag],
])
const states = ['waiting', 'delayed', 'running', 'retrying', 'dead']
const stateOptions: CallOptions = new Map([...queueOptions, ['state', callChoice(...states)]])
const oneState = callChoice(...states, 'completed', 'cancelled')
const listOptions: CallOptions = new Map([
  ...queueOptions,
  [
    'state',
    {
      takes: `${oneState.takes}, or an array of them`,
      accepts: (value) => [value].flat().every((one) => oneState.accepts(one)),
    },
  ],
  ['newestFirst', callFlag],
  ...selectionOptions,
  ['withPayloads', callFlag],
  ['limit', integer(1, 1_000)],
])
const pendingOptions = withCursor((text) => cursor.test(text))
const keptOptions = withCursor((text) => /^\d+\.[!-~]+$/.test(text))
const newestOptions = withCursor((text) => parseCursor(text) !== null)
const severalOptions = withCursor((text) => stateCursor.test(text))

function withCursor(isCursor: (text: string) => boolean): CallOptions {
  const accepts = (value: unknown): boolean => typeof value === 'string' && isCursor(value)
  return new Map([...listOptions, ['after', { takes: 'the `next` of a page', accepts }]])
}

export interface JobListsDependencies {
  readonly codec: PayloadCodec
  readonly timeoutMs: number
  readonly probeTimeoutMs?: number
  readonly withOwnIds?: boolean
  /** If set, a list leaves out the payloads that are larger, or that it cannot read. */
  readonly payloadBytesMax?: number | undefined
  /** If set, a filtered list ends its page after this many queries, however few jobs it has found. */
  readonly scansMax?: number
  /** If set, a list skips the stores that cannot be read, and reports a node of each here. */
  readonly skip?: (node: NodeId, error: unknown) => void
}

/** The stores of a cluster, or the only one of a job client. */
export type ListedStores = Pick<StoreFinder, 'all' | 'ask'>

/** Lists and counts the jobs of several stores. */
export class JobLists {
  readonly #dependencies: JobListsDependencies
  readonly #stores: ListedStores
  /** Where a page ends early. */
  readonly #bounds: Readonly<Record<'scansMax' | 'bytesMax', number>>

  constructor(dependencies: JobListsDependencies, stores: ListedStores) {
    this.#dependencies = dependencies
    this.#stores = stores
    this.#bounds = { scansMax: dependencies.scansMax ?? Infinity, bytesMax: pagePayloadBytesMax }
  }

  async count(filter: JobCountOptions = {}): Promise<readonly JobCounts[]> {
    checkCallOptions('jobs.count(filter)', filter, countOptions)
    const { application, group, withKept } = filter
    const seen = new Set<string>()
    const scan = { application, selection: selectionOf(filter) }
    const counts =
      group === undefined ? [] : [...(await countStates(await this.#counters(), scan, seen))]
    if (group !== undefined && !withKept) return counts
    const kept: KeptCount[] = []
    const countIn = async (store: FoundStore): Promise<void> => {
      const part = withKept ? await this.#countKept(store, filter, seen) : null
      kept.push(...(part?.kept ?? []))
      if (group !== undefined) return
      const stored = part?.stored ?? (await this.#ask(store, { verb: 'count' }))
      counts.push(...((stored ?? []) as JobCounts[]))
    }
    await Promise.all((await this.#stores.all()).map(countIn))
    const all = mergeCounts([
      ...counts,
      ...kept.flatMap((one) => (one.count > 0 ? noJobs(one.application) : [])),
    ]).filter((one) => one.application === (application ?? one.application))
    if (!withKept) return all
    return all.map((stored) => {
      const sums = { ...stored, completed: 0, cancelled: 0 }
      for (const one of kept) if (one.application === sums.application) sums[one.state] += one.count
      return sums
    })
  }

  /** @param seen the jobs of the group that have been counted */
  async #countKept(
    store: FoundStore,
    { application, group }: JobCountOptions,
    seen: Set<string>,
  ): Promise<Pick<KeptCountPage, 'kept' | 'stored'>> {
    const query = { verb: 'countKept', application, group: group?.toWellFormed() } as const
    const kept: KeptCount[] = []
    for (let before = '~'; ;) {
      const page = (await this.#ask(store, { ...query, before })) as KeptCountPage | null
      if (page === null) return { kept }
      for (const [index, one] of page.kept.entries())
        kept.push({ ...one, count: one.count - repeatsIn(seen, page.ids?.[index]) })
      if (page.last === null) return { ...page, kept }
      before = page.last
    }
  }

  async countGroups(
    filter: Parameters<Jobs['countGroups']>[0] = {},
  ): ReturnType<Jobs['countGroups']> {
    checkCallOptions('jobs.countGroups(filter)', filter, stateOptions)
    return await countGroups(await this.#counters(), filter)
  }

  async list(page: JobPageOptions = {}): Promise<JobList> {
    if (page?.newestFirst === true) return await this.#listNewest(page)
    if (Array.isArray(page?.state)) return await this.#listSeveral(page)
    if (page?.state === 'completed' || page?.state === 'cancelled')
      return await this.#listKept(page, page.state)
    checkCallOptions('jobs.list(page)', page, pendingOptions)
    const {
      application,
      method,
      state,
      withPayloads,
      limit = 100,
    } = page as JobListOptions<JobState>
    const { probeTimeoutMs, payloadBytesMax } = this.#dependencies
    const selection = givenSelection(page)
    const request = { application, method, state, selection, withPayloads, payloadBytesMax }
    const isFiltered = method !== undefined || selection !== undefined
    let { scansMax: scansLeft, bytesMax: bytesLeft } = this.#bounds
    const [, position, first = ''] = cursor.exec(page.after ?? '') ?? []
    const jobs: ListedJob[] = []
    // While a job is handed off, two stores have it.
    const seen = new Set<string>()
    let restriction: { isRestricted?: true } = {}
    const stores = await this.#stores.all(probeTimeoutMs)
    for (const store of stores.filter(({ id }) => id >= first)) {
      for (let after: number | null = store.id === first ? Number(position) : 0; after !== null;) {
        if (jobs.length === limit || scansLeft === 0 || bytesLeft <= 0)
          return { jobs, next: `${after}:${store.id}`, ...restriction }
        const query = { verb: 'list', ...request, after, limit: limit - jobs.length } as const
        const part = await this.#listPart(store, query)
        if (part === null) break
        if (part.isRestricted) restriction = { isRestricted: true }
        for (const job of part.jobs)
          if (repeatsIn(seen, [job.messageId]) === 0)
            jobs.push(receivedJob(job, this.#dependencies))
        bytesLeft -= part.jobs.reduce((sum, { payload }) => sum + (payload?.bytes.length ?? 0), 0)
        if (isFiltered && part.last !== null) scansLeft -= 1
        after = part.last
      }
    }
    return { jobs, next: null, ...restriction }
  }

  async #listNewest(page: JobPageOptions): Promise<JobList> {
    checkCallOptions('jobs.list(page)', page, newestOptions)
    const { probeTimeoutMs, payloadBytesMax } = this.#dependencies
    const { application, method, withPayloads, limit = 100, after } = page
    const { state = sourceStates.pending } = page
    const filter = { states: [state].flat(), application, method, selection: givenSelection(page) }
    const stores = await this.#stores.all(probeTimeoutMs)
    const { jobs, next, isRestricted } = await mergeNewest(
      new Map(stores.map((store) => [store.id, this.#reader(store)])),
      { verb: 'listNewest', ...filter, limit, withPayloads, payloadBytesMax },
      { after, ...this.#bounds },
    )
    return this.#received(jobs, next, isRestricted)
  }

  /** Lists one state after another, each in its own order. */
  async #listSeveral(page: JobPageOptions): Promise<JobList> {
    checkCallOptions('jobs.list(page)', page, severalOptions)
    const { limit = 100, withPayloads } = page
    const all = [...new Set([page.state].flat())]
    const [, first, within] = stateCursor.exec(page.after ?? '') ?? []
    // A job that moves on between two reads is listed once, in the state that was read last.
    const found = new Map<string, ListedJob>()
    let restriction: { isRestricted?: true } = {}
    const pageOf = (next: string | null): JobList => ({
      jobs: [...found.values()].sort(
        (one, other) => all.indexOf(one.state) - all.indexOf(other.state),
      ),
      next,
      ...restriction,
    })
    for (const state of all.slice(Math.max(0, all.indexOf(first as JobState)))) {
      const bytes = withPayloads
        ? [...found.values()].reduce((sum, job) => sum + job.payloadBytes, 0)
        : 0
      if (found.size === limit || bytes >= pagePayloadBytesMax) return pageOf(`${state}:`)
      let after = (state === first && within) || undefined
      for (let isShort = true; isShort;) {
        const wanted = limit - found.size
        const part = await this.list({ ...page, state, after, limit: wanted })
        for (const job of part.jobs) {
          found.delete(job.messageId)
          found.set(job.messageId, job)
        }
        if (part.isRestricted) restriction = { isRestricted: true }
        if (part.next === null) break
        // Repeated jobs have left room on the page.
        isShort = part.jobs.length === wanted && found.size < limit
        if (!isShort) return pageOf(`${state}:${part.next}`)
        after = part.next
      }
    }
    if (page.after === undefined && all.length > 1 && found.size < limit) {
      // A job may have moved to a state that had been read already. The list by time misses none.
      const { jobs } = await this.#listNewest({ ...page, newestFirst: true })
      for (const job of jobs.toReversed())
        if (!found.has(job.messageId) && found.size < limit) found.set(job.messageId, job)
    }
    return pageOf(null)
  }

  async #listKept(page: JobPageOptions, state: KeptState): Promise<JobList> {
    checkCallOptions('jobs.list(page)', page, keptOptions)
    const { application, method, withPayloads, limit = 100, after: before } = page
    const { probeTimeoutMs, payloadBytesMax = Number.MAX_SAFE_INTEGER } = this.#dependencies
    const stores = (await this.#stores.all(probeTimeoutMs)).map((store) => this.#reader(store))
    const scan = { application, method, state, before, selection: selectionOf(page) }
    const { jobs, last, isRestricted } = await mergeKept(
      stores,
      { verb: 'listKept', ...scan, limit, payloadBytesMax: withPayloads ? payloadBytesMax : -1 },
      this.#bounds,
    )
    return this.#received(jobs, last, isRestricted)
  }

  #received(
    sent: readonly SentJob<ListedJob['state']>[],
    next: string | null,
    isRestricted: boolean,
  ): JobList {
    const jobs = sent.map((job) => receivedJob(job, this.#dependencies))
    return { jobs, next, ...(isRestricted && { isRestricted }) }
  }

  /** A store that has been skipped is not asked again. */
  #reader(store: FoundStore): AskKept & AskNewest {
    let part: unknown = {}
    return async (request: JobQuery) => (part &&= await this.#listPart(store, request))
  }

  async #listPart(store: FoundStore, request: JobQuery): Promise<StoredJobPage | null> {
    const { skip } = this.#dependencies
    try {
      return (await this.#ask(store, request)) as StoredJobPage | null
    } catch (error) {
      if (skip === undefined) throw error
      skip(store.nodes[0], error)
      return null
    }
  }

  async #counters(): Promise<AskStore[]> {
    const stores = await this.#stores.all()
    return stores.map((store) => (request) => this.#ask(store, request))
  }

  #ask(store: FoundStore, query: JobQuery): Promise<unknown> {
    return this.#stores.ask(store, query, this.#dependencies.timeoutMs)
  }
}

function givenSelection(page: JobPageOptions): Selection | undefined {
  const selection = selectionOf(page)
  return Object.values(selection).some((value) => value !== undefined) ? selection : undefined
}
