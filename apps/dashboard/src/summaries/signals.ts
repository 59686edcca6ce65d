import type { History } from '@nodosum/admin/internal'
import { count, duration, type Quantity, rate, share, text } from '../format/quantities.ts'

const failureNote = 'includes handler errors; omits interrupted jobs'

export interface SignalRow {
  readonly title: string
  /** Null if there is no data. */
  readonly value: Quantity | null
  readonly note: string
}

export interface SignalRows {
  readonly answered: SignalRow
  readonly time: SignalRow
  readonly failed: SignalRow
  readonly busiest: SignalRow
}

export interface Moment {
  readonly history: History
  /** An index into the history; undefined for the latest second. */
  readonly index: number | undefined
  readonly rangeS: number
  readonly busiestNode: string | null | undefined
}

const minuteMs = 60_000
/** Half-width of the window that is averaged for the "a minute earlier" rate. */
const aroundMs = 5_500

/** The four headline values, for now or for the second under the cursor. */
export function signalRows({ history, index, rangeS, busiestNode }: Moment): SignalRows {
  const at = index ?? history.atMs.length - 1
  const answered = history.answeredPerS[at]
  const p99Ms = history.p99Ms[at]
  const p50Ms = history.p50Ms[at]
  const busy = history.busiest[at]
  return {
    answered: {
      title: 'Requests completed',
      value: answered === undefined ? null : rate(answered),
      note: minuteBefore(history, at),
    },
    time: {
      title: 'Latency, p99',
      value: p99Ms == null ? null : duration(p99Ms),
      note:
        p50Ms == null
          ? 'no requests in this second'
          : `p50: ${text(duration(p50Ms))}; both are estimates`,
    },
    failed: { title: 'Failed calls', ...failures(history, index, rangeS) },
    busiest: {
      title: 'Busiest node',
      value: busy === undefined ? null : [count(busy * 100), '% busy'],
      note:
        index === undefined && busiestNode != null
          ? `${busiestNode}; above ${text(share(0.8))} is slow`
          : `above ${text(share(0.8))}, latency rises`,
    },
  }
}

function minuteBefore({ atMs, answeredPerS }: History, at: number): string {
  const then = (atMs[at] ?? 0) - minuteMs
  const near = answeredPerS.filter((_, index) => Math.abs((atMs[index] ?? 0) - then) < aroundMs)
  if (near.length === 0) return 'no data from a minute earlier'
  const mean = near.reduce((sum, value) => sum + value, 0) / near.length
  return `${text(rate(mean))} a minute earlier`
}

function failures(
  { atMs, failedPerS }: History,
  index: number | undefined,
  rangeS: number,
): Omit<SignalRow, 'title'> {
  if (atMs.length === 0) return { value: null, note: '' }
  if (index !== undefined) {
    return {
      value: [count(failedPerS[index] ?? 0), 'in this second'],
      note: failureNote,
    }
  }
  const fromMs = (atMs.at(-1) ?? 0) - rangeS * 1_000
  const sum = failedPerS.reduce(
    (total, value, at) => total + ((atMs[at] ?? 0) > fromMs ? value : 0),
    0,
  )
  return { value: [count(sum), `in ${rangeS / 60}\u00a0min`], note: failureNote }
}

/** The peak p99 latency, if it is an outlier: at least one second and ten times the median. */
export function peakOf(
  { atMs, p99Ms }: History,
  fromMs: number,
): { readonly atMs: number; readonly value: number; readonly text: string } | null {
  const values = p99Ms.flatMap((value, index) =>
    value == null || (atMs[index] ?? 0) < fromMs ? [] : [{ atMs: atMs[index] ?? 0, value }],
  )
  const sorted = values.toSorted((a, b) => a.value - b.value)
  const highest = sorted.at(-1)
  const usual = sorted[Math.floor(sorted.length / 2)]
  if (highest === undefined || usual === undefined) return null
  const standsOut = highest.value >= 1_000 && highest.value >= 10 * usual.value
  return standsOut ? { ...highest, text: text(duration(highest.value)) } : null
}
