import type { ScheduleReport } from '@nodosum/admin/internal'
import { useState } from 'preact/hooks'
import { zone } from '../format/times.ts'
import { usePolled } from '../live/polled.ts'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import {
  problemOf,
  type Schedule,
  type ShownSchedules,
  schedulesLead,
  withStuckRuns,
} from '../summaries/schedules.ts'
import { ScheduleRow } from './schedules/schedule-row.tsx'
import { StoredSchedules } from './schedules/stored-schedules.tsx'
import { PollProblem, ViewLead, type ViewProps } from './view.tsx'

/** The schedules in code with their last, current and next run, and the stored ones. */
export function SchedulesView(view: ViewProps) {
  const polled = usePolled<ScheduleReport>('schedules')
  const { error, reload } = polled
  const data = polled.data && withStuckRuns(polled.data, view.report.verdict.problems)
  const [stored, setStored] = useState<ShownSchedules | null>(null)
  const lead = data === null || error !== null ? null : schedulesLead(data, stored)
  const fallback = error === null ? 'Loading schedules…' : 'The state of the schedules is unknown'
  const mayOperate = view.mayOperate && error === null
  const { schedules = [], atMs = 0, paused } = data ?? {}
  const rank = (schedule: Schedule): number =>
    Number(data !== null && problemOf(schedule, data) === null)
  const { shown, more } = useRowLimit(schedules.toSorted((one, other) => rank(one) - rank(other)))
  return (
    <>
      <ViewLead title={lead?.title ?? fallback}>
        <p class="happened">
          {lead?.text}
          {error !== null && (
            <>
              Schedules run only while <a href="#locks">the voters or the database</a> respond.
            </>
          )}
        </p>
        <PollProblem what="the schedules" polled={polled} />
      </ViewLead>
      {shown.length > 0 && (
        <Section
          id="runs"
          title="In code"
          summary="A run is retried until it succeeds or becomes a dead letter."
          note={<p class="small soft">Times are in {zone()}.</p>}
        >
          <table class={error === null ? undefined : 'is-old'}>
            <thead>
              <tr>
                <th>Schedule</th>
                <th>Last run</th>
                <th>Current run</th>
                <th>Next run</th>
                {mayOperate && (
                  <th class="schedule-buttons wide-only">
                    <span class="for-readers">Actions</span>
                  </th>
                )}
              </tr>
            </thead>
            {shown.map((schedule) => (
              <ScheduleRow
                key={schedule.name}
                {...{ schedule, atMs, paused, mayOperate, reload }}
              />
            ))}
          </table>
          {more}
        </Section>
      )}
      <StoredSchedules view={view} paused={paused} onPage={setStored} />
    </>
  )
}
