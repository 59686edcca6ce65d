/** Every time that the page shows or reads goes through this file, so that all are in one zone. */

const day = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long', timeZone: 'UTC' })
const zoneAbbreviation = new Intl.DateTimeFormat('en', { timeZoneName: 'short' })
const dayMs = 86_400_000
const maxDateMs = 8.64e15

export const browserZone: string = zoneAbbreviation.resolvedOptions().timeZone
let isUtc = false

/** Chooses between UTC and the browser's zone for all that is rendered afterwards. */
export function showUtc(isChosen: boolean): void {
  isUtc = isChosen
}

/** `UTC`, or a name such as `America/Los_Angeles`. */
export function zone(): string {
  return isUtc ? 'UTC' : browserZone
}

/** `UTC`, `PST` or `GMT+9`. It holds only for that time, because of daylight saving. */
export function shortZone(atMs: number): string {
  if (isUtc) return 'UTC'
  const parts = zoneAbbreviation.formatToParts(atMs)
  return parts.find(({ type }) => type === 'timeZoneName')?.value ?? browserZone
}

/** A date whose UTC fields read as the clocks of the zone do. */
function wall(atMs: number): Date {
  const offsetMs = isUtc ? 0 : new Date(atMs).getTimezoneOffset() * 60_000
  return new Date(Math.min(atMs - offsetMs, maxDateMs))
}

/** Formats a time as `03:12:41`, optionally with hundredths. */
export function clock(atMs: number, digits: 0 | 2 = 0): string {
  // A year after 9999 is longer, so the time is counted from the end.
  return wall(atMs)
    .toISOString()
    .slice(-13, digits === 0 ? -5 : -2)
}

/** Formats a date as `22 February`, with the year if it is not the current one. */
export function date(atMs: number, nowMs: number): string {
  const year = wall(atMs).getUTCFullYear()
  return day.format(wall(atMs)) + (year === wall(nowMs).getUTCFullYear() ? '' : ` ${year}`)
}

/** Formats a time as `03:12:41` if it is today; otherwise as `19 December, 03:12:41`. */
export function moment(atMs: number, nowMs: number, digits: 0 | 2 = 0): string {
  // A job that is delayed to the last valid date expires after it.
  if (atMs >= maxDateMs) return 'never'
  const isToday = Math.floor(+wall(atMs) / dayMs) === Math.floor(+wall(nowMs) / dayMs)
  return isToday ? clock(atMs, digits) : `${date(atMs, nowMs)}, ${clock(atMs, digits)}`
}

/** The value of a `datetime-local` field, such as `2027-03-01T08:30`. It is empty for an invalid time. */
export function fieldTime(atMs: number): string {
  return wall(atMs).toJSON()?.slice(0, 16) ?? ''
}

export function parseFieldTime(value: string): number {
  return Date.parse(isUtc ? `${value}Z` : value)
}

/** The start of an earlier day. A day on which the clocks change does not have 24 hours. */
export function midnight(nowMs: number, daysAgo: number): number {
  const then = new Date(+wall(nowMs) - daysAgo * dayMs)
  return parseFieldTime(`${then.toISOString().slice(0, 10)}T00:00`)
}

/** The preposition tells a time from a name that contains one, such as the id of a job. */
const serverTime =
  /(?<=\b(?:at|on|since|from|until|to|expires) )\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z(?![\w/-])/g

/** Rewrites the ISO times in a sentence of a node. Not for payloads or users' errors, which stay as they are. */
export function zoned(words: string, nowMs: number = Date.now()): string {
  return words.replace(serverTime, (iso) => {
    const atMs = Date.parse(iso)
    return Number.isNaN(atMs) ? iso : `${date(atMs, nowMs)}, ${clock(atMs)}`
  })
}

const unitMs: Readonly<Record<string, number>> = { s: 1_000, min: 60_000, h: 3_600_000 }

/** Converts relative times to absolute ones: `12 s ago` becomes `at 03:12:29`. Skips ages in days. */
export function dated(words: string, atMs: number): string {
  return words.replace(/(?<!\d)(\d+)\s(s|min|h) ago/g, (_, number: string, unit: string) => {
    return `at ${clock(atMs - Number(number) * (unitMs[unit] ?? 0))}`
  })
}
