import { ConnectError } from '../../../api/errors.ts'
import { JavaPattern } from '../../../../src/base/patterns/java-pattern.ts'
import type { Dialect, Session, TableColumn, TableId } from '../dialect.ts'
import { findColumn, plainNameOf, storedNameOf } from '../table-names.ts'
import { parseMapping, type SourceValues } from './source-settings.ts'

/** The columns that select new rows. Bulk mode has none. */
export interface OffsetColumns {
  readonly incrementing: string | null
  readonly timestamps: readonly string[]
}

/** `table` is null for a query. Rejects if a table's columns do not suit the mode. */
export async function findOffsetColumns(
  table: TableId | null,
  values: SourceValues,
  dialect: Dialect,
  session: Session,
): Promise<OffsetColumns> {
  const usesIds = values.mode.includes('incrementing')
  const usesTimes = values.mode.includes('timestamp')
  if (table === null || values.mode === 'bulk') {
    const stored = (name: string): string =>
      storedNameOf(name, dialect, values['quote.sql.identifiers'])
    return {
      incrementing: usesIds ? stored(values['incrementing.column.name']) : null,
      timestamps: usesTimes ? values['timestamp.column.name'].map(stored) : [],
    }
  }
  const tableName = plainNameOf(table)
  const columns = (await session.describe(table))?.columns
  if (columns === undefined) throw new ConnectError(`The table ${tableName} does not exist`)
  const find = (name: string): TableColumn => {
    const column =
      name === '' ? columns.find((each) => each.isAutoIncrement) : findColumn(columns, name)
    if (column !== undefined) return column
    const wanted =
      name === '' ? 'auto-increment column. Set incrementing.column.name.' : `column ${name}`
    throw new ConnectError(`The table ${tableName} has no ${wanted}`)
  }
  const idNames = mappedColumns(tableName, 'incrementing.column.mapping', values)
  const timeNames = mappedColumns(tableName, 'timestamp.columns.mapping', values)
  const ids = usesIds ? (idNames ?? [values['incrementing.column.name']]).map(find) : []
  const times = usesTimes ? (timeNames ?? values['timestamp.column.name']).map(find) : []
  for (const group of values['validate.non.null'] ? [ids, times] : []) {
    if (group.length === 0 || group.some(({ isOptional }) => !isOptional)) continue
    const names = group.map(({ name }) => name).join(', ')
    throw new ConnectError(
      `Cannot make incremental queries on ${tableName}, because ${names} may be null. Add a NOT NULL constraint or set validate.non.null=false.`,
    )
  }
  return { incrementing: ids[0]?.name ?? null, timestamps: times.map(({ name }) => name) }
}

function mappedColumns(
  tableName: string,
  setting: 'incrementing.column.mapping' | 'timestamp.columns.mapping',
  values: SourceValues,
): readonly string[] | undefined {
  const matching = values[setting]
    .map(parseMapping)
    .filter(({ pattern }) => new JavaPattern(pattern).test(tableName))
  if (values[setting].length === 0 || matching.length === 1) return matching[0]?.columns
  throw new ConnectError(
    `The table ${tableName} must match one pattern in ${setting}, but it matches ${matching.length}`,
  )
}
