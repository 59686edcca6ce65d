/** Renders the results of `cluster-rounds.ts`. */
import { median, type Report } from './statistics.ts'
import { markdownTable, runText } from './table.ts'

const rows: Readonly<Record<string, string>> = {
  viewsCompleteS: 'every view complete, s',
  allConnectedS: 'full mesh, s',
  restingMiB: 'idle process, MiB',
  restingCorePercent: 'idle process, % of a core',
  firstPerSecond: 'messages/s, first burst',
  laterPerSecond: 'messages/s, later bursts',
}

/** @param report the result of one cluster, with one series for each row */
export function clusterPage({ machine, cases: [result] }: Report): string {
  if (result === undefined) throw new Error('The report has no cluster')
  const { series = {} } = result
  const cells = Object.entries(rows).map(([key, title]) => [title, medianText(series[key] ?? [])])
  const deaths = ['false deaths in each round', series.falseDeaths?.join(', ') ?? '']
  return [
    `Medians of ${result.rounds.length} rounds, ${runText(machine)}.`,
    markdownTable(['', `\`${result.case}\``], [...cells, deaths]),
  ].join('\n\n')
}

function medianText(values: readonly number[]): string {
  return values.length === 0
    ? ''
    : median(values).toLocaleString('en', { maximumSignificantDigits: 3 })
}
