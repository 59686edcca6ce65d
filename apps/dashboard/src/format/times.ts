const day = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long', timeZone: 'UTC' })
const dayMs = 86_400_000
const maxDateMs = 8.64e15

/** Formats a time in UTC, like the logs: `03:12:41`, optionally with hundredths. */
export function clock(atMs: number, digits: 0 | 2 = 0): string {
  const iso = new Date(Math.floor(atMs / 10) * 10).toISOString()
  return iso.slice(11, digits === 0 ? 19 : 22)
}

/** Formats a date, such as `22 February`. */
export function date(atMs: number): string {
  return day.format(atMs)
}

/** Formats a time as `03:12:41` if it is today; otherwise as `19 December, 03:12:41`. */
export function moment(atMs: number, nowMs: number, digits: 0 | 2 = 0): string {
  // A job that is delayed to the last valid date expires after it.
  if (atMs >= maxDateMs) return 'never'
  const isToday = Math.floor(atMs / dayMs) === Math.floor(nowMs / dayMs)
  return isToday ? clock(atMs, digits) : `${date(atMs)}, ${clock(atMs, digits)}`
}

const unitMs: Readonly<Record<string, number>> = { s: 1_000, min: 60_000, h: 3_600_000 }

/** Converts relative times to absolute ones: `12 s ago` becomes `at 03:12:29`. Skips ages in days. */
export function dated(words: string, atMs: number): string {
  return words.replace(/(?<!\d)(\d+)\s(s|min|h) ago/g, (_, number: string, unit: string) => {
    return `at ${clock(atMs - Number(number) * (unitMs[unit] ?? 0))}`
  })
}
