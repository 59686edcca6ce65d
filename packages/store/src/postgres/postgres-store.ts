import {
  type DatabaseClient,
  type DeadLetter,
  type DeadLetterFilter,
  type GroupTally,
  type HandledKey,
  type MessageStore,
  type MessageToStore,
  type NewestRows,
  NodosumError,
  type Settlement,
  type StoredJob,
  type StoredMessage,
  type StoreStats,
  type StoreTransactions,
} from '@nodosum/kernel'
import { asciiJson } from '@nodosum/kernel/internal'
import { groupOfLetters, tallyOf } from '../group-names.ts'
import { postgresHintValues } from '../list-hint.ts'
import { deadLetterOf, filterValues, jobOf, noHandoffError } from '../message-rows.ts'
import { WriteBatcher } from '../write-batcher.ts'
import { BoundTransaction } from './bound-transaction.ts'
import type { ClusterRecord } from './cluster-record.ts'
import { familySql } from './family-sql.ts'
import { LockAwareBatcher } from './lock-aware-batcher.ts'
import { PostgresAcks } from './postgres-acks.ts'
import { isBadData, type PostgresConnection, patientWaitFactor } from './postgres-connection.ts'
import { PostgresGroupRows } from './postgres-group-rows.ts'
import { jobSql } from './postgres-job-sql.ts'
import { postgresNewest } from './postgres-newest.ts'
import { deadCountedAlways, PostgresQueues, type Retry } from './postgres-queues.ts'
import { PostgresRecords } from './postgres-records.ts'
import { PostgresSharedJobs } from './postgres-shared-jobs.ts'
import { keyColumn, type SqlSettings, type StoreSql, storeSql } from './postgres-sql.ts'
import { PostgresVacuum } from './postgres-vacuum.ts'
import { RateColumn, rateValueOf } from './rate-column.ts'
import { RowBatcher } from './row-batcher.ts'
import { scheduleRunSql } from './schedule-run-sql.ts'
import type { SchemaWatch } from './schema-watch.ts'
import { checkClient, withOptionalRows } from './sql-client.ts'
import type { SqlRow } from './sql-statement.ts'

/** Maximum number of concurrent inserts per node. */
const appendsMax = 10_000

const pruneBatchSize = 1_000

/** The least time that an insert waits for a connection, also if it has queued behind a slow batch. */
const insertWaitMinMs = 1_000

export interface StoreSettings extends SqlSettings {
  readonly cluster: string
  readonly handledKeptMs: number
  readonly jobLeaseMs: number
  readonly sharedId: string
  readonly watch: SchemaWatch
  readonly isUtf8: boolean
  readonly record: ClusterRecord
}

/** One job, or the jobs of an event, which a batch never splits. */
type Item = MessageToStore | MessageToStore[]

interface Insert {
  readonly item: Item
  /** On the monotonic clock. */
  readonly sinceMs: number
}

/** The messages of one cluster in PostgreSQL. */
export class PostgresStore implements MessageStore, StoreTransactions {
  readonly queues: PostgresQueues
  readonly newest: NewestRows
  readonly records: PostgresRecords
  readonly shared: PostgresSharedJobs
  readonly transactions: StoreTransactions = this
  readonly #connection: PostgresConnection
  readonly #settings: StoreSettings
  readonly #sql: StoreSql
  readonly #groupRows: PostgresGroupRows
  readonly #acks: PostgresAcks
  readonly #inserts: WriteBatcher<Insert, number | number[]>
  readonly #retries: LockAwareBatcher<Retry, boolean>
  readonly #deaths: RowBatcher
  readonly #revivals: RowBatcher
  readonly #deadRewrites: RowBatcher
  readonly #rewrites: RowBatcher
  #stats = { pending: 0, dead: 0, bytes: 0 }
  #appending = 0
  #insertFailedMs = 0

  constructor(connection: PostgresConnection, settings: StoreSettings) {
    const { schema, cluster, jobLeaseMs, record } = settings
    this.#connection = connection
    this.#settings = settings
    this.#sql = storeSql(schema, cluster)
    this.#groupRows = new PostgresGroupRows(connection, settings)
    this.#acks = new PostgresAcks(async (values) => {
      const gone = await this.#run('delivered', values)
      await this.queues.keys.acked(gone)
      return gone
    }, connection.timeoutMs)
    const { timeoutMs } = connection
    this.#deaths = new RowBatcher(async (values) => {
      const gone = await this.#run('dead', values)
      await this.queues.keys.advance(gone)
      return gone
    }, timeoutMs)
    this.#revivals = new RowBatcher((values) => this.#run('revive', values), timeoutMs)
    this.#deadRewrites = new RowBatcher((values) => this.#run('rewriteDead', values), timeoutMs)
    const rates = new RateColumn(connection, settings)
    const queues = new PostgresQueues({
      ...settings,
      connection,
      rates,
      acks: this.#acks,
      vacuum: new PostgresVacuum(connection, schema),
      knownDead: () => this.#stats.dead,
      counted: (counts, bytes) => {
        this.#stats = { pending: 0, dead: 0, bytes }
        for (const { waiting, delayed, running, retrying, dead } of counts) {
          this.#stats.pending += waiting + delayed + running + retrying
          this.#stats.dead += dead
        }
      },
    })
    this.queues = queues
    this.newest = postgresNewest(connection, schema, cluster)
    this.#inserts = new WriteBatcher((inserts) => this.#insert(inserts), isBadData)
    this.#retries = new LockAwareBatcher((retries) => queues.retry(retries), connection.timeoutMs)
    this.#rewrites = new RowBatcher((values) => queues.rewrite(values), timeoutMs)
    const sql = rates.statements((one) => ({
      ...jobSql(one),
      ...scheduleRunSql(one),
      ...familySql(one),
    }))
    this.records = new PostgresRecords(connection, sql, schema, cluster)
    this.shared = new PostgresSharedJobs({
      id: settings.sharedId,
      leaseMs: jobLeaseMs,
      connection,
      cluster,
      queues,
      records: this.records,
      sql,
      record,
      storable: (message) => this.#storable(message),
      limited: (insert) => this.#limited(insert),
    })
  }

  get figures(): StoreStats {
    // Between two counts, a node can remove more messages than it knew of.
    const [pending, dead] = [Math.max(0, this.#stats.pending), Math.max(0, this.#stats.dead)]
    const { watch, record } = this.#settings
    const problem = this.#connection.problem ?? watch.problem ?? record.problem
    return { pending, dead, bytes: this.#stats.bytes, bytesMax: Number.MAX_SAFE_INTEGER, problem }
  }

  async append(message: MessageToStore, transaction?: DatabaseClient): Promise<number> {
    if (transaction !== undefined) checkClient('send(…, { transaction })', transaction)
    const copy = this.#storable(message)
    const position = await this.#write(copy, copy.payload.length, transaction)
    this.#stats.pending += 1
    return position as number
  }

  async appendAll(
    messages: readonly MessageToStore[],
    transaction?: DatabaseClient,
  ): Promise<number[]> {
    if (transaction !== undefined) checkClient('emit(…, { transaction })', transaction)
    const copies = messages.map((message) => this.#storable(message))
    const bytes = copies.reduce((sum, { payload }) => sum + payload.length, 0)
    const positions = await this.#write(copies, bytes, transaction)
    this.#stats.pending += copies.length
    return positions as number[]
  }

  #write(item: Item, bytes: number, transaction?: DatabaseClient): Promise<number | number[]> {
    return this.#settings.record.storing(transaction, () => {
      if (transaction instanceof BoundTransaction)
        return transaction.batch(this.#insertIn, item, bytes)
      return this.#limited(() =>
        transaction === undefined
          ? this.#inserts.add({ item, sinceMs: performance.now() }, bytes)
          : this.#insertIn([item], transaction).then(([position]) => position as number | number[]),
      )
    })
  }

  bindTransaction<Result>(client: DatabaseClient, call: (bound: DatabaseClient) => Result): Result {
    return BoundTransaction.during(this.#connection, client, call)
  }

  readonly #insertIn = (
    items: readonly Item[],
    client: DatabaseClient,
  ): Promise<(number | number[])[]> =>
    insertItems(this.queues, items, { client: withOptionalRows(client) })

  #storable(message: MessageToStore): MessageToStore {
    const copy = { ...message, payload: Buffer.from(message.payload) }
    if (!this.#settings.isUtf8 && copy.envelope.startsWith('{'))
      copy.envelope = asciiJson(copy.envelope)
    return copy
  }

  async #limited<Result>(insert: () => Promise<Result>): Promise<Result> {
    if (this.#appending >= appendsMax) {
      const message = `too many pending PostgreSQL inserts (limit: ${appendsMax})`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
    }
    this.#appending += 1
    try {
      return await insert()
    } finally {
      this.#appending -= 1
    }
  }

  async #insert(inserts: readonly Insert[]): Promise<(number | number[])[]> {
    const { timeoutMs } = this.#connection
    // The deadline is that of the caller who has waited longest.
    const { sinceMs } = inserts[0] as Insert
    const leftMs = timeoutMs - (performance.now() - sinceMs)
    const waitMs = Math.min(timeoutMs, Math.max(insertWaitMinMs, leftMs))
    const items = inserts.map(({ item }) => item)
    try {
      return await insertItems(this.queues, items, {
        waitMs,
        isAfterTimeout: sinceMs < this.#insertFailedMs,
      })
    } catch (error) {
      this.#insertFailedMs = performance.now()
      throw error
    }
  }

  due(wanted: Parameters<MessageStore['due']>[0]): Promise<readonly StoredMessage[]> {
    return this.queues.claim(wanted)
  }

  claimForHandoff(): Promise<never> {
    return Promise.reject(noHandoffError())
  }

  settle(position: number, settlement: Settlement): Promise<boolean> {
    const [settled, group] = [this.#settle(position, settlement), settlement.claim?.group]
    if (group === undefined) return settled
    return settled.finally(() => this.queues.groups.fill(group.application, group.key))
  }

  async #settle(position: number, settlement: Settlement): Promise<boolean> {
    const { claim } = settlement
    const id = claim?.id ?? null
    if (settlement.kind === 'delivered') {
      const isDeleted = await this.#acks.add(position, id, settlement.precedesClaim)
      this.#stats.pending -= Number(isDeleted)
      return isDeleted
    }
    const failures = asciiJson(JSON.stringify(settlement.failures))
    if (settlement.kind === 'postponed') {
      // Another process may have stored the job after a migration that this one has not noticed.
      if (settlement.placement?.groupLimit?.rate) await this.queues.requireRates()
      return await this.#retries.add({ position, settlement }, failures.length)
    }
    const match = [id, claim?.attempts ?? null, claim ? Math.round(claim.untilMs) : null]
    const { envelope, diedMs, reason, isDiscarded } = settlement
    const state = [claim?.isRunning, claim?.isLost ? 'lost' : null]
    const letter = [envelope, Math.round(diedMs), reason, failures, !isDiscarded]
    const bytes = failures.length + (envelope?.length ?? 0)
    if (!(await this.#deaths.change(position, [...match, ...state, ...letter], bytes))) return false
    if (!isDiscarded) this.#stats.dead += 1
    this.#stats.pending -= 1
    return true
  }

  async jobs(...[filter, page]: Parameters<PostgresQueues['list']>): Promise<readonly StoredJob[]> {
    const group =
      filter.id === undefined && filter.state !== 'dead' ? filter.hint?.group : undefined
    const rows = group === undefined ? null : await this.#groupRows.list({ ...filter, group }, page)
    return rows?.map(jobOf) ?? (await this.queues.list(filter, page))
  }

  async tallyGroup(
    ...[filter, page]: Parameters<MessageStore['tallyGroup']>
  ): Promise<readonly GroupTally[] | null> {
    const rows = await this.#groupRows.tally(filter, page)
    return rows ? tallyOf(rows) : null
  }

  async deadLetters(
    query: Parameters<MessageStore['deadLetters']>[0],
    { after, limit }: { readonly after: number; readonly limit: number },
    transaction?: DatabaseClient,
  ): Promise<readonly DeadLetter[]> {
    const group = groupOfLetters(query)
    if (group !== undefined && transaction === undefined) {
      const filter = { group, application: query.application, state: 'dead', nowMs: 0 } as const
      const found = await this.#groupRows.list(filter, { after, limit })
      if (found) return found.map(deadLetterOf)
    }
    const values = [...filterValues(query), after, limit, ...postgresHintValues(query.hint)]
    const rows = await this.#run(query.id == null ? 'list' : 'listById', values, transaction)
    return rows.map(deadLetterOf)
  }

  async payloadOf(position: number, id?: string): Promise<Uint8Array | null> {
    const [row] = await this.#run('payload', [position, id ?? null])
    return row === undefined ? null : (row.payload as Uint8Array)
  }

  async revive(
    ...[position, dueMs, expiresMs, id, queue]: Parameters<MessageStore['revive']>
  ): Promise<boolean> {
    const values = [id, Math.round(expiresMs), Math.round(dueMs), queue?.route, queue?.priority]
    if (!(await this.#revivals.change(position, values))) return false
    this.#stats.pending += 1
    this.#stats.dead -= 1
    return true
  }

  async rewrite(job: Parameters<MessageStore['rewrite']>[0]): Promise<boolean> {
    const { position, id, envelope, priority, groupLimit } = job
    const values = [
      id,
      envelope,
      priority,
      groupLimit?.key,
      groupLimit?.max,
      rateValueOf(groupLimit),
    ]
    const rewrites = job.isDead ? this.#deadRewrites : this.#rewrites
    return await rewrites.change(position, values, envelope.length)
  }

  async purge(query: DeadLetterFilter): Promise<number> {
    const [row] = await this.#run(query.id == null ? 'purge' : 'purgeById', filterValues(query))
    const count = Number(row?.count)
    this.#stats.dead -= count
    return count
  }

  async remove(positions: readonly number[], ids: readonly string[] = []): Promise<number> {
    const { length } = await this.#run('remove', [JSON.stringify(positions), JSON.stringify(ids)])
    this.#stats.dead -= length
    return length
  }

  async trimDeadLetters(keep: number, limit: number): Promise<number> {
    const { length } = await this.#run('trim', [keep, limit])
    this.#stats.dead -= length
    return length
  }

  async firstTime(transaction: DatabaseClient, application: string, id: string): Promise<boolean> {
    checkClient('context.firstTime(transaction)', transaction)
    const values = [application, id, Date.now()]
    return (await this.#run('firstTime', values, transaction)).length > 0
  }

  async fingerprintOf(
    application: string,
    key: string,
    sinceMs: number,
    transaction?: DatabaseClient,
  ): Promise<string | null> {
    const values = [application, keyColumn(key), Math.round(sinceMs)]
    const [row] = await this.#run('fingerprint', values, transaction)
    return row === undefined ? null : (row.fingerprint as string)
  }

  async recordKey(
    { application, key, fingerprint }: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
    transaction?: DatabaseClient,
  ): Promise<string | null> {
    if (transaction !== undefined) checkClient('context.firstTime(transaction)', transaction)
    const [nowMs, sinceMs] = [Math.round(times.nowMs), Math.round(times.sinceMs)]
    const values = [application, keyColumn(key), fingerprint, nowMs, sinceMs]
    const rows = await this.#run('recordKey', values, transaction)
    if (rows.length > 0) return null
    // The conflicting row comes from a committed transaction or from this one.
    return await this.fingerprintOf(application, key, sinceMs, transaction)
  }

  /** The caller's rollback does that. */
  async undoMockedRecord(): Promise<void> {}

  countTables(): void {}

  async backUp(): Promise<void> {
    const message = 'cannot back up a PostgreSQL store: use a database backup, such as pg_dump'
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
  }

  /** Does not close the client, which the caller owns. */
  async close(): Promise<void> {
    this.queues.groups.close()
    const acked = this.#acks
      .flush()
      .then(() => this.queues.keys.recheck())
      .then(() => this.queues.groups.flushed)
    const changes = [this.#deaths, this.#revivals, this.#deadRewrites, this.#rewrites]
    const flushed = [this.#inserts, this.#retries, ...changes].map((batcher) => batcher.flushed)
    await this.#connection.close(Promise.all([acked, ...flushed]))
  }

  #run(
    name: keyof StoreSql,
    values: readonly unknown[],
    client?: DatabaseClient,
  ): Promise<readonly SqlRow[]> {
    const endsLease = name === 'delivered' || name === 'dead'
    const waitMs = endsLease ? patientWaitFactor * this.#connection.timeoutMs : undefined
    // The records of `firstTime` belong with the handler's writes, wherever those are.
    const isInAnyDatabase = name === 'firstTime' || name === 'recordKey' || name === 'fingerprint'
    const options = { client, waitMs, isPrepared: endsLease, isInAnyDatabase }
    return this.#connection.run(this.#sql[name], values, options)
  }

  /** Goes by `handledKeptMs`, because the records of transactions outlast the window of idempotency keys. */
  async forgetKeys(): Promise<void> {
    const beforeMs = Date.now() - this.#settings.handledKeptMs
    const statements = [
      ['forget', [beforeMs, pruneBatchSize, Date.now()]],
      ['forgetKeys', [beforeMs, pruneBatchSize]],
    ] as const
    for (const [name, values] of statements) {
      let batch: readonly SqlRow[]
      do batch = await this.#run(name, values)
      while (batch.length === pruneBatchSize)
    }
  }

  /** A start must not wait for a scan of all dead letters. The node counts the rest in the background. */
  async count(): Promise<void> {
    const [row = {}] = await this.#run('count', [deadCountedAlways])
    const { pending, dead, bytes } = row
    this.#stats = { pending: Number(pending), dead: Number(dead), bytes: Number(bytes) }
  }
}

/** Inserts with one statement. Resolves with the position of each job, and the positions of each event. */
function insertItems(
  queues: PostgresQueues,
  items: readonly Item[],
  options: Parameters<PostgresQueues['insert']>[1],
): Promise<(number | number[])[]> {
  if (!items.some(Array.isArray)) return queues.insert(items as readonly MessageToStore[], options)
  return queues.insert(items.flat(), options).then((positions) => {
    let next = 0
    const take = (): number => positions[next++] as number
    return items.map((item) => (Array.isArray(item) ? item.map(take) : take()))
  })
}
