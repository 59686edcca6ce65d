import type { JobHolds } from '@nodosum/admin'
import { zoned } from '../../format/times.ts'
import type { JobFilter } from '../../live/job-filter.ts'
import { type Polled, usePolled } from '../../live/polled.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { withQuery } from '../../parts/url-query.ts'
import { jobsHash } from './jobs-hash.ts'

const shownMax = 6
const intervalMs = 5_000
const pauseFactor = 20

export function useHolds({ application, group }: JobFilter, mayBeHeld: boolean): Polled<JobHolds> {
  const path = mayBeHeld ? withQuery('job-holds', { application, group }) : null
  return usePolled<JobHolds>(path, intervalMs, pauseFactor)
}

interface HeldGroupsProps {
  readonly application: string | undefined
  readonly holds: Polled<JobHolds>
}

/** Names the groups whose limit holds jobs back, each with that limit. */
export function HeldGroups({ application, holds: { data, error } }: HeldGroupsProps) {
  const { shown, more } = useRowLimit(data?.holds ?? [], shownMax)
  if (error !== null) return <p class="soft">Cannot tell which groups wait. {error}</p>
  if (shown.length === 0) return null
  return (
    <>
      <ul class="held-groups">
        {shown.map((hold, at) => (
          <li key={hold.group === undefined ? at : `${hold.application} ${hold.group}`}>
            {hold.group === undefined ? (
              'A group'
            ) : (
              <a
                class="user-text"
                href={jobsHash({ application, group: hold.group, state: 'waiting' })}
              >
                {hold.group}
              </a>
            )}{' '}
            in {hold.application} waits {zoned(hold.reason)}.
          </li>
        ))}
      </ul>
      {more}
      {data?.isPartial && (
        <p class="soft">Further groups wait. Filter by a group to see its limit.</p>
      )}
    </>
  )
}
