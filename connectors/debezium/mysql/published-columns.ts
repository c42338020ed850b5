// Debezium derives some attributes of a column from its DDL differently than the server does.
import { isDeepStrictEqual } from 'node:util'
import { followsJava, rejectDifference, type PluginContext } from '../../../connect/api/index.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { qualifiedName, type Column, type Table } from './catalog.ts'
import type { Cell } from './cells.ts'
import { defaultCellOf } from './default-cells.ts'

interface Difference {
  /** Null if only the spelling in a schema change event differs. */
  readonly message: string | null
  readonly inDebezium: Partial<Column>
}

/** Returns the column as Debezium sees it in strict mode, and otherwise warns of each difference. */
export function publishedColumn(
  column: Column,
  id: string,
  hasComments: boolean,
  context: PluginContext,
): Column {
  const published = { ...column }
  for (const { message, inDebezium } of differencesOf(column, id, hasComments)) {
    const applies = message === null ? context.strict === true : followsJava(context, message)
    if (applies) Object.assign(published, inDebezium)
  }
  return published
}

/** Throws in strict mode if Debezium's definition of the table is not imitated, and otherwise warns. */
export function checkDefinition(table: Table, context: PluginContext): void {
  const id = qualifiedName(table)
  if (table.hadDependentClauses === true) {
    rejectDifference(
      context,
      `A clause of ALTER TABLE ${id} depends on a later one, as in a swap of two column names. ${DEBEZIUM} applies the clauses one at a time, and then fails or publishes wrong columns or keys. Use separate statements.`,
    )
  }

  for (const { name, typeName, charset } of table.columns) {
    if (charset !== 'binary' || !/CHAR|TEXT/.test(typeName)) continue
    rejectDifference(
      context,
      `${id}.${name} has the character set binary, so its values are bytes, as on the server. ${DEBEZIUM} makes them strings if it reads the definition from the binlog.`,
    )
  }
}

function* differencesOf(column: Column, id: string, hasComments: boolean): Generator<Difference> {
  if (column.formerComment !== undefined && hasComments) {
    const message = `CHANGE has removed the comment of ${id}, as on the server. ${DEBEZIUM} keeps it.`
    yield { message, inDebezium: { comment: column.formerComment } }
  }

  if (column.type === 'double' && /^REAL\b/.test(column.typeName)) {
    const message = `The REAL column ${id} is a FLOAT64, as on the server. ${DEBEZIUM} makes it a FLOAT32 if it reads the definition from the binlog.`
    yield { message, inDebezium: { type: 'real' } }
  }

  if (column.lacksNotNull === true) {
    const message = `The key column ${id} is required, as on the server. ${DEBEZIUM} makes it optional after a CHANGE or MODIFY without NOT NULL.`
    yield { message, inDebezium: { isOptional: true } }
  }

  const members = column.verbatimMembers?.map((text) =>
    text.replaceAll("\\'", "'").replaceAll("''", "'"),
  )
  if (members !== undefined && !isDeepStrictEqual(members, column.members)) {
    const message = `The members of ${id} are those of the server. ${DEBEZIUM} keeps the escape sequences and trailing spaces of their DDL, in the schema and in values from the binlog.`
    yield { message, inDebezium: { members } }
  }

  if (column.default !== undefined && column.default.kind !== 'now') {
    const { text, verbatim = text } = column.default
    const inDebezium = { default: { kind: 'verbatim', text: verbatim } } as const
    const isSame = isDeepStrictEqual(readDefault(column), readDefault({ ...column, ...inDebezium }))
    const message = `The default of ${id} is that of the server. ${DEBEZIUM} takes the text of the literal, without decoding or padding it.`
    yield { message: isSame ? null : message, inDebezium }
  }
}

function readDefault(column: Column): Cell {
  try {
    return defaultCellOf(column, false)
  } catch {
    return null
  }
}
