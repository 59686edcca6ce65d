/**
 * The interface that every transport (QUIC, HTTP/2, simulated) implements.
 *
 * Connections are mutually authenticated and disposable; sequencing, acks and resumption live in the layer
 * above. Byte streams are push-based and synchronous, for speed. Callbacks run one at a time from the event
 * loop, and one that throws closes only its own connection.
 *
 * `@nodosum/transport/conformance` has a test for each guarantee made here.
 */
import type { AbortSignal } from '../core/abort.ts'
import type { HostPort } from '../core/host-port.ts'
import { invariant } from '../core/invariant.ts'
import type { NodeId } from '../core/names.ts'
import type { NodosumError } from '../core/nodosum-error.ts'
import type { TableSizes } from '../core/table-sizes.ts'
import { utf8Decode, utf8Encode } from '../core/utf8.ts'

/** Maximum reset or close code, limited by HTTP/2's 32 bits. */
export const codeMax: number = 0xffff_ffff

/** Maximum length of a close reason in UTF-8 bytes, so that it fits in one packet. */
export const closeReasonBytesMax = 128

/**
 * Validates a `reset` or `close` code.
 *
 * @throws ERR_NODOSUM_INVARIANT_VIOLATED unless it is an integer from 0 to 2^32-1
 */
export function checkCloseCode(code: number): void {
  const isCode = Number.isInteger(code) && code >= 0 && code <= codeMax
  invariant(isCode, 'the code of reset() and close() must be an integer from 0 to 2^32-1')
}

/** Truncates a close reason to `closeReasonBytesMax` bytes of UTF-8, at a character boundary. */
export function cutCloseReason(text: string): string {
  const bytes = utf8Encode(text)
  if (bytes.length <= closeReasonBytesMax) return text
  let length = closeReasonBytesMax
  while (((bytes[length] as number) & 0xc0) === 0x80) length -= 1
  return utf8Decode(bytes.subarray(0, length)) ?? ''
}

/** Maximum number of unanswered pings per connection. */
export const outstandingPingsMax = 16

/** Options that every transport supports under these names. */
export interface TransportLimits {
  /** Maximum number of inbound and outbound connections, including those still handshaking. */
  readonly connectionsMax: number
  /** Maximum number of concurrent streams per connection, opened by either end. */
  readonly streamsMax: number
  /** Receive window: how many bytes a peer may send on one stream ahead of `onData`. */
  readonly streamWindowBytes: number
  /** High-water mark: `write` returns false when a stream has more bytes queued. */
  readonly streamBufferBytes: number
  /** Hard limit: a stream with this many bytes queued is reset, because its writer ignores backpressure. */
  readonly streamBufferBytesMax: number
  /** The connection is considered lost after this many milliseconds without traffic from the peer. */
  readonly idleTimeoutMs: number
  /** Idle time before a keep-alive ping is sent; at most half of `idleTimeoutMs`. */
  readonly keepAliveMs: number
  /** Handshake timeout for inbound and outbound connections, in milliseconds. */
  readonly connectTimeoutMs: number
  /** How long `close` waits for the peer to receive written data, in milliseconds. */
  readonly closeTimeoutMs: number
}

/** Identifies a certificate in a revocation list. */
export interface CertificateNumber {
  /** The name of the issuing CA. */
  readonly issuer: string
  /** Upper-case hexadecimal without leading zeros. */
  readonly serialNumber: string
}

/** The peer's identity, taken from its verified certificate. */
export interface PeerIdentity {
  /** The node named in the certificate; null for a role certificate shared by replicas. */
  readonly nodeId: NodeId | null
  /** The certificate's only URI SAN, such as `spiffe://shop/nodosum/shop/shop-1`. */
  readonly uri: string
  /** SHA-256 of the leaf certificate in DER, 64 lower-case hexadecimal characters. */
  readonly fingerprint: string
  /** Certificate expiry, in Unix milliseconds. */
  readonly notAfterMs: number
  /** The chain that the peer presented, leaf first. Absent for certificates without serial numbers. */
  readonly certificates?: readonly CertificateNumber[]
  /** Intermediate CAs in the chain that this node's configuration supplied, not the peer. Absent if none. */
  readonly configuredIssuers?: readonly CertificateNumber[]
}

/**
 * Verifies the peer's DER certificate chain, leaf first. Called once per connection, after the handshake and
 * before any stream is delivered.
 *
 * @throws NodosumError of class `security`, whose code becomes the rejection reason
 */
export type VerifyPeer = ((chainDer: readonly Uint8Array[]) => PeerIdentity) & {
  /**
   * Marks a verifier that validates the whole path to a configured CA, as those of `@nodosum/security` do. Both
   * transports then rely on it instead of their TLS libraries, which disagree on some chains.
   */
  readonly validatesPath?: boolean
}

/** The reason a connection closed. */
export interface CloseReason {
  /** The close code, up to 2^32-1. 0 means a clean close, or that no code was given. */
  readonly code: number
  /** At most 128 bytes of UTF-8; empty if no reason was given. */
  readonly reason: string
  /** True if the peer closed the connection; false if this end did, including by timeout. */
  readonly remote: boolean
  /**
   * Null if this end closed the connection, or if the peer closed it with code 0. Otherwise a certificate
   * error, or ERR_NODOSUM_CONNECTION_LOST (the peer closed with another code, crashed or became unreachable).
   */
  readonly error: NodosumError | null
}

/**
 * An ordered, reliable, bidirectional byte stream with its own flow control, so a stalled reader never blocks
 * other streams. Chunk boundaries are not preserved.
 */
export interface ByteStream {
  /** 0 to 2^53-1, unique in its connection; both ends use the same number. */
  readonly id: number
  /**
   * Queues a chunk without copying it, so the caller must not modify the bytes afterwards. A live stream
   * always accepts the chunk; `false` asks the caller to wait for `onWritable`, and the stream is reset above
   * `streamBufferBytesMax`. On a reset or ended stream the chunk is discarded and the result is `false`.
   * Never throws.
   */
  write(chunk: Uint8Array): boolean
  /** Bytes accepted by `write` and not yet moved to the transport's send buffer. */
  readonly bufferedBytes: number
  /** Called once after `write` returned false, when the queue is at most half of its limit. */
  onWritable: (() => void) | null
  /**
   * Called with bytes in order, unless paused. The chunk's memory is never reused. While this is null,
   * incoming bytes wait in the receive window.
   */
  onData: ((chunk: Uint8Array) => void) | null
  /** Called once when the peer half-closes, after the last `onData` and never while paused. */
  onEnd: (() => void) | null
  /**
   * Called with the code when the peer resets the stream or stops reading it, or when the connection closes
   * (with the connection's code). Called at most once, even while paused, and immediately if set on a stream
   * that was already reset. Not called after a local `reset`, or after both directions ended cleanly.
   */
  onReset: ((code: number) => void) | null
  /** Stops `onData`, even when called from inside it. The receive window then limits the peer. */
  pause(): void
  /** Resumes reading on a later turn of the event loop. Does nothing unless paused. */
  resume(): void
  /** Half-closes the stream: the peer gets `onEnd` after all written data. Later writes are discarded. */
  end(): void
  /**
   * Aborts both directions, discarding queued and unread bytes.
   *
   * @param code 0 to 2^32-1 (`codeMax`), delivered to the peer unchanged
   * @throws ERR_NODOSUM_INVARIANT_VIOLATED for a code out of range
   */
  reset(code: number): void
}

/** Stats of one connection. Counters start at 0. */
export interface ConnectionStats {
  /** Smoothed round-trip time in milliseconds; 0 before the first sample. */
  readonly rttMs: number
  /** Bytes sent, including packet overhead. */
  readonly sentBytes: number
  /** Packets sent; 0 if the OS does not expose them. */
  readonly sentPackets: number
  /** Bytes received, including packet overhead. */
  readonly receivedBytes: number
  /** Packets declared lost and retransmitted; 0 if the OS does not expose them. */
  readonly lostPackets: number
  /** Congestion window in bytes; 0 where the transport does not know it. */
  readonly congestionWindowBytes: number
  /** Sum of `bufferedBytes` over its streams. */
  readonly bufferedBytes: number
  /** Streams that are open in at least one direction. */
  readonly streams: number
}

/** An authenticated connection between two nodes. */
export interface Connection {
  readonly kind: 'quic' | 'h2' | 'simulated'
  /** Whether this end dialed or accepted the connection. */
  readonly role: 'dialer' | 'acceptor'
  readonly local: HostPort
  readonly remote: HostPort
  readonly peer: PeerIdentity
  /**
   * Opens a stream. The peer learns of it with the first write or `end`.
   *
   * A stream beyond the peer's `streamsMax` is either rejected here or reset by the peer.
   *
   * @throws ERR_NODOSUM_LIMIT_STREAMS at this end's `streamsMax` or when the peer grants no more;
   * ERR_NODOSUM_CONNECTION_LOST if the connection is closing or closed
   */
  openStream(): ByteStream
  /**
   * Called for each stream that the peer opens. Set it synchronously on receiving the connection; earlier
   * streams are delivered when it is set.
   */
  onStream: ((stream: ByteStream) => void) | null
  /**
   * Pings the peer's transport and resolves with the round-trip time in fractional milliseconds. A stalled
   * reader does not delay the reply, but a blocked event loop does. There is no built-in timeout, so pass
   * `AbortSignal.timeout()`. A cancelled ping stays outstanding until its reply arrives or the connection
   * closes.
   *
   * @throws ERR_NODOSUM_CONNECTION_LOST if the connection closes before the reply; ERR_NODOSUM_CANCELLED on
   * abort; ERR_NODOSUM_LIMIT_PENDING at `outstandingPingsMax` (16)
   */
  ping(options?: { readonly signal?: AbortSignal }): Promise<number>
  /** Returns current stats. Cheap enough to call once a second, but not per message. */
  stats(): ConnectionStats
  /** A cheaper subset of `stats`, which the pool polls frequently. */
  traffic?(): ConnectionTraffic
  /** The subset of `stats` that needs no native call. */
  sent?(): Pick<ConnectionStats, 'sentBytes' | 'sentPackets'>
  /**
   * Offers to leave the keep-alives to a pool, whose pings share one wake-up. A transport that returns true
   * gets a ping from the dialer at least every 22 s while nothing else arrives.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: implementations that return nothing must still compile
  keepAlive?(): boolean | void
  /**
   * Offers the peer, with the next ping, to leave the keep-alives to both kernels. They find a broken connection, but
   * not a frozen process. Returns false if the transport cannot.
   *
   * @internal
   */
  offerKernelKeepAlive?(): boolean
  /** Whether both ends have made that offer, and no proxy is between them. @internal */
  readonly hasKernelKeepAlive?: boolean
  /**
   * Closes gracefully: stops new streams and writes, waits up to `closeTimeoutMs` for the peer to receive
   * written data, then notifies the peer. Data that arrived is delivered before the peer sees the close.
   * Never rejects; repeated calls return the same promise and keep the first reason.
   *
   * @param reason a code from 0 to 2^32-1 (default 0), and a text that is truncated to 128 bytes of UTF-8
   * @throws ERR_NODOSUM_INVARIANT_VIOLATED for a code out of range
   */
  close(reason?: { readonly code?: number; readonly reason?: string }): Promise<void>
  /** Resolves with the reason when the connection has closed. Never rejects. */
  readonly closed: Promise<CloseReason>
  /** The synchronous form of `closed`. Called immediately if set on a closed connection. */
  onClosed: ((reason: CloseReason) => void) | null
}

/** A listening socket. */
export interface Listener {
  readonly address: HostPort
  /**
   * Stops accepting connections and keeps existing ones. Never rejects. `listen` can be called again
   * afterwards.
   */
  close(): Promise<void>
}

/** Options of one dial. */
export interface ConnectOptions {
  /** Cancels the dial with ERR_NODOSUM_CANCELLED. */
  readonly signal?: AbortSignal
  /** Rejects with ERR_NODOSUM_IDENTITY_MISMATCH if the certificate names a different node. */
  readonly expect?: NodeId
  /** The node to dial. Not checked against the certificate; some transports use it for routing. */
  readonly peer?: NodeId
  /** Called when the peer or its host responds during the handshake. Not all transports support it. */
  readonly onPeerHeard?: () => void
  /**
   * Asked whenever `connectTimeoutMs` has passed. If it returns true, the handshake gets that time
   * again, up to six times in all.
   */
  readonly isPeerBusy?: () => boolean
}

/** The state of one connection. */
export interface ConnectionSnapshot {
  readonly role: Connection['role']
  readonly remote: HostPort
  /** Null until the peer's certificate is verified. */
  readonly peer: PeerIdentity | null
  readonly state: 'handshaking' | 'open' | 'closing'
  readonly ageMs: number
  readonly stats: ConnectionStats
}

/** The state of a transport. */
export interface TransportSnapshot {
  readonly kind: Connection['kind']
  /** Null while the transport is not listening. */
  readonly listening: HostPort | null
  readonly connections: readonly ConnectionSnapshot[]
  /** Monotonic counters by name. */
  readonly counters: Readonly<Record<string, number>>
}

/** A node's TLS credentials in PEM format. */
export interface TransportCredentials {
  /** The leaf followed by its intermediates, without the root. */
  readonly certificatePem: string
  /** PKCS #8, not encrypted. Secret: never log it. */
  readonly keyPem: string
  /** All trusted CAs; several during a CA rotation. */
  readonly caPem: string
}

/** Opens and accepts authenticated connections. */
export interface Transport {
  readonly kind: Connection['kind']
  /**
   * Accepts connections and passes each on once the dialer's certificate is verified. If the dialer then
   * rejects ours, `closed` resolves with a coded error. Other traffic on the port is rejected or ignored,
   * with bounded cost, and counted.
   *
   * @throws ERR_NODOSUM_LISTEN_FAILED if it cannot listen or is already listening; ERR_NODOSUM_SHUT_DOWN
   * after `close`
   */
  listen(onConnection: (connection: Connection) => void): Promise<Listener>
  /**
   * Resolves with a connection once the peer's certificate is verified. If the peer then rejects ours,
   * `closed` resolves with a coded error.
   *
   * @throws ERR_NODOSUM_CONNECT_TIMEOUT after `connectTimeoutMs`; CERT_UNTRUSTED, CERT_EXPIRED or
   * IDENTITY_MISMATCH if either end rejects the other; VERSION_INCOMPATIBLE for another protocol version;
   * LIMIT_CONNECTIONS at this end's `connectionsMax` (the peer's limit appears as CONNECT_TIMEOUT,
   * CONNECTION_LOST or LIMIT_CONNECTIONS); CANCELLED; CONNECTION_LOST; SHUT_DOWN; CONFIG_INVALID unless the
   * address is an IP literal with a port from 1 to 65,535
   */
  connect(remote: HostPort, options?: ConnectOptions): Promise<Connection>
  snapshot(): TransportSnapshot
  /** Reports the sizes of the transport's bounded tables. */
  countTables?(tables: TableSizes): void
  /**
   * Validates new credentials and returns a function that activates them for new connections. Absent in
   * transports without certificates.
   *
   * @throws ERR_NODOSUM_CONFIG_INVALID if they are unusable; the old ones stay active
   */
  prepareCredentials?(credentials: TransportCredentials): () => void
  /**
   * Closes all connections gracefully and releases every socket and timer. In-flight dials reject with
   * ERR_NODOSUM_SHUT_DOWN. Idempotent; never rejects.
   */
  close(): Promise<void>
}

/** The counters that the pool uses to detect a stalled connection. */
export type ConnectionTraffic = Pick<ConnectionStats, 'sentPackets' | 'receivedBytes'>
