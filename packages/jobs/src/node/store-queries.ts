import type { DatabaseClient, NodeId } from '@nodosum/kernel'
import { neverExpiresInMs } from '@nodosum/kernel/internal'
import { type AccessContext, type Caller, isDeniedAdmin } from '../queries/job-access.ts'
import type { QueryContext } from '../queries/query-context.ts'
import { answerQuery, frameOf, isChange, type JobQuery } from '../queries/query-table.ts'
import { resultBytesMaxOf } from '../records/job-results.ts'
import type { CountingNode, StoreCount } from '../stats/store-counter.ts'
import { requireTransactions } from '../store/require-shared.ts'
import { storeMembers } from '../workers/job-channel.ts'
import type { NodeStore } from './node-store.ts'
import type { JobHost } from './ports.ts'
import { parseStoredCall } from './stored-json.ts'

/** A holder that is slower than this counts as one that cannot be asked. */
const holderTimeoutMs = 1_000

/** If all nodes asked the first for its count, its calls would time out on a starved machine (benchmark `shop-50`). */
const askersMax = 8

/** Answers the calls of `node.jobs`, of any node, from this node's store. */
export class StoreQueries {
  readonly #host: JobHost
  readonly #stored: () => NodeStore

  constructor(host: JobHost, stored: () => NodeStore) {
    this.#host = host
    this.#stored = stored
  }

  /**
   * The first node of the store counts it, and the others form a tree below it. A node that may not use the admin channel
   * is trusted with neither.
   */
  readonly countingNode: CountingNode = {
    nodes: () => storeMembers(this.#host.directory, this.#stored().sharedId).length,
    find: () => {
      const before = this.peers().filter((peer) => peer < this.#host.self && this.#mayCount(peer))
      return before[Math.floor((before.length - 1) / askersMax)]
    },
    ask: async (node, ageMaxMs, timeoutMs) => {
      const countOf = this.#stored().sharedId
      const query = frameOf({ verb: 'sharedCount', countOf, ageMaxMs })
      const answer = (await this.#host.channel.request(node, query, {
        timeoutMs,
      })) as StoreCount | null
      // The node's certificate may have been unknown before this request.
      return Array.isArray(answer?.counts) && this.#mayCount(node) ? answer : null
    },
  }

  async answer(query: JobQuery, caller: Caller, transaction?: DatabaseClient): Promise<unknown> {
    // The sender of a handoff that has timed out keeps its copy, and a change must reach both.
    const arrival = isChange(query) && 'id' in query && this.#stored().arrivalOf(query.id)
    if (arrival) await arrival
    const { store, outbox } = this.#stored()
    if (transaction !== undefined) requireTransactions(store, 'node.jobs with a transaction')
    const context = this.contextOf(caller)
    if (context === null) return null
    const answer = await answerQuery(query, { ...context, transaction })
    if (answer && (isChange(query) || query.verb === 'putAhead')) outbox?.wake()
    return answer
  }

  accessOf(caller: Caller): AccessContext {
    const { self, access, audit, control } = this.#host
    return { self, access: access(), audit, control, caller }
  }

  /** Returns null while this node has no open store. */
  contextOf(caller: Caller): QueryContext | null {
    const { self, scheduler, options } = this.#host
    const { store, outbox, sender } = this.#stored()
    if (store === null || outbox === null) return null
    return {
      ...this.accessOf(caller),
      store,
      logger: this.#host.logger,
      parseEnvelope: parseStoredCall,
      writer: outbox.writer,
      nowMs: Math.floor(scheduler.wallMs()),
      expiresInMs: options.expiresInMs ?? neverExpiresInMs,
      resultBytesMax: resultBytesMaxOf(this.#host.codec),
      attemptOf: (id) => outbox.attemptOf(id),
      // Of the nodes that share a store, only the first recounts it for dashboards.
      report: (application) => outbox.jobReport(application, (this.peers()[0] ?? self) >= self),
      recentCount: (ageMaxMs) => outbox.counter.shared(ageMaxMs),
      savedActivity: (application) => outbox.monitor.saved.report(application),
      queueOf: outbox.completer.queueOfLetter,
      handoffInFlight: () => outbox.handoffInFlight,
      betweenHandoffs: (write) => outbox.turns.change(write),
      settleClaim: ({ application, worker = self }) =>
        this.#host.channel
          .request(
            worker as NodeId,
            { kind: 'claims', application },
            { timeoutMs: holderTimeoutMs },
          )
          .catch(() => undefined),
      locate: async (job) =>
        (await sender?.locate({ ...job, attempts: job.attempts + 1 })) ?? 'unknown',
    }
  }

  #mayCount(from: NodeId): boolean {
    const identity = this.#host.sessions.get(from)?.uri || null
    return !isDeniedAdmin(this.accessOf({ from, identity }))
  }

  /** Returns the sorted ids of the members that share this node's store. */
  peers(): readonly NodeId[] {
    return storeMembers(this.#host.directory, this.#stored().sharedId).toSorted()
  }
}
