import type { HealthCheck, HealthProblem } from '@nodosum/kernel'
import { healthLevel } from '@nodosum/kernel/internal'
import type { ClusterReport } from './cluster-report.ts'
import { formatList } from './format.ts'
import { isPresent } from './node-report.ts'
import { withProcesses } from './process-names.ts'

/** A health problem, merged over all nodes that report it. */
export interface ClusterProblem extends HealthProblem {
  readonly severity: 'minor' | 'major' | 'critical'
  readonly peers: readonly string[]
  /** The name of the health check. */
  readonly check: string
  /** The title, and the detail of the first node that reports the problem. */
  readonly text: string
}

export interface MergedProblem extends ClusterProblem {
  /** What each node says of it. */
  readonly reports: readonly (HealthProblem & { readonly node: string })[]
}

export const bySeverity: readonly string[] = ['critical', 'major', 'minor']

/** The titles of the `membership` check's problems that explain the failures of members. */
export const splitTitle = 'The cluster is split'
export const crashLoopTitle = 'Processes keep crashing'

/** The earliest of the times that are known. */
export function earliest(times: readonly (number | null | undefined)[]): number | null {
  const known = times.filter((time): time is number => Number.isFinite(time))
  return known.length === 0 ? null : Math.floor(Math.min(...known))
}

/** These checks also see the sessions of clients. Other checks can name a former member, such as a voter. */
const sessionChecks = ['transport', 'messaging']

/** Merges the health problems of the present nodes by title, and omits those that another one explains. */
export function mergeProblems(nodes: ClusterReport['nodes']): readonly MergedProblem[] {
  const all = Object.entries(nodes)
    .filter(([, row]) => isPresent(row))
    .flatMap(([node, { checks }]) =>
      checks.flatMap((check) =>
        problemsOf(check).map((problem) => ({
          severity: 'major' as const,
          ...problem,
          node,
          check: check.name,
        })),
      ),
    )
    .filter(
      ({ check, peers = [] }) =>
        !sessionChecks.includes(check) ||
        peers.length === 0 ||
        peers.some((peer) => Object.hasOwn(nodes, peer)),
    )
    .sort(
      (a, b) =>
        bySeverity.indexOf(a.severity) - bySeverity.indexOf(b.severity) ||
        Number(explainsFailures(b.title)) - Number(explainsFailures(a.title)),
    )
  const byTitle = Map.groupBy(all, ({ title }) => title)
  const causes = new Map(byTitle)
  for (const { title, explains = [] } of all) {
    for (const effect of explains) {
      // Of two problems that explain each other, one must stay.
      const isMutual = byTitle.get(effect)?.some((one) => one.explains?.includes(title))
      if (effect !== title && (!isMutual || causes.has(title))) causes.delete(effect)
    }
  }
  const merged = [...causes.values()].map((group) => {
    const { node, ...first } = group[0] as (typeof all)[number]
    const others = [...new Set(group.map((one) => one.node))].slice(1)
    const also = others.length === 0 ? '' : `; also reported by ${formatList(others)}`
    const peers = group.every((one) => one.peers?.length)
      ? [...new Set(group.flatMap((one) => one.peers ?? []))]
      : []
    const sinceMs = earliest(group.map((one) => one.sinceMs))
    const text = `${first.title} (${node}: ${first.detail}${also})`
    return { ...first, ...(sinceMs !== null && { sinceMs }), peers, text, reports: group }
  })
  return [...drainProblems(nodes), ...merged].map((problem) => ({
    ...problem,
    text: withProcesses(problem.text, (name) => nodes[name]),
  }))
}

/**
 * A drain is routine for each node, so only the cluster view shows that none is left to work. The problem ends
 * when the drained nodes stop, because their applications may have been removed on purpose.
 */
function drainProblems(nodes: ClusterReport['nodes']): readonly MergedProblem[] {
  const present = Object.entries(nodes).filter(([, row]) => isPresent(row))
  const draining = present.filter(([, { state }]) => state === 'draining')
  const isAll = draining.length === present.length
  const last = isAll ? draining : draining.filter(([, { lastFor }]) => lastFor !== undefined)
  if (last.length === 0) return []
  const names = last.map(([node]) => node).toSorted()
  const applications = formatList([...new Set(last.flatMap(([, row]) => row.lastFor ?? []))].sort())
  const title = `No node accepts work${isAll ? '' : ` for ${applications}`}`
  const effect = isAll ? '' : ', so requests fail with NO_TARGET and jobs wait'
  const detail = `${formatList(names)} ${names.length === 1 ? 'is' : 'are'} draining or drained${effect}`
  const other = isAll ? 'another node' : `another node that runs ${applications}`
  const remedy = `Run "nodosum undrain ${names[0]}", or start ${other}.`
  const text = `${title} (${detail})`
  const sinceMs = Math.max(...last.map(([, row]) => row.sinceMs))
  const severity = isAll ? 'critical' : 'major'
  return [
    { check: 'drain', severity, peers: [], reports: [], title, detail, remedy, text, sinceMs },
  ]
}

/** A bad check always yields a problem, even if it lists none. */
function problemsOf(check: HealthCheck): readonly HealthProblem[] {
  const { name, detail, problems = [] } = check
  const level = healthLevel(check)
  if (level === 0 || problems.length > 0) return problems
  return [
    {
      title: `The ${name} check is ${level === 2 ? 'failing' : 'degraded'}`,
      detail,
      remedy: 'Check the logs of that node.',
      severity: level === 2 ? 'critical' : 'major',
    },
  ]
}

export function explainsFailures(title: string): boolean {
  return title === splitTitle || title === crashLoopTitle
}
