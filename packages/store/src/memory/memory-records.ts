/** The job records of `memoryStore`, and what a shared one adds. */

import type {
  JobQueues,
  JobRecord,
  JobRecords,
  KeptLists,
  MessageToStore,
  RunEnd,
  ScheduleRow,
  SharedJobs,
  SharedQueues,
  StoredJob,
  StoredRun,
} from '@nodosum/kernel'
import { familyKeyIn } from '@nodosum/kernel/internal'
import { inScope, listScope, withAttached } from '../record-rows.ts'
import { memoryFamilies } from './memory-families.ts'
import { deadLetterOf, dueRows, jobOf, type Row, rescheduled } from './memory-queues.ts'
import type { MemoryRates } from './memory-rates.ts'

export interface MemoryTables {
  readonly messages: Map<number, Row>
  /** By id and name. */
  readonly records: Map<string, JobRecord>
  readonly pauses: Set<string>
  readonly facts: Map<'subscribers', string>
  readonly schedules: Map<string, ScheduleRow & { readonly dueMs: number }>
  /** The last run of each schedule, by its key. */
  readonly runs: Map<string, { readonly start: StoredRun; end?: Omit<RunEnd, 'key'> }>
  readonly rates: MemoryRates
}

function put(records: MemoryTables['records'], record: JobRecord): void {
  for (const one of withAttached(record)) records.set(`${one.id} ${one.name}`, one)
}

/** @param tables throws if the store is closed */
export function memoryRecords(tables: () => MemoryTables): JobRecords {
  return {
    cluster: '',
    readAll: async (id, nowMs) =>
      [...tables().records.values()]
        .filter((record) => record.id === id && record.expiresMs > nowMs)
        .sort((one, other) => other.expiresMs - one.expiresMs)
        .slice(0, 1_000),
    lists: memoryKeptLists(() => tables().records),
    read: async (id) =>
      ['outcome', 'labels', 'progress', 'stopped', 'undone'].flatMap(
        (name) => tables().records.get(`${id} ${name}`) ?? [],
      ),
    write: async (record, overwrites) => {
      const [{ records }, key] = [tables(), `${record.id} ${record.name}`]
      if (overwrites || !records.has(key)) put(records, record)
    },
    prune: async (nowMs) => {
      const { records, messages } = tables()
      const stored = new Set([...messages.values()].map(({ id }) => id))
      const families = new Set<string | null>()
      // The record of a family precedes the outcomes of its children.
      for (const [key, { id, name, value, expiresMs }] of records) {
        const parent = name.startsWith('parent ') ? name.split(' ')[1] : undefined
        const job = name === 'latest' ? value : (parent ?? id)
        const isNeeded = ['outcome', 'cancelled', 'payload'].includes(name)
          ? name !== 'payload' && families.has(familyKeyIn(id))
          : stored.has(job) || (records.get(`${job} outcome`)?.expiresMs ?? 0) > nowMs
        if (expiresMs <= nowMs && !isNeeded) records.delete(key)
        else if (parent !== undefined) families.add(id)
      }
    },
  }
}

/** @param records by id and name */
function memoryKeptLists(records: () => Map<string, JobRecord>): KeptLists {
  const entries = (prefix = ''): JobRecord[] =>
    [...records().values()]
      .filter(({ id }) => id.startsWith(listScope + prefix))
      .map((one) => ({ ...one, id: one.id.slice(listScope.length) }))
  return {
    names: async (prefix) => [...new Set(entries(prefix).map(({ id }) => id))],
    entries: async (lists, { from, before, limit }) =>
      entries()
        .filter(({ id, name }) => lists.includes(id) && name >= from && name < before)
        .sort((one, other) => (one.name < other.name ? 1 : -1))
        .slice(0, limit),
    read: async (ids, names) =>
      ids.flatMap((id) => names.flatMap((name) => records().get(`${id} ${name}`) ?? [])),
    // Each outcome is written together with its entries.
    unlisted: async () => [],
    hasOtherClusters: async () => false,
    enlist: async () => undefined,
    remove: async (listed, ids) => {
      for (const { id, name } of inScope(listed)) records().delete(`${id} ${name}`)
      for (const id of ids)
        for (const name of ['labels', 'payload', 'progress', 'cancelled'])
          records().delete(`${id} ${name}`)
      return ids.filter((id) => records().delete(`${id} outcome`)).length
    },
  }
}

export function memorySharedJobs(
  tables: () => MemoryTables,
  append: (message: MessageToStore, position?: number) => number,
): Omit<SharedJobs, 'id' | 'leaseMs' | 'queues'> {
  const pending = (wanted: string): Row[] =>
    [...tables().messages.values()].filter(
      ({ id, death }) =>
        death === null && (wanted.endsWith('~') ? id.startsWith(wanted) : id === wanted),
    )
  const idle = (id: string): Row[] => pending(id).filter(({ queue }) => !queue.isRunning)
  const begun = (id: string): JobRecord[] =>
    [...tables().records.values()].filter((one) => one.id === id && one.name.startsWith('step '))
  const finished = (id: string): JobRecord[] => begun(id).filter(({ value }) => value !== '')
  const stored = (id: string, name: string): string =>
    tables().records.get(`${id} ${name}`)?.value ?? ''
  const setSchedule = (row: ScheduleRow, nowMs: number): number => {
    const old = tables().schedules.get(row.key) ?? row
    const { tickMs } = old.timing === row.timing || old.tickMs <= nowMs ? old : row
    tables().schedules.set(row.key, { ...row, tickMs, dueMs: tickMs })
    return tickMs
  }
  const startRun = (key: string, job: MessageToStore, plannedMs = job.acceptedMs): boolean => {
    const row = tables().schedules.get(key)
    if (row === undefined) return false
    append(job)
    const start = { messageId: job.id, plannedMs, timing: row.timing, nextMs: row.tickMs }
    tables().runs.set(key, { start })
    return true
  }
  const endRun = ({ key, ...end }: RunEnd): void => {
    const run = tables().runs.get(key)
    if (run?.start.messageId !== end.messageId) return
    const isFinal = run.end?.state === 'completed' || run.end?.state === 'cancelled'
    if (!isFinal || end.state === 'cancelled') run.end = end
  }
  let onReplaced: ((job: StoredJob) => Promise<void>) | undefined
  return {
    families: memoryFamilies(tables, append),
    appendUnique: async (message, { key, replaces, expiresMs }) => {
      const { messages, records } = tables()
      const newest = pending(key).at(-1)
      const id = replaces ? message.id : (newest ?? message).id
      records.set(`${key} latest`, { id: key, name: 'latest', value: id, expiresMs })
      if (id !== message.id) return { id, status: 'kept' }
      const old = newest?.queue.isRunning ? undefined : newest
      const inherits = old?.queue.orderingKey === message.placement?.orderingKey
      if (old !== undefined && !inherits) messages.delete(old.position)
      append(message, inherits ? old?.position : undefined)
      return { id, status: old === undefined ? 'added' : 'replaced' }
    },
    giveWay: async (id, attempts, nowMs) => {
      const [row] = pending(id)
      if (row?.attempts !== attempts) return false
      const isDue = (one: Row): boolean =>
        one.position > row.position && jobOf(one, nowMs).state !== 'delayed'
      if (!pending(`${id.split('~')[0]}~`).some(isDue)) return false
      tables().messages.delete(row.position)
      await onReplaced?.({ ...jobOf(row, 0), payload: row.payload })
      return true
    },
    watchReplaced: (listener) => {
      onReplaced = listener
    },
    latestOf: async (key) => tables().records.get(`${key} latest`)?.value ?? null,
    snapshot: async (wanted, nowMs) => {
      const { messages, records } = tables()
      const [latest, rows] = [records.get(`${wanted} latest`)?.value ?? wanted, pending(wanted)]
      const isLatest = ({ id }: Row): boolean => id === latest
      const row = rows.find(isLatest) ?? rows.at(-1) ?? [...messages.values()].find(isLatest)
      return {
        job: row && (row.death === null ? jobOf(row, nowMs) : deadLetterOf(row)),
        records: ['outcome', 'labels', 'progress'].flatMap(
          (name) => records.get(`${row?.id ?? latest} ${name}`) ?? [],
        ),
      }
    },
    ended: async (ids) => {
      const ended = new Set(ids)
      for (const { id, death } of tables().messages.values()) if (death === null) ended.delete(id)
      return [...ended]
    },
    find: async (id, nowMs) => pending(id).map((row) => jobOf(row, nowMs)),
    withPayloads: async (ids) =>
      ids.flatMap(pending).map((row) => ({ ...jobOf(row, 0), payload: row.payload })),
    change: async (ids, dueMs, _transaction, { records = [], runs = [], stops } = {}) =>
      ids.flatMap(stops ? pending : idle).map((row) => {
        for (const one of records) if (one.id === row.id) put(tables().records, one)
        for (const run of runs) if (run.messageId === row.id) endRun(run)
        if (dueMs === null) tables().messages.delete(row.position)
        else tables().messages.set(row.position, rescheduled(row, dueMs))
        return row.id
      }),
    beginStep: async ({ id, name }) => (pending(id).length === 0 ? null : stored(id, name)),
    resumeStep: async (step) => {
      const { id, name } = step
      if (pending(id).length === 0) return null
      if (stored(id, name) === '') tables().records.set(`${id} ${name}`, { ...step, value: '' })
      return { value: stored(id, name), failed: stored(id, `failed ${name}`) }
    },
    finishStep: async (step) => {
      const [{ records }, key] = [tables(), `${step.id} ${step.name}`]
      if (stored(step.id, step.name) === '') records.set(key, step)
      return stored(step.id, step.name)
    },
    begunSteps: async (id) => begun(id).map(({ name }) => name),
    finishedSteps: async (id, offset) => ({ steps: finished(id).slice(offset), next: null }),
    steps: async (id, limit) => finished(id).slice(-limit),
    pauses: async () => [...tables().pauses].sort(),
    setPaused: async (name, isPaused) => void tables().pauses[isPaused ? 'add' : 'delete'](name),
    recordSubscribers: async (list) => {
      if (list !== null) tables().facts.set('subscribers', list)
    },
    knownSubscribers: () => tables().facts.get('subscribers') ?? null,
    refreshSubscribers: () => null,
    setSchedule: async (row, nowMs) => void setSchedule(row, nowMs),
    retimeSchedule: async (row, nowMs) => {
      const old = tables().schedules.get(row.key)
      return old === undefined ? null : setSchedule({ ...old, ...row }, nowMs)
    },
    pauseSchedule: async (key) => {
      const old = tables().schedules.get(key)
      if (old !== undefined) tables().schedules.set(key, { ...old, tickMs: 0, dueMs: 0 })
      return old !== undefined
    },
    resumeSchedule: async ({ key, timing, tickMs }) => {
      const { schedules, runs } = tables()
      const [old, run] = [schedules.get(key), runs.get(key)]
      if (old?.tickMs !== 0 || old.timing !== timing) return false
      schedules.set(key, { ...old, tickMs, dueMs: tickMs })
      if (run !== undefined) runs.set(key, { ...run, start: { ...run.start, nextMs: tickMs } })
      return true
    },
    rewriteSchedule: async ({ key, value, revision }, newRevision) => {
      const old = tables().schedules.get(key)
      if (old?.revision !== revision) return false
      tables().schedules.set(key, { ...old, value, revision: newRevision, dueMs: old.tickMs })
      return true
    },
    removeSchedule: async (key) => {
      tables().runs.delete(key)
      return tables().schedules.delete(key)
    },
    schedules: async (from, to, limit, pattern = '') =>
      [...tables().schedules.values()]
        // oxlint-disable-next-line security/detect-non-literal-regexp -- The caller escapes the user's text.
        .filter(({ key }) => key >= from && key <= to && new RegExp(pattern, 'i').test(key))
        .sort((one, other) => (one.key < other.key ? -1 : 1))
        .slice(0, limit),
    claimSchedules: async (nowMs, untilMs, limit) => {
      const { schedules } = tables()
      const due = [...schedules.values()]
        .filter(({ dueMs }) => dueMs > 0 && dueMs <= nowMs)
        .slice(0, limit)
      for (const row of due) schedules.set(row.key, { ...row, dueMs: untilMs })
      return due
    },
    fire: async (ticks) => {
      const { schedules } = tables()
      for (const { schedule, nextMs, job, plannedMs } of ticks) {
        const row = schedules.get(schedule.key)
        if (row?.revision !== schedule.revision || row.tickMs !== schedule.tickMs) continue
        schedules.set(row.key, { ...schedule, tickMs: nextMs, dueMs: nextMs })
        startRun(row.key, job, plannedMs ?? row.tickMs)
      }
    },
    startRun: async (key, job) => startRun(key, job),
    endRun: async (end) => endRun(end),
    lastRuns: async (keys, nowMs) => {
      const found = new Map<string, StoredRun>()
      for (const key of keys) {
        const run = tables().runs.get(key)
        if (run === undefined) continue
        const [row] = pending(run.start.messageId)
        found.set(key, { ...run.start, ...(row ? { state: jobOf(row, nowMs).state } : run.end) })
      }
      return found
    },
  }
}

/** Adds replacements, pauses and schedules to the poll of a local store. */
export function sharedPoll(
  { poll }: JobQueues,
  tables: () => MemoryTables,
  shared: SharedJobs,
): JobQueues['poll'] {
  return async (nowMs) => {
    for (const { id, attempts, givesWay, death, queue } of tables().messages.values())
      if (givesWay && death === null && !queue.isRunning) await shared.giveWay(id, attempts, nowMs)
    const { pauses, schedules } = tables()
    const [next] = [...schedules.values()]
      .filter(({ dueMs }) => dueMs > 0)
      .sort((one, other) => one.dueMs - other.dueMs)
    return { pauses: [...pauses], nextTickMs: next?.dueMs, ...(await poll(nowMs)) }
  }
}

/** One process's view of the queues of a shared store. Nothing is parked, vacuumed or late in memory. */
export class MemorySharedQueues implements SharedQueues {
  readonly scannedBytes = 0
  readonly unclaimingIds: readonly string[] = []
  readonly #tables: () => MemoryTables
  readonly #runningMax = new Map<string, number>()
  #onReady: Parameters<SharedQueues['watchKeys']>[0] | undefined

  constructor(tables: () => MemoryTables) {
    this.#tables = tables
  }

  async renew(...[claims, dueMs, contested]: Parameters<SharedQueues['renew']>): Promise<string[]> {
    const { messages, records } = this.#tables()
    return claims.flatMap(({ position, id, attempts }) => {
      const row = messages.get(position)
      if (row?.id !== id && contested.includes(id)) return id
      if (row?.death !== null || row.id !== id) return records.has(`${id} stopped`) ? id : []
      if (!row.queue.isRunning || row.attempts !== attempts) return id
      messages.set(position, { ...row, dueMs })
      return []
    })
  }

  watchKeys(onReady: Parameters<SharedQueues['watchKeys']>[0]): void {
    this.#onReady = onReady
  }

  /** Call when a job has completed. The next job of its key or group is most likely in the same queue. */
  acked({ application, queue: { route, priority, orderingKey, groupLimit } }: Row): void {
    if ((orderingKey ?? groupLimit) !== undefined) this.#onReady?.({ application, route, priority })
  }

  limitRunning(application: string, max: number): void {
    this.#runningMax.set(application, max)
  }

  /** How many more jobs of the application may start. */
  roomOf(application: string): number {
    const max = this.#runningMax.get(application)
    if (max === undefined) return Infinity
    const running = [...this.#tables().messages.values()].filter(
      (row) => row.application === application && row.death === null && row.queue.isRunning,
    )
    return Math.max(0, max - running.length)
  }

  maintain(): void {}

  adoptCount(): void {}

  async recoverKeys(): Promise<void> {}

  async recoverGroups(): Promise<void> {}

  requireRates(): null {
    return null
  }

  async pauseGroup(
    ...[group, nowMs, forMs]: Parameters<SharedQueues['pauseGroup']>
  ): Promise<void> {
    this.#tables().rates.pause(group.application, group.key, group.perMs, nowMs + forMs)
  }

  async heldGroups(
    ...[filter, nowMs, limit]: Parameters<SharedQueues['heldGroups']>
  ): ReturnType<SharedQueues['heldGroups']> {
    const { messages, rates } = this.#tables()
    const held = dueRows(messages).filter(
      ({ application, queue: { groupLimit }, groupTurn }) =>
        groupTurn === 'blocked' &&
        application === (filter.application ?? application) &&
        groupLimit?.key === (filter.key ?? groupLimit?.key),
    )
    const groups = Map.groupBy(held, (row) => `${row.application} ${row.queue.groupLimit?.key}`)
    return [...groups.values()].slice(0, limit).map((rows) => {
      const first = rows[0] as Row
      return { id: first.id, untilMs: null, isPaused: false, ...rates.waitOf(first, nowMs) }
    })
  }

  async abandoned(): Promise<never[]> {
    return []
  }

  async checkVacuum(): Promise<null> {
    return null
  }
}
