/** The section of `docs/capacity.md` about PostgreSQL. */
import { poolSize } from '../../../apps/cli/src/load-test/shop/order.ts'
import { latestRunsOf, medianOf } from '../../../benchmarks/src/saved-runs.ts'
import { figureText, markdownTable } from '../../../benchmarks/src/table.ts'
import { type Run, wholeAppFile } from '../../../benchmarks/src/whole-app/cases.ts'

const sizes = [5, 30, 50, 100]

/** Jobs, locks and discovery each have a `PoolAccess`, with one spare connection. */
const spares = 3

const defaultPoolSize = 10

export function databaseSection(runs: readonly Run[] = wholeAppFile.read()): string {
  const connections = markdownTable(
    [
      'processes',
      ...[poolSize, defaultPoolSize].map((max) => `most connections with \`max: ${max}\``),
    ],
    sizes.map((processes) => [
      String(processes),
      ...[poolSize, defaultPoolSize].map((max) => figureText(processes * (max + spares), 4)),
    ]),
  )
  return `## The database

With \`postgresStore(pool)\`, N processes open at most N × (the pool's \`max\` + ${spares}) [connections](production/postgresql.md#connections). Count the extra processes of a deploy too.
The default \`max\` of \`pg\` is ${defaultPoolSize}, and PostgreSQL's default \`max_connections\` is 100.

${connections}

${statementsText(runs)}`
}

function statementsText(runs: readonly Run[]): string {
  const sound = latestRunsOf(runs, ['nodosum']).filter(({ failure }) => failure === undefined)
  const measured = sound.filter(({ figures }) => figures.warmStatements !== undefined)
  const rows = [...Map.groupBy(measured, (run) => run.case).values()]
    .map((own) => ({ own, ...(own[0] as Run).traffic }))
    .toSorted((a, b) => a.processes - b.processes || a.perSecond - b.perSecond)
    .map(({ own, processes, perSecond }) => [
      String(processes),
      String(perSecond),
      figureText(medianOf(own, 'warmConnections')),
      figureText(processes * medianOf(own, 'idleStatements'), 2),
      figureText(medianOf(own, 'warmStatements'), 2),
    ])
  const repeat =
    '[The load test](production/load-test.md#a-whole-app-on-postgresql) runs a shop on your own database.'
  if (rows.length === 0) return repeat
  const heads = [
    'processes',
    'orders a second',
    'open connections',
    'statements a second at rest',
    'statements per order',
  ]
  return `${repeat} [The benchmark](../benchmarks/RESULTS.md#the-whole-app) measured these figures for all its processes together, with \`max: ${poolSize}\`.
An order takes a lock and causes two jobs. Its statements include five of the shop's own, and its share of those at rest.

${markdownTable(heads, rows)}`
}
