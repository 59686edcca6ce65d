/** Renders the results of `cluster-rounds.ts`. */
import { type CaseResult, median, type Report } from './statistics.ts'
import { markdownTable, runText } from './table.ts'

const rows: Readonly<Record<string, string>> = {
  viewsCompleteS: 'every view complete, s',
  allConnectedS: 'full mesh, s',
  restingMiB: 'idle process, MiB',
  restingCorePercent: 'idle process, % of a core',
  firstPerSecond: 'messages/s, first burst',
  laterPerSecond: 'messages/s, later bursts',
}

/** @param report the results of a cluster and of its control, with one series for each row */
export function clusterPage({ machine, cases }: Report): string {
  const [ours, control] = cases as readonly [CaseResult, CaseResult]
  const cells = Object.entries(rows).map(([key, title]) => {
    const own = ours.series?.[key] ?? []
    const bare = control.series?.[key] ?? []
    // Bare sockets use no CPU time at rest, so a ratio would show only noise.
    const ratios =
      key === 'restingCorePercent'
        ? []
        : bare.map((value, round) => (own[round] ?? Number.NaN) / value)
    return [title, ...[own, bare, ratios].map(medianText)]
  })
  const deaths = ['false deaths in each round', ours.series?.falseDeaths?.join(', ') ?? '', '', '']
  return [
    `Medians of ${ours.rounds.length} interleaved rounds, ${runText(machine)}.`,
    markdownTable(['', `\`${ours.case}\``, `\`${control.case}\``, 'ratio'], [...cells, deaths]),
  ].join('\n\n')
}

function medianText(values: readonly number[]): string {
  return values.length === 0
    ? ''
    : median(values).toLocaleString('en', { maximumSignificantDigits: 3 })
}
