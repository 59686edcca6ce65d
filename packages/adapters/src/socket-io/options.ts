import type { Gap } from 'nodosum'

/** Options of the Socket.IO adapter. */
export interface SocketIoOptions {
  /**
   * Servers with the same name share their rooms. It is also the contract id in access rules and metrics.
   * Default: `socket-io`.
   */
  readonly name?: string | undefined
  /**
   * How long `fetchSockets`, `allRooms` and `serverSideEmit` wait for the other servers before they fail with
   * `REQUEST_TIMEOUT`, in milliseconds, from 1 to 2,147,483,647. `io.timeout()` overrides it. Default: 5,000, as
   * in Socket.IO's own adapters.
   */
  readonly requestTimeoutMs?: number | undefined
  /** Called when this node's clients may have missed events from other nodes. Default: a process warning. */
  readonly onGap?: ((gap: Gap) => unknown) | undefined
  /**
   * Called when events could not be published, or one from another node could not be handled or was refused by
   * `middleware`. Errors with the same code are merged into one call a second. Default: a process warning.
   */
  readonly onError?: ((error: Error) => unknown) | undefined
}

/** Options of the Socket.IO emitter. `name` must be that of the servers. */
export type SocketIoEmitterOptions = Pick<SocketIoOptions, 'name' | 'onError'>
