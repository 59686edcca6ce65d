import {
  type AccessContext,
  authorizeJob,
  denialOf,
  type JobChannel,
  type JobEvent,
  JobWaiters,
  JobWatchers,
  JobWatches,
  RecentResults,
  type ResultRequest,
  storeMembers,
  type WatchRequest,
} from '@nodosum/jobs/internal'
import type { NodeId, TableSizes } from '@nodosum/kernel'
import type { Environment } from '../environment/environment.ts'
import type { DurableMessages } from './durable-messages.ts'

type Caller = AccessContext['caller']

/** Carries progress and results over the mesh, under the access rules, to the nodes that await them. */
export class JobEvents {
  readonly waiters: JobWaiters
  readonly results: RecentResults = new RecentResults()
  readonly #watchers: JobWatchers
  readonly #watches: JobWatches
  readonly #environment: Environment
  readonly #durable: DurableMessages

  constructor(environment: Environment, durable: DurableMessages, channel: () => JobChannel) {
    const { directory, scheduler } = environment
    this.#environment = environment
    this.#durable = durable
    this.#watches = new JobWatches({
      ...{ directory, scheduler, channel },
      storePeers: () => storeMembers(directory, durable.sharedId),
      ended: (id) => this.waiters.receive({ id }),
    })
    this.waiters = new JobWaiters({
      scheduler,
      self: environment.self,
      ended: async (ids) => await durable.store?.shared?.ended?.(ids),
      watch: (job, isFirst) => {
        this.#watches.watch(job, isFirst)
        // This waiter may be the reason why a draining node runs the job.
        if (isFirst && durable.lastResort(job.application)) durable.outbox?.wake()
      },
    })
    this.#watchers = new JobWatchers({
      scheduler,
      send: (caller, event) => {
        if (denialOf(event, { access: environment.access, caller }) === null)
          channel().trySend(caller.from, { kind: 'event', ...event })
      },
    })
    durable.onJobEvent = this.#watchers.publish
  }

  /** Returns the ids of the jobs that have just ended here. */
  watch({ ids }: WatchRequest, caller: Caller): readonly string[] {
    const ended = ids.filter((id) => !this.#watchers.watch(String(id).slice(0, 64), caller))
    for (const id of ids) this.#durable.outbox?.recorder.republish(id)
    return ended
  }

  /** The word of a node that cannot have claimed the job only causes a lookup. */
  receive(event: JobEvent, from: NodeId): void {
    const job = this.waiters.awaited(event.id)
    if (job === null) return
    this.waiters.receive(this.#watches.holdersOf(job).includes(from) ? event : { id: event.id })
  }

  /** @throws `ACL_DENIED` */
  resultOf({ id }: ResultRequest, caller: Caller): string | null {
    const found = this.results.get(id)
    if (found !== undefined) authorizeJob(found, { access: this.#environment.access, caller })
    return found?.result ?? null
  }

  countTables(tables: TableSizes): void {
    this.#watchers.countTables(tables)
    this.results.countTables(tables)
  }
}
