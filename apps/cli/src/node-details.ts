import type { NodeRow } from '@nodosum/admin'
import type { AdminClient } from './admin-client.ts'
import { type AdminFlags, adminCommand, createClient } from './admin-command.ts'
import { Failure } from './failure.ts'
import { fetchProcesses, nodeTable } from './node-names.ts'
import { joinLines, showByNode } from './output.ts'
import { emptyText, reportSkipped, type Skipped } from './skipped-nodes.ts'

/** The number of nodes queried concurrently. */
const concurrency = 8

const noAdmin = 'admin is not enabled'
const failed = 'failed'

/** One section of each node's detailed state, by node id. */
export type Details<Part> = Readonly<Record<string, Part>>

interface Flags extends AdminFlags {
  readonly node?: string
}

/** A table row. Rows with a higher weight come first. */
export interface DetailRow {
  readonly weight: number
  readonly cells: readonly string[]
}

interface DetailTable<Part> {
  readonly head: readonly string[]
  /** Builds the rows of one node, without the node column. */
  readonly rows: (part: Part) => readonly DetailRow[]
}

/** Adds a command that shows `/debug/<part>` of one node or all nodes, problems first. */
export function detailCommand<Part>(
  program: Parameters<typeof adminCommand>[0],
  spec: Parameters<typeof adminCommand>[1] &
    DetailTable<Part> & {
      readonly part: string
      /** A second table, which is printed only if it has rows. */
      readonly below?: DetailTable<Part>
      /** Printed instead of an empty table. */
      readonly none: string
    },
): void {
  adminCommand(program, spec)
    .option('--node <name>', 'only this node (default: all)')
    .action(async (flags: Flags) => {
      const client = await createClient(flags)
      const { details, skipped } = await fetchDetails<Part>(client, spec.part, flags.node)
      const nodes = await fetchProcesses(client, Object.keys(details))
      const format = (table: DetailTable<Part>): string | null => {
        const rows = Object.entries(details).flatMap(([node, part]) =>
          table.rows(part).map(({ weight, cells }) => ({ weight, cells: [node, ...cells] })),
        )
        if (rows.length === 0) return null
        const sorted = rows.toSorted((a, b) => b.weight - a.weight)
        return nodeTable(
          ['NODE', ...table.head],
          sorted.map(({ cells }) => cells),
          nodes,
        )
      }
      showByNode(flags, details, () => {
        const first = format(spec) ?? emptyText(spec.none, skipped)
        const second = spec.below && format(spec.below)
        return second ? joinLines([first, '', second]) : first
      })
    })
}

/**
 * Fetches one section of the detailed state from one node, or from all nodes that respond. It reports the others,
 * and makes the command fail for them. Healthy clusters have nodes without admin and list failed ones, so those
 * are only named.
 */
export async function fetchDetails<Part>(
  client: AdminClient,
  part: string,
  node?: string,
): Promise<{ readonly details: Details<Part>; readonly skipped: Skipped }> {
  const ask = (name: string): Promise<Part> =>
    client.get<Part>(`/debug/${part}`, { query: { node: name } })
  if (node !== undefined) return { details: { [node]: await ask(node) }, skipped: {} }
  const members = await client.get<Readonly<Record<string, NodeRow>>>('/api/v1/members')
  const names = Object.entries(members)
    .filter(([, { state }]) => state !== 'failed' && state !== 'left')
    .map(([name]) => name)
  const found: [name: string, part: Part][] = []
  const reasons = Object.entries(members)
    .filter(([, row]) => row.state === 'failed' && (!row.isGone || row.hasDataDirectory))
    .map(([name]) => [name, failed])
  for (let first = 0; first < names.length; first += concurrency) {
    const answers = names.slice(first, first + concurrency).map(async (name) => {
      try {
        found.push([name, await ask(name)])
      } catch (error) {
        // Skip a node that fails, so that the other nodes are still shown.
        if (!(error instanceof Failure)) throw error
        const { code, message } = error
        const reason =
          code === 'ERR_NODOSUM_NO_HANDLER' ? noAdmin : message.replace(`${name}: `, '')
        reasons.push([name, reason])
      }
    })
    await Promise.all(answers)
  }
  found.sort(([a], [b]) => names.indexOf(a) - names.indexOf(b))
  const skipped = Object.fromEntries(reasons)
  reportSkipped(skipped, (reason) => reason === noAdmin || reason === failed)
  return { details: Object.fromEntries(found), skipped }
}
