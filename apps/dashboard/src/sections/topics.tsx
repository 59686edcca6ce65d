import type { ClusterReport } from '@nodosum/admin'
import { byName, list, plural } from '../format/names.ts'
import { Count, Rate } from '../parts/amount.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import { countGaps, mayHaveMissed, type TopicRow, topicsSummary } from '../summaries/topics.ts'

/** The topics in use, those with gaps or drops first. */
export function Topics({ report }: { report: ClusterReport }) {
  const rows = Object.entries(report.topics ?? {}).sort(
    ([a, one], [b, other]) =>
      Number(mayHaveMissed(other)) - Number(mayHaveMissed(one)) || byName(a, b),
  )
  const { shown, more } = useRowLimit(rows)
  if (rows.length === 0) return null
  return (
    <Section
      id="topics"
      title="Topics"
      summary={topicsSummary(rows)}
      note={<p class="small soft">Counted on the responding nodes since they started.</p>}
    >
      <div class="scrolls">
        <table>
          <thead>
            <tr>
              <th>Topic</th>
              <th class="number wide-only">Subscriptions</th>
              <th class="number">Published</th>
              <th class="number wide-only">Received</th>
              <th class="number wide-only">Handler errors</th>
              <th class="number wide-only">Dropped</th>
              <th class="number">Gaps</th>
            </tr>
          </thead>
          <tbody>
            {shown.map(([name, row]) => (
              <Row key={name} name={name} row={row} />
            ))}
          </tbody>
        </table>
        {more}
      </div>
    </Section>
  )
}

function Row({ name, row }: { name: string; row: TopicRow }) {
  return (
    <tr>
      <td class="long-name">
        <b>{name}</b>
      </td>
      <td class="number wide-only">
        <Count of={row.subscriptions} />
        {row.nodes.length > 0 && (
          <span
            class="unit"
            title={list(row.nodes, 20)}
          >{` on ${plural(row.nodes.length, 'node')}`}</span>
        )}
      </td>
      <td class="number">
        <Rate of={row.publishedPerS} />
      </td>
      <td class="number wide-only">
        <Rate of={row.receivedPerS} />
      </td>
      <td class="number wide-only">
        <Count of={row.handlerErrors} />
      </td>
      <td class="number wide-only">
        <Count of={row.dropped} />
      </td>
      <td class="number">
        {countGaps(row) === 0 && <Count of={0} />}
        {Object.entries(row.gaps).map(([reason, count]) => (
          <div key={reason}>
            <Count of={count} /> <span class="unit">{reason}</span>
          </div>
        ))}
      </td>
    </tr>
  )
}
