/**
 * Servers record their cluster, and whether it encrypts its jobs. A client therefore does nothing under a mistyped
 * name, and stores no job in plaintext for lack of the keys. The record outlives the servers, which may be scaled to zero.
 */

import { type DatabaseClient, type Logger, NodosumError } from '@nodosum/kernel'
import { listNames } from '@nodosum/kernel/internal'
import type { PostgresConnection } from './postgres-connection.ts'
import { sqlStateOf } from './postgres-errors.ts'

/** How long a client that is not refused relies on a reading that a starting server can change. */
const recheckMs = 60_000

const readOnlyState = '25006'
const noPrivilegeState = '42501'

/** What the database says about one cluster. */
interface Reading {
  /** False if the table `known_clusters` is missing. */
  readonly hasTable: boolean
  readonly mayReadNodes: boolean
  /** The names in that table. */
  readonly recorded: readonly string[]
  readonly isEncrypted: boolean
  /** Also true if only the table of nodes has the name, as for the servers of an earlier release. */
  readonly isKnown: boolean
}

/** Storing a payload also needs the keys. */
type Use = 'payload' | 'any'

interface Scope {
  /** A quoted identifier. */
  readonly schema: string
  readonly cluster: string
  readonly hasKeys: boolean
}

/** It asks the catalogue first, because a failed statement would abort a caller's transaction. */
async function read(
  connection: PostgresConnection,
  { schema, cluster }: Omit<Scope, 'hasKeys'>,
  client?: DatabaseClient,
): Promise<Reading> {
  const readable = await connection.run(
    `SELECT attname::text AS name FROM pg_attribute WHERE has_table_privilege(attrelid, 'SELECT')
      AND (attrelid, attname) IN ((to_regclass($1::text || '.known_clusters'), 'known_cluster'),
        (to_regclass($1::text || '.nodes'), 'boot_id'))`,
    [schema],
    { client },
  )
  const has = (column: string): boolean => readable.some(({ name }) => name === column)
  const [hasTable, mayReadNodes] = [has('known_cluster'), has('boot_id')]
  const isListed = mayReadNodes && `EXISTS (SELECT FROM ${schema}.nodes WHERE cluster = $1::text)`
  const text = `SELECT known_cluster AS name, (is_encrypted AND known_cluster = $1::text)::text AS encrypted,
      (known_cluster = $1::text OR ${isListed})::text AS known
    FROM ${schema}.known_clusters ORDER BY known_cluster`
  const rows = hasTable ? await connection.run(text, [cluster], { client }) : []
  return {
    hasTable,
    mayReadNodes,
    recorded: rows.map(({ name }) => String(name)),
    isEncrypted: rows.some(({ encrypted }) => String(encrypted) === 'true'),
    isKnown: rows.some(({ known }) => String(known) === 'true'),
  }
}

/** Before the first server has started, any name may be right. */
function nameRefusal(cluster: string, { recorded, isKnown }: Reading): string | null {
  if (isKnown || recorded.length === 0) return null
  return `no server of the cluster ${cluster} has used this database, which knows only ${listNames(recorded)}: correct the option cluster, or start a server of ${cluster} first`
}

/** Resolves with false if no server of any cluster has started yet. @throws `CONFIG_INVALID` */
export async function checkClusterName(
  connection: PostgresConnection,
  scope: Omit<Scope, 'hasKeys'>,
): Promise<boolean> {
  const reading = await read(connection, scope)
  const refusal = nameRefusal(scope.cluster, reading)
  if (refusal !== null) throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', refusal)
  return reading.isKnown
}

/** The server that has started last decides on encryption, so that a rolling deploy can turn it on and off. */
export async function recordCluster(
  connection: PostgresConnection,
  scope: Scope,
  logger?: Logger,
): Promise<void> {
  const { schema, cluster, hasKeys } = scope
  const { hasTable, mayReadNodes, recorded, isEncrypted } = await read(connection, scope)
  if (!hasTable || (recorded.includes(cluster) && isEncrypted === hasKeys)) return
  // Servers of an earlier release record nothing, and a client that may only insert jobs cannot see their rows.
  const others = `UNION SELECT cluster, false FROM ${schema}.nodes WHERE cluster <> $1::text`
  const text = `INSERT INTO ${schema}.known_clusters
    SELECT $1::text COLLATE "C", $2::text::boolean ${mayReadNodes ? others : ''} ORDER BY 1
    ON CONFLICT (known_cluster) DO UPDATE SET is_encrypted = excluded.is_encrypted
    WHERE excluded.known_cluster = $1::text`
  await connection.run(text, [cluster, String(hasKeys)]).catch((error: unknown) => {
    const state = sqlStateOf(error)
    // A read-only database must still open. Only a change of encryption is worth failing for a missing grant.
    if (state !== readOnlyState && (state !== noPrivilegeState || isEncrypted !== hasKeys))
      throw error
  })
  if (isEncrypted && !hasKeys)
    logger?.warn(
      { event: 'store.encryption_off' },
      `the cluster ${cluster} has encrypted its jobs so far, but this node has no payloadKeys, so it stores plaintext`,
    )
}

/** Lets clients use the jobs that move to a cluster before its first server has started. */
export async function recordMove(
  connection: PostgresConnection,
  schema: string,
  cluster: string,
  target: string,
): Promise<void> {
  if (!(await read(connection, { schema, cluster })).recorded.includes(cluster)) return
  const text = `INSERT INTO ${schema}.known_clusters
    SELECT $2::text, is_encrypted FROM ${schema}.known_clusters WHERE known_cluster = $1::text ON CONFLICT DO NOTHING`
  await connection.run(text, [cluster, target]).catch((error: unknown) => {
    // The jobs must move anyway. The first server then records the name.
    if (sqlStateOf(error) !== noPrivilegeState) throw error
  })
}

/** Decides whether a client may use the store. */
export class ClientCheck {
  readonly #connection: PostgresConnection
  readonly #scope: Scope
  /** By transaction, so that a burst of refused calls shares one reading. The pool's key is this object. */
  readonly #rereads = new Map<object, Promise<void>>()
  #refusals: Record<Use, string | null> = { payload: null, any: null }
  #nextReadMs = 0

  private constructor(connection: PostgresConnection, scope: Scope) {
    this.#connection = connection
    this.#scope = scope
  }

  /** @param reader makes the first reading */
  static async open(
    connection: PostgresConnection,
    reader: PostgresConnection,
    scope: Scope,
  ): Promise<ClientCheck> {
    const check = new ClientCheck(connection, scope)
    check.#judge(await read(reader, scope))
    return check
  }

  /**
   * Returns null if the client may go on at once, so that its statement reaches a transaction before the caller's COMMIT.
   * Otherwise it asks the database again, because a server may have started since the last refusal.
   *
   * @throws `CONFIG_INVALID`, by rejecting
   */
  admit(transaction?: DatabaseClient, use: Use = 'payload'): Promise<void> | null {
    if (this.#refusals[use] !== null) return this.#confirmRefusal(use, transaction)
    if (performance.now() >= this.#nextReadMs) {
      this.#nextReadMs = performance.now() + recheckMs
      this.#reread().catch(() => undefined)
    }
    return null
  }

  async #confirmRefusal(use: Use, transaction?: DatabaseClient): Promise<void> {
    await this.#reread(transaction).catch((error: unknown) => {
      if (transaction === undefined) throw error
      // Only the pool can serve a wrapper that returns no rows.
      this.#reread().catch(() => undefined)
    })
    const refusal = this.#refusals[use]
    if (refusal !== null) throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', refusal)
  }

  #reread(transaction?: DatabaseClient): Promise<void> {
    return this.#rereads.getOrInsertComputed(transaction ?? this, (key) =>
      this.#connection
        .ungated((connection) => read(connection, this.#scope, transaction))
        // A wrapper may answer every statement with an empty list, which must not lift a refusal.
        .then((found) => (transaction && !found.hasTable ? this.#reread() : this.#judge(found)))
        .finally(() => this.#rereads.delete(key)),
    )
  }

  #judge(reading: Reading): void {
    const { isKnown, isEncrypted } = reading
    const { cluster, hasKeys } = this.#scope
    this.#nextReadMs = isKnown && hasKeys ? Number.POSITIVE_INFINITY : performance.now() + recheckMs
    const any = nameRefusal(cluster, reading)
    const payload =
      isEncrypted && !hasKeys
        ? `the servers of the cluster ${cluster} encrypt their jobs, but this client has no payloadKeys: pass it the same payloadKeys`
        : any
    this.#refusals = { payload, any }
  }
}
