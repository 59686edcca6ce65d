import type { ClusterReport } from '@nodosum/admin'
import { list, plural } from '../format/names.ts'

export type TopicRow = NonNullable<ClusterReport['topics']>[string]

export function countGaps({ gaps }: TopicRow): number {
  return Object.values(gaps).reduce((sum, count) => sum + count, 0)
}

/** A drop counts too: its gap is reported by the slow node, which may not be responding. */
export function mayHaveMissed(row: TopicRow): boolean {
  return row.dropped > 0 || countGaps(row) > 0
}

export function topicsSummary(rows: readonly (readonly [string, TopicRow])[]): string {
  const subscriptions = rows.reduce((sum, [, row]) => sum + row.subscriptions, 0)
  const affected = rows.filter(([, row]) => mayHaveMissed(row)).map(([name]) => name)
  const gaps =
    affected.length === 0
      ? 'No gaps reported.'
      : `Subscribers of ${list(affected, 2)} may have missed messages.`
  return `${plural(subscriptions, 'subscription')}. ${gaps}`
}
