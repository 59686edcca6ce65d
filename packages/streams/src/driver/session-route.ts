import type { NodeId } from '@nodosum/kernel'
import type { Connection } from '../ports.ts'
import type { AttachedConnection, Tunnel } from './attached-connection.ts'
import type { Session } from './session.ts'

/**
 * A way for sessions to reach their peers through other sessions, such as hubs or relays. Each route claims only
 * what is its own, so the order of registration does not matter. @internal
 */
export interface SessionRoute {
  /** Returns a connection to the peer, or null to leave the peer to the table's `dial`. */
  dial?(peer: NodeId): Connection | null
  /** Takes a tunnel that a peer has opened. Returns false if its head is not one of this route's. */
  takeTunnel?(session: Session, tunnel: Tunnel): boolean
  /** Whether a connection runs through the tunnels of other sessions, which then close after its own. */
  carries?(connection: Connection): boolean
  /** Called whenever a session gets a new active connection. */
  attached?(session: Session, attached: AttachedConnection): void
  /** Called once the sessions have closed. */
  close?(): void
}
