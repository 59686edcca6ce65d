import type { DatabaseClient, NodeId } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { isGeneratedId } from '../records/job-ids.ts'
import { resultBytesMaxOf } from '../records/job-results.ts'
import type { JobLookupsDependencies } from './job-lookups.ts'
import { frameOf, type JobQuery } from './query-table.ts'
import { RemoteLookups } from './result-reads.ts'
import { type FoundStore, StoreFinder, type StoreFinderDependencies } from './store-finder.ts'

const firstTimeoutMs = 2_000

export interface ClusterJobsDependencies extends StoreFinderDependencies {
  readonly codec: PayloadCodec
  readonly timeoutMs: number
  /** Answers from this node's store. */
  answerHere(request: JobQuery, transaction: DatabaseClient | undefined): Promise<unknown>
}

/** Sends the queries for one job to the stores of the live nodes. */
export class ClusterJobs {
  readonly #dependencies: ClusterJobsDependencies
  readonly #stores: StoreFinder
  #lookups: RemoteLookups | undefined

  constructor(dependencies: ClusterJobsDependencies) {
    this.#dependencies = dependencies
    this.#stores = new StoreFinder(dependencies)
  }

  /** Returns the answers of the stores that have the job. After a handoff, there can be several. */
  async ask(...[query, where = {}]: Parameters<JobLookupsDependencies['ask']>): Promise<unknown[]> {
    const { answerHere, channel, sharedId, directory } = this.#dependencies
    const { transaction, node = directory.self } = where
    // Most lookups end at the first store, and then no other node can delay them.
    const isInOneStore = sharedId() !== null || transaction !== undefined
    if (isLookup(query) || (changesByAddress(query) && isInOneStore)) {
      const answer = await (node === directory.self
        ? answerHere(query, transaction)
        : this.#paced(node, query, () =>
            channel
              .request(node as NodeId, frameOf(query), { timeoutMs: firstTimeoutMs })
              .catch(() => null),
          ))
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
    if (!isLookup(query)) return ask()
    this.#lookups ??= new RemoteLookups(resultBytesMaxOf(this.#dependencies.codec))
    return this.#lookups.run(node, ask)
  }
}

function changesByAddress({ verb }: JobQuery): boolean {
  return verb === 'cancel' || verb === 'reschedule' || verb === 'stop'
}

function isLookup({ verb }: JobQuery): boolean {
  return verb === 'find' || verb === 'payload'
}
