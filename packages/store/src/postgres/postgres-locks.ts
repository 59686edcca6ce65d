import { type DatabaseClient, type LockStore, NodosumError } from '@nodosum/kernel'
import type { LockAttempt, LockClaim } from '@nodosum/kernel/internal'
import { revokedSuffix } from '@nodosum/kernel/internal'
import { WriteBatcher } from '../write-batcher.ts'
import { BoundTransaction } from './bound-transaction.ts'
import { PostgresConnection, patientWaitFactor } from './postgres-connection.ts'
import { libraryOf } from './sql-libraries.ts'
import type { SqlRow } from './sql-statement.ts'

/** How often the expired locks of dead holders are deleted. */
const sweepIntervalMs = 60_000

/** The poll interval for an expired lock that a transaction still fences. */
const fencedWaitMs = 50

/** How far tokens may fall behind the database's clock, in microseconds, as in `raise_lock_tokens`. */
const tokenLagMax = 5e6

type LockSql = ReturnType<typeof lockSql>

/** The start of the key of each declared schedule's register. */
export const schedulePrefix = 'register/nodosum.schedule/'

interface Acquisition {
  readonly claim: LockClaim
  readonly isLikelyHeld: boolean
}

interface LockSettings {
  /** A quoted identifier. */
  readonly schema: string
  readonly cluster: string
  /** The deadline of the store's own statements. It must leave time to retry a renewal. */
  readonly timeoutMs: number
  /** The deadline of statements in a caller's transaction. */
  readonly queryTimeoutMs: number
  /** Checks the schema and the cluster's name. Resolves with false if it must be called again. */
  prepare(connection: PostgresConnection): Promise<boolean>
}

/** Locks and registers in PostgreSQL. Leases expire by the database's clock. */
export class PostgresLocks implements LockStore {
  readonly description = 'PostgreSQL'
  readonly #connection: PostgresConnection
  readonly #transactions: PostgresConnection
  readonly #sql: LockSql
  readonly #cluster: string
  readonly #acquisitions = new WriteBatcher((batch: readonly Acquisition[]) => this.#acquire(batch))
  readonly #renewals = new WriteBatcher((claims: readonly LockClaim[]) => this.#renew(claims))
  readonly #releases = new WriteBatcher((claims: readonly LockClaim[]) => this.#release(claims))
  readonly #reads = new WriteBatcher((names: readonly string[]) => this.#readMany(names))
  #sweptMs = Number.NEGATIVE_INFINITY
  readonly #prepare: LockSettings['prepare']
  #isPrepared = false

  constructor(
    client: DatabaseClient,
    { schema, cluster, timeoutMs, queryTimeoutMs, prepare }: LockSettings,
  ) {
    this.#connection = new PostgresConnection(client, timeoutMs, 'layers.quorum.timeoutMs')
    this.#transactions = new PostgresConnection(client, queryTimeoutMs)
    this.#sql = lockSql(schema)
    this.#cluster = cluster
    this.#prepare = prepare
  }

  acquire(claim: LockClaim, isLikelyHeld = false): Promise<LockAttempt> {
    return this.#acquisitions.add({ claim, isLikelyHeld })
  }

  renew(claim: LockClaim): Promise<boolean> {
    return this.#renewals.add(claim)
  }

  release(claim: LockClaim): Promise<void> {
    return this.#releases.add(claim)
  }

  async revoke(name: string, holder = ''): Promise<string | null> {
    await this.#open()
    const [row] = await this.#run('revoke', escapeName(name), holder)
    return row === undefined ? null : String(row.holder)
  }

  check(claim: LockClaim, client: DatabaseClient): Promise<boolean> {
    return BoundTransaction.during(this.#transactions, client, (bound) => this.#check(claim, bound))
  }

  async #check({ name, id }: LockClaim, client: DatabaseClient): Promise<boolean> {
    if (libraryOf(client) !== undefined) {
      const holds = async (text: string, ...values: string[]): Promise<boolean> =>
        (await this.#transactions.run(text, values, { client })).length > 0
      if (!(await holds(this.#sql.check, this.#cluster, escapeName(name), id))) return false
      if (await holds(this.#sql.isInTransaction)) return true
    }
    const message =
      'lease.check(transaction) takes a SQL client after its BEGIN, not a pool or an idle client'
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }

  async read(key: string): ReturnType<LockStore['read']> {
    await this.#open()
    const name = escapeName(key)
    // Schedules are polled together. Other registers can be large, so that a batch of them might time out.
    const row = key.startsWith(schedulePrefix)
      ? await this.#reads.add(name)
      : (await this.#run('read', name))[0]
    if (row === undefined) return { version: 0, value: null }
    return { version: Number(row.version), value: Buffer.from(String(row.value), 'base64') }
  }

  async write(key: string, version: number, value: Uint8Array): Promise<number | null> {
    const values = [escapeName(key), String(version), Buffer.from(value).toString('base64')]
    const [row] = await this.#run(version === 0 ? 'create' : 'update', ...values)
    return row === undefined ? null : Number(row.version)
  }

  async delete(key: string, version: number): Promise<boolean> {
    return (await this.#run('delete', escapeName(key), String(version))).length > 0
  }

  async close(): Promise<void> {
    await this.#connection.close(Promise.resolve(this.#releases.flushed))
  }

  async #readMany(names: readonly string[]): Promise<(SqlRow | undefined)[]> {
    const rows = await this.#run('readMany', JSON.stringify(names))
    const byName = new Map(rows.map((row) => [row.name, row]))
    return names.map((name) => byName.get(name))
  }

  async #acquire(batch: readonly Acquisition[]): Promise<LockAttempt[]> {
    const claims = batch.map(({ claim }) => claim)
    await this.#open()
    await this.#sweepIfDue()
    const rows = new Map<unknown, SqlRow>()
    const run = async (statement: 'insert' | 'contest'): Promise<void> => {
      const open = claims.filter(({ id }) => !rows.has(id))
      for (const row of await this.#runBatch(statement, open)) rows.set(row.id, row)
    }
    if (!batch.every(({ isLikelyHeld }) => isLikelyHeld)) await run('insert')
    // `contest` deletes expired locks, and returns no row for a lock that is free afterwards.
    await run('contest')
    await run('insert')
    // A lagging sequence may have been rewound by a restore, or overtaken by voters. Raise it and draw again.
    const lagging = [...rows.values()].filter(
      ({ token, clock }) => token != null && Number(token) < Number(clock) - tokenLagMax,
    )
    if (lagging.length > 0) {
      await this.#connection.run(this.#sql.raiseTokens)
      for (const { id } of lagging) rows.delete(id)
      await run('contest')
    }
    return claims.map(({ id }) => {
      const row = rows.get(id)
      if (row === undefined) return { heldBy: null, waitMs: 0 }
      if (row.token != null) return { token: Number(row.token) }
      const heldBy = { id: String(row.rival), holder: String(row.holder) }
      return { heldBy, waitMs: Math.max(fencedWaitMs, Number(row.ms)) }
    })
  }

  async #renew(claims: readonly LockClaim[]): Promise<boolean[]> {
    const renewed = idsOf(await this.#runBatch('renew', claims))
    return claims.map(({ id }) => renewed.has(id))
  }

  async #release(claims: readonly LockClaim[]): Promise<undefined[]> {
    const deleted = idsOf(await this.#runBatch('release', claims))
    // A transaction still fences these. Once expired, they are free as soon as it ends.
    const fenced = claims.filter(({ id }) => !deleted.has(id))
    await this.#renew(fenced.map((claim) => ({ ...claim, leaseMs: 0 })))
    return []
  }

  /** Every change of a register begins with a read, and every lock with an acquisition. */
  async #open(): Promise<void> {
    this.#isPrepared ||= await this.#prepare(this.#connection)
  }

  async #sweepIfDue(): Promise<void> {
    if (performance.now() - this.#sweptMs < sweepIntervalMs) return
    const swept = await this.#run('sweep')
    if (swept.length === 0) this.#sweptMs = performance.now()
  }

  async #runBatch(name: keyof LockSql, claims: readonly LockClaim[]): Promise<readonly SqlRow[]> {
    if (claims.length === 0) return []
    const rows = claims.map(({ name: lock, id, holder, leaseMs: ms }) => ({
      name: escapeName(lock),
      id,
      holder,
      ms,
    }))
    return await this.#run(name, JSON.stringify(rows))
  }

  #run(name: keyof LockSql, ...values: string[]): Promise<readonly SqlRow[]> {
    const waitMs = patientWaitFactor * this.#connection.timeoutMs
    return this.#connection.run(this.#sql[name], [this.#cluster, ...values], { waitMs })
  }
}

/**
 * In each statement, `$1` is the cluster. None depends on session state.
 *
 * @param schema a quoted identifier
 */
function lockSql(schema: string) {
  const claims = `claims AS (SELECT * FROM json_to_recordset($2::text::json)
  AS c(name text, id text, holder text, ms float8))`
  /** The array keeps the plan on the index, although the statistics of this table usually call it empty. */
  const named =
    'l.cluster = $1::text AND l.name = ANY(ARRAY(SELECT name FROM claims)) AND l.name = c.name'
  const expiry = `clock_timestamp() + c.ms * interval '1 millisecond'`
  const clock = '(extract(epoch FROM clock_timestamp()) * 1e6)::text AS clock'
  const register = 'cluster = $1::text AND name = $2::text'
  const version = '$3::text::bigint'
  const value = `decode($4::text, 'base64')`
  const [locks, registers] = [`${schema}.locks`, `${schema}.registers`]
  // In RETURNING, the token is drawn after the row is held, so a slow statement cannot get an older one.
  const token = `nextval('${schema}.lock_tokens')::text AS token`
  // Rows that `check` has locked are skipped, so a user's transaction never blocks a batch.
  const remove = (rows: string): string => `DELETE FROM ${locks} WHERE cluster = $1::text
    AND name = ANY(ARRAY(SELECT l.name FROM ${locks} l ${rows} FOR UPDATE OF l SKIP LOCKED))`
  const extend = `UPDATE ${locks} l SET expires = ${expiry} FROM claims c WHERE ${named} AND l.id = c.id`
  // The row without a name has the highest deleted version. Locking it orders creations and deletions.
  const floor = `floor AS (INSERT INTO ${registers} AS r VALUES ($1::text, '', ${version}, '')
    ON CONFLICT (cluster, name) DO UPDATE SET version = greatest(r.version, excluded.version)
    RETURNING version)`
  return {
    raiseTokens: `SELECT ${schema}.raise_lock_tokens()::text`,
    // One order on all nodes prevents deadlocks between batches.
    insert: `WITH ${claims} INSERT INTO ${locks} (cluster, name, id, holder, expires)
      SELECT $1::text, name, id, holder, ${expiry} FROM claims c ORDER BY name COLLATE "C"
      ON CONFLICT DO NOTHING RETURNING id, ${token}, ${clock}`,
    contest: `WITH ${claims}, own AS (${extend} RETURNING l.id, ${token}),
      expired AS (${remove(`JOIN claims c ON ${named} AND l.id <> c.id AND l.expires < clock_timestamp()`)}
        RETURNING name)
      SELECT c.id, own.token, ${clock}, l.id AS rival, l.holder,
        (extract(epoch FROM l.expires - clock_timestamp()) * 1000)::text AS ms
      FROM claims c JOIN ${locks} l ON ${named} LEFT JOIN own ON own.id = c.id
      WHERE c.name NOT IN (SELECT name FROM expired)`,
    renew: `WITH ${claims} ${extend} RETURNING l.id`,
    release: `WITH ${claims} ${remove(`JOIN claims c ON ${named} AND l.id = c.id`)} RETURNING id`,
    revoke: `UPDATE ${locks} SET id = replace(id, '${revokedSuffix}', '') || '${revokedSuffix}'
      WHERE ${register} AND $3::text IN ('', holder) AND expires > clock_timestamp() RETURNING holder`,
    sweep: `${remove('WHERE cluster = $1::text AND expires < clock_timestamp() LIMIT 1000')} RETURNING id`,
    // This lock mode blocks deletion, which every takeover needs, but not renewal.
    check: `SELECT id FROM ${locks} WHERE ${register} AND id = $3::text FOR KEY SHARE`,
    // The row lock of `check` gives its transaction an id.
    isInTransaction: 'SELECT 1 AS open WHERE txid_current_if_assigned() IS NOT NULL',
    read: `SELECT version::text, encode(value, 'base64') AS value FROM ${registers} WHERE ${register}`,
    readMany: `SELECT name, version::text, encode(value, 'base64') AS value FROM ${registers}
      WHERE cluster = $1::text AND name = ANY(ARRAY(SELECT json_array_elements_text($2::text::json)))`,
    create: `WITH ${floor} INSERT INTO ${registers} SELECT $1::text, $2::text, version + 1, ${value}
      FROM floor ON CONFLICT DO NOTHING RETURNING version::text`,
    update: `UPDATE ${registers} SET version = version + 1, value = ${value}
      WHERE ${register} AND version = ${version} RETURNING version::text`,
    delete: `WITH ${floor} DELETE FROM ${registers}
      WHERE ${register} AND version = ${version} AND EXISTS (SELECT FROM floor) RETURNING name`,
  }
}

function idsOf(rows: readonly SqlRow[]): Set<unknown> {
  return new Set(rows.map(({ id }) => id))
}

/** Escapes all but printable ASCII. One name that the database cannot encode would fail its whole batch. */
function escapeName(name: string): string {
  return name.replace(/[^ -$&-~]+/g, encodeURIComponent)
}
