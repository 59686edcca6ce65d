import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node/internal'
import type { Attempt } from '../attempts/attempt.ts'
import { putAheadMax } from '../queries/put-ahead.ts'
import { frameOf, type JobQuery, type QueryFrame } from '../queries/query-table.ts'
import type { Child, Children } from '../waiters/handler-waits.ts'
import type { BorrowRequest } from '../workers/slot-loans.ts'
import type { JobHost } from './ports.ts'

/** The waiter's next poll repeats a request, so a silent node need not hold up the others for long. */
const timeoutMs = 5_000

interface AwaitedJobsDependencies extends JobHost {
  /** The members that share this node's store. */
  storePeers(): readonly NodeId[]
}

/**
 * Gets the jobs that one attempt awaits started, although parents may hold every slot. Each gets a priority one above
 * the attempt's, so that a tree of jobs runs depth first. One of its workers is then asked to lend it a slot.
 */
export class AwaitedJobs implements Children {
  readonly #attempt: Attempt
  readonly #dependencies: AwaitedJobsDependencies
  /** By message id. Lookups that end together share their requests. */
  #due: Map<string, Child> | null = null
  #priority: number | null = null

  constructor(attempt: Attempt, dependencies: AwaitedJobsDependencies) {
    this.#attempt = attempt
    this.#dependencies = dependencies
  }

  /** Call at each lookup, because a job loses its raised priority when it is put back in its queue. */
  waiting(child: Child): void {
    if (this.#attempt.state === 'ended') return
    if (this.#due === null)
      inRootContext(() => this.#dependencies.scheduler.immediate(() => void this.#flush()))
    this.#due ??= new Map()
    this.#due.set(child.messageId, child)
  }

  async #flush(): Promise<void> {
    const { id, holder } = this.#attempt
    this.#priority ??= (await this.#ask(holder.peer, { verb: 'priorityOf', id })) as number | null
    const priority = (this.#priority ?? 0) + 1
    const groups = Map.groupBy(
      this.#due?.values() ?? [],
      ({ application, method, node, round }) => `${application} ${method} ${node} ${round}`,
    )
    this.#due = null
    for (const group of groups.values())
      while (group.length > 0) void this.#start(group.splice(0, putAheadMax), priority)
  }

  async #start(children: readonly Child[], priority: number): Promise<void> {
    const { application, method, node, isShared, round } = children[0] as Child
    const { self, storePeers } = this.#dependencies
    const ids = children.map(({ messageId }) => messageId)
    const worker = this.#workerOf(application as ApplicationId, round)
    // The node that changes a shared store sees the new order at once, and the others at their next poll.
    const isPeer = isShared && node === self && storePeers().includes(worker)
    const of = { application, method }
    await this.#ask(isPeer ? worker : (node as NodeId), { verb: 'putAhead', of, ids, priority })
    const holder = isShared ? null : (node as NodeId)
    await this.#request(worker, { kind: 'borrow', ...of, ids, priority, holder })
  }

  /** This node comes first. Later rounds try the others, because the job's route may exclude some. */
  #workerOf(application: ApplicationId, round: number): NodeId {
    const { self, directory, handlersOf } = this.#dependencies
    const others = directory.candidates(application).filter((node) => node !== self)
    const handlers = handlersOf(application)
    const workers = handlers?.isRunning && !handlers.draining ? [self, ...others] : others
    return workers[round % workers.length] ?? self
  }

  #ask(node: NodeId, query: JobQuery): Promise<unknown> {
    return this.#request(node, frameOf(query))
  }

  /** Resolves with null after a failure, which must not end the wait. */
  async #request(node: NodeId, request: BorrowRequest | QueryFrame): Promise<unknown> {
    try {
      return await this.#dependencies.channel.request(node, request, { timeoutMs })
    } catch {
      return null
    }
  }
}
