import type {
  ClusterMethods,
  HandlerErrors,
  MethodFigures,
  MethodRow,
} from '@nodosum/admin/internal'
import type { Command } from 'commander'
import { type AdminFlags, adminCommand, createClient } from '../admin-command.ts'
import { ago, methodName, milliseconds } from '../format.ts'
import { joinLines, paint, printNotice, show, table } from '../output.ts'

interface Flags extends AdminFlags {
  readonly errors?: boolean
}

const figureNames = ['CALLS', 'PER S', 'ERRORS', 'MEAN', 'P99', 'PROBLEM']

export function methods(program: Command): void {
  adminCommand(program, {
    usage: 'methods [name]',
    description:
      'Show the calls, errors and durations of each method in the last 15 minutes. Name an application, or a method to compare its nodes.',
    example: 'methods prices/quote',
  })
    .option('--errors', 'show what the handlers have thrown; needs the payloads scope')
    .action(list)
}

async function list(name: string | undefined, flags: Flags): Promise<void> {
  const client = await createClient(flags)
  const [application, method] = name?.split('/') ?? []
  const query = { application, method }
  if (flags.errors) {
    const found = await client.get<HandlerErrors>('/api/v1/handler-errors', { query })
    show(flags, found, errorsText)
    for (const { node, reason } of found.missing) printNotice(`Without ${node}: ${reason}`)
    return
  }
  const found = await client.get<ClusterMethods>('/api/v1/methods', { query })
  show(flags, found, (all) => methodsText(all, name))
  if (found.missing.length > 0) printNotice(`Without the calls of ${found.missing.join(', ')}`)
}

function methodsText({ methods: rows }: ClusterMethods, name: string | undefined): string {
  if (rows.length === 0)
    return `No running node has served ${name ?? 'a call'} in the last 15 minutes.`
  const byNode = rows.flatMap(({ nodes = [], slowOn }) =>
    nodes.map((own) => {
      const slow = slowOn.filter(({ node }) => node === own.node)
      return [own.node, ...cellsOf(own, problemOf(own, slow, [own.node]))]
    }),
  )
  if (byNode.length > 0) return table(['NODE', ...figureNames], byNode)
  return table(
    ['METHOD', 'KIND', 'NODES', ...figureNames],
    rows.map((row) => [
      ...[methodName(row), row.kind, String(row.nodeCount)],
      ...cellsOf(row, problemOf(row, row.slowOn, row.failingOn)),
    ]),
  )
}

function cellsOf(
  { calls, callsPerS, errors, meanMs, p99Ms }: MethodFigures,
  problem: string,
): string[] {
  const counts = [String(calls), callsPerS.toFixed(1), String(errors)]
  return [...counts, milliseconds(meanMs), `~${milliseconds(p99Ms)}`, paint('yellow', problem)]
}

function problemOf(
  { failingSinceMs }: MethodFigures,
  slowOn: MethodRow['slowOn'],
  [first, ...others]: readonly string[],
): string {
  const where = others.length === 0 ? first : `${others.length + 1} nodes`
  return [
    ...slowOn.map(({ node, sinceMs }) => `slow on ${node} for ${ago(sinceMs)}`),
    ...(failingSinceMs === undefined ? [] : [`errors on ${where} for ${ago(failingSinceMs)}`]),
  ].join('; ')
}

function errorsText({ errors }: HandlerErrors): string {
  if (errors.length === 0) return 'No error is known from the last 15 minutes.'
  return joinLines(
    errors.flatMap((error) => [
      `${methodName(error)}: ${error.count} on ${error.nodes.join(', ')}, the first ${ago(error.firstMs)} ago`,
      `  ${error.text}`,
    ]),
  )
}
