/** Formats numbers, durations and lists for the status summary. */

/** Formats a duration, such as `12 s`, `3 min` or `4 days`. */
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, ms) / 1_000
  if (seconds < 10) return `${seconds < 1 ? seconds.toFixed(1) : Math.round(seconds)} s`
  if (seconds < 120) return `${Math.round(seconds)} s`
  if (seconds < 7_200) return `${Math.round(seconds / 60)} min`
  if (seconds < 172_800) return `${Math.round(seconds / 3_600)} h`
  return `${Math.round(seconds / 86_400)} days`
}

/** Formats an age in whole units, such as `12 s ago`. */
export function formatAgo(ms: number): string {
  return `${formatDuration(Math.max(1_000, Math.round(ms / 1_000) * 1_000))} ago`
}

export function formatMegabytes(bytes: number): string {
  return Math.round(bytes / 1e6).toLocaleString('en-US')
}

export function formatPercent(share: number): string {
  return `${share < 0.1 ? (share * 100).toFixed(1) : Math.round(share * 100)} %`
}

/** Formats a count with its noun, such as `1 request` or `14 requests`. */
export function pluralize(count: number, one: string, many = `${one}s`): string {
  return `${count.toLocaleString('en-US')} ${count === 1 ? one : many}`
}

/** Joins names into a list. More than four are shortened to three and a count of the rest. */
export function formatList(names: readonly string[]): string {
  const shown = names.length > 4 ? [...names.slice(0, 3), `${names.length - 3} more`] : names
  const last = shown.at(-1) ?? ''
  return shown.length < 2 ? last : `${shown.slice(0, -1).join(', ')} and ${last}`
}

/** Natural sort order: `shop-2` before `shop-10`. */
export function byName(a: string, b: string): number {
  const padded = (name: string): string =>
    name.replace(/\d+/g, (digits) => digits.padStart(12, '0'))
  const [one, other] = [`${padded(a)} ${a}`, `${padded(b)} ${b}`]
  return Number(one > other) - Number(one < other)
}
