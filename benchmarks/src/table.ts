/** Renders the README's loopback results: the method, the table and the cluster measurements. */
import type { Machine } from './machine.ts'
import { productsOf } from './products.ts'
import type { CaseResult, Report } from './statistics.ts'

export function resultsPage({ machine, cases }: Report): string {
  const rounds = Math.max(...cases.map((one) => one.rounds.length))
  return [
    '![Requests and messages per second, by product](results/chart.svg)',
    `Messages of 128 bytes between two processes on loopback; a broker, if any, is a third process. \
Medians of ${rounds} interleaved rounds, ${runText(machine)}.`,
    tableOf(cases),
    clustersOf(cases),
  ]
    .filter((part) => part !== '')
    .join('\n\n')
}

/** The date and the machine of a run. The saved results also have its commit. */
export function runText({ date, node, cpu, cores, memoryGiB }: Machine): string {
  return `on ${date.slice(0, 10)}, Node ${node.slice(1)}, \
${cores} cores of ${cpu}, ${memoryGiB} GiB`
}

/** A table whose first column has labels, and whose other columns are aligned right. */
export function markdownTable(
  heads: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const alignments = heads.map((_, at) => (at === 0 ? '---' : '---:'))
  return [heads, alignments, ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}

interface Column {
  readonly head: string
  readonly work: string
  cell(result: CaseResult): string
}

const columns: readonly Column[] = [
  { head: 'messages/s, one way', work: 'oneway', cell: formatMedian },
  {
    head: 'sequential requests: p50 / p99, ms',
    work: 'request-1',
    cell: (result) => times(result, 'p50Ms', 'p99Ms'),
  },
  { head: 'requests/s, 64 in flight', work: 'request-64', cell: formatMedian },
  {
    head: 'at half of that rate: p50 / p90 / p99 / p99.9, ms',
    work: 'latency',
    cell: (result) => times(result, 'p50Ms', 'p90Ms', 'p99Ms', 'p999Ms'),
  },
  { head: 'jobs/s, 64 in flight', work: 'stored-64', cell: formatMedian },
  { head: 'locks/s, 64 callers', work: 'lock-64', cell: formatMedian },
]

/** The columns for which there are results. */
function tableOf(cases: readonly CaseResult[]): string {
  const shown = columns.filter(({ work }) => cases.some((one) => one.case.endsWith(`-${work}`)))
  return markdownTable(
    ['', ...shown.map(({ head }) => head)],
    productsOf(cases).map(({ name, isOurs, results }) => {
      const cells = shown.map(({ work, cell }) => {
        const result = results.get(work)
        return result === undefined ? '' : cell(result)
      })
      return [isOurs ? `**${name}**` : name, ...cells]
    }),
  )
}

function formatMedian({ median }: CaseResult): string {
  return median.toLocaleString('en')
}

function times({ meta }: CaseResult, ...keys: readonly string[]): string {
  return keys.map((key) => inMs(meta[key])).join(' / ')
}

function inMs(value: number | undefined): string {
  if (value === undefined) return '–'
  return value < 10 ? value.toFixed(2) : value.toFixed(0)
}

function clustersOf(cases: readonly CaseResult[]): string {
  return cases
    .filter((one) => one.case.startsWith('cluster-'))
    .map(({ case: name, median, meta, rounds }) => {
      const of = (key: string): string => (meta[key] ?? Number.NaN).toFixed(1)
      return (
        `- **${name.slice('cluster-'.length)} nodes** (${rounds.length} rounds): every view complete after ${of('viewsCompleteS')} s, ` +
        `full mesh after ${of('allConnectedS')} s; ${of('restingMiB')} MiB each when idle; ` +
        `${median.toLocaleString('en')} messages/s in total; ` +
        `a request costs ${of('requestCpuUs')} µs of CPU time at both ends together.`
      )
    })
    .join('\n')
}
