import type { NodeId, TimerHandle } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { handlerFailure, ReadyFailure } from '../base/failure.ts'
import { confirmationMs } from '../environment/drain-state.ts'
import { rendezvousOwner } from '../routing/rendezvous.ts'
import { ClaimProgress } from './claim-progress.ts'
import {
  type Claim,
  ClaimRequests,
  pullTimeoutMs,
  smallClusterMax,
  viewsDiffer,
} from './claim-requests.ts'
import type { EntryTable } from './entry-table.ts'
import type { Handover } from './handover.ts'
import { HeldKeys } from './held-keys.ts'
import { type Page, type Permission, type Prepare, type Pull, parseRequest } from './messages.ts'
import { PeerRecords } from './peer-records.ts'
import type { Peer, Peers } from './peers.ts'
import type { StateHost } from './types.ts'

/** How long a deferred `prepare` is held before it is answered with `wait`. */
const deferMs = 500
const retryMinMs = 10
const retryMaxMs = 500
const quietMaxMs = 1_000
const sampleSize = 3

interface ClaimsDependencies {
  readonly host: StateHost
  readonly peers: Peers
  readonly table: EntryTable
  readonly handover: Handover
  checkAbsence(): void
  checkPeerView(view: readonly string[]): void
  /** Called when this node must claim its keys again, and `ensure` is due. */
  suspended(): void
  /** Called when more keys may have become usable. */
  claimed(): void
}

/**
 * Decides which keys this node may use. A node claims the keys that it owns in its own view by taking them
 * from every peer, so views need not agree. Claims run one at a time (Ricart and Agrawala, 1981); otherwise
 * one could miss an entry that is in flight to another. Two nodes that are in each other's view take different keys, so
 * their claims run together. A later claim spares the peers that cannot have any of its keys. See decision 0063.
 */
export class Claims {
  /** Whether `checkNewPeers` has to be called again. */
  hasUncheckedPeers = false
  readonly #deps: ClaimsDependencies
  readonly #self: NodeId
  readonly #records: PeerRecords
  readonly #requests: ClaimRequests
  /** The peers that `checkNewPeers` is waiting for. */
  readonly #checking = new Set<NodeId>()
  /** Those in `#busy` are excepted. */
  readonly #held: HeldKeys
  /** While no key is held only because of an accusation or a pause: the clear peers that speak for the others. */
  #sample: readonly NodeId[] | null = null
  #busy = new Map<string, NodeId>()
  #claim: Claim | null = null
  #clock = 0
  #hasPulled = false
  /** Whether stale copies may exist. No value moves until this node has heard from every peer. */
  #isInDoubt = false
  /** Whether a pause is the only reason for the doubt. The peers' grants then end it. */
  #hasOnlyPaused = false
  /** The boot ids of the peers that have yet to tell what they did while this node was paused. */
  readonly #witnesses = new Set<string>()
  #lastReset = { atMs: Number.NEGATIVE_INFINITY, refutations: 0 }
  #retry: TimerHandle | null = null
  #retryMs = retryMinMs
  #quietUntilMs = 0
  #obstacle = 'this node is still claiming its keys'
  #isClosed = false

  constructor(deps: ClaimsDependencies) {
    this.#deps = deps
    this.#self = deps.host.environment.self
    this.#records = new PeerRecords(deps.host.environment.scheduler)
    this.#held = new HeldKeys(deps.host, deps.peers)
    this.#requests = new ClaimRequests({
      ...{ host: deps.host, peers: deps.peers, handover: deps.handover },
      ...{ records: this.#records, held: this.#held },
      isRunning: (claim) => this.#claim === claim,
      isNeeded: () => this.#isNeeded(),
      isClosed: () => this.#isClosed,
      granted: (peer, reply) => this.#granted(peer, reply),
      hindered: (error) => this.#hindered(error),
      progressed: () => deps.claimed(),
    })
  }

  /** Whether values may be in flight to or from this node. A leave would overtake them, and lose them. */
  get isTransferring(): boolean {
    if (this.#claim?.pulling) return true
    const nowMs = this.#deps.host.environment.scheduler.nowMs()
    return [...this.#records.byNode].some(([, { pull }]) => pull !== null && nowMs < pull.untilMs)
  }

  /** The number of sent values that the peers' next pulls may still confirm. */
  get inFlight(): number {
    return [...this.#records.byNode.values()].reduce((sum, { pull }) => sum + (pull?.sent ?? 0), 0)
  }

  get isInDoubt(): boolean {
    return this.#isInDoubt
  }

  /** Whether a claim may yet show that a pause has left the entries current. */
  get awaitsConfirmation(): boolean {
    return this.#isInDoubt && this.#hasOnlyPaused && this.#isNeeded()
  }

  /** Whether another node may have used this node's keys. One that was alone before its pause, and still is, has no rival. */
  get mayHaveRival(): boolean {
    return this.#isInDoubt && this.#witnesses.size + this.#deps.peers.others().length > 0
  }

  /** Returns the candidates that use their keys already. */
  serving(candidates: readonly NodeId[]): readonly NodeId[] {
    return this.#held.serving(candidates)
  }

  /** Whether this node may use a key that it owns among `candidates`. If not, a running claim takes it next. */
  holds(key: string, candidates: readonly NodeId[]): boolean {
    if (this.#held.has(key, candidates) && !this.#busy.has(key)) return true
    const claim = this.#claim
    if (!claim?.pulling || claim.isOutdated || this.#isInDoubt) return false
    if (rendezvousOwner(key, claim.view) !== this.#self || !claim.pulling.request(key)) return false
    // A node that was left out must learn of this use, even if the claim fails later.
    this.#records.complete(claim)
    return true
  }

  obstacle(key: string): string {
    const node = this.#busy.get(key)
    return node === undefined ? this.#obstacle : `a call on ${node} is still using it`
  }

  /** Starts a claim if this node owns keys that it does not hold. */
  ensure(): void {
    if (this.#claim !== null || this.#retry !== null || !this.#isNeeded()) return
    inRootContext(() => void this.#run())
  }

  viewChanged(): void {
    const { peers } = this.#deps
    this.#held.review()
    for (const [node, record] of this.#records.byNode) {
      record.isSelfClear &&= peers.candidates.includes(node)
      if (!peers.isKnown([node, record.boot])) this.#records.byNode.delete(node)
      else if (peers.isAbsent(node)) Object.assign(record, { pull: null, isClear: false })
    }
    peers.cancelAbsent()
    this.checkNewPeers()
    this.#retryMs = retryMinMs
    this.#schedule(0)
  }

  /**
   * Asks each new peer whether it has completed a claim without this node. Processes that started on different
   * sides of a partition gain no keys when they meet, so neither would start a claim and find out. One question tells both.
   */
  checkNewPeers(): void {
    this.hasUncheckedPeers = false
    if (!this.#hasPulled || this.#isClosed) return
    const { directory, scheduler } = this.#deps.host.environment
    for (const peer of this.#deps.peers.others()) {
      const { hasMet, sinceMs } = this.#records.of(peer)
      if (hasMet || this.#checking.has(peer[0])) continue
      if (scheduler.nowMs() - sinceMs >= (directory.firstContactDelayMs?.(peer[0]) ?? 0))
        void this.#check(peer)
      else this.hasUncheckedPeers = true
    }
  }

  /** Suspends all keys until the peers have confirmed that none claimed them without this node. */
  suspend(sample: readonly NodeId[] | null = null): void {
    if (sample === null) this.#askAll()
    else {
      this.#sample = sample
      this.#held.suspend()
    }
    this.#deps.handover.reservations.clear()
    if (this.#claim !== null) this.#claim.isOutdated = true
    this.#deps.suspended()
  }

  /**
   * Like `suspend`, after this node has refuted an accusation, which on a starved machine is mostly false. A failure reaches
   * all members that are in contact, so a few speak for the rest, besides those with whom this node has lost contact.
   */
  accused(): void {
    if (!this.#hasPulled) return
    // An accusation after a pause may well be true.
    this.suspend(this.#isInDoubt ? null : this.#drawSample())
  }

  /** Like `suspend`, and no value moves until then. */
  doubt(sample: readonly NodeId[] | null = null): void {
    if (!this.#hasPulled) return
    this.suspend(sample)
    this.#isInDoubt = true
    this.#hasOnlyPaused = false
    if (this.#claim?.pulling) this.#claim.isVoid = true
  }

  /**
   * Like `doubt`, after a pause. The entries survive if every peer of that time confirms them. In a large cluster, a few
   * that have heard no accusation speak for the rest: a member fails only after gossip has had `pauseMs` to spread one.
   */
  paused(witnesses: readonly Peer[]): void {
    if (!this.#hasPulled) return
    for (const [, boot] of witnesses) this.#witnesses.add(boot)
    const hasOnlyPaused = this.#hasOnlyPaused || !this.#isInDoubt
    this.doubt(this.#deps.peers.holders.length > smallClusterMax ? this.#drawSample() : null)
    this.#hasOnlyPaused = hasOnlyPaused
  }

  /** Discards all entries, because other nodes may have used their keys. */
  reset(): void {
    const { environment, membership } = this.#deps.host
    this.#lastReset = {
      atMs: environment.scheduler.nowMs(),
      refutations: membership.counters.refutations,
    }
    this.#deps.table.invalidateWhere(() => true)
    this.doubt()
  }

  /** Membership reports an absence a second after its end. Calls may have changed entries since a reset for the same absence. */
  wasAway(durationMs: number): void {
    const { environment, membership } = this.#deps.host
    const { atMs, refutations } = this.#lastReset
    const isRecent = environment.scheduler.nowMs() - atMs <= durationMs
    if (isRecent && refutations === membership.counters.refutations) this.doubt()
    else this.reset()
  }

  close(): void {
    this.#isClosed = true
    this.#retry?.cancel()
    this.reset()
  }

  async handle(payload: unknown, from: NodeId): Promise<Permission | Page> {
    const request = parseRequest(payload)
    // A node without the right is never granted a claim, but could pull without one.
    const denial = request.type === 'pull' && this.#deps.peers.denial(from)
    if (denial) throw denial
    this.#deps.checkAbsence()
    // Otherwise the pull would discard entries that are most likely current.
    if (request.type === 'pull' && this.awaitsConfirmation)
      await this.#deps.host.environment.idleWatch.waitAtMost(
        confirmationMs,
        () => this.awaitsConfirmation,
      )
    const own = this.#claim
    // A claim that has spared this peer may not have asked it for its turn, so the pull waits for its end.
    if (request.type === 'pull' && own?.spared.includes(from) && this.#rivals(from, request.view))
      await within(this.#deps.host.environment.scheduler, deferMs, own.ended)
    this.#deps.checkAbsence()
    if (request.type !== 'pull') return await this.#onPrepare(request, from)
    const page = this.#onPull(request, from)
    if (page.isLast) this.#deps.host.environment.idleWatch.notify()
    return { ...page, values: await this.#deps.handover.wrap(page.values, from, request.bytesMax) }
  }

  async #check(peer: Peer): Promise<void> {
    const { peers } = this.#deps
    this.#checking.add(peer[0])
    try {
      const { answer, boot, completed } = await this.#requests.check(peer)
      if (boot === peer[1] && peers.isKnown(peer))
        this.#account(peer, completed, answer !== 'unknown')
    } catch {
      // The next call of `checkNewPeers` asks again.
    }
    const record = this.#records.byNode.get(peer[0])
    this.hasUncheckedPeers ||= record?.hasMet !== true
    this.#checking.delete(peer[0])
  }

  #isNeeded(): boolean {
    const { peers, host } = this.#deps
    const { candidates } = peers
    if (this.#isClosed || !candidates.includes(this.#self)) return false
    if (host.environment.directory.isJoining && peers.holders.length < 2) return false
    const { view } = this.#held
    return (
      view === null ||
      this.#busy.size > 0 ||
      (view !== candidates && view.some((node) => !candidates.includes(node)))
    )
  }

  /** Makes the next claim spare no peer. */
  #askAll(): void {
    this.#held.clear()
    this.#sample = null
  }

  /** Returns null if this node has to ask all peers anyway. */
  #drawSample(): NodeId[] | null {
    if (this.#held.view === null && this.#sample === null) return null
    const { peers, host } = this.#deps
    const clear = peers.others(peers.candidates).filter((peer) => this.#records.of(peer).isClear)
    const members = host.membership.members()
    return [
      ...host.environment.random.shuffle(clear.map(([node]) => node)).slice(0, sampleSize),
      ...members.flatMap(({ nodeId, state }) => (state === 'alive' ? [] : nodeId)),
    ]
  }

  /** Two nodes that are in each other's view never own the same key, so the claims of such a peer need no turn either. */
  #maySpare(peer: Peer): boolean {
    const [node] = peer
    const record = this.#records.find(peer)
    // A newcomer has no keys, and takes only its own. If all asked it after a drain, it would fall further behind.
    const isNew = this.#held.isNewcomer(node) && !record?.seen && !record?.hasOmittedSelf
    if (!isNew && record?.isClear !== true) return false
    if (this.#held.view === null && (this.#sample?.includes(node) ?? true)) return false
    return this.#deps.peers.candidates.includes(node)
  }

  #peersToAsk(): Peer[] {
    return this.#deps.peers.others().filter((peer) => !this.#maySpare(peer))
  }

  #schedule(delayMs: number): void {
    this.#retry?.cancel()
    this.#retry = null
    if (!this.#isNeeded()) return
    const { scheduler } = this.#deps.host.environment
    this.#retry = scheduler.after(Math.max(delayMs, this.#quietUntilMs - scheduler.nowMs()), () => {
      this.#retry = null
      this.ensure()
    })
  }

  async #run(): Promise<void> {
    const { promise: ended, resolve } = Promise.withResolvers<void>()
    this.#clock += 1
    const claim: Claim = {
      stamp: this.#clock,
      isFirst: !this.#hasPulled,
      view: [],
      confirmed: new Set(),
      spared: [],
      alongside: new Set(),
      pulling: null,
      isVoid: false,
      isOutdated: false,
      isBlocking: false,
      ended,
    }
    this.#claim = claim
    try {
      await this.#acquire(claim)
    } catch (error) {
      // Starting over with a later stamp lets the claims of other nodes go ahead.
      this.#hindered(error)
    }
    this.#claim = null
    // In a mass start, every node would otherwise ask every other again for each member that appears.
    const { membership, environment } = this.#deps.host
    const quietMs = Math.min(membership.members().length ** 2 / 4, quietMaxMs)
    if (claim.spared.length === 0) this.#quietUntilMs = environment.scheduler.nowMs() + quietMs
    this.#schedule(this.#retryMs)
    this.#retryMs = Math.min(1.5 * this.#retryMs, retryMaxMs)
    this.#deps.claimed()
    resolve()
  }

  async #acquire(claim: Claim): Promise<void> {
    const { peers } = this.#deps
    if (claim.isFirst) await this.#requests.probe(claim)
    const granted = new Set<string>()
    // Members may appear meanwhile. Nothing is awaited between the last check and `pulling`.
    for (let rest = this.#peersToAsk(); rest.length > 0;) {
      await Promise.all(rest.map((peer) => this.#requests.prepare(claim, peer)))
      for (const [, boot] of rest) granted.add(boot)
      rest = this.#peersToAsk().filter(([, boot]) => !granted.has(boot))
    }
    this.#deps.checkAbsence()
    if (!this.#isNeeded()) return
    if (claim.alongside.values().some((node) => !peers.candidates.includes(node))) return
    const toAsk = this.#peersToAsk()
    if (toAsk.some(([, boot]) => !granted.has(boot))) return
    const asked = toAsk.filter(
      ([node]) => !claim.confirmed.has(node) || !peers.candidates.includes(node),
    )
    if (!claim.isOutdated) this.#checkWitnesses(granted)
    const progress = new ClaimProgress(asked.map(([node]) => node))
    claim.view = peers.candidates
    claim.spared = peers.holders.filter((node) => !asked.some(([one]) => one === node))
    for (const node of claim.spared)
      if (claim.confirmed.has(node)) this.#records.of(peers.processOf(node)).isClear = true
    claim.pulling = progress
    for (const [node, record] of this.#records.byNode)
      record.isSelfClear &&= claim.view.includes(node)
    this.#hasPulled = true
    const bytesMax = this.#isInDoubt ? 0 : this.#deps.handover.bytesMax
    // Wait for all, because no page may be in flight when the next claim starts.
    const pulls = await Promise.allSettled(
      asked.map((peer) => this.#requests.pull(claim, peer, progress, bytesMax)),
    )
    for (const pull of pulls) if (pull.status === 'rejected') throw pull.reason
    this.#deps.checkAbsence()
    if (claim.isOutdated) return
    this.#held.claimed(claim.view, this.#busy.size === 0)
    this.#sample = null
    this.#busy = progress.busy
    this.#records.complete(claim)
    this.#isInDoubt = false
  }

  /** A peer that has gone since the pause may have used any key first. */
  #checkWitnesses(granted: ReadonlySet<string>): void {
    // The claim has spared the present peers that it has not asked.
    const present = new Set(this.#deps.peers.others().map(([, boot]) => boot))
    if (!this.#witnesses.isSubsetOf(present.union(granted))) {
      this.#deps.table.invalidateWhere(() => true)
      this.#hasOnlyPaused = false
    }
    this.#witnesses.clear()
    if (!this.awaitsConfirmation) return
    // No peer has completed a claim without this node, so values may move in this one.
    this.#isInDoubt = false
    this.#deps.host.environment.idleWatch.notify()
  }

  #granted(peer: Peer, { isClear, isTrusted, completed }: Permission): void {
    const hasDropped = !isClear && this.#sample?.includes(peer[0])
    if (hasDropped || (this.#isInDoubt && !isTrusted)) this.#askAll()
    this.#account(peer, completed)
  }

  #hindered(error: unknown): void {
    this.#obstacle = `cannot claim keys: ${(error as Error).message}`
  }

  async #onPrepare({ boot, stamp, completed, view }: Prepare, from: NodeId): Promise<Permission> {
    const { peers, host } = this.#deps
    const reply = (answer: Permission['answer']): Permission => ({
      answer,
      boot: host.environment.bootId,
      completed: this.#records.completedFor([from, boot]),
      peers: answer === 'granted' ? peers.others() : [],
      ...(answer === 'granted' &&
        this.#records.find([from, boot])?.isSelfClear && { isClear: true }),
      // A node that has been away itself may have missed an accusation.
      ...(!this.#isInDoubt && peers.isAlive(from) && { isTrusted: true }),
    })
    if (!this.#isHolder([from, boot]) || !peers.candidates.includes(from)) return reply('unknown')
    this.#clock = Math.max(this.#clock, stamp)
    this.#account([from, boot], completed)
    if (stamp > 0 && !view?.includes(this.#self))
      this.#records.of([from, boot]).hasOmittedSelf = true
    const own = this.#claim
    const goesFirst =
      own !== null &&
      (own.pulling !== null || own.stamp < stamp || (own.stamp === stamp && this.#self < from))
    if (!goesFirst) return reply('granted')
    if (view !== undefined && !this.#rivals(from, view)) {
      own.alongside.add(from)
      return { ...reply('granted'), isShared: true }
    }
    own.isBlocking = true
    await within(host.environment.scheduler, deferMs, own.ended)
    return reply(this.#claim === own ? 'wait' : 'granted')
  }

  #onPull(pull: Pull, from: NodeId): Page {
    const { boot, stamp, view, stored } = pull
    const own = this.#claim
    if (!this.#isHolder([from, boot]) || (own?.pulling && this.#rivals(from, view)))
      throw refusedPull(from)
    // Every key of the peer ranks it above this node, provided that its view includes this node.
    if (view.includes(this.#self)) this.#held.yieldTo(from)
    else this.#askAll()
    const record = this.#records.of([from, boot])
    record.isClear = view.includes(this.#self) && (record.isClear || pull.isClear === true)
    if (record.pull?.stamp !== stamp) this.#deps.checkPeerView(view)
    const cursor = record.pull?.stamp === stamp ? record.pull.cursor : this.#deps.handover.cursor()
    this.#deps.handover.unconfirmed -= Math.min(stored, record.pull?.sent ?? 0)
    record.pull = {
      sent: 0,
      stamp,
      cursor,
      untilMs: this.#deps.host.environment.scheduler.nowMs() + pullTimeoutMs,
    }
    const page: Page = pull.isAbandoned
      ? { values: [], busy: [], isLast: true }
      : this.#deps.handover.give(from, pull, cursor, this.#isInDoubt)
    record.pull.sent = page.values.length
    if (page.isLast) record.pull = null
    record.isSelfClear = page.isClear === true && this.#deps.peers.candidates.includes(from)
    if (page.isLast || page.served !== undefined) record.seen = Math.max(record.seen, stamp)
    return page
  }

  /** Whether this node's claim may take a key that a peer owns in its view. */
  #rivals(peer: NodeId, view: readonly string[]): boolean {
    const own = this.#claim?.pulling ? this.#claim.view : this.#deps.peers.candidates
    return !view.includes(this.#self) || !own.includes(peer)
  }

  #isHolder(peer: Peer): boolean {
    return this.#deps.peers.isKnown(peer) && this.#deps.peers.holders.includes(peer[0])
  }

  /** Resets this node if the peer has completed a claim without it, as happens in a partition. */
  #account(peer: Peer, completed: number, isMutual = true): void {
    const record = this.#records.of(peer)
    record.hasMet ||= isMutual
    if (completed <= record.seen) return
    record.seen = completed
    this.reset()
  }
}

/** Views differ for a moment in any deploy, so this is not logged as a handler's failure. */
function refusedPull(node: NodeId): Error {
  const error = viewsDiffer(node)
  return Object.assign(new ReadyFailure(handlerFailure(error)), { code: error.code })
}
