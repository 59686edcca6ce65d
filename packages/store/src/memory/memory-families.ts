/** The families of a shared store in memory. */
import type { ChildState, Families, JobRecord, MessageToStore } from '@nodosum/kernel'
import { childIdOf } from '@nodosum/kernel/internal'
import { jobOf, type Row } from './memory-queues.ts'

interface FamilyTables {
  readonly messages: Map<number, Row>
  /** By id and name. */
  readonly records: Map<string, JobRecord>
}

export function memoryFamilies(
  tables: () => FamilyTables,
  append: (message: MessageToStore) => number,
): Families {
  const pending = (): Row[] => [...tables().messages.values()].filter(({ death }) => death === null)
  return {
    append: async ({ replacesUntilMs, ...record }, jobs) => {
      const [{ records }, key] = [tables(), `${record.id} ${record.name}`]
      const old = records.get(key)
      if (old !== undefined && old.expiresMs > replacesUntilMs) return old.value
      records.set(key, record)
      return jobs.map((job) => append(job))
    },
    wakeParent: async (key, nowMs, transaction) => {
      const [{ messages, records }, rows] = [tables(), pending()]
      if (transaction === undefined && rows.some(({ id }) => id.startsWith(key))) return false
      const [, parentId, , step] = (
        records.values().find(({ id }) => id === key)?.name ?? ''
      ).split(' ')
      const parent = rows.find(({ id }) => id === parentId)
      if (parent === undefined || records.get(`${parentId} step ${step}`)?.value) return false
      if (parent.queue.isRunning) messages.set(parent.position, { ...parent, isWoken: true })
      else if (Number(parent.runAtMs) > nowMs) {
        const { turn: _, ...first } = parent
        messages.set(parent.position, { ...first, dueMs: nowMs, runAtMs: nowMs })
      }
      return true
    },
    states: async (key, count, nowMs) => {
      const { messages, records } = tables()
      const rows = new Map(messages.values().map((row) => [row.id, row]))
      return Array.from({ length: count }, (_, index): ChildState => {
        const id = childIdOf(key, index)
        const row = rows.get(id)
        if (row?.death === null) return jobOf(row, nowMs).state
        if (!records.has(`${id} outcome`)) return row === undefined ? 'unknown' : 'dead'
        return records.has(`${id} cancelled`) ? 'cancelled' : 'completed'
      })
    },
    outcomes: async (from, to, bytesMax) => {
      let bytes = 0
      return [...tables().records.values()]
        .filter(({ id, name }) => name === 'outcome' && id >= from && id <= to)
        .sort((one, other) => (one.id < other.id ? -1 : 1))
        .filter(({ value }) => {
          bytes += value.length
          return bytes - value.length < bytesMax
        })
    },
    idle: async (prefixes, nowMs) =>
      pending()
        .filter(({ id, queue }) => !queue.isRunning && prefixes.some((one) => id.startsWith(one)))
        .slice(0, 1_000)
        .map((row) => jobOf(row, nowMs)),
  }
}
