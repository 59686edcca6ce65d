import type { ClusterReport } from '@nodosum/admin'
import { list, plural } from '../format/names.ts'

export type StateRow = NonNullable<ClusterReport['state']>[string]

export function stateSummary(rows: readonly (readonly [string, StateRow])[]): string {
  const entries = rows.reduce((sum, [, row]) => sum + row.entries, 0)
  const full = rows.filter(([, { fullest }]) => fullest >= 1).map(([name]) => name)
  const lost = rows.filter(([, row]) => row.lost > 0).map(([name]) => name)
  const sentences = [`${plural(entries, 'key')} in memory.`]
  if (full.length > 0) sentences.push(`New keys evict old ones in ${list(full, 2)}.`)
  if (lost.length > 0) sentences.push(`A handover lost entries of ${list(lost, 2)}.`)
  return sentences.join(' ')
}
