/** The job queues of `memoryStore`. */

import type {
  DeadLetter,
  JobQueues,
  JobRecord,
  Placement,
  StoredJob,
  StoredMessage,
} from '@nodosum/kernel'
import { jobStateOf } from '../job-state.ts'
import { listScope } from '../record-rows.ts'
import { wokenTurn } from '../woken-turn.ts'
import type { MemoryRates } from './memory-rates.ts'

export interface Row extends StoredMessage {
  readonly death: Pick<DeadLetter, 'diedMs' | 'reason'> | null
  readonly queue: Placement
  readonly isClaimed: boolean
  /** Only in a shared store. */
  readonly attempt?: Pick<StoredJob, 'worker' | 'startedMs'> | undefined
  /** It has failed, and is deleted when its replacement is due. */
  readonly givesWay?: boolean | undefined
  /** When a poll last found it held back by its group's limit. */
  readonly blockedMs?: number | undefined
  /** Set while its group's limit holds it back, and afterwards its new place in the queue. It keeps its place in the group. */
  readonly groupTurn?: 'blocked' | number | undefined
}

/** Returns the fields of a row that is inserted or retried. */
export function placed(
  before: Placement,
  placement: Placement | undefined,
  dueMs: number,
): Pick<Row, 'queue' | 'isClaimed' | 'runAtMs'> {
  const queue = placement ?? (before.isRunning ? { ...before, isRunning: false } : before)
  const isDelayed = placement?.isRunning === false && dueMs > 0
  return { queue, isClaimed: queue.isRunning, ...(isDelayed && { runAtMs: dueMs }) }
}

/** Blocks and wakes the jobs of limited groups. Returns the rows that can be claimed, in the order of claiming. */
export function readyRows(
  rows: Map<number, Row>,
  drawTurn: () => number,
  roomOf: (row: Row) => number,
): Row[] {
  const due = dueRows(rows)
  if (!due.some(({ queue }) => queue.groupLimit)) return due
  const allowed = new Set(withinGroupLimits(due, rows, roomOf))
  const unblocked = inQueueOrder([...allowed].filter(({ groupTurn }) => groupTurn !== 'blocked'))
  const woken: Row[] = []
  for (const row of due) {
    const isBlocked = !allowed.has(row)
    if (isBlocked === (row.groupTurn === 'blocked')) continue
    const groupTurn = isBlocked ? 'blocked' : (turnAmong(unblocked, row) ?? drawTurn())
    const changed: Row = { ...row, groupTurn }
    rows.set(row.position, changed)
    if (!isBlocked) woken.push(changed)
  }
  return inQueueOrder([...unblocked, ...woken])
}

/** Returns undefined if the woken job goes to the end. See `wokenTurn`. */
function turnAmong(ready: readonly Row[], { application, queue }: Row): number | undefined {
  const last = ready
    .filter((row) => row.application === application && row.queue.route === queue.route)
    .filter((row) => row.queue.priority === queue.priority)
    .slice(0, wokenTurn.searched)
    .filter(({ groupTurn, queue: { groupLimit } }, at, head) => {
      const isRepeat = groupLimit && groupLimit.key === head[at - 1]?.queue.groupLimit?.key
      return groupTurn === undefined && !isRepeat
    })[wokenTurn.behind - 1]
  return last && queuePlaceOf(last) + 1
}

function inQueueOrder(rows: Row[]): Row[] {
  return rows.sort(
    (one, other) =>
      other.queue.priority - one.queue.priority || queuePlaceOf(one) - queuePlaceOf(other),
  )
}

function queuePlaceOf(row: Row): number {
  return Math.max(placeOf(row), typeof row.groupTurn === 'number' ? row.groupTurn : 0)
}

/** @param roomOf how many starts a row's rate has left */
function withinGroupLimits(
  ready: readonly Row[],
  rows: ReadonlyMap<number, Row>,
  roomOf: (row: Row) => number,
): Row[] {
  const groupOf = ({ application, queue }: Row): string => `${application} ${queue.groupLimit?.key}`
  const running = Map.groupBy(
    [...rows.values()].filter(({ death, queue }) => death === null && queue.isRunning),
    groupOf,
  )
  // A claim takes the jobs of one route, and a route that is paused must not use up the group's share.
  const ahead = new Map<string, number>()
  return ready.filter((row) => {
    const { groupLimit, isRunning, route } = row.queue
    if (groupLimit === undefined || isRunning || route === 'unrouted') return true
    const name = `${groupOf(row)} ${route}`
    const rank = (ahead.get(name) ?? 0) + 1
    ahead.set(name, rank)
    return rank <= Math.min(groupLimit.max - (running.get(groupOf(row))?.length ?? 0), roomOf(row))
  })
}

/** Returns the rows that wait for nothing but their group's limit or a worker. */
export function dueRows(rows: ReadonlyMap<number, Row>): Row[] {
  const keyOf = ({ application, queue }: Row): string => `${application} ${queue.orderingKey}`
  const pending = [...rows.values()].filter(({ death }) => death === null)
  const busyKeys = new Set(pending.filter(({ queue }) => queue.isRunning).map(keyOf))
  const ready = pending.filter((row) => {
    if (row.queue.orderingKey === undefined || row.queue.isRunning) return row.dueMs === 0
    const isFirst = !busyKeys.has(keyOf(row))
    busyKeys.add(keyOf(row))
    return isFirst && row.dueMs === 0
  })
  return ready.sort(
    (one, other) => other.queue.priority - one.queue.priority || placeOf(one) - placeOf(other),
  )
}

function placeOf({ position, turn }: Row): number {
  return turn || position
}

export function rescheduled(row: Row, dueMs: number): Row {
  const expiresMs = row.expiresMs + Math.max(0, dueMs - (row.runAtMs ?? row.acceptedMs))
  return { ...row, dueMs, runAtMs: dueMs, expiresMs }
}

export function jobOf(row: Row, nowMs: number): StoredJob {
  const { position, id, application, envelope, acceptedMs, expiresMs, attempts, failures } = row
  return {
    ...{ position, id, application, envelope, acceptedMs, expiresMs, attempts, failures },
    ...(row.queue.isRunning && row.attempt),
    ...(row.isWoken && { isWoken: true }),
    payloadBytes: row.payload.length,
    runAtMs: row.runAtMs ?? acceptedMs,
    state: row.death === null ? jobStateOf(row, row.queue, nowMs) : 'dead',
  }
}

export function deadLetterOf(row: Row): DeadLetter {
  const { position, id, application, envelope, acceptedMs, expiresMs, attempts, failures } = row
  return {
    ...{ position, id, application, envelope, acceptedMs, expiresMs, attempts, failures },
    ...(row.death as NonNullable<Row['death']>),
    payloadBytes: row.payload.length,
  }
}

/** @param check throws if the store is closed */
export function memoryQueues(
  rows: Map<number, Row>,
  check: () => void,
  drawTurn: () => number,
  records: () => Iterable<JobRecord>,
  rates: MemoryRates,
): JobQueues {
  const pending = (): Row[] => {
    check()
    return [...rows.values()].filter(({ death }) => death === null)
  }
  const find = (id: string): Row | undefined =>
    pending().find((row) => row.id === id && !row.isClaimed && !row.queue.isRunning)
  const queues: JobQueues = {
    poll: async (nowMs) => {
      let nextDueMs: number | null = null
      for (const row of pending()) {
        if (row.dueMs > nowMs) {
          nextDueMs = Math.min(nextDueMs ?? row.dueMs, row.dueMs)
          continue
        }
        const { isRunning, route: before } = row.queue
        const route = isRunning ? 'lost' : row.expiresMs <= nowMs ? 'unrouted' : before
        if (row.dueMs === 0 && route === before) continue
        rows.set(row.position, {
          ...row,
          dueMs: 0,
          isClaimed: false,
          ...(row.turn === 0 && { turn: drawTurn() }),
          queue: { ...row.queue, route },
        })
      }
      const claimable = new Set(readyRows(rows, drawTurn, (row) => rates.roomOf(row, nowMs)))
      for (const row of pending()) {
        const { groupLimit } = row.queue
        if (!groupLimit || row.dueMs !== 0 || claimable.has(row)) continue
        rows.set(row.position, { ...row, blockedMs: nowMs })
        if (!groupLimit.rate) continue
        // A rate with room is about to be used up by the jobs ahead.
        const untilMs = rates.waitOf(row, nowMs)?.untilMs ?? nowMs + groupLimit.rate.perMs
        nextDueMs = Math.min(nextDueMs ?? untilMs, untilMs)
      }
      const queues = Map.groupBy(claimable, (row) => `${row.application} ${row.queue.route}`)
      const ready = [...queues.values()].map((all) => {
        const { application, queue } = all[0] as Row
        return {
          application,
          position: queuePlaceOf(all[0] as Row),
          route: queue.route,
          priority: queue.priority,
        }
      })
      return { ready, nextDueMs }
    },
    count: async (nowMs, isDormant) => {
      check()
      return [...Map.groupBy(rows.values(), (row) => row.application)].map(([application, all]) => {
        const counts = { waiting: 0, delayed: 0, running: 0, retrying: 0, dead: 0 }
        let oldestDueMs: number | null = null
        for (const row of all) {
          const { state, runAtMs } = jobOf(row, nowMs)
          counts[state] += 1
          if (state !== 'waiting' || isDormant?.(row.queue.route, application)) continue
          oldestDueMs = Math.min(oldestDueMs ?? Infinity, Math.max(runAtMs, row.blockedMs ?? 0))
        }
        return { application, ...counts, oldestDueMs }
      })
    },
    countWithKept: async (nowMs, prefix) => {
      const ids = new Set(Array.from(rows.values(), ({ id }) => id))
      const kept = countKeptJobs(records(), ids, nowMs, prefix)
      return { stored: await queues.count(nowMs), kept }
    },
    cancel: async (id) => rows.delete(find(id)?.position ?? 0),
    priorityOf: async (id) => pending().find((row) => row.id === id)?.queue.priority ?? null,
    raisePriority: async (application, ids, priority) => {
      const wanted = new Set(ids)
      const idle = [...pending()].filter(
        (row) => row.application === application && !row.queue.isRunning,
      )
      const lastByKey = new Map<string | undefined, number>()
      for (const { id, position, queue } of idle)
        if (wanted.has(id) && queue.orderingKey !== undefined)
          lastByKey.set(
            queue.orderingKey,
            Math.max(position, lastByKey.get(queue.orderingKey) ?? 0),
          )
      for (const row of idle) {
        const { queue } = row
        const isAhead = row.position < (lastByKey.get(queue.orderingKey) ?? 0)
        if ((wanted.has(row.id) || isAhead) && queue.priority < priority)
          rows.set(row.position, { ...row, queue: { ...queue, priority } })
      }
    },
    markWoken: async (id) => {
      for (const row of pending())
        if (row.id === id) rows.set(row.position, { ...row, isWoken: true })
    },
    reschedule: async (id, dueMs) => {
      const row = find(id)
      if (row === undefined) return false
      rows.set(row.position, rescheduled(row, dueMs))
      return true
    },
  }
  return queues
}

/** @param stored the ids of the jobs that still have their row, and are counted there */
function countKeptJobs(
  records: Iterable<JobRecord>,
  stored: ReadonlySet<string>,
  nowMs: number,
  prefix: string,
): [list: string, count: number][] {
  const listByJob = new Map<string, string>()
  for (const { id, name, expiresMs } of records) {
    const job = name.slice(name.indexOf('.') + 1)
    if (id.startsWith(listScope + prefix) && expiresMs > nowMs && !stored.has(job))
      listByJob.set(job, id.slice(listScope.length))
  }
  const lists = Map.groupBy(listByJob.values(), (list) => list)
  return [...lists].map(([list, { length }]) => [list, length])
}
