import type { ClusterReport, NodeRow } from '@nodosum/admin'
import sliceAnsi from 'slice-ansi'
import wrapAnsi from 'wrap-ansi'
import { ago, bytes, milliseconds, percent } from '../format.ts'
import { nodeTable } from '../node-names.ts'
import { joinLines, paint, paintState, toTerminal } from '../output.ts'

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
export function fullFrame(report: ClusterReport): string {
  return joinLines([...summaryLines(report), '', membersOf(report, 'busy')])
}

/** Renders a frame that fits the terminal. The summary takes at most half of the lines. */
export function frameOf(report: ClusterReport, view: View): readonly string[] {
  const { columns, rows, order, skipped, note } = view
  const words = [...(note === null ? [] : [paint('yellow', note)]), ...summaryLines(report)]
    .flatMap((text) => wrapAnsi(toTerminal(text), columns, { hard: true }).split('\n'))
    .slice(0, Math.max(1, Math.floor(rows / 2) - 1))
  const [head = '', ...members] = toTerminal(membersOf(report, order)).split('\n')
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

const levelColours = { well: 'green', trouble: 'red', alone: 'yellow', starting: 'yellow' } as const

/** Renders the status and rates. Important lines come first, in case the terminal is too short. */
function summaryLines(report: ClusterReport): readonly string[] {
  const { cluster, verdict, signals } = report
  const { level, title, happened, impact, why, next, canWait } = verdict
  const rates = [
    `${Math.round(signals.answeredPerS)} requests/s`,
    `${Math.round(signals.failedPerS)} failed/s`,
    ...(signals.p99Ms == null ? [] : [`p99 ${milliseconds(signals.p99Ms)}`]),
    `reported by ${report.by}`,
  ]
  return [
    `${paint('bold', cluster)}: ${paint(levelColours[level], title)}`,
    paint('dim', rates.join(', ')),
    ...happened.map(({ node, text }) => (node == null ? text : `${node} ${text}`)),
    ...[impact, why].flatMap((text) => text ?? []),
    ...next.map(({ text, target }) => (target?.startsWith('http') ? `${text}: ${target}` : text)),
    ...canWait.map(({ text }) => `Low priority: ${text}`),
  ]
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
    'REQUESTS/S',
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
