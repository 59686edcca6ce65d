import type { NodeId } from '@nodosum/kernel'
import { membersOf } from '@nodosum/messaging/internal'
import type { Host } from '../workers/job-channel.ts'
import type { AwaitedJob } from './job-waiters.ts'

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
      const ids = this.#pending.get(node) ?? new Map<string, boolean>()
      this.#pending.set(node, ids.set(job.messageId, isFirst || ids.get(job.messageId) === true))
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
