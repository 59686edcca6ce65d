import type { Account } from '@nodosum/admin'
import { list, plural } from '../format/names.ts'

/** Explains the count of unknown outcomes, and names the nodes missing from the totals. */
export function accountSummary(account: Account): string {
  const { unknownNew, inFlight, missing, incomplete, forgotten } = account
  const crashed = forgotten ? [plural(forgotten, 'former member'), ...incomplete] : incomplete
  const withoutLoss =
    crashed.length === 0
      ? `every accepted call has an outcome${inFlight > 0 ? ' or is in flight' : ''}`
      : `the last calls from ${list(crashed)} are unknown`
  const outcome =
    unknownNew === 0
      ? withoutLoss
      : `${unknownNew === 1 ? 'it' : 'they'} may or may not have been handled`
  return missing.length === 0 ? outcome : `${outcome}; excluding ${list(missing)}`
}
