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

const summaryFigures = {
  cpuUs: { title: 'CPU ms per call', divisor: 1_000 },
  p99Ms: { title: 'p99 in ms', divisor: 1 },
  coldP99Ms: { title: 'p99 in ms after a cold start', divisor: 1 },
}

/** Rows for the project's README: a few typical cases, and every other one in which Nodosum has failed. */
export function everydaySummary(
  runs: readonly Run[],
): { title: string; ours: string; theirs: string; failedCalls: string }[] {
  const typical = ['request-10', 'publish-10', 'cold-100']
  return [...new Set([...typical, ...everydayCases.keys()])].flatMap((name) => {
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
    const failedCalls =
      uncounted === 0 ? total : `${total}, and ${uncounted} of ${ours.length} runs broke off`
    const workload = titleOf(ours[0].traffic)
    const figures = ['cpuUs', 'p99Ms', 'coldP99Ms'] as const
    return figures.slice(0, name === 'cold-100' ? undefined : 1).map((figure, at) => {
      const { title, divisor } = summaryFigures[figure]
      const textOf = (own: readonly Run[]): string =>
        medianText(
          figuresOf(own, figure).map((value) => value / divisor),
          2,
        )
      return {
        title: `${at === 0 ? workload : 'the same'}: ${title}`,
        ours: textOf(ours),
        theirs: textOf(runsOf(runs, name, 'nats')),
        failedCalls: at === 0 ? failedCalls : '',
      }
    })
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
