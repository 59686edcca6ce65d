import type { ClusterReport, NodeRow } from '@nodosum/admin'
import type { AdminClient } from './admin-client.ts'
import { Failure } from './failure.ts'
import { table } from './output.ts'

type Nodes = ClusterReport['nodes']

/** A name that a node chose at random, which does not lead to its pod or machine. */
const generatedName = /^node-[0-9a-f]{12}$/

/** Formats a name for a sentence. A generated one gets its host and process id. */
export function describeNode(name: string, nodes: Nodes): string {
  const found = generatedName.test(name) ? nodes[name]?.process : undefined
  return found ? `${name} (${found.host}, pid ${found.pid})` : name
}

export function processCells(row: NodeRow | undefined): readonly [host: string, pid: string] {
  return [row?.process?.host ?? '', String(row?.process?.pid ?? '')]
}

/** Formats a table with a `NODE` column. Generated names get their host and process id. */
export function nodeTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  nodes: Nodes,
): string {
  const nameOf = (row: readonly string[]): string => row[head.indexOf('NODE')] ?? ''
  if (!rows.map(nameOf).some((name) => generatedName.test(name) && nodes[name]?.process))
    return table(head, rows)
  if (head.includes('ERROR')) {
    // A job's row also names its worker, for whose process appended columns would be mistaken.
    const withProcess = (cell: string): string =>
      cell.replace(/^\S+(?=: |$)/, (name) => describeNode(name, nodes))
    return table(
      head,
      rows.map((row) => row.map(withProcess)),
    )
  }
  return table(
    [...head, 'HOST', 'PID'],
    // A row may leave out its last cells.
    rows.map((row) => [...head.map((_, at) => row[at] ?? ''), ...processCells(nodes[nameOf(row)])]),
  )
}

/** Fetches the members for `nodeTable`, if these names need them. After a failure the table has only names. */
export async function fetchProcesses(
  client: AdminClient,
  names: readonly string[],
): Promise<Nodes> {
  if (!names.some((name) => generatedName.test(name))) return {}
  try {
    return await client.get<Nodes>('/api/v1/members')
  } catch (error) {
    if (error instanceof Failure) return {}
    throw error
  }
}
