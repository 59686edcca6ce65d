import type { ClusterReport } from '@nodosum/admin'
import { groupMembers, singleNodesMax } from './groups.ts'
import { poorLinksOf } from './links.ts'
import { membersOf } from './members.ts'

export interface Cell {
  /** Null if not measured. */
  readonly rttMs: number | null
  readonly isPoor: boolean
  /** Set if the nodes reach each other only through hubs. */
  readonly isThroughHub?: true
  /** The full description of the link. */
  readonly text: string
}

export interface Matrix {
  /** Each row and column stands for a `node`, or for a group with the same tag, such as `rack`. */
  readonly by: string
  readonly names: readonly string[]
  /** Indexed by sender, then by receiver; null on the diagonal. */
  readonly cells: readonly (readonly (Cell | null)[])[]
}

/** The round-trip times between all nodes, or between groups of nodes in a large cluster. */
export function linkMatrix(report: Pick<ClusterReport, 'links' | 'nodes'>): Matrix {
  const members = membersOf(report).filter(({ state }) => state !== 'left')
  return members.length <= singleNodesMax
    ? matrixOfNodes(
        report,
        members.map(({ name }) => name),
      )
    : matrixOfGroups(report)
}

function matrixOfNodes(
  { links, nodes }: Pick<ClusterReport, 'links' | 'nodes'>,
  names: readonly string[],
): Matrix {
  const cell = (from: string, to: string): Cell | null => {
    if (from === to) return null
    // A node may be named `constructor`, which every object inherits.
    const peers = Object.hasOwn(links, from) ? links[from] : undefined
    const link = peers && Object.hasOwn(peers, to) ? peers[to] : undefined
    const isLost = nodes[from]?.state === 'failed' || nodes[to]?.state === 'failed'
    if (link === undefined || isLost) {
      return { rttMs: null, isPoor: false, text: `${from} to ${to}: none (not connected)` }
    }
    if (link.hub !== undefined) return throughHub(`${from} to ${to}: through the hub ${link.hub}`)
    const { rttMs, usualRttMs, lost, problem, kind } = link
    const facts = [
      rttMs == null ? 'not measured recently' : `${rttMs.toFixed(1)}\u00a0ms`,
      usualRttMs == null ? '' : `usually ${usualRttMs.toFixed(1)}\u00a0ms`,
      (lost ?? 0) > 0 ? `${((lost ?? 0) * 100).toFixed(1)}\u00a0% packet loss` : '',
      problem ?? '',
      kind,
    ].filter((fact) => fact !== '')
    return {
      rttMs: rttMs ?? null,
      isPoor: link.isPoor,
      text: `${from} to ${to}: ${facts.join(', ')}`,
    }
  }
  return { by: 'node', names, cells: names.map((from) => names.map((to) => cell(from, to))) }
}

function throughHub(text: string): Cell {
  return { rttMs: null, isPoor: false, isThroughHub: true, text }
}

function matrixOfGroups(report: Pick<ClusterReport, 'links' | 'nodes'>): Matrix {
  const { by, groups } = groupMembers(membersOf(report))
  const poor = new Set(
    poorLinksOf(report).flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]),
  )
  const cells = groups.map((row) =>
    groups.map((column): Cell => {
      const links = row.members.flatMap(({ name: from }) =>
        column.members.flatMap(({ name: to }) => {
          const rttMs = report.links[from]?.[to]?.rttMs
          return rttMs == null ? [] : [{ rttMs, isPoor: poor.has(`${from} ${to}`) }]
        }),
      )
      const what = `${row.name} to ${column.name}`
      if (links.length === 0) {
        const hasRoute = row.members.some(({ name: from }) =>
          column.members.some(({ name: to }) => report.links[from]?.[to]?.hub !== undefined),
        )
        if (hasRoute) return throughHub(`${what}: through hubs`)
        return { rttMs: null, isPoor: false, text: `${what}: none (not connected)` }
      }
      const meanMs = links.reduce((sum, { rttMs }) => sum + rttMs, 0) / links.length
      const poorOnes = links.filter((link) => link.isPoor).length
      const quality = poorOnes === 0 ? '' : `, ${poorOnes} of ${links.length} links degraded`
      const text = `${what}: ${meanMs.toFixed(1)}\u00a0ms on average${quality}`
      return { rttMs: meanMs, isPoor: poorOnes > links.length / 2, text }
    }),
  )
  return { by, names: groups.map(({ name }) => name), cells }
}
