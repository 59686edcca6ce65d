import type { JobCounts, MessageStore, NodeId, Scheduler } from '@nodosum/kernel'

const timeoutMinMs = 500
/** A node that has given no count is left alone for this long, so that it delays only one count. */
const askAgainMs = 30_000
/** All nodes of a store together want about five counts a second, until each waits the longest time. */
const spacing = { nodesWithout: 5, perNodeMs: 200, maxMs: 10_000 }

/** One count of a store. Its times are durations, because the clocks of nodes may differ. */
export interface StoreCount {
  readonly counts: readonly JobCounts[]
  readonly bytes: number
  readonly scannedBytes: number
  readonly tookMs: number
  readonly ageMs: number
}

/** Reaches the node from which this one gets the count of a shared store. */
export interface CountingNode {
  /** The number of nodes that share the store. */
  nodes(): number
  /** Returns undefined if this node has to count. */
  find(): NodeId | undefined
  ask(node: NodeId, ageMaxMs: number, timeoutMs: number): Promise<StoreCount | null>
}

interface Dependencies {
  readonly store: MessageStore
  readonly scheduler: Scheduler
  readonly workers: {
    isDormant?(route: string): boolean
    goneNodeOf?(route: string): string | undefined
  }
  readonly countingNode?: CountingNode | undefined
}

/** Gets a recent count of the store, without a scan if this node or the counting node has one. */
export class StoreCounter {
  readonly #dependencies: Dependencies
  #last: { readonly count: Omit<StoreCount, 'ageMs'>; readonly atMs: number } | null = null
  #scanning: Promise<StoreCount> | null = null
  #failed: { readonly node: NodeId; readonly untilMs: number } | null = null

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies
  }

  /** The least time between this node's counts, so that their rate does not grow with the cluster. */
  get spacingMs(): number {
    const nodes = this.#dependencies.countingNode?.nodes() ?? 0
    return nodes > spacing.nodesWithout ? Math.min(spacing.maxMs, nodes * spacing.perNodeMs) : 0
  }

  async own(): Promise<StoreCount> {
    this.#scanning ??= this.#scan().finally(() => {
      this.#scanning = null
    })
    return await this.#scanning
  }

  /** Returns the last count if it is recent enough. Otherwise asks the counting node, and falls back to `own`. */
  async shared(ageMaxMs: number): Promise<StoreCount> {
    const { store, scheduler, countingNode } = this.#dependencies
    if (store.shared === null) return await this.own()
    const ageMs = scheduler.nowMs() - (this.#last?.atMs ?? 0)
    if (this.#last !== null && ageMs < ageMaxMs) return { ...this.#last.count, ageMs }
    const node = countingNode?.find()
    if (!node || (node === this.#failed?.node && scheduler.nowMs() < this.#failed.untilMs))
      return await this.own()
    // A large table has a long interval, and takes long to scan.
    const timeoutMs = Math.ceil(Math.max(timeoutMinMs, ageMaxMs / 10))
    const count = await countingNode?.ask(node, ageMaxMs, timeoutMs).catch(() => null)
    if (!count) {
      this.#failed = { node, untilMs: scheduler.nowMs() + askAgainMs }
      return await this.own()
    }
    store.shared.queues.adoptCount(count.counts, count.bytes, count.scannedBytes)
    this.#last = { count, atMs: scheduler.nowMs() - count.ageMs }
    return count
  }

  async #scan(): Promise<StoreCount> {
    const { store, scheduler, workers } = this.#dependencies
    const [startedMs, wallMs] = [scheduler.nowMs(), Math.floor(scheduler.wallMs())]
    const gone = new Map<string | undefined, Set<string>>()
    // The store asks about the route of each waiting job.
    const counted = await store.queues.count(wallMs, (route, application) => {
      if (workers.isDormant?.(route)) return true
      const node = workers.goneNodeOf?.(route)
      if (node !== undefined) gone.getOrInsertComputed(application, () => new Set()).add(node)
      return false
    })
    const counts = counted.map((one) => {
      const nodes = gone.get(one.application)
      return nodes === undefined ? one : { ...one, goneNodes: [...nodes] }
    })
    const [atMs, scannedBytes] = [scheduler.nowMs(), store.shared?.queues.scannedBytes ?? 0]
    const count = { counts, bytes: store.figures.bytes, scannedBytes, tookMs: atMs - startedMs }
    this.#last = { count, atMs }
    return { ...count, ageMs: 0 }
  }
}
