import { hookError, OutputLimits, toText, type SinkRow } from './hook-output.ts'

/** The first column is the ID, and the others make up the value. */
export function createRowMapper(
  name: string,
  columns: readonly { readonly name: string }[],
): (cells: readonly unknown[]) => SinkRow {
  if (columns.length === 0)
    throw hookError(`${name}: expected a query whose first column is the ID`)
  const limits = new OutputLimits(name, 'row')
  const names = columns.slice(1).map((column) => column.name)
  const repeated = names.find((each, index) => names.indexOf(each) !== index)
  if (repeated !== undefined) {
    throw hookError(`${name}: two columns are named "${repeated}"; rename one of them with AS`)
  }
  return ([id, ...cells]) => {
    if (id === null) throw limits.error('the ID is NULL')
    const values = cells.map((cell) => (ArrayBuffer.isView(cell) ? toText(cell) : cell))
    const fields = names.map((each, index) => [each, values[index]])
    return limits.toRow(id, names.length === 0 ? null : Object.fromEntries(fields))
  }
}
