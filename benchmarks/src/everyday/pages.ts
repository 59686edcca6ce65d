/** Renders the runs of everyday traffic. What was not measured has no row, or an empty cell. */
import { median } from '../statistics.ts'
import { markdownTable, runText } from '../table.ts'
import { type EverydayCase, everydayCases, everydaySubjects } from './cases.ts'
import { type Figure, figuresOf, type Run, ratiosOf, runsOf } from './runs.ts'

const notMeasured = 'Not measured yet.'
const names: Readonly<Record<string, string>> = {
  nodosum: '**Nodosum**',
  nats: 'NATS',
  tls: 'bare TLS',
}

/** Rows for the project's README: a few typical cases, and every other one in which Nodosum has failed. */
export function everydaySummary(
  runs: readonly Run[],
): { title: string; ours: string; theirs: string; failedCalls: string }[] {
  const typical = ['request-10', 'request-50', 'request-100', 'publish-10', 'cold-100', 'hubs-100']
  return [...everydayCases.keys()].flatMap((name) => {
    const ours = runsOf(runs, name, 'nodosum')
    const failed = ours.filter(({ failure }) => failure !== undefined)
    if (ours[0] === undefined || (!typical.includes(name) && failed.length === 0)) return []
    // Older runs have the count only in the text of their failure.
    const counts = failed.map(
      ({ figures, failure = '' }) =>
        figures.failedCalls ?? Number(/^(\d+) calls failed/.exec(failure)?.[1] ?? 0),
    )
    const total = counts.reduce((sum, count) => sum + count, 0).toLocaleString('en')
    const uncounted = counts.filter((count) => count === 0).length
    const isCold = name === 'request-50'
    const figure = isCold ? 'coldP99Ms' : 'cpuUs'
    return {
      title: `${titleOf(ours[0].traffic)}: ${isCold ? 'p99 ms after a cold start' : 'CPU µs each'}`,
      ours: cellOf(ours, figure),
      theirs: cellOf(runsOf(runs, name, 'nats'), figure),
      failedCalls:
        uncounted === 0 ? total : `${total}, and ${uncounted} of ${ours.length} runs broke off`,
    }
  })
}

/** The tables of the benchmarks' README. */
export function everydayPage(runs: readonly Run[]): string {
  const groups = [...everydayCases.keys()]
    .flatMap((name) => everydaySubjects.map((subject) => runsOf(runs, name, subject)))
    .filter((own): own is [Run, ...Run[]] => own.length > 0)
  if (groups.length === 0) return notMeasured
  const rows = groups.map((own, at) => {
    const [{ case: name, subject, traffic }] = own
    const coldAndWarm = (...figures: Figure[]): string =>
      figures.flatMap((figure) => cellOf(own, figure) || []).join(' / ')
    return [
      groups[at - 1]?.[0].case === name ? '' : `\`${name}\`: ${titleOf(traffic)}`,
      nameOf(own[0]),
      roundsText(own),
      `${traffic.warmUpS} / ${[...new Set(own.map(({ seconds }) => seconds))].join(' or ')}`,
      coldAndWarm('coldCpuUs', 'cpuUs'),
      coldAndWarm('coldPackets', 'packets'),
      coldAndWarm('coldP99Ms', 'p99Ms'),
      figuresOf(own, 'failedCalls').join(', '),
      cellOf(own, 'connections'),
      cellOf(own, 'startS'),
      subject === 'nodosum' ? '' : medianText(ratiosOf(runs, name, 'cpuUs', subject)),
    ]
  })
  const joins = groups
    .filter((own) => cellOf(own, 'joinMs') !== '')
    .map((own) => [
      `${nameOf(own[0])}, ${own[0].traffic.processes} busy processes`,
      ...(['joinMs', 'joinerP99Ms', 'othersP99Ms'] as const).map((figure) => cellOf(own, figure)),
    ])
  const joinHeads = [
    'one more process joins',
    'ready after, ms',
    'its p99, ms',
    'p99 of the others, ms',
  ]
  const machines = groups
    .flat()
    .map(({ machine }) => runText(machine) + (machine.isClean ? '' : ', with uncommitted changes'))
  return [
    `Medians, measured ${[...new Set(machines)].join('; and ')}. Pairs of figures are cold / warm.`,
    markdownTable(
      [
        'case',
        'subject',
        'rounds',
        'seconds',
        'CPU per call, µs',
        'packets per call',
        'p99, ms',
        'failed calls by round',
        'connections',
        'start, s',
        "Nodosum's warm CPU ÷ this",
      ],
      rows,
    ),
    ...(joins.length === 0 ? [] : [markdownTable(joinHeads, joins)]),
  ].join('\n\n')
}

function titleOf({ title, processes, perSecond }: EverydayCase): string {
  return `${title}, ${processes} processes, ${perSecond}/s`
}

function nameOf({ subject, version }: Run): string {
  return names[subject] ?? `commit ${version}`
}

function roundsText(runs: readonly Run[]): string {
  const failed = runs.filter(({ failure }) => failure !== undefined).length
  return failed === 0 ? String(runs.length) : `${runs.length} (${failed} failed)`
}

function cellOf(runs: readonly Run[], figure: Figure): string {
  return medianText(figuresOf(runs, figure))
}

/** With few rounds, the lower median would be the best run, so this averages the two middle values. */
function medianText(values: readonly number[], maximumSignificantDigits = 3): string {
  const middle = (median(values) - median(values.map((value) => -value))) / 2
  return values.length === 0 ? '' : middle.toLocaleString('en', { maximumSignificantDigits })
}
