import { setTimeout as sleep } from 'node:timers/promises'
import type {
  DatabaseClient,
  JobRecord,
  JobSnapshot,
  MessageToStore,
  RunEnd,
  ScheduleRow,
  ScheduleTick,
  SharedJobs,
  StoredJob,
  StoredRun,
  UniqueKey,
} from '@nodosum/kernel'
import { deadLetterOf, jobOf, recordOf } from '../message-rows.ts'
import { recordRows } from '../record-rows.ts'
import { WriteBatcher } from '../write-batcher.ts'
import { BoundTransaction } from './bound-transaction.ts'
import { insertValues } from './insert-values.ts'
import { LockAwareBatcher } from './lock-aware-batcher.ts'
import { type FamilyDependencies, PostgresFamilies } from './postgres-families.ts'
import type { JobSql } from './postgres-job-sql.ts'
import type { PostgresQueues } from './postgres-queues.ts'
import type { PostgresRecords } from './postgres-records.ts'
import { checkClient } from './sql-client.ts'
import type { SqlRow } from './sql-statement.ts'

/**
 * A node that loses the race for a schedule may still lock its row until its statement commits. The winner would
 * skip the row and fire it only after its claim, so it tries again after these pauses.
 */
const firePausesMs = [10, 40, 160]

const stepsPage = { rows: 1_000, bytes: 1_048_576 }

type Step = Omit<JobRecord, 'value'>
type KnownStep = Awaited<ReturnType<SharedJobs['resumeStep']>>
type Appended = Awaited<ReturnType<SharedJobs['appendUnique']>>

interface Insert extends UniqueKey {
  readonly message: MessageToStore
}

interface Lookup {
  readonly id: string
  readonly nowMs: number
}

export interface SharedJobsDependencies
  extends Pick<SharedJobs, 'id' | 'leaseMs'>,
    FamilyDependencies {
  readonly sql: JobSql
  readonly cluster: string
  readonly records: PostgresRecords
}

export class PostgresSharedJobs implements SharedJobs {
  readonly id: string
  readonly leaseMs: number
  readonly queues: PostgresQueues
  readonly families: PostgresFamilies
  readonly #store: SharedJobsDependencies
  readonly #lookups = new WriteBatcher((all: readonly Lookup[]) => this.#find(all))
  readonly #snapshots = new WriteBatcher((all: readonly Lookup[]) => this.#snapshot(all))
  readonly #ends = new WriteBatcher((all: readonly RunEnd[]) => this.#endRuns(all))
  readonly #inserts: LockAwareBatcher<Insert, Appended>
  readonly #begins: LockAwareBatcher<Step, KnownStep>
  #isWaiting = false
  readonly #insertIn = (all: readonly Insert[], client: DatabaseClient): Promise<Appended[]> =>
    this.#insert(all, true, client)
  /** The last pending insert of each key, so that calls take effect in their order. */
  readonly #lastInserts = new Map<string, Promise<unknown>>()

  constructor(store: SharedJobsDependencies) {
    this.id = store.id
    this.leaseMs = store.leaseMs
    this.queues = store.queues
    this.families = new PostgresFamilies(store)
    this.#store = store
    const { timeoutMs } = store.connection
    this.#begins = new LockAwareBatcher((steps) => this.#beginSteps(steps), timeoutMs)
    this.#inserts = new LockAwareBatcher((all) => this.#insert(all, false), timeoutMs)
  }

  appendUnique(
    message: MessageToStore,
    unique: UniqueKey,
    transaction?: DatabaseClient,
  ): Promise<Appended> {
    const insert = { ...unique, message: this.#store.storable(message) }
    return this.#store.record.storing(transaction, () => this.#appendUnique(insert, transaction))
  }

  #appendUnique(insert: Insert, transaction?: DatabaseClient): Promise<Appended> {
    const { key, message } = insert
    if (transaction instanceof BoundTransaction)
      return transaction.batch(this.#insertIn, insert, message.payload.length, key)
    const alone = async (): Promise<Appended> =>
      (await this.#insert([insert], true, transaction))[0] as Appended
    const batched = (): Promise<Appended> =>
      this.#inserts.add(insert, message.payload.length, () => this.#waitInLine(insert))
    return this.#store.limited(async () => {
      if (transaction !== undefined) return await alone()
      const own = this.#lastInserts.get(key)?.then(batched, batched) ?? batched()
      this.#lastInserts.set(key, own)
      try {
        return await own
      } finally {
        if (this.#lastInserts.get(key) === own) this.#lastInserts.delete(key)
      }
    })
  }

  async latestOf(key: string, transaction?: DatabaseClient): Promise<string | null> {
    return (await this.#store.records.read(key, transaction))[0]?.value ?? null
  }

  async snapshot(id: string, nowMs: number, transaction?: DatabaseClient): Promise<JobSnapshot> {
    if (transaction === undefined) return await this.#snapshots.add({ id, nowMs })
    return (await this.#snapshot([{ id, nowMs }], transaction))[0] as JobSnapshot
  }

  async ended(ids: readonly string[]): Promise<string[]> {
    const rows = await this.#run('ended', [this.#store.cluster, JSON.stringify(ids)])
    return rows.map(({ wanted }) => wanted as string)
  }

  async find(id: string, nowMs: number, transaction?: DatabaseClient): Promise<StoredJob[]> {
    if (transaction === undefined) return await this.#lookups.add({ id, nowMs })
    return (await this.#find([{ id, nowMs }], transaction)).flat()
  }

  async withPayloads(ids: readonly string[], transaction?: DatabaseClient): Promise<StoredJob[]> {
    const values = [this.#store.cluster, JSON.stringify(ids)]
    return (await this.#run('withPayloads', values, transaction)).map(jobOf)
  }

  async change(
    ...[ids, dueMs, transaction, { records = [], runs = [], stops = false } = {}]: Parameters<
      SharedJobs['change']
    >
  ): Promise<string[]> {
    if (transaction !== undefined) checkClient('the option transaction', transaction)
    const { queues, sql } = this.#store
    const kept = recordRows(records, this.#store.records.lists.scope)
    const rows = await (dueMs === null
      ? queues.remove(
          sql.cancel,
          [JSON.stringify(ids), kept, Number(stops), JSON.stringify(runs)],
          transaction,
        )
      : queues.move(sql.reschedule, [JSON.stringify(ids), dueMs], transaction))
    return rows.map(({ id }) => id as string)
  }

  async giveWay(id: string, attempts: number, nowMs: number): Promise<boolean> {
    return (await this.#store.queues.giveWay({ [id]: attempts }, nowMs)).length > 0
  }

  watchReplaced(listener: PostgresQueues['onReplaced']): void {
    this.#store.queues.onReplaced = listener
  }

  async beginStep(...step: Parameters<SharedJobs['beginStep']>): Promise<string | null> {
    return (await this.resumeStep(...step))?.value ?? null
  }

  async resumeStep(step: Step, transaction?: DatabaseClient): Promise<KnownStep> {
    if (transaction === undefined) return await this.#begins.add(step)
    const [row] = await this.#run('beginStep', [step.id, step.name, step.expiresMs], transaction)
    return knownStepOf(row)
  }

  async finishedSteps(id: string, offset: number): ReturnType<SharedJobs['finishedSteps']> {
    const rows = await this.#run('finishedSteps', [id, offset, stepsPage.rows, stepsPage.bytes])
    const end = offset + rows.length
    return { steps: rows.map(recordOf), next: end < Number(rows[0]?.total ?? 0) ? end : null }
  }

  finishStep(step: JobRecord, transaction?: DatabaseClient): Promise<string> {
    return this.#store.records.fill(step, transaction)
  }

  async begunSteps(id: string, transaction?: DatabaseClient): Promise<string[]> {
    return (await this.#run('begunSteps', [id], transaction)).map(({ name }) => name as string)
  }

  async steps(id: string, limit: number): Promise<JobRecord[]> {
    return (await this.#run('steps', [id, limit])).map(recordOf).reverse()
  }

  async pauses(): Promise<string[]> {
    const rows = await this.#run('pauses', [`paused ${this.#store.cluster}`])
    return rows.map(({ name }) => name as string)
  }

  async setPaused(name: string, isPaused: boolean): Promise<void> {
    const id = `paused ${this.#store.cluster}`
    const record = { id, name, value: '', expiresMs: Number.MAX_SAFE_INTEGER }
    await (isPaused ? this.#store.records.write(record, false) : this.#run('resume', [id, name]))
  }

  recordSubscribers(list: string | null): Promise<void> {
    return this.#store.record.recordSubscribers(list)
  }

  knownSubscribers(): string | null {
    return this.#store.record.subscribers
  }

  refreshSubscribers(transaction?: DatabaseClient): Promise<void> | null {
    return this.#store.record.refreshSubscribers(transaction)
  }

  async setSchedule(
    ...[row, nowMs, transaction]: Parameters<SharedJobs['setSchedule']>
  ): Promise<void> {
    const values = [row.key, row.timing, row.value, row.tickMs, row.revision, nowMs]
    await this.#storePayload('setSchedule', [this.#store.cluster, ...values], transaction)
  }

  async removeSchedule(key: string, transaction?: DatabaseClient): Promise<boolean> {
    return (await this.#run('removeSchedule', [this.#store.cluster, key], transaction)).length > 0
  }

  async retimeSchedule(row: Omit<ScheduleRow, 'value'>, nowMs: number): Promise<number | null> {
    const values = [row.key, row.timing, row.tickMs, row.revision, nowMs]
    const [changed] = await this.#run('retimeSchedule', [this.#store.cluster, ...values])
    return changed === undefined ? null : Number(changed.tick_ms)
  }

  async pauseSchedule(key: string): Promise<boolean> {
    return (await this.#run('pauseSchedule', [this.#store.cluster, key])).length > 0
  }

  async resumeSchedule(row: Parameters<SharedJobs['resumeSchedule']>[0]): Promise<boolean> {
    const values = [this.#store.cluster, row.key, row.timing, row.tickMs]
    return (await this.#run('resumeSchedule', values)).length > 0
  }

  async rewriteSchedule(row: ScheduleRow, newRevision: string): Promise<boolean> {
    const values = [this.#store.cluster, row.key, row.revision, row.value, newRevision]
    return (await this.#storePayload('rewriteSchedule', values)).length > 0
  }

  async schedules(from: string, to: string, limit: number, pattern = ''): Promise<ScheduleRow[]> {
    const rows = await this.#run('schedules', [this.#store.cluster, from, to, limit, pattern])
    return rows.map(scheduleOf)
  }

  async claimSchedules(...claim: Parameters<SharedJobs['claimSchedules']>): Promise<ScheduleRow[]> {
    return (await this.#run('claimSchedules', [this.#store.cluster, ...claim])).map(scheduleOf)
  }

  async fire(ticks: readonly ScheduleTick[]): Promise<void> {
    const { cluster, storable } = this.#store
    const jobs = ticks.map(({ job }) => storable(job))
    const terms = ticks.map(({ schedule: { key, revision, tickMs, value }, nextMs, plannedMs }) => {
      return [key, revision, tickMs, nextMs, value, plannedMs ?? tickMs]
    })
    const values = [cluster, ...insertValues(jobs, terms)]
    const fire = async (): Promise<number> => Number((await this.#run('fire', values))[0]?.count)
    let fired = await fire()
    for (const pauseMs of firePausesMs) {
      if (fired === ticks.length) return
      await sleep(pauseMs)
      fired += await fire()
    }
  }

  async startRun(key: string, job: MessageToStore): Promise<boolean> {
    const values = [this.#store.cluster, ...insertValues([this.#store.storable(job)]), key]
    return (await this.#storePayload('startRun', values)).length > 0
  }

  endRun(end: RunEnd): Promise<void> {
    return this.#ends.add(end)
  }

  async lastRuns(keys: readonly string[], nowMs: number): Promise<Map<string, StoredRun>> {
    const rows = await this.#run('lastRuns', [this.#store.cluster, nowMs, JSON.stringify(keys)])
    return new Map(rows.map(({ key, run }) => [key as string, JSON.parse(run as string)]))
  }

  async #beginSteps(steps: readonly Step[]): Promise<KnownStep[]> {
    // One statement cannot update a row twice.
    const unique = new Map(
      steps.map((step) => [stepKeyOf(step), [step.id, step.name, step.expiresMs]]),
    )
    const rows = await this.#run('beginSteps', [JSON.stringify([...unique.values()])])
    const found = new Map(rows.map((row) => [stepKeyOf(row), row]))
    return steps.map((step) => knownStepOf(found.get(stepKeyOf(step))))
  }

  async #endRuns(ends: readonly RunEnd[]): Promise<undefined[]> {
    // One statement cannot update a row twice.
    const last = new Map(ends.map((end) => [end.messageId, end]))
    await this.#run('endRuns', [this.#store.cluster, JSON.stringify([...last.values()])])
    return []
  }

  /** Retries alone might never find a busy id free. Only one insert waits at a time, because it holds a connection. */
  #waitInLine(insert: Insert): Promise<Appended> | null {
    if (this.#isWaiting) return null
    this.#isWaiting = true
    return this.#insert([insert], true)
      .then(([appended]) => appended as Appended)
      .finally(() => {
        this.#isWaiting = false
      })
  }

  async #insert(
    inserts: readonly Insert[],
    mayWait: boolean,
    client?: DatabaseClient,
  ): Promise<Appended[]> {
    const messages = inserts.map(({ message }) => message)
    const terms = inserts.map(({ key, replaces, expiresMs }) => [key, replaces, expiresMs])
    const values = [this.#store.cluster, ...insertValues(messages, terms), Number(mayWait)]
    const rows = await this.#run('appendUnique', values, client)
    this.#store.queues.requeued(rows.filter(({ position }) => position != null))
    await this.#store.queues.keys.advance(rows, client)
    const statuses = new Map(rows.map(({ id, status }) => [id, status as string]))
    return messages.map(({ id }) => {
      const status = statuses.get(id) as string
      return status === 'added' || status === 'replaced'
        ? { id, status }
        : { id: status, status: 'kept' }
    })
  }

  async #find(lookups: readonly Lookup[], client?: DatabaseClient): Promise<StoredJob[][]> {
    return (await this.#rowsOf('find', lookups, client)).map((rows) => rows.map(jobOf))
  }

  async #snapshot(lookups: readonly Lookup[], client?: DatabaseClient): Promise<JobSnapshot[]> {
    return (await this.#rowsOf('snapshot', lookups, client)).map(([row = {}]) => snapshotOf(row))
  }

  async #rowsOf(
    name: 'find' | 'snapshot',
    lookups: readonly Lookup[],
    client?: DatabaseClient,
  ): Promise<SqlRow[][]> {
    const ids = JSON.stringify([...new Set(lookups.map(({ id }) => id))])
    const rows = await this.#run(name, [this.#store.cluster, lookups.at(-1)?.nowMs, ids], client)
    const found = Map.groupBy(rows, ({ wanted }) => wanted)
    return lookups.map(({ id }) => found.get(id) ?? [])
  }

  #storePayload(
    name: keyof JobSql,
    values: readonly unknown[],
    client?: DatabaseClient,
  ): Promise<readonly SqlRow[]> {
    return this.#store.record.storing(client, () => this.#run(name, values, client))
  }

  #run(
    name: keyof JobSql,
    values: readonly unknown[],
    client?: DatabaseClient,
  ): Promise<readonly SqlRow[]> {
    if (client !== undefined) checkClient('the option transaction', client)
    return this.#store.connection.run(this.#store.sql[name], values, {
      client,
      isPrepared: name === 'appendUnique',
    })
  }
}

function scheduleOf({ key, timing, value, revision, tick_ms }: SqlRow): ScheduleRow {
  return { key, timing, value, revision, tickMs: Number(tick_ms) } as ScheduleRow
}

function snapshotOf(row: SqlRow): JobSnapshot {
  const records = ['outcome', 'labels', 'progress']
    .filter((name) => row[name] != null)
    .map((name) =>
      recordOf({ id: row.job_id, name, value: row[name], expires_ms: row[`${name}_ms`] }),
    )
  if (row.id == null) return { job: undefined, records }
  return { job: row.died_ms == null ? jobOf(row) : deadLetterOf(row), records }
}

function stepKeyOf({ id, name }: Step | SqlRow): string {
  return `${id as string} ${name as string}`
}

function knownStepOf(row: SqlRow | undefined): KnownStep {
  if (row === undefined) return null
  return { value: row.value as string, failed: (row.failed ?? '') as string }
}
