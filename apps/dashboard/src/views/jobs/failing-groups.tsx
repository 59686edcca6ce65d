import type { JobGroups } from '@nodosum/admin'
import type { JobOverview } from '@nodosum/admin/internal'
import { count } from '../../format/quantities.ts'
import { useStoreQuery } from '../../live/jobs.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { jobsHash } from './jobs-hash.ts'

const groupsShown = 6

interface FailingGroupsProps {
  readonly overview: JobOverview
  readonly changes: number
  readonly canViewPayloads: boolean
}

/** Says whose jobs are failing. The stores are asked only about a state that has jobs. */
export function FailingGroups({ overview, changes, canViewPayloads }: FailingGroupsProps) {
  const states = (['retrying', 'dead'] as const).filter((state) =>
    overview.applications.some(({ counts }) => counts?.[state]),
  )
  if (states.length > 0 && !canViewPayloads)
    return (
      <p class="failing-groups soft">Seeing whose jobs are failing needs the payloads scope.</p>
    )
  return states.map((state) => <Groups key={state} {...{ state, changes }} />)
}

function Groups({ state, changes }: { state: 'retrying' | 'dead'; changes: number }) {
  const { data, error } = useStoreQuery<JobGroups>(`job-groups?state=${state}`, changes)
  const { groups = [], isPartial, isRestricted, missing = [] } = data ?? {}
  const { shown, more } = useRowLimit(groups, groupsShown)
  const [refusal] = groups.length === 0 ? missing : []
  const problem = error ?? (refusal && `${refusal.node}: ${refusal.reason}.`)
  if (problem !== undefined)
    return (
      <p class="failing-groups soft user-text">
        Cannot count the {state} jobs by group. {problem}
      </p>
    )
  if (groups.every(({ group }) => group === null)) return null
  return (
    <p class="failing-groups user-text">
      <span class="soft">Groups with {state} jobs:</span>
      {shown.map(({ group, count: jobs }) => (
        <span key={group}>
          {group === null ? 'no group' : <a href={jobsHash({ group, state })}>{group}</a>}{' '}
          <b class={state === 'dead' ? 'failed' : 'doubt'}>({count(jobs)})</b>
        </span>
      ))}
      {more}
      {(isPartial || isRestricted || missing.length > 0) && (
        <span class="soft">Some jobs were not counted.</span>
      )}
    </p>
  )
}
