import type { BootId, Logger, NodeId, Random, Scheduler } from '@nodosum/kernel'
import type { Admission } from '../core/admission.ts'
import type { Formation } from '../core/effects.ts'
import type { Member, MemberAddress } from '../core/member.ts'
import type { MembershipOptions } from '../options.ts'
import type {
  CheckPort,
  Discovery,
  Forwarding,
  PacketPort,
  Seal,
  SnapshotStore,
  TcpFallback,
} from '../ports.ts'

/** The identity, ports and options of a `MembershipService`. */
export interface MembershipServiceOptions {
  readonly cluster: string
  readonly nodeId: NodeId
  readonly bootId: BootId
  readonly addresses: readonly MemberAddress[]
  readonly tags: Readonly<Record<string, string>>
  readonly formation: Formation
  /** The host name and process id that other members show beside this node's id. */
  readonly process?: Member['process'] | undefined
  /** Whether jobs may outlast this process where no other member can read them. Default: with `snapshots`. */
  readonly hasDisk?: boolean | undefined
  /** Whether `discovery` reads a table of nodes, and reports it to `registryRead`. */
  readonly usesRegistry?: boolean | undefined
  /** Whether being alone degrades health. By default it does, unless `formation` allows a cluster of one. */
  readonly expectsPeers?: (() => boolean) | undefined
  readonly packets: PacketPort
  readonly seal: Seal
  /** Sends packets over connections where UDP is blocked. If omitted, such packets are lost. */
  readonly detour?: TcpFallback
  /** Forwards packets to members that this node may not contact directly. Default: no forwarding. */
  readonly forwarding?: Forwarding
  /** Probes a TCP port to tell a killed process from a slow one. If omitted, crashes are detected later. */
  readonly checkPort?: CheckPort
  readonly discovery: Discovery
  /** Returns the reason to reject a member, or null. By default all nodes are admitted. */
  readonly admit?: Admission
  /** Persists the epoch across restarts. Without it, the node learns its epoch from the cluster. */
  readonly snapshots?: SnapshotStore
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly options: MembershipOptions
}
