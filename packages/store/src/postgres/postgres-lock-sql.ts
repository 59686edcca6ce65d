/** The statements for locks and registers. `$1` is the cluster. None depends on session state. */
import { revokedSuffix } from '@nodosum/kernel/internal'

export type LockSql = Readonly<
  Record<
    | 'raiseTokens'
    | 'insert'
    | 'contest'
    | 'renew'
    | 'release'
    | 'revoke'
    | 'sweep'
    | 'check'
    | 'isInTransaction'
    | 'read'
    | 'readMany'
    | 'create'
    | 'update'
    | 'delete',
    string
  >
>

/** The start of the key of each declared schedule's register. */
export const schedulePrefix = 'register/nodosum.schedule/'

const claims = `claims AS (SELECT * FROM json_to_recordset($2::text::json)
  AS c(name text, id text, holder text, ms float8))`
/** The array keeps the plan on the index, although the statistics of this table usually call it empty. */
const named =
  'l.cluster = $1::text AND l.name = ANY(ARRAY(SELECT name FROM claims)) AND l.name = c.name'
const expiry = `clock_timestamp() + c.ms * interval '1 millisecond'`
const clock = '(extract(epoch FROM clock_timestamp()) * 1e6)::text AS clock'
const register = 'cluster = $1::text AND name = $2::text'
const version = '$3::text::bigint'
const value = `decode($4::text, 'base64')`

/** @param schema a quoted identifier */
export function lockSql(schema: string): LockSql {
  const [locks, registers] = [`${schema}.locks`, `${schema}.registers`]
  // In RETURNING, the token is drawn after the row is held, so a slow statement cannot get an older one.
  const token = `nextval('${schema}.lock_tokens')::text AS token`
  // Rows that `check` has locked are skipped, so a user's transaction never blocks a batch.
  const remove = (rows: string): string => `DELETE FROM ${locks} WHERE cluster = $1::text
    AND name = ANY(ARRAY(SELECT l.name FROM ${locks} l ${rows} FOR UPDATE OF l SKIP LOCKED))`
  const extend = `UPDATE ${locks} l SET expires = ${expiry} FROM claims c WHERE ${named} AND l.id = c.id`
  // The row without a name has the highest deleted version. Locking it orders creations and deletions.
  const floor = `floor AS (INSERT INTO ${registers} AS r VALUES ($1::text, '', ${version}, '')
    ON CONFLICT (cluster, name) DO UPDATE SET version = greatest(r.version, excluded.version)
    RETURNING version)`
  return {
    raiseTokens: `SELECT ${schema}.raise_lock_tokens()::text`,
    // One order on all nodes prevents deadlocks between batches.
    insert: `WITH ${claims} INSERT INTO ${locks} (cluster, name, id, holder, expires)
      SELECT $1::text, name, id, holder, ${expiry} FROM claims c ORDER BY name COLLATE "C"
      ON CONFLICT DO NOTHING RETURNING id, ${token}, ${clock}`,
    contest: `WITH ${claims}, own AS (${extend} RETURNING l.id, ${token}),
      expired AS (${remove(`JOIN claims c ON ${named} AND l.id <> c.id AND l.expires < clock_timestamp()`)}
        RETURNING name)
      SELECT c.id, own.token, ${clock}, l.id AS rival, l.holder,
        (extract(epoch FROM l.expires - clock_timestamp()) * 1000)::text AS ms
      FROM claims c JOIN ${locks} l ON ${named} LEFT JOIN own ON own.id = c.id
      WHERE c.name NOT IN (SELECT name FROM expired)`,
    renew: `WITH ${claims} ${extend} RETURNING l.id`,
    release: `WITH ${claims} ${remove(`JOIN claims c ON ${named} AND l.id = c.id`)} RETURNING id`,
    revoke: `UPDATE ${locks} SET id = replace(id, '${revokedSuffix}', '') || '${revokedSuffix}'
      WHERE ${register} AND $3::text IN ('', holder) AND expires > clock_timestamp() RETURNING holder`,
    sweep: `${remove('WHERE cluster = $1::text AND expires < clock_timestamp() LIMIT 1000')} RETURNING id`,
    // This lock mode blocks deletion, which every takeover needs, but not renewal.
    check: `SELECT id FROM ${locks} WHERE ${register} AND id = $3::text FOR KEY SHARE`,
    // The row lock of `check` gives its transaction an id.
    isInTransaction: 'SELECT 1 AS open WHERE txid_current_if_assigned() IS NOT NULL',
    read: `SELECT version::text, encode(value, 'base64') AS value FROM ${registers} WHERE ${register}`,
    readMany: `SELECT name, version::text, encode(value, 'base64') AS value FROM ${registers}
      WHERE cluster = $1::text AND name = ANY(ARRAY(SELECT json_array_elements_text($2::text::json)))`,
    create: `WITH ${floor} INSERT INTO ${registers} SELECT $1::text, $2::text, version + 1, ${value}
      FROM floor ON CONFLICT DO NOTHING RETURNING version::text`,
    update: `UPDATE ${registers} SET version = version + 1, value = ${value}
      WHERE ${register} AND version = ${version} RETURNING version::text`,
    delete: `WITH ${floor} DELETE FROM ${registers}
      WHERE ${register} AND version = ${version} AND EXISTS (SELECT FROM floor) RETURNING name`,
  }
}
