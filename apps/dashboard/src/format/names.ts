const small = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten']

/** Spells out numbers up to ten: `five`, `11`. */
export function numeral(value: number): string {
  return small[value] ?? value.toLocaleString('en-US')
}

export function capital(words: string): string {
  return words.slice(0, 1).toUpperCase() + words.slice(1)
}

/** Joins names into a list, such as `a, b and c` or `a, b, c and 4 more`. */
export function list(names: readonly string[], max = 3): string {
  const shown = names.slice(0, max)
  const last = names.length > max ? `${names.length - max} more` : shown.pop()
  return shown.length === 0 ? (last ?? '') : `${shown.join(', ')} and ${last}`
}

/** Formats a count with its noun, such as `1 node` or `2 nodes`. */
export function plural(value: number, noun: string): string {
  return `${value.toLocaleString('en-US')}\u00a0${noun}${value === 1 ? '' : 's'}`
}

/** Natural sort order: `shop-2` before `shop-10`. */
export const byName: (a: string, b: string) => number = new Intl.Collator('en', { numeric: true })
  .compare

export interface Piece {
  readonly text: string
  readonly isName: boolean
}

/** Splits a text at the node names in it, so that they can be linked. */
export function splitAtNames(words: string, names: readonly string[]): readonly Piece[] {
  if (names.length === 0) return [{ text: words, isName: false }]
  const longestFirst = names.toSorted((a, b) => b.length - a.length)
  const escaped = longestFirst.map((name) => name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
  // oxlint-disable-next-line security/detect-non-literal-regexp -- The names are escaped.
  const pattern = new RegExp(`(?<![\\w.-])(${escaped.join('|')})(?![\\w-])`, 'u')
  return words
    .split(pattern)
    .map((text, index) => ({ text, isName: index % 2 === 1 }))
    .filter(({ text }) => text !== '')
}
