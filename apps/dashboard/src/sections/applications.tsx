import type { ApplicationRow, ClusterReport } from '@nodosum/admin'
import { byName, list, plural } from '../format/names.ts'
import { count, duration, share } from '../format/quantities.ts'
import { Amount, Count, Rate } from '../parts/amount.tsx'
import { Name } from '../parts/node-name.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import { applicationsSummary, userApplications } from '../summaries/applications.ts'
import { isDrained } from '../summaries/cluster.ts'

/** The applications, with their nodes, rates and queues. */
export function Applications({
  report,
  hasRequests,
}: {
  report: ClusterReport
  hasRequests: boolean
}) {
  const rows = userApplications(report).sort(([a], [b]) => byName(a, b))
  const { shown, more } = useRowLimit(rows)
  return (
    <Section
      id="applications"
      title="Applications"
      summary={applicationsSummary(report)}
      note={
        rows.length > 0 && (
          <p class="small soft">
            Failures are counted by the responding nodes, and by those that ended in the last
            15&nbsp;min. They omit interrupted jobs.
            {hasRequests && ' Percentiles are estimated from histograms.'}
            {hasRequests &&
              rows.some(([, { failed }]) => failed > 0) &&
              ' The error budget counts unanswered and rejected requests, but not invalid or denied ones, nor the errors that handlers throw.'}
          </p>
        )
      }
    >
      {rows.length > 0 && (
        <div class="scrolls">
          <table>
            <thead>
              <tr>
                <th>Application</th>
                <th>Runs on</th>
                {hasRequests && <th class="number">Requests</th>}
                <th class={hasRequests ? 'number wide-only' : 'number'}>Jobs and messages</th>
                {hasRequests && <th class="number">p99</th>}
                {hasRequests && <th class="number wide-only">Requests queued</th>}
                <th class="number wide-only">Failed since start</th>
                {hasRequests && <th class="number wide-only">Error budget used</th>}
              </tr>
            </thead>
            <tbody>
              {shown.map(([name, row]) => (
                <Row key={name} {...{ name, row, report, hasRequests }} />
              ))}
            </tbody>
          </table>
          {more}
        </div>
      )}
    </Section>
  )
}

interface RowProps {
  readonly name: string
  readonly row: ApplicationRow
  readonly report: ClusterReport
  readonly hasRequests: boolean
}

function Row({ name, row, report, hasRequests }: RowProps) {
  const { nodes, requestsPerS, messagesPerS, p99Ms, waiting, failed, budgetUsed, unbudgeted } = row
  return (
    <tr>
      <td>
        <a href={`#methods?${new URLSearchParams({ application: name })}`}>
          <b>
            <Name name={name} />
          </b>
        </a>
        {failed > 0 && <small class="narrow-only">{`${count(failed)} failed`}</small>}
      </td>
      <td title={list(nodes, 20)}>
        {nodes.length === 0 ? <span class="doubt">no node</span> : plural(nodes.length, 'node')}
        {isDrained(row, report) && <span class="doubt">, draining</span>}
      </td>
      {hasRequests && (
        <td class="number">
          <Rate of={requestsPerS} />
        </td>
      )}
      <td class={hasRequests ? 'number wide-only' : 'number'}>
        <Rate of={messagesPerS} />
      </td>
      {hasRequests && (
        <>
          <td class="number">
            {p99Ms == null ? (
              <span class="soft">no requests</span>
            ) : (
              <Amount of={duration(p99Ms)} />
            )}
          </td>
          <td class="number wide-only">
            <Count of={waiting} />
          </td>
        </>
      )}
      <td class="number wide-only">
        <Count of={failed} />
      </td>
      {hasRequests && (
        <td class="number wide-only">
          {unbudgeted && budgetUsed === 0 ? (
            <>
              <span class="doubt">too few to tell</span>
              <small>{`${unbudgeted.failures} of ${plural(unbudgeted.requests, 'request')} failed`}</small>
            </>
          ) : (
            <Amount of={share(budgetUsed)} />
          )}
        </td>
      )}
    </tr>
  )
}
