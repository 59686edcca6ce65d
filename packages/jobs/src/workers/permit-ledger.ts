import type { ApplicationId, NodeId } from '@nodosum/kernel'
import type { ClusterLimits } from '../job-options.ts'
import { isUnsupported, type JobChannel, membersOf } from './job-channel.ts'
import type { Host } from './ports.ts'

/** A waiting worker loses its turn if it has not asked again within this time. */
const waiterMs = 1_000
const censusTimeoutMs = 2_000

/** The permits of one worker: `held` count toward the concurrency limit, and `spent` toward the rate. */
export interface Usage {
  readonly held: number
  readonly spent: number
}

export interface PermitRequest {
  readonly kind: 'permits'
  readonly application: ApplicationId
  readonly limits: ClusterLimits
  readonly usage: Usage
  readonly wanted: number
}

/** The spent permits by process, so that a later coordinator knows of the workers that have gone. */
type Spent = readonly (readonly [process: string, spent: number, ageMs: number])[]

export interface PermitReply {
  readonly granted: number
  readonly spent: Spent
}

export interface PermitDependencies
  extends Pick<Host, 'self' | 'directory' | 'scheduler' | 'logger'> {
  channel(): JobChannel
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

  /** @throws if a worker does not answer the census */
  async request(from: NodeId, { limits, usage, wanted }: PermitRequest): Promise<PermitReply> {
    const { directory, scheduler, channel } = this.#dependencies
    const workers = membersOf(directory, this.#application)
    const processes = workers.map((node) => this.#processOf(node))
    if (this.#counted !== processes.join()) {
      this.#census ??= this.#takeCensus(workers, processes).finally(() => {
        this.#census = null
      })
      await this.#census
    }
    if (this.#counted !== processes.join() || !workers.includes(from))
      return { granted: 0, spent: this.#spent() }
    const atMs = scheduler.nowMs()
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
      held: usage.held + granted,
      spent: usage.spent + granted,
      atMs,
    })
    const [next] = this.#waiting.keys()
    if (next !== undefined && available > granted) {
      channel().trySend(next, { kind: 'permits', application: this.#application })
    }
    return { granted, spent: limits.clusterRate === undefined ? [] : this.#spent() }
  }

  #available(
    { clusterConcurrencyMax, clusterRate }: ClusterLimits,
    processes: readonly string[],
  ): number {
    const sinceMs = this.#dependencies.scheduler.nowMs() - (clusterRate?.perMs ?? 0) - waiterMs
    let slots = clusterConcurrencyMax ?? Number.MAX_SAFE_INTEGER
    let starts = clusterRate?.max ?? Number.MAX_SAFE_INTEGER
    for (const [process, { held, spent, atMs }] of this.#usage) {
      if (processes.includes(process)) slots -= held
      else if (atMs < sinceMs || spent === 0) this.#usage.delete(process)
      if (this.#usage.has(process)) starts -= spent
    }
    return Math.min(slots, starts)
  }

  async #takeCensus(workers: readonly NodeId[], processes: readonly string[]): Promise<void> {
    const { channel, scheduler } = this.#dependencies
    const deposals = this.#deposals
    const census = { kind: 'census', application: this.#application }
    this.#counted = null
    const answers = await Promise.all(
      workers.map(async (node) => {
        try {
          const answer = await channel().request(node, census, { timeoutMs: censusTimeoutMs })
          return answer as ReturnType<PermitLedger['answerCensus']>
        } catch (error) {
          if (!isUnsupported(error)) throw error
          return { usage: { held: 0, spent: 0 }, spent: [] }
        }
      }),
    )
    for (const { spent } of answers) this.#merge(spent)
    for (const [index, { usage }] of answers.entries()) {
      this.#usage.set(processes[index] as string, { ...usage, atMs: scheduler.nowMs() })
    }
    if (deposals === this.#deposals) this.#counted = processes.join()
  }

  #merge(all: Spent): void {
    for (const [process, spent, ageMs] of all) {
      const atMs = this.#dependencies.scheduler.nowMs() - ageMs
      if (atMs >= (this.#usage.get(process)?.atMs ?? atMs))
        this.#usage.set(process, { held: 0, spent, atMs })
    }
  }

  #spent(): Spent {
    const nowMs = this.#dependencies.scheduler.nowMs()
    return [...this.#usage].map(([process, { spent, atMs }]) => [process, spent, nowMs - atMs])
  }

  #processOf(node: NodeId): string {
    return `${node} ${this.#dependencies.directory.bootId?.(node) ?? ''}`
  }
}
