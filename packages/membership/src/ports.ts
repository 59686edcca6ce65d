import type { NodeId, NodosumError } from '@nodosum/kernel'
import type { MembershipSnapshot, PacketAddress } from './core/effects.ts'
import type { PortAnswer } from './core/port-checks.ts'

/** Sends and receives packets; the facade wires it to the UDP port. */
export interface PacketPort {
  send(bytes: Uint8Array, to: PacketAddress): void
  onPacket: ((bytes: Uint8Array, from: PacketAddress) => void) | null
}

/** Carries packets over connections where UDP is blocked. Best effort, like UDP. */
export interface Detour {
  /** False when there is no connection to this node, or its buffer is full. */
  send(bytes: Uint8Array, to: NodeId): boolean
  /**
   * UDP may not pass to this member. Opens a connection to it, unless one works or the last attempt was a
   * moment ago.
   */
  open(to: NodeId): void
  /**
   * Opens a connection to an address, and returns which node is there.
   *
   * @throws a coded error when nobody answers, or the certificate is refused
   */
  introduce(address: PacketAddress, signal: AbortSignal): Promise<NodeId>
  /** `address` is the remote end of the connection. */
  onPacket: ((bytes: Uint8Array, from: { nodeId: NodeId; address: PacketAddress }) => void) | null
}

/** Carries packets to members that this node must not contact itself. Best effort, like UDP. */
export interface Forwarding {
  /** Whether other members forward the packets to this one. */
  isFar(to: NodeId): boolean
  send(bytes: Uint8Array, to: NodeId): void
  /** `from` has sent the packet, and others have forwarded it. */
  onPacket: ((bytes: Uint8Array, from: NodeId) => void) | null
}

/**
 * Connects to the TCP port of a member and closes the connection: `open` if somebody listens,
 * `refused` if the host says that nobody does, `silent` if nothing comes back. Never rejects.
 */
export type CheckPort = (address: PacketAddress, signal: AbortSignal) => Promise<PortAnswer>

/** Authenticates packets. */
export interface Seal {
  seal(bytes: Uint8Array): Uint8Array
  /** Undefined for a packet that is forged or repeated. */
  open(bytes: Uint8Array): Uint8Array | undefined
  /** Boot id of the sender of the last packet that was opened. */
  readonly lastSender: string | null
  /** Why the last refused packet was refused. */
  readonly lastRefusal: PacketRefusal | null
}

/** Why a packet cannot be opened. */
export type PacketRefusal =
  | 'tooShort'
  | 'unknownVersion'
  /** Sealed with a key that this node lacks. */
  | 'unknownKey'
  | 'reflected'
  | 'misdirected'
  | 'replayed'
  /** Sealed with a key of this node, but changed, or for another cluster. */
  | 'forged'

/** Finds the first members to talk to. */
export interface Discovery {
  find(signal: AbortSignal): Promise<{
    readonly addresses: readonly PacketAddress[]
    /** Says what was found, and why nothing else was. */
    readonly detail: string
  }>
}

/** What an earlier start saved. */
export interface LoadedSnapshot {
  /** Null when nothing was saved, or it cannot be used. */
  readonly snapshot: MembershipSnapshot | null
  /** Why the saved snapshot cannot be used, or null. */
  readonly problem: NodosumError | null
}

/** Keeps the snapshot over restarts. */
export interface SnapshotStore {
  /** Does not reject for a snapshot that cannot be used, because a node can do without. */
  load(): Promise<LoadedSnapshot>
  /** @throws `STORE_FULL`, `STORE_FAILED`; the previous snapshot then stays */
  save(snapshot: MembershipSnapshot): Promise<void>
}
