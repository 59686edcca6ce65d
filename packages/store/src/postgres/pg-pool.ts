/** The members of the library `pg` that the store uses. */
import type { DatabaseClient } from '@nodosum/kernel'

/** A connection of our own gives up early and starts over, because the database's name may lead to a new primary by then. */
const connectTimeoutMs = 5_000

interface ErrorSource {
  on(event: 'error', listener: () => void): unknown
  off(event: 'error', listener: () => void): unknown
}

export type PoolClient = DatabaseClient & ErrorSource & { release(destroy?: boolean): void }

export interface Pool {
  readonly options?: {
    readonly max: number
    readonly password?: unknown
    readonly query_timeout?: number
  }
  readonly _clients?: readonly object[]
  readonly totalCount: number
  readonly idleCount: number
  readonly waitingCount: number
  connect(): Promise<PoolClient>
  listeners(event: 'connect'): (() => void)[]
  listenerCount(event: 'error'): number
  on(event: 'connect' | 'error', listener: () => void): unknown
  end(): Promise<void>
}

/** A `pg.Client`. The native one has neither a connection nor a key. */
interface Client {
  readonly host: string
  readonly port: number
  readonly ssl: unknown
  readonly sslNegotiation?: string
  readonly processID?: number
  readonly secretKey?: number
  readonly connection: {
    readonly stream: { destroy(): void; unref?(): void }
    connect(portOrPath: number | string, host?: string): void
    requestSsl(): void
    cancel(processID: number, secretKey: number): void
    on(event: string, listener: () => void): unknown
  }
  readonly query: (statement: object | string, values?: unknown[]) => Promise<unknown>
}

/** Returns a pool of one connection with the settings that `pool` has now. */
export function copyOf(pool: Pool, settings: object): Pool {
  const { options } = pool
  const PoolClass = pool.constructor as new (options: object) => Pool
  const copy = new PoolClass({
    ...options,
    // The password is not enumerable.
    password: options?.password,
    min: 0,
    max: 1,
    connectionTimeoutMillis: connectTimeoutMs,
    ...settings,
  })
  copy.on('error', () => undefined)
  return copy
}

/** Whether a `query` method takes a config object. An application can wrap the method of any connection at any time. */
const takesConfig = new WeakMap<object, boolean>()

/** Zero would not turn the timeout off. */
const noTimeout = { query_timeout: 2 ** 31 - 1 }

/**
 * Sends a statement that waits behind others, without the `query_timeout` that would count that wait. Returns
 * null unless the client's method is known to take a config object.
 */
export function queryBehindOthers(
  given: DatabaseClient,
  text: string,
  values: unknown[],
): Promise<unknown> | null {
  const client = given as unknown as Client
  return takesConfig.get(client.query) ? client.query({ text, values, ...noTimeout }) : null
}

/**
 * Names a client's statements, and lifts the pool's `query_timeout`, after which pg leaves them running. Through a
 * wrapper that takes only text, it can do neither.
 */
export function withQueryConfig(
  given: DatabaseClient,
  name: string | undefined,
  hasTimeout: boolean,
): DatabaseClient {
  if (name === undefined && !hasTimeout) return given
  const client = given as unknown as Client
  const timeout = hasTimeout ? noTimeout : {}
  const query = async (text: string, values?: unknown[]): Promise<unknown> => {
    const method = client.query
    const isTaken = takesConfig.get(method) ?? (await tryConfig(client, timeout))
    const result = await (isTaken
      ? client.query({ text, values, name, ...timeout })
      : client.query(text, values))
    // Only this success shows that a failed probe was not the fault of the connection.
    takesConfig.set(method, isTaken)
    return result
  }
  // `connect` marks a client of pg, which takes repeated parameters.
  const named = { connect: null, query }
  return named
}

/** A failure of a real statement would not tell whether it has run, because a wrapper can also throw afterwards. */
async function tryConfig(client: Client, settings: object): Promise<boolean> {
  try {
    await client.query({ text: 'SELECT $1::text AS probe', values: [''], ...settings })
    return true
  } catch {
    return false
  }
}

/**
 * Sends the protocol's CancelRequest, which needs no session and which a pooler routes by the connection's key.
 * It can arrive late, so `client` must never run another statement.
 */
export function requestCancel(pool: Pool, client: DatabaseClient): void {
  const { host, port, ssl, sslNegotiation, processID, secretKey } = client as unknown as Client
  if (processID == null || secretKey == null || pool.options === undefined) return
  try {
    // A connection made by pg has the pool's TLS settings and custom socket.
    const { connection } = new (client.constructor as new (options: object) => Client)(pool.options)
    const destroy = (): void => connection.stream.destroy()
    connection.on('error', destroy)
    if (ssl && sslNegotiation !== 'direct') connection.on('connect', () => connection.requestSsl())
    connection.on(ssl ? 'sslconnect' : 'connect', () => connection.cancel(processID, secretKey))
    if (host.startsWith('/')) connection.connect(`${host}/.s.PGSQL.${port}`)
    else connection.connect(port, host)
    connection.stream.unref?.()
    setTimeout(destroy, connectTimeoutMs).unref()
  } catch {
    // This client only resembles pg's. Its statement keeps the connection until it ends.
  }
}

export function isFull({ totalCount, idleCount, options }: Pool): boolean {
  return idleCount === 0 && totalCount >= (options?.max ?? Number.NaN)
}
