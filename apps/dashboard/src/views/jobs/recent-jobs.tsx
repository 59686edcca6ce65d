import { duration } from '../../format/quantities.ts'
import { moment } from '../../format/times.ts'
import type { ApplicationJobs } from '../../live/jobs.ts'
import { Amount } from '../../parts/amount.tsx'
import type { ViewProps } from '../view.tsx'
import { JobLink } from './job-link.tsx'

/** The last completed jobs that the nodes remember, for the methods that keep none in the store. */
export function RecentJobs({
  recent,
  view,
}: {
  recent: ApplicationJobs['recent']
  view: ViewProps
}) {
  return (
    <div class="recent-jobs">
      <p>
        <b>Recently completed.</b> The last 20 jobs stay on record for 15&nbsp;min. <KeepHint />
      </p>
      <table>
        <thead>
          <tr>
            <th>Job</th>
            <th class="number wide-only">Attempts</th>
            <th class="number">Finished</th>
            <th class="number" title="From the first start, with all attempts and waits">
              Total duration
            </th>
          </tr>
        </thead>
        <tbody>
          {recent.map(({ messageId, method, attempts, runMs, firstStartedMs, atMs }) => (
            <tr key={messageId}>
              <td class="user-text">
                <JobLink name={method ?? ''} job={{ messageId }} query={view.query} />
              </td>
              <td class="number wide-only">{attempts}</td>
              <td class="number">{moment(atMs, view.report.atMs)}</td>
              <td class="number">
                <Amount of={duration(Math.max(runMs, atMs - (firstStartedMs ?? atMs)))} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

export function KeepHint() {
  return (
    <span class="soft">
      Only methods with a keepMs keep their finished jobs, as in{' '}
      <code>{'job({ keepMs: 86_400_000, keepPayload: true })'}</code>.
    </span>
  )
}
