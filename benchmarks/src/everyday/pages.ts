/** Renders the runs of everyday traffic. What was not measured has no row, or an empty cell. */
import { figuresOf, medianOf, middleOf, ratiosOf, roundsText, runsOf } from '../saved-runs.ts'
import { figureText, markdownTable, notMeasured, runText } from '../table.ts'
import { type EverydayCase, everydayCases, everydaySubjects } from './cases.ts'
import { type Figure, latestRuns, type Run } from './runs.ts'

const names: Readonly<Record<string, string>> = {
  nodosum: '**Nodosum**',
  nats: 'NATS',
  sharded: 'sharded Redis adapter',
}

/** The failed calls of all these runs. */
export function failedCallsText(runs: readonly Run[]): string {
  if (runs.length === 0) return ''
  const counts = runs.flatMap(({ figures, failure }) =>
    failure === undefined ? [] : (figures.failedCalls ?? 0),
  )
  const total = counts.reduce((sum, count) => sum + count, 0).toLocaleString('en')
  const uncounted = counts.filter((count) => count === 0).length
  return uncounted === 0 ? total : `${total}, and ${uncounted} of ${runs.length} runs broke off`
}

/** Each case stands once. The cases of the same code and processor share a table, and the latest come first. */
export function everydayPage(all: readonly Run[]): string {
  const latest = latestRuns(all.filter(({ traffic }) => traffic.phases === undefined)).toSorted(
    (a, b) => b.machine.date.localeCompare(a.machine.date),
  )
  const tables = Map.groupBy(latest, (run) => {
    const { version, machine } = runsOf(latest, run.case, 'nodosum')[0] ?? run
    return `${version} ${machine.cpu}`
  })
  const texts = [...tables.values()].map((own) => tablesOf(all.filter((run) => own.includes(run))))
  return texts.join('\n\n') || notMeasured
}

function tablesOf(runs: readonly Run[]): string {
  const groups = [...everydayCases.keys()]
    .flatMap((name) => everydaySubjects.map((subject) => runsOf(runs, name, subject)))
    .filter((own): own is [Run, ...Run[]] => own.length > 0)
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
      figureText(medianOf(own, 'connections'), 4),
      cellOf(own, 'startS'),
      subject === 'nodosum' ? '' : figureText(middleOf(ratiosOf(runs, name, 'cpuUs', subject))),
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
  // The packages are the same in all these runs, so the latest commit stands for all.
  const { machine } = runs.findLast((run) => !run.machine.isClean) ?? (runs.at(-1) as Run)
  return [
    `Medians, ${runText(machine)}.`,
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

export function nameOf({ subject, version }: Run): string {
  return names[subject] ?? `commit ${version}`
}

function cellOf(runs: readonly Run[], figure: Figure): string {
  return figureText(medianOf(runs, figure))
}
