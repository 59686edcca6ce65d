/**
 * SQL conditions that tell the objects of the later migrations from an app's objects with the same names. In
 * each, `namespace` is an expression for the oid of the schema.
 */

const tableColumns = {
  migrations: 'number int4,name text,applied timestamptz',
  job_records: 'id text,name text,value text,expires_ms int8,written timestamptz',
  schedules: 'cluster text,key text,timing text,value text,revision text,tick_ms int8,due_ms int8',
}

type TableName = 'migrations' | 'job_records' | 'schedules'
type FunctionName = 'reserve_job_id'
export type ObjectName = TableName | FunctionName

export const schemaComment = 'Messages of Nodosum, version 1'

/** The objects of migration 3. */
export const jobObjects: readonly ObjectName[] = ['job_records', 'schedules', 'reserve_job_id']

/**
 * Whether a table `migrations` that has the store's columns is the store's. A schema-only dump or a truncation
 * loses its first row. The evidence is then the function of migration 3, or the grant of migration 2 in a schema
 * that the store has marked.
 */
export function isOwnHistorySql(schema: string): string {
  return `(EXISTS (SELECT FROM ${schema}.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM ${schema}.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (${isOwnSql('reserve_job_id', `to_regnamespace('${schema}')`)}
      OR has_table_privilege('public', '${schema}.migrations', 'SELECT')
      AND obj_description(to_regnamespace('${schema}'), 'pg_namespace') IS NOT DISTINCT FROM '${schemaComment}'))`
}

export function describeObject(name: ObjectName, schema: string): string {
  return `the ${isTable(name) ? 'table' : 'function'} ${schema}.${name}`
}

/** For the table `migrations`, the caller must also check `isOwnHistorySql`. */
export function isOwnSql(name: ObjectName, namespace: string): string {
  if (!isTable(name))
    return `EXISTS (${findFunction(name, namespace)} AND prosrc LIKE '%.job_records AS known%')`
  const hasColumns = `'{${tableColumns[name]}}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = ${namespace} AND relname = '${name}' AND attrelid = c.oid AND atttypid = t.oid`
  // One transaction creates the job tables and the function, so a table without it only looks like the store's.
  return name === 'migrations'
    ? `${hasColumns}\n      AND has_table_privilege(c.oid, 'SELECT'))`
    : `${hasColumns})\n    AND ${isOwnSql('reserve_job_id', namespace)}`
}

export function hasJobTablesSql(namespace: string): string {
  return `${isOwnSql('job_records', namespace)} AND ${isOwnSql('schedules', namespace)}`
}

/** A table shares its namespace with views, indexes, sequences and types. */
export function isForeignSql(name: ObjectName, namespace: string): string {
  const found = isTable(name)
    ? `SELECT FROM pg_class WHERE relnamespace = ${namespace} AND relname = '${name}'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = ${namespace} AND typname = '${name}'`
    : findFunction(name, namespace)
  return `EXISTS (${found})\n    AND NOT (${isOwnSql(name, namespace)})`
}

function isTable(name: ObjectName): name is TableName {
  return name in tableColumns
}

function findFunction(name: FunctionName, namespace: string): string {
  return `SELECT FROM pg_proc WHERE pronamespace = ${namespace} AND proname = '${name}'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean'`
}
