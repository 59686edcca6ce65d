import type { BootId, NodeId } from '@nodosum/kernel'
import { hashText, mix } from '@nodosum/kernel/internal'
import { declaredFacts, declaresDisk } from '../wire/features.ts'
import { inlineMetadataBytesMax } from '../wire/limits.ts'
import type { Coordinate } from '../wire/packet.ts'
import type { ProtocolRange } from '../wire/packet-versions.ts'
import type { RecordUpdate, StateUpdate } from '../wire/update.ts'
import { cutRun } from '../wire/update-codec.ts'
import type { Departure } from './departure.ts'
import { bootTagOf } from './hash.ts'
import {
  isDown,
  type Member,
  type MemberAddress,
  type MemberState,
  type PortAnswer,
  type QuarantineStatus,
} from './member.ts'
import { Metadata } from './metadata.ts'
import type { Suspicion } from './suspicion.ts'

/** A timestamp in the distant past. V8 stores small integers inline, which saves memory. */
const longAgoMs = -1_000_000_000

/** A row of the member table. Change hashed and indexed fields only through the table. */
export class Entry {
  readonly nodeId: NodeId
  /** The hash that determines the member's ring position and digest bucket. */
  readonly hash: number
  bootId: BootId
  bootTag: number
  epoch: number
  counter: number
  state: MemberState
  protocol: ProtocolRange
  addresses: readonly MemberAddress[]
  metadata: Metadata
  extension: Uint8Array
  /** When the current state began. */
  sinceMs = 0
  suspicion: Suspicion | null = null
  /** Whether a probe is in flight. */
  isProbed = false
  /** When a connection last delivered data from the member. */
  linkActiveMs: number = longAgoMs
  /** When the member last acknowledged a ping. */
  ackedMs: number = longAgoMs
  /** When a packet of any kind last arrived from the member, or a report that another node receives some. */
  packetMs: number = longAgoMs
  /** When this node sent the first of the pings that the member has not acknowledged, or null. */
  unansweredSinceMs: number | null = null
  /** When an ack or connection data first arrived after the member was declared failed, or null. */
  contradictedMs: number | null = null
  /** How long the member had been suspect when it was declared failed. */
  suspectedForMs = 0
  /** Whether the member or the cluster was known to be slow when the member was declared failed. */
  wasSlow = false
  /** When this node last sent the member a correction, such as a notice that it is suspected. */
  correctedMs: number = longAgoMs
  /** When this node first received a packet from the member after declaring it failed, or null. */
  firstCorrectedMs: number | null = null
  /** Whether the member sends packets but receives none. */
  isDeaf = false
  /** Whether this node reaches the TCP port while the member runs. `tried` awaits the result. */
  portAccess: 'unknown' | 'tried' | 'reachable' | 'blocked' = 'unknown'
  /** The result of the last TCP probe. Null if there was none, or if the member has recovered since. */
  port: PortAnswer | null = null
  /** While `port` is `refused`: when the unbroken series of refusals began. */
  refusedSinceMs: number = longAgoMs
  /** Whether the member joined after this node's first probe period. */
  isLateJoiner = false
  coordinate: Coordinate | null = null
  /** Null unless the member has failed or left. */
  departure: Departure | null = null
  /** Whether its last own announcement was a drain. */
  wasDraining: boolean
  /** Whether another member has removed it. */
  wasRemoved = false
  /** When it last renewed its row in the table of nodes. Null if this node has seen no such row. */
  renewedMs: number | null = null
  heldBack: QuarantineStatus | null = null
  /** The state shown while this node exchanges no packets with the process, or null. */
  excludedAs: 'failed' | 'left' | null = null
  /** This entry's indexes in the table's `present` and `failed` lists, or -1. */
  presentAt = -1
  failedAt = -1
  #member: Member | null = null

  constructor(record: RecordUpdate) {
    this.nodeId = record.nodeId
    this.hash = hashText(record.nodeId)
    this.bootId = record.bootId
    this.bootTag = bootTagOf(record.bootId)
    this.epoch = record.epoch
    this.counter = record.counter
    this.state = record.state
    this.protocol = record.protocol
    this.addresses = record.addresses
    this.metadata = Metadata.empty.merged(record.metadata)
    this.extension = record.extension
    this.wasDraining = record.state === 'draining'
  }

  get hasDisk(): boolean {
    return declaresDisk(this.extension)
  }

  get isListed(): boolean {
    return this.departure?.isListed !== false
  }

  /** Whether the member has failed and another one has taken over its address. */
  get isReplaced(): boolean {
    return this.departure?.replacedMs != null
  }

  /** The state that users see. A quarantined member appears as failed. */
  get shownState(): MemberState {
    if (this.excludedAs !== null && this.state !== 'left') return this.excludedAs
    return this.heldBack !== null && !isDown(this.state) ? 'failed' : this.state
  }

  get hasTcpPort(): boolean {
    return (this.addresses[0]?.tcpPort ?? 0) !== 0
  }

  get member(): Member {
    if (this.#member !== null) return this.#member
    const hasFailed = this.shownState === 'failed'
    this.#member = {
      nodeId: this.nodeId,
      bootId: this.bootId,
      incarnation: { epoch: this.epoch, counter: this.counter },
      addresses: this.addresses,
      state: this.shownState,
      tags: this.metadata.tags,
      applications: this.metadata.applications,
      ...(this.heldBack !== null && !isDown(this.state) && { heldBack: this.heldBack }),
      ...declaredFacts(this.extension),
      ...(hasFailed && this.departure?.gone != null && { isGone: true }),
      ...(hasFailed && this.hasDisk && { hasDataDirectory: true }),
    }
    return this.#member
  }

  get record(): RecordUpdate {
    return {
      kind: 'record',
      nodeId: this.nodeId,
      bootId: this.bootId,
      epoch: this.epoch,
      counter: this.counter,
      state: this.state,
      protocol: this.protocol,
      addresses: this.addresses,
      metadataVersion: this.metadata.version,
      metadata: cutRun(this.metadata.after(0), inlineMetadataBytesMax),
      extension: this.extension,
    }
  }

  get stateUpdate(): StateUpdate {
    return {
      kind: 'state',
      nodeId: this.nodeId,
      bootTag: this.bootTag,
      epoch: this.epoch,
      counter: this.counter,
      state: this.state,
      metadataVersion: this.metadata.version,
      accusers: this.suspicion?.accusers ?? [],
      isDeaf: this.state === 'failed' && this.isDeaf,
    }
  }

  /** Invalidates the cached `member`. Must be called after every change. */
  changed(): void {
    this.#member = null
  }

  /** Whether a recent ack or connection data shows that the member both receives and sends. */
  isAliveByTraffic(nowMs: number, withinMs: number): boolean {
    return nowMs - Math.max(this.linkActiveMs, this.ackedMs) <= withinMs
  }

  /**
   * Returns the member's contribution to the digest. Suspicion does not affect it. Failed and departed
   * members hash to 0, because nodes expire them at different times.
   */
  digestHash(): number {
    if (isDown(this.state)) return 0
    const status = mix(this.hash ^ this.bootTag) ^ mix(this.epoch * 31 + 7)
    const draining = this.state === 'draining' ? 0x5bd1e995 : 0
    return mix(mix(status + this.counter) ^ mix(this.metadata.version + 0x9e37) ^ draining)
  }
}
