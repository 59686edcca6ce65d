import type { Machine } from './machine.ts'
import type { CaseResult } from './statistics.ts'

export const notMeasured = 'Not measured yet.'

/** The commit, the machine and the date of a run. */
export function runText({ date, commit, isClean, node, cpu, cores }: Machine): string {
  const code = `${commit.slice(0, 8)}${isClean ? '' : ' with uncommitted changes'}`
  return `at commit ${code}, on ${cores} cores of ${processorName(cpu)} with Node ${node.slice(1)}, on ${date.slice(0, 10)}`
}

/** Omits trademark signs and filler words. */
export function processorName(cpu: string): string {
  return cpu.replaceAll(/\((R|TM)\)| Processor| CPU/g, '').replace(/ @ (.*?)\.?0*GHz/, ' at $1 GHz')
}

/** A table whose first column has labels, and whose other columns are aligned right. */
export function markdownTable(
  heads: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const alignments = heads.map((_, at) => (at === 0 ? '---' : '---:'))
  return [heads, alignments, ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}

/** A figure that was not measured is an empty text. */
export function figureText(value: number | undefined, maximumSignificantDigits = 3): string {
  if (value === undefined || Number.isNaN(value)) return ''
  return value.toLocaleString('en', { maximumSignificantDigits })
}

export interface Column {
  readonly head: string
  /** Completes the name of a row to that of a case. */
  readonly work?: string
  cell(result: CaseResult): string
}

/** @param titles by the name of a case or of its subject. One without any result has no row. */
export function caseTable(
  cases: readonly CaseResult[],
  titles: Readonly<Record<string, string>>,
  columns: readonly Column[],
): string {
  const rows = Object.entries(titles).flatMap(([name, title]) => {
    const cells = columns.map(({ work, cell }) => {
      const result = cases.find((one) => one.case === (work ? `${name}-${work}` : name))
      return result === undefined ? '' : cell(result)
    })
    return cells.some(Boolean) ? [[title, ...cells]] : []
  })
  return markdownTable(['', ...columns.map(({ head }) => head)], rows)
}
