/** The pool's interface to the layer that uses its connections. */
import type { Connection, NodeId, NodosumError } from '@nodosum/kernel'

/** Byte counts of control messages, used to detect stalls: even a busy peer always reads them. */
export interface OwedBytes {
  /** Bytes that the transport has not accepted yet. */
  readonly waitingBytes: number
  /** Total bytes that the transport has accepted on this connection. */
  readonly movedBytes: number
}

/** The session's part in choosing between QUIC and HTTP/2. A `Session` of `@nodosum/streams` satisfies it. */
export interface PathUse {
  /** Sends the bytes to the peer, which passes them to `pathReported` of its pool. */
  reportPath(report: Uint8Array): void
  /** The longest time, since the previous call, that an acknowledgement was overdue while nothing arrived. */
  takeSilenceMs(): number
  /** Whether this end is withholding acknowledgements because its handlers are behind. */
  readonly hasPausedLane: boolean
}

/** The callbacks that the layer above passes to `takeIntoUse` for one connection. */
export interface ConnectionUse {
  /** The peer's id, as verified by the layer above. */
  readonly peer: NodeId
  /** A counter that increases with traffic in either direction. */
  activity(): number
  /** True when this end has nothing in flight or queued. */
  isIdle(): boolean
  /**
   * Whether the connection was never needed, in which case it may be closed before `idleTimeoutMs`. The pool
   * calls this only after the connection has been idle for a minute.
   */
  isSpare?(): boolean
  /** Whether sent data is unacknowledged. After a second of silence, the pool then tests the connection. */
  awaitsResponse?(): boolean
  /** True if `pingMs` need not apply, because the connection runs over others that are pinged. */
  needsFewPings?(): boolean
  /** True if no work waits on the connection, so that its pings may back off. */
  mayBackOffPings?(): boolean
  /** Calls `wake` once, at the next traffic in either direction. Until then, the pool's sweeps skip the connection. */
  onNextActivity?(wake: () => void): void
  owed(): OwedBytes
  /**
   * Asks both ends to stop using the connection, and closes it if neither has work in flight. Resolves to
   * true if it closed.
   */
  retire(): Promise<boolean>
  /** Asks the peer, which dialed the connection, to replace it. */
  askToReplace(): void
  /** Stops using a lost connection immediately, with this error, and opens another. */
  abandon(error: NodosumError): void
  /**
   * Moves traffic to `connection`, which may already be in use, and closes the current connection. Resolves
   * to true on success; otherwise the caller still owns `connection`.
   */
  moveTo(connection: Connection): Promise<boolean>
  /** Lets the pool move the session between QUIC and HTTP/2. Without it, the session keeps its transport. */
  readonly path?: PathUse
  /** Whether the connection carries relayed connections, which end with it. */
  carriesRelayed?(): boolean
}
