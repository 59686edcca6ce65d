/** How the stores keep the lists of kept jobs among their other records. */
import type { JobRecord } from '@nodosum/kernel'

/** Starts the id of each entry. In PostgreSQL, the cluster follows. */
export const listScope = 'kept '

export function inScope(entries: readonly JobRecord[], scope: string = listScope): JobRecord[] {
  return entries.map((entry) => ({ ...entry, id: scope + entry.id }))
}

export function withAttached({ attached, ...record }: JobRecord, scope?: string): JobRecord[] {
  return attached ? [record, ...attached.details, ...inScope(attached.entries, scope)] : [record]
}

/** One parameter for any number of rows. Each ends with the id of its job, and whether that job is listed. */
export function recordRows(records: readonly JobRecord[], scope?: string): string {
  const rowsOf = (record: JobRecord): unknown[] =>
    withAttached(record, scope).map(({ id, name, value, expiresMs }) => {
      return [id, name, value, expiresMs, record.id, record.attached !== undefined]
    })
  return JSON.stringify(records.flatMap(rowsOf))
}
