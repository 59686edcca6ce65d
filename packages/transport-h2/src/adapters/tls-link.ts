import { hash } from 'node:crypto'
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { invariant } from '@nodosum/kernel/internal'
import type { HostPort } from '@nodosum/transport'
import type { EngineSession, Link, LinkEvents, SessionEvents } from '../ports.ts'
import { type SessionSettings, startSession } from './http2-session.ts'
import { proofOf } from './peer-proof.ts'
import { ReadAhead } from './read-ahead.ts'

const mappedPrefix = '::ffff:'

/** The configuration shared by all links of a node. */
export interface LinkSetup {
  readonly settings: SessionSettings
  /** Null if OpenSSL has no CAs, and so no verdict. */
  readonly caPem: string | null
}

/** The socket under TLS: a TCP socket or an adapted byte stream. */
export interface RawSocket extends Duplex {
  readonly bytesRead: number
  readonly bytesWritten: number
  readonly localAddress?: string | undefined
  readonly localPort?: number | undefined
}

/** A raw socket and, after the handshake, its TLS socket. */
export class TlsLink implements Link {
  readonly remote: HostPort
  readonly #role: 'dialer' | 'acceptor'
  readonly #raw: RawSocket
  readonly #setup: LinkSetup
  readonly #events: LinkEvents
  /** Null over a byte stream, whose `StreamSocket` keeps reading by itself. */
  readonly #readAhead: ReadAhead | null
  #local: HostPort
  #tls: TLSSocket | null = null
  #error: Error | null = null

  constructor(
    role: 'dialer' | 'acceptor',
    raw: RawSocket,
    remote: HostPort,
    setup: LinkSetup,
    events: LinkEvents,
  ) {
    this.#role = role
    this.#raw = raw
    this.remote = remote
    this.#local = { host: hostOf(raw.localAddress), port: raw.localPort ?? 0 }
    this.#setup = setup
    this.#events = events
    this.#readAhead =
      raw instanceof Socket ? new ReadAhead(raw, setup.settings.connectionWindowBytes) : null
    events.linked(this)
    raw.on('error', this.failed)
    raw.once('close', () => {
      this.#tls?.destroy()
      events.gone(this.#error)
    })
  }

  get local(): HostPort {
    // A client socket has no address before it connects or after it closes.
    const { localAddress, localPort } = this.#raw
    if (this.#local.port === 0 && localPort !== undefined) {
      this.#local = { host: hostOf(localAddress), port: localPort }
    }
    return this.#local
  }

  get receivedBytes(): number {
    return this.#raw.bytesRead
  }

  get sentBytes(): number {
    return this.#raw.bytesWritten
  }

  /** Keeps only the first error, since it causes the later ones. */
  readonly failed = (error: Error): void => {
    this.#error ??= error
  }

  /** Reports a completed TLS handshake. The driver decides whether to trust the peer. */
  secured(socket: TLSSocket): void {
    this.#tls = socket
    socket.on('error', this.failed)
    this.#events.secured(proofOf(socket, this.#setup.caPem))
  }

  startSession(events: SessionEvents): EngineSession {
    invariant(this.#tls !== null, 'a session must start after the TLS handshake')
    return startSession(this.#tls, this.#role, this.#setup.settings, events)
  }

  keepReading(): boolean {
    return this.#readAhead?.keepReading() ?? false
  }

  mark(): Uint8Array | undefined {
    const raw = this.#raw
    if (!(raw instanceof Socket)) return undefined
    const own = `${hostOf(raw.localAddress)} ${raw.localPort}`
    const peers = `${hostOf(raw.remoteAddress)} ${raw.remotePort}`
    const ends = this.#role === 'dialer' ? `${own} ${peers}` : `${peers} ${own}`
    return hash('sha256', ends, 'buffer').subarray(0, 8)
  }

  probeInKernel(afterMs: number): void {
    if (this.#raw instanceof Socket) this.#raw.setKeepAlive(true, afterMs)
  }

  refuse(bytes: Uint8Array): void {
    // Discard incoming bytes: unread data would cause a TCP reset, and the peer could miss the rejection.
    this.#tls?.resume()
    this.#tls?.end(bytes)
  }

  destroy(): void {
    this.#tls?.destroy()
    this.#raw.destroy()
  }
}

export function hostOf(address: string | undefined): string {
  return address?.startsWith(mappedPrefix) ? address.slice(mappedPrefix.length) : (address ?? '')
}
