/** Points in time, as operators type and read them. */
import { InvalidArgumentError } from 'commander'
import { parseDuration } from './format.ts'

export const dueFormats =
  'a delay from now, such as 30min, or a time with its zone, such as 2030-01-31T09:00:00Z'
export const pastFormats = '30min, 24h, 2d, today, yesterday, 2030-01-31 or 2030-01-31T09:00Z'

/** Requires a time zone, because the operator's often differs from the cluster's. */
export function parseDueTime(text: string): number {
  const isDelay = /^\d+\s?[a-z]+$/.test(text)
  const date = new Date(isDelay ? Date.now() + parseDuration(text) : text)
  if (date.getTime() >= 0 && (isDelay || isZonedTime(text))) return date.getTime()
  throw new InvalidArgumentError(`Expected ${dueFormats}.`)
}

/** A day stands for its start. A day or time without a zone is in this machine's. */
export function parsePastTime(typed: string): number {
  const text = typed.trim().toLowerCase()
  const now = new Date()
  if (text === 'now') return now.getTime()
  const daysAgo = ['today', 'yesterday'].indexOf(text)
  if (daysAgo >= 0)
    return new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo).getTime()
  const [, count, word = ''] = /^(\d+) ?([a-z]+)$/.exec(text.replace(/ ago$/, '')) ?? []
  const unit = units.find(([names]) => names.test(word))
  if (unit !== undefined) return Math.max(0, now.getTime() - Number(count) * unit[1])
  const [, day, time] = /^(\d{4}-\d\d-\d\d)(?:$|[t ](.+)$)/.exec(text) ?? []
  const atMs = Date.parse(`${day}T${time?.toUpperCase() ?? '00:00'}`)
  if (atMs >= 0 && isCalendarDay(day)) return atMs
  throw new InvalidArgumentError(`Expected a time such as ${pastFormats}.`)
}

/** A bare `m` is missing, because a purge must not take months for minutes. */
const units: readonly (readonly [names: RegExp, ms: number])[] = [
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(mins?|minutes?)$/, 60_000],
  [/^(h|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 604_800_000],
]

function isZonedTime(text: string): boolean {
  return isCalendarDay(/^(\d{4}-\d\d-\d\d)T[\d:.]+(?:Z|[+-]\d\d:\d\d)$/.exec(text)?.[1])
}

/** `Date` accepts 30 February as a day in March. */
function isCalendarDay(day: string | undefined): boolean {
  return day !== undefined && new Date(day).toISOString().startsWith(day)
}

/** Formats a time as the commands accept it. An expiry can lie beyond the range of `Date`. */
export function timeOf(atMs: number): string {
  const date = new Date(atMs)
  return Number.isNaN(date.getTime()) ? 'never' : date.toISOString().replace(/\.\d+Z$/, 'Z')
}
