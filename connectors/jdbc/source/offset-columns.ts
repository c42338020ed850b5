import { ConnectError, strictModeProblem } from '../../../connect/api/index.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import type { Session, TableColumn, TableId } from '../dialect.ts'
import { findColumn, plainNameOf, storedNameOf } from '../table-names.ts'
import { compareKeywords, compareName, compareTableName } from './name-differences.ts'
import type { SourceInput } from './source-input.ts'
import { parseMapping, type SourceValues } from './source-settings.ts'

/** The columns that select new rows. Bulk mode has none. */
export interface OffsetColumns {
  readonly incrementing: string | null
  /** The incrementing column as the settings spell it. Confluent's source looks for this field. */
  readonly incrementingField: string | null
  readonly timestamps: readonly string[]
}

/** The offset columns that the settings name. An empty name stands for the auto-increment column. */
export function offsetNamesOf(
  table: TableId | null,
  values: SourceValues,
): Readonly<Record<'ids' | 'times', readonly string[]>> {
  const ids = table && mappedColumns(plainNameOf(table), 'incrementing.column.mapping', values)
  const times = table && mappedColumns(plainNameOf(table), 'timestamp.columns.mapping', values)
  return {
    ids: values.mode.includes('incrementing') ? (ids ?? [values['incrementing.column.name']]) : [],
    times: values.mode.includes('timestamp') ? (times ?? values['timestamp.column.name']) : [],
  }
}

/** Rejects if a table's columns do not suit the mode. */
export async function findOffsetColumns(
  input: SourceInput,
  session: Pick<Session, 'describe'>,
): Promise<OffsetColumns> {
  const { table, values, database } = input
  const names = offsetNamesOf(table, values)
  const [idName = null] = names.ids
  if (table === null) compareKeywords([...names.ids, ...names.times], input)
  else compareTableName(table, input)

  if (table === null || values.mode === 'bulk') {
    const stored = (name: string): string =>
      storedNameOf(name, database.dialect, values['quote.sql.identifiers'])
    return {
      incrementing: idName === null ? null : stored(idName),
      incrementingField: idName,
      timestamps: names.times.map(stored),
    }
  }

  const tableName = plainNameOf(table)
  const columns = (await session.describe(table))?.columns
  if (columns === undefined) throw new ConnectError(`The table ${tableName} does not exist`)

  const find = (name: string): TableColumn => {
    const column =
      name === '' ? columns.find((each) => each.isAutoIncrement) : findColumn(columns, name)
    if (column === undefined) throw missingColumn(tableName, name, input)
    compareName(name || column.name, column.name, input)
    return column
  }
  const ids = names.ids.map(find)
  const times = names.times.map(find)
  for (const group of values['validate.non.null'] ? [ids, times] : []) {
    if (group.length === 0 || group.some(({ isOptional }) => !isOptional)) continue
    const list = group.map(({ name }) => name).join(', ')
    throw new ConnectError(
      `Cannot make incremental queries on ${tableName}, because ${list} may be null. Add a NOT NULL constraint or set validate.non.null=false.`,
    )
  }

  const incrementing = ids[0]?.name ?? null
  return {
    incrementing,
    incrementingField: idName === '' ? incrementing : idName,
    timestamps: times.map(({ name }) => name),
  }
}

function missingColumn(tableName: string, name: string, { context }: SourceInput): ConnectError {
  if (name !== '') return new ConnectError(`The table ${tableName} has no column ${name}`)

  const message = `The table ${tableName} has no auto-increment column. Set incrementing.column.name.`
  const difference = `${message} The task fails here, but Confluent's JDBC source stays RUNNING and delivers nothing.`
  return new ConnectError(context.strict === true ? strictModeProblem(difference) : message)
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
