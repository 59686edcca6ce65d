import type { DatabaseClient, JobCounts, JobState, NodeId } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { mergeCounts } from '@nodosum/kernel/internal'
import { type CallOptions, callChoice, callFlag, checkCallOptions } from '@nodosum/kernel/options'
import { integer } from '../job-options.ts'
import { isGeneratedId, ownIdOption } from '../records/job-ids.ts'
import { resultBytesMaxOf } from '../records/job-results.ts'
import type { KeptState, ListedJob } from '../records/job-status.ts'
import { type AskStore, countGroups, countStates } from './group-counts.ts'
import { type AccessContext, isRestricted } from './job-access.ts'
import type { JobList, JobListOptions, Jobs } from './job-api.ts'
import { applicationOption, queueOptions } from './job-arguments.ts'
import type { JobLookupsDependencies } from './job-lookups.ts'
import { selectionOf, selectionOptions } from './job-selection.ts'
import { type AskKept, mergeKept } from './kept-pages.ts'
import { type ListRequest, receivedJob, type StoredJobPage } from './list-jobs.ts'
import { frameOf, kindOf } from './query-frames.ts'
import type { JobQuery } from './query-table.ts'
import { RemoteLookups } from './result-reads.ts'
import { type FoundStore, StoreFinder, type StoreFinderDependencies } from './store-finder.ts'

const firstTimeoutMs = 2_000
const pagePayloadBytesMax = 16_777_216

const cursor = /^(\d+):(.+)$/
const countOptions: CallOptions = new Map([
  ['application', applicationOption],
  ['group', ownIdOption],
])
const states = ['waiting', 'delayed', 'running', 'retrying', 'dead']
const stateOptions: CallOptions = new Map([...queueOptions, ['state', callChoice(...states)]])
const listOptions: CallOptions = new Map([
  ...queueOptions,
  ['state', callChoice(...states, 'completed', 'cancelled')],
  ...selectionOptions,
  ['withPayloads', callFlag],
  ['limit', integer(1, 1_000)],
  [
    'after',
    {
      takes: 'the `next` of a page',
      accepts: (value) => typeof value === 'string' && cursor.test(value),
    },
  ],
])

const keptOptions: CallOptions = new Map([
  ...listOptions,
  [
    'after',
    {
      takes: 'the `next` of a page',
      accepts: (value) => typeof value === 'string' && /^\d+\.[!-~]+$/.test(value),
    },
  ],
])

export interface ClusterJobsDependencies extends StoreFinderDependencies {
  readonly codec: PayloadCodec
  readonly timeoutMs: number
  /** Answers from this node's store. */
  answerHere(request: JobQuery, transaction: DatabaseClient | undefined): Promise<unknown>
  ownAccess?(): AccessContext
  readonly probeTimeoutMs?: number
  readonly withOwnIds?: boolean
  /** If set, a list leaves out the payloads that are larger, or that it cannot read. */
  readonly payloadBytesMax?: number | undefined
  /** If set, a filtered list ends its page after this many queries, however few jobs it has found. */
  readonly scansMax?: number
  /** If set, a list skips the stores that cannot be read, and reports a node of each here. */
  readonly skip?: (node: NodeId, error: unknown) => void
}

/** Sends queries to the stores of the live nodes. */
export class ClusterJobs {
  readonly #dependencies: ClusterJobsDependencies
  readonly #stores: StoreFinder
  #lookups: RemoteLookups | undefined

  constructor(dependencies: ClusterJobsDependencies) {
    this.#dependencies = dependencies
    this.#stores = new StoreFinder(dependencies)
  }

  async count(filter: Parameters<Jobs['count']>[0] = {}): Promise<readonly JobCounts[]> {
    checkCallOptions('jobs.count(filter)', filter, countOptions)
    if (filter.group !== undefined) {
      const scan = { application: filter.application, selection: selectionOf(filter) }
      return await countStates(await this.#counters(), scan)
    }
    const stores = await this.#stores.all()
    const all = await Promise.all(
      stores.map(async (store) => (await this.#ask(store, { verb: 'count' })) ?? []),
    )
    const counts = mergeCounts((all as JobCounts[][]).flat())
    return counts.filter(({ application }) => application === (filter.application ?? application))
  }

  async countGroups(
    filter: Parameters<Jobs['countGroups']>[0] = {},
  ): ReturnType<Jobs['countGroups']> {
    checkCallOptions('jobs.countGroups(filter)', filter, stateOptions)
    return await countGroups(await this.#counters(), filter)
  }

  async list(page: JobListOptions = {}): Promise<JobList> {
    if (page?.state === 'completed' || page?.state === 'cancelled')
      return await this.#listKept(page, page.state)
    checkCallOptions('jobs.list(page)', page, listOptions)
    const { method, limit = 100 } = page
    const { ownAccess, probeTimeoutMs, payloadBytesMax } = this.#dependencies
    const request = listRequest(page as JobListOptions<JobState>, payloadBytesMax)
    const isFiltered = method !== undefined || request.selection !== undefined
    let { scansMax: scansLeft = Number.POSITIVE_INFINITY } = this.#dependencies
    let bytesLeft = pagePayloadBytesMax
    const [, position, first = ''] = cursor.exec(page.after ?? '') ?? []
    const jobs: ListedJob[] = []
    const own = ownAccess?.()
    let restriction: { isRestricted?: true } = {}
    const stores =
      await this.#stores[
        kindOf({ ...request, after: 0, limit }) === 'select' ? 'selecting' : 'all'
      ](probeTimeoutMs)
    for (const store of stores.filter(({ id }) => id >= first)) {
      for (let after: number | null = store.id === first ? Number(position) : 0; after !== null; ) {
        if (jobs.length === limit || scansLeft === 0 || bytesLeft <= 0)
          return { jobs, next: `${after}:${store.id}`, ...restriction }
        const part = await this.#listPart(store, { ...request, after, limit: limit - jobs.length })
        if (part === null) break
        if (part.isRestricted ?? (own && isRestricted(own))) restriction = { isRestricted: true }
        const found = part.jobs.filter((job) => job.method === (method ?? job.method))
        jobs.push(...found.map((job) => receivedJob(job, this.#dependencies)))
        bytesLeft -= found.reduce((sum, { payload }) => sum + (payload?.bytes.length ?? 0), 0)
        if (isFiltered && part.last !== null) scansLeft -= 1
        after = part.last
      }
    }
    return { jobs, next: null, ...restriction }
  }

  async #listKept(page: JobListOptions, state: KeptState): Promise<JobList> {
    checkCallOptions('jobs.list(page)', page, keptOptions)
    const { application, method, withPayloads, limit = 100, after: before } = page
    const {
      probeTimeoutMs,
      payloadBytesMax = Number.MAX_SAFE_INTEGER,
      scansMax = Number.POSITIVE_INFINITY,
    } = this.#dependencies
    const stores = (await this.#stores.selecting(probeTimeoutMs)).map((store): AskKept => {
      // A store that has been skipped is not asked again.
      let part: unknown = {}
      return async (request) => (part &&= await this.#listPart(store, request))
    })
    const scan = { application, method, state, before, selection: selectionOf(page) }
    const { jobs, last, isRestricted } = await mergeKept(
      stores,
      { verb: 'listKept', ...scan, limit, payloadBytesMax: withPayloads ? payloadBytesMax : -1 },
      { scansMax, bytesMax: pagePayloadBytesMax },
    )
    return {
      jobs: jobs.map((job) => receivedJob(job, this.#dependencies)),
      next: last,
      ...(isRestricted && { isRestricted }),
    }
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
    const stores = await this.#stores.selecting()
    return stores.map((store) => (request) => this.#ask(store, request))
  }

  /** Returns the answers of the stores that have the job. After a handoff, there can be several. */
  async ask(...[query, where = {}]: Parameters<JobLookupsDependencies['ask']>): Promise<unknown[]> {
    const { answerHere, channel, sharedId, directory } = this.#dependencies
    const { transaction, node = directory.self } = where
    // Most lookups end at the first store, and then no other node can delay them.
    if (
      kindOf(query) === 'manage' &&
      (query.verb === 'find' || sharedId() !== null || transaction !== undefined)
    ) {
      const answer = await (node === directory.self
        ? answerHere(query, transaction)
        : this.#paced(node, query, () =>
            channel().request(node as NodeId, frameOf(query), { timeoutMs: firstTimeoutMs }),
          ).catch(() => null))
      if (answer !== null) return [answer]
      const isOwnId = query.of !== undefined && !isGeneratedId(query.id)
      if (transaction !== undefined || (isOwnId && sharedId() !== null)) return []
    }
    const answers = await this.#askStores(query)
    // A handoff may have moved the job to a store that had already answered.
    return answers.length > 0 ? answers : await this.#askStores(query)
  }

  async #askStores(query: JobQuery): Promise<unknown[]> {
    const results = await Promise.allSettled(
      this.#stores.each().map(async (finding) => {
        const store = await finding
        return store && (await this.#ask(store, query))
      }),
    )
    const answers = results.flatMap((one) =>
      one.status === 'fulfilled' && one.value !== null ? [one.value] : [],
    )
    const failure = results.find((one) => one.status === 'rejected')
    if (answers.length === 0 && failure !== undefined) throw failure.reason
    return answers
  }

  #ask(store: FoundStore, query: JobQuery): Promise<unknown> {
    const { timeoutMs } = this.#dependencies
    return this.#paced(store.nodes[0], query, () => this.#stores.ask(store, query, timeoutMs))
  }

  #paced(node: string, query: JobQuery, ask: () => Promise<unknown>): Promise<unknown> {
    if (query.verb !== 'find') return ask()
    this.#lookups ??= new RemoteLookups(resultBytesMaxOf(this.#dependencies.codec))
    return this.#lookups.run(node, ask)
  }
}

function listRequest(
  page: JobListOptions<JobState>,
  payloadBytesMax: number | undefined,
): Omit<ListRequest, 'after' | 'limit'> {
  const { application, method, state, withPayloads } = page
  const given = selectionOf(page)
  const selection = Object.values(given).some((value) => value !== undefined) ? given : undefined
  const extras = { withOwnIds: true, withLabels: true, withPayloads, payloadBytesMax }
  return { verb: 'list', application, method, state, selection, ...extras }
}
