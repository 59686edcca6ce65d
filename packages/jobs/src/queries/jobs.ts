import type { DatabaseClient, JobCounts, NodeId } from '@nodosum/kernel'
import { mergeCounts } from '@nodosum/kernel/internal'
import { type CallOptions, callChoice, checkCallOptions } from '@nodosum/kernel/options'
import { integer } from '../job-options.ts'
import { isGeneratedId } from '../records/job-ids.ts'
import type { Job } from '../records/job-status.ts'
import { type AccessContext, isRestricted } from './job-access.ts'
import type { Jobs } from './job-api.ts'
import { applicationOption, queueOptions } from './job-arguments.ts'
import type { JobLookupsDependencies } from './job-lookups.ts'
import type { JobQuery, StoredJobPage } from './job-queries.ts'
import type { JobRequest } from './job-requests.ts'
import { type FoundStore, StoreFinder, type StoreFinderDependencies } from './store-finder.ts'

const firstTimeoutMs = 2_000

const cursor = /^(\d+):(.+)$/
const countOptions: CallOptions = new Map([['application', applicationOption]])
const listOptions: CallOptions = new Map([
  ...queueOptions,
  ['state', callChoice('waiting', 'delayed', 'running', 'retrying', 'dead')],
  ['limit', integer(1, 1_000)],
  [
    'after',
    {
      takes: 'the `next` of a page',
      accepts: (value) => typeof value === 'string' && cursor.test(value),
    },
  ],
])

export interface ClusterJobsDependencies extends StoreFinderDependencies {
  readonly timeoutMs: number
  /** Answers from this node's store. */
  answerHere(request: JobRequest, transaction: DatabaseClient | undefined): Promise<unknown>
  ownAccess?(): AccessContext
  readonly probeTimeoutMs?: number
  readonly withOwnIds?: boolean
  /** If set, a list for one method ends its page after this many queries, however few jobs it has found. */
  readonly scansMax?: number
  /** If set, a list skips the stores that cannot be read, and reports a node of each here. */
  readonly skip?: (node: NodeId, error: unknown) => void
}

/** Sends queries to the stores of the live nodes. */
export class ClusterJobs {
  readonly #dependencies: ClusterJobsDependencies
  readonly #stores: StoreFinder

  constructor(dependencies: ClusterJobsDependencies) {
    this.#dependencies = dependencies
    this.#stores = new StoreFinder(dependencies)
  }

  async count(filter: Parameters<Jobs['count']>[0] = {}): Promise<readonly JobCounts[]> {
    checkCallOptions('jobs.count(filter)', filter, countOptions)
    const stores = await this.#stores.all()
    const all = await Promise.all(
      stores.map(async (store) => (await this.#ask(store, { kind: 'query', verb: 'count' })) ?? []),
    )
    const counts = mergeCounts((all as JobCounts[][]).flat())
    return counts.filter(({ application }) => application === (filter.application ?? application))
  }

  async list(page: Parameters<Jobs['list']>[0] = {}): ReturnType<Jobs['list']> {
    checkCallOptions('jobs.list(page)', page, listOptions)
    const { application, method, state, limit = 100 } = page
    let { scansMax: scansLeft = Number.POSITIVE_INFINITY } = this.#dependencies
    const [, position, first = ''] = cursor.exec(page.after ?? '') ?? []
    const jobs: Job[] = []
    const { ownAccess, probeTimeoutMs, withOwnIds, skip } = this.#dependencies
    const own = ownAccess?.()
    let restriction: { isRestricted?: true } = {}
    for (const store of await this.#stores.all(probeTimeoutMs)) {
      if (store.id < first) continue
      for (let after: number | null = store.id === first ? Number(position) : 0; after !== null; ) {
        if (jobs.length === limit || scansLeft === 0)
          return { jobs, next: `${after}:${store.id}`, ...restriction }
        const query: JobQuery = {
          kind: 'query',
          verb: 'list',
          application,
          method,
          state,
          withOwnIds,
          after,
          limit: limit - jobs.length,
        }
        const part = (await this.#ask(store, query).catch((error: unknown) => {
          if (skip === undefined) throw error
          skip(store.nodes[0], error)
          return null
        })) as StoredJobPage | null
        if (part === null) break
        if (part.isRestricted ?? (own && isRestricted(own))) restriction = { isRestricted: true }
        jobs.push(...part.jobs.filter((job) => method === undefined || job.method === method))
        if (method !== undefined && part.last !== null) scansLeft -= 1
        after = part.last
      }
    }
    return { jobs, next: null, ...restriction }
  }

  /** Returns the answers of the stores that have the job. After a handoff, there can be several. */
  async ask(...[query, where = {}]: Parameters<JobLookupsDependencies['ask']>): Promise<unknown[]> {
    const { answerHere, channel, sharedId, directory } = this.#dependencies
    const { transaction, node = directory.self } = where
    // Most lookups end at the first store, and then no other node can delay them.
    if (
      query.kind === 'manage' &&
      (query.verb === 'find' || sharedId() !== null || transaction !== undefined)
    ) {
      const answer = await (node === directory.self
        ? answerHere(query, transaction)
        : channel()
            .request(node as NodeId, query, { timeoutMs: firstTimeoutMs })
            .catch(() => null))
      if (answer !== null) return [answer]
      const isOwnId = query.of !== undefined && !isGeneratedId(query.id)
      if (transaction !== undefined || (isOwnId && sharedId() !== null)) return []
    }
    const answers = await this.#askStores(query)
    // A handoff may have moved the job to a store that had already answered.
    return answers.length > 0 ? answers : await this.#askStores(query)
  }

  async #askStores(query: JobQuery | JobRequest): Promise<unknown[]> {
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

  #ask(store: FoundStore, query: JobQuery | JobRequest): Promise<unknown> {
    return this.#stores.ask(store, query, this.#dependencies.timeoutMs)
  }
}
