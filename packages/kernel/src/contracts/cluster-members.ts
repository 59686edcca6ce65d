import type { BootId } from '../core/boot-id.ts'
import type { NodeId } from '../core/names.ts'

/** One node's view of a member. */
export interface MemberRecord {
  readonly nodeId: NodeId
  readonly bootId: BootId
  readonly state: 'alive' | 'suspect' | 'draining' | 'failed' | 'left'
  readonly addresses: readonly { host: string; udpPort: number; tcpPort: number }[]
  readonly tags: Readonly<Record<string, string>>
  readonly applications: readonly string[]
  /** Set while the member is quarantined. */
  readonly heldBack?: object
  readonly isGone?: true
  readonly hasDataDirectory?: true
  /** When its process started, by its own clock. Absent if it does not say. */
  readonly startedMs?: number
}

/** The events of membership that a layer follows. Observers are called in the order in which they were added. */
export interface MemberObserver {
  /** The member list has changed. All observers get this first, so that none reads another's outdated cache. */
  stale?(): void
  /** This node has joined or formed a cluster. */
  joined?(): void
  changed?(change: { readonly kind: MemberEvent; readonly member: MemberRecord }): void
  /** The member list has settled after a burst of changes. */
  settled?(view: { readonly members: readonly MemberRecord[] }): void
  /** The port of a member that has failed or left refuses connections. */
  ended?(process: Pick<MemberRecord, 'nodeId' | 'bootId'>): void
  /** A member that has failed or left is gone, is no longer listed, or shows signs of life again. */
  departed?(member: MemberRecord): void
  /** The table of nodes has told more about the processes that were lost. */
  witnessed?(): void
  /** The cluster has accepted this node again after declaring it failed. */
  returned?(): void
}

type MemberEvent = MemberRecord['state'] | 'joined' | 'updated' | 'restarted'

/** What every layer that follows membership needs from it. */
export interface MemberSource {
  get(peer: NodeId): MemberRecord | undefined
  watch(observer: MemberObserver): void
}

/** The tag with the name of a member's cohort. */
export const cohortTag = 'nodosum.cohort'

/** The prefix of the library's own tags and applications, which users neither see nor set. */
export const reservedPrefix = 'nodosum.'
