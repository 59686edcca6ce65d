import { join } from 'node:path'
import type { NodeOptions } from 'nodosum'
import type { Child } from '../child.ts'
import { auditViews, type Finding, promises } from '../cluster/view-audit.ts'
import { ViewJournals, writeAction } from '../cluster/view-journal.ts'
import type { DeliveryAudit } from '../delivery/delivery-audit.ts'
import type { DeliveryCounters } from '../delivery/delivery-journal.ts'
import type { NodeEndpoint } from '../member-options.ts'
import { loopbackEndpoints, ProcessHarness } from '../process-harness.ts'
import type { LinkCounts } from './ask-around.ts'
import { auditChapters } from './chapters.ts'
import type { LoadOrder, LoadSettings } from './load-process.ts'
import { MemoryWatch } from './memory-watch.ts'

export interface ClusterWanted {
  /** Processes with one node each that send and receive; they form the cluster. */
  readonly loaded: number
  /** Further nodes, several in each process. */
  readonly idle?: { readonly nodes: number; readonly perProcess: number }
  readonly layers?: NodeOptions['layers']
  /** How long each message blocks the event loop of its receiver. */
  readonly workMs?: number
  /** Whether to skip the timing checks. */
  readonly isBrief: boolean
}

/** Results of the audits after a run. */
export interface Audits {
  readonly messages: DeliveryAudit
  /** Membership findings during the load. */
  readonly views: readonly Finding[]
}

export type LoadProcess = Child<LoadOrder>

const program = join(import.meta.dirname, 'load-process.ts')
const joinTimeoutMs = 60_000

/** A cluster of processes that send to each other on command. */
export class LoadCluster {
  readonly memory = new MemoryWatch()
  readonly #harness: ProcessHarness<LoadOrder>
  readonly #wanted: ClusterWanted
  readonly #slots: readonly NodeEndpoint[]
  /** The processes that are ready for commands. */
  readonly #processes: LoadProcess[] = []
  #loaded: readonly LoadProcess[] = []

  private constructor(
    harness: ProcessHarness<LoadOrder>,
    wanted: ClusterWanted,
    places: readonly NodeEndpoint[],
  ) {
    this.#harness = harness
    this.#wanted = wanted
    this.#slots = places
  }

  /** Starts the loaded processes and runs `work`; then audits the journals and removes them. */
  static async run<Result>(
    wanted: ClusterWanted,
    work: (cluster: LoadCluster) => Promise<Result>,
  ): Promise<{ result: Result; audits: Audits }> {
    await using harness = new ProcessHarness<LoadOrder>(program)
    const places = await loopbackEndpoints(wanted.loaded + (wanted.idle?.nodes ?? 0))
    const founders = places.slice(0, wanted.loaded)
    await harness.provision(places, founders)
    const cluster = new LoadCluster(harness, wanted, places)
    try {
      cluster.#loaded = await Promise.all(founders.map((place) => cluster.#start([place], true)))
      const result = await work(cluster)
      return { result, audits: await cluster.#finish() }
    } finally {
      cluster.memory.stop()
    }
  }

  /** The loaded processes, in node order from n0. */
  get loaded(): readonly LoadProcess[] {
    return this.#loaded
  }

  /** Sends a command to every process. */
  askAll(order: LoadOrder): Promise<unknown[]> {
    return Promise.all(this.#processes.map((each) => each.ask(order)))
  }

  /** The connections of all nodes, each counted once. */
  async links(): Promise<LinkCounts> {
    const counts = (await this.askAll({ order: 'count-links' })) as LinkCounts[]
    const ends = (of: keyof LinkCounts): number => counts.reduce((sum, one) => sum + one[of], 0)
    return {
      direct: ends('direct') / 2,
      relayed: ends('relayed') / 2,
      forwarded: ends('forwarded'),
    }
  }

  /** Starts the additional nodes, one process at a time, each after the previous one's nodes have joined. */
  async grow(): Promise<void> {
    const { loaded, idle } = this.#wanted
    if (idle === undefined) return
    const further = this.#slots.slice(loaded)
    for (let at = 0; at < further.length; at += idle.perProcess) {
      await this.#start(further.slice(at, at + idle.perProcess), false)
    }
  }

  /** Resolves when every node sees all others, or after the time limit. */
  async untilComplete(): Promise<void> {
    const untilMs = performance.now() + 3 * promises.rightWithinMs
    while (performance.now() < untilMs) {
      if (this.#auditViews().every(({ isKept }) => isKept)) return
      await new Promise((resolve) => setTimeout(resolve, 250))
    }
  }

  /** How long `createNode` took, in milliseconds, in the order of the starts. */
  joinTimes(): number[] {
    const { views } = new ViewJournals(this.#harness.directory).read()
    return views
      .filter(({ kind }) => kind === 'starting')
      .toSorted((a, b) => a.atMs - b.atMs)
      .flatMap(({ node, atMs }) => {
        const joined = views.find((entry) => entry.node === node && entry.kind === 'joined')
        return joined === undefined ? [] : joined.atMs - atMs
      })
  }

  async #start(nodes: readonly NodeEndpoint[], isLoaded: boolean): Promise<LoadProcess> {
    const { loaded, layers, workMs = 0 } = this.#wanted
    const settings: LoadSettings = {
      nodes,
      directory: this.#harness.directory,
      expect: isLoaded ? loaded : null,
      joinTimeoutMs,
      isLoaded,
      layers,
      workMs,
    }
    const ids = nodes.map(({ nodeId }) => nodeId)
    writeAction(this.#harness.directory, { kind: 'start', nodes: ids })
    const started = await this.#harness.start(ids.join(), [settings])
    this.#processes.push(started)
    this.memory.add(started.pid)
    return started
  }

  /** Waits for all outcomes before the first process closes; audits views while all run. */
  async #finish(): Promise<Audits> {
    this.memory.stop()
    const views = this.#auditViews()
    const counters = await Promise.all(this.loaded.map((each) => each.ask({ order: 'rest' })))
    await Promise.all(this.loaded.map((each) => each.stop({ order: 'close' })))
    return {
      messages: auditChapters(this.#harness.directory, counters as DeliveryCounters[]),
      views,
    }
  }

  #auditViews(): Finding[] {
    const rightWithinMs = this.#wanted.isBrief ? Number.POSITIVE_INFINITY : promises.rightWithinMs
    return auditViews(new ViewJournals(this.#harness.directory).read(), rightWithinMs)
  }
}
