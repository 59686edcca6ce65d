/** Both ends of a watch, by which a node that awaits a job gets its events from the nodes that may claim it. */
import type { NodeId, Scheduler } from '@nodosum/kernel'
import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import { membersOf } from '@nodosum/messaging/internal'
import type { JobEvent } from '../ports.ts'
import type { Host } from '../workers/job-channel.ts'
import type { AwaitedJob } from './job-waiters.ts'

/** A waiter renews its watch with each poll. */
const watchMs = 5_000
const watchedMax = 16_384
const endedMax = 4_096

interface Watcher {
  readonly from: NodeId
  readonly identity: string | null
}

interface JobWatchersDependencies {
  readonly scheduler: Scheduler
  /** Sends the event, unless the watcher may not read the job. */
  send(watcher: Watcher, event: JobEvent): void
}

const batchMax = 1_000
const timeoutMs = 2_000

/** Asks for the events of jobs for 5 s. The reply lists those that have just ended. */
export interface WatchRequest {
  readonly kind: 'watch'
  readonly ids: readonly string[]
}

interface JobWatchesDependencies extends Pick<Host, 'directory' | 'scheduler' | 'channel'> {
  storePeers(): readonly NodeId[]
  ended(id: string): void
}

/** The nodes that await jobs which this node may claim. A lost event only delays them until their next lookup. */
export class JobWatchers {
  readonly #dependencies: JobWatchersDependencies
  readonly #watched = new BoundedMap<string, (Watcher & { readonly untilMs: number })[]>(watchedMax)
  /** When jobs have ended. One can end between a waiter's lookup and the arrival of its watch. */
  readonly #ended = new BoundedMap<string, number>(endedMax)

  constructor(dependencies: JobWatchersDependencies) {
    this.#dependencies = dependencies
  }

  /** Returns false if the job has just ended. */
  watch(id: string, { from, identity }: Watcher): boolean {
    const nowMs = this.#dependencies.scheduler.nowMs()
    const others = this.#watched.get(id)?.filter((one) => one.from !== from && one.untilMs > nowMs)
    this.#watched.setNewest(id, [...(others ?? []), { from, identity, untilMs: nowMs + watchMs }])
    return (this.#ended.get(id) ?? Number.NEGATIVE_INFINITY) < nowMs - watchMs
  }

  readonly publish = (event: JobEvent): void => {
    const nowMs = this.#dependencies.scheduler.nowMs()
    for (const watcher of this.#watched.get(event.id) ?? [])
      if (watcher.untilMs > nowMs) this.#dependencies.send(watcher, event)
    if (event.progress !== undefined) return
    this.#watched.delete(event.id)
    this.#ended.setNewest(event.id, nowMs)
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#watched)
    tables.add('job_caches', this.#ended)
  }
}

/** Sends the watches of this node's waiters, with one request per node and event loop turn. */
export class JobWatches {
  readonly #dependencies: JobWatchesDependencies
  /** For each node, the message ids, and whether each is watched for the first time. */
  #pending = new Map<NodeId, Map<string, boolean>>()

  constructor(dependencies: JobWatchesDependencies) {
    this.#dependencies = dependencies
  }

  /** Returns the nodes that may claim a job. */
  holdersOf({ node, application, isShared }: AwaitedJob): readonly NodeId[] {
    if (!isShared) return [node as NodeId]
    const workers = membersOf(this.#dependencies.directory, application)
    const peers = this.#dependencies.storePeers()
    // Any node of the store claims for a worker that does not have it.
    return workers.every((one) => peers.includes(one))
      ? workers
      : [node as NodeId, ...workers, ...peers]
  }

  readonly watch = (job: AwaitedJob, isFirst: boolean): void => {
    for (const node of this.holdersOf(job)) {
      if (this.#pending.size === 0) this.#dependencies.scheduler.immediate(this.#flush)
      const ids = this.#pending.getOrInsertComputed(node, () => new Map())
      ids.set(job.messageId, isFirst || ids.get(job.messageId) === true)
    }
  }

  readonly #flush = (): void => {
    const { channel, ended } = this.#dependencies
    const pending = this.#pending
    this.#pending = new Map()
    for (const [node, isFirst] of pending) {
      for (const ids = [...isFirst.keys()]; ids.length > 0;) {
        const request: WatchRequest = { kind: 'watch', ids: ids.splice(0, batchMax) }
        channel
          .request(node, request, { timeoutMs })
          .then((reply) => {
            // A replayed job has ended once before, and would otherwise be looked up without a pause.
            for (const id of reply as string[]) if (isFirst.get(id)) ended(id)
          })
          // The next poll sends the watch again.
          .catch(() => undefined)
      }
    }
  }
}
