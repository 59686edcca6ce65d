/**
 * Node's HTTP/2 stops reading a socket while a write to it is unfinished. If both ends write more than the
 * kernel's buffers have room for, neither reads again. No write size is safe, since the buffers may be full
 * already. It is enough that one end keeps reading: the other's write then finishes, and it reads too.
 *
 * It also ignores a write that fails, as after a reset. The next write then never finishes, although nothing is
 * queued, and the socket would neither read nor close until the idle timeout.
 */
import type { Socket } from 'node:net'

/** Allows for the framing of a full flow-control window, and for frames that flow control does not count. */
export function readAheadBytesMax(connectionWindowBytes: number): number {
  return connectionWindowBytes * 1.125 + 8 * 1024 * 1024
}

/** The part of a socket's private `_handle` that is used here; see docs/contributing/library-internals.md. */
interface TcpHandle {
  readonly writeQueueSize?: number
  readStart?(): unknown
  /** Returns 0, or the system's error number. */
  getpeername?(address: object): number
}

let hasWarned = false

function warnOfMissingFields(): void {
  if (hasWarned) return
  hasWarned = true
  process.emitWarning(
    'on this version of Node.js, a TCP socket lacks the private fields that keep HTTP/2 reading during a write, so a connection with heavy traffic in both directions may stall until it is replaced; upgrade Nodosum, or set transport to "quic"',
    'NodosumWarning',
  )
}

/**
 * Keeps a TCP socket reading during an unfinished write. Node has no public method for that, and a stream of our
 * own between the socket and HTTP/2 adds about 15 % of CPU time to requests of 16 KiB, and more to larger ones.
 */
export class ReadAhead {
  readonly #socket: Socket & { readonly _handle?: TcpHandle | null }
  readonly #bytesMax: number
  /** The socket's counters when the current write was first seen unfinished. */
  #start = { bytesWritten: -1, bytesRead: 0 }

  constructor(socket: Socket, connectionWindowBytes: number) {
    this.#socket = socket
    this.#bytesMax = readAheadBytesMax(connectionWindowBytes)
  }

  /** See `Link.keepReading`. */
  keepReading(): boolean {
    const handle = this.#socket._handle
    if (typeof handle?.writeQueueSize !== 'number' || typeof handle.readStart !== 'function') {
      // A socket has no handle before it has connected or after it has closed.
      if (!this.#socket.destroyed && !this.#socket.connecting) warnOfMissingFields()
      return false
    }
    if (handle.writeQueueSize === 0) {
      // A socket that was reset has no peer address. It now reads why, and closes. Others must stay as they are:
      // after a protocol error, Node 26.15 only stops reading, and leaves the connection to the idle timeout.
      if ((handle.getpeername?.({}) ?? 0) !== 0) handle.readStart()
      return false
    }
    const { bytesWritten, bytesRead } = this.#socket
    if (bytesWritten !== this.#start.bytesWritten) this.#start = { bytesWritten, bytesRead }
    // No window update can leave during the write, so only a peer that ignores flow control sends this much.
    if (bytesRead - this.#start.bytesRead > this.#bytesMax) this.#socket.destroy()
    else handle.readStart()
    return true
  }
}
