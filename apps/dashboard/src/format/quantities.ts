/** A value and its unit, kept separate because the unit is styled differently. */
export type Quantity = readonly [value: string, unit: string]

const kilo = 1_000

export function count(value: number, digits = 0): string {
  return value.toLocaleString('en-US', {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  })
}

/** Formats a rate, with one decimal for small values: `0.3 /s`, `78 /s`. */
export function rate(perSecond: number): Quantity {
  return [count(perSecond, perSecond > 0 && perSecond < 9.95 ? 1 : 0), '/s']
}

export function share(part: number, digits = 0): Quantity {
  return [count(part * 100, digits), '%']
}

/** Formats a duration: `2.4 ms`, `108 ms`, `5.0 s`, `3 min`. */
export function duration(ms: number): Quantity {
  if (ms < 9.95) return [count(ms, 1), 'ms']
  if (ms < 999.5) return [count(ms), 'ms']
  if (ms < 59_950) return [count(ms / 1_000, 1), 's']
  return age(ms)
}

/** Formats an age in whole units: `12 s`, `18 min`, `4 days`. */
export function age(ms: number): Quantity {
  const seconds = Math.max(0, Math.floor(ms / 1_000))
  if (seconds < 120) return [count(seconds), 's']
  const minutes = Math.floor(seconds / 60)
  if (minutes < 120) return [count(minutes), 'min']
  const hours = Math.floor(minutes / 60)
  return hours < 48 ? [count(hours), 'h'] : [count(Math.floor(hours / 24)), 'days']
}

/** Formats usage and limit, such as `3.3 of 64 MB`, in a unit that gives the limit 2+ digits. */
export function bytesOf(used: number, max: number): Quantity {
  const units = ['kB', 'MB', 'GB'] as const
  const power = Math.min(
    units.length,
    Math.max(1, Math.floor(Math.log10(Math.max(1, max / 10)) / 3)),
  )
  const scale = kilo ** power
  const digits = used / scale >= 0.05 && used / scale < 99.95 ? 1 : 0
  return [count(used / scale, digits), `of ${count(max / scale)} ${units[power - 1]}`]
}

/** Formats a size: `812 B`, `14 kB`, `2.5 MB`. */
export function size(bytes: number): Quantity {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'] as const
  const power = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3))
  const value = bytes / kilo ** power
  return [count(value, power > 0 && value < 9.95 ? 1 : 0), units[power] as string]
}

/** Joins value and unit with a non-breaking space. */
export function text([value, unit]: Quantity): string {
  return `${value}\u00a0${unit}`
}
