import type { ComponentChildren } from 'preact'
import { useRowLimit } from './row-limit.tsx'

export interface StatsColumn<Row> {
  readonly title: string
  /** Hides the column on narrow screens. */
  readonly isWideOnly?: boolean
  readonly cell: (row: Row) => ComponentChildren
}

/** A table of named rows with numeric columns. */
export function StatsTable<Row>({
  nameTitle,
  columns,
  rows,
}: {
  nameTitle: string
  columns: readonly StatsColumn<Row>[]
  rows: readonly (readonly [name: string, row: Row])[]
}) {
  const { shown, more } = useRowLimit(rows)
  const classOf = ({ isWideOnly }: StatsColumn<Row>) => (isWideOnly ? 'number wide-only' : 'number')
  return (
    <div class="scrolls">
      <table>
        <thead>
          <tr>
            <th>{nameTitle}</th>
            {columns.map((column) => (
              <th key={column.title} class={classOf(column)}>
                {column.title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map(([name, row]) => (
            <tr key={name}>
              <td class="long-name">
                <b>{name}</b>
              </td>
              {columns.map((column) => (
                <td key={column.title} class={classOf(column)}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </div>
  )
}
