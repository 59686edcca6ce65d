import type { ClusterReport } from '@nodosum/admin'
import { byName } from '../format/names.ts'
import { share } from '../format/quantities.ts'
import { Amount, Count, Rate } from '../parts/amount.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { Section } from '../parts/section.tsx'
import { type StateRow, stateSummary } from '../summaries/keyed-state.ts'

/** The applications that hold state per key. */
export function KeyedState({ report }: { report: ClusterReport }) {
  const rows = Object.entries(report.state ?? {}).sort(([a], [b]) => byName(a, b))
  const { shown, more } = useRowLimit(rows)
  if (rows.length === 0) return null
  return (
    <Section
      id="state"
      title="State per key"
      summary={stateSummary(rows)}
      note={<p class="small soft">Counted on the responding nodes since they started.</p>}
    >
      <div class="scrolls">
        <table>
          <thead>
            <tr>
              <th>Application</th>
              <th class="number">Keys</th>
              <th class="number">Fullest node</th>
              <th class="number">Calls</th>
              <th class="number wide-only">Waiting</th>
              <th class="number wide-only">Loaded</th>
              <th class="number wide-only">Evicted</th>
              <th class="number wide-only">Invalidated</th>
              <th class="number wide-only">Handed over</th>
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

function Row({ name, row }: { name: string; row: StateRow }) {
  return (
    <tr>
      <td class="long-name">
        <b>{name}</b>
      </td>
      <td class="number">
        <Count of={row.entries} />
      </td>
      <td class="number">
        <Amount of={share(row.fullest)} />
      </td>
      <td class="number">
        <Rate of={row.usesPerS} />
      </td>
      <td class="number wide-only">
        <Count of={row.waiting} />
      </td>
      <td class="number wide-only">
        <Count of={row.loads} />
      </td>
      <td class="number wide-only">
        <Count of={row.evicted} />
      </td>
      <td class="number wide-only">
        <Count of={row.invalidated} />
      </td>
      <td class="number wide-only">
        <Count of={row.received} />
        {row.lost > 0 && (
          <div class="doubt">
            <Count of={row.lost} /> lost
          </div>
        )}
      </td>
    </tr>
  )
}
