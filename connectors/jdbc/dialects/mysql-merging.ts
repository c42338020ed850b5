// Merges MySQL's updates and deletes. With ORDER BY, one statement changes its rows in the order of
// the batch, each with its constraints and triggers.
import { Decimal } from '../../../connect/api/index.ts'
import { quoteMysqlName } from '../../databases/mysql.ts'
import type { Parameter, WriteStatement, WrittenColumn } from '../dialect.ts'
import { endOfStatement } from './merged-rows.ts'
import { mysqlLiteral, STATEMENT_CHARS, valueSql } from './mysql-statements.ts'

type Rows = readonly (readonly Parameter[])[]
/** Whether the server treats a value in a list or in a CASE as it treats the value alone. */
type IsPlain = (value: Parameter, column: WrittenColumn) => boolean

/** A row of SHOW COLUMNS: the name, the type, whether it is nullable, and the kind of key. */
type ShownColumn = readonly string[]

export interface MergedChange {
  /** Null if each row needs its own statement. */
  readonly sql: string | null
  readonly rows: Rows
}

/** Without this hint, the server may scan a small table, which locks all its rows. */
const INDEX_HINT = '/*+ INDEX(target PRIMARY) */'
/** Is 1 from MySQL 8.0.20, which added the hint, and 0 on MariaDB. */
export const HAS_INDEX_HINT = '0 /*!80020 + 1 */'
/** The server searches the statement's keys for each row, so more rows would be slower. */
export const ORDERED_ROWS = 250
/** Many more keys would exceed `range_optimizer_max_mem_size`, and the table would be scanned. */
const UNORDERED_ROWS = 1000

const isInteger: IsPlain = (value, { type }) =>
  (typeof value === 'bigint' || Number.isSafeInteger(value)) && !type.startsWith('FLOAT')
const isString: IsPlain = (value) => typeof value === 'string'
const isBytes: IsPlain = (value) => Buffer.isBuffer(value)

/** An UPDATE must know which keys are equal, and for text only the server knows that. */
const UPDATE_KEYS: readonly (readonly [RegExp, IsPlain])[] = [
  [/^(?:tiny|small|medium|big)?int/, isInteger],
  [/^(?:var)?binary/, isBytes],
]
const DELETE_KEYS: typeof UPDATE_KEYS = [...UPDATE_KEYS, [/^(?:var)?char/, isString]]
const VALUES: typeof UPDATE_KEYS = [
  [/^tinyint/, (value, column) => typeof value === 'boolean' || isInteger(value, column)],
  ...DELETE_KEYS,
  [/^(?:\w*text|date|time|enum|json)/, isString],
  [/^\w*blob/, isBytes],
  [/^(?:double|float)/, (value) => Number.isFinite(value)],
  // An exponent would make the CASE a double, and long values could exceed its precision.
  [/^decimal/, (value) => value instanceof Decimal && /^[\d.-]{1,30}$/.test(value.toString())],
]

/**
 * Returns a query whose result is 1 if the order of a table's deletes cannot matter. The catalog
 * hides triggers from a user who lacks the TRIGGER privilege.
 */
export function allowsAnyOrderSql(table: string): string {
  const [, database, name] = /^(?:`([^`]+)`\.)?`?([^`.]+)`?$/.exec(table) ?? []
  if (name === undefined) return 'SELECT 0'

  const schema = database === undefined ? 'DATABASE()' : mysqlLiteral(database)
  const isGranted = `privilege_type = 'TRIGGER'
    AND grantee = CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')`
  return `SELECT (
      EXISTS (SELECT 1 FROM information_schema.user_privileges WHERE ${isGranted} AND NOT @@partial_revokes)
      OR EXISTS (SELECT 1 FROM information_schema.schema_privileges WHERE ${isGranted} AND table_schema = ${schema}))
    AND NOT EXISTS (SELECT 1 FROM information_schema.triggers
      WHERE event_object_schema = ${schema} AND event_object_table = ${mysqlLiteral(name)})
    AND NOT EXISTS (SELECT 1 FROM information_schema.referential_constraints
      WHERE unique_constraint_schema = ${schema} AND referenced_table_name = ${mysqlLiteral(name)}
        AND (table_name = referenced_table_name OR delete_rule NOT IN ('RESTRICT', 'NO ACTION')))`
}

/** Merges rows only if their keys are the primary key, so that each matches one row at most. */
export function* mergeChanges(
  statement: WriteStatement,
  rows: Rows,
  shown: readonly ShownColumn[],
  isOrdered: boolean,
): Generator<MergedChange> {
  const columns = [...statement.keys, ...statement.values]
  const checks = checksOf(statement, shown)
  const isPlain = (row: Rows[number]): boolean =>
    row.every((value, at) => checks[at]?.(value, columns[at]!) === true)

  for (let start = 0; start < rows.length;) {
    if (!isPlain(rows[start]!)) {
      yield { sql: null, rows: [rows[start++]!] }
      continue
    }

    const limit = Math.min(start + (isOrdered ? ORDERED_ROWS : UNORDERED_ROWS), rows.length)
    const last = statement.kind === 'update' ? endOfStatement(statement, rows, start, limit) : limit
    const literals: string[][] = columns.map(() => [])
    let end = start
    for (let chars = 0; end < last && chars < STATEMENT_CHARS; end++) {
      const row = rows[end]!
      if (!isPlain(row)) break
      for (let at = 0; at < row.length; at++) {
        const literal = valueSql(columns[at], row[at]!)
        literals[at]!.push(literal)
        chars += literal.length
      }
    }

    const sql = end - start > 1 ? changeRowsSql(statement, literals, isOrdered) : null
    yield { sql, rows: rows.slice(start, end) }
    start = end
  }
}

/** Has an entry for each column whose values may be merged. */
function checksOf(
  { kind, keys, values }: WriteStatement,
  shown: readonly ShownColumn[],
): readonly (IsPlain | undefined)[] {
  const find = ({ name }: WrittenColumn): ShownColumn | undefined =>
    shown.find(([field = '']) => name === field || name === quoteMysqlName(field))
  const checkOf = (column: WrittenColumn, types: typeof VALUES): IsPlain | undefined =>
    column.expression === undefined
      ? types.find(([type]) => type.test(find(column)?.[1] ?? ''))?.[1]
      : undefined

  const primaryKey = shown.filter((column) => column[3] === 'PRI')
  const isPrimary = keys.length > 0 && keys.every((key) => find(key)?.[3] === 'PRI')
  if (!isPrimary || keys.length !== primaryKey.length) return []

  return [
    ...keys.map((key) => checkOf(key, kind === 'delete' ? DELETE_KEYS : UPDATE_KEYS)),
    ...values.map((column): IsPlain => {
      const check = checkOf(column, VALUES)
      return (value) => value === null || check?.(value, column) === true
    }),
  ]
}

/** `literals` has the values of each column. */
function changeRowsSql(
  { kind, table, keys, values }: WriteStatement,
  literals: readonly (readonly string[])[],
  isOrdered: boolean,
): string {
  const first = literals[0]!
  const key = keys.length === 1 ? keys[0]!.name : null
  const matches =
    key !== null
      ? first
      : first.map((_, row) =>
          keys.map(({ name }, at) => `${name} = ${literals[at]![row]}`).join(' AND '),
        )
  const caseOf = (results: readonly (string | number)[]): string =>
    `CASE ${key ?? ''}${matches.map((match, row) => ` WHEN ${match} THEN ${results[row]}`).join('')} END`

  const list = matches.join(key === null ? ' OR ' : ',')
  const where = key === null ? list : `${key} IN (${list})`
  const order = key === null ? caseOf([...matches.keys()]) : `FIELD(${key},${list})`
  const changes = values.map(({ name }, at) => `${name} = ${caseOf(literals[keys.length + at]!)}`)
  const action =
    kind === 'delete'
      ? `DELETE ${INDEX_HINT} FROM ${table} AS target`
      : `UPDATE ${INDEX_HINT} ${table} AS target SET ${changes.join()}`
  return `${action} WHERE ${where}${isOrdered ? ` ORDER BY ${order}` : ''}`
}
