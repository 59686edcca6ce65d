import type { ClusterReport } from '@nodosum/admin'
import { linksOf, poorLinksOf } from '../cluster/links.ts'
import { hubsOf, membersOf, presentOf } from '../cluster/members.ts'
import { capital, list, numeral } from '../format/names.ts'

/** Summarizes the links: `No link between live nodes is broken. One link is degraded.` */
export function linksSummary(report: Pick<ClusterReport, 'links' | 'nodes'>): string {
  const poor = poorLinksOf(report)
  const broken = poor.filter(({ problem }) => problem != null).length
  const quality =
    poor.length === 0
      ? ''
      : ` ${capital(numeral(poor.length))} ${poor.length === 1 ? 'link is' : 'links are'} degraded.`
  if (broken > 0) return `Some live nodes cannot reach each other.${quality}`
  const isUsed = linksOf(report).length > 0
  if (!isUsed) {
    return presentOf(membersOf(report)).length < 2
      ? 'There are no other live nodes.'
      : 'No connections between nodes yet.'
  }
  const hubs = hubsOf(report).map(({ name }) => name)
  const how =
    hubs.length === 0
      ? ''
      : ` Links are direct or run through ${hubs.length === 1 ? 'the hub' : 'the hubs'} ${list(hubs)}.`
  return `No link between live nodes is broken.${how}${quality}`
}
