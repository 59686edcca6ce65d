import type { ClusterReport } from '@nodosum/admin'
import { membersOf, statesByWeight } from '../cluster/members.ts'
import { plural } from '../format/names.ts'

/** The tab title, with the state first so that a narrow tab still shows it: `1 node failed, shop`. */
export function tabTitle(
  report: Pick<ClusterReport, 'cluster' | 'nodes' | 'verdict'>,
  isStale = false,
): string {
  const { cluster, verdict } = report
  if (isStale) return `no current report, ${cluster}`
  const { headline, problems } = verdict
  if (verdict.level === 'well' && problems.length === 0 && !headline.endsWith('unknown'))
    return `healthy, ${cluster}`
  const members = membersOf(report)
  const worst = statesByWeight
    .filter((state) => state !== 'alive' && state !== 'left')
    .map((state) => ({ state, count: members.filter((member) => member.state === state).length }))
    .find(({ count }) => count > 0)
  // A drain is routine, and must not hide a problem.
  const hidesProblem = worst?.state === 'draining' && problems.length > 1
  if (verdict.level !== 'trouble' || worst === undefined || hidesProblem)
    return `${headline}, ${cluster}`
  return `${plural(worst.count, 'node')} ${worst.state}, ${cluster}`
}
