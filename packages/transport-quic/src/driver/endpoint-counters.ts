/** Monotonic counters of an endpoint since its creation. */
export class EndpointCounters {
  accepted = 0
  dialed = 0
  established = 0
  refusedIdentity = 0
  refusedConnectionLimit = 0
  refusedHalfOpenLimit = 0
  refusedAcceptRate = 0
  /** Handshakes dropped because the process could not keep up with those in progress. */
  refusedBusy = 0
  /** Handshakes dropped without a Retry because of the Retry rate limit. */
  refusedRetryRate = 0
  /** Datagrams that reached the endpoint. */
  packets = 0
  /** Unsealed handshakes dropped because sealing is required. */
  droppedUnsealed = 0
  /** Sealed datagrams dropped as modified, replayed, misaddressed or sealed with an unknown key. */
  droppedUnopened = 0
  /** Datagrams that match no connection and do not open one. */
  droppedUnknown = 0
  /** Datagrams that match a connection but come from an address other than its peer's. */
  droppedForeignPath = 0
  /** Retry packets sent to validate a dialer's address, or to check that it is still waiting. */
  retries = 0
  /** Retry tokens that were forged, modified, issued for another address, expired or reused. */
  droppedToken = 0
  /** Unknown-connection notices sent to members. */
  forgottenSent = 0
  /** Connections closed by an unknown-connection notice from the peer. */
  forgottenHeard = 0
}
