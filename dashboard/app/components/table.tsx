import type { ComponentChildren, JSX } from 'preact'
import { usePage } from './pager.tsx'

export interface DataTableColumn<Row> {
  readonly title: string
  readonly cell: (row: Row) => ComponentChildren
  /** `number` is right-aligned, and `text` is user text that may wrap anywhere. */
  readonly kind?: 'number' | 'text'
  /** Hides the column on a narrow screen. */
  readonly isSecondary?: boolean
}

interface TableProps<Row> {
  /** The plural that names the rows, such as `groups`. */
  readonly noun: string
  readonly rows: readonly Row[]
  readonly columns: readonly DataTableColumn<Row>[]
  /** Shown instead of an empty table. */
  readonly empty: string
  readonly pageSize?: number
  readonly keyOf?: (row: Row) => string | number
}

export function Table<Row>(props: TableProps<Row>): JSX.Element {
  const { noun, rows, columns, empty, pageSize = 25, keyOf } = props
  const { items, pager } = usePage(rows, pageSize, noun)
  if (rows.length === 0) return <p class="empty">{empty}</p>
  return (
    <>
      <div class="table-frame" role="group" aria-label={noun} tabIndex={0}>
        <table aria-label={noun}>
          <thead>
            <tr>
              {columns.map((column) => (
                <th key={column.title} scope="col" class={classOf(column)}>
                  {column.title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {items.map((row, index) => (
              <tr key={keyOf?.(row) ?? index}>
                {columns.map((column) => (
                  <td key={column.title} class={classOf(column)}>
                    {column.cell(row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {pager}
    </>
  )
}

function classOf<Row>({ kind, isSecondary }: DataTableColumn<Row>): string | undefined {
  return isSecondary === true ? `wide-only ${kind ?? ''}` : kind
}
