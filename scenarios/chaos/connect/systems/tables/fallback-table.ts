// The table that a run uses if it cannot copy the user's.
import type { TableId } from '../../../../../connectors/jdbc/index.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import { parseType, type ShapeColumn, type TableShape } from './table-shape.ts'

/** The portable SQL type of each column. */
export type ColumnTypes = ReadonlyMap<string, string>

export const TEXT = 'VARCHAR(255)'
export const TIMESTAMP = 'TIMESTAMP'

/** `fields` starts with `id`. */
export function defaultColumns(fields: readonly string[]): ColumnTypes {
  return new Map([...fields.map((name) => [name, 'BIGINT'] as const), ['note', TEXT]])
}

/** A type that every database has, for the values of this column. */
export function portableTypeOf({ kind, scale }: ShapeColumn): string {
  if (kind === 'decimal') return `DECIMAL(30, ${scale})`
  if (kind === 'integer') return 'BIGINT'
  if (kind === 'float') return 'DOUBLE PRECISION'
  return ['boolean', 'date', 'time', 'timestamp'].includes(kind) ? kind.toUpperCase() : TEXT
}

export function createFallbackTable(
  database: ScratchDatabase,
  id: TableId,
  types: ColumnTypes,
  key: readonly string[] = [...types.keys()].slice(0, 1),
): TableShape {
  const columns = [...types].map(([name, type]): ShapeColumn => {
    const sqlType = type === TIMESTAMP && database.kind === 'mysql' ? 'DATETIME(6)' : type
    return {
      ...parseType(sqlType, database.kind),
      name,
      sqlType,
      definition: `${database.dialect.quote(name)} ${sqlType} NOT NULL`,
      isRequired: true,
      filling: 'none',
    }
  })

  return {
    id,
    columns,
    key,
    uniqueKeys: [key],
    constraints: [`PRIMARY KEY (${database.listOf(key)})`],
    indexes: [],
    checks: [],
    foreignKeys: [],
    options: '',
    hasTriggers: false,
    omitted: [],
  }
}
