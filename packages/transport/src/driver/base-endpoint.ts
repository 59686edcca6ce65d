import {
  type CloseReason,
  type Connection,
  type ConnectOptions,
  type HostPort,
  type Logger,
  NodosumError,
} from '@nodosum/kernel'
import {
  type BaseConnection,
  type ConnectionSnapshot,
  formatHostPort,
  type TableSizes,
} from '@nodosum/kernel/internal'
import { isAddressReused } from '../core/identify-peer.ts'
import { cancelled } from './pool-errors.ts'

/** Base of the QUIC and HTTP/2 transports: tracks connections and dials, and logs their outcome. */
export abstract class BaseEndpoint<C extends BaseConnection & Connection> {
  protected abstract readonly counters: Record<'dialed' | 'established' | 'refusedIdentity', number>
  protected readonly live: Set<C> = new Set()
  protected closing: Promise<void> | null = null
  readonly #kind: 'quic' | 'h2'
  readonly #protocol: string
  readonly #logger: Logger
  readonly #connectionsMax: number
  readonly #dials = new Map<C, PromiseWithResolvers<Connection>>()

  constructor(kind: 'quic' | 'h2', logger: Logger, connectionsMax: number) {
    this.#kind = kind
    this.#protocol = kind === 'quic' ? 'QUIC' : 'HTTP/2'
    this.#logger = logger
    this.#connectionsMax = connectionsMax
  }

  countTables(tables: TableSizes): void {
    for (const connection of this.live) connection.countTables(tables)
  }

  close(): Promise<void> {
    this.closing ??= this.stop()
    return this.closing
  }

  /** Stops listening, calls `closeConnections` and frees all resources. Runs once. */
  protected abstract stop(): Promise<void>
  /** Aborts a handshake, because its dial was cancelled or the transport is closing. */
  protected abstract abandon(connection: C, error: NodosumError): void

  protected closeConnections(): Promise<unknown> {
    const closes = [...this.live].map((connection) => {
      if (connection.isHandshaking) this.abandon(connection, this.shutDownError())
      return connection.close({ code: 0, reason: 'shutting down' })
    })
    return Promise.all(closes)
  }

  protected snapshotConnections(): ConnectionSnapshot[] {
    return [...this.live].flatMap((connection) => connection.snapshot() ?? [])
  }

  /** Returns the error for a dial that must not start, or null. */
  protected dialRefusal(
    remote: HostPort,
    options: ConnectOptions,
    addressProblem: string | null,
  ): NodosumError | null {
    if (this.closing !== null) return this.shutDownError()
    if (options.signal?.aborted === true) return cancelled(formatHostPort(remote))
    if (addressProblem !== null)
      return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', addressProblem)
    const connectionsMax = this.#connectionsMax
    if (this.live.size < connectionsMax) return null
    return new NodosumError(
      'ERR_NODOSUM_LIMIT_CONNECTIONS',
      `too many ${this.#protocol} connections (layers.${this.#kind}.connectionsMax is ${connectionsMax}): ` +
        'close some or raise the limit',
      { details: { connectionsMax } },
    )
  }

  /** Tracks a dial. The returned promise is settled later by `recordOpen` or `recordClose`. */
  protected recordDial(connection: C, { signal }: ConnectOptions): Promise<Connection> {
    this.counters.dialed += 1
    const dial = Promise.withResolvers<Connection>()
    this.#dials.set(connection, dial)
    if (signal === undefined) return dial.promise
    const onAbort = (): void =>
      this.abandon(connection, cancelled(formatHostPort(connection.remote)))
    signal.addEventListener('abort', onAbort, { once: true })
    return dial.promise.finally(() => signal.removeEventListener('abort', onAbort))
  }

  protected recordOpen(connection: C): void {
    this.counters.established += 1
    const { role, peer } = connection
    const remote = formatHostPort(connection.remote)
    const fields = { event: 'connection.open', peer_id: peer.nodeId ?? peer.uri, remote, role }
    this.#logger.debug(fields, `${this.#protocol} connection open`)
    this.#dials.get(connection)?.resolve(connection)
    this.#dials.delete(connection)
  }

  /** @param dialError creates the error that rejects a pending dial if `reason` has no error */
  protected recordClose(connection: C, reason: CloseReason, dialError: () => NodosumError): void {
    const { code, error } = reason
    this.live.delete(connection)
    this.#dials.get(connection)?.reject(error ?? dialError())
    this.#dials.delete(connection)
    const remote = formatHostPort(connection.remote)
    const fields = { remote, role: connection.role, code, remote_closed: reason.remote }
    const logger = this.#logger
    if (error?.class === 'security') this.counters.refusedIdentity += 1
    if (error === null) {
      logger.debug({ event: 'connection.closed', ...fields }, `${this.#protocol} connection closed`)
    } else if (
      error.class === 'security' &&
      !isAddressReused(error, connection.role, reason.remote)
    ) {
      logger.warn({ event: 'connection.refused', ...fields, error_code: error.code }, error.message)
    } else {
      logger.debug({ event: 'connection.lost', ...fields, error_code: error.code }, error.message)
    }
  }

  protected shutDownError(): NodosumError {
    return new NodosumError('ERR_NODOSUM_SHUT_DOWN', `the ${this.#protocol} transport is closed`)
  }

  protected alreadyListeningError({ host, port }: HostPort): NodosumError {
    const message = `${this.#protocol} is already listening on ${host} port ${port}; close that listener first`
    return new NodosumError('ERR_NODOSUM_LISTEN_FAILED', message)
  }

  /**
   * The error for a well-formed address that the OS or engine rejects, such as 999.1.1.1 or an IPv6 address
   * that lacks its zone.
   */
  protected undialableError(remote: HostPort, cause: unknown): NodosumError {
    const message = `cannot dial ${formatHostPort(remote)}: invalid address`
    return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { cause })
  }
}
