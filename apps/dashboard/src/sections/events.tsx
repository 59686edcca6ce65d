import type { ClusterReport } from '@nodosum/admin'
import type { ClusterEvent, MemberState } from '@nodosum/admin/internal'
import { useState } from 'preact/hooks'
import type { Failure, TimelineEvent } from '../cluster/timeline.ts'
import { list } from '../format/names.ts'
import { age, duration, text } from '../format/quantities.ts'
import { moment, zone } from '../format/times.ts'
import { nodeHash } from '../parts/node-hash.ts'
import { Sentence } from '../parts/node-name.tsx'
import { Section } from '../parts/section.tsx'
import { StateMark } from '../parts/state-mark.tsx'
import { eventsSummary, eventWords } from '../summaries/events.ts'

const rowsAtOnce = 20
/** A gap between two events gets its own row if it is longer than this. */
const pauseMs = 300_000

interface EventsProps {
  readonly report: ClusterReport
  readonly timeline: readonly TimelineEvent[]
  readonly failures: readonly Failure[]
  /** Null if the nodes have no older events. */
  readonly loadOlder: (() => Promise<void>) | null
}

/** The event timeline, with the duration of each failure phase. */
export function Events({ report, timeline, failures, loadOlder }: EventsProps) {
  const [rowsMax, setRowsMax] = useState(rowsAtOnce)
  const names = Object.keys(report.nodes)
  const newestFirst = timeline.toReversed()
  const shown = newestFirst.slice(0, rowsMax)
  const hidden = newestFirst.length - shown.length
  const summary = eventsSummary(timeline, failures, report.atMs, loadOlder !== null)
  const last = failures.at(-1)
  const showMore = async (): Promise<void> => {
    setRowsMax(rowsMax + rowsAtOnce)
    if (hidden < rowsAtOnce) await loadOlder?.()
  }
  return (
    <Section
      id="events"
      title="Events"
      summary={<Sentence text={summary} names={names} />}
      note={<p class="small soft">Times are in {zone()}.</p>}
    >
      {last !== undefined && last.failedAtMs > last.stoppedAtMs && <Steps failure={last} />}
      {shown.length === 0 && <p class="soft">No events on record.</p>}
      <ol class="events">
        {shown.map((entry, index) => (
          <EventRow
            key={entry.id}
            {...{ entry, names }}
            nowMs={report.atMs}
            afterMs={sinceStop(entry, failures)}
            silenceMs={entry.atMs - (shown[index + 1]?.atMs ?? entry.atMs)}
          />
        ))}
      </ol>
      {(hidden > 0 || loadOlder !== null) && (
        <button type="button" class="more-rows" onClick={() => void showMore()}>
          {hidden > 0 ? `${hidden} more` : 'Older events'}
        </button>
      )}
    </Section>
  )
}

interface EventRowProps {
  readonly entry: TimelineEvent
  readonly names: readonly string[]
  readonly nowMs: number
  readonly afterMs: number | null
  /** The time since the previous event. */
  readonly silenceMs: number
}

function EventRow({ entry, names, nowMs, afterMs, silenceMs }: EventRowProps) {
  const { atMs, reporters } = entry
  return (
    <>
      <li>
        <span class="when">{moment(atMs, nowMs, 2)}</span>
        <span class="after">
          {afterMs === null ? '' : `+${(afterMs / 1_000).toFixed(2)}\u00a0s`}
        </span>
        <StateMark state={markOf(entry)} />
        <div>
          <b>
            <Sentence text={eventWords(entry, nowMs)} names={names} />
          </b>
          <small>
            <Sentence text={`reported by ${list(reporters)}`} names={names} />
            {entry.node !== null && !names.includes(entry.node) && (
              <>
                {'; '}
                <a href={nodeHash(entry.node)}>its last report</a>
              </>
            )}
          </small>
        </div>
      </li>
      {silenceMs >= pauseMs && (
        <li class="silence">
          <span>{text(age(silenceMs))} without events</span>
        </li>
      )}
    </>
  )
}

/** Draws the phases of a node failure, with widths proportional to their durations. */
function Steps({ failure }: { failure: Failure }) {
  const { node, stoppedAtMs, suspectedAtMs, failedAtMs, movedAtMs } = failure
  const suspected = suspectedAtMs ?? failedAtMs
  const steps = [
    { tookMs: suspected - stoppedAtMs, name: 'without a report', tone: '' },
    { tookMs: failedAtMs - suspected, name: 'until declared failed', tone: 'doubt' },
    ...(movedAtMs === null
      ? []
      : [
          {
            tookMs: movedAtMs - failedAtMs,
            name: 'until its requests were rerouted',
            tone: 'failed',
          },
        ]),
  ].filter(({ tookMs }) => tookMs > 0)
  return (
    <ol class="steps" aria-label={`Failure phases of ${node}`}>
      {steps.map(({ tookMs, name, tone }) => (
        <li key={name} class={tone} style={{ flexGrow: tookMs }}>
          <span>
            <b>{text(duration(tookMs))}</b> {name}
          </span>
        </li>
      ))}
    </ol>
  )
}

function sinceStop({ atMs, node }: TimelineEvent, failures: readonly Failure[]): number | null {
  const failure = failures.find(
    (one) =>
      one.node === node && atMs > one.stoppedAtMs && atMs <= (one.movedAtMs ?? one.failedAtMs),
  )
  return failure === undefined ? null : atMs - failure.stoppedAtMs
}

const marks: Readonly<Record<string, MemberState>> = {
  'member.failed': 'failed',
  'member.suspect': 'suspect',
  'member.draining': 'draining',
  'member.left': 'left',
}

function markOf({ event, level }: ClusterEvent): MemberState {
  return marks[event] ?? (level === 'error' ? 'failed' : level === 'warn' ? 'suspect' : 'alive')
}
