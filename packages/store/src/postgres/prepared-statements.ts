/** Lets the server cache the plans of the statements that every job needs (benchmark `postgres-jobs`). */
import { hash } from 'node:crypto'
import { sqlStateOf } from './postgres-errors.ts'

/** Has a few entries per schema. */
const names = new Map<string, string>()

/** The name depends only on the text, because a pooler may run the statement that another process has given it. */
export function statementName(text: string): string {
  return names.getOrInsertComputed(text, () => `nodosum_${hash('sha256', text).slice(0, 32)}`)
}

/** Whether a pooler, a DISCARD, a migration or a wrapper has made a prepared statement fail before it ran. */
export function isPreparationLost(error: unknown): boolean {
  const state = sqlStateOf(error) ?? ''
  // PgBouncer gives all its own errors one code, including those after which the outcome is unknown.
  return (
    /^(26000|42P05|0A000)$/.test(state) ||
    (state === '08P01' && /prepared statement/.test(String(error))) ||
    // pg rejects a known name with another text, as when a wrapper adds the id of a request.
    /Prepared statements must be unique/.test(String(error))
  )
}

/**
 * A plan that was cached for an empty table scans a whole backlog, until the next ANALYZE. Statements therefore end
 * with this word as a comment, which gives a large table its own plans. It changes with each vacuum, because the
 * statements that follow one may be planned for the table that it has truncated.
 */
export function planGenerationSql(table: string): string {
  return `CASE WHEN pg_relation_size('${table}') < 1000000 THEN 'small' ELSE 'large' ||
    (pg_stat_get_vacuum_count('${table}'::regclass) + pg_stat_get_autovacuum_count('${table}'::regclass)) % 2 END`
}
