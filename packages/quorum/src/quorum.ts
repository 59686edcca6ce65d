import {
  type AbortSignal,
  type HealthCheck,
  type HealthProblem,
  NodosumError,
} from '@nodosum/kernel'
import {
  type Guest,
  healthCheck,
  type IdleWatch,
  type LockActivity,
  listNames,
  redactForReaders,
  type TableSizes,
} from '@nodosum/kernel/internal'
import { described } from '@nodosum/kernel/options/internal'
import type { AtomicBroadcasts } from './atomic/atomic-broadcasts.ts'
import type { Committed } from './atomic/atomic-coordinator.ts'
import type { BackendProbe } from './backends/backend.ts'
import type { BackendGuard } from './backends/backend-guard.ts'
import type { StoreBackend } from './backends/store-backend.ts'
import type { Lease } from './locks/lease.ts'
import { type LeaseSet, leaseSetOf } from './locks/lease-set.ts'
import { LockGuest } from './locks/lock-guest.ts'
import type { LockService } from './locks/lock-service.ts'
import { Singleton, type SingletonContext, type SingletonDependencies } from './locks/singleton.ts'
import type { QuorumOptions } from './options.ts'
import type { AtomicMethod, AtomicOptions } from './ports.ts'
import type { Register, RegisterService } from './registers/register.ts'
import type { AccessGate } from './voters/access-gate.ts'
import type { ElectionService } from './voters/election-service.ts'
import type { FallbackBackend } from './voters/fallback-backend.ts'
import type { Intent } from './voters/messages.ts'
import type { Voting } from './voters/voting.ts'

/** A lock that this node holds. */
export interface LockSnapshot {
  readonly name: string
  readonly token: number
  readonly since: Date
}

/** This node's participation in a singleton. */
export interface SingletonHandle {
  /** Withdraws this node. Resolves when another node can take over. */
  stop(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

/** The locks and the voter state of a node. */
export interface QuorumSnapshot {
  /** Empty if the locks are in a store. */
  readonly voters: readonly string[]
  /** The locks that this node holds. */
  readonly held: readonly LockSnapshot[]
  /** The number of this node's lock and register operations in flight. */
  readonly pending: number
  /** Null if this node is not a voter. */
  readonly vote: {
    /** False until the other voters admit this node, after its first start or the loss of its disk. */
    readonly isReady: boolean
    /** Whether this node's votes survive a restart, as they do with `dataDirectory`. */
    readonly isKept: boolean
    readonly registers: number
  } | null
}

interface QuorumDependencies extends SingletonDependencies {
  readonly locks: LockService
  readonly registers: RegisterService
  readonly atomic: AtomicBroadcasts | undefined
  readonly voting: Voting | undefined
  readonly store: StoreBackend | undefined
  readonly fallback: FallbackBackend | undefined
  readonly gate: AccessGate | undefined
  readonly guard: BackendGuard | undefined
  readonly options: QuorumOptions
}

const nameLengthMax = 128
const namesMax = 1_000

/** The locks, singletons, registers and atomic broadcasts of one node. Created by `openQuorum`. */
export class Quorum {
  readonly #dependencies: QuorumDependencies
  readonly #singletons = new Set<Singleton>()
  /** Restarts each singleton whose handle has not been stopped. */
  readonly #restarts = new Set<() => void>()
  #isDraining = false
  #probe: Promise<BackendProbe> | undefined

  constructor(dependencies: QuorumDependencies) {
    this.#dependencies = dependencies
  }

  /** Waits for several locks, and acquires all or none. Such calls cannot deadlock each other. */
  lock<Name extends string>(
    names: readonly Name[],
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<LeaseSet<Name>>
  /** Waits for a lock and acquires it. @throws `NO_QUORUM`, `CANCELLED`, `SHUT_DOWN`, `CONFIG_INVALID` */
  lock(name: string, options?: { readonly signal?: AbortSignal | undefined }): Promise<Lease>
  async lock(
    name: string | readonly string[],
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Lease | LeaseSet | null> {
    if (Array.isArray(name))
      return await this.#lockAll('node.lock(names)', name, options?.signal, 'wait')
    const { locks } = this.#dependencies
    return await locks.acquire(parseName('node.lock(name)', name), options?.signal)
  }

  /** Like `lock`, but resolves with null, and keeps none, if another caller holds one of the locks. */
  tryLock<Name extends string>(
    names: readonly Name[],
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<LeaseSet<Name> | null>
  /** Like `lock`, but resolves with null if another caller holds the lock. */
  tryLock(
    name: string,
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Lease | null>
  async tryLock(
    name: string | readonly string[],
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Lease | LeaseSet | null> {
    if (Array.isArray(name))
      return await this.#lockAll('node.tryLock(names)', name, options?.signal, 'give up')
    const { locks } = this.#dependencies
    return await locks.tryAcquire(parseName('node.tryLock(name)', name), options?.signal)
  }

  /**
   * Revokes a lock on any node: its renewals are refused, so its signal aborts, and it passes on at release or
   * expiry. Resolves with the holder, or with null if the lock is free or `holder` names another node.
   */
  revoke(name: string, holder?: string): Promise<string | null> {
    return this.#dependencies.locks.revoke(name, holder)
  }

  /** Runs a function on one of the nodes that call this with the same name. @throws `CONFIG_INVALID` */
  singleton(name: string, run: (context: SingletonContext) => unknown): SingletonHandle {
    const parsed = parseName('node.singleton(name, run)', name)
    // After an undrain, the previous instance may still be stopping.
    let instances: readonly Singleton[] = []
    const start = (): void => {
      const singleton = new Singleton(parsed, run, this.#dependencies)
      this.#singletons.add(singleton)
      instances = [...instances, singleton].filter((one) => this.#singletons.has(one))
    }
    const stop = async (): Promise<void> => {
      this.#restarts.delete(start)
      await Promise.all(instances.map((singleton) => this.#stop(singleton)))
    }
    this.#restarts.add(start)
    if (!this.#isDraining) start()
    return { stop, [Symbol.asyncDispose]: stop }
  }

  /** Returns the register with this name. `T` is not checked at run time. @throws `CONFIG_INVALID` */
  register<T = unknown>(name: string): Register<T> {
    return this.#dependencies.registers.open(parseName('node.register(name)', name))
  }

  /** @throws the errors of `ElectionService.change` */
  async changeVoters(nodeIds: readonly string[]): Promise<void> {
    const elections = this.#elections('node.changeVoters(nodeIds)')
    await this.authorize({ action: 'changeVoters', what: nodeIds.join(' ') })
    await elections.change(nodeIds)
  }

  /** Replaces voters that have lost their majority. @throws the errors of `ElectionService.recover` */
  async recoverVoters(nodeIds: readonly string[]): Promise<readonly string[]> {
    const elections = this.#elections('voters recover')
    await this.authorize({ action: 'changeVoters', what: `recover with ${nodeIds.join(' ')}` })
    return await elections.recover(nodeIds)
  }

  /** Checks an administrative operation by this node's rules, then by the voters'. @throws `ACL_DENIED`, `AUDIT_FAILED` */
  async authorize(intent: Intent): Promise<void> {
    const { gate, voting } = this.#dependencies
    const denial = gate?.authorizeIntent(intent)
    if (denial) throw denial
    if (this.#store === undefined) await voting?.announce(intent)
  }

  /** Call this when the access rules have changed. Ends the leases that they forbid. */
  rulesChanged(): void {
    const { gate, locks } = this.#dependencies
    if (gate !== undefined) locks.reauthorize((name) => gate.authorizeLock(name))
  }

  isVoter(nodeId: string): boolean {
    return this.#dependencies.voting?.isVoter(nodeId) === true
  }

  /** Whether this node belongs to an existing voter set but cannot vote yet. */
  get isAwaitingVote(): boolean {
    return this.#dependencies.voting?.elections.isAwaitingVote === true
  }

  /** Call this once after joining. Waits up to `waitMs` while `isAwaitingVote`. */
  async awaitVote(waitMs: number): Promise<void> {
    await this.#dependencies.voting?.elections.awaitVote(waitMs)
  }

  /** Delivers a message to all members that run its application, or to none. Needs the option `atomic`. */
  async broadcastAtomic(
    method: AtomicMethod,
    payload: unknown,
    options?: AtomicOptions,
  ): Promise<Committed> {
    return await this.#atomic().broadcast(method, payload, options)
  }

  /** Resolves the outcome of a broadcast that failed with `TX_IN_DOUBT`. Needs the option `atomic`. */
  async outcomeOf(id: string): Promise<'committed' | 'aborted'> {
    return await this.#atomic().outcomeOf(id)
  }

  /** Call this when a member joins or becomes reachable again. */
  memberAppeared(member: string): void {
    const { voting, fallback, guard } = this.#dependencies
    voting?.elections.memberAppeared(member)
    fallback?.memberAppeared(member)
    guard?.membersChanged()
  }

  /** Call this when a member announces other applications. */
  memberUpdated(): void {
    this.#dependencies.guard?.membersChanged()
  }

  /** Call this when a member leaves or fails. */
  memberDeparted(member: string, hasLeft: boolean): void {
    this.#dependencies.fallback?.memberDeparted(member, hasLeft)
    this.#dependencies.guard?.membersChanged()
  }

  /** False on a node without voters until it first uses a lock or register. */
  get isUsed(): boolean {
    return this.#store?.isUsed ?? true
  }

  /** Whether a lock is held or has just been asked for, or a singleton has not stopped. */
  get isBusy(): boolean {
    return this.#dependencies.locks.isBusy || this.#singletons.size > 0
  }

  /** Lists the locks that this node holds or waits for, with its recent failure to use the store. */
  activity(): { readonly locks: readonly LockActivity[]; readonly problem: string | null } {
    const singletons = new Map(
      [...this.#singletons].map(({ lockName, problem }) => [
        lockName,
        problem && redactForReaders(problem.detail),
      ]),
    )
    const locks = this.#dependencies.locks.activity(singletons)
    return { locks, problem: this.#store?.problem?.detail ?? null }
  }

  /** Contacts the voters or the store without changing anything. Concurrent callers share one probe. */
  probe(): Promise<BackendProbe> {
    const backend = this.#store ?? (this.#dependencies.voting as Voting)
    this.#probe ??= backend.probe().finally(() => {
      this.#probe = undefined
    })
    return this.#probe
  }

  snapshot(): QuorumSnapshot {
    const { voting, locks } = this.#dependencies
    const held = locks
      .held()
      .map(({ name, token, sinceMs }) => ({ name, token, since: new Date(sinceMs) }))
    if (voting === undefined || this.#store !== undefined) {
      return { voters: [], held, pending: this.#pending, vote: null }
    }
    const { voter, electorate } = voting.voters
    return {
      voters: Object.keys(electorate.facts.voters),
      held,
      pending: this.#pending,
      vote: voting.isVoter(voter.name)
        ? { isReady: voter.isReady, isKept: voting.isDurable, registers: voter.registers }
        : null,
    }
  }

  /** @param present the ids of the members that have not failed or left, including this node */
  health(present: readonly string[]): HealthCheck {
    const { voters, vote, held } = this.snapshot()
    const store = this.#store
    const failing = [store, ...this.#singletons].flatMap((part) => part?.problem ?? [])
    failing.push(...this.#dependencies.locks.problems())
    if (store !== undefined) {
      return healthCheck('quorum', `${held.length} locks held in ${store.description}`, failing)
    }
    const missing = voters.filter((voter) => !present.includes(voter))
    const problems: HealthProblem[] = []
    if (missing.length > 0) {
      problems.push({
        title: 'A voter is missing',
        detail: `missing: ${missing.join(', ')}`,
        remedy: 'Start the missing voters, or replace them with "nodosum voters change".',
        peers: missing,
      })
    }
    if (missing.length * 2 >= voters.length) {
      problems.push({
        title: 'Locks have no quorum',
        detail: 'locks need a majority of the voters',
        remedy: `Start ${listNames(missing)}: locks, singletons and schedules have stopped. If the voters are lost for good, use "nodosum voters recover".`,
        severity: 'critical',
      })
    }
    if (vote?.isReady === false) {
      problems.push({
        title: 'A voter cannot vote yet',
        detail: 'this voter is waiting for the others to admit it',
        remedy: 'Start all other voters, and stop none until this one votes.',
      })
    }
    if (vote?.isKept === false) {
      problems.push({
        title: 'Votes do not survive a restart',
        detail: 'votes are not persisted: set dataDirectory',
        remedy: 'Give each voter a persistent volume.',
        severity: 'minor',
      })
    }
    const summary = `${voters.length - missing.length} of ${voters.length} voters present, ${held.length} locks held`
    return healthCheck('quorum', summary, [...problems, ...failing])
  }

  countTables(tables: TableSizes): void {
    const { locks, atomic, voting, options } = this.#dependencies
    if (!this.isUsed) return
    for (const part of [voting, locks, atomic]) part?.countTables(tables)
    tables.add('quorum_operations', { size: this.#pending, max: options.pendingMax })
  }

  /**
   * Stops all singletons, so that other nodes take them over, and aborts the `stopSignal` of each lease. Work in
   * flight can still acquire locks.
   */
  async drain(): Promise<void> {
    this.#isDraining = true
    this.#dependencies.locks.drain()
    await Promise.all([...this.#singletons].map((singleton) => this.#stop(singleton)))
  }

  /** Returns the part of locks and singletons in the drain of a node. @internal */
  asGuest(idleWatch: IdleWatch): Guest {
    const { locks, logger } = this.#dependencies
    locks.idleWatch = idleWatch
    return new LockGuest(this, locks, logger)
  }

  /** Enters the singletons that `drain` has stopped into their elections again. */
  undrain(): void {
    if (!this.#isDraining) return
    this.#isDraining = false
    this.#dependencies.locks.undrain()
    for (const start of this.#restarts) start()
  }

  /**
   * Rejects new locks, aborts the signals of the held ones and waits for their release. A lock that is still in
   * use after `waitMs`, or one lease period, is left to expire. The node keeps voting.
   */
  async release(waitMs: number = this.#dependencies.options.holderWaitMs): Promise<void> {
    void this.drain()
    this.#restarts.clear()
    this.#dependencies.registers.close()
    await this.#dependencies.locks.close(Math.min(waitMs, this.#dependencies.options.leaseMs))
  }

  /** Calls `release`, and closes the disk and the store. Call it while the channel is still open. */
  async close(): Promise<void> {
    const { atomic, voting, store } = this.#dependencies
    await this.release()
    atomic?.close()
    await Promise.all([voting?.close(), store?.close()])
  }

  /** The store, unless the voters hold the locks. */
  get #store(): StoreBackend | undefined {
    return this.#dependencies.fallback?.isActive === false ? undefined : this.#dependencies.store
  }

  get #pending(): number {
    return (this.#store ?? this.#dependencies.voting?.registers)?.pending ?? 0
  }

  async #lockAll(
    call: string,
    names: readonly string[],
    signal: AbortSignal | undefined,
    ifBusy: 'wait' | 'give up',
  ): Promise<LeaseSet | null> {
    const lockNames = parseNames(call, names)
    const leases = await this.#dependencies.locks.acquireAll(lockNames.values(), signal, ifBusy)
    return leases && leaseSetOf(leases, lockNames)
  }

  async #stop(singleton: Singleton): Promise<void> {
    await singleton.stop()
    this.#singletons.delete(singleton)
    this.#dependencies.locks.idleWatch?.notify()
  }

  #elections(call: string): ElectionService {
    const { voting, store } = this.#dependencies
    if (voting !== undefined) return voting.elections
    const message = `${call} needs voters, but this node keeps its locks in ${store?.description}`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }

  #atomic(): AtomicBroadcasts {
    if (this.#dependencies.atomic !== undefined) return this.#dependencies.atomic
    const message = 'atomic broadcasts need the option atomic of openQuorum'
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
}

/** Maps each distinct name to its lock. An empty list is refused, because its lease would protect nothing. */
function parseNames(call: string, names: readonly string[]): Map<string, string> {
  const parsed = new Map(Array.from(names, (name) => [name, parseName(call, name)]))
  if (parsed.size > 0 && parsed.size <= namesMax) return parsed
  const message = `${call} takes 1 to ${namesMax} different names, not ${parsed.size}`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

function parseName(call: string, name: unknown): string {
  if (typeof name !== 'string' || name === '' || name.length > nameLengthMax) {
    const message = `${call} takes a name of 1 to ${nameLengthMax} characters, not ${described(name)}`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }
  // A lone surrogate would change when a voter writes the name to disk, so replace it for every node.
  return name.toWellFormed()
}
