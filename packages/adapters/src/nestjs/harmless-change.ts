import { isDate } from 'node:util/types'
import type { ChangedField } from './changed-field.ts'

/** Whether an empty field has got a value, which may be a default. Zero and `false` are not empty. */
export function wasFilled({ before, after }: ChangedField): boolean {
  return (before === undefined || before === null || before === '') && after !== undefined
}

/** Whether text was only trimmed, changed its case, or became the date or number that it spells. */
export function keepsMeaning({ before, after }: ChangedField): boolean {
  if (typeof before !== 'string') return false
  if (typeof after === 'string') {
    const [from, to] = [foldCase(before), foldCase(after)]
    return from.includes(to) && from.trim() === to.trim()
  }
  const text = before.trim()
  if (isDate(after)) return Date.parse(text) === after.getTime()
  if (typeof after === 'bigint') return text === String(after)
  // `Number` takes empty text for zero, and drops digits of a large integer.
  return text !== '' && Number(text) === after && Math.abs(after) <= Number.MAX_SAFE_INTEGER
}

/** Converts in both directions, because letters such as ß and İ change their length in one of them. */
function foldCase(text: string): string {
  return text.toLowerCase().toUpperCase()
}
