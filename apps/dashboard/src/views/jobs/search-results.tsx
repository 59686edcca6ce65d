import type { JobMatches, JobMethods } from '@nodosum/admin'
import { useEffect } from 'preact/hooks'
import { capital, list, plural } from '../../format/names.ts'
import { moment } from '../../format/times.ts'
import { once, usePolled } from '../../live/polled.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { Section } from '../../parts/section.tsx'
import { withQuery } from '../../parts/url-query.ts'
import { Banner } from '../../sections/banner.tsx'
import { missingNotice, queueName, restrictedNotice } from '../../summaries/jobs.ts'
import { PollProblem, type ViewProps } from '../view.tsx'
import { JobLink } from './job-link.tsx'
import { jobsHash } from './jobs-hash.ts'

const sectionId = 'job-search'

interface SearchResultsProps {
  readonly text: string
  readonly methods: JobMethods['methods']
  readonly view: ViewProps
}

/** The jobs whose id is the text, and the methods whose name contains it. */
export function SearchResults({ text, methods, view: { query, report } }: SearchResultsProps) {
  const terms = { id: text, application: query.get('application'), method: query.get('method') }
  const polled = usePolled<JobMatches>(withQuery('job-search', terms), once)
  const { jobs = [], incomplete = [], missing = [], isRestricted } = polled.data ?? {}
  const queues = methods.filter((one) => comparable(queueName(one)).includes(comparable(text)))
  const { shown, more } = useRowLimit(queues)
  useEffect(() => {
    document.getElementById(sectionId)?.scrollIntoView({ block: 'nearest' })
  }, [polled.data])
  const found = [
    jobs.length > 0 && plural(jobs.length, 'job'),
    queues.length > 0 && plural(queues.length, 'method'),
  ].filter(Boolean)
  const pending = polled.error === null ? 'Searching…' : 'The search failed.'
  const notices = [missingNotice(missing), isRestricted && restrictedNotice]
  return (
    <Section
      id={sectionId}
      title="Search"
      summary={
        polled.data === null
          ? pending
          : `Found ${found.join(' and ') || 'nothing'} for "${text.trim()}".`
      }
      note={
        <p>
          <a href={jobsHash({ find: null }, query)}>Clear the search</a>
        </p>
      }
    >
      <PollProblem what="the jobs" polled={polled} />
      {notices.map((notice) => notice && <Banner key={notice.title} notice={notice} />)}
      {found.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Match</th>
              <th class="number">State</th>
              <th class="number wide-only">Enqueued</th>
            </tr>
          </thead>
          <tbody>
            {jobs.map((job) => (
              <tr key={job.messageId}>
                <td class="user-text">
                  <b>{queueName(job)}</b> <JobLink {...{ job, query }} />
                </td>
                <td class="number">{capital(job.state)}</td>
                <td class="number soft wide-only">{moment(job.acceptedMs, report.atMs)}</td>
              </tr>
            ))}
            {shown.map(({ application, method }) => (
              <tr key={`${application} ${method}`}>
                <td class="user-text" colSpan={3}>
                  <a href={jobsHash({ application, method })}>
                    Jobs of <b>{queueName({ application, method })}</b>
                  </a>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {more}
      {polled.data !== null && found.length === 0 && (
        <p>An id must match in full. A finished job is kept only for its method's keepMs.</p>
      )}
      {incomplete.length > 0 && (
        <p class="soft user-text">
          Some methods of {list(incomplete)} may not have been searched for own ids.
        </p>
      )}
    </Section>
  )
}

/** A method is written `mail.welcome` in code, and `mail/welcome` here. */
function comparable(name: string): string {
  return name
    .trim()
    .toLowerCase()
    .replace(/[.\s]+/g, '/')
}
