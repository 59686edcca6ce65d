import type { Gap } from 'nodosum'

/** Options of the GraphQL adapters. */
export interface GraphqlOptions {
  /**
   * Adapters with the same name share their events. It is also the contract id in access rules and metrics.
   * Default: `graphql`.
   */
  readonly name?: string | undefined
  /**
   * Called when this node may have missed events; subscriptions then stay open, so it must tell their clients. Default: they end with
   * `ERR_NODOSUM_TOPIC_GAP`, and a process warning says so. Most clients do not subscribe again by themselves.
   */
  readonly onGap?: ((gap: Gap) => unknown) | undefined
  /**
   * Called for errors that have no caller: a failed publish in Yoga, a callback that throws, or an event that
   * this node's `middleware` refuses. Default: a process warning.
   */
  readonly onError?: ((error: Error) => unknown) | undefined
}
