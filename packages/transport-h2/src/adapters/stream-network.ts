/** Runs TLS over byte streams to other nodes instead of over TCP. */

import { Duplex } from 'node:stream'
import { createServer, type Server } from 'node:tls'
import type { ByteStream, HostPort } from '@nodosum/transport'
import type { LinkEvents, Network, StreamStart } from '../ports.ts'
import { readAheadBytesMax } from './read-ahead.ts'
import { createTlsContext, secureAsDialer, serverOptionsOf } from './tls-handshake.ts'
import type { RawSocket } from './tls-link.ts'
import { TlsLink } from './tls-link.ts'
import type { TlsNetworkOptions } from './tls-network.ts'

/** A network without ports: the caller supplies a byte stream for each connection. */
export interface StreamNetwork extends Omit<Network, 'dial'> {
  /** Starts TLS as the client. The events are the same as for `Network.dial`. */
  dial(bytes: ByteStream, remote: HostPort, events: LinkEvents): void
  /** Accepts a byte stream over which another node is dialing. Returns false when it is not admitted. */
  accept(start: StreamStart, remote: HostPort): boolean
}

export interface StreamNetworkOptions extends TlsNetworkOptions {
  readonly settings: TlsNetworkOptions['settings'] & { readonly relayedSocketBufferBytes: number }
  /** Returns the error for a byte stream that is reset with this code, which is never 0. */
  readonly resetError: (code: number) => Error
}

/** @throws ERR_NODOSUM_CONFIG_INVALID when the credentials cannot be used */
export function createStreamNetwork(options: StreamNetworkOptions): StreamNetwork {
  const { settings, resetError } = options
  let current = createTlsContext(options.credentials, settings)
  let onIncoming: ((remote: HostPort) => LinkEvents | null) | null = null
  /**
   * An idle TLS server, kept for reuse: creating one parses the credentials and costs as much as a handshake.
   */
  let spare: Server | null = null
  return {
    dial: (bytes, remote, events) => {
      const raw = new StreamSocket(bytes, resetError, settings)
      const link = new TlsLink('dialer', raw, remote, current.setup, events)
      secureAsDialer(raw, link, current.secureContext)
    },
    accept: ({ bytes, early }, remote) => {
      const events = onIncoming?.(remote) ?? null
      if (events === null) return false
      const raw = new StreamSocket(bytes, resetError, settings)
      const link = new TlsLink('acceptor', raw, remote, current.setup, events)
      // Use a TLS server, because a bare TLSSocket never authorizes its peer and HTTP/2 would not start. Each
      // concurrent handshake needs its own server: byte streams have no address to tell events apart.
      const used = current
      const server = spare ?? createServer(serverOptionsOf(used))
      spare = null
      server.once('secureConnection', (socket) => {
        server.off('tlsClientError', link.failed)
        if (used === current) spare = server
        link.secured(socket)
      })
      server.once('tlsClientError', link.failed)
      server.emit('connection', raw)
      for (const chunk of early) raw.received(chunk)
      return true
    },
    open: async (host, port, visit) => {
      onIncoming = visit
      const close = async (): Promise<void> => {
        onIncoming = null
      }
      return { address: { host, port }, close }
    },
    prepareCredentials: (fresh) => {
      const next = createTlsContext(fresh, settings)
      return () => {
        current = next
        spare = null
      }
    },
  }
}

interface StreamSocketSettings {
  readonly relayedSocketBufferBytes: number
  readonly connectionWindowBytes: number
}

/** Adapts a byte stream to the Duplex that TLS needs. */
export class StreamSocket extends Duplex implements RawSocket {
  bytesRead = 0
  bytesWritten = 0
  readonly #stream: ByteStream
  readonly #readAheadBytesMax: number
  /** The pending write callback, called when the stream drains. */
  #written: (() => void) | null = null

  /** @param resetError returns the error for a reset code; code 0 is a graceful close */
  constructor(
    stream: ByteStream,
    resetError: (code: number) => Error,
    settings: StreamSocketSettings,
  ) {
    // HTTP/2 needs a half-open socket: otherwise closing throws inside Node (nodejs/node#46094).
    super({
      allowHalfOpen: true,
      readableHighWaterMark: settings.relayedSocketBufferBytes,
      writableHighWaterMark: settings.relayedSocketBufferBytes,
    })
    this.#stream = stream
    this.#readAheadBytesMax = readAheadBytesMax(settings.connectionWindowBytes)
    stream.onEnd = () => void this.push(null)
    stream.onWritable = () => {
      const written = this.#written
      this.#written = null
      written?.()
    }
    stream.onReset = (code) => void this.destroy(code === 0 ? undefined : resetError(code))
    stream.onData = (chunk) => this.received(chunk)
  }

  /** Pushes bytes from the stream, including any that were read before this socket existed. */
  received(chunk: Uint8Array): void {
    this.bytesRead += chunk.length
    if (!this.push(chunk) && !this.#readsAhead()) this.#stream.pause()
  }

  override _read(): void {
    this.#stream.resume()
  }

  override _write(chunk: Uint8Array, _encoding: string, written: () => void): void {
    this.bytesWritten += chunk.length
    // No copy is needed: Node has already copied these bytes for a JavaScript stream.
    if (this.#stream.write(chunk)) return written()
    this.#written = written
    if (this.#readsAhead()) this.#stream.resume()
  }

  override _final(done: () => void): void {
    this.#stream.end()
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#stream.reset(0)
    done(error)
  }

  /** HTTP/2 reads nothing during a write, so two ends that both paused their stream would wait forever. */
  #readsAhead(): boolean {
    return this.#written !== null && this.readableLength < this.#readAheadBytesMax
  }
}
