import {
  type HostPort,
  isError,
  type NodeRegistry,
  type Random,
  type RegisteredNode,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { abortable } from './adapters/abortable.ts'
import { errorText } from './adapters/error-text.ts'
import { ownHosts } from './adapters/own-hosts.ts'
import type { Discovery, Found } from './discovery.ts'
import { electFounder } from './founder-election.ts'
import {
  addressesOf,
  expiryMs,
  explainSilence,
  freshMs,
  isFresh,
  recordsMax,
} from './registry-records.ts'

const startingIntervalMs = 500
const memberIntervalMs = 1_000
const memberIntervalMsMax = 10_000
const pruneIntervalMs = 10_000
/** Failed prunes in a row that do not yet count as lasting. */
const pruneFailuresTolerated = 1

/** A peer's other addresses are tried once its first has been listed for this long without contact. */
const firstHostMs = 2_000

/** The node that registers itself. */
export interface Registrant {
  readonly nodeId: string
  readonly bootId: string
  /** The advertised or bound address. A wildcard stands for the addresses of the network interfaces. */
  readonly address: HostPort
  keyIds(): readonly string[]
  hasJoined(): boolean
  /** Returns the nodes that it is in contact with. */
  members(): readonly { readonly bootId: string }[]
  /** Probes a TCP port. Never rejects. */
  checkPort(address: HostPort, signal: AbortSignal): Promise<'open' | 'refused' | 'silent'>
  /** Called if it is elected to form the cluster. Null if it forms one by another rule. */
  readonly formCluster: (() => void) | null
  readonly scheduler: Scheduler
  readonly random: Random
}

/** Registers a node from its first lookup until `withdraw`, and finds its peers in the same registry. */
export class RegistryDiscovery implements Discovery {
  readonly #registry: NodeRegistry
  readonly #self: Registrant
  readonly #hosts: readonly string[]
  #others: readonly (RegisteredNode & { readonly listedMs: number })[] = []
  #problem: string | null = null
  /** The number of rounds since the registry last failed. */
  #rounds = 0
  #firstRound: Promise<void> | null = null
  #timer: TimerHandle | null = null
  #prunedMs = Number.NEGATIVE_INFINITY
  #pruneFailures = 0
  #pruneProblem: string | undefined
  readonly #closing = new AbortController()

  constructor(registry: NodeRegistry, self: Registrant) {
    this.#registry = registry
    this.#self = self
    this.#hosts = ownHosts(self.address.host)
  }

  async find(signal: AbortSignal): Promise<Found> {
    this.#firstRound ??= this.#runRound()
    await abortable(signal, async () => await this.#firstRound)
    const { description } = this.#registry
    if (this.#problem !== null) {
      return {
        addresses: [],
        reason: 'failed',
        detail: `cannot use ${description}: ${this.#problem}`,
      }
    }
    const nowMs = this.#self.scheduler.nowMs()
    const known = new Set(this.#self.members().map(({ bootId }) => bootId))
    const unknown = this.#seeds().filter(({ bootId }) => !known.has(bootId))
    const addresses = unknown.flatMap((one) =>
      addressesOf(one).slice(0, nowMs - one.listedMs < firstHostMs ? 1 : undefined),
    )
    const silent = unknown.filter(({ isMember }) => isMember)
    const cause = silent.length === 0 ? '' : `; ${explainSilence(silent, this.#self.keyIds())}`
    const detail = `other nodes in ${description}: ${this.#others.length}${cause}`
    const reason = addresses.length === 0 ? 'empty' : null
    return { addresses, reason, detail, problem: this.#pruneProblem }
  }

  expectsPeers(): boolean {
    return this.#others.some((one) => one.isMember && isFresh(one))
  }

  async withdraw(): Promise<void> {
    this.#closing.abort()
    this.#timer?.cancel()
    await this.#registry.close()
  }

  /** Selects the nodes to contact. Few are contacted per round, so dead ones must not crowd out the others. */
  #seeds() {
    const fresh = this.#others.filter(isFresh)
    if (this.expectsPeers() || this.#self.hasJoined())
      return fresh.filter(({ isMember }) => isMember)
    // A member with a stale record may only have lost the registry.
    const stale = this.#others.filter(({ isMember }) => isMember)
    const founders = this.#self.formCluster === null ? fresh : fresh.slice(0, 1)
    return [...founders, ...this.#self.random.shuffle(stale).slice(0, 2)]
  }

  async #runRound(): Promise<void> {
    try {
      const records = await this.#renewAndList(this.#self.hasJoined())
      await (this.#self.hasJoined() ? this.#pruneIfDue() : this.#elect(records))
      this.#rounds += 1
      this.#problem = null
    } catch (error) {
      this.#rounds = 0
      this.#problem = errorText(isError(error) ? error.message : error)
    }
    if (this.#closing.signal.aborted) return
    this.#timer = this.#self.scheduler.after(this.#nextDelayMs(), () => void this.#runRound())
  }

  async #renewAndList(isMember: boolean): Promise<readonly RegisteredNode[]> {
    this.#closing.signal.throwIfAborted()
    const { nodeId, bootId, address, scheduler } = this.#self
    const keyIds = this.#self.keyIds()
    await this.#registry.renew({
      nodeId,
      bootId,
      hosts: this.#hosts,
      port: address.port,
      keyIds,
      isMember,
    })
    const records = await this.#registry.list(recordsMax)
    const listed = new Map(this.#others.map((one) => [one.bootId, one.listedMs]))
    this.#others = records
      .filter((one) => one.bootId !== bootId)
      .map((one) => ({ ...one, listedMs: listed.get(one.bootId) ?? scheduler.nowMs() }))
    return records
  }

  async #elect(records: readonly RegisteredNode[]): Promise<void> {
    const { bootId, formCluster } = this.#self
    if (formCluster === null) return
    const { signal } = this.#closing
    const isElected = await electFounder(records, {
      bootId,
      keyIds: this.#self.keyIds(),
      // After an outage of the registry, the records of running members are stale too.
      hasWaited: this.#rounds * startingIntervalMs >= freshMs,
      // A signal per probe, because many listeners on one cause a warning.
      isListening: async (address) =>
        (await this.#self.checkPort(address, AbortSignal.any([signal]))) === 'open',
      claim: () => this.#renewAndList(true),
    })
    if (isElected && !signal.aborted) formCluster()
  }

  /** Only members prune: a starting node would delete the evidence that a cluster may be running. */
  async #pruneIfDue(): Promise<void> {
    const nowMs = this.#self.scheduler.nowMs()
    if (nowMs - this.#prunedMs < pruneIntervalMs) return
    this.#prunedMs = nowMs
    try {
      await this.#registry.prune(expiryMs)
      this.#pruneFailures = 0
      this.#pruneProblem = undefined
    } catch (error) {
      // The round goes on, because its records are still valid.
      this.#pruneFailures += 1
      if (this.#pruneFailures <= pruneFailuresTolerated) return
      const cause = errorText(isError(error) ? error.message : error)
      this.#pruneProblem = `cannot delete the records of dead nodes from ${this.#registry.description}: ${cause}`
    }
  }

  /** Members of a large cluster renew less often, because a starting node needs only one fresh record. */
  #nextDelayMs(): number {
    if (!this.#self.hasJoined()) return startingIntervalMs
    const spreadMs = Math.min(
      this.#self.members().length * 100,
      memberIntervalMsMax - memberIntervalMs,
    )
    return memberIntervalMs + this.#self.random.float() * spreadMs
  }
}

/** Lists the running nodes without registering. */
export function readRegistry(registry: NodeRegistry): Discovery {
  const find = async (): Promise<Found> => {
    try {
      const nodes = (await registry.list(recordsMax)).filter(isFresh)
      const addresses = nodes.flatMap((one) => addressesOf(one).slice(0, 1))
      const detail = `nodes in ${registry.description}: ${nodes.length}`
      return { addresses, reason: nodes.length === 0 ? 'empty' : null, detail }
    } catch (error) {
      return { addresses: [], reason: 'failed', detail: errorText(error) }
    }
  }
  return { find: (signal) => abortable(signal, find), withdraw: () => registry.close() }
}
