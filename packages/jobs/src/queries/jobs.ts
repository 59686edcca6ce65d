import { isApplicationId, type JobCounts, type JobState, type NodeId } from '@nodosum/kernel'
import { mergeCounts } from '@nodosum/kernel/internal'
import { type CallOptions, callChoice, checkCallOptions, described } from '@nodosum/kernel/options'
import { invalid } from '../job-errors.ts'
import type { Job, JobQuery, StoredJobPage } from './job-queries.ts'
import { type FoundStore, StoreFinder, type StoreFinderDependencies } from './store-finder.ts'

/**
 * Looks up and changes the jobs in the stores of all live nodes. A call rejects if a store that may have the job
 * cannot be read, and with `ACL_DENIED` if this node may neither send the job nor use the admin API.
 * Changes must also be allowed by the rules for `nodosum.jobs`.
 */
export interface Jobs {
  /** Resolves with null if the job has finished, was cancelled or never existed. */
  get(messageId: string): Promise<Job | null>
  /** Lists jobs store by store, oldest first. `next` is null on the last page. */
  list(page?: {
    readonly application?: string | undefined
    /** Default: all but `dead`. */
    readonly state?: JobState | undefined
    /** Default: 100; at most 1,000. */
    readonly limit?: number | undefined
    /** The `next` of the previous page. */
    readonly after?: string | undefined
  }): Promise<{ readonly jobs: readonly Job[]; readonly next: string | null }>
  /** Counts the jobs of each application that has any. */
  count(filter?: { readonly application?: string | undefined }): Promise<readonly JobCounts[]>
  /** Deletes a job. Resolves with false if it is running, dead or unknown. */
  cancel(messageId: string): Promise<boolean>
  /** Sets the time of a job's next attempt. A later time defers its expiry too. Resolves like `cancel`. */
  reschedule(messageId: string, notBefore: Date): Promise<boolean>
  /** Ends a job's delay or backoff. Resolves like `cancel`. */
  runNow(messageId: string): Promise<boolean>
}

const cursor = /^(\d+):(.+)$/
const countOptions: CallOptions = new Map([
  [
    'application',
    {
      takes: 'an application id',
      accepts: (value) => typeof value === 'string' && isApplicationId(value),
    },
  ],
])
const listOptions: CallOptions = new Map([
  ...countOptions,
  ['state', callChoice('waiting', 'delayed', 'running', 'retrying', 'dead')],
  [
    'limit',
    {
      takes: 'an integer from 1 to 1000',
      accepts: (value) =>
        Number.isInteger(value) && (value as number) >= 1 && (value as number) <= 1_000,
    },
  ],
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
  /** @throws `ACL_DENIED` unless this node may change jobs */
  authorize(what: string): void
  readonly probeTimeoutMs?: number
  /** If set, a list skips the stores that cannot be read, and reports a node of each here. */
  readonly skip?: (node: NodeId, error: unknown) => void
}

export class ClusterJobs implements Jobs {
  readonly #dependencies: ClusterJobsDependencies
  readonly #stores: StoreFinder

  constructor(dependencies: ClusterJobsDependencies) {
    this.#dependencies = dependencies
    this.#stores = new StoreFinder(dependencies)
  }

  async get(messageId: string): Promise<Job | null> {
    return ((await this.#byId('get', { kind: 'query', verb: 'get', id: messageId }))[0] ??
      null) as Job | null
  }

  async cancel(messageId: string): Promise<boolean> {
    return isDone(await this.#byId('cancel', { kind: 'query', verb: 'cancel', id: messageId }))
  }

  async reschedule(messageId: string, notBefore: Date): Promise<boolean> {
    const dueMs =
      Object.prototype.toString.call(notBefore) === '[object Date]'
        ? notBefore.getTime()
        : Number.NaN
    if (Number.isNaN(dueMs)) {
      throw invalid(
        `jobs.reschedule(messageId, notBefore) takes a valid Date, not ${described(notBefore)}`,
      )
    }
    return isDone(
      await this.#byId('reschedule', { kind: 'query', verb: 'reschedule', id: messageId, dueMs }),
    )
  }

  async runNow(messageId: string): Promise<boolean> {
    return isDone(
      await this.#byId('runNow', { kind: 'query', verb: 'reschedule', id: messageId, dueMs: null }),
    )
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
    const { application, state, limit = 100 } = page
    const [, position, first = ''] = cursor.exec(page.after ?? '') ?? []
    const jobs: Job[] = []
    for (const store of await this.#stores.all(this.#dependencies.probeTimeoutMs)) {
      if (store.id < first) continue
      for (let after: number | null = store.id === first ? Number(position) : 0; after !== null; ) {
        if (jobs.length === limit) return { jobs, next: `${after}:${store.id}` }
        const query: JobQuery = {
          kind: 'query',
          verb: 'list',
          application,
          state,
          after,
          limit: limit - jobs.length,
        }
        const part = (await this.#ask(store, query).catch((error: unknown) =>
          this.#skip(store.nodes[0], error),
        )) as StoredJobPage | null
        if (part === null) break
        jobs.push(...part.jobs)
        after = part.last
      }
    }
    return { jobs, next: null }
  }

  /** Returns the answers of the stores that have the job. After a handoff, there can be several. */
  async #byId(call: string, query: JobQuery & { readonly id: string }): Promise<unknown[]> {
    const { id } = query
    if (typeof id !== 'string')
      throw invalid(`jobs.${call}(messageId) takes a string, not ${described(id)}`)
    if (!/^[!-~]{1,64}$/.test(id)) return []
    if (query.verb !== 'get') this.#dependencies.authorize(`${query.verb} ${id}`)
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

  #skip(node: NodeId, error: unknown): null {
    const { skip } = this.#dependencies
    if (skip === undefined) throw error
    skip(node, error)
    return null
  }

  #ask(store: FoundStore, query: JobQuery): Promise<unknown> {
    return this.#stores.ask(store, query, this.#dependencies.timeoutMs)
  }
}

function isDone(answers: readonly unknown[]): boolean {
  return answers.length > 0 && answers.every((answer) => answer === true)
}
