import { type DatabaseClient, NodosumError } from '@nodosum/kernel'
import { withoutTracing } from '@nodosum/kernel/node/internal'
import { withDeadline } from './deadline.ts'
import { cancelAndWait, type OverdueStatement, unlessSilent } from './overdue-statements.ts'
import { copyOf, isFull, type Pool, type PoolClient } from './pg-pool.ts'
import { postgresError, sqlStateOf, storeFailed } from './postgres-errors.ts'
import { runSql } from './sql-client.ts'

/** How long a statement waits for a full pool, and for a new connection of the pool, before the spare is opened. */
const fullPoolWaitMs = 25
const connectWaitMs = 1_000

const spareRetryMs = 500
/** The delay after the server has rejected the spare, for example because the role has no connection left. */
const spareRejectedMs = 5_000
/** Short, because the spare counts against the connection limit of the application's role. */
const spareIdleMs = 3_000

/** A connection that one statement has borrowed. */
export interface Borrowed {
  readonly client: DatabaseClient
  release(destroy: boolean): void
}

interface Waiter {
  readonly sinceMs: number
  resolve(borrowed: Borrowed): void
  reject(error: unknown): void
}

const ignore = (): void => undefined

/**
 * Borrows connections from the application's `pg.Pool`, or uses one spare connection with the same settings if
 * that comes sooner. The pool may be full of transactions that wait for the store, or of connection attempts to
 * a silent host, which `pg` neither times out by default nor lets a caller cancel.
 */
export class PoolAccess {
  readonly #pool: Pool
  /** Oldest first. Each gets the next connection from either source. */
  readonly #waiters = new Set<Waiter>()
  /** Calls of `pool.connect()` that have not returned. They outlive their waiters, and then serve later ones. */
  #requests = 0
  #spare: Pool | null = null
  #isSpareTaken = false
  #spareFailure: { readonly error: unknown; readonly retryAtMs: number } | null = null
  #spareTimer: NodeJS.Timeout | null = null
  /** The connections that have responded since the last timeout. Null if there has been none. */
  #responsive: WeakSet<PoolClient> | null = null
  readonly #closed = new AbortController()

  constructor(pool: Pool) {
    this.#pool = pool
    // Without a listener, a database restart would crash the process through the store's idle connection.
    if (pool.listenerCount('error') === 0) pool.on('error', ignore)
  }

  /** Explains why statements are waiting. */
  get obstacle(): string {
    const error = this.#spareFailure?.error
    const reason = error === undefined ? '' : postgresError(error).message.replace(/^\w+: /, '')
    const isUnreachable = error !== undefined && sqlStateOf(error) === null
    if (isUnreachable || !this.isFull) return `cannot connect${reason && ` (${reason})`}`
    return `the pool has no free connection${reason && `, and a spare one was refused (${reason})`}`
  }

  /** @param timeoutError creates the error for a wait of more than `timeoutMs` */
  borrow(timeoutMs: number, timeoutError: () => Error): Promise<Borrowed> {
    const { promise, resolve, reject } = Promise.withResolvers<Borrowed>()
    const waiter = { sinceMs: performance.now(), resolve, reject }
    this.#waiters.add(waiter)
    // While earlier attempts hang, more would only fill the application's pool. An open spare shows that they would not.
    const mayGrow = !this.isFull && this.#isSpareOpen
    if (this.#requests < this.#waiters.size || this.#hasIdle || mayGrow) void this.#request(waiter)
    this.#considerSpare()
    return withDeadline(promise, timeoutMs, () => {
      const error = timeoutError()
      if (this.#waiters.delete(waiter)) reject(error)
      return error
    })
  }

  /** The pool's own deadline for statements. */
  get queryTimeoutMs(): number | undefined {
    return Number(this.#pool.options?.query_timeout) || undefined
  }

  /** Cancels a statement that has timed out. Destroy its connection once this resolves. */
  giveUp(statement: OverdueStatement): Promise<void> {
    // Idle connections may be silent too, so each is tested before its next use.
    this.#responsive = new WeakSet()
    return cancelAndWait(this.#pool, statement, this.#closed.signal)
  }

  close(): void {
    if (this.#closed.signal.aborted) return
    this.#closed.abort()
    clearTimeout(this.#spareTimer ?? undefined)
    for (const { reject } of this.#waiters)
      reject(new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'the store is closed'))
    this.#waiters.clear()
    // Not awaited: a silent connection would block the shutdown.
    this.#spare?.end().catch(ignore)
  }

  get #hasIdle(): boolean {
    return this.#pool.idleCount > this.#pool.waitingCount
  }

  get isFull(): boolean {
    return isFull(this.#pool)
  }

  get #isSpareOpen(): boolean {
    return (this.#spare?.idleCount ?? 0) > 0
  }

  async #request(waiter: Waiter): Promise<void> {
    this.#requests += 1
    try {
      this.#handOut(await this.#connect(this.#pool), ignore)
    } catch (error) {
      // The error of an attempt that has hung for minutes says nothing about later statements.
      if (this.#waiters.delete(waiter)) waiter.reject(error)
    }
    this.#requests -= 1
    const [next] = this.#waiters
    if (next !== undefined && this.#requests < this.#waiters.size) void this.#request(next)
  }

  /** Attempts that hang count as requests, so a waiter may have none that would get a released connection. */
  #takeIdle(): void {
    const [next] = this.#waiters
    if (next !== undefined && this.#hasIdle) void this.#request(next)
  }

  #considerSpare(): void {
    const [first] = this.#waiters
    if (first === undefined || this.#isSpareTaken || this.#pool.options === undefined) return
    const waitMs = this.isFull ? fullPoolWaitMs : connectWaitMs
    const isSooner = this.#isSpareOpen && this.#pool.idleCount === 0
    const atMs = Math.max(isSooner ? 0 : first.sinceMs + waitMs, this.#spareFailure?.retryAtMs ?? 0)
    if (atMs <= performance.now()) return void this.#requestSpare()
    this.#spareTimer ??= setTimeout(() => {
      this.#spareTimer = null
      this.#takeIdle()
      this.#considerSpare()
    }, fullPoolWaitMs)
  }

  async #requestSpare(): Promise<void> {
    const released = (): void => {
      this.#isSpareTaken = false
      this.#considerSpare()
    }
    this.#isSpareTaken = true
    try {
      // Each new connection takes the current settings, because the application may have rotated its password.
      if (!this.#spare?.totalCount) this.#spare = spareOf(this.#pool)
      const client = await this.#connect(this.#spare)
      this.#spareFailure = null
      this.#handOut(client, released)
    } catch (error) {
      const delayMs = sqlStateOf(error) === null ? spareRetryMs : spareRejectedMs
      this.#spareFailure = { error, retryAtMs: performance.now() + delayMs }
      released()
    }
  }

  async #connect(pool: Pool): Promise<PoolClient> {
    for (;;) {
      const client = await withoutTracing(() => pool.connect())
      client.on('error', ignore)
      if (this.#responsive?.has(client) !== false || this.#closed.signal.aborted) return client
      try {
        await unlessSilent(withoutTracing(() => runSql(client, 'SELECT 1')))
        this.#responsive.add(client)
        return client
      } catch (error) {
        client.release(true)
        // Behind a pooler whose server is down, new connections are silent too.
        if (pool.idleCount > 0) continue
        const { message, cause } = postgresError(error)
        throw storeFailed('temporary', message, cause)
      }
    }
  }

  #handOut(client: PoolClient, onRelease: () => void): void {
    const release = (destroy: boolean): void => {
      if (!destroy) client.off('error', ignore)
      client.release(destroy)
      onRelease()
      this.#takeIdle()
    }
    const [waiter] = this.#waiters
    if (waiter === undefined) return release(false)
    this.#waiters.delete(waiter)
    waiter.resolve({ client, release })
  }
}

function spareOf(pool: Pool): Pool {
  const spare = copyOf(pool, { idleTimeoutMillis: spareIdleMs })
  for (const listener of pool.listeners('connect')) spare.on('connect', listener)
  return spare
}
