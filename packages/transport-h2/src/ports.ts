/** The driver's interfaces to TLS and HTTP/2. The adapters implement them with Node's modules. */
import type { ByteStream, HostPort, TransportCredentials } from '@nodosum/transport'

/** One HTTP/2 stream. A `node:http2` stream satisfies this interface. */
export interface EngineStream {
  /** Does not copy. Calls `written` once the chunk has reached the socket or has been discarded. */
  write(chunk: Uint8Array, written: () => void): boolean
  /** Half-closes the stream. Calls `ended` once all earlier data has reached the socket. */
  end(ended: () => void): unknown
  /** Bytes passed to `write` whose `written` callback is still pending. */
  readonly writableLength: number
  cork?(): void
  uncork?(): void
  pause(): unknown
  resume(): unknown
  /** Returns data buffered while paused, or null. Before 'close', the data is also emitted as 'data'. */
  read(): Uint8Array | null
  /** Sends RST_STREAM. */
  close(code: number): void
  /** The code with which the stream closed; 0 when both directions ended. */
  readonly rstCode: number | undefined
  on(event: 'data', listener: (chunk: Uint8Array) => void): unknown
  on(event: 'end' | 'close', listener: () => void): unknown
}

/** A stream that this end opened. */
export interface OpenedStream extends EngineStream {
  on(event: 'data', listener: (chunk: Uint8Array) => void): unknown
  on(event: 'end' | 'close', listener: () => void): unknown
  on(event: 'response', listener: (headers: { readonly ':status'?: number }) => void): unknown
}

/** A stream that the peer opened. Call `respond` before writing to it. */
export interface RequestedStream extends EngineStream {
  respond(headers: { ':status': number }, options: { endStream?: boolean; sendDate: boolean }): void
}

/** RST_STREAM code for a stream that is no longer needed (RFC 9113, section 7). */
export const cancelCode = 8

/** The largest frame that fits in one TLS record. */
export const frameBytesMax = 16_384

/** An HTTP/2 session. */
export interface EngineSession {
  /** True once the session has ended, which closes all its streams. */
  readonly isDestroyed: boolean
  /** Opens a stream; dialer only. Returns null when the session cannot open any more. */
  request(path: string): OpenedStream | null
  /** Returns false, and never calls back, when too many pings are outstanding or the session is closed. */
  ping(answered: (error: Error | null, roundTripMs: number) => void, payload?: Uint8Array): boolean
  /** Sends GOAWAY with these bytes. The session stays open until it is destroyed. */
  goaway(opaque: Uint8Array): void
  /** Closes the session and all its streams, sending only what can be sent immediately. */
  destroy(): void
}

export interface SessionEvents {
  /** The peer sent a request. `path` is empty if the request is not a POST. */
  requested(stream: RequestedStream, path: string): void
  /** The peer reset a request before it could be handled. */
  withdrawn(): void
  /** The peer sent a ping with these 8 bytes. It has been answered. */
  pinged(payload: Uint8Array): void
  /** The peer sent GOAWAY with this opaque data. */
  closeMessage(opaque: Uint8Array | undefined): void
  /** HTTP/2 itself has ended the session, for example after a protocol error by the peer. */
  failed(error: Error): void
}

/** The result of the TLS handshake. */
export interface PeerProof {
  /** Leaf first, each certificate in DER; empty when none was presented. */
  readonly chain: readonly Uint8Array[]
  /** The TLS verification error; null when the chain is trusted. */
  readonly verifyError: string | null
  /** The negotiated application protocol; empty for none. */
  readonly protocol: string
  /** True when an earlier session was resumed, so no certificate was checked. */
  readonly isResumed: boolean
}

/** A TLS connection over TCP. */
export interface Link {
  readonly local: HostPort
  readonly remote: HostPort
  /** Bytes at the TCP level, including TLS and HTTP/2 overhead. */
  readonly receivedBytes: number
  readonly sentBytes: number
  /** Starts the HTTP/2 session. Call it once, after the `secured` event. */
  startSession(events: SessionEvents): EngineSession
  /** Reads from the socket even if a write to it is unfinished or has failed. Returns true if one is unfinished. */
  keepReading(): boolean
  /** 8 bytes that stand for both addresses of the TCP socket, as this end sees them. Undefined over a byte stream. */
  mark(): Uint8Array | undefined
  /** Makes the kernel probe the peer after this much silence, and close the socket if it gets no answer. */
  probeInKernel(afterMs: number): void
  /** Rejects the peer without starting a session: sends these bytes, then half-closes the socket. */
  refuse(bytes: Uint8Array): void
  /** Closes the socket immediately. */
  destroy(): void
}

export interface LinkEvents {
  /** The first event, called synchronously with the new link. */
  linked(link: Link): void
  /** The peer's host has accepted this dial. Its process may not have noticed yet. */
  accepted?(): void
  secured(proof: PeerProof): void
  /** The last event, called once. The error is null when the peer closed cleanly. */
  gone(error: Error | null): void
}

/** A byte stream that another node has opened. */
export interface StreamStart {
  readonly bytes: ByteStream
  /** Chunks that have already been read from the stream. */
  readonly early: readonly Uint8Array[]
}

/** A listening port. */
export interface PortListener {
  readonly address: HostPort
  /** Stops accepting; resolves when the port is free. */
  close(): Promise<void>
}

/** TCP and TLS with the credentials of this node. */
export interface Network {
  dial(remote: HostPort, events: LinkEvents): void
  /**
   * @param onIncoming called for each incoming connection; returning null resets it before the TLS handshake
   * @throws ERR_NODOSUM_LISTEN_FAILED when binding fails, ERR_NODOSUM_CONFIG_INVALID for a host that is not
   * an IP literal
   */
  open(
    host: string,
    port: number,
    onIncoming: (remote: HostPort) => LinkEvents | null,
  ): Promise<PortListener>
  /** See `Transport.prepareCredentials`. */
  prepareCredentials(credentials: TransportCredentials): () => void
}
