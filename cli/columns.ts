/**
 * One row of a table as Java's `%-15s %-10s %s` prints it: every cell padded to its width, a space between. Cells
 * without a width stay as they are.
 */
export function columns(
  widths: readonly number[],
  cells: readonly (string | number | null)[],
): string {
  return cells.map((cell, at) => textOf(cell).padEnd(widths[at] ?? 0)).join(' ')
}

/** The width that the longest text needs, at least `atLeast`. */
export function widthOf(atLeast: number, texts: readonly (string | null)[]): number {
  return texts.reduce((width, text) => Math.max(width, textOf(text).length), atLeast)
}

/** Columns as wide as their widest cell, a tab after each. */
export function tabTable(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = rows[0]?.map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  )
  return rows.map((row) =>
    row.map((cell, column) => `${cell.padEnd(widths?.[column] ?? 0)}\t`).join(''),
  )
}

/** What is not known is a dash. */
function textOf(cell: string | number | null): string {
  return cell === null ? '-' : String(cell)
}
