import type { Gap } from 'nodosum'

/** Options of the Socket.IO adapter. */
export interface SocketIoOptions {
  /**
   * Servers with the same name share their rooms. It is also the contract id in access rules and metrics.
   * Default: `socket-io`.
   */
  readonly name?: string | undefined
  /** Called when this node's clients may have missed events from other nodes. Default: a process warning. */
  readonly onGap?: ((gap: Gap) => unknown) | undefined
  /**
   * Called when events could not be published, or one from another node could not be handled. Errors with
   * the same code are merged into one call a second. Default: a process warning.
   */
  readonly onError?: ((error: Error) => unknown) | undefined
}
