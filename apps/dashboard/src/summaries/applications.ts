import type { ApplicationRow, ClusterReport } from '@nodosum/admin'
import { list, numeral, plural } from '../format/names.ts'
import { share, text } from '../format/quantities.ts'
import { isDrained, isSchedule } from './cluster.ts'

type Report = Pick<ClusterReport, 'applications' | 'topics'>

/** Leaves out the applications that schedules run as, because schedules have their own view. */
export function userApplications({ applications }: Report): [string, ApplicationRow][] {
  return Object.entries(applications).filter(([name]) => !isSchedule(name))
}

/** Summarizes the applications: `All six are running.` */
export function applicationsSummary(report: Report & Pick<ClusterReport, 'nodes'>): string {
  const all = userApplications(report)
  if (all.length === 0) {
    const counts = {
      schedule: Object.keys(report.applications).length,
      topic: Object.keys(report.topics).length,
    }
    const used = Object.entries(counts).flatMap(([noun, n]) => (n === 0 ? [] : plural(n, noun)))
    return used.length === 0
      ? 'No applications are running yet.'
      : `The cluster has ${list(used)}, and no applications.`
  }
  const unserved = all.filter(([, { nodes }]) => nodes.length === 0).map(([name]) => name)
  const [worst] = all.toSorted(([, a], [, b]) => b.budgetUsed - a.budgetUsed)
  const budget =
    worst !== undefined && worst[1].budgetUsed >= 0.5
      ? ` ${worst[0]} has used ${text(share(worst[1].budgetUsed))} of its error budget.`
      : ''
  const drained = all.filter(([, row]) => isDrained(row, report)).map(([name]) => name)
  const gaps = [
    unserved.length > 0 &&
      `${list(unserved)} ${unserved.length === 1 ? 'is' : 'are'} not running on any node.`,
    drained.length > 0 &&
      `${list(drained)} ${drained.length === 1 ? 'runs' : 'run'} only on draining nodes.`,
  ].filter(Boolean)
  if (gaps.length > 0) return gaps.join(' ') + budget
  if (all.length === 1) return `${all[0]?.[0]} is running.${budget}`
  return `${all.length === 2 ? 'Both' : `All ${numeral(all.length)}`} are running.${budget}`
}
