/** A session's responses to one input, such as an acknowledgement and a confirmation, take this many turns. */
const longHoldTurns = 4
/** If this many connections have a turn at once, the process has a backlog, and fewer packets shorten it. */
const backlogConnections = 4

/**
 * Delays a connection's packets by a few event loop turns after input, so that the acknowledgement and the
 * responses share one packet. Stream data ends the delay at once.
 */
export class SendHold {
  /** Turns until the connection sends; null while nothing is held. */
  #turnsLeft: number | null = null

  /** Call this at the start of each turn. Returns whether the turn must not send. */
  continues(bufferedBytes: number): boolean {
    if (this.#turnsLeft === null) return false
    this.#turnsLeft -= 1
    return this.#turnsLeft > 0 && bufferedBytes === 0
  }

  /**
   * Call this before sending. Returns whether to hold the packets instead. One hold never follows another.
   *
   * @param bufferedBytes stream data that is ready to be sent
   * @param connections the number of connections that have a turn now
   */
  starts(hasInput: boolean, bufferedBytes: number, connections: number): boolean {
    const holds = hasInput && this.#turnsLeft === null && bufferedBytes === 0
    const turns = connections >= backlogConnections ? longHoldTurns : 1
    this.#turnsLeft = holds ? turns : null
    return holds
  }
}
