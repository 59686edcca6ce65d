import { type TableSizes, unreachable } from '@nodosum/kernel/internal'
import type { Packet, PacketBody } from '../wire/packet.ts'
import { decodePacket } from '../wire/packet-codec.ts'
import { commonVersion } from '../wire/packet-versions.ts'
import type { RecordUpdate, StateUpdate, Update } from '../wire/update.ts'
import { encodeUpdate } from '../wire/update-codec.ts'
import type { Absence } from './absence.ts'
import type { AntiEntropy } from './anti-entropy.ts'
import type { ClusterFormation } from './cluster-formation.ts'
import type { PacketAddress } from './effects.ts'
import type { Entry } from './entry.ts'
import type { FailureDetector } from './failure-detector.ts'
import { bootTagOf } from './hash.ts'
import { isTrusted, isWildcardAddress } from './member.ts'
import type { MemberUpdates } from './member-updates.ts'
import type { NodeState } from './node-state.ts'
import type { OwnRecord } from './own-record.ts'
import type { QuarantineNotices } from './quarantine-notices.ts'
import { Source } from './source.ts'
import type { Timer } from './timers.ts'
import { UserEvents } from './user-events.ts'
import { type Witness, witnessProbe } from './witness.ts'

/** Maximum number of members in a welcome packet. The joining node learns the rest by anti-entropy. */
const welcomeMembers = 16
/** Minimum interval between packets that tell a member that this node considers it gone. */
const correctionPeriodMs = 1_000
/** A failed member that keeps sending for this long without refuting is assumed to receive no packets. */
const deafAfterMs = 3_000

interface ReceiverDependencies {
  readonly state: NodeState
  readonly own: OwnRecord
  readonly updates: MemberUpdates
  readonly detector: FailureDetector
  readonly antiEntropy: AntiEntropy
  readonly formation: ClusterFormation
  readonly absence: Absence
  readonly notices: QuarantineNotices
  readonly witness: Witness
  readonly usesRegistry: boolean
}

/** Handles incoming packets: applies their updates, dispatches on the packet kind and responds. */
export class Receiver {
  readonly #state: NodeState
  readonly #deps: ReceiverDependencies
  readonly #events: UserEvents
  readonly #eventGap: Timer

  constructor(deps: ReceiverDependencies) {
    this.#deps = deps
    this.#state = deps.state
    this.#events = new UserEvents(deps.state.options.eventGapMs)
    this.#eventGap = deps.state.timers.create((nowMs) => {
      this.#events.expire(nowMs)
      this.#deliverEvents()
    })
  }

  countTables(tables: TableSizes): void {
    this.#events.countTables(tables)
  }

  receive(nowMs: number, from: PacketAddress, bytes: Uint8Array): void {
    const { counters, protocol } = this.#state
    counters.packetsReceived += 1
    counters.bytesReceived += bytes.length
    const packet = decodePacket(bytes, protocol)
    if ('problem' in packet) counters[packet.problem] += 1
    else if (this.#isForUs(packet)) this.#accept(nowMs, from, packet)
  }

  #isForUs({ header }: Packet): boolean {
    const { counters, self, packetQueue } = this.#state
    if (!packetQueue.isOwnCluster(header.clusterHigh, header.clusterLow)) {
      counters.otherCluster += 1
      return false
    }
    if (header.from === self.nodeId && header.fromBootTag === self.bootTag) {
      counters.fromSelf += 1
      return false
    }
    return true
  }

  #accept(nowMs: number, from: PacketAddress, packet: Packet): void {
    const { header, body } = packet
    const source = new Source(from, packet, this.#state.table.get(header.from))
    if (source.entry?.excludedAs) return this.#receiveFromExcluded(nowMs, source, source.entry)
    if (source.entry === undefined && this.#isForPredecessor(packet)) return
    this.#deps.absence.heard(nowMs)
    for (const update of packet.updates) {
      // A rejected process may apply again with its own record, but has no say about others.
      const isOwnRecord = update.kind === 'record' && update.nodeId === source.nodeId
      if (isOwnRecord || !this.#state.admission.hasRefused(source))
        this.#apply(nowMs, update, source)
    }
    if (header.from === this.#state.self.nodeId) return this.#receiveFromDuplicate(source, body)
    if (source.entry !== undefined) this.#deps.witness.packetReceived(nowMs, source.entry)
    this.#handle(nowMs, source, packet)
    if (source.entry !== undefined) this.#deps.notices.heard(nowMs, source.entry)
    // Receiving a join request or a refusal does not mean that this node has been accepted into a cluster.
    const isAccepted = header.formed && body.kind !== 'join' && body.kind !== 'refusal'
    if (isAccepted) this.#deps.formation.foundCluster(nowMs, source)
    const { answers } = source
    if (answers.length === 0) return
    this.#state.packetQueue.sendAll(source.address, { kind: 'repair' }, answers, answerPacketsMax)
  }

  /** Whether a stranger looks for a failed member that had this address. It may use another copy of the table. */
  #isForPredecessor({ body, updates: [first] }: Packet): boolean {
    if (!this.#deps.usesRegistry || body.kind !== 'join' || first?.kind !== 'state') return false
    return first.bootTag !== this.#state.self.bootTag
  }

  /** An excluded process learns nothing, except that it has been removed. */
  #receiveFromExcluded(nowMs: number, source: Source, entry: Entry): void {
    if (entry.state !== 'left' || nowMs - entry.correctedMs < correctionPeriodMs) return
    entry.correctedMs = nowMs
    this.#state.packetQueue.sendAll(source.address, { kind: 'repair' }, [entry.stateUpdate], 1)
  }

  #apply(nowMs: number, update: Update, source: Source): void {
    const isOwn = update.nodeId === this.#state.self.nodeId
    const hasIncarnation = update.kind === 'record' || update.kind === 'state'
    if (hasIncarnation && !this.#state.table.isPlausible(update)) {
      this.#state.counters.implausible += 1
      return
    }
    switch (update.kind) {
      case 'record':
        if (isOwn) return this.#applyToSelf(nowMs, update, source)
        return this.#applyRecord(nowMs, update, source)
      case 'state':
        if (isOwn) return this.#applyToSelf(nowMs, update, source)
        return this.#deps.updates.applyState(nowMs, update, source)
      case 'metadata':
        return isOwn ? undefined : this.#deps.updates.applyMetadata(nowMs, update, source)
      case 'event': {
        if (isOwn || !this.#events.heard(nowMs, update)) return
        const { nodeId, sequence } = update
        const bytes = encodeUpdate(update)
        this.#state.broadcasts.enqueue(nodeId, `event ${sequence}`, 'event', bytes)
        return this.#deliverEvents()
      }
      case 'need':
        return this.#deps.antiEntropy.answerNeed(update, source)
      default:
        unreachable(update)
    }
  }

  /** Applies a record. If the sender is bound to a wildcard address, replies with its observed address. */
  #applyRecord(nowMs: number, update: RecordUpdate, source: Source): void {
    const record = withAddress(update, source)
    this.#deps.updates.applyRecord(nowMs, record, source)
    if (record !== update && !source.isRefused) source.answer(record)
  }

  #applyToSelf(nowMs: number, update: RecordUpdate | StateUpdate, source: Source): void {
    const { self } = this.#state
    const response = this.#deps.own.learn(nowMs, update, source.entry)
    if (response === 'inform') source.answer(self.record)
    else if (response === 'need') source.ask(self.nodeId, null)
    else if (response === 'ask' && this.#deps.own.duplicate !== null) {
      this.#deps.detector.pingDuplicate(nowMs, this.#deps.own.duplicate.address)
    }
  }

  #handle(nowMs: number, source: Source, { header, body, updates }: Packet): void {
    const { packetQueue, table, self } = this.#state
    const { root } = table.digest
    switch (body.kind) {
      case 'ping': {
        // Ack only pings meant for this node: the target may be another node that used to have this address.
        if (body.target !== self.nodeId) return
        this.#checkDeaf(nowMs, source)
        const { own: coordinate } = this.#deps.detector.coordinates
        const ack = { kind: 'ack', probe: body.probe, root, coordinate } as const
        packetQueue.send(source.address, ack, [
          ...takeRefutation(source, self),
          ...this.#corrections(source),
        ])
        if (source.entry === undefined && table.get(source.nodeId) === undefined) {
          source.ask(source.nodeId, null)
        }
        return this.#deps.antiEntropy.compare(nowMs, source, body.root)
      }
      case 'ack':
        this.#deps.detector.receiveAck(nowMs, source, body.probe, body.coordinate)
        this.#deps.antiEntropy.compare(nowMs, source, body.root)
        return this.#correct(nowMs, source, true)
      case 'nack':
        return this.#deps.detector.receiveNack(body.probe)
      case 'pingRequest':
        return this.#deps.detector.probeFor(nowMs, source, body)
      case 'indirectAck':
        if (body.probe === witnessProbe) return this.#deps.witness.receiveReport(nowMs, body)
        return this.#deps.detector.receiveIndirectAck(nowMs, source, body)
      case 'gossip':
      case 'repair':
        return this.#correct(nowMs, source, header.formed)
      case 'join':
        return this.#welcome(source, body)
      case 'welcome':
        if (body.root !== root) this.#deps.antiEntropy.catchUp(nowMs)
        return
      case 'refusal': {
        const { code, reason } = body
        const refusal = { code, reason, from: source.nodeId, address: plain(source.address) }
        return this.#state.push({ kind: 'refused', refusal })
      }
      case 'heldBack':
        if (source.entry === undefined) return
        return this.#deps.absence.heldBack(
          nowMs,
          this.#deps.notices.told(nowMs, source.nodeId, body),
        )
      case 'digest':
        return this.#deps.antiEntropy.receiveDigest(nowMs, source, body)
      case 'summary':
        return this.#deps.antiEntropy.receiveSummary(nowMs, source, body, updates.filter(isState))
      default:
        unreachable(body)
    }
  }

  /** Handles a packet from another process that is using this node's id. */
  #receiveFromDuplicate(source: Source, body: PacketBody): void {
    if (body.kind === 'ping' && body.target === this.#state.self.nodeId) {
      const { root } = this.#state.table.digest
      const ack = { kind: 'ack', probe: body.probe, root, coordinate: null } as const
      this.#state.packetQueue.send(source.address, ack)
    }
    if (body.kind === 'ack') this.#deps.own.duplicateAnswered(source.bootTag)
    // Reply only to a join; otherwise two processes that have both joined would reply to each other forever.
    if (body.kind === 'join' && source.answers.length > 0) {
      this.#state.packetQueue.sendAll(source.address, { kind: 'repair' }, source.answers, 1)
    }
  }

  #welcome(source: Source, body: PacketBody & { kind: 'join' }): void {
    if (source.isRefused) return
    const { packetQueue, protocol, self, table, random } = this.#state
    if (commonVersion(protocol, body.protocol) === null) {
      const reason = `supported versions: ${protocol.min} to ${protocol.max}`
      const refusal = { kind: 'refusal', code: 'version', protocol, reason } as const
      packetQueue.sendAll(source.address, refusal, [], 1)
      return
    }
    const others = table.pick(random.targets, welcomeMembers).map(({ record }) => record)
    const updates = [self.record, ...this.#corrections(source), ...others]
    const welcome = { kind: 'welcome', protocol, root: table.digest.root } as const
    packetQueue.sendAll(source.address, welcome, updates, 1)
  }

  /** Returns updates that tell the sender if this node lists it as suspect, gone or a different process. */
  #corrections({ nodeId, bootTag }: Source): Update[] {
    const entry = this.#state.table.get(nodeId)
    if (entry === undefined) return []
    if (entry.bootTag !== bootTag) return [entry.record]
    return isTrusted(entry) ? [] : [entry.stateUpdate]
  }

  /** @param formed whether the sender has joined a cluster; if false, the reply tells it that it now has */
  #correct(nowMs: number, source: Source, formed: boolean): void {
    this.#checkDeaf(nowMs, source)
    const entry = this.#state.table.get(source.nodeId)
    if (entry === undefined || nowMs - entry.correctedMs < correctionPeriodMs) return
    // The accusation is already in the backlog of a slow suspect.
    if (entry.state === 'suspect' && this.#state.delays.expected(nowMs, entry) > 0) return
    const corrections = this.#corrections(source)
    const isNewMember = !formed && this.#state.packetQueue.formed && source.entry !== undefined
    if (corrections.length === 0 && !isNewMember) return
    entry.correctedMs = nowMs
    this.#state.packetQueue.sendAll(source.address, { kind: 'repair' }, corrections, 1)
  }

  #checkDeaf(nowMs: number, { entry }: Source): void {
    if (entry?.state !== 'failed') return
    entry.firstCorrectedMs ??= nowMs
    // A member that responds, or whose host does, is working off a backlog that contains the correction.
    if (entry.contradictedMs !== null || entry.port === 'open') return
    if (nowMs - entry.firstCorrectedMs >= deafAfterMs) this.#deps.updates.markDeaf(entry)
  }

  #deliverEvents(): void {
    for (let event = this.#events.next(); event !== undefined; event = this.#events.next()) {
      this.#state.counters.eventsReceived += 1
      this.#state.push({ kind: 'event', event })
    }
    this.#state.counters.eventsLost = this.#events.lost
    const deadlineMs = this.#events.gapDeadlineMs()
    if (Number.isFinite(deadlineMs)) this.#eventGap.set(deadlineMs)
    else this.#eventGap.cancel()
  }
}

/** Maximum packets in the response to one packet. */
const answerPacketsMax = 12

/** Removes this node's own record from the response, so that an ack can carry it instead of a second packet. */
function takeRefutation({ answers, entry }: Source, self: Entry): Update[] {
  const isOwn = ({ kind, nodeId }: Update): boolean => kind === 'record' && nodeId === self.nodeId
  return entry !== undefined && answers.every(isOwn) ? answers.splice(0).slice(0, 1) : []
}

function isState(update: Update): update is StateUpdate {
  return update.kind === 'state'
}

function plain({ host, port }: PacketAddress): PacketAddress {
  return { host, port }
}

/** Replaces a wildcard address with the source address of the packet. */
function withAddress(record: RecordUpdate, source: Source): RecordUpdate {
  if (!source.isProcess(record.nodeId, bootTagOf(record.bootId))) return record
  if (!record.addresses.some(isWildcardAddress)) return record
  const { host } = source.address
  const addresses = record.addresses.map((address) =>
    isWildcardAddress(address) ? { ...address, host } : address,
  )
  return { ...record, addresses }
}
