import type { Parameter, WriteStatement, WrittenColumn } from '../dialect.ts'

export function doubleQuote(name: string): string {
  return `"${name.replaceAll('"', '""')}"`
}

/** For databases in which a backslash has no special meaning. */
export function stringLiteral(text: string): string {
  return `'${text.includes("'") ? text.replaceAll("'", "''") : text}'`
}

export function listOf(
  columns: readonly WrittenColumn[],
  format: (name: string) => string = (name) => name,
  separator = ',',
): string {
  return columns.map(({ name }) => format(name)).join(separator)
}

/** `INTO table (columns) VALUES`, to be followed by the rows. */
export function intoSql({ table, keys, values }: WriteStatement): string {
  return `INTO ${table} (${listOf([...keys, ...values])}) VALUES `
}

/**
 * An UPDATE or a DELETE of one row, or of all rows if there are no keys. `expressionOf` is called in
 * the order of the SQL text.
 */
export function changeRowSql(
  { kind, table, keys, values }: WriteStatement,
  expressionOf: (column: WrittenColumn, indexInRow: number) => string,
): string {
  const pairs = (columns: readonly WrittenColumn[], first: number): string[] =>
    columns.map((column, index) => `${column.name} = ${expressionOf(column, first + index)}`)
  const action =
    kind === 'delete'
      ? `DELETE FROM ${table}`
      : `UPDATE ${table} SET ${pairs(values, keys.length).join()}`
  return keys.length === 0 ? action : `${action} WHERE ${pairs(keys, 0).join(' AND ')}`
}

export function applyExpression(column: WrittenColumn | undefined, parameter: string): string {
  return column?.expression?.(parameter) ?? parameter
}

export function isParameterList(value: Parameter): value is readonly Parameter[] {
  return Array.isArray(value)
}

/** A `ResultColumn.difference`. */
export const BIT_STRING =
  "has several bits, which Confluent's JDBC source reads as one INT8 or fails on"
