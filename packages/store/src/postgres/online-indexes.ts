/** The indexes that migrations add to existing tables. On a large table, a node builds them concurrently. */
import { postgresGroupName } from '../group-names.ts'
import { isOwnSql } from './name-conflicts.ts'

/** The `written` of an outcome that has entries in the lists of kept jobs. Unlike a column, it needs no migration. */
export const listedMark = "'infinity'"

/** An id with a space is not that of a job. */
export const isUnlistedSql: string = `name = 'outcome' AND written <> ${listedMark} AND strpos(id, ' ') = 0`

export interface OnlineIndex {
  readonly name: string
  readonly table: string
  readonly definition: string
  /** An index that the operator has built under another name counts too. */
  readonly isMissingSql: string
}

function lacksSql(table: string, pattern: string): string {
  return `NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.${table}')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree ${pattern}')`
}

export const deadLetterIndex: OnlineIndex = {
  name: 'dead_letters_id_idx',
  table: 'dead_letters',
  definition: '(id)',
  isMissingSql: lacksSql('dead_letters', '(id)'),
}

/** For pages of dead letters: the oldest of an application, its newest, and the newest of all. */
export const deadPageIndexes: readonly OnlineIndex[] = [
  ['application', 'position'],
  ['application', 'died_ms', 'position'],
  ['died_ms', 'position'],
].map((columns) => {
  const definition = `(${columns.join(', ')})`
  return {
    name: `dead_letters_${columns.join('_')}_idx`,
    table: 'dead_letters',
    definition,
    isMissingSql: lacksSql('dead_letters', definition.replace('position', '"position"')),
  }
})

/** For the rows of one group. `position + 0` is an order that the primary key cannot offer the planner instead. */
export const groupNameIndexes: readonly OnlineIndex[] = ['messages', 'dead_letters'].map(
  (table) => ({
    name: `${table}_group_name_idx`,
    table,
    definition: `(${postgresGroupName.key}, (position + 0))
      WHERE ${postgresGroupName.condition}`,
    isMissingSql: lacksSql(table, '(%split_part(envelope%) WHERE %'),
  }),
)

export const unlistedIndex: OnlineIndex = {
  name: 'job_records_id_idx',
  table: 'job_records',
  definition: `(id) WHERE ${isUnlistedSql}`,
  isMissingSql: `${isOwnSql('job_records', "to_regnamespace('nodosum')")}
    AND ${lacksSql('job_records', '(id) WHERE %infinity%')}`,
}

/** `placeOf` in SQL. */
export const placeSql = 'greatest(position, turn)'

export function hasColumnSql(table: string, column: string): string {
  return `EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.${table}') AND attname = '${column}')`
}

export const turnIndex: OnlineIndex = {
  name: 'messages_turn_idx',
  table: 'messages',
  definition: `(cluster, application, route, priority DESC, ${placeSql}) WHERE due_ms = 0 AND attempts >= 0`,
  isMissingSql: `${hasColumnSql('messages', 'turn')}
    AND ${lacksSql('messages', '(%GREATEST(%turn)) WHERE %')}`,
}

export const isBlockedSql = 'due_ms = blocked_until_ms'

export const groupStages = { running: 0, ready: 1, blocked: 2 } as const

/** Null for a job that waits for something else than its group. */
export const groupStageSql: string = `(CASE WHEN running THEN ${groupStages.running} WHEN due_ms = 0 THEN ${groupStages.ready} WHEN ${isBlockedSql} THEN ${groupStages.blocked} END)`

/** A job's place in its group. A woken job gets a new turn in its queue, so `group_place` saves the place that it had. */
export const groupPlaceSql: string = `coalesce(group_place, ${placeSql})`

export const groupIndex: OnlineIndex = {
  name: 'messages_group_idx',
  table: 'messages',
  definition: `(cluster, ${groupStageSql}, application, group_key, route, priority DESC, ${groupPlaceSql}) WHERE group_key IS NOT NULL`,
  isMissingSql: `${hasColumnSql('messages', 'blocked_until_ms')}
    AND ${lacksSql('messages', '(%blocked_until_ms%) WHERE (group_key IS NOT NULL)')}`,
}

export function dropInvalidIndexSql({ name, table }: OnlineIndex): string {
  return `  -- An interrupted concurrent build leaves an invalid index.
  IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.${name}')
      AND indrelid = to_regclass('nodosum.${table}') AND NOT indisvalid) THEN
    DROP INDEX nodosum.${name};
  END IF;`
}

/** Any other table can be indexed within a few milliseconds. */
export function isLargeSql(relation: string): string {
  return `pg_relation_size(${relation}) > 262144`
}

/** @param isOnline leaves the migration pending if the table is large */
export function createIndexSql(index: OnlineIndex, isOnline: boolean): string {
  const exitIfLarge = `\n    EXIT migration WHEN ${isLargeSql(`'nodosum.${index.table}'`)};`
  return `  IF ${index.isMissingSql} THEN${isOnline ? exitIfLarge : ''}
${dropInvalidIndexSql(index).replaceAll(/^/gm, '  ')}
    CREATE INDEX ON nodosum.${index.table} ${index.definition};
  END IF;`
}
