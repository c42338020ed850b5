/** Formats a row like Java's `%-15s %-10s %s`. Cells without a width are not padded. */
export function columns(
  widths: readonly number[],
  cells: readonly (string | number | null)[],
): string {
  return cells.map((cell, at) => textOf(cell).padEnd(widths[at] ?? 0)).join(' ')
}

export function widthOf(atLeast: number, texts: readonly (string | null)[]): number {
  return texts.reduce((width, text) => Math.max(width, textOf(text).length), atLeast)
}

/** Pads each column to its widest cell and follows it with a tab. */
export function tabTable(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = rows[0]?.map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  )
  return rows.map((row) =>
    row.map((cell, column) => `${cell.padEnd(widths?.[column] ?? 0)}\t`).join(''),
  )
}

function textOf(cell: string | number | null): string {
  return cell === null ? '-' : String(cell)
}
