import type { Job } from '../../live/jobs.ts'
import { jobsHash } from './jobs-hash.ts'

interface JobLinkProps {
  readonly job: Pick<Job, 'messageId' | 'ownId'>
  readonly query: URLSearchParams
}

/** Opens a job. A generated id is shortened, like a commit's hash; the drawer shows all of it. */
export function JobLink({ job: { messageId, ownId }, query }: JobLinkProps) {
  return (
    <a href={jobsHash({ job: messageId }, query)} title={messageId}>
      {ownId ?? messageId.replace(/^([0-9a-f]{8})[0-9a-f~]{24,}\./, '$1…')}
    </a>
  )
}
