import type { ClusterReport } from '@nodosum/admin'
import type { History } from '@nodosum/admin/internal'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { Chart } from '../charts/chart.tsx'
import { linearScale, timeScale } from '../charts/scales.ts'
import type { Failure } from '../cluster/timeline.ts'
import { count } from '../format/quantities.ts'
import { clock } from '../format/times.ts'
import { Amount } from '../parts/amount.tsx'
import { useMedia } from '../parts/browser-state.ts'
import { peakOf, type SignalRow, signalRows } from '../summaries/signals.ts'

/** The selectable time ranges, each with the spacing of its axis labels. */
const ranges = [
  { rangeS: 180, stepS: 30 },
  { rangeS: 900, stepS: 180 },
] as const

interface SignalsProps {
  readonly report: ClusterReport
  readonly history: History
  readonly failures: readonly Failure[]
  readonly hasRequests: boolean
}

/** The trend charts and the node failures, on one time axis. */
export function Signals({ report, history, failures, hasRequests }: SignalsProps) {
  const [{ rangeS, stepS }, setRange] = useState<(typeof ranges)[number]>(ranges[0])
  const [hovered, setHovered] = useState<number | null>(null)
  const toMs = history.atMs.at(-1) ?? report.atMs
  const fromMs = toMs - rangeS * 1_000
  const index = hovered ?? undefined
  const busiestNode = report.signals?.busiestNode
  const rows = signalRows({ history, index, rangeS, busiestNode })
  const shownFailures = failures.filter(({ failedAtMs }) => failedAtMs >= fromMs)
  const shared = { atMs: history.atMs, fromMs, toMs, failures: shownFailures, onHover: setHovered }
  const inRange = (values: readonly (number | null)[]): readonly number[] =>
    values.flatMap((value, at) =>
      value == null || (history.atMs[at] ?? 0) < fromMs ? [] : [value],
    )
  const highest = (values: readonly (number | null)[]): number => Math.max(0, ...inRange(values))
  const { p50Ms, p99Ms, answeredPerS, failedPerS, busiest } = history
  const answeredScale = linearScale(highest(answeredPerS))
  const failedTop = Math.max(1, Math.ceil(highest(failedPerS)))

  return (
    <div class="signals" id="signals">
      <h2 class="for-readers">Signals</h2>
      <div class="signal top">
        <fieldset class="ranges">
          <legend class="for-readers">Time range</legend>
          {ranges.map((range) => (
            <button
              key={range.rangeS}
              type="button"
              aria-pressed={range.rangeS === rangeS}
              onClick={() => setRange(range)}
            >
              last {range.rangeS / 60} min
            </button>
          ))}
        </fieldset>
        <FailureNote failures={shownFailures} fromMs={fromMs} toMs={toMs} />
      </div>
      {hasRequests && (
        <>
          <Signal row={rows.answered}>
            <Chart
              {...shared}
              kind="line"
              lines={[{ colour: '--accent', values: answeredPerS }]}
              scale={answeredScale}
              label={(value) => (value === answeredScale.top ? `${count(value)} /s` : short(value))}
            />
          </Signal>
          <Signal row={rows.time}>
            <Chart
              {...shared}
              kind="log"
              lines={[
                { colour: '--accent', values: p99Ms },
                { colour: '--soft', values: p50Ms },
              ]}
              scale={timeScale(Math.min(1, ...inRange(p50Ms)), highest(p99Ms))}
              label={timeLabel}
              peak={peakOf(history, fromMs)}
            />
          </Signal>
        </>
      )}
      <Signal row={rows.failed}>
        <Chart
          {...shared}
          kind="bars"
          lines={[{ colour: '--accent', values: failedPerS }]}
          scale={{ bottom: 0, top: 2 * failedTop, lines: [failedTop] }}
          label={(value) => `${count(value)} /s`}
        />
      </Signal>
      <Signal row={rows.busiest}>
        <Chart
          {...shared}
          kind="line"
          lines={[{ colour: '--accent', values: busiest }]}
          scale={{ bottom: 0, top: 1, lines: [0.5, 1] }}
          label={(value) => (value === 1 ? '100 %' : '50')}
        />
      </Signal>
      <div class="signal axis">
        <span>{hovered === null ? '' : `at ${clock(history.atMs[hovered] ?? toMs)}`}</span>
        <TimeAxis fromMs={fromMs} toMs={toMs} stepS={stepS} />
      </div>
    </div>
  )
}

function Signal({ row, children }: { row: SignalRow; children: ComponentChildren }) {
  return (
    <div class="signal">
      <div class="figure">
        <h3>{row.title}</h3>
        <b>{row.value === null ? <span class="unit">no data</span> : <Amount of={row.value} />}</b>
        <small>{row.note}</small>
      </div>
      {children}
    </div>
  )
}

const labelNameMax = 18

/** Labels the latest failure marker. The label goes on the left if it fits; otherwise on the right. */
function FailureNote({ failures, fromMs, toMs }: FailureNoteProps) {
  const isNarrow = useMedia('(max-width: 860px)')
  const last = failures.at(-1)
  // Only the newest events are loaded, so the lack of a failure among them proves nothing.
  if (last === undefined) return <svg class="over-charts" aria-hidden="true" />
  const place = Math.max(0, (last.stoppedAtMs - fromMs) / (toMs - fromMs))
  const others = failures.length > 1 ? `${failures.length} failures; latest: ` : ''
  return (
    <svg class="over-charts failed" aria-hidden="true">
      <svg x={`${place * 100}%`} overflow="visible" aria-hidden="true">
        <path d="M.5 6V40" stroke="currentColor" />
        <text x={place > 0.5 ? -8 : 8} y="18" text-anchor={place > 0.5 ? 'end' : 'start'}>
          {isNarrow || last.node.length > labelNameMax
            ? 'a node failed'
            : `${others}${last.node} failed`}
        </text>
      </svg>
    </svg>
  )
}

interface FailureNoteProps {
  readonly failures: readonly Failure[]
  readonly fromMs: number
  readonly toMs: number
}

function TimeAxis({ fromMs, toMs, stepS }: { fromMs: number; toMs: number; stepS: number }) {
  const spanMs = toMs - fromMs
  const stepMs = stepS * 1_000
  const first = Math.ceil(fromMs / stepMs) * stepMs
  // Skip labels that would collide with "now" or with the y-axis.
  const marks = Array.from(
    { length: spanMs / stepMs },
    (_, index) => first + index * stepMs,
  ).filter((atMs) => atMs - fromMs > spanMs * 0.04 && toMs - atMs > spanMs * 0.08)
  return (
    <svg class="over-charts" aria-hidden="true">
      {marks.map((atMs) => (
        <text
          key={atMs}
          class={(atMs / stepMs) % 2 === 1 ? 'wide-only' : undefined}
          x={`${((atMs - fromMs) / spanMs) * 100}%`}
          y="15"
          text-anchor="middle"
        >
          {clock(atMs).slice(0, stepS < 60 ? 8 : 5)}
        </text>
      ))}
      <text x="100%" y="15" text-anchor="end">
        now
      </text>
    </svg>
  )
}

function short(value: number): string {
  return count(value, Number.isInteger(value) ? 0 : 1)
}

function timeLabel(ms: number): string {
  if (ms >= 1_000) return `${count(ms / 1_000)} s`
  return ms === 100 ? '100' : `${short(ms)} ms`
}
