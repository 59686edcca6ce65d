import type { ApplicationId, NodeId } from '@nodosum/kernel'
import type { JobTerms, TableSizes } from '@nodosum/kernel/internal'
import type { ClusterLimits } from '@nodosum/messaging/internal'
import type { Attempt } from '../attempts/attempt.ts'
import { unservedError } from '../attempts/job-frames.ts'
import { ClusterPermits } from '../workers/cluster-permits.ts'
import { CrashIsolation } from '../workers/crash-isolation.ts'
import { HeapBudget } from '../workers/heap-budget.ts'
import { type PermitDependencies, PermitLedger } from '../workers/permit-ledger.ts'
import {
  type WorkerLimit,
  WorkerSlots,
  type WorkerSlotsDependencies,
} from '../workers/worker-slots.ts'
import type { JobHost } from './ports.ts'

interface Worker {
  readonly slots: WorkerSlots
  readonly ledger: PermitLedger
}

interface NodeWorkersDependencies
  extends PermitDependencies,
    Omit<WorkerSlotsDependencies, 'crashes' | 'heap'>,
    Pick<JobHost, 'handlersOf'> {
  limitRunning(application: string, max: number): void
}

/** The slots and cluster-wide limits of the applications that this node runs. */
export class NodeWorkers {
  readonly crashes: CrashIsolation
  readonly #heap = new HeapBudget()
  readonly #dependencies: NodeWorkersDependencies
  /** By application. Only those that this node runs get here. */
  readonly #workers = new Map<string, Worker>()

  constructor(dependencies: NodeWorkersDependencies) {
    this.#dependencies = dependencies
    this.crashes = new CrashIsolation(dependencies.scheduler, () => {
      for (const { slots } of this.#workers.values()) slots.schedule()
    })
  }

  /** Returns undefined until the application gets jobs or limits. */
  slotsOf(application: string): WorkerSlots | undefined {
    return this.#workers.get(application)?.slots
  }

  /** Whether this node runs the application, and has a slot for one more of its jobs. */
  hasFreeSlot(application: string): boolean {
    const slots = this.slotsOf(application)
    if (slots !== undefined) return !slots.isFull
    return this.#dependencies.handlersOf(application)?.messagesAreFull === false
  }

  /** Lists the applications of which this node takes no further job. */
  limitsReached(): { application: string; limit: WorkerLimit }[] {
    return [...this.#workers].flatMap(([application, { slots }]) => {
      const limit = slots.limitReached
      return limit === null ? [] : { application, limit }
    })
  }

  /** @throws `NO_HANDLER` if this node does not run the application */
  open(application: ApplicationId): Worker {
    return this.#workers.getOrInsertComputed(application, () => {
      const handlers = this.#dependencies.handlersOf(application)
      if (handlers?.isRunning !== true)
        throw unservedError('this node does not run the application')
      const shared = { ...this.#dependencies, crashes: this.crashes, heap: this.#heap }
      const slots = new WorkerSlots(handlers, shared)
      handlers.slotWatcher = slots
      return { slots, ledger: new PermitLedger(application, this.#dependencies) }
    })
  }

  limit(application: ApplicationId, limits: ClusterLimits): void {
    if (limits.clusterConcurrencyMax === undefined && limits.clusterRate === undefined) return
    const { slots, ledger } = this.open(application)
    if (limits.clusterConcurrencyMax !== undefined)
      this.#dependencies.limitRunning(application, limits.clusterConcurrencyMax)
    slots.permits = new ClusterPermits(
      application,
      limits,
      ledger,
      this.#dependencies,
      slots.schedule,
    )
  }

  /** Uses up the reservation of a job that has arrived. Returns why it cannot have its slot, or null. */
  admit(application: string, sender: NodeId, terms: JobTerms, nowMs: number): string | null {
    if (!terms.hasSlot) return null
    const slots = this.slotsOf(application)
    if (slots?.arrived(sender, terms.isolation, nowMs) === false && slots.permits !== null)
      return "the job's slot has expired"
    // Its slot was granted when the jobs were smaller.
    if (this.#heap.room(application) === 0)
      return "the payloads of the running jobs fill the worker's share of its heap"
    return null
  }

  /** Returns the function that frees the slot. */
  takeSlot({ application, terms }: Attempt, payload: unknown): () => void {
    const { isolation, hasSlot, isLast, isFragile = isLast, crashes } = terms as JobTerms
    const freeSlot = this.slotsOf(application)?.started(isolation, hasSlot, isFragile, crashes)
    const freeHeap = this.#heap.hold(application, payload)
    return () => {
      freeHeap?.()
      freeSlot?.()
    }
  }

  sessionLost(peer: NodeId): void {
    for (const { slots } of this.#workers.values()) slots.sessionLost(peer)
  }

  countTables(tables: TableSizes): void {
    for (const { slots } of this.#workers.values()) slots.permits?.countTables(tables)
  }

  close(): void {
    for (const { slots } of this.#workers.values()) slots.close()
  }
}
