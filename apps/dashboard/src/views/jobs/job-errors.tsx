import type { JobOverview } from '@nodosum/admin/internal'
import { count } from '../../format/quantities.ts'
import { moment } from '../../format/times.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { Section } from '../../parts/section.tsx'
import { Banner } from '../../sections/banner.tsx'
import { restrictedNotice } from '../../summaries/jobs.ts'
import type { ViewProps } from '../view.tsx'
import { jobsHash } from './jobs-hash.ts'

/** The most frequent errors, each with a link to the last job that had it. */
export function JobErrors({ overview, view }: { overview: JobOverview; view: ViewProps }) {
  const errors = overview.applications
    .flatMap(({ application, errors }) => errors.map((error) => ({ application, ...error })))
    .sort((one, other) => other.count - one.count)
  const { shown, more } = useRowLimit(errors)
  const summary =
    errors.length === 0
      ? 'The nodes that responded have no error on record for the last 15\u00a0min.'
      : 'The five most frequent of each application in the last 15\u00a0min, whatever the filters above. Each process reports only its own top ten, so these are minimums. Errors that differ only in ids or numbers, other than an HTTP status, are one row.'
  return (
    <Section id="job-errors" title="Errors" summary={summary}>
      {overview.isRestricted && <Banner notice={restrictedNotice} />}
      {shown.length > 0 && (
        <table>
          <thead>
            <tr>
              <th class="number took">Times</th>
              <th>Method and latest error</th>
              <th class="number">Latest job</th>
            </tr>
          </thead>
          <tbody>
            {shown.map((error, index) => (
              <tr key={index}>
                <td class="number">
                  <b>{count(error.count)}</b>
                </td>
                <td class="user-text">
                  <b>
                    {error.application}
                    {error.method !== null && `/${error.method}`}
                  </b>
                  <p>{error.message}</p>
                </td>
                <td class="number">
                  <a href={jobsHash({ job: error.messageId }, view.query)}>
                    {moment(error.atMs, view.report.atMs)}
                  </a>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {more}
    </Section>
  )
}
