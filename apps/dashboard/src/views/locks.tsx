import type { LockReport } from '@nodosum/admin/internal'
import { useState } from 'preact/hooks'
import { usePolled } from '../live/polled.ts'
import { FilterInput } from '../parts/filter-input.tsx'
import { Sentence } from '../parts/node-name.tsx'
import { Section } from '../parts/section.tsx'
import { Banner } from '../sections/banner.tsx'
import {
  byReason,
  isComplete,
  isSingleton,
  type Lock,
  locksLead,
  storedName,
  waitersSummary,
  withRevoked,
} from '../summaries/locks.ts'
import { LockBackend } from './locks/lock-backend.tsx'
import { LockTable } from './locks/lock-table.tsx'
import { RevokeLock } from './locks/revoke-lock.tsx'
import { PollProblem, ViewLead, type ViewProps } from './view.tsx'

const pollIntervalMs = 3_000

/** The locks and singletons, and the voters or the database that grant them. */
export function LocksView({ report: { nodes }, query, mayOperate }: ViewProps) {
  const [revoking, setRevoking] = useState<Lock | null>(null)
  const [revoked, setRevoked] = useState<readonly Lock[]>([])
  const search = query.get('search') ?? ''
  const path = `cluster/locks?${new URLSearchParams({ search: storedName(search) })}`
  const polled = usePolled<LockReport>(path, pollIntervalMs)
  const { data, error } = polled
  const lead = data === null || error !== null ? null : locksLead(data, search)
  const fallback = error === null ? 'Loading locks…' : 'The state of the locks is unknown'
  return (
    <>
      <ViewLead title={lead?.title ?? fallback}>
        <p class="happened">
          <Sentence text={lead?.text ?? ''} names={Object.keys(nodes)} />
        </p>
        <PollProblem what="the locks" polled={polled} />
        {data !== null && data.unknown.length > 0 && (
          <Banner
            notice={{
              title: 'Locks or waiters may be missing.',
              text: `${byReason(data.unknown).join('; ')}.`,
            }}
          />
        )}
        <FilterInput
          class="find-lock"
          aria-label="Find a lock by name"
          placeholder="Find a lock by name"
          maxLength={256}
          value={search}
          hashOf={(text) => `#locks?${new URLSearchParams({ search: text })}`}
        />
      </ViewLead>
      {data !== null && (
        <div class={error === null ? undefined : 'is-old'}>
          <LockBackend report={data} />
          <LockSections
            report={withRevoked(data, revoked)}
            nodes={nodes}
            onRevoke={mayOperate ? setRevoking : null}
          />
        </div>
      )}
      {revoking !== null && (
        <RevokeLock
          lock={revoking}
          onRevoked={() => {
            setRevoked([...revoked, revoking])
            polled.reload()
          }}
          onClose={() => setRevoking(null)}
        />
      )}
    </>
  )
}

function LockSections({
  report,
  nodes,
  onRevoke,
}: {
  report: LockReport
  nodes: ViewProps['report']['nodes']
  onRevoke: ((lock: Lock) => void) | null
}) {
  const { atMs, isTruncated } = report
  // In an outage every singleton would repeat the cause that is shown above.
  const singletons = report.locks
    .filter(isSingleton)
    .map((lock) => (report.backend?.problem ? { ...lock, problem: null } : lock))
  const locks = report.locks.filter((lock) => !isSingleton(lock))
  const none = isComplete(report) ? 'None.' : 'None reported, but the list may be incomplete.'
  const leaders = singletons.filter(({ holder }) => holder?.token != null).length
  const limit = `Only ${report.locks.length} locks and singletons are listed. Find the others by name.`
  return (
    <>
      <Section
        id="held"
        title="Locks"
        summary={locks.length === 0 ? none : waitersSummary(locks, isTruncated)}
        note={isTruncated && <p class="small soft">{limit}</p>}
      >
        <LockTable head={['Lock', 'Holder', 'Waiters']} {...{ locks, nodes, atMs, onRevoke }} />
      </Section>
      <Section
        id="singletons"
        title="Singletons"
        summary={
          singletons.length === 0
            ? none
            : `${leaders} of ${singletons.length}${isTruncated ? ' listed' : ''} ${leaders === 1 ? 'has' : 'have'} a confirmed leader.`
        }
      >
        <LockTable
          head={['Singleton', 'Leader', 'Standbys']}
          locks={singletons}
          {...{ nodes, atMs, onRevoke }}
        />
      </Section>
    </>
  )
}
