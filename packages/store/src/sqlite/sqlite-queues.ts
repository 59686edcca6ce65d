import type { JobCounts, JobQueues, MessageStore, StoredJob } from '@nodosum/kernel'
import { sqliteHintValues } from '../list-hint.ts'
import { countsOf, jobOf, queueHeadOf } from '../message-rows.ts'
import type { SqlRow } from '../postgres/sql-statement.ts'
import { listScope } from '../record-rows.ts'
import type { QueueStatement } from './queue-table.ts'
import { runWithinSpace } from './row-batches.ts'
import { countedRows, type ListStatement } from './sqlite-kept-lists.ts'
import type { SqliteWakeUps } from './sqlite-wake-ups.ts'
import type { SqlValue } from './sqlite-worker.ts'

/** Rows per statement of a scan or a bulk update, so that other writes wait only a few milliseconds. */
const scanRows = 4_000
const updateRows = 2_000

interface SqliteQueuesDependencies {
  run(statement: QueueStatement | ListStatement, values: readonly SqlValue[]): Promise<unknown>
  /** Resolves when the previous process's claims have been released. */
  opened(): Promise<void>
  deleted(count: number): void
  isMostlyDead(): boolean
  /** Changes whenever the dead letters may have changed. */
  deadVersion(): number
  keptLists(prefix: string): Promise<readonly string[]>
  readonly woken: SqliteWakeUps
  /** The last position or turn that was given out. */
  readonly sequence: { last: number }
}

/** The job queues of a SQLite store. */
export class SqliteQueues implements JobQueues {
  readonly #store: SqliteQueuesDependencies
  /** For each `countWithKept` in progress: the position that it has reached, and the jobs up to there that have left since. */
  readonly #counting = new Set<{ last: number; readonly finished: string[] }>()
  /** The counts of the dead letters at the last scan. */
  #dead: { readonly version: number; readonly rows: readonly SqlRow[] } | null = null

  constructor(store: SqliteQueuesDependencies) {
    this.#store = store
  }

  async poll(nowMs: number): ReturnType<JobQueues['poll']> {
    await this.#store.opened()
    const { sequence } = this.#store
    const turn = sequence.last + 1
    const [[promoted, expired, heads, [due]]] = await runWithinSpace(updateRows, (limit) =>
      Promise.all([
        this.#store.run('promote', [turn, nowMs, limit]),
        this.#store.run('expire', [nowMs, limit]),
        this.#rows('heads', []),
        this.#rows('nextDue', []),
      ]),
    )
    if (promoted !== 0) sequence.last = Math.max(sequence.last, turn)
    const nextDueMs = expired === 0 ? (due?.next as number | null) : nowMs
    return { ready: heads.map(queueHeadOf), nextDueMs }
  }

  async count(
    nowMs: number,
    isDormant?: (route: string) => boolean,
  ): Promise<readonly JobCounts[]> {
    const [version, dead] = [this.#store.deadVersion(), this.#dead]
    if (dead?.version === version && this.#store.isMostlyDead())
      return countsOf([...dead.rows, ...(await this.#countPending(nowMs))], isDormant)
    const rows = await this.#countAll(nowMs)
    this.#dead = { version, rows: rows.filter(({ state }) => state === 'dead') }
    return countsOf(rows, isDormant)
  }

  async #countAll(nowMs: number, progress = { last: 0 }): Promise<readonly SqlRow[]> {
    const rows: SqlRow[] = []
    for await (const range of this.#ranges(0)) {
      progress.last = range[1]
      rows.push(...(await this.#rows('countJobs', [nowMs, ...range])))
    }
    return rows
  }

  /** Finds the pending jobs by their index, so that it reads none of the dead letters between them. */
  async #countPending(nowMs: number): Promise<readonly SqlRow[]> {
    const [found] = await this.#rows('pendingPositions', [])
    const positions: number[] = JSON.parse(found?.positions as string)
    const rows: SqlRow[] = []
    for (let at = 0; at < positions.length; at += scanRows) {
      const some = JSON.stringify(positions.slice(at, at + scanRows))
      rows.push(...(await this.#rows('countJobsAt', [nowMs, some])))
    }
    return rows
  }

  /** One statement would hold up all writes. So this counts in parts, and notes the jobs that finish in between. */
  async countWithKept(nowMs: number, prefix: string): ReturnType<JobQueues['countWithKept']> {
    const progress = { last: 0, finished: [] }
    this.#counting.add(progress)
    try {
      const rows = await this.#countAll(nowMs, progress)
      const kept: [string, number][] = []
      for (const list of await this.#store.keptLists(prefix))
        kept.push([list, await this.#countEntries(list, nowMs, progress.finished)])
      return { stored: countsOf(rows), kept }
    } finally {
      this.#counting.delete(progress)
    }
  }

  /** @param except the ids of jobs to leave out. It may grow during the count */
  async #countEntries(list: string, nowMs: number, except: readonly string[]): Promise<number> {
    for (let [total, after] = [0, '']; ;) {
      const values = [nowMs, JSON.stringify(except), listScope + list, after]
      const [part] = await this.#rows('countKept', values)
      total += Number(part?.count ?? 0)
      if (part?.scanned !== countedRows) return total
      after = String(part.last)
    }
  }

  /** Call it together with the statement that deletes the job, because statements run in the order of their calls. */
  finishing(position: number, id: string): void {
    if (this.#counting.size === 0) return
    for (const { last, finished } of this.#counting) if (position <= last) finished.push(id)
  }

  async list(...[filter, page]: Parameters<MessageStore['jobs']>): Promise<readonly StoredJob[]> {
    const { id, application = null, state = null, nowMs, withPayload = false } = filter
    if (id !== undefined) {
      const found = await this.#rows('findJob', [nowMs, Number(withPayload), id, id])
      return await this.#store.woken.marked(found.map(jobOf))
    }
    const rows: SqlRow[] = []
    const { hint, payloadBytesMax = null } = filter
    const wanted = [...sqliteHintValues(hint), application, state]
    for await (const range of this.#ranges(page.after)) {
      const values = [nowMs, payloadBytesMax, ...range, ...wanted, page.limit - rows.length]
      if (rows.push(...(await this.#rows('listJobs', values))) === page.limit) break
      if (hint || application === null || state === 'dead') continue
      // Matches are rare here, so the indexes find the rest sooner than a scan.
      const given = [nowMs, application, state, range[1], page.limit - rows.length]
      rows.push(...(await this.#rows(`${state ?? 'all'}Jobs`, [...given, nowMs])))
      break
    }
    return rows.map(jobOf)
  }

  async cancel(id: string): Promise<boolean> {
    const count = (await this.#store.run('cancel', [id])) as number
    this.#store.deleted(count)
    return count > 0
  }

  async reschedule(id: string, dueMs: number): Promise<boolean> {
    return (await this.#store.run('reschedule', [dueMs, dueMs, dueMs, id])) !== 0
  }

  async priorityOf(id: string): Promise<number | null> {
    const [row] = await this.#rows('priorityOf', [id, id])
    return row === undefined ? null : Number(row.priority)
  }

  async raisePriority(
    application: string,
    ids: readonly string[],
    priority: number,
  ): Promise<void> {
    await Promise.all(
      ids.map((id) => this.#store.run('raisePriority', [priority, id, application, priority])),
    )
  }

  markWoken(id: string): Promise<void> {
    return this.#store.woken.add(id)
  }

  async *#ranges(from: number): AsyncGenerator<[after: number, last: number]> {
    for (let after = from; ;) {
      const [page] = await this.#rows('pageEnd', [after, scanRows])
      if (typeof page?.last !== 'number') return
      yield [after, page.last]
      if (page.count !== scanRows) return
      after = page.last
    }
  }

  #rows(
    statement: QueueStatement | ListStatement,
    values: readonly SqlValue[],
  ): Promise<readonly SqlRow[]> {
    return this.#store.run(statement, values) as Promise<readonly SqlRow[]>
  }
}
