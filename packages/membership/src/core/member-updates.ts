import type { NodeId } from '@nodosum/kernel'
import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import type { MetadataUpdate, RecordUpdate, StateUpdate } from '../wire/update.ts'
import { encodeUpdate } from '../wire/update-codec.ts'
import { Entry } from './entry.ts'
import { bootTagOf } from './hash.ts'
import type { Liveness } from './liveness.ts'
import { type Appearance, addressOf, changeKind, type Incarnation, isDown } from './member.ts'
import { Metadata } from './metadata.ts'
import type { NodeState } from './node-state.ts'
import { hasSamePort, type PortChecks } from './port-checks.ts'
import { type MemberStatus, overrides } from './precedence.ts'
import { Quarantine } from './quarantine.ts'
import type { Source } from './source.ts'
import type { Suspicions } from './suspicions.ts'
import type { Timer } from './timers.ts'
import type { ViewPublisher } from './view.ts'

/** Maximum number of buffered leave updates that await the node's record or, if unproven, its failure. */
const earlyLeavesMax = 256

/** Applies updates about other nodes to the member table and reports the user-visible changes. */
export class MemberUpdates {
  /** Called when a member joins or returns. */
  onJoined: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called when a member becomes suspect. This node may have to probe it too. */
  onSuspected: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called when a suspicion is first extended because the member seems only slow. */
  onExtended: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called when a member is declared failed. */
  onFailed: (nowMs: number) => void = () => undefined
  /** Called when a member has failed or left. */
  onDown: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called before an entry passes to the next process of its node. */
  onRestart: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called after any change of a member. */
  onChanged: (nowMs: number) => void = () => undefined
  /** Called when a peer reports the failure of a member that this node considers alive. */
  onReportedDown: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called when the sender of a packet is denied admission to the cluster. */
  onRefused: (source: Source, code: 'version' | 'admission' | 'full', reason: string) => void =
    () => undefined
  /** Called when more nodes join than the gossip queue can announce. */
  onGossipFull: (nowMs: number) => void = () => undefined
  isQuarantineExempt: (nodeId: NodeId) => boolean = () => false
  readonly #state: NodeState
  readonly #suspicions: Suspicions
  readonly #view: ViewPublisher
  readonly #ports: PortChecks
  readonly #liveness: Liveness
  readonly #quarantine: Quarantine
  readonly #releaseTimer: Timer
  readonly #earlyLeaves = new BoundedMap<NodeId, MemberStatus>(earlyLeavesMax)

  constructor(
    state: NodeState,
    suspicions: Suspicions,
    view: ViewPublisher,
    ports: PortChecks,
    liveness: Liveness,
  ) {
    this.#ports = ports
    this.#liveness = liveness
    this.#state = state
    this.#suspicions = suspicions
    this.#view = view
    this.#quarantine = new Quarantine(state.options)
    this.#releaseTimer = state.timers.create((nowMs) => this.#release(nowMs))
    suspicions.onExpired = (nowMs, entry) => this.#expire(nowMs, entry)
  }

  countTables(tables: TableSizes): void {
    tables.add('early_leaves', this.#earlyLeaves)
  }

  /** Applies a full record. */
  applyRecord(nowMs: number, record: RecordUpdate, source: Source): void {
    const known = this.#state.table.get(record.nodeId)
    if (known === undefined) return this.#add(nowMs, record, source)
    // Gossip delivers most records more than once.
    if (isRepetition(record, known)) return
    const bootTag = bootTagOf(record.bootId)
    const status = { ...record, bootTag }
    if (!overrides(status, known)) {
      if (bootTag !== known.bootTag) return
      this.#applyMetadata(nowMs, known, record.metadata, source)
      // Sync summaries omit gone members, so a peer that missed the failure sends a stale record. Correct it.
      const isOutdated = source.isRepair && isDown(known.state) && !isDown(record.state)
      if (isOutdated && overrides(known, status)) source.answer(known.stateUpdate)
      return
    }
    if (bootTag !== known.bootTag) {
      if (isDown(record.state) && this.#isNewcomer(nowMs, known)) {
        // The process raises its epoch when it sees the record of its predecessor.
        const to = addressOf(known)
        if (to !== undefined) this.#state.packetQueue.sendAll(to, { kind: 'repair' }, [record], 1)
      } else if (this.#isAdmitted(record, source)) this.#restart(nowMs, known, record, source)
      return
    }
    if (source.isRepair && record.state === 'failed')
      return this.#suspectReported(nowMs, known, source)
    if (this.#isDoubted(nowMs, known, status))
      return this.#verifyFailure(nowMs, known, status, source)
    this.#applyStatus(nowMs, known, status, [], source, record)
  }

  /** Applies a state update for a member whose record should be known. */
  applyState(nowMs: number, update: StateUpdate, source: Source): void {
    const entry = this.#state.table.get(update.nodeId)
    if (entry === undefined || entry.bootTag !== update.bootTag) {
      return this.#applyToUnknown(update, entry, source)
    }
    const { state, accusers } = update
    if (state === 'suspect' && entry.state === 'suspect' && sameIncarnation(update, entry)) {
      if (this.#suspicions.confirm(nowMs, entry, accusers)) this.#amendAccusers(entry)
    } else if (overrides(update, entry)) {
      if (source.isRepair && state === 'failed') this.#suspectReported(nowMs, entry, source)
      else if (this.#isDoubted(nowMs, entry, update))
        this.#verifyFailure(nowMs, entry, update, source)
      else this.#applyStatus(nowMs, entry, update, accusers, source)
      if (update.isDeaf) this.markDeaf(entry)
    } else if (update.isDeaf && sameIncarnation(update, entry)) {
      this.markDeaf(entry)
    } else if (state === 'suspect' && overrides(entry, update)) {
      // The sender missed the refutation. Send it, or the sender will declare the member failed.
      source.answer(entry.stateUpdate)
    }
    if (update.metadataVersion > entry.metadata.version && source.isRepair) {
      source.ask(entry.nodeId, entry.metadata.version)
    }
  }

  /** Applies changed tags or applications. */
  applyMetadata(nowMs: number, update: MetadataUpdate, source: Source): void {
    const entry = this.#state.table.get(update.nodeId)
    if (entry?.bootTag !== update.bootTag) return
    if (!this.#applyMetadata(nowMs, entry, update, source) || source.isRepair) return
    const bytes = encodeUpdate(update)
    this.#state.broadcasts.enqueue(entry.nodeId, 'metadata', 'metadata', bytes)
  }

  /** Suspects a member that failed this node's probe. Returns false if nothing changed. */
  accuse(nowMs: number, entry: Entry): boolean {
    const { self } = this.#state
    if (isDown(entry.state)) return false
    if (entry.state === 'suspect') {
      if (entry.suspicion !== null) entry.suspicion.isProbeFailed = true
      // Other nodes have already declared the member failed, and this node's probe has now failed too.
      if (entry.suspicion?.isReportedDown) this.#suspicions.shorten(nowMs, entry)
      if (!this.#suspicions.confirm(nowMs, entry, [self.hash])) return false
      this.#amendAccusers(entry)
      return true
    }
    this.#setStatus(nowMs, entry, { ...statusOf(entry), state: 'suspect' }, [self.hash])
    if (entry.suspicion !== null) entry.suspicion.isProbeFailed = true
    this.#state.gossipState(entry, 'suspect')
    return true
  }

  /** Declares a member failed and gossips the failure. */
  fail(nowMs: number, entry: Entry): void {
    this.#setStatus(nowMs, entry, { ...statusOf(entry), state: 'failed' }, [])
    this.#state.gossipState(entry, 'gone')
  }

  /** Removes a member on request. It can rejoin only as a new process. */
  remove(nowMs: number, entry: Entry): void {
    if (entry.state === 'left') return
    this.#setStatus(nowMs, entry, { ...statusOf(entry), state: 'left' }, [])
    this.#state.gossipState(entry, 'gone')
  }

  /** Stops or, with null, resumes the exchange of packets with a member. It is not gossiped. */
  exclude(nowMs: number, entry: Entry, shownAs: Entry['excludedAs']): void {
    const before = appearanceOf(entry)
    entry.excludedAs = shownAs
    // The exclusion explains the member's failures, so they must not delay its return.
    this.#quarantine.forget(entry)
    entry.isDeaf = false
    entry.changed()
    this.#report(nowMs, entry, before, false)
  }

  /** Flags a failed member that sends packets but receives none. All nodes use the flag when it returns. */
  markDeaf(entry: Entry): void {
    if (entry.isDeaf || entry.state !== 'failed') return
    entry.isDeaf = true
    this.#state.gossipState(entry, 'gone')
  }

  #add(nowMs: number, record: RecordUpdate, source: Source): void {
    // Ignore unknown members that are already gone; otherwise anti-entropy would never converge.
    if (isDown(record.state) || !this.#isAdmitted(record, source)) return
    const entry = new Entry(record)
    const leave = this.#earlyLeaves.get(record.nodeId)
    if (leave?.bootTag === entry.bootTag && overrides(leave, entry)) return
    if (record.state === 'suspect') entry.state = 'alive'
    if (!this.#state.table.add(entry, nowMs)) {
      this.#state.counters.noRoom += 1
      return this.onRefused(source, 'full', 'the member table is full')
    }
    if (source.isRepair) this.#state.counters.repaired += 1
    else if (!this.#state.gossipRecord(entry, 'alive')) this.onGossipFull(nowMs)
    if (source.isProcess(entry.nodeId, entry.bootTag)) source.entry = entry
    this.onJoined(nowMs, entry)
    this.#report(nowMs, entry, undefined, false)
  }

  /**
   * Whether the member may not have learned its epoch yet. A process without a snapshot keeps a low one if it
   * joins through members that never knew its predecessor, whose record would then override its own.
   */
  #isNewcomer(nowMs: number, { state, sinceMs }: Entry): boolean {
    return !isDown(state) && nowMs - sinceMs < this.#state.options.suspicionMinMs
  }

  /** Handles a new process of a known node. */
  #restart(nowMs: number, entry: Entry, record: RecordUpdate, source: Source): void {
    const before = appearanceOf(entry)
    const wasDown = isDown(entry.state)
    this.onRestart(nowMs, entry)
    this.#suspicions.end(entry)
    this.#quarantine.forget(entry)
    this.#state.delays.forget(entry)
    entry.excludedAs = null
    entry.renewedMs = null
    entry.wasDraining = false
    entry.wasRemoved = false
    entry.isDeaf = false
    this.#clearFailure(entry)
    this.#state.table.change(entry, nowMs, () => {
      entry.bootId = record.bootId
      entry.bootTag = bootTagOf(record.bootId)
      entry.epoch = record.epoch
      entry.counter = record.counter
      entry.state = record.state === 'suspect' ? 'alive' : record.state
      entry.metadata = Metadata.empty.merged(record.metadata)
      setAddresses(entry, record)
    })
    if (!source.isRepair && !this.#state.gossipRecord(entry, 'alive')) this.onGossipFull(nowMs)
    if (source.isProcess(entry.nodeId, entry.bootTag)) source.entry = entry
    if (wasDown && !isDown(entry.state)) this.onJoined(nowMs, entry)
    this.#report(nowMs, entry, before, true)
  }

  #applyStatus(
    nowMs: number,
    entry: Entry,
    status: MemberStatus,
    accusers: readonly number[],
    source: Source,
    record?: RecordUpdate,
  ): void {
    if (this.#isUnprovenRemoval(entry, status)) {
      return void this.#earlyLeaves.setNewest(entry.nodeId, status)
    }
    const sender = source.entry === undefined ? [] : [source.entry.hash]
    this.#setStatus(nowMs, entry, status, accusers.length === 0 ? sender : accusers, record)
    if (source.isRepair) return
    if (status.state === 'suspect') this.#state.gossipState(entry, 'suspect')
    else this.#state.gossipState(entry, isDown(status.state) ? 'gone' : 'alive')
  }

  /** A member that leaves by itself raises its incarnation; a removal by another member does not. */
  #isUnprovenRemoval(entry: Entry, status: MemberStatus): boolean {
    const isRemoval = status.state === 'left' && sameIncarnation(status, entry)
    return isRemoval && !isDown(entry.state) && !this.#state.acceptsGossipedRemoval()
  }

  /** Marks a live member as suspect, rather than failed, when anti-entropy reports its failure. */
  #suspectReported(nowMs: number, entry: Entry, source: Source): void {
    if (entry.state === 'suspect') {
      // The suspicion is extended only while the port is open.
      if (!entry.suspicion?.isShortened) this.#ports.check(entry, () => undefined)
      return this.#suspicions.shorten(nowMs, entry)
    }
    // A partition may just have healed. Do not gossip the suspicion: the member can refute it directly.
    const accuser = source.entry?.hash ?? 0
    this.#setStatus(nowMs, entry, { ...statusOf(entry), state: 'suspect' }, [accuser])
    if (entry.suspicion !== null) entry.suspicion.isReportedDown = true
    this.onReportedDown(nowMs, entry)
  }

  #isDoubted(nowMs: number, entry: Entry, { state }: MemberStatus): boolean {
    return state === 'failed' && !isDown(entry.state) && this.#liveness.doubtsReport(nowMs, entry)
  }

  /**
   * Keeps a member suspect although another node has declared it failed. The failure takes effect, and is
   * gossiped, as soon as the evidence against it ends or the member's port refuses connections.
   */
  #verifyFailure(nowMs: number, entry: Entry, status: MemberStatus, source: Source): void {
    if (entry.state !== 'suspect' || !sameIncarnation(status, entry)) {
      this.#setStatus(nowMs, entry, { ...status, state: 'suspect' }, [source.entry?.hash ?? 0])
    }
    const { suspicion } = entry
    if (suspicion === null || suspicion.isDeclaredFailed) return
    suspicion.isDeclaredFailed = true
    suspicion.armAt(nowMs + this.#state.options.probeTimeoutMs)
    this.#ports.check(entry, (atMs) => {
      if (entry.suspicion === suspicion) suspicion.armAt(atMs)
    })
  }

  #setStatus(
    nowMs: number,
    entry: Entry,
    status: MemberStatus,
    accusers: readonly number[],
    record?: RecordUpdate,
  ): void {
    const { state, epoch, counter } = entry
    const before = appearanceOf(entry)
    const wasDown = isDown(state)
    let isUpdated = false
    entry.wasRemoved = status.state === 'left' && sameIncarnation(status, entry)
    const isFalseAlarm = this.#trackDelay(nowMs, entry, status)
    this.#state.table.change(entry, nowMs, () => {
      entry.epoch = status.epoch
      entry.counter = status.counter
      entry.state = status.state
      if (record === undefined) return
      const { addresses, metadata } = entry
      setAddresses(entry, record)
      entry.metadata = metadata.merged(record.metadata)
      isUpdated = entry.metadata !== metadata || !isDeepEqual(entry.addresses, addresses)
    })
    if (status.state === 'suspect') this.#suspicions.start(nowMs, entry, accusers)
    else this.#suspicions.end(entry)
    const refutations = epoch === status.epoch && !wasDown ? status.counter - counter : 0
    this.#updateQuarantine(nowMs, entry, state, refutations, isFalseAlarm)
    this.#report(nowMs, entry, before, isUpdated)
    if (status.state === 'suspect') this.onSuspected(nowMs, entry)
    if (!isDown(status.state) || wasDown) return
    this.onDown(nowMs, entry)
    const leave = this.#earlyLeaves.get(entry.nodeId)
    if (leave?.bootTag === entry.bootTag && overrides(leave, entry)) this.remove(nowMs, entry)
  }

  /** Records how long a member takes to refute. Returns true if its status ends a false alarm. */
  #trackDelay(nowMs: number, entry: Entry, status: MemberStatus): boolean {
    const { state, suspicion } = entry
    if (isDown(status.state)) {
      if (isDown(state)) return false
      entry.wasSlow = this.#liveness.isSlow(nowMs, entry)
      entry.suspectedForMs = nowMs - (suspicion?.startedMs ?? nowMs)
      return false
    }
    if (state !== 'suspect' && state !== 'failed') return false
    const isFalseAlarm = state === 'failed' && this.#liveness.isFalseAlarm(nowMs, entry)
    const sinceMs = suspicion?.startedMs ?? entry.sinceMs - entry.suspectedForMs
    // The member had left a probe unanswered before it became suspect.
    const probeMs = 2 * this.#state.options.probeTimeoutMs
    // A long absence was probably a partition, unless the port was open meanwhile.
    const isExplained = entry.port === 'open' || nowMs - sinceMs < this.#state.delays.memoryMs / 2
    if (isExplained) this.#liveness.recordDelay(nowMs, entry, nowMs - sinceMs + probeMs)
    this.#clearFailure(entry)
    return isFalseAlarm
  }

  #clearFailure(entry: Entry): void {
    entry.firstCorrectedMs = null
    entry.contradictedMs = null
    entry.unansweredSinceMs = null
    this.#ports.recovered(entry)
  }

  /** @param refutations the number of refutations since this node's last update about the member */
  #updateQuarantine(
    nowMs: number,
    entry: Entry,
    before: Entry['state'],
    refutations: number,
    isFalseAlarm: boolean,
  ): void {
    const { health, table, counters, options } = this.#state
    const observer = { score: health.score, members: table.size }
    const wasDown = isDown(before)
    if (entry.state === 'failed') {
      counters.failures += 1
      if (!wasDown) this.#quarantine.failed(entry, nowMs)
      this.onFailed(nowMs)
    }
    if (!isDown(entry.state)) {
      if (isFalseAlarm) counters.falseAlarms += 1
      else if (before === 'failed' && !this.isQuarantineExempt(entry.nodeId)) {
        // Ignore suspicions raised only by the returning member: if it received no packets, it suspected
        // others even though the network was healthy.
        const suspects = this.#suspicions.accusedByOthersThan(entry)
        this.#quarantine.returned(entry, nowMs, observer, suspects)
      }
      if (wasDown) this.onJoined(nowMs, entry)
      entry.isDeaf = false
    }
    const isNewSuspect = entry.state === 'suspect' && before !== 'suspect'
    // If the member was suspect, the first refutation ends a suspicion that has already been counted.
    const missed = Math.max(0, before === 'suspect' ? refutations - 1 : refutations)
    // Suspicions do not count against a member whose connection to this node works.
    if (
      nowMs - entry.linkActiveMs > options.suspicionMinMs &&
      !this.isQuarantineExempt(entry.nodeId)
    ) {
      this.#quarantine.suspected(entry, nowMs, observer, missed + (isNewSuspect ? 1 : 0))
    }
    if (entry.heldBack !== null) this.#armRelease()
  }

  /** Releases the members whose quarantine has ended. */
  #release(nowMs: number): void {
    for (const entry of this.#quarantine.release(nowMs)) {
      const before = appearanceOf(entry)
      entry.heldBack = null
      entry.changed()
      this.#report(nowMs, entry, before, false)
    }
    this.#armRelease()
  }

  #armRelease(): void {
    const endMs = this.#quarantine.nextEndMs()
    if (Number.isFinite(endMs)) this.#releaseTimer.set(endMs)
  }

  /** Handles a suspicion that was not refuted in time. */
  #expire(nowMs: number, entry: Entry): void {
    const { options, counters } = this.#state
    const { suspicion } = entry
    if (suspicion === null) return
    if (!this.#liveness.extends(nowMs, entry, suspicion, this.#suspicions.size)) {
      return this.fail(nowMs, entry)
    }
    suspicion.armAt(nowMs + options.probeTimeoutMs)
    if (suspicion.isExtended) return
    suspicion.isExtended = true
    counters.vetoes += 1
    this.onExtended(nowMs, entry)
  }

  #applyToUnknown(update: StateUpdate, known: Entry | undefined, source: Source): void {
    if (known !== undefined && known.epoch > update.epoch) return
    if (!isDown(update.state)) return source.ask(update.nodeId, null)
    if (update.state !== 'left' || known !== undefined) return
    this.#earlyLeaves.setNewest(update.nodeId, update)
  }

  /** Returns false if nothing changed. */
  #applyMetadata(
    nowMs: number,
    entry: Entry,
    run: RecordUpdate['metadata'],
    source: Source,
  ): boolean {
    if (run.from > entry.metadata.version) {
      if (source.isRepair) source.ask(entry.nodeId, entry.metadata.version)
      return false
    }
    const metadata = entry.metadata.merged(run)
    if (metadata === entry.metadata) return false
    const before = appearanceOf(entry)
    this.#state.table.change(entry, nowMs, () => {
      entry.metadata = metadata
    })
    this.#report(nowMs, entry, before, true)
    return true
  }

  #isAdmitted(record: RecordUpdate, source: Source): boolean {
    const refusal = this.#state.admission.refusalOf(record)
    if (refusal === null) return true
    this.#state.counters.notAdmitted += 1
    if (source.nodeId === record.nodeId) this.onRefused(source, refusal.code, refusal.reason)
    return false
  }

  /** Updates the accusers in a queued suspicion without resetting its transmission count. */
  #amendAccusers(entry: Entry): void {
    this.#state.broadcasts.amend(entry.nodeId, 'status', encodeUpdate(entry.stateUpdate))
  }

  #report(nowMs: number, entry: Entry, before: Appearance | undefined, isUpdated: boolean): void {
    const kind = changeKind(before, appearanceOf(entry), isUpdated)
    this.#state.table.replaceFormer(entry, nowMs)
    this.onChanged(nowMs)
    if (kind === null) return
    this.#state.push({ kind: 'change', change: { kind, member: entry.member } })
    this.#view.changed(nowMs)
  }
}

function appearanceOf({ bootId, shownState }: Entry): Appearance {
  return { bootId, state: shownState }
}

function statusOf({ bootTag, epoch, counter, state }: Entry): MemberStatus {
  return { bootTag, epoch, counter, state }
}

function setAddresses(entry: Entry, record: RecordUpdate): void {
  // A port probe result stays valid across restarts, so reset it only if the port has changed.
  if (!hasSamePort(entry.addresses, record.addresses)) {
    entry.portAccess = 'unknown'
    entry.port = null
  }
  entry.addresses = record.addresses
  entry.protocol = record.protocol
  entry.extension = record.extension
}

function isDeepEqual(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other)
}

function isRepetition(record: RecordUpdate, entry: Entry): boolean {
  return (
    sameIncarnation(record, entry) &&
    record.state === entry.state &&
    record.bootId === entry.bootId &&
    record.metadata.to <= entry.metadata.version
  )
}

function sameIncarnation(a: Incarnation, b: Incarnation): boolean {
  return a.epoch === b.epoch && a.counter === b.counter
}
