import type { DatabaseClient, JobRecord, JobRecords } from '@nodosum/kernel'
import { recordOf } from '../message-rows.ts'
import { recordRows, withAttached } from '../record-rows.ts'
import { WriteBatcher } from '../write-batcher.ts'
import { LockAwareBatcher } from './lock-aware-batcher.ts'
import { type PostgresConnection, patientWaitFactor } from './postgres-connection.ts'
import type { JobSql } from './postgres-job-sql.ts'
import { PostgresKeptLists } from './postgres-kept-lists.ts'
import { withOptionalRows } from './sql-client.ts'

const pruneBatchSize = 5_000

type Write = 'keep' | 'overwrite' | 'fill'

/** The table `job_records`. Calls outside a transaction are batched. */
export class PostgresRecords implements JobRecords {
  readonly cluster: string
  readonly lists: PostgresKeptLists
  readonly #connection: PostgresConnection
  readonly #sql: JobSql
  readonly #reads = new WriteBatcher((ids: readonly string[]) => this.#read(ids))
  readonly #writes: Readonly<Record<Write, LockAwareBatcher<JobRecord, string>>>

  constructor(connection: PostgresConnection, sql: JobSql, schema: string, cluster: string) {
    this.lists = new PostgresKeptLists(connection, schema, cluster)
    this.#connection = connection
    this.#sql = sql
    this.cluster = cluster
    const batcher = (statement: Write): LockAwareBatcher<JobRecord, string> =>
      new LockAwareBatcher((all) => this.#write(all, statement), connection.timeoutMs)
    this.#writes = { keep: batcher('keep'), overwrite: batcher('overwrite'), fill: batcher('fill') }
  }

  async readAll(id: string, nowMs: number): Promise<JobRecord[]> {
    return (await this.#connection.run(this.#sql.readAll, [id, nowMs])).map(recordOf)
  }

  /** For a unique key, this reads the record that names its latest job. */
  async read(id: string, transaction?: DatabaseClient): Promise<readonly JobRecord[]> {
    if (transaction === undefined) return await this.#reads.add(id)
    return (await this.#read([id], transaction)).flat()
  }

  async write(record: JobRecord, overwrites: boolean, transaction?: DatabaseClient): Promise<void> {
    const statement = overwrites ? 'overwrite' : 'keep'
    const bytes = withAttached(record).reduce((sum, { value }) => sum + value.length, 0)
    if (transaction === undefined) await this.#writes[statement].add(record, bytes)
    else await this.#write([record], statement, withOptionalRows(transaction))
  }

  /** Writes a record that is missing or empty. Resolves with the value that stays. */
  async fill(record: JobRecord, transaction?: DatabaseClient): Promise<string> {
    if (transaction === undefined) return await this.#writes.fill.add(record, record.value.length)
    return (await this.#write([record], 'fill', transaction))[0] as string
  }

  async prune(nowMs: number): Promise<void> {
    for (;;) {
      const [row] = await this.#connection.run(this.#sql.prune, [nowMs, pruneBatchSize])
      if (Number(row?.count) !== pruneBatchSize) return
    }
  }

  async #read(ids: readonly string[], client?: DatabaseClient): Promise<JobRecord[][]> {
    const values = [JSON.stringify(ids), `latest ${this.cluster}`]
    const rows = await this.#connection.run(this.#sql.read, values, { client })
    const found = Map.groupBy(rows.map(recordOf), ({ id }) => id)
    return ids.map((id) => found.get(id) ?? [])
  }

  async #write(
    records: readonly JobRecord[],
    statement: Write,
    client?: DatabaseClient,
  ): Promise<string[]> {
    // One statement cannot update a row twice.
    const last = new Map(records.map((record) => [`${record.id} ${record.name}`, record]))
    const rows = recordRows([...last.values()], this.lists.scope)
    const waitMs = patientWaitFactor * this.#connection.timeoutMs
    const text = this.#sql[statement]
    const mayWait = Number(client !== undefined)
    const stored = await this.#connection.run(text, [rows, mayWait], {
      client,
      waitMs,
      isPrepared: true,
    })
    if (statement !== 'fill') return []
    const values = new Map(
      stored.map(recordOf).map(({ id, name, value }) => [`${id} ${name}`, value]),
    )
    return records.map(({ id, name }) => values.get(`${id} ${name}`) as string)
  }
}
