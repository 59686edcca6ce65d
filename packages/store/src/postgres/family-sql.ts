/** The statements for families. A child is pending while its row exists, and those of one call are a range of the index `messages_id`. */
import { jobStateSql } from '../job-state.ts'
import { insertAlikeRows } from './insert-values.ts'
import {
  briefLockWait,
  fastCompression,
  fewTexts,
  inIndexOrder,
  insertRows,
  jobColumns,
  placeColumns,
  type SqlSettings,
  unplanned,
  withWokenMark,
} from './postgres-sql.ts'

export type FamilySql = Readonly<
  Record<
    | 'appendFamilies'
    | 'appendAlikeFamily'
    | 'wakeParents'
    | 'childStates'
    | 'outcomes'
    | 'idleChildren',
    string
  >
>

export function familySql(settings: SqlSettings): FamilySql {
  const { schema } = settings
  const [messages, records] = [`${schema}.messages`, `${schema}.job_records`]
  const own = (index: number): string =>
    `((SELECT families FROM given) #>> ARRAY[old.id || ' ' || old.name, '${index}'])`
  const replaced = (column: string): string =>
    `CASE WHEN old.expires_ms <= ${own(4)}::bigint THEN excluded.${column} ELSE old.${column} END`
  // ON CONFLICT also sees a record that was committed while it waited. All nodes lock in the order of jsonb's keys.
  const append = (first: number, insertJobs: string, setting = 'true'): string => `WITH
    given (families) AS MATERIALIZED (SELECT $${first}::text::jsonb),
    stays AS (INSERT INTO ${records} AS old (id, name, value, expires_ms)
      SELECT f->>0, f->>1, f->>2, (f->3)::bigint FROM jsonb_each((SELECT families FROM given)) AS family (key, f)
      WHERE CASE WHEN $${first + 1}::int > 0 THEN ${setting} ELSE ${briefLockWait} AND ${fastCompression(settings)} END
      ON CONFLICT (id, name) DO UPDATE SET value = ${replaced('value')}, expires_ms = ${replaced('expires_ms')}
      RETURNING ${own(5)} AS at, value, value = ${own(2)} AS is_new),
    added AS (${insertJobs} RETURNING position)
    SELECT at, value FROM stays WHERE NOT is_new
    UNION ALL SELECT '-1', string_agg(position::text, ',' ORDER BY position) FROM added`
  const isAsleep = 'NOT running AND run_at_ms > $3::bigint'
  // Children mostly end in order, so a scan from the end passes few index entries of deleted rows.
  const lastChild = `(SELECT id FROM ${messages}, ${inIndexOrder}
    WHERE id > wanted || '.' AND id < wanted || '/' ORDER BY id DESC LIMIT 1)`
  const isWaiting = `(SELECT value FROM ${records}
    WHERE id = split_part(family.name, ' ', 2) AND name = 'step ' || split_part(family.name, ' ', 4)) <> '' IS NOT TRUE`
  return {
    appendFamilies: append(
      4,
      `${insertRows(settings)} FROM jsonb_array_elements($3::text::jsonb) AS r
        WHERE ${unplanned('r->>15 IN (SELECT at FROM stays WHERE is_new)')}`,
    ),
    appendAlikeFamily: append(
      12,
      `${insertAlikeRows(settings)} WHERE (SELECT is_new FROM stays)`,
      fastCompression(settings),
    ),
    // $2: the keys. $3: the time. $4 is 1 in the app's transaction.
    // Without its first place, a parent would wait for the children of all later parents.
    wakeParents: `UPDATE ${messages} SET due_ms = CASE WHEN ${isAsleep} THEN $3::bigint ELSE due_ms END,
        run_at_ms = CASE WHEN ${isAsleep} THEN $3::bigint ELSE run_at_ms END,
        turn = CASE WHEN ${isAsleep} THEN NULL ELSE turn END,
        claimed = CASE WHEN running THEN ${withWokenMark} ELSE claimed END
      WHERE id = ANY (ARRAY(SELECT (SELECT split_part(name, ' ', 2) FROM ${records} AS family WHERE id = wanted AND ${isWaiting} LIMIT 1)
          FROM ${fewTexts('$2')} WHERE $4::int > 0 OR ${lastChild} IS NULL))
        AND ${unplanned('cluster = $1')} AND CASE WHEN $4::int > 0 THEN true ELSE ${briefLockWait} END
      RETURNING ${placeColumns}`,
    // The planner cannot see the count, or it would spend more on JIT compilation than on the lookups.
    childStates: `SELECT string_agg(coalesce(
          (SELECT ${jobStateSql('$3::bigint')} FROM ${messages} WHERE id = child LIMIT 1),
          (SELECT CASE WHEN EXISTS (SELECT FROM ${records} WHERE id = child AND name = 'cancelled' OFFSET 0)
            THEN 'cancelled' ELSE 'completed' END FROM ${records} WHERE id = child AND name = 'outcome'),
          (SELECT 'dead' FROM ${schema}.dead_letters WHERE id = child LIMIT 1), 'unknown'), ',' ORDER BY at) AS states
      FROM (SELECT at, $1::text || '.0' || lpad(at::text, 5, '0') AS child
        FROM generate_series(0, (SELECT $2::int - 1)) AS at WHERE at + 0 = at OFFSET 0) AS children`,
    outcomes: `SELECT id, name, value, expires_ms FROM (
        SELECT *, sum(octet_length(value)) OVER (ORDER BY id) - octet_length(value) AS bytes_before FROM ${records}
        WHERE id BETWEEN $1 AND $2 AND name = 'outcome') AS page WHERE bytes_before < $3::int ORDER BY id`,
    idleChildren: `SELECT job.* FROM ${fewTexts('$3')}, LATERAL (
        SELECT ${jobColumns('$2::bigint')} FROM ${messages}, ${inIndexOrder} WHERE id > wanted AND id < wanted || 'g'
          AND ${unplanned('cluster = $1 AND NOT running')} ORDER BY id LIMIT 1000) AS job LIMIT 1000`,
  }
}
