import { type DatabaseClient, NodosumError } from '@nodosum/kernel'
import type { NodeRegistration, NodeRegistry, RegisteredNode } from '@nodosum/kernel/internal'
import { readAsClient } from './cluster-record.ts'
import { PostgresConnection } from './postgres-connection.ts'
import type { SqlRow } from './sql-statement.ts'

type AloneRecord = Parameters<NodeRegistry['renewAlone']>[0]

interface RegistrySettings {
  /** A quoted identifier. */
  readonly schema: string
  readonly cluster: string
  readonly queryTimeoutMs: number
  prepare(connection: PostgresConnection): Promise<unknown>
}

/** The table `nodes`. No statement depends on session state or on a node's clock. */
export class PostgresRegistry implements NodeRegistry {
  readonly description: string
  readonly #settings: RegistrySettings
  readonly #table: string
  readonly #connection: PostgresConnection
  #lastRenewal: { readonly bootId: string; readonly settled: Promise<unknown> } | null = null
  #isClosed = false

  constructor(client: DatabaseClient, settings: RegistrySettings) {
    this.#settings = settings
    this.#table = `${settings.schema}.nodes`
    this.description = `the PostgreSQL table ${this.#table}`
    this.#connection = new PostgresConnection(client, settings.queryTimeoutMs)
  }

  async prepare(): Promise<void> {
    await this.#settings.prepare(this.#connection)
  }

  async renew(self: NodeRegistration): Promise<void> {
    await this.#renew(renewSql(this.#table), self)
  }

  async list(limit: number): Promise<readonly RegisteredNode[]> {
    return (await this.#run(listSql(this.#table, '$2'), [limit])).map(parseRow)
  }

  async renewAndList(self: NodeRegistration, limit: number): Promise<readonly RegisteredNode[]> {
    const text = `WITH own AS (${renewSql(this.#table)}) ${listSql(this.#table, '$8')}`
    return (await this.#renew(text, self, limit)).map(parseRow)
  }

  async renewAlone({ bootId, nodeId, notes, backdatedMs, expiryMs }: AloneRecord): Promise<void> {
    const self = { bootId, nodeId, hosts: notes, port: 0, keyIds: ['alone'], isMember: false }
    await this.#renew(renewAloneSql(this.#table), self, backdatedMs, backdatedMs + expiryMs)
  }

  async checkCluster(): Promise<void> {
    const { facts } = await readAsClient(this.#connection, this.#settings)
    if (facts?.hasOwnDiscovery !== true) return
    const message = `this client cannot find the servers of the cluster ${this.#settings.cluster}, because they have their own discovery: pass it the same option`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }

  /** Also deletes the rows of abandoned clusters, and those that a clock correction has left in the future. */
  async prune(ageMs: number): Promise<void> {
    await this.#run(
      `DELETE FROM ${this.#table} WHERE (cluster, boot_id) IN (SELECT cluster, boot_id FROM ${this.#table}
        WHERE abs(extract(epoch FROM clock_timestamp() - renewed))
          > CASE cluster WHEN $1::text THEN $2::text::float8 / 1000 ELSE 86400 END
        FOR UPDATE SKIP LOCKED)`,
      [ageMs],
    )
  }

  close(): Promise<void> {
    return this.#close('deletion', () => this.#deregister())
  }

  closeAlone(record: AloneRecord): Promise<void> {
    return this.#close('last renewal', () => this.renewAlone(record))
  }

  async #close(name: string, write: () => Promise<void>): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    const message = `PostgreSQL: no response to the ${name} of this node's row in ${this.#table}`
    let failure: Error | null = new NodosumError('ERR_NODOSUM_STORE_FAILED', message)
    const settle = (error: Error | null): void => {
      failure = error
    }
    // A renewal in flight would undo the write.
    const written = this.#lastRenewal?.settled.then(write) ?? write()
    await this.#connection.close(written.then(() => settle(null), settle))
    if (failure !== null) throw failure
  }

  #renew(text: string, self: NodeRegistration, ...more: unknown[]): Promise<readonly SqlRow[]> {
    const { bootId, nodeId, hosts, port, keyIds, isMember } = self
    const values = [bootId, nodeId, hosts.join(' '), port, keyIds.join(' '), isMember, ...more]
    const written = this.#run(text, values)
    this.#lastRenewal = { bootId, settled: Promise.allSettled([written]) }
    return written
  }

  async #deregister(): Promise<void> {
    if (this.#lastRenewal === null) return
    const { bootId } = this.#lastRenewal
    await this.#run(`DELETE FROM ${this.#table} WHERE cluster = $1::text AND boot_id = $2::text`, [
      bootId,
    ])
  }

  /** `$1` is the cluster. Values are sent as text, which all client libraries treat alike. */
  #run(text: string, values: readonly unknown[]): Promise<readonly SqlRow[]> {
    return this.#connection.run(text, [this.#settings.cluster, ...values.map(String)])
  }
}

function renewSql(table: string): string {
  return `INSERT INTO ${table} (cluster, boot_id, node_id, hosts, port, key_ids, member, client_host)
    VALUES ($1::text, $2::text, $3::text, $4::text, $5::text::int, $6::text, $7::text::boolean,
      host(inet_client_addr()))
    ON CONFLICT (cluster, boot_id) DO UPDATE SET renewed = clock_timestamp(),
      key_ids = excluded.key_ids, member = excluded.member`
}

/** It also prunes, because a database that only such nodes use has no member to do so. */
function renewAloneSql(table: string): string {
  return `WITH expired AS (DELETE FROM ${table} WHERE (cluster, boot_id) IN (SELECT cluster, boot_id FROM ${table}
      WHERE port = 0 AND boot_id <> $2::text AND extract(epoch FROM clock_timestamp() - renewed)
        > CASE cluster WHEN $1::text THEN $9::text::float8 / 1000 ELSE 86400 END
      FOR UPDATE SKIP LOCKED))
    INSERT INTO ${table} (cluster, boot_id, node_id, hosts, port, key_ids, member, renewed)
    VALUES ($1::text, $2::text, $3::text, $4::text, $5::text::int, $6::text, $7::text::boolean,
      clock_timestamp() - $8::text::float8 * interval '1 ms')
    ON CONFLICT (cluster, boot_id) DO UPDATE SET hosts = excluded.hosts, renewed = excluded.renewed`
}

function listSql(table: string, limit: string): string {
  return `SELECT boot_id, node_id, hosts, port, key_ids, member::text, client_host,
      extract(epoch FROM renewed)::text AS renewal, extract(epoch FROM clock_timestamp())::text AS clock,
      (extract(epoch FROM clock_timestamp() - renewed) * 1000)::text AS age_ms
    FROM (SELECT *, row_number() OVER (PARTITION BY member ORDER BY renewed DESC) AS rank
      FROM ${table} WHERE cluster = $1::text) ranked
    WHERE rank <= ${limit}::text::int ORDER BY registered, boot_id`
}

function parseRow(row: SqlRow): RegisteredNode {
  // The network that leads to the database is the one that all nodes are most likely to share. The client
  // address is never added: it may be that of a proxy or a NAT gateway.
  const rank = (host: string): number => (host === row.client_host ? 0 : 1)
  return {
    bootId: String(row.boot_id),
    nodeId: String(row.node_id),
    hosts: String(row.hosts)
      .split(' ')
      .sort((a, b) => rank(a) - rank(b)),
    port: Number(row.port),
    keyIds: String(row.key_ids).split(' '),
    isMember: String(row.member) === 'true',
    renewal: String(row.renewal),
    clockMs: 1_000 * Number(row.clock),
    // After the clock is set back, a dead node's row must not count as fresh until the clock catches up.
    ageMs: Math.abs(Number(row.age_ms)),
  }
}
