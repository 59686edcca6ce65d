import type { LockReport } from '@nodosum/admin/internal'
import { clock, shortZone } from '../../format/times.ts'
import { NodeName } from '../../parts/node-name.tsx'
import { Section } from '../../parts/section.tsx'
import { backendSummary, byReason, isLockFile } from '../../summaries/locks.ts'

const voterStates = {
  voting: { mark: 'alive', text: 'voting' },
  waiting: { mark: 'suspect', text: 'waiting to be admitted' },
  unreachable: { mark: 'failed', text: 'unreachable' },
} as const

/** The state of each voter, or of the database. */
export function LockBackend({ report: { backend, failing, atMs } }: { report: LockReport }) {
  if (backend === null || (backend.store === null && backend.voters.length === 0)) return null
  const { store, voters, problem, by } = backend
  return (
    <Section
      id="backend"
      title={store === null ? 'Voters' : isLockFile(store) ? 'Lock file' : 'Database'}
      summary={backendSummary(backend)}
      note={
        <p class="small soft">
          Checked by {by} at {clock(atMs)} {shortZone(atMs)}.
        </p>
      }
    >
      <ul class="backend-parts">
        {voters.map(({ node, state }) => (
          <li key={node}>
            <NodeName
              name={node}
              state={voterStates[state].mark}
              isLink={state !== 'unreachable'}
            />
            <p class="soft">{voterStates[state].text}</p>
          </li>
        ))}
        {store !== null && (
          <li>
            <NodeName name={store} state={problem === null ? 'alive' : 'failed'} isLink={false} />
            <p class={problem === null ? 'soft' : 'failed'}>{problem ?? 'responding'}</p>
            {byReason(failing).map((line) => (
              <p key={line}>{line}</p>
            ))}
          </li>
        )}
      </ul>
    </Section>
  )
}
