import { plural } from '../../format/names.ts'
import { deleteJob, type Job, retryJob } from '../../live/jobs.ts'
import { type Action, failureText, type Outcome } from '../../parts/action.tsx'

const retryVerbs: Partial<Record<Job['state'], string>> = {
  delayed: 'Run now',
  retrying: 'Retry now',
  dead: 'Retry',
}

const pastTense = { Stop: 'Stopped', Delete: 'Deleted', Cancel: 'Cancelled' }

export const keptNote =
  'If its method has a keepMs, a job stays listed as cancelled, with any kept payload, until it expires or is purged.'

interface JobActionsProps {
  readonly jobs: readonly Job[]
  readonly state: Job['state']
  readonly action: Action
}

/** The buttons that retry, stop or delete the given jobs. */
export function JobActions({ jobs, state, action }: JobActionsProps) {
  if (state === 'completed' || state === 'cancelled') return null
  const what = plural(jobs.length, 'job')
  const verb = state === 'running' ? 'Stop' : state === 'dead' ? 'Delete' : 'Cancel'
  const remove = () =>
    action.propose({
      title: `${verb} ${plural(jobs.length, `${state} job`)}?`,
      text:
        state === 'running'
          ? `A stopped job is not retried. Its handler's signal aborts and its slot is freed, but code that ignores the signal runs on. ${keptNote}`
          : state === 'dead'
            ? 'This cannot be undone.'
            : `This removes jobs and their waiting children from the queue, and cannot be undone. ${keptNote}`,
      verb: verb === 'Delete' ? `Delete ${what} permanently` : `${verb} ${what}`,
      act: () => applyToEach(jobs, deleteJob, pastTense[verb]),
    })
  return (
    <>
      <RetryButton {...{ jobs, state, action }} />
      {action.button(`${verb}…`, remove, jobs.length === 0)}
    </>
  )
}

export function RetryButton({ jobs, state, action }: JobActionsProps) {
  const verb = retryVerbs[state]
  const act = () => applyToEach(jobs, retryJob, 'Requested a run of')
  const superseded = jobs.filter((job) => job.isSuperseded).length
  const retry = () =>
    superseded === 0
      ? action.run(act)
      : action.propose({
          title: `Retry ${plural(superseded, 'superseded job')}?`,
          text: 'A newer job with the same id has been enqueued. The old payload would run after it, and may undo its work.',
          verb: `Retry ${plural(jobs.length, 'job')} anyway`,
          act,
        })
  return <>{verb && action.button(verb, retry, jobs.length === 0)}</>
}

async function applyToEach(
  jobs: readonly Job[],
  change: typeof retryJob,
  verb: string,
): Promise<Outcome> {
  const errors: string[] = []
  for (const job of jobs) await change(job).catch((error: Error) => errors.push(failureText(error)))
  const changed = jobs.length - errors.length
  return {
    done: changed === 0 ? '' : `${verb} ${plural(changed, 'job')}.`,
    failed: errors.length === 0 ? '' : `Failed for ${plural(errors.length, 'job')}. ${errors[0]}`,
  }
}
