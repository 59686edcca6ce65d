import type { BootId, HostPort, NodeId } from '@nodosum/kernel'

/** `left` means a graceful leave, `failed` a detected failure. Such members stay listed for a while. */
export type MemberState = 'alive' | 'suspect' | 'failed' | 'left' | 'draining'

/** A member's address. The host is always an IP address. */
export interface MemberAddress {
  readonly host: string
  readonly udpPort: number
  /** 0 when the member has no TCP listener. */
  readonly tcpPort: number
}

/** The version of a member's state, used to order the updates about that member. */
export interface Incarnation {
  /** Increases with each start of the node. */
  readonly epoch: number
  /** Increases each time the node announces a new state, for example to refute a suspicion. */
  readonly counter: number
}

/** One node's view of a member. Immutable: each change creates a new object. */
export interface Member {
  readonly nodeId: NodeId
  readonly bootId: BootId
  readonly incarnation: Incarnation
  readonly addresses: readonly MemberAddress[]
  readonly state: MemberState
  readonly tags: Readonly<Record<string, string>>
  readonly applications: readonly string[]
  /** Set while the member is quarantined. A quarantined member is running but is reported as failed. */
  readonly heldBack?: QuarantineStatus
  /** Its host name and process id, if it announces them. */
  readonly process?: { readonly host: string; readonly pid: number }
  /** When its process started, by its own clock, in milliseconds since the Unix epoch. Absent if it does not say. */
  readonly startedMs?: number
  /** Set on a failed member whose process has ended for good. */
  readonly isGone?: true
  /** Set on a failed member with a data directory. It stays missing when it is gone, because of its jobs. */
  readonly hasDataDirectory?: true
}

/** The reason for a quarantine, and its end time on the core's monotonic clock. */
export interface QuarantineStatus {
  readonly reason: string
  readonly untilMs: number
}

/**
 * `joined`: the member is new, or returns after it failed or left. `updated`: tags, applications or addresses changed.
 * `restarted`: a new process has the id of one that had not yet failed or left.
 */
export type MemberChangeKind =
  'joined' | 'suspect' | 'alive' | 'failed' | 'left' | 'draining' | 'updated' | 'restarted'

/** A membership event, with the member's current state. */
export interface MemberChange {
  readonly kind: MemberChangeKind
  readonly member: Member
}

/** The member fields that are compared to decide which membership event to emit. */
export interface Appearance {
  readonly bootId: BootId
  readonly state: MemberState
}

/** Whether a member in this state has failed or left. */
export function isDown(state: MemberState): boolean {
  return state === 'failed' || state === 'left'
}

/** Whether the member is neither suspect nor gone. */
export function isTrusted({ state }: Pick<Member, 'state'>): boolean {
  return state === 'alive' || state === 'draining'
}

/** Returns the UDP address of a member. */
export function addressOf(member: Pick<Member, 'addresses'> | undefined): HostPort | undefined {
  const first = member?.addresses[0]
  return first === undefined ? undefined : { host: first.host, port: first.udpPort }
}

/**
 * Returns the change that users see when `after` replaces `before`, or null.
 *
 * @param updated whether addresses, tags or applications differ
 */
export function changeKind(
  before: Appearance | undefined,
  after: Appearance,
  updated: boolean,
): MemberChangeKind | null {
  const down = isDown(after.state)
  if (before === undefined) return down ? null : 'joined'
  const wasDown = isDown(before.state)
  if (before.bootId !== after.bootId) return down ? 'failed' : wasDown ? 'joined' : 'restarted'
  if (before.state !== after.state) return wasDown && !down ? 'joined' : after.state
  return updated && !down ? 'updated' : null
}

/** Names a member for an operator, who must find its pod or machine. */
export function describeMember({ nodeId, process: place }: Member): string {
  return place === undefined ? nodeId : `${nodeId} on ${place.host}, pid ${place.pid}`
}

/** Whether the host is a wildcard address, which peers cannot send to. */
export function isWildcardAddress({ host }: { readonly host: string }): boolean {
  return host === '0.0.0.0' || host === '::'
}

/** The result of a TCP probe: the port is open, the connection was refused, or there was no response. */
export type PortAnswer = 'open' | 'refused' | 'silent'
