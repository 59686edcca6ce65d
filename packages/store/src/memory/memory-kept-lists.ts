import type { JobRecord, KeptLists } from '@nodosum/kernel'
import { inScope, listScope } from '../record-rows.ts'

/** @param records by id and name */
export function memoryKeptLists(records: () => Map<string, JobRecord>): KeptLists {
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
        for (const name of ['labels', 'payload', 'progress']) records().delete(`${id} ${name}`)
      return ids.filter((id) => records().delete(`${id} outcome`)).length
    },
  }
}

/** @param stored the ids of the jobs that still have their row, and are counted there */
export function countKeptJobs(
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
