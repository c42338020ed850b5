type Cell = string | number | null

/** A column without a width is not padded. */
export interface TextColumn<Row> {
  readonly title: string
  readonly cell: (row: Row) => Cell
  /** As with Java's `%-15s`, a longer cell shifts the rest of its row. */
  readonly width?: number
  /** The column grows to its widest cell. */
  readonly minWidth?: number
}

/** The lines of a table, starting with the titles. A column that is `false` is omitted. */
export function table<Row>(
  rows: readonly Row[],
  all: readonly (TextColumn<NoInfer<Row>> | false)[],
  separator = ' ',
): readonly string[] {
  const shown = all.filter((column) => column !== false)
  const widths = shown.map(({ cell, width = 0, minWidth }) =>
    minWidth === undefined ? width : widthOf(minWidth, rows.map(cell)),
  )
  const titles = shown.map(({ title }) => title)
  const body = rows.map((row) => shown.map(({ cell }) => cell(row)))
  return [titles, ...body].map((cells) => columns(widths, cells, separator))
}

/** Pads each column to its title or its widest cell, and follows it with a tab. */
export function tabTable<Row>(
  rows: readonly Row[],
  cellsByTitle: Readonly<Record<string, TextColumn<Row>['cell']>>,
): readonly string[] {
  const all = Object.entries(cellsByTitle)
  const fitted = all.map(([title, cell]) => ({ title, cell, minWidth: title.length }))
  return table(rows, fitted, '\t').map((line) => `${line}\t`)
}

/** Formats a row like Java's `%-15s %-10s %s`. Cells without a width are not padded. */
export function columns(widths: readonly number[], row: readonly Cell[], separator = ' '): string {
  return row.map((cell, at) => textOf(cell).padEnd(widths[at] ?? 0)).join(separator)
}

export function widthOf(atLeast: number, cells: readonly Cell[]): number {
  return cells.reduce<number>((width, cell) => Math.max(width, textOf(cell).length), atLeast)
}

function textOf(cell: Cell): string {
  return cell === null ? '-' : String(cell)
}
