/** Counts the server's statements by kind. The patterns must fit the statements of the last release too. */
import type pg from 'pg'

/** The first that fits names the statement. */
const kinds: Readonly<Record<string, RegExp>> = {
  shop: /\bshop_(orders|handled)\b|^(BEGIN|COMMIT)$/,
  enqueue: /INSERT INTO \S+\.messages\b|FROM \S+\.add_jobs_/,
  claim: /FOR UPDATE SKIP LOCKED.*UPDATE \S+\.messages\b/s,
  poll: /\bheads AS\b/,
  ack: /^WITH gone AS \(DELETE FROM \S+\.messages\b/,
  count: /\bcount\(\*\).*\.messages\b/s,
  lock: /\.locks\b/,
  discovery: /\.nodes\b/,
}

export function kindOf(statement: string): string {
  return Object.entries(kinds).find(([, pattern]) => pattern.test(statement))?.[0] ?? 'other'
}

/** Totals since the server's start, without the benchmark's own questions. */
export async function statementsByKind(pool: pg.Pool): Promise<Record<string, number>> {
  const { rows } = await pool.query<{ query: string; calls: string }>(
    `SELECT query, calls FROM pg_stat_statements WHERE query !~ 'pg_stat_statements|AS other_clients'`,
  )
  const counts: Record<string, number> = {}
  for (const { query, calls } of rows) {
    const kind = kindOf(query)
    counts[kind] = (counts[kind] ?? 0) + Number(calls)
  }
  return counts
}

/** Without that of the caller, whose pool has only one. */
export async function connectionsOf(pool: pg.Pool): Promise<number> {
  const { rows } = await pool.query(
    `SELECT count(*)::int - 1 AS other_clients FROM pg_stat_activity WHERE backend_type = 'client backend'`,
  )
  return rows[0].other_clients
}
