import type { LetterError, LetterErrors, LetterPage } from '@nodosum/admin/internal'
import { capital, list, numeral } from '../format/names.ts'

/** Names the stores that are missing from a result, after a space. Empty if there are none. */
export function unreadStores(silent: LetterPage['silent']): string {
  const byReason = Map.groupBy(Object.keys(silent), (node) => silent[node])
  const names = [...byReason].map(([reason, nodes]) => `${list(nodes)} (${reason})`)
  return names.length === 0 ? '' : ` Excludes ${list(names)}.`
}

/** Summarizes the dead letters: `Seven dead letters are waiting to be replayed or deleted.` */
export function deadLettersSummary({
  errors,
  count: length,
  isAtLeast,
  silent,
  isRestricted,
}: LetterErrors): string {
  const missing =
    unreadStores(silent) +
    (isRestricted ? ' The access rules omit those of methods that this node may not call.' : '')
  if (length === 0) {
    return missing === ''
      ? 'No dead letters. Jobs that run out of attempts or time appear here.'
      : `It is unknown whether there are dead letters.${missing}`
  }
  const count = isAtLeast ? `At least ${numeral(length)}` : capital(numeral(length))
  const subject = length === 1 ? 'dead letter is' : 'dead letters are'
  const rest = errors.reduce((left, row) => left - row.count, length)
  const rarer = rest === 0 ? '' : ` The rows omit ${numeral(rest)} with rarer errors; see Jobs.`
  return `${count} ${subject} waiting to be replayed or deleted.${rarer}${missing}`
}

/** The error that all dead letters of a row have. */
export function letterErrorText({ text, reason }: Pick<LetterError, 'text' | 'reason'>): string {
  return (
    text ??
    `Any error with the code ${reason}. Telling them apart requires the payloads scope, here and on the node that stores them.`
  )
}
