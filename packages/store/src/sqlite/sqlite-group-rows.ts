/** The statements that read and count the rows of one group. Each ends with the parameters of `groupValues`. */

import { type GroupFilter, groupKeys, type Page, sqliteGroupName } from '../group-names.ts'
import { jobStateSql, runAtSql } from '../job-state.ts'
import { jobColumns, letterColumns } from './queue-table.ts'

const { condition, key } = sqliteGroupName
const isPending = '(died_ms IS NULL)'
const state = `iif(${isPending}, ${jobStateSql('?')}, 'dead')`

/** No statement names this index, so a file works without it until the disk has room. */
export const groupIndexes: Readonly<Record<string, string>> = {
  group_names: `CREATE INDEX group_names ON messages (${key}, ${isPending}) WHERE ${condition}`,
}

const part = `SELECT * FROM (SELECT position FROM messages WHERE ${condition} AND ${key} = ? AND ${isPending} = ?
  AND position > ? AND application = coalesce(?, application) AND coalesce(${state} = ?, 1) ORDER BY position LIMIT ?)`
const rows = `messages WHERE position IN (${[part, part, part].join(' UNION ALL ')}) ORDER BY position LIMIT ?`

export const groupStatements = {
  groupJobs: `SELECT ${jobColumns}, iif(length(payload) <= ?, payload, NULL) AS payload FROM ${rows}`,
  groupLetters: `SELECT ${letterColumns} FROM ${rows}`,
  groupTally: `SELECT application, envelope, state, json_group_array(id) AS ids, min(run_at) AS first_ms, max(position) AS last
    FROM (SELECT position, id, application, envelope, ${state} AS state, ${runAtSql} AS run_at FROM ${rows})
    GROUP BY application, envelope, state`,
}

export function groupValues(
  filter: GroupFilter,
  { after, limit }: Page,
): (string | number | null)[] {
  const { group, nowMs, application = null, state: wanted = null } = filter
  const values = [Number(wanted !== 'dead'), after, application, nowMs, wanted, limit]
  return [...groupKeys(group).flatMap((one) => [one, ...values]), limit]
}
