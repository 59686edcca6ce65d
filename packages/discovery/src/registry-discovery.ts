import {
  afterCoarse,
  type HostPort,
  isError,
  type Random,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { type NodeRegistry, type RegisteredNode, untilTurnMs } from '@nodosum/kernel/internal'
import { abortable } from './adapters/abortable.ts'
import { errorText } from './adapters/error-text.ts'
import { ownHosts } from './adapters/own-hosts.ts'
import type { Discovery, Found } from './discovery.ts'
import { electFounder } from './founder-election.ts'
import {
  addressesOf,
  expiryMs,
  explainSilence,
  explainStale,
  freshMs,
  isFresh,
  isRunning,
  type ObservedNode,
  Renewals,
  recordsMax,
  sharesKey,
} from './registry-records.ts'

const startingIntervalMs = 500
/** The interval while a starting node waits to see a fresh record being renewed. */
const confirmIntervalMs = 100
/** A round that ends this much later than it was due breaks the series of renewals. */
const stallMs = 3_000
/** The limit of a read that must not omit any member. */
const allRecords = 65_536
const memberIntervalMs = 1_000
const memberIntervalMsMax = 10_000
/**
 * Members that take turns renew at least this often, unless their number alone makes them slower. A longer period would
 * shorten the pause after which a member counts as gone, which is measured from its last renewal.
 */
const turnPeriodMs = 4_000
/** Members take turns after this many calm rounds in a row. */
const calmRoundsMin = 5
/** A renewal this shortly before a turn serves as that turn. */
const servedMs = 250
/** If no other member has renewed for this long, more than one has missed its turn. */
const uncoveredMs = 2.5 * memberIntervalMs
const pruneIntervalMs = 10_000
/** Failed prunes in a row that do not yet count as lasting. */
const pruneFailuresTolerated = 1

/** A peer's other addresses are tried once its first has been listed for this long without contact. */
const firstHostMs = 2_000
/** A node that is still starting after this long may be unable to dial any member, so members dial it. */
const stuckStartMs = 2_000

interface Reading {
  readonly atMs: number
  /** Since when this node has renewed its own record without a failure or a stall. */
  readonly unbrokenSinceMs: number
  readonly rows: readonly (ObservedNode & { readonly host: string })[]
}

/** The node that registers itself. */
export interface Registrant {
  readonly nodeId: string
  readonly bootId: string
  /** The advertised or bound address. A wildcard stands for the addresses of the network interfaces. */
  readonly address: HostPort
  keyIds(): readonly string[]
  hasJoined(): boolean
  /** Returns the nodes that it is in contact with. */
  members(): readonly { readonly bootId: string; readonly state?: string }[]
  /** Whether it needs all records, every second, to learn the fate of a process. */
  isInDoubt?(): boolean
  /** Receives the other nodes' records after each renewal of its own, and null after each failure. */
  onRead?(reading: Reading | null): void
  /** Probes a TCP port. Never rejects. */
  checkPort(address: HostPort, signal: AbortSignal): Promise<'open' | 'refused' | 'silent'>
  /** Called if it is elected to form the cluster. Null if it forms one by another rule. */
  readonly formCluster: (() => void) | null
  readonly scheduler: Scheduler
  readonly random: Random
}

/**
 * Registers a node from its first lookup until `withdraw`, and finds its peers in the same registry.
 *
 * The registry is a witness: it tells a dead member from a split, but never fails a member, so a database outage
 * stops no request. A split stops neither side, because the chosen side could die too. A record is deleted only
 * by its own process or by age, or the two sides of a partition would erase each other. Its key ids tell another
 * secret from a firewall.
 */
export class RegistryDiscovery implements Discovery {
  readonly #registry: NodeRegistry
  readonly #self: Registrant
  readonly #hosts: readonly string[]
  #others: readonly ObservedNode[] = []
  readonly #renewals = new Renewals()
  #unbrokenSinceMs: number | null = null
  /** Resolves at the end of the next round. */
  #nextRound = Promise.withResolvers<void>()
  #problem: string | null = null
  /** The pauses between the rounds since the registry last failed. */
  #waitedMs = 0
  #firstRound: Promise<void> | null = null
  #timer: TimerHandle | null = null
  #prunedMs = Number.NEGATIVE_INFINITY
  #calmRounds = 0
  /** The registry's clock minus the monotonic one. */
  #clockOffsetMs = 0
  #pruneFailures = 0
  #pruneProblem: string | undefined
  readonly #closing = new AbortController()

  constructor(registry: NodeRegistry, self: Registrant) {
    this.#registry = registry
    this.#self = self
    this.#hosts = ownHosts(self.address.host)
  }

  async find(signal: AbortSignal): Promise<Found> {
    this.#firstRound ??= this.#runRound(this.#self.scheduler.nowMs())
    await abortable(signal, async () => {
      await this.#firstRound
      // Waiting here saves the caller's pause between lookups.
      while (this.#isConfirming() && !this.#closing.signal.aborted) await this.#nextRound.promise
    })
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
    const cause = this.#explain(unknown.filter(({ isMember }) => isMember))
    const detail = `other nodes in ${description}: ${this.#others.length}${cause}`
    const reason = addresses.length === 0 ? 'empty' : null
    return { addresses, reason, detail, problem: this.#pruneProblem }
  }

  expectsPeers(): boolean {
    return this.#others.some((one) => one.isMember && isRunning(one))
  }

  async withdraw(): Promise<void> {
    this.#closing.abort()
    this.#timer?.cancel()
    this.#nextRound.resolve()
    await this.#registry.close()
  }

  /** Selects the nodes to contact. Few are contacted per round, so dead ones must not crowd out the others. */
  #seeds(): readonly ObservedNode[] {
    const running = this.#others.filter(isRunning)
    if (this.#self.hasJoined()) return running.filter((one) => one.isMember || this.#isStuck(one))
    if (this.expectsPeers()) return running.filter(({ isMember }) => isMember)
    return this.#self.formCluster === null ? running : running.slice(0, 1)
  }

  /** A node with another key could not read the packets. */
  #isStuck(starting: ObservedNode): boolean {
    const waitedMs = this.#self.scheduler.nowMs() - starting.listedMs
    return waitedMs >= stuckStartMs && sharesKey(starting, this.#self.keyIds())
  }

  #isConfirming(): boolean {
    if (this.#problem !== null || this.#self.hasJoined() || this.expectsPeers()) return false
    return this.#others.some((one) => one.isMember && isFresh(one))
  }

  /** @param silent the running members that have not responded */
  #explain(silent: readonly ObservedNode[]): string {
    if (silent.length > 0) return `; ${explainSilence(silent, this.#self.keyIds())}`
    const stale = this.#others.filter(({ isMember }) => isMember)
    if (stale.length === 0 || this.expectsPeers() || this.#self.hasJoined()) return ''
    return `; ${explainStale(stale, this.#self.keyIds())}`
  }

  async #runRound(dueMs: number): Promise<void> {
    const { scheduler } = this.#self
    try {
      const atMs = scheduler.nowMs()
      const records = await this.#renewAndList(this.#self.hasJoined())
      this.#report(atMs, dueMs)
      await (this.#self.hasJoined() ? this.#pruneIfDue() : this.#elect(records))
      this.#problem = null
    } catch (error) {
      this.#unbrokenSinceMs = null
      this.#problem = errorText(isError(error) ? error.message : error)
      this.#self.onRead?.(null)
    }
    this.#nextRound.resolve()
    if (this.#closing.signal.aborted) return
    this.#nextRound = Promise.withResolvers()
    this.#calmRounds = this.#isCalm() ? this.#calmRounds + 1 : 0
    const delayMs = this.#nextDelayMs()
    this.#waitedMs = this.#problem === null ? this.#waitedMs + delayMs : 0
    this.#schedule(scheduler.nowMs() + delayMs, this.#turnTakers().length)
  }

  /** A long pause is taken in steps, so that a doubt ends it, or the loss of half of the members. */
  #schedule(roundMs: number, members: number): void {
    const { scheduler, isInDoubt } = this.#self
    const leftMs = roundMs - scheduler.nowMs()
    const isLast = leftMs < 1.5 * memberIntervalMs
    const dueMs = isLast ? roundMs : scheduler.nowMs() + memberIntervalMs
    const step = (): void => {
      const isDue = isLast || scheduler.nowMs() - dueMs > stallMs
      if (isDue || isInDoubt?.() === true || this.#turnTakers().length <= members / 2)
        void this.#runRound(dueMs)
      else this.#schedule(roundMs, members)
    }
    this.#timer = isLast
      ? scheduler.after(leftMs, step)
      : afterCoarse(scheduler, memberIntervalMs, step)
  }

  #report(atMs: number, dueMs: number): void {
    const nowMs = this.#self.scheduler.nowMs()
    if (this.#unbrokenSinceMs === null || nowMs - dueMs > stallMs) this.#unbrokenSinceMs = nowMs
    const rows = this.#others.map((one) => ({ ...one, host: one.hosts[0] ?? '' }))
    this.#self.onRead?.({ atMs, unbrokenSinceMs: this.#unbrokenSinceMs, rows })
  }

  async #renewAndList(isMember: boolean): Promise<readonly RegisteredNode[]> {
    this.#closing.signal.throwIfAborted()
    const { nodeId, bootId, address, scheduler } = this.#self
    const keyIds = this.#self.keyIds()
    const self = { nodeId, bootId, hosts: this.#hosts, port: address.port, keyIds, isMember }
    const limit = this.#self.isInDoubt?.() ? allRecords : recordsMax
    let readMs = scheduler.nowMs()
    let records: readonly RegisteredNode[]
    // In an election, the record must be committed before the read, so that one of two rivals sees the other.
    if (this.#self.hasJoined()) {
      records = await this.#registry.renewAndList(self, limit)
    } else {
      await this.#registry.renew(self)
      readMs = scheduler.nowMs()
      records = await this.#registry.list(limit)
    }
    if (records[0] !== undefined) this.#clockOffsetMs = records[0].clockMs - scheduler.nowMs()
    this.#others = this.#renewals.observe(records, readMs).filter((one) => one.bootId !== bootId)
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
      hasWaited: this.#waitedMs >= freshMs,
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
    const isShared =
      this.#calmRounds >= calmRoundsMin &&
      this.#pruneFailures === 0 &&
      !this.#others.some(({ port, ageMs }) => port !== 0 && ageMs >= expiryMs)
    const sharers = isShared ? Math.max(1, this.#turnTakers().length) : 1
    if (nowMs - this.#prunedMs < sharers * pruneIntervalMs) return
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

  #turnTakers(): string[] {
    return this.#self.members().flatMap(({ bootId, state }) => (state === 'left' ? [] : bootId))
  }

  /** Whether other members keep some record fresh, and no process waits for this one to read the registry. */
  #isCalm(): boolean {
    if (this.#problem !== null || !this.#self.hasJoined() || this.#self.isInDoubt?.()) return false
    const known = new Set(this.#self.members().map(({ bootId }) => bootId))
    const fresh = this.#others.filter(isFresh)
    return (
      fresh.every(({ bootId, isMember }) => isMember && known.has(bootId)) &&
      fresh.some(({ ageMs }) => ageMs < uncoveredMs)
    )
  }

  /** Members take turns, or else renew less often in a large cluster, because a starting node needs only one fresh record. */
  #nextDelayMs(): number {
    if (!this.#self.hasJoined())
      return this.#isConfirming() ? confirmIntervalMs : startingIntervalMs
    const { bootId: self, scheduler, random } = this.#self
    const nodes = this.#turnTakers()
    const spreadMs = Math.min(nodes.length * 100, memberIntervalMsMax - memberIntervalMs)
    const turns = { self, nodes, clockMs: scheduler.nowMs() + this.#clockOffsetMs }
    const periodMsMax = Math.max(turnPeriodMs, memberIntervalMs + spreadMs)
    const turnMs =
      this.#calmRounds < calmRoundsMin
        ? null
        : untilTurnMs(turns, { stepMs: memberIntervalMs, periodMsMax }, servedMs)
    return turnMs ?? memberIntervalMs + random.float() * spreadMs
  }
}
