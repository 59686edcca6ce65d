/** What hubs need from the sessions and the member list. */
import type { ByteStream, Connection, NodeId } from '@nodosum/kernel'
import type { MemberSource } from '@nodosum/kernel/internal'
import type { ClusterMember, Tunnel } from '../ports.ts'

/** A connection as a session uses it: a transport's, or a circuit through a hub. */
export interface SessionConnection
  extends Pick<Connection, 'remote' | 'onStream' | 'onClosed' | 'openStream' | 'close'> {
  readonly kind: string
  readonly peer: { readonly nodeId: NodeId | null; readonly uri: string }
  stats?: Connection['stats']
}

/** A session's active connection. */
export interface HubAttachment {
  readonly connection: SessionConnection
  readonly attachment: { readonly dialer: NodeId }
}

/** A `Session` of `@nodosum/streams`. */
export interface HubSession {
  readonly peer: NodeId
  readonly attached: HubAttachment | null
  /** The number of messages in both directions. */
  readonly activity: number
  readonly isIdle: boolean
  readonly awaitsResponse: boolean
  openTunnel(head: Uint8Array): ByteStream
  retire(attached: HubAttachment): boolean
}

/** What hubs register with the session table. @internal */
export interface HubRoute {
  dial?(peer: NodeId): SessionConnection | null
  takeTunnel?(session: HubSession, tunnel: Tunnel): boolean
  carries?(connection: object): boolean
  attached?(session: HubSession, attached: HubAttachment): void
  close?(): void
}

/** A `SessionTable` of `@nodosum/streams`. */
export interface HubSessions {
  /** @internal */
  addRoute(route: HubRoute): void
  ensure(peer: NodeId): Promise<HubSession>
  sessions(): Iterable<HubSession>
  moveTo(session: HubSession, connection: SessionConnection): Promise<boolean>
}

/** A `MembershipService` of `@nodosum/membership`. */
export interface HubMembers extends MemberSource {
  members(): readonly ClusterMember[]
  /** How late a member's responses are expected to be, judging by recent delays. */
  expectedDelayMs(peer: NodeId): number
}
