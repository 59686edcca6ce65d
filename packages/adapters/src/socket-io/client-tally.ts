import type { BroadcastOptions } from 'socket.io-adapter'

/**
 * Counts the recipients of an event with acknowledgements. Socket.IO reports success once every server has given
 * a count and that many clients have answered. An adapter can cause a failure only by withholding a count.
 */
export class ClientTally {
  readonly #report: (count: number) => void
  readonly #rooms: number
  /** Whether the event is for one socket of `fetchSockets`, whose caller expects a reply and not a list. */
  readonly #isForOneSocket: boolean
  readonly #withheld: number[] = []
  #clients = 0
  #socketIds = 0

  constructor({ rooms, flags = {} }: BroadcastOptions, report: (count: number) => void) {
    this.#report = report
    this.#rooms = rooms.size
    this.#isForOneSocket = 'expectSingleResponse' in flags && flags.expectSingleResponse === true
  }

  /** Whether the event is only for sockets that have been found, so that a failed server had none of them. */
  get hasFoundAll(): boolean {
    if (this.#isForOneSocket) return this.#clients > 0
    return this.#rooms > 0 && this.#socketIds === this.#rooms
  }

  /** Adds a server's recipients, and the number of selected rooms that are ids of its sockets. */
  add(clients: number, socketIds: number): void {
    this.#clients += clients
    this.#socketIds += socketIds
    this.#withheld.push(clients)
    // If the socket is gone, Socket.IO would succeed with `undefined` as its reply.
    if (this.#isForOneSocket && !this.hasFoundAll) return
    for (const count of this.#withheld.splice(0)) this.#report(count)
  }
}
