/** After this long without a turn, packets that arrive in bulk are probably the backlog of a pause. */
const pauseMs = 1_000
/** A backlog is assumed while each poll of the socket, which reads up to 32 datagrams, has this many packets. */
const packetsMin = 8
/** With fewer connections, each poll already has several packets for each of them. */
const connectionsMin = 4
/** Maximum consecutive deferrals: about 4 MiB of small datagrams. */
const deferralsMax = 128
/** Peers get no acknowledgement during a catch-up, and after 5 s they would take the connection for broken. */
const durationMsMax = 1_500
/** A process that ran out of time is slow rather than paused, and each of its turns may look like a pause. */
const cooldownMs = 10_000

/**
 * Decides when to read the socket's backlog before the connections get their turns. After a pause the backlog
 * is mostly retransmissions, interleaved from all peers. Reading it first costs one turn and one
 * acknowledgement per connection, rather than one per packet.
 */
export class CatchUp {
  #turnMs = Number.POSITIVE_INFINITY
  #packets = 0
  #deferralsLeft = 0
  #startedMs = Number.NEGATIVE_INFINITY
  #nextStartMs = Number.NEGATIVE_INFINITY

  /**
   * Returns whether to postpone a turn until the socket has been polled again.
   *
   * @param packets the total number of packets received
   * @param connections the number of connections that are waiting for a turn
   */
  defers(nowMs: number, packets: number, connections: number): boolean {
    if (this.#deferralsLeft === 0) {
      if (nowMs - this.#turnMs >= pauseMs && nowMs >= this.#nextStartMs) {
        this.#deferralsLeft = deferralsMax
        this.#startedMs = nowMs
      }
    } else if (nowMs - this.#startedMs >= durationMsMax) {
      this.#deferralsLeft = 0
      this.#nextStartMs = nowMs + cooldownMs
    }
    const isBacklog = packets - this.#packets >= packetsMin && connections >= connectionsMin
    this.#turnMs = nowMs
    this.#packets = packets
    const defers = isBacklog && this.#deferralsLeft > 0
    this.#deferralsLeft = defers ? this.#deferralsLeft - 1 : 0
    return defers
  }
}
