import type { ClusterReport, RunningRow, SlowRequest } from '@nodosum/admin'
import { duration } from '../format/quantities.ts'
import { moment } from '../format/times.ts'
import { Amount } from '../parts/amount.tsx'
import { Bar } from '../parts/bar.tsx'
import { Name, Sentence } from '../parts/node-name.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import { withGaps } from '../summaries/notices.ts'
import { requestsSummary } from '../summaries/requests.ts'

const slowestAtOnce = 8

/** The slowest requests, and the handlers that are running. */
export function Requests({ report }: { report: ClusterReport }) {
  const { slowest, running } = report
  return (
    <Section id="requests" title="Requests" summary={withGaps(requestsSummary(report), report)}>
      <div class={slowest.length > 0 ? 'two' : undefined}>
        {slowest.length > 0 && <Slowest requests={slowest} report={report} />}
        {running.length > 0 && <Running rows={running} />}
      </div>
    </Section>
  )
}

function Slowest({
  requests,
  report,
}: {
  requests: readonly SlowRequest[]
  report: ClusterReport
}) {
  const names = Object.keys(report.nodes)
  const longestMs = requests[0]?.tookMs ?? 1
  const { shown, more } = useRowLimit(requests, slowestAtOnce)
  return (
    <div class="scrolls">
      <table>
        <thead>
          <tr>
            <th class="number">Slowest</th>
            <th class="wide-only">in 15 min</th>
            <th>Request</th>
            <th class="number">Finished at</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((request, index) => (
            <tr key={index}>
              <td class="number took">
                <Amount of={duration(request.tookMs)} />
              </td>
              <td class="wide-only long">
                <Bar share={request.tookMs / longestMs} />
              </td>
              <td>
                <b>
                  <Name name={request.what} />
                </b>
                <small>
                  <Sentence text={describeRoute(request)} names={names} />
                </small>
              </td>
              <td class="number soft">{moment(request.endedAtMs, report.atMs)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </div>
  )
}

function describeRoute({ from, to, attempts, error }: SlowRequest): string {
  const route = to == null ? `${from} found no target node` : `${from} to ${to}`
  return [route, attempts > 1 ? `${attempts} attempts` : '', error ?? '']
    .filter((fact) => fact !== '')
    .join('; ')
}

function Running({ rows }: { rows: readonly RunningRow[] }) {
  const hasAges = rows.some(({ oldestMs }) => oldestMs != null)
  const { shown, more } = useRowLimit(rows)
  return (
    <div>
      <table>
        <thead>
          <tr>
            <th>Running now, with jobs and messages</th>
            <th class="number">Handlers</th>
            {hasAges && <th class="number">Oldest</th>}
          </tr>
        </thead>
        <tbody>
          {shown.map(({ what, count, oldestMs }) => (
            <tr key={what}>
              <td>
                <Name name={what} />
              </td>
              <td class="number">{count.toLocaleString('en-US')}</td>
              {hasAges && (
                <td class="number">{oldestMs == null ? '' : <Amount of={duration(oldestMs)} />}</td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </div>
  )
}
