import type { ClusterReport } from '@nodosum/admin'
import type { MemberState } from '@nodosum/admin/internal'
import {
  busiestOf,
  busyOf,
  type Member,
  membersOf,
  presentOf,
  statesByWeight,
} from '../cluster/members.ts'
import { byName, capital, list, numeral, plural } from '../format/names.ts'
import { share, text } from '../format/quantities.ts'
import { isSchedule } from './cluster.ts'

/** Summarizes the nodes: `Five alive, one failed. The busiest, shop-5, is 41 % busy.` */
export function nodesSummary(report: Pick<ClusterReport, 'nodes'>): string {
  const members = membersOf(report)
  const count = (state: MemberState): number =>
    members.filter((member) => member.state === state).length
  const alive = count('alive')
  const others = statesByWeight
    .filter((state) => state !== 'alive' && count(state) > 0)
    .map((state) => `${numeral(count(state))} ${state}`)
  const states =
    others.length > 0
      ? capital([`${numeral(alive)} alive`, ...others].join(', '))
      : alive === 1
        ? 'One node is alive'
        : `${alive === 2 ? 'Both' : `All ${alive}`} are alive`
  const busiest = busiestOf(presentOf(members))
  if (busiest === undefined) return `${states}.`
  const busy = text(share(busyOf(busiest)))
  return alive === 1
    ? `${states}; it is ${busy} busy.`
    : `${states}. The busiest, ${busiest.name}, is ${busy} busy.`
}

/** Says what a node runs, because a generated name does not: `runs mail and 2 schedules`. Empty once it has ended. */
export function workOf(
  { name, state }: Pick<Member, 'name' | 'state'>,
  report: Pick<ClusterReport, 'applications'>,
): string {
  if (state === 'failed' || state === 'left') return ''
  const served = applicationsOn(name, report)
  const schedules = served.filter(isSchedule).length
  const work = served.filter((application) => !isSchedule(application)).sort(byName)
  if (schedules > 0) work.push(plural(schedules, 'schedule'))
  return work.length === 0 ? 'runs no application' : `runs ${list(work)}`
}

/**
 * The same for a label in the diagram: the name of the node's only application if it fits, or else a count.
 * Schedules are counted only on a node without applications.
 */
export function shortWorkOf(
  name: string,
  report: Pick<ClusterReport, 'applications'>,
  fits: (label: string) => boolean,
): string {
  const served = applicationsOn(name, report)
  const [first, ...others] = served.filter((application) => !isSchedule(application))
  if (first === undefined)
    return served.length === 0 ? 'no application' : plural(served.length, 'schedule')
  const named = `runs ${first}`
  return others.length === 0 && fits(named) ? named : plural(others.length + 1, 'application')
}

function applicationsOn(
  name: string,
  { applications }: Pick<ClusterReport, 'applications'>,
): readonly string[] {
  return Object.entries(applications).flatMap(([application, { nodes }]) =>
    nodes.includes(name) ? application : [],
  )
}
