import type { ClusterReport, NodeRow } from '@nodosum/admin'
import sliceAnsi from 'slice-ansi'
import wrapAnsi from 'wrap-ansi'
import { ago, bytes, milliseconds, percent } from '../format.ts'
import { nodeTable } from '../node-names.ts'
import { joinLines, paint, paintState, toTerminal } from '../output.ts'
import { problemIndent } from '../problem-lines.ts'
import { type Summary, summaryOf } from './summary.ts'

/** Sort orders for members. The first letter of each is its keyboard shortcut. */
export const orders = ['busy', 'memory', 'requests', 'p99', 'name'] as const

export type Order = (typeof orders)[number]

export interface View {
  readonly order: Order
  /** The scroll offset, in members. */
  readonly skipped: number
  readonly columns: number
  readonly rows: number
  /** Why the stats are stale; null if they are current. */
  readonly note: string | null
}

/** Renders the whole report, for output that is not a terminal. */
export function fullFrame(report: ClusterReport, dashboard: URL | null = null): string {
  const { head, problems, notes } = summaryOf(report, dashboard)
  return joinLines([...head, ...problems.flat(), ...notes, '', membersOf(report, 'busy')])
}

/** Renders a frame that fits the terminal. The members get up to half of the lines if the summary is long. */
export function frameOf(report: ClusterReport, view: View): readonly string[] {
  const { columns, rows, order, skipped, note } = view
  const [head = '', ...members] = toTerminal(membersOf(report, order)).split('\n')
  const summary = summaryOf(report, null)
  const words = fitSummary(
    note === null ? summary : { ...summary, head: [paint('yellow', note), ...summary.head] },
    columns,
    Math.max(1, Math.floor(rows / 2) - 1, rows - members.length - 3),
  )
  // Reserve three lines: a blank one, the table header and the key help.
  const room = Math.max(0, rows - words.length - 3)
  const first = Math.max(0, Math.min(skipped, members.length - room))
  const shown = members.slice(first, first + room)
  const blank = Array.from({ length: room - shown.length }, () => '')
  const hidden = members.length - shown.length
  return [...words, '', head, ...shown, ...blank]
    .slice(0, rows - 1)
    .concat(keysOf(order, hidden))
    .map((line) => sliceAnsi(line, 0, columns))
}

/** Drops the details, then the remedies, and only then whole problems, which it counts. */
function fitSummary(
  { head, problems, notes }: Summary,
  columns: number,
  rows: number,
): readonly string[] {
  const wrap = (text: string, width = columns): string[] =>
    wrapAnsi(toTerminal(text), Math.max(1, width), { hard: true }).split('\n')
  const top = head.flatMap((text) => wrap(text))
  const wrapped = problems.map((lines) =>
    lines.map((text, line) =>
      wrap(text, columns - problemIndent.length).map((part, at) =>
        line + at === 0 ? part : problemIndent + part,
      ),
    ),
  )
  for (const linesEach of [3, 2, 1]) {
    const lines = [...top, ...wrapped.flatMap((problem) => problem.slice(0, linesEach).flat())]
    if (lines.length <= rows)
      return [...lines, ...notes.flatMap((text) => wrap(text))].slice(0, rows)
  }
  let hidden = problems.length
  for (const [title = []] of wrapped) {
    if (top.length + title.length >= rows) break
    top.push(...title)
    hidden -= 1
  }
  return [...top, `${hidden} more: run "nodosum check --format text"`].slice(0, rows)
}

function membersOf({ nodes }: ClusterReport, order: Order): string {
  const rows = Object.entries(nodes).toSorted(
    ([nameA, a], [nameB, b]) =>
      weightOf(b, order) - weightOf(a, order) ||
      nameA.localeCompare(nameB, 'en', { numeric: true }),
  )
  const head = [
    'NODE',
    'STATE',
    'BUSY',
    'BLOCKED',
    'HEAP',
    'MEMORY',
    'REQ SENT/S',
    'P99',
    'RUNNING',
    'SINCE',
  ]
  return nodeTable(head, rows.map(cellsOf), nodes)
}

/** The sort key. A node that is down has stale stats, so it sorts last. */
function weightOf(row: NodeRow, order: Order): number {
  if (order === 'name') return 0
  if (!row.isAnswering) return -1
  if (order === 'busy') return row.room?.busy ?? 0
  if (order === 'memory') return row.room?.rssBytes ?? 0
  return (order === 'requests' ? row.requestsPerS : row.p99Ms) ?? 0
}

function cellsOf([name, row]: readonly [string, NodeRow]): readonly string[] {
  const { state, room, requestsPerS, p99Ms, running, sinceMs, isAnswering } = row
  const isThere = isAnswering && room != null
  return [
    name,
    paintState(state),
    ...(isThere
      ? [
          room.busy > 0.8 ? paint('red', percent(room.busy)) : percent(room.busy),
          milliseconds(room.blockedMs),
          percent(room.heapBytes / room.heapBytesMax),
          bytes(room.rssBytes),
        ]
      : ['', '', '', '']),
    requestsPerS == null ? '' : String(Math.round(requestsPerS)),
    milliseconds(p99Ms ?? null),
    running == null ? '' : String(running),
    ago(sinceMs),
  ]
}

function keysOf(order: Order, hidden: number): string {
  const names = orders.map((name) => (name === order ? `[${name}]` : name))
  const more = hidden === 0 ? '' : `  ${hidden} more: arrow keys`
  return `q quit  sort by ${names.join(' ')}${more}`
}
