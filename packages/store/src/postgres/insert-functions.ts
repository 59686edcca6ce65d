/**
 * The inserts that run in a caller's transaction, as functions in the schema. The server then plans each once per
 * connection, and not for every call (benchmark `transactions`). A named prepared statement would do the same, but a
 * pooler that has lost it aborts the app's transaction.
 */
import { hash } from 'node:crypto'
import { keylessClusterSql } from './cluster-record.ts'
import { familySql } from './family-sql.ts'
import { jobSql } from './postgres-job-sql.ts'
import { queueSql, type SqlSettings } from './postgres-sql.ts'
import { guardedSql, guardParameters } from './transaction-sql.ts'

interface Insert {
  readonly name: string
  /** The types of the statement's parameters. */
  readonly types: readonly string[]
  /** Those of its result. All are text. */
  readonly columns: readonly string[]
  sqlOf(settings: SqlSettings): string
}

const inserts: readonly Insert[] = [
  {
    name: 'add_jobs',
    types: ['text', 'bytea', 'text', 'int'],
    columns: ['positions'],
    sqlOf: (settings) => queueSql(settings).insert,
  },
  {
    name: 'add_jobs_with_ids',
    types: ['text', 'bytea', 'text', 'int'],
    columns: 'id status application ordering_key position route priority due_ms'.split(' '),
    sqlOf: (settings) => jobSql(settings).appendUnique,
  },
  {
    name: 'add_families',
    types: ['text', 'bytea', 'text', 'text', 'int'],
    columns: ['at', 'value'],
    sqlOf: (settings) => familySql(settings).appendFamilies,
  },
]

/** No statement compresses with LZ4 in a caller's transaction. */
const ofAnyProcess: SqlSettings = {
  schema: 'nodosum',
  hasLz4: false,
  hasRates: true,
  clusterSql: `CASE WHEN lacks_keys THEN ${keylessClusterSql('nodosum')} ELSE $1::text END`,
}

const functions = inserts.map(({ name, types: own, columns, sqlOf }) => {
  const types = [...own, ...Array.from({ length: guardParameters }, () => 'text')]
  // Migration tools and tagged templates would take `$1` for a parameter of their own.
  const query = guardedSql(sqlOf(ofAnyProcess), own.length, true, 'nodosum').replace(
    /\$(?=\d)/g,
    'p',
  )
  const parameters = `(${types.map((type, at) => `p${at + 1} ${type}`).join(', ')}, lacks_keys boolean)`
  const results = ['guard', 'present', ...columns].map((column) => `"${column}" text`).join(', ')
  // Otherwise the first five calls on each connection would be planned too.
  const definition = `${parameters}
    RETURNS TABLE (${results})
    LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $body$
  #variable_conflict use_column
  BEGIN RETURN QUERY ${query};
  END $body$`
  // The digest keeps a process from calling another release's statement, or a function of the app.
  const fullName = `${name}_${hash('sha256', definition).slice(0, 8)}`
  return { name: fullName, parameters, definition, types, sqlOf }
})

/** The statements of migration 15. */
export const insertFunctions: string = [
  `  -- The inserts for the transactions of the app. They have the privileges of their caller.`,
  ...functions.flatMap(({ name, parameters, definition }) => [
    `  CREATE OR REPLACE FUNCTION nodosum.${name}${definition};`,
    `  GRANT EXECUTE ON FUNCTION nodosum.${name}${parameters} TO PUBLIC;`,
  ]),
].join('\n')

function allFunctionsSql(schema: string, condition: string): string {
  return `(SELECT count(*) = ${functions.length} FROM pg_proc WHERE pronamespace = to_regnamespace('${schema}')
      AND proname IN (${functions.map(({ name }) => `'${name}'`).join(', ')})${condition})`
}

export const hasInsertFunctionsSql: string = allFunctionsSql('nodosum', '')

/** A caller's transaction may have another role. After a renaming of the schema, the functions write to the old name. */
export function canCallInsertsSql(schema: string): string {
  const condition = ` AND has_function_privilege('public', oid, 'EXECUTE')
      AND strpos(replace(prosrc, '"', ''), 'INTO ${schema.replaceAll('"', '')}.messages') > 0`
  return allFunctionsSql(schema, condition)
}

/** Returns the text of each insert, with the call that runs its guarded form. */
export function insertCalls(settings: SqlSettings): [text: string, call: string][] {
  const { schema, clusterSql } = settings
  const lacksKeys = clusterSql === keylessClusterSql(schema)
  return functions.map(({ name, types, sqlOf }) => {
    const values = types.map((type, at) => `$${at + 1}::${type}`)
    return [sqlOf(settings), `SELECT * FROM ${schema}.${name}(${values.join(', ')}, ${lacksKeys})`]
  })
}
