import type { SharedQueues } from '@nodosum/kernel'
import { queueHeadOf } from '../message-rows.ts'
import { WriteBatcher } from '../write-batcher.ts'
import { type GroupSql, groupSql, groupsPerPage } from './group-sql.ts'
import type { KeyedQueues } from './ordering-keys.ts'
import { positionsOf } from './postgres-sql.ts'
import type { RateColumn } from './rate-column.ts'
import type { SqlRow } from './sql-statement.ts'

/** The pause between two checks of all blocked groups. It grows with their number, so that the cost per second does not. */
const recoveryMs = { min: 2_000, perGroup: 20 }

/** A pause can outlast the longest delay of a timer. */
const waitMaxMs = 86_400_000

/** Blocks the claimed jobs that exceed their group's limit, and wakes blocked jobs when the group has room. */
export class GroupLimits {
  readonly #sql: GroupSql
  readonly #rates: RateColumn
  readonly #queues: KeyedQueues
  readonly #fills = new WriteBatcher((groups: readonly string[]) => this.#fill(groups))
  /** One for each group whose blocked jobs wait for its rate. */
  readonly #timers = new Map<string, NodeJS.Timeout>()
  /** The latest check of all blocked groups. */
  #recovery: Promise<void> = Promise.resolve()
  /** One that waits for the end of that check. */
  #nextRecovery: Promise<void> | null = null
  /** On the monotonic clock. */
  #recoverAtMs = 0
  #hasBlockedJobs = false
  #isClosed = false

  constructor(rates: RateColumn, queues: KeyedQueues) {
    this.#sql = rates.statements(groupSql)
    this.#rates = rates
    this.#queues = queues
  }

  get flushed(): Promise<void> | null {
    return this.#fills.flushed
  }

  /**
   * Releases the claimed rows that exceed their limit, and returns their ids. This runs after the claim has committed,
   * so that of two nodes that claim at once, at least one sees the other.
   *
   * @param parked the ids of the rows that have been released already
   */
  async block(
    rows: readonly SqlRow[],
    parked: ReadonlySet<unknown>,
    { application, nowMs, waitMs }: { application: string; nowMs: number; waitMs: number },
    unclaim: (rows: readonly SqlRow[]) => void,
  ): Promise<Set<unknown>> {
    const limited = rows.filter((row) => row.group_key)
    const starting = limited.filter(({ id }) => !parked.has(id))
    const text = starting.some((row) => row.rate_ms) ? this.#sql.blockRated : this.#sql.block
    const options = { waitMs, isPrepared: true }
    const found =
      starting.length === 0
        ? []
        : await this.#queues.run(text, [positionsOf(starting), nowMs], options)
    const locked = new Set(found.filter((row) => row.locked != null).map(({ id }) => id))
    if (locked.size > 0) unclaim(starting.filter(({ id }) => locked.has(id)))
    // While these rows were ready or claimed, a job that finished has left its place to them. And after a start
    // that counts toward a rate, the next one must not wait for that job's end.
    const changed = new Set(found.map(({ id }) => id))
    for (const { id, group_key: key } of limited)
      if (changed.has(id) || parked.has(id)) this.fill(application, key as string)
    return new Set(found.filter((row) => row.beyond != null).map(({ id }) => id))
  }

  /** Call after a job of the group has stopped running. `recover` repairs a failure. */
  fill(application: string, key: string): void {
    this.#fills.add(nameOf({ application, group_key: key })).catch(() => undefined)
  }

  async pause(
    { application, key, perMs }: Parameters<SharedQueues['pauseGroup']>[0],
    forMs: number,
  ): Promise<void> {
    await this.#queues.run(this.#sql.pause, [application, key, Math.ceil(perMs), Math.ceil(forMs)])
  }

  async held(
    ...[{ application, key }, nowMs, limit]: Parameters<SharedQueues['heldGroups']>
  ): ReturnType<SharedQueues['heldGroups']> {
    await this.#rates.find()
    const rows = await this.#queues.run(this.#sql.heldGroups, [
      application ?? null,
      key ?? null,
      limit,
    ])
    return rows.map(({ id, wait_ms: waitMs, paused }) => ({
      id: id as string,
      untilMs: waitMs == null ? null : nowMs + Number(waitMs),
      isPaused: paused != null,
    }))
  }

  /** Call after each poll, with whether it has found a blocked job. */
  polled(hasBlockedJobs: boolean): void {
    this.#hasBlockedJobs = hasBlockedJobs
    // The cleaner calls `recover` too, and reports a failure.
    this.recover().catch(() => undefined)
  }

  /** Like `recoverNow`, if it is time and a job is blocked. Otherwise it has the outcome of the last check. */
  async recover(): Promise<void> {
    if (!this.#hasBlockedJobs) return
    await (performance.now() >= this.#recoverAtMs ? this.recoverNow() : this.#recovery)
  }

  /**
   * Fills the groups that nothing else has: after a crash, or when a woken job was cancelled, replaced or rescheduled.
   * A check that is running may have passed a group already, so another follows it.
   */
  recoverNow(): Promise<void> {
    const start = (): Promise<void> => {
      this.#nextRecovery = null
      this.#recovery = this.#fillAll()
      return this.#recovery
    }
    this.#recoverAtMs = Number.POSITIVE_INFINITY
    this.#nextRecovery ??= this.#recovery.then(start, start)
    return this.#nextRecovery
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#timers.values()) clearTimeout(timer)
  }

  async #fillAll(): Promise<void> {
    let count = 0
    this.#recoverAtMs = Number.POSITIVE_INFINITY
    try {
      // A fill that does not know of rates would wake jobs that only get blocked again.
      await this.#rates.find()
      let last: SqlRow | undefined = { application: '', group_key: '' }
      while (last !== undefined && !this.#isClosed) {
        const after: unknown[] = [last.application, last.group_key]
        const groups = await this.#queues.run(this.#sql.blockedGroups, after, { isPrepared: true })
        await Promise.all(groups.map((group) => this.#fills.add(nameOf(group))))
        count += groups.length
        last = groups[groupsPerPage - 1]
      }
    } finally {
      this.#recoverAtMs = performance.now() + recoveryMs.min + count * recoveryMs.perGroup
    }
  }

  async #fill(groups: readonly string[]): Promise<never[]> {
    const names = new Set(groups)
    const values = [`[${[...names].join()}]`, Date.now()]
    const rows = await this.#queues.run(this.#sql.fill, values, { isPrepared: true })
    const woken = rows.filter((row) => row.wait_ms == null)
    this.#queues.requeued(woken)
    for (const row of woken) this.#queues.onReady?.(queueHeadOf(row))
    const waits = Map.groupBy(
      rows.filter((row) => row.wait_ms != null),
      nameOf,
    )
    for (const name of names) {
      clearTimeout(this.#timers.get(name))
      this.#timers.delete(name)
      const routes = waits.get(name)
      if (routes) this.#fillAfter(name, Math.min(...routes.map((row) => Number(row.wait_ms))))
    }
    return []
  }

  #fillAfter(name: string, waitMs: number): void {
    if (this.#isClosed) return
    const fill = (): void => {
      this.#timers.delete(name)
      this.#fills.add(name).catch(() => undefined)
    }
    this.#timers.set(name, setTimeout(fill, Math.min(waitMs + 1, waitMaxMs)).unref())
  }
}

function nameOf({ application, group_key: key }: SqlRow): string {
  return JSON.stringify([application, key])
}
