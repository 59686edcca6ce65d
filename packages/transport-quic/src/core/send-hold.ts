/** A session's responses to one input, such as an acknowledgement and a confirmation, take this many turns. */
const longHoldTurns = 4
/** If this many connections have a turn at once, the process has a backlog, and fewer packets shorten it. */
const backlogConnections = 4
/** A connection sends about this many packets until its session is open. */
const openingPackets = 6

/**
 * Delays a connection's packets by a few event loop turns after input, so that the acknowledgement and the
 * responses share one packet. Once the session is open, only packets without stream data wait.
 */
export class SendHold {
  /** Turns until the connection sends; null while nothing is held. */
  #turnsLeft: number | null = null

  /** Call this at the start of each turn. Returns whether the turn must not send. */
  continues(bufferedBytes: number, sentPackets: number): boolean {
    if (this.#turnsLeft === null) return false
    this.#turnsLeft -= 1
    return this.#turnsLeft > 0 && (bufferedBytes === 0 || sentPackets < openingPackets)
  }

  /**
   * Call this before sending. Returns whether to hold the packets instead. One hold never follows another.
   *
   * @param bufferedBytes stream data that is ready to be sent
   * @param connections the number of connections that have a turn now
   */
  starts(
    hasInput: boolean,
    bufferedBytes: number,
    connections: number,
    sentPackets: number,
  ): boolean {
    const isLong = connections >= backlogConnections || sentPackets < openingPackets
    const holds =
      hasInput && this.#turnsLeft === null && (sentPackets < openingPackets || bufferedBytes === 0)
    const turns = isLong ? longHoldTurns : 1
    this.#turnsLeft = holds ? turns : null
    return holds
  }
}
