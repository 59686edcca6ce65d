/** Applies a `ListHint` in SQL. An encrypted envelope is not JSON, and passes whatever the text is. */

import type { ListHint } from '@nodosum/kernel'
import { asciiJson } from '@nodosum/kernel/internal'

type Value = string | number | null

/** Takes `postgresHintValues` from `$7` on. The planner drops the conditions whose parameter is null. */
export function postgresHint(time: string): string {
  return `($7::bigint IS NULL OR ${time} >= $7::bigint) AND ($8::bigint IS NULL OR ${time} < $8::bigint)
    AND ($9::text IS NULL OR strpos(envelope, $9::text) > 0 OR envelope NOT LIKE '{%' OR id = $11::text
      OR position(decode($10::text, 'hex') IN convert_to(envelope, 'UTF8')) > 0)`
}

/** Some writers escape non-ASCII characters. The unescaped form is sent as hex, which every database encoding accepts. */
export function postgresHintValues({ text, id, sinceMs, untilMs }: ListHint = {}): Value[] {
  const escaped = text && asciiJson(text)
  const hex = text && escaped !== text ? Buffer.from(text).toString('hex') : null
  return [sinceMs ?? null, untilMs ?? null, escaped ?? null, hex, id ?? null]
}

/** Takes `sqliteHintValues`. */
export function sqliteHint(time: string): string {
  return `coalesce(${time} >= ?, 1) AND coalesce(${time} < ?, 1)
    AND (? OR instr(envelope, ?) OR instr(envelope, ?) OR envelope NOT GLOB '{*' OR id = ?)`
}

export function sqliteHintValues({ text, id, sinceMs, untilMs }: ListHint = {}): Value[] {
  const escaped = text && asciiJson(text) !== text ? asciiJson(text) : null
  return [sinceMs ?? null, untilMs ?? null, Number(!text), text ?? null, escaped, id ?? null]
}
