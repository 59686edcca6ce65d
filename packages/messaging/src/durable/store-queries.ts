import {
  type AccessContext,
  answerQuery,
  answerRequest,
  type CountingNode,
  checkTransaction,
  isRestricted,
  type JobChannel,
  type JobQuery,
  type JobRequest,
  type QueryContext,
  type StoreCount,
  storeMembers,
} from '@nodosum/jobs/internal'
import type { DatabaseClient, NodeId } from '@nodosum/kernel'
import type { Environment } from '../environment/environment.ts'
import type { DurableMessages } from './durable-messages.ts'
import { parseStoredCall } from './stored-json.ts'

/** A holder that is slower than this counts as one that cannot be asked. */
const holderTimeoutMs = 1_000

type Caller = AccessContext['caller']

export interface StoreQueriesDependencies extends Pick<AccessContext, 'audit' | 'control'> {
  readonly environment: Environment
  readonly durable: DurableMessages
}

/** Answers the calls of `node.jobs`, of any node, from this node's store. */
export class StoreQueries {
  readonly #dependencies: StoreQueriesDependencies
  readonly #channel: () => JobChannel

  constructor(dependencies: StoreQueriesDependencies, channel: () => JobChannel) {
    this.#channel = channel
    this.#dependencies = dependencies
  }

  /** The first node of the store counts it. A node that the access rules restrict is not trusted with that. */
  readonly countingNode: CountingNode = {
    find: () => {
      const node = this.peers().find((peer) => this.#mayCount(peer))
      return node === this.#dependencies.environment.self ? undefined : node
    },
    ask: async (node, ageMaxMs, timeoutMs) => {
      const countOf = this.#dependencies.durable.sharedId
      const query: JobQuery = { kind: 'query', verb: 'store', countOf, ageMaxMs }
      const answer = (await this.#channel().request(node, query, {
        timeoutMs,
      })) as StoreCount | null
      // The node's certificate may have been unknown before this request.
      return Array.isArray(answer?.counts) && this.#mayCount(node) ? answer : null
    },
  }

  async answer(
    request: JobQuery | JobRequest,
    caller: Caller,
    transaction?: DatabaseClient,
  ): Promise<unknown> {
    const { store, outbox, sharedId } = this.#dependencies.durable
    checkTransaction(store, transaction, 'node.jobs with a transaction')
    const context = this.contextOf(caller)
    if (context === null) return null
    if ('countOf' in request) {
      if (!sharedId || request.countOf !== sharedId || isRestricted(context)) return null
      return await outbox?.counter.own(request.ageMaxMs).catch(() => null)
    }
    const answer = await (request.kind === 'query'
      ? answerQuery(request, context)
      : answerRequest(request, { ...context, transaction }))
    const isRead = request.kind === 'select' ? !('dryRun' in request) : request.verb === 'find'
    if (answer === true || (request.kind !== 'query' && !isRead && answer)) outbox?.wake()
    return answer
  }

  accessOf(caller: Caller): AccessContext {
    const { environment, audit, control } = this.#dependencies
    return { self: environment.self, access: environment.access, audit, control, caller }
  }

  /** Returns null while this node has no open store. */
  contextOf(caller: Caller): QueryContext | null {
    const { environment, durable } = this.#dependencies
    const { store, outbox } = durable
    const { self } = environment
    if (store === null || outbox === null) return null
    return {
      ...this.accessOf(caller),
      store,
      parseEnvelope: parseStoredCall,
      nowMs: Math.floor(environment.scheduler.wallMs()),
      expiresInMs: environment.options.expiresInMs,
      attemptOf: (id) => outbox.attemptOf(id),
      // Of the nodes that share a store, only the first recounts it for dashboards.
      report: (application) => outbox.jobReport(application, (this.peers()[0] ?? self) >= self),
      savedActivity: (application) => outbox.monitor.saved.report(application),
      handoffInFlight: () => outbox.handoffInFlight,
      settleClaim: ({ application, worker = self }) =>
        this.#channel()
          .request(
            worker as NodeId,
            { kind: 'claims', application },
            { timeoutMs: holderTimeoutMs },
          )
          .catch(() => undefined),
      locate: async (job) =>
        (await durable.sender?.locate({ ...job, attempts: job.attempts + 1 })) ?? 'unknown',
    }
  }

  #mayCount(from: NodeId): boolean {
    const identity = this.#dependencies.environment.identityOf(from)
    return !isRestricted(this.accessOf({ from, identity }))
  }

  /** Returns the sorted ids of the members that share this node's store. */
  peers(): readonly NodeId[] {
    const { environment, durable } = this.#dependencies
    return storeMembers(environment.directory, durable.sharedId).toSorted()
  }
}
