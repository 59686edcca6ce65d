import type {
  ChildState,
  DatabaseClient,
  Families,
  FamilyRecord,
  JobRecord,
  MessageToStore,
  StoredJob,
} from '@nodosum/kernel'
import { jobOf, recordOf } from '../message-rows.ts'
import { batchLimits } from '../write-batcher.ts'
import { BoundTransaction } from './bound-transaction.ts'
import type { ClusterRecord } from './cluster-record.ts'
import type { FamilySql } from './family-sql.ts'
import { alikeValues, insertValues } from './insert-values.ts'
import { LockAwareBatcher } from './lock-aware-batcher.ts'
import type { PostgresConnection } from './postgres-connection.ts'
import type { PostgresQueues } from './postgres-queues.ts'
import { checkClient } from './sql-client.ts'

export interface FamilyDependencies {
  readonly connection: PostgresConnection
  readonly sql: FamilySql
  readonly queues: PostgresQueues
  readonly record: ClusterRecord
  /** Returns a copy that the database's encoding can hold. */
  storable(message: MessageToStore): MessageToStore
  /** Runs an insert within the limit on pending ones. */
  limited<Result>(insert: () => Promise<Result>): Promise<Result>
}

interface Family {
  readonly record: FamilyRecord
  readonly jobs: readonly MessageToStore[]
}

interface WakeUp {
  readonly key: string
  readonly nowMs: number
}

type Appended = Awaited<ReturnType<Families['append']>>

export class PostgresFamilies implements Families {
  readonly #store: FamilyDependencies
  readonly #inserts: LockAwareBatcher<Family, Appended>
  readonly #wakeUps: LockAwareBatcher<WakeUp, boolean>

  constructor(store: FamilyDependencies) {
    const { timeoutMs } = store.connection
    this.#store = store
    this.#inserts = new LockAwareBatcher((all) => this.#insert(all, false), timeoutMs)
    this.#wakeUps = new LockAwareBatcher((all) => this.#wake(all), timeoutMs)
  }

  append(...[record, jobs, transaction]: Parameters<Families['append']>): Promise<Appended> {
    if (transaction !== undefined) checkClient('emit(…, { transaction })', transaction)
    const { storable, limited } = this.#store
    const family = { record, jobs: jobs.map(storable) }
    const bytes = jobs.reduce((sum, one) => sum + one.payload.length + one.envelope.length, 0)
    return this.#store.record.storing(transaction, () => {
      if (transaction instanceof BoundTransaction)
        return transaction.batch(this.#insertIn, family, bytes)
      // A large family must not hold up the events behind it.
      const isAlone = transaction !== undefined || jobs.length > batchLimits.items
      return limited(async () =>
        isAlone
          ? ((await this.#insert([family], true, transaction))[0] as Appended)
          : await this.#inserts.add(family, bytes),
      )
    })
  }

  async wakeParent(key: string, nowMs: number, transaction?: DatabaseClient): Promise<boolean> {
    if (transaction === undefined) return await this.#wakeUps.add({ key, nowMs })
    return (await this.#wake([{ key, nowMs }], transaction))[0] as boolean
  }

  async states(key: string, count: number, nowMs: number): Promise<ChildState[]> {
    const { connection, sql } = this.#store
    const [row] = await connection.run(sql.childStates, [key, count, nowMs])
    return count === 0 ? [] : (String(row?.states).split(',') as ChildState[])
  }

  async outcomes(from: string, to: string, bytesMax: number): Promise<JobRecord[]> {
    const { connection, sql } = this.#store
    return (await connection.run(sql.outcomes, [from, to, bytesMax])).map(recordOf)
  }

  async idle(...[prefixes, nowMs, client]: Parameters<Families['idle']>): Promise<StoredJob[]> {
    const { queues, sql } = this.#store
    const values = [nowMs, JSON.stringify(prefixes)]
    return (await queues.run(sql.idleChildren, values, { client })).map(jobOf)
  }

  async #wake(all: readonly WakeUp[], client?: DatabaseClient): Promise<boolean[]> {
    const { queues, sql } = this.#store
    const keys = JSON.stringify([...new Set(all.map(({ key }) => key))])
    const values = [keys, all.at(-1)?.nowMs, Number(client !== undefined)]
    const woken = await queues.requeue(sql.wakeParents, values, { client, isPrepared: true })
    return all.map(() => woken.length > 0)
  }

  readonly #insertIn = (all: readonly Family[], client: DatabaseClient): Promise<Appended[]> =>
    this.#insert(all, true, client)

  async #insert(
    all: readonly Family[],
    mayWait: boolean,
    client?: DatabaseClient,
  ): Promise<Appended[]> {
    const { queues, sql } = this.#store
    // One statement cannot update a row twice, so only the first family of each record is sent.
    const groups = Map.groupBy(all, ({ record }) => `${record.id} ${record.name}`)
    const firsts = Array.from(groups.values(), ([first]) => first as Family)
    const records = Object.fromEntries(
      firsts.map(({ record: { id, name, value, expiresMs, replacesUntilMs } }, at) => [
        `${id} ${name}`,
        [id, name, value, expiresMs, replacesUntilMs, at],
      ]),
    )
    const jobs = firsts.flatMap((one) => one.jobs)
    const alike = firsts.length === 1 && client === undefined ? alikeValues(jobs) : null
    const terms = firsts.flatMap((one, at) => one.jobs.map(() => [at]))
    const rows = await queues.run(
      alike ? sql.appendAlikeFamily : sql.appendFamilies,
      [...(alike ?? insertValues(jobs, terms)), JSON.stringify(records), Number(mayWait)],
      { client, isPrepared: true, onLate: () => queues.unclaimInserted(jobs) },
    )
    const stays = new Map(rows.map(({ at, value }) => [Number(at), value as string]))
    const positions = (stays.get(-1) ?? '').split(',').map(Number)
    queues.saw(positions.at(-1) as number)
    const results = new Map<Family, Appended>()
    for (const [at, group] of [...groups.values()].entries()) {
      const first = firsts[at] as Family
      for (const family of group) results.set(family, stays.get(at) ?? first.record.value)
      if (!stays.has(at)) results.set(first, positions.splice(0, first.jobs.length))
    }
    return all.map((family) => results.get(family) as Appended)
  }
}
