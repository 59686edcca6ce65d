import type { BootId, HostPort, NodeId } from '@nodosum/kernel'
import type { Member, MemberChange } from './member.ts'
import type { UserEvent } from './user-events.ts'

/** Where a packet came from or goes to. */
export type PacketAddress = HostPort

/** All members that take part. It is published once it has settled. */
export interface MembershipView {
  /** Counts the published views of this node. */
  readonly number: number
  /** Members that take part, this node included. */
  readonly size: number
  /** This node first. The list is made when it is first read. */
  readonly members: readonly Member[]
}

/** What a restarted node needs. */
export interface MembershipSnapshot {
  /** A restarted node uses a higher one. */
  readonly epoch: number
  /** Last addresses of other members: at most 64, and none after leaving. */
  readonly peers: readonly PacketAddress[]
  /** How many members the cluster had, this node included. Files of earlier releases lack it. */
  readonly members?: number
}

/** What the driver must do. */
export type Effect =
  | { readonly kind: 'send'; readonly to: PacketAddress; readonly bytes: Uint8Array }
  | { readonly kind: 'change'; readonly change: MemberChange }
  /** A settled view. Many changes at once show as one. */
  | { readonly kind: 'view'; readonly view: MembershipView }
  /** An event of another member. */
  | { readonly kind: 'event'; readonly event: UserEvent }
  /** To be saved, and given to `restored` at the next start. */
  | { readonly kind: 'persist'; readonly snapshot: MembershipSnapshot }
  /** This node belongs to a cluster from now on. */
  | { readonly kind: 'formed' }
  /** Another living process uses this node's id. */
  | { readonly kind: 'conflict'; readonly address: PacketAddress }
  /**
   * Connect to a TCP port, close the connection, and give the answer to `portChecked`. Only for
   * drivers that list it in `handles`.
   */
  | { readonly kind: 'checkPort'; readonly check: number; readonly address: PacketAddress }
  /**
   * This node was away: it stood still, or was cut off, so that the others declared it failed. They have
   * taken it back by now. Only for drivers that list it in `handles`.
   */
  | { readonly kind: 'away'; readonly durationMs: number }
  /**
   * A member has removed this node, which must end: see `MembershipCore.remove`. `by` told it so. Only for
   * drivers that list it in `handles`. Without it the node comes back.
   */
  | { readonly kind: 'removed'; readonly by: NodeId | null }
  /**
   * The port of a member that failed or left refuses connections. Its process has probably ended, but a
   * proxy in front of it may only be restarting.
   */
  | { readonly kind: 'ended'; readonly nodeId: NodeId; readonly bootId: BootId }
  /** A member refuses this node. */
  | { readonly kind: 'refused'; readonly refusal: Refusal }

/** Why a member refuses this node. */
export interface Refusal {
  readonly code: 'version' | 'admission' | 'full'
  readonly reason: string
  readonly from: string
  readonly address: PacketAddress
}

/** How a cluster may form. */
export interface Formation {
  /** Form once this many nodes see each other, this one included. */
  readonly expect: number | null
  /** Form alone, after one round of discovery. */
  readonly alone: boolean
}
