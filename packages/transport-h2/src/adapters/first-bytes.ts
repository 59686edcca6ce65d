/** Screens accepted TCP connections, so that TLS state is created only for a dialer that is still there. */
import type { Socket } from 'node:net'

/** Event loop turns until a socket has reported both its buffered data and an end that follows the data. */
const screeningTurns = 3

/**
 * Calls `onOpen` unless the client has already closed the connection. That is the case for TCP probes, and for
 * dialers that timed out while this process was busy.
 */
export function screen(raw: Socket, onOpen: () => void): void {
  // A connection that was reset has no address. Reading from it would only create an error.
  if (raw.remoteAddress === undefined) return void raw.destroy()
  const chunks: Buffer[] = []
  const collect = (chunk: Buffer): void => {
    // A dialer sends one small message and then waits. Leave anything more in the socket.
    if (chunks.push(chunk) > 1) raw.pause()
  }
  const discard = (): void => void raw.destroy()
  raw.on('data', collect).on('end', discard)
  const wait = (turns: number): void => {
    if (raw.destroyed) return
    if (turns > 0) return void setImmediate(wait, turns - 1)
    raw.pause().off('data', collect).off('end', discard)
    if (chunks.length > 0) raw.unshift(Buffer.concat(chunks))
    onOpen()
  }
  wait(screeningTurns)
}

/** Calls `onData` once data is buffered, without consuming it. Closes a connection that ends without data. */
export function awaitFirstBytes(raw: Socket, onData: () => void): void {
  if (raw.readableLength > 0) return onData()
  raw.once('readable', () => {
    if (raw.readableLength > 0) onData()
    else raw.destroy()
  })
}
