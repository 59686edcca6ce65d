/**
 * Servers record their cluster's name, whether it encrypts its jobs, whether they have their own `discovery`, and their
 * subscribers. Each process is compared with that record when it opens the store. It outlives the servers, which may be
 * scaled to zero.
 */

import { type DatabaseClient, NodosumError } from '@nodosum/kernel'
import { listNames } from '@nodosum/kernel/internal'
import type { PostgresConnection } from './postgres-connection.ts'
import { readOnlyState, rethrowIdempotent, sqlStateOf } from './postgres-errors.ts'

const noPrivilegeState = '42501'
/** That of the error which `keylessClusterSql` raises. */
const undefinedObjectState = '42704'
/** An earlier statement has aborted the transaction. */
const abortedState = '25P02'

/** How long a client relies on its reading of the subscribers. */
const subscribersFreshMs = 60_000

interface Facts {
  readonly hasOwnDiscovery?: boolean
  readonly subscribers?: string
}

interface Scope {
  /** A quoted identifier. */
  readonly schema: string
  readonly cluster: string
}

/** A tool may inspect any cluster, and records nothing. */
export type Role = 'server' | 'development server' | 'client' | 'tool'

interface Process extends Scope {
  readonly hasKeys: boolean
  readonly role: Role
  /** Undefined for a server that looks for no other. */
  readonly hasOwnDiscovery: boolean | undefined
}

interface Reading {
  readonly names: readonly string[]
  readonly isKnown: boolean
  readonly isEncrypted: boolean
  /** Null until migration 13 has added their column. */
  readonly facts: Facts | null
  /** On the wall clock, because the monotonic one may stand still while a platform freezes the process. */
  readonly atMs: number
}

async function read(
  connection: PostgresConnection,
  { schema, cluster }: Scope,
  client?: DatabaseClient,
): Promise<Reading> {
  // The whole row, because the column `facts` may be missing. The prefix keeps a client from parsing it.
  const rows = await connection.run(
    `SELECT 'r' || to_jsonb(known)::text AS record FROM ${schema}.known_clusters AS known ORDER BY known_cluster`,
    [],
    { client },
  )
  const all = rows.map(({ record }) => JSON.parse(String(record).slice(1)))
  const own = all.find(({ known_cluster: name }) => name === cluster)
  return {
    names: all.map(({ known_cluster: name }) => name),
    isKnown: own !== undefined,
    isEncrypted: own?.is_encrypted === true,
    facts: own?.facts ?? null,
    atMs: Date.now(),
  }
}

/**
 * The parameter `$1` for a client without keys. It fails its statement if the cluster has begun to encrypt. No earlier
 * reading could show that, and a call cannot wait for one before its caller's COMMIT.
 */
export function keylessClusterSql(schema: string): string {
  return `coalesce((SELECT current_setting(known_cluster || ' requires payloadKeys') FROM ${schema}.known_clusters
      WHERE known_cluster = $1::text AND is_encrypted), $1::text)`
}

/** Before the first server has started, any name may be right. */
function checkName({ cluster }: Scope, { names, isKnown }: Reading): void {
  if (isKnown || names.length === 0) return
  const message = `no server of the cluster ${cluster} has used this database, which knows only ${listNames(names)}: correct the option cluster, or start a server of ${cluster} first`
  throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, {
    details: { knownClusters: names },
  })
}

function missingKeysError({ schema, cluster }: Scope): NodosumError {
  const message = `the cluster ${cluster} encrypts its jobs, but this process has no payloadKeys: pass it the same payloadKeys, or turn encryption off with UPDATE ${schema}.known_clusters SET is_encrypted = false WHERE known_cluster = '${cluster}'`
  const details = {
    title: 'This node stores jobs in plaintext',
    remedy: 'Restart it with payloadKeys.',
  }
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { details })
}

/** Reads the record for a client. @throws `CONFIG_INVALID` if only other clusters have used the database */
export async function readAsClient(connection: PostgresConnection, scope: Scope): Promise<Reading> {
  const reading = await read(connection, scope)
  checkName(scope, reading)
  return reading
}

/** Lets clients use the jobs that move to a cluster before its first server has started. */
export async function recordMove(
  connection: PostgresConnection,
  schema: string,
  cluster: string,
  target: string,
): Promise<void> {
  const text = `INSERT INTO ${schema}.known_clusters (known_cluster, is_encrypted)
    SELECT $2::text, is_encrypted FROM ${schema}.known_clusters WHERE known_cluster = $1::text ON CONFLICT DO NOTHING`
  await connection.run(text, [cluster, target]).catch((error: unknown) => {
    // The jobs must move anyway. The first server then records the name.
    if (sqlStateOf(error) !== noPrivilegeState) throw error
  })
}

/** The record of one cluster, as an open store knows it. */
export class ClusterRecord {
  readonly #connection: PostgresConnection
  readonly #process: Process
  readonly #isServer: boolean
  /** By transaction, so that a burst of refused calls shares one reading. The pool's key is this object. */
  readonly #rereads = new Map<object, Promise<NodosumError | null>>()
  #reading: Reading
  /** A server turns encryption on only once. Otherwise no rolling deploy could turn it off. */
  #turnsEncryptionOn: boolean
  /** The list that this server keeps in the record. */
  #ownSubscribers: string | null = null

  private constructor(connection: PostgresConnection, process: Process, reading: Reading) {
    this.#connection = connection
    this.#process = process
    this.#reading = reading
    this.#isServer = process.role.endsWith('server')
    this.#turnsEncryptionOn = process.hasKeys && process.role === 'server'
  }

  /**
   * @param reader makes the first reading
   * @throws `CONFIG_INVALID` for a client with an unknown name, and for a server that lacks the cluster's keys
   */
  static async open(
    connection: PostgresConnection,
    reader: PostgresConnection,
    process: Process,
  ): Promise<ClusterRecord> {
    const reading = await (process.role === 'client' ? readAsClient : read)(reader, process)
    const record = new ClusterRecord(connection, process, reading)
    const { problem } = record
    if (problem !== null) throw problem
    await record.#write().catch((error: unknown) => {
      // A read-only database must still open. `refresh` writes the record later.
      if (sqlStateOf(error) !== readOnlyState) throw error
    })
    return record
  }

  /** Set on a server without keys once its cluster encrypts. It keeps working, so that a rolling deploy can replace it. */
  get problem(): NodosumError | null {
    return this.#isServer && this.#lacksKeys ? missingKeysError(this.#process) : null
  }

  /** The parameter `$1`, for a statement that stores a payload. */
  get clusterSql(): string {
    const { schema, hasKeys } = this.#process
    return hasKeys || this.#isServer ? '$1::text' : keylessClusterSql(schema)
  }

  /**
   * Runs a write that stores a payload, at once unless the last reading forbids it.
   *
   * @throws `CONFIG_INVALID`, by rejecting
   */
  storing<Result>(
    transaction: DatabaseClient | undefined,
    write: () => Promise<Result>,
  ): Promise<Result> {
    if (this.#isServer) return write()
    const { isKnown, names } = this.#reading
    const isUnverified = !isKnown && this.#process.role === 'client'
    if (this.#lacksKeys || (isUnverified && (names.length > 0 || transaction === undefined)))
      return this.#reread(transaction).then(() => {
        if (isUnverified) checkName(this.#process, this.#reading)
        if (this.#lacksKeys) throw missingKeysError(this.#process)
        return this.#run(write)
      })
    // No server of any cluster had started at the last reading, and a caller's COMMIT may not wait for the next.
    if (isUnverified) void this.#reread()
    return this.#run(write)
  }

  /** Keeps a server's record true after a truncation, a late migration, or the start of a process with other options. */
  async refresh(): Promise<void> {
    if (!this.#isServer) return
    this.#reading = await read(this.#connection, this.#process)
    await this.#write()
  }

  /** Implements `SharedJobs.recordSubscribers`. */
  async recordSubscribers(list: string | null): Promise<void> {
    if (this.#process.role !== 'server') return
    this.#ownSubscribers = list
    if (list !== null) await this.refresh()
  }

  get subscribers(): string | null {
    return this.#reading.facts?.subscribers ?? null
  }

  /** Implements `SharedJobs.refreshSubscribers`. */
  refreshSubscribers(transaction?: DatabaseClient): Promise<void> | null {
    if (Math.abs(Date.now() - this.#reading.atMs) < subscribersFreshMs) return null
    return this.#reread(transaction).then((error) => {
      if (error === null) return
      if (transaction === undefined) rethrowIdempotent(error)
      // Otherwise the caller's COMMIT would silently roll back.
      if ((sqlStateOf(error) ?? abortedState) !== abortedState) throw error
    })
  }

  get #lacksKeys(): boolean {
    return this.#reading.isEncrypted && !this.#process.hasKeys
  }

  #run<Result>(write: () => Promise<Result>): Promise<Result> {
    return write().catch((error: unknown) => {
      if (this.#process.hasKeys || sqlStateOf(error) !== undefinedObjectState) throw error
      this.#reading = { ...this.#reading, isKnown: true, isEncrypted: true }
      throw missingKeysError(this.#process)
    })
  }

  /** Resolves with its error, if any. Only the pool can serve a wrapper that returns no rows, or an ended transaction. */
  #reread(transaction?: DatabaseClient): Promise<NodosumError | null> {
    return this.#rereads.getOrInsertComputed(transaction ?? this, (key) =>
      read(this.#connection, this.#process, transaction)
        .then((reading) => {
          this.#reading = reading
          return null
        })
        .catch((error: NodosumError) => {
          if (transaction !== undefined) void this.#reread()
          return error
        })
        .finally(() => this.#rereads.delete(key)),
    )
  }

  /** A development server only adds a missing name, so that a laptop cannot change the record of production. */
  async #write(): Promise<void> {
    if (!this.#isServer) return
    const { schema, cluster, hasKeys } = this.#process
    if (!this.#reading.isKnown || (this.#turnsEncryptionOn && !this.#reading.isEncrypted)) {
      // The servers of other clusters may have started before this table existed.
      await this.#connection.run(
        `INSERT INTO ${schema}.known_clusters (known_cluster, is_encrypted) SELECT $1::text COLLATE "C", $2::text::boolean
          UNION SELECT cluster, false FROM ${schema}.nodes WHERE cluster <> $1::text ORDER BY 1
        ON CONFLICT (known_cluster) DO UPDATE SET is_encrypted = true WHERE excluded.is_encrypted`,
        [cluster, String(hasKeys)],
      )
      this.#reading = await read(this.#connection, this.#process)
    }
    this.#turnsEncryptionOn = false
    await this.#writeFacts()
  }

  async #writeFacts(): Promise<void> {
    const { facts } = this.#reading
    if (facts === null) return
    const { schema, cluster, hasOwnDiscovery } = this.#process
    const subscribers = this.#ownSubscribers
    const changed: Facts = {
      ...(hasOwnDiscovery === !facts.hasOwnDiscovery && { hasOwnDiscovery }),
      ...(subscribers !== null && subscribers !== facts.subscribers && { subscribers }),
    }
    if (Object.keys(changed).length === 0) return
    await this.#connection.run(
      `UPDATE ${schema}.known_clusters SET facts = facts || $2::text::jsonb WHERE known_cluster = $1::text`,
      [cluster, JSON.stringify(changed)],
    )
    this.#reading = { ...this.#reading, facts: { ...facts, ...changed } }
  }
}
