import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { type ClusterLimits, membersOf } from '@nodosum/messaging/internal'
import type { Host } from './job-channel.ts'
import { type RateRegisters, type Spent, type Starts, StoredRate } from './stored-rate.ts'

/** A waiting worker loses its turn if it has not asked again within this time. */
const waiterMs = 1_000
const censusTimeoutMs = 2_000

/** The permits of one worker: `held` count toward the concurrency limit, and `spent` toward the rate. */
export interface Usage {
  readonly held: number
  readonly spent: number
  /** Lets the starts of a worker expire on time after it has gone. */
  readonly starts?: Starts
}

/** Reports a worker's use of the cluster-wide limits to the coordinator, and asks for more. */
export interface PermitRequest {
  readonly kind: 'permits'
  readonly application: ApplicationId
  readonly limits: ClusterLimits
  readonly usage: Usage
  readonly wanted: number
}

export interface PermitReply {
  readonly granted: number
  readonly spent: Spent
}

export interface PermitDependencies
  extends Pick<Host, 'self' | 'directory' | 'scheduler' | 'logger' | 'channel'> {
  /** Resolves with undefined on a node whose store cannot keep them. */
  registers(): Promise<RateRegisters | undefined>
}

/**
 * Coordinates an application's cluster-wide limits. Before a node grants permits, it takes a census of what all
 * workers hold. The census also deposes any other coordinator, so the workers need not agree on one.
 */
export class PermitLedger {
  /** Counts the censuses that this node has answered. */
  epoch = 0
  readonly #application: ApplicationId
  readonly #dependencies: PermitDependencies
  /** By process. An entry outlives its worker by the rate's period. */
  readonly #usage = new Map<string, Usage & { readonly atMs: number }>()
  /** When each waiting worker last asked, in the order of their turns. */
  readonly #waiting = new Map<NodeId, number>()
  /** The processes that answered this node's census. Null unless it is the coordinator. */
  #counted: string | null = null
  #deposals = 0
  #stored: StoredRate | undefined
  #census: Promise<void> | null = null

  constructor(application: ApplicationId, dependencies: PermitDependencies) {
    this.#application = application
    this.#dependencies = dependencies
  }

  answerCensus(from: NodeId, usage: Usage = { held: 0, spent: 0 }): { usage: Usage; spent: Spent } {
    this.epoch += 1
    if (from !== this.#dependencies.self) this.#deposals += 1
    this.#counted = null
    return { usage, spent: this.#spent() }
  }

  /** Keeps a copy of the coordinator's table. */
  learn(spent: Spent): void {
    if (this.#counted !== null || this.#census !== null) return
    this.#usage.clear()
    this.#merge(spent)
  }

  /** @throws if a worker does not answer the census, or the store fails */
  async request(from: NodeId, { limits, usage, wanted }: PermitRequest): Promise<PermitReply> {
    const { directory, scheduler, channel } = this.#dependencies
    const workers = membersOf(directory, this.#application)
    const processes = workers.map((node) => this.#processOf(node))
    if (this.#counted !== processes.join()) {
      this.#census ??= this.#takeCensus(workers, processes, limits).finally(() => {
        this.#census = null
      })
      await this.#census
    }
    if (this.#counted !== processes.join() || !workers.includes(from))
      return { granted: 0, spent: this.#spent() }
    const atMs = scheduler.nowMs()
    const spentBefore = this.#usage.get(this.#processOf(from))?.spent
    this.#usage.set(this.#processOf(from), { ...usage, atMs })
    if (wanted > 0) this.#waiting.set(from, atMs)
    else this.#waiting.delete(from)
    for (const [node, askedMs] of this.#waiting)
      if (atMs - askedMs > waiterMs) this.#waiting.delete(node)
    const available = this.#available(limits, processes)
    const turn = [...this.#waiting.keys()].indexOf(from)
    const granted =
      turn >= 0 && turn < available
        ? Math.min(wanted, Math.ceil(available / this.#waiting.size))
        : 0
    if (granted > 0) this.#waiting.delete(from)
    this.#usage.set(this.#processOf(from), {
      ...usage,
      held: usage.held + granted,
      spent: usage.spent + granted,
      atMs,
    })
    const [next] = this.#waiting.keys()
    if (next !== undefined && available > granted) {
      channel.trySend(next, { kind: 'permits', application: this.#application })
    }
    if (limits.clusterRate === undefined) return { granted, spent: [] }
    // Saved before the jobs start, so that a kill cannot lose them.
    if (granted > 0 || usage.spent !== spentBefore) await this.#save()
    return { granted, spent: this.#spent() }
  }

  async #save(): Promise<void> {
    await this.#stored
      ?.save(() => this.#spent())
      .catch((error: unknown) => {
        // The next census reads the register again.
        this.#counted = null
        throw error
      })
  }

  async #load(): Promise<Spent> {
    const registers = await this.#dependencies.registers()
    if (registers === undefined) return []
    this.#stored ??= new StoredRate(registers, this.#application, this.#dependencies.scheduler)
    return await this.#stored.load()
  }

  #available(
    { clusterConcurrencyMax, clusterRate }: ClusterLimits,
    processes: readonly string[],
  ): number {
    const sinceMs = this.#dependencies.scheduler.nowMs() - (clusterRate?.perMs ?? 0) - waiterMs
    let slots = clusterConcurrencyMax ?? Number.MAX_SAFE_INTEGER
    let starts = clusterRate?.max ?? Number.MAX_SAFE_INTEGER
    for (const [process, { held, spent, atMs, starts: groups = [] }] of this.#usage) {
      if (processes.includes(process)) slots -= held
      else if (atMs < sinceMs || spent === 0) this.#usage.delete(process)
      else for (const [count, ageMs] of groups) if (atMs - ageMs < sinceMs) starts += count
      if (this.#usage.has(process)) starts -= spent
    }
    return Math.min(slots, starts)
  }

  async #takeCensus(
    workers: readonly NodeId[],
    processes: readonly string[],
    { clusterRate }: ClusterLimits,
  ): Promise<void> {
    const { channel, scheduler } = this.#dependencies
    const deposals = this.#deposals
    const census = { kind: 'census', application: this.#application }
    this.#counted = null
    const answers = await Promise.all(
      workers.map(async (node) => {
        const answer = await channel.request(node, census, { timeoutMs: censusTimeoutMs })
        return answer as ReturnType<PermitLedger['answerCensus']>
      }),
    )
    if (clusterRate !== undefined) this.#merge(await this.#load())
    for (const { spent } of answers) this.#merge(spent)
    for (const [index, { usage }] of answers.entries()) {
      this.#usage.set(processes[index] as string, { ...usage, atMs: scheduler.nowMs() })
    }
    if (deposals === this.#deposals) this.#counted = processes.join()
  }

  #merge(all: Spent): void {
    for (const [process, spent, ageMs, starts] of all) {
      const atMs = this.#dependencies.scheduler.nowMs() - ageMs
      if (atMs >= (this.#usage.get(process)?.atMs ?? atMs))
        this.#usage.set(process, { held: 0, spent, atMs, ...(starts && { starts }) })
    }
  }

  #spent(): Spent {
    const nowMs = this.#dependencies.scheduler.nowMs()
    return [...this.#usage].map(([process, { spent, atMs, starts }]) =>
      starts === undefined
        ? [process, spent, nowMs - atMs]
        : [process, spent, nowMs - atMs, starts],
    )
  }

  #processOf(node: NodeId): string {
    return `${node} ${this.#dependencies.directory.bootId?.(node) ?? ''}`
  }
}
