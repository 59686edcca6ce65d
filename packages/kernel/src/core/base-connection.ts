import type {
  ByteStream,
  CloseReason,
  Connection,
  ConnectionSnapshot,
  ConnectionStats,
  PeerIdentity,
} from '../contracts/transport.ts'
import type { BaseByteStream } from './base-byte-stream.ts'
import type { BaseStreamTable } from './base-stream-table.ts'
import type { Clock } from './clock.ts'
import type { HostPort } from './host-port.ts'
import { invariant } from './invariant.ts'
import type { TableSizes } from './table-sizes.ts'

/** The state and callbacks of a {@link Connection}. A transport extends it with its own handshake and I/O. */
export abstract class BaseConnection {
  readonly role: Connection['role']
  readonly remote: HostPort
  readonly #closed = Promise.withResolvers<CloseReason>()
  readonly closed: Promise<CloseReason> = this.#closed.promise
  protected abstract readonly streams: BaseStreamTable<BaseByteStream>
  protected readonly startedMs: number
  protected state: ConnectionSnapshot['state'] | 'closed' = 'handshaking'
  /** Null until the peer's certificate is verified. */
  protected identity: PeerIdentity | null = null
  readonly #clock: Clock
  #onClosed: ((reason: CloseReason) => void) | null = null
  #reason: CloseReason | null = null

  constructor(role: Connection['role'], remote: HostPort, clock: Clock) {
    this.role = role
    this.remote = remote
    this.#clock = clock
    this.startedMs = clock.nowMs()
  }

  get peer(): PeerIdentity {
    invariant(this.identity !== null, 'a connection must be authenticated before it is handed over')
    return this.identity
  }

  get isHandshaking(): boolean {
    return this.state === 'handshaking'
  }

  get onStream(): ((stream: ByteStream) => void) | null {
    return this.streams.onStream
  }

  set onStream(callback: ((stream: ByteStream) => void) | null) {
    this.streams.onStream = callback
  }

  get onClosed(): ((reason: CloseReason) => void) | null {
    return this.#onClosed
  }

  set onClosed(callback: ((reason: CloseReason) => void) | null) {
    this.#onClosed = callback
    if (callback !== null && this.#reason !== null) this.streams.deliver(callback, this.#reason)
  }

  abstract stats(): ConnectionStats

  countTables(tables: TableSizes): void {
    this.streams.countTables(tables)
  }

  /** Null once the connection has closed. */
  snapshot(): ConnectionSnapshot | null {
    const { role, remote, state } = this
    if (state === 'closed') return null
    const ageMs = this.#clock.nowMs() - this.startedMs
    return { role, remote, peer: this.identity, state, ageMs, stats: this.stats() }
  }

  /** Resolves `closed` and calls `onClosed`. It is the last step of a close. */
  protected reportClosed(reason: CloseReason): void {
    this.#reason = reason
    this.#closed.resolve(reason)
    if (this.#onClosed !== null) this.streams.deliver(this.#onClosed, reason)
  }
}
