import type { BootId, HealthCheck, NodeId, NodosumError } from '@nodosum/kernel'
import type { MemberObserver } from '@nodosum/kernel/internal'
import { formatHostPort, Supervisor, type TableSizes, unreachable } from '@nodosum/kernel/internal'
import type { MembershipCounters } from '../core/counters.ts'
import type { LostProcess } from '../core/departure.ts'
import type { Effect, MembershipView, PacketAddress } from '../core/effects.ts'
import type { Member, MemberChange, PortAnswer, QuarantineStatus } from '../core/member.ts'
import { MembershipCore } from '../core/membership-core.ts'
import type { RegistryReading } from '../core/registry-witness.ts'
import type { UserEvent } from '../core/user-events.ts'
import type { Forwarding, TcpFallback } from '../ports.ts'
import { denialError, fatalError, heldBackError } from './join-errors.ts'
import { MembershipDiagnostics } from './membership-diagnostics.ts'
import { membershipHealth } from './membership-health.ts'
import { NodeSearch } from './node-search.ts'
import { PacketPaths, type TcpFallbackCounters } from './packet-paths.ts'
import { PendingJoin } from './pending-join.ts'
import { ProtocolTimer } from './protocol-timer.ts'
import type { MembershipServiceOptions } from './service-options.ts'
import { SnapshotWriter } from './snapshot-writer.ts'
import { Subscriptions } from './subscriptions.ts'

const startTimeoutMsDefault = 30_000

/** Runs the membership protocol with real packets and timers. */
export class MembershipService {
  /** Called when this node must shut down: another process has its id, or a member has removed it. */
  onConflict: ((error: NodosumError) => void) | null = null
  /**
   * Called when the port of a failed or departed member refuses connections. Its process has probably exited,
   * but a proxy in front of it may just be restarting.
   */
  onEnded: ((nodeId: NodeId, bootId: BootId) => void) | null = null
  /** Called when a member that has failed or left is gone, is no longer listed, or shows signs of life again. */
  onDeparture: ((member: Member) => void) | null = null
  /** Called when the table of nodes may have changed the result of `lost`. */
  onWitness: (() => void) | null = null
  /** Called with the sender's address when a packet is sealed with a key that this node lacks. */
  onUnknownKey: ((from: PacketAddress) => void) | null = null
  readonly #core: MembershipCore
  readonly #settings: MembershipServiceOptions
  readonly #supervisor: Supervisor
  readonly #subscriptions: Subscriptions
  readonly #snapshots: SnapshotWriter | null
  readonly #abort = new AbortController()
  readonly #timer: ProtocolTimer
  readonly #join: PendingJoin
  /** The core must not tick before `start`; otherwise it would form a cluster without looking for peers. */
  #isStarted = false
  #closed = false
  readonly #paths: PacketPaths
  readonly #search: NodeSearch
  readonly #diagnostics: MembershipDiagnostics
  /** The TCP probes in flight, which all callers share. There is at most one per member address. */
  readonly #portProbes = new Map<string, Promise<PortAnswer>>()
  #isFarAddress: (address: PacketAddress) => boolean = () => false

  constructor(settings: MembershipServiceOptions) {
    this.#settings = settings
    const { logger, scheduler } = settings
    this.#supervisor = new Supervisor({ logger, name: 'membership' })
    this.#subscriptions = new Subscriptions(this.#supervisor)
    this.#core = new MembershipCore({
      ...settings,
      nowMs: scheduler.nowMs(),
      startedMs: scheduler.wallMs(),
      hasDisk: settings.hasDisk ?? settings.snapshots !== undefined,
      handles: [
        'departure',
        'away',
        'removed',
        'indirect',
        ...(settings.checkPort ? (['checkPort'] as const) : []),
      ],
    })
    this.#timer = new ProtocolTimer(this.#core, scheduler, () => this.#perform())
    this.#diagnostics = new MembershipDiagnostics(this.#core, scheduler, logger)
    this.#paths = new PacketPaths({
      ...settings,
      detour: settings.detour ?? null,
      forwarding: settings.forwarding ?? null,
      members: () => [...this.#core.unlisted(), ...this.#core.members()],
      member: (nodeId) => this.#core.member(nodeId),
      supervisor: this.#supervisor,
      cameBack: (from) => this.#search.heard(from),
      received: (from, content) => {
        this.#search.heard(from)
        this.#core.handlePacket(this.#nowMs, from, content)
        this.#perform()
      },
      unknownKey: (from) => this.onUnknownKey?.(from),
    })
    this.#search = new NodeSearch({
      ...settings,
      supervisor: this.#supervisor,
      members: () => this.#core.members(),
      isFormed: () => this.#core.isFormed,
      join: (addresses) => {
        this.#core.join(this.#nowMs, addresses)
        this.#perform()
      },
      tcpProblem: () => this.#paths.lastProblem,
      refusedPackets: () => this.#paths.refusals.last,
    })
    this.#join = new PendingJoin(settings, this.#search)
    const { snapshots: store } = settings
    const supervisor = this.#supervisor
    this.#snapshots = store ? new SnapshotWriter({ store, supervisor, scheduler, logger }) : null
  }

  /** Sets the routes that use connections, which are created after this service. Call it before `start`. */
  useRoutes(routes: {
    readonly detour: TcpFallback | null
    readonly forwarding: Forwarding | null
    /** Whether a TCP address is reachable only through other members. Such addresses are never probed. */
    readonly isFarAddress: (address: PacketAddress) => boolean
  }): void {
    this.#paths.useRoutes(routes.detour, routes.forwarding)
    this.#isFarAddress = routes.isFarAddress
  }

  /**
   * Starts listening and searching for peers. Resolves once this node has joined or formed a cluster.
   *
   * @throws `JOIN_TIMEOUT` after `timeoutMs` (default: 30 s), `NODE_ID_CONFLICT`, `JOIN_REFUSED` if a member rejects this
   * node, `VERSION_INCOMPATIBLE`, `CANCELLED`. The caller must then call `close`.
   */
  async start(
    options: { timeoutMs?: number; signal?: AbortSignal | undefined } = {},
  ): Promise<void> {
    const { timeoutMs = startTimeoutMsDefault, signal } = options
    await this.#restore()
    this.#paths.start()
    await this.#join.run({ timeoutMs, signal }, () => {
      this.#isStarted = true
      this.#core.start(this.#nowMs)
      this.#search.start()
      this.#perform()
    })
    this.#subscriptions.emit('joined', undefined)
  }

  /** The names of this process. */
  get self(): Pick<MembershipServiceOptions, 'cluster' | 'nodeId' | 'bootId'> {
    const { cluster, nodeId, bootId } = this.#settings
    return { cluster, nodeId, bootId }
  }

  /** The shortest pause after which other members may have declared this node failed. @internal */
  get pauseMs(): number {
    return this.#settings.options.suspicionMinMs
  }

  /** Forms a cluster with the nodes found so far, unless this node has already joined one. */
  formCluster(): void {
    this.#core.formCluster(this.#nowMs)
    this.#perform()
  }

  /** Explains why this node has not joined a cluster yet. Null once it has. */
  get waitsFor(): string | null {
    return this.#core.isFormed ? null : this.#search.waitsFor
  }

  /** Returns all known members, with this node first. */
  members(): readonly Member[] {
    return this.#core.members()
  }

  /** Looks up a member by id among those that `members()` returns. */
  get(nodeId: string): Member | undefined {
    return this.#core.get(nodeId)
  }

  /** Returns the member with this UDP address. If several match, returns the one most likely to be alive. */
  memberAt(address: PacketAddress): Member | undefined {
    return this.#paths.memberAt(address)
  }

  /**
   * Returns the members that are suspect or have failed within the last `withinMs` (default: five minutes).
   * A member that is gone for good counts only if it has a data directory.
   */
  missing(withinMs = 300_000): readonly Member[] {
    return this.#core.missing(this.#nowMs - withinMs)
  }

  /** Returns the members that have failed within the last `withinMs` and count as gone, but may only be frozen or cut off. */
  silent(withinMs = 300_000): readonly Member[] {
    return this.#core.silent(this.#nowMs - withinMs)
  }

  /** Whether a member has a data directory. One that has not said so most likely has this node's options. */
  hasDisk(nodeId: string): boolean {
    return this.get(nodeId)?.hasDataDirectory ?? this.#core.hasDisk(nodeId)
  }

  /** Returns the processes with which this node has lost contact, and how long each may have run. */
  lost(): readonly LostProcess[] {
    return this.#core.lost(this.#nowMs)
  }

  /** Whether all rows of the table of nodes should be read every second. */
  get isInDoubt(): boolean {
    return this.#core.isInDoubt
  }

  /** Passes in the table of nodes, or null if it is unavailable. */
  registryRead(reading: RegistryReading | null): void {
    this.#core.registryRead(this.#nowMs, reading)
    this.#perform()
    if (this.#closed || !this.isInDoubt) return
    this.#subscriptions.emit('witness', undefined)
    this.onWitness?.()
  }

  /** Selects the nodes that are kept out on purpose, and so are no sign of a split. */
  exemptFromSplit(isExcluded: (nodeId: NodeId) => boolean): void {
    this.#core.exemptFromSplit(isExcluded)
  }

  /** @param relayed the members reached through relays; blocked UDP is not reported for them */
  health(relayed: readonly { readonly peer: NodeId }[] = []): HealthCheck {
    const { formation, discovery, scheduler } = this.#settings
    const state = {
      members: this.members(),
      missing: this.missing(),
      split: this.#core.split(this.#nowMs),
      crashLoop: this.#diagnostics.crashLoop,
      quarantinedBy: this.holders,
      suspicionCause: this.doubts,
      fallbackPeers: this.detoured.filter((id) => !relayed.some(({ peer }) => peer === id)),
      snapshotProblem: this.snapshotProblem,
      expectsPeers: this.#settings.expectsPeers?.(),
    }
    return membershipHealth({ ...state, formation, discovery: discovery.health?.() }, scheduler)
  }

  get failures(): number {
    return this.#supervisor.failures
  }

  /** Lets another layer follow the members until this service closes. */
  watch(observer: MemberObserver): void {
    this.#subscriptions.watch(observer)
  }

  /** Subscribes to member changes. A listener's error is logged and counted; other listeners still run. */
  onChange(listener: (change: MemberChange) => void): () => void {
    return this.#subscriptions.add('change', listener)
  }

  /** Subscribes to published views. A burst of changes produces one view. */
  onView(listener: (view: MembershipView) => void): () => void {
    return this.#subscriptions.add('view', listener)
  }

  /**
   * Subscribes to absences of this node: it was declared failed because of a stall or a partition, and has
   * been accepted again. The listener receives the duration in milliseconds.
   */
  onAway(listener: (durationMs: number) => void): () => void {
    return this.#subscriptions.add('away', listener)
  }

  /** Subscribes to the events that members `emit`. They arrive in order per sender, at most once. */
  onEvent(listener: (event: UserEvent) => void): () => void {
    return this.#subscriptions.add('event', listener)
  }

  /** Reports the sizes of the internal tables. */
  countTables(tables: TableSizes): void {
    this.#core.countTables(tables)
    this.#paths.countTables(tables)
    this.#search.countTables(tables)
  }

  /** Protocol counters since startup. */
  get counters(): Readonly<MembershipCounters> {
    return this.#core.counters
  }

  /** Counters of the TCP fallback. */
  get detours(): TcpFallbackCounters {
    return this.#paths.counters
  }

  /** The members that UDP does not reach, so that gossip uses the TCP fallback. */
  get detoured(): readonly NodeId[] {
    return this.#paths.blocked
  }

  /** The number of active members, including this node. */
  get size(): number {
    return this.#core.size
  }

  /** From 0 (healthy) to 7. Probe periods and timeouts are multiplied by this score plus one. */
  get localHealth(): number {
    return this.#core.localHealth
  }

  /** If peers frequently suspect this node, the likely cause; otherwise null. */
  get doubts(): string | null {
    return this.#diagnostics.suspicionCause
  }

  /** The error of the last snapshot write, or null. */
  get snapshotProblem(): NodosumError | null {
    return this.#snapshots?.problem ?? null
  }

  /**
   * Returns the error for denying connections to a process (`JOIN_REFUSED`, `VERSION_INCOMPATIBLE` or
   * `PEER_QUARANTINED`), or null. A quarantined member is not denied if gossip with it needs a connection.
   *
   * @param bootId null for any process of the node
   */
  refusalOf(nodeId: NodeId, bootId: BootId | null): NodosumError | null {
    const keptOut = this.#core.keptOut(nodeId, bootId)
    if (keptOut === null) return null
    const boot = bootId ?? this.#core.member(nodeId)?.bootId
    const needsIt = boot !== undefined && this.#paths.isBlocked(boot)
    if (keptOut.code === 'quarantine' && needsIt) return null
    return denialError(nodeId, keptOut, this.#settings.scheduler)
  }

  /** Returns `PEER_QUARANTINED` with the reason and the end time for a quarantined member, otherwise null. */
  heldBackError(nodeId: NodeId): NodosumError | null {
    const heldBack = this.#core.member(nodeId)?.heldBack
    return heldBack ? heldBackError(nodeId, heldBack, this.#settings.scheduler) : null
  }

  /** Probes a member's TCP port. Resolves to `silent` if the member has no TCP port. Never rejects. */
  async probePort(nodeId: NodeId): Promise<PortAnswer> {
    const [address] = (this.#core.member(nodeId) ?? this.get(nodeId))?.addresses ?? []
    if (address === undefined || address.tcpPort === 0) return 'silent'
    return await this.#probeAddress({ host: address.host, port: address.tcpPort })
  }

  /** Selects the members that are never quarantined, because no other member can do their work. */
  exemptFromQuarantine(isExempt: (nodeId: NodeId) => boolean): void {
    this.#core.exemptFromQuarantine(isExempt)
  }

  /** The members that have quarantined this node, with the reason and the end time on the scheduler's clock. */
  get holders(): ReadonlyMap<NodeId, QuarantineStatus> {
    return this.#core.holders(this.#nowMs)
  }

  /** The estimated round-trip time to a member in milliseconds. Undefined before the first measurement. */
  rttMs(nodeId: NodeId): number | undefined {
    return this.#core.rttMs(nodeId)
  }

  /** Records that a member is alive because authenticated data from it has arrived on a connection. */
  linkActivity(nodeId: NodeId): void {
    const { packetsSent } = this.#core.counters
    this.#core.linkActivity(this.#nowMs, nodeId)
    // This runs often, and causes packets only for a member that is suspect or has failed.
    if (this.#core.counters.packetsSent !== packetsSent) this.#perform()
  }

  /** How late a member's responses are expected to be, judging by recent delays; 0 if they should be prompt. */
  expectedDelayMs(nodeId: NodeId): number {
    return this.#core.expectedDelayMs(this.#nowMs, nodeId)
  }

  /** Pings a member once. The returned function tells whether a packet has come from it since. @internal */
  askForPacket(nodeId: NodeId): () => boolean {
    const hasArrived = this.#core.askForPacket(this.#nowMs, nodeId)
    this.#perform()
    return hasArrived
  }

  /** Records a lost connection and probes the member immediately. */
  linkLost(nodeId: NodeId): void {
    this.#core.linkLost(this.#nowMs, nodeId)
    this.#perform()
  }

  /**
   * Sends an event to all members, best effort.
   *
   * @param name 1 to 64 bytes
   * @param payload up to 512 bytes
   * @throws ERR_NODOSUM_MESSAGE_TOO_LARGE
   */
  emit(name: string, payload: Uint8Array): void {
    this.#core.emit(this.#nowMs, name, payload)
    this.#perform()
  }

  setTags(tags: Readonly<Record<string, string>>): void {
    this.#core.setTags(this.#nowMs, tags)
    this.#perform()
  }

  setApplications(applications: readonly string[]): void {
    this.#core.setApplications(this.#nowMs, applications)
    this.#perform()
  }

  drain(): void {
    this.#core.drain(this.#nowMs)
    this.#perform()
    this.#subscriptions.emit('stale', undefined)
  }

  undrain(): void {
    this.#core.undrain(this.#nowMs)
    this.#perform()
    this.#subscriptions.emit('stale', undefined)
  }

  /**
   * Removes another member from all views. It can rejoin only as a new process.
   *
   * @returns false if there is no such member
   */
  remove(nodeId: NodeId): boolean {
    const isKnown = this.#core.remove(this.#nowMs, nodeId)
    this.#perform()
    return isKnown
  }

  /** Stops exchanging packets with a member's process, and shows it in this state. Null resumes the exchange. */
  exclude(nodeId: NodeId, shownAs: 'failed' | 'left' | null): void {
    this.#core.exclude(this.#nowMs, nodeId, shownAs)
    this.#perform()
  }

  /** While `accepts` returns false, a gossiped removal applies only to a member that has failed. */
  acceptGossipedRemoval(accepts: () => boolean): void {
    this.#core.acceptGossipedRemoval(accepts)
  }

  /** Leaves at the request of another member, and reports `REMOVED` to `onConflict`. */
  removedBy(by: NodeId): void {
    this.leave()
    this.#performOne({ kind: 'removed', by })
  }

  /** Announces that this node is leaving, so that peers do not suspect it. */
  leave(): void {
    this.#paths.isLeaving = true
    this.#core.leave(this.#nowMs)
    this.#perform()
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#timer.close()
    this.#search.close()
    this.#snapshots?.close()
    this.#paths.close()
    this.#abort.abort()
    await this.#supervisor.close()
    this.#subscriptions.clear()
  }

  get #nowMs(): number {
    return this.#settings.scheduler.nowMs()
  }

  async #restore(): Promise<void> {
    const snapshot = (await this.#snapshots?.load()) ?? null
    if (snapshot !== null && !this.#closed) this.#core.restored(this.#nowMs, snapshot)
  }

  #perform(): void {
    if (this.#closed || !this.#isStarted) return
    for (let effect = this.#core.poll(); effect !== undefined; effect = this.#core.poll()) {
      this.#performOne(effect)
    }
    this.#diagnostics.warnIfSuspected()
    this.#timer.arm()
  }

  #performOne(effect: Effect): void {
    switch (effect.kind) {
      case 'send':
        return this.#paths.send(effect.bytes, effect.to)
      case 'formed':
        return this.#join.formed()
      case 'conflict':
      case 'removed': {
        const error = fatalError(this.#settings.nodeId, effect)
        return this.#join.isPending ? this.#join.fail(error) : this.onConflict?.(error)
      }
      case 'refused':
        return this.#join.refused(effect.refusal)
      case 'change':
        this.#paths.memberChanged(effect.change.member)
        this.#diagnostics.memberChanged(effect.change)
        return this.notify(effect.change)
      case 'departure':
        return this.#departed(effect)
      case 'view':
        return this.#subscriptions.emit('view', effect.view)
      case 'event':
        return this.#subscriptions.emit('event', effect.event)
      case 'away': {
        const durationMs = Math.round(effect.durationMs)
        this.#diagnostics.wasAway(durationMs)
        return this.#subscriptions.emit('away', durationMs)
      }
      case 'persist':
        return this.#snapshots?.save(effect.snapshot)
      case 'checkPort':
        return this.#checkPort(effect)
      case 'indirect':
        return this.#paths.ackedIndirectly(effect.bootId)
      case 'ended':
        return this.notifyEnded(effect)
      default:
        unreachable(effect)
    }
  }

  protected notify(change: MemberChange): void {
    this.#subscriptions.emit('stale', undefined)
    this.#subscriptions.emit('change', change)
  }

  protected notifyEnded({ nodeId, bootId }: Pick<Member, 'nodeId' | 'bootId'>): void {
    this.#subscriptions.emit('ended', { nodeId, bootId })
    this.onEnded?.(nodeId, bootId)
  }

  protected notifyDeparture(member: Member): void {
    this.#subscriptions.emit('stale', undefined)
    this.#subscriptions.emit('departure', member)
    this.onDeparture?.(member)
  }

  #departed({ member, reason }: Effect & { kind: 'departure' }): void {
    this.#paths.memberChanged(member)
    if (this.get(member.nodeId) === undefined) this.#paths.forget(member)
    if (reason !== null && reason !== 'left') this.#diagnostics.memberGone(member, reason)
    this.notifyDeparture(member)
  }

  async #probeAddress(address: PacketAddress): Promise<PortAnswer> {
    const { checkPort, options } = this.#settings
    if (!checkPort || this.#isFarAddress(address)) return 'silent'
    const key = formatHostPort(address)
    const probe =
      this.#portProbes.get(key) ??
      checkPort(address, this.#abort.signal, options.tcpProbeTimeoutMs)
        .catch((): PortAnswer => 'silent')
        .finally(() => this.#portProbes.delete(key))
    this.#portProbes.set(key, probe)
    return await probe
  }

  #checkPort({ check, address }: Effect & { kind: 'checkPort' }): void {
    this.#supervisor.run('port check', async () => {
      const answer = await this.#probeAddress(address)
      if (this.#closed) return
      this.#core.portChecked(this.#nowMs, check, answer)
      this.#perform()
    })
  }
}
