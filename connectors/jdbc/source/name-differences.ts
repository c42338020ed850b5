// Reports the tables and columns that Kafkette finds and Confluent's source does not.
import { rejectDifference } from '../../../connect/api/index.ts'
import type { TableId } from '../dialect.ts'
import { UNKNOWN_DATABASE } from '../preview/offline-connection.ts'
import { isReservedWord } from '../preview/reserved-words.ts'
import type { SourceInput } from './source-input.ts'

export function compareTableName({ schema, name }: TableId, input: SourceInput): void {
  if (schema !== null) compareName(schema, schema, input)
  compareName(name, name, input)
  // A keyword needs no quotes after a dot, and Confluent's source qualifies a table and its columns.
  compareKeywords([schema ?? name], input)

  const { target } = input.database
  const catalog = input.values['catalog.pattern']
  // A preview may have placeholders for the pattern and for the database.
  if (catalog === null || catalog.includes('${')) return

  if (
    target.kind === 'postgres' &&
    ![catalog, UNKNOWN_DATABASE].includes(target.login.database ?? catalog)
  ) {
    rejectDifference(
      input.context,
      "catalog.pattern is ignored here, but Confluent's JDBC source finds no table unless it is the database of connection.url. Use schema.pattern to select a schema.",
    )
  }
  if (target.kind === 'mysql' && !target.isMariadb && catalog !== schema) {
    rejectDifference(
      input.context,
      "catalog.pattern is a LIKE pattern here, but the driver of Confluent's JDBC source needs the exact name of a database",
    )
  }
}

/** Confluent's source puts `written` in its SQL, whereas Kafkette always quotes the `stored` name. */
export function compareName(written: string, stored: string, input: SourceInput): void {
  const { values, database, context } = input
  const isQuoted = values['quote.sql.identifiers'].toLowerCase() === 'always'
  const ignoresCase = database.target.kind === 'mysql' || database.target.kind === 'sqlite'
  const isFound = ignoresCase || database.dialect.storedName(written, isQuoted) === stored
  if (isFound && (isQuoted || /^[\w$\u0080-\uffff]+$/.test(written))) return

  rejectDifference(
    context,
    isQuoted
      ? `The offset column ${written} matches ${stored} here, but Confluent's JDBC source needs the same case, and delivers nothing`
      : `The name ${stored} is quoted here, but with quote.sql.identifiers=never Confluent's JDBC source cannot find it`,
  )
}

export function compareKeywords(
  names: readonly string[],
  { values, database, context }: SourceInput,
): void {
  const keyword = names.find((name) => isReservedWord(name, database.target))
  if (keyword === undefined || values['quote.sql.identifiers'].toLowerCase() === 'always') return

  rejectDifference(
    context,
    `The name ${keyword} is quoted here, but with quote.sql.identifiers=never it is a keyword in the SQL of Confluent's JDBC source`,
  )
}
