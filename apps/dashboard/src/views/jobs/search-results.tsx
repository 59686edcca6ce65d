import type { JobEvents, JobMatches, JobMethods } from '@nodosum/admin'
import { useEffect } from 'preact/hooks'
import { list } from '../../format/names.ts'
import { wasTyped } from '../../live/navigation.ts'
import { usePolled } from '../../live/polled.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { Section } from '../../parts/section.tsx'
import { withQuery } from '../../parts/url-query.ts'
import { Banner } from '../../sections/banner.tsx'
import { missingNotice, queueName, restrictedNotice } from '../../summaries/jobs.ts'
import { searchSummary } from '../../summaries/search.ts'
import { PollProblem, type ViewProps } from '../view.tsx'
import { EventResults } from './job-families.tsx'
import { JobTable } from './job-table.tsx'
import { jobsHash } from './jobs-hash.ts'

const sectionId = 'job-search'
const eventsIntervalMs = 2_000
/** Each search is audited, and may look up hundreds of methods. */
const jobsIntervalMs = 10_000
const pauseFactor = 10

interface SearchResultsProps {
  readonly text: string
  readonly methods: JobMethods['methods']
  readonly view: ViewProps
}

/** The events and jobs whose id, group or schedule is the text, and the methods whose name contains it. */
export function SearchResults({ text, methods, view }: SearchResultsProps) {
  const { query } = view
  const polled = usePolled<JobMatches>(
    withQuery('job-search', { id: text, related: 'true', previews: 'true' }),
    jobsIntervalMs,
    pauseFactor,
  )
  const polledEvents = usePolled<JobEvents>(
    view.canViewPayloads ? withQuery('job-events', { id: text }) : null,
    eventsIntervalMs,
    pauseFactor,
  )
  const { events = [] } = polledEvents.data ?? {}
  const isComplete = polled.data !== null && (polledEvents.data !== null || !view.canViewPayloads)
  const {
    jobs = [],
    missingScope,
    incomplete = [],
    missing = [],
    isRestricted,
    hasMore,
  } = polled.data ?? {}
  const queues = methods.filter((one) => comparable(queueName(one)).includes(comparable(text)))
  const name = text.trim()
  const lists = [
    // In a long backlog, the search can end before it reaches the group's first job.
    ...((hasMore && jobs.length === 0) || jobs.some(({ group }) => group === name)
      ? [{ title: `group ${name}`, href: jobsHash({ group: name }) }]
      : []),
    ...(jobs.some(({ scheduleId }) => scheduleId === name)
      ? [{ title: `schedule ${name}`, href: jobsHash({ scheduleId: name }) }]
      : []),
    ...queues.map(({ application, method }) => ({
      title: queueName({ application, method }),
      href: jobsHash({ application, method }),
    })),
  ]
  const { shown, more } = useRowLimit(lists)
  useEffect(() => {
    if (!wasTyped()) document.getElementById(sectionId)?.scrollIntoView({ block: 'nearest' })
  }, [text, polled.data === null])
  const pending =
    (polled.error ?? polledEvents.error) === null ? 'Searching…' : 'The search failed.'
  const notices = [missingNotice(missing), isRestricted && restrictedNotice]
  return (
    <Section
      id={sectionId}
      title="Search"
      summary={
        !isComplete
          ? pending
          : searchSummary(name, {
              events: events.length,
              jobs: jobs.length,
              methods: queues.length,
              hasMore,
              missingScope,
            })
      }
      note={
        <p>
          <a href={jobsHash({ find: null }, query)}>Clear the search</a>
        </p>
      }
    >
      <PollProblem what="the jobs" polled={polled} />
      {notices.map((notice) => notice && <Banner key={notice.title} notice={notice} />)}
      <EventResults key={text} polled={polledEvents} view={view} />
      {shown.length > 0 && (
        <p class="buttons">
          {shown.map(({ title, href }) => (
            <a key={href} class="button" href={href}>
              Jobs of <b>{title}</b>
            </a>
          ))}
          {more}
          {hasMore && <span class="soft">Open the full list for the rest.</span>}
        </p>
      )}
      {jobs.length > 0 && <JobTable {...{ jobs, view }} />}
      {isComplete && events.length + jobs.length + queues.length === 0 && (
        <p>
          An id, a group or a schedule must match in full. A finished job is kept only for its
          method's keepMs, and an event only if it was emitted with an id.
        </p>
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
