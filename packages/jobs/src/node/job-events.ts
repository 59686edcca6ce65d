import type { NodeId } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import type { JobEvent } from '../ports.ts'
import { authorizeJob, type Caller, denialOf } from '../queries/job-access.ts'
import { isLargeResult } from '../records/job-results.ts'
import type { ResultRequest } from '../waiters/job-reporter.ts'
import { JobWaiters } from '../waiters/job-waiters.ts'
import { JobWatchers, JobWatches, type WatchRequest } from '../waiters/job-watchers.ts'
import { RecentResults } from '../waiters/recent-results.ts'
import { storeMembers } from '../workers/job-channel.ts'
import type { NodeStore } from './node-store.ts'
import type { JobHost } from './ports.ts'

type EventsHost = Pick<JobHost, 'self' | 'directory' | 'scheduler' | 'channel' | 'access'>

/** Carries progress and results over the mesh, under the access rules, to the nodes that await them. */
export class JobEvents {
  readonly waiters: JobWaiters
  readonly results: RecentResults = new RecentResults()
  readonly #watchers: JobWatchers
  readonly #watches: JobWatches
  readonly #host: EventsHost
  readonly #stored: NodeStore

  constructor(host: EventsHost, stored: NodeStore, lastResort: (application: string) => boolean) {
    const { directory, scheduler, channel } = host
    this.#host = host
    this.#stored = stored
    this.#watches = new JobWatches({
      ...{ directory, scheduler, channel },
      storePeers: () => storeMembers(directory, stored.sharedId),
      ended: (id) => this.waiters.receive({ id }),
    })
    this.waiters = new JobWaiters({
      scheduler,
      self: host.self,
      ended: async (ids) => await stored.store?.shared?.ended(ids),
      watch: (job, isFirst) => {
        this.#watches.watch(job, isFirst)
        // This waiter may be the reason why a draining node runs the job.
        if (isFirst && lastResort(job.application)) stored.outbox?.wake()
      },
    })
    this.#watchers = new JobWatchers({
      scheduler,
      send: (caller, event) => {
        if (denialOf(event, { access: host.access(), caller }) !== null) return
        // A large result would fill the lane. Without the outcome, the waiter looks the job up at its own pace.
        const isLeftOut = caller.from !== host.self && isLargeResult(event.outcome?.result)
        channel.trySend(caller.from, {
          kind: 'event',
          ...event,
          ...(isLeftOut && { outcome: undefined }),
        })
      },
    })
  }

  /** Call for an event of a job that this node has claimed. */
  publish(event: JobEvent): void {
    this.#watchers.publish(event)
  }

  /** Returns the ids of the jobs that have just ended here. */
  watch({ ids }: WatchRequest, caller: Caller): readonly string[] {
    const ended = ids.filter((id) => !this.#watchers.watch(String(id).slice(0, 64), caller))
    for (const id of ids) this.#stored.outbox?.recorder.republish(id)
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
    if (found !== undefined) authorizeJob(found, { access: this.#host.access(), caller })
    return found?.result ?? null
  }

  countTables(tables: TableSizes): void {
    this.#watchers.countTables(tables)
    this.results.countTables(tables)
  }
}
