import type pg from 'pg'
import { expect } from 'vitest'
import type { JobClient, Node } from '../../../packages/nodosum/src/index.ts'
import type { Outputs } from './outputs.ts'
import { failWrites } from './shop.ts'

/** A trigger's body, and what must remain of its error. The server quotes the row in a different field each time. */
const faults: readonly (readonly [body: string, cause: RegExp])[] = [
  [`RAISE 'audit rejected %', NEW`, /audit rejected \[redacted] \(P0001\)/],
  ['PERFORM NEW::text::integer', /invalid input syntax for type integer: \[redacted] \(22P02\)/],
  [`RAISE disk_full USING MESSAGE = 'no space', DETAIL = NEW::text, HINT = NEW::text`, /no space/],
]

/** Makes each write to the schema nodosum fail, in one way after another. The last fault stays. */
export async function failDatabase(
  pool: pg.Pool,
  node: Node,
  client: JobClient,
  outputs: Outputs,
): Promise<void> {
  const define = (body: string) =>
    pool.query(`CREATE OR REPLACE FUNCTION nodosum.fault() RETURNS trigger LANGUAGE plpgsql
      AS $$ BEGIN ${body}; RETURN NEW; END $$`)
  await define('NULL')
  const { rows } = await pool.query("SELECT tablename FROM pg_tables WHERE schemaname = 'nodosum'")
  for (const { tablename } of rows)
    await pool.query(`CREATE TRIGGER fault BEFORE INSERT OR UPDATE ON nodosum.${tablename}
      FOR EACH ROW EXECUTE FUNCTION nodosum.fault()`)
  for (const [body, cause] of faults) {
    await define(body)
    await failWrites(node, client, outputs)
    expect(outputs.textOf('errors of callers')).toMatch(cause)
  }
}
