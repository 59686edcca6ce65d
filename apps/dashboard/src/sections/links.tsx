import type { ClusterReport } from '@nodosum/admin'
import { useState } from 'preact/hooks'
import { type Cell, linkMatrix, type Matrix } from '../cluster/link-matrix.ts'
import { type Link, poorLinksOf } from '../cluster/links.ts'
import { membersOf } from '../cluster/members.ts'
import { share, text } from '../format/quantities.ts'
import { useMedia } from '../parts/browser-state.ts'
import { Name, NodeName, Sentence } from '../parts/node-name.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import { linksSummary } from '../summaries/links.ts'
import { withGaps } from '../summaries/notices.ts'
import { Hubs } from './hubs.tsx'

/** Maximum number of nodes for which the matrix cells show their values. */
const numbersMax = 12
/** Maximum number of nodes for which the matrix uses wide cells. */
const wideCellsMax = 20
/** With a longer name than this, the columns are numbered after the rows. */
const columnNameMax = 9
/** Thresholds between the cell shades, as multiples of the median round-trip time. */
const tones = [0.5, 0.8, 1.1, 1.5, 2.5]

/** Stands in for the round-trip time, which a route through a hub does not measure. */
const hubMark = 'H'

/** The link matrix, which helps to tell network problems from node problems. */
export function Links({ report }: { report: ClusterReport }) {
  const matrix = linkMatrix(report)
  return (
    <Section id="links" title="Links" summary={withGaps(linksSummary(report), report)}>
      <div class="beside">
        <LinkTable matrix={matrix} nodes={report.nodes} />
        <ProblemLinks report={report} />
      </div>
      <Hubs report={report} />
    </Section>
  )
}

function LinkTable({ matrix, nodes }: { matrix: Matrix; nodes: ClusterReport['nodes'] }) {
  const { by, names, cells } = matrix
  const [place, setPlace] = useState<readonly [number, number] | null>(null)
  const [row, column] = place ?? [0, 1]
  const isSmall = names.length <= numbersMax
  const isNarrow = useMedia('(max-width: 860px)')
  const isNumbered =
    (isSmall || by !== 'node') &&
    names.some(({ length }) => length > (isNarrow && names.length > 3 ? 3 : columnNameMax))
  const toneOf = toneScale(cells.flat())
  const headClass = (name: string): string | undefined =>
    nodes[name]?.state === 'failed' ? 'failed' : undefined
  const move = (event: KeyboardEvent): void => {
    const [down, right] = steps[event.key] ?? [0, 0]
    if (down === 0 && right === 0) return
    event.preventDefault()
    const next = [clamp(row + down, names.length), clamp(column + right, names.length)] as const
    setPlace(next)
    const table = (event.currentTarget as HTMLElement).closest('table')
    table?.querySelector<HTMLElement>(`[data-place="${next.join(' ')}"]`)?.focus()
  }
  const chosen = place === null ? null : cells[row]?.[column]
  return (
    <div class="scrolls">
      <table
        // biome-ignore lint/a11y/noNoninteractiveElementToInteractiveRole: arrow keys navigate the grid
        role="grid"
        class={matrixClass(names.length)}
        aria-label="Round-trip times in milliseconds"
      >
        <thead>
          <tr>
            <td />
            {names.map((name, index) => (
              <th key={name} scope="col" class={headClass(name)} title={name}>
                {isNumbered ? index + 1 : isSmall || by !== 'node' ? name : ''}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {names.map((from, rowIndex) => (
            <tr key={from}>
              <th scope="row" class={headClass(from)}>
                <Name name={from} />
                {isNumbered && <span class="soft">{`\u00a0\u00a0${rowIndex + 1}`}</span>}
              </th>
              {names.map((to, columnIndex) => (
                <MatrixCell
                  key={to}
                  cell={cells[rowIndex]?.[columnIndex] ?? null}
                  place={`${rowIndex} ${columnIndex}`}
                  isChosen={rowIndex === row && columnIndex === column}
                  isSmall={isSmall}
                  toneOf={toneOf}
                  onChoose={() => setPlace([rowIndex, columnIndex])}
                  onKeyDown={move}
                />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <p class="small soft">
        Round-trip time in milliseconds, from row to column{by === 'node' ? '' : ', on average'}. A
        stronger shade means slower.
        {cells.flat().some((cell) => cell?.isThroughHub) &&
          ` ${hubMark} marks a route through a hub.`}
      </p>
      <p class="small" role="status">
        {chosen?.text ?? ''}
      </p>
    </div>
  )
}

interface MatrixCellProps {
  readonly cell: Cell | null
  readonly place: string
  readonly isChosen: boolean
  readonly isSmall: boolean
  readonly toneOf: (rttMs: number) => number
  readonly onChoose: () => void
  readonly onKeyDown: (event: KeyboardEvent) => void
}

function MatrixCell(props: MatrixCellProps) {
  const { cell, place, isChosen, isSmall, toneOf, onChoose, onKeyDown } = props
  const rttMs = cell?.rttMs ?? null
  const tone = rttMs === null ? 'none' : `tone-${toneOf(rttMs)}`
  return (
    <td
      class={cell?.isPoor === true ? `${tone} poor` : tone}
      data-place={place}
      tabIndex={isChosen ? 0 : -1}
      title={cell?.text}
      aria-label={cell?.text ?? 'itself'}
      onFocus={onChoose}
      onKeyDown={onKeyDown}
    >
      {cell === null ? '' : labelOf(cell, isSmall)}
    </td>
  )
}

function labelOf({ rttMs, isPoor, isThroughHub }: Cell, isSmall: boolean): string {
  if (isThroughHub === true) return hubMark
  if (rttMs === null) return isSmall ? '–' : ''
  return isSmall || isPoor ? rttMs.toFixed(1) : ''
}

function ProblemLinks({ report }: { report: ClusterReport }) {
  const poor = poorLinksOf(report)
  const failed = membersOf(report).filter(({ state }) => state === 'failed')
  const names = Object.keys(report.nodes)
  const { shown, more } = useRowLimit(poor)
  return (
    <div class="worth-a-look">
      <h3>Problem links</h3>
      {poor.length === 0 && <p class="soft">No measured link is slower than usual.</p>}
      {shown.map((link) => (
        <p key={`${link.from} ${link.to}`}>
          <b class="doubt">
            <Sentence text={`${link.from} to ${link.to}`} names={names} />
          </b>
          <br />
          {describeProblem(link)}
        </p>
      ))}
      {more}
      {failed.map(({ name, isGone }) => (
        <p key={name}>
          <NodeName name={name} state="failed" />
          <br />
          {isGone
            ? 'Its process counts as ended.'
            : 'Unreachable. The other nodes retry automatically.'}
        </p>
      ))}
    </div>
  )
}

function describeProblem({ rttMs, usualRttMs, lost, problem }: Link): string {
  const usually = usualRttMs == null ? '' : `, usually ${usualRttMs.toFixed(1)}\u00a0ms`
  const facts = [
    problem ?? '',
    rttMs == null ? '' : `${rttMs.toFixed(1)}\u00a0ms${usually}`,
    (lost ?? 0) > 0 ? `${text(share(lost ?? 0, 1))} packet loss` : '',
  ]
  return `${facts.filter((fact) => fact !== '').join('; ')}.`
}

/** Maps a round-trip time to a shade from 0 (fastest) to 5 (slowest), relative to the median of all cells. */
function toneScale(cells: readonly (Cell | null)[]): (rttMs: number) => number {
  const times = cells.flatMap((cell) => cell?.rttMs ?? []).sort((a, b) => a - b)
  const median = times[Math.floor(times.length / 2)] ?? 1
  return (rttMs) => tones.filter((limit) => rttMs >= limit * median).length
}

const steps: Readonly<Record<string, readonly [down: number, right: number]>> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
}

function matrixClass(size: number): string {
  if (size <= numbersMax) return 'matrix'
  return size <= wideCellsMax ? 'matrix many' : 'matrix many dense'
}

function clamp(place: number, length: number): number {
  return Math.min(length - 1, Math.max(0, place))
}
