/**
 * A handshake that the peer has answered may take this many default timeouts. Most of its CPU time is spent by
 * then, and a new one would only add to the load that has made it slow.
 */
export const slowHandshakeFactor = 6

/** The longest handshake with a peer that has answered. A lowered timeout is strict, and a raised one never gives less. */
export function slowHandshakeMs(timeoutMs: number, defaultMs: number): number {
  return timeoutMs < defaultMs ? timeoutMs : Math.max(timeoutMs, slowHandshakeFactor * defaultMs)
}
