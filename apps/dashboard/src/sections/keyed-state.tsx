import type { ClusterReport } from '@nodosum/admin'
import { byName } from '../format/names.ts'
import { share } from '../format/quantities.ts'
import { Amount, Count, Rate } from '../parts/amount.tsx'
import { Section } from '../parts/section.tsx'
import { type StatsColumn, StatsTable } from '../parts/stats-table.tsx'
import { type StateRow, stateSummary } from '../summaries/keyed-state.ts'
import { withGaps } from '../summaries/notices.ts'

const columns: readonly StatsColumn<StateRow>[] = [
  { title: 'Keys', cell: (row) => <Count of={row.entries} /> },
  { title: 'Fullest node', cell: (row) => <Amount of={share(row.fullest)} /> },
  { title: 'Calls', cell: (row) => <Rate of={row.usesPerS} /> },
  { title: 'Waiting', isWideOnly: true, cell: (row) => <Count of={row.waiting} /> },
  { title: 'Loaded', isWideOnly: true, cell: (row) => <Count of={row.loads} /> },
  { title: 'Evicted', isWideOnly: true, cell: (row) => <Count of={row.evicted} /> },
  { title: 'Invalidated', isWideOnly: true, cell: (row) => <Count of={row.invalidated} /> },
  {
    title: 'Handed over',
    isWideOnly: true,
    cell: (row) => (
      <>
        <Count of={row.received} />
        {row.lost > 0 && (
          <div class="doubt">
            <Count of={row.lost} /> lost
          </div>
        )}
      </>
    ),
  },
]

/** The applications that hold state per key. */
export function KeyedState({ report }: { report: ClusterReport }) {
  const rows = Object.entries(report.state).sort(([a], [b]) => byName(a, b))
  if (rows.length === 0) return null
  return (
    <Section
      id="state"
      title="State per key"
      summary={withGaps(stateSummary(rows), report)}
      note={<p class="small soft">Counted on the responding nodes since they started.</p>}
    >
      <StatsTable nameTitle="Application" columns={columns} rows={rows} />
    </Section>
  )
}
