/** One UDP socket shared by gossip and QUIC, demultiplexed by the first byte. */
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { type HostPort, NodosumError } from '@nodosum/kernel'
import { datagramKind } from '../core/datagram-kind.ts'
import { listenFailed } from './listen-failed.ts'

/** Monotonic counters of a port since it was bound. */
export interface UdpPortStats {
  readonly receivedPackets: number
  readonly receivedBytes: number
  readonly sentPackets: number
  readonly sentBytes: number
  /** Datagrams that the OS failed to send. Higher protocols see them as packet loss. */
  readonly sendErrors: number
  /** Datagrams that were empty, of an unknown kind, or of a kind without a handler. */
  readonly ignoredPackets: number
  /**
   * Datagrams that the OS dropped because the event loop fell behind and the receive buffer was full. Reading
   * this property queries the OS. Null on systems other than Linux, and after close.
   */
  readonly droppedBySystem: number | null
}

/** One bound UDP socket. */
export interface UdpPort {
  /** The bound address; the port is never 0. */
  readonly address: HostPort
  /**
   * Sends one datagram of at most 65,507 bytes, without copying. Do not modify the bytes until the OS has
   * taken them; that is guaranteed once `sendsInFlight` is 0. Never throws: a failed send is counted and
   * treated as packet loss.
   */
  send(bytes: Uint8Array, to: HostPort): void
  /** Number of `send` calls that have not completed yet. */
  readonly sendsInFlight: number
  /**
   * Receives QUIC datagrams, plain or sealed (`datagramKind` handshake, short or long). The callback may
   * modify the bytes but must not retain them: they are freed when it returns.
   */
  onQuic: ((bytes: Buffer, from: HostPort) => void) | null
  /** Receives membership packets (`datagramKind` gossip). The bytes are freed when the callback returns. */
  onPacket: ((bytes: Uint8Array, from: HostPort) => void) | null
  stats(): UdpPortStats
  /** Resolves when the socket is closed. Unsent datagrams are discarded. Idempotent. */
  close(): Promise<void>
}

/** Options of `bindUdpPort`. */
export interface UdpPortOptions {
  /** IP literal of a local address; `0.0.0.0` or `::` for all of them. */
  readonly host: string
  /** The port to bind, 0 to 65,535; 0 picks a free port. */
  readonly port: number
  /**
   * Receive buffer size in bytes; default 4 MiB, which holds 3,000 full packets while the event loop is busy.
   * The OS may grant less (Linux: net.core.rmem_max).
   */
  readonly receiveBufferBytes?: number
  /** Send buffer size in bytes; default 4 MiB (Linux caps it at net.core.wmem_max). */
  readonly sendBufferBytes?: number
}

/** The default socket buffer size that a node requests from the OS. */
export const socketBufferBytesDefault: number = 4 * 1024 * 1024
const mappedPrefix = '::ffff:'

/**
 * Binds a UDP socket.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID for a host that is not an IP literal or a port out of range;
 * ERR_NODOSUM_LISTEN_FAILED when binding fails, with host, port, errno and the remedy
 */
export async function bindUdpPort(options: UdpPortOptions): Promise<UdpPort> {
  const { host, port } = options
  const family = isIP(host)
  if (family === 0) {
    throw new NodosumError(
      'ERR_NODOSUM_CONFIG_INVALID',
      `listen.host must be an IP address of this machine (or 0.0.0.0, ::), got ${JSON.stringify(host)}`,
    )
  }
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    throw new NodosumError(
      'ERR_NODOSUM_CONFIG_INVALID',
      `listen.port must be an integer from 0 to 65535, got ${String(port)}`,
    )
  }
  const socket = createSocket({
    type: family === 6 ? 'udp6' : 'udp4',
    // Without a custom lookup, every send goes through the resolver even though the host is an IP literal.
    lookup: (hostname, _options, callback) => callback(null, hostname, family),
  })
  await bindSocket(socket, host, port)
  growBuffer((bytes) => socket.setRecvBufferSize(bytes), options.receiveBufferBytes)
  growBuffer((bytes) => socket.setSendBufferSize(bytes), options.sendBufferBytes)
  return new BoundUdpPort(socket, host, family === 6)
}

/** Binds exclusively: otherwise node:cluster workers would share one socket through the primary. */
function bindSocket(socket: Socket, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const failed = (error: NodeJS.ErrnoException): void => {
      socket.close()
      reject(listenFailed('UDP', { host, port }, error))
    }
    socket.once('error', failed)
    socket.bind({ address: host, port, exclusive: true }, () => {
      socket.removeListener('error', failed)
      resolve()
    })
  })
}

/** Halves the size until the OS accepts it. macOS rejects a size that is too large, whereas Linux caps it. */
function growBuffer(set: (bytes: number) => void, wantedBytes = socketBufferBytesDefault): void {
  for (let bytes = wantedBytes; bytes >= 64 * 1024; bytes = Math.floor(bytes / 2)) {
    try {
      set(bytes)
      return
    } catch {
      // A smaller buffer handles bursts less well but still works.
    }
  }
}

class BoundUdpPort implements UdpPort {
  readonly address: HostPort
  onQuic: ((bytes: Buffer, from: HostPort) => void) | null = null
  onPacket: ((bytes: Uint8Array, from: HostPort) => void) | null = null
  sendsInFlight = 0
  readonly #socket: Socket
  readonly #v6: boolean
  #closing: Promise<void> | null = null
  #receivedPackets = 0
  #receivedBytes = 0
  #sentPackets = 0
  #sentBytes = 0
  #sendErrors = 0
  #ignoredPackets = 0

  constructor(socket: Socket, host: string, v6: boolean) {
    this.#socket = socket
    this.#v6 = v6
    this.address = { host, port: socket.address().port }
    socket.on('message', (bytes, from) => this.#receive(bytes, from))
    // A receive error (an ICMP reply on some systems) affects one datagram, not the socket.
    socket.on('error', () => {
      this.#sendErrors += 1
    })
  }

  send(bytes: Uint8Array, to: HostPort): void {
    if (this.#closing !== null) return
    const host = this.#v6 && !to.host.includes(':') ? mappedPrefix + to.host : to.host
    this.sendsInFlight += 1
    try {
      this.#socket.send(bytes, to.port, host, this.#sent)
    } catch {
      this.sendsInFlight -= 1
      this.#sendErrors += 1
    }
  }

  stats(): UdpPortStats {
    const drops = (): number | null => (this.#closing === null ? systemDrops(this.address) : null)
    return {
      receivedPackets: this.#receivedPackets,
      receivedBytes: this.#receivedBytes,
      sentPackets: this.#sentPackets,
      sentBytes: this.#sentBytes,
      sendErrors: this.#sendErrors,
      ignoredPackets: this.#ignoredPackets,
      // A getter, so that callers who need only the other counters do not read a file.
      get droppedBySystem() {
        return drops()
      },
    }
  }

  close(): Promise<void> {
    this.onQuic = null
    this.onPacket = null
    this.#closing ??= new Promise((resolve) => this.#socket.close(() => resolve()))
    return this.#closing
  }

  /** All sends share this callback, to avoid allocating up to 100,000 closures a second. */
  readonly #sent = (error: Error | null, bytes: number): void => {
    this.sendsInFlight -= 1
    if (error) {
      this.#sendErrors += 1
    } else {
      this.#sentPackets += 1
      this.#sentBytes += bytes
    }
  }

  #receive(bytes: Buffer, info: RemoteInfo): void {
    this.#receivedPackets += 1
    this.#receivedBytes += bytes.length
    const handle = this.#handlerOf(bytes[0])
    if (handle === null) this.#ignoredPackets += 1
    else {
      const host = info.address.startsWith(mappedPrefix)
        ? info.address.slice(mappedPrefix.length)
        : info.address
      handle(bytes, { host, port: info.port })
    }
    freeBuffer(bytes)
  }

  #handlerOf(first: number | undefined): ((bytes: Buffer, from: HostPort) => void) | null {
    const kind = first === undefined ? 'none' : datagramKind(first)
    if (kind === 'none') return null
    return kind === 'gossip' ? this.onPacket : this.onQuic
  }
}

/**
 * Frees a datagram's memory at once. It lives outside the V8 heap, and leaving it to the garbage collector
 * would trigger a major GC for every few megabytes received.
 */
function freeBuffer({ buffer, length }: Buffer): void {
  // A slice of a larger buffer shares its memory and must not be freed.
  if (buffer instanceof ArrayBuffer && buffer.byteLength === length) buffer.transfer(0)
}

/**
 * Returns how many datagrams the OS dropped because the socket's receive buffer was full. The process never
 * sees them, so the count comes from /proc. Null on systems other than Linux.
 */
export function systemDrops({ host, port }: HostPort): number | null {
  const isV6 = host.includes(':')
  let table: string
  try {
    table = readFileSync(isV6 ? '/proc/net/udp6' : '/proc/net/udp', 'latin1')
  } catch {
    return null
  }
  return dropsIn(table, isV6 ? '' : hexOf(host), port)
}

/**
 * Returns the drop count, which is the last column of the socket's row in /proc/net/udp.
 *
 * @param address in the table's hex format; empty matches any address
 */
export function dropsIn(table: string, address: string, port: number): number | null {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  for (const line of table.split('\n').slice(1)) {
    const columns = line.trim().split(/\s+/)
    const local = columns[1] ?? ''
    if (!local.endsWith(wanted) || !local.startsWith(address)) continue
    const drops = Number(columns.at(-1))
    return Number.isInteger(drops) ? drops : null
  }
  return null
}

/** Formats an address as /proc/net/udp does: hex bytes in little-endian order. */
function hexOf(host: string): string {
  return Uint8Array.from(host.split('.'), Number).reverse().toHex().toUpperCase()
}
