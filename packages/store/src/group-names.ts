/**
 * Finds a group's rows by an index on the text of their envelopes, which works for the rows of every release.
 *
 * A row's key is the start of what follows `"group":"`. It is empty if the text has that twice, as with a header of
 * that name, or is encrypted. So a key only selects candidates, and the reader of the envelopes decides.
 */
import type { GroupTally, JobState, MessageStore } from '@nodosum/kernel'
import { asciiJson } from '@nodosum/kernel/internal'

/** A partial index, and its key. A statement must repeat both to use it. */
interface GroupName {
  readonly condition: string
  readonly key: string
}

export interface GroupFilter {
  readonly group: string
  readonly nowMs: number
  readonly application?: string | undefined
  readonly state?: JobState | undefined
  readonly payloadBytesMax?: number | undefined
}

export type Page = Parameters<MessageStore['jobs']>[1]

const mark = `'"group":"'`
const keyLengthMax = 200

export const postgresGroupName: GroupName = {
  condition: `(strpos(envelope, ${mark}) > 0 OR envelope NOT LIKE '{%')`,
  key: `(CASE WHEN envelope LIKE '{%' AND split_part(envelope, ${mark}, 3) = ''
      THEN left(split_part(split_part(envelope, ${mark}, 2), '"', 1), ${keyLengthMax}) ELSE '' END)`,
}

const rest = `substr(envelope, instr(envelope, ${mark}) + 9)`

export const sqliteGroupName: GroupName = {
  condition: `iif(envelope GLOB '{*', instr(envelope, ${mark}), 1) > 0`,
  key: `iif(envelope GLOB '{*' AND instr(${rest}, ${mark}) = 0,
    substr(${rest}, 1, min(instr(${rest}, '"') - 1, ${keyLengthMax})), '')`,
}

/** The three keys that a group's rows can have. Only some writers escape non-ASCII characters. */
export function groupKeys(group: string): [unknown: '', plain: string, escaped: string | null] {
  const keyOf = (json: string): string =>
    [...(json.split('"')[1] as string)].slice(0, keyLengthMax).join('')
  const json = JSON.stringify(group)
  const [plain, escaped] = [keyOf(json), keyOf(asciiJson(json))]
  return ['', plain, escaped === plain ? null : escaped]
}

/** Returns the group if a list of dead letters selects only by it and by the application. */
export function groupOfLetters(
  filter: Parameters<MessageStore['deadLetters']>[0],
): string | undefined {
  return (filter.id ?? filter.reason ?? filter.beforeMs) === undefined
    ? filter.hint?.group
    : undefined
}

export function tallyOf(rows: readonly Readonly<Record<string, unknown>>[]): GroupTally[] {
  return rows.map((row) => ({
    application: row.application as string,
    envelope: row.envelope as string,
    state: row.state as GroupTally['state'],
    ids: JSON.parse(row.ids as string) as string[],
    firstRunAtMs: Number(row.first_ms),
    lastPosition: Number(row.last),
  }))
}
