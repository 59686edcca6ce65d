import type { ClusterReport } from '@nodosum/admin'
import { byName, list, plural } from '../format/names.ts'
import { Count, Rate } from '../parts/amount.tsx'
import { Section } from '../parts/section.tsx'
import { type StatsColumn, StatsTable } from '../parts/stats-table.tsx'
import { withGaps } from '../summaries/notices.ts'
import { countGaps, mayHaveMissed, type TopicRow, topicsSummary } from '../summaries/topics.ts'

const columns: readonly StatsColumn<TopicRow>[] = [
  {
    title: 'Subscriptions',
    isWideOnly: true,
    cell: (row) => (
      <>
        <Count of={row.subscriptions} />
        {row.nodes.length > 0 && (
          <span
            class="unit"
            title={list(row.nodes, 20)}
          >{` on ${plural(row.nodes.length, 'node')}`}</span>
        )}
      </>
    ),
  },
  { title: 'Published', cell: (row) => <Rate of={row.publishedPerS} /> },
  { title: 'Received', isWideOnly: true, cell: (row) => <Rate of={row.receivedPerS} /> },
  { title: 'Handler errors', isWideOnly: true, cell: (row) => <Count of={row.handlerErrors} /> },
  { title: 'Dropped', isWideOnly: true, cell: (row) => <Count of={row.dropped} /> },
  {
    title: 'Gaps',
    cell: (row) => (
      <>
        {countGaps(row) === 0 && <Count of={0} />}
        {Object.entries(row.gaps).map(([reason, count]) => (
          <div key={reason}>
            <Count of={count} /> <span class="unit">{reason}</span>
          </div>
        ))}
      </>
    ),
  },
]

/** The topics in use, those with gaps or drops first. */
export function Topics({ report }: { report: ClusterReport }) {
  const rows = Object.entries(report.topics).sort(
    ([a, one], [b, other]) =>
      Number(mayHaveMissed(other)) - Number(mayHaveMissed(one)) || byName(a, b),
  )
  if (rows.length === 0) return null
  return (
    <Section
      id="topics"
      title="Topics"
      summary={withGaps(topicsSummary(rows), report)}
      note={<p class="small soft">Counted on the responding nodes since they started.</p>}
    >
      <StatsTable nameTitle="Topic" columns={columns} rows={rows} />
    </Section>
  )
}
