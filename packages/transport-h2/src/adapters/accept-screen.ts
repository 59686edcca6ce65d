import type { Socket } from 'node:net'

/** Event loop turns until a socket has reported both its buffered data and an end that follows the data. */
const screeningTurns = 3

/** This many connections within a few turns have waited in the accept queue. */
const backlogMin = 3

/**
 * Discards the connections of a backlog whose clients have already left, before they cost a TLS handshake. Those
 * are TCP probes, and dialers that timed out while this process was busy.
 *
 * Other connections go to TLS unread. Node.js sizes a TLS socket's input buffer by the first bytes that it is
 * given, so reading those here slows the connection down permanently (`h2-oneway`: 15 %).
 */
export class AcceptScreen {
  /** Connections that are being counted or screened. */
  #pending = 0

  /** @param raw a socket that is not reading yet */
  screen(raw: Socket, onOpen: () => void): void {
    // A connection that was reset has no address. Reading from it would only create an error.
    if (raw.remoteAddress === undefined) return void raw.destroy()
    this.#pending += 1
    const done = (): void => {
      this.#pending -= 1
      if (!raw.destroyed) onOpen()
    }
    afterTurns(backlogMin, () => (this.#pending < backlogMin ? done() : discardIfEnded(raw, done)))
  }
}

function discardIfEnded(raw: Socket, done: () => void): void {
  const chunks: Buffer[] = []
  const collect = (chunk: Buffer): void => {
    // A dialer sends one small message and then waits. Leave anything more in the socket.
    if (chunks.push(chunk) > 1) raw.pause()
  }
  const discard = (): void => void raw.destroy()
  raw.on('data', collect).on('end', discard).resume()
  afterTurns(screeningTurns + 1, () => {
    raw.pause().off('data', collect).off('end', discard)
    if (chunks.length > 0 && !raw.destroyed) raw.unshift(Buffer.concat(chunks))
    done()
  })
}

function afterTurns(turns: number, run: () => void): void {
  if (turns === 0) run()
  else setImmediate(afterTurns, turns - 1, run)
}
