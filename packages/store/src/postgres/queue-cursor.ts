import type { QueueName } from '@nodosum/kernel'
import type { CursorSql } from './queue-cursor-sql.ts'
import {
  isSameQueue,
  mergeRanges,
  type ReadyRange,
  rangeOf,
  rangesMax,
  type Scan,
  scansOf,
} from './ready-ranges.ts'
import type { SqlRow } from './sql-client.ts'

/** The cursor is used once the server needs this long to read the indexes from the front, until it needs half. */
const slowWalkMs = 4
/** The same for a node with this many claims between two such reads: vacuum is too rare for it (benchmark `postgres-jobs`). */
const busy = { slowWalkMs: 0.5, claims: 10 }
const sweepIntervalMinMs = 1_000
/** Sweeps take at most one part in this many of a server's core. */
const sweepShare = 100
/** The tail stays this many positions behind, so that claims see the jobs of short transactions without a poll. */
const tailMargin = 1_000
/** A sweep is cheaper than reading more rows than this by position. */
const rewindMax = 100_000
/** Polls read the due times that are this close to now. */
const windowMs = 1_000
const prioritiesMax = 32

/** What a poll has found. `rows[0]` also has the pauses and the next tick. */
export interface Polled {
  readonly heads: readonly (QueueName & { readonly priority: number; readonly position: number })[]
  readonly nextMs: number
  readonly rows: readonly SqlRow[]
}

/** What the last poll has established. */
interface Place {
  /** They cover every job that was ready. */
  readonly ranges: readonly ReadyRange[]
  /** Transactions that begin later insert at or after this position. */
  readonly tail: number
  /** The open transactions, each with the tail from before it began. The server limits their number. */
  readonly open: ReadonlyMap<number, number>
  readonly nextXid: number
  /** No job was due or expired before this time. */
  readonly fromMs: number
}

/**
 * Lets polls and claims skip the index entries of finished jobs, which pile up while an old snapshot holds back
 * vacuum (benchmark `postgres-snapshot-jobs`). They read only the newest positions, and the older ranges that had
 * ready jobs. A job can become ready elsewhere in three ways:
 *
 * - Its transaction commits late. When any transaction ends, the next poll reads the positions since it began.
 * - A statement requeues it. That statement also writes a notice, which the next poll of every node reads.
 * - An earlier release or an operator changes its row. An occasional sweep from the front finds it.
 */
export class QueueCursor {
  /** Whether the table is so large that this node or another may be using its cursor. */
  needsNotices = false
  readonly #sql: CursorSql
  readonly #run: (text: string, values: readonly unknown[]) => Promise<readonly SqlRow[]>
  /** Of the latest claims, oldest first. */
  readonly #priorities = new Set([0])
  #place: Place | null = null
  /** The jobs that this node has requeued since the last poll began. Its claims must not overtake them. */
  #requeued: readonly ReadyRange[] = []
  /** Stands in for the sequence, which not every role may read. */
  #newest = 0
  #walkMs = 0
  #claimsSinceWalk = 0
  #isWorthwhile = false
  /** On the monotonic clock. */
  #nextSweepMs = 0

  constructor(
    sql: CursorSql,
    run: (text: string, values: readonly unknown[]) => Promise<readonly SqlRow[]>,
  ) {
    this.#sql = sql
    this.#run = run
  }

  /** Whether the next poll is sure to read from the front. */
  get isOff(): boolean {
    return this.#place === null && !this.#isWorthwhile
  }

  get fromMs(): number {
    return this.#place?.fromMs ?? 0
  }

  /** Call with the rows of each poll that has read from the front. */
  walked(rows: readonly SqlRow[]): void {
    const slowMs = this.#claimsSinceWalk < busy.claims ? slowWalkMs : busy.slowWalkMs
    this.#claimsSinceWalk = 0
    this.#walkMs = Number(rows.at(-1)?.walk_ms ?? 0)
    this.#isWorthwhile = this.#walkMs >= (this.#place === null ? slowMs : slowMs / 2)
    this.needsNotices = this.#walkMs > 0
  }

  /** Call with jobs that this node has inserted or claimed. */
  saw(position: number, priority = 0): void {
    if (position > this.#newest) this.#newest = position
    if (this.#priorities.add(priority).size > prioritiesMax)
      this.#priorities.delete(this.#priorities.values().next().value as number)
  }

  /** Call with the `placeColumns` of the jobs that this node may have made ready. */
  requeued(rows: readonly SqlRow[]): void {
    if (!this.#isWorthwhile) return
    const ready = rows.filter((row) => Number(row.due_ms) === 0).map(rangeOf)
    if (ready.length > 0)
      this.#requeued = mergeRanges([...this.#requeued, ...ready]).slice(0, rangesMax)
  }

  /** Returns the scans of a claim, or null if it must read from the front. */
  beginClaim(queue: QueueName, priorityMin: number): readonly Scan[] | null {
    this.#claimsSinceWalk += 1
    if (this.#place === null) return null
    const { ranges, tail } = this.#place
    const own = [...ranges, ...this.#requeued].filter((range) => isSameQueue(range, queue))
    return scansOf(mergeRanges(own), tail, this.#priorities, priorityMin)
  }

  /** Resolves with null if the poll must read from the front. */
  async poll(nowMs: number): Promise<Polled | null> {
    const isSweep = performance.now() >= this.#nextSweepMs
    if (this.#place === null && !(isSweep && this.#isWorthwhile)) return null
    this.#place &&= {
      ...this.#place,
      ranges: mergeRanges([...this.#place.ranges, ...this.#requeued]),
    }
    this.#requeued = []
    const [before, newest] = [this.#place, this.#newest]
    const rows = await (before === null || isSweep ? this.#sweep(nowMs) : this.#step(before, nowMs))
    const [state = {}] = rows
    const end = Number(state.sequence ?? Math.max(newest, Number(state.newest ?? 0)))
    const found = rows.filter(({ route }) => typeof route === 'string')
    const ranges = mergeRanges(found.map(rangeOf))
    const nextMs = Math.min(...[state.due, state.changed_due].map((ms) => Number(ms ?? Infinity)))
    const { xids, nextXid } = transactionsOf(state)
    const tail = end - tailMargin
    // A failover or a restore can rewind positions and transaction ids.
    const isRewound = before !== null && (tail < before.tail || nextXid < before.nextXid)
    if (isRewound || ranges.length > rangesMax || !this.#isWorthwhile) {
      this.#place = null
      this.#newest = 0
      return null
    }
    const open = new Map(xids.map((xid) => [xid, before?.open.get(xid) ?? before?.tail ?? 0]))
    this.#place = { ranges, tail, open, nextXid, fromMs: Math.min(nextMs, nowMs - windowMs) }
    this.saw(end)
    if (!isSweep && before !== null && hasLongOneEnded(before, open)) {
      this.#nextSweepMs = 0
      return await this.poll(nowMs)
    }
    const heads = ranges
      .filter((range, index) => !isSameQueue(range, ranges[index - 1]))
      .map(({ first, last: _, ...queue }) => ({ ...queue, position: first }))
    return { heads, nextMs, rows }
  }

  async #sweep(nowMs: number): Promise<readonly SqlRow[]> {
    try {
      const rows = await this.#run(this.#sql.sweep, [0, nowMs + windowMs])
      this.walked(rows)
      return rows
    } finally {
      // Also after a timeout, so that the polls go on.
      this.#nextSweepMs =
        performance.now() + Math.max(sweepIntervalMinMs, sweepShare * this.#walkMs)
    }
  }

  #step({ ranges, tail, open, nextXid, fromMs }: Place, nowMs: number): Promise<readonly SqlRow[]> {
    const rewinds = [...open].map(([xid, from]) => [xid, tail - from > rewindMax ? tail : from])
    const positions = [JSON.stringify(ranges), tail, JSON.stringify(rewinds), nextXid]
    return this.#run(this.#sql.step, [fromMs, nowMs + windowMs, ...positions])
  }
}

/** Lists the transactions whose writes a statement could not see. A snapshot has the form `xmin:xmax:xid,…`. */
function transactionsOf({ snapshot, unlisted }: SqlRow): { xids: number[]; nextXid: number } {
  const [, xmax = 0, ...listed] = (String(snapshot).match(/\d+/g) ?? []).map(Number)
  const later = Array.from({ length: Number(unlisted) }, (_, index) => xmax + index)
  return { xids: [...listed, ...later], nextXid: xmax + later.length }
}

function hasLongOneEnded({ open, tail }: Place, stillOpen: Place['open']): boolean {
  return [...open].some(([xid, from]) => tail - from > rewindMax && !stillOpen.has(xid))
}
