import type {
  BootId,
  Connection as FullConnection,
  NodeId,
  NodosumError,
  PeerIdentity,
} from '@nodosum/kernel'
import type { MemberSource } from '@nodosum/kernel/internal'

export type { ByteStream, CloseReason as ConnectionCloseReason } from '@nodosum/kernel'

/** An authenticated connection, as sessions use it. A node's connection to itself has no `ping`. */
export interface Connection
  extends Pick<FullConnection, 'remote' | 'openStream' | 'onStream' | 'onClosed' | 'close'>,
    Partial<Pick<FullConnection, 'ping' | 'closed'>> {
  readonly kind: string
  readonly peer: Pick<PeerIdentity, 'nodeId' | 'uri'>
}

/** The result of a TCP probe: accepted, refused by the host, or unanswered. */
export type PortAnswer = 'open' | 'refused' | 'silent'

/** Opens a connection to a member, or rejects with a coded error. */
export type Dial = (nodeId: NodeId, options: { signal: AbortSignal }) => Promise<Connection>

/**
 * Returns why a peer is refused, or null to allow it. Called before each dial, with a null boot id, and for
 * each incoming HELLO. A refused dialer receives the error's code and message.
 */
export type Refuses = (nodeId: NodeId, bootId: BootId | null) => NodosumError | null

/** The member list and failure detector that sessions follow. A `MembershipService` satisfies it. */
export interface SessionMembership extends MemberSource {
  linkActivity(peer: NodeId): void
  linkLost(peer: NodeId): void
  probePort(peer: NodeId): Promise<PortAnswer>
}
