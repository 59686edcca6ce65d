import { type AdminFlags, createClient } from './admin-command.ts'
import { exitCodes } from './failure.ts'
import { invocation } from './invocation.ts'
import { fetchDetails } from './node-details.ts'
import { show, table } from './output.ts'

/** The response of `/debug/configuration`. */
interface NodeConfiguration {
  readonly hash: string
  readonly version: string | null
  readonly options: Readonly<Record<string, unknown>>
}

interface Difference {
  readonly option: string
  readonly value: unknown
  readonly nodes: readonly string[]
}

/** The options in `/debug/configuration` that should match on all nodes. */
const shared = ['profile', 'transport', 'access', 'revoked', 'configVersion', 'layers']

export async function compareConfigurations(flags: AdminFlags): Promise<void> {
  const { details, skipped } = await fetchDetails<NodeConfiguration>(
    await createClient(flags),
    'configuration',
  )
  const all = Object.entries(details)
  const labels = new Set(all.map(([, { hash, version }]) => `${hash} ${version}`))
  const differences = differencesOf(all)
  show(flags, { isSame: labels.size < 2, differences, skipped }, () => {
    const total = all.length + Object.keys(skipped).length
    if (labels.size < 2 && all.length < total)
      return `Only ${all.length} of ${total} nodes could be compared. They have the same configuration.`
    if (labels.size < 2) return `All ${all.length} nodes have the same configuration.`
    if (differences.length === 0)
      return 'The nodes differ in a part of "revoked" that they do not expose, such as the query of a URL.'
    return table(
      ['OPTION', 'VALUE', 'NODES'],
      differences.map(({ option, value, nodes }) => [option, textOf(value), nodes.join(', ')]),
    )
  })
  if (labels.size > 1) invocation().exitCode = exitCodes.failed
}

/** Returns one row per distinct value, for each option that differs between nodes. */
function differencesOf(
  all: readonly (readonly [string, NodeConfiguration])[],
): readonly Difference[] {
  const values = all.map(([node, { options }]) => ({ node, leaves: new Map(leavesOf(options)) }))
  const names = new Set(values.flatMap(({ leaves }) => [...leaves.keys()]))
  return [...names].flatMap((option) => {
    const byText = Map.groupBy(values, ({ leaves }) => textOf(leaves.get(option)))
    if (byText.size < 2) return []
    return [...byText.values()].map((group) => ({
      option,
      value: group[0]?.leaves.get(option) ?? null,
      nodes: group.map(({ node }) => node),
    }))
  })
}

function leavesOf(options: Readonly<Record<string, unknown>>): [path: string, value: unknown][] {
  const visit = (path: string, value: unknown): [string, unknown][] =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.entries(value).flatMap(([name, inner]) => visit(`${path}.${name}`, inner))
      : [[path, value]]
  return shared.flatMap((name) => (name in options ? visit(name, options[name]) : []))
}

function textOf(value: unknown): string {
  if (value === undefined || value === null) return '(not set)'
  return typeof value === 'string' ? value : JSON.stringify(value)
}
