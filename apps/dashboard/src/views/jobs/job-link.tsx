import type { Job } from '../../live/jobs.ts'
import { jobsHash } from './jobs-hash.ts'

interface JobLinkProps {
  readonly name: string
  readonly job: Pick<Job, 'messageId' | 'ownId' | 'group' | 'scheduleId' | 'preview'>
  readonly query: URLSearchParams
}

/** Opens a job. Its generated id is shown, in short, only if nothing else tells it from its neighbours. */
export function JobLink({ name, job, query }: JobLinkProps) {
  const { messageId, ownId } = job
  const isDescribed = (job.preview ?? job.scheduleId ?? job.group) !== undefined
  const id =
    ownId ?? (isDescribed ? '' : messageId.replace(/^([0-9a-f]{8})[0-9a-f~]{24,}\./, '$1…'))
  return (
    <a href={jobsHash({ job: messageId }, query)} title={messageId}>
      <b>{name}</b>
      {id && ` ${id}`}
    </a>
  )
}

/** Opens a job's parent, or the search for its event. An event without an id can only be named. */
export function CauseLink({
  cause,
  query,
}: {
  cause: NonNullable<Job['cause']>
  query: URLSearchParams
}) {
  if ('parent' in cause) return <a href={jobsHash({ job: cause.parent }, query)}>parent job</a>
  const { event, id } = cause
  return (
    <>
      event {event} {id !== undefined && <a href={jobsHash({ find: id })}>{id}</a>}
    </>
  )
}
