/** Interfaces that this package needs from neighbouring layers. */
import type {
  AbortSignal,
  ByteStream,
  Connection,
  ConnectOptions,
  HostPort,
  NodeId,
  Transport,
} from '@nodosum/kernel'
import type { MemberRecord } from '@nodosum/kernel/internal'

/** A session with a member over a direct connection. */
export interface Link {
  readonly peer: NodeId
  /** The session's current connection. */
  readonly connection: { readonly remote: HostPort; readonly closed?: Promise<unknown> }
  /**
   * Opens a byte stream that starts with `head`. The stream ends when the connection closes.
   *
   * @throws a coded error if the connection is closed or at its stream limit
   */
  openTunnel(head: Uint8Array): ByteStream
}

/** A byte stream opened by a member, with its header already read. */
export interface Tunnel {
  readonly head: Uint8Array
  /** The receiver must set the callbacks synchronously. */
  readonly bytes: ByteStream
  /** Data that arrived after the header. */
  readonly early: readonly Uint8Array[]
}

/** The direct links of this node. */
export interface Links {
  /** Returns the current link to a member, or null. */
  get(peer: NodeId): Link | null
  /** Returns the link to a member, opening it if needed. Resolves to null if there is no direct route. */
  open(peer: NodeId, signal: AbortSignal): Promise<Link | null>
}

/** The properties of a member that relay selection uses. */
export interface RelayMember {
  readonly nodeId: NodeId
  /** `gone` is used only for members of a cohort, so that gateways keep trying to reach that cohort. */
  readonly state: 'alive' | 'suspect' | 'draining' | 'gone'
  /**
   * `relays`: forwards connections. `reached`: only accepts relayed connections. `none`: has no relay
   * support.
   */
  readonly ability: 'relays' | 'reached' | 'none'
  /** The member's cohort. A member without a cohort may connect to any member. */
  readonly cohort?: string | undefined
  /** Whether the member is preferred as a gateway of its cohort. */
  readonly isGateway?: boolean
}

/** A transport over existing byte streams, such as `createH2OverStreams` of `@nodosum/transport-h2`. */
export interface OverStreams extends Omit<Transport, 'connect'> {
  connect(bytes: ByteStream, remote: HostPort, options?: ConnectOptions): Promise<Connection>
  /** Accepts a stream as a connection. Returns false at a limit; the caller then still owns the stream. */
  accept(start: Omit<Tunnel, 'head'>, remote: HostPort): boolean
}

/** Opens a connection to a member. */
export type Dial = (peer: NodeId, options: { readonly signal: AbortSignal }) => Promise<Connection>

/** A member as `@nodosum/membership` reports it. Its tags must include those from `relayTags`. */
export type ClusterMember = Pick<MemberRecord, 'nodeId' | 'state' | 'addresses' | 'tags'>

/** The member list, such as a `MembershipService`. */
export interface ClusterMembers {
  members(): readonly ClusterMember[]
  get(peer: NodeId): ClusterMember | undefined
  rttMs(peer: NodeId): number | undefined
}

/** A `Session` of `@nodosum/streams`. */
export interface RelaySession extends Pick<Link, 'peer' | 'openTunnel'> {
  readonly attached: {
    readonly connection: Link['connection']
    readonly attachment: { readonly dialer: NodeId }
  } | null
  readonly activity: number
  isUnanswered(forMs: number): boolean
  askForRenewal(): void
}

/** What a search for another route may ask of the direct links. @internal */
export interface DirectLinks {
  isDirect(connection: Link['connection']): boolean
  /** Has the link tested, unless the member's host shows that it is only busy. */
  reportUnresponsive(member: NodeId): void
}

/** What relays register with the session table. @internal */
export interface RelayRoute {
  takeTunnel?(session: RelaySession, tunnel: Tunnel): boolean
  carries?(connection: Link['connection']): boolean
  attached?(session: RelaySession, attached: Pick<Link, 'connection'>): void
}

/** A `SessionTable` of `@nodosum/streams`. */
export interface RelaySessions {
  /** @internal */
  addRoute(route: RelayRoute): void
  get(peer: NodeId): RelaySession | null
  ensure(peer: NodeId): Promise<RelaySession>
  sessions(): Iterable<RelaySession>
  moveTo(session: RelaySession, connection: Connection): Promise<boolean>
}

/** A `ConnectionPool` of `@nodosum/transport`. Only `dial` is required. */
export interface RelayPool {
  dial(peer: NodeId, options: { readonly signal: AbortSignal }): Promise<Connection>
  isDialWaiting?(peer: NodeId): boolean
  isDialAnswered?(peer: NodeId): boolean
  probe?(peer: NodeId): void
  replacementAsked?(connection: object): void
  forget?(peer: NodeId): void
  close?(): Promise<void>
}
